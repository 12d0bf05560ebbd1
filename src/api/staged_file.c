/* The commit protocol for files that other libraries write. */
#include <errno.h>
#include <string.h>

#include <cdask/frame.h>

#include "base/text.h"
#include "frame/expr/build.h"
#include "io/commit/commit.h"

#define STAGED_NAME "file"

static dk_status find_staging(const dk_context *dk, const char *path, const char *id,
                              struct staging *staging, dk_error *err)
{
    DK_TRY(context_check(dk, err));
    DK_TRY(check_texts((dk_names){&path, 1}, "stage_file: path", err));
    DK_TRY(staging_find(staging, path, false, id, err));
    int error = staging->kind == FS_STREAM ? ESPIPE : fs_stat(staging->folder.text).error;
    return error ? error_errno(err, error, path) : DK_OK;
}

dk_status dk_stage_file(dk_context *dk, const char *path, const char *id, const char *begin,
                        char **out, dk_error *err)
{
    struct staging staging;
    struct fs_path staged;
    struct text text;
    if (begin && strcmp(begin, "w") != 0 && strcmp(begin, "a") != 0)
        return error_set(err, DK_EINVAL, "stage_file: `begin` is \"w\", \"a\" or NULL");
    DK_TRY(find_staging(dk, path, id, &staging, err));
    DK_TRY(staging_file(&staging, STAGED_NAME, &staged, err));
    int error = begin ? fs_remove_tree(staged.text) : fs_stat(staged.text).error;
    if (!error && begin && *begin == 'a' && staging.kind == FS_FILE)
        error = fs_copy(staging.target.text, staged.text);
    if (error)
        return error_errno(err, error, path);
    text_init(&text, dk->memory);
    text_puts(&text, staged.text);
    dk_status status = text.failed || text_export(&text, out) != DK_OK ? error_nomem(err) : DK_OK;
    text_deinit(&text);
    return status;
}

dk_status dk_commit_file(dk_context *dk, const char *path, const char *id, bool publish,
                         dk_error *err)
{
    struct staging staging;
    struct fs_path staged;
    DK_TRY(find_staging(dk, path, id, &staging, err));
    fs_join(&staged, staging.run.text, STAGED_NAME);
    dk_status status =
        publish ? commit_one(&staging, COMMIT_REPLACE, staged.text, dk->memory, err) : DK_OK;
    staging_remove(&staging);
    return status;
}
