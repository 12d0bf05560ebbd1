/* dk_explain: the expression as written, the optimized plan, and the passes it becomes. */
#include "frame/plan/explain.h"

#include "base/redact.h"
#include "column/functions/translated.h"
#include "column/types/label.h"
#include "frame/expr/unset.h"
#include "frame/expr/date32.h"
#include "frame/ops/operator.h"
#include "frame/optimize/dag.h"
#include "frame/plan/job.h"

/* ---- as written ---- */

/* What lies deeper than that is left out: parts that are used again and again fill the page. */
#define LEVELS_MAX 8

static void put_part(struct text *text, const struct col *col, int levels);

/* "(a + b)" */
static void put_operator(struct text *text, const struct col *col, int levels)
{
    const char *symbol = col->function->symbol;
    if (col->ninputs == 1) {
        text_printf(text, "%s(", symbol);
        put_part(text, col->inputs[0], levels - 1);
    } else {
        text_putc(text, '(');
        put_part(text, col->inputs[0], levels - 1);
        text_printf(text, " %s ", symbol);
        put_part(text, col->inputs[1], levels - 1);
    }
    text_putc(text, ')');
}

/* "a.dt.round('1d')" */
static void put_method(struct text *text, const struct col *col, int levels)
{
    put_part(text, col->inputs[0], levels - 1);
    text_printf(text, ".%s", col->function->name);
    if (col->function->is_attribute)
        return;
    text_putc(text, '(');
    int32_t nshown = function_is_call_where(col->function) ? WHERE_ARGUMENT : col->ninputs;
    for (int32_t i = 1; i < nshown; i++) {
        text_puts(text, i > 1 ? ", " : "");
        put_part(text, col->inputs[i], levels - 1);
    }
    text_putc(text, ')');
}

static void put_part(struct text *text, const struct col *col, int levels)
{
    if (!levels) {
        text_puts(text, "...");
        return;
    }
    switch (col->kind) {
    case COL_SOURCE:
        text_puts(text, col->text && *col->text ? col->text : "unnamed");
        break;
    case COL_LITERAL:
        text_puts(text, col->text ? col->text : "");
        break;
    case COL_INDEX:
        text_puts(text, "index");
        break;
    case COL_CALL:
        if (date32_of(col))
            put_part(text, date32_of(col), levels);
        else if (col->function->symbol)
            put_operator(text, col, levels);
        else
            put_method(text, col, levels);
        break;
    case COL_AGGREGATE:
        if (col->a) {
            put_part(text, col->a, levels - 1);
            text_putc(text, '.');
        }
        text_printf(text, "%s(", agg_name((enum agg)col->number));
        if (col->ninputs)
            put_part(text, col->inputs[0], levels - 1);
        text_putc(text, ')');
        break;
    case COL_PROBE:
        text_puts(text, "probe(");
        for (int32_t i = 0; i < col->ninputs; i++) {
            text_puts(text, i ? ", " : "");
            put_part(text, col->inputs[i], levels - 1);
        }
        text_putc(text, ')');
        break;
    case COL_TAKE:
    case COL_SCALAR:
    case COL_SPREAD:
    case COL_ALIGNED:
    case COL_CARRIED:
        put_part(text, col->a, levels);
    }
}

void explain_column(struct text *text, const struct col *col)
{
    put_part(text, col, LEVELS_MAX);
}

static void indent(struct text *text, int depth)
{
    text_repeat(text, ' ', (size_t)depth * 2);
}

/* Its path may be a URL with a password or a signature. */
static void put_source(struct text *text, const struct source *source)
{
    size_t begin = text->length;
    source->type->explain(source, text);
    if (!text->failed)
        text->length = begin + redact_urls(text->data + begin, text->length - begin);
}

static void put_label(struct text *text, const struct rowset *rows)
{
    switch (rows->kind) {
    case ROWS_SOURCE:
        text_printf(text, "%s: ", rows->source->type->name);
        put_source(text, rows->source);
        break;
    case ROWS_REGROUPED:
        text_puts(text, rows->regroup->operator->name);
        if (rows->regroup->operator->explain)
            rows->regroup->operator->explain(rows->regroup, text);
        break;
    case ROWS_FILTER:
        text_puts(text, "filter: ");
        break;
    case ROWS_GROUP:
        text_puts(text, "groupby: ");
        break;
    case ROWS_REDUCE:
        text_puts(text, "reduce all rows");
        break;
    case ROWS_ALIGN:
        text_puts(text, "align by index (outer join)");
        break;
    case ROWS_MAP:
        text_printf(text, "map_partitions: %s", rows->call->function->name);
        break;
    }
    if (rows->column)
        explain_column(text, rows->column);
}

/* The rowsets of the expressions. The `detail` of one that was printed points to its number. */
struct listing {
    struct dag dag;
    int nshared;
};

/* The further arguments of a function are not shown. */
static int32_t count_shown_inputs(const struct rowset *rows)
{
    return rows->call ? 1 : rowset_ninputs(rows);
}

static void count_consumers(struct dag *dag, const struct rowset *rows)
{
    struct dag_node *node = dag_node_of(dag, rows);
    node = node ? node : dag_add_node(dag, rows);
    if (!node || node->nconsumers++)
        return;
    for (int32_t i = 0; i < count_shown_inputs(rows); i++)
        count_consumers(dag, rowset_input(rows, i));
}

/* Shared rows are printed once, with a number that later uses refer to. */
static void put_rows(struct text *text, struct listing *listing, const struct rowset *rows,
                     int depth)
{
    struct dag_node *node = dag_node_of(&listing->dag, rows);
    int *number = node->detail;
    indent(text, depth);
    if (number) {
        text_printf(text, "see [%d]\n", *number);
        return;
    }
    if (node->nconsumers > 1 && !rows->source &&
        (node->detail = number = dag_alloc(&listing->dag, sizeof(*number))))
        text_printf(text, "[%d] ", *number = ++listing->nshared);
    put_label(text, rows);
    text_putc(text, '\n');
    for (int32_t i = 0; listing->dag.status == DK_OK && i < count_shown_inputs(rows); i++)
        put_rows(text, listing, rowset_input(rows, i), depth + 1);
}

static void put_frame(struct text *text, struct listing *listing, const struct dk_expression *frame)
{
    if (frame->shape == SHAPE_DELAYED) {
        text_printf(text, "  delayed %s: %zu arguments\n", frame->call->function->name,
                    frame->call->nargs);
        return;
    }
    for (int32_t i = 0; i < frame->ncolumns; i++) {
        char room[LABEL_SHOWN_MAX];
        text_printf(text,
                    "  %s = ", frame->names[i] ? label_shown(frame->names[i], room) : "(unnamed)");
        explain_column(text, frame->columns[i]);
        text_putc(text, '\n');
    }
    put_rows(text, listing, frame->rows, 2);
}

static dk_status put_frames(struct text *text, const struct job *job)
{
    struct listing listing = {.nshared = 0};
    dag_init(&listing.dag, job->dk, NULL, 0);
    for (size_t i = 0; i < job->nframes; i++) {
        if (job->frames[i].expression->shape != SHAPE_DELAYED)
            count_consumers(&listing.dag, job->frames[i].expression->rows);
    }
    for (size_t i = 0; i < job->nframes && listing.dag.status == DK_OK; i++)
        put_frame(text, &listing, job->frames[i].expression);
    dk_status status = listing.dag.status;
    dag_deinit(&listing.dag);
    return status;
}

/* ---- as run ---- */

/* The filters that a domain is behind. */
static void put_conditions(struct text *text, const struct program *program, int32_t number)
{
    const struct domain *domain = program_domain(program, number);
    if (domain->parent > 0) {
        put_conditions(text, program, domain->parent);
        text_puts(text, " and ");
    }
    explain_column(text, domain->rows->column);
}

static void put_loads(struct text *text, const struct program *program, const struct domain *domain)
{
    const struct source *source = program->source->source;
    for (int32_t i = 0; i < domain->nloads; i++) {
        int32_t column = vector_int(&program->loads, (size_t)(domain->first_load + i));
        const char *name = NULL;
        dk_type type = source->type->column(source, column, &name);
        text_printf(text, "%s %s %s", i ? "," : "", name, dk_type_name(type));
    }
    text_putc(text, '\n');
}

/* What is parsed in every row, and what only in those that a filter passes. */
static void put_parsed(struct text *text, const struct program *program)
{
    indent(text, 3);
    const struct source *source = program->source->source;
    text_printf(text, "parses %zu of %d columns:", program->loads.count,
                source->type->ncolumns(source) -
                    (source->type->nfields ? source->type->nfields(source) : 0));
    put_loads(text, program, program_domain(program, 0));
    for (int32_t i = 1; i < (int32_t)program->domains.count; i++) {
        const struct domain *domain = program_domain(program, i);
        if (!domain->nloads)
            continue;
        indent(text, 4);
        text_puts(text, "where ");
        put_conditions(text, program, i);
        text_putc(text, ':');
        put_loads(text, program, domain);
    }
}

static void put_steps(struct text *text, const struct program *program)
{
    const struct step *steps = program_steps(program);
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &steps[i];
        if (!step->ninputs || step->kind == STEP_TAKE)
            continue;
        indent(text, 3);
        if (step->kind == STEP_EXPAND) {
            text_puts(text, "pair each row with its matches");
        } else if (step->kind == STEP_SELECT) {
            text_puts(text, "keep rows where ");
            explain_column(text, program_domain(program, step->domain)->rows->column);
        } else {
            text_puts(text, step->kind == STEP_GATHER ? "gather " : "compute ");
            explain_column(text, step->col);
        }
        text_putc(text, '\n');
    }
}

static void put_sink(struct text *text, const struct sink *sink)
{
    indent(text, 3);
    if (!sink->grouped) {
        text_printf(text, "collect %zu columns\n", sink->registers.count);
        return;
    }
    text_puts(text, sink->grouped->column ? "group by " : "reduce");
    if (sink->grouped->column)
        explain_column(text, sink->grouped->column);
    text_putc(text, ':');
    const struct col *const *columns = sink->columns.data;
    for (size_t i = 0; i < sink->columns.count; i++) {
        text_puts(text, i ? ", " : " ");
        explain_column(text, columns[i]);
    }
    text_putc(text, '\n');
}

static void put_pass(struct text *text, const struct pass *pass, int number)
{
    static const char *const sources[] = {
        [ROWS_GROUP] = "the groups",
        [ROWS_REDUCE] = "the reduced row",
        [ROWS_ALIGN] = "the joined rows",
        [ROWS_MAP] = "the mapped partitions",
        [ROWS_REGROUPED] = "an operator's output",
    };
    const struct source *source = pass->source->source;
    text_printf(text, "  pass %d over %s, %d task%s\n", number,
                source ? source->type->rows : sources[pass->source->kind],
                pass->source->npartitions, pass->source->npartitions == 1 ? "" : "s");
    if (pass->program->is_reading)
        put_parsed(text, pass->program);
    put_steps(text, pass->program);
    for (size_t i = 0; i < pass->program->sinks.count; i++) {
        put_sink(text, program_sink(pass->program, i));
    }
}

static void put_plan(struct text *text, const struct lowering *lowering)
{
    size_t left = lowering->passes.count;
    int number = 1;
    for (int32_t depth = 0; left; depth++) {
        for (size_t i = 0; i < lowering->passes.count; i++) {
            const struct pass *pass = lowering_pass(lowering, (int32_t)i);
            if (pass->depth != depth)
                continue;
            put_pass(text, pass, number++);
            left--;
        }
    }
}

static dk_status count_tasks(const dk_frame *frames, size_t nframes, struct wanted_rows wanted,
                             dk_get get, size_t *out, dk_error *err)
{
    struct job job;
    dk_status status = job_init(&job, frames, nframes, wanted, get, err);
    if (status == DK_OK)
        *out = dk_graph_ntasks(job.graph);
    job_deinit(&job);
    return status;
}

/* `job` is lowered, not emitted, so its passes still have their programs. */
static dk_status put_job(struct text *text, struct job *job, size_t ntasks)
{
    text_puts(text, "expression\n");
    DK_TRY(put_frames(text, job));
    text_puts(text, "optimized\n");
    DK_TRY(explain_tree(job->dk, job->roots.data, job->roots.count, NULL, text));
    text_puts(text, "plan\n");
    put_plan(text, &job->lowering);
    text_printf(text, "  %zu tasks in all\n", ntasks);
    return DK_OK;
}

dk_status dk_explain(const dk_frame *frames, size_t nframes, char **out, dk_error *err)
{
    return dk_explain_with(frames, nframes, &(dk_compute_options){.error = err}, out);
}

dk_status dk_explain_with(const dk_frame *frames, size_t nframes, const dk_compute_options *options,
                          char **out)
{
    dk_error *err = options ? options->error : NULL;
    if (!nframes)
        return error_set(err, DK_EINVAL, "nothing to explain");
    DK_TRY(frames_check(frames, nframes, err));
    size_t ntasks = 0;
    dk_get get = NULL;
    const struct wanted_rows wanted = {.run = options ? &options->run : NULL,
                                       .stage_mode = STAGES_ALLOWED};
    DK_TRY(job_get(frames[0].dk, options, &get));
    DK_TRY(count_tasks(frames, nframes, wanted, get, &ntasks, err));
    struct job job;
    struct text text;
    text_init(&text, frames[0].dk->memory);
    dk_status status = job_lower(&job, frames, nframes, wanted, get, err);
    if (status == DK_OK &&
        (put_job(&text, &job, ntasks) != DK_OK || text_export(&text, out) != DK_OK))
        status = error_nomem(err);
    text_deinit(&text);
    job_deinit(&job);
    return status;
}
