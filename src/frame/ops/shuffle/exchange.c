/* The tasks of an exchange, as they are added to a graph. */
#include "frame/ops/shuffle/exchange.h"

#include <math.h>
#include <string.h>

#include "frame/ops/index/number.h"
#include "frame/ops/shuffle/reread.h"
#include "frame/optimize/statistics.h"
#include "frame/plan/shuffle_graph.h"
#include "graph/value.h"

struct order_text order_text_of(const struct ordering *ordering)
{
    struct order_text order = {{ordering->missing_first ? 'f' : 'l'}};
    for (int32_t i = 0; i < ordering->nkeys; i++)
        order.text[i + 1] = ordering->descends[i] ? '-' : '+';
    return order;
}

dk_status exchange_push_order(struct regroup_job *job, const char *order)
{
    dk_value text = dk_value_null();
    DK_TRY(value_text(job->emission->lowering->memory, order, strlen(order), &text));
    return regroup_push(job, text);
}

/* The task that chooses the bounds holds a sampled row and its position twice, and sorts and weighs
 * it. */
int64_t exchange_count_samples(const struct regroup_job *job, int32_t nkeys, int32_t npartitions)
{
    struct plan_target *target = &job->emission->lowering->target;
    double width = 6 * sizeof(int64_t);
    for (int32_t i = 0; i < nkeys; i++)
        width += 2 * estimate_width(job->regroup->inputs[0]->columns[i]);
    if (FACTS_SAMPLE * width * npartitions <= TARGET_SMALL_NBYTES ||
        !target_shape(target)->worker_nbytes)
        return FACTS_SAMPLE;
    double count = BUILD_WORKER_PART * target_worker_nbytes(target) / (width * npartitions);
    return (int64_t)fmax(FACTS_SAMPLE_MIN, fmin(count, FACTS_SAMPLE));
}

/* Of a partition among those of all inputs. */
static int32_t position_of(const struct regroup_job *job, int32_t input, int32_t partition)
{
    for (int32_t i = 0; i < input; i++)
        partition += job->inputs[i].ntasks;
    return partition;
}

dk_status exchange_add_facts(struct regroup_job *job, const char *order, int64_t nsamples,
                             int32_t input, int32_t partition, dk_task_id *out)
{
    int32_t number = position_of(job, input, partition);
    DK_TRY(exchange_push_order(job, order));
    DK_TRY(regroup_push(job, dk_value_int(number)));
    DK_TRY(regroup_push(job, dk_value_task(job->inputs[input].tasks[partition])));
    if (nsamples != FACTS_SAMPLE)
        DK_TRY(regroup_push(job, dk_value_int(nsamples)));
    return add_partition_step(job, PARTITION_FACTS, (struct step_input){input, partition, false},
                              number, out);
}

dk_status exchange_learn(struct regroup_job *job, const char *order, dk_task_id **facts,
                         int32_t *count)
{
    int32_t room = position_of(job, job->regroup->ninputs, 0);
    int64_t nsamples = exchange_count_samples(job, (int32_t)strlen(order) - 1, room);
    *count = 0;
    *facts = arena_alloc(&job->emission->lowering->arena, (size_t)room * sizeof(dk_task_id));
    if (!*facts)
        return DK_ENOMEM;
    for (int32_t input = 0; input < job->regroup->ninputs; input++)
        for (int32_t i = 0; i < job->inputs[input].ntasks; i++)
            DK_TRY(exchange_add_facts(job, order, nsamples, input, i, &(*facts)[(*count)++]));
    return DK_OK;
}

dk_status exchange_choose(struct regroup_job *job, const char *order, dk_value nparts,
                          bool distinct, dk_task_id *out)
{
    int32_t count = 0;
    dk_task_id *facts = NULL;
    DK_TRY(exchange_learn(job, order, &facts, &count));
    DK_TRY(exchange_push_order(job, order));
    DK_TRY(regroup_push(job, nparts));
    DK_TRY(regroup_push(job, dk_value_bool(distinct)));
    for (int32_t i = 0; i < count; i++)
        DK_TRY(regroup_push(job, dk_value_task(facts[i])));
    return regroup_add(job, "bounds", 0, "frame.bounds", out);
}

/* Tells the tasks of an input from those of the others. */
static int64_t number_of(int32_t input, int64_t i)
{
    return (int64_t)input << 32 | i;
}

/* ---- shares on their way ---- */

/* Each partition has a share for each part: a thousand partitions would have a million. So beyond
 * `SHARES_MAX` of them rows move in two steps, for another copy of all: wide shares, of some parts
 * each, are put together for some partitions and split again. That makes some n * sqrt(n). */
#define SHARES_MAX (256 * 256)

struct moving {
    struct regroup_job *job;
    int32_t input;
    int32_t width;
    const struct exchange_end *end;
};

int32_t exchange_width(const struct regroup_job *job, int32_t input)
{
    int32_t nparts = job->rows->npartitions;
    if (job->emission->lowering->target.is_cluster)
        return WIDTH_OF_SHARDS;
    return (int64_t)job->inputs[input].ntasks * nparts > SHARES_MAX ? ceiling_root(nparts) : 1;
}

/* Adds the task of a part, which is share `share` of all these splits. */
static dk_status add_end(const struct moving *moving, const dk_task_id *splits, int32_t count,
                         int32_t share, int32_t part, dk_task_id *out)
{
    struct regroup_job *job = moving->job;
    DK_TRY(moving->end->push(job, moving->end->self, part));
    DK_TRY(regroup_push(job, dk_value_int(share)));
    DK_TRY(regroup_push_tasks(job, splits, count));
    return regroup_add(job, moving->end->name, number_of(moving->input, part),
                       moving->end->function, out);
}

/* Adds the task that puts a wide share of some partitions together and splits it into parts. */
static dk_status add_resplit(const struct moving *moving, const dk_task_id *splits, int32_t count,
                             int32_t share, int64_t number, dk_task_id *out)
{
    struct regroup_job *job = moving->job;
    DK_TRY(regroup_push(job, dk_value_int(share)));
    DK_TRY(regroup_push(job, dk_value_int(moving->width)));
    DK_TRY(regroup_push_tasks(job, splits, count));
    return regroup_add(job, "resplit", number_of(moving->input, number), "frame.resplit", out);
}

/* Replaces `*count` tasks by one that lists their results. Each of their many users then has one
 * dependency. */
static dk_status bundle(const struct moving *moving, const char *name, int64_t number,
                        dk_task_id *tasks, int32_t *count)
{
    DK_TRY(regroup_push_tasks(moving->job, tasks, *count));
    *count = 1;
    return regroup_add(moving->job, name, number_of(moving->input, number), "frame.bundle", tasks);
}

/* The splits of some neighbouring partitions. */
struct split_group {
    dk_task_id *tasks;
    int32_t count;
};

static dk_status group_splits(const struct moving *moving, const dk_task_id *splits,
                              int32_t nsplits, int32_t height, struct split_group *out)
{
    struct arena *arena = &moving->job->emission->lowering->arena;
    dk_task_id *tasks = arena_alloc(arena, (size_t)nsplits * sizeof(*tasks));
    if (!tasks)
        return DK_ENOMEM;
    memcpy(tasks, splits, (size_t)nsplits * sizeof(*tasks));
    for (int32_t first = 0; first < nsplits; first += height, out++) {
        *out = (struct split_group){tasks + first,
                                    nsplits - first < height ? nsplits - first : height};
        DK_TRY(bundle(moving, "splits", first, out->tasks, &out->count));
    }
    return DK_OK;
}

static dk_status move_in_two_steps(const struct moving *moving, const dk_task_id *splits,
                                   int32_t nsplits, dk_task_id *out)
{
    int32_t height = ceiling_root(nsplits), ngroups = (nsplits + height - 1) / height;
    int32_t nparts = moving->job->rows->npartitions;
    struct arena *arena = &moving->job->emission->lowering->arena;
    struct split_group *groups = arena_alloc(arena, (size_t)ngroups * sizeof(*groups));
    dk_task_id *resplits = arena_alloc(arena, (size_t)ngroups * sizeof(*resplits));
    if (!groups || !resplits)
        return DK_ENOMEM;
    DK_TRY(group_splits(moving, splits, nsplits, height, groups));
    for (int32_t first = 0; first < nparts; first += moving->width) {
        int32_t share = first / moving->width, count = ngroups;
        for (int32_t i = 0; i < ngroups; i++)
            DK_TRY(add_resplit(moving, groups[i].tasks, groups[i].count, share,
                               (int64_t)share * ngroups + i, &resplits[i]));
        DK_TRY(bundle(moving, "resplits", share, resplits, &count));
        for (int32_t i = 0; i < moving->width && first + i < nparts; i++)
            DK_TRY(add_end(moving, resplits, count, i, first + i, &out[first + i]));
    }
    return DK_OK;
}

static dk_status move_shards(const struct moving *moving, const dk_task_id *splits, int32_t nsplits,
                             dk_task_id *out)
{
    struct regroup_job *job = moving->job;
    const struct exchange_end *end = moving->end;
    struct shuffle_graph shuffle;
    DK_TRY(regroup_shuffle(job, moving->input, splits, nsplits, job->rows->npartitions, &shuffle));
    for (int32_t part = 0; part < job->rows->npartitions; part++) {
        DK_TRY(end->push(job, end->self, part));
        DK_TRY(regroup_push(job, dk_value_int(part)));
        DK_TRY(shuffle_graph_push(&shuffle, part, &job->args));
        DK_TRY(
            regroup_add(job, end->name, number_of(moving->input, part), end->function, &out[part]));
    }
    return DK_OK;
}

dk_status exchange_move(struct regroup_job *job, int32_t input, const dk_task_id *splits,
                        int32_t width, const struct exchange_end *end, dk_task_id *out)
{
    int32_t nsplits = job->inputs[input].ntasks;
    struct moving moving = {.job = job, .input = input, .width = width, .end = end};
    if (width == WIDTH_OF_SHARDS)
        return move_shards(&moving, splits, nsplits, out);
    if (width > 1)
        return move_in_two_steps(&moving, splits, nsplits, out);
    for (int32_t part = 0; part < job->rows->npartitions; part++)
        DK_TRY(add_end(&moving, splits, nsplits, part, part, &out[part]));
    return DK_OK;
}

/* ---- sorting ---- */

struct sorting {
    const char *order;
    enum sorted_labels labels;
    const char *gather; /* the function that makes a part */
};

static dk_status push_sorting(struct regroup_job *job, const void *self, int32_t part)
{
    const struct sorting *sorting = self;
    (void)part;
    DK_TRY(exchange_push_order(job, sorting->order));
    return regroup_push(job, dk_value_int(sorting->labels));
}

static dk_status add_split(struct regroup_job *job, int32_t input, const struct sorting *sorting,
                           dk_value bounds, int32_t width, int32_t partition, dk_task_id *out)
{
    int32_t number = position_of(job, input, partition);
    const struct step_input taken = {input, partition, job->inputs[input].is_read_once};
    DK_TRY(push_sorting(job, sorting, partition));
    DK_TRY(regroup_push(job, dk_value_int(number)));
    DK_TRY(regroup_push(job, dk_value_int(job->rows->npartitions)));
    DK_TRY(regroup_push(job, dk_value_int(width)));
    DK_TRY(regroup_push(job, dk_value_ref(bounds)));
    DK_TRY(regroup_push(job, dk_value_task(job->inputs[input].tasks[partition])));
    if (width == WIDTH_OF_SHARDS)
        DK_TRY(regroup_push(job, dk_value_int(number - partition)));
    return add_partition_step(job, PARTITION_SPLIT, taken, number_of(input, partition), out);
}

static dk_status add_exchange(struct regroup_job *job, int32_t input, const struct sorting *sorting,
                              dk_value bounds, dk_task_id *out)
{
    int32_t nsplits = job->inputs[input].ntasks, width = exchange_width(job, input);
    dk_task_id *splits =
        arena_alloc(&job->emission->lowering->arena, (size_t)nsplits * sizeof(dk_task_id));
    if (!splits)
        return DK_ENOMEM;
    for (int32_t i = 0; i < nsplits; i++)
        DK_TRY(add_split(job, input, sorting, bounds, width, i, &splits[i]));
    const struct exchange_end end = {"gather", sorting->gather, push_sorting, sorting};
    return exchange_move(job, input, splits, width, &end, out);
}

dk_status exchange_emit(struct regroup_job *job, int32_t input, const char *order,
                        enum sorted_labels labels, dk_value bounds, dk_task_id *out)
{
    const struct sorting sorting = {order, labels, "frame.gather"};
    dk_status status = add_exchange(job, input, &sorting, bounds, out);
    dk_value_unref(bounds);
    return status;
}

/* Shards record the rows before them, which saves two tasks for each partition. */
dk_status exchange_emit_numbered(struct regroup_job *job, const char *order, dk_value bounds)
{
    bool counts_shards = !job->rows->numbered && exchange_width(job, 0) == WIDTH_OF_SHARDS;
    const struct sorting sorting = {order, SORTED_NUMBERED,
                                    counts_shards ? "frame.gather_numbered" : "frame.gather"};
    dk_status status = add_exchange(job, 0, &sorting, bounds, job->out);
    dk_value_unref(bounds);
    return status == DK_OK && !counts_shards ? number_partitions(job, job->out) : status;
}

dk_status exchange_move_sorted(struct regroup_job *job, int32_t input, const dk_task_id *splits,
                               const char *order, enum sorted_labels labels, dk_task_id *out)
{
    const struct sorting sorting = {order, labels, "frame.gather"};
    const struct exchange_end end = {"gather", sorting.gather, push_sorting, &sorting};
    return exchange_move(job, input, splits, exchange_width(job, input), &end, out);
}

dk_status exchange_sort(struct regroup_job *job, const char *order, enum sorted_labels labels,
                        int32_t partition, dk_task_id *out)
{
    DK_TRY(exchange_push_order(job, order));
    DK_TRY(regroup_push(job, dk_value_int(labels)));
    DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[partition])));
    return regroup_add(job, "sort", partition, "frame.sort", out);
}
