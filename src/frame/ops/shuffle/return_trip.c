#include "frame/ops/shuffle/return_trip.h"

#include "frame/ops/shuffle/buckets.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/shuffle/shuffle_input.h"
#include "frame/plan/shuffle_graph.h"

/* The columns [0, count) of `table`, with `first` before or `last` after them unless NULL. */
static dk_status extend_table(const dk_table *table, int32_t count, struct column *first,
                              struct column *last, struct column *index, dk_table **out)
{
    size_t nbytes = ((size_t)count + 2) * sizeof(struct column *);
    struct column **columns = memory_alloc(table->memory, nbytes);
    int32_t ncolumns = 0;
    if (!columns)
        return DK_ENOMEM;
    if (first)
        columns[ncolumns++] = first;
    for (int32_t i = 0; i < count; i++)
        columns[ncolumns++] = table->columns[i];
    if (last)
        columns[ncolumns++] = last;
    dk_status status = table_new(table->memory, table->nrows, ncolumns, NULL, columns,
                                 index ? table->index_name : NULL, index, false, out);
    memory_free(table->memory, columns, nbytes);
    return status;
}

dk_status rows_to_shuffle(dk_table *table, int64_t number, bool keeps_index, bool adds_positions,
                          dk_table **out)
{
    struct column *index = keeps_index ? table_index_column(table) : NULL;
    struct column *positions =
        adds_positions ? column_range(table->memory, ORDINAL(number, 0), table->nrows) : NULL;
    dk_status status = DK_ENOMEM;
    if ((index || !keeps_index) && (positions || !adds_positions))
        status = extend_table(table, table->ncolumns, NULL, positions, index, out);
    column_unref(positions);
    column_unref(index);
    return status;
}

/* ---- leaving the reducers ---- */

dk_status return_trip_push(struct regroup_job *job, int32_t input, bool returns)
{
    DK_TRY(regroup_push(job, dk_value_int(job->inputs[input].ntasks)));
    return regroup_push(job, dk_value_int(returns ? job->rows->npartitions : 0));
}

bool return_trip_read(const dk_value *args, struct return_trip *out)
{
    *out = (struct return_trip){args[0].as.integer, args[1].as.integer};
    return is_number(args[0], INT32_MAX) && is_number(args[1], INT32_MAX) && out->ninputs;
}

static bool find_partitions(const struct return_trip *trip, const struct view *positions,
                            uint32_t *buckets)
{
    const int64_t *at = positions->data;
    for (int64_t i = 0; i < positions->nrows; i++) {
        int64_t input = at[i] >> ORDINAL_BITS;
        if (input < 0 || input >= trip->ninputs)
            return false;
        buckets[i] =
            (uint32_t)(trip->noutputs == trip->ninputs ? input
                                                       : input * trip->noutputs / trip->ninputs);
    }
    return true;
}

static dk_status refuse_positions(dk_error *err)
{
    return error_set(err, DK_ETYPE, "shuffled rows have lost their positions");
}

dk_status return_trip_result(const struct return_trip *trip, dk_table *rows, int64_t number,
                             dk_value *out, dk_error *err)
{
    if (!trip->noutputs) {
        *out = dk_value_table(dk_table_ref(rows));
        return DK_OK;
    }
    struct column *positions = rows->ncolumns ? rows->columns[rows->ncolumns - 1] : NULL;
    if (!positions || positions->view.type != DK_INT64)
        return refuse_positions(err);
    size_t nbytes = (size_t)rows->nrows * sizeof(uint32_t);
    uint32_t *buckets = memory_alloc_bulk(rows->memory, nbytes);
    dk_table *keyed = NULL;
    dk_status status;
    if (!buckets ||
        extend_table(rows, rows->ncolumns - 1, positions, NULL, rows->index, &keyed) != DK_OK)
        status = error_nomem(err);
    else if (!find_partitions(trip, &positions->view, buckets))
        status = refuse_positions(err);
    else
        status = shard_rows(keyed, buckets, trip->noutputs, number == 0, out, err);
    dk_table_unref(keyed);
    memory_free(rows->memory, buckets, nbytes);
    return status;
}

/* ---- arriving ---- */

enum { RESTORE_NUMBERS, RESTORE_PARTITION, RESTORE_SHARDS };

dk_status return_trip_emit(struct regroup_job *job, const dk_task_id *reducers, int32_t nreducers,
                           bool numbers_rows)
{
    struct shuffle_graph shuffle;
    int32_t npartitions = job->rows->npartitions;
    DK_TRY(regroup_shuffle(job, job->regroup->ninputs, reducers, nreducers, npartitions, &shuffle));
    for (int32_t i = 0; i < npartitions; i++) {
        DK_TRY(regroup_push(job, dk_value_bool(numbers_rows && !job->rows->numbered)));
        DK_TRY(regroup_push(job, dk_value_int(i)));
        DK_TRY(shuffle_graph_push(&shuffle, i, &job->args));
        DK_TRY(regroup_add(job, "restore", i, "frame.restore", &job->out[i]));
    }
    return DK_OK;
}

static dk_status number_from(int64_t first, dk_table **table)
{
    dk_table *rows = *table, *numbered = NULL;
    struct column *index = column_range(rows->memory, first, rows->nrows);
    dk_status status = index ? table_relabel(rows, 0, NULL, index, &numbered) : DK_ENOMEM;
    column_unref(index);
    dk_table_unref(rows);
    *table = numbered;
    return status;
}

dk_status restore_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    static const struct ordering by_position = {.nkeys = 1};
    struct shuffle_input input;
    dk_table *rows = NULL, *sorted = NULL;
    if (nargs <= RESTORE_SHARDS || args[RESTORE_NUMBERS].kind != DK_KIND_BOOL ||
        !is_number(args[RESTORE_PARTITION], INT32_MAX) ||
        !shuffle_input_open(task, args + RESTORE_SHARDS, nargs - RESTORE_SHARDS, &input))
        return task_wrong_arguments("frame.restore", err);
    int64_t partition = args[RESTORE_PARTITION].as.integer;
    DK_TRY(
        shuffle_read_table(&input, shuffle_buckets(&input, partition, partition + 1), &rows, err));
    if (!rows->ncolumns) {
        dk_table_unref(rows);
        return refuse_positions(err);
    }
    dk_status status =
        sort_table(&by_position, rows, rows->index ? SORTED_LABELS : SORTED_NUMBERED, &sorted, err);
    dk_table_unref(rows);
    DK_TRY(status);
    if (args[RESTORE_NUMBERS].as.boolean &&
        number_from(shuffle_rows_before(&input, partition), &sorted) != DK_OK)
        return error_nomem(err);
    *result = dk_value_table(sorted);
    return DK_OK;
}
