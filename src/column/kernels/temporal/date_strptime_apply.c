/* Columns of strings as timestamps, with the errors of pandas. */
#include <time.h>

#include "base/calendar.h"
#include "base/utf8.h"
#include "column/kernels/temporal/date_parts.h"
#include "column/kernels/temporal/date_strptime.h"
#include "column/kernels/temporal/zone.h"

#define SHOWN_MAX 200

#define ADVICE                                                                                     \
    ". Pass errors=\"coerce\" to make it missing, or another `format`: \"ISO8601\" takes all "     \
    "forms "                                                                                       \
    "of that standard, and \"mixed\" infers the form of each string"

static int count_shown(struct word word)
{
    return (int)text_cut_nbytes(word.bytes, word.nbytes, SHOWN_MAX);
}

static dk_status refuse_string(const struct strptime_format *format, enum strptime_status status,
                               struct word string, size_t nremaining, dk_type type, dk_error *err)
{
    struct word source = format->source;
    int nshown = count_shown(string);
    if (status == STRPTIME_OUTSIDE)
        return timestamp_refuse_outside(string.bytes, (size_t)nshown, type, err);
    if (status == STRPTIME_ODD_OFFSET)
        return error_set(err, DK_EINVAL,
                         "the UTC offset of \"%.*s\" has seconds: pass format=\"mixed\"", nshown,
                         string.bytes);
    if (status == STRPTIME_NO_DAY)
        return error_set(err, DK_EINVAL, "day is out of range for month: \"%.*s\"" ADVICE, nshown,
                         string.bytes);
    if (status == STRPTIME_REMAINS) {
        struct word rest = {string.bytes + string.nbytes - nremaining, nremaining};
        return error_set(
            err, DK_EINVAL,
            "unconverted data remains when parsing with format \"%.*s\": \"%.*s\"" ADVICE,
            count_shown(source), source.bytes, count_shown(rest), rest.bytes);
    }
    if (format->is_any_iso)
        return error_set(err, DK_EINVAL, "Time data %.*s is not ISO8601 format" ADVICE, nshown,
                         string.bytes);
    return error_set(err, DK_EINVAL, "time data \"%.*s\" doesn't match format \"%.*s\"" ADVICE,
                     nshown, string.bytes, count_shown(source), source.bytes);
}

/* pandas reads "now" and "today" as the time of the call, in any format. False: it is neither. */
static bool read_now(struct word string, bool is_utc, int64_t *out)
{
    struct timespec now;
    struct tm local;
    bool is_now = word_equal(string, (struct word){"now", 3});
    if ((!is_now && !word_equal(string, (struct word){"today", 5})) ||
        clock_gettime(CLOCK_REALTIME, &now) != 0)
        return false;
    if (!(is_now && is_utc) && calendar_local(now.tv_sec, &local))
        now.tv_sec = calendar_utc_seconds(&local);
    *out = now.tv_sec * NS_PER_SECOND + now.tv_nsec / 1000 * 1000;
    return true;
}

static bool is_coerced(enum strptime_status status, enum strptime_errors errors)
{
    if (status == STRPTIME_MISSING || status == STRPTIME_ODD_OFFSET)
        return status == STRPTIME_MISSING;
    return errors >= (status == STRPTIME_OUTSIDE ? ERRORS_COERCE : ERRORS_COERCE_INVALID);
}

/* The last offset that was found to be that of the result's zone. */
struct known_offset {
    bool is_known;
    int32_t ahead;
};

static bool has_zone_of(dk_type type, const struct strptime_result *result,
                        struct known_offset *known)
{
    if (!result->has_offset || !type_zone(type))
        return !result->has_offset && !type_zone(type);
    if (!known->is_known || known->ahead != result->ahead)
        *known =
            (struct known_offset){zone_of_offset(result->ahead) == type_zone(type), result->ahead};
    return known->is_known;
}

dk_status strptime_apply(const struct strptime_format *format, enum strptime_errors errors,
                         bool is_utc, const struct view *in, struct vec *out, dk_error *err)
{
    struct known_offset known = {0};
    bool has_microseconds = type_unit(out->type) == UNIT_US;
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    int64_t *times = out->data;
    for (int64_t i = 0; i < in->nrows; i++) {
        struct strptime_result result = {0};
        struct word string = word_at(in, i);
        enum strptime_status status =
            view_is_null(in, i) ? STRPTIME_MISSING : strptime_read(format, string, &result);
        if (status == STRPTIME_READ) {
            if (!is_utc && !has_zone_of(out->type, &result, &known))
                return error_set(err, DK_EINVAL,
                                 "Mixed timezones detected: \"%.*s\" does not fit %s. Pass "
                                 "utc=True in to_datetime to convert to a common timezone",
                                 count_shown(string), string.bytes, dk_type_name(out->type));
            if (has_microseconds && result.ns % 1000)
                return error_set(err, DK_ETYPE,
                                 "\"%.*s\" has nanoseconds, which %s does not hold: pass a meta "
                                 "with the unit \"ns\"",
                                 count_shown(string), string.bytes, dk_type_name(out->type));
        } else if (status != STRPTIME_NO_MATCH || format->options.like_python ||
                   !read_now(string, is_utc, &result.ns)) {
            if (!is_coerced(status, errors))
                return refuse_string(format, status, string, result.nremaining, out->type, err);
            result.ns = 0;
            vec_set_null(out, i);
        }
        times[i] = result.ns;
    }
    return DK_OK;
}
