/* What the least and the greatest value of a chunk tell of its rows. */
#ifndef IO_PARQUET_BOUNDS_H
#define IO_PARQUET_BOUNDS_H

#include "io/conditions.h"
#include "io/parquet/footer.h"

/* Gives a bound as a value of `type`, which is no text; false: it cannot be one. */
bool parquet_read_bound(const struct parquet_element *element, dk_type type,
                        struct parquet_bytes bound, int64_t *out);

/* Whether a bound of decimals is there, and has at most `ndigits` digits. */
bool parquet_bound_has_digits(const struct parquet_element *element, struct parquet_bytes bound,
                              int ndigits);

/* False: no value between these bounds, as one of type `type`, fulfils the condition. */
bool parquet_may_fulfil(const struct parquet_element *element, dk_type type,
                        struct parquet_bytes min, struct parquet_bytes max,
                        const struct source_condition *condition);
/* The same for the rows of a chunk, whose null count is used too. */
bool parquet_chunk_may_fulfil(uint32_t writer_faults, const struct parquet_element *element,
                              dk_type type, const struct parquet_chunk *chunk,
                              const struct source_condition *condition);

/* Gives two rows of the vec's type, the least and the greatest value of a chunk. False: its
 * statistics may be other values, or there is no memory. */
bool parquet_exact_bounds(const struct parquet_element *element, dk_type type,
                          const struct parquet_chunk *chunk, struct vec *out);

#endif
