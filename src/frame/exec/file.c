#include "frame/exec/file.h"

#include "base/error.h"
#include "frame/exec/sender.h"
#include "frame/expr/expression.h"
#include "graph/task_warn.h"
#include "graph/value.h"
#include "io/parquet.h"
#include "io/source_warnings.h"

/* Takes the source, also on failure. */
static struct frame_file *file_new(struct memory *memory, struct source *source)
{
    struct frame_file *file = memory_alloc(memory, sizeof(*file));
    if (!file) {
        source_unref(source);
        return NULL;
    }
    shared_init(&file->shared);
    file->memory = memory;
    file->source = source;
    return file;
}

static void file_unref(void *object)
{
    struct frame_file *file = object;
    if (!shared_unref(&file->shared))
        return;
    source_unref(file->source);
    memory_free(file->memory, file, sizeof(*file));
}

static dk_status put(const void *object, struct writer *out, dk_error *err)
{
    const struct frame_file *file = object;
    sender_put(out);
    return source_put(file->source, out, err);
}

static dk_status pack(dk_context *dk, void *object, dk_value *out, dk_error *err)
{
    return shared_pack(dk, object, put, out, err);
}

static dk_status read_file(dk_context *dk, struct cursor cursor, struct frame_file **out,
                           dk_error *err)
{
    struct source *source = NULL;
    DK_TRY(source_get(dk->memory, &cursor, &source, err));
    if (cursor_left(&cursor)) {
        source_unref(source);
        error_set(err, DK_EPARSE, "unexpected bytes after the description of a file");
        return DK_EPARSE;
    }
    if (source_set_warnings(source, warnings_for_tasks(dk)) != DK_OK) {
        source_unref(source);
        return error_nomem(err);
    }
    parquet_source_cache_footers(source, dk->expressions->footers);
    *out = file_new(dk->memory, source);
    return *out ? DK_OK : error_nomem(err);
}

static dk_status unpack(dk_context *dk, const void *bytes, size_t nbytes, void **object,
                        dk_error *err)
{
    struct shared_set *files = &dk->expressions->files;
    struct token token = token_of(bytes, nbytes);
    *object = shared_find(files, token);
    if (*object)
        return DK_OK;
    struct frame_file *file = NULL;
    struct cursor cursor = {bytes, (const char *)bytes + nbytes, false};
    const char *sender = sender_get(&cursor);
    dk_status status = read_file(dk, cursor, &file, err);
    if (status != DK_OK)
        return sender_explain(sender, status, err);
    *object = shared_add(files, token, &file->shared);
    if (*object != file)
        file_unref(file);
    return DK_OK;
}

const dk_object_type file_object = {
    .name = "frame.file", .free = file_unref, .pack = pack, .unpack = unpack};

dk_status file_value(struct memory *memory, struct source *source, int32_t number, dk_value *out)
{
    struct source *part = source->type->file(source, number);
    struct frame_file *file = part ? file_new(memory, part) : NULL;
    return file ? value_object(memory, &file_object, file, out) : DK_ENOMEM;
}
