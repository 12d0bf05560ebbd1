#include "io/ipc/labels.h"

#include <stdlib.h>
#include <string.h>

#include "io/pandas_dtype.h"
#include "io/json/line.h"

static bool is_text(const struct json_value *value, const char *wanted)
{
    return value->kind == JSON_TEXT && value->nbytes == strlen(wanted) &&
           memcmp(value->text, wanted, value->nbytes) == 0;
}

static struct json_line open_nested(const struct json_value *value)
{
    return (struct json_line){.at = value->text, .end = value->text + value->nbytes};
}

/* Without its escapes; NULL for other values. */
static dk_status keep_text(struct arena *arena, const struct json_value *value, const char **out)
{
    struct text text;
    *out = NULL;
    text_init(&text, arena->memory);
    bool is_read = value->kind == JSON_TEXT && json_unescape(value, &text);
    if (is_read && !text.failed)
        *out = arena_text(arena, text.data ? text.data : "", text.length);
    dk_status status = text.failed || (is_read && !*out) ? DK_ENOMEM : DK_OK;
    text_deinit(&text);
    return status;
}

static int64_t read_int(const struct json_value *value)
{
    char digits[24] = {0};
    if (value->kind == JSON_NUMBER && value->nbytes < sizeof(digits))
        memcpy(digits, value->text, value->nbytes);
    return strtoll(digits, NULL, 10);
}

/* {"kind": "range", "name": null, "start": 0, "stop": 3, "step": 1} */
static dk_status read_range(struct arena *arena, const struct json_value *range,
                            struct ipc_labels *out)
{
    struct json_line line = open_nested(range);
    struct json_value name, value;
    while (json_line_next(&line, &name, &value)) {
        if (is_text(&name, "start"))
            out->first = read_int(&value);
        else if (is_text(&name, "step"))
            out->step = read_int(&value);
        else if (is_text(&name, "stop"))
            out->stop = read_int(&value);
        else if (is_text(&name, "name"))
            DK_TRY(keep_text(arena, &value, &out->name));
    }
    return DK_OK;
}

/* An index of several columns is none here: they stay columns. */
static dk_status read_index(struct arena *arena, const struct json_value *columns,
                            struct ipc_labels *out)
{
    struct json_line list = open_nested(columns);
    struct json_value first = {0}, value;
    int count = 0;
    while (json_list_next(&list, &value))
        first = count++ ? first : value;
    if (count != 1)
        return DK_OK;
    return first.kind == JSON_NESTED ? read_range(arena, &first, out)
                                     : keep_text(arena, &first, &out->column);
}

/* The name of the index is what it was before the column got one. */
static dk_status read_name(struct arena *arena, const struct json_value *column,
                           struct ipc_labels *out)
{
    struct json_line line = open_nested(column);
    struct json_value name, value, shown = {0}, field = {0};
    const char *text = NULL;
    while (json_line_next(&line, &name, &value)) {
        if (is_text(&name, "name"))
            shown = value;
        else if (is_text(&name, "field_name"))
            field = value;
    }
    DK_TRY(keep_text(arena, &field, &text));
    return text && strcmp(text, out->column) == 0 ? keep_text(arena, &shown, &out->name) : DK_OK;
}

static dk_status read_names(struct arena *arena, const struct json_value *columns,
                            struct ipc_labels *out)
{
    struct json_line list = open_nested(columns);
    struct json_value value;
    while (json_list_next(&list, &value)) {
        if (value.kind == JSON_NESTED)
            DK_TRY(read_name(arena, &value, out));
    }
    return DK_OK;
}

dk_status ipc_labels_read(struct arena *arena, const char *pandas, struct ipc_labels *out)
{
    struct json_value name, value, columns = {0};
    *out = (struct ipc_labels){.step = 1};
    if (!pandas)
        return DK_OK;
    struct json_line line = {.at = pandas, .end = pandas + strlen(pandas)};
    while (json_line_next(&line, &name, &value)) {
        if (is_text(&name, "index_columns") && value.kind == JSON_NESTED)
            DK_TRY(read_index(arena, &value, out));
        else if (is_text(&name, "columns") && value.kind == JSON_NESTED)
            columns = value;
    }
    return out->column && columns.text ? read_names(arena, &columns, out) : DK_OK;
}

static dk_status read_type(struct arena *arena, const struct json_value *column,
                           void (*found)(void *self, const char *name, const char *period),
                           void *self)
{
    struct json_line line = open_nested(column);
    struct json_value name, value, field = {0}, type = {0};
    const char *text = NULL, *period = NULL;
    while (json_line_next(&line, &name, &value)) {
        if (is_text(&name, "field_name"))
            field = value;
        else if (is_text(&name, "numpy_type"))
            type = value;
    }
    bool is_period =
        type.kind == JSON_TEXT && type.nbytes > 7 && memcmp(type.text, "period[", 7) == 0;
    if (type.kind != JSON_TEXT || (!is_period && !pandas_dtype_has_na(type.text, type.nbytes)))
        return DK_OK;
    DK_TRY(keep_text(arena, &field, &text));
    if (is_period)
        DK_TRY(keep_text(arena, &type, &period));
    if (text)
        found(self, text, period);
    return DK_OK;
}

dk_status ipc_types_read(struct arena *arena, const char *pandas,
                         void (*found)(void *self, const char *name, const char *period),
                         void *self)
{
    struct json_value name, value, column;
    struct json_line line = {.at = pandas, .end = pandas ? pandas + strlen(pandas) : NULL};
    while (pandas && json_line_next(&line, &name, &value)) {
        struct json_line list = open_nested(&value);
        if (!is_text(&name, "columns") || value.kind != JSON_NESTED)
            continue;
        while (json_list_next(&list, &column)) {
            if (column.kind == JSON_NESTED)
                DK_TRY(read_type(arena, &column, found, self));
        }
    }
    return DK_OK;
}
