/* What tables and expressions know of an index beside its values. */
#ifndef COLUMN_TYPES_INDEX_FIELDS_H
#define COLUMN_TYPES_INDEX_FIELDS_H

#include <cdask/table.h>

struct level {
    const char *name;       /* NULL: none */
    dk_type type;           /* without a number of the context */
    const char *parameters; /* of that type (type.h); NULL: none */
};

/* An index has a name, or levels, or neither. With levels its values are row keys (levels.h).
 * The structure borrows all that it points to. */
struct index_fields {
    const char *name;
    int32_t nlevels;
    const struct level *levels;
};

/* `name` may be NULL. */
static inline struct index_fields index_named(const char *name)
{
    return (struct index_fields){.name = name};
}

#define INDEX_UNNAMED index_named(NULL)

static inline bool index_is_unnamed(struct index_fields fields)
{
    return !fields.name && !fields.nlevels;
}

/* A copy in index_fields_nbytes() bytes at `*at`, which is moved behind them. It must be aligned
 * for pointers, and stays so. */
size_t index_fields_nbytes(struct index_fields fields);
struct index_fields index_fields_put(char **at, struct index_fields fields);

/* Whether both have the same name, or levels of the same names and physical types. */
bool index_fields_match(struct index_fields a, struct index_fields b);
/* Whether the row keys of two indexes can be compared: they have as many levels, with floats in the
 * same ones. */
bool index_fields_are_comparable(struct index_fields a, struct index_fields b);

#endif
