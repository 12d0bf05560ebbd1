#include "frame/ops/distinct/thin.h"

#include <string.h>

#include "column/table.h"
#include "frame/plan/emission.h"
#include "graph/task.h"

/* So many tables are joined at a time. */
#define THIN_WIDTH 16

static dk_status add_task(struct regroup_job *job, const char *function, bool is_last,
                          const int64_t *numbers, size_t nnumbers, const dk_task_id *tables,
                          int32_t ntables, int64_t number, dk_task_id *out)
{
    DK_TRY(regroup_push(job, dk_value_bool(is_last)));
    for (size_t i = 0; i < nnumbers; i++)
        DK_TRY(regroup_push(job, dk_value_int(numbers[i])));
    for (int32_t i = 0; i < ntables; i++)
        DK_TRY(regroup_push(job, dk_value_task(tables[i])));
    return regroup_add(job, "reduce", number, function, out);
}

dk_status thin_tables(struct regroup_job *job, const char *function, const int64_t *numbers,
                      size_t nnumbers, dk_task_id *tables, int32_t ntables, dk_task_id *out)
{
    int64_t number = 0;
    int32_t width = 1;
    for (bool is_last = false; !is_last; width = THIN_WIDTH) {
        int32_t nparts = (ntables + width - 1) / width;
        is_last = nparts == 1;
        for (int32_t i = 0; i < nparts; i++) {
            int32_t start = i * width;
            int32_t count = ntables - start < width ? ntables - start : width;
            DK_TRY(add_task(job, function, is_last, numbers, nnumbers, tables + start, count,
                            number++, &tables[i]));
        }
        ntables = nparts;
    }
    *out = tables[0];
    return DK_OK;
}

dk_status thin_partitions(struct regroup_job *job, const char *function, const int64_t *numbers,
                          size_t nnumbers)
{
    const struct regroup_input *input = &job->inputs[0];
    size_t nbytes = (size_t)input->ntasks * sizeof(dk_task_id);
    dk_task_id *tables = arena_alloc(&job->emission->lowering->arena, nbytes);
    if (!tables)
        return DK_ENOMEM;
    memcpy(tables, input->tasks, nbytes);
    return thin_tables(job, function, numbers, nnumbers, tables, input->ntasks, &job->out[0]);
}

static bool are_thin_arguments(const dk_value *args, size_t nargs, size_t nnumbers)
{
    if (nargs < nnumbers + 2 || args[0].kind != DK_KIND_BOOL)
        return false;
    for (size_t i = 1; i < nargs; i++)
        if (args[i].kind != (i <= nnumbers ? DK_KIND_INT : DK_KIND_TABLE))
            return false;
    return true;
}

dk_status thin_arguments(const char *function, const dk_value *args, size_t nargs, bool *is_last,
                         int64_t *numbers, size_t nnumbers, dk_table **out, dk_error *err)
{
    if (!are_thin_arguments(args, nargs, nnumbers))
        return task_wrong_arguments(function, err);
    *is_last = args[0].as.boolean;
    for (size_t i = 0; i < nnumbers; i++)
        numbers[i] = args[i + 1].as.integer;
    size_t ntables = nargs - nnumbers - 1;
    struct memory *memory = args[nargs - 1].as.table->memory;
    dk_table **tables = memory_alloc(memory, ntables * sizeof(*tables));
    if (!tables)
        return error_nomem(err);
    for (size_t i = 0; i < ntables; i++)
        tables[i] = args[nnumbers + 1 + i].as.table;
    dk_status status = table_concat(memory, tables, ntables, out, err);
    memory_free(memory, tables, ntables * sizeof(*tables));
    return status;
}
