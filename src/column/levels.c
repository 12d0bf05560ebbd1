#include "column/levels.h"

#include <stdio.h>
#include <string.h>

#include "base/arena.h"
#include "base/error.h"
#include "column/level_categories.h"
#include "column/logical/annotation.h"
#include "column/nullable.h"

/* The caller drops what `out` has, also after an error. */
static dk_status unpack_levels(struct arena *arena, const dk_table *table, struct column **out,
                               dk_error *err)
{
    const struct level *levels = table->index_fields.levels;
    int32_t nlevels = table->index_fields.nlevels;
    if (!nlevels) {
        *out = table_index_column(table);
        return *out ? DK_OK : error_nomem(err);
    }
    dk_type *types = arena_alloc(arena, (size_t)nlevels * sizeof(*types));
    if (!types)
        return error_nomem(err);
    for (int32_t i = 0; i < nlevels; i++)
        types[i] = type_plain(levels[i].type);
    if (!table->index || table->index->view.type != DK_TEXT)
        return error_set(err, DK_EPARSE, "the index has no levels");
    DK_TRY(row_key_unpack(table->memory, &table->index->view, types, nlevels, out, err));
    for (int32_t i = 0; i < nlevels; i++) {
        const char *categories = levels[i].parameters;
        if (categories && types[i] == DK_CATEGORY)
            DK_TRY(level_categories_apply(
                table->memory, (struct word){categories, strlen(categories)}, &out[i], err));
        else if (column_annotate(&out[i], levels[i].type) != DK_OK)
            return error_nomem(err);
    }
    return DK_OK;
}

/* NULL: out of memory. */
static const char *numbered_name(struct arena *arena, const char *pattern, int32_t number)
{
    const char *place = strchr(pattern, '#');
    char name[64];
    if (!place)
        return pattern;
    snprintf(name, sizeof(name), "%.*s%d%s", (int)(place - pattern), pattern, number, place + 1);
    return arena_strdup(arena, name);
}

static dk_status spread(struct arena *arena, const dk_table *table, const char *unnamed, bool first,
                        dk_table **out, dk_error *err)
{
    struct index_fields fields = table->index_fields;
    int32_t nlevels = dk_table_index_nlevels(table), count = table->ncolumns + nlevels;
    int32_t own = first ? nlevels : 0, at = first ? 0 : table->ncolumns;
    const char **names = arena_calloc(arena, (size_t)count * sizeof(*names));
    struct column **columns = arena_calloc(arena, (size_t)count * sizeof(*columns));
    if (!names || !columns)
        return error_nomem(err);
    for (int32_t i = 0; i < table->ncolumns; i++) {
        names[own + i] = table->names[i];
        columns[own + i] = table->columns[i];
    }
    for (int32_t i = 0; i < nlevels; i++) {
        const char *name = fields.nlevels ? fields.levels[i].name : fields.name;
        names[at + i] = name || !unnamed ? name : numbered_name(arena, unnamed, i);
        if (unnamed && !names[at + i])
            return error_nomem(err);
    }
    dk_status status = unpack_levels(arena, table, columns + at, err);
    if (status == DK_OK && table_new(table->memory, table->nrows, count, names, columns, NULL, NULL,
                                     table->is_series, out) != DK_OK)
        status = error_nomem(err);
    for (int32_t i = 0; i < nlevels; i++)
        column_unref(columns[at + i]);
    return status;
}

dk_status levels_spread(const dk_table *table, const char *unnamed, bool first, dk_table **out,
                        dk_error *err)
{
    struct arena arena;
    arena_init(&arena, table->memory);
    dk_status status = spread(&arena, table, unnamed, first, out, err);
    arena_deinit(&arena);
    return status;
}

static dk_status gather(struct arena *arena, const dk_table *table, int32_t nlevels,
                        struct vec *keys, dk_table **out)
{
    const struct view **views = arena_alloc(arena, (size_t)nlevels * sizeof(*views));
    struct level *levels = arena_alloc(arena, (size_t)nlevels * sizeof(*levels));
    struct column *index = NULL;
    int32_t n = table->ncolumns - nlevels;
    if (!views || !levels)
        return DK_ENOMEM;
    for (int32_t i = 0; i < nlevels; i++) {
        const struct column *column = table->columns[n + i];
        views[i] = &column->view;
        levels[i] =
            (struct level){.name = table->names[n + i], .type = column_logical_type(column)};
        DK_TRY(level_categories_encode(arena, column->dictionary, false, &levels[i].parameters));
    }
    DK_TRY(row_key_pack(views, nlevels, true, keys, NULL));
    DK_TRY(vec_freeze(keys, &index));
    struct index_fields fields = {.nlevels = nlevels, .levels = levels};
    dk_status status =
        table_new_indexed(table->memory, table->nrows, n, (const char *const *)table->names,
                          table->columns, fields, index, table->is_series, out);
    column_unref(index);
    return status;
}

dk_status levels_gather(const dk_table *table, int32_t nlevels, dk_table **out)
{
    struct arena arena;
    struct vec keys;
    arena_init(&arena, table->memory);
    vec_init(&keys, table->memory, DK_TEXT);
    dk_status status = gather(&arena, table, nlevels, &keys, out);
    vec_deinit(&keys);
    arena_deinit(&arena);
    return status;
}

/* ---- for everybody ---- */

int32_t dk_table_index_nlevels(const dk_table *table)
{
    return table->index_fields.nlevels ? table->index_fields.nlevels : 1;
}

dk_status dk_table_index_levels(dk_table *table, dk_table **out, dk_error *err)
{
    const dk_table only_index = {.memory = table->memory,
                                 .nrows = table->nrows,
                                 .index_fields = table->index_fields,
                                 .index = table->index};
    return levels_spread(&only_index, NULL, false, out, err);
}
