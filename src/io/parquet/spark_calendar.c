#include "io/parquet/spark_calendar.h"

#include "column/kernels/strings/words.h"
#include "column/kernels/temporal/datetime.h"
#include "column/kernels/temporal/zone.h"
#include "column/logical/wide_time.h"
#include "io/parquet/convert.h"
#include "io/parquet/int96.h"
#include "io/parquet/java_zones.h"

/* Days since 1970. */
#define FIRST_GREGORIAN_DAY    (-141427)
#define FIRST_DAY_OF_1900      (-25567)
#define JULIAN_MARCH_OF_YEAR_0 (-719470)

#define NS_PER_US 1000

/* ---- which columns ---- */

/* A version of two digits, such as 10.0, is later than any that matters. */
static bool is_version_before(struct parquet_bytes version, const char *other)
{
    return version.nbytes > 1 && version.data[1] == '.' &&
           word_compare((struct word){version.data, version.nbytes},
                        (struct word){other, strlen(other)}) < 0;
}

/* 0: the element has no values in the legacy calendar. */
static int64_t find_legacy_unit_ns(const struct parquet_element *element,
                                   const struct parquet_spark_notes *notes)
{
    if (element->physical == PARQUET_INT96)
        return notes->has_legacy_int96 || is_version_before(notes->version, "3.1.") ? NS_PER_US : 0;
    if (!notes->has_legacy_times && !is_version_before(notes->version, "3.0."))
        return 0;
    if (element->meaning == MEANS_DATE && element->physical == PARQUET_INT32)
        return NS_PER_DAY;
    /* TIMESTAMP_NTZ is always Gregorian. Before it existed, files did not say "adjusted to UTC". */
    bool is_instant = element->meaning == MEANS_TIMESTAMP && element->physical == PARQUET_INT64 &&
                      (element->zone || is_version_before(notes->version, "3.2."));
    return is_instant && element->unit_ns >= NS_PER_US ? element->unit_ns : 0;
}

void parquet_find_legacy_calendar(struct parquet_footer *footer,
                                  const struct parquet_spark_notes *notes)
{
    if (!notes->version.data)
        return;
    struct parquet_bytes name = notes->zone.data ? notes->zone : (struct parquet_bytes){"UTC", 3};
    int32_t zone = parquet_find_java_zone(name.data, name.nbytes);
    for (int32_t i = 0; i < footer->nelements; i++) {
        footer->elements[i].legacy_calendar =
            (struct parquet_calendar){find_legacy_unit_ns(&footer->elements[i], notes), zone};
    }
}

/* ---- values ---- */

static int128 read_ns(const struct parquet_element *element, const char *value)
{
    int32_t days;
    int64_t count;
    if (element->physical == PARQUET_INT96)
        return parquet_int96_us(value) * NS_PER_US;
    if (element->physical == PARQUET_INT32) {
        memcpy(&days, value, sizeof(days));
        return (int128)days * NS_PER_DAY;
    }
    memcpy(&count, value, sizeof(count));
    return (int128)count * element->legacy_calendar.unit_ns;
}

/* It fits, because the oldest values move towards 1970. */
static void write_ns(const struct parquet_element *element, int128 ns, char *value)
{
    int64_t count = (int64_t)(ns / element->legacy_calendar.unit_ns);
    if (element->physical == PARQUET_INT96)
        (void)parquet_int96_write(ns, value);
    else
        memcpy(value, &count, parquet_width(element)); /* the low bytes come first */
}

static bool is_ancient(const struct parquet_element *element, int128 ns)
{
    int128 end = element->physical == PARQUET_INT32 ? FIRST_GREGORIAN_DAY : FIRST_DAY_OF_1900;
    return ns < end * NS_PER_DAY;
}

/* The calendars agree in the third century, and drift by each leap day that only the Julian one
 * has. Such a day becomes March 1. */
static int128 rebase_local_time(int128 ns)
{
    int128 day = wide_floor_divide(ns, NS_PER_DAY);
    if (day >= FIRST_GREGORIAN_DAY)
        return ns;
    int128 century = wide_floor_divide(day - JULIAN_MARCH_OF_YEAR_0, 36525);
    return ns - (century - wide_floor_divide(century, 4) - 2) * NS_PER_DAY;
}

/* Java's legacy time zones apply today's standard offset to all times before 1900. */
static int64_t find_standard_offset(const struct zone *zone)
{
    int64_t january = zone_offset_at(zone, days_from_civil(2100, 1, 15) * NS_PER_DAY);
    int64_t july = zone_offset_at(zone, days_from_civil(2100, 7, 15) * NS_PER_DAY);
    return january < july ? january : july;
}

static int128 rebase_instant(const struct zone *zone, int64_t standard_offset, int128 ns)
{
    int128 local = rebase_local_time(ns + standard_offset);
    return local < INT64_MIN + NS_PER_DAY ? local - zone->offsets[0]
                                          : zone_first_utc(zone, (int64_t)local);
}

bool parquet_needs_rebase(const struct parquet_element *element, struct parquet_bytes values)
{
    if (!element->legacy_calendar.unit_ns)
        return false;
    for (size_t at = 0, width = parquet_width(element); at + width <= values.nbytes; at += width)
        if (is_ancient(element, read_ns(element, values.data + at)))
            return true;
    return false;
}

dk_status parquet_rebase(struct memory *memory, const struct parquet_element *element,
                         struct parquet_bytes *values, struct parquet_buffer *to, dk_error *err)
{
    struct zone zone;
    bool has_dates = element->physical == PARQUET_INT32;
    int32_t number = has_dates ? zone_called("UTC", 3) : element->legacy_calendar.zone;
    if (!number)
        return error_set(err, DK_ENOTSUP,
                         "has a timestamp before 1900 in Spark's legacy calendar, and the file's "
                         "time zone is unknown: write it again with Spark's rebase mode CORRECTED");
    DK_TRY(zone_read(&zone, number, err));
    if (parquet_buffer_reserve(to, memory, values->nbytes) != DK_OK)
        return error_nomem(err);
    values->data = memmove(to->data, values->data, values->nbytes);
    int64_t standard_offset = find_standard_offset(&zone);
    for (size_t at = 0, width = parquet_width(element); at + width <= values->nbytes; at += width) {
        int128 ns = read_ns(element, to->data + at);
        if (is_ancient(element, ns))
            write_ns(element, rebase_instant(&zone, standard_offset, ns), to->data + at);
    }
    return DK_OK;
}
