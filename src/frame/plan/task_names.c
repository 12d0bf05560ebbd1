/* The names in the keys of tasks, which dashboards and profiles show. Those of a pass begin with
 * its operators, because a task prefix ends at the first word that is not alphabetic. */
#include <stdio.h>

#include "base/commit_marks.h"
#include "base/text.h"
#include "frame/expr/date32.h"
#include "frame/ops/operator.h"
#include "frame/plan/emission.h"

static struct token sink_token(const struct sink *sink)
{
    const int64_t parts[4] = {sink->domain, sink->key, sink->index, sink->is_series};
    const struct vector *registers = &sink->registers;
    const struct col *const *aggregates = sink->columns.data;
    const char *const *names = sink->names.data;
    struct token token = token_of(parts, sizeof(parts));
    token = token_mix(token, token_of(registers->data, registers->count * sizeof(int32_t)));
    if (sink->grouped)
        token = token_mix(token, sink->grouped->node.token);
    for (size_t i = 0; i < sink->columns.count; i++)
        token = token_mix(token, aggregates[i]->node.token);
    for (size_t i = 0; i < sink->names.count; i++)
        token = token_mix(token, token_of_text(names[i]));
    return token;
}

/* The same work has the same key, whatever else is computed beside it. */
static struct token pass_token(const struct pass *pass)
{
    const struct program *program = pass->program;
    const struct col *const *columns = program->registers.data;
    struct token token = pass->source->node.token;
    token = token_mix(token, token_of(&program->limit, sizeof(program->limit)));
    if (program->is_analyzed)
        token = token_mix(token, token_of_text("analyzed"));
    token = token_mix(token, token_of(&pass->npartitions, sizeof(pass->npartitions)));
    for (size_t i = 0; i < program->registers.count; i++)
        token = token_mix(token, columns[i]->node.token);
    for (size_t i = 0; i < program->domains.count; i++)
        token = token_mix(token, program_domain(program, (int32_t)i)->rows->node.token);
    for (size_t i = 0; i < program->sinks.count; i++)
        token = token_mix(token, sink_token(program_sink(program, i)));
    return token;
}

const char *label_of_source(const struct rowset *source)
{
    switch (source->kind) {
    case ROWS_SOURCE:
        return source->source->type->label;
    case ROWS_ALIGN:
        return "align";
    case ROWS_MAP:
        return source->call->function->has_effects ? COMMIT_MARK_MAPPED
                                                   : source->call->function->name;
    case ROWS_REGROUPED:
        return operator_task_name(source->regroup->operator);
    case ROWS_REDUCE:
        return "reduced";
    default:
        return "grouped";
    }
}

/* Neighbouring steps of one kind are named once. */
static void put_operators(struct text *text, const struct program *program)
{
    const struct step *steps = program_steps(program);
    enum step_kind last = STEP_LOAD;
    for (size_t i = 0; i < program->steps.count && text->length < 50; i++) {
        enum step_kind kind = steps[i].kind;
        if (kind != last && (kind == STEP_PROBE || (kind == STEP_SELECT && last != STEP_PROBE))) {
            text_puts(text, kind == STEP_PROBE ? "-hash-join-probe" : "-filter");
            last = kind;
        }
    }
    for (size_t i = 0; i < program->sinks.count; i++) {
        const struct rowset *grouped = program_sink(program, i)->grouped;
        if (grouped) {
            text_printf(text, "-%s", label_of_aggregation(grouped));
            break;
        }
    }
}

static void put_functions(struct text *text, const struct program *program)
{
    const struct step *steps = program_steps(program);
    for (size_t i = 0; i < program->sinks.count; i++) {
        const struct sink *sink = program_sink(program, i);
        const struct agg_spec *specs = sink->specs.data;
        for (size_t k = 0; k < sink->specs.count && text->length < 60; k++)
            text_printf(text, "-%s", agg_name(specs[k].agg));
    }
    for (size_t i = 0; i < program->steps.count && text->length < 60; i++) {
        if (steps[i].function && !steps[i].function->symbol && !date32_of(steps[i].col))
            text_printf(text, "-%s", step_name(&steps[i]));
    }
}

/* "read-csv-filter-hash-aggregate-max-min-dt.round-5f0c9a7e" */
const char *label_of_pass(struct lowering *lowering, const struct pass *pass)
{
    char token[33];
    token_text(pass_token(pass), token);
    struct text text;
    text_init(&text, lowering->memory);
    text_puts(&text, label_of_source(pass->source));
    put_operators(&text, pass->program);
    put_functions(&text, pass->program);
    text_printf(&text, "-%.12s", token);
    const char *label =
        text_status(&text) == DK_OK ? arena_strdup(&lowering->arena, text.data) : NULL;
    text_deinit(&text);
    return label;
}

const char *emission_label(struct emission *emission, const struct pass *pass, const char *part,
                           size_t sink, int level)
{
    char text[192];
    snprintf(text, sizeof(text), "%s-%zu-%d-%s", part, sink, level, pass->label);
    return arena_strdup(&emission->lowering->arena, text);
}
