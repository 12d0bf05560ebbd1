/* The values of a page that are there, missing ones left out.
 *
 * Pages with few different values hold their places in a dictionary. All others are read in one
 * way: as plain values. What is encoded otherwise is written again as these first. */
#ifndef IO_PARQUET_VALUES_H
#define IO_PARQUET_VALUES_H

#include "column/kernels/strings/words.h"
#include "io/parquet/pages.h"

struct parquet_values {
    const struct parquet_element *element;
    struct cursor in;
    int64_t bit;      /* bools: of the next one */
    bool keeps_uuids; /* as their bytes; else they become strings. The owner sets it. */
    bool is_coded;
    struct parquet_runs codes;
    struct parquet_buffer plain; /* written again */
};

/* Begins with `bytes`, which have to stay, as at most `nvalues` values.
 * Errors: DK_EPARSE, DK_ENOTSUP, DK_ENOMEM. */
dk_status parquet_values_open(struct parquet_values *values, struct memory *memory,
                              const struct parquet_element *element, int32_t encoding,
                              struct parquet_bytes bytes, int64_t nvalues,
                              dk_error *err) DK_NODISCARD;
void parquet_values_deinit(struct parquet_values *values, struct memory *memory);

/* The next `n` values of plain ones. False: there are fewer.
 * Of a fixed width: `*out` is where they lie one after another, which may be `room`; it has a byte
 * for each bool. */
bool parquet_values_fixed(struct parquet_values *values, int64_t n, char *room, const char **out);
bool parquet_values_words(struct parquet_values *values, int64_t n, struct word *out);
/* Passes over `n` values of any kind. */
bool parquet_values_skip(struct parquet_values *values, int64_t n);

#endif
