/* The tasks of a shuffle join that fetch their shares through its directories. */
#include "frame/exec/join_build.h"
#include "frame/ops/join/join.h"
#include "frame/ops/join/shuffle_join.h"
#include "frame/ops/shuffle/exchange.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/shuffle/shuffle_input.h"
#include "frame/ops/tasks.h"
#include "graph/context.h"

/* One side of all shares. */
struct share_reader {
    struct shuffle_input input;
    int side;
    int64_t nbuckets;
    bool has_cells; /* else share i is bucket i */
    struct assignment assignment;
};

/* ---- fetching ---- */

static bool open_reader(dk_task *task, dk_value assignment, const dk_value *directory, int side,
                        struct share_reader *out)
{
    *out = (struct share_reader){.side = side, .has_cells = assignment.kind != DK_KIND_NULL};
    if (!shuffle_input_open(task, directory, 1, &out->input) ||
        out->input.nbuckets <= NEXTRA_SHARDS)
        return false;
    out->nbuckets = out->input.nbuckets - NEXTRA_SHARDS;
    return !out->has_cells || assignment_read(assignment, out->nbuckets, &out->assignment);
}

/* The position of the first cell of that share or a later one. */
static int64_t find_first_cell(const struct assignment *assignment, int64_t number)
{
    int64_t i = 0;
    while (i < assignment->count && assignment->cells[i].task < number)
        i++;
    return i;
}

/* Tables without rows, with the categories of all maps. */
static dk_status fetch_schema(const struct share_reader *reader, struct vector *tables,
                              dk_error *err)
{
    int64_t shard = reader->nbuckets + SCHEMA_SHARD;
    return shuffle_read(&reader->input, shuffle_buckets(&reader->input, shard, shard + 1), tables,
                        err);
}

static dk_status narrow_shard(const struct bucket_cut *cut, int64_t map, dk_value *shard,
                              dk_error *err)
{
    int64_t start = 0, stop = shard->as.table->nrows;
    dk_table *window = NULL;
    bucket_cut_narrow(cut, map, &start, &stop);
    if (table_window(shard->as.table, start, stop - start, &window) != DK_OK)
        return error_nomem(err);
    dk_value_unref(*shard);
    *shard = dk_value_table(window);
    return DK_OK;
}

static dk_status fetch_cell(const struct share_reader *reader, const struct join_cell *cell,
                            struct vector *tables, dk_error *err)
{
    const struct bucket_cut *cut = &cell->cuts[reader->side];
    struct shard_range range = shuffle_buckets(&reader->input, cell->from, cell->to);
    if (!cut->is_cut)
        return shuffle_read(&reader->input, range, tables, err);
    if (cut->last.map >= range.nmaps)
        return task_wrong_arguments(reader->input.task->function->name, err);
    DK_TRY(fetch_schema(reader, tables, err));
    size_t first = tables->count;
    range.first_map = cut->first.map;
    range.nmaps = cut->last.map - cut->first.map + 1;
    DK_TRY(shuffle_read(&reader->input, range, tables, err));
    dk_value *shards = tables->data;
    if (tables->count > first)
        DK_TRY(narrow_shard(cut, cut->first.map, &shards[first], err));
    return tables->count > first + 1
               ? narrow_shard(cut, cut->last.map, &shards[tables->count - 1], err)
               : DK_OK;
}

static dk_status fetch_share(const struct share_reader *reader, int64_t number,
                             struct vector *tables, dk_error *err)
{
    const struct assignment *assignment = &reader->assignment;
    if (!reader->has_cells && number < reader->nbuckets)
        return fetch_cell(reader, &(struct join_cell){.from = number, .to = number + 1}, tables,
                          err);
    for (int64_t i = find_first_cell(assignment, number);
         i < assignment->count && assignment->cells[i].task == number; i++)
        DK_TRY(fetch_cell(reader, &assignment->cells[i], tables, err));
    return fetch_schema(reader, tables, err);
}

static dk_status read_share(const struct share_reader *reader, int64_t number, bool sorts,
                            dk_table **out, dk_error *err)
{
    dk_task *task = reader->input.task;
    struct vector tables;
    vector_init(&tables, task->context->memory, sizeof(dk_value));
    dk_status status = fetch_share(reader, number, &tables, err);
    if (status == DK_OK)
        status = sorts
                     ? exchange_sort_shards(task, &(struct ordering){.nkeys = 1}, &tables, out, err)
                     : concat_shards(tables.data, tables.count, 1, out, err);
    drop_values(&tables);
    return status;
}

static dk_status check_unique(const dk_task *task, dk_value nkeys, bool is_left, dk_table *rows,
                              dk_error *err)
{
    const dk_value args[] = {nkeys, dk_value_bool(is_left), dk_value_table(rows)};
    dk_value checked = dk_value_null();
    dk_task inner = *task;
    inner.arguments = NULL;
    return check_once(&inner, args, 3, &checked, err);
}

/* ---- frame.sort_share() and frame.check_shares() ---- */

enum {
    ONE_SIDE = SHARE_DIRECTORIES + 1,
    SORT_NARGS,
    CHECK_IS_LEFT = SORT_NARGS,
    CHECK_COUNT,
    CHECK_NARGS
};

static bool open_one_side(dk_task *task, const dk_value *args, struct share_reader *out)
{
    return is_number(args[SHARE_NUMBER], INT32_MAX) && is_number(args[ONE_SIDE], 2) &&
           open_reader(task, args[SHARE_ASSIGNMENT], &args[SHARE_DIRECTORIES],
                       (int)args[ONE_SIDE].as.integer, out);
}

dk_status sort_share(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err)
{
    struct share_reader reader;
    dk_table *rows = NULL;
    if (nargs != SORT_NARGS || !open_one_side(task, args, &reader))
        return task_wrong_arguments("frame.sort_share", err);
    DK_TRY(read_share(&reader, args[SHARE_NUMBER].as.integer, true, &rows, err));
    *result = dk_value_table(rows);
    return DK_OK;
}

dk_status check_shares(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    struct share_reader reader;
    if (nargs != CHECK_NARGS || args[CHECK_IS_LEFT].kind != DK_KIND_BOOL ||
        !is_positive(args[CHECK_COUNT]) || !open_one_side(task, args, &reader))
        return task_wrong_arguments("frame.check_shares", err);
    for (int64_t i = 0; i < args[CHECK_COUNT].as.integer; i++) {
        dk_table *rows = NULL;
        DK_TRY(read_share(&reader, args[SHARE_NUMBER].as.integer + i, false, &rows, err));
        dk_status status =
            check_unique(task, dk_value_int(1), args[CHECK_IS_LEFT].as.boolean, rows, err);
        dk_table_unref(rows);
        DK_TRY(status);
    }
    *result = dk_value_bool(true);
    return DK_OK;
}

/* ---- frame.join_share() ---- */

struct share_join {
    dk_task task; /* without `arguments`: the functions that it calls get others */
    const dk_value *args;
    struct share_reader readers[2];
    dk_table *rows[2];
    dk_error *err;
};

static dk_status build_table(struct share_join *join, dk_table *rows, unsigned keeps, dk_value *out)
{
    dk_value table = dk_value_table(rows), nkeys = join->args[SHARE_NKEYS];
    if (!are_join_inputs(nkeys, &table, 1))
        return task_wrong_arguments("frame.join_share", join->err);
    return build_side_of_tables(&join->task, &table, 0, 1, (int32_t)nkeys.as.integer, keeps, out,
                                join->err);
}

enum { MATCHES_HERE = 1, MATCHES_ELSEWHERE = 2 };

static dk_status mark_matches(struct share_join *join, dk_table *build, uint8_t mark,
                              uint8_t *marks)
{
    dk_value built = dk_value_null();
    struct build_side side;
    struct view keys[JOIN_KEYS_MAX];
    struct joined joined;
    DK_TRY(build_table(join, build, 0, &built));
    dk_status status =
        build_side_of_value(built, &side) && build_side_accepts(&side, join->rows[SIDE_PROBE], keys)
            ? join_probe(&side.table, keys, JOIN_SEMI, &joined, join->err)
            : task_wrong_arguments("frame.join_share", join->err);
    dk_value_unref(built);
    DK_TRY(status);
    for (int64_t i = 0; i < joined.nrows; i++)
        marks[joined.ours ? joined.ours[i] : i] |= mark;
    joined_deinit(&joined);
    return DK_OK;
}

/* Looks at the later cells of the bucket, one at a time. */
static dk_status mark_other_matches(struct share_join *join, const struct join_cell *first,
                                    uint8_t *marks)
{
    const struct share_reader *reader = &join->readers[SIDE_BUILD];
    const struct join_cell *end = reader->assignment.cells + reader->assignment.count;
    for (const struct join_cell *cell = first + 1; cell < end && cell->from == first->from;
         cell++) {
        dk_table *other = NULL;
        DK_TRY(read_share(reader, cell->task, false, &other, join->err));
        dk_status status = mark_matches(join, other, MATCHES_ELSEWHERE, marks);
        dk_table_unref(other);
        DK_TRY(status);
    }
    return DK_OK;
}

/* Where a left join has cut its build side, a cell keeps the probe rows that match in it. Those
 * that match in none stay in the first cell of the bucket. */
static dk_status keep_own_rows(struct share_join *join, const struct join_cell *cell, bool is_first)
{
    dk_table *probe = join->rows[SIDE_PROBE];
    size_t nrows = (size_t)probe->nrows;
    uint8_t *marks = memory_calloc(probe->memory, nrows);
    int64_t *kept = memory_alloc_bulk(probe->memory, nrows * sizeof(*kept)), count = 0;
    dk_status status = marks && kept
                           ? mark_matches(join, join->rows[SIDE_BUILD], MATCHES_HERE, marks)
                           : error_nomem(join->err);
    if (status == DK_OK && is_first)
        status = mark_other_matches(join, cell, marks);
    for (int64_t i = 0; status == DK_OK && i < probe->nrows; i++)
        if (marks[i] & MATCHES_HERE || (!marks[i] && is_first))
            kept[count++] = i;
    if (status == DK_OK)
        status =
            table_take(probe, 0, kept, count, !probe->index, &join->rows[SIDE_PROBE], join->err);
    memory_free(probe->memory, marks, nrows);
    memory_free(probe->memory, kept, nrows * sizeof(*kept));
    if (status == DK_OK)
        dk_table_unref(probe);
    return status;
}

static dk_status drop_rows_of_other_cells(struct share_join *join)
{
    const struct assignment *assignment = &join->readers[SIDE_BUILD].assignment;
    int64_t number = join->args[SHARE_NUMBER].as.integer, i = find_first_cell(assignment, number);
    const struct join_cell *cell = i < assignment->count ? &assignment->cells[i] : NULL;
    size_t length = 0;
    const char *plan = dk_value_data(join->args[SHARE_PLAN], &length);
    if (!length || *plan != PLAN_KEEP || !cell || cell->task != number ||
        !cell->cuts[SIDE_BUILD].is_cut)
        return DK_OK;
    return keep_own_rows(join, cell, !i || cell[-1].from != cell->from);
}

static dk_status join_by_hash(struct share_join *join, dk_value *result)
{
    const dk_value *args = join->args;
    dk_table **rows = join->rows;
    dk_value built = dk_value_null();
    for (int side = SIDE_PROBE; side <= SIDE_BUILD; side++) {
        bool is_left = args[SHARE_PROBE_IS_LEFT].as.boolean == (side == SIDE_PROBE);
        if (args[SHARE_IS_UNIQUE + side].as.boolean)
            DK_TRY(check_unique(&join->task, args[SHARE_NKEYS], is_left, rows[side], join->err));
    }
    DK_TRY(drop_rows_of_other_cells(join));
    unsigned keeps =
        BUILD_KEEPS_ROWS | BUILD_KEEPS_KEYS | (rows[SIDE_BUILD]->index ? BUILD_KEEPS_INDEX : 0);
    DK_TRY(build_table(join, rows[SIDE_BUILD], keeps, &built));
    const dk_value joined[] = {args[SHARE_PLAN], dk_value_table(rows[SIDE_PROBE]), built};
    dk_status status = join_rows(&join->task, joined, 3, result, join->err);
    dk_value_unref(built);
    return status;
}

static dk_status read_and_join(struct share_join *join, dk_value *result)
{
    const dk_value *args = join->args;
    bool sorts = !args[SHARE_NKEYS].as.integer;
    for (int side = SIDE_PROBE; side <= SIDE_BUILD; side++)
        DK_TRY(read_share(&join->readers[side], args[SHARE_NUMBER].as.integer, sorts,
                          &join->rows[side], join->err));
    const dk_value sorted[] = {args[SHARE_PLAN], dk_value_table(join->rows[SIDE_PROBE]),
                               dk_value_table(join->rows[SIDE_BUILD])};
    return sorts ? join_sorted_rows(&join->task, sorted, 3, result, join->err)
                 : join_by_hash(join, result);
}

dk_status join_share(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err)
{
    struct share_join join = {.task = *task, .args = args, .err = err};
    bool are_good = nargs >= SHARE_NARGS && is_number(args[SHARE_NUMBER], INT32_MAX) &&
                    is_number(args[SHARE_NKEYS], INT32_MAX) &&
                    args[SHARE_PROBE_IS_LEFT].kind == DK_KIND_BOOL;
    for (int side = SIDE_PROBE; side <= SIDE_BUILD && are_good; side++)
        are_good = args[SHARE_IS_UNIQUE + side].kind == DK_KIND_BOOL &&
                   open_reader(task, args[SHARE_ASSIGNMENT], &args[SHARE_DIRECTORIES + side], side,
                               &join.readers[side]);
    if (!are_good)
        return task_wrong_arguments("frame.join_share", err);
    join.task.arguments = NULL;
    dk_status status = read_and_join(&join, result);
    dk_table_unref(join.rows[SIDE_PROBE]);
    dk_table_unref(join.rows[SIDE_BUILD]);
    return status;
}
