#include <string.h>

#include "base/error.h"
#include "graph/context.h"
#include "graph/object_codec.h"
#include "graph/value.h"
#include "payload/large.h"
#include "payload/plain.h"
#include "wire/pack.h"
#include "wire/pickle.h"

bool payload_is_pickle(dk_value value)
{
    return value.kind == DK_KIND_OBJECT && value.as.block->type->is_pickle;
}

/* What Python does not know. */
static bool is_ours(dk_value value)
{
    if (payload_is_pickle(value))
        return false;
    return value.kind == DK_KIND_TABLE || value.kind == DK_KIND_OBJECT ||
           value_contains(value, DK_KIND_TABLE) || value_contains(value, DK_KIND_OBJECT);
}

static dk_status pack_map(struct payload_value *packed, struct wire_entry *entries, uint32_t count,
                          struct vector *out, dk_error *err)
{
    struct wire_value map = wire_map(entries, count);
    struct vector none; /* there is no payload in a header */
    vector_init(&none, packed->arena.memory, sizeof(struct wire_bytes));
    return wire_pack(out, &none, &map, err);
}

/* Python loads no more buffers of a pickle than there are words on whether they may be written to:
 * all may, since none are anybody else's there. */
static struct wire_value writeable(struct payload_value *packed)
{
    uint32_t nbuffers = (uint32_t)packed->frames.count - 1;
    if (!nbuffers) /* a small value would pay a page for the arena's first block */
        return wire_array(NULL, 0);
    struct wire_value *words = arena_alloc(&packed->arena, nbuffers * sizeof(*words));
    for (uint32_t i = 0; words && i < nbuffers; i++)
        words[i] = wire_bool(true);
    return words ? wire_array(words, nbuffers) : wire_nil();
}

/* The header goes behind frame 0, in the same vector. */
static dk_status pack_header(struct payload_value *packed, const char *serializer, dk_error *err)
{
    struct wire_entry entries[3] = {
        {wire_text("serializer"), wire_text(serializer)},
        {wire_text("num-sub-frames"), wire_int((int64_t)packed->frames.count)},
    };
    if (strcmp(serializer, "pickle") != 0)
        return pack_map(packed, entries, 2, &packed->bytes, err);
    entries[2] = (struct wire_entry){wire_text("writeable"), writeable(packed)};
    if (entries[2].value.kind == WIRE_NIL)
        return error_nomem(err);
    return pack_map(packed, entries, 3, &packed->bytes, err);
}

/* Frame 0 is what is in `bytes` so far, unless it is somewhere else. */
static dk_status finish(struct payload_value *packed, const char *serializer,
                        struct wire_bytes first, dk_error *err)
{
    size_t nbytes = packed->bytes.count;
    DK_TRY(pack_header(packed, serializer, err));
    struct wire_bytes *frames = packed->frames.data;
    const char *bytes = packed->bytes.data;
    frames[0] = first.data ? first : (struct wire_bytes){bytes, nbytes};
    packed->payload = (struct wire_payload){
        {bytes + nbytes, packed->bytes.count - nbytes}, frames, packed->frames.count};
    for (size_t i = 0; i < packed->payload.nframes; i++)
        packed->nbytes += packed->payload.frames[i].nbytes;
    return DK_OK;
}

enum plain_form { FORM_PICKLE, FORM_FRAMES, FORM_ONE_FRAME };

static dk_status pack_plain(struct payload_value *packed, dk_context *dk, enum plain_form form,
                            dk_error *err)
{
    struct wire_value plain;
    struct vector none; /* all payload is in frames already */
    struct plain_packer packer = {.dk = dk,
                                  .arena = &packed->arena,
                                  .frames = form == FORM_ONE_FRAME ? NULL : &packed->frames,
                                  .owned = &packed->owned,
                                  .err = err};
    DK_TRY(plain_pack(&packer, packed->value, &plain));
    if (form == FORM_PICKLE)
        return pickle_pack(&packed->bytes, &plain, err);
    vector_init(&none, dk->memory, sizeof(struct wire_bytes));
    return wire_pack(&packed->bytes, &none, &plain, err);
}

/* The first part becomes frame 0, the others follow it. */
static dk_status pack_parts(struct payload_value *packed, dk_context *dk, struct wire_bytes *frame,
                            dk_error *err)
{
    DK_TRY(object_pack_parts(dk, packed->value, &packed->parts, err));
    const struct held_part *parts = packed->parts.list.data;
    *frame = (struct wire_bytes){parts[0].part.data, parts[0].part.nbytes};
    for (size_t i = 1; i < packed->parts.list.count; i++) {
        struct wire_bytes buffer = {parts[i].part.data, parts[i].part.nbytes};
        if (vector_append(&packed->frames, &buffer, 1) != DK_OK)
            return error_nomem(err);
    }
    return DK_OK;
}

static dk_status pack_large(struct payload_value *packed, struct wire_bytes *frame, dk_error *err)
{
    struct wire_bytes buffer;
    buffer.data = dk_value_data(packed->value, &buffer.nbytes);
    *frame = large_pickle(packed->value.kind);
    return vector_append(&packed->frames, &buffer, 1) == DK_OK ? DK_OK : error_nomem(err);
}

/* Frames of any length are sent whole: receivers ask for no pieces. */
static dk_status pack_frames(struct payload_value *packed, dk_context *dk, dk_error *err)
{
    bool ours = is_ours(packed->value);
    struct wire_bytes first = {0};
    if (!vector_push(&packed->frames))
        return error_nomem(err);
    if (payload_is_pickle(packed->value))
        DK_TRY(pack_parts(packed, dk, &first, err));
    else if (large_is(packed->value))
        DK_TRY(pack_large(packed, &first, err));
    else
        DK_TRY(pack_plain(packed, dk, ours ? FORM_FRAMES : FORM_PICKLE, err));
    return finish(packed, ours ? "cdask" : "pickle", first, err);
}

static void init(struct payload_value *packed, dk_context *dk, dk_value value)
{
    *packed = (struct payload_value){.value = dk_value_ref(value)};
    arena_init(&packed->arena, dk->memory);
    vector_init(&packed->bytes, dk->memory, 1);
    vector_init(&packed->frames, dk->memory, sizeof(struct wire_bytes));
    vector_init(&packed->owned, dk->memory, sizeof(dk_value));
    object_parts_init(&packed->parts, dk->memory);
}

static dk_status end(struct payload_value *packed, dk_status status, dk_error *err)
{
    if (status != DK_OK)
        payload_value_deinit(packed);
    return status == DK_ENOMEM ? error_nomem(err) : status;
}

dk_status payload_pack_value(dk_context *dk, dk_value value, struct payload_value *out,
                             dk_error *err)
{
    init(out, dk, value);
    return end(out, pack_frames(out, dk, err), err);
}

#define OWN_FRAMES_NBYTES (512 << 10)

/* Whether the value, or its average item, is worth frames of its own. */
static bool has_large_items(dk_value value)
{
    size_t count = 0;
    dk_value_items(value, &count);
    return dk_value_nbytes(value) / (int64_t)(count ? count : 1) >= OWN_FRAMES_NBYTES;
}

dk_status payload_pack_native(dk_context *dk, dk_value value, struct payload_value *out,
                              dk_error *err)
{
    init(out, dk, value);
    dk_status status = vector_push(&out->frames) ? DK_OK : DK_ENOMEM;
    if (status == DK_OK)
        status = pack_plain(out, dk, has_large_items(value) ? FORM_FRAMES : FORM_ONE_FRAME, err);
    if (status == DK_OK)
        status = finish(out, "cdask", (struct wire_bytes){0}, err);
    return end(out, status, err);
}

dk_status payload_pack_failure(dk_context *dk, const char *text, struct payload_value *out,
                               dk_error *err)
{
    init(out, dk, dk_value_null());
    dk_status status = vector_append(&out->bytes, text, strlen(text));
    if (status == DK_OK && !vector_push(&out->frames))
        status = DK_ENOMEM;
    if (status == DK_OK)
        status = finish(out, "error", (struct wire_bytes){0}, err);
    return end(out, status, err);
}

void payload_value_deinit(struct payload_value *packed)
{
    for (size_t i = 0; i < packed->owned.count; i++)
        dk_value_unref(((const dk_value *)packed->owned.data)[i]);
    vector_deinit(&packed->owned);
    object_parts_deinit(&packed->parts);
    vector_deinit(&packed->frames);
    vector_deinit(&packed->bytes);
    arena_deinit(&packed->arena);
    dk_value_unref(packed->value);
    packed->value = dk_value_null();
}

/* ---- types ---- */

/* The pickle of a class is as pickle_class() writes it. */
#define BUILTIN(name, nbytes)                                                                      \
    {                                                                                              \
        "\x80\x04X\x08\0\0\0builtinsX" nbytes "\0\0\0" name "\x93.",                               \
            sizeof("\x80\x04X\x08\0\0\0builtinsX" nbytes "\0\0\0" name "\x93.") - 1                \
    }

#define TYPE_OF_NONE "\x80\x04X\x08\0\0\0builtinsX\x04\0\0\0type\x93N\x85R." /* type(None) */

static const struct payload_type types[] = {
    [DK_KIND_NULL] = {"NoneType", {TYPE_OF_NONE, sizeof(TYPE_OF_NONE) - 1}},
    [DK_KIND_BOOL] = {"bool", BUILTIN("bool", "\x04")},
    [DK_KIND_INT] = {"int", BUILTIN("int", "\x03")},
    [DK_KIND_FLOAT] = {"float", BUILTIN("float", "\x05")},
    [DK_KIND_TEXT] = {"str", BUILTIN("str", "\x03")},
    [DK_KIND_BYTES] = {"bytes", BUILTIN("bytes", "\x05")},
    [DK_KIND_LIST] = {"list", BUILTIN("list", "\x04")},
    [DK_KIND_MAP] = {"dict", BUILTIN("dict", "\x04")},
    [DK_KIND_TABLE] = {"cdask.table", BUILTIN("object", "\x06")},
    [DK_KIND_OBJECT] = {"cdask.object", BUILTIN("object", "\x06")},
    [DK_KIND_TASK] = {"cdask.task", BUILTIN("object", "\x06")},
};

struct payload_type payload_type(dk_value value, dk_value described)
{
    size_t count = 0, nbytes = 0;
    const dk_value *parts = dk_value_items(described, &count);
    if (count != 2)
        return types[value.kind];
    const char *class = dk_value_data(parts[1], &nbytes);
    return (struct payload_type){dk_value_data(parts[0], NULL), {class, nbytes}};
}
