/* Names the columns of a step that failed. */
#ifndef FRAME_EXEC_PROGRAM_ERRORS_H
#define FRAME_EXEC_PROGRAM_ERRORS_H

#include "frame/exec/program.h"

/* The name of the first column that `col` is computed from; NULL: it has none. */
const char *column_origin_name(const struct col *col);
const char *register_origin_name(const struct program *program, int32_t reg);
/* Appends those of the inputs of `step` to the message of `err`, which may be NULL. */
void step_name_columns(const struct program *program, const struct step *step, dk_error *err);

#endif
