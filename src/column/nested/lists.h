/* Kernels of lists and structs. A null gives null. Results with the values of a child may have any
 * type that nested_retype() allows.
 * Errors: DK_EPARSE (the input has other children, as in a damaged program), DK_ENOMEM. */
#ifndef COLUMN_NESTED_LISTS_H
#define COLUMN_NESTED_LISTS_H

#include "column/nested/values.h"

/* A field without a copy. False: it takes struct_field() to give it this type. */
bool struct_show_field(const struct view *structs, int64_t position, dk_type type,
                       struct view *out);
dk_status struct_field(const struct view *structs, int64_t position, struct vec *out,
                       dk_error *err) DK_NODISCARD;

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
dk_status list_slices(const struct view *lists, struct list_slice slice, struct vec *out,
                      dk_error *err) DK_NODISCARD;

/* Joins lists of strings. One with a null item gives null. */
dk_status list_join(const struct view *lists, struct word separator, struct vec *out,
                    dk_error *err) DK_NODISCARD;

/* Begins a list of strings for each of `strings`, with its nulls. The caller appends the items and
 * sets the offsets. */
dk_status list_begin_strings(const struct view *strings, struct vec *out) DK_NODISCARD;

struct text_cut;
/* Lists of all parts of strings. */
dk_status list_split(const struct view *strings, const struct text_cut *cut, struct vec *out,
                     dk_error *err) DK_NODISCARD;

/* The items of all lists, with `padding` nulls for each that is null or empty, as a column of
 * `type`. It shares the child's buffers where it can. `offsets`, a vec of int64, gets where each
 * list begins there, and where the last one ends.   (flatten.c) */
dk_status list_flatten(struct column *lists, int64_t padding, dk_type type, struct vec *offsets,
                       struct column **out, dk_error *err) DK_NODISCARD;

#endif
