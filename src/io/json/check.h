/* Checks the columns of the sample against much more of the files. That is far cheaper than to
 * infer types, and runs in parallel. */
#ifndef IO_JSON_CHECK_H
#define IO_JSON_CHECK_H

#include "io/json/nested.h"
#include "io/json/plan.h"

#define JSON_DEFAULT_SAMPLE (INT64_C(1024) * 1024)

/* The lines of a file that json_reader_open() gives for `begin` and `end`. */
struct json_range {
    int32_t file;
    int64_t begin;
    int64_t end;
};

/* How costly it is to read files twice, in ascending order. */
enum json_access { JSON_PLAIN, JSON_COMPRESSED, JSON_REMOTE };

struct json_checked_column {
    const struct nested_type *tree; /* of a nested column */
    const struct json_dates *dates; /* of the sample, if they are open */
    bool fits_only_null;            /* any value may change its type */
    bool fits_only_words;           /* such as "NaN": any other number settles its type */
    atomic_bool has_misfit;
};

struct json_check {
    const struct json_source *source;
    struct json_checked_column *columns; /* one for each of the source */
    struct vector ranges;                /* struct json_range, in the order of the rows */
    atomic_bool has_failed;              /* there is a misfit, or a key that is no column */
    bool is_complete;                    /* the ranges are known to hold all lines */
};

/* Chooses the ranges, and checks their lines. Damaged lines and files are left to the scan, which
 * may never get there.   Errors: DK_ENOMEM, DK_ECANCELED. */
dk_status json_check_run(struct json_check *check, enum json_access access,
                         int64_t sample) DK_NODISCARD;

typedef dk_status json_line_visit(void *self, struct json_line *line);
/* Visits the lines that can be read.   Errors: DK_ENOMEM, DK_ECANCELED. */
dk_status json_range_visit(const struct csv_source *files, const struct json_range *range,
                           json_line_visit *visit, void *self) DK_NODISCARD;

#endif
