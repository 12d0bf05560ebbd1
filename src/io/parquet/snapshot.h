/* A Parquet source whose files and schema come from a table's log (cdask/snapshot.h). It is planned
 * without footers. A footer takes the names and types of the schema when it is read, so scans treat
 * the file as any other. Internal to the Parquet reader. */
#ifndef IO_PARQUET_SNAPSHOT_H
#define IO_PARQUET_SNAPSHOT_H

#include <cdask/snapshot.h>

#include "column/nested/type.h"
#include "io/parquet/plan.h"

#define SNAPSHOT_NO_ID         (-1)
#define SNAPSHOT_POSITION_NAME "__position_in_file__"

/* How a node of the schema is found in files. Only the fields of structs have ids and names. */
struct snapshot_field {
    int32_t id;
    bool needs_id; /* no names were given */
    dk_names names;
    struct snapshot_field *children; /* one for each of its type's */
};

/* What the log says of one column, with a row for each file. NULL: nothing. */
struct snapshot_statistics {
    struct column *min;
    struct column *max;
    const uint8_t *contents; /* of enum source_contents */
};

/* It lives in the arena of the source that was opened. */
struct parquet_snapshot {
    const char *name;
    struct nested_type type; /* a struct of the source's first columns */
    struct snapshot_field root;
    bool ignores_case;
    /* Only where it was opened: */
    const char *version; /* NULL: none */
    int32_t nfiles;
    struct snapshot_statistics *statistics; /* for each child of `type` */
    struct token token;                     /* of what the source's own token leaves out */
};

/* ---- opening (snapshot.c) ---- */

/* Fills an empty source. `blocksize` as for parquet_source_open().
 * Errors: those of dk_read_snapshot(). */
dk_status snapshot_fill_source(struct parquet_source *source, const dk_snapshot *given,
                               int64_t blocksize, dk_error *err) DK_NODISCARD;
/* NULL is ignored. */
void snapshot_release(const struct parquet_snapshot *snapshot);
/* Adds the cause and the remedy if `status` says that a snapshot's file is gone. Returns it. */
dk_status snapshot_explain_missing(const struct parquet_file *file, dk_status status,
                                   dk_error *err) DK_NODISCARD;

/* ---- the schema (snapshot_schema.c) ---- */

/* Sets `type` and `root`.   Errors: DK_EINVAL, DK_ENOTSUP, DK_EPARSE, DK_ENOMEM. */
dk_status snapshot_read_schema(struct arena *arena, const struct ArrowSchema *schema,
                               struct parquet_snapshot *snapshot, dk_error *err) DK_NODISCARD;
/* For another process, without the members that it does not need. NULL may be put. */
void snapshot_put(const struct parquet_snapshot *snapshot, struct writer *out);
/* Reads any bytes; the cursor is overrun if they make no sense.   Errors: DK_ENOMEM. */
dk_status snapshot_get(struct arena *arena, struct cursor *in,
                       const struct parquet_snapshot **out) DK_NODISCARD;

/* ---- footers (snapshot_footer.c) ---- */

/* Gives the fields of a footer that nobody else has yet the names and annotations of the schema,
 * and hides those that it lacks.   Errors: DK_EPARSE (the file contradicts the log), DK_ENOMEM. */
dk_status snapshot_conform_footer(const struct parquet_file *file, struct parquet_footer *footer,
                                  dk_error *err) DK_NODISCARD;

/* ---- what the engine asks (snapshot_source.c) ---- */

/* The functions of these names in io/source.h, also for sources without a snapshot. */
void snapshot_describe(const struct source *self, struct text *out);
bool snapshot_file_statistics(const struct source *self, int32_t column,
                              struct source_statistics *out);
void snapshot_estimate(const struct parquet_source *source, int32_t column,
                       struct column_estimate *out);
/* The `version` of a Parquet source's dk_snapshot; NULL: none. */
const char *snapshot_version(const struct source *self);
/* Whether a scan of these columns has to open the file of a partition. */
bool snapshot_needs_file(const struct parquet_source *source, int32_t partition,
                         const int32_t *columns, int32_t ncolumns);

#endif
