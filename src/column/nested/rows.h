/* Lists and structs as rows of a string column. So filters, joins, sorts, shuffles, spilling and
 * the wire need no code for them.
 *
 *     field          varint(0) if it is null, else varint(1 + length) and its bytes
 *     struct         its fields
 *     list           varint(2 * count + has_bitmap), then its items as fields; or, if they have a
 *                    fixed width, the validity bitmap, if any, and the array of their values
 *
 * A child that is nested itself is such a string, so every function here works on one level. Rows
 * may come from another process: readers check them. */
#ifndef COLUMN_NESTED_ROWS_H
#define COLUMN_NESTED_ROWS_H

#include "base/cursor.h"
#include "base/error.h"
#include "column/kernels/strings/words.h"

/* DK_EPARSE for rows that do not have their type's form. */
dk_status nested_refuse_rows(dk_error *err) DK_NODISCARD;

/* ---- value by value: a null has no bytes ---- */

/* The cursor's address is not passed on, so that it stays in registers. */
static inline uint64_t nested_take_varint(struct cursor *in)
{
    if (in->at < in->end && (uint8_t)*in->at < 0x80)
        return (uint8_t)*in->at++;
    struct cursor rest = *in;
    uint64_t value = cursor_varint(&rest);
    *in = rest;
    return value;
}

/* The next field. A damaged one is null, and marks the cursor. */
static inline struct word field_next(struct cursor *in)
{
    uint64_t length = nested_take_varint(in);
    const char *bytes = length ? cursor_skip(in, length - 1) : NULL;
    return (struct word){bytes, bytes ? (size_t)length - 1 : 0};
}

static inline struct cursor cursor_of_word(struct word word)
{
    return (struct cursor){word.bytes, word.nbytes ? word.bytes + word.nbytes : word.bytes, false};
}

/* The stored bytes of a row of any plain view but categories. */
struct word nested_value_at(const struct view *view, int64_t row);
/* Errors: DK_EPARSE (the value has another width than the vec's), DK_ENOMEM. */
dk_status nested_append_value(struct vec *out, struct word value, dk_error *err) DK_NODISCARD;
/* Fills `out` with nulls.   Errors: DK_ENOMEM. */
dk_status nested_fill_nulls(struct vec *out, int64_t nrows) DK_NODISCARD;

struct list_reader {
    struct cursor in; /* at the next item */
    int64_t count;
    int64_t next;
    size_t width; /* of the items; 0: they are strings */
    const uint8_t *validity;
};

/* False: the list is damaged. */
static inline bool list_open(struct list_reader *list, struct word row, size_t width)
{
    *list = (struct list_reader){.in = cursor_of_word(row), .width = width};
    uint64_t head = nested_take_varint(&list->in), count = head >> 1;
    if (count > cursor_left(&list->in))
        return false;
    if (head & 1)
        list->validity = (const uint8_t *)cursor_skip(&list->in, (count + 7) / 8);
    list->count = (int64_t)count;
    return !list->in.overrun && (!width || count * width == cursor_left(&list->in));
}

/* A damaged item is null, and marks `in`. */
static inline struct word list_next(struct list_reader *list)
{
    int64_t i = list->next++;
    if (!list->width)
        return field_next(&list->in);
    const char *bytes = cursor_skip(&list->in, list->width);
    return list->validity && !bit_get(list->validity, i) ? (struct word){0}
                                                         : (struct word){bytes, list->width};
}

/* ---- column by column: `out` and `items` are reset ---- */

/* List i has the `items` from lists->offsets[i] to ends[i], which are checked. `ends` NULL: to the
 * next offset. Of `lists` only rows, offsets and validity are read.   Errors: DK_ENOMEM. */
dk_status list_pack(const struct view *lists, const int64_t *ends, const struct view *items,
                    struct vec *out) DK_NODISCARD;

/* How many null items stand for a list that is null, and for one that is empty. */
struct list_padding {
    int64_t of_null;
    int64_t of_empty;
};

/* The opposite. `offsets`, a vec of int64, gets one row more than there are lists.
 * Errors: DK_EPARSE, DK_ENOMEM. */
dk_status list_unpack(const struct view *lists, struct list_padding padding, struct vec *offsets,
                      struct vec *items, dk_error *err) DK_NODISCARD;

/* Of `structs` only rows and validity are read.   Errors: DK_ENOMEM. */
dk_status struct_pack(const struct view *structs, const struct vec *fields, int32_t nfields,
                      struct vec *out) DK_NODISCARD;
/* The fields from `first` on, which are null where the struct is.   Errors: DK_EPARSE, DK_ENOMEM.
 */
dk_status struct_unpack(const struct view *structs, int32_t first, struct vec *fields,
                        int32_t nfields, dk_error *err) DK_NODISCARD;

/* Each value as a field, which is never null.   Errors: DK_ENOMEM. */
dk_status fields_pack(const struct view *values, struct vec *out) DK_NODISCARD;

struct nested_type;

/* An empty vec for each child of `type`; NULL: out of memory. */
struct vec *nested_children_new(struct memory *memory, const struct nested_type *type) DK_NODISCARD;
/* NULL is ignored. */
void nested_children_free(struct memory *memory, const struct nested_type *type, struct vec *vecs);

#endif
