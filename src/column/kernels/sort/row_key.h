/* Several columns as one text, whose bytes compare as the columns do one after another. It goes
 * wherever text goes: into groups, sorting, alignment, files and messages.
 *
 * The text of a row has a part for each column. Each part tells where it ends, so that no part of
 * one row is compared with another part of the next:
 *
 *   whole numbers  0x20 + the number of digits, then the digits to the base 128; of a negative
 * number 0x1f - the number of digits, then the digits of -1 - x, each taken from 127. Bools,
 * timestamps and durations are whole numbers, too. floats         the bits of a double as they
 * ascend (zeros of both signs are one), in digits to the base 64 that start at 0x21. The last ones
 * that are all 0 (of a negative number: 63) are left out, and 0x01 (0x7e) takes their place. words
 * 0x02, the bytes, 0x00. The bytes 0 and 1 are written as 1 1 and 1 2. Categories are their words.
 *   missing        0x7f, behind everything else
 *
 * So the text is UTF-8 if the words are. A number is the same in integer columns of any width, and
 * in float columns of any width; a whole number and a float never are. */
#ifndef KERNELS_ROW_KEY_H
#define KERNELS_ROW_KEY_H

#include "column/column.h"
#include "column/vec.h"

/* The most key columns that an operator takes separately. More come to it as one row key, so the
 * functions here take any number. */
#define ROW_KEY_MAX 32

/* Writes the texts of the rows of `columns` into `out`, of type DK_TEXT. A row in which a part is
 * missing is missing, unless `keeps_missing`. A column of one row stands for as many as the others
 * have. */
dk_status row_key_pack(const struct view *const *columns, int32_t ncolumns, bool keeps_missing,
                       struct vec *out, dk_error *err) DK_NODISCARD;

/* The same behind the rows that `out` has. */
dk_status row_key_append(const struct view *const *columns, int32_t ncolumns, bool keeps_missing,
                         struct vec *out, dk_error *err) DK_NODISCARD;

/* Makes the columns again, whose types are `types`, in `out[ntypes]`. Of a missing key all are
 * missing. Categories get a dictionary of the words that occur, sorted.
 * Errors: DK_EPARSE (the text was not made of such columns). */
dk_status row_key_unpack(struct memory *memory, const struct view *keys, const dk_type *types,
                         int32_t ntypes, struct column **out, dk_error *err) DK_NODISCARD;
/* The same of column `number` alone. */
dk_status row_key_unpack_one(struct memory *memory, const struct view *keys, const dk_type *types,
                             int32_t ntypes, int32_t number, struct column **out,
                             dk_error *err) DK_NODISCARD;

#endif
