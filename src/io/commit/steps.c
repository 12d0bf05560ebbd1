#include "io/commit/steps.h"

#include <errno.h>
#include <string.h>

#include "io/commit/staging.h"

/* It shows the old name to whoever has to restore it by hand. */
static const char *hidden_name(const struct commit_steps *steps, size_t i, const char *path,
                               struct fs_path *out)
{
    struct fs_path folder;
    return fs_format(out, "%s/" STAGING_PREFIX "%.8s-%zu-%.200s.old", fs_parent(&folder, path),
                     steps->id, i, fs_name(path));
}

/* Where a file from another file system is copied to, before it gets its name. */
static const char *landing_name(const char *id, const char *path, struct fs_path *out)
{
    struct fs_path folder;
    return fs_format(out, "%s/" STAGING_PREFIX "%s.new", fs_parent(&folder, path), id);
}

static int publish_copy(const char *id, const char *staged, const char *path, bool replaces)
{
    struct fs_path landing;
    (void)fs_remove(landing_name(id, path, &landing));
    int error = fs_copy(staged, landing.text);
    if (!error)
        error = fs_rename(landing.text, path, replaces);
    if (error)
        (void)fs_remove(landing.text);
    return error;
}

int steps_publish(const char *id, const char *staged, const char *path, bool replaces)
{
    struct fs_path second;
    int error = fs_make_parents(path);
    if (error)
        return error;
    if (replaces) {
        (void)fs_remove(fs_format(&second, "%s.link", staged));
        error = fs_rename(fs_link(staged, second.text) == 0 ? second.text : staged, path, true);
    } else if ((error = fs_link(staged, path)) && error != EEXIST) {
        error = fs_rename(staged, path, false);
    }
    return error == EXDEV ? publish_copy(id, staged, path, replaces) : error;
}

static int add_names(struct fs_sync_batch *batch, const char *folder, const char *path)
{
    struct fs_path above;
    int error = fs_sync_batch_add(batch, fs_parent(&above, path));
    while (!error && fs_below(folder, above.text))
        error = fs_sync_batch_add(batch, fs_parent(&above, above.text));
    return error;
}

int steps_sync_names(const char *folder, const char *path)
{
    struct fs_sync_batch batch = {0};
    int error = add_names(&batch, folder, path);
    return error ? error : fs_sync_batch_end(&batch, folder);
}

/* Syncs the folders of the steps that hide, or of the others. */
static int sync_steps(const struct commit_steps *steps, const char *folder, bool hiding)
{
    struct fs_path path, parent, last = {""};
    struct fs_sync_batch batch = {0};
    for (size_t i = 0; i < steps->count; i++) {
        fs_parent(&parent, fs_join(&path, folder, steps->all[i].path));
        if ((steps->all[i].kind == STEP_HIDE) != hiding || strcmp(parent.text, last.text) == 0)
            continue;
        int error = add_names(&batch, folder, path.text);
        if (error && error != ENOENT)
            return error;
        last = parent;
    }
    return fs_sync_batch_end(&batch, folder);
}

static int extend(const char *staged, const char *path)
{
    struct fs_file file;
    int error = fs_open_end(&file, path);
    if (!error)
        error = fs_close(&file, path, fs_write_file(&file, staged));
    return error ? error : fs_sync(path);
}

int steps_apply(const struct commit_steps *steps, const char *folder, struct fs_path *failed)
{
    struct fs_path hidden;
    int error = 0;
    for (size_t i = 0; i < steps->count && !error; i++) {
        const char *path = fs_join(failed, folder, steps->all[i].path);
        if (steps->all[i].kind == STEP_HIDE)
            error = fs_rename(path, hidden_name(steps, i, path, &hidden), true);
    }
    if (!error)
        error = sync_steps(steps, folder, true);
    for (size_t i = 0; i < steps->count && !error; i++) {
        const struct commit_step *step = &steps->all[i];
        const char *path = fs_join(failed, folder, step->path);
        if (step->kind != STEP_HIDE)
            error = step->kind == STEP_ADD ? steps_publish(steps->id, step->staged, path, false)
                                           : extend(step->staged, path);
    }
    return error ? error : sync_steps(steps, folder, false);
}

/* ---- undoing ---- */

static bool is_all_hidden(const struct commit_steps *steps, const char *folder)
{
    struct fs_path path, hidden;
    for (size_t i = 0; i < steps->count; i++) {
        hidden_name(steps, i, fs_join(&path, folder, steps->all[i].path), &hidden);
        if (steps->all[i].kind == STEP_HIDE && fs_stat(hidden.text).kind == FS_NONE)
            return false;
    }
    return true;
}

static void remove_empty_parents(const char *folder, const char *path)
{
    struct fs_path above;
    fs_parent(&above, path);
    while (fs_below(folder, above.text) && fs_stat(above.text).kind == FS_FOLDER &&
           fs_remove(above.text) == 0)
        fs_parent(&above, above.text);
}

/* A file of another size is not the one that the step wrote, and stays. */
static int take_back(const char *id, const struct commit_step *step, const char *folder,
                     const char *path)
{
    struct fs_path landing;
    struct fs_info info = fs_stat(path);
    if (step->kind == STEP_EXTEND) {
        bool is_ours = info.nbytes > step->old_nbytes && info.nbytes <= step->nbytes;
        int error = is_ours ? fs_truncate(path, step->old_nbytes) : 0;
        return error || !is_ours ? error : fs_sync(path);
    }
    int error = info.kind == FS_FILE && info.nbytes == step->nbytes ? fs_remove(path) : 0;
    (void)fs_remove(landing_name(id, path, &landing));
    remove_empty_parents(folder, path);
    return error;
}

int steps_undo(const struct commit_steps *steps, const char *folder, struct fs_path *failed)
{
    struct fs_path hidden;
    bool has_added = is_all_hidden(steps, folder);
    int error = 0;
    for (size_t i = 0; has_added && i < steps->count && !error; i++) {
        const char *path = fs_join(failed, folder, steps->all[i].path);
        if (steps->all[i].kind != STEP_HIDE)
            error = take_back(steps->id, &steps->all[i], folder, path);
    }
    if (!error)
        error = sync_steps(steps, folder, false);
    for (size_t i = 0; i < steps->count && !error; i++) {
        hidden_name(steps, i, fs_join(failed, folder, steps->all[i].path), &hidden);
        if (steps->all[i].kind == STEP_HIDE && fs_stat(hidden.text).kind != FS_NONE)
            error = fs_rename(hidden.text, failed->text, false);
    }
    return error ? error : sync_steps(steps, folder, true);
}

/* ---- finishing ---- */

static int remove_if_empty(void *self, const struct fs_entry *entry)
{
    (void)self;
    if (entry->info.kind != FS_FOLDER || !*entry->relative)
        return 0;
    if (staging_is_no_data(fs_name(entry->path)))
        return FS_SKIP;
    if (entry->is_left)
        (void)fs_remove(entry->path);
    return 0;
}

void steps_finish(const struct commit_steps *steps, const char *folder)
{
    struct fs_path path, hidden;
    for (size_t i = 0; i < steps->count; i++) {
        if (steps->all[i].kind == STEP_HIDE)
            (void)fs_remove(
                hidden_name(steps, i, fs_join(&path, folder, steps->all[i].path), &hidden));
    }
    if (steps->clears)
        (void)fs_walk(folder, remove_if_empty, NULL);
}
