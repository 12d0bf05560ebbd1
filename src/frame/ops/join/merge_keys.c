/* The keys of a join: which columns they are, and in which type they are compared. */
#include "column/nested/type.h"
#include "column/types/label.h"
#include "frame/expr/build.h"
#include "frame/expr/category_values.h"
#include "frame/expr/integer_keys.h"
#include "frame/expr/nullable.h"
#include "frame/expr/operate.h"
#include "frame/expr/unset.h"
#include "frame/ops/cast.h"
#include "frame/ops/join/merge.h"
#include "column/logical/types.h"
#include "frame/expr/types.h"

/* ---- types ---- */

/* Signed and unsigned keys are compared as row keys, which hold every integer. Only an outer join
 * that has the keys of both sides in one column needs a common type for them. */
static dk_status compare_integers(struct merge *merge, struct merge_key *key, dk_type common,
                                  dk_error *err)
{
    const struct column_function *function = NULL;
    bool is_index = key->numbers[0] < 0 && key->numbers[1] < 0;
    bool is_united = merge->how == HOW_OUTER && (key->is_shared || is_index);
    DK_TRY(function_get("row_key_with_missing", &function, err));
    for (int side = 0; side < 2; side++) {
        if (!is_united) {
            DK_TRY(
                column_call(merge->dk, function, &key->values[side], 1, &key->compared[side], err));
            continue;
        }
        DK_TRY(
            cast_column_exactly(merge->dk, key->values[side], common, &key->compared[side], err));
        key->values[side] = key->compared[side];
    }
    return DK_OK;
}

/* A key that has only missing values takes the type of the other side. */
static dk_status type_missing_key(struct merge *merge, struct merge_key *key, dk_error *err)
{
    for (int side = 0; side < 2; side++) {
        const struct col *values = key->values[side];
        dk_type other = key->values[1 - side]->type;
        if (!column_is_missing(values) ||
            type_common(merge->dk, values->type, other, COMBINE_KEYS) != DK_TYPE_COUNT)
            continue;
        key->values[side] = missing_column(merge->dk, values->rows, other);
        if (!key->values[side])
            return error_nomem(err);
    }
    return DK_OK;
}

static bool has_unknown_categories(dk_context *dk, const struct col *column)
{
    struct logical_type type = type_lookup(dk, column->type);
    return type.id == DK_ID_CATEGORY && !type_knows_categories(&type);
}

static bool is_categorical(const struct col *column)
{
    return type_base(column->type) == DK_CATEGORY;
}

/* The types of both keys' values. A Hive key such as month=01 becomes integers beside numbers. */
static dk_status find_value_types(struct merge *merge, struct merge_key *key, dk_type types[2],
                                  dk_error *err)
{
    for (int side = 0; side < 2; side++) {
        if (category_value_type(merge->dk, key->values[side], &types[side]) != DK_OK)
            return error_nomem(err);
    }
    for (int side = 0; side < 2; side++) {
        if (!is_categorical(key->values[side]) || !key->values[side]->integer_key ||
            type_plain(types[side]) != DK_TEXT || !type_is_number(type_plain(types[1 - side])))
            continue;
        DK_TRY(integer_key_as_number(merge->dk, &key->values[side], err));
        types[side] = key->values[side]->type;
    }
    return DK_OK;
}

/* A category is compared as a string that has the type of its value. So categories of numbers,
 * bools or times become their values, unless the other side has categories of the same type.
 * type_common() does that for the known categories of columns. */
static dk_status decode_categories(struct merge *merge, struct merge_key *key,
                                   const dk_type types[2], dk_error *err)
{
    bool are_indexes = key->numbers[0] < 0 && key->numbers[1] < 0;
    int ncategorical = 0;
    if (!are_indexes && !has_unknown_categories(merge->dk, key->values[0]) &&
        !has_unknown_categories(merge->dk, key->values[1]))
        return DK_OK;
    for (int side = 0; side < 2; side++) {
        ncategorical += is_categorical(key->values[side]);
        if (type_plain(types[side]) == DK_TEXT || types[side] == DK_CATEGORY)
            return DK_OK;
    }
    bool are_alike = ncategorical == 2 && type_plain(types[0]) == type_plain(types[1]);
    bool is_shown = are_indexes && merge->how == HOW_OUTER; /* its index has the compared keys */
    if (!ncategorical || (are_alike && !is_shown) ||
        type_common(merge->dk, types[0], types[1], COMBINE_KEYS) == DK_TYPE_COUNT)
        return DK_OK;
    if (are_indexes && types_differ_in_sign(types[0], types[1]))
        return error_set(err, DK_EINVAL,
                         "merge: cannot join a categorical index of signed and one of unsigned "
                         "integers: make them columns with reset_index()");
    for (int side = 0; side < 2; side++)
        DK_TRY(cast_column(merge->dk, key->values[side], types[side], &key->values[side], err));
    return DK_OK;
}

/* The function that makes the compared strings of a side's categories. `types` are those of the
 * values. */
static const char *choose_category_strings(const struct merge *merge, const struct merge_key *key,
                                           const dk_type types[2], int side)
{
    bool are_indexes = key->numbers[0] < 0 && key->numbers[1] < 0;
    bool is_shown = are_indexes &&
                    (merge->how == HOW_OUTER || type_without_categories(key->values[0]->type) !=
                                                    type_without_categories(key->values[1]->type));
    if (type_plain(types[side]) == DK_TEXT)
        return "words";
    if (is_shown)
        return "category_index";
    bool is_open = types[0] == DK_CATEGORY || types[1] == DK_CATEGORY;
    return is_open && type_plain(types[1 - side]) != DK_TEXT ? "category_key" : "words";
}

/* Categories are compared before their cast to strings, after which 1 would match "1". */
static dk_status compare_in_type(struct merge *merge, struct merge_key *key, dk_type type,
                                 const dk_type value_types[2], dk_error *err)
{
    const struct merge_key given = *key;
    bool differ = type_plain(given.values[0]->type) != type_plain(given.values[1]->type);
    bool has_strings = type_plain(type) == DK_TEXT && !type_is_foreign(type);
    for (int side = 0; side < 2; side++) {
        const struct col *own = given.values[side], *values = NULL;
        DK_TRY(cast_column(merge->dk, own, type, &values, err));
        if (differ || type_is_logical(type) || is_categorical(own))
            key->values[side] = values;
        if (has_strings && is_categorical(own) && type_plain(value_types[side]) != DK_TEXT)
            values = own;
        key->compared[side] = values;
        if (!is_categorical(values))
            continue;
        const char *name = choose_category_strings(merge, &given, value_types, side);
        DK_TRY(column_call(merge->dk, function_find(name), &values, 1, &key->compared[side], err));
    }
    return DK_OK;
}

static dk_status type_keys(struct merge *merge, dk_error *err)
{
    for (int32_t i = 0; i < merge->nkeys; i++) {
        struct merge_key *key = &merge->keys[i];
        bool are_indexes = key->numbers[0] < 0 && key->numbers[1] < 0;
        DK_TRY(type_missing_key(merge, key, err));
        dk_type value_types[2] = {0};
        DK_TRY(find_value_types(merge, key, value_types, err));
        DK_TRY(decode_categories(merge, key, value_types, err));
        dk_type types[2] = {key->values[0]->type, key->values[1]->type};
        for (int side = 0; side < 2 && are_indexes; side++) /* each keeps its own categories */
            types[side] = type_without_categories(types[side]);
        dk_type type = type_common(merge->dk, types[0], types[1], COMBINE_KEYS);
        if (types[0] == types[1]) /* no conversion of one side would help */
            DK_TRY(foreign_check_key(types[0], "merge", key->name, err));
        /* The divisions of an index would not follow it to another scale or unit. */
        bool rescales_index = are_indexes && types[0] != types[1] &&
                              (type_is_logical(types[0]) || type_is_logical(types[1]));
        if (rescales_index || type == DK_TYPE_COUNT)
            return error_set(
                err, DK_EINVAL,
                "You are trying to merge on %s and %s columns for key '%s': convert one "
                "of them with astype()",
                logical_type_name(types[0]).text, logical_type_name(types[1]).text,
                key->name ? key->name : "");
        if (types_differ_in_sign(types[0], types[1]))
            DK_TRY(compare_integers(merge, key, type, err));
        else
            DK_TRY(compare_in_type(merge, key, type, value_types, err));
    }
    return DK_OK;
}

/* A single key stays as it is. Missing parts of several meet one another, as in pandas. */
dk_status merge_compare_keys(struct merge *merge, dk_error *err)
{
    size_t count = (size_t)merge->nkeys;
    dk_frame *parts = arena_alloc(&merge->arena, (count + 1) * sizeof(*parts));
    if (!parts)
        return error_nomem(err);
    DK_TRY(type_keys(merge, err));
    for (int side = 0; side < 2 && count; side++) {
        for (size_t i = 0; i < count; i++) {
            const struct col *part = merge->keys[i].compared[side];
            parts[i] = frame_series(merge->dk, part->rows, merge->keys[i].name, part);
        }
        dk_frame key = count > 1 ? call_function("row_key_with_missing", parts, count) : parts[0];
        DK_TRY(frame_check(key, err));
        merge->compared[side] = key.expression->columns[0];
    }
    return DK_OK;
}

/* ---- which columns ---- */

/* The level of the index that is called `name`, of those that have several; -1: there is none. */
static int32_t find_level(const struct rowset *rows, const char *name)
{
    for (int32_t i = 0; i < rows->index_fields.nlevels; i++) {
        if (label_equal(rows->index_fields.levels[i].name, name))
            return i;
    }
    return -1;
}

/* Takes one level of a side's index as its part of the key. */
static dk_status use_level(struct merge *merge, int side, int32_t level, struct merge_key *key,
                           dk_error *err)
{
    const struct dk_expression *values = index_level(merge->sides[side], level).expression;
    if (values->error) {
        *err = *values->error;
        return err->status;
    }
    key->numbers[side] = KEY_IS_LEVEL;
    key->values[side] = values->columns[0];
    return DK_OK;
}

/* The column, the index or the level of it that is called `name`. */
static dk_status find_key(struct merge *merge, int side, const char *name, struct merge_key *key,
                          dk_error *err)
{
    dk_frame frame = merge->sides[side];
    const struct rowset *rows = frame.expression->rows;
    key->numbers[side] = name ? column_find(frame, name) : -1;
    if (key->numbers[side] >= 0) {
        key->values[side] = frame.expression->columns[key->numbers[side]];
        return DK_OK;
    }
    int32_t level = name ? find_level(rows, name) : -1;
    if (level >= 0)
        return use_level(merge, side, level, key, err);
    if (name && !label_equal(rows->index_fields.name, name)) {
        *err = *pick_column(frame, name).expression->error;
        return err->status;
    }
    key->values[side] = index_column(frame.dk->expressions, rows);
    return key->values[side] ? DK_OK : error_nomem(err);
}

static const char *name_meant(dk_frame frame, const char *name)
{
    int32_t at = name ? column_meant(frame, name) : -1;
    return at < 0 ? name : frame.expression->names[at];
}

static bool is_string(const char *label)
{
    char room[LABEL_SHOWN_MAX];
    return label_shown(label, room) == label;
}

dk_status merge_add_key(struct merge *merge, const char *left, const char *right, dk_error *err)
{
    left = name_meant(merge->sides[0], left);
    right = name_meant(merge->sides[1], right);
    if (merge->nkeys == merge->keys_capacity) {
        merge->keys_capacity = 2 * merge->nkeys + 2;
        struct merge_key *keys =
            arena_calloc(&merge->arena, (size_t)merge->keys_capacity * sizeof(*keys));
        if (!keys)
            return error_nomem(err);
        for (int32_t i = 0; i < merge->nkeys; i++)
            keys[i] = merge->keys[i];
        merge->keys = keys;
    }
    struct merge_key *key = &merge->keys[merge->nkeys++];
    key->name = left ? left : right;
    key->is_on = left && label_equal(left, right);
    DK_TRY(find_key(merge, 0, left, key, err));
    DK_TRY(find_key(merge, 1, right, key, err));
    bool are_labels = key->numbers[0] < 0 && key->numbers[1] < 0;
    if (are_labels && (key->numbers[0] == KEY_IS_LEVEL || key->numbers[1] == KEY_IS_LEVEL))
        return error_set(err, DK_EINVAL,
                         "merge: '%s' is a level of the index on both sides: convert one side's "
                         "levels to columns with reset_index()",
                         key->name);
    /* pandas keeps two key columns apart only if both have strings as their labels. */
    bool is_filled =
        key->numbers[0] >= 0 && key->numbers[1] >= 0 && !(is_string(left) && is_string(right));
    key->is_shared = (key->is_on || !left || !right || is_filled) && !are_labels;
    return DK_OK;
}

static dk_status add_common_columns(struct merge *merge, dk_error *err)
{
    const struct dk_expression *left = merge->sides[0].expression;
    for (int32_t i = 0; i < left->ncolumns; i++) {
        const char *name = left->names[i];
        if (name && column_find(merge->sides[1], name) >= 0)
            DK_TRY(merge_add_key(merge, name, name, err));
    }
    if (merge->nkeys)
        return DK_OK;
    return error_set(err, DK_EINVAL,
                     "No common columns to perform merge on: name them with left_on and right_on");
}

/* The words are pandas'. */
static dk_status check_options(const dk_merge_options *options, dk_error *err)
{
    bool has_left = options->left_on.count, has_right = options->right_on.count;
    const char *wrong = NULL;
    if (options->on.count && (has_left || has_right))
        wrong =
            "Can only pass argument \"on\" OR \"left_on\" and \"right_on\", not a combination of "
            "both.";
    else if (options->on.count && (options->left_index || options->right_index))
        wrong = "Can only pass argument \"on\" OR \"left_index\" and \"right_index\", not a "
                "combination of both.";
    else if (has_left && options->left_index)
        wrong = "Can only pass argument \"left_on\" OR \"left_index\" not both.";
    else if (has_right && options->right_index)
        wrong = "Can only pass argument \"right_on\" OR \"right_index\" not both.";
    else if ((has_left || options->left_index) && !has_right && !options->right_index)
        wrong = "Must pass \"right_on\" OR \"right_index\".";
    else if ((has_right || options->right_index) && !has_left && !options->left_index)
        wrong = "Must pass \"left_on\" OR \"left_index\".";
    else if (has_left && has_right && options->left_on.count != options->right_on.count)
        wrong = "len(right_on) must equal len(left_on)";
    return wrong ? error_set(err, DK_EINVAL, "%s", wrong) : DK_OK;
}

/* Columns of one side beside the levels of the other one's index. */
static dk_status add_levels(struct merge *merge, const dk_merge_options *options, dk_error *err)
{
    int side = options->right_index ? 1 : 0;
    dk_names columns = side ? options->left_on : options->right_on;
    int32_t nlevels = dk_frame_index_nlevels(merge->sides[side]);
    if (columns.count != (size_t)nlevels)
        return error_set(err, DK_EINVAL,
                         "len(%s) must equal the number of levels in the index of \"%s\", which is "
                         "%d",
                         side ? "left_on" : "right_on", side ? "right" : "left", (int)nlevels);
    for (int32_t i = 0; i < nlevels; i++) {
        const char *name = columns.names[i];
        DK_TRY(merge_add_key(merge, side ? name : NULL, side ? NULL : name, err));
        if (nlevels > 1)
            DK_TRY(use_level(merge, side, i, &merge->keys[merge->nkeys - 1], err));
    }
    return DK_OK;
}

dk_status merge_find_keys(struct merge *merge, const dk_merge_options *options, dk_error *err)
{
    DK_TRY(check_options(options, err));
    if (options->left_index && options->right_index) {
        DK_TRY(
            check_levels(merge->sides[0].expression->rows, merge->sides[1].expression->rows, err));
        return merge_add_key(merge, NULL, NULL, err);
    }
    for (size_t i = 0; i < options->on.count; i++)
        DK_TRY(merge_add_key(merge, options->on.names[i], options->on.names[i], err));
    if (options->left_index || options->right_index)
        return add_levels(merge, options, err);
    for (size_t i = 0; i < options->left_on.count; i++)
        DK_TRY(merge_add_key(merge, options->left_on.names[i], options->right_on.names[i], err));
    return merge->nkeys ? DK_OK : add_common_columns(merge, err);
}
