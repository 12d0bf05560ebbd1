/* Splits a line into the values of the source's columns. */
#ifndef IO_JSON_SPLITTER_H
#define IO_JSON_SPLITTER_H

#include "io/json/plan.h"

struct json_splitter {
    const struct json_source *source; /* borrowed */
    int32_t nvalues;
    int32_t *positions;             /* of each column among the values; -1: it is not wanted */
    struct json_expected *expected; /* at the start of a line, and after each column */
    struct text name;
    struct json_value unknown; /* a key of the last line that is no column; no text: none */
};

/* It needs json_splitter_deinit() also after a failure.   Errors: DK_ENOMEM. */
dk_status json_splitter_init(struct json_splitter *splitter, const struct json_source *source,
                             const int32_t *columns, int32_t ncolumns) DK_NODISCARD;
void json_splitter_deinit(struct json_splitter *splitter);

/* Gives a value for each of these columns, which is null if the line lacks it. The line is one of
 * a json_reader, and has a fault afterwards if it is invalid.   Errors: DK_ENOMEM. */
dk_status json_split(struct json_splitter *splitter, struct json_line *line,
                     struct json_value *values) DK_NODISCARD;

#endif
