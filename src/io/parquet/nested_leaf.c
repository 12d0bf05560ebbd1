#include "io/parquet/nested_leaf.h"

#include "column/nested/values.h"
#include "io/parquet/logical_values.h"

/* Strips the element of what would make the reader convert its values, and returns their type. */
static dk_type make_raw(struct parquet_element *element, const struct nested_type *type)
{
    if (element->physical == PARQUET_INT96)
        return type->kind == NESTED_TIMESTAMP_US ? parquet_wide_type(element) : DK_TIMESTAMP;
    if (nested_is_between(type, NESTED_BOOL, NESTED_UINT64) || nested_is_string(type))
        return nested_stored_type(type);
    *element = (struct parquet_element){.name = element->name,
                                        .physical = element->physical,
                                        .length = element->length,
                                        .legacy_calendar = element->legacy_calendar};
    if (element->physical >= PARQUET_BYTES)
        return BINARY_TYPE;
    if (element->physical >= PARQUET_FLOAT)
        element->physical = element->physical == PARQUET_FLOAT ? PARQUET_INT32 : PARQUET_INT64;
    return element->physical == PARQUET_BOOL    ? DK_BOOL
           : element->physical == PARQUET_INT32 ? DK_INT32
                                                : DK_INT64;
}

void parquet_leaf_init(struct parquet_leaf *leaf, const struct parquet_reader *like,
                       const struct parquet_field *field)
{
    struct parquet_field raw = *field;
    leaf->field = field;
    leaf->element = *field->element;
    raw.element = &leaf->element;
    dk_type type = make_raw(&leaf->element, field->type);
    parquet_reader_init(&leaf->reader, like->memory, like->name, type, &raw);
    leaf->reader.pages.input = like->pages.input;
    leaf->reader.pages.path = like->pages.path;
    vec_init(&leaf->repetitions, like->memory, DK_UINT8);
    vec_init(&leaf->definitions, like->memory, DK_UINT8);
    vec_init(&leaf->values, like->memory, type == DK_TIMESTAMP ? DK_INT64 : type_plain(type));
}

void parquet_leaf_deinit(struct parquet_leaf *leaf)
{
    parquet_reader_deinit(&leaf->reader);
    vec_deinit(&leaf->repetitions);
    vec_deinit(&leaf->definitions);
    vec_deinit(&leaf->values);
}

void parquet_leaf_begin(struct parquet_leaf *leaf, const struct parquet_chunk *chunk, int64_t last)
{
    parquet_reader_begin(&leaf->reader, chunk, chunk->nvalues, last);
    leaf->count = leaf->repetitions.nrows = leaf->definitions.nrows = 0;
}

/* ---- levels ---- */

bool parquet_leaf_has_more(const struct parquet_leaf *leaf)
{
    return leaf->count < leaf->repetitions.nrows || leaf->reader.row < leaf->reader.nrows;
}

static void drop_front(struct vec *levels, int64_t count)
{
    levels->nrows -= count;
    if (count && levels->nrows)
        memmove(levels->data, (char *)levels->data + count, (size_t)levels->nrows);
}

static dk_status read_ahead(struct parquet_leaf *leaf, dk_error *err)
{
    int64_t at = leaf->repetitions.nrows, count = 0;
    if (vec_reserve(&leaf->repetitions, at + PARQUET_BATCH) != DK_OK ||
        vec_reserve(&leaf->definitions, at + PARQUET_BATCH) != DK_OK)
        return error_nomem(err);
    DK_TRY(parquet_reader_levels(&leaf->reader, (uint8_t *)leaf->repetitions.data + at,
                                 (uint8_t *)leaf->definitions.data + at, &count, err));
    leaf->repetitions.nrows = leaf->definitions.nrows = at + count;
    return DK_OK;
}

#define BLOCK_LEVELS 128

/* With a byte for the count, the loop of a whole block is vectorized without widening. */
static inline int64_t count_in_block(const uint8_t *levels, int64_t count, uint8_t wanted)
{
    uint8_t found = 0;
    for (int64_t i = 0; i < count; i++)
        found = (uint8_t)(found + (levels[i] == wanted));
    return found;
}

static int64_t count_levels(const uint8_t *levels, int64_t count, uint8_t wanted)
{
    int64_t found = 0, at = 0;
    for (; at + BLOCK_LEVELS <= count; at += BLOCK_LEVELS)
        found += count_in_block(levels + at, BLOCK_LEVELS, wanted);
    return found + count_in_block(levels + at, count - at, wanted);
}

/* Passes the entries that belong to the current row and to `*nrows` more, of which it counts down
 * those that begin. */
static int64_t pass_rows(const uint8_t *repetitions, int64_t count, int64_t *nrows)
{
    int64_t at = 0;
    for (; at + BLOCK_LEVELS <= count && *nrows >= BLOCK_LEVELS; at += BLOCK_LEVELS)
        *nrows -= count_in_block(repetitions + at, BLOCK_LEVELS, 0);
    for (; at < count && (*nrows || repetitions[at]); at++)
        *nrows -= !repetitions[at];
    return at;
}

/* The values of a page are taken before the levels of the next one are read. */
dk_status parquet_leaf_read(struct parquet_leaf *leaf, int64_t nrows, bool keeps_values,
                            dk_error *err)
{
    drop_front(&leaf->repetitions, leaf->count);
    drop_front(&leaf->definitions, leaf->count);
    leaf->count = 0;
    if (vec_reset(&leaf->values, 0) != DK_OK)
        return error_nomem(err);
    while (parquet_leaf_has_more(leaf) && (nrows || leaf->field->repetition)) {
        if (leaf->count == leaf->repetitions.nrows)
            DK_TRY(read_ahead(leaf, err));
        const uint8_t *repetitions = leaf->repetitions.data, *definitions = leaf->definitions.data;
        if (repetitions[0])
            return error_set(err, DK_EPARSE, "its repetition levels begin within a row");
        int64_t ahead = leaf->repetitions.nrows - leaf->count;
        int64_t count = pass_rows(repetitions + leaf->count, ahead, &nrows);
        int64_t nvalues = count_levels(definitions + leaf->count, count, leaf->field->definition);
        DK_TRY(
            parquet_reader_dense(&leaf->reader, nvalues, keeps_values ? &leaf->values : NULL, err));
        leaf->count += count;
        if (count < ahead)
            break;
    }
    return nrows ? error_set(err, DK_EPARSE, "its levels have fewer rows than the row group")
                 : DK_OK;
}

/* ---- values ---- */

/* Two's complement as `width` little-endian bytes. False: it needs more. */
static bool widen_decimal(struct word value, bool is_big_endian, char *out, size_t width)
{
    if (!value.nbytes)
        return false;
    uint8_t sign = (uint8_t)value.bytes[is_big_endian ? 0 : value.nbytes - 1] < 0x80 ? 0 : 0xff;
    memset(out, sign, width);
    for (size_t i = 0; i < value.nbytes; i++) {
        char byte = value.bytes[is_big_endian ? value.nbytes - 1 - i : i];
        if (i < width)
            out[i] = byte;
        else if ((uint8_t)byte != sign)
            return false;
    }
    return ((uint8_t)out[width - 1] < 0x80) == !sign;
}

dk_status parquet_leaf_values(struct parquet_leaf *leaf, struct vec *out, dk_error *err)
{
    const struct nested_type *type = leaf->field->type;
    struct view in = vec_view(&leaf->values);
    if (in.type == out->type && !nested_is_decimal(type)) {
        struct vec spare = *out;
        *out = leaf->values;
        leaf->values = spare;
        return DK_OK;
    }
    if (vec_reset(out, 0) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in.nrows; i++) {
        char wide[32];
        size_t width = nested_fixed_nbytes(type);
        struct word value = type->kind == NESTED_NULL ? (struct word){0} : nested_value_at(&in, i);
        if (nested_is_decimal(type) && !widen_decimal(value, in.type == DK_TEXT, wide, width))
            return error_set(err, DK_EOVERFLOW, "has a decimal with more digits than its type");
        DK_TRY(nested_append_value(
            out, nested_is_decimal(type) ? (struct word){wide, width} : value, err));
    }
    return DK_OK;
}
