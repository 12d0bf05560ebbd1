/* Finding a row near the beginning of a block, without reading all that is before it. */
#ifndef IO_CSV_NEARBY_ROW_H
#define IO_CSV_NEARBY_ROW_H

#include "io/csv/input.h"

/* The offset of a row that starts shortly before the block, or -1 if the bytes there do not prove
 * one. `outside` is the start of a row after which there is no quote up to the block; INT64_MAX:
 * none is known. */
dk_status csv_nearby_row(struct memory *memory, const struct csv_source *source, int32_t block,
                         int64_t outside, int64_t *out, dk_error *err) DK_NODISCARD;

/* Reads a block that is not its file's last, unless another scan has found it out. */
dk_status csv_block_has_quotes(struct memory *memory, const struct csv_source *source,
                               int32_t block, bool *out, dk_error *err) DK_NODISCARD;

#endif
