/* Operators on integers with missing values. pandas holds these as floats, so its results never
 * wrap around. */
#ifndef FRAME_EXPR_WIDENING_H
#define FRAME_EXPR_WIDENING_H

#include "frame/expr/expression.h"

/* In front of a function's name, it asks call_function() for widening_call(). */
#define WIDENING_PREFIX "widened."

/* column_call(), but narrow integers that can be missing are computed as int64, and an overflow of
 * 64 bits beside such integers is an error when it is computed. Where only computing shows whether
 * there are nulls, the call keeps its type and is watched. Narrow Arrow-backed numbers get 64 bits
 * beside a scalar, and an overflow of Arrow-backed integers is an error, as in pandas. */
dk_status widening_call(dk_context *dk, const struct column_function *function,
                        const struct col *const *inputs, int32_t ninputs, const struct col **out,
                        dk_error *err) DK_NODISCARD;

/* Makes `*product`, an integer aggregate, fail if it wraps around and its column has nulls. */
dk_status widening_check_product(dk_context *dk, const struct col **product,
                                 dk_error *err) DK_NODISCARD;

#endif
