/* FlatBuffers, in which Arrow writes its messages, from the front to the back: what refers to
 * something is written before it, and told its place after. Places count from the start of the
 * writer. */
#ifndef IO_ARROW_FLAT_H
#define IO_ARROW_FLAT_H

#include "base/writer.h"

/* Puts a table with the fields that have a size (4 or 8 bytes; 0: the default), all zeros, and
 * gives the place of each. */
uint32_t flat_table(struct writer *out, const uint8_t *sizes, int count, uint32_t *places);
/* A list of `count` references, which begin 4 bytes behind its place. */
uint32_t flat_list(struct writer *out, uint32_t count);
/* A list of `count` things of `width` bytes, all zeros, which begin 4 bytes behind its place at a
 * multiple of 8. */
uint32_t flat_structs(struct writer *out, uint32_t count, uint32_t width);
uint32_t flat_text(struct writer *out, const char *text);
/* Sets a field. */
void flat_set(struct writer *out, uint32_t place, int32_t value);
void flat_set_long(struct writer *out, uint32_t place, int64_t value);
void flat_refer(struct writer *out, uint32_t place, uint32_t to);

#endif
