#include "frame/exec/pass.h"

#include "column/kernels/join/join.h"
#include "column/nullable.h"
#include "column/table.h"
#include "frame/exec/scan_statistics.h"
#include "frame/exec/join_build.h"
#include "frame/exec/join_probe.h"
#include "frame/exec/sinks.h"
#include "frame/exec/skip.h"
#include "frame/exec/steps.h"
#include "graph/task_parallel.h"
#include "graph/value.h"
#include "io/remote/scope.h"

/* The morsels of one partition. */
struct walk {
    const dk_task *task;
    const struct program *program;
    struct morsel morsel;
    struct kept *kept; /* one a sink */
    int64_t limit;     /* rows still wanted; INT64_MAX: all */
    /* Sinks learn categories from the rows that they are fed, so they get empty batches, too. */
    bool has_categories;
    bool has_run;
    /* A walk that feeds no sinks, but counts the pairs of this STEP_EXPAND; or NULL. */
    const struct step *counted;
    int64_t npairs;
};

/* A partition is counted before it is joined if so many morsels like one of its own would be too
 * much. */
#define EXPLOSION_MORSELS 256

static dk_status walk_input(struct walk *walk, dk_error *err);
static dk_status run_stage(struct walk *walk, int32_t stage, dk_error *err);

static dk_status feed_sinks(struct walk *walk, int32_t stage, dk_error *err)
{
    for (size_t i = 0; !walk->counted && i < walk->program->sinks.count; i++) {
        if (walk->morsel.selections[program_sink(walk->program, i)->domain].stage != stage)
            continue;
        DK_TRY(sink_feed(&walk->kept[i], &walk->morsel, walk->task, err));
        counters_add(&walk->morsel.counters, counter_of_sink(walk->program, i), 0, 0);
    }
    return DK_OK;
}

/* True once the first sink has the rows that were asked for. */
static bool has_enough(const struct walk *walk)
{
    return !walk->counted && walk->kept[0].nrows >= walk->limit;
}

/* ---- joins ---- */

static bool is_collected(const struct program *program, int32_t domain)
{
    for (size_t i = 0; i < program->sinks.count && !program->limit; i++) {
        if (!program_sink(program, i)->grouped && program_sink(program, i)->domain == domain)
            return true;
    }
    return false;
}

/* Of the whole partition, by a walk of its own. */
static dk_status count_pairs(const struct walk *walk, const struct step *expand, int64_t *out,
                             dk_error *err)
{
    struct walk count = {
        .task = walk->task, .program = walk->program, .limit = INT64_MAX, .counted = expand};
    dk_status status = morsel_init(&count.morsel, walk->program, walk->morsel.input, err);
    if (status == DK_OK)
        status = walk_input(&count, err);
    morsel_deinit(&count.morsel);
    *out = count.npairs;
    return status;
}

/* A join that explodes is refused before it fills memory and disk. Pairs that are filtered or
 * aggregated take no room. */
static dk_status check_explosion(struct walk *walk, const struct step *expand, dk_error *err)
{
    const struct program *program = walk->program;
    struct selection *pairs = &walk->morsel.selections[expand->domain];
    if (walk->counted || pairs->is_counted || !is_collected(program, expand->domain))
        return DK_OK;
    int64_t nfeared = pairs->nbefore + EXPLOSION_MORSELS * join_probe_count(&walk->morsel, expand);
    if (joined_check_nrows(program->memory, nfeared, NULL) == DK_OK)
        return DK_OK;
    int64_t npairs = 0;
    pairs->is_counted = true;
    DK_TRY(count_pairs(walk, expand, &npairs, err));
    return joined_check_nrows(program->memory, npairs, err);
}

static dk_status run_join(struct walk *walk, const struct step *expand, dk_error *err)
{
    struct morsel *morsel = &walk->morsel;
    struct join_cursor cursor = join_probe_cursor(morsel, expand);
    if (expand == walk->counted) {
        walk->npairs += join_probe_count(morsel, expand);
        return DK_OK;
    }
    DK_TRY(check_explosion(walk, expand, err));
    if (!cursor.nrows && !walk->has_categories)
        return DK_OK;
    do {
        int64_t begin_ns = task_kernel_begin(walk->task);
        if (join_probe_expand(morsel, expand, &cursor) != DK_OK)
            return error_nomem(err);
        task_kernel_end(walk->task, step_name(expand), begin_ns,
                        morsel->selections[expand->domain].nrows, 0);
        counters_add(&morsel->counters, counter_of_step(walk->program, expand),
                     morsel->selections[expand->domain].nrows, 0);
        DK_TRY(run_stage(walk, expand->domain, err));
    } while (cursor.row < cursor.nrows && !has_enough(walk));
    return DK_OK;
}

/* Runs the steps of a stage, its sinks, and the stages of the joins that it probes. */
static dk_status run_stage(struct walk *walk, int32_t stage, dk_error *err)
{
    if (dk_task_is_cancelled(walk->task))
        return error_set(err, DK_ECANCELED, "the computation was cancelled");
    walk->has_run = true;
    DK_TRY(morsel_run(&walk->morsel, stage, walk->task, err));
    counters_add(&walk->morsel.counters, COUNTER_INPUT,
                 stage || walk->morsel.strip ? 0 : walk->morsel.nrows, 0);
    DK_TRY(feed_sinks(walk, stage, err));
    for (const struct step *join = walk->morsel.selections[stage].first_join; join;
         join = morsel_next_step(&walk->morsel, join))
        DK_TRY(run_join(walk, join, err));
    return DK_OK;
}

/* ---- morsels ---- */

/* Behind a filter nobody knows how many rows it takes. */
static int64_t rows_wanted(const struct walk *walk)
{
    if (program_sink(walk->program, 0)->domain)
        return MORSEL_ROWS;
    return walk->limit < MORSEL_ROWS ? walk->limit : MORSEL_ROWS;
}

static void skip_rows(struct morsel *morsel, int64_t nrows)
{
    morsel->first_row += nrows;
    counters_add(&morsel->counters, COUNTER_SKIPPED, morsel->strip ? 0 : nrows, 0);
}

/* A scan on its way through one strip. */
struct scanning {
    struct walk *walk;
    const struct source_type *type;
    struct source_scan *scan;
    struct source_ahead *ahead; /* NULL: the scan does all its work itself */
    int64_t nbytes;             /* seen before this morsel */
    struct source_condition conditions[CONDITIONS_MAX];
    int32_t nconditions;
    bool is_over;
};

static dk_status scan_morsel(struct scanning *scanning, dk_error *err)
{
    struct walk *walk = scanning->walk;
    const struct source_type *type = scanning->type;
    struct morsel *morsel = &walk->morsel;
    int64_t begin_ns = task_kernel_begin(walk->task), npassed = 0;
    DK_TRY(scan_statistics_feed(morsel, walk->kept, &npassed, err));
    if (npassed) {
        task_kernel_end(walk->task, type->name, begin_ns, npassed, 0);
        skip_rows(morsel, npassed);
        return DK_OK;
    }
    if (scanning->nconditions)
        skip_rows(morsel, type->skip(scanning->scan, scanning->conditions, scanning->nconditions));
    DK_TRY(type->next(scanning->scan, rows_wanted(walk), &morsel->nrows, err));
    int64_t nbytes = type->nbytes(scanning->scan);
    task_kernel_end(walk->task, type->name, begin_ns, morsel->nrows, nbytes - scanning->nbytes);
    scanning->nbytes = nbytes;
    if (morsel->nrows)
        DK_TRY(run_stage(walk, 0, err));
    morsel->first_row += morsel->nrows;
    scanning->is_over = !morsel->nrows;
    return DK_OK;
}

/* One round of a pipeline of two stages. */
static dk_status scan_or_advance(void *self, size_t stage, dk_error *err)
{
    struct scanning *scanning = self;
    if (!stage)
        scanning->ahead->advance(scanning->ahead);
    while (stage && !scanning->is_over && scanning->ahead->is_ahead(scanning->ahead))
        DK_TRY(scan_morsel(scanning, err));
    return DK_OK;
}

static dk_status walk_rows(struct walk *walk, const struct source_type *type,
                           struct source_scan *scan, dk_error *err)
{
    const struct program *program = walk->program;
    const struct parallel parallel = task_parallel(walk->task, program->ntasks);
    struct scanning scanning = {.walk = walk, .type = type, .scan = scan};
    /* Opening has read the first bytes already. */
    scanning.nbytes = walk->morsel.strip ? type->nbytes(scan) : 0;
    scanning.nconditions = skip_conditions(program, walk->morsel.input, scanning.conditions);
    if (type->work_ahead && parallel.nthreads > 1 && !program->limit &&
        type->work_ahead(scan, &scanning.ahead) != DK_OK)
        return error_nomem(err);
    while (scanning.ahead && !scanning.is_over) {
        DK_TRY(parallel_run(&parallel, 2, scan_or_advance, &scanning, err));
        scanning.ahead->mark(scanning.ahead);
    }
    while (!scanning.is_over && !has_enough(walk))
        DK_TRY(scan_morsel(&scanning, err));
    return DK_OK;
}

/* Strip by strip of the columns: mostly there is one. */
static dk_status walk_scan(struct walk *walk, const struct source_type *type,
                           struct source_scan *scan, dk_error *err)
{
    struct morsel *morsel = &walk->morsel;
    morsel->scan = scan;
    DK_TRY(walk_rows(walk, type, scan, err));
    if (walk->has_categories && !walk->has_run)
        DK_TRY(run_stage(walk, 0, err));
    for (morsel->strip = 1; morsel->strip < morsel->strips.count; morsel->strip++) {
        morsel->first_row = 0;
        type->again(scan);
        DK_TRY(walk_rows(walk, type, scan, err));
    }
    return DK_OK;
}

static dk_status walk_source(struct walk *walk, const struct pass_input *input, dk_error *err)
{
    const struct program *program = walk->program;
    const struct source_type *type = input->source->type;
    struct source_scan *scan = NULL;
    struct storage_scope scope = {.cancel = walk->task->cancel, .unwanted = walk->task->unwanted};
    scope_enter(&scope);
    dk_status status = type->open(program->memory, input->source, input->partition,
                                  program->loads.data, (int32_t)program->loads.count, &scan, err);
    if (status == DK_OK) {
        if (input->nrows)
            type->narrow(scan, input->first_row, input->nrows);
        status = walk_scan(walk, type, scan, err);
        type->close(scan);
    }
    scope_leave(&scope);
    counters_add(&walk->morsel.counters, COUNTER_FETCHED, scope.nrequests, scope.nbytes);
    return status;
}

/* True when all sinks share the columns of `nrows` rows: no morsel has to be looked at. */
static bool share_all(struct walk *walk, int64_t nrows)
{
    for (size_t i = 0; i < walk->program->sinks.count; i++) {
        if (!walk->kept[i].is_shared)
            return false;
    }
    for (size_t i = 0; i < walk->program->sinks.count; i++)
        walk->kept[i].nrows = nrows;
    counters_add(&walk->morsel.counters, COUNTER_INPUT, nrows, 0);
    return true;
}

/* The tables are those of one partition. */
static dk_status walk_table(struct walk *walk, const struct pass_input *input, dk_error *err)
{
    int64_t nrows = input->tables[0]->nrows;
    if (!walk->counted && share_all(walk, nrows))
        return DK_OK;
    struct morsel *morsel = &walk->morsel;
    if (!nrows && walk->has_categories)
        return run_stage(walk, 0, err);
    int64_t row = 0;
    while (row < nrows && !has_enough(walk)) {
        int64_t wanted = rows_wanted(walk);
        morsel->first_row = row;
        morsel->nrows = nrows - row < wanted ? nrows - row : wanted;
        DK_TRY(run_stage(walk, 0, err));
        row += morsel->nrows;
    }
    return DK_OK;
}

static dk_status walk_input(struct walk *walk, dk_error *err)
{
    const struct pass_input *input = walk->morsel.input;
    return input->source ? walk_source(walk, input, err) : walk_table(walk, input, err);
}

static dk_status collect_results(struct walk *walk, dk_value *out, dk_error *err)
{
    struct memory *memory = walk->program->memory;
    struct counters *counters = &walk->morsel.counters;
    size_t nsinks = walk->program->sinks.count, count = nsinks + walk->program->is_analyzed;
    dk_value *values = memory_calloc(memory, count * sizeof(*values));
    if (!values)
        return error_nomem(err);
    dk_status status = DK_OK;
    for (size_t i = 0; i < nsinks && status == DK_OK; i++) {
        status = sink_result(&walk->kept[i], &values[i], err);
        if (status == DK_OK && counters->items)
            counters_add(counters, counter_of_sink(walk->program, i), 0,
                         dk_value_nbytes(values[i]));
    }
    if (status == DK_OK && counters->items &&
        counters_to_value(counters, walk->program, &values[nsinks]) != DK_OK)
        status = error_nomem(err);
    if (status == DK_OK) {
        if (value_list(memory, values, count, out) != DK_OK)
            status = error_nomem(err);
    } else {
        for (size_t i = 0; i < count; i++)
            dk_value_unref(values[i]);
    }
    memory_free(memory, values, count * sizeof(*values));
    return status;
}

static dk_status walk_partition(struct walk *walk, const struct pass_input *input, dk_value *out,
                                dk_error *err)
{
    const struct program *program = walk->program;
    DK_TRY(morsel_init(&walk->morsel, program, input, err));
    for (size_t i = 0; i < program->sinks.count; i++) {
        DK_TRY(sink_open(&walk->kept[i], &walk->morsel, program_sink(program, i), err));
    }
    if (sinks_keep_loads(walk->kept, &walk->morsel) != DK_OK ||
        counters_init(&walk->morsel.counters, program) != DK_OK)
        return error_nomem(err);
    DK_TRY(walk_input(walk, err));
    return collect_results(walk, out, err);
}

static bool collects_categories(const struct program *program)
{
    for (size_t i = 0; i < program->sinks.count; i++) {
        const struct sink *sink = program_sink(program, i);
        if (sink->index != NO_REGISTER && program_type(program, sink->index) == DK_CATEGORY)
            return true;
        for (size_t k = 0; k < sink->registers.count; k++) {
            if (program_type(program, vector_int(&sink->registers, k)) == DK_CATEGORY)
                return true;
        }
    }
    return false;
}

dk_status pass_run(const dk_task *task, const struct program *program,
                   const struct pass_input *input, dk_value *out, dk_error *err)
{
    struct walk walk = {.task = task, .program = program};
    walk.has_categories = collects_categories(program);
    /* A join has the categories of its whole probe partition, in a pass as elsewhere. */
    bool stops = program->limit > 0 && !(program->njoins && walk.has_categories);
    walk.limit = stops ? program->limit : INT64_MAX;
    size_t count = program->sinks.count;
    walk.kept = memory_calloc(program->memory, count * sizeof(*walk.kept));
    if (!walk.kept)
        return error_nomem(err);
    dk_status status = walk_partition(&walk, input, out, err);
    for (size_t i = 0; i < count; i++)
        sink_close(&walk.kept[i]);
    counters_deinit(&walk.morsel.counters, program);
    morsel_deinit(&walk.morsel);
    memory_free(program->memory, walk.kept, count * sizeof(*walk.kept));
    return status;
}
