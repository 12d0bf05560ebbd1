#include "column/nested/type.h"

#include "column/logical/types.h"

dk_type nested_stored_type(const struct nested_type *type)
{
    static const dk_type types[] = {
#define NESTED_STORED(kind, name, format, stored) stored,
        NESTED_KIND_LIST(NESTED_STORED)
#undef NESTED_STORED
    };
    bool is_unusual = type->kind == NESTED_DECIMAL128 && !decimal_is_possible(1, type->scale);
    return is_unusual ? DK_TEXT : types[type->kind];
}

dk_type nested_unnumbered_type(const struct nested_type *type)
{
    return nested_is_leaf(type) ? NESTED_TYPE : NESTED_CONTAINER_TYPE;
}

bool nested_can_be_column(const struct nested_type *type)
{
    return type_base(nested_stored_type(type)) == DK_TEXT;
}

size_t nested_fixed_nbytes(const struct nested_type *type)
{
    if (type->kind == NESTED_UUID || type->kind == NESTED_DECIMAL128)
        return 16;
    if (type->kind == NESTED_DECIMAL256)
        return 32;
    return type->kind == NESTED_FIXED_BINARY ? (size_t)type->size : 0;
}

bool nested_has_valid_parameters(const struct nested_type *type)
{
    static const int32_t precisions[] = {9, 18, 38, 76};
    if (nested_is_decimal(type))
        return type->size > 0 && type->size <= precisions[type->kind - NESTED_DECIMAL32] &&
               type->scale >= -128 && type->scale <= 127;
    return type->size >= (type->kind == NESTED_FIXED_BINARY) && type->size <= NESTED_SIZE_MAX;
}

dk_status nested_add_children(struct arena *arena, struct nested_type *type, int32_t count)
{
    type->children = arena_calloc(arena, (size_t)count * sizeof(*type->children));
    type->nchildren = type->children ? count : 0;
    return type->children ? DK_OK : DK_ENOMEM;
}

int32_t nested_find_field(const struct nested_type *type, const char *name)
{
    for (int32_t i = 0; type->kind == NESTED_STRUCT && i < type->nchildren; i++)
        if (strcmp(type->children[i].name, name) == 0)
            return i;
    return -1;
}

static bool are_same_strings(const char *a, const char *b)
{
    return a && b ? strcmp(a, b) == 0 : a == b;
}

bool nested_types_equal(const struct nested_type *a, const struct nested_type *b)
{
    if (a->kind != b->kind || a->size != b->size || a->scale != b->scale ||
        a->nchildren != b->nchildren || !are_same_strings(a->zone, b->zone))
        return false;
    for (int32_t i = 0; i < a->nchildren; i++) {
        const struct nested_type *left = &a->children[i], *right = &b->children[i];
        if ((a->kind == NESTED_STRUCT && !are_same_strings(left->name, right->name)) ||
            !nested_types_equal(left, right))
            return false;
    }
    return true;
}

int32_t nested_depth(const struct nested_type *type)
{
    int32_t deepest = 0;
    for (int32_t i = 0; i < type->nchildren; i++) {
        int32_t depth = nested_depth(&type->children[i]);
        deepest = depth > deepest ? depth : deepest;
    }
    return deepest + !nested_is_leaf(type);
}

dk_status nested_refuse_depth(dk_error *err)
{
    return error_set(err, DK_ENOTSUP,
                     "lists and structs are nested more than %d levels deep: flatten them, or "
                     "store them as strings",
                     NESTED_DEPTH_MAX);
}
