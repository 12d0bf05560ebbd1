#include "column/fixed16.h"

#define SMALL_LIMIT  (INT64_C(1) << 62)
#define SMALL_NBYTES 8
#define SIGN         (UINT64_C(1) << 63)

static uint64_t load_big_endian(const char *bytes)
{
    uint64_t word;
    memcpy(&word, bytes, sizeof(word));
    return __builtin_bswap64(word);
}

static void store_big_endian(char *bytes, uint64_t word)
{
    word = __builtin_bswap64(word);
    memcpy(bytes, &word, sizeof(word));
}

static bool is_small(int128 value)
{
    return value >= -SMALL_LIMIT && value < SMALL_LIMIT;
}

/* As a float has it: the number of bits, then the 55 behind the first. From 2^62 to below 2^63. */
static uint64_t shorten(uint128 large)
{
    uint64_t high = (uint64_t)(large >> 64);
    int nbits = high ? 128 - __builtin_clzll(high) : 64 - __builtin_clzll((uint64_t)large);
    return (uint64_t)SMALL_LIMIT + ((uint64_t)(nbits - 64) << 55) +
           (uint64_t)(large >> (nbits - 56));
}

uint64_t fixed16_sort_key(const struct view *view, int64_t row)
{
    if (view->type == BYTES16_TYPE)
        return load_big_endian(fixed16_at(view, row).bytes);
    int128 value = int128_at(view, row);
    if (is_small(value))
        return (uint64_t)value ^ SIGN;
    return (value < 0 ? ~shorten(~(uint128)value) : shorten((uint128)value)) ^ SIGN;
}

dk_status fixed16_append(struct vec *out, const void *value)
{
    DK_TRY(vec_reserve(out, out->nrows + 1));
    memcpy((char *)out->data + (size_t)out->nrows++ * FIXED16_NBYTES, value, FIXED16_NBYTES);
    return DK_OK;
}

/* ---- as strings ---- */

struct word fixed16_string_at(const struct view *view, int64_t row, char room[FIXED16_STRING_MAX])
{
    if (view->type == BYTES16_TYPE)
        return fixed16_at(view, row);
    int128 value = int128_at(view, row);
    if (is_small(value)) {
        store_big_endian(room, (uint64_t)value ^ SIGN);
        return (struct word){room, SMALL_NBYTES};
    }
    room[0] = value < 0 ? '\0' : '\xff';
    store_big_endian(room + 1, (uint64_t)((uint128)value >> 64));
    store_big_endian(room + 1 + SMALL_NBYTES, (uint64_t)value);
    return (struct word){room, FIXED16_STRING_MAX};
}

bool fixed16_from_string(dk_type type, struct word string, void *out)
{
    int128 value = 0;
    if (type == BYTES16_TYPE && string.nbytes == FIXED16_NBYTES)
        memcpy(&value, string.bytes, sizeof(value));
    else if (type == INT128_TYPE && string.nbytes == SMALL_NBYTES)
        value = (int64_t)(load_big_endian(string.bytes) ^ SIGN);
    else if (type == INT128_TYPE && string.nbytes == FIXED16_STRING_MAX)
        value = (int128)((uint128)load_big_endian(string.bytes + 1) << 64 |
                         load_big_endian(string.bytes + 1 + SMALL_NBYTES));
    else
        return false;
    memcpy(out, &value, sizeof(value));
    return true;
}

dk_status fixed16_to_strings(const struct view *values, struct vec *out)
{
    char room[FIXED16_STRING_MAX];
    DK_TRY(vec_reset(out, values->nrows));
    for (int64_t row = 0; row < values->nrows; row++) {
        struct word string = fixed16_string_at(values, row, room);
        DK_TRY(view_is_null(values, row) ? vec_append_null(out)
                                         : vec_append_text(out, string.bytes, string.nbytes));
    }
    return DK_OK;
}

dk_status fixed16_from_strings(const struct view *strings, struct vec *out)
{
    DK_TRY(vec_reset(out, strings->nrows));
    for (int64_t row = 0; row < strings->nrows; row++) {
        char *to = (char *)out->data + (size_t)row * FIXED16_NBYTES;
        if (view_is_null(strings, row)) {
            memset(to, 0, FIXED16_NBYTES);
            vec_set_null(out, row);
        } else if (!fixed16_from_string(out->type, word_at(strings, row), to)) {
            return DK_EPARSE;
        }
    }
    return DK_OK;
}
