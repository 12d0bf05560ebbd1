/* Programs of strangers: whether a morsel can go through one without harm. */
#include "column/functions/overflow.h"
#include "column/table.h"
#include "frame/exec/join_build.h"
#include "frame/exec/program.h"
#include "column/nullable.h"
#include "frame/exec/program_keys.h"

#define NO_DOMAIN (-1)

/* What a register holds once its step has run. */
struct known {
    bool is_set;
    bool is_one; /* one row for all: a literal, a scalar, and what is computed of them */
    int32_t domain;
    const struct view *literal; /* NULL: it is none */
    const struct step *step;
};

struct check {
    const struct program *program;
    struct known *registers;
    bool *selected; /* domains whose rows are known */
};

static bool is_domain(const struct check *check, int32_t domain)
{
    return domain >= 0 && (size_t)domain < check->program->domains.count;
}

static bool is_register(const struct check *check, int32_t reg)
{
    return reg >= 0 && (size_t)reg < check->program->types.count;
}

/* A register with values for each row of `domain`. */
static bool has_rows(const struct check *check, int32_t reg, int32_t domain)
{
    return is_register(check, reg) && check->registers[reg].is_set &&
           !check->registers[reg].is_one && check->registers[reg].domain == domain;
}

/* Other stages than the first and that of `domain` may not have run. */
static bool is_at_hand(const struct check *check, int32_t reg, int32_t domain)
{
    if (!is_register(check, reg) || !check->registers[reg].is_set)
        return false;
    int32_t stage = program_stage(check->program, check->registers[reg].step->domain);
    return !stage || stage == program_stage(check->program, domain);
}

static bool has_one(const struct check *check, int32_t reg, int32_t domain)
{
    return is_at_hand(check, reg, domain) && check->registers[reg].is_one;
}

static bool is_usable(const struct check *check, int32_t reg, int32_t domain)
{
    return has_rows(check, reg, domain) || has_one(check, reg, domain);
}

static dk_type type_of(const struct check *check, int32_t reg)
{
    return program_type(check->program, reg);
}

static bool has_keys(const struct check *check, int32_t reg, int32_t domain)
{
    return has_rows(check, reg, domain) && type_of(check, reg) != CONTAINER_TYPE;
}

/* ---- steps ---- */

static bool load_is_sound(const struct check *check, const struct step *step)
{
    const struct program *program = check->program;
    const struct domain *domain = program_domain(program, step->domain);
    if (!program->is_reading)
        return step->input >= 0 && step->number >= 0 && step->domain == 0;
    return !program_stage(program, step->domain) && step->number >= domain->first_load &&
           step->number < domain->first_load + domain->nloads;
}

static bool is_literal(const struct check *check, int32_t reg)
{
    return is_register(check, reg) && check->registers[reg].literal;
}

/* By the rule that gave the type when the step was made. */
static bool call_is_sound(const struct check *check, const struct step *step)
{
    struct function_use use = {.function = step->function, .ninputs = step->ninputs};
    if (!step->function)
        return false;
    for (int32_t i = 0; i < step->ninputs; i++) {
        int32_t reg = step->inputs[i];
        bool is_list = i > 0 && step->function->takes_list;
        if (is_list ? !is_literal(check, reg) : !is_usable(check, reg, step->domain))
            return false;
        use.inputs[i].type = type_of(check, reg);
        use.inputs[i].value = check->registers[reg].literal;
    }
    return function_resolve(&use, NULL) == DK_OK &&
           (!step->number || overflow_is_possible(step->function, use.type)) &&
           type_plain(use.type) == type_of(check, step->out);
}

/* Of the rows of the domain that its own is chosen from. */
static bool parent_has(const struct check *check, const struct step *step)
{
    return step->domain > 0 &&
           has_rows(check, step->inputs[0], program_domain(check->program, step->domain)->parent);
}

/* Build rows are only trusted as the expansion of the same join gave them. */
static bool join_step_is_sound(const struct check *check, const struct step *step)
{
    if (step->input < 0 || step->input >= check->program->njoins)
        return false;
    if (step->kind == STEP_EXPAND)
        return parent_has(check, step) && type_of(check, step->inputs[0]) == DK_INT32 &&
               type_of(check, step->out) == DK_INT32;
    for (int32_t i = 0; i < step->ninputs; i++) {
        if (!has_keys(check, step->inputs[i], step->domain))
            return false;
    }
    if (step->kind == STEP_PROBE)
        return type_of(check, step->out) == DK_INT32;
    const struct step *rows = check->registers[step->inputs[0]].step;
    return rows->kind == STEP_EXPAND && rows->input == step->input && step->number >= 0;
}

static bool step_is_sound(const struct check *check, const struct step *step)
{
    const struct program *program = check->program;
    dk_type out = type_of(check, step->out);
    switch (step->kind) {
    case STEP_LOAD:
        return load_is_sound(check, step);
    case STEP_LABELS:
        return !program->is_reading && step->domain == 0;
    case STEP_NUMBER:
    case STEP_POSITION:
        return out == DK_INT64;
    case STEP_LITERAL:
        return type_plain(step->col->type) == out && !program_stage(program, step->domain);
    case STEP_SCALAR:
        return step->number >= 0 && step->number < program->nscalars;
    case STEP_SPREAD:
        return has_one(check, step->inputs[0], step->domain) &&
               type_of(check, step->inputs[0]) == out;
    case STEP_TAKE:
        return parent_has(check, step) && type_of(check, step->inputs[0]) == out;
    case STEP_CALL:
        return call_is_sound(check, step);
    case STEP_PROBE:
    case STEP_EXPAND:
    case STEP_GATHER:
        return join_step_is_sound(check, step);
    case STEP_SELECT:
        break;
    }
    return false;
}

static bool count_is_sound(const struct step *step)
{
    bool has_one = step->kind == STEP_SELECT || step->kind == STEP_SPREAD ||
                   step->kind == STEP_TAKE || step->kind == STEP_EXPAND ||
                   step->kind == STEP_GATHER;
    if (step->kind == STEP_PROBE)
        return step->ninputs > 0;
    return step->kind == STEP_CALL || step->ninputs == (has_one ? 1 : 0);
}

static bool step_gives_one(const struct check *check, const struct step *step)
{
    if (step->kind != STEP_CALL)
        return step->kind == STEP_LITERAL || step->kind == STEP_SCALAR;
    for (int32_t i = 0; i < step->ninputs; i++) {
        if (!has_one(check, step->inputs[i], step->domain) && !is_literal(check, step->inputs[i]))
            return false;
    }
    return true;
}

static bool run_step(struct check *check, const struct step *step)
{
    if (!is_domain(check, step->domain) || !count_is_sound(step))
        return false;
    if (step->kind == STEP_SELECT || step->kind == STEP_EXPAND) {
        if (check->selected[step->domain] ||
            program_domain(check->program, step->domain)->is_expanded !=
                (step->kind == STEP_EXPAND))
            return false;
        check->selected[step->domain] = true;
    }
    if (step->kind == STEP_SELECT)
        return parent_has(check, step) && type_of(check, step->inputs[0]) == DK_BOOL;
    /* Stages do not run in the order of the steps, so no register is written twice. */
    if (!is_register(check, step->out) || check->registers[step->out].is_set || !step->col ||
        !check->selected[step->domain] || !step_is_sound(check, step))
        return false;
    struct known known = {true, step_gives_one(check, step), step->domain, NULL, step};
    if (step->kind == STEP_LITERAL) {
        known.literal = &step->col->literal->view;
        known.is_one = known.literal->nrows == 1;
        known.domain = known.is_one ? step->domain : NO_DOMAIN; /* nobody's rows */
    }
    check->registers[step->out] = known;
    return true;
}

/* ---- the rest ---- */

static bool domains_are_sound(const struct program *program)
{
    for (size_t i = 0; i < program->domains.count; i++) {
        const struct domain *domain = program_domain(program, (int32_t)i);
        bool has_parent = domain->parent >= 0 && (size_t)domain->parent < i;
        if (i == 0 ? domain->parent != -1 || domain->is_expanded : !has_parent)
            return false;
        if (domain->nloads && program_stage(program, (int32_t)i))
            return false;
        if (domain->first_load < 0 || domain->nloads < 0 ||
            (size_t)domain->first_load + (size_t)domain->nloads > program->loads.count)
            return false;
    }
    return program->domains.count > 0;
}

static bool loads_are_sound(const struct program *program)
{
    for (size_t i = 0; i < program->loads.count; i++) {
        if (vector_int(&program->loads, i) < 0)
            return false;
    }
    return program->is_reading || !program->loads.count;
}

static bool specs_are_sound(const struct check *check, const struct sink *sink)
{
    const struct agg_spec *specs = sink->specs.data;
    for (size_t i = 0; i < sink->specs.count; i++) {
        dk_type type = DK_BOOL;
        if (specs[i].agg >= AGG_COUNT_OF || !(specs[i].part >= 0 && specs[i].part <= 1))
            return false;
        if (specs[i].agg == AGG_SIZE)
            continue;
        if (specs[i].input < 0 || (size_t)specs[i].input >= sink->registers.count)
            return false;
        int32_t reg = vector_int(&sink->registers, (size_t)specs[i].input);
        if (agg_type(specs[i].agg, type_of(check, reg), &type, NULL) != DK_OK)
            return false;
        if (!agg_takes_two(specs[i].agg))
            continue;
        if (specs[i].other < 0 || (size_t)specs[i].other >= sink->registers.count)
            return false;
        reg = vector_int(&sink->registers, (size_t)specs[i].other);
        if (agg_type(specs[i].agg, type_of(check, reg), &type, NULL) != DK_OK)
            return false;
    }
    return true;
}

static bool aggregation_is_sound(const struct check *check, const struct sink *sink)
{
    const struct aggregation *aggregation = &sink->grouped->aggregation;
    struct sink_keys keys = sink_keys_of(check->program, sink);
    for (int32_t i = 0; i < keys.count; i++) {
        if (!has_keys(check, keys.registers[i], sink->domain))
            return false;
    }
    return !aggregation->limit || (aggregation->limit > 0 && sink->specs.count);
}

static bool sink_is_sound(const struct check *check, const struct sink *sink)
{
    if (!is_domain(check, sink->domain) || !check->selected[sink->domain])
        return false;
    for (size_t i = 0; i < sink->registers.count; i++) {
        if (!has_rows(check, vector_int(&sink->registers, i), sink->domain))
            return false;
    }
    int32_t labels = sink->grouped ? sink->key : sink->index;
    if (labels != NO_REGISTER && !has_keys(check, labels, sink->domain))
        return false;
    if (sink->grouped)
        return specs_are_sound(check, sink) && aggregation_is_sound(check, sink);
    return sink->names.count == sink->registers.count &&
           (!sink->is_series || sink->registers.count == 1);
}

static bool run(struct check *check)
{
    const struct program *program = check->program;
    check->selected[0] = true;
    for (size_t i = 0; i < program->steps.count; i++) {
        if (!run_step(check, &program_steps(program)[i]))
            return false;
    }
    for (size_t i = 0; i < program->sinks.count; i++) {
        if (!sink_is_sound(check, program_sink(program, i)))
            return false;
    }
    return program->sinks.count > 0;
}

dk_status program_check(const struct program *program, dk_error *err)
{
    struct arena scratch;
    if (program->limit < 0 || program->nscalars < 0 || program->njoins < 0 ||
        (size_t)program->njoins > program->steps.count || !domains_are_sound(program) ||
        !loads_are_sound(program))
        return error_set(err, DK_EPARSE, "a serialized query plan is damaged");
    arena_init(&scratch, program->memory);
    struct check check = {.program = program};
    check.registers = arena_calloc(&scratch, program->types.count * sizeof(*check.registers));
    check.selected = arena_calloc(&scratch, program->domains.count * sizeof(*check.selected));
    dk_status status = check.registers && check.selected ? DK_OK : error_nomem(err);
    if (status == DK_OK && !run(&check))
        status = error_set(err, DK_EPARSE, "a serialized query plan is damaged");
    arena_deinit(&scratch);
    return status;
}

/* ---- the arguments of a pass ---- */

static size_t count_build_tables(const struct program *program)
{
    return (size_t)program->njoins * BUILD_SIDE_TABLES;
}

static bool table_has(const dk_table *table, int32_t column, dk_type type)
{
    return column < table->ncolumns && table->columns[column]->view.type == type;
}

static bool source_has(const struct source *source, int32_t column, dk_type type)
{
    return column < source->type->ncolumns(source) &&
           source->type->column(source, column, NULL) == type;
}

static bool step_takes(const struct program *program, const struct step *step,
                       const struct source *source, dk_table *const *tables, size_t ninputs)
{
    dk_type type = step->kind == STEP_SELECT ? DK_BOOL : program_type(program, step->out);
    switch (step->kind) {
    case STEP_LOAD:
        if (source)
            return source_has(source, vector_int(&program->loads, (size_t)step->number), type);
        return (size_t)step->input < ninputs && tables[step->input]->nrows == tables[0]->nrows &&
               table_has(tables[step->input], step->number, type);
    case STEP_LABELS:
        return table_index_storage(tables[0]) == type;
    case STEP_SCALAR: {
        const dk_table *scalar =
            tables[ninputs + count_build_tables(program) + (size_t)step->number];
        return scalar->nrows == 1 && table_has(scalar, 0, type);
    }
    default:
        return true;
    }
}

/* A column that no step uses is read, too. */
static bool loads_are_of(const struct program *program, const struct source *source)
{
    for (size_t i = 0; i < program->loads.count; i++) {
        if (vector_int(&program->loads, i) >= source->type->ncolumns(source))
            return false;
    }
    return true;
}

bool program_takes(const struct program *program, const struct source *source, int64_t partition,
                   dk_table *const *tables, size_t ntables)
{
    size_t nothers = count_build_tables(program) + (size_t)program->nscalars;
    if (program->is_reading != (source != NULL) || ntables < nothers)
        return false;
    if (source ? partition < 0 || partition >= source->type->npartitions(source) ||
                     !loads_are_of(program, source)
               : ntables == nothers)
        return false;
    for (size_t i = 0; i < program->steps.count; i++) {
        if (!step_takes(program, &program_steps(program)[i], source, tables, ntables - nothers))
            return false;
    }
    return true;
}
