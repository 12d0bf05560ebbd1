/* zstd, on an allocator of ours. */
#define ZSTD_STATIC_LINKING_ONLY /* ZSTD_createDCtx_advanced */
#include <zstd.h>
#include <zstd_errors.h>

#include "compression/stream.h"

static dk_status begin(void *state, struct memory *memory)
{
    ZSTD_DCtx **zstd = state;
    *zstd = ZSTD_createDCtx_advanced((ZSTD_customMem){compression_alloc, compression_free, memory});
    return *zstd ? DK_OK : DK_ENOMEM;
}

static dk_status step(void *state, struct stream_step *step, bool *is_open, const char **fault)
{
    ZSTD_DCtx **zstd = state;
    ZSTD_inBuffer in = {step->in, step->nin, 0};
    ZSTD_outBuffer out = {step->out, step->nout, 0};
    size_t left = ZSTD_decompressStream(*zstd, &out, &in);
    if (ZSTD_isError(left)) {
        *fault = ZSTD_getErrorName(left);
        return ZSTD_getErrorCode(left) == ZSTD_error_memory_allocation ? DK_ENOMEM : DK_EPARSE;
    }
    stream_step_advance(step, in.pos, out.pos);
    *is_open = left != 0;
    return DK_OK;
}

static void end(void *state)
{
    ZSTD_DCtx **zstd = state;
    (void)ZSTD_freeDCtx(*zstd);
}

const struct stream_codec stream_zstd = {"zstd", sizeof(ZSTD_DCtx *), begin, step, end};
