#include "frame/plan/shuffle_graph.h"

#include <stdio.h>

#include "frame/ops/shuffle/shard_store.h"

/* With more slices than this, shards move in two steps. */
#define SLICES_MAX (64 * 64)

/* So many directories of stored outputs are merged at a time. */
#define MERGE_EVERY 32

/* An output is cut as soon as it is there. Else it would spill, and be read for each slice. */
#define SLICE_PRIORITY (1 << 30)

enum { NAME_SLICE, NAME_WIDE_SLICE, NAME_MERGE };

bool shuffles_have_barriers(struct lowering *lowering)
{
    return target_has_directory(&lowering->target, 0);
}

int32_t ceiling_root(int32_t count)
{
    int32_t root = 1;
    while ((int64_t)root * root < count)
        root++;
    return root;
}

static const char *name_of(const struct shuffle_graph *shuffle, const char *part)
{
    char name[256];
    snprintf(name, sizeof(name), "%.60s-%s-%.160s", shuffle->name, part, shuffle->label);
    return arena_strdup(&shuffle->emission->lowering->arena, name);
}

static dk_status add_over(const struct shuffle_graph *shuffle, dk_key key, const char *function,
                          const dk_task_id *tasks, int32_t count, dk_task_id *out)
{
    struct vector args;
    dk_status status = key.name ? DK_OK : DK_ENOMEM;
    vector_init(&args, shuffle->emission->lowering->memory, sizeof(dk_value));
    for (int32_t i = 0; i < count && status == DK_OK; i++)
        status = emission_push(&args, dk_value_task(tasks[i]));
    if (status == DK_OK)
        status = emission_add(shuffle->emission, key, function, &args, out);
    emission_drop(&args);
    return status;
}

/* Users' functions may give other rows when they run again, also those behind persisted rows. */
static bool may_differ(const struct lowering *lowering)
{
    for (size_t i = 0; i < lowering->passes.count; i++) {
        const struct rowset *source = lowering_pass(lowering, (int32_t)i)->source;
        if ((source->kind == ROWS_MAP && !source->call->function->is_deterministic) ||
            (source->source && !source_is_read(source->source)))
            return true;
    }
    return false;
}

static dk_status begin_slices(struct shuffle_graph *shuffle)
{
    struct arena *arena = &shuffle->emission->lowering->arena;
    size_t nbytes = (size_t)shuffle->nmaps * sizeof(dk_task_id);
    static const char *const parts[] = {"slice", "wide-slice", "merge"};
    for (int i = NAME_SLICE; i <= NAME_MERGE; i++) {
        shuffle->names[i] = name_of(shuffle, parts[i]);
        if (!shuffle->names[i])
            return DK_ENOMEM;
    }
    if ((int64_t)shuffle->nmaps * shuffle->nbuckets > SLICES_MAX && shuffle->nbuckets > 1) {
        shuffle->width = ceiling_root(shuffle->nbuckets);
        shuffle->height = ceiling_root(shuffle->nmaps);
    }
    shuffle->scratch = arena_alloc(arena, nbytes);
    shuffle->merged = arena_alloc(arena, nbytes);
    return shuffle->scratch && shuffle->merged ? DK_OK : DK_ENOMEM;
}

static int32_t least_of(int32_t a, int32_t b)
{
    return a < b ? a : b;
}

static dk_status add_stores(struct shuffle_graph *shuffle)
{
    int32_t count = shuffle->nmaps, nmerges = 0;
    const char *store = name_of(shuffle, "store"), *merge = name_of(shuffle, "directory");
    dk_task_id *tasks =
        arena_alloc(&shuffle->emission->lowering->arena, (size_t)count * sizeof(*tasks));
    if (!tasks)
        return DK_ENOMEM;
    for (int32_t i = 0; i < count; i++)
        DK_TRY(add_over(shuffle, dk_key_at(store, i), STORE_SHARDS_TASK, &shuffle->maps[i], 1,
                        &tasks[i]));
    for (; count > MERGE_EVERY; count = (count + MERGE_EVERY - 1) / MERGE_EVERY) {
        for (int32_t first = 0; first < count; first += MERGE_EVERY)
            DK_TRY(add_over(shuffle, dk_key_at(merge, nmerges++), MERGE_DIRECTORIES_TASK,
                            tasks + first, least_of(MERGE_EVERY, count - first),
                            &tasks[first / MERGE_EVERY]));
    }
    return add_over(shuffle, dk_key_text(name_of(shuffle, "barrier")), PUBLISH_DIRECTORY_TASK,
                    tasks, count, &shuffle->barrier);
}

dk_status shuffle_graph_begin(struct shuffle_graph *shuffle)
{
    struct lowering *lowering = shuffle->emission->lowering;
    shuffle->has_barrier =
        shuffle->needs_directory ||
        target_has_directory(&lowering->target, (int64_t)shuffle->nmaps * shuffle->nbuckets);
    if (!shuffle->has_barrier)
        return begin_slices(shuffle);
    if (!shuffles_have_barriers(lowering))
        return add_stores(shuffle);
    return add_over(shuffle, dk_key_text(name_of(shuffle, "barrier")),
                    may_differ(lowering) ? RESTARTING_BARRIER_TASK : BARRIER_TASK, shuffle->maps,
                    shuffle->nmaps, &shuffle->barrier);
}

/* Writes the slices [from, to) of `count` outputs to `scratch`. */
static dk_status add_slices(const struct shuffle_graph *shuffle, int name,
                            const dk_task_id *outputs, int32_t count, int32_t from, int32_t to)
{
    const dk_annotations first = {.priority = SLICE_PRIORITY};
    for (int32_t i = 0; i < count; i++) {
        dk_value args[] = {dk_value_int(from), dk_value_int(to), dk_value_task(outputs[i])};
        dk_key key = dk_key_at(shuffle->names[name], (int64_t)from * count + i);
        DK_TRY(dk_graph_add(shuffle->emission->graph, key, "frame.slice_shards", args, 3,
                            &shuffle->scratch[i], shuffle->emission->err));
        DK_TRY(dk_graph_annotate(shuffle->emission->graph, shuffle->scratch[i], &first));
    }
    return DK_OK;
}

static dk_status add_merges(const struct shuffle_graph *shuffle, int32_t from)
{
    int32_t nmaps = shuffle->nmaps, height = shuffle->height;
    DK_TRY(add_slices(shuffle, NAME_WIDE_SLICE, shuffle->maps, nmaps, from,
                      least_of(from + shuffle->width, shuffle->nbuckets)));
    for (int32_t first = 0; first < nmaps; first += height)
        DK_TRY(add_over(shuffle,
                        dk_key_at(shuffle->names[NAME_MERGE], (int64_t)from * nmaps + first),
                        "frame.merge_shards", shuffle->scratch + first,
                        least_of(height, nmaps - first), &shuffle->merged[first / height]));
    return DK_OK;
}

dk_status shuffle_graph_push(struct shuffle_graph *shuffle, int32_t bucket, struct vector *args)
{
    const dk_task_id *outputs = shuffle->maps;
    int32_t count = shuffle->nmaps;
    if (shuffle->has_barrier)
        return emission_push(args, dk_value_task(shuffle->barrier));
    if (shuffle->width) {
        if (bucket % shuffle->width == 0)
            DK_TRY(add_merges(shuffle, bucket));
        outputs = shuffle->merged;
        count = (count + shuffle->height - 1) / shuffle->height;
    }
    if (shuffle->nbuckets > 1) {
        DK_TRY(add_slices(shuffle, NAME_SLICE, outputs, count, bucket, bucket + 1));
        outputs = shuffle->scratch;
    }
    for (int32_t i = 0; i < count; i++)
        DK_TRY(emission_push(args, dk_value_task(outputs[i])));
    return DK_OK;
}
