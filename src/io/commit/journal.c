#include "io/commit/journal.h"

#include <errno.h>

#include "base/plain.h"
#include "io/commit/copies.h"
#include "io/commit/gate.h"

/* ---- messages ---- */

dk_status journal_pending_error(const char *folder, dk_error *err)
{
    return error_set(err, DK_EIO,
                     "%s: a write into this folder is running or was interrupted, so its files "
                     "may be part old and part new. If none is running, call "
                     "cdask.dataframe.recover() or dk_recover() on the folder, or write it again",
                     folder);
}

dk_status journal_refusal(const char *folder, const char *path, const char *why, dk_error *err)
{
    return error_set(
        err, DK_EIO,
        "%s: a write into this folder was interrupted, and cannot be undone or "
        "finished (%s: %s). Put the files right by hand, from the old ones called " STAGING_PREFIX
        "*.old or the new ones in " STAGING_PREFIX "*/, and remove " JOURNAL_NAME,
        folder, path, why);
}

dk_status journal_unfinished_error(const char *folder, dk_status status, dk_error *err)
{
    error_prefix(err,
                 "%s: the write is committed, but not finished. Do not append its rows again: the "
                 "next write, cdask.dataframe.recover() or dk_recover() finishes it. The cause",
                 folder);
    return status;
}

dk_status journal_uncertain_error(const char *folder, dk_status status, dk_error *err)
{
    error_prefix(err,
                 "%s: the write may be committed: call cdask.dataframe.recover() or "
                 "dk_recover(), and look for its rows before you repeat it. The cause",
                 folder);
    return status;
}

/* ---- the file ---- */

/* Another user's file in a folder like /tmp cannot be about ours. */
static bool is_ours_to_mind(const char *folder, const char *name)
{
    struct fs_path path;
    const struct fs_info info = fs_stat(fs_join(&path, folder, name));
    return info.kind != FS_NONE && (info.is_ours || !fs_stat(folder).is_sticky);
}

static int journal_write(const struct journal *journal, struct memory *memory, const char *path)
{
    struct writer bytes;
    writer_init(&bytes, memory);
    journal_encode(journal, &bytes);
    int error = bytes.failed ? ENOMEM : fs_put(path, bytes.bytes.data, bytes.bytes.count);
    writer_deinit(&bytes);
    return error ? error : fs_sync(path);
}

/* A journal may have come with a download. Only the folder's own is followed out of the folder. */
static bool stays_inside(const struct commit_steps *steps, const char *folder)
{
    struct fs_path path, resolved;
    enum fs_kind kind = FS_NONE;
    for (size_t i = 0; i < steps->count; i++) {
        fs_join(&path, folder, steps->all[i].path);
        if (steps->all[i].kind != STEP_EXTEND) /* which follows a link at the end, too */
            fs_parent(&path, path.text);
        if (fs_resolve(path.text, &resolved, &kind) != 0 ||
            (strcmp(resolved.text, folder) != 0 && !fs_below(folder, resolved.text)))
            return false;
    }
    return true;
}

dk_status journal_read(struct arena *arena, const char *folder, struct journal *out, dk_error *err)
{
    struct fs_path path;
    const struct fs_info info = fs_stat(fs_join(&path, folder, JOURNAL_NAME));
    *out = (struct journal){0};
    if (!info.nbytes || !is_ours_to_mind(folder, JOURNAL_NAME)) /* empty: nothing has begun */
        return DK_OK;
    char *bytes = arena_alloc(arena, (size_t)info.nbytes);
    int error = bytes ? fs_read(path.text, 0, bytes, (size_t)info.nbytes) : ENOMEM;
    if (error) /* a reader notices that the journal has gone, and looks again */
        return error == ENOENT ? DK_OK : error_errno(err, error, path.text);
    dk_status status = journal_decode(arena, bytes, (size_t)info.nbytes, out);
    if (status != DK_OK)
        return status == DK_ENOMEM ? error_nomem(err)
                                   : journal_refusal(folder, path.text, "it is damaged", err);
    if (out->attempt && out->steps.count)
        return journal_refusal(folder, path.text, "recover it by the URL that it was written to",
                               err);
    bool is_copy = out->inode != fs_stat(folder).inode;
    if ((is_copy || !info.is_ours) && !stays_inside(&out->steps, folder))
        return journal_refusal(folder, path.text, "it names files outside of the folder", err);
    for (size_t i = 0; is_copy && i < out->steps.count; i++)
        out->all[i].mtime_ns = 0; /* which a copy need not keep */
    return DK_OK;
}

/* ---- mounts without renames ---- */

/* In the run; it has the path of the journal, relative to the run. */
#define NEEDED_NAME "needed"

/* Machines may mount the folder at different places. */
static const char *relative_to(const char *folder, const char *path, struct fs_path *out)
{
    struct fs_path above, ups = {""};
    fs_format(&above, "%s", folder);
    while (!fs_below(above.text, path) && above.text[1]) {
        fs_parent(&above, above.text);
        fs_format(out, "../%s", ups.text);
        ups = *out;
    }
    return fs_format(out, "%s%s", ups.text, fs_below(above.text, path));
}

bool journal_needs_run(const char *run)
{
    struct fs_path path, journal;
    if (fs_read(fs_join(&path, run, NEEDED_NAME), 0, &journal, sizeof(journal)) != 0)
        return false;
    journal.text[PATH_MAX] = 0;
    return fs_stat(fs_join(&path, run, journal.text)).error != ENOENT;
}

static int write_journal_of_copies(const struct staging *staging, const struct commit_steps *steps,
                                   struct arena *arena, const char *path)
{
    struct fs_path needed, relative = {""};
    struct commit_step *all = arena_calloc(arena, steps->count * sizeof(*all));
    for (size_t i = 0; all && i < steps->count; i++) {
        all[i] = steps->all[i];
        bool is_replaced = i + 1 < steps->count && strcmp(all[i].path, steps->all[i + 1].path) == 0;
        if (all[i].kind == STEP_HIDE && !is_replaced)
            all[i].nbytes = fs_stat(fs_join(&needed, staging->folder.text, all[i].path)).nbytes;
        if (all[i].kind == STEP_ADD &&
            !(all[i].staged =
                  arena_strdup(arena, relative_to(staging->folder.text, all[i].staged, &needed))))
            all = NULL;
    }
    if (!all)
        return ENOMEM;
    struct journal journal = {.steps = *steps,
                              .inode = fs_stat(staging->folder.text).inode,
                              .has_copies = true,
                              .is_committed = true};
    journal.steps.all = all;
    relative_to(staging->run.text, path, &relative);
    (void)fs_remove(fs_join(&needed, staging->run.text, NEEDED_NAME));
    int error = fs_put(needed.text, &relative, sizeof(relative));
    return error ? error : journal_write(&journal, arena->memory, path);
}

/* A writer that has stalled may store its journal after a rival has taken its staged files away.
 * Nobody can finish or end that journal, so it stays the writer's own to remove. */
static void remove_late_journal(const char *folder, const struct commit_steps *steps,
                                struct arena *arena)
{
    struct journal found;
    struct fs_path path;
    bool is_fenced = false;
    for (size_t i = 0; i < steps->count; i++)
        is_fenced |= steps->all[i].staged && fs_stat(steps->all[i].staged).error == ENOENT;
    if (is_fenced && journal_read(arena, folder, &found, NULL) == DK_OK && found.steps.id &&
        strcmp(found.steps.id, steps->id) == 0)
        (void)fs_remove(fs_join(&path, folder, JOURNAL_NAME));
}

static dk_status commit_by_copies(const struct staging *staging, const struct commit_steps *steps,
                                  struct memory *memory, dk_error *err)
{
    const char *folder = staging->folder.text;
    struct fs_path path, gate;
    struct arena arena;
    /* A journal that cannot be removed would keep readers out for ever. */
    if (fs_put(fs_join(&path, staging->run.text, "trial"), "", 1) == 0 &&
        fs_remove(path.text) == EPERM)
        return error_set(err, DK_EIO,
                         "%s: files can be neither renamed nor removed on this mount, and a safe "
                         "write needs one of the two: allow removing (Mountpoint has "
                         "--allow-delete), or write to the bucket's URL",
                         staging->target.text);
    int error = gate_open(folder, &gate);
    if (error)
        return lease_is_lost(steps->lease) ? lease_lost_error(folder, err)
                                           : error_errno(err, error, folder);
    arena_init(&arena, memory);
    error = write_journal_of_copies(staging, steps, &arena, fs_join(&path, folder, JOURNAL_NAME));
    bool is_lost = lease_is_lost(steps->lease);
    if (is_lost)
        remove_late_journal(folder, steps, &arena);
    arena_deinit(&arena);
    if (is_lost)
        return journal_uncertain_error(folder, lease_lost_error(folder, err), err);
    if (error) {
        if (error != EEXIST)
            (void)fs_remove(path.text);
        return error_errno(err, error, folder);
    }
    const struct copy_store store = {
        .folder = folder, .memory = memory, .lease = steps->lease, .gate = gate.text};
    DK_TRY(copies_commit(&store, (struct journal){.steps = *steps, .is_committed = true}, err));
    steps_finish(steps, folder);
    return DK_OK;
}

/* ---- recovering ---- */

static dk_status replay_copies(struct journal journal, const char *folder, struct memory *memory,
                               dk_error *err)
{
    struct fs_path gate;
    int error = gate_open(folder, &gate);
    if (error)
        return error_errno(err, error, folder);
    const struct copy_store store = {
        .folder = folder, .memory = memory, .lease = journal.steps.lease, .gate = gate.text};
    DK_TRY(copies_recover(&store, journal, true, err));
    steps_finish(&journal.steps, folder);
    return copy_store_end(&store, err);
}

static dk_status replay(struct arena *arena, const char *folder, const struct lease *lease,
                        dk_error *err)
{
    struct journal journal;
    struct fs_path failed;
    int error = 0;
    DK_TRY(journal_read(arena, folder, &journal, err));
    journal.steps.lease = lease;
    if (journal.has_copies)
        return replay_copies(journal, folder, arena->memory, err);
    if (journal.is_committed)
        steps_finish(&journal.steps, folder);
    else
        error = steps_undo(&journal.steps, folder, &failed);
    if (lease_is_lost(lease))
        return lease_lost_error(folder, err);
    if (!error)
        error = fs_remove(fs_join(&failed, folder, JOURNAL_NAME));
    const char *why =
        error == EEXIST ? "another program has written to it since" : plain_strerror(error);
    return error ? journal_refusal(folder, failed.text, why, err) : DK_OK;
}

/* With a ledger of its own: cleaning up must work when the context's memory has run out. Earlier
 * releases take no lease, and only keep the journal locked. */
static dk_status recover_leased(const char *folder, const struct lease *lease, dk_error *err)
{
    struct fs_path path;
    struct arena arena;
    int lock = -1;
    int error = is_ours_to_mind(folder, JOURNAL_NAME)
                    ? fs_lock(fs_join(&path, folder, JOURNAL_NAME), FS_LOCK_WAIT, &lock)
                    : ENOENT;
    if (error == ENOENT || error == ECANCELED)
        return error == ENOENT ? DK_OK : error_errno(err, error, folder);
    fs_unlock(&lock);
    struct memory *memory = memory_new(NULL, 0);
    if (!memory)
        return error_nomem(err);
    arena_init(&arena, memory);
    dk_status status = replay(&arena, folder, lease, err);
    arena_deinit(&arena);
    memory_close(memory);
    return status;
}

/* ---- the lease ---- */

/* Also closes the gates. */
static int remove_draft(void *self, const struct fs_entry *entry)
{
    (void)self;
    if (entry->info.kind == FS_FOLDER) {
        int error = staging_is_id(entry->relative) ? gate_close(entry->path) : 0;
        return error || !*entry->relative ? error : FS_SKIP;
    }
    int error = strchr(entry->relative, '.') ? 0 : fs_remove(entry->path); /* a lease has a dot */
    return error == ENOENT ? 0 : error;
}

static void unlock_folder(const char *folder, struct lease *lease)
{
    struct fs_path lock;
    fs_join(&lock, folder, JOURNAL_LOCK_NAME);
    if (lease->is_held && !lease_is_lost(lease))
        (void)fs_walk(lock.text, remove_draft, NULL);
    lease_release(lease);
    (void)fs_remove(lock.text);
}

/* Commits to other files of the folder, and those of other users, have the same journal, and take
 * turns. unlock_folder() follows, also on failure. */
static dk_status lock_folder(const char *folder, const char *id, struct lease *lease, dk_error *err)
{
    struct fs_path lock;
    int error = ENOENT;
    fs_join(&lock, folder, JOURNAL_LOCK_NAME);
    /* EACCES: another user has made the folder, and is about to give it its mode. */
    for (int i = 0; (error == ENOENT || error == EACCES) && heartbeat_may_retry(i); i++) {
        if (error == EACCES && fs_stat(lock.text).kind != FS_FOLDER)
            break;
        if (!(error = fs_make_folder(lock.text, false)))
            fs_copy_access(folder, lock.text);
        enum fs_kind kind = fs_stat(lock.text).kind;
        if (error == EEXIST && kind != FS_NONE)
            error = kind == FS_FOLDER && is_ours_to_mind(folder, JOURNAL_LOCK_NAME) ? 0 : EPERM;
        if (!error || error == EEXIST)
            error = lease_take(lease, lock.text, id, NULL);
    }
    if (!error)
        error = fs_walk(lock.text, remove_draft, NULL);
    return error ? error_errno(err, error, folder) : recover_leased(folder, lease, err);
}

dk_status journal_recover(const char *folder, dk_error *err)
{
    struct fs_path resolved;
    enum fs_kind kind = FS_NONE;
    if ((!is_ours_to_mind(folder, JOURNAL_NAME) && !is_ours_to_mind(folder, JOURNAL_LOCK_NAME)) ||
        fs_resolve(folder, &resolved, &kind) != 0)
        return DK_OK;
    struct lease lease = {0};
    dk_status status = lock_folder(resolved.text, "recovery", &lease, err);
    unlock_folder(resolved.text, &lease);
    return status;
}

/* ---- committing ---- */

struct committing_in_place {
    const char *folder;
    struct journal journal;
    struct fs_path path;      /* of the journal */
    struct fs_path committed; /* the draft that replaces it at the commit point */
    int lock;                 /* of the journal, which readers wait for */
};

/* The journal is complete and locked before it has its name. */
static int begin(struct committing_in_place *commit, struct memory *memory)
{
    struct fs_path draft;
    const char *id = commit->journal.steps.id;
    fs_format(&draft, "%s/" JOURNAL_LOCK_NAME "/%s", commit->folder, id);
    fs_format(&commit->committed, "%s-committed", draft.text);
    int error = journal_write(&commit->journal, memory, draft.text);
    commit->journal.is_committed = true;
    if (!error)
        error = journal_write(&commit->journal, memory, commit->committed.text);
    if (!error && (error = fs_lock(draft.text, FS_LOCK_WAIT, &commit->lock)) == ENOLCK)
        error = 0;
    return error ? error : fs_rename(draft.text, commit->path.text, false);
}

static dk_status apply(const struct committing_in_place *commit, dk_error *err)
{
    const struct commit_steps *steps = &commit->journal.steps;
    struct fs_path failed, ignored;
    int64_t nbytes = fs_stat(commit->path.text).nbytes;
    int error = fs_sync(fs_format(&failed, "%s", commit->folder));
    if (!error)
        error = steps_apply(steps, commit->folder, &failed);
    if (!error)
        error = fs_rename(commit->committed.text, commit->path.text, true);
    if (error && lease_is_lost(steps->lease))
        return lease_lost_error(commit->folder, err);
    /* NFS may report an error for a rename that it has made. */
    bool is_committed = !error || fs_stat(commit->path.text).nbytes > nbytes;
    if (is_committed) {
        error = fs_sync(commit->folder);
        steps_finish(steps, commit->folder);
    }
    if ((is_committed || steps_undo(steps, commit->folder, &ignored) == 0) &&
        !lease_is_lost(steps->lease))
        (void)fs_remove(commit->path.text);
    return error ? error_errno(err, error, failed.text) : DK_OK;
}

static dk_status commit_leased(const struct staging *staging, const struct commit_steps *steps,
                               struct memory *memory, dk_error *err)
{
    const char *folder = staging->folder.text;
    struct committing_in_place commit = {
        .folder = folder, .journal = {.steps = *steps, .inode = fs_stat(folder).inode}, .lock = -1};
    if (lease_is_lost(&staging->lease))
        return lease_lost_error(folder, err);
    fs_join(&commit.path, folder, JOURNAL_NAME);
    int error = begin(&commit, memory);
    dk_status status = !error                     ? apply(&commit, err)
                       : fs_is_unsupported(error) ? commit_by_copies(staging, steps, memory, err)
                                                  : error_errno(err, error, folder);
    fs_unlock(&commit.lock);
    return status;
}

dk_status journal_commit(const struct staging *staging, const struct commit_steps *steps,
                         struct memory *memory, dk_error *err)
{
    struct lease lease = {0};
    struct commit_steps own = *steps;
    char id[STAGING_ID_SIZE];
    staging_new_id(id); /* an earlier attempt of this run may still be at work */
    own.id = id;
    own.lease = &lease;
    dk_status status = lock_folder(staging->folder.text, id, &lease, err);
    if (status == DK_OK)
        status = commit_leased(staging, &own, memory, err);
    unlock_folder(staging->folder.text, &lease);
    return status;
}
