/* Finds integer results that have wrapped around. They are far from the same result in doubles. */
#ifndef COLUMN_FUNCTIONS_OVERFLOW_H
#define COLUMN_FUNCTIONS_OVERFLOW_H

#include "column/functions/functions.h"

#define OVERFLOW_ADVICE                                                                            \
    "pandas does not wrap integers that have missing values or are Arrow-backed: convert the "     \
    "column with astype(\"float64\")"

#define OVERFLOW_WARNING                                                                           \
    "has wrapped around. pandas does the same only if the column never had a missing value: "      \
    "convert it with astype(\"float64\"), or with astype(\"Int64\") if it should wrap"

/* Whether the result of `function` is an integer that overflow_check() takes. */
static inline bool overflow_is_possible(const struct column_function *function, dk_type result)
{
    return (function->checked || function->id == FUNCTION_WITH_ESTIMATE) && type_is_integer(result);
}

/* Checks the integer `results` of +, -, * or **, or of neg and abs.   Errors: DK_EOVERFLOW. */
dk_status overflow_check(const struct column_function *function, const struct view *const *inputs,
                         const struct view *results, dk_error *err) DK_NODISCARD;

/* The rule and kernel of "checked_total" and "with_estimate". */
dk_status overflow_total_rule(struct function_use *use, dk_error *err);
dk_status overflow_total_kernel(const struct column_function *function,
                                const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                dk_error *err);

#endif
