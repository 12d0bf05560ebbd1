/* The parts of the strings that stand for Python objects: keys and pickles, byte for byte as
 * python/cdask/_conversion/_objects.py writes them. Translated functions concatenate these parts.
 * A byte of a pickle is the character of that number, and U+0100 stands for zero. */
#include "column/functions/nested.h"

#include "column/functions/rules.h"
#include "column/null_tags.h"
#include "column/nested/values.h"

#define SIGN_BIT     (UINT64_C(1) << 63)
#define KEY_END      '\2'
#define KEY_ESCAPE   '\3'
#define OVERHEAD_MAX 40 /* bytes of a result, beyond two for each byte of a string */
#define FRAME_MIN    4  /* Python frames no fewer bytes, and divides more than FRAME_MAX */
#define FRAME_MAX    65535

enum object_op { PICKLED, RAW, KEY, FRAMED };
enum opcode {
    BINFLOAT = 'G',
    BININT = 'J',
    BININT1 = 'K',
    BININT2 = 'M',
    BINUNICODE = 'X',
    LONG1 = 0x8a,
    SHORT_BINUNICODE = 0x8c,
    FRAME = 0x95
};

/* Each put_ function returns the end of its output, or NULL if the result is missing. */

/* ---- pickles ---- */

/* Always writes two bytes: a branch would be mispredicted for half the bytes of a float. */
static inline char *put_byte(char *to, uint8_t byte)
{
    unsigned code = (uint8_t)(byte - 1) + 1U, is_wide = code >= 0x80;
    to[0] = (char)(code ^ ((code ^ (0xc0 | code >> 6)) & (0 - is_wide)));
    to[1] = (char)(0x80 | (code & 0x3f));
    return to + 1 + is_wide;
}

static char *put_little_endian(char *to, uint64_t bits, int nbytes)
{
    for (int i = 0; i < nbytes; i++)
        to = put_byte(to, (uint8_t)(bits >> 8 * i));
    return to;
}

static char *put_opcode(char *to, enum opcode opcode, uint64_t argument, int nbytes)
{
    return put_little_endian(put_byte(to, (uint8_t)opcode), argument, nbytes);
}

static char *put_integer(char *to, uint64_t bits)
{
    uint64_t magnitude = bits & SIGN_BIT ? ~bits : bits;
    if (bits <= UINT8_MAX)
        return put_opcode(to, BININT1, bits, 1);
    if (bits <= UINT16_MAX)
        return put_opcode(to, BININT2, bits, 2);
    if (magnitude <= INT32_MAX)
        return put_opcode(to, BININT, bits, 4);
    int nbytes = (64 - __builtin_clzll(magnitude)) / 8 + 1;
    return put_little_endian(put_opcode(to, LONG1, (uint64_t)nbytes, 1), bits, nbytes);
}

static char *put_string(char *to, struct word string)
{
    if (string.nbytes > UINT32_MAX)
        return NULL;
    to = string.nbytes <= UINT8_MAX ? put_opcode(to, SHORT_BINUNICODE, string.nbytes, 1)
                                    : put_opcode(to, BINUNICODE, string.nbytes, 4);
    for (size_t i = 0; i < string.nbytes; i++)
        to = put_byte(to, (uint8_t)string.bytes[i]);
    return to;
}

static char *put_framed(char *to, struct word opcodes)
{
    size_t count = 0;
    for (size_t i = 0; i < opcodes.nbytes; i++)
        count += ((uint8_t)opcodes.bytes[i] & 0xc0) != 0x80;
    if (!count || count > FRAME_MAX)
        return NULL;
    if (count >= FRAME_MIN)
        to = put_opcode(to, FRAME, count, 8);
    memcpy(to, opcodes.bytes, opcodes.nbytes);
    return to + opcodes.nbytes;
}

/* ---- keys ---- */

static char *put_term(char *to, char letter, double term)
{
    uint64_t bits = 0;
    if (term != 0)
        memcpy(&bits, &term, sizeof(bits));
    bits = bits & SIGN_BIT ? ~bits : bits | SIGN_BIT;
    *to++ = letter;
    for (int shift = 60; shift >= 0; shift -= 4)
        *to++ = "0123456789abcdef"[bits >> shift & 15];
    return to;
}

static char *put_number_key(char *to, double nearest, int64_t rest)
{
    to = put_term(to, 'n', nearest);
    if (rest)
        to = put_term(to, rest < 0 ? 'a' : 'c', (double)rest);
    *to++ = 'b';
    return to;
}

static char *put_integer_key(char *to, int64_t value)
{
    double nearest = (double)value;
    return put_number_key(to, nearest,
                          nearest < 0x1p63 ? value - (int64_t)nearest : value - INT64_MAX - 1);
}

static char *put_string_key(char *to, struct word string)
{
    *to++ = 'y';
    for (size_t i = 0; i < string.nbytes; i++) {
        uint8_t byte = (uint8_t)string.bytes[i];
        if (byte <= KEY_ESCAPE) {
            *to++ = KEY_ESCAPE;
            byte += KEY_ESCAPE + 1;
        }
        *to++ = (char)byte;
    }
    *to++ = KEY_END;
    return to;
}

/* ---- functions ---- */

static char *put_value(char *to, enum object_op op, const struct view *values, int64_t row)
{
    uint64_t bits = 0;
    bool is_float = values->type == DK_FLOAT64;
    if (!is_float && view_is_null(values, row))
        return NULL;
    if (values->type == DK_TEXT) {
        struct word string = word_at(values, row);
        return op == PICKLED ? put_string(to, string)
               : op == KEY   ? put_string_key(to, string)
                             : put_framed(to, string);
    }
    if (op == KEY)
        return is_float ? put_number_key(to, ((const double *)values->data)[row], 0)
                        : put_integer_key(to, view_int(values, row));
    memcpy(&bits, (const uint64_t *)values->data + row, sizeof(bits));
    if (op == RAW)
        return put_little_endian(to, bits, 8);
    return is_float ? put_opcode(to, BINFLOAT, __builtin_bswap64(bits), 8) : put_integer(to, bits);
}

static dk_status object_rule(struct function_use *use, dk_error *err)
{
    dk_type type = use->inputs[0].type;
    bool is_number = type == DK_INT64 || type == DK_FLOAT64;
    use->type = DK_TEXT;
    if (is_number ? use->function->op != FRAMED : type == DK_TEXT && use->function->op != RAW)
        return DK_OK;
    return error_set(err, DK_ETYPE, "%s cannot take %s", use->function->name, dk_type_name(type));
}

/* The row is reserved. */
static dk_status append_value(enum object_op op, const struct view *values, int64_t row,
                              struct vec *out)
{
    size_t most = OVERHEAD_MAX + (values->type == DK_TEXT ? 2 * word_at(values, row).nbytes : 0);
    DK_TRY(vec_reserve_text(out, most));
    char *pool = out->data, *end = put_value(pool + out->pool_nbytes, op, values, row);
    if (!end)
        return vec_append_null(out);
    out->pool_nbytes = (size_t)(end - pool);
    out->offsets[++out->nrows] = end - pool;
    return DK_OK;
}

static dk_status object_kernel(const struct column_function *function,
                               const struct view *const *inputs, int32_t ninputs, struct vec *out,
                               dk_error *err)
{
    (void)ninputs;
    dk_status status = vec_reset(out, inputs[0]->nrows);
    for (int64_t row = 0; status == DK_OK && row < inputs[0]->nrows; row++)
        status = append_value((enum object_op)function->op, inputs[0], row, out);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* No object has a string as short as a tag. */
static dk_status nulls_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    (void)function, (void)ninputs;
    if (vec_reset(out, 0) != DK_OK || vec_append_view(out, inputs[0]) != DK_OK)
        return error_nomem(err);
    for (int64_t row = 0; row < out->nrows; row++)
        if (word_at(inputs[0], row).nbytes == NULL_TAG_NBYTES)
            vec_set_null(out, row);
    return DK_OK;
}

static dk_status nulls_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_TEXT;
    return use->inputs[0].type == DK_TEXT
               ? DK_OK
               : error_set(err, DK_ETYPE, "%s needs strings", use->function->name);
}

#define OF_OBJECTS(called, number, says)                                                           \
    {                                                                                              \
        .name = "nested.object_" called, .op = (number), .help = (says), .least = 1, .most = 1,    \
        .fails = FAILS_NEVER, .rule = object_rule, .kernel = object_kernel                         \
    }

const struct column_function object_functions[] = {
    OF_OBJECTS("opcodes", PICKLED, "The opcodes of a number or string. NaN is a number."),
    OF_OBJECTS("bytes", RAW, "The eight bytes of a number, as NumPy pickles them."),
    OF_OBJECTS("key", KEY, "The key of a number or string."),
    OF_OBJECTS("frame", FRAMED, "The opcodes as one frame; missing if Python writes several."),
    {.name = "nested.object_nulls",
     .help = "The strings, of which those of one byte become nulls with that tag.",
     .least = 1,
     .most = 1,
     .fails = FAILS_NEVER,
     .rule = nulls_rule,
     .kernel = nulls_kernel},
    {0},
};
