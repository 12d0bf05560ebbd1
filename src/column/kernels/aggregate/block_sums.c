#include "column/kernels/aggregate/block_sums.h"

#include "column/kernels/aggregate/exact_batch.h"

/* With fewer rows for each group, adding the rows one by one is as fast. */
#define ROWS_PER_GROUP_MIN 16
/* One word holds the sum of a group's integers above the bits of their count. */
#define COUNT_BITS (EXACT_GROUPED_LOG2 + 1)
#define VALUE_BITS (62 - COUNT_BITS - EXACT_GROUPED_LOG2)
/* Sums of one group, so that neighbouring rows do not wait for each other. */
#define COPIES 4

_Static_assert(GROUP_BLOCK <= 1 << EXACT_GROUPED_LOG2, "a block's sums must not round");

static dk_status add_floats(struct memory *memory, struct moment *moments, uint32_t ngroups,
                            const struct group_rows *rows, const double *values, bool *is_added)
{
    struct exact_batch sums[EXACT_GROUPS_MAX];
    *is_added = exact_batch_sum_by(values, rows->groups, rows->nrows, ngroups, sums);
    for (uint32_t group = 0; *is_added && group < ngroups; group++) {
        moments[group].count += sums[group].nvalues;
        DK_TRY(exact_sum_add(&moments[group].sum, sums[group].high, memory));
        DK_TRY(exact_sum_add(&moments[group].sum, sums[group].low, memory));
    }
    return DK_OK;
}

static bool are_small(const int64_t *values, int64_t n)
{
    uint64_t bits = 0;
    for (int64_t i = 0; i < n; i++)
        bits |= (uint64_t)values[i] + (UINT64_C(1) << VALUE_BITS);
    return !(bits >> (VALUE_BITS + 1));
}

static dk_status add_integers(struct memory *memory, struct moment *moments, uint32_t ngroups,
                              const struct group_rows *rows, const int64_t *values)
{
    uint64_t sums[EXACT_GROUPS_MAX + 1][COPIES];
    const uint32_t *groups = rows->groups;
    memset(sums, 0, (ngroups + 1) * sizeof(*sums));
#pragma GCC unroll 4
    for (size_t i = 0; i < (size_t)rows->nrows; i++)
        sums[groups[i] < ngroups ? groups[i] : ngroups][i % COPIES] +=
            ((uint64_t)values[i] << COUNT_BITS) + 1;
    for (uint32_t group = 0; group < ngroups; group++) {
        int64_t word = (int64_t)(sums[group][0] + sums[group][1] + sums[group][2] + sums[group][3]);
        moments[group].count += word & ((1 << COUNT_BITS) - 1);
        if (!exact_sum_add_unscaled(&moments[group].sum, word >> COUNT_BITS))
            DK_TRY(exact_sum_add_int(&moments[group].sum, word >> COUNT_BITS, memory));
    }
    return DK_OK;
}

dk_status block_sums_add(struct memory *memory, struct moment *moments, int64_t ngroups,
                         const struct group_rows *rows, const struct view *values, bool *is_added)
{
    *is_added = false;
    if (ngroups > EXACT_GROUPS_MAX || rows->nrows < ROWS_PER_GROUP_MIN * ngroups ||
        rows->nrows > GROUP_BLOCK || !ngroups)
        return DK_OK;
    if (values->type == DK_FLOAT64)
        return add_floats(memory, moments, (uint32_t)ngroups, rows, values->data, is_added);
    *is_added = values->type == DK_INT64 && are_small(values->data, rows->nrows);
    return *is_added ? add_integers(memory, moments, (uint32_t)ngroups, rows, values->data) : DK_OK;
}
