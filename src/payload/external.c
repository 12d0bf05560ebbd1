/* Tasks and values as bytes for the workers of an external scheduler. */
#include <cdask/external.h>

#include "base/memory_resident.h"
#include "graph/context.h"
#include "graph/external.h"
#include "payload/task.h"
#include "payload/value.h"

/* ---- tasks ---- */

const char *dk_python_entry(void)
{
    return "(lambda scope: exec('''\n"
           "try:\n"
           "    from cdask._dask_worker import enter\n"
           "except ImportError as error:\n"
           "    raise ImportError(f'this worker cannot run tasks of cdask ({error}): pip install "
           "the same build of cdask as the client has on every worker') from None\n"
           "''', scope) or scope['enter'])({})";
}

static dk_status run_with_inputs(dk_context *dk, const struct payload_task *task,
                                 const dk_value *inputs, dk_value *result, dk_error *err)
{
    size_t nbytes = task->nargs * sizeof(dk_value);
    dk_value *args = memory_alloc(dk->memory, nbytes);
    if (!args)
        return error_nomem(err);
    for (uint32_t i = 0; i < task->nargs; i++)
        args[i] =
            task->args[i].kind == DK_KIND_TASK ? inputs[task->args[i].as.task] : task->args[i];
    dk_status status = dk_run_function(dk, task->function->name, args, task->nargs, result, err);
    memory_free(dk->memory, args, nbytes);
    return status;
}

dk_status dk_run_packed_task(dk_context *dk, dk_part task, const dk_value *inputs, size_t ninputs,
                             dk_value *result, dk_error *err)
{
    struct payload_task unpacked;
    DK_TRY(context_check(dk, err));
    DK_TRY(
        payload_unpack_task(dk, (struct wire_bytes){task.data, task.nbytes}, NULL, &unpacked, err));
    dk_status status = ninputs >= unpacked.nkeys
                           ? run_with_inputs(dk, &unpacked, inputs, result, err)
                           : error_set(err, DK_EINVAL, "%s needs %u inputs, and was given %zu",
                                       unpacked.function->name, unpacked.nkeys, ninputs);
    payload_task_deinit(&unpacked);
    return status;
}

/* ---- values ---- */

struct dk_packed {
    struct memory *memory;
    struct payload_value value;
    dk_part *parts; /* in the value's arena */
};

static dk_status list_parts(dk_packed *packed, dk_error *err)
{
    const struct wire_payload *payload = &packed->value.payload;
    packed->parts = arena_alloc(&packed->value.arena, payload->nframes * sizeof(dk_part));
    if (!packed->parts) {
        payload_value_deinit(&packed->value);
        return error_nomem(err);
    }
    for (size_t i = 0; i < payload->nframes; i++)
        packed->parts[i] = (dk_part){payload->frames[i].data, payload->frames[i].nbytes};
    return DK_OK;
}

dk_status dk_value_pack(dk_context *dk, dk_value value, dk_packed **out, dk_error *err)
{
    DK_TRY(context_check(dk, err));
    dk_packed *packed = memory_alloc(dk->memory, sizeof(*packed));
    if (!packed)
        return error_nomem(err);
    packed->memory = dk->memory;
    dk_status status = payload_pack_native(dk, value, &packed->value, err);
    if (status == DK_OK)
        status = list_parts(packed, err);
    if (status == DK_OK)
        *out = packed;
    else
        memory_free(dk->memory, packed, sizeof(*packed));
    return status;
}

const dk_part *dk_packed_parts(const dk_packed *packed, size_t *count)
{
    *count = packed->value.payload.nframes;
    return packed->parts;
}

void dk_packed_free(dk_packed *packed)
{
    if (!packed)
        return;
    payload_value_deinit(&packed->value);
    memory_free(packed->memory, packed, sizeof(*packed));
}

dk_status dk_value_unpack(dk_context *dk, const dk_part *parts, size_t nparts, dk_value *out,
                          dk_error *err)
{
    DK_TRY(context_check(dk, err));
    struct wire_bytes *frames = memory_alloc(dk->memory, nparts * sizeof(*frames));
    if (!frames)
        return error_nomem(err);
    for (size_t i = 0; i < nparts; i++)
        frames[i] = (struct wire_bytes){parts[i].data, parts[i].nbytes};
    int64_t spilled = memory_use(dk->memory).put_on_disk;
    resident_begin(dk->memory);
    dk_status status = payload_unpack_native(dk, frames, nparts, NULL, out, err);
    resident_end(dk->memory);
    memory_free(dk->memory, frames, nparts * sizeof(*frames));
    return external_settle(dk->memory, status, out, spilled, err);
}
