#include "frame/exec/counters.h"

#include "base/time.h"
#include "column/table.h"

static size_t count_bytes(const struct program *program)
{
    return counter_of_sink(program, program->sinks.count) * sizeof(struct counter);
}

static int64_t count_integers(const struct program *program)
{
    return (int64_t)(count_bytes(program) / sizeof(int64_t));
}

dk_status counters_init(struct counters *counters, const struct program *program)
{
    if (!program->is_analyzed)
        return DK_OK;
    *counters =
        (struct counters){memory_calloc(program->memory, count_bytes(program)), time_now_ns()};
    return counters->items ? DK_OK : DK_ENOMEM;
}

void counters_deinit(struct counters *counters, const struct program *program)
{
    memory_free(program->memory, counters->items, count_bytes(program));
}

void counters_add(struct counters *counters, size_t position, int64_t nrows, int64_t nbytes)
{
    if (!counters->items)
        return;
    struct counter *counter = &counters->items[position];
    int64_t now_ns = time_now_ns();
    counter->ns += now_ns - counters->last_ns;
    counter->nrows += nrows;
    counter->nbytes += nbytes;
    counters->last_ns = now_ns;
}

dk_status counters_to_value(const struct counters *counters, const struct program *program,
                            dk_value *out)
{
    struct view view = {
        .type = DK_INT64, .nrows = count_integers(program), .data = counters->items};
    struct column *column = NULL;
    dk_table *table = NULL;
    DK_TRY(column_copy(program->memory, &view, &column, NULL));
    dk_status status =
        table_new(program->memory, view.nrows, 1, NULL, &column, NULL, NULL, false, &table);
    column_unref(column);
    if (status == DK_OK)
        *out = dk_value_table(table);
    return status;
}

const struct counter *counters_of_value(dk_value value, const struct program *program)
{
    if (value.kind != DK_KIND_TABLE || value.as.table->ncolumns != 1)
        return NULL;
    const struct view *view = &value.as.table->columns[0]->view;
    return view->type == DK_INT64 && view->nrows == count_integers(program) ? view->data : NULL;
}
