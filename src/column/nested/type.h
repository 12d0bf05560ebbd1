/* The types of lists, structs and maps, and their names.
 *
 *     list<int64>   struct<id: int32, "first name": string>   map<string, list<double>>
 *
 * A dk_type has no room for a tree. So tables, sources and the wire carry the name, and a context
 * numbers the names that its expressions use (frame/expr/nested.h). Leaves have Arrow's types and
 * Arrow's values, and are converted only when they become columns (convert.h). */
#ifndef COLUMN_NESTED_TYPE_H
#define COLUMN_NESTED_TYPE_H

#include "base/arena.h"
#include "base/error.h"
#include "base/text.h"
#include "column/children.h"
#include "column/nullable.h"

/* Whether the values have no order, and cannot be keys. */
static inline bool type_is_opaque(dk_type type)
{
    return type_is_objects(type) || type == CONTAINER_TYPE || type_is_nested(type);
}

/* Kind, name, Arrow format, and the vec that holds the values. Leaves that no flat column
 * holds, and binary values of any width, are strings there. Floats are integers, so that null and
 * NaN stay apart. Units go from coarse to fine. */
#define NESTED_KIND_LIST(X)                                                                        \
    X(NESTED_NULL, "null", "n", DK_UINT8)                                                          \
    X(NESTED_BOOL, "bool", "b", DK_BOOL)                                                           \
    X(NESTED_INT8, "int8", "c", DK_INT8)                                                           \
    X(NESTED_INT16, "int16", "s", DK_INT16)                                                        \
    X(NESTED_INT32, "int32", "i", DK_INT32)                                                        \
    X(NESTED_INT64, "int64", "l", DK_INT64)                                                        \
    X(NESTED_UINT8, "uint8", "C", DK_UINT8)                                                        \
    X(NESTED_UINT16, "uint16", "S", DK_UINT16)                                                     \
    X(NESTED_UINT32, "uint32", "I", DK_UINT32)                                                     \
    X(NESTED_UINT64, "uint64", "L", DK_UINT64)                                                     \
    X(NESTED_HALF, "halffloat", "e", DK_UINT16)                                                    \
    X(NESTED_FLOAT, "float", "f", DK_INT32)                                                        \
    X(NESTED_DOUBLE, "double", "g", DK_INT64)                                                      \
    X(NESTED_STRING, "string", "u", DK_TEXT)                                                       \
    X(NESTED_LARGE_STRING, "large_string", "U", DK_TEXT)                                           \
    X(NESTED_BINARY, "binary", "z", DK_TEXT)                                                       \
    X(NESTED_LARGE_BINARY, "large_binary", "Z", DK_TEXT)                                           \
    X(NESTED_FIXED_BINARY, "fixed_size_binary", "w:", DK_TEXT)                                     \
    X(NESTED_UUID, "uuid", "w:16", BYTES16_TYPE)                                                   \
    X(NESTED_DATE32, "date32", "tdD", DK_INT32)                                                    \
    X(NESTED_DATE64, "date64", "tdm", DK_INT64)                                                    \
    X(NESTED_TIME_S, "time32[s]", "tts", DK_INT32)                                                 \
    X(NESTED_TIME_MS, "time32[ms]", "ttm", DK_INT32)                                               \
    X(NESTED_TIME_US, "time64[us]", "ttu", DK_INT64)                                               \
    X(NESTED_TIME_NS, "time64[ns]", "ttn", DK_INT64)                                               \
    X(NESTED_TIMESTAMP_S, "timestamp[s]", "tss:", DK_INT64)                                        \
    X(NESTED_TIMESTAMP_MS, "timestamp[ms]", "tsm:", DK_INT64)                                      \
    X(NESTED_TIMESTAMP_US, "timestamp[us]", "tsu:", DK_INT64)                                      \
    X(NESTED_TIMESTAMP_NS, "timestamp[ns]", "tsn:", DK_INT64)                                      \
    X(NESTED_DURATION_S, "duration[s]", "tDs", DK_INT64)                                           \
    X(NESTED_DURATION_MS, "duration[ms]", "tDm", DK_INT64)                                         \
    X(NESTED_DURATION_US, "duration[us]", "tDu", DK_INT64)                                         \
    X(NESTED_DURATION_NS, "duration[ns]", "tDn", DK_INT64)                                         \
    X(NESTED_DECIMAL32, "decimal32", "d:", DK_INT32)                                               \
    X(NESTED_DECIMAL64, "decimal64", "d:", DK_INT64)                                               \
    X(NESTED_DECIMAL128, "decimal128", "d:", INT128_TYPE)                                          \
    X(NESTED_DECIMAL256, "decimal256", "d:", DK_TEXT)                                              \
    X(NESTED_LIST, "list", "+l", CONTAINER_TYPE)                                                   \
    X(NESTED_LARGE_LIST, "large_list", "+L", CONTAINER_TYPE)                                       \
    X(NESTED_FIXED_LIST, "fixed_size_list", "+w:", CONTAINER_TYPE)                                 \
    X(NESTED_MAP, "map", "+m", CONTAINER_TYPE)                                                     \
    X(NESTED_STRUCT, "struct", "+s", CONTAINER_TYPE)

enum nested_kind {
#define NESTED_ENUM(kind, name, format, stored) kind,
    NESTED_KIND_LIST(NESTED_ENUM)
#undef NESTED_ENUM
        NESTED_KIND_COUNT
};

/* Suffixes of a name. They change no value, and the parts of a column inherit them. */
enum nested_flag {
    NESTED_WIDE = 1,   /* "[wide]": its times become columns of wide times */
    NESTED_ARROW = 2,  /* "[pyarrow]": pandas has an Arrow array */
    NESTED_PYTHON = 4, /* "[python]": pandas has Python's lists, not NumPy's arrays */
    /* In no name, and of any node: the file that is being written allows no null there. */
    NESTED_REQUIRED = 8,
};

#define NESTED_SIZE_MAX (1 << 24)

/* A list has one child. So has a map: a struct of "key" and "value". */
struct nested_type {
    enum nested_kind kind;
    int32_t size; /* bytes of fixed binary, items of a fixed list, precision of a decimal */
    int32_t scale;
    int32_t nchildren;
    unsigned flags;   /* of the root */
    const char *zone; /* of a timestamp; NULL: none */
    const char *name; /* of a struct's field */
    struct nested_type *children;
};

static inline bool nested_is_between(const struct nested_type *type, enum nested_kind first,
                                     enum nested_kind last)
{
    return type->kind >= first && type->kind <= last;
}

static inline bool nested_is_leaf(const struct nested_type *type)
{
    return type->kind < NESTED_LIST;
}

/* Maps included. */
static inline bool nested_is_list(const struct nested_type *type)
{
    return nested_is_between(type, NESTED_LIST, NESTED_MAP);
}

static inline bool nested_is_decimal(const struct nested_type *type)
{
    return nested_is_between(type, NESTED_DECIMAL32, NESTED_DECIMAL256);
}

static inline bool nested_is_timestamp(const struct nested_type *type)
{
    return nested_is_between(type, NESTED_TIMESTAMP_S, NESTED_TIMESTAMP_NS);
}

static inline bool nested_is_string(const struct nested_type *type)
{
    return nested_is_between(type, NESTED_STRING, NESTED_LARGE_STRING);
}

/* The type of vecs with such values. */
dk_type nested_stored_type(const struct nested_type *type);
/* NESTED_TYPE with the mark of that storage. */
dk_type nested_unnumbered_type(const struct nested_type *type);
/* Whether a column can have the type as a nested one. */
bool nested_can_be_column(const struct nested_type *type);
/* The bytes of a leaf of fixed length that is no number of up to 64 bits; else 0. */
size_t nested_fixed_nbytes(const struct nested_type *type);
/* Whether the parameters are ones that the kind can have. */
bool nested_has_valid_parameters(const struct nested_type *type);

/* Gives `type` zeroed children.   Errors: DK_ENOMEM. */
dk_status nested_add_children(struct arena *arena, struct nested_type *type,
                              int32_t count) DK_NODISCARD;
/* The position of a struct's field; -1: it has none of that name. */
int32_t nested_find_field(const struct nested_type *type, const char *name);
/* Flags do not count. */
bool nested_types_equal(const struct nested_type *a, const struct nested_type *b);
int32_t nested_depth(const struct nested_type *type);
/* DK_ENOTSUP, with the limit. */
dk_status nested_refuse_depth(dk_error *err) DK_NODISCARD;

/* The type that holds the values of both: structs get all fields, and leaves the wider type. It
 * shares parts with them.   Errors: DK_ETYPE (there is none), DK_ENOMEM.   (unite.c) */
dk_status nested_unite(struct arena *arena, const struct nested_type *a,
                       const struct nested_type *b, struct nested_type *out) DK_NODISCARD;

/* ---- names (name.c) ---- */

/* The name of `type` with these flags, which has no semicolon; NULL: out of memory. */
const char *nested_type_name(struct arena *arena, const struct nested_type *type,
                             unsigned flags) DK_NODISCARD;
/* `name` may be any string.   Errors: DK_EPARSE, DK_ENOTSUP (too deep), DK_ENOMEM. */
dk_status nested_type_parse(struct arena *arena, const char *name, struct nested_type *out,
                            dk_error *err) DK_NODISCARD;

#endif
