/* Reading the dictionary of a chunk. */
#ifndef IO_PARQUET_DICTIONARY_H
#define IO_PARQUET_DICTIONARY_H

#include "io/parquet/reader.h"

/* Reads the dictionary, if that was not done.   Errors: as parquet_reader_load(). */
dk_status parquet_dictionary_read(struct parquet_reader *reader, dk_error *err) DK_NODISCARD;
/* Makes `column` of a dictionary that has been read; `with_null`: with a null as entry `count`.
 * Errors: DK_ENOMEM. */
dk_status parquet_dictionary_make_column(struct parquet_reader *reader,
                                         bool with_null) DK_NODISCARD;
void parquet_dictionary_deinit(struct parquet_reader *reader);

/* Numbers `words` among the categories of the column, which learn those that they lack, and gives
 * `out` all of them.   Errors: DK_ENOMEM. */
dk_status parquet_categories_add(struct parquet_reader *reader, const struct view *words,
                                 int32_t *numbers) DK_NODISCARD;

#endif
