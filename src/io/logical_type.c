#include "io/logical_type.h"

#include "column/column.h"

static const char *name_of(const struct logical_type *type)
{
    static const char *const names[] = {[LOGICAL_DECIMAL] = "decimals",
                                        [LOGICAL_DATE] = "dates",
                                        [LOGICAL_TIME_OF_DAY] = "times of day",
                                        [LOGICAL_BYTES] = "bytes"};
    if (type->kind == LOGICAL_PERIOD)
        return type->period;
    return type->kind == LOGICAL_PLAIN ? dk_type_name(type->type) : names[type->kind];
}

/* Its numbers mean nothing without the type. */
static bool is_counted(const struct logical_type *type)
{
    return type->kind == LOGICAL_PERIOD || type->kind == LOGICAL_TIME_OF_DAY;
}

static bool is_integer_beside_decimal(const struct logical_type *a, const struct logical_type *b)
{
    return a->kind == LOGICAL_PLAIN && type_is_integer(a->type) && b->kind == LOGICAL_DECIMAL;
}

dk_status logical_types_compare(const char *name, const struct logical_type *first,
                                const struct logical_type *other, const dk_warnings *warnings,
                                bool *has_warned, dk_error *err)
{
    if ((is_counted(first) || is_counted(other)) && strcmp(name_of(first), name_of(other)) != 0)
        return error_set(err, DK_EPARSE,
                         "%s: column '%s' has %s, and %s in %s: read the files one by one, and "
                         "convert the column to one type",
                         other->path, name, name_of(other), name_of(first), first->path);
    bool is_same = first->kind == other->kind && type_zone(first->type) == type_zone(other->type);
    if (is_same || *has_warned || is_integer_beside_decimal(first, other) ||
        is_integer_beside_decimal(other, first))
        return DK_OK;
    warnings_tell(warnings,
                  "%s: column '%s' has %s, and %s in %s, and is converted to one type: read the "
                  "files one by one to keep their own types",
                  other->path, name, name_of(other), name_of(first), first->path);
    *has_warned = true;
    return DK_OK;
}
