/* Kernels of lists. A null list gives null.   Errors: DK_EPARSE (damaged rows), DK_ENOMEM. */
#ifndef COLUMN_NESTED_LISTS_H
#define COLUMN_NESTED_LISTS_H

#include "column/nested/rows.h"

/* `out` is an int64. */
dk_status list_lengths(const struct view *lists, struct vec *out, dk_error *err) DK_NODISCARD;
/* The item at `position`, which counts from the end if it is negative; null where there is none. */
dk_status list_items_at(const struct view *lists, int64_t position, struct vec *out,
                        dk_error *err) DK_NODISCARD;

/* As in Python, with a positive step. */
struct list_slice {
    int64_t start;
    int64_t stop;
    int64_t step;
};
dk_status list_slices(const struct view *lists, dk_type item_type, struct list_slice slice,
                      struct vec *out, dk_error *err) DK_NODISCARD;

/* Joins lists of strings. One with a null item gives null. */
dk_status list_join(const struct view *lists, struct word separator, struct vec *out,
                    dk_error *err) DK_NODISCARD;

/* Lists of rows that are what fields_pack() wrote, one after another. */
dk_status list_from_fields(const struct view *rows, dk_type item_type, struct vec *out,
                           dk_error *err) DK_NODISCARD;

struct text_cut;
/* Lists of all parts of strings. */
dk_status list_split(const struct view *strings, const struct text_cut *cut, struct vec *out,
                     dk_error *err) DK_NODISCARD;

#endif
