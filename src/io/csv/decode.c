/* Decompressing a file: which format it has, and the loop that reads it. */
#include "io/csv/decode.h"

#include <string.h>

#include "io/csv/input.h"
#include "io/csv/zip.h"
#include "io/remote/download.h"
#include "io/remote/remote_file.h"

#define RAW_NBYTES (64u * 1024)

struct csv_decoder {
    struct memory *memory;
    const struct csv_codec *codec;
    void *state;
    char *raw;
    size_t raw_at;
    size_t raw_filled;
    int64_t left; /* compressed bytes that were not read yet; the file may end before */
    bool is_open; /* inside a member: the file may not end here */
    bool is_zip;
    struct csv_zip_check check;
};

#define HEAD_NBYTES 16

void *csv_codec_alloc(void *memory, size_t nbytes)
{
    if (nbytes > SIZE_MAX - HEAD_NBYTES)
        return NULL;
    char *block = memory_alloc(memory, nbytes + HEAD_NBYTES);
    if (!block)
        return NULL;
    memcpy(block, &nbytes, sizeof nbytes);
    return block + HEAD_NBYTES;
}

void csv_codec_free(void *memory, void *block)
{
    if (!block)
        return;
    char *start = (char *)block - HEAD_NBYTES;
    size_t nbytes;
    memcpy(&nbytes, start, sizeof nbytes);
    memory_free(memory, start, nbytes + HEAD_NBYTES);
}

/* ---- which format ---- */

static bool starts_with(const char *bytes, size_t nbytes, const char *magic, size_t n)
{
    return nbytes >= n && memcmp(bytes, magic, n) == 0;
}

/* How long the frame is that zstd and lz4 pass over, with which parallel compressors tell what
 * follows; 0: it is another. */
static size_t skippable_nbytes(const char *bytes, size_t nbytes)
{
    uint32_t content;
    if (nbytes < 8 || (bytes[0] & 0xf0) != 0x50 || memcmp(bytes + 1, "\x2a\x4d\x18", 3) != 0)
        return 0;
    memcpy(&content, bytes + 4, sizeof content);
    return 8 + (size_t)content;
}

static const struct csv_codec *codec_by_bytes(const char *first, size_t nbytes)
{
    size_t skipped = skippable_nbytes(first, nbytes);
    const char *at = first;
    while (skipped && skipped < nbytes) {
        at += skipped;
        nbytes -= skipped;
        skipped = skippable_nbytes(at, nbytes);
    }
    if (starts_with(at, nbytes, "\x04\x22\x4d\x18", 4))
        return &csv_lz4;
    if (at != first || skipped || starts_with(at, nbytes, "\x28\xb5\x2f\xfd", 4))
        return &csv_zstd;
    if (starts_with(first, nbytes, "\x1f\x8b", 2))
        return &csv_gzip;
    /* The number that a block of bzip2 begins with is pi's, that of its end pi's root. */
    if (starts_with(first, nbytes, "BZh", 3) && nbytes >= 10 &&
        (memcmp(first + 4, "1AY&SY", 6) == 0 || memcmp(first + 4, "\x17rE8P\x90", 6) == 0))
        return &csv_bz2;
    if (starts_with(first, nbytes,
                    "\xfd"
                    "7zXZ\0",
                    6))
        return &csv_xz;
    return NULL;
}

static bool is_zip(const char *first, size_t nbytes)
{
    return starts_with(first, nbytes, "PK\x03\x04", 4) ||
           starts_with(first, nbytes, "PK\x05\x06", 4);
}

static const struct csv_codec *const BY_NAME[] = {&csv_gzip, &csv_bz2, &csv_xz, &csv_zstd,
                                                  &csv_lz4};

static bool is_called(const char *compression, const char *name)
{
    return compression && strcmp(compression, name) == 0;
}

static const struct csv_codec *codec_by_name(const char *compression)
{
    for (size_t i = 0; i < sizeof(BY_NAME) / sizeof(*BY_NAME); i++)
        if (is_called(compression, BY_NAME[i]->name))
            return BY_NAME[i];
    return NULL;
}

dk_status csv_compression_check(const char *compression, dk_error *err)
{
    if (!compression || is_called(compression, "infer") || is_called(compression, "none") ||
        is_called(compression, "zip") || codec_by_name(compression))
        return DK_OK;
    if (is_called(compression, "tar"))
        return error_set(err, DK_EINVAL,
                         "compression='tar': a tar archive is not read; " FOREIGN_TAR_ADVICE);
    return error_set(
        err, DK_EINVAL,
        "compression='%s': expected 'infer', 'none', 'gzip', 'bz2', 'xz', 'zip', 'zstd' or "
        "'lz4'",
        compression);
}

/* ---- opening ---- */

static dk_status decoder_new(struct csv_input *input, const struct csv_codec *codec,
                             struct csv_decoder **out, dk_error *err)
{
    struct memory *memory = input->memory;
    struct csv_decoder *decoder = memory_calloc(memory, sizeof *decoder);
    if (!decoder)
        return error_nomem(err);
    decoder->memory = memory;
    decoder->codec = codec;
    decoder->left = INT64_MAX;
    decoder->raw = memory_alloc(memory, RAW_NBYTES);
    void *state = memory_calloc(memory, codec->nbytes);
    if (state && codec->begin(state, memory) == DK_OK)
        decoder->state = state;
    else
        memory_free(memory, state, codec->nbytes);
    if (!decoder->raw || !decoder->state) {
        csv_decoder_free(decoder);
        return error_nomem(err);
    }
    *out = decoder;
    return DK_OK;
}

static dk_status open_zip(struct csv_input *input, struct csv_decoder **out, dk_error *err)
{
    struct csv_zip_entry entry;
    DK_TRY(csv_zip_find(input, &entry, err));
    DK_TRY(decoder_new(input, entry.codec, out, err));
    input->at = entry.offset;
    (*out)->left = entry.nbytes;
    (*out)->is_zip = true;
    (*out)->check = entry.check;
    return DK_OK;
}

dk_status csv_decoder_open(struct csv_input *input, const char *compression, const char *first,
                           size_t nfirst, struct csv_decoder **out, dk_error *err)
{
    bool infers = !compression || is_called(compression, "infer");
    const struct remote_object *remote = input->file->remote;
    /* The compression that the user names may be a Content-Encoding, which the download has undone.
     */
    infers = infers || (remote && download_is_version(remote->version) &&
                        (is_called(compression, "gzip") || is_called(compression, "zstd")));
    *out = NULL;
    if (is_called(compression, "none"))
        return DK_OK;
    if (infers ? is_zip(first, nfirst) : is_called(compression, "zip"))
        return open_zip(input, out, err);
    const struct csv_codec *codec =
        infers ? codec_by_bytes(first, nfirst) : codec_by_name(compression);
    return codec ? decoder_new(input, codec, out, err) : DK_OK;
}

void csv_decoder_free(struct csv_decoder *decoder)
{
    if (!decoder)
        return;
    if (decoder->state) {
        decoder->codec->end(decoder->state);
        memory_free(decoder->memory, decoder->state, decoder->codec->nbytes);
    }
    if (decoder->raw)
        memory_free(decoder->memory, decoder->raw, RAW_NBYTES);
    memory_free(decoder->memory, decoder, sizeof *decoder);
}

bool csv_decoder_is_gzip(const struct csv_decoder *decoder)
{
    return decoder->codec == &csv_gzip;
}

/* ---- reading ---- */

static dk_status refill(struct csv_decoder *decoder, struct csv_input *input, dk_error *err)
{
    size_t wanted = decoder->left < RAW_NBYTES ? (size_t)decoder->left : RAW_NBYTES;
    decoder->raw_at = 0;
    DK_TRY(csv_input_raw(input, decoder->raw, wanted, &decoder->raw_filled, err));
    decoder->left = decoder->raw_filled < wanted ? 0 : decoder->left - (int64_t)wanted;
    return DK_OK;
}

static void seek_input(struct csv_decoder *decoder, struct csv_input *input, int64_t offset)
{
    input->nread += offset - input->at;
    input->at = offset;
    decoder->raw_at = decoder->raw_filled = 0;
    decoder->left = INT64_MAX;
}

static dk_status fail_step(const struct csv_decoder *decoder, const struct csv_input *input,
                           dk_status status, const char *fault, dk_error *err)
{
    if (status == DK_ENOMEM)
        return error_nomem(err);
    return error_set(err, status, "%s: damaged %s data (%s)", input->file->path,
                     decoder->codec->name, fault);
}

/* Decompresses what is at hand; `*is_over` is set when nothing can follow. */
/* NOLINTNEXTLINE(readability-non-const-parameter): the libraries write to `out`. */
static dk_status step(struct csv_decoder *decoder, struct csv_input *input, char *out,
                      size_t nbytes, size_t *ngot, bool *is_over, dk_error *err)
{
    const char *fault = "bad data";
    if (decoder->raw_at == decoder->raw_filled)
        DK_TRY(refill(decoder, input, err));
    struct csv_step step = {.in = decoder->raw + decoder->raw_at,
                            .nin = decoder->raw_filled - decoder->raw_at,
                            .out = out,
                            .nout = nbytes,
                            .is_last = decoder->raw_filled == 0 || decoder->left == 0,
                            .chunks = input->chunks,
                            .end_offset = input->at};
    size_t nin = step.nin;
    *ngot = 0;
    *is_over = nin == 0 && !decoder->is_open;
    if (*is_over)
        return DK_OK;
    dk_status status = decoder->codec->step(decoder->state, &step, &decoder->is_open, &fault);
    if (status != DK_OK)
        return fail_step(decoder, input, status, fault, err);
    *ngot = nbytes - step.nout;
    decoder->raw_at = decoder->raw_filled - step.nin;
    if (step.seek_to)
        seek_input(decoder, input, step.seek_to);
    /* The library may still hold output when the file has been read. */
    if (nin == 0 && *ngot == 0 && decoder->is_open)
        return error_set(err, DK_EPARSE, "%s: the %s data is cut off (truncated file)",
                         input->file->path, decoder->codec->name);
    return DK_OK;
}

dk_status csv_decoder_read(struct csv_decoder *decoder, struct csv_input *input, char *out,
                           size_t nbytes, size_t *ngot, dk_error *err)
{
    size_t done = 0;
    bool is_over = false;
    while (done < nbytes && !is_over) {
        size_t n;
        DK_TRY(step(decoder, input, out + done, nbytes - done, &n, &is_over, err));
        if (decoder->is_zip)
            csv_zip_sum(&decoder->check, out + done, n);
        done += n;
    }
    if (is_over && decoder->is_zip)
        DK_TRY(csv_zip_check(&decoder->check, input->file->path, err));
    *ngot = done;
    return DK_OK;
}
