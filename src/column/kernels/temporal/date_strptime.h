/* Strings as timestamps, accepted and refused exactly as by pandas.to_datetime(format=...) in the C
 * locale. The readers of files are more tolerant (date_format.h). */
#ifndef COLUMN_KERNELS_DATE_STRPTIME_H
#define COLUMN_KERNELS_DATE_STRPTIME_H

#include "column/kernels/strings/words.h"

#define STRPTIME_ITEMS_MAX 64
#define STRPTIME_HEAD_MAX  24

struct strptime_options {
    /* Refuses what Python's datetime.strptime() does not read alike: %z, "ISO8601", leap seconds,
     * more than six digits of a fraction, and words such as "NaT". */
    bool like_python;
    /* %H and %I may have a blank for their first digit, as in later versions of Python. */
    bool pads_hour;
    bool pads_hour_of_half;
};

struct strptime_format {
    struct word source; /* borrowed */
    struct strptime_options options;
    bool is_any_iso; /* the format is "ISO8601" */
    /* The source with one blank for each run of whitespace. An item is a directive or a byte. */
    char items[2 * STRPTIME_ITEMS_MAX];
    size_t nbytes;
    /* The first items as most strings have them: with all digits, and single blanks. */
    struct strptime_head {
        size_t items_nbytes;
        size_t nbytes;                   /* 0: there is no head */
        char pattern[STRPTIME_HEAD_MAX]; /* '0' for a digit */
        char slack[STRPTIME_HEAD_MAX];   /* 0x7f minus how far a byte may differ from it */
        int8_t places[6];                /* of %Y, %m, %d, %H, %M and %S; -1: it is not there */
    } head;
};

/* Errors: DK_ENOTSUP (other directives, or one that occurs twice; too long). */
dk_status strptime_compile(struct word format, struct strptime_options options,
                           struct strptime_format *out, dk_error *err) DK_NODISCARD;

enum strptime_status {
    STRPTIME_READ,
    STRPTIME_MISSING, /* "", "NaT" and the like */
    STRPTIME_NO_MATCH,
    STRPTIME_REMAINS,   /* only its beginning matches */
    STRPTIME_NO_DAY,    /* such as February 30 */
    STRPTIME_OUTSIDE,   /* of what nanoseconds hold */
    STRPTIME_ODD_OFFSET /* one with seconds */
};

struct strptime_result {
    int64_t ns; /* of UTC, if it has an offset */
    bool has_offset;
    int32_t ahead;     /* in seconds */
    size_t nremaining; /* bytes, of STRPTIME_REMAINS */
};

enum strptime_status strptime_read(const struct strptime_format *format, struct word string,
                                   struct strptime_result *out);

/* Which strings give a missing timestamp and no error. */
enum strptime_errors {
    ERRORS_RAISE,
    ERRORS_COERCE_INVALID, /* those that are no timestamps */
    ERRORS_COERCE          /* also timestamps outside the range of nanoseconds */
};

/* Unless `is_utc`, strings must have the offset of the zone of `out`, or like it none.
 * Errors: DK_EINVAL, DK_EOVERFLOW (outside the range, for another unit than nanoseconds),
 * DK_ENOMEM. */
dk_status strptime_apply(const struct strptime_format *format, enum strptime_errors errors,
                         bool is_utc, const struct view *in, struct vec *out,
                         dk_error *err) DK_NODISCARD;

#endif
