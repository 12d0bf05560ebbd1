#include "io/parquet/compress.h"

#include <string.h>

#include "compression/compress.h"

dk_status parquet_codec_find(const char *name, int32_t *out, dk_error *err)
{
    static const struct {
        const char *name;
        int32_t codec;
    } known[] = {{"snappy", PARQUET_SNAPPY},     {"zstd", PARQUET_ZSTD},   {"gzip", PARQUET_GZIP},
                 {"lz4", PARQUET_LZ4},           {"lz4_raw", PARQUET_LZ4}, {"none", PARQUET_PLAIN},
                 {"uncompressed", PARQUET_PLAIN}};
    name = name ? name : "snappy";
    for (size_t i = 0; i < sizeof(known) / sizeof(*known); i++) {
        if (strcmp(known[i].name, name) == 0) {
            *out = known[i].codec;
            return DK_OK;
        }
    }
    return error_set(err, DK_EINVAL,
                     "unknown compression '%s': expected snappy, zstd, gzip, lz4 or none", name);
}

dk_status parquet_compress_onto(int32_t codec, const char *from, size_t nfrom, struct writer *to)
{
    static const enum compression formats[] = {[PARQUET_SNAPPY] = COMPRESS_SNAPPY,
                                               [PARQUET_GZIP] = COMPRESS_GZIP,
                                               [PARQUET_ZSTD] = COMPRESS_ZSTD_1,
                                               [PARQUET_LZ4] = COMPRESS_LZ4_BLOCK};
    return compress_onto(formats[codec], from, nfrom, &to->bytes);
}
