/* Compressing a block at once. lz4 blocks and the formats of zlib count in 32 bits. */
#ifndef COMPRESSION_COMPRESS_H
#define COMPRESSION_COMPRESS_H

#include "base/vector.h"

enum compression {
    COMPRESS_SNAPPY,
    COMPRESS_LZ4_BLOCK,
    COMPRESS_LZ4_FRAME,
    COMPRESS_ZSTD_1, /* with this level */
    COMPRESS_ZSTD_3,
    COMPRESS_ZLIB,
    COMPRESS_GZIP,
    COMPRESS_DEFLATE_BLOCKS /* they end at a byte, and none is the last of its stream */
};

/* The most that `nfrom` bytes can become. */
size_t compress_bound(enum compression format, size_t nfrom);
/* `to` has room for that many. Returns how many were written; 0: there is no memory. */
size_t compress_into(enum compression format, struct memory *memory, const char *from, size_t nfrom,
                     char *to);
/* Appends to a vector of char.   Errors: DK_ENOMEM. */
dk_status compress_onto(enum compression format, const char *from, size_t nfrom,
                        struct vector *to) DK_NODISCARD;

#endif
