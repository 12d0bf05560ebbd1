#include "base/json_string.h"

#include <stdio.h>

static void put_escape(struct text *out, unsigned code)
{
    char text[8];
    text_append(out, text, (size_t)snprintf(text, sizeof(text), "\\u%04x", code));
}

/* A character of several bytes. */
static void put_wide(struct text *out, const char *at, size_t length)
{
    static const unsigned char masks[] = {0, 0x7f, 0x1f, 0x0f, 0x07};
    unsigned code = (unsigned char)at[0] & masks[length];
    for (size_t i = 1; i < length; i++)
        code = code << 6 | ((unsigned char)at[i] & 0x3f);
    if (code > 0xffff) {
        put_escape(out, 0xd800 + ((code - 0x10000) >> 10));
        code = 0xdc00 + ((code - 0x10000) & 0x3ff);
    }
    put_escape(out, code);
}

/* Writes the first character, and returns its length. */
static size_t put_special(struct text *out, const char *at, size_t nbytes,
                          enum json_escapes escapes)
{
    static const char letters[] = "btnvfr"; /* of 8 to 13 */
    unsigned char c = (unsigned char)*at;
    size_t length = escapes == JSON_BINARY ? 1 : text_utf8_nbytes(at, nbytes);
    if ((c == '"' || c == '\\' || c == '/') && escapes != JSON_NUMERIC)
        text_append(out, (char[]){'\\', *at}, 2);
    else if (escapes >= JSON_LIKE_PANDAS && c >= '\b' && c <= '\r' && c != '\v')
        text_append(out, (char[]){'\\', letters[c - '\b']}, 2);
    else if (escapes == JSON_VALID_UTF8 && c >= ' ')
        text_append(out, length ? at : "?", length ? length : 1);
    else if (length > 1)
        put_wide(out, at, length);
    else
        put_escape(out, c);
    return length ? length : 1;
}

static bool is_plain(unsigned char c, enum json_escapes escapes)
{
    if (c > '~')
        return escapes == JSON_MINIMAL || escapes == JSON_NUMERIC || escapes == JSON_LIKE_PANDAS;
    return c >= ' ' && c != '"' && c != '\\' && (c != '/' || escapes != JSON_LIKE_PANDAS_ASCII);
}

void json_put_string(struct text *out, const char *bytes, size_t nbytes, enum json_escapes escapes)
{
    text_putc(out, '"');
    for (size_t i = 0; i < nbytes;) {
        size_t start = i;
        while (i < nbytes && is_plain((unsigned char)bytes[i], escapes))
            i++;
        if (i > start)
            text_append(out, bytes + start, i - start);
        if (i < nbytes)
            i += put_special(out, bytes + i, nbytes - i, escapes);
    }
    text_putc(out, '"');
}
