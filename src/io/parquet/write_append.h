/* Appended files store their columns as the old file does: in its logical and physical types, with
 * its field ids and required fields, and in its layout of lists. So all files of a dataset have one
 * schema, though tables do not keep the widths of decimals, INT96, float16 or the units of times of
 * day.
 *
 * A value that would change is an error. A column of another kind is written as in a new dataset,
 * and the commit refuses it. A column itself stays optional.
 *
 * The data files of a table follow its schema in the same way. There integers, floats and
 * timestamps are converted, too, and a column of another kind is an error at once. */
#ifndef IO_PARQUET_WRITE_APPEND_H
#define IO_PARQUET_WRITE_APPEND_H

#include "io/parquet/write_nested.h"

/* ---- columns (write_append.c) ---- */

/* Converts the columns that need it, and gives them their `old` elements. `schema` is what
 * parquet_put_schema_footer() has written, and has to stay.
 * Errors: DK_ETYPE, DK_EPARSE, DK_ENOMEM. */
dk_status parquet_store_like(struct parquet_columns *columns, struct word schema,
                             dk_error *err) DK_NODISCARD;
/* Names the column in an error of its values, with advice where an old type does not fit them.
 * Returns `status`. */
dk_status parquet_explain_misfit(const struct parquet_out_column *column, dk_status status,
                                 dk_error *err) DK_NODISCARD;

/* ---- values (write_append_cast.c) ---- */

/* Whether values of `from` are of the kind that `to` holds, which may be narrower. */
bool parquet_may_fit(const struct nested_type *from, const struct nested_type *to);
/* Converts them.   Errors: DK_ETYPE (a value would change), DK_EPARSE, DK_ENOMEM. */
dk_status parquet_fit(const struct nested_type *from, const struct nested_type *to,
                      const struct view *in, struct vec *out, dk_error *err) DK_NODISCARD;
/* Errors: DK_ETYPE (the element has JSON, and a string is none). */
dk_status parquet_check_json(const struct parquet_element *element, const struct view *strings,
                             dk_error *err) DK_NODISCARD;

/* ---- the schema (write_append_schema.c); `column` is the first of a column's elements ---- */

struct parquet_storage parquet_element_storage(const struct parquet_element *leaf);
int32_t parquet_count_old_elements(const struct parquet_element *column);
void parquet_put_old_elements(struct thrift_out *out, const struct parquet_element *column);
/* As parquet_find_leaf(). */
const struct parquet_element *parquet_find_old_leaf(const struct parquet_element *column,
                                                    int32_t number, const char **path,
                                                    int32_t *length);

#endif
