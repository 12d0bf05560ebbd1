/* Compressing pages. */
#ifndef IO_PARQUET_COMPRESS_H
#define IO_PARQUET_COMPRESS_H

#include "base/writer.h"
#include "io/parquet/codecs.h"
#include "io/parquet/pages.h"

/* The codec that users call so; NULL: snappy.   Errors: DK_EINVAL. */
dk_status parquet_codec_find(const char *name, int32_t *out, dk_error *err) DK_NODISCARD;
/* Compresses into `to`, which grows; `*nto` bytes of it.   Errors: DK_ENOMEM. */
dk_status parquet_compress(int32_t codec, struct memory *memory, const char *from, size_t nfrom,
                           struct parquet_buffer *to, size_t *nto) DK_NODISCARD;
/* The same behind what `to` has. */
dk_status parquet_compress_onto(int32_t codec, const char *from, size_t nfrom,
                                struct writer *to) DK_NODISCARD;
/* The same as deflate blocks, none of which is the last of its stream. */
dk_status deflate_blocks_onto(const char *from, size_t nfrom, struct writer *to) DK_NODISCARD;

#endif
