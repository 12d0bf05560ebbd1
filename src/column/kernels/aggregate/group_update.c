/* Rows on their way into groups, block by block. */
#include "column/kernels/aggregate/groups_private.h"
#include "column/kernels/sort/row_key.h"

/* The rows of one groups_update(). */
struct fed {
    const struct view *keys;
    int32_t nkeys; /* 0: there is one group */
    const struct view *values;
    int64_t nrows;
};

static dk_status check_view(const struct view *view, dk_type type, int64_t nrows, const char *what,
                            int32_t i, dk_error *err)
{
    if (view->type != type)
        return error_set(err, DK_ETYPE, "groupby: %s %d has type %s, expected %s", what, i,
                         dk_type_name(view->type), dk_type_name(type));
    if (view->nrows != nrows)
        return error_set(err, DK_EINVAL, "groupby: %s %d has %lld rows, expected %lld", what, i,
                         (long long)view->nrows, (long long)nrows);
    return DK_OK;
}

static dk_status check_values(const struct groups *groups, const struct fed *fed, dk_error *err)
{
    for (int32_t i = 0; i < groups->nvalues; i++)
        DK_TRY(check_view(&fed->values[i], groups->value_types[i], fed->nrows, "value column", i,
                          err));
    return DK_OK;
}

static dk_status check_input(const struct groups *groups, const struct fed *fed, dk_error *err)
{
    if (groups->has_key != (fed->nkeys > 0))
        return error_set(err, DK_EINVAL, "groupby: unexpected batch of rows %s a key column",
                         fed->nkeys ? "with" : "without");
    if (groups->has_key && groups_count(groups) && (groups->rows != NULL) != (fed->nkeys > 1))
        return error_set(
            err, DK_EINVAL,
            "groupby: some batches have one encoded key, and others separate key columns");
    for (int32_t i = 0; i < fed->nkeys; i++) {
        bool is_encoded = groups->key_type == DK_TEXT && fed->keys[i].type == DK_CATEGORY;
        dk_type type = fed->nkeys > 1 || is_encoded ? fed->keys[i].type : groups->key_type;
        DK_TRY(check_view(&fed->keys[i], type, fed->nrows, "key", i, err));
    }
    return check_values(groups, fed, err);
}

static dk_status begin(struct groups *groups, const struct fed *fed)
{
    DK_TRY(fed->nkeys > 1 ? row_index_begin(groups->rows, fed->keys)
                          : groups_begin(groups, fed->nkeys ? fed->keys : NULL));
    for (int32_t i = 0; i < groups_used_states(groups); i++) {
        const struct group_input *input = &groups->states[i];
        if (input->state->ops->begin)
            DK_TRY(input->state->ops->begin(input->state, &fed->values[input->input]));
    }
    return DK_OK;
}

/* The row index finds the groups, so the keys of new ones are only appended, not hashed. */
static dk_status map_rows(struct groups *groups, const struct view *keys, struct group_rows *out)
{
    uint32_t *numbers = groups->key_rows.groups;
    DK_TRY(row_index_scatter(groups->rows, keys, numbers));
    if (row_index_count(groups->rows) > groups->row_keys.nrows)
        DK_TRY(row_index_keys(groups->rows, keys, numbers, (uint32_t)groups->row_keys.nrows,
                              &groups->row_keys));
    *out = (struct group_rows){.nrows = keys->nrows, .scattered = true, .groups = numbers};
    group_rows_compress(out, &groups->key_rows);
    return groups_reserve_states(groups);
}

/* Feeds a state rows [start, start + n) of what it aggregates. */
static dk_status feed_state(struct groups *groups, const struct group_input *input,
                            const struct view *values, const struct group_rows *rows, int64_t start)
{
    struct view blocks[2];
    if (input->input < 0)
        return groups_feed(groups, input->state, rows, NULL);
    blocks[0] = view_slice(&values[input->input], start, rows->nrows);
    if (input->other < 0)
        return groups_feed(groups, input->state, rows, blocks);
    blocks[1] = view_slice(&values[input->other], start, rows->nrows);
    return input->state->ops->update(input->state, rows, blocks);
}

static dk_status feed_states(struct groups *groups, const struct view *values,
                             const struct group_rows *rows, int64_t start)
{
    for (int32_t i = 0; i < groups_used_states(groups); i++)
        DK_TRY(feed_state(groups, &groups->states[i], values, rows, start));
    return DK_OK;
}

static dk_status update_block(struct groups *groups, const struct fed *fed, int64_t start,
                              int64_t nrows)
{
    struct group_rows rows;
    struct view keys[ROW_KEY_MAX];
    for (int32_t i = 0; i < fed->nkeys; i++)
        keys[i] = view_slice(&fed->keys[i], start, nrows);
    DK_TRY(fed->nkeys > 1 ? map_rows(groups, keys, &rows)
                          : groups_map(groups, fed->nkeys ? keys : NULL, nrows, &rows));
    return feed_states(groups, fed->values, &rows, start);
}

static dk_status update(struct groups *groups, const struct fed *fed, dk_error *err)
{
    DK_TRY(groups_error(begin(groups, fed), err));
    for (int64_t start = 0; start < fed->nrows; start += GROUP_BLOCK) {
        int64_t left = fed->nrows - start, n = left < GROUP_BLOCK ? left : GROUP_BLOCK;
        DK_TRY(groups_error(update_block(groups, fed, start, n), err));
    }
    return DK_OK;
}

dk_status groups_update(struct groups *groups, const struct view *key, const struct view *values,
                        int64_t nrows, dk_error *err)
{
    struct fed fed = {key, key != NULL, values, nrows};
    DK_TRY(check_input(groups, &fed, err));
    return update(groups, &fed, err);
}

dk_status groups_update_by(struct groups *groups, const struct view *keys, int32_t nkeys,
                           bool keeps_missing, const struct view *values, int64_t nrows,
                           dk_error *err)
{
    struct fed fed = {keys, nkeys, values, nrows};
    DK_TRY(check_input(groups, &fed, err));
    if (!groups->rows)
        DK_TRY(groups_error(
            row_index_new(groups->memory, keys, nkeys, keeps_missing, &groups->rows), err));
    return update(groups, &fed, err);
}

dk_status groups_update_numbered(struct groups *groups, const uint32_t *numbers,
                                 const struct view *values, int64_t nrows, dk_error *err)
{
    struct fed fed = {NULL, 0, values, nrows};
    DK_TRY(check_values(groups, &fed, err));
    DK_TRY(groups_error(begin(groups, &fed), err));
    for (int64_t start = 0; start < nrows; start += GROUP_BLOCK) {
        int64_t left = nrows - start, n = left < GROUP_BLOCK ? left : GROUP_BLOCK;
        struct group_rows rows = {.nrows = n, .scattered = true, .groups = numbers + start};
        DK_TRY(groups_error(feed_states(groups, values, &rows, start), err));
    }
    return DK_OK;
}

/* Without a key. */
static dk_status update_state(struct groups *groups, const struct group_input *input,
                              const struct view *values, int64_t nrows)
{
    if (input->input >= 0 && input->state->ops->begin)
        DK_TRY(input->state->ops->begin(input->state, &values[input->input]));
    for (int64_t start = 0; start < nrows; start += GROUP_BLOCK) {
        int64_t left = nrows - start;
        struct group_rows rows;
        DK_TRY(groups_map(groups, NULL, left < GROUP_BLOCK ? left : GROUP_BLOCK, &rows));
        DK_TRY(feed_state(groups, input, values, &rows, start));
    }
    return DK_OK;
}

dk_status groups_update_some(struct groups *groups, const struct view *values, int64_t nrows,
                             bool with_size, dk_error *err)
{
    for (int32_t i = 0; i < groups->nvalues; i++) {
        if (values[i].nrows)
            DK_TRY(check_view(&values[i], groups->value_types[i], nrows, "value column", i, err));
    }
    for (int32_t i = 0; i < groups->nstates; i++) {
        const struct group_input *input = &groups->states[i];
        if (input->input < 0 ? with_size : values[input->input].nrows > 0)
            DK_TRY(groups_error(update_state(groups, input, values, nrows), err));
    }
    return DK_OK;
}

void groups_add_counts(struct groups *groups, const struct view *values, int64_t nrows)
{
    for (int32_t i = 0; i < groups->nstates; i++) {
        const struct group_input *input = &groups->states[i];
        if (input->kind == AGG_SIZE || input->kind == AGG_COUNT)
            group_count_add(input->state, input->input < 0 ? nrows : values[input->input].nrows);
    }
}
