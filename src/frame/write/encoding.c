/* Rows become bytes: by the library, or by the program's encoder. */
#include "column/verify.h"
#include "frame/expr/logical.h"
#include "frame/write/tasks.h"
#include "graph/value.h"

#define ENCODER_NARGS_MAX 6

dk_status write_job_init(struct write_job *job, dk_task *task, dk_value plan, dk_value argument,
                         dk_error *err)
{
    *job = (struct write_job){.task = task, .argument = argument};
    arena_init(&job->arena, dk_task_context(task)->memory);
    dk_status status = write_plan_get(plan, &job->arena, &job->plan, err);
    job->scope.storage = job->plan.storage;
    job->scope.cancel = task->cancel;
    job->scope.unwanted = task->unwanted;
    scope_enter(&job->scope);
    return status;
}

void write_job_deinit(struct write_job *job)
{
    scope_leave(&job->scope);
    arena_deinit(&job->arena);
}

static dk_status with_index(const struct write_job *job, dk_table *rows, dk_table **out,
                            dk_error *err)
{
    const struct write_plan *plan = &job->plan;
    if (plan->file.no_index || (plan->is_numbered && !rows->index)) {
        struct index_fields fields = plan->file.no_index ? INDEX_UNNAMED : rows->index_fields;
        return table_relabel(rows, 0, fields, NULL, out) == DK_OK ? DK_OK : error_nomem(err);
    }
    struct column *index = table_index_column(rows);
    struct index_fields fields =
        index_is_unnamed(rows->index_fields) ? index_named(plan->index_name) : rows->index_fields;
    dk_status status = index ? table_relabel(rows, 0, fields, index, out) : DK_ENOMEM;
    column_unref(index);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status write_job_index(const struct write_job *job, dk_table *rows, dk_table **out,
                          dk_error *err)
{
    dk_table *typed = NULL;
    /* The target's own check misses encoders, and comes after partition_on has taken the rows. */
    DK_TRY(verify_table(rows, verify_level_of_build(), err));
    if (logical_types_apply(job->plan.types, rows, &typed) != DK_OK)
        return error_nomem(err);
    dk_status status = with_index(job, typed, out, err);
    dk_table_unref(typed);
    return status;
}

static dk_status call_encoder(const struct write_job *job, const dk_value *all, size_t count,
                              dk_value *out, dk_error *err)
{
    const char *name = write_plan_function(&job->plan);
    dk_task inner = *job->task;
    inner.function = registry_find(&inner.context->registry, name);
    inner.arguments = NULL; /* these are not the encoder's to let go */
    if (!inner.function)
        return error_set(err, DK_EKEY, "no task function '%s' is registered", name);
    return inner.function->call(&inner, all, count, out, err);
}

dk_status write_job_call(const struct write_job *job, const dk_value *args, size_t nargs,
                         bool may_be_null, dk_value *out, dk_error *err)
{
    dk_value all[ENCODER_NARGS_MAX] = {job->argument};
    memcpy(all + 1, args, nargs * sizeof(*args));
    *out = dk_value_null();
    dk_status status = call_encoder(job, all, nargs + 1, out, err);
    for (size_t i = 0; i < nargs; i++)
        dk_value_unref(args[i]);
    DK_TRY(status);
    if (out->kind == DK_KIND_BYTES || (may_be_null && out->kind == DK_KIND_NULL))
        return DK_OK;
    error_set(err, DK_ETYPE, "the encoder %s gave a value of kind %s, not bytes",
              write_plan_function(&job->plan), dk_kind_name(out->kind));
    dk_value_unref(*out);
    return DK_ETYPE;
}

static dk_status ask_encoder(const struct write_job *job, dk_table *rows, const char *path,
                             dk_names metadata, dk_value *out, dk_error *err)
{
    enum { ROWS, PARTITION, PATH, METADATA, PRECISIONS, NARGS };
    const char *precisions = job->plan.precisions;
    dk_value args[NARGS] = {dk_value_table(dk_table_ref(rows)), dk_value_int(job->partition)};
    if (value_bytes(rows->memory, path, strlen(path), &args[PATH]) == DK_OK &&
        strings_value(rows->memory, metadata, &args[METADATA]) == DK_OK &&
        (!precisions ||
         value_text(rows->memory, precisions, strlen(precisions), &args[PRECISIONS]) == DK_OK))
        return write_job_call(job, args, NARGS, false, out, err);
    for (size_t i = 0; i < NARGS; i++)
        dk_value_unref(args[i]);
    return error_nomem(err);
}

dk_status write_job_encode(const struct write_job *job, dk_table *rows, const char *path,
                           const dk_file_options *options, struct encoded *out, dk_error *err)
{
    struct word bytes = {0};
    dk_value made;
    DK_TRY(ask_encoder(job, rows, path, options->metadata, &made, err));
    bytes.bytes = dk_value_data(made, &bytes.nbytes);
    dk_status status = target_encode_bytes(path, rows, options, bytes, out, err);
    dk_value_unref(made);
    return status;
}
