/* Expressions of logical types (column/logical/types.h), lowered to calls of plain ones.
 *
 * A comparison with a literal becomes a plain comparison of the stored values, so that the
 * optimizer and the statistics of files treat it as any other. */
#ifndef FRAME_EXPR_LOGICAL_H
#define FRAME_EXPR_LOGICAL_H

#include "base/arena.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/logical/decimal.h"
#include "frame/expr/expression.h"

/* A call whose inputs are over the same rows. */
struct logical_call {
    dk_context *dk;
    const struct column_function *function;
    const struct col *const *inputs;
    int32_t ninputs;
    dk_error *err;
};

/* Builds the call if it is one that logical types have; else `*out` is NULL.
 * Errors: those of column_call(). */
dk_status logical_lower(const struct logical_call *call, const struct col **out) DK_NODISCARD;
/* The same for a comparison. (logical_compare.c) */
dk_status logical_lower_comparison(const struct logical_call *call,
                                   const struct col **out) DK_NODISCARD;

/* `column` as `type`, of which one is logical. A literal gives a literal.
 * Errors: DK_ETYPE, DK_ENOMEM, and of a literal those of logical_cast(). */
dk_status logical_cast_col(dk_context *dk, const struct col *column, dk_type type,
                           const struct col **out, dk_error *err) DK_NODISCARD;

/* A literal of decimals, integers or times with this stored value; NULL: out of memory. */
const struct col *logical_literal(dk_context *dk, dk_type type, int128 value) DK_NODISCARD;

/* The literal by which a kernel is told a type; NULL: out of memory. */
const struct col *type_literal(dk_context *dk, dk_type type) DK_NODISCARD;

/* The literal as a value of the logical `type`, rounded down or, with `is_lower`, up: an inclusive
 * bound. `*out` is NULL if the types cannot be compared. (logical_compare.c)
 * Errors: DK_EPARSE (of a string), DK_ENOMEM. */
dk_status logical_bound(dk_context *dk, const struct col *literal, dk_type type, bool is_lower,
                        const struct col **out, bool *is_exact, dk_error *err) DK_NODISCARD;

/* isin() of a series and literals, of which one is logical. (logical_compare.c) */
dk_frame logical_isin(dk_frame series, const dk_frame *values, size_t count);

/* The sum or mean of decimals in each of `rows`.   Errors: DK_ENOMEM. */
dk_status logical_aggregate(dk_context *dk, const struct rowset *rows, enum agg agg,
                            const struct col *column, const struct col **out,
                            dk_error *err) DK_NODISCARD;

/* `table`, computed from `result`, with its logical types.   Errors: DK_ENOMEM. */
dk_status logical_result(dk_frame result, dk_table *table, dk_table **out) DK_NODISCARD;

/* The logical types of a frame's index and columns, as a string for tasks; NULL: out of memory. */
const char *logical_types_text(dk_frame rows, struct arena *arena) DK_NODISCARD;
/* Gives them to a table with the first columns of that frame. `text` may be any string, or NULL.
 * Errors: DK_ENOMEM. */
dk_status logical_types_apply(const char *text, dk_table *table, dk_table **out) DK_NODISCARD;

/* ---- for the files of this header ---- */

/* "logical.`name`" of two operands, and their types. Integers are widened first. */
dk_status logical_call_scaled(const struct logical_call *call, const struct col *a,
                              const struct col *b, const dk_type types[2],
                              const struct col **out) DK_NODISCARD;
/* The call again, with its decimals as floats. */
dk_status logical_call_floats(const struct logical_call *call, const struct col **out) DK_NODISCARD;

#endif
