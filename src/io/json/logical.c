#include "io/json/logical.h"

#include "column/kernels/temporal/date_text.h"
#include "column/logical/duration_text.h"
#include "column/logical/values.h"
#include "column/logical/wide_time.h"
#include "io/csv/error.h"

#define YEAR_10000_NS 253402300800e9

void json_widen(struct json_column *column, bool is_wanted, double greatest)
{
    if (is_wanted && type_is_temporal(column->type))
        column->type = type_widened(column->type);
    if (!type_is_wide(column->type) || !column->unit_ns)
        return;
    column->unit_ns = 1000000000;
    while (column->unit_ns > 1 && greatest * (double)column->unit_ns > YEAR_10000_NS)
        column->unit_ns /= 1000;
}

/* A string has a UTC offset if, and only if, the column has a zone; "Z" does no harm. */
static bool read_time(const struct json_column *column, const struct json_value *value,
                      struct word text, int128 *ns)
{
    struct json_date date = {.ns = 0};
    if (!json_read_time(column, value, &date)) {
        if (value->kind != JSON_TEXT || wide_time_parse(text, 0, &date.ns, NULL) != DK_OK)
            return false;
        date.has_offset = date_find_offset(text.bytes, text.nbytes, &date.ahead);
    }
    *ns = date.ns;
    if (value->kind == JSON_NUMBER)
        return true;
    return type_zone(type_plain(type_narrowed(column->type))) ? date.has_offset : !date.ahead;
}

static dk_status refuse(const struct json_column *column, const struct json_value *value,
                        dk_error *err)
{
    char shown[CSV_SHOWN_NBYTES];
    return error_set(err, DK_EPARSE, "cannot parse '%s' as %s; pass dtype={'%s': 'str'}",
                     csv_error_shown(value->text, value->nbytes, shown),
                     logical_type_name(column->type).text, column->name);
}

static dk_status append_value(const struct json_column *column, const struct json_value *value,
                              struct text *scratch, struct vec *out, dk_error *err)
{
    struct word text = {value->text, value->nbytes};
    int128 ns = 0;
    if (json_is_missing(column, value))
        return vec_append_null(out);
    if (value->has_escapes) {
        scratch->length = 0;
        bool is_sound = json_unescape(value, scratch);
        if (scratch->failed || !is_sound)
            return scratch->failed ? DK_ENOMEM : refuse(column, value, err);
        text = (struct word){scratch->data, scratch->length};
    }
    if (type_is_any_duration(column->type))
        return duration_append_parsed(out, column->type, text, err);
    if (!type_is_wide(column->type))
        return logical_append_parsed(out, column->type, text, err);
    int64_t tick = type_tick_ns(column->type);
    if (!read_time(column, value, text, &ns) || ns % tick ||
        !wide_time_fits(ns / tick, column->type))
        return refuse(column, value, err);
    return decimal_append(out, ns / tick);
}

dk_status json_convert_logical(const struct json_column *column, const struct json_value *values,
                               size_t stride, const int32_t *rows, int64_t nrows, struct vec *out,
                               int64_t *fault)
{
    struct text scratch;
    text_init(&scratch, out->memory);
    dk_status status = vec_reset(out, 0);
    for (int64_t i = 0; i < nrows && status == DK_OK; i++) {
        status = append_value(column, &values[(size_t)(rows ? rows[i] : i) * stride], &scratch, out,
                              NULL);
        *fault = status == DK_OK ? -1 : i;
    }
    text_deinit(&scratch);
    return status == DK_ENOMEM ? status : DK_OK;
}

dk_status json_logical_error(struct memory *memory, const struct json_column *column,
                             const struct json_value *value, dk_error *err)
{
    struct text scratch;
    struct vec out;
    text_init(&scratch, memory);
    vec_init(&out, memory, type_plain(column->type));
    dk_status status = append_value(column, value, &scratch, &out, err);
    vec_deinit(&out);
    text_deinit(&scratch);
    return status;
}
