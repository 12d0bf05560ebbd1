/* Task functions whose tables are verified (column/verify.h) before they reach another operator, a
 * writer or the user. */
#ifndef FRAME_EXEC_VERIFIED_TASK_H
#define FRAME_EXEC_VERIFIED_TASK_H

#include "graph/task.h"

struct verified_task {
    const char *name;
    dk_function function;
};

/* `tasks` must outlive the context.   Errors: those of dk_register(). */
dk_status verified_tasks_register(dk_context *dk, const struct verified_task *tasks, size_t count,
                                  dk_error *err) DK_NODISCARD;

#endif
