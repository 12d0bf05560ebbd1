#include "io/json/nested.h"

#include "base/utf8.h"
#include "base/vector.h"
#include "column/nested/values.h"
#include "column/null_rows.h"
#include "io/json/plan.h"

static struct json_line inside_of(const struct json_value *value)
{
    if (value->kind != JSON_NESTED)
        return (struct json_line){0};
    return (struct json_line){.at = value->text, .end = value->text + value->nbytes};
}

static enum nested_kind kind_of(const struct json_value *value)
{
    int64_t integer;
    uint64_t large;
    if (value->kind == JSON_NESTED)
        return *value->text == '[' ? NESTED_LIST : NESTED_STRUCT;
    if (value->kind != JSON_NUMBER)
        return value->kind == JSON_NULL   ? NESTED_NULL
               : value->kind == JSON_TEXT ? NESTED_STRING
                                          : NESTED_BOOL;
    for (uint32_t i = 0; i < value->nbytes; i++)
        if (strchr(".eE", value->text[i]))
            return NESTED_DOUBLE;
    if (json_read_int(value, &integer))
        return NESTED_INT64;
    return json_read_uint(value, &large) ? NESTED_UINT64 : NESTED_DOUBLE;
}

/* Unescapes the name into `scratch`, and finds its field from `hint` on; -1: there is none.
 * Errors: DK_EPARSE, DK_ENOMEM. */
static dk_status find_field(const struct nested_type *type, const struct json_value *name,
                            int32_t hint, struct text *scratch, int32_t *out)
{
    scratch->length = 0;
    bool is_sound = json_unescape(name, scratch);
    text_putc(scratch, '\0');
    DK_TRY(text_status(scratch));
    if (!is_sound || strlen(scratch->data) != scratch->length - 1)
        return DK_EPARSE;
    bool is_hinted =
        hint < type->nchildren && strcmp(type->children[hint].name, scratch->data) == 0;
    *out = is_hinted ? hint : nested_find_field(type, scratch->data);
    return DK_OK;
}

/* ---- types ---- */

/* A flag of a leaf, for inference alone: it has a negative number, so it cannot become uint64. */
#define SEEN_NEGATIVE ((unsigned)NESTED_REQUIRED << 1)

struct inference {
    struct arena *arena;
    struct text name;
};

static dk_status see(struct inference *inference, struct nested_type *type,
                     const struct json_value *value, int32_t depth);

/* The room for fields doubles. */
static dk_status add_field(struct inference *inference, struct nested_type *type)
{
    const struct nested_type old = *type;
    if (!text_is_utf8(inference->name.data, inference->name.length - 1))
        return DK_EPARSE;
    if (!(old.nchildren & (old.nchildren - 1))) {
        DK_TRY(nested_add_children(inference->arena, type, old.nchildren ? 2 * old.nchildren : 1));
        for (int32_t i = 0; i < old.nchildren; i++)
            type->children[i] = old.children[i];
    }
    type->nchildren = old.nchildren + 1;
    type->children[old.nchildren].name = arena_strdup(inference->arena, inference->name.data);
    return type->children[old.nchildren].name ? DK_OK : DK_ENOMEM;
}

static dk_status see_members(struct inference *inference, struct nested_type *type,
                             struct json_line *object, int32_t depth)
{
    struct json_value name, value;
    for (int32_t at = 0; json_line_next(object, &name, &value); at++) {
        DK_TRY(find_field(type, &name, at, &inference->name, &at));
        if (at < 0) {
            at = type->nchildren;
            DK_TRY(add_field(inference, type));
        }
        DK_TRY(see(inference, &type->children[at], &value, depth));
    }
    return object->fault ? DK_EPARSE : DK_OK;
}

static bool is_number(enum nested_kind kind)
{
    return kind == NESTED_INT64 || kind == NESTED_UINT64 || kind == NESTED_DOUBLE;
}

static enum nested_kind common_kind(enum nested_kind a, enum nested_kind b)
{
    if (a == NESTED_NULL || a == b)
        return b;
    if (!is_number(a) || !is_number(b))
        return NESTED_STRING;
    return a == NESTED_DOUBLE || b == NESTED_DOUBLE ? NESTED_DOUBLE : NESTED_UINT64;
}

static dk_status see(struct inference *inference, struct nested_type *type,
                     const struct json_value *value, int32_t depth)
{
    enum nested_kind kind = kind_of(value);
    struct json_line inside = inside_of(value);
    struct json_value item;
    if (kind == NESTED_NULL)
        return DK_OK;
    bool is_negative = kind == NESTED_INT64 && *value->text == '-';
    kind = common_kind(type->kind, kind);
    if (kind == NESTED_UINT64 && (is_negative || type->flags & SEEN_NEGATIVE))
        kind = NESTED_DOUBLE;
    if (type->kind != kind)
        *type = (struct nested_type){.kind = kind, .name = type->name};
    if (is_negative)
        type->flags |= SEEN_NEGATIVE;
    if (nested_is_leaf(type))
        return DK_OK;
    if (depth == NESTED_DEPTH_MAX)
        return DK_ENOTSUP;
    if (kind == NESTED_STRUCT)
        return see_members(inference, type, &inside, depth + 1);
    if (!type->nchildren)
        DK_TRY(nested_add_children(inference->arena, type, 1));
    while (json_list_next(&inside, &item))
        DK_TRY(see(inference, type->children, &item, depth + 1));
    return inside.fault ? DK_EPARSE : DK_OK;
}

dk_status json_see_nested(struct arena *arena, struct nested_type *type,
                          const struct json_value *value)
{
    struct inference inference = {.arena = arena};
    text_init(&inference.name, arena->memory);
    dk_status status = see(&inference, type, value, 0);
    text_deinit(&inference.name);
    return status;
}

bool json_fits_nested(const struct nested_type *type, const struct json_value *value,
                      struct text *scratch)
{
    enum nested_kind kind = kind_of(value);
    struct json_line inside = inside_of(value);
    struct json_value name, item;
    if (kind == NESTED_NULL)
        return true;
    if (common_kind(type->kind, kind) != type->kind)
        return false;
    while (type->kind == NESTED_LIST && json_list_next(&inside, &item))
        if (!json_fits_nested(type->children, &item, scratch))
            return false;
    for (int32_t at = 0; type->kind == NESTED_STRUCT && json_line_next(&inside, &name, &item); at++)
        if (find_field(type, &name, at, scratch, &at) != DK_OK || at < 0 ||
            !json_fits_nested(&type->children[at], &item, scratch))
            return false;
    return type->kind != NESTED_UINT64 || *value->text != '-';
}

/* ---- values ---- */

/* The values of one node of the type. */
struct batch {
    const struct json_value *values;
    size_t stride;
    const int32_t *rows;
    int64_t nrows;
    struct json_faults *faults;
};

static const struct json_value *value_at(const struct batch *batch, int64_t i)
{
    return &batch->values[(size_t)(batch->rows ? batch->rows[i] : i) * batch->stride];
}

static dk_status refuse(const struct batch *batch, int64_t i)
{
    batch->faults->misfit = *value_at(batch, i);
    return DK_EPARSE;
}

static bool fits_kind(const struct json_value *value, enum nested_kind kind)
{
    if (value->kind == JSON_NULL || kind == NESTED_STRING)
        return true;
    return is_number(kind) ? value->kind == JSON_NUMBER : kind_of(value) == kind;
}

static dk_status convert_leaves(const struct nested_type *type, const struct batch *batch,
                                struct vec *out)
{
    dk_type stored = out->type;
    int64_t fault = -1;
    if (type->kind == NESTED_NULL)
        return vec_fill_nulls(out, batch->nrows);
    out->type = type->kind == NESTED_DOUBLE ? DK_FLOAT64 : stored;
    dk_status status = json_convert(&(struct json_column){.type = out->type}, batch->values,
                                    batch->stride, batch->rows, batch->nrows, out, &fault);
    out->type = stored;
    if (status != DK_OK || fault >= 0)
        return status == DK_OK ? refuse(batch, fault) : status;
    for (int64_t i = 0; type->kind == NESTED_DOUBLE && i < batch->nrows; i++)
        if (value_at(batch, i)->kind == JSON_NULL)
            vec_set_null(out, i);
    return DK_OK;
}

static dk_status collect_items(const struct batch *batch, int64_t *offsets, struct vector *items)
{
    for (int64_t i = 0; i < batch->nrows; i++) {
        struct json_line list = inside_of(value_at(batch, i));
        struct json_value item;
        while (value_at(batch, i)->kind != JSON_NULL && json_list_next(&list, &item))
            DK_TRY(vector_append(items, &item, 1));
        if (list.fault)
            return refuse(batch, i);
        offsets[i + 1] = (int64_t)items->count;
    }
    return DK_OK;
}

/* Appends a value for each field of each row; zeros are null. */
static dk_status collect_members(const struct nested_type *type, const struct batch *batch,
                                 struct text *scratch, struct vector *members)
{
    for (int64_t i = 0; i < batch->nrows; i++) {
        struct json_line object = inside_of(value_at(batch, i));
        struct json_value name, value;
        size_t first = members->count;
        for (int32_t k = 0; k < type->nchildren; k++)
            DK_TRY(vector_append(members, &(struct json_value){.text = ""}, 1));
        for (int32_t at = 0;
             value_at(batch, i)->kind != JSON_NULL && json_line_next(&object, &name, &value);
             at++) {
            dk_status status = find_field(type, &name, at, scratch, &at);
            DK_TRY(status == DK_EPARSE ? refuse(batch, i) : status);
            if (at < 0)
                batch->faults->unknown = name;
            else
                ((struct json_value *)members->data)[first + (size_t)at] = value;
        }
        if (object.fault)
            return refuse(batch, i);
    }
    return DK_OK;
}

/* The buffers of one container. */
struct scratch {
    struct vector parts;
    struct text name;
};

static dk_status convert_containers(const struct nested_type *type, const struct batch *batch,
                                    struct scratch *own, struct vec *out)
{
    bool is_list = nested_is_list(type);
    DK_TRY(nested_shape(out, type));
    DK_TRY(vec_begin_containers(out, &(struct view){.nrows = batch->nrows}));
    DK_TRY(vector_reserve(&own->parts, (size_t)type->nchildren + 1));
    for (int64_t i = 0; i < batch->nrows; i++)
        if (value_at(batch, i)->kind == JSON_NULL)
            vec_set_null(out, i);
    DK_TRY(is_list ? collect_items(batch, out->offsets, &own->parts)
                   : collect_members(type, batch, &own->name, &own->parts));
    for (int32_t i = 0; i < type->nchildren; i++)
        DK_TRY(json_convert_nested(
            &type->children[i], (const struct json_value *)own->parts.data + i,
            (size_t)type->nchildren, NULL, is_list ? (int64_t)own->parts.count : batch->nrows,
            vec_child(out, i), batch->faults));
    return DK_OK;
}

dk_status json_convert_nested(const struct nested_type *type, const struct json_value *values,
                              size_t stride, const int32_t *rows, int64_t nrows, struct vec *out,
                              struct json_faults *faults)
{
    const struct batch batch = {values, stride, rows, nrows, faults};
    for (int64_t i = 0; i < nrows; i++)
        if (!fits_kind(value_at(&batch, i), type->kind))
            return refuse(&batch, i);
    if (nested_is_leaf(type))
        return convert_leaves(type, &batch, out);
    struct scratch own;
    vector_init(&own.parts, out->memory, sizeof(struct json_value));
    text_init(&own.name, out->memory);
    dk_status status = convert_containers(type, &batch, &own, out);
    text_deinit(&own.name);
    vector_deinit(&own.parts);
    return status;
}
