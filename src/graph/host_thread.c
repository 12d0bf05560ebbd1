#include "graph/host_thread.h"

#include <cdask/binding.h>

#include "graph/context.h"
#include "graph/task.h"
#include "graph/value.h"

struct work {
    void (*run)(void *self);
    void *self;
    bool has_run;
};

static void leave_on_stack(void *work)
{
    (void)work;
}

static const dk_object_type work_type = {.name = "work", .free = leave_on_stack};

static void run_once(struct work *work)
{
    if (!work || work->has_run)
        return;
    work->has_run = true;
    work->run(work->self);
}

void dk_thread_run(dk_value work)
{
    run_once(dk_value_as_object(work, &work_type));
}

static const struct function *find_host(dk_context *dk)
{
    return dk ? registry_find(&dk->registry, "python.thread") : NULL;
}

bool host_thread_is_wanted(dk_context *dk)
{
    return find_host(dk) != NULL;
}

/* The value lives as long as its thread, also an idle one. It has its own ledger, so that the
 * context's memory use does not depend on when threads end. */
static dk_status work_value(const dk_context *dk, struct work *work, dk_value *out)
{
    struct memory *memory = memory_new(&dk->memory->allocator, 0);
    if (!memory)
        return DK_ENOMEM;
    dk_status status = value_object(memory, &work_type, work, out);
    memory_close(memory);
    return status;
}

void host_thread_run(dk_context *dk, void (*run)(void *self), void *self)
{
    struct work work = {run, self, false};
    const struct function *host = find_host(dk);
    dk_value argument, result = dk_value_null();
    if (host && work_value(dk, &work, &argument) == DK_OK) {
        dk_task task = {.context = dk, .function = host};
        dk_error err = {0};
        if (host->call(&task, &argument, 1, &result, &err) == DK_OK)
            dk_value_unref(result);
        dk_value_unref(argument);
    }
    run_once(&work);
}

void host_thread_end(dk_context *dk)
{
    const struct function *host = dk ? registry_find(&dk->registry, "python.thread_end") : NULL;
    dk_task task = {.context = dk, .function = host};
    dk_value result = dk_value_null();
    dk_error err = {0};
    if (host && host->call(&task, NULL, 0, &result, &err) == DK_OK)
        dk_value_unref(result);
}

dk_status host_prepare_worker(dk_context *dk, dk_error *err)
{
    const struct function *host = registry_find(&dk->registry, "python.prepare_worker");
    dk_task task = {.context = dk, .function = host};
    dk_value result = dk_value_null();
    if (!host)
        return DK_OK;
    DK_TRY(host->call(&task, NULL, 0, &result, err));
    dk_value_unref(result);
    return DK_OK;
}

static _Thread_local const struct host_releaser *releaser_of_thread;

void host_releaser_set(const struct host_releaser *releaser)
{
    releaser_of_thread = releaser;
}

const struct host_releaser *host_releaser_get(void)
{
    return releaser_of_thread;
}

void host_release(void (*release)(void *self), void *self)
{
    const struct host_releaser *releaser = releaser_of_thread;
    if (!releaser || !releaser->take(releaser->hook, release, self))
        release(self);
}
