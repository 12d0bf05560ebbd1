#include "io/commit/swap.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/vector.h"

struct snapshot {
    const char *folder;
    const char *copy;
    const struct commit_steps *steps;
    struct fs_sync_batch folders;
    struct vector inodes; /* of uint64_t: the files that it was made of */
};

/* ---- the snapshot ---- */

static int compare_step(const void *path, const void *step)
{
    return strcmp(path, ((const struct commit_step *)step)->path);
}

/* A folder that has other things is somebody's workplace: what their programs rename or remove in
 * the snapshot would be lost. */
static bool belongs_to_write(const struct commit_steps *steps, const struct fs_entry *entry)
{
    const char *name = fs_name(entry->relative), *ending = strrchr(name, '.');
    bool is_folder = entry->info.kind == FS_FOLDER;
    if (steps->clears || !*name || (steps->is_member && steps->is_member(name, is_folder)))
        return true;
    if (is_folder)
        return false;
    if (strncmp(name, "README", 6) == 0 || *name == '_' || (ending && strcmp(ending, ".crc") == 0))
        return true;
    return steps->count &&
           bsearch(entry->relative, steps->all, steps->count, sizeof(*steps->all), compare_step);
}

static int copy_folder(struct snapshot *snapshot, const struct fs_entry *entry, const char *to)
{
    if (!entry->is_left)
        return fs_make_folder(to, true);
    fs_copy_access(entry->path, to);
    return fs_sync_batch_add(&snapshot->folders, to);
}

static int copy_entry(void *self, const struct fs_entry *entry)
{
    struct snapshot *snapshot = self;
    struct fs_path to;
    if (entry->info.is_mount_point || !belongs_to_write(snapshot->steps, entry))
        return EOPNOTSUPP;
    fs_join(&to, snapshot->copy, entry->relative);
    if (entry->info.kind == FS_FOLDER)
        return copy_folder(snapshot, entry, to.text);
    if (vector_append(&snapshot->inodes, &entry->info.inode, 1) != DK_OK)
        return ENOMEM;
    return fs_link(entry->path, to.text);
}

static int compare_inodes(const void *a, const void *b)
{
    uint64_t left = *(const uint64_t *)a, right = *(const uint64_t *)b;
    return (left > right) - (left < right);
}

static int take_snapshot(struct snapshot *snapshot)
{
    struct vector *inodes = &snapshot->inodes;
    int error = fs_walk(snapshot->folder, copy_entry, snapshot);
    if (inodes->count)
        qsort(inodes->data, inodes->count, sizeof(uint64_t), compare_inodes);
    return error ? error : fs_sync_batch_end(&snapshot->folders, snapshot->copy);
}

/* Moves to the folder what other programs have put into the snapshot while it stood in. */
static int rescue_entry(void *self, const struct fs_entry *entry)
{
    const struct snapshot *snapshot = self;
    const struct vector *inodes = &snapshot->inodes;
    struct fs_path to;
    if (entry->info.kind == FS_FOLDER ||
        (inodes->count && bsearch(&entry->info.inode, inodes->data, inodes->count, sizeof(uint64_t),
                                  compare_inodes)))
        return 0;
    if (fs_make_parents(fs_join(&to, snapshot->folder, entry->relative)) == 0)
        (void)fs_rename(entry->path, to.text, true);
    return 0;
}

/* ---- committing ---- */

static dk_status fail(const char *folder, const char *hidden, const struct fs_path *failed,
                      int error, dk_error *err)
{
    struct fs_path shown;
    const char *relative = fs_below(hidden, failed->text);
    return error_errno(err, error, fs_join(&shown, folder, relative ? relative : ""));
}

/* The folder is at `snapshot->copy` now. If it cannot be put back, the snapshot takes over. */
static dk_status change_out_of_sight(struct snapshot *snapshot, const struct commit_steps *steps,
                                     dk_error *err)
{
    const char *folder = snapshot->folder, *hidden = snapshot->copy;
    struct fs_path parent, failed = {""}, ignored;
    int error = fs_sync(fs_parent(&parent, folder));
    if (!error)
        error = steps_apply(steps, hidden, &failed);
    if (error && steps_undo(steps, hidden, &ignored) != 0)
        return fail(folder, hidden, &failed, error, err);
    if (!error)
        steps_finish(steps, hidden);
    int swapped = fs_exchange(hidden, folder);
    if (swapped == 0) {
        (void)fs_walk(hidden, rescue_entry, snapshot);
        swapped = fs_sync(parent.text);
    }
    return error || swapped ? fail(folder, hidden, &failed, error ? error : swapped, err) : DK_OK;
}

static dk_status swap_folder(const char *folder, const char *hidden,
                             const struct commit_steps *steps, struct memory *memory, dk_error *err)
{
    struct snapshot snapshot = {.folder = folder, .copy = hidden, .steps = steps};
    vector_init(&snapshot.inodes, memory, sizeof(uint64_t));
    int error = take_snapshot(&snapshot);
    dk_status status = error == ENOMEM ? error_nomem(err) : DK_ENOTSUP;
    if (!error && fs_exchange(hidden, folder) == 0)
        status = change_out_of_sight(&snapshot, steps, err);
    vector_deinit(&snapshot.inodes);
    return status;
}

static dk_status create_folder(const char *folder, const char *hidden,
                               const struct commit_steps *steps, dk_error *err)
{
    struct fs_path failed = {""};
    int error = fs_make_folder(hidden, false);
    if (!error)
        error = steps_apply(steps, hidden, &failed);
    if (!error)
        error = fs_make_parents(folder);
    if (!error)
        error = fs_rename(hidden, folder, false);
    if (!error) {
        struct fs_path home;
        fs_parent(&home, fs_parent(&home, fs_parent(&home, hidden))); /* run, area, home */
        error = steps_sync_names(home.text, folder);
    }
    return error ? fail(folder, hidden, &failed, error, err) : DK_OK;
}

/* Steps that lead out of the folder or change a file in place would show through the snapshot. */
static bool can_be_hidden(const struct commit_steps *steps)
{
    for (size_t i = 0; i < steps->count; i++) {
        if (*steps->all[i].path == '/' || steps->all[i].kind == STEP_EXTEND)
            return false;
    }
    return true;
}

dk_status swap_commit(const struct staging *staging, const struct commit_steps *steps,
                      struct memory *memory, dk_error *err)
{
    const char *folder = staging->folder.text;
    struct fs_path hidden;
    fs_join(&hidden, staging->run.text, "folder");
    /* An earlier attempt of this commit may have left one. */
    if (!can_be_hidden(steps) || fs_remove_tree(hidden.text) != 0)
        return DK_ENOTSUP;
    if (fs_stat(folder).kind == FS_NONE)
        return create_folder(folder, hidden.text, steps, err);
    return swap_folder(folder, hidden.text, steps, memory, err);
}
