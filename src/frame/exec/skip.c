/* The rows of a pass whose sinks are all behind some filters fulfil what their masks compare: a
 * column of the source with a literal or a runtime filter, and several of these joined by "and" and
 * "or". */
#include "frame/exec/skip.h"

#include "column/kernels/join/key_filter.h"
#include "column/kernels/sort/sort_keys.h"
#include "column/table.h"
#include "frame/exec/dictionary_filter.h"
#include "io/conditions.h"

/* Masks are DAGs, and are walked here as trees. */
#define VISITS_MAX 256

struct search {
    const struct program *program;
    const struct pass_input *input;
    struct source_condition *out;
    int32_t count;
    int32_t nvisits;
    bool hides_no_error;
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

/* NULL: the register holds no literal. */
static const struct view *literal_of(const struct search *search, int32_t reg)
{
    const struct step *step = step_of(search->program, reg);
    return step && step->kind == STEP_LITERAL ? &step->col->literal->view : NULL;
}

/* This and the functions below return whether they have added a condition. Categories do not
 * compare as their stored values do. */
static bool add_test(struct search *search, int32_t reg, enum source_comparison comparison,
                     const struct view *literal)
{
    const struct step *column = step_of(search->program, reg);
    if (!column || column->kind != STEP_LOAD || program_type(search->program, reg) == DK_CATEGORY)
        return false;
    search->out[search->count++] = (struct source_condition){column->number, comparison, literal};
    return true;
}

static bool add_comparison(struct search *search, const struct step *call)
{
    enum function_id id = call->function->id;
    bool is_turned = literal_of(search, call->inputs[0]) != NULL;
    const struct view *literal = literal_of(search, call->inputs[!is_turned]);
    bool is_less = (id == FUNCTION_LT || id == FUNCTION_LE) != is_turned;
    enum source_comparison order = is_less ? SOURCE_LESS : SOURCE_GREATER;
    return literal && literal->nrows == 1 &&
           add_test(search, call->inputs[is_turned], id == FUNCTION_EQ ? SOURCE_EQUAL : order,
                    literal);
}

static bool add_membership(struct search *search, const struct step *call)
{
    const struct view *members = literal_of(search, call->inputs[1]);
    return members && !view_count_missing(members) && view_ascends(members) &&
           add_test(search, call->inputs[0], SOURCE_EQUAL, members);
}

/* With na=True, nulls pass too. */
static bool add_prefix(struct search *search, const struct step *call)
{
    const struct view *prefix = literal_of(search, call->inputs[1]);
    if (call->ninputs > 2) {
        const struct view *na = literal_of(search, call->inputs[2]);
        if (!na || (na->type == DK_BOOL && *(const uint8_t *)na->data))
            return false;
    }
    return prefix && prefix->type == DK_TEXT && prefix->nrows == 1 &&
           add_test(search, call->inputs[0], SOURCE_PREFIX, prefix);
}

/* Statistics describe the values that are not null, so null keys must not pass. */
static bool add_runtime_filter(struct search *search, const struct step *call)
{
    const struct step *keys = step_of(search->program, call->inputs[1]);
    if (!keys || keys->kind != STEP_SCALAR || !search->input->scalars)
        return false;
    const struct view *filter = &search->input->scalars[keys->number]->columns[0]->view;
    return key_filter_drops_nulls(filter) &&
           add_test(search, call->inputs[0], SOURCE_AMONG, filter);
}

/* Such a call makes some rows of its first input null, and none true that was not. */
static bool only_adds_nulls(const struct step *step)
{
    return step->kind == STEP_CALL && step->function->only_adds_nulls;
}

static bool is_null_test(const struct step *call)
{
    return call->function->id == FUNCTION_ISNA || call->function->id == FUNCTION_NOTNA;
}

static bool add_condition(struct search *search, int32_t mask);

/* One operand of "and" holds by itself, whereas "or" needs both. */
static bool add_operator(struct search *search, const struct step *call, enum source_comparison how)
{
    int32_t first = search->count++;
    search->out[first] = (struct source_condition){.comparison = how};
    /* Chains nest to the left, and would use up the room with their operators. */
    bool has_right = add_condition(search, call->inputs[1]);
    bool has_left = add_condition(search, call->inputs[0]);
    if (has_left && has_right)
        return true;
    search->count = how == SOURCE_AND ? search->count - 1 : first;
    memmove(&search->out[first], &search->out[first + 1],
            (size_t)(search->count - first) * sizeof(*search->out));
    return search->count > first;
}

/* Adds a condition that holds wherever `mask` is true. So the search ends at "not". */
static bool add_condition(struct search *search, int32_t mask)
{
    const struct step *step = step_of(search->program, mask);
    while (step && only_adds_nulls(step))
        step = step_of(search->program, step->inputs[0]);
    if (!step || step->kind != STEP_CALL || search->count == CONDITIONS_MAX ||
        ++search->nvisits > VISITS_MAX)
        return false;
    enum function_id id = step->function->id;
    if (id == FUNCTION_AND)
        return add_operator(search, step, SOURCE_AND);
    if (id == FUNCTION_EQ || function_compares_order(step->function))
        return add_comparison(search, step);
    if (!search->hides_no_error)
        return false;
    if (id == FUNCTION_OR)
        return add_operator(search, step, SOURCE_OR);
    if (id == FUNCTION_ISIN)
        return add_membership(search, step);
    if (id == FUNCTION_RUNTIME_FILTER)
        return add_runtime_filter(search, step);
    if (is_null_test(step))
        return add_test(search, step->inputs[0],
                        id == FUNCTION_ISNA ? SOURCE_NULL : SOURCE_NOT_NULL, NULL);
    return step->function == function_find("str.startswith") && add_prefix(search, step);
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

/* Only comparisons may skip the rows in which a call upstream could fail. */
static bool has_only_predicates_before(const struct program *program, int32_t domain)
{
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        if (step->kind == STEP_CALL && !is_within(program, step->domain, domain) &&
            !step_is_safe_predicate(step) && !is_null_test(step) && !only_adds_nulls(step))
            return false;
    }
    return true;
}

/* Whether a step before the filter makes categories, or numbers the rows of an earlier filter. */
static bool needs_dropped_rows(const struct program *program, int32_t domain)
{
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        bool makes_categories =
            step->kind == STEP_CALL && program_type(program, step->out) == DK_CATEGORY;
        if ((makes_categories || (step->kind == STEP_NUMBER && step->domain)) &&
            !is_within(program, step->domain, domain))
            return true;
    }
    return false;
}

bool skip_reads_categories(const struct program *program, const struct source *source)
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
    if (!source->type->skip)
        return 0;
    /* A filter is only left after a join if the join has to see all rows. */
    for (size_t i = 0; i < program->steps.count && steps[i].kind != STEP_PROBE; i++) {
        if (steps[i].kind == STEP_SELECT && filters_all_sinks(program, steps[i].domain) &&
            !needs_dropped_rows(program, steps[i].domain)) {
            search.hides_no_error = has_only_predicates_before(program, steps[i].domain);
            if (search.hides_no_error || !skip_reads_categories(program, source))
                add_condition(&search, steps[i].inputs[0]);
        }
    }
    return search.count;
}
