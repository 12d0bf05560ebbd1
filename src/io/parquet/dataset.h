/* What a writer has to know of the Parquet files in a folder. */
#ifndef IO_PARQUET_DATASET_H
#define IO_PARQUET_DATASET_H

#include <cdask/csv.h>

#include "base/vector.h"
#include "base/writer.h"
#include "column/kernels/strings/words.h"
#include "io/fs/fs.h"
#include "io/parquet/footer.h"

#define PARQUET_SUMMARY        "_metadata"
#define PARQUET_COMMON_SUMMARY "_common_metadata"

/* Whether the name is that of a Parquet file, by its ending, or of a Hive folder. */
bool parquet_is_dataset_member(const char *name, bool is_folder);

/* Whether it begins as a Parquet file does. */
bool parquet_has_magic(struct memory *memory, const char *path);

/* The default name of a file, after `prefix`: part.7.parquet. */
const char *parquet_part_name(struct fs_path *out, const char *prefix, int64_t number);
/* The path of part.N.parquet if `path` is that of part.N.piece-K.parquet, which holds more rows of
 * that partition in folders of earlier releases; else NULL. */
const char *parquet_first_piece(struct fs_path *out, const char *path);
/* The N of either name, else -1. */
int64_t parquet_part_number(const char *name);

struct dataset_file {
    const char *name; /* relative to the folder */
    const char *path; /* where it is now */
};

/* Appends the Parquet files below `folder` (struct dataset_file, whose strings live in `arena`),
 * whatever they are called, in the order in which they are read. A missing folder has none.
 * Errors: DK_EIO, DK_ENOFILE, DK_ENOMEM. */
dk_status parquet_dataset_list(struct arena *arena, const char *folder, struct vector *files,
                               dk_error *err) DK_NODISCARD;
/* The same for the files in `folder` itself whose names begin with "part.", in any order. */
dk_status parquet_dataset_list_parts(struct arena *arena, const char *folder, struct vector *files,
                                     dk_error *err) DK_NODISCARD;
void parquet_dataset_sort(struct vector *files);
/* The file that was added last: the last piece of part.N.parquet with the greatest N, which
 * `*next_number` (NULL: not wanted) follows; else the last in order. NULL: there is none. */
const struct dataset_file *parquet_dataset_last(const struct vector *files, int64_t *next_number);
/* Errors: those of parquet_footer_read(). */
dk_status parquet_footer_of(struct memory *memory, const char *path, struct parquet_footer **out,
                            dk_error *err) DK_NODISCARD;
/* The same for the file that data_file_stat_as_opened() finds, through `cache`. */
dk_status parquet_footer_as_opened(struct memory *memory, struct footer_cache *cache,
                                   const char *path, struct parquet_footer **out,
                                   dk_error *err) DK_NODISCARD;

/* The footer in the bytes of a whole file.   Errors: DK_EPARSE. */
dk_status parquet_find_footer(struct word file, struct word *out, dk_error *err) DK_NODISCARD;

/* ---- schemas (schema_compare.c) ---- */

/* Whether the schemas are the same in all that a reader of both files relies on. */
bool parquet_same_schema(const struct parquet_footer *a, const struct parquet_footer *b);
/* The column that pandas or Dask made of an index without a name. */
bool parquet_is_unnamed_index(const char *name);
/* Whether rows with the columns `names` go with the file `old`, in any order. Unnamed indexes and
 * the columns `keys` do not count.   Errors: DK_EINVAL, DK_ENOMEM. */
dk_status parquet_check_names(const struct parquet_footer *old, const char *path, dk_names names,
                              dk_names keys, dk_error *err) DK_NODISCARD;
/* The same for the file `added`, whose values must have the same types, too. */
dk_status parquet_check_appended(const struct parquet_footer *old, const char *path,
                                 const struct parquet_footer *added, dk_names keys,
                                 dk_error *err) DK_NODISCARD;

/* ---- summaries (write_summary.c) ---- */

/* Writes `footer` without its row groups. */
void parquet_put_schema_footer(struct writer *bytes, const struct parquet_footer *footer);
/* Writes the bytes of _metadata and _common_metadata for at least one file.
 * Errors: DK_ETYPE (the schemas differ), those of parquet_footer_read(). */
dk_status parquet_summarize(const struct vector *files, struct writer *all, struct writer *common,
                            dk_error *err) DK_NODISCARD;

#endif
