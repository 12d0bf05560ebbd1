/* Most lines have the keys of the line before, written in the same way. So the bytes between two
 * values are compared with those of the last time, and are parsed only if they differ. */
#include "io/json/splitter.h"

#define EXPECTED_NWORDS 6

/* The bytes up to the next value, such as `, "price": `, and the column of that value. */
struct json_expected {
    uint64_t words[EXPECTED_NWORDS];
    uint64_t last_mask;
    uint32_t nbytes; /* 0: nothing is expected */
    int32_t column;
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
                       const struct json_value *value, int32_t column)
{
    size_t nbytes = (size_t)(value->text - begin) - (value->kind == JSON_TEXT);
    if (nbytes > sizeof(expected->words))
        return;
    memcpy(expected->words, begin, nbytes);
    expected->last_mask = UINT64_MAX >> (8 * (7 - (nbytes - 1) % 8));
    expected->nbytes = (uint32_t)nbytes;
    expected->column = column;
}

static inline uint64_t eight_bytes(const char *at)
{
    uint64_t bytes;
    memcpy(&bytes, at, sizeof(bytes));
    return bytes;
}

static inline bool is_expected(const struct json_expected *expected, const char *at,
                               const char *end)
{
    if (!expected->nbytes || expected->nbytes >= (size_t)(end - at))
        return false;
    size_t last = (expected->nbytes - 1) / 8;
    for (size_t i = 0; i < last; i++)
        if (eight_bytes(at + 8 * i) != expected->words[i])
            return false;
    return !((eight_bytes(at + 8 * last) ^ expected->words[last]) & expected->last_mask);
}

/* ---- values ---- */

/* Its lowest bit that is set is the high bit of the first such byte. */
static inline uint64_t find_byte(uint64_t bytes, unsigned wanted)
{
    uint64_t differences = bytes ^ (JSON_EACH_BYTE * wanted);
    return (differences - JSON_EACH_BYTE) & ~differences & (JSON_EACH_BYTE * 0x80);
}

/* `begin` is after the opening quote. */
static inline const char *take_simple_string(const char *begin, const char *end,
                                             struct json_value *out)
{
    uint64_t escapes = 0;
    for (const char *at = begin; at < end; at += 8) {
        uint64_t bytes = eight_bytes(at), quotes = find_byte(bytes, '"');
        escapes |= find_byte(bytes, '\\') & (quotes ^ (quotes - 1));
        if (!quotes)
            continue;
        at += __builtin_ctzll(quotes) / 8;
        *out = (struct json_value){begin, (uint32_t)(at - begin), JSON_TEXT, escapes != 0};
        return at < end && at[-1] != '\\' ? at + 1 : NULL;
    }
    return NULL;
}

/* Takes a string without an escaped quote, a number without an exponent, or a literal. Returns the
 * position after it; NULL: the value has another form. */
static inline const char *take_simple_value(const char *at, const char *end, struct json_value *out)
{
    const char *after = NULL;
    enum json_kind kind = JSON_NUMBER;
    if (*at == '"')
        return take_simple_string(at + 1, end, out);
    if (*at == '-' || (*at >= '0' && *at <= '9')) {
        after = json_skip_up_to_nine(at, end, '-');
    } else if (memcmp(at, "null", 4) == 0 || memcmp(at, "true", 4) == 0) {
        kind = *at == 'n' ? JSON_NULL : JSON_TRUE;
        after = at + 4;
    } else if (memcmp(at, "false", 5) == 0) {
        kind = JSON_FALSE;
        after = at + 5;
    }
    if (!after || after >= end || (*after != ',' && *after != '}'))
        return NULL;
    *out = (struct json_value){at, (uint32_t)(after - at), (uint8_t)kind, false};
    return after;
}

/* Takes members while they are the expected ones. Returns the new `next`, the column after that of
 * the last member. */
static int32_t take_expected(const struct json_splitter *splitter, struct json_line *line,
                             int32_t next, struct json_value *values)
{
    const char *at = line->at, *end = line->end;
    struct json_value unwanted;
    while (is_expected(&splitter->expected[next], at, end)) {
        const struct json_expected *expected = &splitter->expected[next];
        int32_t position = splitter->positions[expected->column];
        const char *after = take_simple_value(at + expected->nbytes, end,
                                              position < 0 ? &unwanted : &values[position]);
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
            expect_key(&splitter->expected[next], begin, &value, column);
        if (splitter->positions[column] >= 0)
            values[splitter->positions[column]] = value;
        next = column + 1;
    }
}
