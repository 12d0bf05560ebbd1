#include "base/plain.h"

#include <stdio.h>
#include <string.h>

#include "platform/libc.h"

/* The C library has this locale ready: it takes no memory, need not be freed and cannot fail. */
locale_t plain_begin(void)
{
    return uselocale(newlocale(LC_ALL_MASK, "C", (locale_t)0));
}

void plain_end(locale_t before)
{
    uselocale(before);
}

int plain_vprintf(char *out, size_t nbytes, const char *format, va_list args)
{
    locale_t before = plain_begin();
    int length = vsnprintf(out, nbytes, format, args);
    plain_end(before);
    return length;
}

int plain_printf(char *out, size_t nbytes, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    int length = plain_vprintf(out, nbytes, format, args);
    va_end(args);
    return length;
}

const char *plain_strerror(int errnum)
{
    return strerror_l(errnum, newlocale(LC_ALL_MASK, "C", (locale_t)0));
}

bool plain_same_n(const char *text, size_t nbytes, const char *word)
{
    for (size_t i = 0; i < nbytes; i++)
        if (!word[i] || plain_lower(text[i]) != plain_lower(word[i]))
            return false;
    return !word[nbytes];
}

bool plain_same(const char *text, const char *word)
{
    return plain_same_n(text, strlen(text), word);
}

bool plain_is_alphanumeric(char c)
{
    return plain_is_letter(c) || (c >= '0' && c <= '9');
}

bool plain_is_letter(char c)
{
    return plain_lower(c) >= 'a' && plain_lower(c) <= 'z';
}

bool plain_ends_with(const char *text, size_t nbytes, const char *word)
{
    size_t length = strlen(word);
    return nbytes >= length && plain_same_n(text + nbytes - length, length, word);
}
