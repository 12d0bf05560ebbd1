/* Splits a line into the values of the source's columns. */
#ifndef IO_JSON_SPLITTER_H
#define IO_JSON_SPLITTER_H

#include <string.h>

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

#define JSON_EACH_BYTE UINT64_C(0x0101010101010101)

/* The first byte from `at` on that is not between `least` and '9'; `end` or later: there is none.
 * It looks into the reader's slack. */
static inline const char *json_skip_up_to_nine(const char *at, const char *end, unsigned least)
{
    for (; at < end; at += 8) {
        uint64_t bytes;
        memcpy(&bytes, at, sizeof(bytes));
        uint64_t below = bytes - JSON_EACH_BYTE * least;
        uint64_t above = bytes + JSON_EACH_BYTE * (0x7f - '9');
        uint64_t others = (bytes | below | above) & (JSON_EACH_BYTE * 0x80);
        if (others)
            return at + __builtin_ctzll(others) / 8;
    }
    return at;
}

#endif
