/* Separators that are regular expressions: characters, classes and \s \d \w and their opposites,
 * each perhaps followed by ? * + {n} {n,} or {n,m}, and alternatives between them. Source:
 * pandas.read_csv, which splits lines by Python's re. */
#ifndef IO_CSV_PATTERN_H
#define IO_CSV_PATTERN_H

#include "column/kernels/strings/regex.h"

/* Errors: DK_EINVAL, which says what to write instead. */
dk_status csv_pattern_check(const char *pattern, dk_error *err) DK_NODISCARD;

/* As regex_compile_bytes().   Errors: the same, DK_ENOTSUP (it is too large), DK_ENOMEM. */
dk_status csv_pattern_compile(struct memory *memory, const char *pattern, struct regex **out,
                              dk_error *err) DK_NODISCARD;

#endif
