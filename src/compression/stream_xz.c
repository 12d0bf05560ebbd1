/* xz by liblzma, which also reads the .lzma files of old. */
#include <lzma.h>

#include "compression/stream.h"

struct state {
    lzma_stream stream;
    lzma_allocator allocator;
};

static void *allocate(void *memory, size_t items, size_t nbytes)
{
    return compression_alloc(memory, items * nbytes);
}

static dk_status begin(void *opaque, struct memory *memory)
{
    struct state *state = opaque;
    state->allocator = (lzma_allocator){allocate, compression_free, memory};
    state->stream = (lzma_stream)LZMA_STREAM_INIT;
    state->stream.allocator = &state->allocator;
    lzma_ret code = lzma_auto_decoder(&state->stream, UINT64_MAX, LZMA_CONCATENATED);
    return code == LZMA_OK ? DK_OK : DK_ENOMEM;
}

static dk_status step(void *opaque, struct stream_step *step, bool *is_open, const char **fault)
{
    struct state *state = opaque;
    lzma_stream *stream = &state->stream;
    stream->next_in = (const uint8_t *)step->in;
    stream->avail_in = step->nin;
    stream->next_out = (uint8_t *)step->out;
    stream->avail_out = step->nout;
    lzma_ret code = lzma_code(stream, step->is_last ? LZMA_FINISH : LZMA_RUN);
    stream_step_advance(step, step->nin - stream->avail_in, step->nout - stream->avail_out);
    *is_open = code != LZMA_STREAM_END;
    if (code == LZMA_OK || code == LZMA_STREAM_END || code == LZMA_BUF_ERROR)
        return DK_OK;
    *fault = code == LZMA_FORMAT_ERROR    ? "not xz"
             : code == LZMA_OPTIONS_ERROR ? "unknown filters"
                                          : "a checksum is wrong";
    return code == LZMA_MEM_ERROR ? DK_ENOMEM : DK_EPARSE;
}

static void end(void *opaque)
{
    struct state *state = opaque;
    lzma_end(&state->stream);
}

const struct stream_codec stream_xz = {"xz", sizeof(struct state), begin, step, end};
