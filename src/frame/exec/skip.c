/* The rows of a pass whose sinks are all behind some filters fulfil what their masks compare: a
 * column of the source with a literal or a runtime filter, and several of these joined by "and". */
#include "frame/exec/skip.h"

#include "column/kernels/join/key_filter.h"
#include "column/table.h"
#include "frame/exec/dictionary_filter.h"

struct search {
    const struct program *program;
    const struct pass_input *input;
    struct source_condition *out;
    int32_t count;
    bool takes_runtime_filters;
};

/* The step that gives the values of a register, before any filter; NULL: there is none. */
static const struct step *step_of(const struct program *program, int32_t reg)
{
    const struct step *steps = program_steps(program);
    for (size_t i = 0; i < program->steps.count; i++) {
        if (steps[i].kind != STEP_SELECT && steps[i].out == reg)
            return steps[i].kind == STEP_TAKE ? step_of(program, steps[i].inputs[0]) : &steps[i];
    }
    return NULL;
}

static void add_comparison(struct search *search, const struct step *call)
{
    enum function_id id = call->function->id;
    if (id != FUNCTION_EQ && !function_compares_order(call->function))
        return;
    const struct step *left = step_of(search->program, call->inputs[0]);
    const struct step *right = step_of(search->program, call->inputs[1]);
    if (!left || !right || search->count == CONDITIONS_MAX)
        return;
    bool is_turned = left->kind == STEP_LITERAL;
    const struct step *column = is_turned ? right : left, *literal = is_turned ? left : right;
    if (column->kind != STEP_LOAD || literal->kind != STEP_LITERAL ||
        literal->col->literal->view.nrows != 1)
        return;
    bool is_less = (id == FUNCTION_LT || id == FUNCTION_LE) != is_turned;
    enum source_comparison order = is_less ? SOURCE_LESS : SOURCE_GREATER;
    search->out[search->count++] = (struct source_condition){
        column->number, id == FUNCTION_EQ ? SOURCE_EQUAL : order, &literal->col->literal->view};
}

/* Statistics describe the values that are not null, so null keys must not pass. */
static void add_runtime_filter(struct search *search, const struct step *call)
{
    const struct step *column = step_of(search->program, call->inputs[0]);
    const struct step *keys = step_of(search->program, call->inputs[1]);
    if (!column || !keys || column->kind != STEP_LOAD || keys->kind != STEP_SCALAR ||
        search->count == CONDITIONS_MAX || !search->input->scalars)
        return;
    const struct view *filter = &search->input->scalars[keys->number]->columns[0]->view;
    if (search->takes_runtime_filters && key_filter_drops_nulls(filter))
        search->out[search->count++] =
            (struct source_condition){column->number, SOURCE_AMONG, filter};
}

/* Such a call makes some rows of its first input null, and none true that was not. */
static bool only_adds_nulls(const struct step *step)
{
    return step->kind == STEP_CALL && step->function->only_adds_nulls;
}

/* Adds what holds wherever `mask` is true. So the search ends at "not" and "or". */
static void add_conditions(struct search *search, int32_t mask, int depth)
{
    const struct step *step = step_of(search->program, mask);
    while (step && only_adds_nulls(step))
        step = step_of(search->program, step->inputs[0]);
    if (!step || step->kind != STEP_CALL || step->ninputs != 2 || depth == CONDITIONS_MAX)
        return;
    if (step->function->id == FUNCTION_AND) {
        add_conditions(search, step->inputs[0], depth + 1);
        add_conditions(search, step->inputs[1], depth + 1);
    } else if (step->function->id == FUNCTION_RUNTIME_FILTER) {
        add_runtime_filter(search, step);
    } else {
        add_comparison(search, step);
    }
}

static bool is_within(const struct program *program, int32_t domain, int32_t outer)
{
    while (domain && domain != outer)
        domain = program_domain(program, domain)->parent;
    return domain == outer;
}

/* Whether the filter of `domain` is upstream of all sinks. */
static bool filters_all_sinks(const struct program *program, int32_t domain)
{
    for (size_t i = 0; i < program->sinks.count; i++) {
        if (!is_within(program, program_sink(program, i)->domain, domain))
            return false;
    }
    return true;
}

/* The optimizer adds runtime filters, so they must not hide the error of a call upstream. */
static bool has_only_predicates_before(const struct program *program, int32_t domain)
{
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        if (step->kind == STEP_CALL && !is_within(program, step->domain, domain) &&
            !step_is_safe_predicate(step) && !only_adds_nulls(step))
            return false;
    }
    return true;
}

static bool makes_categories_before(const struct program *program, int32_t domain)
{
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        if (step->kind == STEP_CALL && program_type(program, step->out) == DK_CATEGORY &&
            !is_within(program, step->domain, domain))
            return true;
    }
    return false;
}

/* The words of a category are those of all rows. */
static bool has_categories(const struct program *program, const struct source *source)
{
    for (size_t i = 0; i < program->loads.count; i++) {
        if (source->type->column(source, vector_int(&program->loads, i), NULL) == DK_CATEGORY)
            return true;
    }
    return false;
}

int32_t skip_conditions(const struct program *program, const struct pass_input *input,
                        struct source_condition *out)
{
    const struct source *source = input->source;
    struct search search = {.program = program, .input = input, .out = out};
    const struct step *steps = program_steps(program);
    if (!source->type->skip || has_categories(program, source))
        return 0;
    /* A filter is only left after a join if the join has to see all rows. */
    for (size_t i = 0; i < program->steps.count && steps[i].kind != STEP_PROBE; i++) {
        if (steps[i].kind == STEP_SELECT && filters_all_sinks(program, steps[i].domain) &&
            !makes_categories_before(program, steps[i].domain)) {
            search.takes_runtime_filters = has_only_predicates_before(program, steps[i].domain);
            add_conditions(&search, steps[i].inputs[0], 0);
        }
    }
    return search.count;
}
