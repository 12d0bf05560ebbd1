#include "base/error.h"
#include "column/fixed16.h"
#include "column/kernels/cast/cast.h"
#include "column/kernels/sort/row_key.h"
#include "column/kernels/sort/row_key_number.h"

static void store_whole(struct vec *out, int64_t row, int64_t value)
{
    size_t width = type_nbytes(out->type);
    if (width == sizeof(value)) {
        ((int64_t *)out->data)[row] = value;
        return;
    }
    value = out->type == DK_BOOL ? value != 0 : value;
    memcpy((char *)out->data + (size_t)row * width, &value, width); /* little end first */
}

static void store_float(struct vec *out, int64_t row, double value)
{
    if (out->type == DK_FLOAT64)
        ((double *)out->data)[row] = value;
    else
        ((float *)out->data)[row] = (float)value;
}

static dk_status read_word(struct key_reader *reader, struct vec *out)
{
    if (*reader->at++ != KEY_WORD)
        return DK_EPARSE;
    DK_TRY(vec_reserve_text(out, (size_t)(reader->end - reader->at)));
    unsigned char *start = (unsigned char *)out->data + out->pool_nbytes, *to = start;
    while (reader->at < reader->end && *reader->at) {
        unsigned char byte = *reader->at++;
        if (byte == 1) {
            if (reader->at == reader->end || *reader->at < 1 || *reader->at > 2)
                return DK_EPARSE;
            byte = (unsigned char)(*reader->at++ - 1);
        }
        *to++ = byte;
    }
    if (reader->at == reader->end)
        return DK_EPARSE;
    reader->at++;
    out->pool_nbytes += (size_t)(to - start);
    out->offsets[++out->nrows] = (int64_t)out->pool_nbytes;
    return DK_OK;
}

static dk_status read_fixed16(struct key_reader *reader, struct vec *out, int64_t row)
{
    char string[FIXED16_STRING_MAX];
    size_t nbytes = 0;
    if (*reader->at++ != KEY_WORD)
        return DK_EPARSE;
    while (reader->end - reader->at > 1 && *reader->at && nbytes < sizeof(string)) {
        unsigned char byte = *reader->at++;
        string[nbytes++] = (char)(byte == 1 ? *reader->at++ - 1 : byte);
    }
    bool is_read = reader->at < reader->end && !*reader->at++ &&
                   fixed16_from_string(out->type, (struct word){string, nbytes},
                                       (char *)out->data + (size_t)row * FIXED16_NBYTES);
    return is_read ? DK_OK : DK_EPARSE;
}

static dk_status skip_part(struct key_reader *reader, dk_type type)
{
    int64_t whole;
    double number;
    if (reader->at == reader->end)
        return DK_EPARSE;
    if (*reader->at == KEY_MISSING) {
        reader->at++;
        return DK_OK;
    }
    if (type != DK_CATEGORY && type_base(type) != DK_TEXT) {
        bool is_number =
            type_is_float(type) ? key_read_float(reader, &number) : key_read_whole(reader, &whole);
        return is_number ? DK_OK : DK_EPARSE;
    }
    const unsigned char *stop = memchr(reader->at, 0, (size_t)(reader->end - reader->at));
    if (*reader->at != KEY_WORD || !stop)
        return DK_EPARSE;
    reader->at = stop + 1;
    return DK_OK;
}

/* Reads one part into the next row of `out`. */
static dk_status read_part(struct key_reader *reader, struct vec *out, int64_t row)
{
    int64_t whole;
    double number;
    if (reader->at == reader->end)
        return DK_EPARSE;
    if (*reader->at == KEY_MISSING) {
        reader->at++;
        if (out->type == DK_TEXT)
            return vec_append_null(out);
        size_t width = type_nbytes(out->type);
        memset((char *)out->data + (size_t)row * width, 0, width);
        vec_set_null(out, row);
        return DK_OK;
    }
    if (out->type == DK_TEXT)
        return read_word(reader, out);
    if (type_is_fixed16(out->type))
        return read_fixed16(reader, out, row);
    if (type_is_float(out->type)) {
        if (!key_read_float(reader, &number))
            return DK_EPARSE;
        store_float(out, row, number);
    } else {
        if (!key_read_whole(reader, &whole))
            return DK_EPARSE;
        store_whole(out, row, whole);
    }
    return DK_OK;
}

/* The parts from `first` to before `end` are wanted, and `parts` has a vec for each of these. */
struct unpacking {
    const dk_type *types;
    int32_t ntypes;
    int32_t first;
    int32_t end;
    struct vec *parts;
};

/* Keys are read part by part, so many at a time, so that each loop has one type. */
#define CHUNK 256

struct chunk {
    const struct view *keys;
    int64_t start;
    int64_t nrows;
    const unsigned char *pool_end;
    struct key_reader readers[CHUNK]; /* that of a null has no bytes */
};

/* Any part of any key. `out` is NULL to skip it, here and below. */
static dk_status read_any(struct chunk *chunk, int64_t i, dk_type type, struct vec *out)
{
    static const unsigned char missing[] = {KEY_MISSING};
    struct key_reader of_null = {missing, missing + 1};
    struct key_reader *reader =
        view_is_null(chunk->keys, chunk->start + i) ? &of_null : &chunk->readers[i];
    return out ? read_part(reader, out, chunk->start + i) : skip_part(reader, type);
}

static dk_status read_integers(struct chunk *chunk, dk_type type, struct vec *out)
{
    bool is_wide = out && type_nbytes(type) == sizeof(int64_t);
    for (int64_t i = 0, start = chunk->start, nrows = chunk->nrows; i < nrows; i++) {
        struct key_reader *reader = &chunk->readers[i];
        int64_t value;
        if (chunk->pool_end - reader->at < 8 ||
            !(key_read_short(reader, &value) || key_read_long(reader, &value)))
            DK_TRY(read_any(chunk, i, type, out));
        else if (is_wide)
            ((int64_t *)out->data)[start + i] = value;
        else if (out)
            store_whole(out, start + i, value);
    }
    return DK_OK;
}

/* Copies a string without escapes to `to`, unless that is NULL, eight bytes at a time. Returns its
 * size; -1: it is something else, or too close to the end of the pool. */
static inline int64_t copy_plain(struct key_reader reader, const unsigned char *pool_end, char *to)
{
    if (reader.at == reader.end || *reader.at++ != KEY_WORD)
        return -1;
    for (int64_t i = 0; i < reader.end - reader.at && i + 8 <= pool_end - reader.at; i += 8) {
        uint64_t bytes;
        memcpy(&bytes, reader.at + i, sizeof(bytes));
        if (to)
            memcpy(to + i, &bytes, sizeof(bytes));
        if (key_low_bytes(bytes)) {
            int64_t nbytes = i + __builtin_ctzll(key_low_bytes(bytes)) / 8;
            return nbytes < reader.end - reader.at && !reader.at[nbytes] ? nbytes : -1;
        }
    }
    return -1;
}

static dk_status read_strings(struct chunk *chunk, struct vec *out)
{
    const int64_t *offsets = chunk->keys->offsets + chunk->start;
    if (out)
        DK_TRY(vec_reserve_text(out, (size_t)(offsets[chunk->nrows] - offsets[0]) + 8));
    for (int64_t i = 0; i < chunk->nrows; i++) {
        int64_t nbytes = copy_plain(chunk->readers[i], chunk->pool_end,
                                    out ? (char *)out->data + out->pool_nbytes : NULL);
        if (nbytes < 0) {
            DK_TRY(read_any(chunk, i, DK_TEXT, out));
            continue;
        }
        chunk->readers[i].at += nbytes + 2;
        if (out) {
            out->pool_nbytes += (size_t)nbytes;
            out->offsets[++out->nrows] = (int64_t)out->pool_nbytes;
        }
    }
    return DK_OK;
}

static dk_status read_column(struct chunk *chunk, dk_type type, struct vec *out)
{
    if (type == DK_TEXT || type == DK_CATEGORY)
        return read_strings(chunk, out);
    if (type_base(type) != DK_TEXT && !type_is_fixed16(type) && !type_is_float(type))
        return read_integers(chunk, type, out);
    for (int64_t i = 0; i < chunk->nrows; i++)
        DK_TRY(read_any(chunk, i, type, out));
    return DK_OK;
}

static dk_status read_chunk(struct chunk *chunk, struct unpacking how, int32_t nread)
{
    const struct view keys = *chunk->keys;
    const unsigned char *pool = keys.data;
    chunk->pool_end = pool + keys.offsets[keys.nrows];
    for (int64_t i = 0, row = chunk->start; i < chunk->nrows; i++, row++)
        chunk->readers[i] = (struct key_reader){pool + keys.offsets[row + view_is_null(&keys, row)],
                                                pool + keys.offsets[row + 1]};
    for (int32_t k = 0; k < nread; k++) {
        struct vec *out = k >= how.first && k < how.end ? &how.parts[k - how.first] : NULL;
        DK_TRY(read_column(chunk, out ? out->type : how.types[k], out));
    }
    for (int64_t i = 0; nread == how.ntypes && i < chunk->nrows; i++)
        if (chunk->readers[i].at != chunk->readers[i].end)
            return DK_EPARSE;
    return DK_OK;
}

/* The parts after the wanted ones are checked in the first row, which is a chunk of its own. */
static dk_status read_rows(const struct view *keys, struct unpacking how)
{
    struct chunk chunk = {.keys = keys, .nrows = 1};
    while (chunk.start < keys->nrows) {
        DK_TRY(read_chunk(&chunk, how, chunk.start ? how.end : how.ntypes));
        chunk.start += chunk.nrows;
        chunk.nrows = keys->nrows - chunk.start < CHUNK ? keys->nrows - chunk.start : CHUNK;
    }
    return DK_OK;
}

static dk_status freeze_part(struct vec *part, dk_type type, struct column **out)
{
    if (type != DK_CATEGORY)
        return vec_freeze(part, out);
    struct vec codes;
    struct view words = vec_view(part);
    /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): there is a part for each key read. */
    vec_init(&codes, part->memory, DK_CATEGORY);
    dk_status status = cast_to_category(&words, &codes, NULL);
    if (status == DK_OK)
        status = vec_freeze(&codes, out);
    vec_deinit(&codes);
    return status;
}

static dk_status fill_parts(const struct view *keys, struct unpacking how, struct column **out)
{
    for (int32_t k = 0; k < how.end - how.first; k++)
        DK_TRY(vec_reset(&how.parts[k], keys->nrows));
    DK_TRY(read_rows(keys, how));
    for (int32_t k = 0; k < how.end - how.first; k++)
        DK_TRY(freeze_part(&how.parts[k], how.types[how.first + k], &out[k]));
    return DK_OK;
}

static dk_status unpack(struct memory *memory, const struct view *keys, struct unpacking how,
                        struct column **out, dk_error *err)
{
    for (int32_t k = 0; k < how.end - how.first; k++) {
        dk_type type = how.types[how.first + k];
        vec_init(&how.parts[k], memory, type == DK_CATEGORY ? DK_TEXT : type);
    }
    dk_status status = fill_parts(keys, how, out);
    for (int32_t k = 0; k < how.end - how.first; k++) {
        vec_deinit(&how.parts[k]);
        if (status != DK_OK) {
            column_unref(out[k]);
            out[k] = NULL;
        }
    }
    if (status == DK_EPARSE)
        return error_set(err, status, "the values are not encoded keys of %d columns",
                         (int)how.ntypes);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status row_key_unpack(struct memory *memory, const struct view *keys, const dk_type *types,
                         int32_t ntypes, struct column **out, dk_error *err)
{
    size_t nbytes = (size_t)ntypes * sizeof(struct vec);
    struct vec *parts = memory_alloc(memory, nbytes);
    for (int32_t k = 0; k < ntypes; k++)
        out[k] = NULL;
    if (!parts)
        return error_nomem(err);
    dk_status status =
        unpack(memory, keys, (struct unpacking){types, ntypes, 0, ntypes, parts}, out, err);
    memory_free(memory, parts, nbytes);
    return status;
}

dk_status row_key_unpack_one(struct memory *memory, const struct view *keys, const dk_type *types,
                             int32_t ntypes, int32_t number, struct column **out, dk_error *err)
{
    struct vec part;
    *out = NULL;
    return unpack(memory, keys, (struct unpacking){types, ntypes, number, number + 1, &part}, out,
                  err);
}
