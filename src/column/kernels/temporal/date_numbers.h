/* The quick way for columns of dates that are three numbers, of which the month may be a short
 * name, perhaps with a time to the second: 31.01.2024 21:30, 20240131T213000, 31-Jan-24. Most are
 * that ISO 8601's usual form is not. */
#ifndef COLUMN_KERNELS_DATE_NUMBERS_H
#define COLUMN_KERNELS_DATE_NUMBERS_H

#include "column/kernels/temporal/date_text.h"

#define DATE_NUMBERS_PADDING 32

/* The date that was read last, for the many rows that have the same; start with `{0}`. */
struct date_numbers {
    uint32_t key;
    int64_t day_ns;
};

/* Reads a text as date_read() would. DATE_NUMBERS_PADDING bytes behind the text are readable.
 * `*nclocks` is how many numbers the time has. False: date_read() must look. */
bool date_read_numbers(struct date_numbers *last, const struct date_form *form, const char *text,
                       size_t nbytes, uint8_t *nclocks, int64_t *out_ns);

#endif
