/* What set_index() does with the partitions, as their facts tell. */
#ifndef FRAME_OPS_INDEX_LABEL_PLAN_H
#define FRAME_OPS_INDEX_LABEL_PLAN_H

#include <cdask/sorting.h>

#include "frame/ops/shuffle/facts.h"

enum label_mode {
    LABEL_ONLY,     /* each partition is labelled as it is */
    LABEL_IN_PLACE, /* partitions follow one another: each is sorted by itself, if need be */
    LABEL_EXCHANGE  /* rows change their partition */
};

struct label_plan {
    enum label_mode mode;
    int32_t npartitions;
    dk_table *divisions; /* a series, owned; NULL: not known, as no row has a label */
    int32_t *kept;       /* LABEL_IN_PLACE: the partitions that have rows; room for all of them */
};

/* Errors: those of dk_set_index() that are about its options. */
dk_status label_plan(const struct frame_facts *facts, const char *name,
                     const dk_set_index_options *options, struct label_plan *out,
                     dk_error *err) DK_NODISCARD;

#endif
