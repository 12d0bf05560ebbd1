#include "frame/exec/strips.h"

#include "io/fs/fs.h"
#include "io/source.h"

/* ---- what belongs together ---- */

/* Registers point to others of their strip, and in the end to the one that stands for it. */
static int32_t find_root(int32_t *next, int32_t reg)
{
    while (next[reg] != reg) {
        next[reg] = next[next[reg]];
        reg = next[reg];
    }
    return reg;
}

static void join(int32_t *next, int32_t a, int32_t b)
{
    next[find_root(next, a)] = find_root(next, b);
}

static bool needs_load(const struct step *step, const bool *are_loaded)
{
    bool needs = step->kind == STEP_LOAD;
    for (int32_t i = 0; i < step->ninputs; i++)
        needs |= are_loaded[step->inputs[i]];
    return needs;
}

/* Literals and the like join nobody. */
static void join_steps(const struct program *program, int32_t *next, bool *are_loaded)
{
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        are_loaded[step->out] = needs_load(step, are_loaded);
        for (int32_t j = 0; j < step->ninputs; j++) {
            if (are_loaded[step->inputs[j]])
                join(next, step->out, step->inputs[j]);
        }
    }
}

/* Aggregates of two columns need both, also where one is the same in every row. */
static void join_pairs(const struct sink *sink, int32_t *next, bool *are_loaded)
{
    const struct agg_spec *specs = sink->specs.data;
    for (size_t i = 0; i < sink->specs.count; i++) {
        if (!agg_takes_two(specs[i].agg))
            continue;
        int32_t a = vector_int(&sink->registers, (size_t)specs[i].input);
        int32_t b = vector_int(&sink->registers, (size_t)specs[i].other);
        if (are_loaded[a] || are_loaded[b]) {
            are_loaded[a] = are_loaded[b] = true;
            join(next, a, b);
        }
    }
}

/* Rows of groups need their key and each other; collected ones come together in the end. */
static void join_sinks(const struct program *program, int32_t *next, bool *are_loaded)
{
    for (size_t i = 0; i < program->sinks.count; i++) {
        const struct sink *sink = program_sink(program, i);
        if (sink->key == NO_REGISTER) {
            join_pairs(sink, next, are_loaded);
            continue;
        }
        int32_t first = are_loaded[sink->key] ? sink->key : NO_REGISTER;
        for (size_t j = 0; j < sink->registers.count; j++) {
            int32_t reg = vector_int(&sink->registers, j);
            if (are_loaded[reg] && first != NO_REGISTER)
                join(next, first, reg);
            else if (are_loaded[reg])
                first = reg;
        }
    }
}

/* A remote file is fetched once, with all columns. */
static void join_all(const struct program *program, int32_t *next, const bool *are_loaded)
{
    int32_t first = NO_REGISTER;
    for (int32_t reg = 0; (size_t)reg < program->registers.count; reg++) {
        if (!are_loaded[reg])
            continue;
        first = first == NO_REGISTER ? reg : first;
        join(next, reg, first);
    }
}

/* ---- numbers ---- */

/* Numbers strips by their first load, and puts neighbours together if they are too many. */
static void number_strips(const struct program *program, int32_t *next, const bool *are_loaded,
                          struct strips *out)
{
    int32_t count = 0;
    for (size_t i = 0; i < out->nregisters; i++)
        out->of_registers[i] = -1;
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        int32_t root = step->kind == STEP_LOAD ? find_root(next, step->out) : NO_REGISTER;
        if (root != NO_REGISTER && out->of_registers[root] < 0)
            out->of_registers[root] = count++;
    }
    out->count = count < STRIPS_MAX ? count : STRIPS_MAX;
    for (size_t i = 0; i < out->nregisters; i++) {
        if (are_loaded[i])
            out->of_registers[i] = out->of_registers[find_root(next, (int32_t)i)];
    }
    for (size_t i = 0; i < out->nregisters && count > STRIPS_MAX; i++) {
        if (are_loaded[i])
            out->of_registers[i] = (int32_t)((int64_t)out->of_registers[i] * STRIPS_MAX / count);
    }
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        if (step->kind == STEP_LOAD)
            out->of_loads[step->number] = out->of_registers[step->out];
    }
}

/* ---- what is wanted of them ---- */

int32_t strips_of_groups(const struct strips *strips, const struct sink *sink)
{
    int32_t strip = strips->of_registers[sink->key];
    for (size_t i = 0; i < sink->registers.count && strip < 0; i++)
        strip = strips->of_registers[vector_int(&sink->registers, i)];
    return strip < 0 ? 0 : strip;
}

/* Strip 0 has what needs no load. */
static int32_t strip_of(const struct strips *strips, int32_t reg)
{
    return strips->of_registers[reg] < 0 ? 0 : strips->of_registers[reg];
}

static void needs_values(struct strips *strips, int32_t strip)
{
    strips->wanted[strip] |= WANTS_VALUES;
}

static void look_at_reduction(const struct sink *sink, struct strips *out)
{
    const struct agg_spec *specs = sink->specs.data;
    for (size_t i = 0; i < sink->specs.count; i++) {
        enum agg agg = specs[i].agg;
        if (agg == AGG_SIZE)
            continue;
        int32_t reg = vector_int(&sink->registers, (size_t)specs[i].input);
        bool is_bound = agg == AGG_MIN || agg == AGG_MAX;
        if (!sink->grouped->aggregation.uses_statistics || out->of_registers[reg] < 0 ||
            (!is_bound && agg != AGG_COUNT))
            needs_values(out, strip_of(out, reg));
        else
            out->wanted[strip_of(out, reg)] |= is_bound ? WANTS_BOUNDS : WANTS_COUNTS;
    }
}

/* Finds the strips for which statistics are enough: reductions want the bounds or the counts of
 * their columns, as they were loaded, and nobody wants more. */
static void find_by_statistics(const struct program *program, struct strips *out)
{
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        if (step->kind != STEP_LOAD)
            needs_values(out, strip_of(out, step->out));
    }
    for (size_t i = 0; i < program->sinks.count; i++) {
        const struct sink *sink = program_sink(program, i);
        if (sink->grouped && sink->key == NO_REGISTER)
            look_at_reduction(sink, out);
        else if (sink->grouped)
            needs_values(out, strips_of_groups(out, sink));
        for (int32_t strip = 0; !sink->grouped && strip < STRIPS_MAX; strip++)
            needs_values(out, strip); /* it collects rows */
    }
}

/* Rows that are selected, or no more than some, are found with all columns at hand. */
static bool may_be_apart(const struct program *program, const struct source *source)
{
    return source && source->type->again && program->loads.count && program->domains.count == 1 &&
           !program->limit;
}

dk_status strips_find(const struct program *program, const struct source *source,
                      struct strips *out)
{
    size_t nregisters = program->registers.count;
    *out = (struct strips){.memory = program->memory, .count = 1};
    if (!may_be_apart(program, source))
        return DK_OK;
    out->nloads = program->loads.count;
    out->nregisters = nregisters;
    out->of_loads = memory_calloc(out->memory, out->nloads * sizeof(*out->of_loads));
    out->of_registers = memory_alloc(out->memory, nregisters * sizeof(*out->of_registers));
    int32_t *next = memory_alloc(out->memory, nregisters * sizeof(*next));
    bool *are_loaded = memory_calloc(out->memory, nregisters * sizeof(*are_loaded));
    dk_status status = out->of_loads && out->of_registers && next && are_loaded ? DK_OK : DK_ENOMEM;
    if (status == DK_OK) {
        for (size_t i = 0; i < nregisters; i++)
            next[i] = (int32_t)i;
        join_steps(program, next, are_loaded);
        join_sinks(program, next, are_loaded);
        if (fs_is_url(source->type->path(source)))
            join_all(program, next, are_loaded);
        number_strips(program, next, are_loaded, out);
        find_by_statistics(program, out);
    }
    memory_free(out->memory, next, nregisters * sizeof(*next));
    memory_free(out->memory, are_loaded, nregisters * sizeof(*are_loaded));
    return status;
}

void strips_free(struct strips *strips)
{
    memory_free(strips->memory, strips->of_loads, strips->nloads * sizeof(*strips->of_loads));
    memory_free(strips->memory, strips->of_registers,
                strips->nregisters * sizeof(*strips->of_registers));
}
