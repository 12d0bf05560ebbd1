/* Row keys (row_key.h) as numbers in the same order.
 *
 * Where the columns of keys have few different values, these are listed: for each column the parts
 * that keys have of it, sorted. The places of a key's parts in their lists are the digits of one
 * number, the first column's at the top. Such numbers are compared, sorted and moved in place of
 * keys, which are written once, of what is left in the end. */
#ifndef KERNELS_KEY_LISTS_H
#define KERNELS_KEY_LISTS_H

#include "column/kernels/sort/row_key.h"
#include "column/kernels/sort/row_key_number.h"

/* Above these bits, and so behind all numbers, is that of a row without a key. */
#define KEY_NUMBER_BITS 63
#define KEY_NUMBER_END  (UINT64_C(1) << KEY_NUMBER_BITS)
#define KEY_NUMBER_NONE UINT64_MAX

struct key_lists {
    int32_t ncolumns;
    struct view parts;               /* the lists, one after another */
    int64_t starts[ROW_KEY_MAX + 1]; /* of each list */
    int shifts[ROW_KEY_MAX];         /* of the digits */
    uint64_t masks[ROW_KEY_MAX];
    const struct key_cell *cells; /* the same parts, each in one place; NULL: some are longer */
};

/* Borrows `parts`. False: these are no lists, or their numbers are too large. */
bool key_lists_open(const struct view *parts, const int64_t *starts, int32_t ncolumns,
                    struct key_lists *out);
/* Appends the keys of the numbers to `out`, of type DK_TEXT. */
dk_status key_lists_write(const struct key_lists *lists, const uint64_t *numbers, int64_t nrows,
                          struct vec *out) DK_NODISCARD;
/* The first number whose key is not before row `row` of `keys`; KEY_NUMBER_END: there is none. */
uint64_t key_lists_place(const struct key_lists *lists, const struct view *keys, int64_t row);

/* Several lists as one. */
struct key_union {
    struct memory *memory;
    struct column *parts;
    struct key_cell *cells;
    struct key_lists lists; /* ncolumns 0: their numbers would be too large */
    uint32_t *digits;       /* the new one of each part of the old lists, one after another */
    size_t ndigits;
};
/* Of lists of as many columns. Also on failure the union is for key_union_drop(). */
dk_status key_union_make(struct memory *memory, const struct key_lists *const *all, size_t count,
                         struct key_union *out) DK_NODISCARD;
void key_union_drop(struct key_union *all);
/* Translates numbers of `lists`, whose parts are those from `first` on; `out` may be `numbers`. */
void key_union_translate(const struct key_union *all, const struct key_lists *lists, size_t first,
                         const uint64_t *numbers, int64_t nrows, uint64_t *out);

#endif
