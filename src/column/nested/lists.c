#include "column/nested/lists.h"

#include "base/text.h"
#include "column/kernels/strings/text.h"

dk_status list_lengths(const struct view *lists, struct vec *out, dk_error *err)
{
    if (vec_reset(out, lists->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t row = 0; row < lists->nrows; row++) {
        struct list_reader list = {.count = 0};
        if (view_is_null(lists, row))
            vec_set_null(out, row);
        else if (!list_open(&list, word_at(lists, row), 0))
            return nested_refuse_rows(err);
        ((int64_t *)out->data)[row] = list.count;
    }
    return DK_OK;
}

/* `position` is in the list, and not before its next item. */
static struct word list_seek(struct list_reader *list, int64_t position)
{
    if (list->width) {
        list->in.at += (size_t)(position - list->next) * list->width;
        list->next = position;
    }
    while (list->next < position)
        (void)list_next(list);
    return list_next(list);
}

dk_status list_items_at(const struct view *lists, int64_t position, struct vec *out, dk_error *err)
{
    size_t width = type_nbytes(out->type);
    if (vec_reset(out, 0) != DK_OK || vec_reserve(out, lists->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t row = 0; row < lists->nrows; row++) {
        struct list_reader list = {.count = 0};
        if (!view_is_null(lists, row) && !list_open(&list, word_at(lists, row), width))
            return nested_refuse_rows(err);
        int64_t at = position < 0 ? position + list.count : position;
        struct word item = at >= 0 && at < list.count ? list_seek(&list, at) : (struct word){0};
        DK_TRY(list.in.overrun ? nested_refuse_rows(err) : nested_append_value(out, item, err));
    }
    return DK_OK;
}

dk_status list_join(const struct view *lists, struct word separator, struct vec *out, dk_error *err)
{
    struct text joined;
    text_init(&joined, out->memory);
    dk_status status = vec_reset(out, 0) == DK_OK ? DK_OK : error_nomem(err);
    for (int64_t row = 0; row < lists->nrows && status == DK_OK; row++) {
        struct list_reader list = {.count = 0};
        bool is_null = view_is_null(lists, row);
        bool is_sound = is_null || list_open(&list, word_at(lists, row), 0);
        joined.length = 0;
        for (int64_t i = 0; is_sound && !is_null && i < list.count; i++) {
            struct word item = list_next(&list);
            is_null = !item.bytes;
            if (i && separator.nbytes)
                text_append(&joined, separator.bytes, separator.nbytes);
            if (item.nbytes)
                text_append(&joined, item.bytes, item.nbytes);
        }
        struct word value = {is_null ? NULL : joined.length ? joined.data : "", joined.length};
        status = !is_sound || list.in.overrun ? nested_refuse_rows(err)
                 : joined.failed              ? error_nomem(err)
                                              : nested_append_value(out, value, err);
    }
    text_deinit(&joined);
    return status;
}

/* ---- kernels that make lists ---- */

/* Appends the items that a row gives. */
typedef dk_status item_source(struct word row, const void *argument, struct vec *items,
                              dk_error *err);

static dk_status make_lists(const struct view *in, item_source *source, const void *argument,
                            dk_type item_type, struct vec *out, dk_error *err)
{
    struct vec offsets, items;
    vec_init(&offsets, out->memory, DK_INT64);
    vec_init(&items, out->memory, item_type);
    dk_status status = vec_reset(&offsets, in->nrows + 1) == DK_OK ? DK_OK : error_nomem(err);
    for (int64_t row = 0; row <= in->nrows && status == DK_OK; row++) {
        ((int64_t *)offsets.data)[row] = items.nrows;
        if (row < in->nrows && !view_is_null(in, row))
            status = source(nested_value_at(in, row), argument, &items, err);
    }
    struct view lists = *in, values = vec_view(&items);
    lists.offsets = offsets.data;
    if (status == DK_OK && list_pack(&lists, NULL, &values, out) != DK_OK)
        status = error_nomem(err);
    vec_deinit(&items);
    vec_deinit(&offsets);
    return status;
}

static int64_t clamp_position(int64_t position, int64_t count)
{
    position += position < 0 ? count : 0;
    return position < 0 ? 0 : position > count ? count : position;
}

static dk_status append_slice(struct word row, const void *argument, struct vec *items,
                              dk_error *err)
{
    const struct list_slice *slice = argument;
    struct list_reader list;
    if (!list_open(&list, row, type_nbytes(items->type)))
        return nested_refuse_rows(err);
    int64_t stop = clamp_position(slice->stop, list.count);
    int64_t step = slice->step < list.count ? slice->step : list.count;
    for (int64_t at = clamp_position(slice->start, list.count); at < stop; at += step)
        DK_TRY(nested_append_value(items, list_seek(&list, at), err));
    return list.in.overrun ? nested_refuse_rows(err) : DK_OK;
}

dk_status list_slices(const struct view *lists, dk_type item_type, struct list_slice slice,
                      struct vec *out, dk_error *err)
{
    return make_lists(lists, append_slice, &slice, item_type, out, err);
}

static dk_status append_fields(struct word row, const void *argument, struct vec *items,
                               dk_error *err)
{
    struct cursor in = cursor_of_word(row);
    (void)argument;
    while (cursor_left(&in))
        DK_TRY(nested_append_value(items, field_next(&in), err));
    return in.overrun ? nested_refuse_rows(err) : DK_OK;
}

dk_status list_from_fields(const struct view *rows, dk_type item_type, struct vec *out,
                           dk_error *err)
{
    return make_lists(rows, append_fields, NULL, item_type, out, err);
}

static dk_status append_parts(struct word row, const void *cut, struct vec *items, dk_error *err)
{
    return text_append_parts(row, cut, items) == DK_OK ? DK_OK : error_nomem(err);
}

dk_status list_split(const struct view *strings, const struct text_cut *cut, struct vec *out,
                     dk_error *err)
{
    return make_lists(strings, append_parts, cut, DK_TEXT, out, err);
}
