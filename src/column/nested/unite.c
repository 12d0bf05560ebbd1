/* The common type of a nested column whose files differ. */
#include "column/kernels/cast/unite.h"
#include "column/logical/types.h"
#include "column/nested/convert.h"

static bool are_both(const struct nested_type *a, const struct nested_type *b,
                     enum nested_kind first, enum nested_kind last)
{
    return nested_is_between(a, first, last) && nested_is_between(b, first, last);
}

static dk_status unite_leaves(const struct nested_type *a, const struct nested_type *b,
                              struct nested_type *out)
{
    dk_type both = unite_types(nested_flat_type(a, 0), nested_flat_type(b, 0));
    if (are_both(a, b, NESTED_INT8, NESTED_DOUBLE) ||
        are_both(a, b, NESTED_DECIMAL32, NESTED_DECIMAL128))
        return nested_leaf_of(both, out) ? DK_OK : DK_ETYPE;
    if (are_both(a, b, NESTED_STRING, NESTED_LARGE_STRING))
        *out = (struct nested_type){.kind = NESTED_LARGE_STRING};
    else if (are_both(a, b, NESTED_STRING, NESTED_UUID))
        *out = (struct nested_type){.kind = NESTED_LARGE_BINARY};
    else if (are_both(a, b, NESTED_DATE32, NESTED_DATE64) ||
             are_both(a, b, NESTED_TIME_S, NESTED_TIME_NS) ||
             are_both(a, b, NESTED_DURATION_S, NESTED_DURATION_NS) ||
             (are_both(a, b, NESTED_TIMESTAMP_S, NESTED_TIMESTAMP_NS) && !a->zone == !b->zone))
        *out = (struct nested_type){.kind = a->kind > b->kind ? a->kind : b->kind, .zone = a->zone};
    else
        return DK_ETYPE;
    return DK_OK;
}

static dk_status unite_structs(struct arena *arena, const struct nested_type *a,
                               const struct nested_type *b, struct nested_type *out)
{
    *out = (struct nested_type){.kind = NESTED_STRUCT};
    DK_TRY(nested_add_children(arena, out, a->nchildren + b->nchildren));
    for (out->nchildren = 0; out->nchildren < a->nchildren; out->nchildren++)
        out->children[out->nchildren] = a->children[out->nchildren];
    for (int32_t i = 0; i < b->nchildren; i++) {
        const struct nested_type *field = &b->children[i];
        int32_t at = nested_find_field(a, field->name);
        if (at < 0)
            out->children[out->nchildren++] = *field;
        else
            DK_TRY(nested_unite(arena, &a->children[at], field, &out->children[at]));
    }
    return DK_OK;
}

static dk_status unite_lists(struct arena *arena, const struct nested_type *a,
                             const struct nested_type *b, struct nested_type *out)
{
    bool is_same = a->kind == b->kind && a->size == b->size;
    if (!is_same && (a->kind == NESTED_MAP || b->kind == NESTED_MAP))
        return DK_ETYPE;
    *out = is_same ? *a : (struct nested_type){.kind = NESTED_LARGE_LIST};
    DK_TRY(nested_add_children(arena, out, 1));
    return nested_unite(arena, a->children, b->children, out->children);
}

dk_status nested_unite(struct arena *arena, const struct nested_type *a,
                       const struct nested_type *b, struct nested_type *out)
{
    struct nested_type both = a->kind == NESTED_NULL ? *b : *a;
    if (a->kind == NESTED_NULL || b->kind == NESTED_NULL || nested_types_equal(a, b))
        both.flags = a->flags;
    else if (a->kind == NESTED_STRUCT && b->kind == NESTED_STRUCT)
        DK_TRY(unite_structs(arena, a, b, &both));
    else if (nested_is_list(a) && nested_is_list(b))
        DK_TRY(unite_lists(arena, a, b, &both));
    else
        DK_TRY(unite_leaves(a, b, &both));
    both.name = a->name;
    *out = both;
    return DK_OK;
}
