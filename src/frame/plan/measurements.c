#include "frame/plan/measurements.h"

#include <string.h>

#include "frame/plan/lower_top.h"

/* The results of an operator's tasks with one function, such as the partials of an aggregation. */
struct stage {
    const char *function;
    int64_t nbytes;
    struct stage *next;
};

void measurements_init(struct measurements *measurements, struct memory *memory)
{
    arena_init(&measurements->arena, memory);
    node_map_init(&measurements->of_rows, memory);
}

void measurements_deinit(struct measurements *measurements)
{
    node_map_deinit(&measurements->of_rows);
    arena_deinit(&measurements->arena);
}

const struct measurement *measurements_find(const struct measurements *measurements,
                                            const struct rowset *rows)
{
    return node_map_get(&measurements->of_rows, rows, 0);
}

static int64_t larger(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

/* Adds the time, and keeps the larger rows and bytes. NULL: out of memory. */
static struct measurement *add_counter(struct measurements *measurements, const struct rowset *rows,
                                       struct counter counter)
{
    struct measurement *found =
        (struct measurement *)(uintptr_t)measurements_find(measurements, rows);
    if (!found) {
        found = arena_calloc(&measurements->arena, sizeof(*found));
        if (!found || node_map_put(&measurements->of_rows, rows, 0, found) != DK_OK)
            return NULL;
    }
    found->ns += counter.ns;
    found->nrows = larger(found->nrows, counter.nrows);
    found->nbytes = larger(found->nbytes, counter.nbytes);
    return found;
}

dk_status measurements_add_task(struct measurements *measurements, const struct rowset *rows,
                                const char *function, struct counter task)
{
    struct measurement *found = add_counter(measurements, rows, task);
    if (!found)
        return DK_ENOMEM;
    struct stage **stage = &found->stages;
    while (*stage && strcmp((*stage)->function, function) != 0)
        stage = &(*stage)->next;
    if (!*stage && !(*stage = arena_calloc(&measurements->arena, sizeof(**stage))))
        return DK_ENOMEM;
    (*stage)->function = function;
    (*stage)->nbytes += task.nbytes;
    found->nbytes = larger(found->nbytes, (*stage)->nbytes);
    return DK_OK;
}

/* ---- passes ---- */

/* The filter that drops probe rows without a match is part of its join, and that before a top-k
 * of its input. */
static const struct rowset *operator_of_domain(const struct program *program, int32_t domain)
{
    const struct rowset *rows = domain ? program_domain(program, domain)->rows : program->source;
    if (domain && is_top_filter(rows))
        return operator_of_domain(program, program_domain(program, domain)->parent);
    const struct col *mask = rows->kind == ROWS_FILTER ? rows->column : NULL;
    return mask && mask->ninputs && mask->inputs[0]->kind == COL_PROBE ? mask->inputs[0]->a->rows
                                                                       : rows;
}

static const struct rowset *operator_of_sink(const struct program *program, const struct sink *sink)
{
    return sink->grouped ? sink->grouped : operator_of_domain(program, sink->domain);
}

/* An expression counts for the first operator that uses it: `users` has one for each register. */
static const struct rowset *operator_of_step(const struct program *program, const struct step *step,
                                             const struct rowset *const *users)
{
    if (step->kind == STEP_PROBE)
        return step->col->a->rows;
    if (step->kind == STEP_CALL && users[step->out])
        return users[step->out];
    return operator_of_domain(program, step->domain);
}

static dk_status add_sinks(struct measurements *measurements, const struct program *program,
                           const struct counter *counters, const struct rowset **users)
{
    for (size_t i = 0; i < program->sinks.count; i++) {
        const struct sink *sink = program_sink(program, i);
        const struct rowset *rows = operator_of_sink(program, sink);
        for (size_t k = 0; k < sink->registers.count; k++)
            users[vector_int(&sink->registers, k)] = rows;
        if (sink->key != NO_REGISTER)
            users[sink->key] = rows;
        if (!add_counter(measurements, rows, counters[counter_of_sink(program, i)]))
            return DK_ENOMEM;
    }
    return DK_OK;
}

static dk_status add_steps(struct measurements *measurements, const struct program *program,
                           const struct counter *counters, const struct rowset **users)
{
    for (size_t i = program->steps.count; i-- > 0;) {
        const struct step *step = &program_steps(program)[i];
        const struct rowset *rows = operator_of_step(program, step, users);
        struct counter counter = counters[counter_of_step(program, step)];
        for (int32_t k = 0; k < step->ninputs; k++)
            users[step->inputs[k]] = rows;
        if (step->kind != STEP_SELECT && step->kind != STEP_EXPAND)
            counter.nrows = 0;
        if (!add_counter(measurements, rows, counter))
            return DK_ENOMEM;
    }
    return DK_OK;
}

dk_status measurements_add_pass(struct measurements *measurements, const struct program *program,
                                const struct counter *counters)
{
    const struct rowset **users =
        arena_calloc(&measurements->arena, (program->types.count + 1) * sizeof(*users));
    struct measurement *input = add_counter(measurements, program->source, counters[COUNTER_INPUT]);
    if (!users || !input)
        return DK_ENOMEM;
    input->ns += counters[COUNTER_SKIPPED].ns + counters[COUNTER_FETCHED].ns;
    input->nrequests += counters[COUNTER_FETCHED].nrows;
    input->nbytes_fetched += counters[COUNTER_FETCHED].nbytes;
    input->nskipped = larger(input->nskipped, counters[COUNTER_SKIPPED].nrows);
    DK_TRY(add_sinks(measurements, program, counters, users));
    return add_steps(measurements, program, counters, users);
}
