#include "graph/task_warn.h"

#include "base/warnings.h"
#include "graph/task.h"

static _Thread_local const struct warning_sink *sink_of_thread;

void warning_sink_set(const struct warning_sink *sink)
{
    sink_of_thread = sink;
}

bool warning_sink_take(const char *text, const char *classes)
{
    if (sink_of_thread)
        sink_of_thread->take(sink_of_thread->self, text, classes);
    return sink_of_thread != NULL;
}

static void warn_sink_or_context(void *self, const char *text)
{
    const dk_context *dk = self;
    if (!warning_sink_take(text, NULL))
        warnings_tell(&dk->warnings, "%s", text);
}

dk_warnings warnings_for_tasks(dk_context *dk)
{
    return (dk_warnings){warn_sink_or_context, dk};
}

void task_warn(const dk_task *task, const char *message)
{
    if (task && !(task->worker && warning_sink_take(message, NULL)))
        warnings_tell(&task->context->warnings, "%s", message);
}
