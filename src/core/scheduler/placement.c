#include "core/scheduler/placement.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "core/scheduler/groups.h"
#include "core/scheduler/processing.h"
#include "core/scheduler/runs.h"
#include "core/scheduler/tasks.h"

/* From this many workers on, those without data are taken in turn instead of compared. */
#define MANY_WORKERS 20
/* Root tasks are co-assigned if results of this size meet within so many steps, through tasks with
 * so many inputs and dependents. A worker gets that many tasks more than the least busy one. */
#define COASSIGN_NBYTES 65536
#define COASSIGN_DEPTH  6
#define COASSIGN_FAN    4

/* ---- who may ---- */

bool sched_knows_language(const struct sched_worker *worker, uint8_t language)
{
    if (language == SCHED_PYTHON) /* a pickled graph of Dask's, which only Dask unpacks */
        return worker->has_dask;
    if (language == SCHED_DASKS)
        return worker->has_dask && !worker->has_native;
    return worker->has_native && (language == SCHED_NATIVE || worker->has_python);
}

static bool knows_language(const struct sched_task *task, const struct sched_worker *worker)
{
    return !task->run_spec || sched_knows_language(worker, task->language);
}

/* Alone, not with all of its host. */
static bool is_named(const struct sched_worker *worker, const char *name)
{
    char digits[24];
    struct wire_value alias = wire_box_value(worker->name);
    if (alias.kind == WIRE_INT) {
        snprintf(digits, sizeof(digits), "%lld", (long long)alias.as.integer);
        alias = wire_text(digits);
    }
    return strcmp(worker->address, name) == 0 || wire_text_is(&alias, name);
}

static bool is_called(const struct sched_worker *worker, const char *name)
{
    return is_named(worker, name) || strcmp(worker->host, name) == 0;
}

static bool is_chosen(const struct sched_task *task, const struct sched_worker *worker)
{
    if (!task->needs || !task->needs->workers.count)
        return true;
    char **names = task->needs->workers.data;
    for (size_t i = 0; i < task->needs->workers.count; i++)
        if (is_called(worker, names[i]))
            return true;
    return false;
}

static double supply_of(const struct sched_worker *worker, const char *name)
{
    const struct sched_resource *supply = worker->resources.data;
    for (size_t i = 0; i < worker->resources.count; i++)
        if (strcmp(supply[i].name, name) == 0)
            return supply[i].amount;
    return -INFINITY;
}

static bool has_resources(const struct sched_task *task, const struct sched_worker *worker)
{
    if (!task->needs)
        return true;
    const struct sched_resource *needed = task->needs->resources.data;
    for (size_t i = 0; i < task->needs->resources.count; i++)
        if (!(supply_of(worker, needed[i].name) >= needed[i].amount)) /* nobody has NaN */
            return false;
    return true;
}

bool sched_fits(const struct sched_task *task, const struct sched_worker *worker)
{
    bool is_loose = task->needs && task->needs->is_loose;
    if (task->needs && task->needs->home != SCHED_NOBODY && task->needs->home != worker->id)
        return false;
    return knows_language(task, worker) && (is_loose || is_chosen(task, worker)) &&
           has_resources(task, worker);
}

bool sched_could_run(const struct sched_task *task, const struct sched_worker *worker)
{
    return worker->status == SCHED_RUNNING && sched_fits(task, worker);
}

bool sched_may_run(const struct sched_task *task, const struct sched_worker *worker)
{
    return sched_could_run(task, worker) && is_chosen(task, worker);
}

static const struct sched_worker *find_named(const struct sched *sched, const char *name)
{
    for (uint32_t i = 0; i < sched->workers.count; i++) {
        const struct sched_worker *worker = sched_worker_at(sched, i);
        if (worker && is_named(worker, name))
            return worker;
    }
    return NULL;
}

bool sched_is_barred(const struct sched *sched, const struct sched_task *task)
{
    const struct sched_needs *needs = task->needs;
    if (!needs || !needs->workers.count || needs->is_loose)
        return false;
    for (size_t i = 0; i < needs->workers.count; i++) {
        const struct sched_worker *worker = find_named(sched, ((char **)needs->workers.data)[i]);
        if (!worker || knows_language(task, worker))
            return false;
    }
    return true;
}

/* ---- who is best ---- */

/* The best so far of those that were considered. */
struct contest {
    const struct sched *sched;
    const struct sched_task *task;
    uint64_t number;              /* workers with it hold `held_nbytes` of what the task needs */
    int64_t needed_nbytes;        /* all that it needs */
    struct sched_worker *holders; /* those who hold something, by next_holder */
    bool (*admits)(const struct sched_task *task, const struct sched_worker *worker);
    uint32_t avoided; /* this one is none of them; SCHED_NOBODY: all are considered */
    struct sched_worker *best;
    uint32_t nactors;
    double start_s;
};

static bool is_better(const struct contest *contest, const struct sched_worker *worker,
                      uint32_t nactors, double start_s)
{
    const struct sched_worker *best = contest->best;
    if (!best)
        return true;
    if (nactors != contest->nactors)
        return nactors < contest->nactors;
    if (start_s < contest->start_s || start_s > contest->start_s)
        return start_s < contest->start_s;
    return worker->nbytes != best->nbytes ? worker->nbytes < best->nbytes : worker->id < best->id;
}

/* In one pass, however many a task needs: who holds how much of it. */
static void find_holders(struct contest *contest)
{
    const struct sched_task *task = contest->task;
    for (struct sched_edge *e = sched_first_dependency(task); e;
         e = sched_next_dependency(task, e)) {
        int64_t nbytes = sched_task_nbytes(e->from);
        contest->needed_nbytes += nbytes;
        for (struct sched_replica *r = e->from->replicas; r; r = r->next_of_task) {
            struct sched_worker *worker = r->worker;
            if (worker->contest != contest->number) {
                worker->contest = contest->number;
                worker->held_nbytes = 0;
                worker->next_holder = contest->holders;
                contest->holders = worker;
            }
            worker->held_nbytes += nbytes;
        }
    }
}

static void consider(struct contest *contest, struct sched_worker *worker)
{
    const struct sched *sched = contest->sched;
    if (worker->id == contest->avoided || !contest->admits(contest->task, worker))
        return;
    int64_t held = worker->contest == contest->number ? worker->held_nbytes : 0;
    uint32_t nactors = contest->task->is_actor ? worker->nactors : 0;
    double start_s = sched_occupancy(sched, worker) / worker->nthreads +
                     (double)(contest->needed_nbytes - held) / sched->bandwidth;
    if (!is_better(contest, worker, nactors, start_s))
        return;
    contest->best = worker;
    contest->nactors = nactors;
    contest->start_s = start_s;
}

static void consider_all(struct contest *contest)
{
    for (size_t i = 0; i < contest->sched->workers.count; i++) {
        struct sched_worker *worker = sched_worker_at(contest->sched, (uint32_t)i);
        if (worker)
            consider(contest, worker);
    }
}

static struct sched_worker *
best_of(struct sched *sched, const struct sched_task *task, uint32_t avoided,
        bool (*admits)(const struct sched_task *task, const struct sched_worker *worker))
{
    struct contest contest = {.sched = sched,
                              .task = task,
                              .admits = admits,
                              .number = ++sched->ncontests,
                              .avoided = avoided};
    find_holders(&contest);
    if (!task->is_actor)
        for (struct sched_worker *worker = contest.holders; worker; worker = worker->next_holder)
            consider(&contest, worker);
    if (!contest.best || ((int64_t)contest.best->nprocessing >= contest.best->nthreads &&
                          sched_needs_only_broadcasts(sched, task)))
        consider_all(&contest);
    return contest.best;
}

/* One that may run it, beginning with the one whose turn it is. */
static struct sched_worker *in_turn(const struct sched *sched, const struct sched_task *task,
                                    uint32_t avoided, bool needs_nothing_to_do)
{
    bool has_idle = sched->idle.count > 0;
    const struct vector *pool = has_idle ? &sched->idle : &sched->workers;
    for (size_t i = 0; i < pool->count; i++) {
        size_t at = (sched->nassigned + i) % pool->count;
        struct sched_worker *worker = ((struct sched_worker **)pool->data)[at];
        if (worker && worker->id != avoided && sched_may_run(task, worker) &&
            !(needs_nothing_to_do && worker->nprocessing))
            return worker;
    }
    return NULL;
}

static struct sched_worker *place(struct sched *sched, const struct sched_task *task,
                                  uint32_t avoided)
{
    bool is_free = !sched_first_dependency(task) && !task->needs && !task->is_actor;
    struct sched_worker *worker = NULL;
    if (is_free)
        worker = in_turn(sched, task, avoided, sched->nworkers < MANY_WORKERS);
    if (!worker)
        worker = best_of(sched, task, avoided, sched_may_run);
    if (!worker && task->needs && task->needs->is_loose)
        worker = best_of(sched, task, avoided, sched_could_run);
    return worker;
}

/* Where it has just failed it may fail again, for a reason that is the worker's. */
struct sched_worker *sched_place(struct sched *sched, const struct sched_task *task)
{
    struct sched_worker *worker = place(sched, task, task->erred_on);
    if (worker || task->erred_on == SCHED_NOBODY)
        return worker;
    return place(sched, task, SCHED_NOBODY);
}

static struct sched_worker *another_with_slots(const struct sched *sched,
                                               const struct sched_task *task)
{
    for (uint32_t i = 0; i < sched->workers.count; i++) {
        struct sched_worker *worker = sched_worker_at(sched, i);
        if (worker && i != task->erred_on && sched_may_run(task, worker) &&
            sched_open_slots(sched, worker) > 0)
            return worker;
    }
    return NULL;
}

/* ---- co-assignment ---- */

/* An input that many tasks share is copied to all workers anyway. */
static const struct sched_task *first_own_input(const struct sched_task *task)
{
    struct sched_edge *e =
        task->ndependencies <= COASSIGN_FAN ? sched_first_dependency(task) : NULL;
    while (e && e->from->ndependents > COASSIGN_FAN)
        e = sched_next_dependency(task, e);
    return e ? e->from : NULL;
}

/* Where the result is, or will probably be; NULL: that is open. */
static struct sched_worker *expected_holder(const struct sched_task *task)
{
    for (int depth = 0; task && depth < COASSIGN_DEPTH; depth++) {
        if (task->replicas)
            return task->replicas->worker;
        if (!sched_task_is(task, SCHED_WAITING))
            return sched_task_worker(task);
        task = first_own_input(task);
    }
    return NULL;
}

static struct sched_worker *holder_of_other_input(const struct sched_task *user,
                                                  const struct sched_task *input)
{
    struct sched_worker *holder = NULL;
    for (struct sched_edge *e = sched_first_dependency(user); e && !holder;
         e = sched_next_dependency(user, e))
        if (e->from != input && e->from->ndependents <= COASSIGN_FAN)
            holder = expected_holder(e->from);
    return holder;
}

static bool is_large_and_own(const struct sched_task *task)
{
    return task->group->prefix->last_nbytes >= COASSIGN_NBYTES && task->ndependents <= COASSIGN_FAN;
}

/* The worker with the first result that a large descendant of `task` is combined with. */
static struct sched_worker *find_partner(const struct sched *sched, const struct sched_task *task)
{
    for (int depth = 0; task && depth < COASSIGN_DEPTH && is_large_and_own(task); depth++) {
        const struct sched_task *next = NULL;
        for (struct sched_edge *e = task->first_dependent; e; e = e->next) {
            const struct sched_task *user = sched_dependent(sched, e);
            if (!e->is_waiter || user->ndependencies > COASSIGN_FAN)
                continue;
            struct sched_worker *holder = holder_of_other_input(user, task);
            if (holder)
                return holder;
            next = next ? next : user;
        }
        task = next;
    }
    return NULL;
}

static struct sched_worker *coassign(const struct sched *sched, const struct sched_task *task,
                                     struct sched_worker *least_busy)
{
    struct sched_worker *partner = find_partner(sched, task);
    if (!partner || partner->id == task->erred_on || !sched_may_run(task, partner))
        return least_busy;
    int64_t excess = (int64_t)partner->nprocessing - partner->nlong_running - COASSIGN_FAN;
    int64_t least = (int64_t)least_busy->nprocessing - least_busy->nlong_running;
    return excess * least_busy->nthreads < least * partner->nthreads ? partner : least_busy;
}

struct sched_worker *sched_place_root(const struct sched *sched, const struct sched_task *task)
{
    struct sched_worker *worker = heap_first(&sched->open_slots);
    struct sched_worker *other =
        worker && worker->id == task->erred_on ? another_with_slots(sched, task) : NULL;
    if (other)
        return other;
    if (worker && (sched_open_slots(sched, worker) || sched_is_short(sched, task)))
        return coassign(sched, task, worker);
    return NULL;
}
