#include "io/parquet/write_append.h"

#include "column/bits.h"
#include "column/logical/types.h"
#include "column/nested/convert.h"
#include "io/parquet/elements.h"
#include "io/parquet/int96.h"
#include "io/parquet/nested.h"

dk_status parquet_explain_misfit(const struct parquet_out_column *column, dk_status status,
                                 dk_error *err)
{
    if (status == DK_ETYPE && column->is_in_data_file)
        error_prefix(err, "convert column '%s' to the type that it has in the table", column->name);
    else if (status == DK_ETYPE && column->old)
        error_prefix(err,
                     "to_parquet: a dataset has one schema; convert column '%s' to the type of the "
                     "old files, or write a new dataset",
                     column->name);
    else if (status == DK_ETYPE || status == DK_EOVERFLOW || status == DK_EINVAL)
        error_prefix(err, "column '%s'", column->name);
    return status;
}

/* ---- types ---- */

/* Whether a column of the same values may be stored otherwise in a new dataset. */
static bool has_own_storage(const struct parquet_element *leaf)
{
    return leaf->physical == PARQUET_FIXED || leaf->physical == PARQUET_INT96 ||
           leaf->meaning == MEANS_DECIMAL || (leaf->meaning == MEANS_TIME && !leaf->is_duration) ||
           (leaf->meaning == MEANS_TEXT && leaf->is_json);
}

/* A node is optional if it has a definition level of its own. */
static void mark_required(const struct parquet_field *field)
{
    for (int32_t i = 0; i < field->type->nchildren; i++) {
        const struct parquet_field *child = &field->children[i];
        if (child->definition == field->definition + nested_is_list(field->type))
            child->type->flags |= NESTED_REQUIRED;
        mark_required(child);
    }
}

/* Gives Arrow's type the required nodes of Parquet's. False: they have other shapes. */
static bool copy_required(const struct nested_type *stored, struct nested_type *arrow)
{
    arrow->flags = stored->flags & NESTED_REQUIRED;
    bool are_alike =
        stored->nchildren == arrow->nchildren && nested_is_list(stored) == nested_is_list(arrow);
    for (int32_t i = 0; are_alike && i < stored->nchildren; i++)
        are_alike = copy_required(&stored->children[i], &arrow->children[i]);
    return are_alike;
}

/* ---- columns ---- */

/* For a column of another kind than `wanted`. */
static dk_status leave_misfit(struct parquet_columns *columns, int32_t i,
                              const struct nested_type *wanted, dk_error *err)
{
    const struct parquet_out_column *column = &columns->all[i];
    if (!columns->is_data_file)
        return DK_OK;
    struct type_name flat =
        logical_type_name(column->logical ? column->logical : column->values->type);
    const char *own =
        column->nested ? nested_type_name(&columns->arena, column->nested, 0) : flat.text;
    const char *other = nested_type_name(&columns->arena, wanted, 0);
    return own && other ? error_set(err, DK_ETYPE, "%.200s does not fit into %.200s", own, other)
                        : error_nomem(err);
}

static dk_status store_nested_like(struct parquet_columns *columns, int32_t i,
                                   const struct parquet_field *field, dk_error *err)
{
    struct parquet_out_column *column = &columns->all[i];
    struct vec rows;
    if (!column->nested || !parquet_may_fit(column->nested, field->type))
        return leave_misfit(columns, i, field->type, err);
    column->old = field->element;
    column->arrow_type = field->type;
    field->type->flags = field->element->repetition == PARQUET_REPEATED ? NESTED_REQUIRED : 0;
    mark_required(field);
    if (parquet_int96_retype(&columns->arena, column->nested, &field) != DK_OK)
        return error_nomem(err);
    vec_init(&rows, columns->memory, nested_stored_type(field->type));
    dk_status status = parquet_fit(column->nested, field->type, column->values, &rows, err);
    if (status == DK_OK && vec_freeze(&rows, &column->converted) != DK_OK)
        status = error_nomem(err);
    if (status == DK_OK)
        columns->views[i] = column->converted->view;
    column->nested = field->type;
    vec_deinit(&rows);
    return status;
}

static dk_status mark_missing(const struct view *floats, struct arena *arena, struct view *leaves,
                              dk_error *err)
{
    uint8_t *there = arena_calloc(arena, (size_t)floats->nrows / 8 + 1);
    if (!there)
        return error_nomem(err);
    bits_mark_valid(there, floats);
    leaves->validity = there;
    leaves->validity_offset = 0;
    return DK_OK;
}

/* Converts the values of a column, whose type is `flat` or the leaf `own`, to the leaf `wanted`. */
static dk_status store_leaves_like(struct parquet_columns *columns, int32_t i, dk_type flat,
                                   const struct nested_type *own, const struct nested_type *wanted,
                                   dk_error *err)
{
    struct vec given, fitted;
    struct view leaves = columns->views[i];
    dk_status status = DK_OK;
    vec_init(&given, columns->memory, nested_stored_type(own));
    vec_init(&fitted, columns->memory, nested_stored_type(wanted));
    if (!nested_is_stored_as(own, flat)) {
        status = nested_from_flat(own->kind, flat, &leaves, &given, err);
        leaves = vec_view(&given);
    }
    leaves.type = given.type;
    if (status == DK_OK && type_is_float(flat)) /* NaN is null there */
        status = mark_missing(&columns->views[i], &columns->arena, &leaves, err);
    if (status == DK_OK)
        status = parquet_fit(own, wanted, &leaves, &fitted, err);
    leaves = vec_view(&fitted);
    if (status == DK_OK)
        status = parquet_check_json(columns->all[i].old, &leaves, err);
    if (status == DK_OK)
        status = parquet_store_flat(columns, i, wanted, &leaves, err);
    vec_deinit(&fitted);
    vec_deinit(&given);
    return status;
}

/* The type in pandas' notes. Those of durations or floats would make readers convert the values. */
static dk_type noted_type(const struct nested_type *leaf, dk_type flat)
{
    dk_type type = nested_flat_type(leaf, 0);
    if (nested_is_timestamp(leaf) && !type_is_date(type_narrowed(flat)))
        return flat;
    return leaf->kind == NESTED_HALF || type == NESTED_TYPE ? OBJECT_TYPE : type;
}

/* Whether a new dataset would store values of `own` as a table's `element` does. */
static bool is_stored_alike(const struct nested_type *own, const struct nested_type *wanted,
                            const struct parquet_element *element)
{
    if (nested_is_decimal(own))
        return nested_types_equal(own, wanted) && own->size <= DECIMAL_DIGITS_NARROW &&
               element->physical == PARQUET_INT64;
    return own->kind == wanted->kind && !has_own_storage(element);
}

static dk_status store_flat_like(struct parquet_columns *columns, int32_t i,
                                 const struct parquet_element *element, dk_error *err)
{
    struct parquet_out_column *column = &columns->all[i];
    dk_type flat = column->logical ? column->logical : column->values->type;
    struct nested_type own, *wanted = arena_alloc(&columns->arena, sizeof(*wanted));
    if (!wanted)
        return error_nomem(err);
    *wanted = parquet_leaf_type(element);
    bool is_date = type_is_date(type_narrowed(flat));
    if (column->nested || !nested_leaf_of(flat == DK_CATEGORY ? DK_TEXT : flat, &own) ||
        !parquet_may_fit(&own, wanted))
        return leave_misfit(columns, i, wanted, err);
    if (flat == DK_CATEGORY)
        return has_own_storage(element) ? leave_misfit(columns, i, wanted, err) : DK_OK;
    if (columns->is_data_file
            ? is_stored_alike(&own, wanted, element)
            : !has_own_storage(element) && !(is_date && nested_is_timestamp(wanted)))
        return DK_OK;
    column->old = element;
    column->arrow_type = wanted;
    column->storage = parquet_element_storage(element);
    column->logical = noted_type(wanted, flat);
    /* INT96 holds every unit. */
    return store_leaves_like(columns, i, flat, &own,
                             element->physical == PARQUET_INT96 && !is_date ? &own : wanted, err);
}

/* `arrow_type` is that of the old file's ARROW:schema, or NULL. */
static dk_status store_column_like(struct parquet_columns *columns, int32_t i,
                                   const struct parquet_field *field,
                                   struct nested_type *arrow_type, dk_error *err)
{
    struct parquet_out_column *column = &columns->all[i];
    column->namesake = field->element;
    column->is_in_data_file = columns->is_data_file;
    dk_status status = field->is_nested ? store_nested_like(columns, i, field, err)
                                        : store_flat_like(columns, i, field->element, err);
    if (column->old && arrow_type && copy_required(column->arrow_type, arrow_type))
        column->arrow_type = arrow_type;
    return parquet_explain_misfit(column, status, err);
}

dk_status parquet_store_like(struct parquet_columns *columns, struct word schema, dk_error *err)
{
    DK_TRY(parquet_footer_parse(columns->memory,
                                (struct parquet_bytes){schema.bytes, schema.nbytes},
                                "the file that is appended to", &columns->old, err));
    struct parquet_footer *old = columns->old;
    struct nested_type **arrow_types =
        arena_calloc(&columns->arena, (size_t)old->nfields * sizeof(*arrow_types));
    if (!arrow_types || parquet_arrow_types(old, arrow_types) != DK_OK)
        return error_nomem(err);
    for (int32_t i = 0; i < columns->count; i++) {
        const struct parquet_field *field = parquet_footer_find(old, columns->all[i].name, i);
        if (field)
            DK_TRY(store_column_like(columns, i, field, arrow_types[field - old->fields], err));
    }
    return DK_OK;
}
