#include "io/csv/date_errors.h"

#include <stdio.h>
#include <string.h>

#include "base/plain.h"
#include "column/kernels/temporal/date_format.h"
#include "column/kernels/temporal/datetime.h"
#include "io/csv/dates.h"
#include "io/csv/error.h"

static bool has_digit_above_zero(struct csv_slice cell)
{
    for (size_t i = 0; i < cell.nbytes; i++)
        if (cell.text[i] >= '1' && cell.text[i] <= '9')
            return true;
    return false;
}

/* Numbers in the place of dates: how many digits they have before the point in our time, and what
 * makes them a count since 1970 of the finest unit that a double holds of them. */
static const struct number_dates {
    size_t ndigits;
    const char *what;
    const char *before;
    const char *behind;
    const char *unit;
} NUMBER_DATES[] = {
    {5, "days of a spreadsheet", "((", " - 25569) * 86400000).round()", "ms"},
    {9, "seconds since 1970", "(", " * 10**6).round()", "us"},
    {10, "seconds since 1970", "(", " * 10**6).round()", "us"},
    {13, "milliseconds since 1970", "(", " * 10**3).round()", "us"},
    {16, "microseconds since 1970", "", "", "us"},
    {19, "nanoseconds since 1970", "", "", "ns"},
};

static const struct number_dates *find_number_dates(struct csv_slice cell)
{
    size_t ndigits = 0;
    while (ndigits < cell.nbytes && cell.text[ndigits] >= '0' && cell.text[ndigits] <= '9')
        ndigits++;
    for (size_t i = ndigits + 1; i < cell.nbytes; i++)
        if (cell.text[i] < '0' || cell.text[i] > '9')
            return NULL;
    if (ndigits < cell.nbytes && cell.text[ndigits] != '.')
        return NULL;
    for (size_t i = 0; i < sizeof(NUMBER_DATES) / sizeof(*NUMBER_DATES); i++)
        if (NUMBER_DATES[i].ndigits == ndigits)
            return &NUMBER_DATES[i];
    return NULL;
}

/* Formats of dates that are nothing but so many digits. */
static const struct digit_format {
    size_t ndigits;
    const char *format;
} DIGIT_FORMATS[] = {
    {4, "%Y"},
    {6, "%Y%m"},
    {6, "%y%m%d"},
    {6, "%d%m%y"},
    {6, "%m%d%y"},
    {7, "%Y%j"},
    {8, "%d%m%Y"},
    {8, "%m%d%Y"},
    {8, "%y%m%d%H"},
    {10, "%Y%m%d%H"},
    {10, "%y%m%d%H%M"},
    {10, "%d%m%y%H%M"},
    {12, "%Y%m%d%H%M"},
    {12, "%y%m%d%H%M%S"},
    {12, "%d%m%Y%H%M"},
    {12, "%m%d%Y%H%M"},
    {14, "%d%m%Y%H%M%S"},
    {14, "%m%d%Y%H%M%S"},
    {17, "%Y%m%d%H%M%S%f"},
};

#define OFFERS_NBYTES 512 /* four formats and their dates */

/* Lists those that read the cell, each with what it makes of it. False: none does. */
static bool offer_digit_formats(const struct csv_source *source, const struct csv_column *column,
                                struct csv_slice cell, char out[OFFERS_NBYTES])
{
    size_t length = 0;
    out[0] = '\0';
    for (size_t i = 0; i < sizeof(DIGIT_FORMATS) / sizeof(*DIGIT_FORMATS); i++) {
        const char *format = DIGIT_FORMATS[i].format;
        char option[CSV_DATES_OPTION_NBYTES];
        char date[40];
        int64_t ns;
        if (DIGIT_FORMATS[i].ndigits != cell.nbytes || length >= OFFERS_NBYTES ||
            date_format_read(format, cell.text, cell.nbytes, &ns) != DATE_READ)
            continue;
        (void)timestamp_format(ns, !date_format_has(format, 'H'), 0, date);
        length += (size_t)snprintf(out + length, OFFERS_NBYTES - length, "%s%s for %s",
                                   length ? ", " : "",
                                   csv_dates_format_option(source, column, format, option), date);
    }
    return length > 0;
}

static enum date_result read_cell(const struct csv_column *column, const struct date_form *form,
                                  struct csv_slice cell)
{
    int64_t ns;
    if (column->date_format)
        return date_format_read(column->date_format, cell.text, cell.nbytes, &ns);
    return date_read(form, cell.text, cell.nbytes, &ns);
}

/* Whether a format fails at the name of a zone, such as CET. */
static bool has_other_zone(const struct csv_column *column, struct csv_slice cell)
{
    struct date_told told;
    int64_t ns;
    return column->date_format &&
           date_format_read_told(column->date_format, cell.text, cell.nbytes, &ns, &told) ==
               DATE_NONE &&
           told.has_other_zone;
}

/* Whether the cell is a date once day and month change places, which the sample did not rule out.
 */
static bool is_other_order(const struct csv_column *column, struct csv_slice cell)
{
    struct date_form other = column->date_form;
    if (!other.is_assumed || column->date_format)
        return false;
    other.order = other.order == DATE_DAY_FIRST ? DATE_MONTH_FIRST : DATE_DAY_FIRST;
    return read_cell(column, &other, cell) != DATE_NONE ||
           date_lacks_day(&other, cell.text, cell.nbytes);
}

/* Formats that are usual, but not found from a sample: their texts may be other things, too. */
static const char *const OTHER_FORMATS[] = {
    "%m/%Y",
    "%m.%Y",
    "%m-%Y",
    "%b-%y",
    "%H:%M",
    "%H:%M:%S",
    "%d/%b/%Y:%H:%M:%S %z",
    "%a %b %d %H:%M:%S %z %Y",
};

/* One of them that reads the cell; NULL: none does. */
static const char *find_other_format(struct csv_slice cell)
{
    int64_t ns;
    for (size_t i = 0; i < sizeof(OTHER_FORMATS) / sizeof(*OTHER_FORMATS); i++)
        if (date_format_read(OTHER_FORMATS[i], cell.text, cell.nbytes, &ns) == DATE_READ)
            return OTHER_FORMATS[i];
    return NULL;
}

/* Neither the options nor the sample have told a form. */
static dk_status fail_without_form(dk_error *err, const struct csv_source *source,
                                   const struct csv_file *file, int64_t offset,
                                   const struct csv_column *column, struct csv_slice cell)
{
    const char *format = find_other_format(cell);
    char shown[CSV_SHOWN_NBYTES];
    return csv_error_at(
        err, DK_EPARSE, source, file, offset,
        "column '%s' failed to properly parse as dates: no date format was found for '%s'. "
        "Give it in strptime's directives, %sdate_format='%s', or " CSV_DATES_AS_TEXT "%s",
        column->name, csv_error_shown(cell.text, cell.nbytes, shown), format ? "such as " : "",
        format ? format : "...", column->name,
        format ? "" : ", which to_datetime() can parse in more formats, such as quarters");
}

/* Whether the cell is digits that may mean a date in another way than was tried, and the sample has
 * no other rows that speak against it. */
static bool may_be_digits(const struct csv_source *source, const struct csv_column *column,
                          struct csv_slice cell)
{
    const struct date_form *form = &column->date_form;
    char offers[OFFERS_NBYTES];
    bool has_format = offer_digit_formats(source, column, cell, offers);
    if (form->is_unknown || (column->date_format && form->separator))
        return has_format || find_number_dates(cell);
    /* 24010510 was taken for a day of the year 2401. */
    return has_format && !column->date_format && !form->separator &&
           read_cell(column, form, cell) == DATE_OUTSIDE;
}

/* Only the user knows what digits mean: all that they may are named. */
static dk_status fail_with_digits(dk_error *err, const struct csv_source *source,
                                  const struct csv_file *file, int64_t offset,
                                  const struct csv_column *column, struct csv_slice cell)
{
    const struct number_dates *number = find_number_dates(cell);
    char shown[CSV_SHOWN_NBYTES];
    (void)csv_error_shown(cell.text, cell.nbytes, shown);
    char offers[OFFERS_NBYTES];
    bool has_format = offer_digit_formats(source, column, cell, offers);
    if (!number)
        return csv_error_at(
            err, DK_EPARSE, source, file, offset,
            "column '%s' failed to properly parse as dates: the digits '%s' fit several formats. "
            "Pass the one that is meant: %s. Else " CSV_DATES_AS_TEXT,
            column->name, shown, offers, column->name);
    return csv_error_at(err, DK_EPARSE, source, file, offset,
                        "column '%s' failed to properly parse as dates: '%s' is a number. "
                        "%s%s%sIf the column has "
                        "%s, take it out of parse_dates: they become dates by "
                        "%sdf['%s']%s.astype('datetime64[%s]')",
                        column->name, shown,
                        has_format ? "If its digits spell a date, pass their format: " : "", offers,
                        has_format ? ". " : "", number->what, number->before, column->name,
                        number->behind, number->unit);
}

/* The format by which to_datetime() reads the column, of which `date` is a cell. Without one it
 * guesses from the first row, and may take days for months. */
static const char *format_for_pandas(const struct csv_column *column, struct csv_slice date,
                                     char text[DATE_FORM_TEXT_MAX])
{
    const struct date_form *form = &column->date_form;
    if (column->date_format)
        return column->date_format;
    if (form->order == DATE_YEAR_FIRST)
        return form->has_half || plain_is_letter(date.text[5]) ? "mixed" : CSV_DATES_ISO8601;
    date_form_text(form, text);
    return form->is_loose ? "mixed" : text;
}

/* The cell has the column's form, and a day that its month has not. */
static dk_status fail_without_day(dk_error *err, const struct csv_source *source,
                                  const struct csv_file *file, int64_t offset,
                                  const struct csv_column *column, struct csv_slice cell)
{
    char shown[CSV_SHOWN_NBYTES];
    (void)csv_error_shown(cell.text, cell.nbytes, shown);
    struct csv_slice date = csv_slice_strip(cell);
    char form[DATE_FORM_TEXT_MAX];
    const char *format = format_for_pandas(column, date, form);
    bool needs_order = strcmp(format, "mixed") == 0 && column->date_form.order == DATE_DAY_FIRST;
    return csv_error_at(err, DK_EPARSE, source, file, offset,
                        "column '%s' failed to properly parse as dates: there is no day '%s'. Set "
                        "na_values to '%s' to read it as missing, or " CSV_DATES_AS_TEXT
                        ": to_datetime(df['%s']%s, format='%s'%s%s, errors='coerce') makes all "
                        "other strings missing",
                        column->name, shown, shown, column->name, column->name,
                        date.nbytes < cell.nbytes ? ".str.strip()" : "", format,
                        needs_order ? ", dayfirst=True" : "",
                        column->date_form.has_any_offset ? ", utc=True" : "");
}

/* Such a format is no error before a column needs it: it may be given for none. */
static dk_status fail_without_directives(dk_error *err, const struct csv_source *source,
                                         const struct csv_file *file, int64_t offset,
                                         const struct csv_column *column, struct csv_slice cell)
{
    char format[DATE_FORM_TEXT_MAX];
    char option[CSV_DATES_OPTION_NBYTES];
    int64_t ns;
    bool fits = date_format_of_pattern(column->date_format, format) &&
                date_format_read(format, cell.text, cell.nbytes, &ns) == DATE_READ;
    return csv_error_at(
        err, DK_EPARSE, source, file, offset,
        "column '%s' failed to properly parse as dates: the format '%s' has no "
        "directives of strptime, which begin with %%. %s%s",
        column->name, column->date_format,
        fits ? "Pass "
             : "Write it with %Y for the year, %m for the month, %d for the day "
               "and %H:%M:%S for the time, or leave date_format out to infer the format",
        fits ? csv_dates_format_option(source, column, format, option) : "");
}

dk_status csv_dates_error(dk_error *err, const struct csv_source *source,
                          const struct csv_file *file, int64_t offset,
                          const struct csv_column *column, struct csv_slice cell)
{
    char shown[CSV_SHOWN_NBYTES];
    (void)csv_error_shown(cell.text, cell.nbytes, shown);
    struct csv_slice date = csv_slice_strip(cell);
    char form[DATE_FORM_TEXT_MAX];
    if (column->date_format && !strchr(column->date_format, '%'))
        return fail_without_directives(err, source, file, offset, column, date);
    if (!has_digit_above_zero(cell))
        return csv_error_at(
            err, DK_EPARSE, source, file, offset,
            "column '%s' failed to properly parse as dates: '%s' is not a date. If it means "
            "a missing value, set na_values to '%s', and if its row is not data, such as a "
            "total, filter it out afterwards: df[df['%s'].notna()]. Else " CSV_DATES_AS_TEXT,
            column->name, shown, shown, column->name, column->name);
    if (may_be_digits(source, column, date))
        return fail_with_digits(err, source, file, offset, column, date);
    if (read_cell(column, &column->date_form, date) == DATE_OUTSIDE)
        return csv_error_at(err, DK_EPARSE, source, file, offset,
                            "column '%s' failed to properly parse as dates: '%s' is outside of "
                            "1677-09-21 to 2262-04-11, the range of datetime64[ns]. To read it, "
                            "choose a wide date_type. Set "
                            "na_values to '%s' to read it as missing, or " CSV_DATES_AS_TEXT,
                            column->name, shown, shown, column->name);
    if (csv_dates_has_nanoseconds(date) && type_unit(column->type) &&
        read_cell(column, &column->date_form, date) == DATE_READ)
        return csv_error_at(err, DK_EPARSE, source, file, offset,
                            "column '%s': '%s' has nanoseconds, and the type %s, found from a "
                            "sample, has none: pass dtype={'%s': 'datetime64[ns%s]'}",
                            column->name, shown, dk_type_name(column->type), column->name,
                            type_zone(column->type) ? ", UTC" : "");
    if (has_other_zone(column, date))
        return csv_error_at(
            err, DK_EPARSE, source, file, offset,
            "column '%s' failed to properly parse as dates: '%s' has the name of a zone, and only "
            "UTC and GMT are read, as others may mean several offsets. If all rows have this name, "
            "write it into date_format in place of the directive, and give the timestamps their "
            "time zone with df['%s'].dt.tz_localize(...). Else " CSV_DATES_AS_TEXT,
            column->name, shown, column->name, column->name);
    int ahead;
    bool has_offset = csv_dates_find_offset(column, date, &ahead);
    if ((has_offset || type_zone(column->type)) &&
        read_cell(column, &column->date_form, date) == DATE_READ)
        return csv_error_at(
            err, DK_EPARSE, source, file, offset,
            "column '%s': '%s' %s, and the type %s%s. %s " CSV_DATES_AS_TEXT, column->name, shown,
            has_offset            ? "has an offset from UTC"
            : column->date_format ? "has no offset from UTC by a date_format without %z"
                                  : "has no offset from UTC",
            dk_type_name(column->type),
            column->date_form.has_any_offset ? " was given" : " was found from a sample",
            has_offset && type_zone(column->type)
                ? "Pass dtype 'datetime64[us, UTC]' for it in place of parse_dates, or"
                : "To keep such rows,",
            column->name);
    if (date_lacks_day(&column->date_form, date.text, date.nbytes))
        return fail_without_day(err, source, file, offset, column, cell);
    if (column->date_form.is_unknown)
        return fail_without_form(err, source, file, offset, column, date);
    date_form_text(&column->date_form, form);
    if (is_other_order(column, date))
        return csv_error_at(err, DK_EPARSE, source, file, offset,
                            "column '%s' failed to properly parse as dates: '%s' does not have "
                            "the format %s, which was assumed: set dayfirst to %s",
                            column->name, shown, form,
                            column->date_form.order == DATE_DAY_FIRST ? "false" : "true");
    return csv_error_at(err, DK_EPARSE, source, file, offset,
                        "column '%s' failed to properly parse as dates: '%s' does not have "
                        "the format %s%s; pass %s, or " CSV_DATES_AS_TEXT,
                        column->name, shown, column->date_format ? column->date_format : form,
                        column->date_format || column->date_form.order == DATE_YEAR_FIRST
                            ? "" /* which may be given as CSV_DATES_ISO8601 */
                            : ", which a sample of the files has",
                        column->date_format ? "another date_format"
                                            : "its format, date_format='...'",
                        column->name);
}
