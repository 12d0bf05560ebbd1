#include "core/scheduler/barriers.h"

#include <string.h>

/* How native tasks begin (payload/task.h), with the name of their function. */
static const char plain[] = "\x94\xa5"
                            "cdask\xad"
                            "frame.barrier";
static const char restarting[] = "\x94\xa5"
                                 "cdask\xb8"
                                 "frame.barrier.restarting";

static bool begins_with(const struct sched_task *task, const char *prefix, size_t nbytes)
{
    struct wire_value spec = wire_box_value(task->run_spec);
    return spec.kind == WIRE_BIN && spec.count > nbytes &&
           memcmp(spec.as.bytes, prefix, nbytes) == 0;
}

bool sched_is_restarting_barrier(const struct sched_task *task)
{
    return begins_with(task, restarting, sizeof(restarting) - 1);
}

bool sched_is_barrier(const struct sched_task *task)
{
    return task->ndependencies &&
           (begins_with(task, plain, sizeof(plain) - 1) || sched_is_restarting_barrier(task));
}
