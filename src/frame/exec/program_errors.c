#include "frame/exec/program_errors.h"

#include <string.h>

static const struct col *first_operand(const struct col *col)
{
    for (int32_t i = 0; !col->a && i < col->ninputs; i++)
        if (col->inputs[i]->rows)
            return col->inputs[i];
    return col->a;
}

const char *column_origin_name(const struct col *col)
{
    while (col && col->kind != COL_SOURCE)
        col = first_operand(col);
    return col && col->text && *col->text ? col->text : NULL;
}

const char *register_origin_name(const struct program *program, int32_t reg)
{
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        if (step->kind != STEP_SELECT && step->out == reg)
            return column_origin_name(step->col);
    }
    return NULL;
}

void step_name_columns(const struct program *program, const struct step *step, dk_error *err)
{
    const char *names[2] = {NULL, NULL};
    char message[DK_ERROR_MESSAGE_MAX];
    for (int32_t i = 0; i < step->ninputs && !names[1]; i++) {
        const char *name = register_origin_name(program, step->inputs[i]);
        if (name && (!names[0] || strcmp(name, names[0]) != 0))
            names[names[0] != NULL] = name;
    }
    if (!err || !names[0])
        return;
    memcpy(message, err->message, sizeof(message));
    if (names[1])
        error_set(err, err->status, "%s (columns '%s' and '%s')", message, names[0], names[1]);
    else
        error_set(err, err->status, "%s (column '%s')", message, names[0]);
}
