#include "frame/ops/join/merge_levels.h"

#include <string.h>

#include "frame/expr/build.h"
#include "frame/expr/operate.h"
#include "frame/expr/types.h"
#include "frame/expr/unset.h"
#include "frame/ops/cast.h"

/* DK_CATEGORY: only the rows show it. */
static dk_type value_type_of(dk_context *dk, const struct col *level)
{
    struct logical_type type = type_lookup(dk, level->type);
    if (type_base(level->type) != DK_CATEGORY)
        return type_plain(level->type);
    return type.categories ? type_plain(type.value_type) : DK_CATEGORY;
}

static bool may_differ(dk_context *dk, const struct col *left, const struct col *right)
{
    dk_type a = value_type_of(dk, left), b = value_type_of(dk, right);
    int ncategorical =
        (type_base(left->type) == DK_CATEGORY) + (type_base(right->type) == DK_CATEGORY);
    if (!ncategorical || a == DK_TEXT || b == DK_TEXT)
        return false;
    return ncategorical == 1 || a != b || a == DK_CATEGORY;
}

static dk_status make_untyped(dk_frame *level, dk_error *err)
{
    const struct col *values = level->expression->columns[0];
    if (type_base(values->type) != DK_CATEGORY)
        DK_TRY(cast_column(level->dk, values, DK_CATEGORY, &values, err));
    dk_frame categories = frame_series(level->dk, values->rows, NULL, values);
    *level = call_function("category_key", &categories, 1);
    return frame_check(*level, err);
}

static bool has_categorical_level(dk_frame side)
{
    struct index_fields fields = side.expression->rows->index_fields;
    for (int32_t i = 0; i < fields.nlevels; i++) {
        if (type_base(fields.levels[i].type) == DK_CATEGORY)
            return true;
    }
    return false;
}

dk_status merge_compare_levels(struct merge *merge, bool *is_replaced, dk_error *err)
{
    size_t count = (size_t)merge->sides[0].expression->rows->index_fields.nlevels;
    *is_replaced = false;
    if (!has_categorical_level(merge->sides[0]) && !has_categorical_level(merge->sides[1]))
        return DK_OK;
    dk_frame *left = arena_alloc(&merge->arena, 2 * count * sizeof(*left));
    if (!left)
        return error_nomem(err);
    dk_frame *right = left + count;
    for (size_t i = 0; i < count; i++) {
        left[i] = index_level(merge->sides[0], (int32_t)i);
        right[i] = index_level(merge->sides[1], (int32_t)i);
        DK_TRY(frame_check(left[i], err));
        DK_TRY(frame_check(right[i], err));
        if (!may_differ(merge->dk, left[i].expression->columns[0], right[i].expression->columns[0]))
            continue;
        DK_TRY(make_untyped(&left[i], err));
        DK_TRY(make_untyped(&right[i], err));
        *is_replaced = true;
    }
    for (int side = 0; side < 2 && *is_replaced; side++) {
        dk_frame key = call_function("row_key_with_missing", side ? right : left, count);
        DK_TRY(frame_check(key, err));
        merge->compared[side] = key.expression->columns[0];
    }
    return DK_OK;
}

dk_status merge_carry_indexes(struct merge *merge, dk_error *err)
{
    size_t count = (size_t)merge->nfields;
    struct merge_field *fields = arena_alloc(&merge->arena, (count + 2) * sizeof(*fields));
    if (!fields)
        return error_nomem(err);
    merge->fields = memcpy(fields, merge->fields, count * sizeof(*fields));
    for (int side = 0; side < 2; side++) {
        struct merge_field *field = &fields[merge->nfields++];
        *field = (struct merge_field){
            "", merge->keys[0].values[side]->type, {NOT_OF_INPUT, NOT_OF_INPUT}};
        field->places[side] = merge->sides[side].expression->ncolumns;
    }
    return DK_OK;
}

dk_frame merge_restore_index(dk_frame joined)
{
    const struct dk_expression *all = joined.expression;
    const struct col *index = NULL;
    dk_error err = {0};
    if (all->error)
        return joined;
    int32_t count = all->ncolumns - 2;
    if (column_call(joined.dk, function_find("joined_index"), all->columns + count, 2, &index,
                    &err) != DK_OK)
        return frame_error(joined.dk, &err);
    dk_frame rest = frame_new(joined.dk, SHAPE_FRAME, all->rows, count, all->names, all->columns);
    if (rest.expression->error)
        return rest;
    return relabel_rows(rest, frame_of_key(joined.dk, all->rows, all->rows->index_fields, index));
}
