/* median and quantiles: all values of each group, as numbers in their order. */
#include <math.h>
#include <string.h>

#include "base/vector.h"
#include "column/kernels/sort/arrange.h"
#include "column/kernels/aggregate/groups_private.h"
#include "column/kernels/aggregate/nth_of_columns.h"
#include "column/kernels/sort/sort_keys.h"

#define CAPACITY_MIN 64
#define SIGN         (UINT64_C(1) << 63)

/* Memory that grows. */
struct block {
    void *data;
    size_t nbytes;
};

struct values_state {
    struct group_state head; /* whose type is that of the numbers: partial tables have these */
    dk_type type;            /* of the values */
    uint64_t zero;           /* the number of the value 0 */
    int64_t ngroups;
    int64_t count;
    struct block numbers; /* uint64_t, see sort_keys.h */
    struct block owners;  /* uint32_t: the group of each */
    /* In place of these, see groups_select_in_parallel(); NULL: values are copied. */
    const struct parallel *parallel;
    struct vector columns; /* struct column * */
};

static void values_free(struct group_state *state)
{
    struct values_state *values = (struct values_state *)state;
    for (size_t i = 0; i < values->columns.count; i++)
        column_unref(((struct column **)values->columns.data)[i]);
    vector_deinit(&values->columns);
    memory_free(state->memory, values->numbers.data, values->numbers.nbytes);
    memory_free(state->memory, values->owners.data, values->owners.nbytes);
    memory_free(state->memory, values, sizeof(*values));
}

/* pairs() is followed by update(), which needs to be told of nothing. */
static dk_status values_begin(struct group_state *state, const struct view *values)
{
    (void)state, (void)values;
    return DK_OK;
}

static dk_status values_reserve(struct group_state *state, int64_t ngroups)
{
    ((struct values_state *)state)->ngroups = ngroups;
    return DK_OK;
}

static dk_status block_reserve(struct block *block, struct memory *memory, size_t nbytes)
{
    if (nbytes <= block->nbytes)
        return DK_OK;
    size_t larger = nbytes > 2 * block->nbytes ? nbytes : 2 * block->nbytes;
    void *data = memory_resize_bulk(memory, block->data, block->nbytes, larger);
    if (!data)
        return DK_ENOMEM;
    *block = (struct block){data, larger};
    return DK_OK;
}

static dk_status values_update(struct group_state *state, const struct group_rows *rows,
                               const struct view *view)
{
    struct values_state *values = (struct values_state *)state;
    uint32_t scratch[GROUP_BLOCK];
    const uint32_t *groups = group_rows_scatter(rows, scratch);
    int64_t count = values->count;
    size_t room = (size_t)(count + view->nrows);
    DK_TRY(block_reserve(&values->numbers, state->memory, room * sizeof(uint64_t)));
    DK_TRY(block_reserve(&values->owners, state->memory, room * sizeof(uint32_t)));
    uint64_t *numbers = values->numbers.data;
    uint32_t *owners = values->owners.data;
    if (view->type == DK_UINT64) { /* as in partial tables; nulls have no group */
        for (int64_t i = 0, n = view->nrows; i < n; i++) {
            numbers[count] = ((const uint64_t *)view->data)[i];
            owners[count] = groups[i];
            count += groups[i] != GROUP_NONE;
        }
    } else {
        struct sort_key keys[GROUP_BLOCK + 1];
        for (int64_t i = 0, n = sort_keys_of(view, NULL, keys); i < n; i++) {
            uint32_t group = groups[keys[i].row];
            numbers[count] = keys[i].key;
            owners[count] = group;
            count += group != GROUP_NONE;
        }
    }
    values->count = count;
    return DK_OK;
}

static dk_status values_pairs(const struct group_state *state, struct value_pairs *out)
{
    const struct values_state *values = (const struct values_state *)state;
    out->groups =
        (struct view){.type = DK_UINT32, .nrows = values->count, .data = values->owners.data};
    out->values =
        (struct view){.type = DK_UINT64, .nrows = values->count, .data = values->numbers.data};
    return DK_OK;
}

/* ---- the columns of a reduction ---- */

void groups_select_in_parallel(struct groups *groups, const struct parallel *parallel)
{
    for (int32_t i = 0; i < groups->nstates; i++)
        if (groups->states[i].kind == AGG_MEDIAN)
            ((struct values_state *)groups->states[i].state)->parallel = parallel;
}

bool group_values_keep_columns(const struct group_state *state)
{
    return state->ops->update == values_update && ((const struct values_state *)state)->parallel;
}

dk_status group_values_add_column(struct group_state *state, struct column *numbers)
{
    struct values_state *values = (struct values_state *)state;
    DK_TRY(vector_append(&values->columns, &numbers, 1));
    values->count += column_ref(numbers)->view.nrows;
    return DK_OK;
}

/* ---- group after group ---- */

struct arranged {
    uint64_t *numbers;
    int64_t *starts; /* of each group, and one more */
};

static void arranged_free(const struct values_state *values, struct arranged *arranged)
{
    struct memory *memory = values->head.memory;
    memory_free(memory, arranged->numbers, (size_t)values->count * sizeof(*arranged->numbers));
    memory_free(memory, arranged->starts, ((size_t)values->ngroups + 1) * sizeof(int64_t));
}

static dk_status arrange_values(const struct values_state *values, struct arranged *out)
{
    struct memory *memory = values->head.memory;
    *out = (struct arranged){
        .numbers = memory_alloc_bulk(memory, (size_t)values->count * sizeof(*out->numbers)),
        .starts = memory_alloc(memory, ((size_t)values->ngroups + 1) * sizeof(*out->starts)),
    };
    if (!out->numbers || !out->starts) {
        arranged_free(values, out);
        return DK_ENOMEM;
    }
    arrange(values->owners.data, values->count, values->ngroups, values->numbers.data, out->starts,
            out->numbers);
    return DK_OK;
}

/* ---- results ---- */

static int64_t whole_of(const struct values_state *values, uint64_t number)
{
    return (int64_t)(number - values->zero);
}

static double float_of(const struct values_state *values, uint64_t number)
{
    double value;
    if (values->type == DK_UINT64)
        return (double)number;
    if (!type_is_float(values->type))
        return (double)whole_of(values, number);
    number = number & SIGN ? number ^ SIGN : ~number;
    memcpy(&value, &number, sizeof(value));
    return value;
}

/* Between the values `low` and `high`, as numpy (`is_group`: pandas) does it, bit for bit. */
static double between(double low, double high, double fraction, bool is_group)
{
    double distance = high - low;
    if (fraction == 0)
        return low;
    if (is_group || fraction < 0.5)
        return low + distance * fraction;
    return high - distance * (1 - fraction);
}

/* Times are exact: as floats they would lose nanoseconds. What is not a whole one is cut off
 * towards zero, as pandas does; 0.3 of 10 is 3, though no float is 0.3. */
static int64_t between_times(int64_t low, int64_t high, double fraction)
{
    uint64_t distance = (uint64_t)high - (uint64_t)low, whole = distance / 2;
    bool has_rest = distance % 2;
    if (fraction != 0.5) {
        double steps = (double)distance * fraction, near = nearbyint(steps);
        has_rest = fabs(steps - near) > 1e-6;
        whole = (uint64_t)(has_rest ? floor(steps) : near);
    }
    int64_t found = (int64_t)((uint64_t)low + whole);
    return found < 0 && has_rest ? found + 1 : found;
}

/* `fraction` is how far the wanted place is behind the first of both. */
static void write_value(const struct values_state *values, const struct group_quantile *how,
                        struct neighbours found, double fraction, struct vec *out, int64_t row)
{
    if (type_is_temporal(out->type)) {
        ((int64_t *)out->data)[row] =
            between_times(whole_of(values, found.at), whole_of(values, found.behind), fraction);
        return;
    }
    double low = float_of(values, found.at), high = float_of(values, found.behind);
    double value = how->is_median && fraction > 0 ? (low + high) / 2
                                                  : between(low, high, fraction, how->is_group);
    if (out->type == DK_FLOAT32)
        ((float *)out->data)[row] = (float)value;
    else
        ((double *)out->data)[row] = value;
}

static dk_status quantile_of_columns(const struct values_state *values,
                                     const struct group_quantile *how, struct vec *out)
{
    const struct number_columns numbers = {values->head.memory, values->parallel,
                                           values->columns.data, values->columns.count,
                                           values->count};
    double place = how->part * (double)(values->count - 1);
    int64_t nth = (int64_t)place;
    struct neighbours found;
    DK_TRY(nth_of_columns(&numbers, nth, &found));
    write_value(values, how, found, place - (double)nth, out, 0);
    return DK_OK;
}

dk_status group_values_quantile(const struct group_state *state, const struct group_quantile *how,
                                const int64_t *groups, int64_t n, struct vec *out)
{
    const struct values_state *values = (const struct values_state *)state;
    struct arranged arranged;
    if (values->parallel && values->count)
        return quantile_of_columns(values, how, out);
    DK_TRY(arrange_values(values, &arranged));
    for (int64_t i = 0; i < n; i++) {
        int64_t start = arranged.starts[groups[i]];
        int64_t count = arranged.starts[groups[i] + 1] - start;
        if (!count) {
            vec_set_null(out, i);
            continue;
        }
        double place = how->part * (double)(count - 1);
        int64_t nth = (int64_t)place;
        struct neighbours found = nth_value(arranged.numbers + start, count, nth);
        write_value(values, how, found, place - (double)nth, out, i);
    }
    arranged_free(values, &arranged);
    return DK_OK;
}

static dk_status values_result(const struct group_state *state, enum agg agg, const int64_t *groups,
                               int64_t n, struct vec *out)
{
    (void)agg;
    struct group_quantile median = {.part = 0.5, .is_median = true};
    return group_values_quantile(state, &median, groups, n, out);
}

static const struct group_state_ops values_ops = {
    .free = values_free,
    .begin = values_begin,
    .reserve = values_reserve,
    .update = values_update,
    .pairs = values_pairs,
    .result = values_result,
};

struct group_state *group_values_new(struct memory *memory, dk_type type)
{
    struct values_state *values = memory_calloc(memory, sizeof(*values));
    if (!values)
        return NULL;
    const int64_t zero = 0;
    struct view zeros = {.type = type, .nrows = 1, .data = &zero};
    values->head = (struct group_state){&values_ops, memory, DK_UINT64};
    values->type = type;
    vector_init(&values->columns, memory, sizeof(struct column *));
    values->zero = sort_key_at(&zeros, 0);
    return &values->head;
}
