#include "frame/exec/conform.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include <cdask/types.h>

#include "base/error.h"
#include "column/as_strings.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/logical/annotation.h"
#include "column/nested/annotation.h"
#include "column/nested/values.h"
#include "column/table.h"
#include "graph/context.h"
#include "graph/task.h"

static dk_status wrong_type(const char *what, const char *name, dk_type given, dk_type promised,
                            dk_error *err)
{
    return error_set(
        err, DK_ETYPE,
        "the function returned %s '%s' as %s for a partition, and meta says %s: pass a "
        "meta that fits all partitions, or convert in the function",
        what, name ? name : "", logical_type_name(given).text, logical_type_name(promised).text);
}

/* A whole number or bool where a float was promised, or times in another unit. */
static bool widens(dk_type given, dk_type promised)
{
    if (times_are_alike(given, promised) && type_zone(given) == type_zone(promised))
        return true;
    return promised == DK_FLOAT64 && (given == DK_BOOL || type_is_number(given));
}

/* Whether times have more digits than their new type. */
static bool loses_digits(const struct view *given, const struct vec *made)
{
    const int64_t *before = given->data, *after = made->data;
    for (int64_t i = 0; i < given->nrows; i++)
        if (before[i] != after[i] && !view_is_null(given, i))
            return true;
    return false;
}

/* Without rows there are no values, from which a function often gets its types: a column without
 * rows is of any type. */
static dk_status conform_column(struct memory *memory, const char *what, const char *name,
                                struct column *given, dk_type wanted, struct column **out,
                                dk_error *err)
{
    dk_type type = given->view.type, logical = column_logical_type(given);
    dk_type promised = type_plain(wanted);
    bool has_rows = given->view.nrows > 0;
    if (type_is_wide(logical) && type_is_temporal(promised))
        return error_set(
            err, DK_EOVERFLOW,
            "the function returned %s '%s' with a timestamp outside 1677 to 2262, and meta has "
            "none: pass a meta with such a value",
            what, name ? name : "");
    if (has_rows && type_is_logical(logical) && type_is_logical(wanted) &&
        (decimal_scale(logical) != decimal_scale(wanted) ||
         type_tick_ns(logical) != type_tick_ns(wanted)))
        return wrong_type(what, name, logical, wanted, err);
    if (type == promised) {
        *out = column_ref(given);
        return DK_OK;
    }
    if (type != CONTAINER_TYPE && promised != CONTAINER_TYPE && type_base(type) == DK_TEXT &&
        type_base(promised) == DK_TEXT) { /* functions get values of 16 bytes as strings, too */
        *out = column_ref(given);
        dk_status status = column_store_as(out, promised);
        return status == DK_EPARSE ? wrong_type(what, name, logical, wanted, err)
               : status == DK_OK   ? DK_OK
                                   : error_nomem(err);
    }
    if (has_rows && !widens(type, promised))
        return wrong_type(what, name, type, promised, err);
    struct vec vec;
    vec_init(&vec, memory, promised);
    dk_status status = has_rows ? cast_apply(&given->view, &vec, err) : DK_OK;
    if (status == DK_OK && has_rows && type_is_temporal(type) && loses_digits(&given->view, &vec))
        status = wrong_type(what, name, type, promised, err);
    if (status == DK_OK && vec_freeze(&vec, out) != DK_OK)
        status = error_nomem(err);
    vec_deinit(&vec);
    return status;
}

/* A function gets lists and structs without their type, and may return them in the row encoding. */
static dk_status conform_nested(const char *name, const struct column *meta, struct column *given,
                                struct column **out, dk_error *err)
{
    const char *type = column_nested_name(meta);
    *out = column_ref(given);
    dk_status status = type ? column_annotate_nested(out, type, strlen(type))
                       : meta->view.type == DK_TEXT ? column_store_as(out, DK_TEXT)
                                                    : DK_OK;
    if (status == DK_OK || status == DK_ENOMEM)
        return status == DK_OK ? DK_OK : error_nomem(err);
    status = nested_refuse_rows(err);
    error_prefix(err, "the function returned column '%s' where meta says %.200s", name ? name : "",
                 type);
    return status;
}

static dk_type type_of_meta(const struct column *meta)
{
    return column_nested_name(meta) ? meta->view.type : column_logical_type(meta);
}

static bool is_nested_pair(const struct column *meta, const struct column *given)
{
    if (given->view.type == CONTAINER_TYPE)
        return meta->view.type == CONTAINER_TYPE || meta->view.type == DK_TEXT;
    return given->view.type == DK_TEXT && meta->view.type == CONTAINER_TYPE && meta->annotation;
}

/* Row keys do not show the scale or the unit of their parts. */
static dk_status check_levels(const dk_table *meta, const dk_table *given, dk_error *err)
{
    const struct level *wanted = meta->index_fields.levels, *found = given->index_fields.levels;
    int32_t nlevels = meta->index_fields.nlevels;
    if (!given->nrows || given->index_fields.nlevels != nlevels)
        return DK_OK;
    for (int32_t i = 0; i < nlevels; i++)
        if (decimal_scale(found[i].type) != decimal_scale(wanted[i].type) ||
            type_tick_ns(found[i].type) != type_tick_ns(wanted[i].type))
            return wrong_type("a level of the index", NULL, found[i].type, wanted[i].type, err);
    return DK_OK;
}

/* A function that works row by row keeps the index of its `partition`; else that is NULL. */
static dk_type promised_index_type(const dk_table *meta, const dk_table *partition)
{
    dk_type type = dk_table_logical_type(meta, -1);
    bool is_string_form =
        type == DK_TEXT && partition && type_is_fixed16(table_index_storage(partition));
    return is_string_form ? table_index_storage(partition) : type;
}

/* pandas has floats for an integer index with nulls, as after an outer join. */
static bool are_integers_with_nulls(const struct view *view)
{
    const double *values = view->data;
    bool has_nulls = false;
    for (int64_t i = 0; view->type == DK_FLOAT64 && i < view->nrows; i++) {
        has_nulls |= !view_is_valid(view, i);
        if (view_is_valid(view, i) && (fabs(values[i]) >= 0x1p53 || values[i] != floor(values[i])))
            return false;
    }
    return has_nulls;
}

static dk_status restore_integers(const struct column *floats, struct column **out, dk_error *err)
{
    const double *values = floats->view.data;
    struct vec integers;
    vec_init(&integers, floats->memory, DK_INT64);
    dk_status status = vec_reset(&integers, floats->view.nrows);
    for (int64_t i = 0; status == DK_OK && i < floats->view.nrows; i++) {
        bool is_null = !view_is_valid(&floats->view, i);
        ((int64_t *)integers.data)[i] = is_null ? 0 : (int64_t)values[i];
        if (is_null)
            vec_set_null(&integers, i);
    }
    if (status == DK_OK)
        status = vec_freeze(&integers, out);
    vec_deinit(&integers);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status conform_index(const dk_table *meta, const dk_table *partition,
                               const dk_table *given, struct column **out, dk_error *err)
{
    *out = NULL;
    DK_TRY(check_levels(meta, given, err));
    if (!given->index && dk_table_index_dtype(meta) == DK_INT64)
        return DK_OK;
    if (given->index && promised_index_type(meta, partition) == DK_INT64 &&
        are_integers_with_nulls(&given->index->view))
        return restore_integers(given->index, out, err);
    struct column *labels = table_index_column(given);
    if (!labels)
        return error_nomem(err);
    dk_status status = conform_column(given->memory, "the index", meta->index_fields.name, labels,
                                      promised_index_type(meta, partition), out, err);
    column_unref(labels);
    return status;
}

static dk_status check_columns(const dk_table *meta, const dk_table *given, dk_error *err)
{
    if (given->ncolumns != meta->ncolumns)
        return error_set(err, DK_ETYPE,
                         "the function returned %d columns for a partition, and meta says %d",
                         given->ncolumns, meta->ncolumns);
    for (int32_t i = 0; i < meta->ncolumns && !meta->is_series; i++) {
        const char *name = given->names[i] ? given->names[i] : "";
        if (strcmp(name, meta->names[i]) != 0)
            return error_set(
                err, DK_ETYPE,
                "the function returned a column '%s' for a partition where meta says '%s'", name,
                meta->names[i]);
    }
    return DK_OK;
}

/* Of a function that works row by row. */
static dk_status check_rows(const dk_table *partition, const dk_table *given, dk_error *err)
{
    if (partition->nrows == given->nrows)
        return DK_OK;
    return error_set(err, DK_EALIGN,
                     "the function returned %" PRId64 " rows for a partition of %" PRId64
                     ", but it must return one row for each",
                     given->nrows, partition->nrows);
}

/* `columns` is scratch for the columns as promised. */
static dk_status conform_into(const dk_table *meta, const dk_table *partition,
                              const dk_table *given, struct column **columns, dk_table **out,
                              dk_error *err)
{
    for (int32_t i = 0; i < meta->ncolumns; i++)
        DK_TRY(is_nested_pair(meta->columns[i], given->columns[i])
                   ? conform_nested(meta->names[i], meta->columns[i], given->columns[i],
                                    &columns[i], err)
                   : conform_column(given->memory, "column", meta->names[i], given->columns[i],
                                    type_of_meta(meta->columns[i]), &columns[i], err));
    struct column *index = NULL;
    dk_status status = conform_index(meta, partition, given, &index, err);
    if (status == DK_OK &&
        table_new_indexed(given->memory, given->nrows, meta->ncolumns,
                          (const char *const *)meta->names, columns, meta->index_fields, index,
                          meta->is_series, out) != DK_OK)
        status = error_nomem(err);
    column_unref(index);
    return status;
}

static dk_status conform_table(const dk_table *meta, const dk_table *partition,
                               const dk_table *given, dk_table **out, dk_error *err)
{
    DK_TRY(check_columns(meta, given, err));
    size_t nbytes = (size_t)meta->ncolumns * sizeof(struct column *);
    struct column **columns = memory_calloc(given->memory, nbytes);
    if (!columns)
        return error_nomem(err);
    dk_status status = conform_into(meta, partition, given, columns, out, err);
    for (int32_t i = 0; i < meta->ncolumns; i++)
        column_unref(columns[i]);
    memory_free(given->memory, columns, nbytes);
    return status;
}

/* ---- scalars ---- */

static dk_type scalar_type(dk_value value)
{
    switch (value.kind) {
    case DK_KIND_BOOL:
        return DK_BOOL;
    case DK_KIND_INT:
        return DK_INT64;
    case DK_KIND_FLOAT:
        return DK_FLOAT64;
    case DK_KIND_TEXT:
        return DK_TEXT;
    default:
        return DK_TYPE_COUNT;
    }
}

static dk_status append_scalar(struct vec *vec, dk_value value)
{
    if (value.kind == DK_KIND_TEXT) {
        size_t nbytes = 0;
        const char *text = dk_value_data(value, &nbytes);
        return vec_append_text(vec, text, nbytes);
    }
    DK_TRY(vec_reset(vec, 1));
    uint8_t byte = value.kind == DK_KIND_BOOL && value.as.boolean;
    if (value.kind == DK_KIND_BOOL)
        memcpy(vec->data, &byte, sizeof(byte));
    else
        memcpy(vec->data, &value.as, sizeof(int64_t)); /* an int or a double */
    return DK_OK;
}

static dk_status table_of_scalar(struct memory *memory, dk_value value, dk_table **out,
                                 dk_error *err)
{
    dk_type type = scalar_type(value);
    if (type == DK_TYPE_COUNT) {
        error_set(
            err, DK_ETYPE,
            "the function returned a value of kind %s for a partition: a table or a scalar is "
            "needed",
            dk_kind_name(value.kind));
        return DK_ETYPE;
    }
    struct vec vec;
    struct column *column = NULL;
    const char *name = NULL;
    vec_init(&vec, memory, type);
    dk_status status = append_scalar(&vec, value);
    if (status == DK_OK)
        status = vec_freeze(&vec, &column);
    if (status == DK_OK)
        status = table_new(memory, 1, 1, &name, &column, NULL, NULL, true, out);
    column_unref(column);
    vec_deinit(&vec);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status conform(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                  dk_error *err)
{
    if (nargs < 2 || args[0].kind != DK_KIND_TABLE || (nargs > 2 && args[2].kind != DK_KIND_TABLE))
        return task_wrong_arguments("frame.conform", err);
    dk_table *given = NULL;
    if (args[1].kind == DK_KIND_TABLE)
        given = dk_table_ref(args[1].as.table);
    else
        DK_TRY(table_of_scalar(dk_task_context(task)->memory, args[1], &given, err));
    dk_table *table = NULL;
    dk_status status = DK_OK;
    if (nargs > 2)
        status = check_rows(args[2].as.table, given, err);
    if (status == DK_OK)
        status = conform_table(args[0].as.table, nargs > 2 ? args[2].as.table : NULL, given, &table,
                               err);
    dk_table_unref(given);
    if (status == DK_OK)
        *result = dk_value_table(table);
    return status;
}
