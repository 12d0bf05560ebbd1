#include "io/commit/objects.h"

#include <stdlib.h>

#include "io/commit/copies.h"
#include "io/commit/object_nesting.h"
#include "io/commit/object_run.h"
#include "io/commit/object_view.h"
#include "io/commit/receipt.h"
#include "io/lakehouse/guard.h"
#include "io/remote/listing.h"
#include "io/remote/transfers.h"

struct publishing {
    const struct staging *staging;
    struct arena arena;
    struct vector files;   /* of struct data_file: the last listing */
    struct vector steps;   /* of struct commit_step, sorted */
    struct vector emptied; /* of const char *: folders that lose all their files, with the slash */
};

static void init_publishing(struct publishing *publishing, const struct staging *staging)
{
    struct memory *memory = staging->storage->arena.memory;
    publishing->staging = staging;
    arena_init(&publishing->arena, memory);
    vector_init(&publishing->files, memory, sizeof(struct data_file));
    vector_init(&publishing->steps, memory, sizeof(struct commit_step));
    vector_init(&publishing->emptied, memory, sizeof(const char *));
}

static void deinit_publishing(struct publishing *publishing)
{
    vector_deinit(&publishing->emptied);
    vector_deinit(&publishing->steps);
    vector_deinit(&publishing->files);
    arena_deinit(&publishing->arena);
}

static int compare_files(const void *a, const void *b)
{
    return strcmp(((const struct data_file *)a)->path, ((const struct data_file *)b)->path);
}

static dk_status list_files(struct publishing *publishing, const char *folder, dk_error *err)
{
    struct vector *files = &publishing->files;
    files->count = 0;
    DK_TRY(remote_list_all(&publishing->arena, folder, files, err));
    if (files->count)
        qsort(files->data, files->count, sizeof(struct data_file), compare_files);
    return DK_OK;
}

static const struct data_file *file_at(const struct publishing *publishing, size_t i)
{
    return &((const struct data_file *)publishing->files.data)[i];
}

/* NULL: the last listing lacks it. */
static const struct data_file *find_listed(const struct publishing *publishing, const char *url)
{
    const struct vector *files = &publishing->files;
    return files->count ? bsearch(&(struct data_file){.path = url}, files->data, files->count,
                                  sizeof(struct data_file), compare_files)
                        : NULL;
}

static struct commit_step *step_at(const struct publishing *publishing, size_t i)
{
    return &((struct commit_step *)publishing->steps.data)[i];
}

/* ---- the lock ---- */

static struct copy_store store_of(const struct staging *staging)
{
    return (struct copy_store){.folder = staging->folder.text,
                               .memory = staging->storage->arena.memory,
                               .storage = staging->storage,
                               .lock = staging->object_lock};
}

/* Whoever may write to the folder can leave a journal there, and must get no other files changed.
 */
static bool stays_inside(const struct commit_steps *steps)
{
    for (size_t i = 0; i < steps->count; i++) {
        const char *path = steps->all[i].path, *staged = steps->all[i].staged;
        if (*path == '/' || fs_is_url(path) || strncmp(path, "../", 3) == 0 ||
            strstr(path, "/../") || (staged && !staging_is_own_name(staged)))
            return false;
    }
    return true;
}

static dk_status recover(const struct staging *staging, const char *id, dk_error *err)
{
    const struct copy_store store = store_of(staging);
    const struct journal left = object_lock_journal(store.lock);
    struct fs_path run;
    fs_format(&run, "%s/" STAGING_PREFIX "%s", store.folder, id);
    bool is_own = strcmp(run.text, staging->run.text) == 0;
    if (!stays_inside(&left.steps))
        return journal_refusal(store.folder, JOURNAL_NAME, "it names files outside of the folder",
                               err);
    DK_TRY(copies_recover(&store, left, is_own, err));
    DK_TRY(object_run_fence(staging, run.text, err));
    return object_lock_record(store.lock, &(struct journal){.steps.id = id}, err);
}

static dk_status lock_folder(struct staging *staging, dk_error *err)
{
    const char *id = fs_name(staging->run.text) + strlen(STAGING_PREFIX);
    DK_TRY(
        object_lock_take(staging->storage, staging->folder.text, id, &staging->object_lock, err));
    const struct commit_steps left = object_lock_journal(staging->object_lock).steps;
    dk_status status = left.count ? recover(staging, left.id, err) : DK_OK;
    if (status != DK_OK)
        objects_unlock(staging);
    return status;
}

void objects_unlock(struct staging *staging)
{
    if (staging->object_lock)
        object_lock_release(staging->object_lock);
    staging->object_lock = NULL;
}

dk_status objects_recover(dk_storage *storage, const char *folder, dk_error *err)
{
    const struct storage_scope *outer = scope_current();
    struct storage_scope scope = {.storage = storage,
                                  .cancel = outer ? outer->cancel : NULL,
                                  .is_cleanup = outer && outer->is_cleanup};
    struct staging staging;
    char id[STAGING_ID_SIZE];
    bool exists = false;
    staging_new_id(id);
    DK_TRY(staging_find(&staging, folder, true, id, err));
    staging.storage = storage;
    scope_enter(&scope);
    dk_status status = object_lock_exists(storage->arena.memory, folder, &exists, err);
    if (status == DK_OK && exists)
        status = lock_folder(&staging, err);
    objects_unlock(&staging);
    scope_leave(&scope);
    return status;
}

/* A commit in a folder above would undo ours when it is finished. One to a dataset is waited for
 * also while it plans, without our own lock, which it may need. */
dk_status objects_lock(struct staging *staging, dk_error *err)
{
    struct fs_path prefix, above;
    fs_format(&prefix, "%s/", staging->folder.text);
    for (;;) {
        DK_TRY(lock_folder(staging, err));
        dk_status status = object_nesting_find_above(staging->storage, prefix.text, &above, err);
        if (status == DK_OK && !*above.text)
            return DK_OK;
        objects_unlock(staging);
        DK_TRY(status);
        DK_TRY(objects_recover(staging->storage, above.text, err));
    }
}

dk_status objects_recover_above(struct memory *memory, const char *url, dk_error *err)
{
    struct fs_path above;
    dk_storage *storage = NULL;
    DK_TRY(storage_find(memory, &storage, err));
    while (!storage_is_http(storage, url)) {
        DK_TRY(object_nesting_find_above(storage, url, &above, err));
        if (!*above.text)
            break;
        DK_TRY(objects_recover(storage, above.text, err));
    }
    return DK_OK;
}

/* ---- planning ---- */

static int compare_steps(const void *a, const void *b)
{
    return strcmp(((const struct commit_step *)a)->path, ((const struct commit_step *)b)->path);
}

static const char *relative_name(const struct publishing *publishing, const char *url)
{
    const char *name = fs_below(publishing->staging->folder.text, url);
    return name ? name : url;
}

static dk_status add_step(struct publishing *publishing, struct commit_step step, dk_error *err)
{
    step.path = relative_name(publishing, step.path);
    return vector_append(&publishing->steps, &step, 1) == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status sort_steps(struct publishing *publishing, dk_error *err)
{
    if (publishing->steps.count)
        qsort(publishing->steps.data, publishing->steps.count, sizeof(struct commit_step),
              compare_steps);
    for (size_t i = 1; i < publishing->steps.count; i++) {
        if (compare_steps(step_at(publishing, i - 1), step_at(publishing, i)) == 0)
            return error_set(err, DK_EINVAL,
                             "%s: two partitions would be written to this file: give each a path "
                             "of its own",
                             step_at(publishing, i)->path);
    }
    return DK_OK;
}

static dk_status plan_file(struct publishing *publishing, const struct commit_file *file,
                           dk_error *err)
{
    static const enum step_kind kinds[] = {
        [COMMIT_REPLACE] = STEP_ADD, [COMMIT_CREATE] = STEP_CREATE, [COMMIT_APPEND] = STEP_EXTEND};
    struct fs_path url;
    if (file->action == COMMIT_REMOVE)
        return add_step(publishing, (struct commit_step){.kind = STEP_HIDE, .path = file->path},
                        err);
    const struct data_file *staged = find_listed(publishing, file->staged);
    if (!staged || find_listed(publishing, fs_format(&url, "%s" EMPTIED_SUFFIX, file->staged)))
        return error_set(err, DK_EIO,
                         "%s: a task has written this file, but the commit cannot find it: all "
                         "workers have to share the file system. If a worker has died, its commit "
                         "may be complete",
                         fs_join(&url, publishing->staging->folder.text, file->path));
    const struct commit_step step = {.kind = kinds[file->action],
                                     .path = file->path,
                                     .staged = relative_name(publishing, staged->path),
                                     .nbytes = staged->nbytes,
                                     .mtime_ns = staged->mtime_ns};
    return add_step(publishing, step, err);
}

static dk_status plan_files(struct publishing *publishing, const struct commit *commit,
                            dk_error *err)
{
    DK_TRY(list_files(publishing, publishing->staging->run.text, err));
    for (size_t i = 0; i < commit->count; i++)
        DK_TRY(plan_file(publishing, &commit->files[i], err));
    return sort_steps(publishing, err);
}

static dk_status plan_dataset_files(struct publishing *publishing, const struct commit *commit,
                                    dk_error *err)
{
    struct lake_guard guard;
    lake_write_begin(&guard, publishing->arena.memory, publishing->staging->folder.text);
    return lake_write_end(&guard, plan_files(publishing, commit, err), err);
}

/* Recovery must know what was there before. A file that replaces none can be undone, too. */
static dk_status look_at_target(void *self, size_t i, dk_error *err)
{
    const struct publishing *publishing = self;
    struct commit_step *step = step_at(publishing, i);
    struct fs_path url;
    struct arena arena;
    struct data_file old;
    if (copies_is_summary(step))
        return DK_OK;
    arena_init(&arena, publishing->arena.memory);
    dk_status status =
        remote_stat(&arena, fs_join(&url, publishing->staging->folder.text, step->path), &old, err);
    if (status == DK_OK && step->kind == STEP_HIDE)
        copies_note_removed(step, &old);
    arena_deinit(&arena);
    if (step->kind == STEP_HIDE)
        return status == DK_ENOFILE ? DK_OK : status;
    if (status == DK_ENOFILE) {
        step->kind = STEP_CREATE;
        return DK_OK;
    }
    if (status != DK_OK || step->kind == STEP_ADD)
        return status;
    step->old_nbytes = old.nbytes;
    step->nbytes += old.nbytes;
    return step->kind == STEP_CREATE ? error_set(err, DK_EIO, "%s: File exists", url.text) : DK_OK;
}

/* The staged files of other writes stay, unless their process must have died. Our own journal tells
 * the server's time. Receipts stay at any age, as their append may be computed again. */
static dk_status plan_clearing(struct publishing *publishing, dk_error *err)
{
    const char *folder = publishing->staging->folder.text;
    size_t nplanned = publishing->steps.count;
    struct fs_path url;
    DK_TRY(list_files(publishing, folder, err));
    const struct data_file *journal = find_listed(publishing, fs_join(&url, folder, JOURNAL_NAME));
    for (size_t i = 0; i < publishing->files.count; i++) {
        const struct data_file *file = file_at(publishing, i);
        const struct commit_step step = {.kind = STEP_HIDE,
                                         .path = relative_name(publishing, file->path)};
        bool is_dead = journal && !receipt_is_name(fs_name(file->path)) &&
                       staging_has_expired(file->mtime_ns, journal->mtime_ns);
        bool is_own = strcmp(step.path, JOURNAL_NAME) == 0 ||
                      fs_below(publishing->staging->run.text, file->path);
        bool is_staged =
            strstr(file->path + strlen(folder) - 1, "/" STAGING_PREFIX) && !object_is_mark(file);
        DK_TRY(lake_check_removal(file->path, err));
        if (!is_own && (!is_staged || is_dead) &&
            !(nplanned &&
              bsearch(&step, publishing->steps.data, nplanned, sizeof(step), compare_steps)))
            DK_TRY(add_step(publishing, step, err));
    }
    return sort_steps(publishing, err);
}

/* A commit that could not remove the old files would never end. */
static dk_status check_removal(const struct publishing *publishing, dk_error *err)
{
    struct fs_path missing;
    size_t i = 0;
    while (i < publishing->steps.count && step_at(publishing, i)->kind != STEP_HIDE)
        i++;
    if (i == publishing->steps.count)
        return DK_OK;
    dk_error own = {0};
    dk_status status =
        object_remove(fs_join(&missing, publishing->staging->run.text, "trial"), &own);
    return status == DK_OK || !storage_is_denied(&own)
               ? DK_OK
               : error_set(err, status,
                           "%s: the old files cannot be removed, so nothing was changed: %s",
                           publishing->staging->folder.text, own.message);
}

/* ---- empty folders ---- */

static size_t depth_of(const char *url)
{
    size_t depth = 0;
    for (; *url; url++)
        depth += *url == '/';
    return depth;
}

static int compare_deepest_first(const void *a, const void *b)
{
    size_t left = depth_of(*(const char *const *)a), right = depth_of(*(const char *const *)b);
    return (left < right) - (left > right);
}

/* Whether the steps from `first` on remove all that begins with the first `length` bytes of its. */
static bool is_emptied(const struct publishing *publishing, size_t first, size_t length)
{
    const char *path = step_at(publishing, first)->path;
    for (size_t i = first; i < publishing->steps.count; i++) {
        if (strncmp(step_at(publishing, i)->path, path, length) != 0)
            break;
        if (step_at(publishing, i)->kind != STEP_HIDE)
            return false;
    }
    return true;
}

/* HDFS and others keep folders without files, whose names a pruned listing would take for values of
 * Hive keys. */
static dk_status plan_emptied(struct publishing *publishing, dk_error *err)
{
    struct vector *folders = &publishing->emptied;
    struct fs_path url;
    for (size_t i = 0; i < publishing->steps.count; i++) {
        const char *path = step_at(publishing, i)->path;
        for (const char *slash = path; (slash = strchr(slash + 1, '/'));) {
            size_t length = (size_t)(slash + 1 - path);
            if ((i && strncmp(path, step_at(publishing, i - 1)->path, length) == 0) ||
                !is_emptied(publishing, i, length))
                continue;
            fs_format(&url, "%s/%.*s", publishing->staging->folder.text, (int)length, path);
            const char *folder = arena_strdup(&publishing->arena, url.text);
            if (!folder || vector_append(folders, &folder, 1) != DK_OK)
                return error_nomem(err);
        }
    }
    if (folders->count)
        qsort(folders->data, folders->count, folders->element_nbytes, compare_deepest_first);
    return DK_OK;
}

static dk_status remove_folder(void *self, size_t i, dk_error *err)
{
    return object_remove(((const char **)self)[i], err);
}

static void remove_emptied(const struct publishing *publishing)
{
    const char **folders = publishing->emptied.data;
    for (size_t first = 0, end = 0; first < publishing->emptied.count; first = end) {
        while (end < publishing->emptied.count &&
               depth_of(folders[end]) == depth_of(folders[first]))
            end++;
        dk_status ignored = transfers_for_each(publishing->staging->storage, end - first,
                                               remove_folder, folders + first, NULL);
        (void)ignored; /* the files are as they should be */
    }
}

/* ---- publishing ---- */

/* A commit in a folder below that ours changes is recovered first, which changes the plan. */
static dk_status plan_steps(struct publishing *publishing, const struct commit *commit,
                            dk_error *err)
{
    const struct staging *staging = publishing->staging;
    struct fs_path below;
    for (;;) {
        publishing->steps.count = 0;
        DK_TRY((commit->is_member ? plan_dataset_files : plan_files)(publishing, commit, err));
        if (commit->clears)
            DK_TRY(plan_clearing(publishing, err));
        const struct commit_steps steps = {.all = publishing->steps.data,
                                           .count = publishing->steps.count};
        DK_TRY(
            object_nesting_find_below(staging->storage, staging->folder.text, &steps, &below, err));
        if (!*below.text)
            return DK_OK;
        DK_TRY(objects_recover(staging->storage, below.text, err));
    }
}

static dk_status publish(struct publishing *publishing, const struct commit *commit, dk_error *err)
{
    const struct staging *staging = publishing->staging;
    DK_TRY(plan_steps(publishing, commit, err));
    if (commit->clears)
        DK_TRY(plan_emptied(publishing, err));
    DK_TRY(transfers_for_each(staging->storage, publishing->steps.count, look_at_target, publishing,
                              err));
    DK_TRY(check_removal(publishing, err));
    const struct journal journal = {.steps = {.id = staging->id,
                                              .all = publishing->steps.data,
                                              .count = publishing->steps.count,
                                              .clears = commit->clears},
                                    .receipt = commit->receipt};
    const struct copy_store store = store_of(staging);
    DK_TRY(copies_commit(&store, journal, err));
    remove_emptied(publishing);
    return DK_OK;
}

dk_status objects_commit(const struct staging *staging, const struct commit *commit, dk_error *err)
{
    struct publishing publishing;
    init_publishing(&publishing, staging);
    dk_status status = publish(&publishing, commit, err);
    deinit_publishing(&publishing);
    return status;
}
