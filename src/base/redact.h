/* Keeps the credentials in URLs out of messages and logs: the password of "user:password@", a token
 * that stands alone before the "@" of an HTTP URL, and every value in a query string. Each becomes
 * "***", or as many stars as it has characters if that is less. python/cdask/_support/_redact.py
 * applies the same rules to the messages of Python. */
#ifndef BASE_REDACT_H
#define BASE_REDACT_H

#include <stdarg.h>
#include <stddef.h>

#include <cdask/status.h>

/* Redacts `nbytes` of `string` in place and returns the new length. Writes no terminator. */
size_t redact_urls(char *string, size_t nbytes);

/* plain_vprintf() for messages. It redacts before it truncates, because a URL that is cut off
 * before its "@" no longer shows where its password is. */
int redact_vprintf(char *out, size_t nbytes, const char *format, va_list args) DK_PRINTF(3, 0);

/* Refuses the address of a node if it has a password, without repeating that: an address
 * may lack the "://" by which messages recognise a URL.   Errors: DK_EINVAL. */
dk_status redact_check_address(const char *address, dk_error *err) DK_NODISCARD;

#endif
