#include "column/types/index_codec.h"

#include <string.h>

#include "column/kernels/strings/words.h"
#include "column/nullable.h"

#define MARK 1

static void encode_level(const struct level *level, struct text *text)
{
    text_putc(text, (char)('a' + type_base(level->type)));
    if (type_base(level->type) != level->type)
        text_printf(text, "+%u+", type_above_base(level->type));
    if (level->parameters)
        text_printf(text, "[%zu]%s", strlen(level->parameters), level->parameters);
    if (level->name)
        text_printf(text, "%zu:%s", strlen(level->name), level->name);
    else
        text_putc(text, ':');
}

const char *index_fields_encode(struct index_fields fields, struct text *scratch)
{
    if (!fields.nlevels && (!fields.name || *fields.name != MARK))
        return fields.name;
    text_printf(scratch, "%c%s", MARK, fields.name ? fields.name : "");
    for (int32_t i = 0; i < fields.nlevels; i++)
        encode_level(&fields.levels[i], scratch);
    return scratch->failed ? NULL : scratch->data;
}

void index_fields_write(struct writer *out, struct index_fields fields)
{
    struct text scratch;
    text_init(&scratch, out->bytes.memory);
    writer_text(out, index_fields_encode(fields, &scratch));
    out->failed |= scratch.failed;
    text_deinit(&scratch);
}

/* Reads digits and the byte `end`. */
static bool read_number(const char **at, char end, size_t *out)
{
    for (*out = 0; **at >= '0' && **at <= '9' && *out < 1u << 28; ++*at)
        *out = 10 * *out + (size_t)(**at - '0');
    return *(*at)++ == end;
}

/* Reads a length, the byte `end`, and that many bytes. Without a length, `out->bytes` is NULL. */
static bool read_string(const char **at, char end, struct word *out)
{
    bool has_length = **at != end;
    if (!read_number(at, end, &out->nbytes) || strnlen(*at, out->nbytes) < out->nbytes)
        return false;
    out->bytes = has_length ? *at : NULL;
    *at += out->nbytes;
    return true;
}

static bool take_byte(const char **at, char wanted)
{
    bool is_next = **at == wanted;
    *at += is_next;
    return is_next;
}

struct encoded_level {
    dk_type type;
    struct word name, parameters;
};

static bool read_level(const char **at, struct encoded_level *out)
{
    unsigned base = (unsigned char)*(*at)++ - (unsigned)'a';
    size_t more = 0;
    if (base > 0xff || (take_byte(at, '+') && !read_number(at, '+', &more)))
        return false;
    *out = (struct encoded_level){.type = TYPE_OF_PARTS(base, more)};
    dk_type storage = type_plain(out->type);
    if (!type_is_valid(storage) && !type_is_fixed16(storage))
        return false;
    if (take_byte(at, '[') && !read_string(at, ']', &out->parameters))
        return false;
    return read_string(at, ':', &out->name);
}

static dk_status copy_string(struct arena *arena, struct word string, const char **out)
{
    *out = string.bytes ? arena_text(arena, string.bytes, string.nbytes) : NULL;
    return string.bytes && !*out ? DK_ENOMEM : DK_OK;
}

dk_status index_fields_decode(struct arena *arena, const char *encoded, struct index_fields *out)
{
    struct encoded_level level;
    int32_t count = 0;
    bool is_marked = encoded && encoded[0] == MARK;
    *out = index_named(is_marked && encoded[1] == MARK ? encoded + 1 : encoded);
    for (const char *at = is_marked ? encoded + 1 : ""; *at; count++)
        if (!read_level(&at, &level))
            return DK_OK;
    if (!count)
        return DK_OK;
    struct level *levels = arena_alloc(arena, (size_t)count * sizeof(*levels));
    if (!levels)
        return DK_ENOMEM;
    const char *at = encoded + 1;
    for (int32_t i = 0; i < count && read_level(&at, &level); i++) {
        levels[i].type = level.type;
        DK_TRY(copy_string(arena, level.name, &levels[i].name));
        DK_TRY(copy_string(arena, level.parameters, &levels[i].parameters));
    }
    *out = (struct index_fields){.nlevels = count, .levels = levels};
    return DK_OK;
}
