#include "frame/chunk_queue.h"

#include "column/table.h"
#include "frame/exec/origin.h"
#include "frame/exec/pass_chunks.h"

struct queued_partition {
    dk_task_id task;
    struct vector chunks; /* dk_table * */
    size_t ntaken;
    int64_t nrows_taken;
    dk_value paused; /* null: all chunks have been computed */
};

static struct queued_partition *partition_at(const struct chunk_queue *queue, size_t i)
{
    return (struct queued_partition *)queue->partitions.data + i;
}

static bool is_paused(const struct queued_partition *partition)
{
    return partition->paused.kind == DK_KIND_OBJECT;
}

void chunk_queue_init(struct chunk_queue *queue, struct memory *memory)
{
    *queue = (struct chunk_queue){0};
    vector_init(&queue->partitions, memory, sizeof(struct queued_partition));
}

static void drop_front(struct chunk_queue *queue)
{
    struct queued_partition *front = partition_at(queue, queue->front++);
    for (size_t i = front->ntaken; i < front->chunks.count; i++)
        dk_table_unref(((dk_table **)front->chunks.data)[i]);
    vector_deinit(&front->chunks);
    dk_value_unref(front->paused);
    if (chunk_queue_is_empty(queue))
        queue->front = queue->partitions.count = 0;
}

void chunk_queue_deinit(struct chunk_queue *queue)
{
    while (!chunk_queue_is_empty(queue))
        drop_front(queue);
    vector_deinit(&queue->partitions);
}

static dk_status add_chunk(struct chunk_queue *queue, struct queued_partition *partition,
                           dk_value result, int32_t sink, dk_error *err)
{
    size_t count = 1;
    const dk_value *items = result.kind == DK_KIND_LIST ? dk_value_items(result, &count) : &result;
    if ((size_t)sink >= count || items[sink].kind != DK_KIND_TABLE)
        return error_set(err, DK_ETYPE, "the scheduler's result for a partition is no table");
    if (vector_append(&partition->chunks, &items[sink].as.table, 1) != DK_OK)
        return error_nomem(err);
    queue->nbytes += dk_value_nbytes(dk_value_ref(items[sink]));
    queue->npaused -= is_paused(partition);
    dk_value_unref(partition->paused);
    partition->paused =
        items[count - 1].kind == DK_KIND_OBJECT ? dk_value_ref(items[count - 1]) : dk_value_null();
    queue->npaused += is_paused(partition);
    return DK_OK;
}

dk_status chunk_queue_add(struct chunk_queue *queue, dk_task_id task, dk_value result, int32_t sink,
                          dk_error *err)
{
    struct queued_partition partition = {.task = task, .paused = dk_value_null()};
    vector_init(&partition.chunks, queue->partitions.memory, sizeof(dk_table *));
    if (vector_append(&queue->partitions, &partition, 1) != DK_OK)
        return error_nomem(err);
    return add_chunk(queue, partition_at(queue, queue->partitions.count - 1), result, sink, err);
}

struct chunk chunk_queue_take(struct chunk_queue *queue)
{
    struct queued_partition *front = partition_at(queue, queue->front);
    if (!front->chunks.count)
        return (struct chunk){0};
    struct chunk chunk = {((dk_table **)front->chunks.data)[front->ntaken++], front->nrows_taken};
    front->nrows_taken += chunk.table->nrows;
    queue->nbytes -= dk_value_nbytes(dk_value_table(chunk.table));
    if (front->ntaken == front->chunks.count)
        front->ntaken = front->chunks.count = 0;
    if (!front->chunks.count && !is_paused(front))
        drop_front(queue);
    return chunk;
}

/* ---- resuming ---- */

struct resumption {
    dk_graph *graph;
    size_t count;
    dk_task_id *tasks;
    dk_value *results;
};

/* They have the keys of the tasks that began them, by which an error finds its file. */
static dk_status add_resuming_tasks(const struct chunk_queue *queue, const dk_graph *graph,
                                    const struct resumption *run, dk_error *err)
{
    for (size_t i = queue->front, k = 0; k < run->count; i++) {
        const struct queued_partition *partition = partition_at(queue, i);
        if (!is_paused(partition))
            continue;
        const struct task *first = graph_task(graph, partition->task.id);
        dk_value args[] = {dk_value_ref(partition->paused), dk_value_int((int64_t)run->count)};
        DK_TRY(dk_graph_add(run->graph, dk_key_at(graph_name(graph, first), first->index),
                            RESUME_PASS, args, 2, &run->tasks[k++], err));
    }
    return DK_OK;
}

static dk_status take_resumed_chunks(struct chunk_queue *queue, const struct resumption *run,
                                     dk_error *err)
{
    dk_status status = DK_OK;
    for (size_t i = queue->front, k = 0; k < run->count && status == DK_OK; i++)
        if (is_paused(partition_at(queue, i)))
            status = add_chunk(queue, partition_at(queue, i), run->results[k++], 0, err);
    for (size_t k = 0; k < run->count; k++)
        dk_value_unref(run->results[k]);
    return status;
}

dk_status chunk_queue_resume(struct chunk_queue *queue, size_t most, const dk_graph *graph,
                             dk_get get, const dk_get_options *options, dk_error *err)
{
    dk_context *dk = graph->context;
    struct resumption run = {.count = queue->npaused < most ? queue->npaused : most};
    run.tasks = memory_alloc(dk->memory, run.count * sizeof(*run.tasks));
    run.results = memory_alloc(dk->memory, run.count * sizeof(*run.results));
    dk_status status = run.tasks && run.results && dk_graph_new(dk, &run.graph) == DK_OK
                           ? add_resuming_tasks(queue, graph, &run, err)
                           : error_nomem(err);
    if (status == DK_OK)
        status = get(dk, run.graph, run.tasks, run.count, options, run.results, err);
    if (status == DK_OK)
        status = take_resumed_chunks(queue, &run, err);
    dk_graph_free(run.graph);
    memory_free(dk->memory, run.tasks, run.count * sizeof(*run.tasks));
    memory_free(dk->memory, run.results, run.count * sizeof(*run.results));
    return with_origin(graph, status, err);
}
