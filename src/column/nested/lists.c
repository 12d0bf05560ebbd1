#include "column/nested/lists.h"

#include "base/text.h"
#include "column/kernels/elementwise/validity.h"
#include "column/kernels/strings/text.h"
#include "column/null_rows.h"

static dk_status or_nomem(dk_status status, dk_error *err)
{
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* The result for an input that lacks the children that a kernel needs. */
static dk_status without_children(const struct view *in, struct vec *out, dk_error *err)
{
    return in->children ? nested_refuse_rows(err) : or_nomem(vec_fill_nulls(out, in->nrows), err);
}

/* ---- structs ---- */

static bool find_field(const struct view *structs, int64_t position, dk_type type, struct view *out)
{
    if (!view_is_struct(structs) || position < 0 || position >= view_nchildren(structs))
        return false;
    *out = view_child(structs, (int32_t)position);
    return nested_retype(out, type);
}

bool struct_show_field(const struct view *structs, int64_t position, dk_type type, struct view *out)
{
    return find_field(structs, position, type, out) && !(type_is_float(type) && out->validity);
}

dk_status struct_field(const struct view *structs, int64_t position, struct vec *out, dk_error *err)
{
    struct view field;
    if (!find_field(structs, position, out->type, &field))
        return without_children(structs, out, err);
    return vec_reset(out, 0) == DK_OK ? or_nomem(nested_append_child(out, &field), err)
                                      : error_nomem(err);
}

/* ---- a value for each list ---- */

static bool find_items(const struct view *lists, dk_type type, struct view *out)
{
    if (!view_is_list(lists))
        return false;
    *out = view_items(lists);
    return nested_retype(out, type);
}

dk_status list_lengths(const struct view *lists, struct vec *out, dk_error *err)
{
    if (!view_is_list(lists))
        return without_children(lists, out, err);
    if (vec_reset(out, lists->nrows) != DK_OK)
        return error_nomem(err);
    const int64_t *restrict offsets = lists->offsets;
    int64_t *restrict lengths = out->data;
    for (int64_t row = 0, nrows = lists->nrows; row < nrows; row++)
        lengths[row] = offsets[row + 1] - offsets[row];
    validity_merge(out, lists, NULL);
    return DK_OK;
}

dk_status list_items_at(const struct view *lists, int64_t position, struct vec *out, dk_error *err)
{
    struct view items;
    if (!find_items(lists, out->type, &items))
        return without_children(lists, out, err);
    size_t nbytes = (size_t)lists->nrows * sizeof(int64_t);
    int64_t *rows = memory_alloc(out->memory, nbytes);
    for (int64_t row = 0; rows && row < lists->nrows; row++) {
        int64_t count = lists->offsets[row + 1] - lists->offsets[row];
        int64_t at = position < 0 ? position + count : position;
        rows[row] = at >= 0 && at < count ? lists->offsets[row] + at : -1;
    }
    dk_status status = rows ? vec_take(out, &items, rows, lists->nrows) : DK_ENOMEM;
    memory_free(out->memory, rows, nbytes);
    return or_nomem(status, err);
}

/* False: an item is null. */
static bool join_items(const struct view *items, int64_t first, int64_t end, struct word separator,
                       struct text *out)
{
    out->length = 0;
    for (int64_t i = first; i < end; i++) {
        struct word item = nested_value_at(items, i);
        if (!item.bytes)
            return false;
        if (i > first && separator.nbytes)
            text_append(out, separator.bytes, separator.nbytes);
        if (item.nbytes)
            text_append(out, item.bytes, item.nbytes);
    }
    return true;
}

dk_status list_join(const struct view *lists, struct word separator, struct vec *out, dk_error *err)
{
    struct view items;
    struct text joined;
    if (!find_items(lists, DK_TEXT, &items))
        return without_children(lists, out, err);
    text_init(&joined, out->memory);
    dk_status status = vec_reset(out, 0);
    for (int64_t row = 0; row < lists->nrows && status == DK_OK; row++) {
        bool is_valid =
            !view_is_null(lists, row) &&
            join_items(&items, lists->offsets[row], lists->offsets[row + 1], separator, &joined);
        status = joined.failed ? DK_ENOMEM
                 : is_valid    ? vec_append_text(out, joined.data, joined.length)
                               : vec_append_null(out);
    }
    text_deinit(&joined);
    return or_nomem(status, err);
}

/* ---- kernels that make lists ---- */

static int64_t clamp_position(int64_t position, int64_t count)
{
    position += position < 0 ? count : 0;
    return position < 0 ? 0 : position > count ? count : position;
}

/* `positions` is scratch. */
static dk_status take_slices(const struct view *lists, struct list_slice slice,
                             struct vec *positions, struct vec *out)
{
    struct view items = view_items(lists);
    DK_TRY(vec_reset(out, 0));
    DK_TRY(vec_match_children(out, lists));
    DK_TRY(vec_begin_containers(out, lists));
    DK_TRY(vec_reset(positions, out->offsets[lists->nrows]));
    int64_t *taken = positions->data, ntaken = 0;
    for (int64_t row = 0; row < lists->nrows; row++) {
        int64_t first = lists->offsets[row], count = lists->offsets[row + 1] - first;
        int64_t stop = clamp_position(slice.stop, count);
        int64_t step = slice.step < count ? slice.step : count;
        for (int64_t at = clamp_position(slice.start, count); at < stop; at += step)
            taken[ntaken++] = first + at;
        out->offsets[row + 1] = ntaken;
    }
    return vec_take(vec_child(out, 0), &items, taken, ntaken);
}

dk_status list_slices(const struct view *lists, struct list_slice slice, struct vec *out,
                      dk_error *err)
{
    struct vec positions;
    if (!view_is_list(lists))
        return without_children(lists, out, err);
    vec_init(&positions, out->memory, DK_INT64);
    dk_status status = take_slices(lists, slice, &positions, out);
    vec_deinit(&positions);
    return or_nomem(status, err);
}

dk_status list_begin_strings(const struct view *strings, struct vec *out)
{
    struct nested_type item = {.kind = NESTED_STRING};
    struct view rows = *strings;
    rows.offsets = NULL;
    DK_TRY(nested_shape(
        out, &(struct nested_type){.kind = NESTED_LIST, .nchildren = 1, .children = &item}));
    return vec_begin_containers(out, &rows);
}

static dk_status split_strings(const struct view *strings, const struct text_cut *cut,
                               struct vec *out)
{
    DK_TRY(list_begin_strings(strings, out));
    for (int64_t row = 0; row < strings->nrows; row++) {
        if (!view_is_null(strings, row))
            DK_TRY(text_append_parts(nested_value_at(strings, row), cut, vec_child(out, 0)));
        out->offsets[row + 1] = vec_child(out, 0)->nrows;
    }
    return DK_OK;
}

dk_status list_split(const struct view *strings, const struct text_cut *cut, struct vec *out,
                     dk_error *err)
{
    return or_nomem(split_strings(strings, cut, out), err);
}
