/* Reading a file in chunks. */
#include "io/csv/input.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

#include "io/csv/dialect.h"
#include "io/csv/read_ahead.h"
#include "platform/files.h"
#include "platform/libc.h"

/* A file cut into blocks must still be the file that was cut. */
static dk_status check_unchanged(const struct csv_file *file, const struct stat *now, dk_error *err)
{
    if (file->nblocks <= 1)
        return DK_OK;
    if (now->st_size == file->nbytes && file_mtime_ns(now) == file->mtime_ns)
        return DK_OK;
    return error_set(err, DK_EIO,
                     "%s: the file changed after it was divided into blocks (%lld bytes then, %lld "
                     "now); read it again",
                     file->path, (long long)file->nbytes, (long long)now->st_size);
}

static dk_status open_file(struct csv_input *input, dk_error *err)
{
    const struct csv_file *file = input->file;
    const struct data_file known = csv_data_file(file);
    struct stat now;
    if (file->remote) {
        DK_TRY(data_file_open(&known, &input->raw, err));
        fs_input_stream(input->raw, file->nbytes);
        return DK_OK;
    }
    do {
        input->raw.fd = open(file->path, O_RDONLY | O_CLOEXEC);
    } while (input->raw.fd < 0 && errno == EINTR);
    if (input->raw.fd < 0)
        return error_errno(err, errno, file->path);
    if (fstat(input->raw.fd, &now) < 0)
        return error_errno(err, errno, file->path);
    if (S_ISDIR(now.st_mode))
        return error_errno(err, EISDIR, file->path);
    if (csv_pin_is_replaced(&file->pin, input->source->whole != NULL, file->path, &now))
        return error_set(err, DK_EIO,
                         "%s: the file was replaced during the computation: compute it again",
                         file->path);
    return check_unchanged(file, &now, err);
}

static size_t read_memory(const struct csv_input *input, char *out, size_t nbytes)
{
    int64_t left = input->file->nbytes - input->at;
    size_t n = left <= 0 ? 0 : (uint64_t)left < nbytes ? (size_t)left : nbytes;
    if (n)
        memcpy(out, input->file->bytes + input->at, n);
    return n;
}

dk_status csv_input_raw(struct csv_input *input, char *out, size_t nbytes, size_t *ngot,
                        dk_error *err)
{
    size_t done = 0;
    if (input->file->bytes)
        done = read_memory(input, out, nbytes);
    else
        DK_TRY(fs_input_read(input->raw, input->at, out, nbytes, &done, input->file->path, err));
    input->at += (int64_t)done;
    input->nread += (int64_t)done;
    *ngot = done;
    return DK_OK;
}

dk_status csv_input_bytes(struct csv_input *input, char *out, size_t nbytes, size_t *ngot,
                          dk_error *err)
{
    size_t nfirst = input->nfirst < nbytes ? input->nfirst : nbytes;
    if (!input->decoder)
        return csv_input_raw(input, out, nbytes, ngot, err);
    if (nfirst) {
        memcpy(out, input->first, nfirst);
        input->nfirst -= (uint32_t)nfirst;
        memmove(input->first, input->first + nfirst, input->nfirst);
    }
    DK_TRY(input->ahead
               ? csv_ahead_read(input->ahead, out + nfirst, nbytes - nfirst, ngot, err)
               : csv_decoder_read(input->decoder, input, out + nfirst, nbytes - nfirst, ngot, err));
    *ngot += nfirst;
    return DK_OK;
}

/* ---- opening ---- */

/* The bytes that the file begins with; the next read is not moved by it. */
static dk_status look_at_start(struct csv_input *input, char *first, size_t nbytes, size_t *ngot,
                               dk_error *err)
{
    int64_t at = input->at;
    input->at = 0;
    DK_TRY(csv_input_raw(input, first, nbytes, ngot, err));
    input->at = at;
    input->nread = 0;
    return DK_OK;
}

/* Decompressed bytes that are looked at are kept, as they cannot be read again. */
static dk_status choose_stages(struct csv_input *input, const char *compression, dk_error *err)
{
    char first[FOREIGN_NBYTES];
    size_t nfirst;
    DK_TRY(look_at_start(input, first, sizeof(first), &nfirst, err));
    DK_TRY(csv_decoder_open(input, compression, first, nfirst, &input->decoder, err));
    if (input->decoder) {
        DK_TRY(csv_decoder_read(input->decoder, input, first, sizeof(first), &nfirst, err));
        input->nfirst = (uint32_t)nfirst;
    }
    memcpy(input->first, first, nfirst);
    input->nsniffed = (uint32_t)nfirst;
    DK_TRY(csv_input_expect(input, EXPECT_TEXT, err));
    size_t ntelling = nfirst < CSV_FIRST_NBYTES ? nfirst : CSV_FIRST_NBYTES;
    DK_TRY(csv_charset_settle(&input->charset, input->file->path, first, ntelling, err));
    if (!input->charset.converter)
        return DK_OK;
    return csv_transcoder_new(input->memory, &input->charset, &input->transcoder, err);
}

dk_status csv_input_open(struct csv_input *input, struct memory *memory,
                         const struct csv_source *source, const struct csv_file *file,
                         int64_t offset, dk_error *err)
{
    dk_status status = DK_OK;
    *input = (struct csv_input){.memory = memory,
                                .source = source,
                                .file = file,
                                .raw = FS_INPUT_CLOSED,
                                .at = offset,
                                .charset = source->charset};
    if (!file->bytes)
        status = open_file(input, err);
    if (status == DK_OK)
        status = choose_stages(input, source->options.compression, err);
    if (status == DK_OK && !csv_dialect_is_plain(&source->options))
        status = csv_dialect_new(memory, &source->options, &input->dialect, err);
    if (status != DK_OK)
        csv_input_close(input);
    return status;
}

void csv_input_close(struct csv_input *input)
{
    fs_input_close(&input->raw);
    csv_ahead_free(input->ahead);
    csv_decoder_free(input->decoder);
    csv_transcoder_free(input->transcoder);
    csv_dialect_free(input->dialect);
    input->ahead = NULL;
    input->decoder = NULL;
    input->transcoder = NULL;
    input->dialect = NULL;
}

/* ---- reading ---- */

dk_status csv_input_text(struct csv_input *input, char *out, size_t nbytes, size_t *ngot,
                         dk_error *err)
{
    if (input->transcoder)
        return csv_transcoder_read(input->transcoder, input, out, nbytes, ngot, err);
    return csv_input_bytes(input, out, nbytes, ngot, err);
}

dk_status csv_input_read(struct csv_input *input, char *out, size_t nbytes, size_t *ngot,
                         dk_error *err)
{
    if (input->dialect)
        return csv_dialect_read(input->dialect, input, out, nbytes, ngot, err);
    return csv_input_text(input, out, nbytes, ngot, err);
}
