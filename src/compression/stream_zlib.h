/* The parts of zlib's codecs, for code that needs the z_stream itself. */
#ifndef COMPRESSION_STREAM_ZLIB_H
#define COMPRESSION_STREAM_ZLIB_H

#include <zlib.h>

#include "compression/stream.h"

/* zlib's `windowBits`. */
#define RAW_FORMAT          (-MAX_WBITS)
#define ZLIB_FORMAT         MAX_WBITS
#define GZIP_FORMAT         (MAX_WBITS + 16)
#define ZLIB_OR_GZIP_FORMAT (MAX_WBITS + 32)

z_stream zlib_on_ledger(struct memory *memory);
dk_status zlib_begin(z_stream *z, struct memory *memory, int format) DK_NODISCARD;
dk_status zlib_inflate(z_stream *z, int flush, struct stream_step *step, bool *is_open,
                       const char **fault) DK_NODISCARD;
void zlib_end(void *z);

#endif
