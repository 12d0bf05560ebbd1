/* Writing CSV.
 * Source: pandas DataFrame.to_csv with csv.QUOTE_MINIMAL; a lone \r is quoted too, as it would end
 * a line for the reader. */
#include <stdio.h>
#include <string.h>

#include "base/plain.h"
#include "base/text.h"
#include "column/kernels/cast/number_text.h"
#include "column/kernels/strings/word_copy.h"
#include "column/kernels/temporal/zone.h"
#include "column/kernels/temporal/datetime.h"
#include "column/logical/annotation.h"
#include "column/logical/wide_time.h"
#include "column/types/label.h"
#include "io/csv.h"
#include "io/index_columns.h"
#include "io/csv/float.h"

#define CELL_MAX 64   /* bytes of anything but a string */
#define ROOM_MIN 4096 /* that the text grows by at a time */

/* A column to be written. `digits` behind the seconds and `only_days` hold for all its values. */
struct field {
    struct view view;
    dk_type type;           /* its logical one */
    struct column *printed; /* owns the view, if the values have been printed as a whole */
    bool is_float;
    bool is_duration;
    bool only_days;
    int digits;
    struct zone *zone; /* of timestamps that have one */
};

/* Cells are written straight into the text, whose length includes the room that is left. */
struct printer {
    struct text *out;
    size_t length; /* of what has been written */
    char separator;
    bool quotes_numbers; /* the separator may occur in a number or a time */
    const char *missing;
    size_t missing_nbytes;
    struct field *fields;
    size_t nfields;
    const char *precisions; /* of the fields that are still to be added */
};

/* Where the next `nbytes` go.   NULL: out of memory. */
static inline char *make_room(struct printer *printer, size_t nbytes)
{
    struct text *out = printer->out;
    if (out->length - printer->length < nbytes) {
        text_repeat(out, '\0', nbytes < ROOM_MIN ? ROOM_MIN : nbytes);
        if (out->failed)
            return NULL;
    }
    return out->data + printer->length;
}

static void put_character(struct printer *printer, char c)
{
    char *at = make_room(printer, 1);
    if (at) {
        *at = c;
        printer->length++;
    }
}

/* Eight bytes behind the end are readable. */
static bool needs_quotes(const struct printer *printer, const char *bytes, size_t nbytes)
{
    for (size_t i = 0; i < nbytes; i += 8) {
        uint64_t some = csv_load8(bytes + i);
        uint64_t found = csv_find_byte(some, printer->separator) | csv_find_byte(some, '"') |
                         csv_find_byte(some, '\n') | csv_find_byte(some, '\r');
        if (found)
            return i + (size_t)__builtin_ctzll(found) / 8 < nbytes;
    }
    return nbytes == 0 && printer->nfields == 1; /* or the line would look blank */
}

static size_t write_quoted(struct word string, char *out)
{
    char *at = out;
    *at++ = '"';
    for (size_t i = 0; i < string.nbytes; i++) {
        char c = string.bytes[i];
        at[0] = c;
        at[1] = '"';
        at += 1 + (c == '"');
    }
    *at++ = '"';
    return (size_t)(at - out);
}

static void put_string(struct printer *printer, struct word string, size_t nreadable)
{
    char *at = make_room(printer, string.nbytes + WORD_COPY_NBYTES);
    if (!at)
        return;
    word_copy(at, WORD_COPY_NBYTES, string, nreadable);
    if (!needs_quotes(printer, nreadable >= string.nbytes + 8 ? string.bytes : at, string.nbytes))
        printer->length += string.nbytes;
    else if ((at = make_room(printer, 2 * string.nbytes + 2)) != NULL)
        printer->length += write_quoted(string, at);
}

static void put_text(struct printer *printer, const char *bytes, size_t nbytes)
{
    put_string(printer, (struct word){bytes, nbytes}, 0);
}

/* "-1 days +23:59:59.500000", or "-1 days" when all durations of the column are days. */
static void put_duration(struct printer *printer, const struct field *field, int64_t count)
{
    char text[NUMBER_TEXT_MAX];
    int digits = field->only_days ? DAYS_ONLY : field->digits;
    put_text(printer, text, number_format_ticks(count, type_tick_ns(field->type), digits, text));
}

static size_t format_integer(const struct view *view, int64_t row, char out[CELL_MAX])
{
    int64_t value = view_int(view, row);
    bool is_negative = value < 0 && view->type != DK_UINT64;
    return number_format_uint64(is_negative ? 0 - (uint64_t)value : (uint64_t)value, is_negative,
                                out);
}

static void put_view_text(struct printer *printer, const struct view *view, int64_t row)
{
    put_string(printer, word_at(view, row), word_nreadable(view, row));
}

/* As clocks of the zone show it, and how far these are from UTC. */
static size_t format_time(const struct field *field, int64_t ns, char out[CELL_MAX])
{
    int64_t offset = field->zone ? zone_offset_at(field->zone, ns) : 0;
    size_t nbytes = timestamp_format(ns + offset, field->only_days, field->digits, out);
    return field->zone ? nbytes + zone_print_offset(offset, out + nbytes) : nbytes;
}

static size_t format_wide_time(const struct field *field, int64_t count, char out[CELL_MAX])
{
    char near[64];
    struct folded_time time = wide_time_fold(field->type, count);
    int nbytes = (int)format_time(field, time.ns, near);
    int64_t year =
        ((near[0] - '0') * 10 + near[1] - '0') * 100 + (near[2] - '0') * 10 + near[3] - '0';
    return (size_t)plain_printf(out, 64, "%04lld%.*s", (long long)(year + time.years), nbytes - 4,
                                near + 4);
}

/* As str() of Python's Decimal, which has an exponent if the first digit is below 10^-6. */
static size_t format_decimal(int128 value, int scale, char out[CELL_MAX])
{
    int ndigits = scale > 6 ? decimal_count_digits(value) : 1;
    if (ndigits - 1 - scale >= -6)
        return decimal_format(value, scale, out);
    size_t nbytes = decimal_format(value, ndigits - 1, out);
    return nbytes + (size_t)snprintf(out + nbytes, 64 - nbytes, "E%d", ndigits - 1 - scale);
}

static size_t format_number(const struct field *field, int64_t row, char out[CELL_MAX])
{
    const struct view *view = &field->view;
    if (type_is_decimal(field->type))
        return format_decimal(decimal_at(view, row), decimal_scale(field->type), out);
    if (field->type != view->type)
        return format_wide_time(field, view_int(view, row), out);
    switch (type_base(view->type)) {
    case DK_FLOAT32:
        return number_format_float32(((const float *)view->data)[row], out);
    case DK_FLOAT64:
        return number_format_float64(((const double *)view->data)[row], out);
    case DK_TIMESTAMP:
        return format_time(field, ((const int64_t *)view->data)[row], out);
    default:
        return format_integer(view, row, out);
    }
}

static void put_number(struct printer *printer, const struct field *field, int64_t row)
{
    char text[CELL_MAX], *at = make_room(printer, CELL_MAX);
    if (printer->quotes_numbers)
        put_text(printer, text, format_number(field, row, text));
    else if (at)
        printer->length += format_number(field, row, at);
}

static void put_value(struct printer *printer, const struct field *field, int64_t row)
{
    const struct view *view = &field->view;
    if (field->is_float ? !view_is_valid(view, row) : view_is_null(view, row)) {
        put_text(printer, printer->missing, printer->missing_nbytes);
    } else if (field->type == DK_TEXT) {
        put_view_text(printer, view, row);
    } else if (view->type == DK_CATEGORY) {
        put_view_text(printer, &view->dictionary->view, ((const int32_t *)view->data)[row]);
    } else if (field->is_duration) {
        put_duration(printer, field, ((const int64_t *)view->data)[row]);
    } else if (view->type == DK_BOOL) {
        bool value = ((const uint8_t *)view->data)[row];
        put_text(printer, value ? "True" : "False", value ? 4 : 5);
    } else {
        put_number(printer, field, row);
    }
}

/* Durations have no form with milliseconds. */
static char precision_of(const struct column *column)
{
    const struct view *view = &column->view;
    dk_type type = type_narrowed(column_logical_type(column));
    int64_t tick = type_tick_ns(column_logical_type(column));
    const int64_t *values = view->data;
    bool days = true;
    bool seconds = true;
    bool millis = type_base(type) == DK_TIMESTAMP;
    bool micros = true;
    if (!type_is_temporal(type))
        return '-';
    if (tick == NS_PER_DAY)
        return 'D';
    for (int64_t i = 0; i < view->nrows; i++) {
        if (!view_is_valid(view, i))
            continue;
        int64_t ns = tick == 1 ? values[i] : values[i] % (NS_PER_DAY / tick) * tick;
        days &= ns % NS_PER_DAY == 0;
        seconds &= ns % NS_PER_SECOND == 0;
        millis &= ns % 1000000 == 0;
        micros &= ns % 1000 == 0;
    }
    return days ? 'D' : seconds ? 's' : millis ? 'm' : micros ? 'u' : 'n';
}

char csv_finer_precision(char a, char b)
{
    static const char all[] = CSV_PRECISIONS;
    size_t i = sizeof(all) - 2;
    while (i > 0 && all[i] != a && all[i] != b)
        i--;
    return all[i];
}

dk_status csv_find_precisions(dk_table *table, bool no_index, struct text *out, dk_error *err)
{
    dk_table *flat = NULL;
    DK_TRY(index_to_columns(table, no_index ? INDEX_OMITTED : INDEX_FIRST, &flat, err));
    for (int32_t i = 0; i < flat->ncolumns; i++)
        text_putc(out, precision_of(flat->columns[i]));
    dk_table_unref(flat);
    return out->failed ? error_nomem(err) : DK_OK;
}

static int32_t zone_of(const struct field *field)
{
    return type_zone(type_plain(type_narrowed(field->type)));
}

static dk_status add_field(struct printer *printer, struct column *column, dk_error *err)
{
    struct field *field = &printer->fields[printer->nfields++];
    char wanted = *printer->precisions ? *printer->precisions++ : '-';
    char precision = csv_finer_precision(precision_of(column), wanted);
    field->type = column_logical_type(column);
    field->is_duration = type_base(type_narrowed(field->type)) == DK_DURATION;
    field->only_days = precision == 'D' && !zone_of(field);
    field->digits = precision == 'm' ? 3 : precision == 'u' ? 6 : precision == 'n' ? 9 : 0;
    if (column->annotation && !type_is_decimal(field->type) && !type_is_wide(field->type)) {
        field->printed = column_ref(column);
        field->type = DK_TEXT;
        if (column_printable(&field->printed) != DK_OK)
            return error_nomem(err);
    }
    field->view = field->printed ? field->printed->view : column->view;
    field->is_float = type_is_float(field->view.type);
    return DK_OK;
}

static void put_label(struct printer *printer, const char *label)
{
    struct arena arena;
    arena_init(&arena, printer->out->memory);
    const char *name = label_whole(&arena, label);
    if (name)
        put_text(printer, name, strlen(name));
    else
        printer->out->failed = true;
    arena_deinit(&arena);
}

static void put_header(struct printer *printer, const dk_table *table)
{
    for (int32_t i = 0; i < table->ncolumns; i++) {
        if (i)
            put_character(printer, printer->separator);
        put_label(printer, table->names[i] ? table->names[i] : "0");
    }
    put_character(printer, '\n');
}

static void put_rows(struct printer *printer, int64_t nrows)
{
    for (int64_t row = 0; row < nrows; row++) {
        for (size_t i = 0; i < printer->nfields; i++) {
            if (i)
                put_character(printer, printer->separator);
            put_value(printer, &printer->fields[i], row);
        }
        put_character(printer, '\n');
    }
}

static dk_status read_zones(const struct printer *printer, dk_error *err)
{
    for (size_t i = 0; i < printer->nfields; i++) {
        struct field *field = &printer->fields[i];
        int32_t number = zone_of(field);
        if (!number)
            continue;
        field->zone = memory_alloc(printer->out->memory, sizeof(*field->zone));
        if (!field->zone)
            return error_nomem(err);
        DK_TRY(zone_read(field->zone, number, err));
    }
    return DK_OK;
}

static void free_fields(const struct printer *printer)
{
    for (size_t i = 0; i < printer->nfields; i++) {
        memory_free(printer->out->memory, printer->fields[i].zone, sizeof(struct zone));
        column_unref(printer->fields[i].printed);
    }
}

dk_status csv_format_with(const dk_table *table, const dk_to_csv_options *options, bool with_header,
                          const char *precisions, struct text *out, dk_error *err)
{
    static const dk_to_csv_options DEFAULTS = {0};
    const dk_to_csv_options *given = options ? options : &DEFAULTS;
    const char *missing = given->na_rep ? given->na_rep : "";
    struct printer printer = {.out = out,
                              .length = out->length,
                              .separator = given->sep ? given->sep : ',',
                              .missing = missing,
                              .missing_nbytes = strlen(missing),
                              .precisions = precisions ? precisions : ""};
    printer.quotes_numbers = !strchr(",;|\t", printer.separator);
    size_t nbytes = (size_t)table->ncolumns * sizeof *printer.fields;
    printer.fields = memory_calloc(out->memory, nbytes);
    dk_status status = printer.fields ? DK_OK : error_nomem(err);
    if (printer.fields) {
        for (int32_t i = 0; i < table->ncolumns && status == DK_OK; i++)
            status = add_field(&printer, table->columns[i], err);
        if (with_header && !given->no_header)
            put_header(&printer, table);
        if (status == DK_OK)
            status = read_zones(&printer, err);
        if (status == DK_OK)
            put_rows(&printer, table->nrows);
        out->length = printer.length;
        text_append(out, "", 0); /* which terminates it */
        free_fields(&printer);
        memory_free(out->memory, printer.fields, nbytes);
    }
    DK_TRY(status);
    return text_status(out) == DK_OK ? DK_OK : error_nomem(err);
}
