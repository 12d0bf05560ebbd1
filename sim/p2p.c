/* What the tasks of Dask's P2P shuffles ask of the scheduler (core/scheduler/shuffles.h). A
 * question takes no time, but for that of a barrier: it holds its thread until all workers of the
 * run have answered the scheduler, which one that is frozen or gone does not. */
#include "core/scheduler/queries.h"
#include "sim/cluster.h"
#include "sim/must.h"
#include "wire/build.h"

static struct wire_value plan_of(struct wire_builder *builder, uint32_t noutputs)
{
    struct wire_filling outputs = wire_begin_array(builder, noutputs);
    for (uint32_t i = 0; i < noutputs; i++) {
        struct wire_filling output = wire_begin_array(builder, 2);
        wire_add(&output, wire_int(i));
        wire_add(&output, wire_int(i));
        wire_add(&outputs, wire_end_array(&output));
    }
    struct wire_filling plan = wire_begin_map(builder, 2);
    wire_put(&plan, "nplaces", wire_int(noutputs));
    wire_put(&plan, "outputs", wire_end_array(&outputs));
    return wire_end_map(&plan);
}

void sim_p2p_plan(struct cluster *cluster, struct arena *arena, struct sched_update_graph *graph)
{
    if (cluster->options->shape != SIM_P2P_JOIN)
        return;
    struct wire_builder builder = {arena, false};
    struct sched_new_task *tasks = must(arena_alloc(arena, graph->ntasks * sizeof(*tasks)));
    for (size_t i = 0; i < graph->ntasks; i++) {
        tasks[i] = graph->tasks[i];
        const struct sim_task *task =
            sim_task_at(&cluster->work, sim_number(cluster, tasks[i].key));
        if (task->role != SIM_P2P_BARRIER)
            continue;
        struct wire_value *plan = must(arena_alloc(arena, sizeof(*plan)));
        *plan = plan_of(&builder, task->ndependents);
        tasks[i].shuffle = plan;
    }
    graph->tasks = tasks;
}

static struct sched_shuffle_run run_of(const struct cluster *cluster, uint32_t barrier)
{
    struct sched_shuffle_run run;
    sched_shuffle_describe(cluster->sched, keys_packed(&cluster->work.keys, barrier), &run);
    return run;
}

static bool ask(struct cluster *cluster, enum sched_event_kind kind, uint32_t worker,
                uint32_t barrier, uint32_t number)
{
    struct wire_bytes key = keys_packed(&cluster->work.keys, number);
    struct sched_event event = {.kind = kind, .worker = worker, .stimulus = "p2p"};
    event.as.shuffle = (struct sched_shuffling){keys_packed(&cluster->work.keys, barrier), &key,
                                                run_of(cluster, barrier).id};
    return sim_scheduler_grants(cluster, &event);
}

static enum wkr_event_kind transfer(struct cluster *cluster, uint32_t worker, uint32_t number)
{
    uint32_t barrier = number;
    while (sim_task_at(&cluster->work, barrier)->role != SIM_P2P_BARRIER)
        barrier++;
    if (!ask(cluster, SCHED_JOIN_SHUFFLE, worker, barrier, number))
        return WKR_EXECUTE_FAILED;
    sim_task_at(&cluster->work, number)->shuffle_run = run_of(cluster, barrier).id;
    return WKR_EXECUTE_SUCCEEDED;
}

/* The run that the barrier waits for; 0: its inputs are not all of the present run. */
static int64_t begin_barrier(struct cluster *cluster, uint32_t worker, uint32_t number)
{
    const struct sim_task *barrier = sim_task_at(&cluster->work, number);
    const uint32_t *inputs = sim_dependencies(&cluster->work, barrier);
    int64_t run_id = run_of(cluster, number).id;
    uint32_t ncurrent = 0;
    for (uint32_t i = 0; run_id && i < barrier->ndependencies; i++)
        ncurrent += sim_task_at(&cluster->work, inputs[i])->shuffle_run == run_id;
    if (ncurrent == barrier->ndependencies)
        return run_id;
    if (ncurrent)
        (void)ask(cluster, SCHED_REPEAT_SHUFFLE, worker, number, number);
    return 0;
}

static bool have_all_answered(const struct cluster *cluster, uint32_t barrier, int64_t run_id)
{
    struct sched_shuffle_run run = run_of(cluster, barrier);
    for (size_t i = 0; i < run.nworkers; i++) {
        const struct sim_worker *worker =
            &cluster->workers[((const uint32_t *)cluster->by_known.data)[run.workers[i]]];
        if (worker->life != worker->known_life || worker->frozen_until_us > cluster->now_us)
            return false;
    }
    return run.id == run_id;
}

static bool has_barrier_failed(const struct cluster *cluster, int64_t run_id)
{
    for (size_t i = 0; i < cluster->failed_barriers.count; i++)
        if (((const int64_t *)cluster->failed_barriers.data)[i] == run_id)
            return true;
    return false;
}

void sim_p2p_fail_barrier(struct cluster *cluster, const struct wire_value *message)
{
    int64_t run_id = 0;
    (void)wire_read_int(wire_find(message, "shuffle_run"), &run_id);
    must_do(vector_append(&cluster->failed_barriers, &run_id, 1));
}

/* Outputs follow the second barrier, in the order of their parts. */
static enum wkr_event_kind read_output(struct cluster *cluster, uint32_t worker, uint32_t number)
{
    const uint32_t *barriers =
        sim_dependencies(&cluster->work, sim_task_at(&cluster->work, number));
    for (int side = 0; side < 2; side++) {
        struct sched_shuffle_run run = run_of(cluster, barriers[side]);
        if (!run.id || run.id != sim_task_at(&cluster->work, barriers[side])->shuffle_run)
            return WKR_EXECUTE_FAILED;
        uint32_t home = run.homes[number - barriers[1] - 1];
        if (home != worker)
            return ask(cluster, SCHED_BIND_TASK, home, barriers[side], number)
                       ? WKR_EXECUTE_RESCHEDULED
                       : WKR_EXECUTE_FAILED;
    }
    return WKR_EXECUTE_SUCCEEDED;
}

bool sim_p2p_run_ends(struct cluster *cluster, const struct sim_worker *worker, uint32_t number,
                      int64_t *shuffle_run, enum wkr_event_kind *outcome)
{
    struct sim_task *task = sim_task_at(&cluster->work, number);
    if (task->role < SIM_P2P_TRANSFER)
        return true;
    if (worker->known_as == SCHED_NOBODY) {
        *outcome = WKR_EXECUTE_FAILED;
    } else if (task->role == SIM_P2P_TRANSFER) {
        *outcome = transfer(cluster, worker->known_as, number);
    } else if (task->role == SIM_P2P_OUTPUT) {
        *outcome = read_output(cluster, worker->known_as, number);
    } else {
        if (!*shuffle_run)
            *shuffle_run = begin_barrier(cluster, worker->known_as, number);
        if (!*shuffle_run || has_barrier_failed(cluster, *shuffle_run))
            *outcome = WKR_EXECUTE_FAILED;
        else if (have_all_answered(cluster, number, *shuffle_run))
            task->shuffle_run = *shuffle_run;
        else
            return false;
    }
    return true;
}
