/* Most lines have the keys of the line before, written in the same way. So the bytes between two
 * values are compared with those of the last time, and are parsed only if they differ. */
#include "io/json/splitter.h"

#include "io/json/bytes.h"

/* The bytes up to the next value, such as `, "price": `, and the column of that value. */
struct json_expected {
    char bytes[3 * sizeof(json_bytes)];
    unsigned last_bits; /* of the bytes that count in the last 16 */
    uint32_t nbytes;    /* 0: nothing is expected */
    int32_t column;
    int32_t position; /* of that column among the values */
};

dk_status json_splitter_init(struct json_splitter *splitter, const struct json_source *source,
                             const int32_t *columns, int32_t ncolumns)
{
    size_t count = (size_t)source->ncolumns;
    *splitter = (struct json_splitter){.source = source, .nvalues = ncolumns};
    text_init(&splitter->name, source->memory);
    splitter->positions = memory_alloc(source->memory, count * sizeof(*splitter->positions));
    splitter->expected = memory_calloc(source->memory, (count + 1) * sizeof(*splitter->expected));
    if (!splitter->positions || !splitter->expected)
        return DK_ENOMEM;
    for (size_t i = 0; i < count; i++)
        splitter->positions[i] = -1;
    for (int32_t i = 0; i < ncolumns; i++)
        splitter->positions[columns[i]] = i;
    return DK_OK;
}

void json_splitter_deinit(struct json_splitter *splitter)
{
    struct memory *memory = splitter->source->memory;
    size_t count = (size_t)splitter->source->ncolumns;
    text_deinit(&splitter->name);
    memory_free(memory, splitter->positions, count * sizeof(*splitter->positions));
    memory_free(memory, splitter->expected, (count + 1) * sizeof(*splitter->expected));
}

/* ---- keys ---- */

/* What is written may have zeros, as which a known name ends. */
static bool is_name(const char *known, const char *name, size_t nbytes)
{
    for (size_t i = 0; i < nbytes; i++)
        if (known[i] != name[i] || !known[i])
            return false;
    return !known[nbytes];
}

/* The column of this name, -1: none. `next` is where it probably is. */
static int32_t find_column(struct json_splitter *splitter, const struct json_value *name,
                           int32_t next)
{
    const struct json_source *source = splitter->source;
    const char *text = name->text;
    size_t nbytes = name->nbytes;
    if (name->has_escapes) {
        splitter->name.length = 0;
        (void)json_unescape(name, &splitter->name);
        text = splitter->name.length ? splitter->name.data : "";
        nbytes = splitter->name.length;
    }
    for (int32_t i = 0; i < source->ncolumns; i++) {
        int32_t at = next + i < source->ncolumns ? next + i : next + i - source->ncolumns;
        if (is_name(source->columns[at].name, text, nbytes))
            return at;
    }
    return -1;
}

static void expect_key(struct json_expected *expected, const char *begin,
                       const struct json_value *value, int32_t column, int32_t position)
{
    size_t nbytes = (size_t)(value->text - begin) - (value->kind == JSON_TEXT);
    if (nbytes > sizeof(expected->bytes))
        return;
    memcpy(expected->bytes, begin, nbytes);
    expected->last_bits = (2U << (nbytes - 1) % sizeof(json_bytes)) - 1;
    expected->nbytes = (uint32_t)nbytes;
    expected->column = column;
    expected->position = position;
}

static inline unsigned differing_bits(const char *a, const char *b)
{
    return json_bits((json_bytes)(json_load(a) == json_load(b))) ^ 0xffff;
}

static inline bool is_expected(const struct json_expected *expected, const char *at,
                               const char *end)
{
    if (!expected->nbytes || expected->nbytes >= (size_t)(end - at))
        return false;
    size_t i = 0;
    for (; i + sizeof(json_bytes) < expected->nbytes; i += sizeof(json_bytes))
        if (differing_bits(at + i, expected->bytes + i))
            return false;
    return !(differing_bits(at + i, expected->bytes + i) & expected->last_bits);
}

/* ---- values ---- */

/* Whether an odd number of backslashes precede a quote. The opening quote ends the search. */
static bool is_escaped(const char *quote)
{
    const char *at = quote;
    while (at[-1] == '\\')
        at--;
    return (quote - at) % 2 != 0;
}

/* memchr() has the widest vectors of the machine. `out` NULL: the value is not wanted. */
static const char *take_long_string(const char *begin, const char *end, struct json_value *out)
{
    const char *quote = memchr(begin, '"', (size_t)(end - begin));
    while (quote && is_escaped(quote))
        quote = memchr(quote + 1, '"', (size_t)(end - quote - 1));
    if (!quote)
        return NULL;
    uint32_t nbytes = (uint32_t)(quote - begin);
    if (out)
        *out = (struct json_value){begin, nbytes, JSON_TEXT, memchr(begin, '\\', nbytes) != NULL};
    return quote + 1;
}

/* The bits of the next 32 bytes that are `wanted`. */
static inline unsigned find_byte(const char *at, signed char wanted)
{
    return json_bits((json_bytes)(json_load(at) == wanted)) |
           json_bits((json_bytes)(json_load(at + sizeof(json_bytes)) == wanted)) << 16;
}

/* `begin` is after the opening quote. */
static inline const char *take_string(const char *begin, const char *end, struct json_value *out)
{
    unsigned quotes = find_byte(begin, '"');
    const char *quote = quotes ? begin + __builtin_ctz(quotes) : end;
    if (quote >= end || quote[-1] == '\\')
        return take_long_string(begin, end, out);
    if (out)
        *out = (struct json_value){begin, (uint32_t)(quote - begin), JSON_TEXT,
                                   (find_byte(begin, '\\') & (quotes ^ (quotes - 1))) != 0};
    return quote + 1;
}

/* The position after the bracket that closes the one at `at`; NULL: there is none. */
static const char *skip_nested(const char *at, const char *end)
{
    for (int64_t depth = 0; at && at < end;) {
        json_bytes bytes = json_load(at), braces = bytes | ('{' - '[');
        unsigned marks =
            json_bits((json_bytes)((bytes == '"') | (braces == '{') | (braces == '}')));
        at += marks ? (size_t)__builtin_ctz(marks) : sizeof(bytes);
        if (!marks || at >= end)
            continue;
        char mark = *at++;
        if (mark == '"')
            at = take_string(at, end, NULL);
        else if (mark == '{' || mark == '[')
            depth++;
        else if (--depth == 0)
            return at;
    }
    return NULL;
}

/* Takes a value, unless it has an exponent or blanks around it. Returns the position after it;
 * NULL: the value has another form. */
static inline const char *take_simple_value(const char *at, const char *end, struct json_value *out)
{
    static const char bool_endings[2][8] = {"true", "alse"};
    const char *after = NULL;
    enum json_kind kind = JSON_NUMBER;
    if (*at == '"')
        return take_string(at + 1, end, out);
    int is_false = *at == 'f'; /* no branch could predict it */
    if (*at == '-' || (*at >= '0' && *at <= '9')) {
        after = json_skip_up_to_nine(at, end, '-');
    } else if (memcmp(at + is_false, bool_endings[is_false], 4) == 0) {
        kind = (enum json_kind)(JSON_TRUE + is_false);
        after = at + 4 + is_false;
    } else if (memcmp(at, "null", 4) == 0) {
        kind = JSON_NULL;
        after = at + 4;
    } else if (*at == '{' || *at == '[') {
        kind = JSON_NESTED;
        after = skip_nested(at, end);
    }
    if (!after || after >= end || (*after != ',' && *after != '}'))
        return NULL;
    if (out)
        *out = (struct json_value){at, (uint32_t)(after - at), (uint8_t)kind, false};
    return after;
}

/* Takes members while they are the expected ones. Returns the new `next`, the column after that of
 * the last member. */
static int32_t take_expected(const struct json_splitter *splitter, struct json_line *line,
                             int32_t next, struct json_value *values)
{
    const char *at = line->at, *end = line->end;
    while (is_expected(&splitter->expected[next], at, end)) {
        const struct json_expected *expected = &splitter->expected[next];
        int32_t position = expected->position;
        const char *after =
            take_simple_value(at + expected->nbytes, end, position < 0 ? NULL : &values[position]);
        if (!after)
            break;
        at = after;
        next = expected->column + 1;
    }
    line->has_begun |= next != 0;
    line->at = at;
    return next;
}

dk_status json_split(struct json_splitter *splitter, struct json_line *line,
                     struct json_value *values)
{
    struct json_value name, value;
    splitter->unknown.text = NULL;
    for (int32_t i = 0; i < splitter->nvalues; i++)
        values[i].kind = JSON_NULL;
    for (int32_t next = 0;;) {
        bool can_expect = next || !line->has_begun; /* no brace follows an unknown first key */
        if (can_expect)
            next = take_expected(splitter, line, next, values);
        const char *begin = line->at;
        bool is_closed = next && begin + 1 == line->end && *begin == '}';
        if (is_closed || !json_line_next(line, &name, &value))
            return splitter->name.failed ? DK_ENOMEM : DK_OK;
        int32_t column = find_column(splitter, &name, next);
        if (column < 0) {
            splitter->unknown = splitter->unknown.text ? splitter->unknown : name;
            continue;
        }
        if (can_expect)
            expect_key(&splitter->expected[next], begin, &value, column,
                       splitter->positions[column]);
        if (splitter->positions[column] >= 0)
            values[splitter->positions[column]] = value;
        next = column + 1;
    }
}
