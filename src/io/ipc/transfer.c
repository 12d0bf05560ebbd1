/* Sources on their way to another process. The plan travels, and what is in the files is read again
 * there. */
#include "base/copy.h"
#include "column/logical/types.h"
#include "io/ipc/plan.h"
#include "io/remote/remote_file.h"

#define NPARTITIONS_MAX (1 << 24) /* of what is read */

/* ---- out ---- */

static void put_file(struct writer *out, const struct ipc_plan *plan, const struct ipc_file *file)
{
    writer_text(out, file->file.path);
    writer_i64(out, file->file.nbytes);
    writer_i64(out, file->file.mtime_ns);
    remote_object_put(file->file.remote, file->npartitions, out);
    writer_i64(out, file->first_label);
    writer_i64(out, file->label_step);
    writer_u8(out, file->has_range_index);
    writer_u32(out, (uint32_t)file->npartitions);
    for (int32_t i = 0; i < file->npartitions; i++) {
        writer_i64(out, plan->partitions[file->first_partition + i].begin);
        writer_i64(out, plan->partitions[file->first_partition + i].end);
    }
}

dk_status ipc_source_put(const struct source *self, struct writer *out, dk_error *err)
{
    const struct ipc_source *source = (const struct ipc_source *)self;
    const struct ipc_plan *plan = source->plan;
    writer_put(out, &plan->token, sizeof(plan->token));
    writer_u32(out, (uint32_t)plan->labels);
    writer_text(out, plan->labels_name);
    writer_u32(out, (uint32_t)plan->ncolumns);
    for (int32_t i = 0; i < plan->ncolumns; i++) {
        writer_text(out, plan->columns[i].name);
        writer_u32(out, (uint32_t)plan->columns[i].type);
        writer_u32(out, (uint32_t)plan->columns[i].at);
        writer_u8(out,
                  (uint8_t)(plan->columns[i].is_narrow | (plan->columns[i].conflict != NULL) << 1));
        if (plan->columns[i].conflict)
            writer_text(out, plan->columns[i].conflict);
        writer_text(out, plan->columns[i].nested);
    }
    int32_t first = source->file < 0 ? 0 : source->file;
    int32_t count = source->file < 0 ? plan->nfiles : 1;
    writer_u32(out, (uint32_t)count);
    for (int32_t i = first; i < first + count; i++)
        put_file(out, plan, &plan->files[i]);
    return out->failed ? error_nomem(err) : DK_OK;
}

/* ---- in ---- */

static dk_status get_columns(struct ipc_plan *plan, struct cursor *in)
{
    plan->labels = (int32_t)cursor_u32(in);
    DK_TRY(arena_read_text(&plan->arena, in, &plan->labels_name));
    size_t count = cursor_count(in, 12);
    struct ipc_column *columns = arena_calloc(&plan->arena, count * sizeof(*columns));
    if (!columns)
        return DK_ENOMEM;
    in->overrun |= plan->labels < -1 || plan->labels >= (int64_t)count;
    for (size_t i = 0; i < count && !in->overrun; i++) {
        DK_TRY(arena_read_text(&plan->arena, in, &columns[i].name));
        columns[i].type = (dk_type)cursor_u32(in);
        columns[i].at = (int32_t)cursor_u32(in);
        uint8_t flags = cursor_u8(in);
        columns[i].is_narrow = flags & 1;
        if (flags & 2)
            DK_TRY(arena_read_text(&plan->arena, in, &columns[i].conflict));
        DK_TRY(arena_read_text(&plan->arena, in, &columns[i].nested));
        in->overrun |= columns[i].nested ? type_base(columns[i].type) != DK_TEXT
                                         : columns[i].type == CONTAINER_TYPE;
        bool is_type = type_is_storage(columns[i].type) || type_is_logical(columns[i].type);
        in->overrun |= !columns[i].name || !is_type || columns[i].at < -1 ||
                       (columns[i].at < 0 && columns[i].type != DK_INT64);
    }
    plan->columns = columns;
    plan->ncolumns = (int32_t)count;
    return DK_OK;
}

static dk_status get_file(struct ipc_plan *plan, struct cursor *in, int32_t number,
                          struct vector *partitions)
{
    struct ipc_file *file = &plan->files[number];
    DK_TRY(arena_read_text(&plan->arena, in, &file->file.path));
    file->file.nbytes = cursor_i64(in);
    file->file.mtime_ns = cursor_i64(in);
    DK_TRY(remote_object_get(&plan->arena, file->file.path, in, &file->file.remote));
    file->first_label = cursor_i64(in);
    file->label_step = cursor_i64(in);
    file->has_range_index = cursor_u8(in) == 1;
    in->overrun |=
        file->has_range_index && (plan->labels < 0 || plan->columns[plan->labels].type != DK_INT64);
    size_t count = cursor_count(in, 16);
    file->first_partition = (int32_t)partitions->count;
    file->npartitions = (int32_t)count;
    in->overrun |= !file->file.path || file->file.nbytes < 0 || !count ||
                   partitions->count + count > NPARTITIONS_MAX;
    for (size_t i = 0; i < count && !in->overrun; i++) {
        struct ipc_partition partition = {.file = number, .begin = cursor_i64(in)};
        partition.end = cursor_i64(in); /* in this order */
        in->overrun |= partition.begin < 0 || partition.end < partition.begin;
        DK_TRY(vector_append(partitions, &partition, 1));
    }
    return DK_OK;
}

static dk_status get_files(struct ipc_plan *plan, struct cursor *in, struct vector *partitions)
{
    size_t count = cursor_count(in, 40);
    plan->files = arena_calloc(&plan->arena, count * sizeof(*plan->files));
    if (!plan->files)
        return DK_ENOMEM;
    plan->nfiles = (int32_t)count;
    in->overrun |= !count;
    for (int32_t i = 0; i < plan->nfiles && !in->overrun; i++)
        DK_TRY(get_file(plan, in, i, partitions));
    plan->partitions = arena_copy_vector(&plan->arena, partitions);
    plan->npartitions = (int32_t)partitions->count;
    return plan->partitions ? DK_OK : DK_ENOMEM;
}

static dk_status get_plan(struct ipc_plan *plan, struct cursor *in)
{
    struct vector partitions;
    cursor_take(in, &plan->token, sizeof(plan->token));
    DK_TRY(get_columns(plan, in));
    if (in->overrun)
        return DK_OK;
    vector_init(&partitions, plan->arena.memory, sizeof(struct ipc_partition));
    dk_status status = get_files(plan, in, &partitions);
    vector_deinit(&partitions);
    return status;
}

dk_status ipc_source_get(struct memory *memory, struct cursor *in, struct source **out,
                         dk_error *err)
{
    struct ipc_plan *plan = ipc_plan_new(memory);
    if (!plan)
        return error_nomem(err);
    dk_status status = get_plan(plan, in) == DK_OK ? DK_OK : error_nomem(err);
    if (status == DK_OK && in->overrun)
        status = error_set(err, DK_EPARSE, "the serialized Arrow source is damaged");
    if (status != DK_OK) {
        ipc_plan_unref(plan);
        return status;
    }
    struct ipc_source *source = ipc_source_new(plan, -1);
    if (!source)
        return error_nomem(err);
    *out = &source->source;
    return DK_OK;
}
