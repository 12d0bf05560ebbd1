/* Rules and kernels that functions of several files share. */
#ifndef COLUMN_FUNCTIONS_RULES_H
#define COLUMN_FUNCTIONS_RULES_H

#include "column/functions/functions.h"
#include "column/kernels/elementwise/elementwise.h"

/* Operators of two columns: `op` is an enum binary_op. */
dk_status binary_rule(struct function_use *use, dk_error *err);
dk_status binary_kernel(const struct column_function *function, const struct view *const *inputs,
                        int32_t ninputs, struct vec *out, dk_error *err);
/* The rule of an operator, for a function whose result has the same type. */
dk_status binary_rule_of(enum binary_op op, struct function_use *use, dk_error *err);
/* Functions of one column: `op` is an enum unary_op. */
dk_status unary_rule(struct function_use *use, dk_error *err);
dk_status unary_kernel(const struct column_function *function, const struct view *const *inputs,
                       int32_t ninputs, struct vec *out, dk_error *err);

/* Whether the input is a literal that has its form already, and is not missing. */
static inline bool has_value(const struct function_input *input)
{
    return input->value && input->value->nrows == 1 && view_is_valid(input->value, 0);
}

/* Whether the input is a missing literal, which stands for one that was not given. */
static inline bool is_left_out(const struct function_input *input)
{
    return input->value && input->value->nrows == 1 && !view_is_valid(input->value, 0);
}

#endif
