#include "frame/expr/nested.h"

#include "column/nested/convert.h"
#include "frame/expr/build.h"
#include "frame/expr/items.h"
#include "frame/expr/operate.h"

/* ---- calls of kernels ---- */

/* NULL: out of memory. */
static const struct col *integer_literal(dk_context *dk, int64_t value)
{
    return logical_literal(dk, DK_INT64, value);
}

/* The name of a nested type; NULL: out of memory. */
static const struct col *name_literal(dk_context *dk, dk_type type)
{
    const struct dk_expression *name = text_literal(dk, nested_name_of(dk, type)).expression;
    return name->error ? NULL : name->columns[0];
}

/* An input is NULL if there was no memory for it. */
static dk_status call_kernel(dk_context *dk, const char *name, const struct col *const *inputs,
                             int32_t ninputs, dk_type type, const struct col **out, dk_error *err)
{
    for (int32_t i = 0; i < ninputs; i++)
        if (!inputs[i])
            return error_nomem(err);
    return column_call_stored(dk, function_find(name), inputs, ninputs, type, out, err);
}

static dk_status convert_leaves(dk_context *dk, const char *kernel, const struct nested_type *leaf,
                                dk_type flat, const struct col *values, const struct col **out,
                                dk_error *err)
{
    const struct col *inputs[] = {values, integer_literal(dk, leaf->kind),
                                  integer_literal(dk, (uint32_t)flat)};
    bool is_to_flat = strcmp(kernel, "nested.to_flat") == 0;
    return call_kernel(dk, kernel, inputs, 3, is_to_flat ? flat : nested_stored_type(leaf), out,
                       err);
}

/* ---- the types of children ---- */

/* What pandas has for a part of an Arrow-backed column is Arrow-backed. */
static dk_type with_flags(dk_type flat, unsigned flags)
{
    if (!(flags & NESTED_ARROW))
        return flat;
    return type_is_decimal(flat) ? decimal_type(decimal_precision(flat), decimal_scale(flat), true)
                                 : type_with_arrow(type_with_na(flat));
}

dk_type nested_child_storage(const struct nested_type *child, unsigned flags)
{
    dk_type flat = nested_flat_type(child, flags);
    return nested_is_stored_as(child, flat) ? type_plain(flat) : nested_stored_type(child);
}

/* `stored` has the values of a column, or of leaves if `are_leaves`. */
static dk_status typed_child(dk_context *dk, const struct nested_type *child, unsigned flags,
                             bool are_leaves, const struct col *stored, const struct col **out,
                             dk_error *err)
{
    dk_type type = nested_flat_type(child, flags);
    if (are_leaves && !nested_is_stored_as(child, type))
        DK_TRY(convert_leaves(dk, "nested.to_flat", child, type, stored, &stored, err));
    if (type_is_nested(type))
        DK_TRY(nested_intern_tree(dk, child, flags, &type, err));
    return column_mark(dk, stored, with_flags(type, flags), out, err);
}

dk_status nested_child_column(dk_context *dk, const struct nested_type *child, unsigned flags,
                              const struct col *stored, const struct col **out, dk_error *err)
{
    return typed_child(dk, child, flags, true, stored, out, err);
}

/* ---- literals of users ---- */

static bool is_literal_of(const struct col *col, dk_type type)
{
    return col->kind == COL_LITERAL && col->type == type && col->literal->view.nrows == 1 &&
           view_is_valid(&col->literal->view, 0);
}

/* Input `i`, or `otherwise` if it is left out or missing. */
static dk_status integer_argument(const struct logical_call *call, int32_t i, int64_t otherwise,
                                  const struct col **out)
{
    const struct col *given = i < call->ninputs ? call->inputs[i] : NULL;
    bool is_missing =
        !given || (given->kind == COL_LITERAL && !view_is_valid(&given->literal->view, 0));
    *out = is_missing ? integer_literal(call->dk, otherwise) : given;
    if (is_missing || is_literal_of(given, DK_INT64))
        return DK_OK;
    return error_set(call->err, DK_ETYPE, "positions in lists must be integer literals");
}

static dk_status find_field(const struct logical_call *call, const struct nested_type *type,
                            int32_t *out)
{
    const struct col *key = call->inputs[1];
    bool is_name = is_literal_of(key, DK_TEXT);
    if (!is_name && !is_literal_of(key, DK_INT64))
        return error_set(call->err, DK_ETYPE, "a field is chosen by its name or position");
    for (*out = 0; *out < type->nchildren; ++*out) {
        const char *name = type->children[*out].name;
        if (is_name ? word_equal(word_at(&key->literal->view, 0), (struct word){name, strlen(name)})
                    : view_int(&key->literal->view, 0) == *out)
            return DK_OK;
    }
    return error_set(call->err, DK_ECOLUMN, "no field %s in %.300s", key->text ? key->text : "",
                     nested_name_of(call->dk, call->inputs[0]->type));
}

/* ---- fields ---- */

/* The column that a source has for a field of `structs`, seen through the same filters, so that it
 * reads no other field. NULL: it has none. `*are_leaves` as for typed_child(). */
static dk_status pushed_field(dk_context *dk, const struct col *structs, int32_t position,
                              bool *are_leaves, const struct col **out)
{
    const struct source *source = structs->rows ? structs->rows->source : NULL;
    struct col wanted = {.kind = structs->kind, .rows = structs->rows};
    *out = NULL;
    if (structs->kind == COL_TAKE) {
        DK_TRY(pushed_field(dk, structs->a, position, are_leaves, &wanted.a));
        if (!wanted.a)
            return DK_OK;
        wanted.type = wanted.a->type;
    } else if (structs->kind == COL_SOURCE && source && source->type->field) {
        wanted.number = source->type->field(source, structs->number, position);
        if (wanted.number < 0)
            return DK_OK;
        wanted.type = source->type->column(source, wanted.number, &wanted.text);
        *are_leaves = source->type->nested_type(source, wanted.number) != NULL;
    } else {
        return DK_OK;
    }
    *out = col_intern(dk->expressions, &wanted);
    return *out ? DK_OK : DK_ENOMEM;
}

static dk_status lower_field(const struct logical_call *call, const struct nested_type *type,
                             const struct col **out)
{
    dk_context *dk = call->dk;
    const struct col *stored = NULL;
    int32_t position = 0;
    bool are_leaves = true;
    DK_TRY(find_field(call, type, &position));
    const struct nested_type *field = &type->children[position];
    dk_type storage = nested_child_storage(field, type->flags);
    if (pushed_field(dk, call->inputs[0], position, &are_leaves, &stored) != DK_OK)
        return error_nomem(call->err);
    dk_type flat = type_plain(nested_flat_type(field, type->flags));
    if (stored && stored->type == (are_leaves ? storage : flat))
        return typed_child(dk, field, type->flags, are_leaves, stored, out, call->err);
    const struct col *inputs[] = {call->inputs[0], integer_literal(dk, (uint32_t)storage),
                                  integer_literal(dk, position)};
    DK_TRY(call_kernel(dk, "nested.field", inputs, 3, storage, &stored, call->err));
    return nested_child_column(dk, field, type->flags, stored, out, call->err);
}

/* ---- lists ---- */

static dk_status lower_get(const struct logical_call *call, const struct nested_type *type,
                           const struct col **out)
{
    dk_type storage = nested_child_storage(type->children, type->flags);
    const struct col *inputs[3] = {call->inputs[0], integer_literal(call->dk, (uint32_t)storage)};
    DK_TRY(integer_argument(call, 1, INT64_MAX, &inputs[2]));
    DK_TRY(call_kernel(call->dk, "nested.get", inputs, 3, storage, out, call->err));
    return nested_child_column(call->dk, type->children, type->flags, *out, out, call->err);
}

static dk_status lower_slice(const struct logical_call *call, const struct nested_type *type,
                             const struct col **out)
{
    static const int64_t defaults[] = {0, INT64_MAX, 1};
    dk_context *dk = call->dk;
    dk_type result = call->inputs[0]->type;
    const struct col *inputs[4] = {call->inputs[0]};
    for (int32_t i = 0; i < 3; i++)
        DK_TRY(integer_argument(call, i + 1, defaults[i], &inputs[i + 1]));
    struct nested_type list = {.kind = NESTED_LIST, .nchildren = 1, .children = type->children};
    if (type->kind == NESTED_FIXED_LIST)
        DK_TRY(nested_intern_tree(dk, &list, type->flags, &result, call->err));
    return call_kernel(dk, "nested.slice", inputs, 4, result, out, call->err);
}

static dk_status lower_list_call(const struct logical_call *call, const struct nested_type *type,
                                 const struct col **out)
{
    if (call->function->id == FUNCTION_LIST_GET)
        return lower_get(call, type, out);
    if (call->function->id == FUNCTION_LIST_SLICE)
        return lower_slice(call, type, out);
    if (call->function->id == FUNCTION_LIST_LEN)
        return call_kernel(call->dk, "nested.len", call->inputs, 1,
                           with_flags(DK_INT64, type->flags), out, call->err);
    if (!nested_is_string(type->children))
        return error_set(call->err, DK_ETYPE, "only lists of strings can be joined, not %.300s",
                         nested_name_of(call->dk, call->inputs[0]->type));
    return call_kernel(call->dk, "nested.join", call->inputs, 2, with_flags(DK_TEXT, type->flags),
                       out, call->err);
}

/* ---- any call ---- */

static dk_status lower_split(const struct logical_call *call, const struct col **out)
{
    dk_type type = NESTED_TYPE;
    DK_TRY(nested_intern(call->dk, "list<string>", &type, call->err));
    return column_call_stored(call->dk, call->function, call->inputs, call->ninputs, type, out,
                              call->err);
}

static bool asks_for_strings(const struct logical_call *call)
{
    if (call->function->id != FUNCTION_ASTYPE || !is_literal_of(call->inputs[1], DK_TEXT))
        return false;
    struct word name = word_at(&call->inputs[1]->literal->view, 0);
    return type_named(name.bytes, name.nbytes) == DK_TEXT;
}

static dk_status lower_json(const struct logical_call *call, const struct col **out)
{
    const struct col *inputs[] = {call->inputs[0], name_literal(call->dk, call->inputs[0]->type)};
    return call_kernel(call->dk, "nested.json", inputs, 2, DK_TEXT, out, call->err);
}

dk_status nested_lower(const struct logical_call *call, const struct col **out)
{
    enum function_id id = call->function->id;
    bool takes_lists = id == FUNCTION_LIST_LEN || id == FUNCTION_LIST_GET ||
                       id == FUNCTION_LIST_SLICE || id == FUNCTION_LIST_JOIN;
    const struct nested_type *type = nested_tree_of(call->dk, call->inputs[0]->type);
    *out = NULL;
    if (call->function->gives_string_lists && !type_is_carried(call->inputs[0]->type))
        return lower_split(call, out);
    DK_TRY(items_lower(call, out));
    if (!type || *out)
        return DK_OK;
    if (asks_for_strings(call))
        return lower_json(call, out);
    if (type->kind == NESTED_STRUCT && id == FUNCTION_STRUCT_FIELD)
        return lower_field(call, type, out);
    if (nested_is_list(type) && takes_lists)
        return lower_list_call(call, type, out);
    if (!takes_lists && id != FUNCTION_STRUCT_FIELD)
        return DK_OK;
    return error_set(call->err, DK_ETYPE, "the column has the type %.300s",
                     nested_name_of(call->dk, call->inputs[0]->type));
}

dk_status nested_decoded(dk_context *dk, const struct col *strings, dk_type type,
                         const struct col **out, dk_error *err)
{
    const struct col *inputs[] = {strings, name_literal(dk, type)};
    return call_kernel(dk, "nested.decoded", inputs, 2, type, out, err);
}

/* ---- agg("list") ---- */

/* The leaves for the values of a column, and their type. */
static dk_status as_items(dk_context *dk, const struct col **column, struct nested_type *item,
                          dk_error *err)
{
    dk_type flat = (*column)->type;
    const struct nested_type *tree = nested_tree_of(dk, flat);
    if (tree) {
        *item = *tree;
        return DK_OK;
    }
    if (!nested_leaf_of(flat, item))
        return error_set(err, DK_ETYPE,
                         "lists cannot hold values of type %s: convert them with astype()",
                         logical_type_name(flat).text);
    item->flags = type_is_wide(flat) ? NESTED_WIDE : 0;
    return nested_is_stored_as(item, flat)
               ? DK_OK
               : convert_leaves(dk, "nested.from_flat", item, flat, *column, column, err);
}

/* Each value becomes a field, and the aggregate concatenates those of a group. */
dk_status nested_collect(dk_context *dk, const struct rowset *rows, const struct col *column,
                         const struct col **out, dk_error *err)
{
    struct nested_type item, list = {.kind = NESTED_LIST, .nchildren = 1, .children = &item};
    struct col joined = {
        .kind = COL_AGGREGATE, .type = DK_TEXT, .rows = rows, .number = AGG_CONCAT};
    dk_type type = NESTED_TYPE;
    DK_TRY(as_items(dk, &column, &item, err));
    DK_TRY(nested_intern_tree(dk, &list, item.flags, &type, err));
    DK_TRY(call_kernel(dk, "nested.pack", &column, 1, DK_TEXT, &joined.a, err));
    const struct col *inputs[] = {col_intern(dk->expressions, &joined), name_literal(dk, type)};
    return call_kernel(dk, "nested.collected", inputs, 2, type, out, err);
}
