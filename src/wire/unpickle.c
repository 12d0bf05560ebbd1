#include "wire/unpickle.h"

#include <string.h>

#include "base/error.h"
#include "platform/libc.h"

/* Written out, what is shared is there as often as it is used: at most this many values, or as many
 * as there are bytes. */
#define NVALUES_MAX ((size_t)1 << 22)
/* The `memo` of a shared node whose items are being converted. */
#define MEMO_PENDING UINT32_MAX

/* ---- scalars ---- */

/* Little-endian, in two's complement, of any number of bytes. */
static dk_status read_long(struct wire_bytes bytes, struct wire_value *out, dk_error *err)
{
    bool is_negative = bytes.nbytes && (bytes.data[bytes.nbytes - 1] & 0x80);
    char sign = is_negative ? (char)0xff : 0;
    uint64_t bits = is_negative ? UINT64_MAX : 0;
    bool fits = true;
    for (size_t i = sizeof(bits); i < bytes.nbytes; i++)
        fits = fits && bytes.data[i] == sign;
    if (bytes.nbytes)
        memcpy(&bits, bytes.data, bytes.nbytes < sizeof(bits) ? bytes.nbytes : sizeof(bits));
    bits = le64toh(bits);
    if (!fits || (is_negative && !(bits >> 63)))
        return error_set(err, DK_EOVERFLOW, "an integer beyond 64 bits");
    enum wire_kind kind = is_negative || !(bits >> 63) ? WIRE_INT : WIRE_UINT;
    *out = (struct wire_value){.kind = kind, .as.natural = bits};
    return DK_OK;
}

static dk_status read_bytes(enum wire_kind kind, struct wire_bytes bytes, struct wire_value *out,
                            dk_error *err)
{
    if (bytes.nbytes > UINT32_MAX)
        return error_set(err, DK_EOVERFLOW, "%s beyond 4 GiB", wire_kind_name(kind));
    *out = (struct wire_value){kind, (uint32_t)bytes.nbytes, {.bytes = bytes.data}};
    return DK_OK;
}

/* DK_ENOTSUP, without a message: the opcode makes no scalar. */
static dk_status read_scalar(const struct pickle_op *op, struct wire_value *out, dk_error *err)
{
    switch (op->code) {
    case OP_NONE:
        *out = wire_nil();
        return DK_OK;
    case OP_NEWTRUE:
    case OP_NEWFALSE:
        *out = wire_bool(op->code == OP_NEWTRUE);
        return DK_OK;
    case OP_BININT:
    case OP_BININT1:
    case OP_BININT2:
        *out = wire_int((int32_t)(uint32_t)op->number);
        return DK_OK;
    case OP_BINFLOAT: /* its bits are big-endian */
        *out = (struct wire_value){.kind = WIRE_FLOAT, .as.natural = be64toh(htole64(op->number))};
        return DK_OK;
    case OP_LONG1:
    case OP_LONG4:
        return read_long(op->bytes, out, err);
    default:
        if (pickle_op_is_bytes(op) || op->code == OP_BYTEARRAY8)
            return read_bytes(WIRE_BIN, op->bytes, out, err);
        return pickle_op_is_text(op) ? read_bytes(WIRE_TEXT, op->bytes, out, err) : DK_ENOTSUP;
    }
}

dk_status pickle_unpack_leaf(const struct pickle_node *node, struct wire_value *out, dk_error *err)
{
    struct cursor cursor = {node->bytes.data, node->bytes.data + node->bytes.nbytes, false};
    struct pickle_op op;
    pickle_op_next(&cursor, &op);
    return read_scalar(&op, out, err);
}

/* Skips the opcodes that leave the stack as it is. */
static bool next_stack_op(struct cursor *cursor, struct pickle_op *op)
{
    while (pickle_op_next(cursor, op))
        if (op->code != OP_FRAME && op->code != OP_MEMOIZE && op->code != OP_BINPUT)
            return true;
    return false;
}

bool pickle_unpack_scalar(struct wire_bytes pickle, struct wire_value *out)
{
    struct cursor cursor = {pickle.data, pickle.data + pickle.nbytes, false};
    struct pickle_op op;
    if (!pickle_op_next(&cursor, &op) || op.code != OP_PROTO || op.number < 2 || op.number > 5)
        return false;
    if (!next_stack_op(&cursor, &op) || op.code == OP_BYTEARRAY8 ||
        read_scalar(&op, out, NULL) != DK_OK)
        return false;
    return next_stack_op(&cursor, &op) && op.code == OP_STOP;
}

/* ---- containers ---- */

/* The value of a shared node, which is converted once and counted at each use. */
struct shared_value {
    struct wire_value value;
    size_t nvalues;
    int height;
};

struct converter {
    struct arena *arena;
    uint32_t visit;       /* the `written_by` of the shared nodes that were seen */
    struct vector shared; /* of struct shared_value, by the `memo` of those nodes */
    size_t limit;         /* of the next two */
    size_t nvalues;
    size_t ncopied; /* bytes, by calls */
    int deepest;    /* within the shared node at hand */
    dk_error *err;
};

static dk_status convert_node(struct converter *converter, struct pickle_node *node, int depth,
                              struct wire_value *out);

static dk_status broken(struct converter *converter, const char *why)
{
    error_set(converter->err, DK_EPARSE, "invalid pickle: %s", why);
    return DK_EPARSE;
}

static dk_status count_values(struct converter *converter, size_t nvalues, int depth)
{
    converter->nvalues += nvalues;
    if (converter->deepest < depth)
        converter->deepest = depth;
    if (converter->nvalues > converter->limit || nvalues > UINT32_MAX || depth > WIRE_DEPTH_MAX)
        return broken(converter, "too many values, or nested too deep");
    return DK_OK;
}

/* A dict's items are laid out as entries are. */
_Static_assert(sizeof(struct wire_entry) == 2 * sizeof(struct wire_value), "a key and a value");

/* `filler` is the opcode that adds items to this kind of container. */
static dk_status convert_items(struct converter *converter, const struct pickle_node *node,
                               enum wire_kind kind, int filler, int depth, struct wire_value *out)
{
    size_t count = node->count;
    for (const struct pickle_deed *d = pickle_node_deeds(node); d; d = d->next) {
        if (d->code != filler)
            return broken(converter, "items for another container");
        count += d->count;
    }
    DK_TRY(count_values(converter, count, depth + 1));
    struct wire_value *items = arena_alloc(converter->arena, count * sizeof(*items));
    if (!items)
        return error_nomem(converter->err);
    *out = (struct wire_value){
        kind, (uint32_t)(kind == WIRE_MAP ? count / 2 : count), {.items = items}};
    for (uint32_t i = 0; i < node->count; i++)
        DK_TRY(convert_node(converter, node->parts[i], depth + 1, items++));
    for (const struct pickle_deed *d = pickle_node_deeds(node); d; d = d->next)
        for (uint32_t i = 0; i < d->count; i++)
            DK_TRY(convert_node(converter, d->parts[i], depth + 1, items++));
    return DK_OK;
}

/* ---- calls ---- */

/* Names the class or function that makes the object. */
static dk_status refuse_object(struct converter *converter, const struct pickle_node *node)
{
    while (node->kind >= PICKLE_CALL && node->kind <= PICKLE_NEW_EX)
        node = node->parts[0];
    if (node->kind == PICKLE_BUFFER || node->kind == PICKLE_READONLY)
        return error_set(converter->err, DK_ENOTSUP, "a buffer cannot be read without Python");
    if (node->kind != PICKLE_GLOBAL)
        return broken(converter, "a call of something that is not a function");
    struct wire_bytes module = node->parts[0]->bytes, name = node->parts[1]->bytes;
    return error_set(converter->err, DK_ENOTSUP, "%.*s.%.*s cannot be read without Python",
                     (int)(module.nbytes < 200 ? module.nbytes : 200), module.data,
                     (int)(name.nbytes < 200 ? name.nbytes : 200), name.data);
}

/* Protocol 2 has no bytes: it encodes a string as latin-1. */
static dk_status encode_latin1(struct converter *converter, const struct wire_value *text,
                               struct wire_value *out)
{
    const unsigned char *from = (const unsigned char *)text->as.bytes;
    converter->ncopied += text->count;
    if (converter->ncopied > converter->limit)
        return broken(converter, "it copies too much");
    char *to = arena_alloc(converter->arena, text->count);
    size_t nbytes = 0;
    if (!to)
        return error_nomem(converter->err);
    for (uint32_t i = 0; i < text->count; i++) {
        unsigned byte = from[i];
        if (byte >= 0x80) {
            if ((byte & 0xfcu) != 0xc0u || i + 1 == text->count)
                return broken(converter, "invalid bytes");
            byte = (byte & 3u) << 6 | (from[++i] & 0x3fu);
        }
        to[nbytes++] = (char)byte;
    }
    *out = wire_bin((struct wire_bytes){to, nbytes});
    return DK_OK;
}

static bool calls_builtin(const struct pickle_node *node, const char *name)
{
    return pickle_node_is_call(node, "builtins", name) ||
           pickle_node_is_call(node, "__builtin__", name);
}

/* Older protocols make sets and bytes by calls. All other objects take Python. */
static dk_status convert_object(struct converter *converter, const struct pickle_node *node,
                                int depth, struct wire_value *out)
{
    bool is_set = calls_builtin(node, "set") || calls_builtin(node, "frozenset");
    bool is_bytes = calls_builtin(node, "bytes") || calls_builtin(node, "bytearray");
    bool is_encode = pickle_node_is_call(node, "_codecs", "encode");
    if (!(is_set || is_bytes || is_encode) || node->parts[1]->kind != PICKLE_TUPLE ||
        pickle_node_deeds(node))
        return refuse_object(converter, node);
    struct wire_value args = wire_nil();
    DK_TRY(convert_node(converter, node->parts[1], depth, &args));
    struct wire_value empty = is_set ? wire_array(NULL, 0) : wire_bin((struct wire_bytes){"", 0});
    struct wire_value first = args.count ? args.as.items[0] : empty;
    if (first.kind != (is_encode ? WIRE_TEXT : empty.kind))
        return broken(converter, "arguments of another function");
    if (is_encode)
        return encode_latin1(converter, &first, out);
    *out = first;
    out->kind = is_set ? WIRE_SET : WIRE_BIN;
    return DK_OK;
}

/* ---- nodes of any kind ---- */

static dk_status convert_by_kind(struct converter *converter, const struct pickle_node *node,
                                 int depth, struct wire_value *out)
{
    switch (node->kind) {
    case PICKLE_PLAIN:
        return pickle_unpack_leaf(node, out, converter->err);
    case PICKLE_TEXT:
        return read_bytes(WIRE_TEXT, node->bytes, out, converter->err);
    case PICKLE_TUPLE:
    case PICKLE_LIST:
        return convert_items(converter, node, WIRE_ARRAY, OP_APPENDS, depth, out);
    case PICKLE_FROZENSET:
    case PICKLE_SET:
        return convert_items(converter, node, WIRE_SET, OP_ADDITEMS, depth, out);
    case PICKLE_DICT:
        return convert_items(converter, node, WIRE_MAP, OP_SETITEMS, depth, out);
    default:
        return convert_object(converter, node, depth, out);
    }
}

static dk_status convert_shared(struct converter *converter, struct pickle_node *node, int depth,
                                struct wire_value *out)
{
    size_t nbefore = converter->nvalues;
    int deepest_before = converter->deepest;
    converter->deepest = depth;
    node->written_by = converter->visit;
    node->memo = MEMO_PENDING;
    DK_TRY(convert_by_kind(converter, node, depth, out));
    struct shared_value shared = {*out, converter->nvalues - nbefore, converter->deepest - depth};
    node->memo = (uint32_t)converter->shared.count;
    if (vector_append(&converter->shared, &shared, 1) != DK_OK)
        return error_nomem(converter->err);
    return count_values(converter, 0, deepest_before);
}

/* `depth` counts the containers around the node. */
static dk_status convert_node(struct converter *converter, struct pickle_node *node, int depth,
                              struct wire_value *out)
{
    if (!node->is_shared)
        return convert_by_kind(converter, node, depth, out);
    if (node->written_by != converter->visit)
        return convert_shared(converter, node, depth, out);
    if (node->memo == MEMO_PENDING)
        return error_set(converter->err, DK_ENOTSUP, "a container that is inside itself");
    const struct shared_value *shared = (struct shared_value *)converter->shared.data + node->memo;
    *out = shared->value;
    return count_values(converter, shared->nvalues, depth + shared->height);
}

dk_status pickle_unpack_node(struct pickle_tree *tree, struct pickle_node *node,
                             struct wire_value *out, dk_error *err)
{
    struct converter converter = {.arena = tree->arena, .visit = ++tree->nwriters, .err = err};
    converter.limit = tree->nbytes > NVALUES_MAX ? tree->nbytes : NVALUES_MAX;
    vector_init(&converter.shared, tree->arena->memory, sizeof(struct shared_value));
    dk_status status = convert_node(&converter, node, 0, out);
    vector_deinit(&converter.shared);
    return status;
}

dk_status pickle_unpack(struct arena *arena, struct wire_bytes bytes, struct wire_value *out,
                        dk_error *err)
{
    struct pickle_tree tree;
    if (pickle_unpack_scalar(bytes, out))
        return DK_OK;
    DK_TRY(pickle_tree_read(&tree, arena, bytes, err));
    return pickle_unpack_node(&tree, tree.root, out, err);
}

/* ---- the payload of a Task ---- */

static bool equals(struct wire_bytes bytes, const char *text)
{
    return bytes.nbytes == strlen(text) && memcmp(bytes.data, text, bytes.nbytes) == 0;
}

/* Its first two texts are the name of the class. */
bool pickle_find_bytes(struct wire_bytes pickle, struct wire_bytes *out)
{
    static const char *const names[] = {"dask._task_spec", "Task"};
    struct cursor cursor = {pickle.data, pickle.data + pickle.nbytes, false};
    struct pickle_op op;
    size_t nnames = 0;
    while (pickle_op_next(&cursor, &op) && op.code != OP_STOP) {
        if (nnames < 2 && pickle_op_is_text(&op)) {
            if (!equals(op.bytes, names[nnames++]))
                return false;
        } else if (pickle_op_is_bytes(&op)) {
            *out = op.bytes;
            return nnames == 2;
        }
    }
    return false;
}

static bool has_space(struct wire_bytes text)
{
    return text.nbytes && memchr(text.data, ' ', text.nbytes);
}

bool pickle_find_last_text(struct wire_bytes pickle, struct wire_bytes *out)
{
    struct cursor cursor = {pickle.data, pickle.data + pickle.nbytes, false};
    struct pickle_op op;
    bool is_found = false;
    while (pickle_op_next(&cursor, &op) && op.code != OP_STOP) {
        struct wire_bytes text = op.bytes;
        bool is_pickle = pickle_op_is_bytes(&op) && op.bytes.nbytes > 1 &&
                         (unsigned char)op.bytes.data[0] == OP_PROTO &&
                         op.bytes.nbytes < pickle.nbytes;
        if (!pickle_op_is_text(&op) && !(is_pickle && pickle_find_last_text(op.bytes, &text)))
            continue;
        if (!is_found || has_space(text) || !has_space(*out))
            *out = text;
        is_found = true;
    }
    return is_found;
}
