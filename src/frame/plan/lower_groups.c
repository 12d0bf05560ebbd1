/* The tasks of an aggregation after its pass: a tree that combines partials, and tasks that finish
 * a share of the groups each. */
#include <stdio.h>

#include "frame/exec/group_tasks.h"
#include "frame/plan/shuffle_graph.h"
#include "graph/graph.h"

/* Partials are merged this many at a time. */
#define SPLIT_EVERY 16
/* A task for each shard costs Dask more than sending all partials to so few tasks. */
#define UNSLICED_MAX 4
/* Results are taken out of a pass's list unless they come from a combination. */
#define NOT_IN_A_LIST (-1)

/* The partials of a sink, on their way to its result. */
struct merging {
    struct emission *emission;
    struct pass *pass;
    dk_value program;
    size_t sink;
    struct vector *partials; /* dk_task_id */
    int32_t in_list;
    struct vector *args;
};

static dk_status push_sink_and(const struct merging *merging, int64_t number)
{
    DK_TRY(emission_push(merging->args, dk_value_ref(merging->program)));
    DK_TRY(emission_push(merging->args, dk_value_int((int64_t)merging->sink)));
    return emission_push(merging->args, dk_value_int(number));
}

static dk_status push_sink(const struct merging *merging)
{
    return push_sink_and(merging, merging->in_list);
}

static dk_status push_tasks(const struct merging *merging, const dk_task_id *tasks, size_t count)
{
    for (size_t i = 0; i < count; i++)
        DK_TRY(emission_push(merging->args, dk_value_task(tasks[i])));
    return DK_OK;
}

static const char *label_of_step(const struct merging *merging, const char *step, int level)
{
    const struct sink *sink = program_sink(merging->pass->program, merging->sink);
    char part[48];
    snprintf(part, sizeof(part), "%s-%s", label_of_aggregation(sink->grouped), step);
    return emission_label(merging->emission, merging->pass, part, merging->sink, level);
}

static bool collects_rows(const struct program *program)
{
    for (size_t i = 0; i < program->sinks.count; i++)
        if (!program_sink(program, i)->grouped)
            return true;
    return false;
}

/* On a cluster, the task that merges partials would also fetch the rows that their passes have
 * collected. */
static dk_status take_partials(struct merging *merging)
{
    dk_task_id *tasks = merging->partials->data;
    if (!merging->emission->lowering->target.is_cluster || merging->partials->count == 1 ||
        !collects_rows(merging->pass->program))
        return DK_OK;
    const char *label = label_of_step(merging, "partial", 0);
    if (!label)
        return DK_ENOMEM;
    for (size_t i = 0; i < merging->partials->count; i++) {
        DK_TRY(emission_push(merging->args, dk_value_int(merging->in_list)));
        DK_TRY(push_tasks(merging, &tasks[i], 1));
        DK_TRY(emission_add(merging->emission, dk_key_at(label, (int64_t)i), "frame.item",
                            merging->args, &tasks[i]));
    }
    merging->in_list = NOT_IN_A_LIST;
    return DK_OK;
}

/* Replaces the partials by no more than SPLIT_EVERY, level by level. */
static dk_status add_combines(struct merging *merging)
{
    struct vector *partials = merging->partials;
    dk_task_id *tasks = partials->data;
    DK_TRY(take_partials(merging));
    for (int level = 1; partials->count > SPLIT_EVERY; level++) {
        const char *label = label_of_step(merging, "combine", level);
        if (!label)
            return DK_ENOMEM;
        size_t made = 0;
        for (size_t start = 0; start < partials->count; start += SPLIT_EVERY, made++) {
            size_t left = partials->count - start;
            DK_TRY(push_sink(merging));
            DK_TRY(push_tasks(merging, tasks + start, left < SPLIT_EVERY ? left : SPLIT_EVERY));
            DK_TRY(emission_add(merging->emission, dk_key_at(label, (int64_t)made), "frame.combine",
                                merging->args, &tasks[made]));
        }
        partials->count = made;
        merging->in_list = NOT_IN_A_LIST;
    }
    return DK_OK;
}

/* Adds `count` tasks that finish a share of the groups each. */
static dk_status add_finishes(const struct merging *merging, int32_t count, dk_task_id *out)
{
    const char *label = label_of_step(merging, "finish", 0);
    if (!label)
        return DK_ENOMEM;
    for (int32_t i = 0; i < count; i++) {
        DK_TRY(push_sink(merging));
        DK_TRY(emission_push(merging->args, dk_value_int(i)));
        DK_TRY(emission_push(merging->args, dk_value_int(count)));
        DK_TRY(push_tasks(merging, merging->partials->data, merging->partials->count));
        DK_TRY(emission_add(merging->emission, count > 1 ? dk_key_at(label, i) : dk_key_text(label),
                            "frame.finish", merging->args, &out[i]));
    }
    return DK_OK;
}

/* On a cluster the partials are shuffled, so that each task gets only its own groups. */
static dk_status add_shuffle(const struct merging *merging, int32_t nbuckets, dk_task_id *out)
{
    dk_task_id *maps = merging->partials->data;
    const char *map = label_of_step(merging, "map", 0);
    const char *finish = label_of_step(merging, "finish", 0);
    struct shuffle_graph shuffle = {
        .emission = merging->emission,
        .name = "hash-aggregate",
        .label = emission_label(merging->emission, merging->pass, "0", merging->sink, 0),
        .maps = maps,
        .nmaps = (int32_t)merging->partials->count,
        .nbuckets = nbuckets};
    if (!map || !finish || !shuffle.label)
        return DK_ENOMEM;
    for (int32_t i = 0; i < shuffle.nmaps; i++) {
        DK_TRY(push_sink_and(merging, nbuckets));
        DK_TRY(emission_push(merging->args, dk_value_int(i)));
        DK_TRY(push_tasks(merging, &maps[i], 1));
        DK_TRY(emission_add(merging->emission, dk_key_at(map, i), "frame.shard_groups",
                            merging->args, &maps[i]));
    }
    DK_TRY(shuffle_graph_begin(&shuffle));
    for (int32_t i = 0; i < nbuckets; i++) {
        DK_TRY(push_sink_and(merging, i));
        DK_TRY(shuffle_graph_push(&shuffle, i, merging->args));
        DK_TRY(emission_add(merging->emission, dk_key_at(finish, i), "frame.finish_bucket",
                            merging->args, &out[i]));
    }
    return DK_OK;
}

static dk_status add_unordered(struct merging *merging, int32_t npartitions, dk_task_id *out)
{
    struct lowering *lowering = merging->emission->lowering;
    dk_task_id *tasks = arena_alloc(&lowering->arena, (size_t)npartitions * sizeof(*tasks));
    if (!tasks)
        return DK_ENOMEM;
    bool is_spread = lowering->target.is_cluster && npartitions > 1;
    /* Unsliced, each task would also get the partials of all other sinks. */
    bool is_sliced = npartitions > UNSLICED_MAX || merging->pass->program->sinks.count > 1;
    if (is_spread && (is_sliced || shuffles_have_barriers(lowering))) {
        DK_TRY(add_shuffle(merging, npartitions, tasks));
    } else {
        if (!is_spread)
            DK_TRY(add_combines(merging));
        DK_TRY(add_finishes(merging, npartitions, tasks));
    }
    merging->pass->partitions[merging->sink] = tasks;
    *out = tasks[0];
    return DK_OK;
}

/* On a cluster one task finishes all sorted groups, which are few (optimize/partitioning.c). */
dk_status emission_groups(struct emission *emission, struct pass *pass, dk_value program,
                          size_t sink, struct vector *partials, struct vector *args,
                          dk_task_id *out)
{
    struct merging merging = {emission, pass, program, sink, partials, (int32_t)sink, args};
    const struct rowset *grouped = program_sink(pass->program, sink)->grouped;
    dk_task_id shares[GROUP_PARTS];
    int32_t nshares = target_nthreads(&emission->lowering->target);
    nshares = nshares < GROUP_SHARES_MIN ? GROUP_SHARES_MIN
              : nshares < GROUP_PARTS    ? nshares
                                         : GROUP_PARTS;
    if (grouped->aggregation.is_unordered)
        return add_unordered(&merging, grouped->npartitions, out);
    DK_TRY(add_combines(&merging));
    if (!grouped->column || pass->tasks.count == 1 || emission->lowering->target.is_cluster)
        return add_finishes(&merging, 1, out);
    DK_TRY(add_finishes(&merging, nshares, shares));
    DK_TRY(push_tasks(&merging, shares, (size_t)nshares));
    const char *label = label_of_step(&merging, "unite", 0);
    return label ? emission_add(emission, dk_key_text(label), "frame.unite", args, out) : DK_ENOMEM;
}
