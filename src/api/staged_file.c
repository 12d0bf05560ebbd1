/* The commit protocol for files that other libraries write. */
#include <errno.h>
#include <string.h>

#include <cdask/frame.h>

#include "base/text.h"
#include "frame/expr/build.h"
#include "io/commit/commit.h"
#include "io/commit/local_copy.h"
#include "io/commit/object_run.h"
#include "io/commit/objects.h"
#include "io/remote/storage.h"

#define STAGED_NAME "file"
#define ORIGIN_NAME "origin"

static dk_status find_staging(const dk_context *dk, const char *path, const char *id,
                              struct staging *staging, dk_error *err)
{
    DK_TRY(context_check(dk, err));
    DK_TRY(check_texts((dk_names){&path, 1}, "stage_file: path", err));
    DK_TRY(staging_find(staging, path, false, id, err));
    if (fs_is_url(path))
        return storage_find(dk->memory, &staging->storage, err);
    int error = staging->kind == FS_STREAM ? ESPIPE : fs_stat(staging->folder.text).error;
    return error ? error_errno(err, error, path) : DK_OK;
}

/* What tells the file that was copied from one that another write has put there since. */
struct origin {
    uint64_t inode;
    int64_t nbytes;
    int64_t mtime_ns;
};

static struct origin origin_of(const struct staging *staging)
{
    struct fs_info info = fs_stat(staging->target.text);
    return (struct origin){info.inode, info.nbytes, info.mtime_ns};
}

static int begin_file(const struct staging *staging, const char *staged, bool copies)
{
    const struct origin origin = origin_of(staging);
    struct fs_path path;
    (void)fs_remove(fs_join(&path, staging->run.text, ORIGIN_NAME));
    int error = fs_remove_tree(staged);
    if (error || !copies)
        return error;
    error = fs_put(path.text, &origin, sizeof(origin));
    return error || !origin.inode ? error : fs_copy(staging->target.text, staged);
}

static dk_status stage_here(const struct staging *staging, const char *path, const char *begin,
                            struct fs_path *staged, dk_error *err)
{
    DK_TRY(staging_file(staging, STAGED_NAME, staged, err));
    int error = begin ? begin_file(staging, staged->text, *begin == 'a') : 0;
    return error ? error_errno(err, error, path) : DK_OK;
}

dk_status dk_stage_file(dk_context *dk, const char *path, const char *id, const char *begin,
                        char **out, dk_error *err)
{
    struct staging staging;
    struct fs_path staged;
    struct text text;
    if (begin && strcmp(begin, "w") != 0 && strcmp(begin, "a") != 0)
        return error_set(err, DK_EINVAL, "stage_file: `begin` must be \"w\", \"a\" or NULL");
    DK_TRY(find_staging(dk, path, id, &staging, err));
    DK_TRY(staging.storage ? local_copy_stage(dk->memory, &staging, begin, &staged, err)
                           : stage_here(&staging, path, begin, &staged, err));
    text_init(&text, dk->memory);
    text_puts(&text, staged.text);
    dk_status status = text.failed || text_export(&text, out) != DK_OK ? error_nomem(err) : DK_OK;
    text_deinit(&text);
    return status;
}

static dk_status publish_locked(struct staging *staging, struct memory *memory, dk_error *err)
{
    struct fs_path path;
    struct origin copied, now = origin_of(staging);
    if (fs_read(fs_join(&path, staging->run.text, ORIGIN_NAME), 0, &copied, sizeof(copied)) == 0 &&
        memcmp(&copied, &now, sizeof(now)) != 0)
        return error_set(err, DK_EINVAL, "%s: another write has changed the file: write it again",
                         staging->target.text);
    const struct commit_file file = {COMMIT_REPLACE, staging->target.text,
                                     fs_join(&path, staging->run.text, STAGED_NAME)};
    return commit_publish(staging, &(struct commit){.files = &file, .count = 1}, memory, err);
}

static dk_status commit_remote(struct staging *staging, struct memory *memory, bool publish,
                               dk_error *err)
{
    dk_status status = publish ? objects_recover_above(memory, staging->target.text, err) : DK_OK;
    if (publish && status == DK_OK)
        status = local_copy_publish(memory, staging, err);
    if (status != DK_EINVAL)
        local_copy_remove(staging);
    if (!publish)
        object_run_remove(staging);
    return status;
}

dk_status dk_commit_file(dk_context *dk, const char *path, const char *id, bool publish,
                         dk_error *err)
{
    struct staging staging;
    DK_TRY(find_staging(dk, path, id, &staging, err));
    if (staging.storage)
        return commit_remote(&staging, dk->memory, publish, err);
    dk_status status = publish ? staging_lock(&staging, err) : DK_OK;
    if (publish && status == DK_OK)
        status = publish_locked(&staging, dk->memory, err);
    staging_unlock(&staging);
    if (status != DK_EINVAL)
        staging_remove(&staging);
    return status;
}
