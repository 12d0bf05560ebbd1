/* The second phase of a hash aggregation. Passes have radix-partitioned their groups and rows
 * (partials.h). Here a few radix partitions at a time go through one hash table, which stays in
 * the caches however many groups there are. */
#ifndef FRAME_EXEC_HASH_AGGREGATE_H
#define FRAME_EXEC_HASH_AGGREGATE_H

#include "frame/exec/partials.h"

/* The partials of a sink with a key, all of them radix-partitioned. */
struct hash_aggregate {
    const dk_task *task;
    const struct program *program;
    const struct sink *sink;
    const struct partials *partials;
    int64_t ngroups; /* an estimate; 0: there is none */
};

/* Estimates the number of groups from the first radix partition. */
dk_status hash_aggregate_estimate(const struct hash_aggregate *aggregate, int64_t *ngroups,
                                  dk_error *err) DK_NODISCARD;
/* Merges all partials into a list of partials that have no key in common. */
dk_status hash_aggregate_combine(const struct hash_aggregate *aggregate, dk_value *out,
                                 dk_error *err) DK_NODISCARD;
/* The result for the radix partitions [from, to), in the form of `struct aggregation`. */
dk_status hash_aggregate_finish(const struct hash_aggregate *aggregate, int32_t from, int32_t to,
                                dk_table **out, dk_error *err) DK_NODISCARD;

/* Replaces a table of aggregates by the rows that can be among the first `aggregation->limit`. */
dk_status aggregates_keep_top(const struct aggregation *aggregation, dk_table **table,
                              dk_error *err) DK_NODISCARD;

#endif
