/* nunique: the set of distinct pairs of group and value.
 *
 * Values are numbered, and each remembers the first group that had it. Only its pairs with further
 * groups need a hash table, which stays empty without a key and small where values belong to one
 * group each. Where these tables would outgrow the caches, a pair_list.h takes their place. */
#include <string.h>

#include "base/hash.h"
#include "base/memory_room.h"
#include "column/kernels/aggregate/group_index.h"
#include "column/kernels/aggregate/group_state.h"
#include "column/kernels/aggregate/pair_list.h"

/* A free slot: no group has the number GROUP_NONE. */
#define FREE      UINT64_MAX
#define SLOTS_MIN 64
/* How many rows ahead a slot is fetched. */
#define PREFETCH_ROWS 16
/* The tables take so many pairs at least, and all of them if no more than so many are expected. */
#define INDEXED_MIN 16384
#define INDEXED_MAX 250000

struct nunique_state {
    struct group_state head;
    struct group_index values; /* values to numbers */
    struct group_array counts; /* of int64_t */
    struct group_array firsts; /* of uint32_t: for each value, its first group */
    uint64_t *pairs;           /* all other pairs, by open addressing: group << 32 | value */
    uint64_t npairs;
    uint64_t nslots;
    bool is_listed; /* all pairs are in `list`, and the members above are no longer used */
    struct pair_list list;
};

static void nunique_free(struct group_state *state)
{
    struct nunique_state *nunique = (struct nunique_state *)state;
    group_index_deinit(&nunique->values);
    pair_list_deinit(&nunique->list);
    group_array_free(&nunique->counts, state->memory, sizeof(int64_t));
    group_array_free(&nunique->firsts, state->memory, sizeof(uint32_t));
    memory_free(state->memory, nunique->pairs, nunique->nslots * sizeof *nunique->pairs);
    memory_free(state->memory, nunique, sizeof *nunique);
}

static dk_status nunique_begin(struct group_state *state, const struct view *values)
{
    return group_index_begin(&((struct nunique_state *)state)->values, values);
}

static dk_status nunique_reserve(struct group_state *state, int64_t ngroups)
{
    struct nunique_state *nunique = (struct nunique_state *)state;
    return group_array_reserve(&nunique->counts, state->memory, sizeof(int64_t), ngroups);
}

/* The slot of `pair`, or the free one where it belongs. */
static uint64_t *find_pair(uint64_t *pairs, uint64_t nslots, uint64_t pair)
{
    uint64_t at = hash_u64(pair) & (nslots - 1);
    while (pairs[at] != pair && pairs[at] != FREE)
        at = (at + 1) & (nslots - 1);
    return &pairs[at];
}

static dk_status grow_pairs(struct nunique_state *nunique)
{
    struct memory *memory = nunique->head.memory;
    uint64_t old = nunique->nslots, nslots = old ? 2 * old : SLOTS_MIN;
    uint64_t *pairs = memory_alloc(memory, nslots * sizeof *pairs);
    if (!pairs)
        return DK_ENOMEM;
    memset(pairs, 0xff, nslots * sizeof *pairs);
    for (uint64_t i = 0; i < old; i++)
        if (nunique->pairs[i] != FREE)
            *find_pair(pairs, nslots, nunique->pairs[i]) = nunique->pairs[i];
    memory_free(memory, nunique->pairs, old * sizeof *pairs);
    nunique->pairs = pairs;
    nunique->nslots = nslots;
    return DK_OK;
}

static dk_status add_pairs(struct nunique_state *nunique, const uint64_t *others, int64_t count)
{
    for (int64_t i = 0; i < count; i++) {
        if (2 * (nunique->npairs + 1) > nunique->nslots)
            DK_TRY(grow_pairs(nunique));
        if (i + PREFETCH_ROWS < count)
            __builtin_prefetch(
                &nunique->pairs[hash_u64(others[i + PREFETCH_ROWS]) & (nunique->nslots - 1)]);
        uint64_t *slot = find_pair(nunique->pairs, nunique->nslots, others[i]);
        if (*slot == others[i])
            continue;
        *slot = others[i];
        nunique->npairs++;
        ((int64_t *)nunique->counts.data)[others[i] >> 32]++;
    }
    return DK_OK;
}

static dk_status index_pairs(struct nunique_state *nunique, const uint32_t *groups,
                             const struct view *values)
{
    uint32_t numbers[GROUP_BLOCK];
    uint64_t others[GROUP_BLOCK]; /* the pairs that belong into the hash table */
    uint32_t nseen = nunique->values.count;
    DK_TRY(group_array_reserve(&nunique->firsts, nunique->head.memory, sizeof(uint32_t),
                               (int64_t)nseen + values->nrows));
    DK_TRY(group_index_scatter(&nunique->values, values, groups, numbers));
    uint32_t *firsts = nunique->firsts.data;
    int64_t *counts = nunique->counts.data, nothers = 0;
    for (int64_t i = 0; i < values->nrows; i++) {
        if (numbers[i] == GROUP_NONE)
            continue;
        if (numbers[i] == nseen) { /* numbers are given in the order of the rows */
            firsts[nseen++] = groups[i];
            counts[groups[i]]++;
        }
        others[nothers] = (uint64_t)groups[i] << 32 | numbers[i];
        nothers += firsts[numbers[i]] != groups[i] ? 1 : 0;
    }
    return add_pairs(nunique, others, nothers);
}

/* The groups and value numbers of all pairs. */
static void list_pairs(const struct nunique_state *nunique, uint32_t *groups, int64_t *numbers)
{
    int64_t n = 0;
    for (; n < nunique->values.count; n++) {
        groups[n] = ((const uint32_t *)nunique->firsts.data)[n];
        numbers[n] = n;
    }
    for (uint64_t i = 0; i < nunique->nslots; i++) {
        if (nunique->pairs[i] == FREE)
            continue;
        groups[n] = (uint32_t)(nunique->pairs[i] >> 32);
        numbers[n++] = (int64_t)(uint32_t)nunique->pairs[i];
    }
}

static int64_t count_indexed(const struct nunique_state *nunique)
{
    return nunique->values.count + (int64_t)nunique->npairs;
}

static dk_status make_indexed_pairs(const struct nunique_state *nunique, struct value_pairs *out)
{
    struct memory *memory = nunique->head.memory;
    struct column *all = NULL;
    struct vec groups, numbers;
    dk_status status;
    vec_init(&groups, memory, DK_UINT32);
    vec_init(&numbers, memory, DK_INT64);
    DK_TRY_OUT(vec_reset(&groups, count_indexed(nunique)));
    DK_TRY_OUT(vec_reset(&numbers, count_indexed(nunique)));
    DK_TRY_OUT(group_index_column(&nunique->values, &all));
    list_pairs(nunique, groups.data, numbers.data);
    DK_TRY_OUT(
        column_take(memory, &all->view, numbers.data, numbers.nrows, &out->made_values, NULL));
    status = vec_freeze(&groups, &out->made_groups);
out:
    column_unref(all);
    vec_deinit(&groups);
    vec_deinit(&numbers);
    return status;
}

/* `rate` is the part of the last rows that made new pairs. Integers that ascend or lie close
 * together are numbered without hashing, and categories are few. */
static bool should_list(const struct nunique_state *nunique, double rate)
{
    const struct group_index *values = &nunique->values;
    bool is_cheap = values->direct || values->nunplaced;
    int64_t count = is_cheap ? (int64_t)nunique->npairs : count_indexed(nunique);
    return nunique->head.type != DK_CATEGORY && count > INDEXED_MIN &&
           (double)count > INDEXED_MAX * (1 - rate);
}

static dk_status begin_list(struct nunique_state *nunique)
{
    struct value_pairs pairs = {0};
    dk_status status = make_indexed_pairs(nunique, &pairs);
    if (status == DK_OK)
        status = pair_list_append(&nunique->list, pairs.made_groups->view.data,
                                  &pairs.made_values->view);
    nunique->is_listed = true;
    column_unref(pairs.made_groups);
    column_unref(pairs.made_values);
    return status;
}

static dk_status nunique_update(struct group_state *state, const struct group_rows *rows,
                                const struct view *values)
{
    struct nunique_state *nunique = (struct nunique_state *)state;
    uint32_t scratch[GROUP_BLOCK];
    const uint32_t *groups = group_rows_scatter(rows, scratch);
    if (nunique->is_listed)
        return pair_list_append(&nunique->list, groups, values);
    int64_t nbefore = count_indexed(nunique);
    DK_TRY(index_pairs(nunique, groups, values));
    double rate = (double)(count_indexed(nunique) - nbefore) / (double)(rows->nrows + 1);
    return should_list(nunique, rate) ? begin_list(nunique) : DK_OK;
}

/* Whoever merges a list drops its duplicates. */
static dk_status nunique_pairs(const struct group_state *state, struct value_pairs *out)
{
    const struct nunique_state *nunique = (const struct nunique_state *)state;
    if (nunique->is_listed && !memory_wants_room(state->memory)) {
        out->groups = vec_view(&nunique->list.groups);
        out->values = vec_view(&nunique->list.values);
        return DK_OK;
    }
    DK_TRY(nunique->is_listed
               ? pair_list_distinct(&nunique->list, &out->made_groups, &out->made_values)
               : make_indexed_pairs(nunique, out));
    out->groups = out->made_groups->view;
    out->values = out->made_values->view;
    return DK_OK;
}

static dk_status count_listed(const struct nunique_state *nunique, struct group_array *counts)
{
    struct column *groups = NULL;
    DK_TRY(group_array_reserve(counts, nunique->head.memory, sizeof(int64_t),
                               nunique->counts.capacity));
    dk_status status = pair_list_distinct(&nunique->list, &groups, NULL);
    for (int64_t i = 0, n = status == DK_OK ? groups->view.nrows : 0; i < n; i++)
        ((int64_t *)counts->data)[((const uint32_t *)groups->view.data)[i]]++;
    column_unref(groups);
    return status;
}

static dk_status nunique_result(const struct group_state *state, enum agg agg,
                                const int64_t *groups, int64_t n, struct vec *out)
{
    const struct nunique_state *nunique = (const struct nunique_state *)state;
    struct group_array listed = {0};
    dk_status status = nunique->is_listed ? count_listed(nunique, &listed) : DK_OK;
    const int64_t *counts = nunique->is_listed ? listed.data : nunique->counts.data;
    int64_t *data = out->data;
    (void)agg;
    for (int64_t i = 0; status == DK_OK && i < n; i++)
        data[i] = counts[groups[i]];
    group_array_free(&listed, state->memory, sizeof(int64_t));
    return status;
}

static const struct group_state_ops nunique_ops = {
    .free = nunique_free,
    .begin = nunique_begin,
    .reserve = nunique_reserve,
    .update = nunique_update,
    .pairs = nunique_pairs,
    .result = nunique_result,
};

struct group_state *group_nunique_new(struct memory *memory, dk_type type)
{
    struct nunique_state *nunique = memory_calloc(memory, sizeof *nunique);
    if (!nunique)
        return NULL;
    nunique->head = (struct group_state){&nunique_ops, memory, type};
    pair_list_init(&nunique->list, memory, type);
    if (group_index_init(&nunique->values, memory, type) != DK_OK) {
        nunique_free(&nunique->head);
        return NULL;
    }
    return &nunique->head;
}
