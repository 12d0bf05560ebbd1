/* Reading a compressed file. */
#ifndef IO_CSV_DECODE_H
#define IO_CSV_DECODE_H

#include "compression/stream.h"

struct csv_input;
struct csv_decoder;
struct gzip_queue;

/* The `context` of the steps of csv_gzip. */
struct gzip_position {
    struct gzip_queue *chunks; /* that other threads have inflated; NULL: none do */
    int64_t end_offset;        /* of `in` in the file */
    int64_t seek_to; /* set by a step that has skipped input: where in the file it continues */
};

extern const struct stream_codec csv_gzip;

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
