/* The files behind paths, patterns and folders. Every reader gets its list from here. */
#ifndef IO_FILES_H
#define IO_FILES_H

#include <cdask/csv.h>

#include "base/arena.h"
#include "base/error.h"
#include "base/vector.h"
#include "base/writer.h"
#include "io/fs/input.h"

struct remote_object;

/* The time of a file that nobody has looked at. If it is local, it is opened with any size. */
#define DATA_FILE_UNSEEN INT64_MIN

struct data_file {
    const char *path;  /* from the root on, */
    const char *named; /* and the end of it that whoever named it has given */
    int64_t nbytes;
    int64_t mtime_ns;
    const struct remote_object *remote; /* NULL: it is on this machine */
    uint64_t generation;                /* file_generation(), for tokens; 0: not known */
};

struct pruned_folder {
    const char *url; /* with its slash */
    size_t nbefore;  /* the files that were found and come before it */
};

/* Which Hive folders of a remote dataset are listed: see dk_parquet_options.folder_filter. */
struct folder_filter {
    bool (*wants)(void *self, const char *const *keys, size_t count);
    void *self;
    dk_names keys;
    /* Gets the others (struct pruned_folder) in the order of the files, or the folders in them down
     * to the last key among `columns` (none: all) and `index` (may be NULL). */
    struct vector *pruned;
    dk_names columns;
    const char *index;
};

/* Appends the files (struct data_file, whose paths live in `arena`) to `found`, in the order of
 * `paths`. With `endings` they are a dataset: a folder gives its files with these endings (glob.h),
 * and numbers in names sort as numbers. Without, as for CSV, a folder is refused and matches sort
 * by their bytes. Dask has the same two orders. The files are those before or after any commit
 * (commit/view.h), and staged files are never found. Errors: DK_ENOFILE, DK_EIO, DK_ENOMEM, and
 * for URLs those of storage_call(). */
dk_status data_files_find(struct arena *arena, const char *const *paths, size_t npaths,
                          dk_names endings, struct vector *found, dk_error *err) DK_NODISCARD;
/* The same. `others` (NULL: not wanted) gets the paths (const char *), in any order, of the files
 * in folders that only their ending leaves out. `filter` may be NULL. */
dk_status data_files_find_all(struct arena *arena, const char *const *paths, size_t npaths,
                              dk_names endings, const struct folder_filter *filter,
                              struct vector *found, struct vector *others,
                              dk_error *err) DK_NODISCARD;

/* The order of a dataset's files: numbers in names sort as numbers. */
int data_names_compare(const char *a, const char *b);

/* One file, as it is now.   Errors: as above. */
dk_status data_file_stat(struct arena *arena, const char *path, struct data_file *out,
                         dk_error *err) DK_NODISCARD;
/* The same, but a remote file that a reader in this thread's scope has open is as it was then. */
dk_status data_file_stat_as_opened(struct arena *arena, const char *path, struct data_file *out,
                                   dk_error *err) DK_NODISCARD;
/* Opens one that must not have changed since it was found; of a remote one reads report that. The
 * caller closes `input` also on failure.   Errors: DK_ENOFILE, DK_EIO, DK_ENOMEM. */
dk_status data_file_open(const struct data_file *file, struct fs_input *input,
                         dk_error *err) DK_NODISCARD;

#endif
