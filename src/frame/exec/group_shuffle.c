#include "frame/exec/group_shuffle.h"

#include "column/kernels/hash/hash_table.h"
#include "frame/exec/hash_aggregate.h"
#include "frame/exec/pass.h"
#include "frame/ops/shuffle/buckets.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/shuffle/shuffle_input.h"
#include "graph/value.h"

/* Rows are aggregated before they are sent if one radix partition has so many times its share of
 * them, and at least so many. */
#define SKEW_FACTOR   2
#define SKEW_ROWS_MIN 256
/* Tables of shards with more rows on average are partitioned one by one, which saves a copy. */
#define UNITED_ROWS_MAX 8192

/* What a task works with; the arena holds its arrays. */
struct group_shuffle {
    struct hash_aggregate aggregate;
    struct memory *memory;
    struct sink_keys keys;
    struct groups *like; /* an empty state */
    size_t ntables;      /* of a partial in a shard: those of its state, and its rows */
    struct arena arena;
    struct vector made; /* of dk_value: released at the end */
    dk_error *err;
};

static void close_shuffle(struct group_shuffle *shuffle)
{
    groups_free(shuffle->like);
    drop_values(&shuffle->made);
    arena_deinit(&shuffle->arena);
}

static dk_status open_shuffle(dk_task *task, const dk_value *args, size_t nargs,
                              struct group_shuffle *out, dk_error *err)
{
    const struct program *program = nargs > 3 ? dk_value_as_object(args[0], &program_object) : NULL;
    if (!program || !is_number(args[1], (int64_t)program->sinks.count) ||
        !is_number(args[2], BUCKETS_MAX + 1))
        return task_wrong_arguments(task->function->name, err);
    const struct sink *sink = program_sink(program, (size_t)args[1].as.integer);
    if (!sink->grouped || sink->key == NO_REGISTER || !sink->grouped->aggregation.is_unordered)
        return task_wrong_arguments(task->function->name, err);
    *out = (struct group_shuffle){.aggregate = {.task = task, .program = program, .sink = sink},
                                  .memory = program->memory,
                                  .keys = sink_keys_of(program, sink),
                                  .err = err};
    DK_TRY(pass_groups(program, sink, &out->like, err));
    out->ntables = (size_t)groups_npartials(out->like) + 1;
    arena_init(&out->arena, out->memory);
    vector_init(&out->made, out->memory, sizeof(dk_value));
    return DK_OK;
}

/* Takes the value, also on failure. */
static dk_status keep(struct group_shuffle *shuffle, dk_value value)
{
    if (vector_append(&shuffle->made, &value, 1) == DK_OK)
        return DK_OK;
    dk_value_unref(value);
    return error_nomem(shuffle->err);
}

static dk_status refuse_partial(const struct group_shuffle *shuffle)
{
    return error_set(shuffle->err, DK_EPARSE, "groupby: a partial result is damaged");
}

/* ---- partitioning the tables of a partial ---- */

/* Into the buckets of the shuffle, or into the radix partitions of a hash aggregation. */
struct partitioning {
    int64_t nparts;
    bool is_radix;
};

static dk_status find_parts(const struct group_shuffle *shuffle, const dk_table *table,
                            struct partitioning how, uint32_t *parts)
{
    struct view keys[ROW_KEY_MAX];
    if (!table->nrows)
        return DK_OK;
    for (int32_t i = 0; i < shuffle->keys.count; i++) {
        if (i >= table->ncolumns || table->columns[i]->view.type != shuffle->keys.types[i])
            return refuse_partial(shuffle);
        keys[i] = table->columns[i]->view;
    }
    if (how.is_radix)
        hash_partitions(keys, shuffle->keys.count, GROUP_PARTS, parts);
    else
        hash_buckets(table, shuffle->keys.count, how.nparts, parts);
    return DK_OK;
}

static dk_status sort_table_by(struct group_shuffle *shuffle, dk_table *table,
                               const uint32_t *parts, int64_t nparts, int64_t *starts,
                               struct bucketed *out)
{
    out->starts = starts;
    if (sort_into_buckets(table, parts, nparts, starts, &out->table) != DK_OK)
        return error_nomem(shuffle->err);
    return keep(shuffle, dk_value_table(out->table));
}

/* Where the rows of a table of groups have gone: their part, and their new row. */
struct moved_rows {
    int64_t nrows;
    const uint32_t *parts;
    int64_t *rows;
};

/* A shard counts its rows from 0, and the radix partitions of a partial count on. */
static dk_status follow_rows(struct group_shuffle *shuffle, const int64_t *starts,
                             struct partitioning how, struct moved_rows *moved)
{
    int64_t *next = arena_calloc(&shuffle->arena, (size_t)how.nparts * sizeof(*next));
    moved->rows = arena_alloc(&shuffle->arena, (size_t)moved->nrows * sizeof(*moved->rows));
    if (!next || !moved->rows)
        return error_nomem(shuffle->err);
    for (int64_t i = 0; i < moved->nrows; i++)
        moved->rows[i] = next[moved->parts[i]]++ + (how.is_radix ? starts[moved->parts[i]] : 0);
    return DK_OK;
}

/* The values of nunique and quantiles are pairs of a row of the groups and a value. They follow
 * their groups. */
static dk_status partition_pairs(struct group_shuffle *shuffle, dk_table *pairs,
                                 const struct moved_rows *moved, int64_t nparts, int64_t *starts,
                                 struct bucketed *out)
{
    if (pairs->ncolumns != 2 || pairs->columns[0]->view.type != DK_INT64)
        return refuse_partial(shuffle);
    const int64_t *owners = pairs->columns[0]->view.data;
    uint32_t *parts = arena_alloc(&shuffle->arena, (size_t)pairs->nrows * sizeof(*parts));
    if (!parts)
        return error_nomem(shuffle->err);
    for (int64_t i = 0; i < pairs->nrows; i++) {
        if (owners[i] < 0 || owners[i] >= moved->nrows)
            return refuse_partial(shuffle);
        parts[i] = moved->parts[owners[i]];
    }
    const struct view rows = {.type = DK_INT64, .nrows = moved->nrows, .data = moved->rows};
    struct column *columns[] = {NULL, pairs->columns[1]};
    dk_table *renumbered = NULL;
    DK_TRY(column_take(shuffle->memory, &rows, owners, pairs->nrows, &columns[0], shuffle->err));
    dk_status status = table_new(shuffle->memory, pairs->nrows, 2, NULL, columns, NULL, NULL, false,
                                 &renumbered) == DK_OK
                           ? sort_table_by(shuffle, renumbered, parts, nparts, starts, out)
                           : error_nomem(shuffle->err);
    dk_table_unref(renumbered);
    column_unref(columns[0]);
    return status;
}

/* `tables` and `out` have `ntables`. The starts of all tables lie one after the other. */
static dk_status partition_partial(struct group_shuffle *shuffle, dk_table *const *tables,
                                   struct partitioning how, struct bucketed *out)
{
    size_t last = shuffle->ntables - 1, nstarts = (size_t)how.nparts + 1;
    int64_t nrows = tables[0]->nrows > tables[last]->nrows ? tables[0]->nrows : tables[last]->nrows;
    int64_t *starts = arena_alloc(&shuffle->arena, shuffle->ntables * nstarts * sizeof(*starts));
    uint32_t *parts = arena_alloc(&shuffle->arena, (size_t)nrows * sizeof(*parts));
    struct moved_rows moved = {tables[0]->nrows, parts, NULL};
    if (!starts || !parts)
        return error_nomem(shuffle->err);
    DK_TRY(find_parts(shuffle, tables[0], how, parts));
    DK_TRY(sort_table_by(shuffle, tables[0], parts, how.nparts, starts, &out[0]));
    if (last > 1)
        DK_TRY(follow_rows(shuffle, starts, how, &moved));
    for (size_t i = 1; i < last; i++)
        DK_TRY(
            partition_pairs(shuffle, tables[i], &moved, how.nparts, starts + i * nstarts, &out[i]));
    DK_TRY(find_parts(shuffle, tables[last], how, parts));
    return sort_table_by(shuffle, tables[last], parts, how.nparts, starts + last * nstarts,
                         &out[last]);
}

/* ---- frame.shard_groups() ---- */

static bool is_skewed(const struct partial *partial)
{
    int64_t most = 0;
    for (int32_t i = 0; partial->rows && partial->row_starts && i < GROUP_PARTS; i++) {
        int64_t nrows = partial->row_starts[i + 1] - partial->row_starts[i];
        most = nrows > most ? nrows : most;
    }
    return most > SKEW_ROWS_MIN && most * GROUP_PARTS > SKEW_FACTOR * partial->rows->nrows;
}

static dk_status encode_partials(struct group_shuffle *shuffle, const struct partials *partials,
                                 int64_t nbuckets, bool is_first, dk_value *out)
{
    size_t ntables = shuffle->ntables, count = partials->count * ntables;
    struct bucketed *sorted = arena_alloc(&shuffle->arena, count * sizeof(*sorted));
    dk_table **tables = arena_alloc(&shuffle->arena, ntables * sizeof(*tables)), *none = NULL;
    if (!sorted || !tables ||
        table_new(shuffle->memory, 0, 0, NULL, NULL, NULL, NULL, false, &none) != DK_OK)
        return error_nomem(shuffle->err);
    DK_TRY(keep(shuffle, dk_value_table(none)));
    for (size_t i = 0; i < partials->count; i++) {
        const struct partial *partial = &partials->all[i];
        for (size_t k = 0; k + 1 < ntables; k++)
            tables[k] = partial->tables[k];
        tables[ntables - 1] = partial->rows ? partial->rows : none;
        DK_TRY(partition_partial(shuffle, tables, (struct partitioning){nbuckets, false},
                                 sorted + i * ntables));
    }
    return shards_encode(sorted, count, nbuckets, is_first, out, shuffle->err);
}

/* Replaces the partials by others without loose rows. */
static dk_status aggregate_rows(struct group_shuffle *shuffle, struct partials *partials)
{
    dk_value combined = dk_value_null();
    shuffle->aggregate.partials = partials;
    DK_TRY(hash_aggregate_combine(&shuffle->aggregate, &combined, shuffle->err));
    DK_TRY(keep(shuffle, combined));
    partials_close(partials);
    return partials_open(shuffle->memory, shuffle->like, &combined, 1, -1, partials, shuffle->err);
}

dk_status shard_groups(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    struct group_shuffle shuffle;
    struct partials partials;
    if (nargs != 5 || !args[2].as.integer || args[3].kind != DK_KIND_INT)
        return task_wrong_arguments("frame.shard_groups", err);
    DK_TRY(open_shuffle(task, args, nargs, &shuffle, err));
    dk_status status = partials_open(shuffle.memory, shuffle.like, args + 4, 1, args[1].as.integer,
                                     &partials, err);
    if (status == DK_OK && partials_are_partitioned(&partials, shuffle.aggregate.sink) &&
        is_skewed(partials.all))
        status = aggregate_rows(&shuffle, &partials);
    if (status == DK_OK)
        status = encode_partials(&shuffle, &partials, args[2].as.integer, args[3].as.integer == 0,
                                 result);
    partials_close(&partials);
    close_shuffle(&shuffle);
    return status;
}

/* ---- frame.finish_bucket() ---- */

static bool are_small(const struct vector *shards)
{
    int64_t nrows = 0;
    for (size_t i = 0; i < shards->count; i++)
        nrows += ((const dk_value *)shards->data)[i].as.table->nrows;
    return nrows <= (int64_t)shards->count * UNITED_ROWS_MAX;
}

/* Replaces the tables of all partials by those of one, where their order does not matter. A partial
 * without loose rows has a table without columns in their place. */
static dk_status unite_partials(struct group_shuffle *shuffle, struct vector *shards)
{
    dk_value *tables = shards->data;
    dk_table *states = NULL, *rows = NULL;
    size_t nrows = 0;
    dk_value *loose = arena_alloc(&shuffle->arena, shards->count * sizeof(*loose));
    if (!loose)
        return error_nomem(shuffle->err);
    for (size_t i = 1; i < shards->count; i += 2)
        if (tables[i].as.table->nrows)
            loose[nrows++] = tables[i];
    DK_TRY(concat_shards(tables, shards->count, 2, &states, shuffle->err));
    dk_status status =
        concat_shards(nrows ? loose : &tables[1], nrows ? nrows : 1, 1, &rows, shuffle->err);
    for (size_t i = 0; i < shards->count; i++)
        dk_value_unref(tables[i]);
    tables[0] = dk_value_table(states);
    tables[1] = dk_value_table(rows);
    shards->count = status == DK_OK ? 2 : 1;
    return status;
}

/* Makes `out`, whose `tables` has room, of the tables of a shard. These are released. */
static dk_status make_partial(struct group_shuffle *shuffle, dk_value *shard, dk_table **tables,
                              struct partial *out)
{
    size_t ntables = shuffle->ntables;
    struct bucketed *sorted = arena_alloc(&shuffle->arena, ntables * sizeof(*sorted));
    if (!sorted)
        return error_nomem(shuffle->err);
    for (size_t i = 0; i < ntables; i++)
        tables[i] = shard[i].as.table;
    DK_TRY(partition_partial(shuffle, tables, (struct partitioning){GROUP_PARTS, true}, sorted));
    for (size_t i = 0; i < ntables; i++) {
        tables[i] = sorted[i].table;
        dk_value_unref(shard[i]);
        shard[i] = dk_value_null();
    }
    *out = (struct partial){.tables = tables, .starts = sorted[0].starts};
    if (tables[ntables - 1]->nrows) {
        out->rows = tables[ntables - 1];
        out->row_starts = sorted[ntables - 1].starts;
    }
    return DK_OK;
}

static dk_status finish_shards(struct group_shuffle *shuffle, struct vector *shards, dk_table **out)
{
    size_t ntables = shuffle->ntables;
    if (shards->count % ntables)
        return refuse_partial(shuffle);
    if (groups_take_any_order(shuffle->like) && ntables == 2 && are_small(shards))
        DK_TRY(unite_partials(shuffle, shards));
    struct partials partials = {.memory = shuffle->memory, .count = shards->count / ntables};
    dk_table **tables = arena_alloc(&shuffle->arena, shards->count * sizeof(*tables));
    partials.all = arena_alloc(&shuffle->arena, partials.count * sizeof(*partials.all));
    if (!tables || !partials.all)
        return error_nomem(shuffle->err);
    for (size_t i = 0; i < partials.count; i++) {
        struct partial *partial = &partials.all[i];
        DK_TRY(make_partial(shuffle, (dk_value *)shards->data + i * ntables, tables + i * ntables,
                            partial));
        partials.nrows += partial->tables[0]->nrows + (partial->rows ? partial->rows->nrows : 0);
    }
    shuffle->aggregate.partials = &partials;
    dk_status status =
        hash_aggregate_finish(&shuffle->aggregate, 0, GROUP_PARTS, out, shuffle->err);
    shuffle->aggregate.partials = NULL;
    return status;
}

dk_status finish_bucket(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err)
{
    struct group_shuffle shuffle;
    struct shuffle_input input;
    struct vector shards;
    dk_table *table = NULL;
    if (nargs < 4 || !shuffle_input_open(task, args + 3, nargs - 3, &input))
        return task_wrong_arguments("frame.finish_bucket", err);
    DK_TRY(open_shuffle(task, args, nargs, &shuffle, err));
    int64_t bucket = args[2].as.integer;
    vector_init(&shards, shuffle.memory, sizeof(dk_value));
    dk_status status =
        shuffle_read(&input, shuffle_buckets(&input, bucket, bucket + 1), &shards, err);
    if (status == DK_OK)
        status = finish_shards(&shuffle, &shards, &table);
    if (status == DK_OK)
        *result = dk_value_table(table);
    drop_values(&shards);
    close_shuffle(&shuffle);
    return status;
}
