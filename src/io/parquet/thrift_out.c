#include "io/parquet/thrift_out.h"

void thrift_add_int(struct thrift_out *out, int64_t value)
{
    writer_varint(out->bytes, (uint64_t)value << 1 ^ (uint64_t)(value >> 63));
}

static void put_field(struct thrift_out *out, int32_t field, enum thrift_type type)
{
    int32_t step = field - out->last[out->depth];
    out->last[out->depth] = field;
    bool is_short = step > 0 && step < 16;
    writer_u8(out->bytes, (uint8_t)((is_short ? (unsigned)step << 4 : 0u) | (unsigned)type));
    if (!is_short)
        thrift_add_int(out, field);
}

void thrift_copy(struct thrift_out *out, struct cursor *in, const struct thrift_field *field)
{
    const char *value = in->at;
    thrift_skip(in, field);
    put_field(out, field->id, field->type);
    if (in->at > value)
        writer_put(out->bytes, value, (size_t)(in->at - value));
}

void thrift_put_int(struct thrift_out *out, int32_t field, enum thrift_type type, int64_t value)
{
    put_field(out, field, type);
    if (type == THRIFT_BYTE)
        writer_u8(out->bytes, (uint8_t)value);
    else
        thrift_add_int(out, value);
}

void thrift_put_bool(struct thrift_out *out, int32_t field, bool value)
{
    put_field(out, field, value ? THRIFT_TRUE : THRIFT_FALSE);
}

void thrift_add_binary(struct thrift_out *out, const void *bytes, size_t nbytes)
{
    writer_varint(out->bytes, nbytes);
    if (nbytes)
        writer_put(out->bytes, bytes, nbytes);
}

void thrift_put_binary(struct thrift_out *out, int32_t field, const void *bytes, size_t nbytes)
{
    put_field(out, field, THRIFT_BINARY);
    thrift_add_binary(out, bytes, nbytes);
}

void thrift_put_text(struct thrift_out *out, int32_t field, const char *text)
{
    thrift_put_binary(out, field, text, strlen(text));
}

void thrift_add_text(struct thrift_out *out, const char *text)
{
    thrift_add_binary(out, text, strlen(text));
}

void thrift_begin(struct thrift_out *out, int32_t field)
{
    if (field)
        put_field(out, field, THRIFT_STRUCT);
    out->last[++out->depth] = 0;
}

void thrift_end(struct thrift_out *out)
{
    writer_u8(out->bytes, THRIFT_STOP);
    out->depth--;
}

void thrift_put_list(struct thrift_out *out, int32_t field, enum thrift_type type, size_t count)
{
    put_field(out, field, THRIFT_LIST);
    writer_u8(out->bytes, (uint8_t)((count < 15 ? count << 4 : 0xf0u) | (unsigned)type));
    if (count >= 15)
        writer_varint(out->bytes, count);
}
