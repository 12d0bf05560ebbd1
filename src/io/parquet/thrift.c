#include "io/parquet/thrift.h"

/* Structs and lists inside each other; Parquet has 6. */
#define DEPTH_MAX 32

static void mark_damaged(struct cursor *in)
{
    in->overrun = true;
    in->at = in->end;
}

bool thrift_next(struct cursor *in, struct thrift_field *field)
{
    uint8_t byte = cursor_u8(in);
    field->type = (enum thrift_type)(byte & 15);
    if (field->type == THRIFT_STOP || in->overrun)
        return false;
    int64_t id = byte >> 4 ? field->id + (byte >> 4) : cursor_zigzag(in);
    if (id < 0 || id > INT16_MAX || field->type > THRIFT_STRUCT)
        mark_damaged(in);
    field->id = (int32_t)id;
    return !in->overrun;
}

int64_t thrift_int(struct cursor *in, const struct thrift_field *field)
{
    if (field->type == THRIFT_BYTE)
        return (int8_t)cursor_u8(in);
    if (field->type >= THRIFT_I16 && field->type <= THRIFT_I64)
        return cursor_zigzag(in);
    mark_damaged(in);
    return 0;
}

int32_t thrift_size(struct cursor *in, const struct thrift_field *field)
{
    int64_t value = thrift_int(in, field);
    if (value >= 0 && value <= INT32_MAX)
        return (int32_t)value;
    mark_damaged(in);
    return 0;
}

bool thrift_bool(struct cursor *in, const struct thrift_field *field)
{
    if (field->type != THRIFT_TRUE && field->type != THRIFT_FALSE)
        mark_damaged(in);
    return field->type == THRIFT_TRUE;
}

const char *thrift_binary(struct cursor *in, const struct thrift_field *field, size_t *nbytes)
{
    if (field->type != THRIFT_BINARY)
        mark_damaged(in);
    *nbytes = (size_t)cursor_varint(in);
    const char *bytes = cursor_skip(in, *nbytes);
    if (!bytes)
        *nbytes = 0;
    return bytes;
}

/* What a list begins with. */
static size_t take_list(struct cursor *in, enum thrift_type *type)
{
    uint8_t byte = cursor_u8(in);
    *type = (enum thrift_type)(byte & 15);
    uint64_t count = byte >> 4 == 15 ? cursor_varint(in) : byte >> 4;
    if (count > cursor_left(in))
        mark_damaged(in);
    return in->overrun ? 0 : (size_t)count;
}

size_t thrift_list(struct cursor *in, const struct thrift_field *field, enum thrift_type type,
                   size_t least)
{
    enum thrift_type found = type;
    size_t count = field->type == THRIFT_LIST ? take_list(in, &found) : 0;
    if (field->type == THRIFT_LIST &&
        (!count || (found == type && count <= cursor_left(in) / least)))
        return count;
    mark_damaged(in);
    return 0;
}

static void skip_value(struct cursor *in, enum thrift_type type, int depth);

static void skip_struct(struct cursor *in, int depth)
{
    struct thrift_field field = {0};
    while (thrift_next(in, &field))
        skip_value(in, field.type, depth);
}

/* Inside of lists a bool takes a byte. */
static void skip_element(struct cursor *in, enum thrift_type type, int depth)
{
    if (type == THRIFT_TRUE || type == THRIFT_FALSE)
        (void)cursor_u8(in);
    else
        skip_value(in, type, depth);
}

static void skip_list(struct cursor *in, int depth)
{
    enum thrift_type type;
    size_t count = take_list(in, &type);
    for (size_t i = 0; i < count && !in->overrun; i++)
        skip_element(in, type, depth);
}

static void skip_map(struct cursor *in, int depth)
{
    uint64_t count = cursor_varint(in);
    uint8_t types = count ? cursor_u8(in) : 0;
    for (uint64_t i = 0; i < count && !in->overrun; i++) {
        skip_element(in, (enum thrift_type)(types >> 4), depth);
        skip_element(in, (enum thrift_type)(types & 15), depth);
    }
}

static void skip_value(struct cursor *in, enum thrift_type type, int depth)
{
    size_t nbytes;
    if (depth == DEPTH_MAX) {
        mark_damaged(in);
        return;
    }
    switch (type) {
    case THRIFT_TRUE:
    case THRIFT_FALSE:
        return;
    case THRIFT_BYTE:
        (void)cursor_u8(in);
        return;
    case THRIFT_I16:
    case THRIFT_I32:
    case THRIFT_I64:
        (void)cursor_varint(in);
        return;
    case THRIFT_DOUBLE:
        (void)cursor_u64(in);
        return;
    case THRIFT_BINARY:
        (void)thrift_binary(in, &(struct thrift_field){.type = type}, &nbytes);
        return;
    case THRIFT_LIST:
    case THRIFT_SET:
        skip_list(in, depth + 1);
        return;
    case THRIFT_MAP:
        skip_map(in, depth + 1);
        return;
    case THRIFT_STRUCT:
        skip_struct(in, depth + 1);
        return;
    case THRIFT_STOP:
        break;
    }
    mark_damaged(in);
}

bool thrift_struct(struct cursor *in, const struct thrift_field *field)
{
    if (field->type == THRIFT_STRUCT)
        return true;
    mark_damaged(in);
    return false;
}

void thrift_skip(struct cursor *in, const struct thrift_field *field)
{
    skip_value(in, field->type, 0);
}
