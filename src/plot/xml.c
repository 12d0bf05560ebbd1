#include "plot/xml.h"

#include <string.h>

#define REPLACEMENT "\xef\xbf\xbd"

/* U+FFFE and U+FFFF are valid UTF-8, but XML excludes them. */
static bool is_noncharacter(const char *bytes, size_t length)
{
    return length == 3 && memcmp(bytes, REPLACEMENT, 3) > 0;
}

size_t xml_put_character(struct text *text, const char *bytes, size_t nbytes)
{
    size_t length = text_utf8_nbytes(bytes, nbytes);
    if (!length || is_noncharacter(bytes, length))
        text_puts(text, REPLACEMENT);
    else if ((unsigned char)*bytes < 0x20)
        text_putc(text, ' ');
    else if (*bytes == '&')
        text_puts(text, "&amp;");
    else
        text_append(text, bytes, length);
    return length ? length : 1;
}

void xml_put(struct text *text, const char *string)
{
    const char *start = string, *end = string + strlen(string);
    while (string < end) {
        /* Character data may hold ">", but not "]]>". */
        bool ends_section = string - start >= 2 && memcmp(string - 2, "]]>", 3) == 0;
        const char *entity = *string == '<' ? "&lt;" : ends_section ? "&gt;" : NULL;
        if (entity)
            text_puts(text, entity);
        string += entity ? 1 : xml_put_character(text, string, (size_t)(end - string));
    }
}
