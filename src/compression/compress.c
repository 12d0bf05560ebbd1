#include "compression/compress.h"

#include <lz4.h>
#include <lz4frame.h>
#include <snappy-c.h>
#include <zstd.h>

#include "compression/stream_zlib.h"

size_t compress_bound(enum compression format, size_t nfrom)
{
    switch (format) {
    case COMPRESS_SNAPPY:
        return snappy_max_compressed_length(nfrom);
    case COMPRESS_LZ4_BLOCK:
        return (size_t)LZ4_compressBound((int)nfrom);
    case COMPRESS_LZ4_FRAME:
        return LZ4F_compressFrameBound(nfrom, NULL);
    case COMPRESS_ZSTD_1:
    case COMPRESS_ZSTD_3:
        return ZSTD_compressBound(nfrom);
    default:
        return compressBound(nfrom) + 32; /* gzip's frame is larger than zlib's */
    }
}

static size_t deflate_into(struct memory *memory, int format, const char *from, size_t nfrom,
                           char *to, size_t room)
{
    z_stream stream = zlib_on_ledger(memory);
    bool is_whole = format != RAW_FORMAT;
    if (deflateInit2(&stream, 6, Z_DEFLATED, format, 8, Z_DEFAULT_STRATEGY) != Z_OK)
        return 0;
    stream.next_in = (Bytef *)(uintptr_t)from; /* zlib knows no const */
    stream.avail_in = (uInt)nfrom;
    stream.next_out = (Bytef *)to;
    stream.avail_out = (uInt)room;
    int result = deflate(&stream, is_whole ? Z_FINISH : Z_SYNC_FLUSH);
    size_t n = stream.total_out;
    deflateEnd(&stream);
    return result == (is_whole ? Z_STREAM_END : Z_OK) ? n : 0;
}

size_t compress_into(enum compression format, struct memory *memory, const char *from, size_t nfrom,
                     char *to)
{
    size_t room = compress_bound(format, nfrom), n = room;
    switch (format) {
    case COMPRESS_SNAPPY:
        return snappy_compress(from, nfrom, to, &n) == SNAPPY_OK ? n : 0;
    case COMPRESS_LZ4_BLOCK:
        return (size_t)LZ4_compress_default(from, to, (int)nfrom, (int)room);
    case COMPRESS_LZ4_FRAME:
        n = LZ4F_compressFrame(to, room, from, nfrom,
                               &(LZ4F_preferences_t){.frameInfo.contentSize = nfrom});
        return LZ4F_isError(n) ? 0 : n;
    case COMPRESS_ZSTD_1:
    case COMPRESS_ZSTD_3:
        n = ZSTD_compress(to, room, from, nfrom, format == COMPRESS_ZSTD_1 ? 1 : 3);
        return ZSTD_isError(n) ? 0 : n;
    case COMPRESS_ZLIB:
        return deflate_into(memory, ZLIB_FORMAT, from, nfrom, to, room);
    case COMPRESS_GZIP:
        return deflate_into(memory, GZIP_FORMAT, from, nfrom, to, room);
    default:
        return deflate_into(memory, RAW_FORMAT, from, nfrom, to, room);
    }
}

dk_status compress_onto(enum compression format, const char *from, size_t nfrom, struct vector *to)
{
    DK_TRY(vector_reserve(to, to->count + compress_bound(format, nfrom)));
    size_t n = compress_into(format, to->memory, from, nfrom, (char *)to->data + to->count);
    to->count += n;
    return n ? DK_OK : DK_ENOMEM;
}
