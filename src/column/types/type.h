/* What a dk_type stands for. Most handles say it all by their bits (legacy.h). Types with open
 * parameters are interned in a context, and their handles have its number (frame/expr/types.h). */
#ifndef COLUMN_TYPES_TYPE_H
#define COLUMN_TYPES_TYPE_H

#include <cdask/types.h>

#include "column/kernels/strings/words.h"

struct logical_type {
    dk_type handle;
    dk_type_id id;
    dk_type physical; /* all that kernels see */
    dk_backend backend;
    /* With type_family() of the handle, these bytes are the type in every process. */
    struct word parameters;
    /* The rest is parsed from them. */
    const struct nested_type *tree;
    struct column *categories; /* a dictionary, with its order; NULL: unknown */
    dk_type value_type;        /* of the categories */
    bool is_declared;          /* partitions may have other categories */
};

/* The part of a type that needs no context. */
struct logical_type logical_type_of(dk_type handle);

static inline bool type_knows_categories(const struct logical_type *type)
{
    return type->categories && !type->is_declared;
}

#endif
