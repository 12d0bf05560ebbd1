/* Covariance and correlation of two columns: exact sums of both, of their squares and of their
 * products. Whole numbers are added up in 64 bits, which go to the exact sums before they could run
 * over. */
#include <math.h>
#include <string.h>

#include "column/kernels/cast/convert.h"
#include "column/kernels/aggregate/exact_sum.h"
#include "column/kernels/aggregate/group_state.h"
#include "column/kernels/aggregate/sum_parts.h"
#include "column/kernels/aggregate/variance.h"

enum { SUM_X, SUM_Y, SUM_XX, SUM_YY, SUM_XY, NSUMS };

/* What whole numbers have added since exact sums were last needed. */
struct recent {
    int64_t count;
    int64_t sums[NSUMS];
};

struct pair_sums {
    int64_t count;
    struct exact_sum sums[NSUMS];
};

struct pairs_state {
    struct group_state head;
    dk_type other;
    bool are_whole;             /* of both columns */
    int64_t ngroups;            /* room is for so many */
    struct group_array recents; /* empty unless `are_whole` */
    struct group_array sums;    /* empty until they are needed */
    uint64_t reached;           /* no recent sum is larger */
    uint32_t groups[GROUP_BLOCK];
    union {
        int64_t whole[GROUP_BLOCK];
        double floats[GROUP_BLOCK];
    } x, y;
};

static void pairs_free(struct group_state *state)
{
    struct pairs_state *pairs = (struct pairs_state *)state;
    struct pair_sums *sums = pairs->sums.data;
    for (int64_t i = 0; i < pairs->sums.capacity; i++)
        for (int k = 0; k < NSUMS; k++)
            exact_sum_deinit(&sums[i].sums[k], state->memory);
    group_array_free(&pairs->sums, state->memory, sizeof(*sums));
    group_array_free(&pairs->recents, state->memory, sizeof(struct recent));
    memory_free(state->memory, pairs, sizeof(*pairs));
}

static dk_status need_sums(struct pairs_state *pairs)
{
    return group_array_reserve(&pairs->sums, pairs->head.memory, sizeof(struct pair_sums),
                               pairs->ngroups);
}

static dk_status pairs_reserve(struct group_state *state, int64_t ngroups)
{
    struct pairs_state *pairs = (struct pairs_state *)state;
    pairs->ngroups = ngroups > pairs->ngroups ? ngroups : pairs->ngroups;
    if (!pairs->are_whole || pairs->sums.capacity)
        DK_TRY(need_sums(pairs));
    return pairs->are_whole
               ? group_array_reserve(&pairs->recents, state->memory, sizeof(struct recent), ngroups)
               : DK_OK;
}

/* ---- whole numbers ---- */

/* Moves what a group has added recently to its exact sums. */
static dk_status settle(const struct pairs_state *pairs, int64_t group)
{
    struct pair_sums *to = (struct pair_sums *)pairs->sums.data + group;
    if (!pairs->are_whole)
        return DK_OK;
    struct recent *from = (struct recent *)pairs->recents.data + group;
    to->count += from->count;
    for (int k = 0; k < NSUMS; k++)
        DK_TRY(exact_sum_add_int(&to->sums[k], from->sums[k], pairs->head.memory));
    *from = (struct recent){0};
    return DK_OK;
}

static dk_status settle_all(struct pairs_state *pairs)
{
    DK_TRY(need_sums(pairs));
    for (int64_t i = 0; i < pairs->ngroups; i++)
        DK_TRY(settle(pairs, i));
    pairs->reached = 0;
    return DK_OK;
}

/* All bits that occur in the magnitudes. */
static uint64_t magnitudes(const int64_t *values, int64_t n)
{
    uint64_t bits = 0;
    for (int64_t i = 0; i < n; i++)
        bits |= (uint64_t)(values[i] ^ values[i] >> 63);
    return bits;
}

/* Whether the sums of a block of such numbers fit 64 bits, where recent ones may have to go first.
 */
static dk_status make_room(struct pairs_state *pairs, uint64_t bits, int64_t nrows, bool *out)
{
    uint64_t largest = bits + 1, limit = UINT64_C(1) << 62;
    *out = bits < UINT64_C(1) << 24;
    if (!*out)
        return DK_OK;
    uint64_t more = largest * largest * (uint64_t)nrows;
    if (pairs->reached + more > limit)
        DK_TRY(settle_all(pairs));
    pairs->reached += more;
    return DK_OK;
}

static void add_recent(struct recent *recents, const uint32_t *groups, const int64_t *x,
                       const int64_t *y, int64_t n)
{
    for (int64_t i = 0; i < n; i++) {
        if (groups[i] == GROUP_NONE)
            continue;
        struct recent *recent = &recents[groups[i]];
        recent->count++;
        recent->sums[SUM_X] += x[i];
        recent->sums[SUM_Y] += y[i];
        recent->sums[SUM_XX] += x[i] * x[i];
        recent->sums[SUM_YY] += y[i] * y[i];
        recent->sums[SUM_XY] += x[i] * y[i];
    }
}

static dk_status add_large(struct pairs_state *pairs, const uint32_t *groups, const int64_t *x,
                           const int64_t *y, int64_t n)
{
    struct memory *memory = pairs->head.memory;
    DK_TRY(need_sums(pairs));
    struct pair_sums *all = pairs->sums.data;
    for (int64_t i = 0; i < n; i++) {
        if (groups[i] == GROUP_NONE)
            continue;
        struct exact_sum *sums = all[groups[i]].sums;
        all[groups[i]].count++;
        DK_TRY(exact_sum_add_int(&sums[SUM_X], x[i], memory));
        DK_TRY(exact_sum_add_int(&sums[SUM_Y], y[i], memory));
        DK_TRY(exact_sum_add_scaled(&sums[SUM_XX], (int128)x[i] * x[i], 0, memory));
        DK_TRY(exact_sum_add_scaled(&sums[SUM_YY], (int128)y[i] * y[i], 0, memory));
        DK_TRY(exact_sum_add_scaled(&sums[SUM_XY], (int128)x[i] * y[i], 0, memory));
    }
    return DK_OK;
}

static dk_status add_whole(struct pairs_state *pairs, const uint32_t *groups, int64_t n)
{
    const int64_t *x = pairs->x.whole, *y = pairs->y.whole;
    bool fits;
    DK_TRY(make_room(pairs, magnitudes(x, n) | magnitudes(y, n), n, &fits));
    if (!fits)
        return add_large(pairs, groups, x, y, n);
    add_recent(pairs->recents.data, groups, x, y, n);
    return DK_OK;
}

/* ---- floats ---- */

static dk_status add_floats(struct pairs_state *pairs, const uint32_t *groups, int64_t n)
{
    const double *x = pairs->x.floats, *y = pairs->y.floats;
    struct memory *memory = pairs->head.memory;
    struct pair_sums *all = pairs->sums.data;
    for (int64_t i = 0; i < n; i++) {
        if (groups[i] == GROUP_NONE || !isfinite(x[i]) || !isfinite(y[i]))
            continue;
        struct exact_sum *sums = all[groups[i]].sums;
        all[groups[i]].count++;
        DK_TRY(exact_sum_add(&sums[SUM_X], x[i], memory));
        DK_TRY(exact_sum_add(&sums[SUM_Y], y[i], memory));
        DK_TRY(exact_sum_add_product(&sums[SUM_XX], x[i], x[i], memory));
        DK_TRY(exact_sum_add_product(&sums[SUM_YY], y[i], y[i], memory));
        DK_TRY(exact_sum_add_product(&sums[SUM_XY], x[i], y[i], memory));
    }
    return DK_OK;
}

/* Rows [start, end) of one group. Those that count are moved together first. */
static dk_status add_run(struct pairs_state *pairs, struct pair_sums *to, const struct view *values,
                         int64_t start, int64_t end)
{
    struct memory *memory = pairs->head.memory;
    double *x = pairs->x.floats, *y = pairs->y.floats;
    int64_t n = 0, added;
    for (int64_t i = start; i < end; i++) {
        double first = x[i], second = y[i];
        x[n] = first;
        y[n] = second;
        n += isfinite(first) && isfinite(second) && !view_is_null(&values[0], i) &&
             !view_is_null(&values[1], i);
    }
    to->count += n;
    DK_TRY(exact_sum_add_many(&to->sums[SUM_X], x, n, false, &added, memory));
    DK_TRY(exact_sum_add_many(&to->sums[SUM_Y], y, n, false, &added, memory));
    DK_TRY(exact_sum_add_products(&to->sums[SUM_XX], x, x, n, memory));
    DK_TRY(exact_sum_add_products(&to->sums[SUM_YY], y, y, n, memory));
    return exact_sum_add_products(&to->sums[SUM_XY], x, y, n, memory);
}

static dk_status add_runs(struct pairs_state *pairs, const struct group_rows *rows,
                          const struct view *values)
{
    struct pair_sums *all = pairs->sums.data;
    for (int32_t i = 0; i < rows->nruns; i++)
        DK_TRY(add_run(pairs, &all[rows->groups[i]], values, rows->starts[i], rows->ends[i]));
    return DK_OK;
}

/* ---- both ---- */

/* The group of each row that has both values. */
static const uint32_t *find_groups(struct pairs_state *pairs, const struct group_rows *rows,
                                   const struct view *values)
{
    const uint32_t *groups = group_rows_scatter(rows, pairs->groups);
    if (!values[0].validity && !values[1].validity)
        return groups;
    for (int64_t i = 0; i < rows->nrows; i++) {
        bool is_missing = view_is_null(&values[0], i) || view_is_null(&values[1], i);
        pairs->groups[i] = is_missing ? GROUP_NONE : groups[i];
    }
    return pairs->groups;
}

static dk_status pairs_update(struct group_state *state, const struct group_rows *rows,
                              const struct view *values)
{
    struct pairs_state *pairs = (struct pairs_state *)state;
    dk_type to = pairs->are_whole ? DK_INT64 : DK_FLOAT64;
    convert_find(state->type, to)(values[0].data, &pairs->x, rows->nrows);
    convert_find(pairs->other, to)(values[1].data, &pairs->y, rows->nrows);
    if (!pairs->are_whole && !rows->scattered)
        return add_runs(pairs, rows, values);
    const uint32_t *groups = find_groups(pairs, rows, values);
    return pairs->are_whole ? add_whole(pairs, groups, rows->nrows)
                            : add_floats(pairs, groups, rows->nrows);
}

/* The sums of a group, to be read; `room` is where they are if there are no exact ones yet. */
static dk_status sums_of(const struct pairs_state *pairs, int64_t group, struct pair_sums *room,
                         const struct pair_sums **out)
{
    if (pairs->sums.capacity) {
        *out = (const struct pair_sums *)pairs->sums.data + group;
        return settle(pairs, group);
    }
    const struct recent *recent = (const struct recent *)pairs->recents.data + group;
    *room = (struct pair_sums){.count = recent->count};
    for (int k = 0; k < NSUMS; k++)
        room->sums[k].window = recent->sums[k];
    *out = room;
    return DK_OK;
}

static int32_t pairs_nrounds(const struct group_state *state, int64_t group)
{
    const struct pairs_state *pairs = (const struct pairs_state *)state;
    const struct pair_sums *sums = (const struct pair_sums *)pairs->sums.data + group;
    int32_t most = 1;
    if (!pairs->sums.capacity)
        return most;
    for (int k = 0; k < NSUMS; k++) {
        int32_t rounds = sum_parts_rounds(&sums->sums[k]);
        most = rounds > most ? rounds : most;
    }
    /* Numbers of 64 bits that are still to come add two parts at most. */
    bool has_recent =
        pairs->are_whole && ((const struct recent *)pairs->recents.data)[group].count > 0;
    return most + has_recent;
}

static dk_status pairs_partial(const struct group_state *state, const struct partial_rows *rows,
                               struct vec *columns)
{
    const struct pairs_state *pairs = (const struct pairs_state *)state;
    struct pair_sums room;
    for (int64_t i = 0; i < rows->nrows; i++) {
        const struct pair_sums *sums;
        int32_t round = rows->rounds ? rows->rounds[i] : 0;
        DK_TRY(sums_of(pairs, rows->groups[i], &room, &sums));
        ((int64_t *)columns[0].data)[i] = round ? 0 : sums->count;
        for (int k = 0; k < NSUMS; k++)
            sum_parts_write(&sums->sums[k], round, columns + 1 + k * SUM_PARTS, i);
    }
    return DK_OK;
}

static dk_status pairs_merge(struct group_state *state, const struct group_rows *rows,
                             const struct view *columns)
{
    struct pairs_state *pairs = (struct pairs_state *)state;
    const uint32_t *groups = group_rows_scatter(rows, pairs->groups);
    DK_TRY(need_sums(pairs));
    struct pair_sums *all = pairs->sums.data;
    for (int64_t i = 0; i < rows->nrows; i++) {
        if (groups[i] == GROUP_NONE)
            continue;
        struct pair_sums *sums = &all[groups[i]];
        sums->count += ((const int64_t *)columns[0].data)[i];
        for (int k = 0; k < NSUMS; k++)
            DK_TRY(sum_parts_merge(&sums->sums[k], columns + 1 + k * SUM_PARTS, i, state->memory));
    }
    return DK_OK;
}

static dk_status centered(const struct pair_sums *sums, int x, int y, int products,
                          struct memory *memory, double *out)
{
    struct co_moments of = {&sums->sums[x], &sums->sums[y], &sums->sums[products], sums->count};
    return co_moments_centered(&of, memory, out);
}

static dk_status compute(const struct pair_sums *sums, enum agg agg, struct memory *memory,
                         double *out)
{
    double both, x, y;
    *out = NAN;
    if (sums->count < 2)
        return DK_OK;
    if (agg == AGG_CORR_FIRST || agg == AGG_CORR_SECOND) {
        bool first = agg == AGG_CORR_FIRST;
        int column = first ? SUM_X : SUM_Y;
        DK_TRY(centered(sums, column, column, first ? SUM_XX : SUM_YY, memory, &x));
        *out = x > 0 ? 1 : NAN;
        return DK_OK;
    }
    DK_TRY(centered(sums, SUM_X, SUM_Y, SUM_XY, memory, &both));
    if (agg == AGG_COV) {
        *out = both / (double)(sums->count - 1);
        return DK_OK;
    }
    DK_TRY(centered(sums, SUM_X, SUM_X, SUM_XX, memory, &x));
    DK_TRY(centered(sums, SUM_Y, SUM_Y, SUM_YY, memory, &y));
    if (x > 0 && y > 0) {
        bool fits = x * y > 0x1p-900 && x * y < 0x1p1000; /* one root of equal ones is exact */
        *out = both / (fits ? sqrt(x * y) : sqrt(x) * sqrt(y));
        *out = fmin(fmax(*out, -1), 1);
    }
    return DK_OK;
}

static dk_status pairs_result(const struct group_state *state, enum agg agg, const int64_t *groups,
                              int64_t n, struct vec *out)
{
    const struct pairs_state *pairs = (const struct pairs_state *)state;
    struct pair_sums room;
    for (int64_t i = 0; i < n; i++) {
        const struct pair_sums *sums;
        DK_TRY(sums_of(pairs, groups[i], &room, &sums));
        DK_TRY(compute(sums, agg, state->memory, (double *)out->data + i));
    }
    return DK_OK;
}

static dk_type pairs_type(const struct group_state *state, int32_t i)
{
    (void)state;
    return i == 0 ? DK_INT64 : DK_FLOAT64;
}

static const char *const suffixes[] = {"count", "x.hi",  "x.mid",  "x.lo",  "y.hi",  "y.mid",
                                       "y.lo",  "xx.hi", "xx.mid", "xx.lo", "yy.hi", "yy.mid",
                                       "yy.lo", "xy.hi", "xy.mid", "xy.lo"};

static const struct group_state_ops ops = {
    .ncolumns = 1 + NSUMS * SUM_PARTS,
    .suffixes = suffixes,
    .column_type = pairs_type,
    .free = pairs_free,
    .reserve = pairs_reserve,
    .update = pairs_update,
    .nrounds = pairs_nrounds,
    .partial = pairs_partial,
    .merge = pairs_merge,
    .result = pairs_result,
};

/* Numbers that int64 has room for. */
static bool is_whole(dk_type type)
{
    return !type_is_float(type) && type != DK_UINT64;
}

struct group_state *group_pairs_new(struct memory *memory, dk_type type, dk_type other)
{
    struct pairs_state *pairs = memory_alloc(memory, sizeof(*pairs));
    if (!pairs)
        return NULL;
    memset(pairs, 0, offsetof(struct pairs_state, groups));
    pairs->head = (struct group_state){&ops, memory, type};
    pairs->other = other;
    pairs->are_whole = is_whole(type) && is_whole(other);
    return &pairs->head;
}
