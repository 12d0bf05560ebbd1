#include "frame/ops/distinct/partitioned_distinct.h"

#include "column/kernels/sort/row_key.h"
#include "frame/ops/distinct/distinct.h"
#include "frame/ops/shuffle/buckets.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/shuffle/restore_order.h"
#include "frame/ops/shuffle/shuffle_input.h"
#include "frame/ops/tasks.h"
#include "frame/plan/shuffle_graph.h"
#include "graph/context.h"

/* frame.distinct() as the last task of its tree, with these numbers and `noutputs` more that count
 * from 0. The result has an index only if the tables have one. */
static dk_status find_distinct(dk_task *task, const dk_value *numbers, size_t nnumbers,
                               int32_t noutputs, const dk_value *tables, size_t ntables,
                               dk_table **out, dk_error *err)
{
    size_t nbytes = (1 + nnumbers + (size_t)noutputs + ntables) * sizeof(dk_value), nargs = 0;
    dk_value *args = memory_alloc(task->context->memory, nbytes), found = dk_value_null();
    if (!args)
        return error_nomem(err);
    args[nargs++] = dk_value_bool(true);
    for (size_t i = 0; i < nnumbers; i++)
        args[nargs++] = numbers[i];
    for (int32_t i = 0; i < noutputs; i++)
        args[nargs++] = dk_value_int(i);
    for (size_t i = 0; i < ntables; i++)
        args[nargs++] = tables[i];
    dk_status status = keep_distinct(task, args, nargs, &found, err);
    memory_free(task->context->memory, args, nbytes);
    DK_TRY(status);
    dk_table *rows = found.as.table;
    status = table_relabel(rows, 0, rows->index_fields,
                           tables->as.table->index ? rows->index : NULL, out);
    dk_table_unref(rows);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- frame.shard_distinct() ---- */

enum {
    SHARD_KEEP,
    SHARD_NKEYS,
    SHARD_COUNTED,
    SHARD_NBUCKETS,
    SHARD_KEEPS_INDEX,
    SHARD_ADDS_POSITIONS,
    SHARD_NUMBER,
    SHARD_SINK,
    SHARD_NARGS = SHARD_SINK + 2
};

static bool are_shard_arguments(const dk_value *args, dk_value table)
{
    if (table.kind != DK_KIND_TABLE || !is_number(args[SHARD_NKEYS], ROW_KEY_MAX + 1) ||
        args[SHARD_NKEYS].as.integer > table.as.table->ncolumns)
        return false;
    return is_number(args[SHARD_NBUCKETS], BUCKETS_MAX + 1) && args[SHARD_NBUCKETS].as.integer &&
           args[SHARD_KEEPS_INDEX].kind == DK_KIND_BOOL &&
           args[SHARD_ADDS_POSITIONS].kind == DK_KIND_BOOL &&
           is_partition_number(args[SHARD_NUMBER]);
}

/* Such a table has a shard for every bucket, so that each reducer unites all dictionaries. */
static bool has_dictionaries(const dk_table *table)
{
    for (int32_t i = 0; i < table->ncolumns; i++)
        if (table->columns[i]->view.type == DK_CATEGORY)
            return true;
    return table->index && table->index->view.type == DK_CATEGORY;
}

static dk_status prepare_rows(const dk_value *args, dk_table *table, dk_table **out)
{
    struct column *positions = NULL;
    if (args[SHARD_ADDS_POSITIONS].as.boolean) {
        positions =
            column_range(table->memory, ORDINAL(args[SHARD_NUMBER].as.integer, 0), table->nrows);
        if (!positions)
            return DK_ENOMEM;
    }
    dk_status status = rows_to_shuffle(table, args[SHARD_KEEPS_INDEX].as.boolean, positions, out);
    column_unref(positions);
    return status;
}

/* A partition sends each key once, so a frequent key makes no bucket large. Where no duplicate is
 * to be kept, the first one stands for all until the reducer has their count. */
dk_status shard_distinct_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                              dk_error *err)
{
    dk_value table = nargs == SHARD_NARGS ? item_of_pass(args + SHARD_SINK) : dk_value_null();
    dk_table *rows = NULL, *distinct = NULL;
    if (!are_shard_arguments(args, table))
        return task_wrong_arguments("frame.shard_distinct", err);
    bool keeps_last = args[SHARD_KEEP].as.integer == DK_KEEP_LAST;
    const dk_value numbers[DISTINCT_OUTPUTS] = {
        [DISTINCT_KEEP] = dk_value_int(keeps_last ? DK_KEEP_LAST : DK_KEEP_FIRST),
        [DISTINCT_NKEYS] = args[SHARD_NKEYS],
        [DISTINCT_COUNTED] = args[SHARD_COUNTED],
        [DISTINCT_RENUMBERS] = dk_value_int(false)};
    int64_t number = args[SHARD_NUMBER].as.integer;
    if (prepare_rows(args, table.as.table, &rows) != DK_OK)
        return error_nomem(err);
    table = dk_value_table(rows);
    dk_status status =
        find_distinct(task, numbers, DISTINCT_OUTPUTS, rows->ncolumns, &table, 1, &distinct, err);
    dk_table_unref(rows);
    if (status == DK_OK)
        status = shard_rows_by_hash(distinct, (int32_t)args[SHARD_NKEYS].as.integer,
                                    args[SHARD_NBUCKETS].as.integer,
                                    number == 0 || has_dictionaries(distinct), result, err);
    dk_table_unref(distinct);
    return status;
}

/* ---- frame.distinct_bucket() ---- */

enum { REDUCE_BUCKET, REDUCE_NUMBERS };

dk_status reduce_distinct_bucket(dk_task *task, const dk_value *args, size_t nargs,
                                 dk_value *result, dk_error *err)
{
    struct shuffle_input input;
    struct vector tables;
    dk_table *distinct = NULL;
    size_t end = 0;
    while (end < nargs && args[end].kind == DK_KIND_INT)
        end++;
    if (end < REDUCE_NUMBERS || !is_number(args[REDUCE_BUCKET], BUCKETS_MAX) ||
        !shuffle_input_open(task, args + end, nargs - end, &input))
        return task_wrong_arguments("frame.distinct_bucket", err);
    int64_t bucket = args[REDUCE_BUCKET].as.integer;
    vector_init(&tables, task->context->memory, sizeof(dk_value));
    dk_status status =
        shuffle_read(&input, shuffle_buckets(&input, bucket, bucket + 1), &tables, err);
    if (status == DK_OK)
        status = find_distinct(task, args + REDUCE_NUMBERS, end - REDUCE_NUMBERS, 0, tables.data,
                               tables.count, &distinct, err);
    drop_values(&tables);
    if (status == DK_OK)
        *result = dk_value_table(distinct);
    return status;
}

/* ---- the operator ---- */

struct distinct_shuffle {
    const int64_t *numbers; /* of frame.distinct() */
    size_t nnumbers;
    bool keeps_index;
    bool keeps_order;
};

static dk_status add_maps(struct regroup_job *job, const struct distinct_shuffle *how,
                          dk_task_id *out)
{
    for (int32_t i = 0; i < job->inputs[0].ntasks; i++) {
        DK_TRY(regroup_push(job, dk_value_int(how->numbers[DISTINCT_KEEP])));
        DK_TRY(regroup_push(job, dk_value_int(how->numbers[DISTINCT_NKEYS])));
        DK_TRY(regroup_push(job, dk_value_int(how->numbers[DISTINCT_COUNTED])));
        DK_TRY(regroup_push(job, dk_value_int(job->regroup->distinct.nbuckets)));
        DK_TRY(regroup_push(job, dk_value_bool(how->keeps_index)));
        DK_TRY(regroup_push(job, dk_value_bool(how->keeps_order)));
        DK_TRY(regroup_push(job, dk_value_int(i)));
        DK_TRY(regroup_push_pass(job, 0, i));
        DK_TRY(regroup_add(job, "map", i, "frame.shard_distinct", &out[i]));
    }
    return DK_OK;
}

static dk_status add_shuffle(struct regroup_job *job, const struct distinct_shuffle *how)
{
    const struct distinct_parameters *distinct = &job->regroup->distinct;
    struct arena *arena = &job->emission->lowering->arena;
    struct shuffle_graph shuffle;
    int32_t nmaps = job->inputs[0].ntasks, nbuckets = distinct->nbuckets;
    dk_task_id *maps = arena_alloc(arena, (size_t)nmaps * sizeof(*maps));
    dk_task_id *reducers =
        how->keeps_order ? arena_alloc(arena, (size_t)nbuckets * sizeof(*maps)) : job->out;
    if (!how->numbers || !maps || !reducers)
        return DK_ENOMEM;
    DK_TRY(add_maps(job, how, maps));
    /* The shuffle that restores the order is number 0. */
    DK_TRY(regroup_shuffle(job, 1, maps, nmaps, nbuckets, &shuffle));
    for (int32_t i = 0; i < nbuckets; i++) {
        DK_TRY(regroup_push(job, dk_value_int(i)));
        for (size_t k = 0; k < how->nnumbers; k++)
            DK_TRY(regroup_push(job, dk_value_int(how->numbers[k])));
        DK_TRY(shuffle_graph_push(&shuffle, i, &job->args));
        DK_TRY(regroup_add(job, "reduce", i, "frame.distinct_bucket", &reducers[i]));
    }
    if (!how->keeps_order)
        return DK_OK;
    return restore_order_add(job, &(struct regroup_input){.tasks = reducers, .ntasks = nbuckets},
                             how->keeps_index ? SORTED_LABELS : SORTED_NUMBERED,
                             distinct->ignores_index);
}

static dk_status emit_partitioned_distinct(struct regroup_job *job)
{
    const struct distinct_parameters *distinct = &job->regroup->distinct;
    const struct distinct_shuffle how = {
        .numbers = distinct_numbers(job, distinct->keeps_order),
        .nnumbers = DISTINCT_OUTPUTS + (size_t)job->ncolumns + distinct->keeps_order,
        .keeps_index = !distinct->ignores_index && !job->rows->numbered,
        .keeps_order = distinct->keeps_order};
    return add_shuffle(job, &how);
}

static void explain_partitioned_distinct(const struct regroup *regroup, struct text *text)
{
    text_printf(text, ": rows are shuffled by hash to %d tasks%s", regroup->distinct.nbuckets,
                regroup->distinct.keeps_order ? ", and the row order is restored" : "");
}

const struct row_operator partitioned_distinct_operator = {
    .name = "partitioned-distinct",
    .task_name = "distinct",
    .emit = emit_partitioned_distinct,
    .explain = explain_partitioned_distinct,
    .needs_all = true,
    .reads_passes = true,
    .kind = OPERATOR_SELECT,
    .numbers_rows = distinct_numbers_rows,
    .token = distinct_token,
};

/* ---- duplicated ---- */

/* The positions of the distinct rows return to their partitions, which mark all other rows. They
 * are output twice, because the way back takes its key away. */
static dk_status emit_partitioned_duplicated(struct regroup_job *job)
{
    dk_keep keep = job->regroup->distinct.keep;
    int64_t positions = DUPLICATED_NKEYS + job->ncolumns;
    const int64_t numbers[] = {[DISTINCT_KEEP] = keep,
                               [DISTINCT_NKEYS] = 1,
                               [DISTINCT_COUNTED] =
                                   keep == DK_KEEP_NONE ? DUPLICATED_NKEYS - 1 : -1,
                               [DISTINCT_RENUMBERS] = false,
                               [DISTINCT_OUTPUTS] = positions,
                               [DISTINCT_OUTPUTS + 1] = positions};
    DK_TRY(
        add_shuffle(job, &(struct distinct_shuffle){numbers, DISTINCT_OUTPUTS + 2, false, true}));
    for (int32_t i = 0; i < job->inputs[0].ntasks; i++) {
        dk_task_id rows = {0};
        DK_TRY(regroup_push_pass(job, 0, i));
        DK_TRY(regroup_add(job, "input", i, "frame.concat", &rows));
        DK_TRY(regroup_push(job, dk_value_int(i)));
        DK_TRY(regroup_push(job, dk_value_task(job->out[i])));
        DK_TRY(regroup_push(job, dk_value_task(rows)));
        DK_TRY(regroup_add(job, "marks", i, "frame.marks", &job->out[i]));
    }
    return DK_OK;
}

const struct row_operator partitioned_duplicated_operator = {
    .name = "partitioned-duplicated",
    .follows_partitions = true,
    .task_name = "duplicated",
    .emit = emit_partitioned_duplicated,
    .explain = explain_partitioned_distinct,
    .needs_all = true,
    .reads_passes = true,
    .token = distinct_token,
};
