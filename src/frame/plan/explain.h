/* The parts of dk_explain(). */
#ifndef FRAME_PLAN_EXPLAIN_H
#define FRAME_PLAN_EXPLAIN_H

#include "base/text.h"
#include "frame/optimize/optimize.h"

struct measurements;

/* Appends an expression as it would be written. (explain.c) */
void explain_column(struct text *text, const struct col *col);

/* Appends the operators of optimized roots as a tree, with `measurements` unless these are NULL.
 * (explain_tree.c)   Errors: DK_ENOMEM. */
dk_status explain_tree(dk_context *dk, struct plan_root *roots, size_t nroots,
                       const struct measurements *measurements, struct text *text) DK_NODISCARD;

#endif
