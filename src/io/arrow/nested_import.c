/* Arrow's nested arrays as columns, which share their buffers where they can. */
#include "column/bits.h"
#include "column/logical/types.h"
#include "column/nested/annotation.h"
#include "column/nested/values.h"
#include "column/null_rows.h"
#include "io/arrow/logical.h"
#include "io/arrow/metadata.h"
#include "io/arrow/nested.h"

static dk_status refuse_offsets(dk_error *err)
{
    error_set(err, DK_EPARSE, "its offsets are out of order or range");
    return DK_EPARSE;
}

/* The rows and the validity of an array. */
static struct view rows_of(const struct arrow_source *source)
{
    return (struct view){.type = DK_TEXT,
                         .nrows = source->nrows,
                         .validity = arrow_has_nulls(source) ? source->array->buffers[0] : NULL,
                         .validity_offset = source->offset};
}

static int64_t offset_at(const void *buffer, bool is_large, int64_t i)
{
    int32_t narrow = 0;
    int64_t wide = 0;
    if (is_large)
        memcpy(&wide, (const char *)buffer + (size_t)i * sizeof(wide), sizeof(wide));
    else
        memcpy(&narrow, (const char *)buffer + (size_t)i * sizeof(narrow), sizeof(narrow));
    return is_large ? wide : narrow;
}

/* ---- leaves ---- */

static dk_status import_strings(const struct arrow_source *source, struct column **out)
{
    struct arrow_source strings = *source;
    char layout = source->schema->format[0];
    bool is_large = layout == 'U' || layout == 'Z';
    strings.format.way = layout == 'v' ? ARROW_TEXT_VIEW : is_large ? ARROW_TEXT64 : ARROW_TEXT32;
    for (int64_t i = 0, before = 0; layout != 'v' && i <= source->nrows; i++) {
        int64_t offset = offset_at(source->array->buffers[1], is_large, source->offset + i);
        if (offset < before)
            return refuse_offsets(source->err);
        before = offset;
    }
    return arrow_import_text(&strings, out);
}

static dk_status import_leaf(const struct arrow_source *source, const struct nested_type *type,
                             struct column **out)
{
    dk_type stored = nested_stored_type(type);
    size_t width = type_nbytes(stored), nbytes = (size_t)source->nrows * width;
    if (type_is_fixed16(stored))
        return arrow_import_fixed16(source, stored, out);
    if (nested_fixed_nbytes(type)) {
        struct arrow_source bytes = *source;
        bytes.format.width = (int64_t)nested_fixed_nbytes(type);
        return arrow_import_logical(&bytes, BINARY_TYPE, out);
    }
    if (stored == DK_TEXT)
        return import_strings(source, out);
    const char *values = source->array->buffers[1];
    struct buffer *data =
        stored == DK_BOOL
            ? buffer_new(source->owner->memory, nbytes)
            : arrow_share_aligned(source, values + (size_t)source->offset * width, nbytes, width);
    if (data && stored == DK_BOOL)
        bits_unpack(data->data, (const uint8_t *)values, source->offset, source->nrows);
    return arrow_make_column(source, stored, data, NULL, out);
}

/* ---- containers ---- */

struct container {
    const struct arrow_source *source;
    const struct nested_type *type;
    arrow_child_reader *read;
    const void *parent;
};

/* The items of one list in the child. False: they are no range. */
static bool find_items(const struct container *lists, int64_t row, int64_t *start, int64_t *end)
{
    const struct arrow_source *source = lists->source;
    const char *format = source->schema->format;
    bool is_view = format[1] == 'v', is_large = format[1 + is_view] == 'L';
    int64_t at = source->offset + row, size = lists->type->size;
    if (lists->type->kind == NESTED_FIXED_LIST)
        return !__builtin_mul_overflow(at, size, start) &&
               !__builtin_add_overflow(*start, size, end);
    *start = offset_at(source->array->buffers[1], is_large, at);
    *end = offset_at(source->array->buffers[1 + is_view], is_large, at + !is_view);
    return (!is_view || !__builtin_add_overflow(*start, *end, end)) && *start >= 0 &&
           *end >= *start;
}

/* The rows and the validity of an array, with these parts. Takes them, also on failure. */
static dk_status make_container(const struct arrow_source *source, struct buffer *offsets,
                                struct children *children, struct column **out)
{
    struct view rows = rows_of(source);
    size_t nbytes = (size_t)(source->offset + source->nrows + 7) / 8;
    struct buffer *validity = rows.validity ? arrow_share(source, rows.validity, nbytes) : NULL;
    if (rows.validity && !validity) {
        buffer_unref(offsets);
        children_unref(children);
        return DK_ENOMEM;
    }
    *out = container_new(source->owner->memory, rows.nrows, offsets, validity, children);
    if (*out && validity)
        (*out)->view.validity_offset = source->offset;
    return *out ? DK_OK : DK_ENOMEM;
}

/* The part of the child that lists have. */
struct item_range {
    int64_t first;
    int64_t end;
    bool is_dense; /* each list follows the one before, and the null ones have no items */
};

static dk_status find_range(const struct container *lists, struct item_range *out)
{
    struct view rows = rows_of(lists->source);
    *out = (struct item_range){INT64_MAX, 0, true};
    for (int64_t row = 0, start = 0, end = 0; row < rows.nrows; row++) {
        if (!find_items(lists, row, &start, &end))
            return refuse_offsets(lists->source->err);
        out->is_dense &= (!row || start == out->end) && (start == end || !view_is_null(&rows, row));
        out->first = start < out->first ? start : out->first;
        out->end = end > out->end ? end : out->end;
    }
    return DK_OK;
}

/* Those of dense lists, counted from their first item. */
static struct buffer *dense_offsets(const struct container *lists, int64_t first)
{
    const struct arrow_source *source = lists->source;
    size_t nbytes = (size_t)(source->nrows + 1) * sizeof(int64_t);
    if (!first && source->schema->format[1] == 'L')
        return arrow_share_aligned(source,
                                   (const char *)source->array->buffers[1] +
                                       (size_t)source->offset * sizeof(int64_t),
                                   nbytes, sizeof(int64_t));
    struct buffer *buffer = buffer_new(source->owner->memory, nbytes);
    if (!buffer)
        return NULL;
    int64_t *offsets = buffer->data;
    offsets[0] = 0;
    for (int64_t row = 0, start = 0, end = 0; row < source->nrows; row++)
        offsets[row + 1] = find_items(lists, row, &start, &end) ? end - first : 0;
    return buffer;
}

static dk_status share_lists(const struct container *lists, int64_t first, struct column *items,
                             struct column **out)
{
    struct children *children = children_new(items->memory, true, 1);
    struct buffer *offsets = children ? dense_offsets(lists, first) : NULL;
    if (!offsets) {
        children_unref(children);
        return DK_ENOMEM;
    }
    children->columns[0] = column_ref(items);
    return make_container(lists->source, offsets, children, out);
}

/* `starts` is scratch. */
static dk_status gather_lists(const struct container *lists, int64_t first,
                              const struct view *items, struct vec *starts, struct vec *out)
{
    struct view rows = rows_of(lists->source);
    DK_TRY(vec_reset(starts, rows.nrows));
    DK_TRY(nested_shape(out, lists->type));
    DK_TRY(vec_begin_containers(out, &rows));
    for (int64_t row = 0, start = 0, end = 0; row < rows.nrows; row++) {
        if (view_is_null(&rows, row) || !find_items(lists, row, &start, &end))
            start = end = first;
        ((int64_t *)starts->data)[row] = start - first;
        if (__builtin_add_overflow(out->offsets[row], end - start, &out->offsets[row + 1]))
            return DK_ENOMEM;
    }
    return vec_take_items(out, items, starts->data);
}

static dk_status copy_lists(const struct container *lists, int64_t first, struct column *items,
                            struct column **out)
{
    struct vec starts, copy;
    vec_init(&starts, items->memory, DK_INT64);
    vec_init(&copy, items->memory, CONTAINER_TYPE);
    dk_status status = gather_lists(lists, first, &items->view, &starts, &copy);
    if (status == DK_OK)
        status = vec_freeze(&copy, out);
    vec_deinit(&copy);
    vec_deinit(&starts);
    return status;
}

static dk_status import_lists(const struct container *lists, struct column **out)
{
    struct item_range range;
    struct column *items = NULL;
    DK_TRY(find_range(lists, &range));
    DK_TRY(lists->read(lists->parent, 0, lists->type->children, range.first,
                       range.end - range.first, &items));
    dk_status status = (range.is_dense ? share_lists : copy_lists)(lists, range.first, items, out);
    column_unref(items);
    return status;
}

static bool has_values_under_nulls(const struct view *structs, const struct view *field)
{
    for (int64_t row = 0; structs->validity && row < structs->nrows; row++)
        if (view_is_null(structs, row) && !view_is_null(field, row))
            return true;
    return false;
}

/* The same values with another bitmap. */
static dk_status mask_leaves(const struct view *structs, struct column *field, struct column **out)
{
    struct buffer *validity = buffer_new(field->memory, (size_t)(structs->nrows + 7) / 8);
    *out = validity ? column_slice(field, 0, structs->nrows) : NULL;
    if (!*out) {
        buffer_unref(validity);
        return DK_ENOMEM;
    }
    bits_mark_valid(memset(validity->data, 0, validity->nbytes), structs);
    for (int64_t row = 0; field->view.validity && row < structs->nrows; row++)
        if (view_is_null(&field->view, row))
            bit_clear(validity->data, row);
    buffer_unref((*out)->validity);
    (*out)->validity = validity;
    (*out)->view.validity = validity->data;
    (*out)->view.validity_offset = 0;
    return DK_OK;
}

static dk_status mask_containers(const struct view *structs, struct column *field,
                                 struct column **out)
{
    size_t nbytes = (size_t)structs->nrows * sizeof(int64_t);
    int64_t *rows = memory_alloc(field->memory, nbytes);
    if (!rows)
        return DK_ENOMEM;
    for (int64_t row = 0; row < structs->nrows; row++)
        rows[row] = view_is_null(structs, row) ? -1 : row;
    dk_status status = column_take(field->memory, &field->view, rows, structs->nrows, out, NULL);
    memory_free(field->memory, rows, nbytes);
    return status;
}

/* In Arrow the fields of a null struct may have any values. Here they are null. */
static dk_status import_field(const struct container *structs, int32_t i, struct column **out)
{
    struct view rows = rows_of(structs->source);
    struct column *field = NULL;
    dk_status status = DK_OK;
    DK_TRY(structs->read(structs->parent, i, &structs->type->children[i], structs->source->offset,
                         rows.nrows, &field));
    if (has_values_under_nulls(&rows, &field->view))
        status = (field->children ? mask_containers : mask_leaves)(&rows, field, out);
    else
        *out = column_ref(field);
    column_unref(field);
    return status;
}

static dk_status import_structs(const struct container *structs, struct column **out)
{
    int32_t count = structs->type->nchildren;
    struct children *fields = children_new(structs->source->owner->memory, false, count);
    dk_status status = fields ? DK_OK : DK_ENOMEM;
    for (int32_t i = 0; i < count && status == DK_OK; i++)
        status = import_field(structs, i, &fields->columns[i]);
    if (status == DK_OK)
        return make_container(structs->source, NULL, fields, out);
    children_unref(fields);
    return status;
}

static dk_status import_nulls(const struct container *nulls, struct column **out)
{
    struct vec vec;
    vec_init(&vec, nulls->source->owner->memory, nested_stored_type(nulls->type));
    dk_status status = nested_shape(&vec, nulls->type);
    if (status == DK_OK)
        status = vec_fill_nulls(&vec, nulls->source->nrows);
    if (status == DK_OK)
        status = vec_freeze(&vec, out);
    vec_deinit(&vec);
    return status;
}

dk_status arrow_import_node(const struct arrow_source *source, const struct nested_type *type,
                            arrow_child_reader *read, const void *parent, struct column **out)
{
    struct container container = {source, type, read, parent};
    dk_status status = !source->nrows || type->kind == NESTED_NULL ? import_nulls(&container, out)
                       : nested_is_leaf(type)                      ? import_leaf(source, type, out)
                       : nested_is_list(type)                      ? import_lists(&container, out)
                                              : import_structs(&container, out);
    return status == DK_ENOMEM ? error_nomem(source->err) : status;
}

/* ---- the C data interface ---- */

static const struct ArrowSchema *values_schema(const struct ArrowSchema *schema)
{
    return schema->dictionary ? schema->dictionary : schema;
}

bool arrow_is_nested(const struct ArrowSchema *schema)
{
    const char *format = values_schema(schema)->format;
    struct nested_type leaf = {0};
    return format[0] == '+' || (format[0] == 'd' && arrow_nested_format_find(format, &leaf) &&
                                leaf.kind == NESTED_DECIMAL256);
}

static dk_status find_type(struct arena *arena, const struct ArrowSchema *field, int32_t depth,
                           struct nested_type *type, dk_error *err)
{
    const struct ArrowSchema *schema = values_schema(field);
    type->name = field->name ? field->name : "";
    if (!arrow_nested_format_find(schema->format, type) || schema->dictionary)
        return arrow_nested_refuse_format(schema->format, err);
    if (nested_is_leaf(type)) {
        if (type->kind == NESTED_FIXED_BINARY && type->size == 16 &&
            arrow_metadata_has(schema->metadata, ARROW_KEY_EXTENSION, ARROW_UUID))
            *type = (struct nested_type){.kind = NESTED_UUID, .name = type->name};
        return DK_OK;
    }
    if (depth == NESTED_DEPTH_MAX)
        return nested_refuse_depth(err);
    if (nested_add_children(arena, type, (int32_t)schema->n_children) != DK_OK)
        return error_nomem(err);
    for (int32_t i = 0; i < type->nchildren; i++)
        DK_TRY(find_type(arena, schema->children[i], depth + 1, &type->children[i], err));
    return arrow_nested_check_children(type, err);
}

dk_status arrow_nested_type(struct arena *arena, const struct ArrowSchema *field,
                            struct nested_type *out, dk_error *err)
{
    return find_type(arena, field, 0, out, err);
}

static dk_status import_array(const struct arrow_source *source, const struct nested_type *type,
                              struct column **out);

static dk_status import_part(const struct arrow_source *parent, const struct ArrowSchema *schema,
                             const struct ArrowArray *array, const struct nested_type *type,
                             int64_t first, int64_t nrows, struct column **out)
{
    struct arrow_source part = *parent;
    if (!array || nrows < 0 || first > array->length - nrows)
        return refuse_offsets(parent->err);
    part.schema = schema;
    part.array = array;
    part.offset = array->offset + first;
    part.nrows = nrows;
    return import_array(&part, type, out);
}

static dk_status read_child(const void *parent, int32_t i, const struct nested_type *type,
                            int64_t first, int64_t nrows, struct column **out)
{
    const struct arrow_source *source = parent;
    return import_part(source, source->schema->children[i],
                       i < source->array->n_children ? source->array->children[i] : NULL, type,
                       first, nrows, out);
}

static dk_status look_up(const struct view *codes, const struct column *values, struct column **out,
                         dk_error *err)
{
    size_t nbytes = (size_t)codes->nrows * sizeof(int64_t);
    int64_t *rows = memory_alloc(values->memory, nbytes);
    dk_status status = rows ? DK_OK : error_nomem(err);
    for (int64_t i = 0; rows && i < codes->nrows && status == DK_OK; i++) {
        rows[i] = view_is_null(codes, i) ? -1 : view_int(codes, i);
        if (!view_is_null(codes, i) && (rows[i] < 0 || rows[i] >= values->view.nrows))
            status = error_set(err, DK_EPARSE, "it has a dictionary index that is out of range");
    }
    if (status == DK_OK)
        status = column_take(values->memory, &values->view, rows, codes->nrows, out, err);
    memory_free(values->memory, rows, nbytes);
    return status;
}

static dk_status import_decoded(const struct arrow_source *source, const struct nested_type *type,
                                struct column **out)
{
    const struct ArrowArray *dictionary = source->array->dictionary;
    struct nested_type integers = {0};
    struct column *codes = NULL, *values = NULL;
    if (!dictionary || !arrow_nested_format_find(source->schema->format, &integers) ||
        !nested_is_between(&integers, NESTED_INT8, NESTED_UINT64))
        return error_set(source->err, DK_EPARSE, "its dictionary is missing, or has no codes");
    dk_status status = arrow_import_node(source, &integers, read_child, source, &codes);
    if (status == DK_OK)
        status = import_part(source, source->schema->dictionary, dictionary, type, 0,
                             dictionary->length, &values);
    if (status == DK_OK)
        status = look_up(&codes->view, values, out, source->err);
    column_unref(values);
    column_unref(codes);
    return status;
}

static dk_status import_array(const struct arrow_source *source, const struct nested_type *type,
                              struct column **out)
{
    return source->schema->dictionary ? import_decoded(source, type, out)
                                      : arrow_import_node(source, type, read_child, source, out);
}

static dk_status import_annotated(struct arena *arena, const struct arrow_source *source,
                                  struct column **out)
{
    struct nested_type type = {0};
    DK_TRY(find_type(arena, source->schema, 0, &type, source->err));
    DK_TRY(import_array(source, &type, out));
    const char *name = nested_type_name(arena, &type, 0);
    return name && column_annotate_nested(out, name, strlen(name)) == DK_OK
               ? DK_OK
               : error_nomem(source->err);
}

dk_status arrow_import_nested(const struct arrow_source *source, struct column **out)
{
    struct arena arena;
    struct column *column = NULL;
    arena_init(&arena, source->owner->memory);
    dk_status status = import_annotated(&arena, source, &column);
    arena_deinit(&arena);
    if (status == DK_OK)
        *out = column;
    else
        column_unref(column);
    if (status != DK_OK && status != DK_ENOMEM)
        error_prefix(source->err, "column '%s'", source->name);
    return status;
}
