/* Group-by aggregation, and reduction of whole columns (a group-by without a key: one group).
 *
 * Rows are fed morsel by morsel; what has been fed can leave as partial tables, and partials of
 * other partitions can be merged in. The result does not depend on how rows were cut into morsels
 * and partitions, nor on the order of the merges where the function itself does not (first and last
 * follow merge order): float sums are accumulated exactly and rounded once (exact_sum.h). Missing
 * keys are dropped; the result is sorted by key. Missing values are skipped; a group without values
 * gives sum 0, product 1, count 0 and missing otherwise; std and var (ddof 1) of fewer than two
 * values are missing. Source: pandas DataFrameGroupBy, Series reductions. */
#ifndef KERNELS_GROUPS_H
#define KERNELS_GROUPS_H

#include "column/table.h"
#include "column/vec.h"

#define AGG_LIST(X)                                                                                \
    X(AGG_SUM, "sum")                                                                              \
    X(AGG_MIN, "min")                                                                              \
    X(AGG_MAX, "max")                                                                              \
    X(AGG_MEAN, "mean")                                                                            \
    X(AGG_COUNT, "count")                                                                          \
    X(AGG_SIZE, "size")                                                                            \
    X(AGG_FIRST, "first")                                                                          \
    X(AGG_LAST, "last")                                                                            \
    X(AGG_STD, "std")                                                                              \
    X(AGG_VAR, "var")                                                                              \
    X(AGG_NUNIQUE, "nunique")                                                                      \
    X(AGG_PROD, "prod")                                                                            \
    X(AGG_MEDIAN, "median")                                                                        \
    X(AGG_QUANTILE, "quantile")                                                                    \
    X(AGG_COV, "cov")                                                                              \
    X(AGG_CORR, "corr")                                                                            \
    X(AGG_CORR_FIRST, "corr_first")                                                                \
    X(AGG_CORR_SECOND, "corr_second")                                                              \
    X(AGG_DECIMAL_SUM, "decimal_sum")                                                              \
    X(AGG_CONCAT, "list")                                                                          \
    X(AGG_CHECKED_SUM, "sum")                                                                      \
    X(AGG_WATCHED_SUM, "sum")

enum agg {
#define AGG_ENUM(name, text) name,
    AGG_LIST(AGG_ENUM)
#undef AGG_ENUM
        AGG_COUNT_OF
};

const char *agg_name(enum agg agg);

static inline bool agg_is_sum(enum agg agg)
{
    return agg == AGG_SUM || agg == AGG_CHECKED_SUM || agg == AGG_WATCHED_SUM;
}

/* Whether it takes two columns. The last two such are the correlation of one of them with itself.
 */
static inline bool agg_takes_two(enum agg agg)
{
    return agg >= AGG_COV && agg <= AGG_CORR_SECOND;
}

/* Type of the result: sum of ints and bools int64 (uint64 stays), of floats the float's own type;
 * mean, std and var float64 (float32 stays float32); min, max, first, last the input's; counts
 * int64. Durations: sum, mean and std stay durations; timestamps: the mean is one, std is a
 * duration, sum is refused; var of both is refused. Products are as sums, of numbers and bools;
 * medians as means, and quantiles float64, not of bools. Covariances (ddof 1) and correlations are
 * float64, of the rows in which both numbers are finite. Text: min, max, first, last, count, size,
 * nunique only; categories: the same without min and max. decimal_sum takes decimals as they are
 * stored, and gives wide ones (column/logical/decimal.h). AGG_CONCAT joins strings in their order,
 * of which frame/expr/nested.h makes lists. AGG_CHECKED_SUM takes int64 and uint64, and fails where
 * AGG_SUM wraps around. AGG_WATCHED_SUM does so only if a value of any group was null.
 * Errors: DK_ETYPE in pandas' words. */
dk_status agg_type(enum agg agg, dk_type in, dk_type *out, dk_error *err) DK_NODISCARD;

struct agg_spec {
    enum agg agg;
    int32_t input; /* position in the `values` of groups_update(); ignored by AGG_SIZE */
    double part;   /* AGG_QUANTILE: from 0 to 1 */
    int32_t other; /* of agg_takes_two(): the second input */
};

struct groups;

/* has_key false: one group, always present. `value_types` are those of the views fed as values.
 * The specs are copied. */
dk_status groups_new(struct memory *memory, bool has_key, dk_type key_type,
                     const dk_type *value_types, int32_t nvalues, const struct agg_spec *specs,
                     int32_t nspecs, struct groups **out, dk_error *err) DK_NODISCARD;
void groups_free(struct groups *groups);
/* From now on it computes only its first spec, but takes the same values and partial tables. It
 * writes no partial tables then. */
void groups_drop_other_specs(struct groups *groups);

/* Feeds rows. `key` is NULL without a key; values[i] has the rows of `key` (or `nrows`). String
 * keys may come as categories. */
dk_status groups_update(struct groups *groups, const struct view *key, const struct view *values,
                        int64_t nrows, dk_error *err) DK_NODISCARD;

/* Feeds some columns without a key: values[i] of all others has no rows. Pairs come together.
 * `with_size`: functions that need no values count the rows, too. */
dk_status groups_update_some(struct groups *groups, const struct view *values, int64_t nrows,
                             bool with_size, dk_error *err) DK_NODISCARD;

/* Without a key: adds the number of rows of values[i], whose values are not looked at, to the count
 * of column i, and `nrows` to the size. */
void groups_add_counts(struct groups *groups, const struct view *values, int64_t nrows);

/* groups_update() of groups whose key is the row key (row_key.h) of `nkeys` columns, two or more.
 * Keys are written once for each group, not for each row. All rows of such groups have to come this
 * way. */
dk_status groups_update_by(struct groups *groups, const struct view *keys, int32_t nkeys,
                           bool keeps_missing, const struct view *values, int64_t nrows,
                           dk_error *err) DK_NODISCARD;

/* For rows that are sorted by their key, which need no index: writes the number of the group of
 * each of `keys`, which ascend and of which none is missing. These are all groups; their rows come
 * after that, with these numbers. */
dk_status groups_begin_sorted(struct groups *groups, struct column *keys, uint32_t *numbers,
                              dk_error *err) DK_NODISCARD;
/* The same where rows have their numbers already: `keys` has the one of each group. */
dk_status groups_begin_numbered(struct groups *groups, struct column *keys,
                                dk_error *err) DK_NODISCARD;
dk_status groups_update_numbered(struct groups *groups, const uint32_t *numbers,
                                 const struct view *values, int64_t nrows,
                                 dk_error *err) DK_NODISCARD;
/* The same for rows of the table that groups_partial() wrote, if that was one. */
dk_status groups_merge_numbered(struct groups *groups, const uint32_t *numbers, dk_table *partial,
                                dk_error *err) DK_NODISCARD;
/* Whether that is possible: all functions give the same whatever order rows come in. */
bool groups_take_any_order(const struct groups *groups);

/* Whether there are thousands of groups, and their integer or time keys have come in ascending
 * order. Such groups are found without hashing, and groups_partial() writes them sorted. */
bool groups_ascend(const struct groups *groups);

/* How many groups there are so far. */
int64_t groups_count(const struct groups *groups);
/* The key of each group, with a reference of the caller's. */
dk_status groups_keys(const struct groups *groups, struct column **out) DK_NODISCARD;
/* How many different values column `i` of their keys has, which came by groups_update_by(). */
int64_t groups_key_values(const struct groups *groups, int32_t i);
/* Number of tables that carry the state: one, and one more for each input of nunique. */
int32_t groups_npartials(const struct groups *groups);
/* Writes the state into new tables (the caller's): npartials of them. */
dk_status groups_partial(const struct groups *groups, dk_table **out, dk_error *err) DK_NODISCARD;
/* Adds the state that groups_partial() of equal specs wrote; borrows the tables. */
dk_status groups_merge(struct groups *groups, dk_table *const *partial, dk_error *err) DK_NODISCARD;

/* The same of groups with a key, radix-partitioned by `keys` (hash_table.h), which have a row for
 * each group and are the first columns of the first table. Where partition p begins in table i is
 * written to starts[i * (GROUP_PARTS + 1) + p]; p may be GROUP_PARTS. */
#define GROUP_PARTS 128
dk_status groups_partial_by_part(const struct groups *groups, const struct view *keys,
                                 int32_t nkeys, int64_t *starts, dk_table **out,
                                 dk_error *err) DK_NODISCARD;
/* Adds the partitions [from, to) of such tables. `numbers` has the group of each of these rows of
 * the first table; NULL: its one key is looked up.   Errors: DK_EPARSE (the starts are none). */
dk_status groups_merge_parts(struct groups *groups, const uint32_t *numbers,
                             dk_table *const *partial, const int64_t *starts, int32_t from,
                             int32_t to, dk_error *err) DK_NODISCARD;

/* Makes room at once for so many groups, which have a key. */
dk_status groups_reserve(struct groups *groups, int64_t ngroups, dk_error *err) DK_NODISCARD;
/* Between merges: makes room at once for the groups that `npartials` more will bring if each has as
 * many new ones as the last. */
dk_status groups_expect(struct groups *groups, size_t npartials, dk_error *err) DK_NODISCARD;

/* The result: a column for each spec, called names[i], indexed by the sorted keys (index
 * `key_name`). Without a key: one row. */
dk_status groups_result(const struct groups *groups, const char *const *names, const char *key_name,
                        bool is_series, dk_table **out, dk_error *err) DK_NODISCARD;
/* Whether an AGG_WATCHED_SUM of any group has wrapped around. */
bool groups_have_wrapped(const struct groups *groups);

/* Stores the text of a status that a kernel without `err` gave. */
dk_status groups_error(dk_status status, dk_error *err);

#endif
