/* Values that are encoded in any other way, written as plain ones. */
#ifndef IO_PARQUET_REWRITE_H
#define IO_PARQUET_REWRITE_H

#include "io/parquet/pages.h"

/* Replaces `*bytes` by the same values as plain ones, which are in `to`: deltas, texts that begin
 * as those before them, floats whose bytes are sorted, and bools in runs. Plain UUIDs become their
 * strings. At most `nvalues` values are there. Errors: DK_EPARSE, DK_ENOTSUP (the encoding),
 * DK_ENOMEM. */
dk_status parquet_rewrite(struct memory *memory, const struct parquet_element *element,
                          int32_t encoding, int64_t nvalues, struct parquet_bytes *bytes,
                          struct parquet_buffer *to, dk_error *err) DK_NODISCARD;

#endif
