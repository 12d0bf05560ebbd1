#include "column/nested/rows.h"

#include "column/bits.h"
#include "column/nested/type.h"

#define VARINT_NBYTES_MAX 10
/* Short arrays are copied in one piece of this size, where there is room for it. */
#define SHORT_NBYTES 64

dk_status nested_refuse_rows(dk_error *err)
{
    return error_set(err, DK_EPARSE, "a list or struct is damaged, or is not of its column's type");
}

/* ---- values ---- */

struct word nested_value_at(const struct view *view, int64_t row)
{
    if (view_is_null(view, row))
        return (struct word){0};
    if (view->type == DK_TEXT)
        return view->data ? word_at(view, row) : (struct word){"", 0};
    size_t width = type_nbytes(view->type);
    return (struct word){(const char *)view->data + (size_t)row * width, width};
}

/* Into a row that is reserved. False: the value has another width. */
static bool set_fixed(struct vec *out, int64_t row, size_t width, struct word value)
{
    char *to = (char *)out->data + (size_t)row * width;
    if (!value.bytes) {
        memset(to, 0, width);
        vec_set_null(out, row);
    } else if (value.nbytes == width) {
        memcpy(to, value.bytes, width);
    }
    return !value.bytes || value.nbytes == width;
}

dk_status nested_append_value(struct vec *out, struct word value, dk_error *err)
{
    dk_status status = !value.bytes           ? vec_append_null(out)
                       : out->type == DK_TEXT ? vec_append_text(out, value.bytes, value.nbytes)
                                              : vec_reserve(out, out->nrows + 1);
    if (status != DK_OK)
        return error_nomem(err);
    if (!value.bytes || out->type == DK_TEXT ||
        set_fixed(out, out->nrows++, type_nbytes(out->type), value))
        return DK_OK;
    return nested_refuse_rows(err);
}

dk_status nested_fill_nulls(struct vec *out, int64_t nrows)
{
    DK_TRY(vec_reset(out, 0));
    DK_TRY(vec_reserve(out, nrows));
    for (int64_t i = 0; i < nrows; i++)
        DK_TRY(vec_append_null(out));
    return DK_OK;
}

struct vec *nested_children_new(struct memory *memory, const struct nested_type *type)
{
    struct vec *vecs = memory_alloc(memory, (size_t)type->nchildren * sizeof(*vecs));
    for (int32_t i = 0; vecs && i < type->nchildren; i++)
        vec_init(&vecs[i], memory, nested_stored_type(&type->children[i]));
    return vecs;
}

void nested_children_free(struct memory *memory, const struct nested_type *type, struct vec *vecs)
{
    for (int32_t i = 0; vecs && i < type->nchildren; i++)
        vec_deinit(&vecs[i]);
    memory_free(memory, vecs, (size_t)type->nchildren * sizeof(*vecs));
}

/* ---- packing ---- */

static inline char *put_varint(char *to, uint64_t value)
{
    for (; value > 0x7f; value >>= 7)
        *to++ = (char)(value | 0x80);
    *to++ = (char)value;
    return to;
}

static inline char *put_field(char *to, struct word value)
{
    to = put_varint(to, value.bytes ? value.nbytes + 1 : 0);
    if (value.bytes)
        memcpy(to, value.bytes, value.nbytes);
    return to + value.nbytes;
}

/* `room` bytes can be read and written. */
static inline void copy_array(char *to, const char *from, size_t nbytes, size_t room)
{
    if (nbytes <= SHORT_NBYTES && room >= SHORT_NBYTES)
        memcpy(to, from, SHORT_NBYTES);
    else if (nbytes)
        memcpy(to, from, nbytes);
}

/* Where the next row is written, with room for `nbytes`; NULL: out of memory. */
static inline char *begin_row(struct vec *out, size_t nbytes)
{
    if (out->pool_nbytes + nbytes > out->data_capacity && vec_reserve_text(out, nbytes) != DK_OK)
        return NULL;
    return (char *)out->data + out->pool_nbytes;
}

static inline void end_row(struct vec *out, const char *end)
{
    out->pool_nbytes = (size_t)(end - (const char *)out->data);
    out->offsets[++out->nrows] = (int64_t)out->pool_nbytes;
}

static size_t values_nbytes(const struct view *view, int64_t first, int64_t end)
{
    if (first == end)
        return 0;
    return view->type == DK_TEXT ? (size_t)(view->offsets[end] - view->offsets[first])
                                 : (size_t)(end - first) * type_nbytes(view->type);
}

static dk_status pack_strings(const struct view *items, int64_t first, int64_t count,
                              struct vec *out)
{
    char *to = begin_row(out, (size_t)(count + 1) * VARINT_NBYTES_MAX +
                                  values_nbytes(items, first, first + count));
    if (!to)
        return DK_ENOMEM;
    to = put_varint(to, (uint64_t)count << 1);
    for (int64_t i = first; i < first + count; i++)
        to = put_field(to, nested_value_at(items, i));
    end_row(out, to);
    return DK_OK;
}

static inline dk_status pack_array(const struct view *items, size_t width, int64_t first,
                                   int64_t count, struct vec *out)
{
    size_t nbytes = (size_t)count * width, nbitmap = (size_t)(count + 7) / 8;
    int64_t first_bit = items->validity_offset + first;
    bool has_nulls = items->validity && bits_count_zeros(items->validity, first_bit, count);
    char *to = begin_row(out, VARINT_NBYTES_MAX + nbitmap + nbytes + SHORT_NBYTES);
    if (!to)
        return DK_ENOMEM;
    to = put_varint(to, (uint64_t)count << 1 | has_nulls);
    if (has_nulls) {
        memset(to, 0, nbitmap);
        bits_copy((uint8_t *)to, 0, items->validity, first_bit, count);
        to += nbitmap;
    }
    if (items->nrows)
        copy_array(to, (const char *)items->data + (size_t)first * width, nbytes,
                   (size_t)(items->nrows - first) * width);
    for (int64_t i = 0; has_nulls && i < count; i++) /* so that equal lists have equal bytes */
        if (view_is_null(items, first + i))
            memset(to + (size_t)i * width, 0, width);
    end_row(out, to + nbytes);
    return DK_OK;
}

dk_status list_pack(const struct view *lists, const int64_t *ends, const struct view *items,
                    struct vec *out)
{
    size_t width = type_nbytes(items->type);
    DK_TRY(vec_reset(out, lists->nrows));
    DK_TRY(vec_reserve_text(out, values_nbytes(items, 0, items->nrows) + (size_t)lists->nrows +
                                     (width ? 0 : (size_t)items->nrows) + 2 * SHORT_NBYTES));
    for (int64_t row = 0; row < lists->nrows; row++) {
        int64_t first = lists->offsets[row], end = ends ? ends[row] : lists->offsets[row + 1];
        if (view_is_null(lists, row))
            DK_TRY(vec_append_null(out));
        else if (width)
            DK_TRY(pack_array(items, width, first, end - first, out));
        else
            DK_TRY(pack_strings(items, first, end - first, out));
    }
    return DK_OK;
}

static dk_status pack_struct(const struct view *fields, int32_t nfields, int64_t row,
                             struct vec *out)
{
    size_t nbytes = (size_t)nfields * VARINT_NBYTES_MAX + 1;
    for (int32_t i = 0; i < nfields; i++)
        nbytes += values_nbytes(&fields[i], row, row + 1);
    char *to = begin_row(out, nbytes);
    if (!to)
        return DK_ENOMEM;
    for (int32_t i = 0; i < nfields; i++)
        to = put_field(to, nested_value_at(&fields[i], row));
    end_row(out, to);
    return DK_OK;
}

dk_status struct_pack(const struct view *structs, const struct vec *fields, int32_t nfields,
                      struct vec *out)
{
    DK_TRY(vec_reset(out, structs->nrows));
    struct view *views = memory_alloc(out->memory, (size_t)nfields * sizeof(*views));
    dk_status status = views ? DK_OK : DK_ENOMEM;
    for (int32_t i = 0; views && i < nfields; i++)
        views[i] = vec_view(&fields[i]);
    for (int64_t row = 0; row < structs->nrows && status == DK_OK; row++)
        status = view_is_null(structs, row) ? vec_append_null(out)
                                            : pack_struct(views, nfields, row, out);
    memory_free(out->memory, views, (size_t)nfields * sizeof(*views));
    return status;
}

dk_status fields_pack(const struct view *values, struct vec *out)
{
    DK_TRY(vec_reset(out, values->nrows));
    for (int64_t row = 0; row < values->nrows; row++)
        DK_TRY(pack_struct(values, 1, row, out));
    return DK_OK;
}

/* ---- unpacking: lengths vary at random, so few branches depend on them ---- */

/* False: a list is damaged. */
static bool find_offsets(const struct view *view, struct list_padding padding, size_t width,
                         int64_t *restrict offsets)
{
    const struct view lists = *view;
    int64_t end = offsets[0] = 0;
    for (int64_t row = 0; row < lists.nrows; row++) {
        struct list_reader list;
        if (view_is_null(&lists, row))
            end += padding.of_null;
        else if (list_open(&list, word_at(&lists, row), width))
            end += list.count + (padding.of_empty & -(int64_t)!list.count);
        else
            return false;
        offsets[row + 1] = end;
    }
    return true;
}

#define BLOCK_ROWS 256

/* Copies the items of some checked lists. Returns how many have none, whose rows are in `empty`. */
static int copy_arrays(const struct view lists, int64_t first_row, int64_t end_row,
                       const int64_t *offsets, struct vec *items, int64_t *restrict empty)
{
    size_t width = type_nbytes(items->type);
    const char *end = (const char *)lists.data + lists.offsets[lists.nrows];
    char *values = items->data;
    int64_t nitems = items->nrows;
    int nempty = 0;
    for (int64_t row = first_row; row < end_row; row++) {
        struct list_reader list = {.count = 0};
        int64_t first = offsets[row];
        if (!view_is_null(&lists, row) && list_open(&list, word_at(&lists, row), width)) {
            size_t readable = (size_t)(end - list.in.at),
                   writable = (size_t)(nitems - first) * width;
            copy_array(values + (size_t)first * width, list.in.at, (size_t)list.count * width,
                       readable < writable ? readable : writable);
        }
        for (int64_t i = 0; list.validity && i < list.count; i++)
            if (!bit_get(list.validity, i))
                vec_set_null(items, first + i);
        empty[nempty] = row;
        nempty += !list.count;
    }
    return nempty;
}

static void unpack_arrays(const struct view *lists, const int64_t *offsets, struct vec *items)
{
    int64_t empty[BLOCK_ROWS];
    size_t width = type_nbytes(items->type);
    for (int64_t row = 0; items->nrows && row < lists->nrows; row += BLOCK_ROWS) {
        int64_t end = lists->nrows - row < BLOCK_ROWS ? lists->nrows : row + BLOCK_ROWS;
        int nempty = copy_arrays(*lists, row, end, offsets, items, empty);
        for (int k = 0; k < nempty; k++)
            for (int64_t i = offsets[empty[k]]; i < offsets[empty[k] + 1]; i++)
                (void)set_fixed(items, i, width, (struct word){0});
    }
}

/* There is room for all items. False: one is damaged. */
static bool unpack_strings(const struct view *lists, const int64_t *offsets, struct vec *items)
{
    for (int64_t row = 0; row < lists->nrows; row++) {
        struct list_reader list = {.count = 0};
        if (!view_is_null(lists, row) && !list_open(&list, word_at(lists, row), 0))
            return false;
        for (int64_t i = 0; i < offsets[row + 1] - offsets[row]; i++) {
            struct word item = i < list.count ? field_next(&list.in) : (struct word){0};
            char *to = (char *)items->data + items->pool_nbytes;
            if (item.bytes)
                memcpy(to, item.bytes, item.nbytes);
            else
                vec_set_null(items, items->nrows);
            end_row(items, to + item.nbytes);
        }
        if (list.in.overrun)
            return false;
    }
    return true;
}

dk_status list_unpack(const struct view *lists, struct list_padding padding, struct vec *offsets,
                      struct vec *items, dk_error *err)
{
    size_t width = type_nbytes(items->type);
    if (vec_reset(offsets, lists->nrows + 1) != DK_OK)
        return error_nomem(err);
    int64_t *starts = offsets->data;
    if (!find_offsets(lists, padding, width, starts))
        return nested_refuse_rows(err);
    if (vec_reset(items, starts[lists->nrows]) != DK_OK ||
        (!width && vec_reserve_text(items, values_nbytes(lists, 0, lists->nrows) + 1) != DK_OK))
        return error_nomem(err);
    if (width)
        unpack_arrays(lists, starts, items);
    return width || unpack_strings(lists, starts, items) ? DK_OK : nested_refuse_rows(err);
}

dk_status struct_unpack(const struct view *structs, int32_t first, struct vec *fields,
                        int32_t nfields, dk_error *err)
{
    for (int32_t i = 0; i < nfields; i++)
        if (vec_reset(&fields[i], 0) != DK_OK || vec_reserve(&fields[i], structs->nrows) != DK_OK)
            return error_nomem(err);
    for (int64_t row = 0; row < structs->nrows; row++) {
        struct word value = nested_value_at(structs, row);
        struct cursor in = cursor_of_word(value);
        for (int32_t i = 0; value.bytes && i < first && !in.overrun; i++)
            (void)field_next(&in);
        for (int32_t i = 0; i < nfields; i++)
            DK_TRY(nested_append_value(&fields[i], value.bytes ? field_next(&in) : value, err));
        if (in.overrun)
            return nested_refuse_rows(err);
    }
    return DK_OK;
}
