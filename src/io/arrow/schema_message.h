/* The message with which Arrow's files and streams begin, and that Parquet files have in their
 * footers: names and types of the columns.   Source: Schema.fbs and Message.fbs of Apache Arrow. */
#ifndef IO_ARROW_SCHEMA_MESSAGE_H
#define IO_ARROW_SCHEMA_MESSAGE_H

#include <cdask/table.h>

#include "base/writer.h"

struct arrow_field {
    const char *name;
    dk_type type;
    const struct nested_type *nested; /* in place of `type`; NULL: it is flat */
    dk_type values;                   /* of a category: the type of its dictionary */
    bool is_json;                     /* `nested` is a string of JSON */
    bool is_ordered;                  /* a category */
    bool is_long;                     /* a text, or the words of a category: offsets have 64 bits */
};

/* The kinds of messages. */
enum { MESSAGE_SCHEMA = 1, MESSAGE_DICTIONARY, MESSAGE_BATCH };

/* Begins a message in an empty writer, of which `arrow_end_message()` writes the length in front.
 * The reference to its header is at the place that is returned. */
uint32_t arrow_begin_message(struct writer *out, int32_t kind, int64_t nbody);
void arrow_end_message(struct writer *out);
/* Writes the table that describes the columns, and gives its place. */
uint32_t arrow_put_fields(struct writer *out, const struct arrow_field *fields, int32_t count,
                          const char *pandas);
/* Writes the message into an empty writer, with its length in front. `pandas` is what pandas reads
 * beside the columns; NULL: nothing. */
void arrow_put_schema(struct writer *out, const struct arrow_field *fields, int32_t count,
                      const char *pandas);

#endif
