/* Timestamps and durations as pandas prints them: all of a column with the same number of digits.
 */
#include "column/format/format.h"

#include <stdio.h>

#include "column/kernels/cast/number_text.h"
#include "column/kernels/temporal/datetime.h"
#include "column/kernels/temporal/zone.h"

static int64_t value_at(const struct view *view, const struct print_rows *rows, int64_t i)
{
    return ((const int64_t *)view->data)[print_row(rows, i)];
}

/* True when all values that are there are multiples of `unit_ns`. */
static bool all_multiples(const struct view *view, const struct print_rows *rows, int64_t unit_ns)
{
    for (int64_t i = 0; i < rows->count; i++) {
        if (!view_is_null(view, print_row(rows, i)) && value_at(view, rows, i) % unit_ns != 0)
            return false;
    }
    return true;
}

static int timestamp_digits(const struct view *view, const struct print_rows *rows)
{
    if (all_multiples(view, rows, NS_PER_DAY))
        return DAYS_ONLY;
    if (all_multiples(view, rows, NS_PER_SECOND))
        return 0;
    if (all_multiples(view, rows, 1000000))
        return 3;
    return all_multiples(view, rows, 1000) ? 6 : 9;
}

static int duration_digits(const struct view *view, const struct print_rows *rows)
{
    if (all_multiples(view, rows, NS_PER_DAY))
        return DAYS_ONLY;
    if (all_multiples(view, rows, NS_PER_SECOND))
        return 0;
    return all_multiples(view, rows, 1000) ? 6 : 9;
}

static size_t print_timestamp(int64_t ns, int digits, char text[64])
{
    return timestamp_format(ns, digits == DAYS_ONLY, digits == DAYS_ONLY ? 0 : digits, text);
}

static size_t print_duration(int64_t ns, int digits, char text[64])
{
    return number_format_ticks(ns, 1, digits, text);
}

typedef size_t print_function(int64_t ns, int digits, char text[64]);

static dk_status print_all(struct arena *arena, const struct view *view,
                           const struct print_rows *rows, print_function *print, int digits,
                           struct cells *out)
{
    char text[64];
    for (int64_t i = 0; i < rows->count; i++) {
        struct cell cell = format_literal("NaT");
        if (!view_is_null(view, print_row(rows, i)))
            DK_TRY(format_copy(arena, text, print(value_at(view, rows, i), digits, text), &cell));
        cells_push(out, cell);
    }
    return DK_OK;
}

/* As clocks of the zone show them, and how far these are from UTC; never without the time of day. A
 * zone whose rules are not on this machine is shown as UTC. */
static dk_status format_zoned(struct arena *arena, const struct view *view,
                              const struct print_rows *rows, struct cells *out)
{
    char text[64];
    struct zone zone;
    int digits = timestamp_digits(view, rows);
    if (zone_read(&zone, type_zone(view->type), NULL) != DK_OK)
        zone = (struct zone){.count = 1, .starts = {INT64_MIN}};
    for (int64_t i = 0; i < rows->count; i++) {
        struct cell cell = format_literal("NaT");
        if (!view_is_null(view, print_row(rows, i))) {
            int64_t ns = value_at(view, rows, i), offset = zone_offset_at(&zone, ns);
            size_t nbytes = print_timestamp(ns + offset, digits < 0 ? 0 : digits, text);
            nbytes += zone_print_offset(offset, text + nbytes);
            DK_TRY(format_copy(arena, text, nbytes, &cell));
        }
        cells_push(out, cell);
    }
    return DK_OK;
}

dk_status format_timestamps(struct arena *arena, const struct view *view,
                            const struct print_rows *rows, struct cells *out)
{
    if (type_zone(view->type))
        return format_zoned(arena, view, rows, out);
    return print_all(arena, view, rows, print_timestamp, timestamp_digits(view, rows), out);
}

dk_status format_durations(struct arena *arena, const struct view *view,
                           const struct print_rows *rows, struct cells *out)
{
    return print_all(arena, view, rows, print_duration, duration_digits(view, rows), out);
}
