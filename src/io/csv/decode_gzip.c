/* gzip, with the chunks that other threads have inflated. */
#include <string.h>

#include "compression/stream_zlib.h"
#include "io/csv/decode.h"
#include "io/csv/gzip_queue.h"

/* The fields of zlib's `data_type`. */
#define UNUSED_BITS    63
#define IN_LAST_BLOCK  64
#define BETWEEN_BLOCKS 128

static dk_status begin_gzip(void *state, struct memory *memory)
{
    return zlib_begin(state, memory, GZIP_FORMAT);
}

/* The bit at which the next block begins, with the file consumed up to `offset`. -1: the stream is
 * not in front of a block. */
static int64_t inflate_next_block(const z_stream *z, int64_t offset)
{
    bool has_next = (z->data_type & (BETWEEN_BLOCKS | IN_LAST_BLOCK)) == BETWEEN_BLOCKS;
    return has_next ? 8 * offset - (z->data_type & UNUSED_BITS) : -1;
}

/* Makes it a raw stream, at a block that begins at `bit` of `byte`. */
static bool inflate_resume(z_stream *z, const uint8_t *window, uint8_t byte, int bit)
{
    return inflateReset2(z, RAW_FORMAT) == Z_OK && inflatePrime(z, 8 - bit, byte >> bit) == Z_OK &&
           inflateSetDictionary(z, window, DEFLATE_WINDOW) == Z_OK;
}

/* zlib checks a member until a chunk of it is taken from the queue. From then on the stream is raw,
 * and the trailer is checked here. */
enum gzip_phase { IN_MEMBER, IN_CHUNK, AFTER_CHUNK, IN_RAW_BLOCKS, IN_TRAILER };

struct gzip {
    z_stream z;
    enum gzip_phase phase;
    uint32_t crc; /* of the member so far */
    uint32_t nbytes;
    const struct gzip_chunk *chunk;
    size_t ndone; /* symbols of the chunk, or bytes of the trailer */
    int end_bit;  /* of the last chunk, in its byte */
    uint8_t byte_of_symbol[GZIP_FIRST_MARKER + DEFLATE_WINDOW];
};

static uint8_t *window_of(struct gzip *gzip)
{
    return gzip->byte_of_symbol + GZIP_FIRST_MARKER;
}

static void add_to_check(struct gzip *gzip, const char *bytes, size_t nbytes)
{
    gzip->crc = (uint32_t)crc32_z(gzip->crc, (const Bytef *)bytes, nbytes);
    gzip->nbytes += (uint32_t)nbytes;
}

/* Without a full window, a marker might point before the start of the member. */
static void look_for_chunk(struct gzip *gzip, struct gzip_queue *chunks, int64_t bit)
{
    uInt nwindow = 0;
    gzip->chunk = bit < 0 ? NULL : gzip_queue_find(chunks, bit);
    if (!gzip->chunk || inflateGetDictionary(&gzip->z, window_of(gzip), &nwindow) != Z_OK ||
        nwindow < DEFLATE_WINDOW)
        return;
    for (int i = 0; i < GZIP_FIRST_MARKER; i++)
        gzip->byte_of_symbol[i] = (uint8_t)i;
    if (gzip->phase == IN_MEMBER) {
        gzip->crc = (uint32_t)gzip->z.adler;
        gzip->nbytes = (uint32_t)gzip->z.total_out;
    }
    gzip->phase = IN_CHUNK;
}

static void resolve_symbols(const struct gzip *gzip, size_t first, size_t count, char *out)
{
    const uint16_t *symbols = gzip->chunk->symbols + DEFLATE_WINDOW + first;
#pragma GCC unroll 8
    for (size_t i = 0; i < count; i++)
        out[i] = (char)gzip->byte_of_symbol[symbols[i]];
}

static void copy_chunk(struct gzip *gzip, struct stream_step *step)
{
    struct gzip_position *position = step->context;
    const struct gzip_chunk *chunk = gzip->chunk;
    size_t left = chunk->count - gzip->ndone, count = left < step->nout ? left : step->nout;
    char window[DEFLATE_WINDOW];
    resolve_symbols(gzip, gzip->ndone, count, step->out);
    add_to_check(gzip, step->out, count);
    stream_step_advance(step, 0, count);
    gzip->ndone += count;
    if (count < left)
        return;
    resolve_symbols(gzip, chunk->count - sizeof(window), sizeof(window), window);
    memcpy(window_of(gzip), window, sizeof(window));
    gzip->ndone = 0;
    if ((gzip->chunk = gzip_queue_find(position->chunks, chunk->end_bit)))
        return;
    gzip->phase = AFTER_CHUNK;
    gzip->end_bit = (int)(chunk->end_bit % 8);
    position->seek_to = chunk->end_bit / 8;
}

static dk_status resume_after_chunk(struct gzip *gzip, struct stream_step *step)
{
    if (!step->nin)
        return DK_OK;
    uint8_t byte = (uint8_t)*step->in++;
    step->nin--;
    gzip->phase = IN_RAW_BLOCKS;
    return inflate_resume(&gzip->z, window_of(gzip), byte, gzip->end_bit) ? DK_OK : DK_ENOMEM;
}

/* The faults have zlib's words. */
static dk_status check_trailer(struct gzip *gzip, struct stream_step *step, bool *is_open,
                               const char **fault)
{
    uint64_t trailer = (uint64_t)gzip->nbytes << 32 | gzip->crc;
    for (; step->nin && gzip->ndone < sizeof(trailer); step->nin--, gzip->ndone++) {
        if ((uint8_t)*step->in++ == (uint8_t)(trailer >> 8 * gzip->ndone))
            continue;
        *fault =
            gzip->ndone < sizeof(gzip->crc) ? "incorrect data check" : "incorrect length check";
        return DK_EPARSE;
    }
    if (gzip->ndone == sizeof(trailer)) {
        (void)inflateReset2(&gzip->z, GZIP_FORMAT);
        gzip->phase = IN_MEMBER;
        gzip->ndone = 0;
        *is_open = false;
    }
    return DK_OK;
}

static dk_status inflate_member(struct gzip *gzip, struct stream_step *step, bool *is_open,
                                const char **fault)
{
    const struct gzip_position *position = step->context;
    const char *out = step->out;
    DK_TRY(zlib_inflate(&gzip->z, position->chunks ? Z_BLOCK : Z_NO_FLUSH, step, is_open, fault));
    if (gzip->phase == IN_RAW_BLOCKS)
        add_to_check(gzip, out, (size_t)(step->out - out));
    if (*is_open && position->chunks) {
        int64_t offset = position->end_offset - (int64_t)step->nin;
        look_for_chunk(gzip, position->chunks, inflate_next_block(&gzip->z, offset));
    } else if (gzip->phase == IN_RAW_BLOCKS) {
        gzip->phase = IN_TRAILER;
        *is_open = true;
    }
    return DK_OK;
}

/* Zeros may follow the last member, as tapes leave them. */
static dk_status gzip_step(void *state, struct stream_step *step, bool *is_open, const char **fault)
{
    struct gzip *gzip = state;
    while (!*is_open && step->nin && *step->in == 0) {
        step->in++;
        step->nin--;
    }
    switch (gzip->phase) {
    case IN_CHUNK:
        copy_chunk(gzip, step);
        return DK_OK;
    case AFTER_CHUNK:
        return resume_after_chunk(gzip, step);
    case IN_TRAILER:
        return check_trailer(gzip, step, is_open, fault);
    default:
        return step->nin || *is_open ? inflate_member(gzip, step, is_open, fault) : DK_OK;
    }
}

const struct stream_codec csv_gzip = {"gzip", sizeof(struct gzip), begin_gzip, gzip_step, zlib_end};
