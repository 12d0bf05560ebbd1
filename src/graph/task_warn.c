#include "graph/task_warn.h"

#include <string.h>

#include "base/warnings.h"
#include "graph/task.h"

void task_warn(const dk_task *task, const char *message)
{
    if (!task)
        return;
    dk_task call = {.context = task->context, .worker = task->worker};
    dk_value argument, unused = dk_value_null();
    dk_error err = {0};
    call.function = task->worker ? registry_find(&task->context->registry, "python.warn") : NULL;
    if (!call.function ||
        dk_value_text(task->context, message, strlen(message), &argument) != DK_OK) {
        warnings_tell(&task->context->warnings, "%s", message);
        return;
    }
    (void)call.function->call(&call, &argument, 1, &unused, &err);
    dk_value_unref(argument);
}
