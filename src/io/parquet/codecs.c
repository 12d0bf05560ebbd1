#include "io/parquet/codecs.h"

#include <dlfcn.h>
#include <string.h>

#include "platform/libc.h"

#define ZSTD_STATIC_LINKING_ONLY /* ZSTD_createDCtx_advanced */
#include <zstd.h>
#include <zstd_errors.h>

#include "compression/block.h"
#include "compression/stream.h"

/* Name, and how many bytes one compressed byte can hold at most. */
static const struct {
    const char *name;
    size_t most;
} known[] = {
    [PARQUET_PLAIN] = {"none", 1},
    [PARQUET_SNAPPY] = {"snappy", SNAPPY_RATIO_MAX},
    [PARQUET_GZIP] = {"gzip", 1100},
    [PARQUET_LZO] = {"lzo", 0},
    [PARQUET_BROTLI] = {"brotli", (size_t)1 << 21},
    [PARQUET_LZ4_BLOCKS] = {"lz4", LZ4_RATIO_MAX},
    [PARQUET_ZSTD] = {"zstd", (size_t)1 << 16},
    [PARQUET_LZ4] = {"lz4", LZ4_RATIO_MAX},
};

void parquet_codecs_deinit(struct parquet_codecs *codecs)
{
    (void)ZSTD_freeDCtx(codecs->zstd);
    codecs->zstd = NULL;
}

dk_status parquet_codec_check(int32_t codec, size_t nfrom, size_t nto, dk_error *err)
{
    if (codec < 0 || codec > PARQUET_LZ4 || codec == PARQUET_LZO)
        return error_set(err, DK_ENOTSUP, "it is compressed with %s, which is not supported",
                         codec == PARQUET_LZO ? "lzo" : "something unknown");
    if (nto / known[codec].most > nfrom || (codec == PARQUET_PLAIN && nto != nfrom))
        return error_set(err, DK_EPARSE, "%zu bytes (%s) cannot hold %zu", nfrom, known[codec].name,
                         nto);
    return DK_OK;
}

static dk_status damaged(int32_t codec, dk_error *err)
{
    return error_set(err, DK_EPARSE, "its %s data is damaged", known[codec].name);
}

/* ---- gzip ---- */

static dk_status expand_gzip(struct memory *memory, const char *from, size_t nfrom, char *to,
                             size_t nto, dk_error *err)
{
    dk_status status = decompress_exactly(memory, &stream_zlib, from, nfrom, to, nto);
    if (status == DK_ENOMEM)
        return error_nomem(err);
    return status == DK_OK ? DK_OK : damaged(PARQUET_GZIP, err);
}

/* ---- zstd ---- */

static dk_status expand_zstd(struct parquet_codecs *codecs, const char *from, size_t nfrom,
                             char *to, size_t nto, dk_error *err)
{
    if (!codecs->zstd)
        codecs->zstd = ZSTD_createDCtx_advanced(
            (ZSTD_customMem){compression_alloc, compression_free, codecs->memory});
    if (!codecs->zstd)
        return error_nomem(err);
    size_t n = ZSTD_decompressDCtx(codecs->zstd, to, nto, from, nfrom);
    if (ZSTD_isError(n) && ZSTD_getErrorCode(n) == ZSTD_error_memory_allocation)
        return error_nomem(err);
    return n == nto ? DK_OK : damaged(PARQUET_ZSTD, err);
}

/* ---- lz4 ---- */

/* Blocks, in front of each its two sizes. */
static bool expand_lz4_blocks(const char *from, size_t nfrom, char *to, size_t nto)
{
    while (nfrom > 8) {
        uint32_t sizes[2];
        memcpy(sizes, from, sizeof(sizes));
        size_t nwhole = be32toh(sizes[0]), npacked = be32toh(sizes[1]);
        if (npacked > nfrom - 8 || nwhole > nto ||
            !block_decompress_lz4(from + 8, npacked, to, nwhole))
            return false;
        from += 8 + npacked;
        nfrom -= 8 + npacked;
        to += nwhole;
        nto -= nwhole;
    }
    return !nfrom && !nto;
}

/* ---- brotli ---- */

typedef int (*brotli_fn)(size_t nfrom, const uint8_t *from, size_t *nto, uint8_t *to);

/* Few files need it, so it is used where it is installed. */
static brotli_fn find_brotli(void)
{
    brotli_fn function = NULL;
    void *library = dlopen("libbrotlidec.so.1", RTLD_NOW | RTLD_LOCAL | RTLD_NODELETE);
    void *found = library ? dlsym(library, "BrotliDecoderDecompress") : NULL;
    memcpy(&function, &found, sizeof(found));
    if (library)
        dlclose(library);
    return function;
}

static dk_status expand_brotli(const char *from, size_t nfrom, char *to, size_t nto, dk_error *err)
{
    brotli_fn decompress = find_brotli();
    size_t n = nto;
    if (!decompress)
        return error_set(err, DK_ENOTSUP,
                         "it is compressed with brotli, which needs the library "
                         "libbrotlidec.so.1: install it with `apt-get install "
                         "libbrotli1`, or as the package brotli");
    bool is_whole = decompress(nfrom, (const uint8_t *)from, &n, (uint8_t *)to) == 1 && n == nto;
    return is_whole ? DK_OK : damaged(PARQUET_BROTLI, err);
}

/* ---- all ---- */

dk_status parquet_expand(struct parquet_codecs *codecs, int32_t codec, const char *from,
                         size_t nfrom, char *to, size_t nto, dk_error *err)
{
    bool is_whole = false;
    switch ((enum parquet_codec)codec) {
    case PARQUET_SNAPPY:
        is_whole = block_decompress_snappy(from, nfrom, to, nto);
        break;
    case PARQUET_GZIP:
        return expand_gzip(codecs->memory, from, nfrom, to, nto, err);
    case PARQUET_ZSTD:
        return expand_zstd(codecs, from, nfrom, to, nto, err);
    case PARQUET_BROTLI:
        return expand_brotli(from, nfrom, to, nto, err);
    case PARQUET_LZ4:
        is_whole = block_decompress_lz4(from, nfrom, to, nto);
        break;
    case PARQUET_LZ4_BLOCKS:
        is_whole =
            expand_lz4_blocks(from, nfrom, to, nto) || block_decompress_lz4(from, nfrom, to, nto);
        break;
    case PARQUET_PLAIN:
    case PARQUET_LZO:
        break;
    }
    return is_whole ? DK_OK : damaged(codec, err);
}
