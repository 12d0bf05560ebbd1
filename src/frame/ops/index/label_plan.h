/* What set_index() does with the partitions, as their facts tell. */
#ifndef FRAME_OPS_INDEX_LABEL_PLAN_H
#define FRAME_OPS_INDEX_LABEL_PLAN_H

#include <cdask/sorting.h>

#include "frame/ops/index/set_index.h"
#include "frame/ops/shuffle/facts.h"

struct label_plan {
    enum label_mode mode;
    int32_t npartitions;
    dk_table *divisions; /* a series, owned; NULL: not known */
    int32_t *kept;       /* LABEL_IN_PLACE: the partitions that have rows; room for all of them */
    int64_t *nrows;      /* about how many each partition has; owned; NULL: not known */
};

/* Of the series `labels`. If their values were not computed, `facts` are those of no partition. To
 * be followed by label_plan_deinit(), also on failure.
 * Errors: those of dk_set_index() that are about its options. */
dk_status label_plan(const struct frame_facts *facts, dk_frame labels,
                     const dk_set_index_options *options, struct label_plan *out,
                     dk_error *err) DK_NODISCARD;
void label_plan_deinit(struct label_plan *plan, struct memory *memory);

#endif
