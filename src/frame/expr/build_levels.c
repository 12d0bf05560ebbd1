/* Several keys as one, and what was made of them: the levels of an index. (column/levels.h) */
#include <string.h>

#include "column/level_categories.h"
#include "column/logical/types.h"
#include "frame/expr/build.h"
#include "column/nullable.h"
#include "frame/expr/types.h"
#include "frame/expr/unset.h"

/* ---- keys ---- */

static dk_status describe_level(struct arena *arena, dk_frame series, bool has_categories,
                                struct level *out, dk_error *err)
{
    struct logical_type type = type_lookup(series.dk, series.expression->columns[0]->type);
    *out = (struct level){.name = series.expression->names[0], .type = type_family(type.handle)};
    if (type.id == DK_ID_CATEGORY) {
        const struct column *categories = has_categories ? type.categories : NULL;
        return level_categories_encode(arena, categories, true, &out->parameters) == DK_OK
                   ? DK_OK
                   : error_nomem(err);
    }
    out->parameters = type_number(type.handle) ? type.parameters.bytes : NULL;
    if (out->parameters && strlen(out->parameters) != type.parameters.nbytes)
        return error_set(err, DK_ENOTSUP, "the parameters of a level's type have a zero byte");
    return DK_OK;
}

/* `key`, which has row keys, with the names and types of `series` as its levels. Groups are sorted
 * by the values of their keys, so their levels do not get the order of categories. */
static dk_frame with_levels(dk_frame key, const dk_frame *series, size_t count, bool has_categories)
{
    dk_error err = {0};
    struct arena arena;
    arena_init(&arena, key.dk->memory);
    struct level *levels = arena_alloc(&arena, count * sizeof(*levels));
    dk_status status = levels ? DK_OK : error_nomem(&err);
    for (size_t i = 0; levels && i < count && status == DK_OK; i++)
        status = describe_level(&arena, series[i], has_categories, &levels[i], &err);
    struct index_fields fields = {.nlevels = (int32_t)count, .levels = levels};
    key = status == DK_OK
              ? frame_of_key(key.dk, key.expression->rows, fields, key.expression->columns[0])
              : frame_error(key.dk, &err);
    arena_deinit(&arena);
    return key;
}

dk_frame group_by_keys(dk_frame frame, const dk_frame *keys, size_t nkeys, bool keep_missing)
{
    if (frame.expression->error)
        return frame;
    for (size_t i = 0; i < nkeys; i++) {
        if (keys[i].expression->error)
            return keys[i];
        if (keys[i].expression->shape != SHAPE_SERIES)
            return frame_fail(frame.dk, DK_EINVAL, "groupby: key %zu is not a series", i + 1);
    }
    if (!nkeys)
        return frame_fail(frame.dk, DK_EINVAL, "groupby: 0 keys, expected 1 or more");
    if (nkeys == 1 && !keep_missing)
        return group_rows_by(frame, keys[0]);
    dk_frame key = call_function(keep_missing ? "row_key_with_missing" : "row_key", keys, nkeys);
    return key.expression->error ? key : group_rows_by(frame, with_levels(key, keys, nkeys, false));
}

dk_frame dk_groupby_keys(dk_frame frame, const dk_frame *keys, size_t nkeys, bool keep_missing)
{
    NEED_FRAMES(frame);
    NEED_LIST(keys, nkeys);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, group_by_keys(frame, keys, nkeys, keep_missing));
}

static dk_frame multi_index(dk_frame keys, const dk_frame *levels, size_t nlevels)
{
    for (size_t i = 0; i <= nlevels; i++) {
        dk_frame given = i < nlevels ? levels[i] : keys;
        if (given.expression->error)
            return given;
        if (given.expression->shape != SHAPE_SERIES)
            return frame_fail(keys.dk, DK_EINVAL, "multi_index: keys and levels are series");
    }
    if (!nlevels || keys.expression->columns[0]->type != DK_TEXT)
        return frame_fail(keys.dk, DK_EINVAL, "multi_index: needs row keys and their levels");
    return with_levels(keys, levels, nlevels, true);
}

dk_frame dk_multi_index(dk_frame keys, const dk_frame *levels, size_t nlevels)
{
    NEED_FRAMES(keys);
    NEED_LIST(levels, nlevels);
    building_begin(keys.dk);
    return hand_out(multi_index(keys, levels, nlevels));
}

/* ---- levels ---- */

/* Layouts of 16 bytes have no names, so a logical type stands for them. */
static struct type_name part_type_name(dk_type type)
{
    dk_type storage = type_plain(type);
    if (type_is_fixed16(storage))
        storage = storage == BYTES16_TYPE ? UUID_TYPE : decimal_type(DECIMAL_DIGITS_MAX, 0, false);
    return logical_type_name(storage);
}

/* One of the levels that `labels` is made of. */
static dk_frame unpack_level(dk_frame labels, const struct level *levels, int32_t nlevels,
                             int32_t i)
{
    const char *parameters = levels[i].parameters;
    dk_type type = levels[i].type;
    dk_error err = {0};
    if (parameters && type_intern(labels.dk, type, (struct word){parameters, strlen(parameters)},
                                  &type, &err) != DK_OK)
        return frame_error(labels.dk, &err);
    struct text types;
    text_init(&types, labels.dk->memory);
    for (int32_t k = 0; k < nlevels; k++)
        text_printf(&types, "%s%s", k ? ";" : "", part_type_name(levels[k].type).text);
    dk_frame series = frame_nomem(labels.dk);
    if (text_status(&types) == DK_OK) {
        dk_frame inputs[4] = {labels, int_literal(labels.dk, i),
                              text_literal(labels.dk, types.data)};
        size_t ninputs = 3;
        if (parameters && type_base(type) == DK_CATEGORY)
            inputs[ninputs++] = text_literal(labels.dk, parameters);
        series = call_function("row_key_part", inputs, ninputs);
    }
    if (type_plain(type) != type && !series.expression->error)
        series = stored_as(series, type);
    text_deinit(&types);
    return series.expression->error ? series
                                    : frame_series(series.dk, series.expression->rows,
                                                   levels[i].name, series.expression->columns[0]);
}

dk_frame index_level(dk_frame frame, int32_t i)
{
    dk_frame labels = index_series(frame);
    if (labels.expression->error)
        return labels;
    const struct level *levels = frame.expression->rows->index_fields.levels;
    int32_t nlevels = frame.expression->rows->index_fields.nlevels;
    if (i < 0 || i >= (nlevels ? nlevels : 1))
        return frame_fail(frame.dk, DK_EINVAL, "the index has %d levels, so there is no level %d",
                          nlevels ? (int)nlevels : 1, (int)i);
    return nlevels ? unpack_level(labels, levels, nlevels, i) : labels;
}

dk_frame dk_index_level(dk_frame frame, int32_t i)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, index_level(frame, i));
}

int32_t dk_frame_index_nlevels(dk_frame frame)
{
    const struct rowset *rows = frame.expression ? frame.expression->rows : NULL;
    int32_t nlevels = rows ? rows->index_fields.nlevels : 0;
    return nlevels ? nlevels : 1;
}
