/* lz4's frame format by liblz4. Its state is not on the ledger: the library takes no allocator
 * here. */
#include <lz4frame.h>
#include <string.h>

#include "compression/stream.h"

static dk_status begin(void *state, struct memory *memory)
{
    LZ4F_dctx **lz4 = state;
    (void)memory;
    return LZ4F_isError(LZ4F_createDecompressionContext(lz4, LZ4F_VERSION)) ? DK_ENOMEM : DK_OK;
}

static dk_status step(void *state, struct stream_step *step, bool *is_open, const char **fault)
{
    LZ4F_dctx **lz4 = state;
    size_t nin = step->nin;
    size_t nout = step->nout;
    size_t left = LZ4F_decompress(*lz4, step->out, &nout, step->in, &nin, NULL);
    if (LZ4F_isError(left)) {
        *fault = LZ4F_getErrorName(left);
        return strstr(*fault, "allocation") ? DK_ENOMEM : DK_EPARSE;
    }
    stream_step_advance(step, nin, nout);
    *is_open = left != 0;
    return DK_OK;
}

static void end(void *state)
{
    LZ4F_dctx **lz4 = state;
    (void)LZ4F_freeDecompressionContext(*lz4);
}

const struct stream_codec stream_lz4 = {"lz4", sizeof(LZ4F_dctx *), begin, step, end};
