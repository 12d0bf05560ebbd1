/* The result table: a row for each group, sorted by key. */
#include "column/kernels/join/align.h"
#include "column/kernels/aggregate/groups_private.h"

static dk_status make_column(const struct groups *groups, const struct group_spec *spec,
                             const int64_t *order, int64_t n, struct column **out)
{
    const struct group_state *state = groups->states[spec->state].state;
    struct group_quantile quantile = {.part = spec->part, .is_group = groups->has_key};
    struct vec values;
    vec_init(&values, groups->memory, spec->type);
    dk_status status = vec_reset(&values, n);
    if (status == DK_OK && spec->agg == AGG_QUANTILE)
        status = group_values_quantile(state, &quantile, order, n, &values);
    else if (status == DK_OK)
        status = state->ops->result(state, spec->agg, order, n, &values);
    if (status == DK_OK) {
        vec_cut_to_unit(&values);
        status = vec_freeze(&values, out);
    }
    vec_deinit(&values);
    return status;
}

/* The group numbers in the order of their keys, and the keys in that order. */
static dk_status sort_keys(const struct groups *groups, int64_t *order, int64_t n,
                           struct column **index)
{
    struct column *keys;
    order[0] = 0;
    if (!groups->has_key)
        return DK_OK;
    DK_TRY(groups_keys(groups, &keys));
    if (groups->sorted) {
        for (int64_t i = 0; i < n; i++)
            order[i] = i;
        *index = keys;
        return DK_OK;
    }
    dk_status status = argsort(groups->memory, &keys->view, order);
    if (status == DK_OK)
        status = column_take(groups->memory, &keys->view, order, n, index, NULL);
    column_unref(keys);
    return status;
}

static const char *overflow_message(enum agg agg)
{
    if (agg == AGG_CHECKED_SUM || agg == AGG_WATCHED_SUM)
        return "a sum does not fit 64 bits, and pandas has floats here because values "
               "can be missing: convert the column with astype(\"float64\")";
    if (agg == AGG_DECIMAL_SUM)
        return "a sum of decimals has more than 38 digits: round() them, or convert them "
               "to float64 with astype()";
    return "a sum or standard deviation of durations is outside the range of 64-bit "
           "nanoseconds (292 years): divide the durations first";
}

static dk_status refuse_overflow(enum agg agg, const char *name, dk_error *err)
{
    if (!name || !*name)
        return error_set(err, DK_EOVERFLOW, "%s", overflow_message(agg));
    return error_set(err, DK_EOVERFLOW, "%s (column '%s')", overflow_message(agg), name);
}

static int32_t count_columns(const struct groups *groups)
{
    return groups->has_first_only ? 1 : groups->nspecs;
}

static dk_status make_columns(const struct groups *groups, const int64_t *order, int64_t n,
                              const char *const *names, struct column **columns, dk_error *err)
{
    for (int32_t i = 0; i < count_columns(groups); i++) {
        dk_status status = make_column(groups, &groups->specs[i], order, n, &columns[i]);
        DK_TRY(status == DK_EOVERFLOW ? refuse_overflow(groups->specs[i].agg, names[i], err)
                                      : status);
    }
    return DK_OK;
}

bool groups_have_wrapped(const struct groups *groups)
{
    for (int32_t i = 0; i < count_columns(groups); i++)
        if (groups->specs[i].agg == AGG_WATCHED_SUM &&
            group_sum_has_wrapped(groups->states[groups->specs[i].state].state,
                                  groups_count(groups)))
            return true;
    return false;
}

dk_status groups_result(const struct groups *groups, const char *const *names, const char *key_name,
                        bool is_series, dk_table **out, dk_error *err)
{
    struct memory *memory = groups->memory;
    int64_t n = groups_count(groups);
    size_t order_nbytes = (size_t)(n + 1) * sizeof(int64_t);
    size_t columns_nbytes = (size_t)groups->nspecs * sizeof(struct column *);
    int64_t *order = memory_alloc(memory, order_nbytes);
    struct column **columns = memory_calloc(memory, columns_nbytes), *index = NULL;
    dk_status status = order && columns ? DK_OK : DK_ENOMEM;
    if (status == DK_OK)
        status = sort_keys(groups, order, n, &index);
    if (status == DK_OK)
        status = make_columns(groups, order, n, names, columns, err);
    if (status == DK_OK)
        status = table_new(memory, n, count_columns(groups), names, columns,
                           groups->has_key ? key_name : NULL, index, is_series, out);
    for (int32_t i = 0; columns && i < groups->nspecs; i++)
        column_unref(columns[i]);
    column_unref(index);
    memory_free(memory, columns, columns_nbytes);
    memory_free(memory, order, order_nbytes);
    return status == DK_EOVERFLOW ? status : groups_error(status, err);
}
