#include "column/logical/annotation.h"
#include "column/logical/values.h"
#include "column/nested/annotation.h"
#include "column/nested/values.h"
#include "column/types/label.h"
#include "io/index_names.h"
#include "io/parquet/write.h"

static dk_status find_nested_type(struct arena *arena, const char *name,
                                  struct parquet_out_column *column)
{
    column->logical = 0;
    column->nested = arena_alloc(arena, sizeof(*column->nested));
    if (!column->nested)
        return DK_ENOMEM;
    DK_TRY(nested_type_parse(arena, name, column->nested, NULL));
    return nested_can_be_column(column->nested) ? DK_OK : DK_EPARSE;
}

static dk_status find_columns(struct parquet_columns *columns)
{
    const dk_table *table = columns->table;
    size_t count = (size_t)table->ncolumns;
    columns->count = (int32_t)count;
    columns->all = memory_calloc(columns->memory, count * sizeof(*columns->all));
    columns->views = memory_alloc(columns->memory, count * sizeof(*columns->views));
    if (!columns->all || !columns->views)
        return DK_ENOMEM;
    for (size_t i = 0; i < count; i++) {
        const struct column *column = table->columns[i];
        const char *name = table->names[i] ? label_whole(&columns->arena, table->names[i]) : "0";
        if (!name)
            return DK_ENOMEM;
        columns->views[i] = column->view;
        columns->all[i] = (struct parquet_out_column){.name = name, .values = &columns->views[i]};
        columns->all[i].logical = column->annotation ? column_logical_type(column) : 0;
        if (column_nested_name(column))
            DK_TRY(find_nested_type(&columns->arena, column_nested_name(column), &columns->all[i]));
    }
    return DK_OK;
}

dk_status parquet_rename_levels(struct parquet_columns *columns, struct word hive_entry)
{
    if (!columns->nlevels)
        return DK_OK;
    const char **names = arena_alloc(&columns->arena, (size_t)columns->count * sizeof(*names));
    if (!names)
        return DK_ENOMEM;
    for (int32_t i = 0; i < columns->count; i++)
        names[i] = columns->all[i].name;
    const struct stored_names stored = {names, columns->count, hive_entry};
    DK_TRY(index_names_choose(&columns->arena, stored, columns->nlevels));
    for (int32_t i = 0; i < columns->count; i++) {
        struct parquet_out_column *column = &columns->all[i];
        if (names[i] != column->name && !column->level_name)
            column->level_name = column->name;
        column->name = names[i];
    }
    return DK_OK;
}

static void mark_nullables(struct parquet_columns *columns, const char *nullables)
{
    for (int32_t i = 0; nullables && nullables[i] && i < columns->count; i++)
        columns->all[i].is_nullable = nullables[i] == '1' || nullables[i] == 'D';
}

/* Replaces timestamps by the days that they stand for. */
static dk_status make_days(struct column **column)
{
    struct column *days = NULL;
    if (type_base((*column)->view.type) != DK_TIMESTAMP)
        return DK_OK;
    DK_TRY(logical_cast_column((*column)->memory, &(*column)->view, DATE_TYPE, DATE32_TYPE, &days,
                               NULL));
    column_unref(*column);
    *column = days;
    return column_annotate(column, DATE32_TYPE);
}

/* Whether column `i` has dates. `nullables` does not mark the values of
 * categories, which bring their type along. */
static bool is_dates(const dk_table *table, int32_t i, struct word nullables)
{
    return ((size_t)i < nullables.nbytes && strchr("dD", nullables.bytes[i])) ||
           type_is_date(table->columns[i]->view.type);
}

static dk_status find_dates(struct parquet_columns *columns, const char *nullables)
{
    dk_table *given = columns->table, *copy = NULL;
    struct word marks = {nullables, nullables ? strlen(nullables) : 0};
    int32_t first = 0;
    while (first < given->ncolumns && !is_dates(given, first, marks))
        first++;
    if (first == given->ncolumns)
        return DK_OK;
    DK_TRY(table_new_indexed(given->memory, given->nrows, given->ncolumns,
                             (const char *const *)given->names, given->columns, given->index_fields,
                             given->index, given->is_series, &copy));
    dk_table_unref(given);
    columns->table = copy;
    for (int32_t i = first; i < copy->ncolumns; i++)
        if (is_dates(copy, i, marks))
            DK_TRY(make_days(&copy->columns[i]));
    return DK_OK;
}

dk_status parquet_columns_open(struct parquet_columns *columns, dk_table *table, int32_t nlevels,
                               const char *nullables, dk_error *err)
{
    *columns = (struct parquet_columns){
        .memory = table->memory, .table = dk_table_ref(table), .nlevels = nlevels};
    arena_init(&columns->arena, table->memory);
    dk_status status = find_dates(columns, nullables);
    if (status == DK_OK)
        status = find_columns(columns);
    if (status == DK_OK)
        status = parquet_rename_levels(columns, (struct word){0});
    if (status == DK_OK) {
        mark_nullables(columns, nullables);
        return DK_OK;
    }
    parquet_columns_close(columns);
    return status == DK_ENOMEM ? error_nomem(err) : nested_refuse_rows(err);
}

void parquet_columns_close(struct parquet_columns *columns)
{
    size_t count = (size_t)columns->count;
    if (!columns->memory)
        return;
    for (size_t i = 0; columns->all && i < count; i++)
        column_unref(columns->all[i].converted);
    memory_free(columns->memory, columns->all, count * sizeof(*columns->all));
    memory_free(columns->memory, columns->views, count * sizeof(*columns->views));
    dk_table_unref(columns->table);
    parquet_footer_free(columns->old);
    arena_deinit(&columns->arena);
    *columns = (struct parquet_columns){0};
}
