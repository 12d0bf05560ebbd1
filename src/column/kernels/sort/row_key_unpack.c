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
    const unsigned char *stop = memchr(reader->at, 0, (size_t)(reader->end - reader->at));
    size_t nbytes = stop ? (size_t)(stop - reader->at) : 0;
    if (nbytes && !memchr(reader->at, 1, nbytes)) { /* nothing is escaped */
        memcpy(to, reader->at, nbytes);
        to += nbytes;
        reader->at = stop;
    }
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
    if (type_base(type) != DK_TEXT) {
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

/* `only` is the one part that is wanted; -1: all are. The parts after it are checked in the first
 * row. */
static dk_status read_rows(const struct view *keys, struct vec *parts, int32_t nparts, int32_t only)
{
    unsigned char missing[ROW_KEY_MAX];
    memset(missing, KEY_MISSING, sizeof missing);
    for (int64_t row = 0; row < keys->nrows; row++) {
        const unsigned char *pool = keys->data;
        struct key_reader reader = {pool + keys->offsets[row], pool + keys->offsets[row + 1]};
        if (view_is_null(keys, row))
            reader = (struct key_reader){missing, missing + nparts};
        int32_t nread = only < 0 || !row ? nparts : only + 1;
        for (int32_t k = 0; k < nparts && k < nread; k++)
            DK_TRY(only < 0 || k == only ? read_part(&reader, &parts[k], row)
                                         : skip_part(&reader, parts[k].type));
        if (nread == nparts && reader.at != reader.end)
            return DK_EPARSE;
    }
    return DK_OK;
}

static dk_status freeze_part(struct vec *part, dk_type type, struct column **out)
{
    if (type != DK_CATEGORY)
        return vec_freeze(part, out);
    struct vec codes;
    struct view words = vec_view(part);
    vec_init(&codes, part->memory, DK_CATEGORY);
    dk_status status = cast_to_category(&words, &codes, NULL);
    if (status == DK_OK)
        status = vec_freeze(&codes, out);
    vec_deinit(&codes);
    return status;
}

static dk_status fill_parts(const struct view *keys, const dk_type *types, int32_t ntypes,
                            int32_t only, struct vec *parts, struct column **out)
{
    int32_t from = only < 0 ? 0 : only, to = only < 0 ? ntypes : only + 1;
    for (int32_t k = from; k < to; k++)
        DK_TRY(vec_reset(&parts[k], keys->nrows));
    DK_TRY(read_rows(keys, parts, ntypes, only));
    for (int32_t k = from; k < to; k++)
        DK_TRY(freeze_part(&parts[k], types[k], &out[k]));
    return DK_OK;
}

static dk_status unpack(struct memory *memory, const struct view *keys, const dk_type *types,
                        int32_t ntypes, int32_t only, struct column **out, dk_error *err)
{
    struct vec parts[ROW_KEY_MAX];
    for (int32_t k = 0; k < ntypes; k++) {
        vec_init(&parts[k], memory, types[k] == DK_CATEGORY ? DK_TEXT : types[k]);
        out[k] = NULL;
    }
    dk_status status = fill_parts(keys, types, ntypes, only, parts, out);
    for (int32_t k = 0; k < ntypes; k++) {
        vec_deinit(&parts[k]);
        if (status != DK_OK) {
            column_unref(out[k]);
            out[k] = NULL;
        }
    }
    if (status == DK_EPARSE)
        return error_set(err, status, "the values are not encoded keys of %d columns", (int)ntypes);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status row_key_unpack(struct memory *memory, const struct view *keys, const dk_type *types,
                         int32_t ntypes, struct column **out, dk_error *err)
{
    return unpack(memory, keys, types, ntypes, -1, out, err);
}

dk_status row_key_unpack_one(struct memory *memory, const struct view *keys, const dk_type *types,
                             int32_t ntypes, int32_t number, struct column **out, dk_error *err)
{
    struct column *parts[ROW_KEY_MAX] = {0};
    DK_TRY(unpack(memory, keys, types, ntypes, number, parts, err));
    *out = parts[number];
    return DK_OK;
}
