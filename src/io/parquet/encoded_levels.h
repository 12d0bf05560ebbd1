/* Releases before 0.2.2396 stored a level of a MultiIndex whose categories are not strings as its
 * dictionary entries (column/kernels/cast/category.h), where today's files have values or strings.
 *
 * Such files read as they were written, and an append keeps their encoding. The releases up to
 * 0.2.2879 appended strings instead. In such a folder, the entries are read as strings, too. */
#ifndef IO_PARQUET_ENCODED_LEVELS_H
#define IO_PARQUET_ENCODED_LEVELS_H

#include "column/table.h"
#include "io/parquet/footer.h"

/* In the `nullables` of a write, it marks a level that is written so. */
#define LEVEL_STAYS_ENCODED 'e'

enum level_form {
    LEVEL_FORM_UNKNOWN, /* the file has no value in this column */
    LEVEL_FORM_PLAIN,
    LEVEL_FORM_ENCODED
};

/* Whether a bound of a categorical column is such an entry. */
bool parquet_bound_is_encoded(struct parquet_bytes bound);
/* The statistics tell. `field` may be NULL. */
enum level_form parquet_level_form(const struct parquet_footer *footer,
                                   const struct parquet_field *field);
/* category_plain_table() of rows whose levels are their last columns, but for those that `marks`
 * (NULL: none) keep encoded.   Errors: DK_ENOMEM. */
dk_status parquet_decode_unmarked(dk_table *rows, const char *marks, dk_table **out) DK_NODISCARD;

#endif
