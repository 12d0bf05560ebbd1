/* The fields of an index as one string, in messages, spill files and pickles of every release.
 *
 * A name stands for itself, but a first byte 1 is doubled. Levels are byte 1, then for each one:
 * the letter 'a' + the lowest byte of its type; the other bits, if any, as a number between plus
 * signs; its parameters, if any, after their length in square brackets; the length of its name, if
 * it has one; a colon; and the name. */
#ifndef COLUMN_TYPES_INDEX_CODEC_H
#define COLUMN_TYPES_INDEX_CODEC_H

#include "base/arena.h"
#include "base/text.h"
#include "base/writer.h"
#include "column/types/index_fields.h"

/* Appends the string to `scratch` if it needs room. NULL: the index is unnamed, or that failed. */
const char *index_fields_encode(struct index_fields fields, struct text *scratch);
/* writer_text() of that string. */
void index_fields_write(struct writer *out, struct index_fields fields);
/* `*out` points into `encoded`, which may be NULL, and `arena`. Malformed levels are a name.
 * Errors: DK_ENOMEM. */
dk_status index_fields_decode(struct arena *arena, const char *encoded,
                              struct index_fields *out) DK_NODISCARD;

#endif
