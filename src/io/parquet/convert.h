/* Values as they lie in the file, as those of a column. */
#ifndef IO_PARQUET_CONVERT_H
#define IO_PARQUET_CONVERT_H

#include "column/kernels/strings/words.h"
#include "io/parquet/footer.h"

/* The type of a column with such values. */
dk_type parquet_type(const struct parquet_element *element);
/* Whether the values can be given as `type`, which a column has that is in other files, too. */
bool parquet_converts(const struct parquet_element *element, dk_type type);

/* Whether values are texts in the file. */
static inline bool parquet_has_words(const struct parquet_element *element)
{
    return element->physical == PARQUET_BYTES || element->meaning == MEANS_UUID ||
           (element->physical == PARQUET_FIXED && element->meaning <= MEANS_TEXT);
}

/* The bytes of one value of those that have a fixed width; a bool has one of its own here. */
size_t parquet_width(const struct parquet_element *element);

/* Whether the bytes in the file are those of a column of `type`. */
bool parquet_is_copied(const struct parquet_element *element, dk_type type);
/* Stands for a time that does not fit into nanoseconds. */
#define PARQUET_FAR_TIME INT64_MIN
/* The first of the `n` values at `from` that was converted to that in `times`. */
const char *parquet_find_far_time(const struct parquet_element *element, const char *from,
                                  const int64_t *times, int64_t n);
/* DK_EOVERFLOW, with a text that goes on from the name of the column. `value` is as in the file. */
dk_status parquet_refuse_far_time(const struct parquet_element *element, const char *value,
                                  dk_error *err) DK_NODISCARD;

/* Converts `n` of them, which lie anywhere.   Errors: DK_EOVERFLOW, with a text that goes on from
 * the name of the column; all times are converted also then. */
dk_status parquet_convert(const struct parquet_element *element, const char *from, int64_t n,
                          dk_type type, void *to, dk_error *err) DK_NODISCARD;
/* The same for decimals that are bytes of any number. */
dk_status parquet_convert_words(const struct parquet_element *element, const struct word *words,
                                int64_t n, dk_type type, void *values, dk_error *err) DK_NODISCARD;

#endif
