/* The parts of JSON documents, as Python's json.loads() reads them. All functions but
 * "nested.json_checked" expect one valid value without whitespace around it. */
#include "column/functions/nested.h"

#include "base/json_line.h"
#include "column/functions/rules.h"
#include "column/nested/values.h"

/* Python's limits on recursion and on the digits of an integer depend on settings. */
#define BRACKETS_MAX 200
#define DIGITS_MAX   640

enum json_op { CHECKED, MEMBER, STRING, CLASS, LENGTH };
enum json_class { OF_DICT, OF_LIST, OF_STR, OF_INT, OF_FLOAT, OF_BOOL, OF_NONE };

static const struct word missing = {0};

static bool is_within_limits(struct word json)
{
    size_t nbrackets = 0, ndigits = 0;
    for (size_t i = 0; json.nbytes > BRACKETS_MAX && i < json.nbytes; i++) {
        char c = json.bytes[i];
        nbrackets += c == '[' || c == '{';
        ndigits = c >= '0' && c <= '9' ? ndigits + 1 : 0;
        if (nbrackets > BRACKETS_MAX || ndigits > DIGITS_MAX)
            return false;
    }
    return json.nbytes <= UINT32_MAX;
}

static struct word checked(struct word json)
{
    if (!is_within_limits(json) || !json_is_valid(json.bytes, json.nbytes))
        return missing;
    for (; (unsigned char)json.bytes[0] <= ' '; json.nbytes--)
        json.bytes++;
    while ((unsigned char)json.bytes[json.nbytes - 1] <= ' ')
        json.nbytes--;
    return json;
}

static struct json_line inside(struct word json)
{
    return (struct json_line){.at = json.bytes, .end = json.bytes + json.nbytes};
}

static struct word with_quotes(struct json_value value)
{
    size_t nquotes = value.kind == JSON_TEXT;
    return (struct word){value.text - nquotes, value.nbytes + 2 * nquotes};
}

/* Half a surrogate pair becomes U+FFFD, where Python keeps it. */
static struct word unescaped(struct json_value string, struct text *scratch)
{
    if (!string.has_escapes)
        return (struct word){string.text, string.nbytes};
    scratch->length = 0;
    if (!json_unescape(&string, scratch) || scratch->failed)
        return missing;
    return (struct word){scratch->data, scratch->length};
}

static struct word string_of(struct word json, struct text *scratch)
{
    if (json.nbytes < 2 || json.bytes[0] != '"')
        return missing;
    bool has_escapes = memchr(json.bytes, '\\', json.nbytes) != NULL;
    struct json_value string = {json.bytes + 1, (uint32_t)(json.nbytes - 2), JSON_TEXT,
                                has_escapes};
    return unescaped(string, scratch);
}

/* The last one of that name counts. */
static struct word member_of(struct word json, struct word wanted, struct text *scratch)
{
    struct json_value name, value;
    struct word found = missing;
    for (struct json_line members = inside(json); json_line_next(&members, &name, &value);)
        if (word_equal(unescaped(name, scratch), wanted))
            found = with_quotes(value);
    return found;
}

static int64_t length_of(struct word json)
{
    struct json_value value;
    int64_t count = 0;
    for (struct json_line items = inside(json); json_list_next(&items, &value);)
        count++;
    return count;
}

static struct word item_of(struct word json, int64_t position)
{
    struct json_value value;
    position += position < 0 ? length_of(json) : 0;
    for (struct json_line items = inside(json); position >= 0 && json_list_next(&items, &value);)
        if (position-- == 0)
            return with_quotes(value);
    return missing;
}

static enum json_class class_of(struct word json)
{
    switch (json.bytes[0]) {
    case '{':
        return OF_DICT;
    case '[':
        return OF_LIST;
    case '"':
        return OF_STR;
    case 't':
    case 'f':
        return OF_BOOL;
    case 'n':
        return OF_NONE;
    default:
        break;
    }
    for (size_t i = json.bytes[0] == '-'; i < json.nbytes; i++)
        if (json.bytes[i] < '0' || json.bytes[i] > '9')
            return OF_FLOAT;
    return OF_INT;
}

static struct word part_of(enum json_op op, struct word json, const struct view *key,
                           struct text *scratch)
{
    if (op != MEMBER)
        return op == CHECKED ? checked(json) : string_of(json, scratch);
    return key->type == DK_TEXT ? member_of(json, word_at(key, 0), scratch)
                                : item_of(json, view_int(key, 0));
}

static dk_status json_rule(struct function_use *use, dk_error *err)
{
    const struct function_input *key = &use->inputs[1];
    use->type = use->function->op >= CLASS ? DK_INT64 : DK_TEXT;
    if (use->inputs[0].type == DK_TEXT &&
        (use->ninputs == 1 || (has_value(key) && (key->type == DK_TEXT || key->type == DK_INT64))))
        return DK_OK;
    return error_set(err, DK_ETYPE, "%s needs strings, and a key must be a literal",
                     use->function->name);
}

static dk_status json_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    enum json_op op = (enum json_op)function->op;
    struct text scratch;
    text_init(&scratch, out->memory);
    dk_status status = vec_reset(out, inputs[0]->nrows);
    for (int64_t row = 0; status == DK_OK && row < inputs[0]->nrows; row++) {
        struct word json = view_is_null(inputs[0], row) ? missing : word_at(inputs[0], row);
        if (op >= CLASS) {
            int64_t *numbers = out->data;
            numbers[row] = !json.nbytes  ? -1
                           : op == CLASS ? (int64_t)class_of(json)
                                         : length_of(json);
            continue;
        }
        struct word part = json.nbytes ? part_of(op, json, inputs[ninputs - 1], &scratch) : missing;
        status = scratch.failed ? DK_ENOMEM
                 : part.bytes   ? vec_append_text(out, part.bytes, part.nbytes)
                                : vec_append_null(out);
    }
    text_deinit(&scratch);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

#define OF_JSON(called, number, count, names, says)                                                \
    {                                                                                              \
        .name = "nested.json_" called, .op = (number), .help = (says), .parameters = (names),      \
        .least = (count), .most = (count), .fails = FAILS_NEVER, .rule = json_rule,                \
        .kernel = json_kernel                                                                      \
    }

const struct column_function json_functions[] = {
    OF_JSON("checked", CHECKED, 1, NULL, "The stripped document; missing if Python may refuse it."),
    OF_JSON("member", MEMBER, 2, "key",
            "The JSON for a name or position; missing if there is none."),
    OF_JSON("string", STRING, 1, NULL, "A string without its quotes and escapes."),
    OF_JSON("class", CLASS, 1, NULL,
            "0 to 6 for dict, list, str, int, float, bool and None; else -1."),
    OF_JSON("length", LENGTH, 1, NULL, "The number of items in an array."),
    {0},
};
