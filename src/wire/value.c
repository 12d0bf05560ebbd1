#include "wire/value.h"

bool wire_read_int(const struct wire_value *value, int64_t *out)
{
    if (!value || value->kind != WIRE_INT)
        return false;
    *out = value->as.integer;
    return true;
}

bool wire_read_float(const struct wire_value *value, double *out)
{
    if (!value)
        return false;
    switch (value->kind) {
    case WIRE_INT:
        *out = (double)value->as.integer;
        return true;
    case WIRE_UINT:
        *out = (double)value->as.natural;
        return true;
    case WIRE_FLOAT:
        *out = value->as.real;
        return true;
    default:
        return false;
    }
}

bool wire_is_true(const struct wire_value *value)
{
    return value && value->kind == WIRE_BOOL && value->as.boolean;
}

bool wire_is_list(const struct wire_value *value)
{
    return value && (value->kind == WIRE_ARRAY || value->kind == WIRE_SET);
}

const char *wire_kind_name(enum wire_kind kind)
{
    static const char *const names[] = {
        [WIRE_NIL] = "nil",
        [WIRE_BOOL] = "a bool",
        [WIRE_INT] = "an integer",
        [WIRE_UINT] = "an integer beyond 63 bits",
        [WIRE_FLOAT] = "a float",
        [WIRE_TEXT] = "text",
        [WIRE_BIN] = "bytes",
        [WIRE_ARRAY] = "an array",
        [WIRE_SET] = "a set",
        [WIRE_MAP] = "a map",
        [WIRE_SERIALIZED] = "a serialized value",
        [WIRE_PICKLED] = "a pickle",
        [WIRE_PACKED] = "packed bytes",
    };
    return names[kind];
}
