#include "frame/exec/program_errors.h"

#include <string.h>

#include "column/types/label.h"

static const struct col *first_operand(const struct col *col)
{
    for (int32_t i = 0; !col->a && i < col->ninputs; i++)
        if (col->inputs[i]->rows)
            return col->inputs[i];
    return col->a;
}

const char *column_origin_name(const struct col *col)
{
    while (col && col->kind != COL_SOURCE && col->kind != COL_INDEX)
        col = first_operand(col);
    if (!col)
        return NULL;
    const char *name = col->kind == COL_INDEX ? col->rows->index_fields.name : col->text;
    return name && *name ? name : NULL;
}

static const struct step *step_of_register(const struct program *program, int32_t reg)
{
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        if (step->kind != STEP_SELECT && step->out == reg)
            return step;
    }
    return NULL;
}

const char *register_origin_name(const struct program *program, int32_t reg)
{
    const struct step *step = step_of_register(program, reg);
    return step ? column_origin_name(step->col) : NULL;
}

/* Shared operands are reached in exponentially many ways, so the search has a limit. */
enum { SEARCHED_MAX = 64 };

static void add_name(struct origin_names *found, const char *name)
{
    for (int32_t i = 0; name && i < found->count; i++)
        if (strcmp(name, found->names[i]) == 0)
            return;
    if (name && *name && found->count < ORIGIN_NAMES_MAX)
        found->names[found->count++] = name;
}

static void add_names_of_index(struct origin_names *found, struct index_fields index)
{
    add_name(found, index.name);
    for (int32_t i = 0; i < index.nlevels; i++)
        add_name(found, index.levels[i].name);
}

struct origin_names origin_names_of_index(struct index_fields index)
{
    struct origin_names found = {0};
    add_names_of_index(&found, index);
    return found;
}

void origin_names_add(struct origin_names *found, const struct col *col)
{
    while (col->a)
        col = col->a;
    if (col->kind == COL_INDEX)
        add_names_of_index(found, col->rows->index_fields);
    else if (col->kind != COL_CALL || found->nsearched++ >= SEARCHED_MAX)
        add_name(found, column_origin_name(col));
    else
        for (int32_t i = 0; i < col->ninputs; i++)
            origin_names_add(found, col->inputs[i]);
}

/* The columns of a program from another process have no operands, so this follows the steps. */
static void add_names_of_inputs(const struct program *program, const struct step *step,
                                struct origin_names *found)
{
    found->nsearched++;
    for (int32_t i = 0; i < step->ninputs; i++) {
        const struct step *input = step_of_register(program, step->inputs[i]);
        if (!input)
            continue;
        bool is_computed = input->kind == STEP_CALL || input->kind == STEP_TAKE;
        if (is_computed && found->nsearched < SEARCHED_MAX)
            add_names_of_inputs(program, input, found);
        else
            add_name(found, column_origin_name(input->col));
    }
}

void step_name_columns(const struct program *program, const struct step *step, dk_error *err)
{
    struct origin_names found = {0};
    add_names_of_inputs(program, step, &found);
    origin_names_report(&found, err);
}

void origin_names_report(const struct origin_names *found, dk_error *err)
{
    char message[DK_ERROR_MESSAGE_MAX], room[LABEL_SHOWN_MAX];
    for (int32_t i = 0; err && i < found->count; i++) {
        bool is_last = i + 1 == found->count;
        const char *opening = is_last ? " (column" : " (columns";
        const char *separator = is_last ? " and" : ",";
        memcpy(message, err->message, sizeof(message));
        error_set(err, err->status, "%s%s '%s'%s", message, i ? separator : opening,
                  label_shown(found->names[i], room), is_last ? ")" : "");
    }
}
