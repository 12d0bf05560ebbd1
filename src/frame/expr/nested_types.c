/* Nested types are interned by their names (types.h). */
#include <cdask/nested.h>

#include "frame/expr/nested.h"
#include "frame/expr/types.h"

dk_status nested_intern_tree(dk_context *dk, const struct nested_type *tree, unsigned flags,
                             dk_type *out, dk_error *err)
{
    struct arena scratch;
    arena_init(&scratch, dk->memory);
    const char *name = nested_type_name(&scratch, tree, flags);
    dk_status status = name ? type_intern(dk, nested_unnumbered_type(tree),
                                          (struct word){name, strlen(name)}, out, err)
                            : error_nomem(err);
    arena_deinit(&scratch);
    return status;
}

/* The name is parsed first, so that all spellings of a type get one number. */
dk_status nested_intern(dk_context *dk, const char *name, dk_type *out, dk_error *err)
{
    struct arena scratch;
    struct nested_type tree;
    arena_init(&scratch, dk->memory);
    dk_status status = nested_type_parse(&scratch, name, &tree, err);
    if (status == DK_OK)
        status = nested_can_be_column(&tree)
                     ? nested_intern_tree(dk, &tree, tree.flags, out, err)
                     : error_set(err, DK_EPARSE, "%s is not a nested type", name);
    arena_deinit(&scratch);
    return status;
}

const struct nested_type *nested_tree_of(dk_context *dk, dk_type type)
{
    return type_is_nested(type) ? type_lookup(dk, type).tree : NULL;
}

const char *nested_name_of(dk_context *dk, dk_type type)
{
    return type_is_nested(type) ? type_lookup(dk, type).parameters.bytes : NULL;
}

dk_type dk_type_nested(dk_context *dk, const char *name)
{
    dk_type type = DK_TYPE_COUNT;
    return dk && name && nested_intern(dk, name, &type, NULL) == DK_OK ? type : DK_TYPE_COUNT;
}

const char *dk_type_nested_name(dk_context *dk, dk_type type)
{
    return dk ? nested_name_of(dk, type) : NULL;
}
