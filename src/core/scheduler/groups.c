#include "core/scheduler/groups.h"

#include <math.h>
#include <string.h>

#include "base/error.h"
#include "core/scheduler/tasks.h"

#define NAME_NBYTES 256

/* Layers with at most this many inputs count as roots: groups, and tasks of them. */
#define ROOTISH_GROUPS 5
#define ROOTISH_TASKS  5
/* A task with more inputs is a reducer, even if its whole layer shares them. */
#define BROADCASTS_MAX       32
#define SIBLING_DISTANCE_MAX 8

static struct sched_prefix **prefix_at(struct sched *sched, uint32_t number)
{
    return &((struct sched_prefix **)sched->prefixes.data)[number];
}

static bool make_room(struct vector *vector, uint32_t number)
{
    while (vector->count <= number)
        if (!vector_push(vector))
            return false;
    return true;
}

/* Prefixes stay after their tasks: what was learnt about them is of use later. */
static struct sched_prefix *get_prefix(struct sched *sched, const char *name)
{
    uint32_t number;
    bool is_new;
    if (keys_add(&sched->prefix_names, wire_bytes_of(name), &number, &is_new) != DK_OK)
        return NULL;
    if (!is_new)
        return *prefix_at(sched, number);
    struct sched_prefix *prefix = memory_calloc(sched->memory, sizeof(*prefix));
    if (!prefix || !make_room(&sched->prefixes, number)) {
        memory_free(sched->memory, prefix, sizeof(*prefix));
        keys_remove(&sched->prefix_names, number);
        return NULL;
    }
    prefix->number = number;
    prefix->duration_s = -1;
    prefix->busy = &sched->busy_prefixes;
    list_append(prefix->busy, &prefix->link);
    *prefix_at(sched, number) = prefix;
    sched->nidle_prefixes++;
    return prefix;
}

static struct sched_group *make_group(struct sched *sched, uint32_t number, struct wire_bytes key)
{
    char prefix[NAME_NBYTES];
    struct sched_group *group = memory_calloc(sched->memory, sizeof(*group));
    if (!group)
        return NULL;
    key_prefix(key, prefix, sizeof(prefix));
    group->number = number;
    group->prefix = get_prefix(sched, prefix);
    vector_init(&group->dependencies, sched->memory, sizeof(struct sched_group *));
    if (!group->prefix || !make_room(&sched->groups, number)) {
        memory_free(sched->memory, group, sizeof(*group));
        return NULL;
    }
    ((struct sched_group **)sched->groups.data)[number] = group;
    sched->nidle_prefixes -= !group->prefix->ngroups++;
    return group;
}

struct sched_group *sched_group_get(struct sched *sched, struct wire_bytes key)
{
    char name[NAME_NBYTES];
    uint32_t number;
    bool is_new;
    key_group(key, name, sizeof(name));
    if (keys_add(&sched->group_names, wire_bytes_of(name), &number, &is_new) != DK_OK)
        return NULL;
    if (!is_new)
        return ((struct sched_group **)sched->groups.data)[number];
    struct sched_group *group = make_group(sched, number, key);
    if (!group)
        keys_remove(&sched->group_names, number);
    return group;
}

static void free_prefix(struct sched *sched, struct sched_prefix *prefix)
{
    *prefix_at(sched, prefix->number) = NULL;
    keys_remove(&sched->prefix_names, prefix->number);
    list_remove(&prefix->link);
    wire_box_unref(prefix->type);
    wire_box_unref(prefix->type_name);
    memory_free(sched->memory, prefix, sizeof(*prefix));
}

/* Those go that had something to do the longest ago. Some at once, so that those which stay are
 * passed rarely. */
static void forget_prefixes(struct sched *sched)
{
    struct list *at = sched->busy_prefixes.prev;
    while (at != &sched->busy_prefixes && sched->nidle_prefixes > SCHED_NPREFIXES_KEPT) {
        struct sched_prefix *prefix = LIST_ENTRY(at, struct sched_prefix, link);
        at = at->prev;
        if (prefix->ngroups)
            continue;
        free_prefix(sched, prefix);
        sched->nidle_prefixes--;
    }
}

static void free_group(struct sched *sched, struct sched_group *group)
{
    sched->nidle_prefixes += !--group->prefix->ngroups;
    ((struct sched_group **)sched->groups.data)[group->number] = NULL;
    keys_remove(&sched->group_names, group->number);
    vector_deinit(&group->dependencies);
    memory_free(sched->memory, group, sizeof(*group));
}

void sched_group_release(struct sched *sched, struct sched_group *group)
{
    if (group->size || group->ndependents)
        return;
    struct sched_group **from = group->dependencies.data;
    size_t count = group->dependencies.count;
    for (size_t i = 0; i < count; i++)
        if (from[i] != group && --from[i]->ndependents == 0)
            sched_group_release(sched, from[i]);
    free_group(sched, group);
    if (sched->nidle_prefixes > 2 * SCHED_NPREFIXES_KEPT)
        forget_prefixes(sched);
}

void sched_groups_deinit(struct sched *sched)
{
    for (size_t i = 0; i < sched->groups.count; i++)
        if (((struct sched_group **)sched->groups.data)[i])
            free_group(sched, ((struct sched_group **)sched->groups.data)[i]);
    while (!list_is_empty(&sched->busy_prefixes))
        free_prefix(sched, LIST_ENTRY(sched->busy_prefixes.next, struct sched_prefix, link));
}

dk_status sched_group_depend(struct sched_group *group, struct sched_group *from)
{
    struct sched_group **known = group->dependencies.data;
    for (size_t i = 0; i < group->dependencies.count; i++)
        if (known[i] == from)
            return DK_OK;
    DK_TRY(vector_append(&group->dependencies, &from, 1));
    if (from != group)
        from->ndependents++;
    return DK_OK;
}

/* ---- durations ---- */

double sched_prefix_duration(const struct sched *sched, const struct sched_prefix *prefix)
{
    if (prefix->duration_s >= 0)
        return prefix->duration_s;
    return prefix->max_exec_s > 0 ? 2 * prefix->max_exec_s : sched->options.unknown_duration_s;
}

/* Keeps the total right, which has `nprocessing` times the duration in it. */
static void change_duration(struct sched *sched, struct sched_prefix *prefix, double duration_s,
                            double max_exec_s)
{
    double before = sched_prefix_duration(sched, prefix);
    prefix->duration_s = duration_s;
    prefix->max_exec_s = max_exec_s;
    double after = sched_prefix_duration(sched, prefix);
    sched->total_work_s += prefix->nprocessing * (after - before);
}

void sched_prefix_learn(struct sched *sched, struct sched_prefix *prefix, double duration_s)
{
    if (prefix->duration_s >= 0)
        duration_s = 0.5 * duration_s + 0.5 * prefix->duration_s;
    change_duration(sched, prefix, duration_s, prefix->max_exec_s);
}

void sched_prefix_spend(struct sched_prefix *prefix, double compute_s, double transfer_s)
{
    prefix->compute_s += compute_s > 0 ? compute_s : 0;
    prefix->transfer_s += transfer_s > 0 ? transfer_s : 0;
}

void sched_prefix_learn_running(struct sched *sched, struct sched_prefix *prefix, double duration_s)
{
    double average_s = duration_s > 2 * prefix->duration_s ? -1 : prefix->duration_s;
    if (duration_s > prefix->max_exec_s || average_s != prefix->duration_s)
        change_duration(sched, prefix, average_s, fmax(duration_s, prefix->max_exec_s));
}

/* Whether another task of `group` needs the same input. Layers may take turns in its list. */
static bool has_sibling(const struct sched *sched, const struct sched_edge *edge,
                        const struct sched_group *group)
{
    const struct sched_edge *before = edge->previous, *after = edge->next;
    for (int i = 0; i < SIBLING_DISTANCE_MAX; i++) {
        if ((before && sched_dependent(sched, before)->group == group) ||
            (after && sched_dependent(sched, after)->group == group))
            return true;
        before = before ? before->previous : NULL;
        after = after ? after->next : NULL;
    }
    return false;
}

bool sched_needs_only_broadcasts(const struct sched *sched, const struct sched_task *task)
{
    uint64_t size = task->group->size;
    if (size < 2 || !task->ndependencies || task->ndependencies > BROADCASTS_MAX)
        return false;
    for (struct sched_edge *e = sched_first_dependency(task); e; e = sched_next_dependency(task, e))
        if (e->from->ndependents < size || !has_sibling(sched, e, task->group))
            return false;
    return true;
}

bool sched_is_rootish(const struct sched *sched, const struct sched_task *task)
{
    const struct sched_group *group = task->group;
    const struct sched_needs *needs = task->needs;
    if (needs && (needs->workers.count || needs->resources.count || needs->home != SCHED_NOBODY))
        return false;
    if (task->never_queues)
        return false;
    if (sched->nable[task->language] < sched->nworkers)
        return false; /* the queue is for workers that are all alike */
    if (group->size <= 2 * sched->total_nthreads)
        return false;
    if (sched_needs_only_broadcasts(sched, task))
        return true;
    if (group->dependencies.count >= ROOTISH_GROUPS)
        return false;
    uint64_t ninputs = 0;
    for (size_t i = 0; i < group->dependencies.count; i++)
        ninputs += ((struct sched_group **)group->dependencies.data)[i]->size;
    return ninputs < ROOTISH_TASKS;
}
