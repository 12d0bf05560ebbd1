/* The same rows between other divisions. */
#include <cdask/partitions.h>

#include "column/table.h"
#include "column/table_codec.h"
#include "frame/expr/build.h"
#include "frame/plan/emission.h"
#include "frame/ops/shuffle/facts.h"
#include "frame/ops/index/loc.h"
#include "frame/ops/repartition/repartition.h"
#include "frame/ops/tasks.h"

/* ---- the task ---- */

/* The last partition includes its end, and rows without a label. */
dk_status rows_between(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    (void)task;
    if (nargs != 3 || args[0].kind != DK_KIND_TABLE || args[1].kind != DK_KIND_INT ||
        args[2].kind != DK_KIND_TABLE || args[0].as.table->ncolumns != 1 ||
        args[0].as.table->columns[0]->view.type != table_index_storage(args[2].as.table) ||
        args[1].as.integer < 0 || args[1].as.integer > args[0].as.table->nrows - 2)
        return task_wrong_arguments("frame.between", err);
    struct column *divisions = args[0].as.table->columns[0];
    dk_table *table = args[2].as.table, *rows = NULL;
    int64_t i = args[1].as.integer;
    struct column *labels = table_index_column(table);
    if (!labels)
        return error_nomem(err);
    int64_t begin = i ? place_of_label(labels, divisions, i, false) : 0;
    int64_t end = i + 2 < divisions->view.nrows ? place_of_label(labels, divisions, i + 1, false)
                                                : table->nrows;
    column_unref(labels);
    if (table_slice(table, begin, end - begin, &rows) != DK_OK)
        return error_nomem(err);
    *result = dk_value_table(rows);
    return DK_OK;
}

/* ---- the operator ---- */

#define NHASH 2 /* numbers before the first and last input partition of each new one */

static dk_status emit_partition(struct regroup_job *job, int32_t i)
{
    const int64_t *inputs = job->regroup->numbers + NHASH + 2 * (int64_t)i;
    int32_t count = (int32_t)(inputs[1] - inputs[0]) + 1;
    dk_task_id *parts =
        arena_alloc(&job->emission->lowering->arena, (size_t)count * sizeof(*parts));
    if (!parts)
        return DK_ENOMEM;
    for (int32_t j = 0; j < count; j++) {
        DK_TRY(regroup_push(job, dk_value_table(dk_table_ref(job->rows->table))));
        DK_TRY(regroup_push(job, dk_value_int(i)));
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[inputs[0] + j])));
        DK_TRY(regroup_add(job, "cut", (int64_t)i << 32 | j, "frame.between", &parts[j]));
    }
    job->out[i] = parts[0];
    if (count == 1)
        return DK_OK;
    DK_TRY(regroup_push(job, dk_value_int(-1)));
    for (int32_t j = 0; j < count; j++)
        DK_TRY(regroup_push(job, dk_value_task(parts[j])));
    return regroup_add(job, "join", i, "frame.concat", &job->out[i]);
}

static dk_status emit_partitions(struct regroup_job *job)
{
    for (int32_t i = 0; i < job->rows->npartitions; i++)
        DK_TRY(emit_partition(job, i));
    return DK_OK;
}

static const struct row_operator repartition_operator = {
    .name = "repartition",
    .repartitions = true,
    .passes_columns = true,
    .emit = emit_partitions,
};

/* ---- building ---- */

/* The input partitions that may have rows of each new one: equal labels may be on both sides of a
 * division, and the last partition has the rows without a label. */
static void choose_inputs(const dk_table *before, const dk_table *after, int64_t *numbers)
{
    int64_t nbefore = before->nrows - 1, nafter = after->nrows - 1;
    for (int64_t i = 0; i < nafter; i++) {
        int64_t first = 0, last = nbefore - 1;
        while (first < last &&
               ordering_compare(&label_ordering, before->columns, first + 1, after->columns, i) < 0)
            first++;
        while (last > first && i + 1 < nafter &&
               ordering_compare(&label_ordering, before->columns, last, after->columns, i + 1) >= 0)
            last--;
        numbers[2 * i] = first;
        numbers[2 * i + 1] = last;
    }
}

static dk_status hash_divisions(const dk_table *divisions, int64_t numbers[NHASH])
{
    struct writer bytes;
    writer_init(&bytes, divisions->memory);
    dk_status status = table_put_whole(&bytes, divisions);
    struct token token = token_of(bytes.bytes.data, bytes.bytes.count);
    numbers[0] = (int64_t)token.hi;
    numbers[1] = (int64_t)token.lo;
    writer_deinit(&bytes);
    return status;
}

dk_frame repartition_between(dk_frame frame, const dk_table *before, dk_table *after)
{
    const struct dk_expression *expression = frame.expression;
    size_t nnumbers = NHASH + 2 * (size_t)(after->nrows - 1);
    int64_t *numbers = memory_alloc(frame.dk->memory, nnumbers * sizeof(*numbers));
    if (!numbers || hash_divisions(after, numbers) != DK_OK) {
        memory_free(frame.dk->memory, numbers, nnumbers * sizeof(*numbers));
        return frame_nomem(frame.dk);
    }
    choose_inputs(before, after, numbers + NHASH);
    struct regroup regroup = {
        .operator= & repartition_operator,
        .inputs = &expression,
        .ninputs = 1,
        .numbers = numbers,
        .nnumbers = nnumbers,
    };
    struct rowset wanted = {
        .npartitions = (int32_t)after->nrows - 1,
        .index_type = expression->rows->index_type,
        .index_fields = expression->rows->index_fields,
        .table = dk_table_ref(after),
        .regroup = &regroup,
    };
    dk_frame moved = regroup_frame(frame.dk, &wanted, expression);
    memory_free(frame.dk->memory, numbers, nnumbers * sizeof(*numbers));
    return moved;
}

/* ---- more partitions ---- */

/* What lies `part` of `nparts` on the way from `a` to `b`, without leaving int64. */
static int64_t between(int64_t a, int64_t b, int64_t part, int64_t nparts)
{
    int64_t way = b - a;
    return a + way / nparts * part + way % nparts * part / nparts;
}

/* Divisions that divide the old ones evenly; false if some would be equal. */
static bool interpolate(const struct view *before, int64_t nparts, struct vec *out)
{
    int64_t nbefore = before->nrows - 1;
    bool ascends = true;
    for (int64_t i = 0; i <= nparts; i++) {
        int64_t at = i * nbefore / nparts, part = i * nbefore % nparts;
        if (out->type == DK_FLOAT64) {
            const double *old = before->data;
            double *new = out->data;
            new[i] =
                part ? old[at] + (old[at + 1] - old[at]) * (double)part / (double)nparts : old[at];
            ascends = ascends && (!i || new[i] > new[i - 1]);
        } else {
            const int64_t *old = before->data;
            int64_t *new = out->data;
            new[i] = part ? between(old[at], old[at + 1], part, nparts) : old[at];
            ascends = ascends && (!i || new[i] > new[i - 1]);
        }
    }
    return ascends;
}

dk_status divide_evenly(const dk_table *before, int32_t npartitions, dk_table **out)
{
    const struct view *view = &before->columns[0]->view;
    const char *name = before->names[0];
    struct column *column = NULL;
    struct vec vec;
    *out = NULL;
    if (type_base(view->type) != DK_TIMESTAMP && view->type != DK_INT64 && view->type != DK_FLOAT64)
        return DK_OK;
    vec_init(&vec, before->memory, view->type);
    dk_status status = vec_reset(&vec, (int64_t)npartitions + 1);
    if (status == DK_OK && interpolate(view, npartitions, &vec)) {
        status = vec_freeze(&vec, &column);
        if (status == DK_OK)
            status = table_new(before->memory, (int64_t)npartitions + 1, 1, &name, &column, NULL,
                               NULL, true, out);
    }
    column_unref(column);
    vec_deinit(&vec);
    return status;
}
