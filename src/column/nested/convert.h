/* Nested values as those of other types: leaves as columns, casts, and JSON. */
#ifndef COLUMN_NESTED_CONVERT_H
#define COLUMN_NESTED_CONVERT_H

#include "column/nested/values.h"

/* The type of a column with the values of a leaf, without the marks of pandas. An unnumbered nested
 * type for containers and for decimals that no column holds. Of `flags` only NESTED_WIDE counts. */
dk_type nested_flat_type(const struct nested_type *type, unsigned flags);
/* The leaf for the values of a column. False: there is none. */
bool nested_leaf_of(dk_type flat, struct nested_type *out);
/* Whether a leaf and a column of type `flat` store the same bytes. */
bool nested_is_stored_as(const struct nested_type *type, dk_type flat);

/* Convert the others, in both directions. `flat` is a type that the functions above give for the
 * kind.   Errors: DK_EOVERFLOW, which shows the value; DK_EPARSE, DK_ENOMEM. */
dk_status nested_to_flat(enum nested_kind kind, dk_type flat, const struct view *in,
                         struct vec *out, dk_error *err) DK_NODISCARD;
dk_status nested_from_flat(enum nested_kind kind, dk_type flat, const struct view *in,
                           struct vec *out, dk_error *err) DK_NODISCARD;

/* Converts to a type that nested_unite() has made of `from`, or that differs in units of time.
 * Errors: DK_EOVERFLOW, DK_EPARSE, DK_ENOMEM. */
dk_status nested_cast(const struct nested_type *from, const struct nested_type *to,
                      const struct view *in, struct vec *out, dk_error *err) DK_NODISCARD;
/* Converts leaves that are not of the null type, and differ. It resets `out`. */
typedef dk_status nested_leaf_cast(const struct nested_type *from, const struct nested_type *to,
                                   const struct view *in, struct vec *out, dk_error *err);
/* nested_cast() with another conversion of the leaves. */
dk_status nested_cast_with(nested_leaf_cast *of_leaves, const struct nested_type *from,
                           const struct nested_type *to, const struct view *in, struct vec *out,
                           dk_error *err) DK_NODISCARD;
/* Whether it can.   Errors: DK_ETYPE, with both names; DK_ENOMEM. */
dk_status nested_check_cast(struct arena *arena, const struct nested_type *from,
                            const struct nested_type *to, dk_error *err) DK_NODISCARD;

/* Each row as JSON. Maps are lists of pairs; times, UUIDs and binary values are strings; NaN and
 * infinities are null.   Errors: DK_EPARSE, DK_ENOMEM.   (json.c) */
dk_status nested_to_json(const struct nested_type *type, const struct view *in, struct vec *out,
                         dk_error *err) DK_NODISCARD;

/* Another form of the leaves and field names in JSON. */
struct nested_json_style {
    /* `value` has the leaf's width. False: it gets the usual form. */
    bool (*put_leaf)(void *self, const struct nested_type *leaf, struct word value);
    void (*put_name)(void *self, const char *name);
    void *self;
};
/* Appends one row of `values`, which fit the type, as JSON. `style` may be NULL. False: a leaf has
 * the wrong length.   (json.c) */
bool nested_put_json(struct text *out, const struct nested_type *type, const struct view *values,
                     int64_t row, const struct nested_json_style *style);
/* Appends a leaf that is not null in the usual form. */
void nested_put_json_leaf(struct text *out, const struct nested_type *type, struct word value);
/* The value of a leaf of floats. */
double nested_float_value(enum nested_kind kind, const char *bytes);

/* The nanoseconds that one count of a date, time, timestamp or duration stands for; else 1. */
int64_t nested_tick_ns(enum nested_kind kind);

#endif
