#include "compression/stream_zlib.h"

#include <limits.h>

static void *allocate(void *memory, unsigned items, unsigned nbytes)
{
    return compression_alloc(memory, (size_t)items * nbytes);
}

z_stream zlib_on_ledger(struct memory *memory)
{
    return (z_stream){.zalloc = allocate, .zfree = compression_free, .opaque = memory};
}

dk_status zlib_begin(z_stream *z, struct memory *memory, int format)
{
    *z = zlib_on_ledger(memory);
    return inflateInit2(z, format) == Z_OK ? DK_OK : DK_ENOMEM;
}

dk_status zlib_inflate(z_stream *z, int flush, struct stream_step *step, bool *is_open,
                       const char **fault)
{
    uInt nin = step->nin < INT_MAX ? (uInt)step->nin : INT_MAX;
    uInt nout = step->nout < INT_MAX ? (uInt)step->nout : INT_MAX;
    if (!*is_open)
        (void)inflateReset(z);
    *is_open = true;
    z->next_in = (Bytef *)(uintptr_t)step->in;
    z->avail_in = nin;
    z->next_out = (Bytef *)step->out;
    z->avail_out = nout;
    int code = inflate(z, flush);
    stream_step_advance(step, nin - z->avail_in, nout - z->avail_out);
    if (code == Z_STREAM_END)
        *is_open = false;
    if (code == Z_OK || code == Z_STREAM_END || code == Z_BUF_ERROR)
        return DK_OK;
    *fault = z->msg ? z->msg : "bad data";
    return code == Z_MEM_ERROR ? DK_ENOMEM : DK_EPARSE;
}

void zlib_end(void *z)
{
    (void)inflateEnd(z);
}

static dk_status begin_framed(void *z, struct memory *memory)
{
    return zlib_begin(z, memory, ZLIB_OR_GZIP_FORMAT);
}

static dk_status begin_raw(void *z, struct memory *memory)
{
    return zlib_begin(z, memory, RAW_FORMAT);
}

static dk_status inflate_step(void *z, struct stream_step *step, bool *is_open, const char **fault)
{
    return zlib_inflate(z, Z_NO_FLUSH, step, is_open, fault);
}

const struct stream_codec stream_zlib = {"zlib", sizeof(z_stream), begin_framed, inflate_step,
                                         zlib_end};
const struct stream_codec stream_deflate = {"zip", sizeof(z_stream), begin_raw, inflate_step,
                                            zlib_end};
