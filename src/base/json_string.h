/* Writing strings as JSON. */
#ifndef BASE_JSON_STRING_H
#define BASE_JSON_STRING_H

#include "base/text.h"

enum json_escapes {
    JSON_MINIMAL,          /* only quotes, backslashes and control characters are escaped */
    JSON_NUMERIC,          /* the same characters, each by its number */
    JSON_VALID_UTF8,       /* a byte that is not UTF-8 becomes a question mark */
    JSON_BINARY,           /* each byte is the character of that number */
    JSON_LIKE_PANDAS,      /* with short escapes such as \n */
    JSON_LIKE_PANDAS_ASCII /* also escapes slashes and all characters beyond ASCII */
};

/* Appends the string with its quotes. */
void json_put_string(struct text *out, const char *bytes, size_t nbytes, enum json_escapes escapes);

#endif
