/* Reading Parquet: a source is the plan (files, columns, partitions), a scan reads the pages of one
 * partition.
 *
 * Opening a source reads the footer of each file and nothing else. Its partitions are whole groups
 * of rows, or equal parts of a large one. A scan reads the columns that are asked for, page by
 * page, and passes over pages of which nobody needs a row. Source of the types and of the index:
 * pandas.read_parquet; of the partitions and of columns in paths: dask.dataframe.read_parquet. */
#ifndef IO_PARQUET_H
#define IO_PARQUET_H

#include <cdask/files.h>
#include <cdask/parquet.h>

#include "base/warnings.h"
#include "io/loss.h"
#include "io/source.h"

extern const struct source_type parquet_files;

struct footer_cache;
/* Copies what it needs of `options` (NULL: defaults). `footers` may be NULL. `warnings` is told of
 * columns that are left out, as the first file does not have them; NULL: nobody is. `blocksize` is
 * that of partitions where the options have none; groups of rows that are much larger are cut then.
 * Errors: DK_ENOFILE, DK_EIO, DK_EPARSE, DK_ECOLUMN (columns, index, categories), DK_EINVAL,
 * DK_ENOTSUP, DK_ENOMEM. */
dk_status parquet_source_open(struct memory *memory, struct footer_cache *footers,
                              const dk_warnings *warnings, const char *const *paths, size_t npaths,
                              const dk_parquet_options *options, int64_t blocksize,
                              struct source **out, dk_error *err) DK_NODISCARD;

/* Lets a source that has come from another process, and is not in use yet, keep its footers in
 * `footers`. Sources of other formats are ignored. */
void parquet_source_cache_footers(struct source *source, struct footer_cache *footers);

struct data_file;
/* The same for one file that has been found already, without an index or Hive keys. It borrows the
 * file's strings. */
dk_status parquet_source_open_file(struct memory *memory, const struct data_file *file,
                                   struct source **out, dk_error *err) DK_NODISCARD;

struct dk_snapshot;
/* The same for the files of a table.   Errors: those of dk_read_snapshot(). */
dk_status parquet_source_open_snapshot(struct memory *memory, const struct dk_snapshot *snapshot,
                                       int64_t blocksize, struct source **out,
                                       dk_error *err) DK_NODISCARD;

/* dk_parquet_keys(). */
dk_status parquet_keys_read(struct memory *memory, dk_names paths,
                            const dk_parquet_options *options, dk_table **out, dk_type *types,
                            dk_error *err) DK_NODISCARD;

/* What is lost when a column is read. */
struct loss parquet_source_loss(const struct source *self, int32_t column);

/* Warns if a column has decimals that it rounds to floats. */
void parquet_source_warn_of_rounding(const struct source *self, int32_t number,
                                     const dk_warnings *warnings);

/* The type of the values of a categorical column. Only Hive keys have others than strings. */
dk_type parquet_source_category_type(const struct source *self, int32_t column);

/* How many partitions its groups of rows would make if they were in one file, with the same options
 * and size; at most those that it has. */
int32_t parquet_source_count_joined(const struct source *self, const dk_parquet_options *options,
                                    int64_t blocksize);

/* What the options say of each file. */
dk_file_options parquet_file_options(const dk_to_parquet_options *options);
/* Whether there is such a compression, and the numbers make sense.   Errors: DK_EINVAL. */
dk_status parquet_check_options(const dk_to_parquet_options *options, dk_error *err) DK_NODISCARD;
/* Writes a table as a file, which is there when it is complete. `nullables` has a '1' for each
 * column, and then each level of the index, that pandas is to have in a type with <NA>: a nullable
 * one, or for times an Arrow-backed one. It has a 'd' for timestamps that are dates, and a 'D' if
 * these are Arrow-backed. NULL: none.   Errors: DK_ENOFILE, DK_EIO, DK_EINVAL,
 * DK_EOVERFLOW, DK_ENOMEM. */
dk_status parquet_write(dk_table *table, const char *path, const char *nullables,
                        const dk_to_parquet_options *options, dk_error *err) DK_NODISCARD;

#endif
