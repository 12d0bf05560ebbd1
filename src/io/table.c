#include <inttypes.h>

#include "column/estimates.h"
#include "column/kernels/join/align.h"
#include "io/table.h"

struct table_source {
    struct source source;
    dk_table *table;
    int32_t npartitions;
};

static const struct table_source *table_of(const struct source *self)
{
    return (const struct table_source *)self;
}

static void free_table(struct source *self)
{
    struct table_source *source = (struct table_source *)self;
    struct memory *memory = source->table->memory;
    dk_table_unref(source->table);
    memory_free(memory, source, sizeof(*source));
}

/* Tables are not compared, but told apart; an address alone comes again when a table has gone. */
static struct token token_of_table(const struct source *self)
{
    const dk_table *table = table_of(self)->table;
    const uint64_t parts[2] = {(uint64_t)(uintptr_t)table, table->serial};
    return token_of(parts, sizeof(parts));
}

static int32_t count_partitions(const struct source *self)
{
    return table_of(self)->npartitions;
}

static int64_t count_rows(const struct source *self)
{
    return table_of(self)->table->nrows;
}

static void explain_table(const struct source *self, struct text *out)
{
    text_printf(out, "%" PRId64 " rows, %d partitions", table_of(self)->table->nrows,
                table_of(self)->npartitions);
}

static int64_t first_row(const struct table_source *source, int32_t partition)
{
    return first_row_of_part(source->table->nrows, partition, source->npartitions);
}

/* No task is sent more than its rows. Numbered ones are counted on from the row it begins with. */
static dk_status cut_partition(const struct source *self, int32_t number, int64_t *first_label,
                               dk_value *out)
{
    const struct table_source *source = table_of(self);
    int64_t end = first_row(source, number + 1);
    dk_table *rows = NULL;
    *first_label = first_row(source, number);
    DK_TRY(table_window(source->table, *first_label, end - *first_label, &rows));
    *out = dk_value_table(rows);
    return DK_OK;
}

static bool is_complete(const struct source *self, int32_t column)
{
    return view_count_missing(&table_of(self)->table->columns[column]->view) == 0;
}

static void estimate_from_sample(const struct source *self, int32_t column,
                                 struct column_estimate *out)
{
    *out = estimate_view(&table_of(self)->table->columns[column]->view);
}

/* ---- divisions ---- */

/* The first label of each partition and the last of all. */
static dk_status find_bounds(const struct table_source *source, const struct column *labels,
                             dk_table **out, dk_error *err)
{
    struct memory *memory = source->table->memory;
    int64_t count = (int64_t)source->npartitions + 1;
    int64_t *at = memory_alloc(memory, (size_t)count * sizeof(*at));
    if (!at)
        return error_nomem(err);
    for (int32_t i = 0; i < source->npartitions; i++)
        at[i] = first_row(source, i);
    at[count - 1] = labels->view.nrows - 1;
    struct column *column = NULL;
    dk_status status = column_take(memory, &labels->view, at, count, &column, err);
    memory_free(memory, at, (size_t)count * sizeof(*at));
    DK_TRY(status);
    const char *name = source->table->index_fields.name;
    status = table_new(memory, count, 1, &name, &column, NULL, NULL, true, out);
    column_unref(column);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status find_divisions(const struct source *self, dk_table **out, dk_error *err)
{
    const struct table_source *source = table_of(self);
    struct column *labels = table_index_column(source->table);
    if (!labels)
        return error_nomem(err);
    bool sorted = false;
    dk_status status = view_is_sorted(source->table->memory, &labels->view, &sorted);
    if (status != DK_OK)
        status = error_nomem(err);
    if (status == DK_OK && sorted && labels->view.nrows)
        status = find_bounds(source, labels, out, err);
    column_unref(labels);
    return status;
}

static const struct source_type tables = {
    .name = "from_table",
    .label = "from-table",
    .rows = "the table",
    .free = free_table,
    .token = token_of_table,
    .npartitions = count_partitions,
    .nrows = count_rows,
    .explain = explain_table,
    .divisions = find_divisions,
    .is_complete = is_complete,
    .estimate = estimate_from_sample,
    .partition = cut_partition,
};

struct source *table_as_source(dk_table *table, int32_t npartitions)
{
    struct table_source *source = memory_alloc(table->memory, sizeof(*source));
    if (!source) {
        dk_table_unref(table);
        return NULL;
    }
    source_init(&source->source, &tables);
    source->table = table;
    source->npartitions = npartitions;
    return &source->source;
}

const dk_table *table_of_source(const struct source *source)
{
    return source->type->npartitions == count_partitions ? table_of(source)->table : NULL;
}
