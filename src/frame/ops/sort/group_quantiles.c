#include "frame/ops/sort/group_quantiles.h"

#include <string.h>

#include "column/kernels/aggregate/groups.h"
#include "column/vec.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/plan/emission.h"
#include "graph/context.h"

#define MEDIAN_PART (-1.0)

/* The columns of edges. Partitions have the first two. */
enum { KEY, VALUE, COUNT, EDGE_NCOLUMNS };

/* ---- the groups at the edges of a partition ---- */

static int compare_keys(const dk_table *a, int64_t i, const dk_table *b, int64_t j)
{
    static const struct ordering by_key = {.nkeys = 1};
    return ordering_compare(&by_key, a->columns, i, b->columns, j);
}

/* How many rows have a key before that of `row`, or also the same. */
static int64_t count_rows_before(const dk_table *sorted, int64_t row, bool with_equal)
{
    int64_t low = 0, high = sorted->nrows;
    while (low < high) {
        int64_t middle = low + (high - low) / 2;
        if (compare_keys(sorted, middle, sorted, row) < (with_equal ? 1 : 0))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static struct view slice_of(const dk_table *table, int32_t column, int64_t start, int64_t end)
{
    return view_slice(&table->columns[column]->view, start, end - start);
}

/* The first and the last group of a partition, which others may continue. */
struct edges {
    int64_t count;
    int64_t starts[2];
    int64_t nvalues[2];             /* that are not missing */
    int64_t inner_start, inner_end; /* the rows between them */
};

static void add_edge(struct edges *edges, const dk_table *sorted, int64_t start, int64_t end)
{
    struct view values = slice_of(sorted, VALUE, start, end);
    edges->starts[edges->count] = start;
    edges->nvalues[edges->count++] = values.nrows - view_count_missing(&values);
}

static struct edges edges_of(const dk_table *sorted)
{
    struct edges edges = {.count = 0};
    if (!sorted->nrows)
        return edges;
    edges.inner_start = edges.inner_end = count_rows_before(sorted, 0, true);
    add_edge(&edges, sorted, 0, edges.inner_start);
    int64_t last_start = count_rows_before(sorted, sorted->nrows - 1, false);
    if (last_start >= edges.inner_start) {
        edges.inner_end = last_start;
        add_edge(&edges, sorted, last_start, sorted->nrows);
    }
    return edges;
}

static bool is_partition(dk_value value)
{
    return value.kind == DK_KIND_TABLE && value.as.table->ncolumns == VALUE + 1 &&
           value.as.table->columns[KEY]->view.type != DK_CATEGORY;
}

dk_status find_group_edges(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err)
{
    if (nargs != 1 || !is_partition(args[0]))
        return task_wrong_arguments("frame.group_edges", err);
    struct memory *memory = task->context->memory;
    const dk_table *sorted = args[0].as.table;
    const struct edges edges = edges_of(sorted);
    const struct view counts = {.type = DK_INT64, .nrows = edges.count, .data = edges.nvalues};
    struct column *columns[EDGE_NCOLUMNS] = {NULL};
    dk_table *table = NULL;
    dk_status status = column_copy(memory, &counts, &columns[COUNT], err);
    for (int32_t i = KEY; i <= VALUE && status == DK_OK; i++)
        status = column_take(memory, &sorted->columns[i]->view, edges.starts, edges.count,
                             &columns[i], err);
    if (status == DK_OK && table_new(memory, edges.count, EDGE_NCOLUMNS, NULL, columns, NULL, NULL,
                                     false, &table) != DK_OK)
        status = error_nomem(err);
    for (int32_t i = 0; i < EDGE_NCOLUMNS; i++)
        column_unref(columns[i]);
    if (status == DK_OK)
        *result = dk_value_table(table);
    return status;
}

/* ---- frame.group_quantiles() ---- */

enum { ARG_NUMBER, ARG_EDGES, ARG_TABLE, ARG_PARTS };

struct partition {
    const dk_table *sorted;
    struct edges edges;
    int64_t number;
    const dk_value *all_edges; /* a table for each partition */
    int64_t npartitions;
    struct view missing; /* one value */
};

static int64_t count_at(const dk_table *edges, int64_t row)
{
    return ((const int64_t *)edges->columns[COUNT]->view.data)[row];
}

static bool are_edges(dk_value value, const dk_table *sorted, int64_t most)
{
    const dk_table *edges = value.kind == DK_KIND_TABLE ? value.as.table : NULL;
    if (!edges || edges->ncolumns != EDGE_NCOLUMNS || edges->nrows > 2 ||
        edges->columns[KEY]->view.type != sorted->columns[KEY]->view.type ||
        edges->columns[VALUE]->view.type != sorted->columns[VALUE]->view.type ||
        edges->columns[COUNT]->view.type != DK_INT64)
        return false;
    for (int64_t row = 0; row < edges->nrows; row++)
        if (count_at(edges, row) < 0 || count_at(edges, row) > most)
            return false;
    return true;
}

static bool open_partition(const dk_value *args, size_t nargs, struct partition *out)
{
    size_t count = 0;
    const dk_value *all = nargs > ARG_PARTS ? dk_value_items(args[ARG_EDGES], &count) : NULL;
    if (!all || !is_number(args[ARG_NUMBER], (int64_t)count) || !is_partition(args[ARG_TABLE]))
        return false;
    const dk_table *sorted = args[ARG_TABLE].as.table;
    for (size_t i = 0; i < count; i++)
        if (!are_edges(all[i], sorted, INT64_MAX / 4 / (int64_t)count))
            return false;
    for (size_t i = ARG_PARTS; i < nargs; i++)
        if (args[i].kind != DK_KIND_FLOAT || !(args[i].as.real <= 1))
            return false;
    *out = (struct partition){.sorted = sorted,
                              .edges = edges_of(sorted),
                              .number = args[ARG_NUMBER].as.integer,
                              .all_edges = all,
                              .npartitions = (int64_t)count};
    return true;
}

/* How many values the group of `row` has in the partitions before (`step` -1) or after (1) this
 * one. `nearest` becomes the edges of the nearest one that continues the group, or NULL. */
static int64_t count_elsewhere(const struct partition *partition, int64_t row, int64_t step,
                               const dk_table **nearest)
{
    int64_t nvalues = 0;
    *nearest = NULL;
    for (int64_t i = partition->number + step; i >= 0 && i < partition->npartitions; i += step) {
        const dk_table *edges = partition->all_edges[i].as.table;
        if (!edges->nrows)
            continue;
        int64_t facing = step > 0 ? 0 : edges->nrows - 1;
        if (compare_keys(edges, facing, partition->sorted, row) != 0)
            break;
        nvalues += count_at(edges, facing);
        *nearest = *nearest ? *nearest : edges;
    }
    return nvalues;
}

/* The usual kernel does it, so that the bits are those of a local result. Each of `values` has the
 * rows of `keys`. */
static dk_status run_kernel(struct memory *memory, struct agg_spec spec, struct view keys,
                            const struct view *values, int count, dk_table **out, dk_error *err)
{
    struct groups *groups = NULL;
    dk_status status = DK_OK;
    DK_TRY(groups_new(memory, true, keys.type, &values->type, 1, &spec, 1, &groups, err));
    for (int i = 0; i < count && keys.nrows && status == DK_OK; i++)
        status = groups_update(groups, &keys, &values[i], keys.nrows, err);
    if (status == DK_OK)
        status = groups_result(groups, (const char *const[]){"quantile"}, NULL, false, out, err);
    groups_free(groups);
    return status;
}

/* The kernel gets only the one or two values around the quantile. */
static dk_status quantile_at_edge(const struct partition *partition, int64_t edge,
                                  struct agg_spec spec, dk_table **out, dk_error *err)
{
    const dk_table *sorted = partition->sorted, *next = NULL;
    int64_t start = partition->edges.starts[edge], nown = partition->edges.nvalues[edge];
    int64_t nbefore = count_elsewhere(partition, start, -1, &next);
    int64_t nvalues = nbefore + nown + count_elsewhere(partition, start, 1, &next);
    double rank = nvalues ? spec.part * (double)(nvalues - 1) : 0;
    int64_t nth = (int64_t)rank - nbefore;
    struct view values[] = {partition->missing, partition->missing};
    spec.part = rank - (double)(int64_t)rank;
    if (nth >= 0 && nth < nown) {
        values[0] = slice_of(sorted, VALUE, start + nth, start + nth + 1);
        if (spec.part > 0 && nth + 1 < nown)
            values[1] = slice_of(sorted, VALUE, start + nth + 1, start + nth + 2);
        else if (spec.part > 0 && next)
            values[1] = slice_of(next, VALUE, 0, 1);
    }
    return run_kernel(sorted->memory, spec, slice_of(sorted, KEY, start, start + 1), values, 2, out,
                      err);
}

/* One quantile of all groups of the partition: those inside, then those at its edges. */
static dk_status quantile_of_groups(const struct partition *partition, double part, dk_table **out,
                                    dk_error *err)
{
    const dk_table *sorted = partition->sorted;
    const struct edges *edges = &partition->edges;
    const struct agg_spec spec = {.agg = part < 0 ? AGG_MEDIAN : AGG_QUANTILE,
                                  .part = part < 0 ? 0.5 : part};
    const struct view inner = slice_of(sorted, VALUE, edges->inner_start, edges->inner_end);
    dk_table *tables[3] = {NULL};
    dk_status status = run_kernel(sorted->memory, spec,
                                  slice_of(sorted, KEY, edges->inner_start, edges->inner_end),
                                  &inner, 1, &tables[0], err);
    for (int64_t i = 0; i < edges->count && status == DK_OK; i++)
        status = quantile_at_edge(partition, i, spec, &tables[1 + i], err);
    if (status == DK_OK)
        status = table_concat(sorted->memory, tables, 1 + (size_t)edges->count, out, err);
    for (int i = 0; i < 3; i++)
        dk_table_unref(tables[i]);
    return status;
}

/* `columns` has room for a column of each part, and the index. */
static dk_status tabulate(const struct partition *partition, const dk_value *parts, int32_t count,
                          struct column **columns, dk_value *result, dk_error *err)
{
    dk_table *table = NULL;
    for (int32_t i = 0; i < count; i++) {
        DK_TRY(quantile_of_groups(partition, parts[i].as.real, &table, err));
        columns[i] = column_ref(table->columns[0]);
        if (i == 0)
            columns[count] = column_ref(table->index);
        dk_table_unref(table);
    }
    if (table_new(partition->sorted->memory, columns[count]->view.nrows, count, NULL, columns, NULL,
                  columns[count], false, &table) != DK_OK)
        return error_nomem(err);
    *result = dk_value_table(table);
    return DK_OK;
}

dk_status take_group_quantiles(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                               dk_error *err)
{
    struct memory *memory = task->context->memory;
    struct partition partition;
    struct column *missing = NULL;
    if (!open_partition(args, nargs, &partition))
        return task_wrong_arguments("frame.group_quantiles", err);
    DK_TRY(column_take(memory, &partition.sorted->columns[VALUE]->view, &(const int64_t){-1}, 1,
                       &missing, err));
    partition.missing = missing->view;
    size_t count = nargs - ARG_PARTS, nbytes = (count + 1) * sizeof(struct column *);
    struct column **columns = memory_calloc(memory, nbytes);
    dk_status status =
        columns ? tabulate(&partition, args + ARG_PARTS, (int32_t)count, columns, result, err)
                : error_nomem(err);
    for (size_t i = 0; columns && i <= count; i++)
        column_unref(columns[i]);
    memory_free(memory, columns, nbytes);
    column_unref(missing);
    return status;
}

/* ---- the operator ---- */

int64_t quantile_number_of(const struct col *aggregate)
{
    double part = aggregate->number == AGG_MEDIAN ? MEDIAN_PART
                                                  : *(const double *)aggregate->literal->view.data;
    int64_t number = 0;
    memcpy(&number, &part, sizeof(number));
    return number;
}

static dk_status push_parts(struct regroup_job *job)
{
    for (int32_t i = 0; i < job->ncolumns; i++) {
        double part = 0;
        memcpy(&part, &job->regroup->numbers[job->columns[i]], sizeof(part));
        DK_TRY(regroup_push(job, dk_value_float(part)));
    }
    return DK_OK;
}

static dk_status emit_group_quantiles(struct regroup_job *job)
{
    const struct regroup_input *input = &job->inputs[0];
    dk_task_id *edges = job->out, all_edges = {0};
    for (int32_t i = 0; i < input->ntasks; i++) {
        DK_TRY(regroup_push(job, dk_value_task(input->tasks[i])));
        DK_TRY(regroup_add(job, "edges", i, "frame.group_edges", &edges[i]));
    }
    for (int32_t i = 0; i < input->ntasks; i++)
        DK_TRY(regroup_push(job, dk_value_task(edges[i])));
    DK_TRY(regroup_add(job, "bundle", 0, "frame.bundle", &all_edges));
    for (int32_t i = 0; i < input->ntasks; i++) {
        DK_TRY(regroup_push(job, dk_value_int(i)));
        DK_TRY(regroup_push(job, dk_value_task(all_edges)));
        DK_TRY(regroup_push(job, dk_value_task(input->tasks[i])));
        DK_TRY(push_parts(job));
        DK_TRY(regroup_add(job, "select", i, "frame.group_quantiles", &job->out[i]));
    }
    return DK_OK;
}

const struct row_operator group_quantiles_operator = {
    .name = "group-quantiles",
    .follows_partitions = true,
    .emit = emit_group_quantiles,
    .needs_all = true,
};
