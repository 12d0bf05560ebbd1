/* The map side of a shuffle join: rows are put into buckets, and counted. */
#include "base/cursor.h"
#include "column/kernels/hash/hash_table.h"
#include "column/kernels/join/bucket_bounds.h"
#include "column/vec.h"
#include "frame/exec/join_build.h"
#include "frame/ops/join/shuffle_join.h"
#include "frame/ops/shuffle/buckets.h"
#include "frame/ops/shuffle/exchange.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "graph/context.h"
#include "graph/value.h"

static const struct ordering by_key = {.nkeys = 1};

/* ---- frame.join_bounds() ---- */

dk_status choose_join_bounds(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                             dk_error *err)
{
    enum { KIND, NTASKS, STRIDES, NLEFT = STRIDES + 2, FACTS };
    struct memory *memory = task->context->memory;
    int64_t count = (int64_t)nargs - FACTS;
    dk_table *bounds = NULL;
    if (count < 1 || !is_number(args[KIND], JOIN_OUTER + 1) || !is_positive(args[NTASKS]) ||
        !is_positive(args[STRIDES]) || !is_positive(args[STRIDES + 1]) ||
        !is_number(args[NLEFT], count + 1))
        return task_wrong_arguments("frame.join_bounds", err);
    struct key_facts *facts = memory_alloc(memory, (size_t)count * sizeof(*facts));
    const struct join_samples samples = {(enum join_kind)args[KIND].as.integer, facts,
                                         args[NLEFT].as.integer, count};
    dk_status status = facts ? DK_OK : error_nomem(err);
    for (int64_t i = 0; i < count && status == DK_OK; i++) {
        int64_t stride = args[STRIDES + (i >= samples.nleft)].as.integer;
        status = exchange_facts(args[FACTS + i], 1, &facts[i], err);
        if (status == DK_OK && __builtin_mul_overflow(facts[i].nrows, stride, &facts[i].nrows))
            status = task_wrong_arguments("frame.join_bounds", err);
    }
    if (status == DK_OK)
        status = choose_bucket_bounds(memory, &samples, args[NTASKS].as.integer, &bounds, err);
    memory_free(memory, facts, (size_t)count * sizeof(*facts));
    if (status == DK_OK)
        *result = dk_value_table(bounds);
    return status;
}

bool join_bounds_read(dk_value value, struct bounds *out)
{
    return read_bounds(value, &by_key, value, out);
}

/* ---- counts ---- */

static size_t nbytes_of_starts(int64_t nbuckets)
{
    return (size_t)(nbuckets + 1 + NEXTRA_SHARDS) * sizeof(int64_t);
}

static dk_status list_counts(struct memory *memory, const int64_t *starts, int64_t nbuckets,
                             dk_value *out, dk_error *err)
{
    struct writer writer;
    uint64_t count = 0;
    for (int64_t i = 0; i < nbuckets; i++)
        count += starts[i + 1] > starts[i];
    writer_init(&writer, memory);
    writer_u64(&writer, count);
    for (int64_t i = 0; i < nbuckets; i++) {
        const int64_t pair[] = {i, starts[i + 1] - starts[i]};
        if (pair[1])
            writer_put(&writer, pair, sizeof(pair));
    }
    dk_status status =
        writer.failed ? DK_ENOMEM : value_bytes(memory, writer.bytes.data, writer.bytes.count, out);
    writer_deinit(&writer);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status count_join_buckets(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                             dk_error *err)
{
    struct memory *memory = task->context->memory;
    struct bounds bounds;
    struct column *rows = NULL;
    if (nargs == 2 && join_bounds_read(args[0], &bounds) && !bounds.ordinals)
        return list_counts(memory, NULL, 0, result, err);
    if (nargs != 2 || !read_bounds(args[0], &by_key, args[1], &bounds))
        return task_wrong_arguments("frame.count_buckets", err);
    int64_t *starts = memory_alloc(memory, nbytes_of_starts(bounds.count + 1));
    dk_status status = starts
                           ? split_rows(&by_key, args[1].as.table, &bounds, 0, starts, &rows, err)
                           : error_nomem(err);
    if (status == DK_OK)
        status = list_counts(memory, starts, bounds.count + 1, result, err);
    column_unref(rows);
    memory_free(memory, starts, nbytes_of_starts(bounds.count + 1));
    return status;
}

/* ---- frame.shard_join() ---- */

/* Replaces a table by the first row of each key. */
static dk_status keep_distinct_keys(int32_t nkeys, dk_table **table)
{
    dk_table *all = *table;
    struct view keys[JOIN_KEYS_MAX];
    size_t nrows = (size_t)all->nrows;
    struct hashed_groups groups = {memory_alloc_bulk(all->memory, nrows * sizeof(uint32_t)),
                                   memory_alloc_bulk(all->memory, nrows * sizeof(int64_t)), 0};
    for (int32_t i = 0; i < nkeys; i++)
        keys[i] = all->columns[i]->view;
    dk_status status = groups.numbers && groups.firsts
                           ? hash_table_group(all->memory, keys, nkeys, true, &groups)
                           : DK_ENOMEM;
    if (status == DK_OK)
        status = table_take(all, 0, groups.firsts, groups.count, !all->index, table, NULL);
    memory_free(all->memory, groups.numbers, nrows * sizeof(uint32_t));
    memory_free(all->memory, groups.firsts, nrows * sizeof(int64_t));
    if (status == DK_OK)
        dk_table_unref(all);
    return status;
}

/* `bounds` NULL: by the hash of `nkeys` columns. */
static dk_status shard_rows(dk_table *rows, const struct bounds *bounds, int32_t nkeys,
                            int64_t nbuckets, bool is_first, dk_value *out, dk_error *err)
{
    int64_t *starts = memory_alloc(rows->memory, nbytes_of_starts(nbuckets));
    struct bucketed sorted = {.starts = starts};
    dk_value counts = dk_value_null();
    if (!starts)
        return error_nomem(err);
    dk_status status = bounds ? split_table(&by_key, rows, bounds, 0, starts, &sorted.table, err)
                              : sort_by_hash(rows, nkeys, nbuckets, starts, &sorted.table, err);
    starts[nbuckets + COUNTS_SHARD] = rows->nrows;
    if (status == DK_OK)
        status = list_counts(rows->memory, starts, !bounds || bounds->ordinals ? nbuckets : 0,
                             &counts, err);
    if (status == DK_OK)
        status =
            shards_encode_with(&sorted, 1, nbuckets + COUNTS_SHARD, is_first, counts, out, err);
    dk_value_unref(counts);
    dk_table_unref(sorted.table);
    memory_free(rows->memory, starts, nbytes_of_starts(nbuckets));
    return status;
}

dk_status shard_join_side(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err)
{
    enum { BUCKETS, NKEYS, FLAGS, MAP, TABLE, NARGS };
    struct bounds bounds;
    dk_table *rows = NULL;
    (void)task;
    if (nargs != NARGS && nargs != NARGS + 1)
        return task_wrong_arguments("frame.shard_join", err);
    dk_value table = nargs == NARGS ? args[TABLE] : item_of_pass(args + TABLE);
    bool is_by_hash = is_positive(args[BUCKETS]) && args[BUCKETS].as.integer <= BUCKETS_MAX;
    if (!are_join_inputs(args[NKEYS], &table, 1) || !is_number(args[FLAGS], SIDE_FLAGS_END) ||
        !is_partition_number(args[MAP]) ||
        !(is_by_hash || read_bounds(args[BUCKETS], &by_key, table, &bounds)))
        return task_wrong_arguments("frame.shard_join", err);
    int32_t nkeys = (int32_t)args[NKEYS].as.integer;
    int64_t flags = args[FLAGS].as.integer,
            nbuckets = is_by_hash ? args[BUCKETS].as.integer : bounds.count + 1;
    dk_status status = rows_to_shuffle(table.as.table, flags & SIDE_KEEPS_INDEX, NULL, &rows);
    if (status == DK_OK && flags & SIDE_DISTINCT_KEYS)
        status = keep_distinct_keys(nkeys, &rows);
    status = status == DK_OK ? shard_rows(rows, is_by_hash ? NULL : &bounds, nkeys, nbuckets,
                                          !args[MAP].as.integer, result, err)
                             : error_nomem(err);
    dk_table_unref(rows);
    return status;
}

/* ---- frame.route_join() ---- */

struct route {
    struct exchange_split split;
    struct assignment assignment;
    int side;
    int64_t map;
};

/* Lists the rows of one task after the other, from those of one bucket after the other. Returns
 * their number. `out` may be NULL. */
static int64_t list_routed_rows(const struct route *route, const int64_t *bucket_starts,
                                const struct column *bucketed, int64_t *starts, int64_t *out)
{
    const int64_t *rows = bucketed ? bucketed->view.data : NULL;
    const struct join_cell *cells = route->assignment.cells;
    int64_t count = 0, i = 0;
    for (int64_t task = 0; task < route->split.nparts; task++) {
        for (starts[task] = count; i < route->assignment.count && cells[i].task == task; i++) {
            int64_t start = bucket_starts[cells[i].from], stop = bucket_starts[cells[i].to];
            if (start == stop)
                continue;
            bucket_cut_narrow(&cells[i].cuts[route->side], route->map, &start, &stop);
            for (int64_t k = start; out && k < stop; k++)
                out[count + k - start] = rows ? rows[k] : k;
            count += stop - start;
        }
    }
    return starts[route->split.nparts] = count;
}

static dk_status route_rows(const struct exchange_split *split, const dk_table *table,
                            int64_t *starts, struct column **rows, dk_error *err)
{
    const struct route *route = (const struct route *)split;
    size_t nbytes = nbytes_of_starts(split->bounds.count + 1);
    int64_t *bucket_starts = memory_alloc(table->memory, nbytes);
    struct column *bucketed = NULL;
    struct vec routed;
    vec_init(&routed, table->memory, DK_INT64);
    dk_status status =
        bucket_starts ? split_rows(&by_key, table, &split->bounds, 0, bucket_starts, &bucketed, err)
                      : DK_ENOMEM;
    if (status == DK_OK)
        status = vec_reset(&routed, list_routed_rows(route, bucket_starts, bucketed, starts, NULL));
    if (status == DK_OK) {
        (void)list_routed_rows(route, bucket_starts, bucketed, starts, routed.data);
        status = vec_freeze(&routed, rows);
    }
    vec_deinit(&routed);
    column_unref(bucketed);
    memory_free(table->memory, bucket_starts, nbytes);
    return status == DK_ENOMEM ? error_nomem(err) : status;
}

dk_status route_join_side(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err)
{
    enum { BOUNDS, ASSIGNMENT, SIDE, LABELS, NTASKS, WIDTH, MAP, TABLE, NARGS };
    struct route route = {.split.ordering = by_key};
    struct exchange_split *split = &route.split;
    (void)task;
    if (nargs != NARGS || !read_bounds(args[BOUNDS], &by_key, args[TABLE], &split->bounds) ||
        !is_number(args[SIDE], 2) || !read_sorted_labels(args[LABELS], &split->labels) ||
        !is_positive(args[NTASKS]) || !is_number(args[WIDTH], INT32_MAX) ||
        !is_partition_number(args[MAP]))
        return task_wrong_arguments("frame.route_join", err);
    route.side = (int)args[SIDE].as.integer;
    route.map = args[MAP].as.integer;
    split->nparts = args[NTASKS].as.integer;
    split->width = args[WIDTH].as.integer;
    split->is_first = !route.map;
    if (assignment_read(args[ASSIGNMENT], split->bounds.count + 1, &route.assignment))
        split->list_rows = route_rows;
    else if (args[ASSIGNMENT].kind != DK_KIND_NULL || split->bounds.count >= split->nparts)
        return task_wrong_arguments("frame.route_join", err);
    return exchange_split_table(split, args[TABLE].as.table, result, err);
}
