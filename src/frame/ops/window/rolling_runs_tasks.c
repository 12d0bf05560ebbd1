/* Windows within the runs of a partition. Its table and the rows next to it have the keys, then the
 * timestamps of a time window, then the values. */
#include "column/kernels/sort/ordering.h"
#include "frame/ops/make_table.h"
#include "frame/ops/tasks.h"
#include "frame/ops/window/carry.h"
#include "frame/ops/window/rolling.h"
#include "graph/context.h"

enum { ARG_NKEYS = ROLLING_NNUMBERS, ARG_NAME, ARG_TABLE, ARG_CARRY, ARG_AFTER };

/* Short runs are aggregated together, about so many rows at a time, which stay in the caches. */
#define BLOCK_ROWS 4096

struct runs {
    struct memory *memory;
    enum agg agg;
    int64_t min_periods;
    struct window window;
    struct ordering keys;
    const char *name; /* of the timestamps */
    dk_table *table;
    dk_table *carry;     /* NULL: the first run begins in `table` */
    dk_table *after;     /* NULL: the windows of the last run end in `table` */
    int64_t ncarried;    /* the last rows of `carry`, which belong to the first run */
    int64_t nafter;      /* the first rows of `after`, which belong to the last run */
    int32_t first_value; /* among the columns */
    int32_t nvalues;     /* columns */
    struct vector spans; /* struct span, of one block */
    struct vec *results; /* one for each column of values */
};

/* ---- arguments ---- */

static bool has_right_types(const dk_table *table, int64_t nkeys, bool is_time)
{
    if (nkeys < 0 || nkeys >= ORDERING_MAX || nkeys + is_time > table->ncolumns ||
        (is_time && !type_is_temporal(table->columns[nkeys]->view.type)))
        return false;
    for (int32_t i = 0; i < table->ncolumns; i++) {
        dk_type type = table->columns[i]->view.type;
        if (type == DK_CATEGORY || type == CONTAINER_TYPE ||
            (i >= nkeys + is_time && type != DK_FLOAT64))
            return false;
    }
    return true;
}

static bool are_arguments(const dk_value *args, size_t nargs)
{
    if (nargs <= ARG_CARRY || args[ARG_NAME].kind != DK_KIND_TEXT ||
        args[ARG_TABLE].kind != DK_KIND_TABLE)
        return false;
    for (size_t i = 0; i < ARG_NAME; i++)
        if (args[i].kind != DK_KIND_INT)
            return false;
    const dk_table *table = args[ARG_TABLE].as.table;
    bool is_time = args[ROLLING_IS_TIME].as.integer;
    return nargs == (size_t)ARG_AFTER + !is_time && args[ROLLING_AGG].as.integer >= 0 &&
           args[ROLLING_AGG].as.integer < AGG_COUNT_OF && args[ROLLING_LENGTH].as.integer >= 0 &&
           args[ROLLING_LENGTH].as.integer < INT64_MAX &&
           has_right_types(table, args[ARG_NKEYS].as.integer, is_time) &&
           rolling_fits_beside(table, args[ARG_CARRY]) &&
           (is_time || rolling_fits_beside(table, args[ARG_AFTER]));
}

/* How many rows of the table before or after the partition continue its first or last run. */
static int64_t count_same_run(const struct runs *of, dk_value neighbour, bool is_before)
{
    const dk_table *rows = neighbour.kind == DK_KIND_TABLE ? neighbour.as.table : NULL;
    if (!rows || !rows->nrows || !of->table->nrows ||
        ordering_compare(&of->keys, rows->columns, is_before ? rows->nrows - 1 : 0,
                         of->table->columns, is_before ? 0 : of->table->nrows - 1) != 0)
        return 0;
    return ordering_edge_run(&of->keys, rows->columns, rows->nrows, is_before);
}

static struct runs read_arguments(dk_task *task, const dk_value *args)
{
    int64_t numbers[ROLLING_NNUMBERS];
    for (int i = 0; i < ROLLING_NNUMBERS; i++)
        numbers[i] = args[i].as.integer;
    struct runs of = {.memory = dk_task_context(task)->memory,
                      .agg = (enum agg)numbers[ROLLING_AGG],
                      .min_periods = numbers[ROLLING_MIN_PERIODS],
                      .window = rolling_window(numbers),
                      .keys = {.nkeys = (int32_t)args[ARG_NKEYS].as.integer},
                      .name = dk_value_data(args[ARG_NAME], NULL),
                      .table = args[ARG_TABLE].as.table};
    of.first_value = of.keys.nkeys + of.window.is_time;
    of.nvalues = of.table->ncolumns - of.first_value;
    of.ncarried = count_same_run(&of, args[ARG_CARRY], true);
    of.nafter = of.window.is_time ? 0 : count_same_run(&of, args[ARG_AFTER], false);
    of.carry = of.ncarried ? args[ARG_CARRY].as.table : NULL;
    of.after = of.nafter ? args[ARG_AFTER].as.table : NULL;
    return of;
}

/* ---- runs ---- */

static int64_t end_of_run(const struct runs *of, int64_t start)
{
    return ordering_end_of_run(&of->keys, of->table->columns, of->table->nrows, start);
}

static int64_t count_before(const struct runs *of, struct span run)
{
    return of->carry && run.begin == 0 ? of->ncarried : 0;
}

static int64_t count_after(const struct runs *of, struct span run)
{
    return of->after && run.end == of->table->nrows ? of->nafter : 0;
}

/* Column `i` of a run of the table, with its rows in the neighbours. */
static dk_status whole_run(const struct runs *of, int32_t i, struct span run, struct column **out,
                           dk_error *err)
{
    struct column *parts[3];
    size_t count = 0;
    bool has_parts = true;
    if (count_before(of, run))
        parts[count++] =
            column_slice(of->carry->columns[i], of->carry->nrows - of->ncarried, of->ncarried);
    parts[count++] = column_slice(of->table->columns[i], run.begin, run.end - run.begin);
    if (count_after(of, run))
        parts[count++] = column_slice(of->after->columns[i], 0, of->nafter);
    for (size_t k = 0; k < count; k++)
        has_parts &= parts[k] != NULL;
    dk_status status = DK_OK;
    if (has_parts && count == 1)
        *out = column_ref(parts[0]);
    else
        status = has_parts ? column_concat(of->memory, parts, count, out, err) : error_nomem(err);
    for (size_t k = 0; k < count; k++)
        column_unref(parts[k]);
    return status;
}

/* ---- frame.rolling_runs() ---- */

/* `times` may be NULL. */
static dk_status check_times(const struct runs *of, const struct column *times, dk_error *err)
{
    if (times && view_count_missing(&times->view))
        return error_set(err, DK_EINVAL, "%s values must not have NaT", of->name);
    return DK_OK;
}

/* Appends the windows of some `rows` of `run`, which end with it if there are `times`. */
static dk_status add_spans(struct runs *of, const struct column *times, struct span run,
                           struct span rows, dk_error *err)
{
    size_t count = of->spans.count, more = (size_t)(rows.end - rows.begin);
    if (vector_reserve(&of->spans, count + more) != DK_OK)
        return error_nomem(err);
    struct span *spans = (struct span *)of->spans.data + count;
    of->spans.count += more;
    if (!times)
        window_row_spans_of_run(&of->window, run, rows, spans);
    else if (!window_spans_of_run(&of->window, times->view.data, run, rows.begin, spans))
        return error_set(err, DK_EINVAL,
                         "Each group within %s must be monotonic. Sort the values in %s first.",
                         of->name, of->name);
    return DK_OK;
}

/* Writes the aggregates of the spans to the rows of result `i` from `first` on. */
static dk_status aggregate(struct runs *of, int32_t i, const struct column *values, int64_t first,
                           dk_error *err)
{
    dk_status status =
        rolling_write(of->memory, of->agg, &values->view, of->spans.data, (int64_t)of->spans.count,
                      of->min_periods, (double *)of->results[i].data + first);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* The first or the last run, which may have rows in other partitions. */
static dk_status roll_edge_run(struct runs *of, struct span run, dk_error *err)
{
    const struct span own = {count_before(of, run), count_before(of, run) + run.end - run.begin};
    struct column *column = NULL;
    of->spans.count = 0;
    if (of->window.is_time)
        DK_TRY(whole_run(of, of->keys.nkeys, run, &column, err));
    /* A NaT among the carried rows would look like a step back in time. */
    dk_status status = check_times(of, column, err);
    if (status == DK_OK)
        status = add_spans(of, column, (struct span){0, own.end + count_after(of, run)}, own, err);
    column_unref(column);
    for (int32_t i = 0; status == DK_OK && i < of->nvalues; i++) {
        DK_TRY(whole_run(of, of->first_value + i, run, &column, err));
        status = aggregate(of, i, column, run.begin, err);
        column_unref(column);
    }
    return status;
}

static dk_status roll_inner_runs(struct runs *of, const struct column *times, struct span rows,
                                 dk_error *err)
{
    for (int64_t row = rows.begin; row < rows.end;) {
        int64_t first = row;
        of->spans.count = 0;
        while (row < rows.end && row - first < BLOCK_ROWS) {
            struct span run = {row, end_of_run(of, row)};
            DK_TRY(add_spans(of, times, run, run, err));
            row = run.end;
        }
        for (int32_t i = 0; i < of->nvalues; i++)
            DK_TRY(aggregate(of, i, of->table->columns[of->first_value + i], first, err));
    }
    return DK_OK;
}

static dk_status roll_all_runs(struct runs *of, dk_error *err)
{
    const struct column *times = of->window.is_time ? of->table->columns[of->keys.nkeys] : NULL;
    int64_t nrows = of->table->nrows;
    struct span inner = {of->carry ? end_of_run(of, 0) : 0, nrows};
    DK_TRY(check_times(of, times, err));
    if (of->carry)
        DK_TRY(roll_edge_run(of, (struct span){0, inner.begin}, err));
    if (of->after && inner.begin < nrows) {
        inner.end -= ordering_edge_run(&of->keys, of->table->columns, nrows, true);
        inner.end =
            inner.end > inner.begin ? inner.end : inner.begin; /* if the keys are not sorted */
        DK_TRY(roll_edge_run(of, (struct span){inner.end, nrows}, err));
    }
    return roll_inner_runs(of, times, inner, err);
}

static dk_status freeze_result(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct runs *of = self;
    return vec_freeze(&of->results[i], out) == DK_OK ? DK_OK : error_nomem(err);
}

dk_status compute_rolling_runs(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                               dk_error *err)
{
    if (!are_arguments(args, nargs))
        return task_wrong_arguments("frame.rolling_runs", err);
    struct runs of = read_arguments(task, args);
    size_t nbytes = (size_t)of.nvalues * sizeof(*of.results);
    dk_table *made = NULL;
    dk_status status = DK_OK;
    of.results = memory_alloc(of.memory, nbytes);
    if (!of.results)
        return error_nomem(err);
    vector_init(&of.spans, of.memory, sizeof(struct span));
    for (int32_t i = 0; i < of.nvalues; i++) {
        vec_init(&of.results[i], of.memory, DK_FLOAT64);
        if (status == DK_OK && vec_reset(&of.results[i], of.table->nrows) != DK_OK)
            status = error_nomem(err);
    }
    if (status == DK_OK)
        status = roll_all_runs(&of, err);
    if (status == DK_OK)
        status = make_table(of.table, of.table->index, of.nvalues, freeze_result, &of, &made, err);
    for (int32_t i = 0; i < of.nvalues; i++)
        vec_deinit(&of.results[i]);
    memory_free(of.memory, of.results, nbytes);
    vector_deinit(&of.spans);
    if (status == DK_OK)
        *result = dk_value_table(made);
    return status;
}

/* ---- frame.run_carry() ---- */

struct edge {
    struct runs runs;
    int64_t nrows;
};

static dk_status edge_column(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct edge *edge = self;
    const struct runs *of = &edge->runs;
    return edge_rows(of->memory, edge->nrows, false, of->carry ? of->carry->columns[i] : NULL,
                     of->table->columns[i], out, err);
}

dk_status next_run_carry(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                         dk_error *err)
{
    if (!are_arguments(args, nargs) || !args[ROLLING_IS_TIME].as.integer)
        return task_wrong_arguments("frame.run_carry", err);
    struct edge edge = {.runs = read_arguments(task, args)};
    struct runs *of = &edge.runs;
    int64_t nrows = of->table->nrows;
    if (!nrows) {
        *result = dk_value_ref(args[ARG_CARRY]);
        return DK_OK;
    }
    struct span last = {nrows - ordering_edge_run(&of->keys, of->table->columns, nrows, true),
                        nrows};
    struct column *times = NULL;
    dk_table *made = NULL;
    of->carry = last.begin ? NULL : of->carry;
    of->window.has_way = true;
    DK_TRY(whole_run(of, of->keys.nkeys, last, &times, err));
    edge.nrows = window_rows_since(&of->window, &times->view);
    column_unref(times);
    DK_TRY(make_table(of->table, NULL, of->table->ncolumns, edge_column, &edge, &made, err));
    *result = dk_value_table(made);
    return DK_OK;
}
