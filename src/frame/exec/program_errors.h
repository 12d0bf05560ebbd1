/* Names the columns of a step or an operator that failed. */
#ifndef FRAME_EXEC_PROGRAM_ERRORS_H
#define FRAME_EXEC_PROGRAM_ERRORS_H

#include "frame/exec/program.h"

/* The name of the first column that `col` is computed from; NULL: it has none. */
const char *column_origin_name(const struct col *col);
const char *register_origin_name(const struct program *program, int32_t reg);
/* Appends those of the inputs of `step` to the message of `err`, which may be NULL. */
void step_name_columns(const struct program *program, const struct step *step, dk_error *err);

enum { ORIGIN_NAMES_MAX = 6 };

/* Distinct names, which are borrowed. `{0}` has none. */
struct origin_names {
    const char *names[ORIGIN_NAMES_MAX];
    int32_t count;
    int32_t nsearched;
};

/* Adds the columns that `col` is computed from. */
void origin_names_add(struct origin_names *found, const struct col *col);
struct origin_names origin_names_of_index(struct index_fields index);
/* Appends them to the message of `err`, which may be NULL. */
void origin_names_report(const struct origin_names *found, dk_error *err);

#endif
