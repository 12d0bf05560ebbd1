/* What the guard needs of a table format. Internal to this folder. */
#ifndef IO_LAKEHOUSE_FORMAT_H
#define IO_LAKEHOUSE_FORMAT_H

#include <limits.h>

#include <cdask/storage.h>

#include "base/json_line.h"
#include "io/files.h"

struct lake_file {
    const char *name; /* relative to the table */
    int64_t nbytes;
};

struct lake_table {
    const struct lake_format *format;
    const char *root;
    struct vector files; /* of struct lake_file: those that a plain read takes */
    bool is_whole;       /* the read is meant to take all */
    /* Why these files may not be the table's rows, as a clause; NULL: they are. */
    const char *doubt;
};

struct lake_format {
    const char *name;       /* with its article */
    const char *short_name; /* as in read_delta() */
    const char *log;        /* the name of its folder */
    /* Of a file in the log; -1: the format has no such name. */
    int64_t (*version_of)(const char *name);
    /* Sets `doubt`. `log` is that of lake_list_log(), and not empty. */
    dk_status (*verify)(struct lake_table *table, struct arena *arena, const struct vector *log,
                        dk_error *err);
};

extern const struct lake_format delta_format, iceberg_format;
/* An Iceberg table whose property write.metadata.path names another of its folders. Its `log` is
 * NULL: lake_find_moved_log() gives that. */
extern const struct lake_format moved_iceberg_format;

#define ICEBERG_DATA "data" /* the folder */

/* ---- logs (log.c) ---- */

#define LAKE_UUID_NBYTES 36
/* Whether the string begins with one. */
bool lake_is_uuid(const char *text);

/* `storage` is NULL for a local `root`.   Errors: DK_EIO, those of storage_call(). */
dk_status lake_has_log(dk_storage *storage, const struct lake_format *format, const char *root,
                       bool *out, dk_error *err) DK_NODISCARD;
/* Sets `name` to the folder in `root` that is the log of moved_iceberg_format, or to "". The errors
 * are the same. */
dk_status lake_find_moved_log(dk_storage *storage, const char *root, char name[NAME_MAX + 1],
                              dk_error *err) DK_NODISCARD;
/* Appends the files (struct data_file) that have a version, oldest first.
 * Errors: DK_EIO, DK_ENOFILE, DK_ENOMEM, those of storage_call(). */
dk_status lake_list_log(struct arena *arena, const struct lake_format *format, const char *root,
                        struct vector *log, dk_error *err) DK_NODISCARD;
/* Reads `count` files into `texts`, remote ones at once.
 * Errors: DK_EIO, DK_ENOFILE, DK_ECANCELED, DK_ENOMEM. */
dk_status lake_read_log(struct arena *arena, const struct data_file *files, size_t count,
                        char **texts, dk_error *err) DK_NODISCARD;

/* One line of JSON; null unless it is a valid object. */
struct json_value lake_object(const char *text, size_t nbytes);
bool lake_equals(struct json_value value, const char *text);
/* Of digits, in quotes or not; else -1. */
int64_t lake_integer(struct json_value value);

/* ---- Delta's checkpoints (checkpoint.c) ---- */

typedef void delta_line_reader(void *self, const char *line, size_t nbytes);
/* Calls `take` with the actions of a Parquet file that concern files, columns and features, each as
 * a line of a commit.   Errors: those of reading a Parquet file. */
dk_status delta_read_checkpoint(struct memory *memory, const struct data_file *file,
                                delta_line_reader *take, void *self, dk_error *err) DK_NODISCARD;

/* ---- the parsers, which take any bytes ---- */

/* Sets `doubt` from a Delta log with one commit.   Errors: DK_ENOMEM. */
dk_status delta_verify_commit(struct lake_table *table, struct arena *arena, const char *text,
                              size_t nbytes) DK_NODISCARD;
/* The doubt about an Iceberg table with this metadata, whose folder has `nfiles` Parquet files of
 * `nbytes_files` in all. */
const char *iceberg_doubt(const char *text, size_t nbytes, int64_t nfiles, int64_t nbytes_files);

#endif
