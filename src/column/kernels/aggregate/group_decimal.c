/* Exact sums of decimals and integers. A sum has 192 bits, so no order of its terms overflows on
 * the way to a result that fits. Its lowest word is signed, and the upper 128 bits are touched only
 * when that overflows: sums that fit 64 bits cost what integer sums do. */
#include "column/kernels/aggregate/group_lanes.h"
#include "column/kernels/aggregate/group_state.h"
#include "column/logical/block.h"
#include "column/logical/scaled.h"

struct decimal_state {
    struct group_state head;
    struct group_array low;  /* of int64_t */
    struct group_array high; /* of struct upper; as far as a group has needed it */
    bool has_nulls;          /* in any group; kept for integers only */
};

/* The multiples of 2^64, as halves because arrays are aligned for words only. */
struct upper {
    uint64_t halves[2];
};

static int128 upper_of(const struct decimal_state *sums, int64_t group)
{
    int128 value = 0;
    if (group < sums->high.capacity)
        memcpy(&value, (const struct upper *)sums->high.data + group, sizeof(value));
    return value;
}

static dk_status add_upper(struct decimal_state *sums, uint32_t group, int128 more)
{
    if (!more)
        return DK_OK;
    DK_TRY(group_array_reserve(&sums->high, sums->head.memory, sizeof(struct upper),
                               (int64_t)group + 1));
    uint128 value = (uint128)upper_of(sums, group) + (uint128)more;
    memcpy((struct upper *)sums->high.data + group, &value, sizeof(value));
    return DK_OK;
}

static inline dk_status add_small(struct decimal_state *sums, int64_t *low, uint32_t group,
                                  int64_t value)
{
    if (__builtin_expect(__builtin_add_overflow(low[group], value, &low[group]), 0))
        return add_upper(sums, group, value < 0 ? -1 : 1);
    return DK_OK;
}

static dk_status add_large(struct decimal_state *sums, uint32_t group, int128 value)
{
    int64_t low = (int64_t)value;
    DK_TRY(add_upper(sums, group, (value >> 64) + (low < 0)));
    return add_small(sums, sums->low.data, group, low);
}

static dk_status add_in_lanes(struct decimal_state *sums, const struct group_rows *rows,
                              const int64_t *values)
{
    uint64_t totals[GROUP_LANES_MAX] = {0};
    group_lanes_sum(rows, sums->low.capacity, values, totals);
    for (uint32_t group = 0; group < sums->low.capacity; group++)
        DK_TRY(add_small(sums, sums->low.data, group, (int64_t)totals[group]));
    return DK_OK;
}

static dk_status add_block(struct decimal_state *sums, const struct group_rows *rows,
                           const int64_t *values)
{
    int64_t *low = sums->low.data;
    if (group_lanes_pay(rows, sums->low.capacity) &&
        block_kernels()->bound(values, rows->nrows) <= (uint64_t)(INT64_MAX / rows->nrows))
        return add_in_lanes(sums, rows, values);
    for (int64_t i = 0; rows->scattered && i < rows->nrows; i++) {
        group_rows_prefetch(rows, i, low, sizeof(*low));
        if (rows->groups[i] != GROUP_NONE)
            DK_TRY(add_small(sums, low, rows->groups[i], values[i]));
    }
    for (int32_t i = 0; !rows->scattered && i < rows->nruns; i++) {
        int128 sum = 0;
        for (int32_t row = rows->starts[i]; row < rows->ends[i]; row++)
            sum += values[row];
        DK_TRY(sum == (int64_t)sum ? add_small(sums, low, rows->groups[i], (int64_t)sum)
                                   : add_large(sums, rows->groups[i], sum));
    }
    return DK_OK;
}

static dk_status decimal_update(struct group_state *state, const struct group_rows *rows,
                                const struct view *values)
{
    struct decimal_state *sums = (struct decimal_state *)state;
    int64_t room[GROUP_BLOCK];
    uint32_t scratch[GROUP_BLOCK];
    const uint64_t *naturals = values->type == DK_UINT64 ? values->data : NULL;
    const int64_t *small = naturals ? NULL : scaled_block(values, 0, rows->nrows, room);
    if (small)
        return add_block(sums, rows, small);
    const uint32_t *groups = group_rows_scatter(rows, scratch);
    for (int64_t i = 0; i < rows->nrows; i++)
        if (groups[i] != GROUP_NONE)
            DK_TRY(
                add_large(sums, groups[i], naturals ? (int128)naturals[i] : decimal_at(values, i)));
    return DK_OK;
}

static dk_status decimal_merge(struct group_state *state, const struct group_rows *rows,
                               const struct view *columns)
{
    struct decimal_state *sums = (struct decimal_state *)state;
    const uint64_t *middle = columns[1].data, *top = columns[2].data;
    uint32_t scratch[GROUP_BLOCK];
    const uint32_t *groups = group_rows_scatter(rows, scratch);
    for (int64_t i = 0; i < rows->nrows; i++)
        if (middle[i] | top[i] && groups[i] != GROUP_NONE)
            DK_TRY(add_upper(sums, groups[i], (int128)((uint128)top[i] << 64 | middle[i])));
    return add_block(sums, rows, columns[0].data);
}

static dk_status decimal_partial(const struct group_state *state, const struct partial_rows *rows,
                                 struct vec *columns)
{
    const struct decimal_state *sums = (const struct decimal_state *)state;
    int64_t *low = columns[0].data, *middle = columns[1].data, *top = columns[2].data;
    for (int64_t i = 0; i < rows->nrows; i++) {
        bool is_first = !rows->rounds || !rows->rounds[i];
        int128 upper = is_first ? upper_of(sums, rows->groups[i]) : 0;
        low[i] = is_first ? ((const int64_t *)sums->low.data)[rows->groups[i]] : 0;
        middle[i] = (int64_t)upper;
        top[i] = (int64_t)(upper >> 64);
    }
    return DK_OK;
}

static dk_status decimal_result(const struct group_state *state, enum agg agg,
                                const int64_t *groups, int64_t n, struct vec *out)
{
    const struct decimal_state *sums = (const struct decimal_state *)state;
    const uint128 limit = decimal_power(DECIMAL_DIGITS_MAX);
    (void)agg;
    DK_TRY(vec_reset(out, 0));
    for (int64_t i = 0; i < n; i++) {
        int128 upper = upper_of(sums, groups[i]);
        if (decimal_magnitude(upper) > (limit >> 64) + 1)
            return DK_EOVERFLOW;
        int128 sum = (int128)((uint128)upper << 64) + ((const int64_t *)sums->low.data)[groups[i]];
        if (decimal_magnitude(sum) >= limit)
            return DK_EOVERFLOW;
        DK_TRY(decimal_append(out, sum));
    }
    return DK_OK;
}

static void decimal_free(struct group_state *state)
{
    struct decimal_state *sums = (struct decimal_state *)state;
    group_array_free(&sums->low, state->memory, sizeof(int64_t));
    group_array_free(&sums->high, state->memory, sizeof(struct upper));
    memory_free(state->memory, sums, sizeof(*sums));
}

static dk_status decimal_reserve(struct group_state *state, int64_t ngroups)
{
    struct decimal_state *sums = (struct decimal_state *)state;
    return group_array_reserve(&sums->low, state->memory, sizeof(int64_t), ngroups);
}

static dk_type decimal_column_type(const struct group_state *state, int32_t i)
{
    (void)state, (void)i;
    return DK_INT64;
}

struct group_state *group_decimal_new(struct memory *memory, dk_type type)
{
    static const char *const suffixes[] = {"low", "middle", "top"};
    static const struct group_state_ops ops = {
        .ncolumns = 3,
        .suffixes = suffixes,
        .column_type = decimal_column_type,
        .free = decimal_free,
        .reserve = decimal_reserve,
        .update = decimal_update,
        .partial = decimal_partial,
        .merge = decimal_merge,
        .result = decimal_result,
    };
    struct decimal_state *sums = memory_calloc(memory, sizeof(*sums));
    if (!sums)
        return NULL;
    sums->head = (struct group_state){&ops, memory, type};
    return &sums->head;
}

/* ---- integers ---- */

static dk_status integer_begin(struct group_state *state, const struct view *values)
{
    ((struct decimal_state *)state)->has_nulls |= view_count_missing(values) > 0;
    return DK_OK;
}

/* The second column has twice the multiples of 2^64, plus 1 if there were nulls. */
static dk_status integer_partial(const struct group_state *state, const struct partial_rows *rows,
                                 struct vec *columns)
{
    const struct decimal_state *sums = (const struct decimal_state *)state;
    int64_t *low = columns[0].data;
    int32_t *carries = columns[1].data;
    for (int64_t i = 0; i < rows->nrows; i++) {
        bool is_first = !rows->rounds || !rows->rounds[i];
        low[i] = is_first ? ((const int64_t *)sums->low.data)[rows->groups[i]] : 0;
        carries[i] =
            (int32_t)(is_first ? 2 * upper_of(sums, rows->groups[i]) + sums->has_nulls : 0);
    }
    return DK_OK;
}

static dk_status integer_merge(struct group_state *state, const struct group_rows *rows,
                               const struct view *columns)
{
    struct decimal_state *sums = (struct decimal_state *)state;
    const int32_t *carries = columns[1].data;
    uint32_t scratch[GROUP_BLOCK];
    const uint32_t *groups = group_rows_scatter(rows, scratch);
    for (int64_t i = 0; i < rows->nrows; i++) {
        if (!carries[i] || groups[i] == GROUP_NONE)
            continue;
        sums->has_nulls |= carries[i] & 1;
        DK_TRY(add_upper(sums, groups[i], carries[i] >> 1));
    }
    return add_block(sums, rows, columns[0].data);
}

/* The lowest word is signed, so a uint64 from 2^63 on has carried one. */
static bool integer_fits(const struct decimal_state *sums, int64_t group)
{
    const int64_t *low = sums->low.data;
    return upper_of(sums, group) == (sums->head.type == DK_UINT64 && low[group] < 0);
}

bool group_sum_has_wrapped(const struct group_state *state, int64_t ngroups)
{
    for (int64_t i = 0; i < ngroups; i++)
        if (!integer_fits((const struct decimal_state *)state, i))
            return true;
    return false;
}

static dk_status integer_result(const struct group_state *state, enum agg agg,
                                const int64_t *groups, int64_t n, struct vec *out)
{
    const struct decimal_state *sums = (const struct decimal_state *)state;
    bool must_fit = agg == AGG_CHECKED_SUM || sums->has_nulls;
    int64_t *data = out->data;
    for (int64_t i = 0; i < n; i++) {
        data[i] = ((const int64_t *)sums->low.data)[groups[i]];
        if (must_fit && !integer_fits(sums, groups[i]))
            return DK_EOVERFLOW;
    }
    return DK_OK;
}

static dk_type integer_column_type(const struct group_state *state, int32_t i)
{
    (void)state;
    return i ? DK_INT32 : DK_INT64;
}

struct group_state *group_checked_sum_new(struct memory *memory, dk_type type)
{
    static const char *const suffixes[] = {"low", "carries"};
    static const struct group_state_ops ops = {
        .ncolumns = 2,
        .suffixes = suffixes,
        .column_type = integer_column_type,
        .free = decimal_free,
        .begin = integer_begin,
        .reserve = decimal_reserve,
        .update = decimal_update,
        .partial = integer_partial,
        .merge = integer_merge,
        .result = integer_result,
    };
    struct group_state *state = group_decimal_new(memory, type);
    if (state)
        state->ops = &ops;
    return state;
}
