/* Whether a string is JSON.   Source: RFC 8259. */
#ifndef IO_JSON_VALID_H
#define IO_JSON_VALID_H

#include <stdbool.h>
#include <stddef.h>

/* NaN and the infinities count as numbers, as in Python. Values inside more than 1,000 brackets are
 * refused. The encoding of strings is not checked. */
bool json_is_valid(const char *bytes, size_t nbytes);

#endif
