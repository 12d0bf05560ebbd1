/* JSON lines as a format to write.
 * Source: pandas DataFrame.to_json with orient="records" and lines=True. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "base/json_string.h"
#include "base/plain.h"
#include "base/utf8.h"
#include "column/kernels/cast/number_text.h"
#include "column/kernels/temporal/datetime.h"
#include "column/logical/annotation.h"
#include "column/logical/values.h"
#include "column/logical/wide_time.h"
#include "column/nested/annotation.h"
#include "column/nested/convert.h"
#include "column/types/label.h"
#include "io/target.h"

struct field {
    struct view view;
    size_t name; /* where its name, with what stands around it, begins in `names`, */
    size_t nname;
    dk_type type;              /* its logical one */
    struct nested_type nested; /* if that is NESTED_TYPE */
    int digits;                /* of times: behind the seconds */
};

struct printer {
    struct text *out;
    const dk_file_options *options;
    int64_t unit_ns; /* times are numbers of it; 0: texts */
    struct text names;
    struct field *fields;
    const char *fault; /* what is wrong with the value at hand; NULL: nothing */
};

/* ---- texts ---- */

static void put_text(struct text *out, const char *bytes, size_t nbytes, bool is_ascii)
{
    json_put_string(out, bytes, nbytes, is_ascii ? JSON_LIKE_PANDAS_ASCII : JSON_LIKE_PANDAS);
}

static void put_word(const struct printer *printer, const struct view *words, int64_t row)
{
    const char *pool = words->data;
    put_text(printer->out, pool + words->offsets[row],
             (size_t)(words->offsets[row + 1] - words->offsets[row]),
             printer->options->force_ascii);
}

/* ---- numbers ---- */

/* As pandas rounds: half of the last digit goes to the even one. */
static size_t round_float(double value, int digits, char out[64])
{
    static const double powers[] = {1e0, 1e1, 1e2,  1e3,  1e4,  1e5,  1e6,  1e7,
                                    1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15};
    double size = fabs(value);
    if (size > 1e16 - 1 || (size != 0 && size < 1e-15))
        return (size_t)plain_printf(out, 64, "%.*g", digits, value);
    uint64_t whole = (uint64_t)size;
    double scaled = (size - (double)whole) * powers[digits];
    uint64_t part = (uint64_t)scaled;
    double rest = scaled - (double)part;
    part += rest > 0.5 || (rest == 0.5 && (part == 0 || part & 1));
    if (part >= (uint64_t)powers[digits]) {
        part = 0;
        whole++;
    }
    int length = snprintf(out, 64, "%s%llu.%0*llu", signbit(value) && size != 0 ? "-" : "",
                          (unsigned long long)whole, digits, (unsigned long long)part);
    while (out[length - 1] == '0' && out[length - 2] != '.')
        length--;
    return (size_t)length;
}

static void put_float(const struct printer *printer, double value, bool is_single)
{
    char text[64];
    int digits = printer->options->double_precision;
    if (!isfinite(value)) {
        text_puts(printer->out, "null");
        return;
    }
    size_t length = digits      ? round_float(value, digits, text)
                    : is_single ? number_format_float32((float)value, text)
                                : number_format_float64(value, text);
    text_append(printer->out, text, length);
}

static void put_integer(struct text *out, int64_t value, bool is_unsigned)
{
    char text[NUMBER_TEXT_MAX];
    bool is_negative = !is_unsigned && value < 0;
    uint64_t magnitude = is_negative ? 0 - (uint64_t)value : (uint64_t)value;
    text_append(out, text, number_format_uint64(magnitude, is_negative, text));
}

/* ---- times ---- */

/* "2015-05-04T09:30:00"; those with a zone are told in UTC. */
static void put_timestamp(struct text *out, int64_t ns, int digits, bool has_zone)
{
    char text[64];
    size_t length = (size_t)timestamp_format(ns, false, digits, text);
    if (length > 10)
        text[10] = 'T';
    text_putc(out, '"');
    text_append(out, text, length);
    text_puts(out, has_zone ? "Z\"" : "\"");
}

/* "P1DT2H3M4.5S" */
static void put_duration(struct text *out, int128 ns)
{
    int64_t days = (int64_t)wide_floor_divide(ns, NS_PER_DAY);
    int64_t rest = (int64_t)(ns - (int128)days * NS_PER_DAY);
    int64_t seconds = rest / NS_PER_SECOND, part = rest % NS_PER_SECOND;
    text_printf(out, "\"P%lldDT%dH%dM%d", (long long)days, (int)(seconds / 3600),
                (int)(seconds / 60 % 60), (int)(seconds % 60));
    if (part)
        text_printf(out, ".%09d", (int)part);
    text_puts(out, "S\"");
}

static void put_time(const struct printer *printer, const struct field *field, int64_t row)
{
    int64_t ns = ((const int64_t *)field->view.data)[row], unit = printer->unit_ns;
    if (unit)
        put_integer(printer->out, ns / unit - (ns % unit < 0), false);
    else if (type_base(field->view.type) == DK_TIMESTAMP)
        put_timestamp(printer->out, ns, field->digits, type_zone(field->view.type) != 0);
    else
        put_duration(printer->out, ns);
}

/* A number of the option's unit. */
static void put_epoch(const struct printer *printer, int128 ns)
{
    char digits[DECIMAL_TEXT_MAX];
    text_append(printer->out, digits,
                decimal_format(wide_floor_divide(ns, printer->unit_ns), 0, digits));
}

static void put_wide_time(const struct printer *printer, dk_type type, int64_t count)
{
    char text[WIDE_TIME_TEXT_MAX];
    dk_type narrow = type_narrowed(type);
    if (printer->unit_ns) {
        put_epoch(printer, (int128)count * type_tick_ns(type));
    } else if (type_base(narrow) == DK_DURATION) {
        put_duration(printer->out, (int128)count * type_tick_ns(type));
    } else {
        bool has_zone = type_zone(type_plain(narrow));
        size_t length = wide_time_format(type, count, text) - (has_zone ? strlen("+00:00") : 0);
        char *blank = memchr(text, ' ', length);
        if (blank)
            *blank = 'T';
        text_printf(printer->out, "\"%.*s%s\"", (int)length, text, has_zone ? "Z" : "");
    }
}

/* As few digits behind the seconds as all times of the column need. */
static int count_digits(const struct view *view)
{
    const int64_t *values = view->data;
    int digits = 0;
    for (int64_t i = 0; i < view->nrows && digits < 9; i++) {
        if (view_is_valid(view, i))
            while (digits < 9 && values[i] % (digits == 0   ? NS_PER_SECOND
                                              : digits == 3 ? 1000000
                                                            : 1000))
                digits += 3;
    }
    return digits;
}

/* ---- logical and nested types ---- */

static void put_binary(struct printer *printer, struct word value)
{
    if (!text_is_utf8(value.bytes, value.nbytes))
        printer->fault = "has bytes that are not UTF-8, which JSON cannot hold: decode them first, "
                         "or write Parquet";
    else
        put_text(printer->out, value.bytes, value.nbytes, printer->options->force_ascii);
}

static void put_field_name(void *self, const char *name)
{
    const struct printer *printer = self;
    put_text(printer->out, name, strlen(name), printer->options->force_ascii);
}

static bool put_leaf_epoch(const struct printer *printer, const struct nested_type *leaf,
                           struct word value)
{
    int32_t days = 0;
    int64_t count = 0;
    if (!printer->unit_ns || (!nested_is_between(leaf, NESTED_DATE32, NESTED_DATE64) &&
                              !nested_is_between(leaf, NESTED_TIMESTAMP_S, NESTED_DURATION_NS)))
        return false;
    memcpy(leaf->kind == NESTED_DATE32 ? (void *)&days : &count, value.bytes, value.nbytes);
    put_epoch(printer, ((int128)count + days) * nested_tick_ns(leaf->kind));
    return true;
}

/* Leaves follow the options, as columns do. */
static bool put_leaf(void *self, const struct nested_type *leaf, struct word value)
{
    struct printer *printer = self;
    if (nested_is_between(leaf, NESTED_HALF, NESTED_DOUBLE)) {
        put_float(printer, nested_float_value(leaf->kind, value.bytes),
                  leaf->kind != NESTED_DOUBLE);
    } else if (nested_is_string(leaf)) {
        put_text(printer->out, value.bytes, value.nbytes, printer->options->force_ascii);
    } else if (nested_is_between(leaf, NESTED_BINARY, NESTED_FIXED_BINARY)) {
        put_binary(printer, value);
    } else if (nested_is_decimal(leaf)) {
        text_putc(printer->out, '"');
        nested_put_json_leaf(printer->out, leaf, value);
        text_putc(printer->out, '"');
    } else {
        return put_leaf_epoch(printer, leaf, value);
    }
    return true;
}

/* Decimals are strings, as in pandas, so that no reader rounds them. */
static void put_logical(struct printer *printer, const struct field *field, int64_t row)
{
    static const struct nested_type uuid = {.kind = NESTED_UUID};
    const struct nested_json_style style = {put_leaf, put_field_name, printer};
    const struct view *view = &field->view;
    if (field->type == NESTED_TYPE || field->type == UUID_TYPE) {
        if (!nested_put_json(printer->out, field->type == UUID_TYPE ? &uuid : &field->nested, view,
                             row, &style))
            printer->fault = "has a value that is not of its type";
    } else if (field->type == BINARY_TYPE) {
        put_binary(printer, word_at(view, row));
    } else if (type_is_wide(field->type)) {
        put_wide_time(printer, field->type, view_int(view, row));
    } else {
        text_putc(printer->out, '"');
        text_puts(printer->out, logical_value_text(field->type, decimal_at(view, row)).text);
        text_putc(printer->out, '"');
    }
}

/* ---- rows ---- */

static void put_value(struct printer *printer, const struct field *field, int64_t row)
{
    const struct view *view = &field->view;
    if (!view_is_valid(view, row)) {
        text_puts(printer->out, "null");
        return;
    }
    if (field->type != view->type) {
        put_logical(printer, field, row);
        return;
    }
    switch (type_base(view->type)) {
    case DK_TEXT:
        put_word(printer, view, row);
        break;
    case DK_CATEGORY:
        put_word(printer, &view->dictionary->view, ((const int32_t *)view->data)[row]);
        break;
    case DK_BOOL:
        text_puts(printer->out, ((const uint8_t *)view->data)[row] ? "true" : "false");
        break;
    case DK_FLOAT32:
        put_float(printer, ((const float *)view->data)[row], true);
        break;
    case DK_FLOAT64:
        put_float(printer, ((const double *)view->data)[row], false);
        break;
    case DK_TIMESTAMP:
    case DK_DURATION:
        put_time(printer, field, row);
        break;
    default:
        put_integer(printer->out, view_int(view, row), view->type == DK_UINT64);
    }
}

static const char *name_of(const dk_table *rows, int32_t i)
{
    return rows->names[i] ? rows->names[i] : "0";
}

static dk_status put_rows(struct printer *printer, const dk_table *rows, dk_error *err)
{
    char room[LABEL_SHOWN_MAX];
    for (int64_t row = 0; row < rows->nrows; row++) {
        for (int32_t i = 0; i < rows->ncolumns; i++) {
            const struct field *field = &printer->fields[i];
            text_append(printer->out, printer->names.data + field->name, field->nname);
            put_value(printer, field, row);
            if (printer->fault)
                return error_set(err, DK_EINVAL, "column '%s' %s",
                                 label_shown(name_of(rows, i), room), printer->fault);
        }
        text_puts(printer->out, rows->ncolumns ? "}\n" : "{}\n");
    }
    return DK_OK;
}

/* {"a": stands before the first value, ,"b": before the others. */
static dk_status describe(struct printer *printer, const dk_table *rows, struct arena *arena,
                          dk_error *err)
{
    for (int32_t i = 0; i < rows->ncolumns; i++) {
        const char *name = label_whole(arena, name_of(rows, i));
        if (!name)
            return error_nomem(err);
        struct field *field = &printer->fields[i];
        field->view = rows->columns[i]->view;
        field->type = column_logical_type(rows->columns[i]);
        if (field->type == NESTED_TYPE)
            DK_TRY(nested_type_parse(arena, column_nested_name(rows->columns[i]), &field->nested,
                                     err));
        field->name = printer->names.length;
        text_putc(&printer->names, i ? ',' : '{');
        put_text(&printer->names, name, strlen(name), printer->options->force_ascii);
        text_putc(&printer->names, ':');
        field->nname = printer->names.length - field->name;
        if (type_is_temporal(field->view.type))
            field->digits = count_digits(&field->view);
    }
    return printer->names.failed ? error_nomem(err) : DK_OK;
}

static int64_t unit_of(const char *unit)
{
    static const struct {
        const char *name;
        int64_t ns;
    } units[] = {{"s", 1000000000}, {"ms", 1000000}, {"us", 1000}, {"ns", 1}};
    for (size_t i = 0; unit && i < 4; i++) {
        if (strcmp(units[i].name, unit) == 0)
            return units[i].ns;
    }
    return 0;
}

static dk_status check_options(const dk_file_options *options, dk_error *err)
{
    if (options->date_unit && !unit_of(options->date_unit))
        return error_set(err, DK_EINVAL, "unknown date_unit '%s': expected s, ms, us or ns",
                         options->date_unit);
    if (options->double_precision < 0 || options->double_precision > 15)
        return error_set(err, DK_EINVAL, "double_precision must be from 0 to 15, not %d",
                         (int)options->double_precision);
    return DK_OK;
}

static dk_status encode_rows(dk_table *rows, const dk_file_options *options, struct encoded *out,
                             dk_error *err)
{
    struct text text;
    struct arena arena;
    size_t nbytes = (size_t)rows->ncolumns * sizeof(struct field);
    struct printer printer = {
        .out = &text, .options = options, .unit_ns = unit_of(options->date_unit)};
    printer.fields = memory_calloc(rows->memory, nbytes);
    if (!printer.fields)
        return error_nomem(err);
    text_init(&text, rows->memory);
    text_init(&printer.names, rows->memory);
    arena_init(&arena, rows->memory);
    dk_status status = describe(&printer, rows, &arena, err);
    if (status == DK_OK)
        status = put_rows(&printer, rows, err);
    if (text.length)
        writer_put(&out->bytes, text.data, text.length);
    out->bytes.failed |= text.failed;
    arena_deinit(&arena);
    text_deinit(&printer.names);
    text_deinit(&text);
    memory_free(rows->memory, printer.fields, nbytes);
    return status;
}

const struct target_type json_target = {
    .name = "json",
    .endings = {".json", ".jsonl", ".ndjson"},
    .is_text = true,
    .encode = encode_rows,
    .check = check_options,
};
