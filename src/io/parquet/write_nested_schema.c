#include "column/nested/convert.h"
#include "io/parquet/write_nested.h"

enum { CONVERTED_MAP = 1, CONVERTED_LIST = 3, CONVERTED_DECIMAL = 5, CONVERTED_TIME_MILLIS = 7 };
enum { LOGICAL_MAP = 2, LOGICAL_LIST, LOGICAL_DECIMAL = 5, LOGICAL_TIME = 7, LOGICAL_NULL = 11 };
enum { LOGICAL_UUID = 14, LOGICAL_HALF };

dk_status parquet_adapt_nested_type(struct nested_type *type, dk_error *err)
{
    if (type->kind == NESTED_STRUCT && !type->nchildren)
        return error_set(err, DK_ETYPE, "Parquet has no structs without fields: leave it out");
    if (type->kind == NESTED_TIME_S || type->kind == NESTED_TIMESTAMP_S)
        type->kind++;
    if (type->kind == NESTED_DATE64)
        type->kind = NESTED_DATE32;
    if (type->kind == NESTED_MAP) {
        type->children->flags |= NESTED_REQUIRED;
        type->children->children->flags |= NESTED_REQUIRED;
    }
    for (int32_t i = 0; i < type->nchildren; i++)
        DK_TRY(parquet_adapt_nested_type(&type->children[i], err));
    return nested_is_decimal(type) && (type->scale < 0 || type->scale > type->size)
               ? error_set(err, DK_ETYPE, "Parquet has no decimals of scale %d: leave it out",
                           type->scale)
               : DK_OK;
}

struct parquet_storage parquet_leaf_storage(const struct nested_type *leaf)
{
    int32_t length = leaf->kind == NESTED_HALF ? 2 : (int32_t)nested_fixed_nbytes(leaf);
    if (length)
        return (struct parquet_storage){PARQUET_FIXED, length};
    if (leaf->kind == NESTED_FLOAT || leaf->kind == NESTED_DOUBLE)
        return (struct parquet_storage){leaf->kind == NESTED_FLOAT ? PARQUET_FLOAT : PARQUET_DOUBLE,
                                        0};
    return (struct parquet_storage){parquet_physical_of(nested_stored_type(leaf)), 0};
}

int32_t parquet_count_leaves(const struct nested_type *type)
{
    int32_t count = nested_is_leaf(type);
    for (int32_t i = 0; i < type->nchildren; i++)
        count += parquet_count_leaves(&type->children[i]);
    return count;
}

/* The struct of a map's entries is its repeated element; a list has one more. */
static bool has_repeated_wrapper(const struct nested_type *type)
{
    return nested_is_list(type) && type->kind != NESTED_MAP;
}

int32_t parquet_count_elements(const struct nested_type *type)
{
    int32_t count = 1 + has_repeated_wrapper(type);
    for (int32_t i = 0; i < type->nchildren; i++)
        count += parquet_count_elements(&type->children[i]);
    return count;
}

static const char *child_name(const struct nested_type *type, int32_t i)
{
    if (type->kind == NESTED_STRUCT)
        return type->children[i].name;
    return type->kind == NESTED_MAP ? "key_value" : "element";
}

const struct nested_type *parquet_find_leaf(const struct nested_type *type, const char *name,
                                            int32_t number, const char **path, int32_t *length)
{
    *length = 0;
    path[(*length)++] = name;
    while (!nested_is_leaf(type)) {
        int32_t i = 0;
        for (; number >= parquet_count_leaves(&type->children[i]); i++)
            number -= parquet_count_leaves(&type->children[i]);
        if (has_repeated_wrapper(type))
            path[(*length)++] = "list";
        path[(*length)++] = child_name(type, i);
        type = &type->children[i];
    }
    return type;
}

/* ---- elements ---- */

static void begin_logical(struct thrift_out *out, int32_t number)
{
    thrift_begin(out, 10);
    thrift_begin(out, number);
}

static void end_logical(struct thrift_out *out)
{
    thrift_end(out);
    thrift_end(out);
}

static void annotate_decimal(struct thrift_out *out, const struct nested_type *leaf)
{
    thrift_put_int(out, 6, THRIFT_I32, CONVERTED_DECIMAL);
    thrift_put_int(out, 7, THRIFT_I32, leaf->scale);
    thrift_put_int(out, 8, THRIFT_I32, leaf->size);
    begin_logical(out, LOGICAL_DECIMAL);
    thrift_put_int(out, 1, THRIFT_I32, leaf->scale);
    thrift_put_int(out, 2, THRIFT_I32, leaf->size);
    end_logical(out);
}

static void annotate_time(struct thrift_out *out, const struct nested_type *leaf)
{
    int32_t unit = (int32_t)leaf->kind - NESTED_TIME_S; /* 1: milliseconds, and so on */
    if (leaf->kind != NESTED_TIME_NS)
        thrift_put_int(out, 6, THRIFT_I32, CONVERTED_TIME_MILLIS + unit - 1);
    begin_logical(out, LOGICAL_TIME);
    thrift_put_bool(out, 1, false); /* not of UTC */
    thrift_begin(out, 2);
    thrift_begin(out, unit);
    end_logical(out);
    end_logical(out);
}

static void annotate_leaf(struct thrift_out *out, const struct nested_type *leaf)
{
    static const uint8_t bare[NESTED_KIND_COUNT] = {
        [NESTED_NULL] = LOGICAL_NULL, [NESTED_UUID] = LOGICAL_UUID, [NESTED_HALF] = LOGICAL_HALF};
    if (bare[leaf->kind]) {
        begin_logical(out, bare[leaf->kind]);
        end_logical(out);
    } else if (nested_is_decimal(leaf)) {
        annotate_decimal(out, leaf);
    } else if (nested_is_between(leaf, NESTED_TIME_S, NESTED_TIME_NS)) {
        annotate_time(out, leaf);
    } else {
        parquet_put_annotation(out, nested_flat_type(leaf, 0));
    }
}

static void put_leaf(struct thrift_out *out, const struct nested_type *leaf, const char *name,
                     enum parquet_repetition repetition)
{
    struct parquet_storage storage = parquet_leaf_storage(leaf);
    thrift_begin(out, 0);
    thrift_put_int(out, 1, THRIFT_I32, storage.physical);
    if (storage.length)
        thrift_put_int(out, 2, THRIFT_I32, storage.length);
    thrift_put_int(out, 3, THRIFT_I32, repetition);
    thrift_put_text(out, 4, name);
    annotate_leaf(out, leaf);
    thrift_end(out);
}

static void begin_group(struct thrift_out *out, const char *name,
                        enum parquet_repetition repetition, int32_t nchildren)
{
    thrift_begin(out, 0);
    thrift_put_int(out, 3, THRIFT_I32, repetition);
    thrift_put_text(out, 4, name);
    thrift_put_int(out, 5, THRIFT_I32, nchildren);
}

static void put_elements(struct thrift_out *out, const struct nested_type *type, const char *name,
                         enum parquet_repetition repetition)
{
    bool is_map = type->kind == NESTED_MAP;
    if (nested_is_leaf(type)) {
        put_leaf(out, type, name, repetition);
        return;
    }
    begin_group(out, name, repetition, type->nchildren);
    if (nested_is_list(type)) {
        thrift_put_int(out, 6, THRIFT_I32, is_map ? CONVERTED_MAP : CONVERTED_LIST);
        begin_logical(out, is_map ? LOGICAL_MAP : LOGICAL_LIST);
        end_logical(out);
    }
    thrift_end(out);
    if (has_repeated_wrapper(type)) {
        begin_group(out, "list", PARQUET_REPEATED, 1);
        thrift_end(out);
    }
    for (int32_t i = 0; i < type->nchildren; i++) {
        bool is_key = repetition == PARQUET_REPEATED && i == 0;
        put_elements(out, &type->children[i], child_name(type, i),
                     is_map   ? PARQUET_REPEATED
                     : is_key ? PARQUET_REQUIRED
                              : PARQUET_OPTIONAL);
    }
}

void parquet_put_nested_elements(struct thrift_out *out, const struct nested_type *type,
                                 const char *name)
{
    put_elements(out, type, name, PARQUET_OPTIONAL);
}
