/* dk_explain_analyze(): runs a plan whose passes count, and prints its tree with the measurements.
 */
#include <stdio.h>
#include <string.h>

#include "base/time.h"
#include "diagnostics/human.h"
#include "frame/expr/unset.h"
#include "frame/plan/explain.h"
#include "frame/plan/job.h"
#include "frame/plan/measurements.h"

struct analysis {
    struct job job;
    struct arena *arena;       /* the job's, for all arrays here */
    struct program **programs; /* one a pass, with a reference each */
    size_t nprograms;
    size_t ntasks;         /* of the job, without those that take counters */
    struct counter *tasks; /* one a task */
    dk_task_id *keys;      /* the results of the frames, then the counters of partitions */
    int32_t *passes;       /* one a key: whose counters it gives */
    size_t nkeys;
    struct measurements measurements;
    dk_error *err;
};

/* ---- the graph ---- */

/* Emitting hands the programs over to the graph. */
static dk_status keep_programs(struct analysis *analysis)
{
    struct lowering *lowering = &analysis->job.lowering;
    analysis->programs =
        arena_calloc(analysis->arena, (lowering->passes.count + 1) * sizeof(struct program *));
    if (!analysis->programs)
        return error_nomem(analysis->err);
    for (size_t i = 0; i < lowering->passes.count; i++) {
        struct program *program = lowering_pass(lowering, (int32_t)i)->program;
        program->is_analyzed = true;
        atomic_fetch_add(&program->shared.refs, 1);
        analysis->programs[analysis->nprograms++] = program;
    }
    return DK_OK;
}

/* One flag a task; NULL: out of memory. A task comes after those that it needs. */
static bool *find_needed(const struct analysis *analysis)
{
    const dk_graph *graph = analysis->job.graph;
    bool *is_needed = arena_calloc(analysis->arena, analysis->ntasks);
    for (size_t i = 0; is_needed && i < analysis->job.nframes; i++)
        is_needed[analysis->keys[i].id] = true;
    for (uint32_t id = (uint32_t)analysis->ntasks; is_needed && id-- > 0;) {
        size_t count = is_needed[id] ? dk_graph_needed(graph, (dk_task_id){id}, NULL, 0) : 0;
        dk_task_id *needed = arena_alloc(analysis->arena, (count + 1) * sizeof(*needed));
        if (!needed)
            return NULL;
        (void)dk_graph_needed(graph, (dk_task_id){id}, needed, count);
        for (size_t i = 0; i < count; i++)
            is_needed[needed[i].id] = true;
    }
    return is_needed;
}

/* Wants the counters of those partitions of a pass that run anyway. */
static dk_status want_counters(struct analysis *analysis, int32_t number, const bool *is_needed)
{
    const struct pass *pass = lowering_pass(&analysis->job.lowering, number);
    const dk_task_id *tasks = pass->tasks.data;
    char label[160];
    snprintf(label, sizeof(label), "counters-%s", pass->label);
    for (size_t i = 0; i < pass->tasks.count; i++) {
        if (!is_needed[tasks[i].id])
            continue;
        dk_value args[] = {dk_value_int((int64_t)analysis->programs[number]->sinks.count),
                           dk_value_task(tasks[i])};
        analysis->passes[analysis->nkeys] = number;
        DK_TRY(dk_graph_add(analysis->job.graph, dk_key_at(label, (int64_t)i), "frame.concat", args,
                            2, &analysis->keys[analysis->nkeys++], analysis->err));
    }
    return DK_OK;
}

static dk_status choose_keys(struct analysis *analysis)
{
    size_t ntasks = analysis->ntasks = dk_graph_ntasks(analysis->job.graph);
    size_t nkeys_max = analysis->job.nframes + ntasks;
    analysis->tasks = arena_calloc(analysis->arena, ntasks * sizeof(*analysis->tasks));
    analysis->keys = arena_calloc(analysis->arena, nkeys_max * sizeof(*analysis->keys));
    analysis->passes = arena_calloc(analysis->arena, nkeys_max * sizeof(*analysis->passes));
    if (!analysis->tasks || !analysis->keys || !analysis->passes)
        return error_nomem(analysis->err);
    for (; analysis->nkeys < analysis->job.nframes; analysis->nkeys++)
        analysis->keys[analysis->nkeys] = job_result(&analysis->job, analysis->nkeys);
    const bool *is_needed = find_needed(analysis);
    if (!is_needed)
        return error_nomem(analysis->err);
    for (size_t i = 0; i < analysis->nprograms; i++)
        DK_TRY(want_counters(analysis, (int32_t)i, is_needed));
    return DK_OK;
}

/* ---- measuring ---- */

/* Passes count for themselves, and a concatenation mostly hands on what a sink has counted. */
static void record_task(void *self, const dk_task_event *event)
{
    struct analysis *analysis = self;
    bool is_concat = strcmp(event->function, "frame.concat") == 0;
    if (event->task.id < analysis->ntasks && strcmp(event->function, "frame.pass") != 0)
        analysis->tasks[event->task.id] = (struct counter){
            .ns = event->end_ns - event->start_ns, .nbytes = is_concat ? 0 : event->result_nbytes};
}

static dk_status add_tasks(struct analysis *analysis)
{
    const struct vector *spans = &analysis->job.lowering.spans;
    const struct task_span *span = spans->data;
    for (size_t i = 0; i + 1 < spans->count; i++) {
        for (uint32_t id = span[i].first; span[i].rows && id < span[i + 1].first; id++) {
            const char *function = dk_graph_function(analysis->job.graph, (dk_task_id){id});
            if (analysis->tasks[id].ns)
                DK_TRY(measurements_add_task(&analysis->measurements, span[i].rows, function,
                                             analysis->tasks[id]));
        }
    }
    return DK_OK;
}

/* The keys of a pass are next to each other. */
static dk_status add_passes(struct analysis *analysis, const dk_value *values)
{
    for (size_t i = analysis->job.nframes; i < analysis->nkeys;) {
        int32_t pass = analysis->passes[i];
        const struct program *program = analysis->programs[pass];
        size_t count = counter_of_sink(program, program->sinks.count);
        struct counter *sums = arena_calloc(analysis->arena, count * sizeof(*sums));
        if (!sums)
            return DK_ENOMEM;
        for (; i < analysis->nkeys && analysis->passes[i] == pass; i++) {
            const struct counter *counters = counters_of_value(values[i], program);
            for (size_t k = 0; counters && k < count; k++) {
                sums[k].ns += counters[k].ns;
                sums[k].nrows += counters[k].nrows;
                sums[k].nbytes += counters[k].nbytes;
            }
        }
        DK_TRY(measurements_add_pass(&analysis->measurements, program, sums));
    }
    return DK_OK;
}

/* `run` has the caller's callbacks, and gets one more. */
static dk_status run_measured(struct analysis *analysis, dk_get get, dk_get_options run)
{
    dk_callbacks *callbacks =
        arena_calloc(analysis->arena, (run.ncallbacks + 1) * sizeof(*callbacks));
    dk_value *values = arena_calloc(analysis->arena, analysis->nkeys * sizeof(*values));
    if (!callbacks || !values)
        return error_nomem(analysis->err);
    for (size_t i = 0; i < run.ncallbacks; i++)
        callbacks[i] = run.callbacks[i];
    callbacks[run.ncallbacks++] = (dk_callbacks){.posttask = record_task, .self = analysis};
    run.callbacks = callbacks;
    run.no_fuse = true;
    DK_TRY(job_run_graph(analysis->job.dk, analysis->job.graph, get, analysis->keys,
                         analysis->nkeys, &run, values, analysis->err));
    dk_status status = add_passes(analysis, values);
    for (size_t i = 0; i < analysis->nkeys; i++)
        dk_value_unref(values[i]);
    return status == DK_OK && add_tasks(analysis) == DK_OK ? DK_OK : error_nomem(analysis->err);
}

static dk_status analyze(struct analysis *analysis, const dk_compute_options *options,
                         struct text *text)
{
    struct job *job = &analysis->job;
    char wall[HUMAN_MAX];
    dk_get get = job->lowering.target.get;
    DK_TRY(keep_programs(analysis));
    DK_TRY(job_emit(job, analysis->err));
    DK_TRY(choose_keys(analysis));
    int64_t begin_ns = time_now_ns();
    DK_TRY(run_measured(analysis, get, options ? options->run : (dk_get_options){0}));
    text_printf(text, "analyzed in %s\n", human_duration(time_now_ns() - begin_ns, wall));
    dk_status status =
        explain_tree(job->dk, job->roots.data, job->roots.count, &analysis->measurements, text);
    return status == DK_OK ? DK_OK : error_nomem(analysis->err);
}

dk_status dk_explain_analyze(const dk_frame *frames, size_t nframes,
                             const dk_compute_options *options, char **out)
{
    struct analysis analysis = {.err = options ? options->error : NULL};
    struct text text;
    if (!nframes)
        return error_set(analysis.err, DK_EINVAL, "nothing to explain");
    DK_TRY(frames_check(frames, nframes, analysis.err));
    if (!out)
        return error_set(analysis.err, DK_EINVAL, "dk_explain_analyze: `out` is NULL");
    dk_get get = NULL;
    const struct wanted_rows wanted = {.run = options ? &options->run : NULL,
                                       .stage_mode = STAGES_ALLOWED};
    DK_TRY(job_get(frames[0].dk, options, &get));
    text_init(&text, frames[0].dk->memory);
    measurements_init(&analysis.measurements, frames[0].dk->memory);
    analysis.arena = &analysis.job.lowering.arena;
    dk_status status = job_lower(&analysis.job, frames, nframes, wanted, get, analysis.err);
    if (status == DK_OK)
        status = analyze(&analysis, options, &text);
    if (status == DK_OK && text_export(&text, out) != DK_OK)
        status = error_nomem(analysis.err);
    for (size_t i = 0; i < analysis.nprograms; i++)
        program_unref(analysis.programs[i]);
    job_deinit(&analysis.job);
    measurements_deinit(&analysis.measurements);
    text_deinit(&text);
    return status;
}
