/* The files behind paths and patterns. */
#ifndef IO_CSV_PATHS_H
#define IO_CSV_PATHS_H

#include "io/csv/plan.h"

/* The path on this machine that `name` stands for: that of a file:// URL, and ~ is a home.
 * Errors: DK_ENOMEM. */
dk_status csv_path_find(struct arena *arena, const char *name, const char **out,
                        dk_error *err) DK_NODISCARD;
/* The same from the root on, in `arena`: the process may be in another folder when the file is
 * read. `*nhere` bytes of it are the folder that the process is in now.   NULL: out of memory. */
const char *csv_path_from_root(struct arena *arena, const char *path, size_t *nhere) DK_NODISCARD;

/* Fills source->files with those of data_files_find(). Empty files are left out if another is not
 * empty. */
dk_status csv_paths_resolve(struct csv_source *source, const char *const *paths, size_t npaths,
                            dk_error *err) DK_NODISCARD;

#endif
