#ifndef FRAME_PLAN_LOWER_TOP_H
#define FRAME_PLAN_LOWER_TOP_H

#include "frame/ops/operator.h"
#include "frame/plan/lower.h"

/* Replaces the `rows` of the input of a top-k, and the `columns` that are collected of them, by
 * those after a filter of the candidates, where that pays. */
dk_status lower_top_input(struct lowering *lowering, const struct regroup *top,
                          const struct col **columns, int32_t ncolumns,
                          const struct rowset **rows) DK_NODISCARD;

/* Whether it is such a filter, which no plan shows. */
bool is_top_filter(const struct rowset *rows);

#endif
