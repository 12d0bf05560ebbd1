#include "io/commit/journal.h"

#include <errno.h>

#include "base/cursor.h"
#include "base/plain.h"
#include "base/writer.h"

#define MAGIC           "cdask journal 2\n"
#define MAGIC_1         "cdask journal 1\n" /* its steps have no fingerprints */
#define COMMITTED       'C'
#define STEP_NBYTES_MIN 22

/* ---- the format ---- */

static void encode(const struct commit_steps *steps, uint64_t inode, struct writer *out)
{
    writer_put(out, MAGIC, strlen(MAGIC));
    writer_text(out, steps->id);
    writer_u64(out, inode);
    writer_u8(out, steps->clears);
    writer_u64(out, steps->count);
    for (size_t i = 0; i < steps->count; i++) {
        writer_u8(out, (uint8_t)steps->all[i].kind);
        writer_text(out, steps->all[i].path);
        writer_i64(out, steps->all[i].nbytes);
        writer_i64(out, steps->all[i].old_nbytes);
        writer_i64(out, steps->all[i].mtime_ns);
        writer_u32(out, steps->all[i].checksum);
    }
}

static void decode_step(struct cursor *in, bool has_sizes_only, struct commit_step *out)
{
    uint8_t kind = cursor_u8(in);
    out->kind = kind <= STEP_EXTEND ? (enum step_kind)kind : STEP_HIDE;
    out->path = cursor_text(in);
    out->nbytes = cursor_i64(in);
    out->old_nbytes = cursor_i64(in);
    if (!has_sizes_only) {
        out->mtime_ns = cursor_i64(in);
        out->checksum = cursor_u32(in);
    }
    in->overrun |= kind > STEP_EXTEND || !out->path || !*out->path || out->old_nbytes < 0 ||
                   out->nbytes < out->old_nbytes;
}

dk_status journal_decode(struct arena *arena, const char *bytes, size_t nbytes, struct journal *out)
{
    struct cursor in = {bytes, bytes + nbytes, false};
    const char *magic = cursor_skip(&in, strlen(MAGIC));
    *out = (struct journal){.steps.id = cursor_text(&in)};
    out->inode = cursor_u64(&in);
    out->steps.clears = cursor_u8(&in);
    uint64_t count = cursor_u64(&in);
    out->steps.has_sizes_only = magic && memcmp(magic, MAGIC_1, strlen(MAGIC)) == 0;
    bool is_known =
        out->steps.has_sizes_only || (magic && memcmp(magic, MAGIC, strlen(MAGIC)) == 0);
    if (!is_known || !staging_is_id(out->steps.id) || count > cursor_left(&in) / STEP_NBYTES_MIN)
        return DK_EPARSE;
    struct commit_step *all = arena_calloc(arena, count * sizeof(*all));
    if (!all)
        return DK_ENOMEM;
    for (size_t i = 0; i < count; i++)
        decode_step(&in, out->steps.has_sizes_only, &all[i]);
    out->steps.all = out->all = all;
    out->steps.count = count;
    out->is_committed = cursor_left(&in) > 0 && *in.at == COMMITTED;
    return in.overrun ? DK_EPARSE : DK_OK;
}

/* Another user's journal in a folder like /tmp cannot be about our files. */
static bool is_strangers(const char *folder, const char *path)
{
    struct fs_info info = fs_stat(path);
    return info.kind != FS_NONE && !info.is_ours && fs_stat(folder).is_sticky;
}

/* ---- committing ---- */

static int write_file(const char *path, const struct writer *bytes)
{
    struct fs_file file;
    int error = bytes->failed ? ENOMEM : fs_create(&file, path);
    if (!error)
        error = fs_close(&file, path, fs_write(&file, bytes->bytes.data, bytes->bytes.count));
    return error ? error : fs_sync(path);
}

/* The journal is complete and locked before it has its name. */
static int begin(const struct staging *staging, const struct commit_steps *steps,
                 struct memory *memory, const char *path, int *lock)
{
    struct fs_path staged;
    struct writer bytes;
    writer_init(&bytes, memory);
    encode(steps, fs_stat(staging->folder.text).inode, &bytes);
    (void)fs_remove(fs_join(&staged, staging->run.text, "journal"));
    int error = write_file(staged.text, &bytes);
    writer_deinit(&bytes);
    if (!error && (error = fs_lock(staged.text, FS_LOCK_WAIT, lock)) == ENOLCK)
        error = 0;
    if (!error)
        error = fs_rename(staged.text, path, false);
    return error;
}

static int mark_committed(const char *path)
{
    struct fs_file file;
    int error = fs_open_end(&file, path);
    if (!error)
        error = fs_close(&file, path, fs_write(&file, &(char){COMMITTED}, 1));
    return error ? error : fs_sync(path);
}

static int apply(const struct commit_steps *steps, const char *folder, const char *path,
                 struct fs_path *failed)
{
    struct fs_path ignored;
    int64_t nbytes = fs_stat(path).nbytes;
    int error = fs_sync(folder);
    if (!error)
        error = steps_apply(steps, folder, failed);
    if (!error && (error = mark_committed(path)) && fs_truncate(path, nbytes) != 0)
        return error; /* nobody knows whether the mark is there: recovery goes by what it finds */
    if (!error)
        steps_finish(steps, folder);
    if (!error || steps_undo(steps, folder, &ignored) == 0)
        (void)fs_remove(path);
    return error;
}

dk_status journal_commit(const struct staging *staging, const struct commit_steps *steps,
                         struct memory *memory, dk_error *err)
{
    struct fs_path path, failed = staging->folder;
    int lock = -1, error = 0;
    fs_join(&path, staging->folder.text, JOURNAL_NAME);
    /* Commits to other files of the folder have the same journal, and take turns. */
    while ((error = begin(staging, steps, memory, path.text, &lock)) == EEXIST &&
           !is_strangers(staging->folder.text, path.text)) {
        fs_unlock(&lock);
        DK_TRY(journal_recover(staging->folder.text, true, err));
    }
    if (!error)
        error = apply(steps, staging->folder.text, path.text, &failed);
    fs_unlock(&lock);
    return error ? error_errno(err, error, failed.text) : DK_OK;
}

/* ---- recovering ---- */

static dk_status refuse(const char *folder, const char *path, const char *why, dk_error *err)
{
    return error_set(err, DK_EIO,
                     "%s: a write into this folder was interrupted, and cannot be undone (%s: %s). "
                     "Open it with cdask where it can be written to; or restore the old files, "
                     "which are called " STAGING_PREFIX "*.old, and remove " JOURNAL_NAME,
                     folder, path, why);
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

static dk_status replay(struct arena *arena, const char *folder, const char *path, dk_error *err)
{
    struct journal journal;
    struct fs_path failed;
    struct fs_info info = fs_stat(path);
    char *bytes = arena_alloc(arena, (size_t)info.nbytes);
    int error = bytes ? fs_read(path, 0, bytes, (size_t)info.nbytes) : ENOMEM;
    if (error)
        return error_errno(err, error, path);
    dk_status status = journal_decode(arena, bytes, (size_t)info.nbytes, &journal);
    if (status != DK_OK)
        return status == DK_ENOMEM ? error_nomem(err) : refuse(folder, path, "it is damaged", err);
    bool is_copy = journal.inode != fs_stat(folder).inode;
    if ((is_copy || !info.is_ours) && !stays_inside(&journal.steps, folder))
        return refuse(folder, path, "it names files outside of the folder", err);
    for (size_t i = 0; is_copy && i < journal.steps.count; i++)
        journal.all[i].mtime_ns = 0; /* which a copy need not keep */
    if (journal.is_committed)
        steps_finish(&journal.steps, folder);
    else if ((error = steps_undo(&journal.steps, folder, &failed)))
        return refuse(folder, failed.text,
                      error == EEXIST ? "another program has written to it since"
                                      : plain_strerror(error),
                      err);
    error = fs_remove(path);
    return error ? refuse(folder, path, plain_strerror(error), err) : DK_OK;
}

/* With a ledger of its own: cleaning up must work when the context's memory has run out. */
static dk_status replay_locked(const char *folder, const char *path, dk_error *err)
{
    struct arena arena;
    struct memory *memory = memory_new(NULL, 0);
    if (!memory)
        return error_nomem(err);
    arena_init(&arena, memory);
    dk_status status = replay(&arena, folder, path, err);
    arena_deinit(&arena);
    memory_close(memory);
    return status;
}

dk_status journal_recover(const char *folder, bool is_writer, dk_error *err)
{
    struct fs_path path, resolved;
    enum fs_kind kind = FS_NONE;
    int lock = -1;
    if (fs_stat(fs_join(&path, folder, JOURNAL_NAME)).kind == FS_NONE ||
        fs_resolve(folder, &resolved, &kind) != 0 ||
        is_strangers(resolved.text, fs_join(&path, resolved.text, JOURNAL_NAME)))
        return DK_OK;
    int error = fs_lock(path.text, FS_LOCK_WAIT, &lock);
    if (error == ENOENT)
        return DK_OK;
    if (error && (error != ENOLCK || !is_writer))
        return refuse(folder, path.text, plain_strerror(error), err);
    dk_status status = replay_locked(resolved.text, path.text, err);
    fs_unlock(&lock);
    return status;
}
