/* The values of leaves, which are Arrow's, in Parquet's physical types. */
#include "column/nested/convert.h"
#include "io/parquet/int96.h"
#include "io/parquet/write_nested.h"

#define STORED_NBYTES_MAX 32

/* Writes a stored value, and returns its length; 0: the value does not fit. */
typedef size_t leaf_storer(const struct nested_type *leaf, struct parquet_storage storage,
                           struct word value, char out[STORED_NBYTES_MAX]);

/* The fewest bytes of a little-endian integer in two's complement that keep its value. */
static size_t count_needed(struct word value)
{
    size_t count = value.nbytes;
    while (count > 1 &&
           value.bytes[count - 1] == ((uint8_t)value.bytes[count - 2] < 0x80 ? '\0' : '\xff'))
        count--;
    return count;
}

/* Byte arrays are big-endian, and integers little-endian. */
static size_t store_decimal(const struct nested_type *leaf, struct parquet_storage storage,
                            struct word value, char out[STORED_NBYTES_MAX])
{
    bool is_integer = storage.physical == PARQUET_INT32 || storage.physical == PARQUET_INT64;
    if (value.nbytes != nested_fixed_nbytes(leaf))
        return 0;
    size_t needed = count_needed(value), length = storage.length ? (size_t)storage.length : needed;
    if (is_integer)
        length = storage.physical == PARQUET_INT32 ? sizeof(int32_t) : sizeof(int64_t);
    if (needed > length || length > STORED_NBYTES_MAX)
        return 0;
    char sign = (uint8_t)value.bytes[needed - 1] < 0x80 ? '\0' : '\xff';
    for (size_t i = 0; i < length; i++)
        out[is_integer ? i : length - 1 - i] = i < needed ? value.bytes[i] : sign;
    return length;
}

static size_t store_int96(const struct nested_type *leaf, struct parquet_storage storage,
                          struct word value, char out[STORED_NBYTES_MAX])
{
    int64_t count = 0;
    memcpy(&count, value.bytes, sizeof(count));
    return parquet_int96_write((int128)count * nested_tick_ns(leaf->kind), out)
               ? (size_t)storage.length
               : 0;
}

static size_t store_bytes(const struct nested_type *leaf, struct parquet_storage storage,
                          struct word value, char out[STORED_NBYTES_MAX])
{
    (void)leaf, (void)storage;
    memcpy(out, value.bytes, value.nbytes);
    return value.nbytes;
}

static dk_status convert_leaves(leaf_storer *store, const struct nested_type *leaf,
                                struct parquet_storage storage, const struct view *values,
                                struct vec *out, dk_error *err)
{
    char bytes[STORED_NBYTES_MAX];
    if (vec_reserve(out, values->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t row = 0; row < values->nrows; row++) {
        struct word value = nested_value_at(values, row);
        if (value.bytes) {
            value = (struct word){bytes, store(leaf, storage, value, bytes)};
            if (!value.nbytes)
                return error_set(err, DK_ETYPE, "a value does not fit into the bytes of its type");
        }
        DK_TRY(nested_append_value(out, value, err));
    }
    return DK_OK;
}

static dk_status check_lengths(const struct view *values, size_t length, dk_error *err)
{
    for (int64_t row = 0; row < values->nrows; row++) {
        if (!view_is_null(values, row) && word_at(values, row).nbytes != length)
            return error_set(err, DK_ETYPE, "a value has %zu bytes, and its type %zu",
                             word_at(values, row).nbytes, length);
    }
    return DK_OK;
}

/* NULL: the values stay as they are. */
static leaf_storer *find_storer(const struct nested_type *leaf, struct parquet_storage storage)
{
    if (nested_is_between(leaf, NESTED_DECIMAL128, NESTED_DECIMAL256))
        return store_decimal;
    if (storage.physical == PARQUET_INT96 && nested_is_timestamp(leaf))
        return store_int96;
    return leaf->kind == NESTED_HALF || leaf->kind == NESTED_UUID ? store_bytes : NULL;
}

dk_status parquet_store_leaves(const struct nested_type *leaf, struct parquet_storage storage,
                               const struct view *values, struct vec *room, struct view *out,
                               dk_error *err)
{
    leaf_storer *store = find_storer(leaf, storage);
    *out = *values;
    if (!store)
        return storage.length && values->type == DK_TEXT
                   ? check_lengths(values, (size_t)storage.length, err)
                   : DK_OK;
    vec_init(room, room->memory,
             storage.physical == PARQUET_INT32   ? DK_INT32
             : storage.physical == PARQUET_INT64 ? DK_INT64
                                                 : DK_TEXT);
    DK_TRY(convert_leaves(store, leaf, storage, values, room, err));
    *out = vec_view(room);
    return DK_OK;
}
