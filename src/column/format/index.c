/* Row labels.   Source: pandas Index._format_flat. */
#include "column/format/format.h"

#include <stdio.h>
#include <string.h>

#include "column/levels.h"

/* Rows without an index are numbered. */
static dk_status number_rows(struct arena *arena, const struct print_rows *rows, struct cells *out)
{
    char text[24];
    DK_TRY(cells_init(out, arena, rows->count + 3));
    for (int64_t i = 0; i < rows->count; i++) {
        int n = snprintf(text, sizeof(text), "%lld", (long long)print_row(rows, i));
        struct cell cell;
        DK_TRY(format_copy(arena, text, (size_t)n, &cell));
        cells_push(out, cell);
    }
    return DK_OK;
}

/* pandas leaves labels that are objects as they are, and aligns numbers left. */
static enum justify label_justify(const struct view *view)
{
    bool object = view->type == DK_BOOL && view_count_missing(view) > 0;
    bool number = type_is_number(view->type) || view->type == DK_BOOL;
    return number && !object ? JUSTIFY_LEFT : JUSTIFY_NONE;
}

/* ---- several levels ---- */

/* The cells of a level, its name first. */
static dk_status format_level(struct arena *arena, const struct level *level,
                              const struct column *column, const struct print_rows *rows,
                              bool with_name, struct cells *out)
{
    struct cell name;
    DK_TRY(format_values(arena, &column->view, rows, label_justify(&column->view), out));
    cells_trim_front(out);
    if (!with_name)
        return DK_OK;
    DK_TRY(format_name(arena, level->name, &name));
    cells_insert(out, 0, name);
    return DK_OK;
}

static bool is_same(const struct cell *a, const struct cell *b)
{
    return a->nbytes == b->nbytes && a->blanks_before == b->blanks_before &&
           memcmp(a->bytes, b->bytes, a->nbytes) == 0;
}

/* Leaves out what is the same as in the row above, in all levels but the last. */
static void sparsify(struct cells *levels, int32_t nlevels, int64_t first)
{
    for (int64_t row = levels[0].count - 1; row > first; row--)
        for (int32_t i = 0; i + 1 < nlevels; i++) {
            if (!is_same(&levels[i].cell[row], &levels[i].cell[row - 1]))
                break;
            levels[i].cell[row] = format_literal("");
        }
}

/* Puts the levels beside each other, `space` blanks between them. */
static dk_status join_levels(struct arena *arena, const struct cells *levels, int32_t nlevels,
                             size_t space, struct cells *out)
{
    struct text line;
    text_init(&line, arena->memory);
    dk_status status = cells_init(out, arena, levels[0].count + 2);
    for (int64_t row = 0; row < levels[0].count && status == DK_OK; row++) {
        line.length = 0;
        for (int32_t i = 0; i < nlevels; i++) {
            const struct cell *cell = &levels[i].cell[row];
            cell_print(cell, &line);
            text_repeat(&line, ' ',
                        cells_width(&levels[i]) - cell_width(cell) + (i + 1 < nlevels ? space : 0));
        }
        struct cell joined;
        status = text_status(&line);
        if (status == DK_OK)
            status = format_copy(arena, line.data, line.length, &joined);
        if (status == DK_OK)
            cells_push(out, joined);
    }
    text_deinit(&line);
    return status;
}

static dk_status format_levels(struct arena *arena, const dk_table *table,
                               const struct print_rows *rows, bool with_name, struct cells *out)
{
    const struct level *levels = table->index_fields.levels;
    int32_t nlevels = table->index_fields.nlevels;
    dk_table *flat = NULL;
    struct cells *cells = arena_calloc(arena, (size_t)nlevels * sizeof(*cells));
    if (!cells)
        return DK_ENOMEM;
    DK_TRY(levels_spread(table, NULL, true, &flat, NULL));
    dk_status status = DK_OK;
    for (int32_t i = 0; i < nlevels && status == DK_OK; i++)
        status = format_level(arena, &levels[i], flat->columns[i], rows, with_name, &cells[i]);
    for (int32_t i = 0; i < nlevels && status == DK_OK && !table->is_series; i++)
        status = cells_fix_width(&cells[i], arena, JUSTIFY_LEFT, 0, NULL);
    if (status == DK_OK) {
        sparsify(cells, nlevels, with_name);
        status = join_levels(arena, cells, nlevels, table->is_series ? 2 : 1, out);
    }
    dk_table_unref(flat);
    return status;
}

bool format_has_index_name(const dk_table *table)
{
    for (int32_t i = 0; i < table->index_fields.nlevels; i++)
        if (table->index_fields.levels[i].name)
            return true;
    return table->index_fields.name != NULL;
}

dk_status format_index(struct arena *arena, const dk_table *table, const struct print_rows *rows,
                       bool with_name, struct cells *out)
{
    const struct column *index = table->index;
    if (table->index_fields.nlevels)
        return format_levels(arena, table, rows, with_name, out);
    if (index) {
        DK_TRY(format_values(arena, &index->view, rows, label_justify(&index->view), out));
        cells_trim_front(out);
    } else {
        DK_TRY(number_rows(arena, rows, out));
    }
    struct cell name;
    DK_TRY(format_name(arena, table->index_fields.name, &name));
    if (with_name)
        cells_insert(out, 0, name);
    return DK_OK;
}
