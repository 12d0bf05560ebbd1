/* Decompression: what every format is to the loop in decode.c. */
#ifndef IO_CSV_DECODE_H
#define IO_CSV_DECODE_H

#include "base/error.h"
#include "base/memory.h"

struct csv_input;
struct csv_decoder;
struct gzip_queue;

/* Compressed bytes and room for what they become; a step moves both on. */
struct csv_step {
    const char *in;
    size_t nin;
    char *out;
    size_t nout;
    bool is_last; /* no more bytes come behind `in` */
    /* For gzip: */
    struct gzip_queue *chunks; /* that other threads have inflated; NULL: none do */
    int64_t end_offset;        /* of `in` in the file */
    int64_t seek_to; /* set by a step that has skipped input: where in the file it continues */
};

static inline void csv_step_advance(struct csv_step *step, size_t nconsumed, size_t nwritten)
{
    step->in += nconsumed;
    step->nin -= nconsumed;
    step->out += nwritten;
    step->nout -= nwritten;
}

/* One format. A file may hold several of its members one behind the other. */
struct csv_codec {
    const char *name; /* for messages, and the one that pandas' option has */
    size_t nbytes;    /* of its state, which is zeros before begin() */
    /* Errors: DK_ENOMEM. */
    dk_status (*begin)(void *state, struct memory *memory);
    /* Decompresses some. `*is_open` says whether a member has begun and not ended.
     * Errors: DK_ENOMEM, DK_EPARSE (`*fault` has the library's words). */
    dk_status (*step)(void *state, struct csv_step *step, bool *is_open, const char **fault);
    void (*end)(void *state);
};

extern const struct csv_codec csv_gzip, csv_deflate, csv_stored, csv_bz2, csv_xz, csv_zstd, csv_lz4;

/* The libraries free without a size, which the ledger wants: it is kept in front of each block. */
void *csv_codec_alloc(void *memory, size_t nbytes);
void csv_codec_free(void *memory, void *block);

/* Opens the decoder that `compression` names, as pandas does ("gzip", "zip" ...), or for NULL and
 * "infer" the one that the file's first bytes ask for; `*out` is NULL for a plain file.
 * Errors: DK_EPARSE, DK_ENOTSUP (an archive that does not hold one file), DK_EIO, DK_ENOMEM. */
dk_status csv_decoder_open(struct csv_input *input, const char *compression, const char *first,
                           size_t nfirst, struct csv_decoder **out, dk_error *err) DK_NODISCARD;
void csv_decoder_free(struct csv_decoder *decoder);
bool csv_decoder_is_gzip(const struct csv_decoder *decoder);
dk_status csv_decoder_read(struct csv_decoder *decoder, struct csv_input *input, char *out,
                           size_t nbytes, size_t *ngot, dk_error *err) DK_NODISCARD;

/* Whether there is a compression of this name.   Errors: DK_EINVAL. */
dk_status csv_compression_check(const char *compression, dk_error *err) DK_NODISCARD;

#endif
