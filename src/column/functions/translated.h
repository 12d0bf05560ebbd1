/* What functions of another language are translated to. Nothing here fails on a value, so every
 * branch can be computed for all rows: a result that cannot be given exactly is missing, and
 * "call_where" hands such rows to the original function. */
#ifndef COLUMN_FUNCTIONS_TRANSLATED_H
#define COLUMN_FUNCTIONS_TRANSLATED_H

#include "column/functions/functions.h"

extern const struct column_function checked_functions[];
extern const struct column_function case_functions[];

/* The inputs of "call_where". The columns for the task function follow. */
enum { WHERE_VALUES, WHERE_MASK, WHERE_FUNCTION, WHERE_ARGUMENT, WHERE_COLUMNS };

/* A pass runs it, because that needs a task (frame/exec/call_where.h). */
bool function_is_call_where(const struct column_function *function);

/* The kernel of "case". */
dk_status case_apply(const struct view *const *inputs, int32_t ninputs, struct vec *out,
                     dk_error *err) DK_NODISCARD;

#endif
