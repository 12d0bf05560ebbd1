/* Parquet stores categories of numbers, bools and times as plain values. A partition without any
 * category does not show their type, so the plan has it. */
#ifndef FRAME_WRITE_NULL_CATEGORIES_H
#define FRAME_WRITE_NULL_CATEGORIES_H

#include "frame/write/plan.h"

/* Sets the plan's `category_types`.   Errors: DK_ENOMEM. */
dk_status null_categories_describe(struct write_plan *plan, dk_frame frame,
                                   struct arena *arena) DK_NODISCARD;
/* `rows` with one category of that type in each column that has none.   Errors: DK_ENOMEM. */
dk_status null_categories_type(const struct write_plan *plan, dk_table *rows,
                               dk_table **out) DK_NODISCARD;

#endif
