/* Pairs of group and value that are too many for a hash table in the caches. They are appended as
 * they come. Duplicates are dropped from time to time, one radix partition after the other. */
#ifndef KERNELS_PAIR_LIST_H
#define KERNELS_PAIR_LIST_H

#include "column/vec.h"

struct pair_list {
    struct vec groups; /* uint32 */
    struct vec values;
    int64_t nbytes_distinct; /* when duplicates were last dropped */
};

/* The values are no categories or containers. */
void pair_list_init(struct pair_list *list, struct memory *memory, dk_type type);
void pair_list_deinit(struct pair_list *list);

/* Leaves out the rows whose group is GROUP_NONE, which all with a null have. */
dk_status pair_list_append(struct pair_list *list, const uint32_t *groups,
                           const struct view *values) DK_NODISCARD;

/* Makes columns of the distinct pairs, in any order and without NaN. `values` may be NULL. Both are
 * the caller's, also on failure.   Errors: DK_ENOMEM, DK_EOVERFLOW. */
dk_status pair_list_distinct(const struct pair_list *list, struct column **groups,
                             struct column **values) DK_NODISCARD;

#endif
