#include "io/parquet/empty.h"

#include <math.h>

#include "column/nested/convert.h"
#include "io/parquet/nested_leaf.h"

/* Reads the first leaf of a field, whose levels also say where the field is null. */
struct probe {
    const struct parquet_field *field;
    struct parquet_field first;
    struct nested_type type; /* of `first` */
    bool skips_nan;
    struct parquet_leaf leaf;
    struct parquet_codecs codecs;
    struct parquet_room room;
};

static bool batch_is_empty(const struct probe *probe)
{
    const uint8_t *definitions = probe->leaf.definitions.data;
    struct view values = vec_view(&probe->leaf.values);
    for (int64_t i = 0; i < values.nrows; i++)
        if (!isnan(nested_float_value(probe->type.kind, nested_value_at(&values, i).bytes)))
            return false;
    for (int64_t i = 0; !probe->skips_nan && i < probe->leaf.count; i++)
        if (definitions[i] >= probe->field->definition)
            return false;
    return true;
}

static dk_status probe_groups(struct probe *probe, const struct parquet_footer *footer,
                              bool *is_empty)
{
    for (int32_t i = 0; *is_empty && i < footer->ngroups; i++) {
        const struct parquet_group *group = &footer->groups[i];
        parquet_leaf_begin(&probe->leaf, &group->chunks[probe->first.chunk], footer->begin);
        for (int64_t left = group->nrows; *is_empty && left > 0; left -= PARQUET_BATCH) {
            DK_TRY(parquet_leaf_read(&probe->leaf, left < PARQUET_BATCH ? left : PARQUET_BATCH,
                                     probe->skips_nan, NULL));
            *is_empty = batch_is_empty(probe);
        }
    }
    return DK_OK;
}

static dk_status probe_file(struct probe *probe, const struct parquet_file *file, bool *is_empty)
{
    struct parquet_reader like = {.memory = probe->codecs.memory,
                                  .name = probe->field->element->name,
                                  .pages = {.input = FS_INPUT_CLOSED, .path = file->path}};
    probe->type = parquet_leaf_type(probe->first.element);
    probe->first.type = &probe->type;
    probe->skips_nan = !probe->field->type &&
                       (probe->type.kind == NESTED_FLOAT || probe->type.kind == NESTED_DOUBLE);
    dk_status status = parquet_file_open(file, &like.pages.input, NULL);
    if (status == DK_OK) {
        parquet_leaf_init(&probe->leaf, &like, &probe->first);
        probe->leaf.reader.room = &probe->room;
        probe->leaf.reader.pages.codecs = &probe->codecs;
        status = probe_groups(probe, atomic_load(&file->footer), is_empty);
        parquet_leaf_deinit(&probe->leaf);
    }
    fs_input_close(&like.pages.input);
    parquet_codecs_deinit(&probe->codecs);
    return status;
}

dk_status parquet_is_empty(struct memory *memory, const struct parquet_file *file,
                           const struct parquet_field *field, bool *out)
{
    const struct parquet_footer *footer = atomic_load(&file->footer);
    const struct parquet_field *first = field;
    while (first->is_nested && first->type && first->type->nchildren)
        first = first->children;
    bool has_only_nulls = !field->is_nested && !field->repetition && field->definition > 0;
    *out = !first->is_nested;
    for (int32_t i = 0; *out && i < footer->ngroups; i++) {
        const struct parquet_group *group = &footer->groups[i];
        const struct parquet_statistics *statistics = &group->chunks[first->chunk].statistics;
        if (!group->nrows || statistics->null_count == group->nrows)
            continue;
        has_only_nulls = false;
        *out = !statistics->min.data || statistics->has_nans;
    }
    if (!*out || has_only_nulls)
        return DK_OK;
    struct probe *probe = memory_calloc(memory, sizeof(*probe));
    if (!probe)
        return DK_ENOMEM;
    probe->field = field;
    probe->first = *first;
    probe->codecs.memory = memory;
    dk_status status = probe_file(probe, file, out);
    memory_free(memory, probe, sizeof(*probe));
    *out &= status == DK_OK;
    return status == DK_ENOMEM || status == DK_ECANCELED ? status : DK_OK;
}

/* ---- nested types ---- */

dk_status parquet_filled_type(struct arena *arena, const struct parquet_file *file,
                              const struct parquet_field *field, struct nested_type *out)
{
    bool is_empty = false;
    DK_TRY(parquet_is_empty(arena->memory, file, field, &is_empty));
    *out = is_empty ? (struct nested_type){.kind = NESTED_NULL, .name = field->type->name}
                    : *field->type;
    DK_TRY(nested_add_children(arena, out, out->nchildren));
    for (int32_t i = 0; i < out->nchildren; i++)
        DK_TRY(parquet_filled_type(arena, file, &field->children[i], &out->children[i]));
    return DK_OK;
}

dk_status parquet_castable_type(struct arena *arena, const struct nested_type *stored,
                                const struct nested_type *wanted, struct nested_type *out)
{
    bool are_structs = stored->kind == NESTED_STRUCT && wanted->kind == NESTED_STRUCT;
    bool are_lists = nested_is_list(stored) && nested_is_list(wanted);
    *out = *stored;
    DK_TRY(nested_add_children(arena, out, stored->nchildren));
    for (int32_t i = 0; i < stored->nchildren; i++) {
        const struct nested_type *child = &stored->children[i];
        int32_t at = are_structs ? nested_find_field(wanted, child->name) : are_lists ? 0 : -1;
        out->children[i] = *child;
        if (at >= 0)
            DK_TRY(parquet_castable_type(arena, child, &wanted->children[at], &out->children[i]));
    }
    dk_status status = nested_check_cast(arena, out, wanted, NULL);
    if (status != DK_OK)
        *out = (struct nested_type){.kind = NESTED_NULL, .name = stored->name};
    return status == DK_ENOMEM ? status : DK_OK;
}
