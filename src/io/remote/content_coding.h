/* The Content-Encoding of an HTTP body, undone while it arrives.   Source: RFC 9110, 8.4. */
#ifndef IO_REMOTE_CONTENT_CODING_H
#define IO_REMOTE_CONTENT_CODING_H

#include "base/cursor.h"
#include "compression/stream.h"

enum content_coding { CODING_NONE, CODING_GZIP, CODING_DEFLATE, CODING_ZSTD, CODING_UNSUPPORTED };

/* By the header's value, which may be any bytes. A word that names no compression counts as none:
 * stores send whatever they were given, such as "utf-8". */
enum content_coding content_coding_of(const char *header);

/* Starts as zeros, with its `coding` and `stream.memory`. */
struct content_decoder {
    enum content_coding coding;
    struct decompressor stream; /* the first byte chooses its codec */
};

/* Moves bytes from `in`, which may be any, to `to`, until either ends. `*nbytes` is the room, and
 * afterwards what has been filled.   Errors: DK_EPARSE, DK_ENOMEM. */
dk_status content_decode(struct content_decoder *decoder, struct cursor *in, char *to,
                         size_t *nbytes) DK_NODISCARD;

#endif
