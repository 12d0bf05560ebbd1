#include "io/remote/content_coding.h"

#include "base/plain.h"

enum content_coding content_coding_of(const char *header)
{
    static const struct {
        const char *name;
        enum content_coding coding;
    } known[] = {{"gzip", CODING_GZIP},
                 {"x-gzip", CODING_GZIP},
                 {"deflate", CODING_DEFLATE},
                 {"zstd", CODING_ZSTD},
                 {"br", CODING_UNSUPPORTED},
                 {"compress", CODING_UNSUPPORTED},
                 {"x-compress", CODING_UNSUPPORTED}};
    enum content_coding found = CODING_NONE;
    for (size_t length; *(header += strspn(header, ", \t")); header += length) {
        length = strcspn(header, ", \t");
        for (size_t i = 0; i < sizeof(known) / sizeof(*known); i++) {
            if (plain_same_n(header, length, known[i].name))
                found = found == CODING_NONE ? known[i].coding : CODING_UNSUPPORTED;
        }
    }
    return found;
}

/* A body that does not begin as its header says is taken as it is. Some servers send "deflate"
 * without the frame of zlib. */
static const struct stream_codec *choose_codec(enum content_coding coding, unsigned char first)
{
    if (coding == CODING_GZIP && first == 0x1f)
        return &stream_zlib;
    if (coding == CODING_ZSTD && (first == 0x28 || first >> 4 == 5))
        return &stream_zstd;
    if (coding == CODING_DEFLATE)
        return (first & 0xf) == 8 ? &stream_zlib : &stream_deflate;
    return &stream_stored;
}

dk_status content_decode(struct content_decoder *decoder, struct cursor *in, char *to,
                         size_t *nbytes)
{
    struct stream_step step = {.in = in->at, .nin = cursor_left(in), .nout = *nbytes};
    step.out = to;
    if (!decoder->stream.codec && step.nin)
        decoder->stream.codec = choose_codec(decoder->coding, (unsigned char)*in->at);
    DK_TRY(decompressor_step(&decoder->stream, &step));
    in->at = step.in;
    *nbytes -= step.nout;
    return DK_OK;
}
