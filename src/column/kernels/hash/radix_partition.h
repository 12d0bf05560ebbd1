/* Copies rows so that those of each hash partition are next to each other. */
#ifndef KERNELS_RADIX_PARTITION_H
#define KERNELS_RADIX_PARTITION_H

#include "column/table.h"

/* The input is read once, in order, and written to one place for each part. Caches hold that many
 * places, which makes this several times as fast as gathering the rows part by part. */
#define RADIX_PARTS_MAX 256

/* Makes a table of the rows of part 0, then those of part 1 and so on, each in their order. Row i
 * belongs to `parts[i]`, which is below `nparts`. `starts[nparts + 1]` gets where each part begins.
 * The result has no names, and an index if `table` has one.   Errors: DK_ENOMEM. */
dk_status radix_partition(const dk_table *table, const uint32_t *parts, int32_t nparts,
                          int64_t *starts, dk_table **out) DK_NODISCARD;
/* The same of `count` views, one at least. Their columns are the caller's, also on failure. */
dk_status radix_partition_views(struct memory *memory, const struct view *views, int32_t count,
                                const uint32_t *parts, int32_t nparts, int64_t *starts,
                                struct column **out) DK_NODISCARD;
/* radix_partition() by the hash of its first `nkeys` columns (hash_table.h). */
dk_status radix_partition_by_keys(const dk_table *table, int32_t nkeys, int32_t nparts,
                                  int64_t *starts, dk_table **out) DK_NODISCARD;

#endif
