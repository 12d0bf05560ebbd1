#include "column/levels.h"

#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "column/level_categories.h"
#include "column/logical/annotation.h"
#include "column/nullable.h"

#define MARK 1

/* ---- names ---- */

/* Returns where the categories end; NULL: they are malformed. */
static const char *read_categories(const char *at, struct level *out)
{
    size_t nbytes = 0;
    out->categories = (struct word){"", 0};
    if (*at != '[')
        return at;
    for (at++; *at >= '0' && *at <= '9' && nbytes < 1u << 28; at++)
        nbytes = 10 * nbytes + (size_t)(*at - '0');
    if (out->type != DK_CATEGORY || *at++ != ']' || strnlen(at, nbytes) < nbytes)
        return NULL;
    out->categories = (struct word){at, nbytes};
    return at + nbytes;
}

static const char *read_level(const char *at, struct level *out)
{
    size_t nbytes = 0;
    bool is_named = false;
    unsigned type = (unsigned char)*at++ - (unsigned)'a', more = 0;
    if (*at == '+')
        for (at++; *at >= '0' && *at <= '9' && more < 1u << 24; at++)
            more = 10 * more + (unsigned)(*at - '0');
    out->type = (dk_type)(type | more << 8);
    dk_type storage = type_plain(out->type);
    if (type > 0xff || !(type_is_valid(storage) || type_is_fixed16(storage)) ||
        (more && *at++ != '+'))
        return NULL;
    at = read_categories(at, out);
    if (!at)
        return NULL;
    for (; *at >= '0' && *at <= '9' && nbytes < 1u << 24; at++, is_named = true)
        nbytes = 10 * nbytes + (size_t)(*at - '0');
    if (*at++ != ':' || strnlen(at, nbytes) < nbytes)
        return NULL;
    out->name = is_named ? at : NULL;
    out->nbytes = nbytes;
    return at + nbytes;
}

int32_t levels_read(const char *index_name, struct level *out)
{
    struct level level;
    int32_t count = 0;
    if (!index_name || *index_name != MARK)
        return 0;
    for (const char *at = index_name + 1; *at; count++) {
        at = read_level(at, &level);
        if (!at || count == ROW_KEY_MAX)
            return 0;
        if (out)
            out[count] = level;
    }
    return count;
}

void levels_write(struct text *text, const struct level *levels, int32_t nlevels)
{
    text_putc(text, MARK);
    for (int32_t i = 0; i < nlevels; i++) {
        text_putc(text, (char)('a' + type_base(levels[i].type)));
        if (type_base(levels[i].type) != levels[i].type) /* its unit and zone */
            text_printf(text, "+%u+", (unsigned)levels[i].type >> 8);
        if (levels[i].categories.nbytes) {
            text_printf(text, "[%zu]", levels[i].categories.nbytes);
            text_append(text, levels[i].categories.bytes, levels[i].categories.nbytes);
        }
        if (levels[i].name)
            text_printf(text, "%zu", levels[i].nbytes);
        text_putc(text, ':');
        text_append(text, levels[i].name ? levels[i].name : "", levels[i].nbytes);
    }
}

bool levels_are_comparable(const char *left_name, const char *right_name)
{
    struct level left[ROW_KEY_MAX], right[ROW_KEY_MAX];
    int32_t nlevels = levels_read(left_name, left);
    if (levels_read(right_name, right) != nlevels)
        return false;
    for (int32_t i = 0; i < nlevels; i++) {
        if (type_is_float(type_plain(left[i].type)) != type_is_float(type_plain(right[i].type)))
            return false;
    }
    return true;
}

const char *levels_shown(const char *name, char room[LEVELS_SHOWN_MAX])
{
    struct level levels[ROW_KEY_MAX];
    int32_t nlevels = levels_read(name, levels);
    size_t used = 0;
    for (int32_t i = 0; i < nlevels && used < LEVELS_SHOWN_MAX; i++)
        used += (size_t)snprintf(room + used, LEVELS_SHOWN_MAX - used, "%s%.*s%s", i ? ", " : "(",
                                 (int)levels[i].nbytes, levels[i].name ? levels[i].name : "",
                                 i + 1 == nlevels ? ")" : "");
    if (nlevels)
        return room;
    return name && *name == NAME_IS_NUMBER ? name + 1 : name;
}

/* ---- values ---- */

dk_status levels_columns(const dk_table *table, const struct level *levels, int32_t nlevels,
                         struct column **out, dk_error *err)
{
    dk_type types[ROW_KEY_MAX];
    for (int32_t i = 0; i < nlevels; i++)
        types[i] = type_plain(levels[i].type);
    if (!table->index || table->index->view.type != DK_TEXT)
        return error_set(err, DK_EPARSE, "the index has no levels");
    DK_TRY(row_key_unpack(table->memory, &table->index->view, types, nlevels, out, err));
    dk_status status = DK_OK;
    for (int32_t i = 0; i < nlevels && status == DK_OK; i++) {
        if (levels[i].categories.nbytes)
            status = level_categories_apply(table->memory, levels[i].categories, &out[i], err);
        else if (column_annotate(&out[i], levels[i].type) != DK_OK)
            status = error_nomem(err);
    }
    for (int32_t i = 0; i < nlevels && status != DK_OK; i++) {
        column_unref(out[i]);
        out[i] = NULL;
    }
    return status;
}

/* The names and columns of a table that is being made. */
struct parts {
    struct text *names; /* of the levels */
    const char **all;
    struct column **columns; /* borrowed, but for the levels */
};

static dk_status name_level(const struct level *level, int32_t i, const char *unnamed,
                            struct text *name)
{
    char number[32];
    snprintf(number, sizeof(number), "%d", (int)i);
    if (level->name) {
        text_append(name, level->name, level->nbytes);
    } else if (unnamed) {
        const char *place = strchr(unnamed, '#');
        text_append(name, unnamed, place ? (size_t)(place - unnamed) : strlen(unnamed));
        text_puts(name, place ? number : "");
        text_puts(name, place ? place + 1 : "");
    }
    return text_status(name);
}

static dk_status spread(const dk_table *table, const struct level *levels, int32_t nlevels,
                        const char *unnamed, bool first, struct parts *parts, dk_table **out,
                        dk_error *err)
{
    int32_t n = table->ncolumns, own = first ? nlevels : 0, at = first ? 0 : n;
    for (int32_t i = 0; i < n; i++) {
        parts->all[own + i] = table->names[i];
        parts->columns[own + i] = table->columns[i];
    }
    DK_TRY(levels_columns(table, levels, nlevels, parts->columns + at, err));
    dk_status status = DK_OK;
    for (int32_t i = 0; i < nlevels && status == DK_OK; i++) {
        status = name_level(&levels[i], i, unnamed, &parts->names[i]);
        parts->all[at + i] = levels[i].name || unnamed ? parts->names[i].data : NULL;
    }
    if (status == DK_OK)
        status = table_new(table->memory, table->nrows, n + nlevels, parts->all, parts->columns,
                           NULL, NULL, table->is_series, out);
    for (int32_t i = 0; i < nlevels; i++)
        column_unref(parts->columns[at + i]);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status levels_spread(const dk_table *table, const char *unnamed, bool first, dk_table **out,
                        dk_error *err)
{
    struct level levels[ROW_KEY_MAX];
    struct text names[ROW_KEY_MAX];
    int32_t nlevels = levels_read(table->index_name, levels);
    size_t n = (size_t)(table->ncolumns + nlevels);
    struct parts parts = {
        .names = names,
        .all = memory_calloc(table->memory, n * sizeof(*parts.all)),
        .columns = memory_calloc(table->memory, n * sizeof(*parts.columns)),
    };
    for (int32_t i = 0; i < nlevels; i++)
        text_init(&names[i], table->memory);
    dk_status status = parts.all && parts.columns
                           ? spread(table, levels, nlevels, unnamed, first, &parts, out, err)
                           : error_nomem(err);
    for (int32_t i = 0; i < nlevels; i++)
        text_deinit(&names[i]);
    memory_free(table->memory, parts.columns, n * sizeof(*parts.columns));
    memory_free(table->memory, parts.all, n * sizeof(*parts.all));
    return status;
}

/* Writes the name of an index whose levels are the last `nlevels` columns. */
static dk_status name_index(const dk_table *table, int32_t nlevels, struct text *name)
{
    struct level levels[ROW_KEY_MAX] = {0};
    struct text categories[ROW_KEY_MAX];
    dk_status status = DK_OK;
    for (int32_t i = 0, at = table->ncolumns - nlevels; i < nlevels; i++, at++) {
        const char *called = table->names[at];
        text_init(&categories[i], table->memory);
        level_categories_write(&categories[i], table->columns[at]->dictionary);
        status = status == DK_OK ? text_status(&categories[i]) : status;
        levels[i] = (struct level){column_logical_type(table->columns[at]),
                                   called,
                                   called ? strlen(called) : 0,
                                   {categories[i].data, categories[i].length}};
    }
    if (status == DK_OK)
        levels_write(name, levels, nlevels);
    for (int32_t i = 0; i < nlevels; i++)
        text_deinit(&categories[i]);
    return status == DK_OK ? text_status(name) : status;
}

static dk_status gather(const dk_table *table, int32_t nlevels, struct text *name, struct vec *keys,
                        dk_table **out)
{
    const struct view *views[ROW_KEY_MAX];
    struct column *index = NULL;
    int32_t n = table->ncolumns - nlevels;
    for (int32_t i = 0; i < nlevels; i++)
        views[i] = &table->columns[n + i]->view;
    DK_TRY(name_index(table, nlevels, name));
    DK_TRY(row_key_pack(views, nlevels, true, keys, NULL));
    DK_TRY(vec_freeze(keys, &index));
    dk_status status = table_new(table->memory, table->nrows, n, (const char *const *)table->names,
                                 table->columns, name->data, index, table->is_series, out);
    column_unref(index);
    return status;
}

dk_status levels_gather(const dk_table *table, int32_t nlevels, dk_table **out)
{
    struct text name;
    struct vec keys;
    text_init(&name, table->memory);
    vec_init(&keys, table->memory, DK_TEXT);
    dk_status status = gather(table, nlevels, &name, &keys, out);
    vec_deinit(&keys);
    text_deinit(&name);
    return status;
}

/* ---- for everybody ---- */

int32_t dk_table_index_nlevels(const dk_table *table)
{
    int32_t nlevels = levels_read(table->index_name, NULL);
    return nlevels ? nlevels : 1;
}

dk_status dk_table_index_levels(dk_table *table, dk_table **out, dk_error *err)
{
    struct column *index = NULL;
    dk_table *labels = NULL;
    dk_status status;
    if (!levels_read(table->index_name, NULL)) {
        const char *names[1] = {table->index_name};
        index = table_index_column(table);
        status =
            index ? table_new(table->memory, table->nrows, 1, names, &index, NULL, NULL, false, out)
                  : DK_ENOMEM;
        column_unref(index);
        return status == DK_OK ? DK_OK : error_nomem(err);
    }
    status = table_new(table->memory, table->nrows, 0, NULL, NULL, table->index_name, table->index,
                       false, &labels);
    if (status != DK_OK)
        return error_nomem(err);
    status = levels_spread(labels, NULL, false, out, err);
    dk_table_unref(labels);
    return status;
}
