#include "column/kernels/temporal/date_strftime.h"

#include "column/kernels/elementwise/validity.h"
#include "column/kernels/temporal/date_parts.h"
#include "column/kernels/temporal/date_scan.h"
#include "column/kernels/temporal/zone.h"

/* ---- compiling ---- */

/* The numbers of two digits, which "%-d" and so on leave unpadded. */
#define PAIRS "demHIMSUWV"

/* What a directive stands for that is made of others; NULL: it is not. */
static const char *expansion_of(char directive)
{
    static const char *const rows[] = {"F%Y-%m-%d", "T%H:%M:%S", "D%m/%d/%y", "R%H:%M",
                                       "h%b",       "n\n",       "t\t"};
    for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++)
        if (rows[i][0] == directive)
            return rows[i] + 1;
    return NULL;
}

static bool add_item(struct strftime_format *out, char directive, char byte)
{
    if (out->count == STRFTIME_ITEMS_MAX)
        return false;
    out->items[out->count++] = (struct strftime_item){directive, byte};
    out->most_nbytes += !directive ? 1 : strchr(PAIRS, directive) ? 2 : DATE_NAME_MAX;
    return true;
}

static bool add_format(struct strftime_format *out, struct rest format);

/* `format` is behind a percent sign. */
static bool add_directive(struct strftime_format *out, struct rest *format)
{
    bool is_unpadded = take(format, '-');
    char directive = peek(format);
    if (!directive)
        return false;
    format->at++;
    if (strchr(PAIRS, directive))
        return add_item(out, directive, (char)(is_unpadded ? 0 : directive == 'e' ? ' ' : '0'));
    const char *expansion = expansion_of(directive);
    if (is_unpadded)
        return false;
    if (expansion)
        return add_format(out, (struct rest){expansion, expansion + strlen(expansion)});
    if (directive == '%')
        return add_item(out, 0, '%');
    return strchr("YyGfpjaAbBuwz", directive) && add_item(out, directive, '0');
}

static bool add_format(struct strftime_format *out, struct rest format)
{
    while (format.at < format.end) {
        char byte = *format.at++;
        if (!byte || !(byte == '%' ? add_directive(out, &format) : add_item(out, 0, byte)))
            return false;
    }
    return true;
}

dk_status strftime_compile(struct word format, struct strftime_format *out, dk_error *err)
{
    out->count = 0;
    out->most_nbytes = 0;
    if (add_format(out, (struct rest){format.bytes, format.bytes + format.nbytes}))
        return DK_OK;
    return error_set(err, DK_ENOTSUP,
                     "the format is too long, or has other directives than %%Y %%y %%m %%d %%e %%H "
                     "%%I %%M %%S %%f %%p %%j %%a %%A %%b %%B %%u %%w %%U %%W %%V %%G %%z %%F %%T "
                     "%%D %%R");
}

/* ---- writing ---- */

struct moment {
    int64_t days;
    struct civil date;
    uint64_t ns; /* since midnight */
    uint32_t seconds;
    bool has_zone;
    int64_t offset_ns;
};

static inline char *put_pair(char *out, uint32_t value, char padding)
{
    *out = (char)(value < 10 ? padding : (char)('0' + value / 10));
    out += *out != 0;
    *out = (char)('0' + value % 10);
    return out + 1;
}

static inline char *put_number(char *out, uint32_t value, int ndigits)
{
    for (int i = ndigits - 1; i >= 0; i--, value /= 10)
        out[i] = (char)('0' + value % 10);
    return out + ndigits;
}

static char *put_name(char *out, const char name[DATE_NAME_MAX], bool is_short)
{
    memcpy(out, name, DATE_NAME_MAX);
    out[0] ^= 0x20;
    return out + (is_short ? 3 : strlen(name));
}

static char *put_offset(char *out, int64_t offset_ns)
{
    uint32_t seconds = (uint32_t)((offset_ns < 0 ? -offset_ns : offset_ns) / NS_PER_SECOND);
    *out++ = offset_ns < 0 ? '-' : '+';
    out = put_number(out, seconds / 3600 * 100 + seconds / 60 % 60, 4);
    return seconds % 60 ? put_number(out, seconds % 60, 2) : out;
}

/* The directives that count weeks, or days of the week or the year. */
static char *put_counted(char *out, struct strftime_item item, const struct moment *at)
{
    uint32_t weekday = (uint32_t)weekday_of(at->days), from_sunday = (weekday + 1) % 7;
    switch (item.directive) {
    case 'a':
    case 'A':
        return put_name(out, WEEKDAY_NAMES[weekday], item.directive == 'a');
    case 'u':
    case 'w':
        return put_number(out, item.directive == 'u' ? weekday + 1 : from_sunday, 1);
    case 'G':
        return put_number(out, (uint32_t)iso_field_of(ISO_YEAR, at->days), 4);
    case 'V':
        return put_pair(out, (uint32_t)iso_field_of(ISO_WEEK, at->days), item.byte);
    default:
        break;
    }
    uint32_t ndays = (uint32_t)(at->days - days_from_civil(at->date.year, 1, 1));
    if (item.directive == 'j')
        return put_number(out, ndays + 1, 3);
    return put_pair(out, (ndays + 7 - (item.directive == 'U' ? from_sunday : weekday)) / 7,
                    item.byte);
}

static inline char *put_item(char *out, struct strftime_item item, const struct moment *at)
{
    switch (item.directive) {
    case 0:
        *out = item.byte;
        return out + 1;
    case 'Y':
        return put_number(out, (uint32_t)at->date.year, 4);
    case 'y':
        return put_number(out, (uint32_t)at->date.year % 100, 2);
    case 'm':
        return put_pair(out, (uint32_t)at->date.month, item.byte);
    case 'd':
    case 'e':
        return put_pair(out, (uint32_t)at->date.day, item.byte);
    case 'H':
        return put_pair(out, at->seconds / 3600, item.byte);
    case 'I':
        return put_pair(out, (at->seconds / 3600 + 11) % 12 + 1, item.byte);
    case 'M':
        return put_pair(out, at->seconds / 60 % 60, item.byte);
    case 'S':
        return put_pair(out, at->seconds % 60, item.byte);
    case 'f':
        return put_number(out, (uint32_t)(at->ns / 1000 % 1000000), 6);
    case 'p':
        out[0] = at->seconds < 12 * 3600 ? 'A' : 'P';
        out[1] = 'M';
        return out + 2;
    case 'b':
    case 'B':
        return put_name(out, MONTH_NAMES[at->date.month - 1], item.directive == 'b');
    case 'z':
        return at->has_zone ? put_offset(out, at->offset_ns) : out;
    default:
        return put_counted(out, item, at);
    }
}

dk_status strftime_apply(const struct strftime_format *format, const struct view *in,
                         struct vec *out, dk_error *err)
{
    struct zone zone;
    struct moment at = {.has_zone = type_zone(in->type) != 0};
    const int64_t *times = in->data;
    if (at.has_zone)
        DK_TRY(zone_read(&zone, type_zone(in->type), err));
    if (vec_reset(out, in->nrows) != DK_OK ||
        words_reserve(out, (size_t)in->nrows * format->most_nbytes + 1) != DK_OK)
        return error_nomem(err);
    char *start = out->data, *end = start;
    for (int64_t i = 0; i < in->nrows; i++) {
        if (!view_is_null(in, i)) {
            at.offset_ns = at.has_zone ? zone_offset_at(&zone, times[i]) : 0;
            uint64_t local = (uint64_t)times[i] + (uint64_t)at.offset_ns;
            at.days = days_of((int64_t)local);
            at.date = civil_from_days(at.days);
            at.ns = local - (uint64_t)at.days * NS_PER_DAY;
            at.seconds = (uint32_t)(at.ns / NS_PER_SECOND);
            for (int32_t k = 0; k < format->count; k++)
                end = put_item(end, format->items[k], &at);
        }
        out->offsets[i + 1] = end - start;
    }
    out->nrows = in->nrows;
    out->pool_nbytes = (size_t)(end - start);
    validity_merge(out, in, NULL);
    return DK_OK;
}
