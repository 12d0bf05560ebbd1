/* Facts about the keys of a frame's partitions, learnt by a computation of their own. */
#ifndef FRAME_OPS_SHUFFLE_FACTS_H
#define FRAME_OPS_SHUFFLE_FACTS_H

#include "column/kernels/sort/key_facts.h"
#include "frame/expr/expression.h"

/* How labels are sorted: ascending, missing ones last. */
extern const struct ordering label_ordering;

struct frame_facts {
    struct memory *memory;
    dk_value value; /* holds the tables */
    struct key_facts *list;
    int32_t count;
    bool are_of_pieces; /* the partitions are too large to be made whole */
};

/* Learns those of the series `key`. Unless its values `may_change`, the context keeps them, so
 * asking again costs nothing. To be followed by facts_deinit() also when it fails.
 * Blocks: until they are computed.   Errors: as dk_compute(). */
dk_status facts_learn(dk_frame key, bool may_change, const dk_compute_options *options,
                      struct frame_facts *out, dk_error *err) DK_NODISCARD;
void facts_deinit(struct frame_facts *facts);

#endif
