/* gzip and raw deflate by zlib, and what a zip archive stores as it is. */
#include <limits.h>
#include <string.h>
#include <zlib.h>

#include "io/csv/decode.h"
#include "io/csv/gzip_queue.h"

/* zlib's `windowBits`, and the fields of its `data_type`. */
#define RAW_FORMAT     (-MAX_WBITS)
#define GZIP_FORMAT    (MAX_WBITS + 16)
#define UNUSED_BITS    63
#define IN_LAST_BLOCK  64
#define BETWEEN_BLOCKS 128

static void *allocate(void *memory, unsigned items, unsigned nbytes)
{
    return csv_codec_alloc(memory, (size_t)items * nbytes);
}

static dk_status begin(z_stream *z, struct memory *memory, int bits)
{
    z->zalloc = allocate;
    z->zfree = csv_codec_free;
    z->opaque = memory;
    return inflateInit2(z, bits) == Z_OK ? DK_OK : DK_ENOMEM;
}

static dk_status begin_gzip(void *state, struct memory *memory)
{
    return begin(state, memory, GZIP_FORMAT);
}

static dk_status begin_deflate(void *state, struct memory *memory)
{
    return begin(state, memory, RAW_FORMAT);
}

static void end(void *state)
{
    (void)inflateEnd(state);
}

static dk_status inflate_step(void *state, struct csv_step *step, bool *is_open, const char **fault)
{
    z_stream *z = state;
    uInt nin = step->nin < INT_MAX ? (uInt)step->nin : INT_MAX;
    uInt nout = step->nout < INT_MAX ? (uInt)step->nout : INT_MAX;
    if (!*is_open)
        (void)inflateReset(z);
    *is_open = true;
    z->next_in = (Bytef *)(uintptr_t)step->in;
    z->avail_in = nin;
    z->next_out = (Bytef *)step->out;
    z->avail_out = nout;
    int code = inflate(z, step->chunks ? Z_BLOCK : Z_NO_FLUSH);
    csv_step_advance(step, nin - z->avail_in, nout - z->avail_out);
    if (code == Z_STREAM_END)
        *is_open = false;
    if (code == Z_OK || code == Z_STREAM_END || code == Z_BUF_ERROR)
        return DK_OK;
    *fault = z->msg ? z->msg : "bad data";
    return code == Z_MEM_ERROR ? DK_ENOMEM : DK_EPARSE;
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

/* ---- gzip ---- */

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

static void copy_chunk(struct gzip *gzip, struct csv_step *step)
{
    const struct gzip_chunk *chunk = gzip->chunk;
    size_t left = chunk->count - gzip->ndone, count = left < step->nout ? left : step->nout;
    char window[DEFLATE_WINDOW];
    resolve_symbols(gzip, gzip->ndone, count, step->out);
    add_to_check(gzip, step->out, count);
    csv_step_advance(step, 0, count);
    gzip->ndone += count;
    if (count < left)
        return;
    resolve_symbols(gzip, chunk->count - sizeof(window), sizeof(window), window);
    memcpy(window_of(gzip), window, sizeof(window));
    gzip->ndone = 0;
    if ((gzip->chunk = gzip_queue_find(step->chunks, chunk->end_bit)))
        return;
    gzip->phase = AFTER_CHUNK;
    gzip->end_bit = (int)(chunk->end_bit % 8);
    step->seek_to = chunk->end_bit / 8;
}

static dk_status resume_after_chunk(struct gzip *gzip, struct csv_step *step)
{
    if (!step->nin)
        return DK_OK;
    uint8_t byte = (uint8_t)*step->in++;
    step->nin--;
    gzip->phase = IN_RAW_BLOCKS;
    return inflate_resume(&gzip->z, window_of(gzip), byte, gzip->end_bit) ? DK_OK : DK_ENOMEM;
}

/* The faults have zlib's words. */
static dk_status check_trailer(struct gzip *gzip, struct csv_step *step, bool *is_open,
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

static dk_status inflate_member(struct gzip *gzip, struct csv_step *step, bool *is_open,
                                const char **fault)
{
    const char *out = step->out;
    DK_TRY(inflate_step(&gzip->z, step, is_open, fault));
    if (gzip->phase == IN_RAW_BLOCKS)
        add_to_check(gzip, out, (size_t)(step->out - out));
    if (*is_open && step->chunks) {
        int64_t offset = step->end_offset - (int64_t)step->nin;
        look_for_chunk(gzip, step->chunks, inflate_next_block(&gzip->z, offset));
    } else if (gzip->phase == IN_RAW_BLOCKS) {
        gzip->phase = IN_TRAILER;
        *is_open = true;
    }
    return DK_OK;
}

/* Zeros may follow the last member, as tapes leave them. */
static dk_status gzip_step(void *state, struct csv_step *step, bool *is_open, const char **fault)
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

/* ---- stored ---- */

static dk_status begin_stored(void *state, struct memory *memory)
{
    (void)state;
    (void)memory;
    return DK_OK;
}

static dk_status stored_step(void *state, struct csv_step *step, bool *is_open, const char **fault)
{
    size_t n = step->nin < step->nout ? step->nin : step->nout;
    (void)state;
    (void)fault;
    memcpy(step->out, step->in, n);
    csv_step_advance(step, n, n);
    *is_open = false;
    return DK_OK;
}

static void end_stored(void *state)
{
    (void)state;
}

const struct csv_codec csv_gzip = {"gzip", sizeof(struct gzip), begin_gzip, gzip_step, end};
const struct csv_codec csv_deflate = {"zip", sizeof(z_stream), begin_deflate, inflate_step, end};
const struct csv_codec csv_stored = {"zip", 1, begin_stored, stored_step, end_stored};
