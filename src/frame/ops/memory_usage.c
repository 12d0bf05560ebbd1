/* How many bytes the columns of each partition take. */
#include "frame/ops/memory_usage.h"

#include <cdask/partitions.h>

#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/ops/tasks.h"
#include "frame/expr/unset.h"

#define RANGE_NBYTES 132 /* what pandas says of an index that only numbers rows */

/* The values alone, without what marks missing ones: so pandas counts, too. */
static int64_t nbytes_of(const struct view *view)
{
    return view_nbytes(view) + (view->dictionary ? view_nbytes(&view->dictionary->view) : 0);
}

/* The labels first, if they are wanted. */
static int64_t measure(const dk_table *table, bool with_index, bool is_numbered, int64_t *out)
{
    int64_t count = 0;
    if (with_index && (is_numbered || !table->index))
        out[count++] = RANGE_NBYTES;
    else if (with_index)
        out[count++] = nbytes_of(&table->index->view);
    for (int32_t i = 0; i < table->ncolumns; i++)
        out[count++] = nbytes_of(&table->columns[i]->view);
    return count;
}

/* A table of whole numbers in one row, which is labelled with the partition. */
static dk_status make_row(struct memory *memory, const int64_t *sizes, int32_t count,
                          const char *const *names, int64_t partition, bool is_series,
                          struct column **columns, dk_table **out)
{
    struct column *label = column_range(memory, partition, 1);
    dk_status status = label ? DK_OK : DK_ENOMEM;
    for (int32_t i = 0; i < count && status == DK_OK; i++) {
        columns[i] = column_range(memory, sizes[i], 1);
        status = columns[i] ? DK_OK : DK_ENOMEM;
    }
    if (status == DK_OK)
        status = table_new(memory, 1, count, names, columns, NULL, label, is_series, out);
    for (int32_t i = 0; i < count; i++)
        column_unref(columns[i]);
    column_unref(label);
    return status;
}

/* `sizes`, `names` and `columns` have room for the labels and all columns. */
static dk_status measure_into(const dk_table *table, const dk_value *args, int64_t *sizes,
                              const char **names, struct column **columns, dk_table **out)
{
    bool with_index = args[2].as.boolean, is_total = args[4].as.boolean;
    int64_t count = measure(table, with_index, args[3].as.boolean, sizes);
    for (int64_t i = 1; is_total && i < count; i++)
        sizes[0] += sizes[i];
    names[0] = is_total ? NULL : "Index";
    for (int32_t i = 0; !is_total && i < table->ncolumns; i++)
        names[with_index + i] = table->names[i] ? table->names[i] : "";
    return make_row(table->memory, sizes, is_total ? 1 : (int32_t)count, names, args[1].as.integer,
                    is_total, columns, out);
}

dk_status measure_partition(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err)
{
    (void)task;
    if (nargs != 5 || args[0].kind != DK_KIND_TABLE || args[1].kind != DK_KIND_INT ||
        args[2].kind != DK_KIND_BOOL || args[3].kind != DK_KIND_BOOL ||
        args[4].kind != DK_KIND_BOOL)
        return task_wrong_arguments("frame.memory", err);
    const dk_table *table = args[0].as.table;
    dk_table *row = NULL;
    size_t n = (size_t)table->ncolumns + 1;
    int64_t *sizes = memory_calloc(table->memory, n * sizeof(*sizes));
    const char **names = memory_calloc(table->memory, n * sizeof(*names));
    struct column **columns = memory_calloc(table->memory, n * sizeof(struct column *));
    dk_status status = sizes && names && columns
                           ? measure_into(table, args, sizes, names, columns, &row)
                           : DK_ENOMEM;
    memory_free(table->memory, columns, n * sizeof(struct column *));
    memory_free(table->memory, names, n * sizeof(*names));
    memory_free(table->memory, sizes, n * sizeof(*sizes));
    if (status != DK_OK)
        return error_nomem(err);
    *result = dk_value_table(row);
    return DK_OK;
}

/* ---- building ---- */

/* What the task will give, of which only the schema counts. */
static dk_status make_meta(dk_frame frame, bool with_index, bool is_total, dk_table **out)
{
    const struct dk_expression *expression = frame.expression;
    struct memory *memory = frame.dk->memory;
    size_t n = (size_t)expression->ncolumns + 1;
    int32_t count = is_total ? 1 : expression->ncolumns + with_index;
    int64_t *sizes = memory_calloc(memory, n * sizeof(*sizes));
    const char **names = memory_calloc(memory, n * sizeof(*names));
    struct column **columns = memory_calloc(memory, n * sizeof(struct column *));
    dk_status status = sizes && names && columns ? DK_OK : DK_ENOMEM;
    if (status == DK_OK) {
        names[0] = is_total ? NULL : "Index";
        for (int32_t i = 0; !is_total && i < expression->ncolumns; i++)
            names[with_index + i] = expression->names[i] ? expression->names[i] : "";
        status = make_row(memory, sizes, count, names, 0, is_total, columns, out);
    }
    memory_free(memory, columns, n * sizeof(struct column *));
    memory_free(memory, names, n * sizeof(*names));
    memory_free(memory, sizes, n * sizeof(*sizes));
    return status;
}

static dk_frame measure_frame(dk_frame frame, bool with_index, bool is_total, bool takes_pieces)
{
    NEED_FRAMES(frame);
    dk_table *meta = NULL;
    building_begin(frame.dk);
    if (frame.expression->error)
        return hand_out(frame);
    if (frame.expression->shape != SHAPE_FRAME && frame.expression->shape != SHAPE_SERIES)
        return hand_out(frame_fail(frame.dk, DK_EINVAL, "memory_usage works on frames and series"));
    if (make_meta(frame, with_index, is_total, &meta) != DK_OK)
        return hand_out(frame_nomem(frame.dk));
    const dk_value args[] = {dk_value_int(0), dk_value_bool(with_index),
                             dk_value_bool(rowset_source(frame.expression->rows)->numbered),
                             dk_value_bool(is_total)};
    dk_frame measured = takes_pieces
                            ? dk_map_batches(frame, "frame.memory", args, 4, meta)
                            : dk_map_numbered_partitions(frame, "frame.memory", args + 1, 3, meta);
    dk_table_unref(meta);
    building_end(frame.dk);
    return measured;
}

dk_frame dk_memory_usage(dk_frame frame, bool with_index)
{
    return measure_frame(frame, with_index, false, false);
}

dk_frame dk_memory_usage_per_partition(dk_frame frame, bool with_index)
{
    return measure_frame(frame, with_index, true, false);
}

dk_frame memory_usage_of_pieces(dk_frame frame)
{
    return measure_frame(frame, true, true, dk_frame_npartitions(frame) == 1);
}
