/* The format strings of the Arrow C data interface that have an equal here. */
#include <string.h>

#include "column/kernels/temporal/zone.h"
#include "io/arrow/logical.h"

#define SECOND INT64_C(1000000000)
/* time_type() for tables. */

static const struct {
    const char *text;
    struct arrow_format format;
} formats[] = {
    {"n", {DK_FLOAT64, ARROW_NOTHING, 0, 0, 0}},
    {"b", {DK_BOOL, ARROW_BITS, 0, 0, 0}},
    {"c", {DK_INT8, ARROW_SHARE, 0, 0, 0}},
    {"C", {DK_UINT8, ARROW_SHARE, 0, 0, 0}},
    {"s", {DK_INT16, ARROW_SHARE, 0, 0, 0}},
    {"S", {DK_UINT16, ARROW_SHARE, 0, 0, 0}},
    {"i", {DK_INT32, ARROW_SHARE, 0, 0, 0}},
    {"I", {DK_UINT32, ARROW_SHARE, 0, 0, 0}},
    {"l", {DK_INT64, ARROW_SHARE, 0, 0, 0}},
    {"L", {DK_UINT64, ARROW_SHARE, 0, 0, 0}},
    {"e", {DK_FLOAT32, ARROW_HALF, 0, 0, 0}},
    {"f", {DK_FLOAT32, ARROW_SHARE, 0, 0, 0}},
    {"g", {DK_FLOAT64, ARROW_SHARE, 0, 0, 0}},
    {"u", {DK_TEXT, ARROW_TEXT32, 0, 0, 0}},
    {"U", {DK_TEXT, ARROW_TEXT64, 0, 0, 0}},
    {"vu", {DK_TEXT, ARROW_TEXT_VIEW, 0, 0, 0}},
    {"tdD", {DK_TIMESTAMP, ARROW_SCALE32, 86400 * SECOND, 0, 0}},
    {"tdm", {TIME_TYPE(DK_TIMESTAMP, UNIT_MS), ARROW_SCALE64, SECOND / 1000, 0, 0}},
    {"tDs", {TIME_TYPE(DK_DURATION, UNIT_S), ARROW_SCALE64, SECOND, 0, 0}},
    {"tDm", {TIME_TYPE(DK_DURATION, UNIT_MS), ARROW_SCALE64, SECOND / 1000, 0, 0}},
    {"tDu", {TIME_TYPE(DK_DURATION, UNIT_US), ARROW_SCALE64, SECOND / 1000000, 0, 0}},
    {"tDn", {DK_DURATION, ARROW_SHARE, 0, 0, 0}},
};

/* "tsX:ZONE" */
static bool find_timestamp(const char *format, struct arrow_format *out)
{
    static const char units[] = "nums"; /* in the order of enum time_unit */
    if (strncmp(format, "ts", 2) != 0 || !format[2] || format[3] != ':')
        return false;
    const char *unit = strchr(units, format[2]);
    int32_t zone = zone_called(format + 4, strlen(format + 4));
    if (!unit || (format[4] && !zone))
        return false;
    dk_type type = time_type(DK_TIMESTAMP, (enum time_unit)(unit - units), zone);
    *out = (struct arrow_format){.type = type,
                                 .way = type_unit(type) ? ARROW_SCALE64 : ARROW_SHARE,
                                 .factor = type_unit_ns(type)};
    return true;
}

bool arrow_format_find(const char *format, struct arrow_format *out)
{
    for (size_t i = 0; i < sizeof(formats) / sizeof(formats[0]); i++) {
        if (strcmp(format, formats[i].text) != 0)
            continue;
        *out = formats[i].format;
        return true;
    }
    return find_timestamp(format, out) || arrow_logical_format_find(format, out);
}
