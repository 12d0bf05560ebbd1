#include "frame/ops/index/number.h"

#include "column/table.h"
#include "frame/ops/tasks.h"

/* The first partition waits for no other, so that the head of a frame needs nothing else. */
dk_status number_partitions(struct regroup_job *job, const dk_task_id *tables)
{
    dk_value start = dk_value_int(0);
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        if (job->rows->numbered) { /* nobody observes the index */
            job->out[i] = tables[i];
            continue;
        }
        dk_value table = dk_value_task(tables[i]); /* `tables` may be those of the job */
        DK_TRY(regroup_push(job, start));
        DK_TRY(regroup_push(job, table));
        DK_TRY(regroup_add(job, "number", i, "frame.number", &job->out[i]));
        if (i + 1 == job->rows->npartitions)
            break;
        dk_task_id next = {0};
        DK_TRY(regroup_push(job, start));
        DK_TRY(regroup_push(job, table));
        DK_TRY(regroup_add(job, "count", i, "frame.count", &next));
        start = dk_value_task(next);
    }
    return DK_OK;
}

static bool are_start_and_table(const dk_value *args, size_t nargs)
{
    return nargs == 2 && args[0].kind == DK_KIND_INT && args[0].as.integer >= 0 &&
           args[1].kind == DK_KIND_TABLE;
}

dk_status count_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err)
{
    (void)task;
    if (!are_start_and_table(args, nargs))
        return task_wrong_arguments("frame.count", err);
    *result = dk_value_int(args[0].as.integer + args[1].as.table->nrows);
    return DK_OK;
}

dk_status number_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                      dk_error *err)
{
    (void)task;
    if (!are_start_and_table(args, nargs))
        return task_wrong_arguments("frame.number", err);
    dk_table *table = args[1].as.table, *numbered = NULL;
    struct column *labels = column_range(table->memory, args[0].as.integer, table->nrows);
    dk_status status = labels ? table_relabel(table, 0, NULL, labels, &numbered) : DK_ENOMEM;
    column_unref(labels);
    if (status != DK_OK)
        return error_nomem(err);
    *result = dk_value_table(numbered);
    return DK_OK;
}
