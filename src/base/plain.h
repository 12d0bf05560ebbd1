/* Text as C's own locale has it, with "." in numbers and letters of ASCII, whatever the host's
 * program has chosen with setlocale(). What writes or reads floats, or compares words without
 * regard to case, goes through this; the functions of <ctype.h> other than isdigit() and isxdigit()
 * ask the locale as well. */
#ifndef BASE_PLAIN_H
#define BASE_PLAIN_H

#include <locale.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>

#include <cdask/status.h>

/* Between the two the calling thread has C's own locale, in all functions of the C library. */
locale_t plain_begin(void);
void plain_end(locale_t before);

/* As snprintf() and vsnprintf(). */
int plain_printf(char *out, size_t nbytes, const char *format, ...) DK_PRINTF(3, 4);
int plain_vprintf(char *out, size_t nbytes, const char *format, va_list args) DK_PRINTF(3, 0);

/* As strerror(): in English.   Thread: any; the text is good until the thread's next call. */
const char *plain_strerror(int errnum);

/* Whether two words are the same but for the case of their letters; only the first `nbytes` of
 * `text` are looked at, which need not be terminated. */
bool plain_same(const char *text, const char *word);
bool plain_same_n(const char *text, size_t nbytes, const char *word);
bool plain_is_letter(char c);
bool plain_is_alphanumeric(char c);
static inline char plain_lower(char c)
{
    return c >= 'A' && c <= 'Z' ? (char)(c + 'a' - 'A') : c;
}

static inline bool plain_is_digit(int c)
{
    return c >= '0' && c <= '9';
}

static inline bool plain_is_space(int c)
{
    return c == ' ' || (c >= '\t' && c <= '\r');
}

/* Whether the first `nbytes` of `text` end with `word`, but for the case of their letters. */
bool plain_ends_with(const char *text, size_t nbytes, const char *word);

#endif
