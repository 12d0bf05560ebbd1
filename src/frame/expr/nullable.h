/* Calls with columns of types that tables do not have (column/nullable.h). */
#ifndef FRAME_EXPR_NULLABLE_H
#define FRAME_EXPR_NULLABLE_H

#include "column/nullable.h"
#include "frame/expr/expression.h"

/* The type of a call's result, which is `found` of plain inputs. */
dk_type nullable_result(const struct column_function *function, const struct col *const *inputs,
                        int32_t ninputs, dk_type found);

/* The function that puts <NA> into what a call has made, from the result and the inputs; NULL: it
 * is right as it is. Kernels take a missing value for false. */
const char *nullable_mend(const struct column_function *function, const struct col *const *inputs,
                          int32_t ninputs, dk_type result);

/* Whether the function can be called with values that are not the library's own, if some are.
 * Errors: DK_ETYPE. */
dk_status foreign_check(const struct column_function *function, const struct col *const *inputs,
                        int32_t ninputs, dk_error *err) DK_NODISCARD;
/* The same of an aggregate.   Errors: DK_ETYPE. */
dk_status foreign_aggregate(const char *name, dk_type in, dk_error *err) DK_NODISCARD;
/* Whether rows can be sorted, grouped or joined by values of the type. Python objects are compared
 * as their strings, which python/cdask/_conversion/_objects.py encodes for that. */
bool foreign_is_key(dk_type type);
/* The same as a status; `what` is to do it, by the column `name` (NULL: it is not known).
 * Errors: DK_ETYPE. */
dk_status foreign_check_key(dk_type type, const char *what, const char *name,
                            dk_error *err) DK_NODISCARD;

#endif
