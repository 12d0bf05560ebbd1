#include "frame/exec/hash_aggregate.h"

#include "column/collect.h"
#include "column/kernels/hash/hash_table.h"
#include "column/kernels/hash/key_words.h"
#include "column/kernels/join/align.h"
#include "column/kernels/sort/top_k.h"
#include "column/parallel_tables.h"
#include "frame/exec/pass.h"
#include "graph/task_parallel.h"
#include "graph/value.h"

/* About so many rows go through one hash table. */
#define BATCH_ROWS        32768
#define SHARED_BATCH_ROWS 2048
/* From so many rows for each group on, an index of the groups beats a hash table of the rows. */
#define INDEXED_REPEATS 4

/* Some radix partitions of all partials. */
struct batch {
    const struct hash_aggregate *aggregate;
    struct memory *memory;
    struct sink_keys keys;
    int32_t from;
    int32_t to;
    int64_t nrows; /* of each partial its groups, then its rows */
    struct column *columns[ROW_KEY_MAX];
    struct view views[ROW_KEY_MAX];
    uint32_t *numbers;     /* the group of each row */
    struct column *firsts; /* the first row of each group */
    struct groups *groups; /* keyed by `firsts` */
};

static void batch_close(struct batch *batch)
{
    for (int32_t i = 0; i < batch->keys.count; i++)
        column_unref(batch->columns[i]);
    memory_free(batch->memory, batch->numbers, (size_t)batch->nrows * sizeof(*batch->numbers));
    column_unref(batch->firsts);
    groups_free(batch->groups);
}

/* ---- grouping ---- */

static bool has_keys(const dk_table *table, const struct sink_keys *keys)
{
    bool has = table->ncolumns >= keys->count;
    for (int32_t i = 0; has && i < keys->count; i++)
        has = table->columns[i]->view.type == keys->types[i];
    return has;
}

/* Partials may have come from anywhere, so their shape is checked. */
static dk_status add_slice(const struct batch *batch, dk_table *table, const int64_t *starts,
                           struct table_rows *slices, size_t *count, dk_error *err)
{
    if (!starts || starts[batch->from] < 0 || starts[batch->to] < starts[batch->from] ||
        starts[batch->to] > table->nrows || !has_keys(table, &batch->keys))
        return error_set(err, DK_EPARSE, "groupby: a partial result is damaged");
    int64_t nrows = starts[batch->to] - starts[batch->from];
    if (nrows)
        slices[(*count)++] = (struct table_rows){table, NULL, starts[batch->from], nrows, 0};
    return DK_OK;
}

static dk_status make_empty_keys(struct batch *batch, dk_error *err)
{
    for (int32_t i = 0; i < batch->keys.count; i++) {
        struct vec empty;
        vec_init(&empty, batch->memory, batch->keys.types[i]);
        dk_status status = vec_freeze(&empty, &batch->columns[i]);
        vec_deinit(&empty);
        if (status != DK_OK)
            return error_nomem(err);
    }
    return DK_OK;
}

/* `slices` has room for two of each partial. */
static dk_status gather_keys(struct batch *batch, struct table_rows *slices, dk_error *err)
{
    const struct partials *partials = batch->aggregate->partials;
    size_t count = 0;
    for (size_t i = 0; i < partials->count; i++) {
        const struct partial *partial = &partials->all[i];
        DK_TRY(add_slice(batch, partial->tables[0], partial->starts, slices, &count, err));
        if (partial->rows)
            DK_TRY(add_slice(batch, partial->rows, partial->row_starts, slices, &count, err));
    }
    if (!count)
        return make_empty_keys(batch, err);
    for (int32_t i = 0; i < batch->keys.count; i++)
        DK_TRY(column_collect(batch->memory, slices, count, i, &batch->columns[i], err));
    return DK_OK;
}

static dk_status number_rows(struct batch *batch, struct vec *firsts)
{
    for (int32_t i = 0; i < batch->keys.count; i++)
        batch->views[i] = batch->columns[i]->view;
    batch->nrows = batch->views[0].nrows;
    batch->numbers = memory_alloc_bulk(batch->memory, (size_t)batch->nrows * sizeof(uint32_t));
    if (!batch->numbers)
        return DK_ENOMEM;
    DK_TRY(vec_reset(firsts, batch->nrows));
    struct hashed_groups found = {batch->numbers, firsts->data, 0};
    DK_TRY(hash_table_group(batch->memory, batch->views, batch->keys.count,
                            batch->keys.keeps_missing, &found));
    firsts->nrows = found.count;
    return vec_freeze(firsts, &batch->firsts);
}

/* Finds the groups of the radix partitions [from, to). To be followed by batch_close(), also on
 * failure. */
static dk_status batch_open(const struct hash_aggregate *aggregate, int32_t from, int32_t to,
                            struct batch *batch, dk_error *err)
{
    struct memory *memory = aggregate->program->memory;
    *batch = (struct batch){.aggregate = aggregate, .memory = memory, .from = from, .to = to};
    batch->keys = sink_keys_of(aggregate->program, aggregate->sink);
    if (dk_task_is_cancelled(aggregate->task))
        return error_set(err, DK_ECANCELED, "the computation was cancelled");
    size_t nbytes = 2 * aggregate->partials->count * sizeof(struct table_rows);
    struct table_rows *slices = memory_alloc(memory, nbytes);
    if (!slices)
        return error_nomem(err);
    dk_status status = gather_keys(batch, slices, err);
    memory_free(memory, slices, nbytes);
    DK_TRY(status);
    struct vec firsts;
    vec_init(&firsts, memory, DK_INT64);
    status = number_rows(batch, &firsts);
    vec_deinit(&firsts);
    return groups_error(status, err);
}

/* ---- aggregating ---- */

/* `values` is scratch. */
static dk_status update_rows(const struct batch *batch, const dk_table *rows, int64_t start,
                             int64_t nrows, const uint32_t *numbers, struct view *values,
                             dk_error *err)
{
    int32_t nvalues = (int32_t)batch->aggregate->sink->registers.count;
    if (rows->ncolumns != batch->keys.count + nvalues)
        return error_set(err, DK_EPARSE, "groupby: a partial result is damaged");
    for (int32_t i = 0; i < nvalues; i++)
        values[i] = view_slice(&rows->columns[batch->keys.count + i]->view, start, nrows);
    return groups_update_numbered(batch->groups, numbers, values, nrows, err);
}

/* Partials come in the order of their rows, which first and last depend on. */
static dk_status update_groups(const struct batch *batch, struct view *values, dk_error *err)
{
    const struct partials *partials = batch->aggregate->partials;
    const uint32_t *numbers = batch->numbers;
    int32_t from = batch->from, to = batch->to;
    for (size_t i = 0; i < partials->count; i++) {
        const struct partial *partial = &partials->all[i];
        int64_t nstates = partial->starts[to] - partial->starts[from];
        int64_t nrows = partial->rows ? partial->row_starts[to] - partial->row_starts[from] : 0;
        if (nstates)
            DK_TRY(groups_merge_parts(batch->groups, numbers, partial->tables, partial->starts,
                                      from, to, err));
        if (nrows)
            DK_TRY(update_rows(batch, partial->rows, partial->row_starts[from], nrows,
                               numbers + nstates, values, err));
        numbers += nstates + nrows;
    }
    return DK_OK;
}

static dk_status aggregate_batch(struct batch *batch, bool only_ranks, dk_error *err)
{
    const struct hash_aggregate *aggregate = batch->aggregate;
    DK_TRY(pass_groups(aggregate->program, aggregate->sink, &batch->groups, err));
    if (only_ranks)
        groups_drop_other_specs(batch->groups);
    DK_TRY(groups_begin_numbered(batch->groups, batch->firsts, err));
    size_t nbytes = aggregate->sink->registers.count * sizeof(struct view);
    struct view *values = memory_alloc(batch->memory, nbytes);
    if (!values)
        return error_nomem(err);
    dk_status status = update_groups(batch, values, err);
    memory_free(batch->memory, values, nbytes);
    return status;
}

/* Keeps one row of keys for each group. */
static dk_status keep_keys(struct batch *batch, dk_error *err)
{
    const struct view *firsts = &batch->firsts->view;
    for (int32_t i = 0; i < batch->keys.count; i++) {
        struct column *taken = NULL;
        DK_TRY(
            column_take(batch->memory, &batch->views[i], firsts->data, firsts->nrows, &taken, err));
        key_zeros_make_positive(taken);
        column_unref(batch->columns[i]);
        batch->columns[i] = taken;
        batch->views[i] = taken->view;
    }
    return DK_OK;
}

/* ---- a limit ---- */

static dk_status take_candidates(const struct top_k *top, dk_table **table, dk_error *err)
{
    dk_table *all = *table;
    size_t nbytes = ((size_t)top->ncandidates + 1) * sizeof(int64_t);
    int64_t *rows = memory_alloc(all->memory, nbytes);
    if (!rows)
        return error_nomem(err);
    top_k_rows(top, rows);
    dk_table *taken = NULL;
    dk_status status = table_take(all, 0, rows, top->ncandidates, false, &taken, err);
    memory_free(all->memory, rows, nbytes);
    DK_TRY(status);
    dk_table_unref(all);
    *table = taken;
    return DK_OK;
}

/* To be followed by top_k_deinit(), also on failure. */
static dk_status rank_aggregates(const struct aggregation *aggregation, const dk_table *table,
                                 struct top_k *top, dk_error *err)
{
    if (top_k_init(top, table->memory, table->nrows, aggregation->limit) != DK_OK)
        return error_nomem(err);
    top_k_add_key(top, &table->columns[0]->view, aggregation->descends, aggregation->missing_first);
    return DK_OK;
}

dk_status aggregates_keep_top(const struct aggregation *aggregation, dk_table **table,
                              dk_error *err)
{
    struct top_k top;
    if (!aggregation->limit || (*table)->nrows <= aggregation->limit)
        return DK_OK;
    dk_status status = rank_aggregates(aggregation, *table, &top, err);
    if (status == DK_OK && aggregation->keeps_first)
        top_k_add_key(&top, &(*table)->index->view, false, false);
    if (status == DK_OK)
        status = take_candidates(&top, table, err);
    top_k_deinit(&top);
    return status;
}

static dk_status break_ties_by_keys(const struct batch *batch, struct top_k *top, dk_error *err)
{
    const struct view *firsts = &batch->firsts->view;
    for (int32_t i = 0; i < batch->keys.count && top_k_wants_key(top); i++) {
        struct column *key = NULL;
        DK_TRY(
            column_take(batch->memory, &batch->views[i], firsts->data, firsts->nrows, &key, err));
        top_k_add_key(top, &key->view, false, false);
        column_unref(key);
    }
    return DK_OK;
}

/* The candidates are all groups from now on, and other rows belong to none. */
static dk_status renumber_candidates(struct batch *batch, const struct top_k *top,
                                     struct vec *firsts)
{
    const int64_t *before = batch->firsts->view.data;
    DK_TRY(vec_reset(firsts, top->ncandidates));
    int64_t *after = firsts->data;
    uint32_t *numbers = batch->numbers, count = 0;
    for (int64_t i = 0; i < batch->nrows; i++) {
        uint32_t group = numbers[i];
        if (group == UINT32_MAX || !top->marks[group]) {
            numbers[i] = UINT32_MAX;
        } else if (before[group] < i) {
            numbers[i] = numbers[before[group]];
        } else {
            after[count] = i;
            numbers[i] = count++;
        }
    }
    column_unref(batch->firsts);
    batch->firsts = NULL;
    return vec_freeze(firsts, &batch->firsts);
}

/* Computes only the aggregate that ranks the groups, and drops those that the limit leaves out. */
static dk_status drop_beyond_limit(struct batch *batch, dk_error *err)
{
    const struct hash_aggregate *aggregate = batch->aggregate;
    const struct aggregation *aggregation = &aggregate->sink->grouped->aggregation;
    dk_table *ranked = NULL;
    struct top_k top;
    struct vec firsts;
    if (!aggregation->limit || batch->nrows <= aggregation->limit)
        return DK_OK;
    DK_TRY(aggregate_batch(batch, true, err));
    DK_TRY(pass_groups_table(aggregate->program, aggregate->sink, batch->groups, aggregate->task,
                             &ranked, err));
    groups_free(batch->groups);
    batch->groups = NULL;
    vec_init(&firsts, batch->memory, DK_INT64);
    dk_status status = rank_aggregates(aggregation, ranked, &top, err);
    dk_table_unref(ranked);
    if (status == DK_OK && aggregation->keeps_first)
        status = break_ties_by_keys(batch, &top, err);
    if (status == DK_OK && renumber_candidates(batch, &top, &firsts) != DK_OK)
        status = error_nomem(err);
    vec_deinit(&firsts);
    top_k_deinit(&top);
    return status;
}

/* ---- results ---- */

/* The only key, or the row key of several. */
static dk_status make_index(const struct batch *batch, struct column **out)
{
    const struct view *parts[ROW_KEY_MAX];
    struct vec keys;
    if (batch->keys.count == 1) {
        *out = column_ref(batch->columns[0]);
        return DK_OK;
    }
    for (int32_t i = 0; i < batch->keys.count; i++)
        parts[i] = &batch->views[i];
    vec_init(&keys, batch->memory, DK_TEXT);
    dk_status status =
        row_key_pack(parts, batch->keys.count, batch->keys.keeps_missing, &keys, NULL);
    if (status == DK_OK)
        status = vec_freeze(&keys, out);
    vec_deinit(&keys);
    return status;
}

static dk_status sort_by_index(const dk_table *table, dk_table **out)
{
    size_t nbytes = ((size_t)table->nrows + 1) * sizeof(int64_t);
    int64_t *order = memory_alloc_bulk(table->memory, nbytes);
    dk_status status = order ? argsort(table->memory, &table->index->view, order) : DK_ENOMEM;
    if (status == DK_OK)
        status = table_take(table, 0, order, table->nrows, false, out, NULL);
    memory_free(table->memory, order, nbytes);
    return status;
}

static dk_status add_keys(const struct batch *batch, dk_table *aggregates, dk_table **out)
{
    const struct rowset *grouped = batch->aggregate->sink->grouped;
    struct column *index = NULL;
    dk_table *indexed = NULL;
    if (grouped->aggregation.is_unordered && batch->keys.count > 1)
        return table_prepend(aggregates, batch->columns, batch->keys.count, out);
    DK_TRY(make_index(batch, &index));
    dk_status status = table_relabel(aggregates, 0, grouped->index_fields, index, &indexed);
    column_unref(index);
    DK_TRY(status);
    if (grouped->aggregation.is_unordered) {
        *out = indexed;
        return DK_OK;
    }
    status = sort_by_index(indexed, out);
    dk_table_unref(indexed);
    return status;
}

static dk_status finish_batch(struct batch *batch, dk_value *out, dk_error *err)
{
    const struct hash_aggregate *aggregate = batch->aggregate;
    dk_table *aggregates = NULL, *table = NULL;
    DK_TRY(drop_beyond_limit(batch, err));
    DK_TRY(aggregate_batch(batch, false, err));
    DK_TRY(pass_groups_table(aggregate->program, aggregate->sink, batch->groups, aggregate->task,
                             &aggregates, err));
    dk_status status = keep_keys(batch, err);
    if (status == DK_OK && add_keys(batch, aggregates, &table) != DK_OK)
        status = error_nomem(err);
    dk_table_unref(aggregates);
    if (status == DK_OK)
        *out = dk_value_table(table);
    return status;
}

static dk_status combine_batch(struct batch *batch, dk_value *out, dk_error *err)
{
    DK_TRY(aggregate_batch(batch, false, err));
    DK_TRY(keep_keys(batch, err));
    struct partial_input input = {
        .groups = batch->groups, .nkeys = batch->keys.count, .group_keys = batch->views};
    return partial_pack(batch->memory, &input, out, err);
}

/* ---- all batches ---- */

/* Makes a value of the radix partitions [from, to). */
typedef dk_status batch_function(const struct hash_aggregate *aggregate, int32_t from, int32_t to,
                                 dk_value *out, dk_error *err);

/* Groups them by a hash table of their rows, and has `conclude` aggregate them into the value. */
static dk_status hash_parts(const struct hash_aggregate *aggregate, int32_t from, int32_t to,
                            dk_status (*conclude)(struct batch *, dk_value *, dk_error *),
                            dk_value *out, dk_error *err)
{
    struct batch batch;
    dk_status status = batch_open(aggregate, from, to, &batch, err);
    if (status == DK_OK)
        status = conclude(&batch, out, err);
    batch_close(&batch);
    return status;
}

static dk_status finish_parts(const struct hash_aggregate *aggregate, int32_t from, int32_t to,
                              dk_value *out, dk_error *err)
{
    return hash_parts(aggregate, from, to, finish_batch, out, err);
}

static dk_status combine_parts(const struct hash_aggregate *aggregate, int32_t from, int32_t to,
                               dk_value *out, dk_error *err)
{
    return hash_parts(aggregate, from, to, combine_batch, out, err);
}

/* Where keys repeat, an index of the groups is much smaller than a hash table of the rows, and no
 * key has to be gathered first. */
static dk_status combine_repeating(const struct hash_aggregate *aggregate, int32_t from, int32_t to,
                                   dk_value *out, dk_error *err)
{
    struct groups *groups = NULL;
    DK_TRY(pass_groups(aggregate->program, aggregate->sink, &groups, err));
    struct partial_input input = {.groups = groups, .nkeys = 1};
    /* With room to spare, since the estimate is that of one partition. */
    int64_t ngroups = aggregate->ngroups / GROUP_PARTS * (to - from) * 9 / 8;
    dk_status status = groups_reserve(groups, ngroups, err);
    if (status == DK_OK)
        status = partials_merge(aggregate->partials, aggregate->task, from, to, groups, err);
    if (status == DK_OK)
        status = partial_pack(aggregate->program->memory, &input, out, err);
    groups_free(groups);
    return status;
}

/* Threads that would idle get smaller batches. */
static int32_t count_batches(const struct hash_aggregate *aggregate, int32_t nparts, bool is_last)
{
    const struct partials *partials = aggregate->partials;
    const struct parallel parallel = task_parallel(aggregate->task, GROUP_PARTS / nparts);
    int64_t nrows = (partials->nrows + partials->npairs) / GROUP_PARTS * nparts;
    int64_t count = nrows / BATCH_ROWS + 1;
    int64_t nshared = is_last ? parallel_count_parts(&parallel, nrows, SHARED_BATCH_ROWS) : 1;
    count = count > nshared ? count : nshared;
    return count < nparts ? (int32_t)count : nparts;
}

struct batches {
    const struct hash_aggregate *aggregate;
    batch_function *function;
    int32_t from;
    int32_t nparts;
    int32_t count;
    dk_value results[GROUP_PARTS];
};

static dk_status run_batch(void *self, size_t i, int32_t lane, dk_error *err)
{
    struct batches *all = self;
    int32_t from = all->from + all->nparts * (int32_t)i / all->count;
    int32_t to = all->from + all->nparts * ((int32_t)i + 1) / all->count;
    (void)lane;
    return all->function(all->aggregate, from, to, &all->results[i], err);
}

/* The list of what `function` makes of each batch. Other threads help. */
static dk_status map_batches(const struct hash_aggregate *aggregate, int32_t from, int32_t to,
                             batch_function *function, dk_value *out, dk_error *err)
{
    struct batches all = {.aggregate = aggregate, .function = function, .from = from};
    all.nparts = to - from;
    all.count = count_batches(aggregate, all.nparts, function == finish_parts);
    const struct task_parts parts = {(size_t)all.count, BATCH_ROWS, run_batch, &all,
                                     .is_urgent = function != finish_parts};
    dk_status status = task_share(aggregate->task, &parts, err);
    if (status == DK_OK)
        return value_list(aggregate->program->memory, all.results, parts.count, out) == DK_OK
                   ? DK_OK
                   : error_nomem(err);
    for (int32_t i = 0; i < all.count; i++)
        dk_value_unref(all.results[i]);
    return status;
}

dk_status hash_aggregate_estimate(const struct hash_aggregate *aggregate, int64_t *ngroups,
                                  dk_error *err)
{
    struct batch batch;
    dk_status status = batch_open(aggregate, 0, 1, &batch, err);
    *ngroups = batch.firsts ? batch.firsts->view.nrows * GROUP_PARTS : 0;
    batch_close(&batch);
    return status;
}

/* Partials have categories as strings, which groups by a category do not take. */
static bool has_one_plain_key(const struct hash_aggregate *aggregate)
{
    return sink_keys_of(aggregate->program, aggregate->sink).count == 1 &&
           program_type(aggregate->program, aggregate->sink->key) != DK_CATEGORY;
}

dk_status hash_aggregate_combine(const struct hash_aggregate *aggregate, dk_value *out,
                                 dk_error *err)
{
    bool is_indexed = aggregate->ngroups &&
                      aggregate->ngroups * INDEXED_REPEATS <= aggregate->partials->nrows &&
                      has_one_plain_key(aggregate);
    return map_batches(aggregate, 0, GROUP_PARTS, is_indexed ? combine_repeating : combine_parts,
                       out, err);
}

dk_status hash_aggregate_finish(const struct hash_aggregate *aggregate, int32_t from, int32_t to,
                                dk_table **out, dk_error *err)
{
    struct memory *memory = aggregate->program->memory;
    struct table_rows parts[GROUP_PARTS];
    dk_table *tables[GROUP_PARTS];
    dk_value list;
    size_t count = 0;
    DK_TRY(map_batches(aggregate, from, to, finish_parts, &list, err));
    const dk_value *items = dk_value_items(list, &count);
    for (size_t i = 0; i < count; i++) {
        tables[i] = items[i].as.table;
        parts[i] = (struct table_rows){.table = tables[i], .nrows = tables[i]->nrows};
    }
    const struct parallel parallel = task_parallel(aggregate->task, GROUP_PARTS / (to - from));
    dk_status status = aggregate->sink->grouped->aggregation.is_unordered
                           ? table_collect(memory, parts, count, out, err)
                           : table_unite_in_parallel(memory, &parallel, tables, count, out, err);
    dk_value_unref(list);
    return status;
}
