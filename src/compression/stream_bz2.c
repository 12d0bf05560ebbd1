/* bzip2 by libbz2. */
#include <bzlib.h>
#include <limits.h>
#include <string.h>

#include "compression/stream.h"

struct state {
    struct memory *memory;
    bz_stream stream;
    bool is_ready; /* the library's state is there, and is given back between members */
};

static void *allocate(void *memory, int items, int nbytes)
{
    return compression_alloc(memory, (size_t)items * (size_t)nbytes);
}

static dk_status begin_member(struct state *state)
{
    state->stream =
        (bz_stream){.bzalloc = allocate, .bzfree = compression_free, .opaque = state->memory};
    state->is_ready = BZ2_bzDecompressInit(&state->stream, 0, 0) == BZ_OK;
    return state->is_ready ? DK_OK : DK_ENOMEM;
}

static void end_member(struct state *state)
{
    if (state->is_ready)
        (void)BZ2_bzDecompressEnd(&state->stream);
    state->is_ready = false;
}

static dk_status begin(void *opaque, struct memory *memory)
{
    struct state *state = opaque;
    state->memory = memory;
    return DK_OK;
}

static dk_status step(void *opaque, struct stream_step *step, bool *is_open, const char **fault)
{
    struct state *state = opaque;
    bz_stream *stream = &state->stream;
    unsigned nin = step->nin < INT_MAX ? (unsigned)step->nin : INT_MAX;
    unsigned nout = step->nout < INT_MAX ? (unsigned)step->nout : INT_MAX;
    if (!state->is_ready)
        DK_TRY(begin_member(state));
    stream->next_in = (char *)(uintptr_t)step->in;
    stream->avail_in = nin;
    stream->next_out = step->out;
    stream->avail_out = nout;
    int code = BZ2_bzDecompress(stream);
    stream_step_advance(step, nin - stream->avail_in, nout - stream->avail_out);
    *is_open = code != BZ_STREAM_END;
    if (code == BZ_STREAM_END)
        end_member(state);
    if (code == BZ_OK || code == BZ_STREAM_END)
        return DK_OK;
    *fault = code == BZ_DATA_ERROR_MAGIC ? "not bzip2" : "a checksum is wrong";
    return code == BZ_MEM_ERROR ? DK_ENOMEM : DK_EPARSE;
}

static void end(void *opaque)
{
    end_member(opaque);
}

const struct stream_codec stream_bz2 = {"bz2", sizeof(struct state), begin, step, end};
