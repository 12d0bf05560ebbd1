/* Timestamps as strings in a format of strftime(), with the names of the C locale.
 * Source of the semantics: pandas Series.dt.strftime. */
#ifndef COLUMN_KERNELS_DATE_STRFTIME_H
#define COLUMN_KERNELS_DATE_STRFTIME_H

#include "column/kernels/strings/words.h"

#define STRFTIME_ITEMS_MAX 128

struct strftime_format {
    struct strftime_item {
        char directive; /* 0: `byte` stands for itself */
        char byte;      /* of a number: what it is padded with; 0: nothing */
    } items[STRFTIME_ITEMS_MAX];
    int32_t count;
    size_t most_nbytes; /* of a string */
};

/* Errors: DK_ENOTSUP (a directive that depends on the system or its locale; too long). */
dk_status strftime_compile(struct word format, struct strftime_format *out,
                           dk_error *err) DK_NODISCARD;

/* Timestamps with a zone give their local time.   Errors: DK_ENOMEM, those of zone_read(). */
dk_status strftime_apply(const struct strftime_format *format, const struct view *in,
                         struct vec *out, dk_error *err) DK_NODISCARD;

#endif
