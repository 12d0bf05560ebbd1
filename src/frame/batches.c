#include "frame/batches.h"

#include <math.h>

#include <cdask/distributed.h>

#include "column/nullable.h"
#include "column/table.h"
#include "frame/digest.h"
#include "frame/expr/logical.h"
#include "frame/ops/repartition/pieces.h"
#include "frame/optimize/required.h"
#include "frame/persisted.h"
#include "frame/plan/job.h"

/* A window has a partition for each thread. Small partitions come in larger windows, which double
 * up to these limits, so that a reader who stops has caused at most about twice the work. */
#define WINDOW_NBYTES         (INT64_C(64) << 20)
#define WINDOW_BUDGET_PART    8
#define PARTITIONS_PER_THREAD 16
/* Pieces may be empty or full in any order, so their window allows for full ones. */
#define PIECES_BUDGET_PART 4
/* The size of a table includes its dictionaries, which slices share. */
#define BATCH_ROWS_MIN 1024

void batches_init(struct batches *batches, dk_frame frame)
{
    *batches = (struct batches){.frame = frame};
    vector_init(&batches->ready, frame.dk->memory, sizeof(dk_value));
    frame_hold(frame);
}

void batches_deinit(struct batches *batches)
{
    for (size_t i = batches->ntaken; i < batches->ready.count; i++)
        dk_value_unref(((dk_value *)batches->ready.data)[i]);
    vector_deinit(&batches->ready);
    graph_cursor_deinit(&batches->cursor);
    if (batches->digest.dk)
        dk_forget(batches->digest);
    if (batches->persisted.dk)
        dk_forget(batches->persisted);
    dk_forget(batches->frame);
}

/* ---- planning ---- */

static void limit_window_of_pieces(struct batches *batches, struct plan_target *target)
{
    double most = target_worker_nbytes(target) / PIECES_BUDGET_PART / target_task_nbytes(target);
    batches->most_window = (size_t)fmin((double)batches->most_window, ceil(most));
    if (batches->window > batches->most_window)
        batches->window = batches->most_window;
}

static dk_status plan_partitions(struct batches *batches, const dk_get_options *run, dk_error *err)
{
    struct job job;
    dk_status status =
        job_init(&job, &batches->frame, 1, (struct wanted_rows){.run = run, .is_streamed = true},
                 batches->get, err);
    if (status == DK_OK) {
        const struct pass *pass = lowering_pass(&job.lowering, job.places[0].pass);
        batches->sink = job.places[0].sink;
        batches->npartitions = pass->tasks.count;
        if (job_npartitions(&job, 0) > batches->frame.expression->rows->npartitions)
            limit_window_of_pieces(batches, &job.lowering.target);
        status = graph_cursor_init(&batches->cursor, job.graph, pass->tasks.data, pass->tasks.count,
                                   err);
        job.graph = NULL;
    }
    job_deinit(&job);
    return status;
}

/* Python keeps the first results of a function once it has looked at their types, and puts them in
 * front of the other partitions. Returns the rows of that function; NULL: these are others. */
static const struct rowset *rows_behind_first_results(const struct rowset *rows)
{
    if (operator_kind_of(rows) != OPERATOR_CONCAT || rows->regroup->concat.ignores_index)
        return NULL;
    int32_t last = rowset_ninputs(rows) - 1;
    for (int32_t i = 0; i < last; i++) {
        const struct rowset *kept = rowset_input(rows, i);
        const struct source *source =
            kept->call && kept->call->nlazy == 1 ? rowset_input(kept, 0)->source : NULL;
        if (kept->npartitions > 1 || !source || source_is_persisted(source))
            return NULL;
    }
    rows = rowset_input(rows, last);
    return rows->regroup && rows->regroup->operator->listing == LISTS_EACH ? rowset_input(rows, 0)
                                                                           : NULL;
}

/* Whether each partition is made of its own part of the source. */
static bool has_independent_partitions(const struct rowset *rows)
{
    while (rows->kind == ROWS_FILTER || (rows->call && rows->call->nlazy == 1))
        rows = rows->call ? rows->call->lazy[0]->rows : rows->left;
    if (rows_behind_first_results(rows))
        return has_independent_partitions(rows_behind_first_results(rows));
    return rows->source && !source_is_persisted(rows->source);
}

/* Persisted rows may have come from a function, too. */
static dk_status may_call_functions(dk_frame frame, bool *out)
{
    struct plan_root root = {.frame = frame.expression};
    struct dag dag;
    dag_init(&dag, frame.dk, &root, 1);
    required_analyze(&dag);
    *out = false;
    for (size_t i = 0; i < dag.nodes.count; i++) {
        const struct rowset *rows = dag_node_at(&dag, i)->rows;
        *out |= rows->call || (rows->source && source_is_persisted(rows->source));
    }
    dk_status status = dag.status;
    dag_deinit(&dag);
    return status;
}

/* After the loss of a worker, a function may give other rows, and a shuffle put them into other
 * partitions. The scheduler then replaces all of these, but not those that the reader has got. The
 * first batch has to wait for a digest of all rows. */
static dk_status persist_digest(struct batches *batches, const dk_compute_options *options)
{
    bool may_change = false;
    if (batches->npartitions <= batches->window ||
        has_independent_partitions(batches->frame.expression->rows))
        return DK_OK;
    if (may_call_functions(batches->frame, &may_change) != DK_OK)
        return error_nomem(options ? options->error : NULL);
    if (!may_change)
        return DK_OK;
    dk_frame digest = digest_of_frame(batches->persisted);
    dk_status status = dk_persist(&digest, 1, options, &batches->digest);
    dk_forget(digest);
    return status;
}

/* Their partitions may fit neither a worker nor the reader. */
static void read_persisted_pieces(struct batches *batches, struct plan_target *target)
{
    dk_frame whole = batches->persisted;
    batches->persisted.expression = pieces_of(whole.expression->rows);
    frame_hold(batches->persisted);
    dk_forget(whole);
    target->is_streamed = false; /* they have the size of persisted ones */
    limit_window_of_pieces(batches, target);
}

/* What later partitions share has to stay on a cluster, so there the frame is persisted. */
static dk_status begin_batches(struct batches *batches, const dk_compute_options *options)
{
    const dk_get_options *run = options ? &options->run : NULL;
    DK_TRY(job_get(batches->frame.dk, options, &batches->get));
    struct plan_target target = plan_target_of(batches->frame.dk, batches->get, run);
    target.is_streamed = true;
    batches->batch_nbytes = (int64_t)target_task_nbytes(&target);
    batches->has_begun = true;
    batches->nthreads = batches->get == dk_get_sync ? 1 : target_nthreads(&target);
    batches->window = (size_t)batches->nthreads;
    batches->most_window = PARTITIONS_PER_THREAD * batches->window;
    if (!target.is_cluster)
        return plan_partitions(batches, run, options ? options->error : NULL);
    DK_TRY(dk_persist(&batches->frame, 1, options, &batches->persisted));
    if (pieces_of(batches->persisted.expression->rows))
        read_persisted_pieces(batches, &target);
    batches->npartitions = (size_t)dk_frame_npartitions(batches->persisted);
    return persist_digest(batches, options);
}

/* ---- windows ---- */

static dk_status check_digest(struct batches *batches, dk_value digest, dk_error *err)
{
    if (!batches->ncomputed)
        batches->first_digest = digest.as.integer;
    if (digest.as.integer == batches->first_digest)
        return DK_OK;
    return error_set(err, DK_EIO,
                     "a worker was lost while the rows were being read, and computing them again "
                     "gave other rows: read from the beginning, or write the rows to files first");
}

/* A cluster runs graphs in the order of their arrival, so this one would wait for all partitions.
 */
static dk_status compute_first(const dk_frame *frames, size_t count,
                               const dk_compute_options *options, dk_value *out)
{
    dk_compute_options first = options ? *options : (dk_compute_options){0};
    dk_submit_options submit = first.run.submit ? *first.run.submit : (dk_submit_options){0};
    submit.annotations.priority += submit.annotations.priority < INT64_MAX;
    first.run.submit = &submit;
    return dk_compute_values(frames, count, &first, out);
}

/* All `count` partitions come as one table. */
static dk_status fetch_partitions(struct batches *batches, size_t count,
                                  const dk_compute_options *options)
{
    struct memory *memory = batches->frame.dk->memory;
    int32_t *numbers = memory_alloc(memory, count * sizeof(*numbers));
    dk_value values[2];
    if (!numbers)
        return error_nomem(options ? options->error : NULL);
    for (size_t i = 0; i < count; i++)
        numbers[i] = (int32_t)(batches->ncomputed + i);
    dk_frame some = dk_partitions(batches->persisted, numbers, count);
    memory_free(memory, numbers, count * sizeof(*numbers));
    const dk_frame frames[] = {some, batches->digest};
    dk_status status = compute_first(frames, batches->digest.dk ? 2 : 1, options, values);
    dk_forget(some);
    DK_TRY(status);
    ((dk_value *)batches->ready.data)[batches->ready.count++] = values[0];
    return batches->digest.dk ? check_digest(batches, values[1], options ? options->error : NULL)
                              : DK_OK;
}

static dk_status compute_partitions(struct batches *batches, size_t count,
                                    const dk_compute_options *options)
{
    dk_value *values = batches->ready.data;
    dk_error *err = options ? options->error : NULL;
    DK_TRY(graph_cursor_advance(&batches->cursor, count, batches->get,
                                options ? &options->run : NULL, values, err));
    batches->ready.count = count;
    for (size_t i = 0; i < count; i++) {
        size_t nitems = 0;
        const dk_value *items = dk_value_items(values[i], &nitems);
        dk_table *table = NULL;
        if ((size_t)batches->sink >= nitems || items[batches->sink].kind != DK_KIND_TABLE)
            return error_set(err, DK_ETYPE, "the scheduler's result for a partition is no table");
        if (logical_result(batches->frame, items[batches->sink].as.table, &table) != DK_OK)
            return error_nomem(err);
        dk_value_unref(values[i]);
        values[i] = dk_value_table(table);
    }
    return DK_OK;
}

static void choose_window(struct batches *batches)
{
    int64_t nbytes = 0, budget = memory_use(batches->frame.dk->memory).budget / WINDOW_BUDGET_PART;
    int64_t most = budget && budget < WINDOW_NBYTES ? budget : WINDOW_NBYTES;
    size_t nthreads = (size_t)batches->nthreads;
    for (size_t i = 0; i < batches->ready.count; i++)
        nbytes += dk_value_nbytes(((const dk_value *)batches->ready.data)[i]);
    if (nbytes <= most / 2 && batches->window < batches->most_window)
        batches->window *= 2;
    else if (nbytes > most)
        batches->window = nthreads;
}

static dk_status compute_window(struct batches *batches, const dk_compute_options *options)
{
    size_t left = batches->npartitions - batches->ncomputed;
    size_t count = batches->window < batches->most_window ? batches->window : batches->most_window;
    count = left < count ? left : count;
    batches->ready.count = batches->ntaken = 0;
    if (vector_reserve(&batches->ready, count) != DK_OK)
        return error_nomem(options ? options->error : NULL);
    DK_TRY(batches->persisted.dk ? fetch_partitions(batches, count, options)
                                 : compute_partitions(batches, count, options));
    batches->ncomputed += count;
    choose_window(batches);
    return DK_OK;
}

/* The next rows of the partition whose turn it is. */
static dk_status take_batch(struct batches *batches, dk_table **out)
{
    dk_value value = ((dk_value *)batches->ready.data)[batches->ntaken];
    dk_table *table = value.as.table;
    int64_t nbatches = dk_value_nbytes(value) / batches->batch_nbytes + 1;
    int64_t nrows = table->nrows / nbatches + 1, left = table->nrows - batches->next_row;
    nrows = nrows < BATCH_ROWS_MIN ? BATCH_ROWS_MIN : nrows;
    nrows = left < nrows ? left : nrows;
    if (nrows && nrows == table->nrows)
        *out = dk_table_ref(table);
    else if (nrows)
        DK_TRY(table_slice(table, batches->next_row, nrows, out));
    batches->next_row += nrows;
    if (nrows == left) {
        dk_table_unref(table);
        batches->ntaken++;
        batches->next_row = 0;
    }
    return DK_OK;
}

dk_status batches_next(struct batches *batches, const dk_compute_options *options, dk_table **out)
{
    *out = NULL;
    if (!batches->has_begun)
        DK_TRY(begin_batches(batches, options));
    while (!*out &&
           (batches->ntaken < batches->ready.count || batches->ncomputed < batches->npartitions)) {
        if (batches->ntaken == batches->ready.count)
            DK_TRY(compute_window(batches, options));
        if (take_batch(batches, out) != DK_OK)
            return error_nomem(options ? options->error : NULL);
    }
    return DK_OK;
}

/* ---- the schema ---- */

static dk_status empty_column(struct memory *memory, dk_type type, struct column **out)
{
    struct vec vec;
    vec_init(&vec, memory, type_plain(type));
    dk_status status = vec_freeze(&vec, out);
    vec_deinit(&vec);
    return status;
}

/* columns[ncolumns] is the index. */
static dk_status empty_table(dk_frame frame, struct column **columns, dk_table **out)
{
    const struct dk_expression *rows = frame.expression;
    struct memory *memory = frame.dk->memory;
    for (int32_t i = 0; i < rows->ncolumns; i++)
        DK_TRY(empty_column(memory, rows->columns[i]->type, &columns[i]));
    DK_TRY(empty_column(memory, rows->rows->index_type, &columns[rows->ncolumns]));
    return table_new(memory, 0, rows->ncolumns, rows->names, columns, rows->rows->index_name,
                     columns[rows->ncolumns], rows->shape == SHAPE_SERIES, out);
}

dk_status batches_schema(dk_frame frame, dk_table **out)
{
    size_t count = (size_t)frame.expression->ncolumns + 1;
    struct column **columns = memory_calloc(frame.dk->memory, count * sizeof(*columns));
    dk_table *plain = NULL;
    if (!columns)
        return DK_ENOMEM;
    dk_status status = empty_table(frame, columns, &plain);
    if (status == DK_OK)
        status = logical_result(frame, plain, out);
    dk_table_unref(plain);
    for (size_t i = 0; i < count; i++)
        column_unref(columns[i]);
    memory_free(frame.dk->memory, columns, count * sizeof(*columns));
    return status;
}
