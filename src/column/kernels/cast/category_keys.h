/* Categories as the keys of a join, where only the rows show the type of their values. */
#ifndef KERNELS_CATEGORY_KEYS_H
#define KERNELS_CATEGORY_KEYS_H

#include "column/vec.h"

/* Writes a string for each row of `category`. Equal numbers get one string whatever their types,
 * and so do equal times whatever their units and zones. These strings are in the order of the
 * values. Other categories keep their own.   (category.c)   Errors: DK_ENOMEM. */
dk_status category_join_keys(const struct view *category, struct vec *out) DK_NODISCARD;

#endif
