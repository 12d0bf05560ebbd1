#include "frame/exec/verified_task.h"

#include "column/verify.h"
#include "graph/value.h"

static dk_status verify_tables_in(dk_value value, dk_error *err)
{
    if (value.kind == DK_KIND_TABLE)
        return verify_table(value.as.table, verify_level_of_build(), err);
    if (!value_contains(value, DK_KIND_TABLE))
        return DK_OK;
    size_t count = 0;
    const dk_value *items = dk_value_items(value, &count);
    for (size_t i = 0; i < count; i++)
        DK_TRY(verify_tables_in(items[i], err));
    return DK_OK;
}

static dk_status run_verified(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                              dk_error *err)
{
    const struct verified_task *verified = dk_task_user(task);
    DK_TRY(verified->function(task, args, nargs, result, err));
    dk_status status = verify_tables_in(*result, err);
    if (status != DK_OK) {
        error_prefix(err, "the result of %s", verified->name);
        dk_value_unref(*result);
        *result = dk_value_null();
    }
    return status;
}

dk_status verified_tasks_register(dk_context *dk, const struct verified_task *tasks, size_t count,
                                  dk_error *err)
{
    for (size_t i = 0; i < count; i++)
        DK_TRY(dk_register(dk, tasks[i].name, run_verified, (void *)(uintptr_t)&tasks[i], err));
    return DK_OK;
}
