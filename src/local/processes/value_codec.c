#include "local/processes/value_codec.h"

#include <unistd.h>

#include "base/error.h"
#include "column/table_codec.h"
#include "graph/context.h"
#include "graph/object_codec.h"
#include "graph/value_items.h"

struct parcel_header {
    uint64_t body_nbytes; /* what lies between this header and an inline segment */
    uint64_t segment_nbytes;
    uint32_t is_shared;
    uint16_t has_objects;
    uint16_t has_pickles;
};

/* ---- out ---- */

struct encoder {
    dk_context *context;
    struct outbox *outbox;
    struct pieces pieces;
    struct dk_parts parts; /* of objects */
    bool has_objects;
    bool has_pickles;
    dk_error *err;
};

static dk_status put_value(struct encoder *encoder, dk_value value);

/* A part that is worth a segment is written there from where it is. */
static dk_status put_part(struct encoder *encoder, dk_part part)
{
    size_t offset = 0;
    writer_u64(&encoder->outbox->writer, part.nbytes);
    if (part.nbytes < SEGMENT_INLINE_NBYTES) {
        writer_put(&encoder->outbox->writer, part.data, part.nbytes);
        return DK_OK;
    }
    if (pieces_add(&encoder->pieces, part.data, part.nbytes, &offset) != DK_OK)
        return error_nomem(encoder->err);
    writer_u64(&encoder->outbox->writer, offset);
    return DK_OK;
}

static dk_status put_object(struct encoder *encoder, dk_value object)
{
    const struct vector *parts = &encoder->parts.list;
    size_t first = parts->count;
    DK_TRY(object_pack_parts(encoder->context, object, &encoder->parts, encoder->err));
    encoder->has_objects = true;
    encoder->has_pickles |= object.as.block->type->is_pickle;
    writer_text(&encoder->outbox->writer, object.as.block->type->name);
    writer_u64(&encoder->outbox->writer, parts->count - first);
    for (size_t i = first; i < parts->count; i++)
        DK_TRY(put_part(encoder, ((const struct held_part *)parts->data)[i].part));
    return DK_OK;
}

static dk_status put_items(struct encoder *encoder, dk_value value)
{
    size_t n = 0;
    const dk_value *items = dk_value_items(value, &n);
    writer_u64(&encoder->outbox->writer, n);
    for (size_t i = 0; i < n; i++)
        DK_TRY(put_value(encoder, items[i]));
    return DK_OK;
}

static dk_status put_value(struct encoder *encoder, dk_value value)
{
    struct outbox *outbox = encoder->outbox;
    writer_u8(&outbox->writer, (uint8_t)value.kind);
    size_t n = 0;
    switch (value.kind) {
    case DK_KIND_NULL:
        return DK_OK;
    case DK_KIND_BOOL:
        writer_u8(&outbox->writer, value.as.boolean);
        return DK_OK;
    case DK_KIND_INT:
    case DK_KIND_FLOAT:
        writer_put(&outbox->writer, &value.as, sizeof(int64_t));
        return DK_OK;
    case DK_KIND_TEXT:
    case DK_KIND_BYTES: {
        const char *data = dk_value_data(value, &n);
        writer_u64(&outbox->writer, n);
        writer_put(&outbox->writer, data, n);
        return DK_OK;
    }
    case DK_KIND_LIST:
    case DK_KIND_MAP:
        return put_items(encoder, value);
    case DK_KIND_TABLE:
        if (table_put(&outbox->writer, &encoder->pieces, value.as.table) != DK_OK)
            return error_nomem(encoder->err);
        return DK_OK;
    case DK_KIND_OBJECT:
        return put_object(encoder, value);
    case DK_KIND_TASK:
        break;
    }
    return error_set(encoder->err, DK_ENOTSUP, "a value of kind '%s' cannot leave its process",
                     dk_kind_name(value.kind));
}

static dk_status share_pieces(struct outbox *outbox, const struct pieces *pieces, dk_error *err)
{
    int fd = -1;
    DK_TRY(outbox->prefers_disk ? pieces_put_on_disk(pieces, outbox->writer.bytes.memory, &fd, err)
                                : pieces_share(pieces, &fd, err));
    outbox_put_fd(outbox, fd, true);
    return DK_OK;
}

static dk_status put_segment(struct outbox *outbox, const struct pieces *pieces, bool is_shared,
                             dk_error *err)
{
    if (is_shared)
        return share_pieces(outbox, pieces, err);
    size_t at = outbox->writer.bytes.count;
    if (vector_reserve(&outbox->writer.bytes, at + pieces->nbytes) != DK_OK)
        return error_nomem(err);
    pieces_copy(pieces, (char *)outbox->writer.bytes.data + at);
    outbox->writer.bytes.count += pieces->nbytes;
    return DK_OK;
}

static dk_status put_parcel(struct encoder *encoder, dk_value value)
{
    struct outbox *outbox = encoder->outbox;
    struct parcel_header header = {0};
    size_t at = outbox->writer.bytes.count;
    writer_put(&outbox->writer, &header, sizeof(header));
    DK_TRY(put_value(encoder, value));
    if (outbox->writer.failed)
        return error_nomem(encoder->err);
    header.body_nbytes = outbox->writer.bytes.count - at - sizeof(header);
    header.segment_nbytes = encoder->pieces.nbytes;
    header.is_shared = encoder->pieces.nbytes >= SEGMENT_INLINE_NBYTES;
    header.has_objects = encoder->has_objects;
    header.has_pickles = encoder->has_pickles;
    memcpy((char *)outbox->writer.bytes.data + at, &header, sizeof(header));
    DK_TRY(put_segment(outbox, &encoder->pieces, header.is_shared, encoder->err));
    return outbox->writer.failed ? error_nomem(encoder->err) : DK_OK;
}

dk_status value_encode(dk_context *dk, struct outbox *outbox, dk_value value, dk_error *err)
{
    struct encoder encoder = {.context = dk, .outbox = outbox, .err = err};
    pieces_init(&encoder.pieces, dk->memory);
    object_parts_init(&encoder.parts, dk->memory);
    dk_status status = put_parcel(&encoder, value);
    object_parts_deinit(&encoder.parts);
    pieces_deinit(&encoder.pieces);
    return status;
}

/* ---- parcels ---- */

bool parcel_take(struct cursor *cursor, struct parcel *parcel)
{
    struct parcel_header header;
    *parcel = (struct parcel){.bytes = cursor->at, .fd = -1};
    cursor_take(cursor, &header, sizeof(header));
    const char *body = cursor_skip(cursor, header.body_nbytes);
    parcel->kind = body && header.body_nbytes ? (dk_kind)(unsigned char)*body : DK_KIND_NULL;
    if (!header.is_shared)
        cursor_skip(cursor, header.segment_nbytes);
    parcel->nbytes = (size_t)(cursor->at - parcel->bytes);
    parcel->segment_nbytes = header.segment_nbytes;
    parcel->has_objects = header.has_objects;
    parcel->has_pickles = header.has_pickles;
    return header.is_shared;
}

struct parcel parcel_since(const struct outbox *outbox, struct outbox_mark mark)
{
    const char *bytes = outbox->writer.bytes.data;
    struct cursor cursor = {bytes + mark.nbytes, bytes + outbox->writer.bytes.count, false};
    struct parcel parcel;
    if (parcel_take(&cursor, &parcel))
        parcel.fd = outbox_last_fd(outbox);
    return parcel;
}

/* A segment that is only mapped gets a descriptor again, of a copy. */
static dk_status share_segment(struct outbox *outbox, const struct segment *segment, dk_error *err)
{
    struct pieces pieces;
    size_t offset = 0;
    pieces_init(&pieces, outbox->writer.bytes.memory);
    dk_status status = pieces_add(&pieces, segment->data, segment->nbytes, &offset);
    status = status == DK_OK ? share_pieces(outbox, &pieces, err) : error_nomem(err);
    pieces_deinit(&pieces);
    return status;
}

dk_status parcel_forward(struct outbox *outbox, const struct parcel *parcel, dk_error *err)
{
    writer_put(&outbox->writer, parcel->bytes, parcel->nbytes);
    if (parcel->segment)
        return share_segment(outbox, parcel->segment, err);
    if (parcel->fd >= 0)
        outbox_put_fd(outbox, parcel->fd, false);
    return DK_OK;
}

static dk_status map_segment(struct memory *memory, const struct parcel *parcel,
                             struct segment **out)
{
    DK_TRY(segment_map(memory, parcel->fd, parcel->segment_nbytes, out));
    if (parcel->is_kept)
        segment_keep(*out, segment_is_on_disk(parcel->fd));
    return DK_OK;
}

dk_status parcel_map(struct memory *memory, struct parcel *parcel)
{
    dk_status status = map_segment(memory, parcel, &parcel->segment);
    close(parcel->fd);
    parcel->fd = -1;
    return status;
}

/* ---- in ---- */

struct decoder {
    dk_context *context;
    struct cursor cursor;
    struct segment *segment;
    dk_error *err;
};

static dk_status get_value(struct decoder *decoder, dk_value *out);

static dk_status get_item(void *decoder, size_t index, dk_value *out)
{
    (void)index;
    return get_value(decoder, out);
}

static dk_status get_items(struct decoder *decoder, dk_kind kind, dk_value *out)
{
    struct item_source items = {get_item, decoder, cursor_u64(&decoder->cursor)};
    if (items.count > cursor_left(&decoder->cursor))
        return DK_EPARSE; /* an item takes a byte or more */
    return value_collect(decoder->context->memory, kind, items, out, decoder->err);
}

static dk_status get_bytes(struct decoder *decoder, dk_kind kind, dk_value *out)
{
    struct memory *memory = decoder->context->memory;
    uint64_t nbytes = cursor_u64(&decoder->cursor);
    const char *bytes = cursor_skip(&decoder->cursor, nbytes);
    if (!bytes)
        return DK_EPARSE;
    return kind == DK_KIND_TEXT ? value_text(memory, bytes, nbytes, out)
                                : value_bytes(memory, bytes, nbytes, out);
}

/* A window of the segment. */
static dk_status get_buffer(void *self, uint64_t offset, uint64_t nbytes, struct buffer **out)
{
    struct segment *segment = self;
    if (offset > segment->nbytes || nbytes > segment->nbytes - offset)
        return DK_EPARSE;
    *out = segment_buffer(segment, offset, nbytes);
    return *out ? DK_OK : DK_ENOMEM;
}

static dk_status get_table(struct decoder *decoder, dk_value *out)
{
    dk_table *table = NULL;
    struct buffer_source buffers = {get_buffer, decoder->segment};
    DK_TRY(table_get(decoder->context->memory, &decoder->cursor, buffers, &table));
    *out = dk_value_table(table);
    return DK_OK;
}

static dk_status get_part(struct decoder *decoder, struct received_parts *parts, size_t i)
{
    struct segment *segment = decoder->segment;
    uint64_t nbytes = cursor_u64(&decoder->cursor);
    if (nbytes < SEGMENT_INLINE_NBYTES) {
        parts->list[i] = (dk_part){cursor_skip(&decoder->cursor, nbytes), nbytes};
        return parts->list[i].data ? DK_OK : DK_EPARSE;
    }
    uint64_t offset = cursor_u64(&decoder->cursor);
    if (!segment || offset > segment->nbytes || nbytes > segment->nbytes - offset)
        return DK_EPARSE;
    parts->list[i] = (dk_part){(const char *)segment->data + offset, nbytes};
    if (!segment->private_data)
        return DK_OK;
    dk_value owner;
    DK_TRY(segment_private_bytes(segment, offset, nbytes, &owner));
    received_parts_own(parts, i, owner);
    return DK_OK;
}

static dk_status get_object(struct decoder *decoder, dk_value *out)
{
    struct received_parts parts;
    const char *type = cursor_text(&decoder->cursor);
    uint64_t count = cursor_u64(&decoder->cursor);
    if (!type || !count || count > cursor_left(&decoder->cursor))
        return DK_EPARSE;
    DK_TRY(received_parts_init(&parts, decoder->context->memory, count));
    dk_status status = DK_OK;
    for (size_t i = 0; i < count && status == DK_OK; i++)
        status = get_part(decoder, &parts, i);
    if (status == DK_OK)
        status = object_unpack_parts(decoder->context, type, &parts, out, decoder->err);
    received_parts_deinit(&parts);
    return status;
}

static dk_status get_value(struct decoder *decoder, dk_value *out)
{
    struct cursor *cursor = &decoder->cursor;
    dk_kind kind = (dk_kind)cursor_u8(cursor);
    dk_value value = {kind, {0}};
    switch (kind) {
    case DK_KIND_TEXT:
    case DK_KIND_BYTES:
        return get_bytes(decoder, kind, out);
    case DK_KIND_LIST:
    case DK_KIND_MAP:
        return get_items(decoder, kind, out);
    case DK_KIND_TABLE:
        return decoder->segment ? get_table(decoder, out) : DK_EPARSE;
    case DK_KIND_OBJECT:
        return get_object(decoder, out);
    case DK_KIND_NULL:
        break;
    case DK_KIND_BOOL:
        value.as.boolean = cursor_u8(cursor) != 0;
        break;
    case DK_KIND_INT:
    case DK_KIND_FLOAT:
        value.as.integer = cursor_i64(cursor);
        break;
    default:
        return DK_EPARSE;
    }
    *out = value;
    return cursor->overrun ? DK_EPARSE : DK_OK;
}

/* What may contain a table gets a segment, even of no bytes: tables of no rows have no more. */
static dk_status open_segment(struct memory *memory, const struct parcel *parcel,
                              struct segment **out)
{
    dk_kind kind = parcel->kind;
    bool may_have_tables = kind == DK_KIND_LIST || kind == DK_KIND_MAP || kind == DK_KIND_TABLE;
    if (!may_have_tables && !parcel->segment_nbytes)
        return DK_OK;
    if (parcel->segment) {
        *out = segment_ref(parcel->segment);
        return DK_OK;
    }
    if (parcel->fd >= 0) {
        DK_TRY(map_segment(memory, parcel, out));
        if (parcel->has_objects && parcel->segment_nbytes >= SEGMENT_IN_PLACE_NBYTES)
            segment_map_private(*out, parcel->fd);
        return DK_OK;
    }
    if (parcel->segment_nbytes > parcel->nbytes - sizeof(struct parcel_header))
        return DK_EPARSE;
    const char *bytes = parcel->bytes + parcel->nbytes - parcel->segment_nbytes;
    return segment_copy(memory, bytes, parcel->segment_nbytes, out);
}

static dk_status decode(struct decoder *decoder, const struct parcel *parcel, dk_value *out)
{
    if (parcel->nbytes <= sizeof(struct parcel_header))
        return DK_EPARSE;
    decoder->cursor = (struct cursor){parcel->bytes + sizeof(struct parcel_header),
                                      parcel->bytes + parcel->nbytes, false};
    DK_TRY(open_segment(decoder->context->memory, parcel, &decoder->segment));
    dk_status status = get_value(decoder, out);
    segment_unref(decoder->segment);
    return status;
}

dk_status value_decode(dk_context *dk, const struct parcel *parcel, dk_value *out, dk_error *err)
{
    struct decoder decoder = {.context = dk, .err = err};
    err->message[0] = 0;
    dk_status status = decode(&decoder, parcel, out);
    if (status == DK_EPARSE && !*err->message)
        return error_set(err, status, "the data from another process is not a valid value");
    if (status == DK_ENOMEM && !*err->message)
        return error_nomem(err);
    return status;
}
