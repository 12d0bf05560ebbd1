/* Numbers and durations as text and back, as Python writes and reads them, whatever the process's
 * locale. */
#ifndef KERNELS_NUMBER_TEXT_H
#define KERNELS_NUMBER_TEXT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define NUMBER_TEXT_MAX 40

/* The shortest text that reads back to `value` ("0.1", "1e+16", "inf", "nan"); returns its length,
 * not terminated.   Source: Python repr(); float32 as numpy prints it, with an exponent from 1e6
 * on. */
size_t number_format_float64(double value, char out[NUMBER_TEXT_MAX]);
size_t number_format_float32(float value, char out[NUMBER_TEXT_MAX]);
size_t number_format_uint64(uint64_t value, bool negative, char out[NUMBER_TEXT_MAX]);
/* "-1 days +23:59:53.500000": six digits behind the point, nine when needed, none when zero.
 * Source: pandas str(Timedelta). */
size_t number_format_duration(int64_t ns, char out[NUMBER_TEXT_MAX]);
/* A duration of `count` ticks, with 0, 6 or 9 `digits` behind the seconds, or DAYS_ONLY. Days are
 * rounded down, so the time of day is never negative: "-1 days +23:59:59". */
#define DAYS_ONLY (-1)
size_t number_format_ticks(int64_t count, int64_t tick_ns, int digits, char out[NUMBER_TEXT_MAX]);

/* Digits with an optional sign, point and exponent, and with blanks around, as the nearest double.
 */
bool number_parse_decimal(const char *text, size_t nbytes, double *out);
/* Digits with an optional sign, and with blanks around. False also beyond the range of int64. */
bool number_parse_int64(const char *text, size_t nbytes, int64_t *out);
/* "inf" or "infinity" in any case, with an optional sign. */
bool number_parse_infinity(const char *text, size_t nbytes, double *out);
/* A number of JSON or an infinity, with the rounding of pandas' parser: 0.35 is
 * 0.35000000000000003. False also if the digits before the point exceed 64 bits.   Source:
 * pandas.read_json(). */
bool number_parse_ujson(const char *text, size_t nbytes, double *out);

/* What Python's float() reads: blanks around, "_" between digits, "inf", "Infinity" and "nan" in
 * any case. */
bool number_parse_float64(const char *text, size_t nbytes, double *out);
/* What Python's int() reads. False also when the magnitude is beyond 64 bits. */
bool number_parse_uint64(const char *text, size_t nbytes, bool *negative, uint64_t *magnitude);

#endif
