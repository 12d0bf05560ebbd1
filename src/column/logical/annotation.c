#include "column/logical/annotation.h"

#include <cdask/types.h>

#include "base/text.h"
#include "column/as_strings.h"
#include "column/logical/values.h"
#include "column/nested/annotation.h"
#include "column/nested/values.h"

dk_type column_logical_type(const struct column *column)
{
    return column->annotation ? *(const dk_type *)column->annotation->data : column->view.type;
}

/* Strings may stand for values of 16 bytes, and these for strings. */
static bool can_hold(dk_type storage, dk_type logical)
{
    return (type_is_fixed16(storage) ? DK_TEXT : storage) == type_base(logical);
}

dk_status column_annotate(struct column **column, dk_type type)
{
    struct column *given = *column;
    type = type_without_arrow(type);
    if (!type_is_logical(type) || !can_hold(given->view.type, type))
        type = given->view.type;
    if (type == column_logical_type(given))
        return DK_OK;
    struct column *annotated = column_slice(given, 0, given->view.nrows);
    dk_status status = annotated ? DK_OK : DK_ENOMEM;
    if (annotated && type_is_logical(type))
        status = column_store_as(&annotated, type_plain(type));
    if (status != DK_OK) {
        column_unref(annotated);
        return status;
    }
    buffer_unref(annotated->annotation);
    annotated->annotation = NULL;
    if (type != annotated->view.type) {
        annotated->annotation = buffer_new(given->memory, sizeof(type));
        if (!annotated->annotation) {
            column_unref(annotated);
            return DK_ENOMEM;
        }
        memcpy(annotated->annotation->data, &type, sizeof(type));
    }
    column_unref(given);
    *column = annotated;
    return DK_OK;
}

/* A table that nobody else has, so that its columns can be replaced. */
static dk_status copy_table(const dk_table *table, dk_table **out)
{
    return table_new_indexed(table->memory, table->nrows, table->ncolumns,
                             (const char *const *)table->names, table->columns, table->index_fields,
                             table->index, table->is_series, out);
}

static dk_status hand_over(dk_table *table, dk_status status, dk_table **out)
{
    if (status == DK_OK)
        *out = table;
    else
        dk_table_unref(table);
    return status;
}

static bool changes_type(const struct column *column, dk_type type)
{
    return column && (column->annotation || type_is_logical(type)) &&
           column_logical_type(column) != type_without_arrow(type);
}

dk_status table_annotate(dk_table *table, const dk_type *types, dk_table **out)
{
    dk_table *copy = NULL;
    bool changes = changes_type(table->index, types[table->ncolumns]);
    for (int32_t i = 0; i < table->ncolumns; i++)
        changes |= changes_type(table->columns[i], types[i]);
    if (!changes)
        return hand_over(dk_table_ref(table), DK_OK, out);
    DK_TRY(copy_table(table, &copy));
    dk_status status = copy->index ? column_annotate(&copy->index, types[copy->ncolumns]) : DK_OK;
    for (int32_t i = 0; i < copy->ncolumns && status == DK_OK; i++)
        status = column_annotate(&copy->columns[i], types[i]);
    return hand_over(copy, status, out);
}

dk_status table_annotate_nested(dk_table **table, int32_t column, const char *name, size_t nbytes)
{
    dk_table *given = *table, *copy = NULL;
    DK_TRY(copy_table(given, &copy));
    DK_TRY(hand_over(copy, column_annotate_nested(&copy->columns[column], name, nbytes), table));
    dk_table_unref(given);
    return DK_OK;
}

static bool needs_strings(const struct column *column)
{
    return column && !column->annotation && type_has_string_form(column->view.type);
}

dk_status table_encode_untyped(dk_table *table, dk_table **out)
{
    dk_table *copy = NULL;
    dk_status status = DK_OK;
    for (int32_t i = -1; i < table->ncolumns && status == DK_OK; i++) {
        if (!needs_strings(i < 0 ? table->index : table->columns[i]))
            continue;
        if (!copy)
            DK_TRY(copy_table(table, &copy));
        status = column_store_as(i < 0 ? &copy->index : &copy->columns[i], DK_TEXT);
    }
    return hand_over(copy ? copy : dk_table_ref(table), status, out);
}

/* ---- printing ---- */

/* As repr() of Python. */
static void print_bytes(struct text *out, struct word bytes)
{
    static const char letters[] = {['\t'] = 't', ['\n'] = 'n', ['\r'] = 'r'};
    bool has_single = bytes.nbytes && memchr(bytes.bytes, '\'', bytes.nbytes);
    char quote = has_single && !memchr(bytes.bytes, '"', bytes.nbytes) ? '"' : '\'';
    text_putc(out, 'b');
    text_putc(out, quote);
    for (size_t i = 0; i < bytes.nbytes; i++) {
        uint8_t byte = (uint8_t)bytes.bytes[i];
        if (byte < sizeof(letters) && letters[byte])
            text_printf(out, "\\%c", letters[byte]);
        else if (byte < ' ' || byte > '~')
            text_printf(out, "\\x%02x", byte);
        else if (byte == '\\' || bytes.bytes[i] == quote)
            text_printf(out, "\\%c", byte);
        else
            text_putc(out, bytes.bytes[i]);
    }
    text_putc(out, quote);
}

static dk_status print_binary(struct memory *memory, const struct view *view, struct column **out)
{
    struct vec strings;
    struct text text;
    dk_status status = DK_OK;
    vec_init(&strings, memory, DK_TEXT);
    text_init(&text, memory);
    for (int64_t row = 0; row < view->nrows && status == DK_OK; row++) {
        text.length = 0;
        print_bytes(&text, word_at(view, row));
        status = text_status(&text);
        if (status == DK_OK)
            status = view_is_null(view, row) ? vec_append_null(&strings)
                                             : vec_append_text(&strings, text.data, text.length);
    }
    if (status == DK_OK)
        status = vec_freeze(&strings, out);
    text_deinit(&text);
    vec_deinit(&strings);
    return status;
}

dk_status column_printable(struct column **column)
{
    struct column *given = *column, *strings = NULL;
    dk_type type = column_logical_type(given);
    if (!given->annotation)
        return needs_strings(given) ? column_store_as(column, DK_TEXT) : DK_OK;
    if (type == NESTED_TYPE)
        return column_print_nested(column);
    DK_TRY(type == BINARY_TYPE
               ? print_binary(given->memory, &given->view, &strings)
               : logical_cast_column(given->memory, &given->view, type, DK_TEXT, &strings, NULL));
    column_unref(given);
    *column = strings;
    return DK_OK;
}

dk_status table_printable(const dk_table *table, dk_table **out)
{
    dk_table *copy = NULL;
    DK_TRY(copy_table(table, &copy));
    dk_status status = copy->index ? column_printable(&copy->index) : DK_OK;
    for (int32_t i = 0; i < copy->ncolumns && status == DK_OK; i++)
        status = column_printable(&copy->columns[i]);
    return hand_over(copy, status, out);
}

/* ---- for everybody ---- */

dk_type dk_table_logical_type(const dk_table *table, int32_t column)
{
    const struct column *found = column < 0 ? table->index : table->columns[column];
    if (found && !found->annotation && type_base(found->view.type) == DK_TEXT)
        return DK_TEXT;
    return found ? column_logical_type(found) : DK_INT64;
}

static dk_status with_nested_type(dk_table *table, int32_t column, const char *name, dk_table **out,
                                  dk_error *err)
{
    struct arena arena;
    struct nested_type type;
    dk_table *typed = dk_table_ref(table);
    arena_init(&arena, table->memory);
    dk_status status = nested_type_parse(&arena, name, &type, err);
    if (status == DK_OK && (status = table_annotate_nested(&typed, column, name, strlen(name))))
        status = status == DK_ENOMEM ? error_nomem(err) : nested_refuse_rows(err);
    arena_deinit(&arena);
    return hand_over(typed, status, out);
}

dk_status dk_table_with_type(dk_table *table, int32_t column, const char *type, dk_table **out,
                             dk_error *err)
{
    dk_table *copy = NULL;
    dk_type named = type ? logical_type_named(type, strlen(type)) : DK_TYPE_COUNT;
    if (!table || !out || column < 0 || column >= table->ncolumns)
        return error_set(err, DK_EINVAL, "with_type takes a table and one of its columns");
    dk_type stored = table->columns[column]->view.type;
    bool is_nested = type && (strchr(type, '<') || strncmp(type, "decimal128", 10) == 0 ||
                              strncmp(type, "decimal256", 10) == 0);
    if (is_nested && type_base(stored) == DK_TEXT)
        return with_nested_type(table, column, type, out, err);
    if (named == DK_TYPE_COUNT || !can_hold(stored, named))
        return error_set(err, DK_ETYPE, "'%s' is not a logical type that is stored as %s",
                         type ? type : "", dk_type_name(stored));
    if (copy_table(table, &copy) != DK_OK)
        return error_nomem(err);
    dk_status status = hand_over(copy, column_annotate(&copy->columns[column], named), out);
    if (status == DK_EPARSE)
        return error_set(err, DK_ETYPE, "a value has the wrong length for '%s'%s", type,
                         type_is_bytes(named) ? ": a UUID has 16 bytes" : "");
    return status == DK_OK ? DK_OK : error_nomem(err);
}

size_t dk_table_decimal(const dk_table *table, int32_t column, int64_t row, char *out)
{
    dk_type type = dk_table_logical_type(table, column);
    out[0] = '\0';
    if (!type_is_decimal(type) || dk_table_is_missing(table, column, row))
        return 0;
    const struct column *found = column < 0 ? table->index : table->columns[column];
    return decimal_format(decimal_at(&found->view, row), decimal_scale(type), out);
}
