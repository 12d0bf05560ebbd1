/* Cells to timestamps. Rows of a time series share their date with the row before most of the time,
 * so the last date is kept as the 11 bytes "YYYY-MM-DD " or "DD.MM.YYYY " and only the time of day
 * is parsed. */
#include <string.h>

#include "column/kernels/temporal/date_format.h"
#include "column/kernels/temporal/zone.h"
#include "io/csv/cells.h"
#include "io/csv/float.h"

#define SECOND_NBYTES 19 /* "YYYY-MM-DD HH:MM:SS" */

/* "HH:MM:SS" as nanoseconds; false when it is not one. */
static inline bool parse_clock(const char *text, int64_t *out_ns)
{
    /* XOR leaves digits as their values and colons as 0; the addition then carries into the high
     * bit of a byte that is more than 9, or more than 0 where the colons are. */
    uint64_t values = csv_load8(text) ^ UINT64_C(0x30303a30303a3030);
    if (((values + UINT64_C(0x76767f76767f7676)) | values) & CSV_EACH_BYTE * 0x80)
        return false;
    uint64_t pairs = values * 10 + (values >> 8);
    int64_t hour = (int64_t)(pairs & 0xff);
    int64_t minute = (int64_t)(pairs >> 24 & 0xff);
    int64_t second = (int64_t)(pairs >> 48 & 0xff);
    if (hour > 23 || minute > 59 || second > 59)
        return false;
    *out_ns = (hour * 3600 + minute * 60 + second) * NS_PER_SECOND;
    return true;
}

/* The first bytes of a cell, and the last ones of its date. */
static inline bool has_date(const struct csv_converter *converter, const char *text)
{
    return csv_load8(text) == converter->date_head && csv_load8(text + 3) == converter->date_tail;
}

/* Keeps the date of a cell that has ten bytes of it before "HH:MM:SS", and whose time is known. */
static void keep_date(struct csv_converter *converter, const char *text, int64_t ns)
{
    int64_t clock_ns;
    if ((text[10] != ' ' && text[10] != 'T') || !parse_clock(text + 11, &clock_ns))
        return;
    converter->date_head = csv_load8(text);
    converter->date_tail = csv_load8(text + 3);
    converter->date_ns = ns - clock_ns;
}

/* Whether the last eight bytes of what a format reads can be "HH:MM:SS" and nothing else. */
static bool ends_in_clock(const char *format)
{
    size_t nbytes = strlen(format);
    return nbytes >= 8 && memcmp(format + nbytes - 8, "%H:%M:%S", 8) == 0;
}

/* Whether a date tells its offset from UTC if, and only if, the column has a zone: that of the
 * zone, which a sample has shown, or any where the user gave the zone. */
static bool fits_zone(const struct csv_converter *converter, bool has_offset, int ahead)
{
    int32_t zone = type_zone(converter->type);
    if (has_offset != (zone != 0))
        return false;
    return !zone || converter->date_form.has_any_offset || zone_of_offset(ahead) == zone;
}

/* Reads a text whose date is not the one before, the quickest way first. */
static bool read_by_form(struct csv_converter *converter, struct csv_slice slice, int64_t *out_ns)
{
    const struct date_form *form = &converter->date_form;
    bool is_iso = form->order == DATE_YEAR_FIRST && !form->has_half;
    uint8_t nclocks;
    int ahead = 0;
    if (!(is_iso && timestamp_parse_cached(&converter->cache, slice.text, slice.nbytes, out_ns)) &&
        !date_read_numbers(&converter->numbers, form, slice.text, slice.nbytes, &nclocks, out_ns) &&
        date_read(form, slice.text, slice.nbytes, out_ns) != DATE_READ)
        return false;
    bool has_offset = date_find_offset(slice.text, slice.nbytes, &ahead);
    return fits_zone(converter, has_offset, ahead);
}

/* The same where a format is given, which alone says whether the text has an offset. */
static bool read_by_format(struct csv_converter *converter, struct csv_slice slice, int64_t *out_ns)
{
    const struct date_form *form = &converter->date_form;
    const char *format = converter->date_format;
    struct date_told told;
    uint8_t nclocks;
    /* Formats that have no form of their own have that of YYYYMMDD. */
    if ((form->separator || strcmp(format, "%Y%m%d") == 0) &&
        date_read_numbers(&converter->numbers, form, slice.text, slice.nbytes, &nclocks, out_ns) &&
        nclocks == form->nclocks)
        return fits_zone(converter, false, 0);
    if (date_format_read_told(format, slice.text, slice.nbytes, out_ns, &told) != DATE_READ)
        return false;
    /* Where a zone is given, a "Z" that the format only spells is true all the same. */
    if (!told.has_offset && type_zone(converter->type))
        told.has_offset = date_find_offset(slice.text, slice.nbytes, &told.ahead) && !told.ahead;
    return fits_zone(converter, told.has_offset, told.ahead);
}

bool csv_read_time(struct csv_converter *converter, struct csv_slice slice, int64_t *out_ns)
{
    return converter->date_format ? read_by_format(converter, slice, out_ns)
                                  : read_by_form(converter, slice, out_ns);
}

/* Any other cell. `*ok` is false when it is no timestamp; missing ones are marked in `out`. */
static dk_status parse_timestamp(struct csv_converter *converter, const struct csv_cells *cells,
                                 size_t i, struct vec *out, bool *ok)
{
    int64_t *values = out->data;
    struct csv_slice slice;
    DK_TRY(csv_cell_text(converter, csv_cell_start(cells, i), csv_cell_end(cells, i), &slice));
    *ok = true;
    values[i] = 0;
    if (slice.nbytes == 0 || csv_words_is_missing(converter->words, slice.text, slice.nbytes) ||
        timestamp_is_missing_word(slice.text, slice.nbytes)) {
        vec_set_null(out, (int64_t)i);
        return DK_OK;
    }
    slice = csv_slice_strip(slice);
    *ok = csv_read_time(converter, slice, &values[i]) &&
          (!type_unit(converter->type) || values[i] % type_unit_ns(converter->type) == 0);
    if (*ok && slice.nbytes == SECOND_NBYTES &&
        (!converter->date_format || ends_in_clock(converter->date_format)))
        keep_date(converter, slice.text, values[i]);
    return DK_OK;
}

/* Reads cells from row `first` on as long as several at a time have the date that is kept. Returns
 * the row behind them. */
static size_t read_times(const struct csv_converter *converter, const struct csv_cells *cells,
                         size_t first, int64_t *values)
{
#if defined(__x86_64__)
    if (__builtin_cpu_supports("avx2") && __builtin_cpu_supports("bmi"))
        return csv_times_avx2(converter, cells, first, values);
#else
    (void)converter, (void)cells, (void)values;
#endif
    return first;
}

dk_status csv_convert_timestamp(struct csv_converter *converter, const struct csv_cells *cells,
                                struct vec *out, size_t *nrows, enum csv_fault *fault)
{
    const struct csv_cells local = *cells; /* what is stored to `values` cannot change it */
    int64_t *values = out->data;
    size_t i = read_times(converter, &local, 0, values);
    *fault = CSV_FAULT_VALUE;
    while (i < local.nrows) {
        const char *start = csv_cell_start(&local, i);
        int64_t clock_ns;
        if (csv_cell_end(&local, i) - start == SECOND_NBYTES && has_date(converter, start) &&
            parse_clock(start + 11, &clock_ns)) {
            values[i] = converter->date_ns + clock_ns;
            i = read_times(converter, &local, i + 1, values);
            continue;
        }
        bool ok;
        DK_TRY(parse_timestamp(converter, cells, i, out, &ok));
        if (!ok)
            break;
        i++;
    }
    *nrows = i;
    return DK_OK;
}
