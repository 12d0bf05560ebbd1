/* What an aggregation keeps of every group: one kind of state for each family of functions. */
#ifndef KERNELS_GROUP_STATE_H
#define KERNELS_GROUP_STATE_H

#include "column/kernels/aggregate/group_rows.h"
#include "column/kernels/aggregate/groups.h"

struct group_state;

/* The rows of a partial table: groups[i] is the group of row i. A state that does not fit one row
 * continues in further rows of the same group; `rounds` counts them from 0, where other states
 * write nothing (a missing value or zero). NULL: every row is a first one. */
struct partial_rows {
    int64_t nrows;
    const int64_t *groups;
    const int32_t *rounds;
};

/* Pairs of group and value. The views show the state, or the columns here. These are NULL at first,
 * and the caller's afterwards, also on failure. */
struct value_pairs {
    struct view groups; /* uint32 */
    struct view values;
    struct column *made_groups;
    struct column *made_values;
};

/*  ncolumns, suffixes  columns of the partial table and the ends of their names
 *  column_type         type of column i
 *  begin               announces the view whose blocks update() gets next; NULL: need not know
 *  reserve             makes cleared states for groups up to `ngroups`
 *  update              adds rows whose value is not null (floats: may be NaN, which is skipped)
 *  nrounds             rows the partial table needs for a group; NULL: one
 *  partial             writes columns of rows->nrows rows
 *  merge               adds partial columns; NULL: the column is fed to update without its nulls
 *  pairs               the pairs of group and value that it keeps, which go into a table of their
 *                      own that is merged by update(); NULL: none
 *  result              the function's value for each group in `groups` */
struct group_state_ops {
    int32_t ncolumns;
    const char *const *suffixes;
    dk_type (*column_type)(const struct group_state *state, int32_t i);
    void (*free)(struct group_state *state);
    dk_status (*begin)(struct group_state *state, const struct view *values);
    dk_status (*reserve)(struct group_state *state, int64_t ngroups);
    dk_status (*update)(struct group_state *state, const struct group_rows *rows,
                        const struct view *values);
    int32_t (*nrounds)(const struct group_state *state, int64_t group);
    dk_status (*partial)(const struct group_state *state, const struct partial_rows *rows,
                         struct vec *columns);
    dk_status (*merge)(struct group_state *state, const struct group_rows *rows,
                       const struct view *columns);
    dk_status (*pairs)(const struct group_state *state, struct value_pairs *out);
    dk_status (*result)(const struct group_state *state, enum agg agg, const int64_t *groups,
                        int64_t n, struct vec *out);
};

#define GROUP_STATE_COLUMNS_MAX 16

/* The head of every state. */
struct group_state {
    const struct group_state_ops *ops;
    struct memory *memory;
    dk_type type; /* of the values */
};

/* Constructors, one file each. NULL when out of memory. */
/* min, max, first and last of fixed-width values. */
struct group_state *group_pick_new(struct memory *memory, dk_type type, enum agg agg) DK_NODISCARD;
/* min, max, first and last of text; category: first and last. */
struct group_state *group_text_new(struct memory *memory, dk_type type, enum agg agg) DK_NODISCARD;
/* first and last of containers. */
struct group_state *group_container_new(struct memory *memory, dk_type type,
                                        enum agg agg) DK_NODISCARD;
/* first, last, min and max of 16-byte values. */
struct group_state *group_encoded_new(struct memory *memory, dk_type type,
                                      enum agg agg) DK_NODISCARD;
/* Count of values, and sum of integers, booleans and durations. */
struct group_state *group_count_new(struct memory *memory, dk_type type) DK_NODISCARD;
struct group_state *group_sum_new(struct memory *memory, dk_type type) DK_NODISCARD;
/* Sum of decimals. */
struct group_state *group_decimal_new(struct memory *memory, dk_type type) DK_NODISCARD;
/* Sum of int64 or uint64 that notices overflows and nulls. */
struct group_state *group_checked_sum_new(struct memory *memory, dk_type type) DK_NODISCARD;
/* Whether such a sum of one of the first `ngroups` does not fit its type. */
bool group_sum_has_wrapped(const struct group_state *state, int64_t ngroups);
/* Sum and count, and the sum of the squares when `squares`: sum, mean, std, var. */
struct group_state *group_moments_new(struct memory *memory, dk_type type,
                                      bool squares) DK_NODISCARD;
struct group_state *group_nunique_new(struct memory *memory, dk_type type) DK_NODISCARD;
/* Product of numbers and bools. */
struct group_state *group_product_new(struct memory *memory, dk_type type) DK_NODISCARD;
/* Covariance and correlation of two columns of numbers. update() gets two views, with their missing
 * values. */
struct group_state *group_pairs_new(struct memory *memory, dk_type type,
                                    dk_type other) DK_NODISCARD;
/* Median and quantiles of all but words. */
struct group_state *group_values_new(struct memory *memory, dk_type type) DK_NODISCARD;

/* Adds to the count of the first group. */
void group_count_add(struct group_state *state, int64_t count);

/* The value below which part `part` of each group lies. Between two values it is interpolated as
 * pandas does it for groups or, unless `is_group`, for whole columns. */
struct group_quantile {
    double part;
    bool is_group;
    bool is_median; /* in the middle between both */
};
dk_status group_values_quantile(const struct group_state *state, const struct group_quantile *how,
                                const int64_t *groups, int64_t n, struct vec *out) DK_NODISCARD;

/* An array with an element for each group; cleared when it grows. */
struct group_array {
    void *data;
    int64_t capacity;
};
dk_status group_array_reserve(struct group_array *array, struct memory *memory,
                              size_t element_nbytes, int64_t n) DK_NODISCARD;
void group_array_free(struct group_array *array, struct memory *memory, size_t element_nbytes);

#endif
