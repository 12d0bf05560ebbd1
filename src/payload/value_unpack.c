/* A header says how the frames are to be read.   Source: distributed.protocol.serialize. */
#include <string.h>

#include "base/error.h"
#include "graph/context.h"
#include "graph/object_codec.h"
#include "graph/task.h"
#include "graph/value_items.h"
#include "payload/large.h"
#include "payload/plain.h"
#include "wire/payload.h"
#include "wire/unpack.h"
#include "wire/unpickle.h"

#define NBYTES_MAX ((size_t)1 << 40) /* of a value, expanded; the ledger has the say before */
#define DEPTH_MAX  64 /* of collections of collections, which have headers inside headers */

struct reader {
    dk_context *dk;
    struct arena arena;
    const struct payload_owner *owner;
    bool is_plain; /* nothing may become an object */
    dk_error *err;
};

static dk_status damaged(struct reader *reader, const char *why)
{
    return error_set(reader->err, DK_EPARSE, "a damaged value: %s", why);
}

static dk_status unpack_plain(struct reader *reader, const struct wire_value *plain, dk_value *out)
{
    struct plain_unpacker unpacker = {.dk = reader->dk, .err = reader->err};
    return plain_unpack(&unpacker, plain, out);
}

/* ---- serializers ---- */

/* Where there is Python, all but scalars is an object of its: a tuple is not a list. */
static dk_status read_pickle(struct reader *reader, struct wire_bytes pickle, dk_value *out)
{
    struct wire_value plain;
    const dk_object_type *type =
        reader->is_plain ? NULL : registry_find_pickle_type(&reader->dk->registry);
    if (!type)
        DK_TRY(pickle_unpack(&reader->arena, pickle, &plain, reader->err));
    else if (!pickle_unpack_scalar(pickle, &plain) || plain.kind == WIRE_UINT)
        return object_unpack(reader->dk, type->name, pickle.data, pickle.nbytes, out, reader->err);
    return unpack_plain(reader, &plain, out);
}

/* Texts end with a zero, and frames do not. */
static dk_status read_large(struct reader *reader, dk_kind kind, struct wire_bytes buffer,
                            dk_value *out)
{
    struct memory *memory = reader->dk->memory;
    const struct payload_owner *owner = reader->owner;
    dk_status status;
    if (kind == DK_KIND_TEXT) {
        status = value_text(memory, buffer.data, buffer.nbytes, out);
    } else if (!owner) {
        status = value_bytes(memory, buffer.data, buffer.nbytes, out);
    } else {
        struct lent_bytes lent = {buffer.data, owner->unref, owner->self};
        owner->ref(owner->self);
        status = value_lent(memory, kind, lent, buffer.nbytes, out);
    }
    return status == DK_OK ? DK_OK : error_nomem(reader->err);
}

/* The first frame is the pickle, which nobody keeps. */
static dk_status list_parts(const struct reader *reader, const struct wire_payload *payload,
                            struct received_parts *parts)
{
    const struct payload_owner *owner = reader->owner;
    for (size_t i = 0; i < payload->nframes; i++) {
        struct wire_bytes frame = payload->frames[i];
        dk_value kept;
        parts->list[i] = (dk_part){frame.data, frame.nbytes};
        if (!i || !owner || !owner->give)
            continue;
        DK_TRY(owner->give(owner->self, frame, &kept));
        received_parts_own(parts, i, kept);
    }
    return DK_OK;
}

/* A pickle and its buffers. */
static dk_status read_parts(struct reader *reader, const struct wire_payload *payload,
                            dk_value *out)
{
    dk_kind kind;
    if (large_read(payload, &kind))
        return read_large(reader, kind, payload->frames[1], out);
    const dk_object_type *type =
        reader->is_plain ? NULL : registry_find_pickle_type(&reader->dk->registry);
    if (!type)
        return error_set(reader->err, DK_ENOTSUP, "a pickle with buffers, which is for Python");
    struct received_parts parts;
    DK_TRY(received_parts_init(&parts, reader->dk->memory, payload->nframes));
    dk_status status = list_parts(reader, payload, &parts);
    if (status == DK_OK)
        status = object_unpack_parts(reader->dk, type->name, &parts, out, reader->err);
    received_parts_deinit(&parts);
    return status;
}

static dk_status read_cdask(struct reader *reader, const struct wire_payload *payload,
                            dk_value *out)
{
    if (reader->is_plain)
        return error_set(reader->err, DK_ENOTSUP, "a table or an object");
    struct wire_value plain;
    struct plain_unpacker unpacker = {.dk = reader->dk, .owner = reader->owner, .has_tags = true};
    unpacker.err = reader->err;
    unpacker.frames = payload->frames + 1;
    unpacker.nframes = payload->nframes - 1;
    DK_TRY(wire_unpack(&reader->arena, payload->frames[0], &plain, reader->err));
    return plain_unpack(&unpacker, &plain, out);
}

/* A worker of Dask's sends our form inside a header of Dask's own. */
static bool is_cdask(const struct wire_value *header)
{
    const struct wire_value *inner = wire_find(header, "sub-header");
    return wire_text_is(wire_find(header, "serializer"), "cdask") ||
           (inner && wire_text_is(wire_find(inner, "serializer"), "cdask"));
}

static dk_status read_msgpack(struct reader *reader, struct wire_bytes bytes, dk_value *out)
{
    struct wire_value plain;
    DK_TRY(wire_unpack(&reader->arena, bytes, &plain, reader->err));
    return unpack_plain(reader, &plain, out);
}

/* Dask's own formats: of those only bytes mean something here. */
static dk_status read_dask(struct reader *reader, const struct wire_value *header,
                           const struct wire_payload *payload, dk_value *out)
{
    const struct wire_value *type = wire_find(header, "type");
    struct wire_bytes name = {"something", 9};
    if (wire_text_is(type, "bytes") || wire_text_is(type, "bytearray") ||
        wire_text_is(type, "memoryview")) {
        struct wire_bytes bytes = payload->frames[0];
        dk_status status = value_bytes(reader->dk->memory, bytes.data, bytes.nbytes, out);
        return status == DK_OK ? DK_OK : error_nomem(reader->err);
    }
    wire_read_text(type, &name);
    return error_set(reader->err, DK_ENOTSUP, "%.*s cannot be read without Python",
                     (int)(name.nbytes < 200 ? name.nbytes : 200), name.data);
}

static dk_status read_error(struct reader *reader, struct wire_bytes text)
{
    return error_set(reader->err, DK_ETYPE, "it could not be sent: %.*s",
                     (int)(text.nbytes < 400 ? text.nbytes : 400), text.data);
}

static dk_status read_frames(struct reader *reader, const struct wire_value *header,
                             const struct wire_payload *payload, dk_value *out)
{
    const struct wire_value *serializer = wire_find(header, "serializer");
    struct wire_bytes name = {"none", 4};
    if (!payload->nframes)
        return damaged(reader, "it has no frames");
    if (wire_text_is(serializer, "pickle"))
        return payload->nframes == 1 ? read_pickle(reader, payload->frames[0], out)
                                     : read_parts(reader, payload, out);
    if (is_cdask(header))
        return read_cdask(reader, payload, out);
    if (wire_text_is(serializer, "dask"))
        return read_dask(reader, header, payload, out);
    if (wire_text_is(serializer, "msgpack"))
        return read_msgpack(reader, payload->frames[0], out);
    if (wire_text_is(serializer, "error"))
        return read_error(reader, payload->frames[0]);
    wire_read_text(serializer, &name);
    return error_set(reader->err, DK_ENOTSUP, "a value with the serializer '%.*s'",
                     (int)(name.nbytes < 32 ? name.nbytes : 32), name.data);
}

/* ---- collections: an element's frames follow those of the one before ---- */

struct elements {
    struct reader *reader;
    const struct wire_value *headers;
    const struct wire_value *lengths;
    struct wire_payload rest;
    bool is_map;
    int depth;
};

static dk_status read_header(struct reader *reader, const struct wire_value *header,
                             struct wire_payload payload, int depth, dk_value *out);

static dk_status read_key(struct reader *reader, const struct wire_value *header, dk_value *out)
{
    const struct wire_value *key = wire_find(header, "key");
    if (!key || key->kind != WIRE_TEXT)
        return error_set(reader->err, DK_ETYPE,
                         "a dict with %s as a key: a dk_value has string keys",
                         key ? wire_kind_name(key->kind) : "nothing");
    return unpack_plain(reader, key, out);
}

static dk_status read_element(void *self, size_t index, dk_value *out)
{
    struct elements *elements = self;
    struct reader *reader = elements->reader;
    size_t i = elements->is_map ? index / 2 : index;
    int64_t nframes = 0;
    struct wire_payload *rest = &elements->rest;
    const struct wire_value *header = &elements->headers->as.items[i];
    if (!wire_read_int(&elements->lengths->as.items[i], &nframes) || nframes < 0 ||
        (uint64_t)nframes > rest->nframes)
        return damaged(reader, "frames of a collection are missing");
    if (elements->is_map && index % 2 == 0)
        return read_key(reader, header, out);
    struct wire_payload own = {.frames = rest->frames, .nframes = (size_t)nframes};
    DK_TRY(read_header(reader, header, own, elements->depth, out));
    rest->frames += nframes;
    rest->nframes -= (size_t)nframes;
    return DK_OK;
}

static dk_status read_collection(struct reader *reader, const struct wire_value *header,
                                 struct wire_payload payload, int depth, dk_value *out)
{
    const struct wire_value *headers = wire_find(header, "sub-headers");
    const struct wire_value *lengths = wire_find(header, "frame-lengths");
    if (!headers || !lengths || headers->kind != WIRE_ARRAY || lengths->kind != WIRE_ARRAY ||
        headers->count != lengths->count || depth > DEPTH_MAX)
        return damaged(reader, "the header of a collection");
    bool is_map = wire_text_is(wire_find(header, "type-serialized"), "dict");
    size_t count = (size_t)headers->count * (is_map ? 2 : 1);
    struct elements elements = {reader, headers, lengths, payload, is_map, depth + 1};
    return value_collect(reader->dk->memory, is_map ? DK_KIND_MAP : DK_KIND_LIST,
                         (struct item_source){read_element, &elements, count}, out, reader->err);
}

static dk_status read_header(struct reader *reader, const struct wire_value *header,
                             struct wire_payload payload, int depth, dk_value *out)
{
    if (wire_is_true(wire_find(header, "is-collection")))
        return read_collection(reader, header, payload, depth, out);
    return read_frames(reader, header, &payload, out);
}

/* ---- what only Dask knows ---- */

static void nobody_frees(void *self)
{
    (void)self;
}

/* Whether it is in a form of Dask's own: of these, only bytes mean something here. */
static bool is_dasks(const struct wire_value *header)
{
    return wire_is_true(wire_find(header, "is-collection")) ||
           (wire_text_is(wire_find(header, "serializer"), "dask") &&
            !wire_text_is(wire_find(header, "type"), "bytes") && !is_cdask(header));
}

/* The frames are lent for the call. */
static dk_status call_dask(struct reader *reader, const struct function *read,
                           struct wire_bytes header, const struct open_payload *open, dk_value *out)
{
    dk_status status = DK_OK;
    struct memory *memory = reader->dk->memory;
    dk_task task = {.context = reader->dk, .function = read};
    dk_value *args = arena_alloc(&reader->arena, (open->nframes + 1) * sizeof(*args));
    size_t nargs = 0;
    for (; args && nargs <= open->nframes && status == DK_OK; nargs++) {
        struct wire_bytes part = nargs ? open->frames[nargs - 1] : header;
        struct lent_bytes lent = {part.data, nobody_frees, NULL};
        args[nargs] = dk_value_null();
        status = value_lent(memory, DK_KIND_BYTES, lent, part.nbytes, &args[nargs]);
    }
    if (!args || status != DK_OK)
        status = error_nomem(reader->err);
    else
        status = read->call(&task, args, nargs, out, reader->err);
    for (size_t i = 0; i < nargs; i++)
        dk_value_unref(args[i]);
    return status;
}

/* ---- all ---- */

static dk_status read_pickled(struct reader *reader, const struct wire_value *header, dk_value *out)
{
    const struct wire_value *pickle = wire_find(header, "pickled-obj");
    if (!pickle || pickle->kind != WIRE_BIN)
        return damaged(reader, "the header of a pickle");
    return read_pickle(reader, (struct wire_bytes){pickle->as.bytes, pickle->count}, out);
}

/* Frames that came in pieces or compressed are whole in `open` only, and so nobody else's. */
static dk_status read_open(struct reader *reader, const struct open_payload *open,
                           const struct wire_value *from, dk_value *out)
{
    struct wire_payload whole = {.frames = open->frames, .nframes = open->nframes};
    const struct function *dask = NULL;
    if (open->joined.count)
        reader->owner = NULL;
    if (from->kind == WIRE_PICKLED)
        return read_pickled(reader, &open->header, out);
    if (!reader->is_plain && is_dasks(&open->header))
        dask = registry_find(&reader->dk->registry, REGISTRY_DASK_VALUE);
    if (dask)
        return call_dask(reader, dask, from->as.payload->header, open, out);
    return read_header(reader, &open->header, whole, 0, out);
}

static dk_status read_value(struct reader *reader, const struct wire_value *from, dk_value *out)
{
    struct open_payload open;
    if (from->kind != WIRE_SERIALIZED && from->kind != WIRE_PICKLED)
        return unpack_plain(reader, from, out);
    DK_TRY(payload_open(reader->dk->memory, from->as.payload, NBYTES_MAX, &open, reader->err));
    dk_status status = read_open(reader, &open, from, out);
    payload_close(&open);
    return status;
}

static dk_status unpack(struct reader *reader, const struct wire_value *from, dk_value *out)
{
    arena_init(&reader->arena, reader->dk->memory);
    dk_status status = read_value(reader, from, out);
    arena_deinit(&reader->arena);
    return status == DK_ENOMEM ? error_nomem(reader->err) : status;
}

dk_status payload_unpack_value(dk_context *dk, const struct wire_value *from,
                               const struct payload_owner *owner, dk_value *out, dk_error *err)
{
    struct reader reader = {.dk = dk, .owner = owner, .err = err};
    return unpack(&reader, from, out);
}

dk_status payload_unpack_plain(dk_context *dk, const struct wire_value *from, dk_value *out,
                               dk_error *err)
{
    struct reader reader = {.dk = dk, .is_plain = true, .err = err};
    return unpack(&reader, from, out);
}

dk_status payload_unpack_native(dk_context *dk, const struct wire_bytes *frames, size_t nframes,
                                const struct payload_owner *owner, dk_value *out, dk_error *err)
{
    struct reader reader = {.dk = dk, .owner = owner, .err = err};
    if (!nframes)
        return damaged(&reader, "it has no frames");
    arena_init(&reader.arena, dk->memory);
    dk_status status =
        read_cdask(&reader, &(struct wire_payload){.frames = frames, .nframes = nframes}, out);
    arena_deinit(&reader.arena);
    return status == DK_ENOMEM ? error_nomem(err) : status;
}
