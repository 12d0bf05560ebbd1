#include "wire/codec.h"

#include "base/cursor.h"
#include "compression/block.h"
#include "compression/compress.h"
#include "compression/stream.h"
#include "platform/libc.h"

#define STEP_NBYTES ((size_t)1 << 16)

static const char *const names[] = {
    [CODEC_LZ4] = "lz4", [CODEC_SNAPPY] = "snappy", [CODEC_ZSTD] = "zstd", [CODEC_ZLIB] = "zlib"};

const char *codec_name(enum wire_codec codec)
{
    return names[codec];
}

dk_status codec_find(const struct wire_value *name, enum wire_codec *out, dk_error *err)
{
    struct wire_bytes text;
    *out = CODEC_NONE;
    if (name->kind == WIRE_NIL)
        return DK_OK;
    if (!wire_read_text(name, &text))
        return error_set(err, DK_EPARSE, "a compression that is %s", wire_kind_name(name->kind));
    for (int codec = CODEC_LZ4; codec <= CODEC_ZLIB; codec++) {
        if (wire_text_is(name, names[codec])) {
            *out = (enum wire_codec)codec;
            return DK_OK;
        }
    }
    return error_set(err, DK_ENOTSUP, "the compression '%.*s' is not supported",
                     text.nbytes < 32 ? (int)text.nbytes : 32, text.data);
}

/* ---- expanding ---- */

static dk_status refuse(enum wire_codec codec, dk_error *err)
{
    return error_set(err, DK_EPARSE, "invalid or truncated %s data", names[codec]);
}

static dk_status refuse_size(enum wire_codec codec, size_t max, dk_error *err)
{
    return error_set(err, DK_EOVERFLOW, "%s data of more than %zu bytes", names[codec], max);
}

/* Where `n` more bytes go, none as well; NULL when out of memory. */
static char *make_room(struct vector *out, size_t n)
{
    if (vector_reserve(out, out->count + (n ? n : 1)) != DK_OK)
        return NULL;
    return (char *)out->data + out->count;
}

/* Both formats begin with the decompressed size, which for Snappy is part of the block. The ratio
 * is checked first, so that a few bytes cannot claim all memory. */
static dk_status expand_block(enum wire_codec codec, struct wire_bytes bytes, size_t max,
                              struct vector *out, dk_error *err)
{
    if (!bytes.nbytes)
        return refuse(codec, err);
    bool is_lz4 = codec == CODEC_LZ4;
    struct cursor in = {bytes.data, bytes.data + bytes.nbytes, false};
    size_t nbytes = is_lz4 ? le32toh(cursor_u32(&in)) : cursor_varint(&in);
    if (in.overrun || nbytes / (is_lz4 ? LZ4_RATIO_MAX : SNAPPY_RATIO_MAX) > bytes.nbytes)
        return refuse(codec, err);
    if (nbytes > max)
        return refuse_size(codec, max, err);
    char *to = make_room(out, nbytes);
    if (!to)
        return error_nomem(err);
    if (is_lz4 ? !block_decompress_lz4(in.at, cursor_left(&in), to, nbytes)
               : !block_decompress_snappy(bytes.data, bytes.nbytes, to, nbytes))
        return refuse(codec, err);
    out->count += nbytes;
    return DK_OK;
}

/* Room for the next step of a stream, for as long as `max` is not reached; one byte more tells
 * whether it is exceeded. */
static dk_status next_step(enum wire_codec codec, size_t before, size_t max, struct vector *out,
                           size_t *room, dk_error *err)
{
    size_t done = out->count - before;
    if (done > max)
        return refuse_size(codec, max, err);
    size_t left = max - done + 1;
    size_t wanted = done > STEP_NBYTES ? done : STEP_NBYTES;
    if (!make_room(out, left < wanted ? left : wanted))
        return error_nomem(err);
    *room = out->capacity - out->count < left ? out->capacity - out->count : left;
    return DK_OK;
}

/* One frame of zstd may follow another. Bytes after a stream of zlib are ignored, as in Python. */
static dk_status run_stream(enum wire_codec codec, struct decompressor *stream,
                            struct wire_bytes bytes, size_t max, struct vector *out, dk_error *err)
{
    struct stream_step step = {.in = bytes.data, .nin = bytes.nbytes, .is_last = true};
    size_t before = out->count;
    do {
        DK_TRY(next_step(codec, before, max, out, &step.nout, err));
        size_t nin = step.nin, room = step.nout;
        step.out = (char *)out->data + out->count;
        dk_status status = decompressor_step(stream, &step);
        if (status == DK_ENOMEM)
            return error_nomem(err);
        if (status != DK_OK || (step.nin == nin && step.nout == room))
            return refuse(codec, err);
        out->count += room - step.nout;
    } while (stream->is_open || (step.nin && codec == CODEC_ZSTD));
    return out->count - before > max ? refuse_size(codec, max, err) : DK_OK;
}

static dk_status expand_stream(enum wire_codec codec, struct wire_bytes bytes, size_t max,
                               struct vector *out, dk_error *err)
{
    struct decompressor stream = {.memory = out->memory,
                                  .codec = codec == CODEC_ZSTD ? &stream_zstd : &stream_zlib};
    dk_status status = run_stream(codec, &stream, bytes, max, out, err);
    decompressor_deinit(&stream);
    return status;
}

dk_status codec_expand(enum wire_codec codec, struct wire_bytes bytes, size_t max,
                       struct vector *out, dk_error *err)
{
    switch (codec) {
    case CODEC_LZ4:
    case CODEC_SNAPPY:
        return expand_block(codec, bytes, max, out, err);
    case CODEC_ZSTD:
    case CODEC_ZLIB:
        return expand_stream(codec, bytes, max, out, err);
    default:
        if (bytes.nbytes > max)
            return error_set(err, DK_EOVERFLOW, "data of more than %zu bytes", max);
        return vector_append(out, bytes.data, bytes.nbytes) == DK_OK ? DK_OK : error_nomem(err);
    }
}

/* ---- compressing ---- */

static dk_status append_compressed(enum wire_codec codec, struct wire_bytes bytes,
                                   struct vector *out)
{
    /* The libraries' defaults, as Dask has them. */
    static const enum compression formats[] = {[CODEC_LZ4] = COMPRESS_LZ4_BLOCK,
                                               [CODEC_SNAPPY] = COMPRESS_SNAPPY,
                                               [CODEC_ZSTD] = COMPRESS_ZSTD_3,
                                               [CODEC_ZLIB] = COMPRESS_ZLIB};
    uint32_t nbytes = htole32((uint32_t)bytes.nbytes);
    if (codec == CODEC_NONE)
        return vector_append(out, bytes.data, bytes.nbytes);
    if (codec == CODEC_LZ4)
        DK_TRY(vector_append(out, &nbytes, sizeof(nbytes)));
    return compress_onto(formats[codec], bytes.nbytes ? bytes.data : "", bytes.nbytes, out);
}

dk_status codec_compress(enum wire_codec codec, struct wire_bytes bytes, struct vector *out,
                         dk_error *err)
{
    if (bytes.nbytes > CODEC_NBYTES_MAX)
        return error_set(err, DK_EINVAL, "%zu bytes to compress at once", bytes.nbytes);
    return append_compressed(codec, bytes, out) == DK_OK ? DK_OK : error_nomem(err);
}
