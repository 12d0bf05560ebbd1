/* What an open source of JSON lines knows. Internal to the JSON reader. */
#ifndef IO_JSON_PLAN_H
#define IO_JSON_PLAN_H

#include "base/arena.h"
#include "base/json_line.h"
#include "column/kernels/temporal/datetime.h"
#include "column/logical/types.h"
#include "io/csv/cells_logical.h"
#include "io/csv/input.h"
#include "io/json.h"
#include "io/json/dates.h"

struct json_column {
    const char *name;
    dk_type type;
    int64_t unit_ns; /* of timestamps that are numbers; 0: all are strings */
    int32_t ahead;   /* of timestamps with a zone that was inferred: their UTC offset, in seconds */
    struct json_orders orders;         /* of day and month in its strings */
    const char *nested;                /* the name of its nested type; NULL: it is flat */
    bool is_given;                     /* the type is the caller's, and not that of the sample */
    bool has_sampled_nulls;            /* see io/source.h */
    const struct json_column *numbers; /* as the sample has it, before a late string; or NULL */
};

struct json_source {
    struct source source;
    struct memory *memory;
    struct arena arena;
    struct json_source *whole; /* what it is one file of, and whose columns it uses; NULL: none */
    struct csv_source *files;  /* without columns: files, blocks, and how they are read */
    struct json_column *columns;
    int32_t ncolumns;
    bool has_unchecked_dates; /* known only to the source that has inferred the columns */
    struct token token;
};

/* Lines of one file, one after another. */
struct json_reader {
    struct memory *memory;
    struct csv_input input;
    int64_t end;    /* lines that begin after this offset are not read */
    int64_t offset; /* of `bytes` in the decoded file */
    char *bytes;    /* with JSON_SLACK more behind `capacity` */
    size_t capacity;
    size_t filled;
    size_t at; /* the next line */
    bool at_end;
    int64_t measured; /* the end of the last long line, in the decoded file */
};

/* What csv_float_fast() and json_split() may look at behind a line. */
#define JSON_SLACK 32

/* Opens the file for the lines that begin after `offset` (0: from the first one), up to `end`. */
dk_status json_reader_open(struct json_reader *reader, const struct csv_source *files,
                           const struct csv_file *file, int64_t offset, int64_t end,
                           dk_error *err) DK_NODISCARD;
void json_reader_close(struct json_reader *reader);
/* Moves what is left to the front, which ends the life of all lines, and reads on until there is a
 * whole line, unless the file ends. */
dk_status json_reader_fill(struct json_reader *reader, dk_error *err) DK_NODISCARD;
/* Gives the next line that is there and not blank. False: there is none, or json_reader_fill() has
 * to be called. */
bool json_reader_next(struct json_reader *reader, struct json_line *line);
/* Where a byte of a line stands in the decoded file. */
static inline int64_t json_reader_offset(const struct json_reader *reader, const char *byte)
{
    return reader->offset + (byte - reader->bytes);
}

/* The types that a column can have. */
static inline bool json_has_type(dk_type type)
{
    return type == DK_BOOL || type == DK_INT64 || type == DK_UINT64 || type == DK_FLOAT64 ||
           type == DK_TEXT || type_base(type) == DK_TIMESTAMP || csv_is_converted(type);
}

static inline bool json_has_times(const struct json_column *column)
{
    return !column->nested && type_base(type_narrowed(column->type)) == DK_TIMESTAMP;
}

static inline bool json_is_missing(const struct json_column *column, const struct json_value *value)
{
    return value->kind == JSON_NULL || (json_date_is_blank(value) && json_has_times(column));
}

/* Finds the columns, but for those types that `options` give.   (infer.c) */
dk_status json_infer(struct json_source *source, const dk_json_options *options,
                     dk_error *err) DK_NODISCARD;

/* Whether the value is a number of this type, true and false being 1 and 0, or a text that is one.
 * (values.c) */
bool json_read_int(const struct json_value *value, int64_t *out);
bool json_read_uint(const struct json_value *value, uint64_t *out);
bool json_read_float(const struct json_value *value, double *out);
/* Whether it is a date in the column's order of day and month, or a number of its units since 1970.
 */
bool json_read_time(const struct json_column *column, const struct json_value *value,
                    struct json_date *out);
/* Whether a column of bools, numbers or timestamps takes a value that is not null. */
bool json_fits(const struct json_column *column, const struct json_value *value,
               struct timestamp_cache *last_day);
/* Converts the values `values[rows[i] * stride]` (`rows` NULL: all). `*fault` is the first row with
 * a value that is not of the column's type; -1: none.   Errors: DK_ENOMEM. */
dk_status json_convert(const struct json_column *column, const struct json_value *values,
                       size_t stride, const int32_t *rows, int64_t nrows, struct vec *out,
                       int64_t *fault) DK_NODISCARD;

#endif
