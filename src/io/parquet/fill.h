/* Puts values that are there into the rows where they belong. */
#ifndef IO_PARQUET_FILL_H
#define IO_PARQUET_FILL_H

#include "column/kernels/strings/words.h"

/* Rows `at` to `at + n - 1` of `vec`, which has them: the bits of `there` tell those that have a
 * value, and `values` are these, one after another, with PARQUET_SLACK readable bytes behind them.
 */
void parquet_fill_spread(struct vec *vec, int64_t at, int64_t n, const uint8_t *there,
                         const void *values);
/* The same for dictionary codes. Rows without one get `null_code`. */
void parquet_fill_spread_codes(struct vec *vec, int64_t at, int64_t n, const uint8_t *there,
                               const uint32_t *codes, uint32_t null_code);
/* Gives these rows only their validity (`there` NULL: all are valid), with zeros or empty strings.
 * `vec` has room for them, and holds no floats.   Errors: DK_ENOMEM. */
dk_status parquet_fill_validity(struct vec *vec, int64_t at, int64_t n,
                                const uint8_t *there) DK_NODISCARD;

/* Values by their places: `out[i] = values[places[i]]`, of `width` bytes. `out` may be
 * `values` if the places ascend. */
void parquet_fill_take(void *out, const void *values, size_t width, const uint32_t *places,
                       int64_t n);

/* Appends `n` texts: `words[i]`, or `words[places[i]]`; of missing rows, where `there` (NULL: none
 * is) has no bit, there is none among them. Behind the bytes of each word some more are readable
 * (PARQUET_SLACK).   Errors: DK_ENOMEM. */
dk_status parquet_fill_words(struct vec *vec, int64_t n, const uint8_t *there,
                             const struct word *words, const uint32_t *places) DK_NODISCARD;

/* Whether the last `n` rows are UTF-8, each by itself. */
bool parquet_fill_is_text(const struct vec *vec, int64_t n);
/* The same of words that lie one behind the other, with anything between them. */
bool parquet_are_texts(const struct word *words, int64_t n);

#endif
