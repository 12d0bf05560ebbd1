/* Values of 16 bytes, without offsets.
 *
 *     INT128_TYPE    little-endian two's complement: Arrow's decimal128
 *     BYTES16_TYPE   bytes, ordered as such: Arrow's fixed_size_binary(16), which UUIDs are
 *
 * Where a value has to be a string, it is one whose byte order is that of the values: in row keys
 * and sets, in the states of min and max, and in partitions that leave the engine without their
 * type. Bytes are themselves there. Most integers are small, and take 8 bytes:
 *
 *     -2^62 <= v < 2^62   v + 2^63, big-endian; the first byte is 0x40 to 0xbf
 *     others              0x00 if negative, else 0xff; then v as 16 bytes, big-endian */
#ifndef COLUMN_FIXED16_H
#define COLUMN_FIXED16_H

#include "column/kernels/strings/words.h"

__extension__ typedef __int128 int128;
__extension__ typedef unsigned __int128 uint128;

#define FIXED16_NBYTES     16
#define FIXED16_STRING_MAX 17

static inline struct word fixed16_at(const struct view *view, int64_t row)
{
    return (struct word){(const char *)view->data + (size_t)row * FIXED16_NBYTES, FIXED16_NBYTES};
}

/* Buffers that were imported or received are aligned to 8 bytes only. */
static inline int128 int128_at(const struct view *view, int64_t row)
{
    int128 value;
    memcpy(&value, fixed16_at(view, row).bytes, sizeof(value));
    return value;
}

/* < 0, 0 or > 0 as row a of `left` is before, equal to or after row b of `right`, of its type. */
static inline int fixed16_compare(const struct view *left, int64_t a, const struct view *right,
                                  int64_t b)
{
    if (left->type == BYTES16_TYPE)
        return memcmp(fixed16_at(left, a).bytes, fixed16_at(right, b).bytes, FIXED16_NBYTES);
    int128 x = int128_at(left, a), y = int128_at(right, b);
    return (x > y) - (x < y);
}

/* 64 bits that never decrease as the values grow. Equal ones need fixed16_compare(). */
uint64_t fixed16_sort_key(const struct view *view, int64_t row);

/* Errors: DK_ENOMEM. */
dk_status fixed16_append(struct vec *out, const void *value) DK_NODISCARD;

/* ---- as strings ---- */

struct word fixed16_string_at(const struct view *view, int64_t row, char room[FIXED16_STRING_MAX]);
/* Writes the value of `type` that `string` stands for. False: there is none. */
bool fixed16_from_string(dk_type type, struct word string, void *out);

/* Both reset `out`.   Errors: DK_ENOMEM; DK_EPARSE (a string stands for no value). */
dk_status fixed16_to_strings(const struct view *values, struct vec *out) DK_NODISCARD;
dk_status fixed16_from_strings(const struct view *strings, struct vec *out) DK_NODISCARD;

#endif
