#include "graph/task_parallel.h"

#include "graph/context.h"
#include "graph/task.h"

struct loop {
    parallel_part *part;
    void *arg;
};

static dk_status run_loop_part(void *self, size_t i, int32_t lane, dk_error *err)
{
    const struct loop *loop = self;
    (void)lane;
    return loop->part(loop->arg, i, err);
}

static dk_status share_loop(const void *task, size_t nparts, parallel_part *part, void *arg,
                            dk_error *err)
{
    struct loop loop = {part, arg};
    const struct task_parts parts = {nparts, TASK_LONG_PARTS, run_loop_part, &loop, false};
    return task_share(task, &parts, err);
}

static int32_t count_threads(const dk_task *task, int64_t nsiblings)
{
    const struct task_helpers *helpers = task->helpers;
    if (task->nthreads < 2 || !memory_is_plenty(task->context->memory))
        return 1;
    if (nsiblings == SIBLINGS_UNKNOWN)
        return helpers && !helpers->are_there(helpers->self) ? 1 : task->nthreads;
    return nsiblings < task->nthreads ? (int32_t)((task->nthreads + nsiblings / 2) / nsiblings) : 1;
}

struct parallel task_parallel(const dk_task *task, int64_t nsiblings)
{
    return (struct parallel){share_loop, task, count_threads(task, nsiblings)};
}
