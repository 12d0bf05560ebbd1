#include "core/scheduler/shuffles.h"

#include "base/error.h"
#include "core/scheduler/messages.h"
#include "core/scheduler/placement.h"
#include "core/scheduler/queries.h"
#include "core/scheduler/tasks.h"
#include "core/scheduler/transitions.h"

dk_status sched_shuffle_new(struct sched *sched, struct sched_task *task,
                            const struct wire_value *plan)
{
    static const struct sched_wishes nothing = {0};
    if (!task->needs && !(task->needs = sched_needs_new(sched->memory, &nothing)))
        return DK_ENOMEM;
    struct sched_shuffle *shuffle = memory_calloc(sched->memory, sizeof(*shuffle));
    if (!shuffle)
        return DK_ENOMEM;
    shuffle->barrier = task;
    shuffle->plan = wire_box_new(sched->memory, plan);
    vector_init(&shuffle->homes, sched->memory, sizeof(uint32_t));
    vector_init(&shuffle->workers, sched->memory, sizeof(uint32_t));
    list_append(&sched->shuffles, &shuffle->link);
    task->needs->shuffle = shuffle;
    return shuffle->plan ? DK_OK : DK_ENOMEM;
}

void sched_shuffle_free(struct sched_shuffle *shuffle)
{
    if (!shuffle)
        return;
    struct memory *memory = shuffle->workers.memory;
    list_remove(&shuffle->link);
    wire_box_unref(shuffle->plan);
    vector_deinit(&shuffle->homes);
    vector_deinit(&shuffle->workers);
    memory_free(memory, shuffle, sizeof(*shuffle));
}

static struct sched_shuffle *shuffle_of(const struct sched_task *task)
{
    return task && task->needs ? task->needs->shuffle : NULL;
}

/* ---- who gets what ---- */

static const struct wire_value *outputs_of(const struct sched_shuffle *shuffle)
{
    return wire_find(&shuffle->plan->value, "outputs");
}

/* Plain values: numbers, and arrays of them. */
static bool is_same_part(const struct wire_value *a, const struct wire_value *b)
{
    if (a->kind != b->kind || a->count != b->count)
        return false;
    for (uint32_t i = 0; a->kind == WIRE_ARRAY && i < a->count; i++)
        if (!is_same_part(&a->as.items[i], &b->as.items[i]))
            return false;
    return a->kind == WIRE_ARRAY || a->as.integer == b->as.integer;
}

/* Where another run has that part; mostly it is at the same place. */
static uint32_t find_home(const struct sched_shuffle *other, const struct wire_value *part,
                          uint32_t place)
{
    const struct wire_value *outputs = outputs_of(other);
    const uint32_t *homes = other->homes.data;
    if (place < outputs->count && is_same_part(&outputs->as.items[place].as.items[0], part))
        return homes[place];
    for (uint32_t i = 0; i < outputs->count; i++)
        if (is_same_part(&outputs->as.items[i].as.items[0], part))
            return homes[i];
    return SCHED_NOBODY;
}

/* A join takes its parts from two shuffles: what belongs together has to lie together. */
static const struct sched_shuffle *find_partner(const struct sched *sched,
                                                const struct sched_task *barrier)
{
    for (struct sched_edge *e = barrier->first_dependent; e; e = e->next) {
        const struct sched_task *output = sched_dependent(sched, e);
        struct sched_edge *d = sched_first_dependency(output);
        for (; d; d = sched_next_dependency(output, d)) {
            const struct sched_shuffle *other = shuffle_of(d->from);
            if (d->from != barrier && other && other->run_id)
                return other;
        }
    }
    return NULL;
}

/* Those that may run the tasks, beginning with another one each time. */
static dk_status list_workers(const struct sched *sched, const struct sched_task *barrier,
                              bool even_paused, struct vector *out)
{
    uint32_t count = (uint32_t)sched->workers.count;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t id = (uint32_t)((i + (uint64_t)sched->nshuffles) % count);
        const struct sched_worker *worker = sched_worker_at(sched, id);
        if (worker &&
            (even_paused ? sched_fits(barrier, worker) : sched_could_run(barrier, worker)))
            DK_TRY(vector_append(out, &id, 1));
    }
    return DK_OK;
}

static bool takes_part(const struct sched_shuffle *shuffle, uint32_t worker)
{
    const uint32_t *workers = shuffle->workers.data;
    for (size_t i = 0; i < shuffle->workers.count; i++)
        if (workers[i] == worker)
            return true;
    return false;
}

static dk_status add_worker(struct sched_shuffle *shuffle, uint32_t worker)
{
    return takes_part(shuffle, worker) ? DK_OK : vector_append(&shuffle->workers, &worker, 1);
}

/* Outputs are [part, place], and places are numbers below "nplaces": neighbours lie together. */
static dk_status choose_homes(const struct sched *sched, struct sched_shuffle *shuffle,
                              const struct vector *workers)
{
    const struct sched_shuffle *partner = find_partner(sched, shuffle->barrier);
    const struct wire_value *outputs = outputs_of(shuffle);
    int64_t nplaces = 1, place = 0;
    (void)wire_read_int(wire_find(&shuffle->plan->value, "nplaces"), &nplaces);
    for (uint32_t i = 0; i < outputs->count; i++) {
        const struct wire_value *output = outputs->as.items[i].as.items;
        uint32_t home = partner ? find_home(partner, &output[0], i) : SCHED_NOBODY;
        (void)wire_read_int(&output[1], &place);
        if (home == SCHED_NOBODY) {
            size_t at = (size_t)((int64_t)workers->count * place / nplaces);
            home = ((const uint32_t *)workers->data)[at < workers->count ? at : 0];
        }
        DK_TRY(vector_append(&shuffle->homes, &home, 1));
        DK_TRY(add_worker(shuffle, home));
    }
    return DK_OK;
}

static bool is_plan(const struct wire_value *plan)
{
    const struct wire_value *outputs = wire_find(plan, "outputs");
    int64_t nplaces = 0;
    (void)wire_read_int(wire_find(plan, "nplaces"), &nplaces);
    for (uint32_t i = 0; outputs && outputs->kind == WIRE_ARRAY && i < outputs->count; i++)
        if (outputs->as.items[i].kind != WIRE_ARRAY || outputs->as.items[i].count != 2)
            return false;
    return outputs && outputs->kind == WIRE_ARRAY && nplaces > 0;
}

/* ---- runs ---- */

/* The tasks behind the barrier first run anywhere, only to learn where they belong: that must not
 * wait for a free slot. */
static void hurry_outputs(const struct sched *sched, const struct sched_task *barrier)
{
    for (struct sched_edge *e = barrier->first_dependent; e; e = e->next)
        sched_dependent(sched, e)->never_queues = true;
}

static dk_status begin_run(struct sched *sched, struct sched_shuffle *shuffle, dk_error *err)
{
    struct vector workers;
    vector_init(&workers, sched->memory, sizeof(uint32_t));
    shuffle->homes.count = shuffle->workers.count = 0;
    dk_status status = list_workers(sched, shuffle->barrier, false, &workers);
    if (status == DK_OK && !workers.count)
        status = list_workers(sched, shuffle->barrier, true, &workers);
    if (status == DK_OK && (!workers.count || !is_plan(&shuffle->plan->value)))
        status = error_set(err, DK_EKEY, "no worker is eligible for the shuffle");
    else if (status == DK_OK)
        status = choose_homes(sched, shuffle, &workers);
    if (status == DK_OK) {
        shuffle->run_id = ++sched->nshuffles;
        hurry_outputs(sched, shuffle->barrier);
    }
    vector_deinit(&workers);
    return status;
}

/* All workers that take part let go of what they have got. So the tasks that have sent it have to
 * run again before the barrier can, and a worker must not resume one that is cancelled. */
static void end_run(struct sched *sched, struct sched_shuffle *shuffle)
{
    const struct sched_task *barrier = shuffle->barrier;
    const uint32_t *workers = shuffle->workers.data;
    for (size_t i = 0; i < shuffle->workers.count; i++)
        if (sched_worker_at(sched, workers[i]))
            sched_tell_shuffle_failed(sched, workers[i], shuffle);
    sched_tell_barrier_failed(sched, shuffle);
    for (struct sched_edge *e = barrier->first_dependent; e; e = e->next)
        if (sched_dependent(sched, e)->needs)
            sched_dependent(sched, e)->needs->home = SCHED_NOBODY;
    for (struct sched_edge *e = sched_first_dependency(barrier); e;
         e = sched_next_dependency(barrier, e)) {
        if (!sched_task_is(e->from, SCHED_PROCESSING) && !sched_task_is(e->from, SCHED_MEMORY))
            continue;
        sched->has_stale_work = true;
        sched_recommend(sched, e->from, SCHED_RELEASED);
    }
    shuffle->run_id = 0;
}

/* A worker has given it back, or is lost. What was sent stays done, so the run has to go on; if
 * that worker took part, all runs again anyway. */
static bool is_placed_again(const struct sched_task *barrier, enum sched_state target)
{
    return target == SCHED_RELEASED && sched_task_is(barrier, SCHED_PROCESSING) &&
           !barrier->has_lost_dependencies && sched_task_is_needed(barrier);
}

void sched_shuffle_turns(struct sched *sched, struct sched_shuffle *shuffle,
                         enum sched_state target)
{
    bool is_end = target == SCHED_RELEASED || target == SCHED_ERRED || target == SCHED_FORGOTTEN ||
                  (target == SCHED_WAITING && !sched_task_is(shuffle->barrier, SCHED_RELEASED));
    if (shuffle->run_id && is_end && !is_placed_again(shuffle->barrier, target))
        end_run(sched, shuffle);
}

/* What failed stays as it is. The last to be recommended goes first. */
static void run_again(struct sched *sched, struct sched_shuffle *shuffle)
{
    struct sched_task *barrier = shuffle->barrier;
    if (shuffle->run_id)
        end_run(sched, shuffle);
    if (sched_task_is(barrier, SCHED_ERRED))
        return;
    sched->has_stale_work = true; /* the barrier's result may be on its way to a worker */
    for (struct sched_edge *e = barrier->first_dependent; e; e = e->next)
        if (!sched_task_is(sched_dependent(sched, e), SCHED_ERRED))
            sched_recommend(sched, sched_dependent(sched, e), SCHED_RELEASED);
    sched_recommend(sched, barrier, SCHED_RELEASED);
    for (struct sched_edge *e = sched_first_dependency(barrier); e;
         e = sched_next_dependency(barrier, e))
        sched_recommend(sched, e->from, SCHED_RELEASED);
    sched_drain(sched);
}

bool sched_shuffles_need(const struct sched *sched, const struct sched_worker *worker)
{
    for (struct list *at = sched->shuffles.next; at != &sched->shuffles; at = at->next) {
        const struct sched_shuffle *shuffle = LIST_ENTRY(at, struct sched_shuffle, link);
        if (shuffle->run_id && takes_part(shuffle, worker->id))
            return true;
    }
    return false;
}

void sched_shuffles_lose(struct sched *sched, const struct sched_worker *worker)
{
    LIST_EACH (at, &sched->shuffles) {
        struct sched_shuffle *shuffle = LIST_ENTRY(at, struct sched_shuffle, link);
        shuffle->lost = shuffle->run_id && takes_part(shuffle, worker->id) ? worker->address : NULL;
    }
}

/* Whatever runs again may take others along: each time it is looked for the next. */
void sched_shuffles_repair(struct sched *sched)
{
    struct list *at = sched->shuffles.next;
    while (at != &sched->shuffles && !sched->has_failed) {
        struct sched_shuffle *shuffle = LIST_ENTRY(at, struct sched_shuffle, link);
        at = at->next;
        if (!shuffle->lost)
            continue;
        if (shuffle->run_id)
            end_run(sched, shuffle);
        shuffle->lost = NULL;
        run_again(sched, shuffle);
        at = sched->shuffles.next;
    }
}

/* ---- what workers ask ---- */

static dk_status find_run(const struct sched *sched, const struct sched_shuffling *event,
                          struct sched_shuffle **out, dk_error *err)
{
    char key[200];
    *out = shuffle_of(sched_find_task(sched, event->barrier));
    if (*out && (*out)->run_id == event->run_id)
        return DK_OK;
    key_text(event->barrier, key, sizeof(key));
    return error_set(err, DK_EKEY, "the shuffle of %s no longer has the run %lld", key,
                     (long long)event->run_id);
}

dk_status sched_shuffle_join(struct sched *sched, struct sched_worker *worker,
                             const struct sched_shuffling *event, dk_error *err)
{
    struct sched_shuffle *shuffle = shuffle_of(sched_find_task(sched, event->barrier));
    const struct sched_task *task = event->task ? sched_find_task(sched, *event->task) : NULL;
    bool can_begin = task && sched_task_is(task, SCHED_PROCESSING);
    char key[200];
    if (!shuffle || (!shuffle->run_id && !can_begin)) {
        key_text(event->barrier, key, sizeof(key));
        return error_set(err, DK_EKEY, "no active shuffle has the barrier %s", key);
    }
    if (!shuffle->run_id)
        DK_TRY(begin_run(sched, shuffle, err));
    return add_worker(shuffle, worker->id) == DK_OK ? DK_OK : error_nomem(err);
}

dk_status sched_shuffle_bind(struct sched *sched, struct sched_worker *worker,
                             const struct sched_shuffling *event, dk_error *err)
{
    static const struct sched_wishes nothing = {0};
    struct sched_shuffle *shuffle;
    DK_TRY(find_run(sched, event, &shuffle, err));
    struct sched_task *task = event->task ? sched_find_task(sched, *event->task) : NULL;
    if (!task)
        return error_set(err, DK_EKEY, "cannot restrict an unknown task to a worker");
    if (!task->needs && !(task->needs = sched_needs_new(sched->memory, &nothing)))
        return error_nomem(err);
    task->needs->home = worker->id;
    return DK_OK;
}

dk_status sched_shuffle_again(struct sched *sched, const struct sched_shuffling *event,
                              dk_error *err)
{
    struct sched_shuffle *shuffle;
    DK_TRY(find_run(sched, event, &shuffle, err));
    run_again(sched, shuffle);
    return DK_OK;
}

void sched_shuffle_describe(const struct sched *sched, struct wire_bytes barrier,
                            struct sched_shuffle_run *out)
{
    const struct sched_shuffle *shuffle = shuffle_of(sched_find_task(sched, barrier));
    *out = (struct sched_shuffle_run){0};
    if (!shuffle || !shuffle->run_id)
        return;
    const struct wire_value *spec = wire_find(&shuffle->plan->value, "spec");
    out->id = shuffle->run_id;
    if (spec && spec->kind == WIRE_BIN)
        out->spec = (struct wire_bytes){spec->as.bytes, spec->count};
    out->outputs = outputs_of(shuffle)->as.items;
    out->homes = shuffle->homes.data;
    out->nhomes = (uint32_t)shuffle->homes.count;
    out->workers = shuffle->workers.data;
    out->nworkers = shuffle->workers.count;
}
