/* Parallel selection among the numbers of several columns, which are neither copied nor changed. */
#ifndef KERNELS_NTH_OF_COLUMNS_H
#define KERNELS_NTH_OF_COLUMNS_H

#include "base/parallel.h"
#include "column/column.h"
#include "column/kernels/aggregate/nth_value.h"

/* Columns of DK_UINT64 without nulls. */
struct number_columns {
    struct memory *memory;
    const struct parallel *parallel;
    struct column *const *columns;
    size_t ncolumns;
    int64_t count; /* of all their numbers */
};

/* nth_value() of all their numbers.   Errors: DK_ENOMEM. */
dk_status nth_of_columns(const struct number_columns *numbers, int64_t n,
                         struct neighbours *out) DK_NODISCARD;

struct groups;
struct group_state;

/* For a reduction that is only merged from now on, and then gives its result: quantiles keep the
 * columns of partial tables instead of copying them, and select in parallel. Borrows `parallel`.
 * (group_values.c) */
void groups_select_in_parallel(struct groups *groups, const struct parallel *parallel);
/* Whether such a state of quantiles keeps columns, and adds one. */
bool group_values_keep_columns(const struct group_state *state);
dk_status group_values_add_column(struct group_state *state, struct column *numbers) DK_NODISCARD;

#endif
