/* Compressing pages. */
#ifndef IO_PARQUET_COMPRESS_H
#define IO_PARQUET_COMPRESS_H

#include "base/writer.h"
#include "io/parquet/codecs.h"
#include "io/parquet/pages.h"

/* The codec that users call so; NULL: snappy.   Errors: DK_EINVAL. */
dk_status parquet_codec_find(const char *name, int32_t *out, dk_error *err) DK_NODISCARD;
/* Appends to `to`.   Errors: DK_ENOMEM. */
dk_status parquet_compress_onto(int32_t codec, const char *from, size_t nfrom,
                                struct writer *to) DK_NODISCARD;

#endif
