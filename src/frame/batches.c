#include "frame/batches.h"

#include <math.h>

#include <cdask/distributed.h>

#include "column/nullable.h"
#include "column/table.h"
#include "frame/digest.h"
#include "frame/expr/logical.h"
#include "frame/ops/repartition/pieces.h"
#include "frame/optimize/required.h"
#include "frame/persist.h"
#include "frame/persisted.h"
#include "frame/plan/chunked_inputs.h"
#include "frame/plan/job.h"

/* A window has a partition for each thread. Small partitions come in larger windows, which double
 * up to these limits, so that a reader who stops has caused at most about twice the work. */
#define WINDOW_NBYTES         (INT64_C(64) << 20)
#define WINDOW_BUDGET_PART    8
#define PARTITIONS_PER_THREAD 16
/* Each partition of a window may pause with an open file. */
#define WINDOW_PARTITIONS_MAX 256
/* Large partitions are computed side by side until their waiting chunks take this part. */
#define AHEAD_BUDGET_PART 4
/* The same for each thread, where there is no budget. */
#define AHEAD_THREAD_NBYTES (INT64_C(32) << 20)
/* Of the budget, for each pass that may pause with the buffers of a scan or a join. */
#define PAUSED_PASS_NBYTES 32e6
/* Pieces may be empty or full in any order, so their window allows for full ones. */
#define PIECES_BUDGET_PART 4

void batches_init(struct batches *batches, dk_frame frame, bool drops_index)
{
    *batches = (struct batches){.frame = frame, .drops_index = drops_index};
    chunk_queue_init(&batches->queue, frame.dk->memory);
    frame_hold(frame);
}

void batches_deinit(struct batches *batches)
{
    dk_table_unref(batches->chunk.table);
    chunk_queue_deinit(&batches->queue);
    graph_cursor_deinit(&batches->cursor);
    if (batches->digest.dk)
        dk_forget(batches->digest);
    if (batches->persisted.dk)
        dk_forget(batches->persisted);
    dk_forget(batches->frame);
}

/* ---- planning ---- */

static void limit_window(struct batches *batches, double most)
{
    batches->most_window = (size_t)fmin((double)batches->most_window, ceil(most));
    if (batches->window > batches->most_window)
        batches->window = batches->most_window;
}

static void limit_window_of_pieces(struct batches *batches, struct plan_target *target)
{
    limit_window(batches,
                 target_worker_nbytes(target) / PIECES_BUDGET_PART / target_task_nbytes(target));
}

static struct program *last_program(const struct job *job)
{
    return lowering_pass(&job->lowering, job->places[0].pass)->program;
}

/* To number the rows of a join or of reset_index(), a plan counts whole partitions. */
static bool skips_numbering(const struct batches *batches)
{
    const struct dk_expression *frame = batches->frame.expression;
    return batches->drops_index && frame->shape == SHAPE_FRAME && frame->rows->regroup &&
           operator_numbers_rows(frame->rows);
}

/* Whether a task has to hold all matches of a join. */
static bool holds_matches(const struct lowering *lowering)
{
    for (size_t i = 0; i < lowering->passes.count; i++) {
        const struct pass *pass = lowering_pass(lowering, (int32_t)i);
        if (operator_kind_of(pass->source) == OPERATOR_JOIN ||
            (pass->joins.count && !pass->program->batch_nbytes))
            return true;
    }
    return false;
}

/* A paused pass cannot leave its process. */
static dk_status lower_stream(const struct batches *batches, struct wanted_rows wanted,
                              struct job *job, dk_error *err)
{
    DK_TRY(job_lower(job, &batches->frame, 1, wanted, batches->get, err));
    struct program *last = last_program(job);
    if ((batches->get == dk_get_sync || batches->get == dk_get_threads) && last->sinks.count == 1)
        last->batch_nbytes = batches->batch_nbytes;
    return DK_OK;
}

/* Spare pieces are cut from whole partitions, so they are only for joins that cannot pause. Which
 * these are shows after the pieces have been planned. */
static dk_status plan_stream(struct batches *batches, const dk_get_options *run, struct job *job,
                             dk_error *err)
{
    struct wanted_rows wanted = {
        .run = run, .drops_index = skips_numbering(batches), .is_streamed = true};
    DK_TRY(lower_stream(batches, wanted, job, err));
    if (holds_matches(&job->lowering)) {
        job_deinit(job);
        wanted.has_spare_pieces = true;
        DK_TRY(lower_stream(batches, wanted, job, err));
    }
    const struct program *last = last_program(job);
    if (job_npartitions(job, 0) > batches->frame.expression->rows->npartitions)
        limit_window_of_pieces(batches, &job->lowering.target);
    if (last->batch_nbytes && (last->is_reading || last->njoins))
        limit_window(batches, target_worker_nbytes(&job->lowering.target) / PAUSED_PASS_NBYTES);
    return job_emit(job, err);
}

static dk_status stream_through_concat(struct batches *batches, struct job *job, dk_error *err)
{
    const struct pass *last = lowering_pass(&job->lowering, job->places[0].pass);
    bool has_paused_scans = false;
    if (operator_kind_of(last->source) == OPERATOR_CONCAT &&
        chunk_inputs(&batches->cursor, &has_paused_scans) != DK_OK)
        return error_nomem(err);
    if (has_paused_scans)
        limit_window(batches, target_worker_nbytes(&job->lowering.target) / PAUSED_PASS_NBYTES);
    return DK_OK;
}

static dk_status plan_partitions(struct batches *batches, const dk_get_options *run, dk_error *err)
{
    struct job job;
    dk_status status = plan_stream(batches, run, &job, err);
    if (status == DK_OK) {
        const struct pass *pass = lowering_pass(&job.lowering, job.places[0].pass);
        batches->sink = job.places[0].sink;
        batches->npartitions = pass->tasks.count;
        status = graph_cursor_init(&batches->cursor, job.graph, pass->tasks.data, pass->tasks.count,
                                   err);
        job.graph = NULL;
    }
    if (status == DK_OK)
        status = stream_through_concat(batches, &job, err);
    job_deinit(&job);
    return status;
}

/* After the loss of a worker, a function may give other rows, and a shuffle put them into other
 * partitions. The scheduler then replaces all of these, but not those that the reader has got. The
 * first batch has to wait for a digest of all rows. */
static dk_status persist_digest(struct batches *batches, const dk_compute_options *options)
{
    const struct source *source = batches->persisted.expression->rows->source;
    if (batches->npartitions <= batches->window ||
        (source && persisted_variation(source) != VARIES_TOGETHER))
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
    batches->most_window = (size_t)fmin(PARTITIONS_PER_THREAD * batches->nthreads,
                                        fmax(WINDOW_PARTITIONS_MAX, batches->nthreads));
    if (!target.is_cluster)
        return plan_partitions(batches, run, options ? options->error : NULL);
    DK_TRY(skips_numbering(batches)
               ? persist_without_index(batches->frame, options, &batches->persisted)
               : dk_persist(&batches->frame, 1, options, &batches->persisted));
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
    status = chunk_queue_add(&batches->queue, (dk_task_id){TASK_NONE}, values[0], 0,
                             options ? options->error : NULL);
    dk_value_unref(values[0]);
    DK_TRY(status);
    return batches->digest.dk ? check_digest(batches, values[1], options ? options->error : NULL)
                              : DK_OK;
}

static dk_status compute_partitions(struct batches *batches, size_t count,
                                    const dk_compute_options *options)
{
    struct memory *memory = batches->frame.dk->memory;
    const dk_task_id *tasks = (const dk_task_id *)batches->cursor.keys.data + batches->ncomputed;
    dk_error *err = options ? options->error : NULL;
    dk_value *values = memory_calloc(memory, count * sizeof(*values));
    if (!values)
        return error_nomem(err);
    dk_status status = graph_cursor_advance(&batches->cursor, count, batches->get,
                                            options ? &options->run : NULL, values, err);
    for (size_t i = 0; i < count; i++) {
        if (status == DK_OK)
            status = chunk_queue_add(&batches->queue, tasks[i], values[i], batches->sink, err);
        dk_value_unref(values[i]);
    }
    memory_free(memory, values, count * sizeof(*values));
    return status;
}

static void choose_window(struct batches *batches)
{
    int64_t budget = memory_use(batches->frame.dk->memory).budget / WINDOW_BUDGET_PART;
    int64_t most = budget && budget < WINDOW_NBYTES ? budget : WINDOW_NBYTES;
    if (batches->queue.npaused || batches->queue.nbytes > most)
        batches->window = (size_t)batches->nthreads;
    else if (batches->queue.nbytes <= most / 2 && batches->window < batches->most_window)
        batches->window *= 2;
}

static dk_status compute_window(struct batches *batches, const dk_compute_options *options)
{
    size_t left = batches->npartitions - batches->ncomputed;
    size_t count = batches->window < batches->most_window ? batches->window : batches->most_window;
    count = left < count ? left : count;
    DK_TRY(batches->persisted.dk ? fetch_partitions(batches, count, options)
                                 : compute_partitions(batches, count, options));
    batches->ncomputed += count;
    choose_window(batches);
    return DK_OK;
}

/* ---- chunks ---- */

static dk_status resume_partitions(struct batches *batches, const dk_compute_options *options)
{
    int64_t budget = memory_use(batches->frame.dk->memory).budget;
    int64_t room = budget ? budget / AHEAD_BUDGET_PART : batches->nthreads * AHEAD_THREAD_NBYTES;
    bool has_room = batches->queue.nbytes < room;
    return chunk_queue_resume(&batches->queue, has_room ? (size_t)batches->nthreads : 1,
                              batches->cursor.graph, batches->get, options ? &options->run : NULL,
                              options ? options->error : NULL);
}

/* The rows of a cluster have their logical types already. */
static dk_status take_chunk(struct batches *batches, const dk_compute_options *options)
{
    if (chunk_queue_is_empty(&batches->queue))
        DK_TRY(compute_window(batches, options));
    while (!(batches->chunk = chunk_queue_take(&batches->queue)).table)
        DK_TRY(resume_partitions(batches, options));
    batches->next_row = 0;
    if (batches->persisted.dk)
        return DK_OK;
    dk_table *logical = NULL;
    if (logical_result(batches->frame, batches->chunk.table, &logical) != DK_OK)
        return error_nomem(options ? options->error : NULL);
    dk_table_unref(batches->chunk.table);
    batches->chunk.table = logical;
    return DK_OK;
}

/* Rows without an index are numbered from the start of their partition. */
static dk_status slice_chunk(const struct batches *batches, int64_t nrows, dk_table **out)
{
    dk_table *table = batches->chunk.table, *rows = NULL;
    if (table->index || batches->drops_index)
        return table_window(table, batches->next_row, nrows, out);
    DK_TRY(table_window(table, batches->next_row, nrows, &rows));
    struct column *index =
        column_range(table->memory, batches->chunk.first_row + batches->next_row, nrows);
    dk_status status = index ? table_relabel(rows, 0, table->index_fields, index, out) : DK_ENOMEM;
    column_unref(index);
    dk_table_unref(rows);
    return status;
}

static dk_status take_batch(struct batches *batches, dk_table **out)
{
    dk_table *table = batches->chunk.table;
    int64_t nbatches = table_rows_nbytes(table) / batches->batch_nbytes + 1;
    int64_t nrows = table->nrows / nbatches + 1, left = table->nrows - batches->next_row;
    nrows = left < nrows ? left : nrows;
    if (nrows)
        DK_TRY(slice_chunk(batches, nrows, out));
    batches->next_row += nrows;
    if (nrows == left) {
        dk_table_unref(table);
        batches->chunk.table = NULL;
    }
    return DK_OK;
}

dk_status batches_next(struct batches *batches, const dk_compute_options *options, dk_table **out)
{
    *out = NULL;
    if (!batches->has_begun)
        DK_TRY(begin_batches(batches, options));
    while (!*out && (batches->chunk.table || !chunk_queue_is_empty(&batches->queue) ||
                     batches->ncomputed < batches->npartitions)) {
        if (!batches->chunk.table)
            DK_TRY(take_chunk(batches, options));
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
    return table_new_indexed(memory, 0, rows->ncolumns, rows->names, columns,
                             rows->rows->index_fields, columns[rows->ncolumns],
                             rows->shape == SHAPE_SERIES, out);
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
