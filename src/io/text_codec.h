/* Compressed text files that are written in pieces. Each piece is compressed by itself, in any
 * thread or process: gzip and zstd allow one stream after another, and the pieces of a zip archive
 * are blocks of its only member. */
#ifndef IO_TEXT_CODEC_H
#define IO_TEXT_CODEC_H

#include "base/error.h"
#include "base/writer.h"

enum text_codec { TEXT_PLAIN, TEXT_GZIP, TEXT_ZSTD, TEXT_ZIP, TEXT_UNKNOWN };

/* Of uncompressed bytes; only zip needs it. */
struct text_sum {
    int64_t nbytes;
    uint32_t crc;
};

/* By `name`, or if that is NULL or "infer" by the path's ending. */
enum text_codec text_codec_find(const char *path, const char *name);
/* The length of a path without the ending of a codec. */
size_t text_codec_stem(const char *path);

/* Compresses a piece in place.   Errors: DK_ENOMEM. */
dk_status text_compress(enum text_codec codec, struct writer *bytes,
                        struct text_sum *sum) DK_NODISCARD;
void text_sum_add(struct text_sum *sum, struct text_sum next);

/* What stands before and after the pieces in the archive `path`, whose member is named after it.
 * `nwritten` counts the front and the pieces.   (zip_write.c) */
void zip_put_front(struct writer *out, const char *path);
void zip_put_back(struct writer *out, const char *path, struct text_sum sum, int64_t nwritten);

#endif
