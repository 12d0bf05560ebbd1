/* Whole numbers as text. */
#ifndef IO_CSV_WHOLE_H
#define IO_CSV_WHOLE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Reads [sign] digits. A number for uint64 only is `*out` as its bits. */
enum csv_whole { CSV_NOT_WHOLE, CSV_WHOLE_INT64, CSV_WHOLE_UINT64, CSV_WHOLE_TOO_BIG };
enum csv_whole csv_whole_parse(const char *text, size_t nbytes, int64_t *out);

/* The int64 that a number in the form of floats is, exactly: "12.0", "1.2e1". False when it is no
 * whole number or too big. `text` must be what float_parse() reads. */
bool csv_whole_of_float(const char *text, size_t nbytes, int64_t *out);

#endif
