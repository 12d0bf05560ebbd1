/* Partial tables, which group_partial.c has written, on their way back into a state. */
#include <string.h>

#include "column/kernels/aggregate/groups_private.h"
#include "column/kernels/aggregate/nth_of_columns.h"

/* Feeds one state its columns of a block of partial rows. */
static dk_status merge_state(struct groups *groups, struct group_state *state,
                             const struct group_rows *rows, struct column *const *columns,
                             int64_t start)
{
    struct view views[GROUP_STATE_COLUMNS_MAX];
    for (int32_t i = 0; i < state->ops->ncolumns; i++)
        views[i] = view_slice(&columns[i]->view, start, rows->nrows);
    if (state->ops->merge)
        return state->ops->merge(state, rows, views);
    return groups_feed(groups, state, rows, views);
}

/* Feeds all states the rows from `start` on, which belong to `rows`. */
static dk_status merge_states(struct groups *groups, const dk_table *table, int64_t start,
                              const struct group_rows *rows)
{
    int32_t column = table->ncolumns - groups_state_columns(groups);
    for (int32_t i = 0; i < groups_used_states(groups); i++) {
        struct group_state *state = groups->states[i].state;
        if (state->ops->ncolumns)
            DK_TRY(merge_state(groups, state, rows, table->columns + column, start));
        column += state->ops->ncolumns;
    }
    return DK_OK;
}

/* `numbers` gets the group of each row; NULL: nobody asks. */
static dk_status merge_block(struct groups *groups, const dk_table *table, int64_t start,
                             int64_t nrows, uint32_t *numbers)
{
    struct group_rows rows;
    struct view key;
    if (groups->has_key)
        key = view_slice(&table->columns[0]->view, start, nrows);
    DK_TRY(groups_map(groups, groups->has_key ? &key : NULL, nrows, &rows));
    if (numbers) {
        const uint32_t *scattered = group_rows_scatter(&rows, numbers + start);
        if (scattered != numbers + start)
            memcpy(numbers + start, scattered, (size_t)nrows * sizeof(*numbers));
    }
    return merge_states(groups, table, start, &rows);
}

static dk_status merge_groups(struct groups *groups, const dk_table *table, uint32_t *numbers)
{
    DK_TRY(groups_begin(groups, groups->has_key ? &table->columns[0]->view : NULL));
    for (int64_t start = 0; start < table->nrows; start += GROUP_BLOCK) {
        int64_t left = table->nrows - start;
        DK_TRY(merge_block(groups, table, start, left < GROUP_BLOCK ? left : GROUP_BLOCK, numbers));
    }
    return DK_OK;
}

static dk_status merge_numbered(struct groups *groups, const dk_table *table,
                                const uint32_t *numbers)
{
    for (int64_t start = 0; start < table->nrows; start += GROUP_BLOCK) {
        int64_t left = table->nrows - start, n = left < GROUP_BLOCK ? left : GROUP_BLOCK;
        struct group_rows rows = {.nrows = n, .scattered = true, .groups = numbers + start};
        DK_TRY(merge_states(groups, table, start, &rows));
    }
    return DK_OK;
}

/* The rows of the groups' table, the first of which has number `first`, and their groups. */
struct merged_rows {
    int64_t first;
    int64_t nrows;
    const uint32_t *numbers;
};

/* Errors: DK_EPARSE (there is no such row). */
static dk_status find_groups(const struct merged_rows *merged, const struct view *rows,
                             int64_t start, int64_t n, uint32_t *out)
{
    const int64_t *at = (const int64_t *)rows->data + start;
    for (int64_t i = 0; i < n; i++) {
        if (!merged->numbers || at[i] < merged->first || at[i] - merged->first >= merged->nrows)
            return DK_EPARSE;
        out[i] = merged->numbers[at[i] - merged->first];
    }
    return DK_OK;
}

static dk_status merge_pairs(struct groups *groups, struct group_state *state,
                             const dk_table *table, const struct merged_rows *merged)
{
    const struct view *values = &table->columns[groups->has_key]->view;
    if (group_values_keep_columns(state))
        return group_values_add_column(state, table->columns[0]);
    DK_TRY(state->ops->begin(state, values));
    for (int64_t start = 0; start < table->nrows; start += GROUP_BLOCK) {
        int64_t left = table->nrows - start, n = left < GROUP_BLOCK ? left : GROUP_BLOCK;
        struct view block = view_slice(values, start, n);
        uint32_t *found = groups->key_rows.groups;
        struct group_rows rows = {.nrows = n, .scattered = true, .groups = found};
        if (groups->has_key)
            DK_TRY(find_groups(merged, &table->columns[0]->view, start, n, found));
        else
            DK_TRY(groups_map(groups, NULL, n, &rows));
        DK_TRY(groups_feed(groups, state, &rows, &block));
    }
    return DK_OK;
}

/* The type that words have in partial tables is text. */
static dk_type stored_type(dk_type type)
{
    return type == DK_CATEGORY ? DK_TEXT : type;
}

static dk_status check_column(const dk_table *table, int32_t i, dk_type type, dk_error *err)
{
    if (i < table->ncolumns && table->columns[i]->view.type == type)
        return DK_OK;
    return error_set(err, DK_EINVAL,
                     "groupby: column %d of a partial result is %s, expected %s: it was computed "
                     "with other aggregates or another key",
                     i, i < table->ncolumns ? dk_type_name(table->columns[i]->view.type) : "absent",
                     dk_type_name(type));
}

/* The keys of numbered groups are not looked at. */
static dk_status check_tables(const struct groups *groups, dk_table *const *tables, dk_error *err)
{
    int32_t column = tables[0]->ncolumns - groups_state_columns(groups), table = 1;
    column = column < groups->has_key ? groups->has_key : column;
    if (groups->has_key && !groups->sorted)
        DK_TRY(check_column(tables[0], 0, stored_type(groups->key_type), err));
    for (int32_t i = 0; i < groups->nstates; i++) {
        const struct group_state *state = groups->states[i].state;
        for (int32_t k = 0; k < state->ops->ncolumns; k++)
            DK_TRY(check_column(tables[0], column++, state->ops->column_type(state, k), err));
        if (!state->ops->pairs)
            continue;
        if (groups->has_key)
            DK_TRY(check_column(tables[table], 0, DK_INT64, err));
        DK_TRY(check_column(tables[table++], groups->has_key, stored_type(state->type), err));
    }
    return DK_OK;
}

static dk_status merge_all_pairs(struct groups *groups, dk_table *const *partial, int64_t first,
                                 const uint32_t *numbers)
{
    struct merged_rows merged = {first, partial[0]->nrows, numbers};
    for (int32_t i = 0; i < groups_used_states(groups); i++) {
        struct group_state *state = groups->states[i].state;
        if (state->ops->pairs)
            /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): a table follows for each one. */
            DK_TRY(merge_pairs(groups, state, *++partial, &merged));
    }
    return DK_OK;
}

/* `numbers` has room for the rows of the first table; NULL: there are no pairs. */
static dk_status merge_tables(struct groups *groups, dk_table *const *partial, int64_t first,
                              uint32_t *numbers)
{
    groups->nbefore = groups_count(groups);
    DK_TRY(merge_groups(groups, *partial, numbers));
    return merge_all_pairs(groups, partial, first, numbers);
}

/* The row that the pairs of the tables call the first one is `first`. `known` are the groups of
 * the rows; NULL: they are looked up. */
static dk_status merge_from(struct groups *groups, const uint32_t *known, dk_table *const *partial,
                            int64_t first, dk_error *err)
{
    DK_TRY(check_tables(groups, partial, err));
    if (known) {
        DK_TRY(groups_error(merge_numbered(groups, *partial, known), err));
        return groups_error(merge_all_pairs(groups, partial, first, known), err);
    }
    if (groups_npartials(groups) == 1)
        return groups_error(merge_tables(groups, partial, first, NULL), err);
    size_t nbytes = (size_t)partial[0]->nrows * sizeof(uint32_t);
    uint32_t *numbers = memory_alloc(groups->memory, nbytes);
    if (!numbers)
        return error_nomem(err);
    dk_status status = merge_tables(groups, partial, first, numbers);
    memory_free(groups->memory, numbers, nbytes);
    return groups_error(status, err);
}

dk_status groups_merge(struct groups *groups, dk_table *const *partial, dk_error *err)
{
    return merge_from(groups, NULL, partial, 0, err);
}

dk_status groups_merge_numbered(struct groups *groups, const uint32_t *numbers, dk_table *partial,
                                dk_error *err)
{
    return merge_from(groups, numbers, &partial, 0, err);
}

dk_status groups_merge_parts(struct groups *groups, const uint32_t *numbers,
                             dk_table *const *partial, const int64_t *starts, int32_t from,
                             int32_t to, dk_error *err)
{
    int32_t count = groups_npartials(groups), made = 0;
    dk_table **windows = memory_calloc(groups->memory, (size_t)count * sizeof(*windows));
    dk_status status = windows ? DK_OK : DK_ENOMEM;
    for (; status == DK_OK && made < count; made++) {
        const int64_t *at = starts + made * (GROUP_PARTS + 1);
        if (at[from] < 0 || at[to] < at[from] || at[to] > partial[made]->nrows)
            status = DK_EPARSE;
        else
            status = table_window(partial[made], at[from], at[to] - at[from], &windows[made]);
    }
    status = status == DK_OK ? merge_from(groups, numbers, windows, starts[from], err)
                             : groups_error(status, err);
    for (int32_t i = 0; windows && i < count; i++)
        dk_table_unref(windows[i]);
    memory_free(groups->memory, windows, (size_t)count * sizeof(*windows));
    return status;
}

/* Fewer are made room for as they come. */
#define EXPECTED_MIN 10000

static dk_status reserve_groups(struct groups *groups, int64_t ngroups)
{
    DK_TRY(group_index_reserve(&groups->index, (uint32_t)ngroups));
    for (int32_t i = 0; i < groups->nstates; i++) {
        struct group_state *state = groups->states[i].state;
        DK_TRY(state->ops->reserve(state, ngroups));
        DK_TRY(state->ops->reserve(state, groups_count(groups))); /* that many there are */
    }
    return DK_OK;
}

dk_status groups_reserve(struct groups *groups, int64_t ngroups, dk_error *err)
{
    return ngroups < GROUP_NONE / 2 ? groups_error(reserve_groups(groups, ngroups), err) : DK_OK;
}

dk_status groups_expect(struct groups *groups, size_t npartials, dk_error *err)
{
    int64_t count = groups_count(groups), more = (count - groups->nbefore) * (int64_t)npartials;
    return groups->has_key && more >= EXPECTED_MIN ? groups_reserve(groups, count + more, err)
                                                   : DK_OK;
}
