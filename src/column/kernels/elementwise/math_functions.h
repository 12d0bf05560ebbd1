/* NumPy's common functions of numbers. Those of floats call the C library, so they give NaN or an
 * infinity outside their domain, and never fail. A missing integer is NaN to them. One row stands
 * for as many as the other input has. */
#ifndef KERNELS_MATH_FUNCTIONS_H
#define KERNELS_MATH_FUNCTIONS_H

#include "column/vec.h"

/* NumPy's name, the C function for doubles, help */
#define MATH_UNARY_LIST(X)                                                                         \
    X(sqrt, sqrt, "The square root.")                                                              \
    X(cbrt, cbrt, "The cube root.")                                                                \
    X(exp, exp, "e to the power of the value.")                                                    \
    X(exp2, exp2, "2 to the power of the value.")                                                  \
    X(expm1, expm1, "exp(x) - 1, accurate near 0.")                                                \
    X(log, log, "The natural logarithm.")                                                          \
    X(log2, log2, "The logarithm to base 2.")                                                      \
    X(log10, log10, "The logarithm to base 10.")                                                   \
    X(log1p, log1p, "log(1 + x), accurate near 0.")                                                \
    X(sin, sin, "The sine of an angle in radians.")                                                \
    X(cos, cos, "The cosine of an angle in radians.")                                              \
    X(tan, tan, "The tangent of an angle in radians.")                                             \
    X(arcsin, asin, "The inverse sine.")                                                           \
    X(arccos, acos, "The inverse cosine.")                                                         \
    X(arctan, atan, "The inverse tangent.")                                                        \
    X(sinh, sinh, "The hyperbolic sine.")                                                          \
    X(cosh, cosh, "The hyperbolic cosine.")                                                        \
    X(tanh, tanh, "The hyperbolic tangent.")                                                       \
    X(arcsinh, asinh, "The inverse hyperbolic sine.")                                              \
    X(arccosh, acosh, "The inverse hyperbolic cosine.")                                            \
    X(arctanh, atanh, "The inverse hyperbolic tangent.")                                           \
    X(radians, to_radians, "An angle in degrees, as radians.")                                     \
    X(degrees, to_degrees, "An angle in radians, as degrees.")                                     \
    X(fabs, fabs, "The value without its sign, as a float.")                                       \
    X(rint, rint, "The nearest integer, as a float; ties go to the even one.")

/* These leave integers as they are. */
#define MATH_ROUNDING_LIST(X)                                                                      \
    X(floor, floor, "Rounded down.")                                                               \
    X(ceil, ceil, "Rounded up.")                                                                   \
    X(trunc, trunc, "Rounded towards zero.")

#define MATH_BINARY_LIST(X)                                                                        \
    X(arctan2, atan2, "The angle of the point whose y is the value and whose x is `other`.")       \
    X(hypot, hypot, "The square root of the sum of both squares.")                                 \
    X(copysign, copysign, "The value with the sign of `other`.")                                   \
    X(fmod, fmod, "The remainder of a division, with the sign of the value.")                      \
    X(fmax, fmax, "The greater one as a float, or the one that is not missing.")                   \
    X(fmin, fmin, "The lesser one as a float, or the one that is not missing.")

#define MATH_ENUM(name, function, help) MATH_##name,
enum math_unary { MATH_UNARY_LIST(MATH_ENUM) MATH_ROUNDING_LIST(MATH_ENUM) MATH_sign };
enum math_binary { MATH_BINARY_LIST(MATH_ENUM) };
#undef MATH_ENUM

/* All take numbers and bools.   Errors: DK_ENOMEM. */

/* `out` is float32 or float64. */
dk_status math_unary_apply(enum math_unary op, const struct view *in, struct vec *out,
                           dk_error *err) DK_NODISCARD;
dk_status math_binary_apply(enum math_binary op, const struct view *a, const struct view *b,
                            struct vec *out, dk_error *err) DK_NODISCARD;

/* out = -1, 0 or 1, in the type of the integers `in`. */
dk_status math_integer_sign(const struct view *in, struct vec *out, dk_error *err) DK_NODISCARD;

/* out = whether each value is infinite, or else whether it is finite. Missing ones are neither. */
dk_status math_classify(bool wants_infinite, const struct view *in, struct vec *out,
                        dk_error *err) DK_NODISCARD;

/* out = the greater or the lesser one, missing if either is. The type of `out` holds both. */
dk_status math_extreme(bool wants_greater, const struct view *a, const struct view *b,
                       struct vec *out, dk_error *err) DK_NODISCARD;

#endif
