#include "io/parquet/rewrite.h"

#include "column/bits.h"
#include "io/parquet/convert.h"
#include "io/parquet/deltas.h"

/* What a page may become: texts that begin as those before them can claim any size. */
#define NBYTES_MAX ((size_t)1 << 30)

struct rewriting {
    struct memory *memory;
    const struct parquet_element *element;
    int64_t nvalues;
    struct cursor in;
    struct parquet_buffer *to;
    size_t nbytes; /* of `to` */
};

/* ---- numbers ---- */

static dk_status rewrite_deltas(struct rewriting *self)
{
    int64_t count = 0;
    if (self->element->physical != PARQUET_INT32 && self->element->physical != PARQUET_INT64)
        return DK_EPARSE;
    DK_TRY(parquet_deltas_take(&self->in, self->memory, self->nvalues, self->to, &count));
    self->nbytes = (size_t)count * sizeof(int64_t);
    if (self->element->physical == PARQUET_INT64)
        return DK_OK;
    for (int64_t i = 0; i < count; i++) /* in place: each goes before where it was */
        memmove(self->to->data + i * 4, self->to->data + i * 8, sizeof(int32_t));
    self->nbytes /= 2;
    return DK_OK;
}

/* The first bytes of all values, then the second ones and so on. */
static dk_status rewrite_split(struct rewriting *self)
{
    size_t width = parquet_width(self->element), nbytes = cursor_left(&self->in);
    size_t count = nbytes / width;
    if (self->element->physical == PARQUET_BOOL || self->element->physical == PARQUET_BYTES ||
        nbytes % width)
        return DK_EPARSE;
    DK_TRY(parquet_buffer_reserve(self->to, self->memory, nbytes));
    for (size_t byte = 0; byte < width; byte++) {
        const char *from = self->in.at + byte * count;
        char *to = self->to->data + byte;
        for (size_t i = 0; i < count; i++)
            to[i * width] = from[i];
    }
    self->nbytes = nbytes;
    return DK_OK;
}

/* Bools in runs, behind their length. How many there are nobody says but the page, which counts
 * missing ones, too. */
static dk_status rewrite_bools(struct rewriting *self)
{
    struct parquet_runs runs;
    uint32_t nbytes = cursor_u32(&self->in);
    const char *bytes = cursor_skip(&self->in, nbytes);
    if (!bytes || self->element->physical != PARQUET_BOOL)
        return DK_EPARSE;
    self->nbytes = (size_t)(self->nvalues + 7) / 8;
    DK_TRY(parquet_buffer_reserve(self->to, self->memory, self->nbytes));
    memset(self->to->data, 0, self->nbytes);
    parquet_runs_open(&runs, bytes, nbytes, 1);
    (void)parquet_runs_take_bits(&runs, (uint8_t *)self->to->data, self->nvalues);
    return DK_OK;
}

/* ---- texts ---- */

static dk_status put_text(struct rewriting *self, const char *before, size_t nbefore,
                          const char *bytes, size_t nbytes)
{
    uint32_t length = (uint32_t)(nbefore + nbytes);
    size_t needed = self->nbytes + sizeof(length) + nbefore + nbytes;
    if (needed > self->to->capacity || needed > NBYTES_MAX)
        return DK_EPARSE;
    char *at = self->to->data + self->nbytes;
    memcpy(at, &length, sizeof(length));
    if (nbefore)
        memmove(at + sizeof(length), before, nbefore);
    if (nbytes)
        memcpy(at + sizeof(length) + nbefore, bytes, nbytes);
    self->nbytes = needed;
    return DK_OK;
}

/* All lengths, then all texts. */
static dk_status rewrite_lengths(struct rewriting *self, const int64_t *lengths, int64_t count)
{
    DK_TRY(parquet_buffer_reserve(self->to, self->memory,
                                  cursor_left(&self->in) + (size_t)count * sizeof(uint32_t)));
    for (int64_t i = 0; i < count; i++) {
        const char *bytes = lengths[i] < 0 ? NULL : cursor_skip(&self->in, (uint64_t)lengths[i]);
        if (!bytes)
            return DK_EPARSE;
        DK_TRY(put_text(self, NULL, 0, bytes, (size_t)lengths[i]));
    }
    return DK_OK;
}

static dk_status rewrite_delta_lengths(struct rewriting *self)
{
    struct parquet_buffer lengths = {0};
    int64_t count = 0;
    dk_status status =
        parquet_deltas_take(&self->in, self->memory, self->nvalues, &lengths, &count);
    if (status == DK_OK)
        status = rewrite_lengths(self, (const int64_t *)(const void *)lengths.data, count);
    parquet_buffer_free(&lengths, self->memory);
    return status;
}

/* How many bytes the texts take that begin as those before them; 0: the lengths make no sense. */
static size_t count_prefixed(const int64_t *same, const int64_t *rest, int64_t count)
{
    size_t nbytes = 1;
    int64_t before = 0;
    for (int64_t i = 0; i < count; i++) {
        if (same[i] < 0 || rest[i] < 0 || same[i] > before || rest[i] > (int64_t)NBYTES_MAX)
            return 0;
        before = same[i] + rest[i];
        nbytes += sizeof(uint32_t) + (size_t)before;
        if (nbytes > NBYTES_MAX)
            return 0;
    }
    return nbytes;
}

static dk_status put_prefixed(struct rewriting *self, const int64_t *same, const int64_t *rest,
                              int64_t count)
{
    size_t before = 0; /* where the last text is */
    size_t nbytes = count_prefixed(same, rest, count);
    bool is_fixed = self->element->physical == PARQUET_FIXED;
    if (!nbytes)
        return DK_EPARSE;
    DK_TRY(parquet_buffer_reserve(self->to, self->memory, nbytes));
    for (int64_t i = 0; i < count; i++) {
        const char *bytes = cursor_skip(&self->in, (uint64_t)rest[i]);
        if (!bytes || (is_fixed && same[i] + rest[i] != self->element->length))
            return DK_EPARSE;
        size_t at = self->nbytes;
        DK_TRY(put_text(self, self->to->data + before, (size_t)same[i], bytes, (size_t)rest[i]));
        before = at + sizeof(uint32_t);
    }
    return DK_OK;
}

/* Values of a fixed width have no lengths. */
static void drop_lengths(struct rewriting *self)
{
    size_t length = (size_t)self->element->length, count = self->nbytes / (length + 4);
    for (size_t i = 0; i < count; i++)
        memmove(self->to->data + i * length, self->to->data + i * (length + 4) + 4, length);
    self->nbytes = count * length;
}

static dk_status rewrite_delta_texts(struct rewriting *self)
{
    struct parquet_buffer same = {0}, rest = {0};
    int64_t nsame = 0, nrest = 0;
    dk_status status = parquet_deltas_take(&self->in, self->memory, self->nvalues, &same, &nsame);
    if (status == DK_OK)
        status = parquet_deltas_take(&self->in, self->memory, self->nvalues, &rest, &nrest);
    if (status == DK_OK && nsame != nrest)
        status = DK_EPARSE;
    if (status == DK_OK)
        status = put_prefixed(self, (const int64_t *)(const void *)same.data,
                              (const int64_t *)(const void *)rest.data, nsame);
    if (status == DK_OK && self->element->physical == PARQUET_FIXED)
        drop_lengths(self);
    parquet_buffer_free(&same, self->memory);
    parquet_buffer_free(&rest, self->memory);
    return status;
}

/* ---- UUIDs ---- */

static size_t put_hex(char *to, const char *bytes, size_t nbytes)
{
    static const char digits[] = "0123456789abcdef";
    for (size_t i = 0; i < nbytes; i++) {
        to[2 * i] = digits[(uint8_t)bytes[i] >> 4];
        to[2 * i + 1] = digits[bytes[i] & 15];
    }
    return 2 * nbytes;
}

static dk_status rewrite_uuids(struct rewriting *self)
{
    static const uint8_t parts[] = {4, 2, 2, 2, 6};
    size_t count = cursor_left(&self->in) / 16;
    DK_TRY(parquet_buffer_reserve(self->to, self->memory, count * 40));
    for (size_t i = 0; i < count; i++) {
        char text[40];
        size_t length = 0;
        for (size_t j = 0; j < sizeof(parts); j++) {
            if (j)
                text[length++] = '-';
            length += put_hex(text + length, cursor_skip(&self->in, parts[j]), parts[j]);
        }
        DK_TRY(put_text(self, NULL, 0, text, length));
    }
    return DK_OK;
}

/* ---- all ---- */

static dk_status rewrite(struct rewriting *self, int32_t encoding)
{
    switch (encoding) {
    case ENCODING_PLAIN:
        return rewrite_uuids(self);
    case ENCODING_RUNS:
        return rewrite_bools(self);
    case ENCODING_DELTA:
        return rewrite_deltas(self);
    case ENCODING_DELTA_LENGTHS:
        return self->element->physical == PARQUET_BYTES ? rewrite_delta_lengths(self) : DK_EPARSE;
    case ENCODING_DELTA_TEXTS:
        return self->element->physical >= PARQUET_BYTES ? rewrite_delta_texts(self) : DK_EPARSE;
    case ENCODING_SPLIT:
        return rewrite_split(self);
    default:
        return DK_ENOTSUP;
    }
}

static dk_status finish(dk_status status, int32_t encoding, dk_error *err)
{
    if (status == DK_OK)
        return DK_OK;
    if (status == DK_ENOMEM)
        return error_nomem(err);
    if (status == DK_ENOTSUP)
        return error_set(err, status, "encoding %d is not supported", encoding);
    return error_set(err, status, "a page has invalid values");
}

dk_status parquet_rewrite(struct memory *memory, const struct parquet_element *element,
                          int32_t encoding, int64_t nvalues, struct parquet_bytes *bytes,
                          struct parquet_buffer *to, dk_error *err)
{
    struct rewriting self = {.memory = memory,
                             .element = element,
                             .nvalues = nvalues,
                             .in = {bytes->data, bytes->data + bytes->nbytes, false},
                             .to = to};
    DK_TRY(finish(rewrite(&self, encoding), encoding, err));
    *bytes = (struct parquet_bytes){to->data, self.nbytes};
    return DK_OK;
}
