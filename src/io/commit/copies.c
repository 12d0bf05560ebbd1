#include "io/commit/copies.h"

#include <zlib.h>

#include "io/commit/object_run.h"
#include "io/commit/receipt.h"
#include "io/remote/scope.h"
#include "io/remote/upload.h"

#define FINGERPRINT_NBYTES ((int64_t)256 << 10) /* at either end of a file */
#define TAIL_NBYTES        ((int64_t)16 << 10)  /* of a file that is removed */

enum outcome { NOT_APPLIED, APPLIED, MAY_BE_APPLIED };

/* What this process knows of a step. */
struct step_progress {
    enum outcome outcome;
    bool may_arrive_late; /* its copy */
};

/* In the order in which they run. The commit point follows the first. */
enum stage {
    STAGE_CREATE,
    STAGE_VACATE, /* on a mount */
    STAGE_FILL,   /* on a mount */
    STAGE_REPLACE,
    STAGE_SUMMARIZE,
    STAGE_REMOVE
};

struct change;
typedef dk_status (*change_function)(struct change *change, dk_error *err);

struct applying {
    const struct copy_store *store;
    struct journal journal;
    struct step_progress *progress; /* of each step */
    enum stage stage;
    change_function visit; /* of for_each_undoable() */
    bool keeps_staged;
};

/* One step, with its absolute paths. */
struct change {
    const struct commit_step *step;
    const struct commit_steps *steps; /* all of the journal */
    const struct copy_store *store;
    enum outcome outcome;
    bool *may_arrive_late;
    bool is_append;
    uint32_t *checksum; /* of the step, in a journal that was taken over */
    struct arena arena;
    struct fs_path path;
    struct fs_path staged;
};

bool copies_is_summary(const struct commit_step *step)
{
    return step->kind == STEP_ADD && *fs_name(step->path) == '_';
}

static enum stage stage_of(const struct applying *applying, size_t i)
{
    const struct commit_step *step = &applying->journal.steps.all[i];
    if (!applying->store->storage)
        return step->kind == STEP_HIDE ? STAGE_VACATE : STAGE_FILL;
    return step->kind == STEP_HIDE   ? STAGE_REMOVE
           : step->kind != STEP_ADD  ? STAGE_CREATE
           : copies_is_summary(step) ? STAGE_SUMMARIZE
                                     : STAGE_REPLACE;
}

static bool can_undo(const struct applying *applying, size_t i)
{
    return stage_of(applying, i) == STAGE_CREATE || stage_of(applying, i) == STAGE_FILL;
}

/* ---- recognizing files ---- */

static dk_status find_file(struct change *change, const char *path, struct data_file *out,
                           dk_error *err)
{
    return copy_store_find(change->store, &change->arena, path, out, err);
}

/* Of its ETag. 0: not known; each driver spells versions in its own way. */
static uint32_t tag_of(const struct data_file *file)
{
    if (!file->remote || !file->remote->version || file->remote->storage->file_system)
        return 0;
    const char *quote = strchr(file->remote->version, '"');
    const char *tag = quote ? quote + 1 : file->remote->version;
    return *tag ? (uint32_t)crc32_z(0, (const unsigned char *)tag, strcspn(tag, "\"")) : 0;
}

/* 0: it cannot be read, as in an archive. */
static uint32_t checksum_tail(const struct data_file *file)
{
    unsigned char tail[TAIL_NBYTES];
    int64_t nbytes = file->nbytes < TAIL_NBYTES ? file->nbytes : TAIL_NBYTES;
    return copy_store_read(file, file->nbytes - nbytes, tail, nbytes, NULL) == DK_OK
               ? (uint32_t)crc32_z(0, tail, (size_t)nbytes) | 1
               : 0;
}

void copies_note_removed(struct commit_step *step, const struct data_file *file)
{
    step->nbytes = file->nbytes;
    step->checksum = tag_of(file);
    step->tail_checksum = step->checksum ? checksum_tail(file) : 0;
}

/* Nothing else changes the time of a staged file. `*out` stays if there is none. */
static dk_status is_bucket_copied(struct change *change, bool *out, dk_error *err)
{
    for (size_t i = 0; i < change->steps->count; i++) {
        const struct commit_step *step = &change->steps->all[i];
        struct fs_path path;
        struct data_file file;
        if (!step->staged || !step->mtime_ns)
            continue;
        DK_TRY(find_file(change, fs_join(&path, change->store->folder, step->staged), &file, err));
        *out = file.mtime_ns > 0 && file.mtime_ns / 1000000000 != step->mtime_ns / 1000000000;
        break;
    }
    return DK_OK;
}

/* Before a recovery, the same bytes may have got another ETag in a copy of the bucket. But a file
 * in which another program has corrected a value may have the old size and last bytes, too. */
static dk_status is_old_file(struct change *change, const struct data_file *file, bool *out,
                             dk_error *err)
{
    const struct commit_step *step = change->step;
    uint32_t tag = tag_of(file);
    *out = tag && step->checksum ? tag == step->checksum
                                 : !step->nbytes || step->nbytes == file->nbytes;
    if (*out || step->nbytes != file->nbytes || change->outcome == NOT_APPLIED)
        return DK_OK;
    uint32_t tail = step->tail_checksum ? checksum_tail(file) : 0;
    bool is_known = tail && (tail != step->tail_checksum || file->nbytes <= TAIL_NBYTES);
    if (tail && !is_known)
        DK_TRY(is_bucket_copied(change, &is_known, err));
    if (!is_known)
        return error_set(
            err, DK_EIO,
            "%s: the write removes a file of this name and size, but with another ETag, and their "
            "bytes cannot be compared. If the bucket was copied, remove this file; if another "
            "program has written it, move it away. Then recover the folder again",
            file->path);
    *out = tail == step->tail_checksum;
    return DK_OK;
}

/* Of a range of the file. It is never 0. */
static dk_status fingerprint(struct change *change, const struct data_file *file, int64_t offset,
                             int64_t nbytes, uint32_t *out, dk_error *err)
{
    int64_t nhead = nbytes < FINGERPRINT_NBYTES ? nbytes : FINGERPRINT_NBYTES;
    int64_t ntail = nbytes - nhead < nhead ? nbytes - nhead : nhead;
    unsigned char *ends = arena_alloc(&change->arena, (size_t)(nhead + ntail) + 1);
    if (!ends)
        return error_nomem(err);
    DK_TRY(copy_store_read(file, offset, ends, nhead, err));
    DK_TRY(copy_store_read(file, offset + nbytes - ntail, ends + nhead, ntail, err));
    *out = (uint32_t)crc32_z(0, ends, (size_t)(nhead + ntail)) | 1;
    return DK_OK;
}

/* Of its first `nbytes`. `*out` stays if the file is gone. */
static dk_status fingerprint_staged(struct change *change, int64_t nbytes, uint32_t *out,
                                    dk_error *err)
{
    struct data_file staged;
    DK_TRY(find_file(change, change->staged.text, &staged, err));
    return staged.nbytes < nbytes ? DK_OK : fingerprint(change, &staged, 0, nbytes, out, err);
}

/* HDFS, FTP and SFTP rename a staged file in place of copying it, which keeps its time. */
static bool is_renamed_file(const struct commit_step *step, const struct data_file *file)
{
    return file->remote && file->remote->storage->file_system && step->kind == STEP_CREATE &&
           (!step->mtime_ns || !file->mtime_ns ||
            step->mtime_ns / 1000000000 == file->mtime_ns / 1000000000);
}

/* Whether `file` has the staged bytes in their place. Only a mount shows a part of a copy. */
static dk_status has_staged_bytes(struct change *change, const struct data_file *file, bool *out,
                                  dk_error *err)
{
    const struct commit_step *step = change->step;
    uint32_t found = 0, wanted = file->remote ? step->checksum : 0;
    int64_t nbytes = (file->nbytes < step->nbytes ? file->nbytes : step->nbytes) - step->old_nbytes;
    *out = false;
    if (nbytes < 0 || (file->remote && file->nbytes < step->nbytes))
        return DK_OK;
    if (!wanted)
        DK_TRY(fingerprint_staged(change, nbytes, &wanted, err));
    if (!wanted && !is_renamed_file(step, file))
        return error_set(err, DK_EIO,
                         "%s: the staged file is gone, so this one may be another program's: "
                         "remove the rows of the interrupted write by hand, and " JOURNAL_NAME,
                         file->path);
    if (wanted)
        DK_TRY(fingerprint(change, file, step->old_nbytes, nbytes, &found, err));
    *out = found == wanted;
    return DK_OK;
}

/* ---- single steps ---- */

static dk_status report_missing_staged(const struct change *change, dk_error *err)
{
    return error_set(err, DK_EIO,
                     "%s: the staged file is gone: remove " JOURNAL_NAME
                     ", and write the folder again",
                     change->path.text);
}

/* Such a file is no copy of the staged one. A driver may report the two times in different ways. */
static bool is_older_than_staged(const struct commit_step *step, const struct data_file *file)
{
    return file->remote && !file->remote->storage->file_system && file->mtime_ns > 0 &&
           file->mtime_ns / 1000000000 < step->mtime_ns / 1000000000;
}

/* A staged file goes when it is renamed, or when all steps have been applied. */
static dk_status is_moved(struct change *change, bool *out, dk_error *err)
{
    struct data_file file;
    DK_TRY(find_file(change, change->staged.text, &file, err));
    if (file.nbytes >= 0)
        return DK_OK;
    DK_TRY(find_file(change, change->path.text, &file, err));
    *out = file.nbytes == change->step->nbytes && !is_older_than_staged(change->step, &file);
    return *out ? DK_OK : report_missing_staged(change, err);
}

static dk_status remove_old(struct change *change, dk_error *err)
{
    struct data_file old;
    DK_TRY(find_file(change, change->path.text, &old, err));
    bool is_old = false;
    DK_TRY(is_old_file(change, &old, &is_old, err));
    return is_old ? copy_store_remove(change->store, &change->arena, &old, err) : DK_OK;
}

/* What another program has written stays. */
static dk_status undo_change(struct change *change, dk_error *err)
{
    const struct commit_step *step = change->step;
    struct data_file file;
    bool is_ours = false;
    DK_TRY(find_file(change, change->path.text, &file, err));
    DK_TRY(has_staged_bytes(change, &file, &is_ours, err));
    if (!is_ours || (step->kind == STEP_EXTEND && step->nbytes == step->old_nbytes))
        return DK_OK;
    if (file.nbytes > step->nbytes)
        return error_set(err, DK_EIO,
                         "%s: another program has appended to it since: remove the rows of the "
                         "interrupted write by hand, and " JOURNAL_NAME,
                         change->path.text);
    return step->kind != STEP_EXTEND ? copy_store_remove(change->store, &change->arena, &file, err)
                                     : copy_store_rewrite(change->store, &change->arena, &file,
                                                          step->old_nbytes, NULL, err);
}

static dk_status apply_change(struct change *change, dk_error *err)
{
    const struct commit_step *step = change->step;
    struct data_file old;
    bool is_there = false;
    if (step->kind == STEP_HIDE)
        return remove_old(change, err);
    if (step->kind == STEP_EXTEND) {
        DK_TRY(find_file(change, change->path.text, &old, err));
        return old.nbytes == step->old_nbytes
                   ? copy_store_rewrite(change->store, &change->arena, &old, old.nbytes,
                                        change->staged.text, err)
                   : storage_changed(change->path.text, err);
    }
    if (change->outcome == MAY_BE_APPLIED)
        DK_TRY(is_moved(change, &is_there, err));
    if (is_there)
        return DK_OK;
    if (change->outcome == MAY_BE_APPLIED && !change->store->storage)
        DK_TRY(undo_change(change, err));
    return copy_store_copy(change->store, change->staged.text, change->path.text, step->nbytes,
                           change->is_append && step->kind == STEP_CREATE, change->may_arrive_late,
                           err);
}

static dk_status require_staged(struct change *change, dk_error *err)
{
    struct data_file staged;
    DK_TRY(find_file(change, change->staged.text, &staged, err));
    return staged.nbytes < 0 ? report_missing_staged(change, err) : DK_OK;
}

static dk_status note_fingerprint(struct change *change, dk_error *err)
{
    return fingerprint_staged(change, change->step->nbytes - change->step->old_nbytes,
                              change->checksum, err);
}

static dk_status remove_staged(struct change *change, dk_error *err)
{
    struct data_file staged;
    dk_error own = {0};
    DK_TRY(find_file(change, change->staged.text, &staged, err));
    dk_status status = copy_store_remove(change->store, &change->arena, &staged, &own);
    return status == DK_OK || storage_is_denied(&own) ? DK_OK
                                                      : error_set(err, status, "%s", own.message);
}

/* ---- stages ---- */

static dk_status run_change(const struct applying *applying, size_t i, change_function run,
                            dk_error *err)
{
    const struct copy_store *store = applying->store;
    struct change change = {.step = &applying->journal.steps.all[i],
                            .steps = &applying->journal.steps,
                            .store = store,
                            .outcome = applying->progress[i].outcome,
                            .may_arrive_late = &applying->progress[i].may_arrive_late,
                            .checksum =
                                applying->journal.all ? &applying->journal.all[i].checksum : NULL,
                            .is_append = applying->journal.receipt > 0};
    fs_join(&change.path, store->folder, change.step->path);
    if (change.step->staged)
        fs_join(&change.staged, store->folder, change.step->staged);
    arena_init(&change.arena, applying->store->memory);
    dk_status status = run(&change, err);
    arena_deinit(&change.arena);
    return status;
}

static dk_status apply_step(void *self, size_t i, dk_error *err)
{
    const struct applying *applying = self;
    dk_error own = {0};
    if (stage_of(applying, i) != applying->stage)
        return DK_OK;
    dk_status status = run_change(applying, i, apply_change, &own);
    if (!storage_is_conflict(&own) && !storage_is_denied(&own))
        applying->progress[i].outcome = MAY_BE_APPLIED;
    if (status != DK_OK)
        return error_set(err, status, "%s", own.message);
    applying->progress[i].outcome = APPLIED;
    return DK_OK;
}

static dk_status visit_undoable(void *self, size_t i, dk_error *err)
{
    const struct applying *applying = self;
    bool may_be_there = can_undo(applying, i) && applying->progress[i].outcome != NOT_APPLIED;
    return may_be_there ? run_change(applying, i, applying->visit, err) : DK_OK;
}

static bool has_stage(const struct applying *applying, enum stage stage)
{
    for (size_t i = 0; i < applying->journal.steps.count; i++) {
        if (stage_of(applying, i) == stage)
            return true;
    }
    return false;
}

static dk_status apply_stage(struct applying *applying, enum stage stage, dk_error *err)
{
    applying->stage = stage;
    return has_stage(applying, stage)
               ? copy_store_for_each(applying->store, applying->journal.steps.count, apply_step,
                                     applying, err)
               : DK_OK;
}

static dk_status for_each_undoable(struct applying *applying, change_function visit, dk_error *err)
{
    applying->visit = visit;
    return copy_store_for_each(applying->store, applying->journal.steps.count, visit_undoable,
                               applying, err);
}

static dk_status finish(struct applying *applying, dk_error *err)
{
    const struct journal *journal = &applying->journal;
    struct fs_path receipt;
    fs_format(&receipt, "%s/" STAGING_PREFIX "%s/" RECEIPT_NAME "-%lld", applying->store->folder,
              journal->steps.id, (long long)journal->receipt);
    if (journal->receipt > 0)
        DK_TRY(upload_bytes(applying->store->memory, receipt.text, "", 0, err));
    for (enum stage stage = STAGE_VACATE; stage <= STAGE_REMOVE; stage++)
        DK_TRY(apply_stage(applying, stage, err));
    return DK_OK;
}

/* ---- commits ---- */

static dk_status pin_staged(struct change *change, dk_error *err)
{
    return object_run_pin(change->store->memory, change->staged.text, err);
}

static dk_status end_journal(const struct applying *applying, dk_error *err)
{
    for (size_t i = 0; i < applying->journal.steps.count; i++) {
        if (applying->progress[i].may_arrive_late)
            DK_TRY(run_change(applying, i, pin_staged, err));
    }
    return copy_store_end(applying->store, err);
}

/* Takes back a commit that has replaced nothing. `status` is its error. */
static dk_status withdraw(struct applying *applying, dk_status status, dk_error *err)
{
    const struct copy_store *store = applying->store;
    bool may_be_committed = store->storage && applying->journal.is_committed;
    applying->journal.is_committed = false;
    scope_current()->is_cleanup = true;
    if (may_be_committed && object_lock_record(store->lock, &applying->journal, NULL) != DK_OK)
        return journal_uncertain_error(store->folder, status, err);
    bool has_ended = for_each_undoable(applying, undo_change, NULL) == DK_OK &&
                     end_journal(applying, NULL) == DK_OK;
    /* The next writer follows a journal that stays, and that of a mount is still committed. */
    return has_ended || store->storage ? status
                                       : journal_unfinished_error(store->folder, status, err);
}

/* A receipt would keep an append that is withdrawn from being repeated. */
static bool can_withdraw(const struct applying *applying)
{
    for (size_t i = 0; i < applying->journal.steps.count; i++) {
        if (applying->progress[i].outcome != NOT_APPLIED && !can_undo(applying, i))
            return false;
    }
    return applying->journal.receipt <= 0;
}

static dk_status commit(struct applying *applying, dk_error *err)
{
    const struct copy_store *store = applying->store;
    dk_status status = DK_OK;
    if (has_stage(applying, STAGE_CREATE) &&
        (status = object_lock_record(store->lock, &applying->journal, err)) == DK_OK)
        status = apply_stage(applying, STAGE_CREATE, err);
    if (status == DK_OK && !applying->journal.is_committed) {
        applying->journal.is_committed = true;
        status = object_lock_record(store->lock, &applying->journal, err);
    }
    if (status != DK_OK)
        return withdraw(applying, status, err);
    if ((status = finish(applying, err)) != DK_OK && can_withdraw(applying))
        return withdraw(applying, status, err);
    if (status == DK_OK)
        status = end_journal(applying, err);
    return status == DK_OK ? DK_OK : journal_unfinished_error(applying->store->folder, status, err);
}

/* The writer may only be slow, with copies on their way. Without their sources these fail, so no
 * file appears after its step has been undone. The journal then recognizes the files by itself. */
static dk_status undo_interrupted(struct applying *applying, dk_error *err)
{
    if (!applying->keeps_staged) {
        DK_TRY(for_each_undoable(applying, note_fingerprint, err));
        DK_TRY(object_lock_record(applying->store->lock, &applying->journal, err));
        DK_TRY(for_each_undoable(applying, remove_staged, err));
    }
    return for_each_undoable(applying, undo_change, err);
}

/* A mount loses its old files first, so all new ones have to be at hand. */
static dk_status finish_interrupted(struct applying *applying, dk_error *err)
{
    if (!applying->store->storage)
        DK_TRY(for_each_undoable(applying, require_staged, err));
    return finish(applying, err);
}

static dk_status recover(struct applying *applying, dk_error *err)
{
    const char *folder = applying->store->folder;
    for (size_t i = 0; i < applying->journal.steps.count; i++)
        applying->progress[i].outcome = MAY_BE_APPLIED;
    dk_status status =
        (applying->journal.is_committed ? finish_interrupted : undo_interrupted)(applying, err);
    if (status != DK_OK)
        error_prefix(err, "%s: an interrupted write cannot be recovered", folder);
    return status;
}

/* Ctrl-C stops neither: half a commit is worse than a wait. */
static dk_status run_to_the_end(const struct copy_store *store, struct journal journal,
                                bool keeps_staged, dk_status (*run)(struct applying *, dk_error *),
                                dk_error *err)
{
    struct storage_scope scope = {.storage = store->storage,
                                  .is_cleanup = scope_current() && scope_current()->is_cleanup};
    struct applying applying = {.store = store, .journal = journal, .keeps_staged = keeps_staged};
    size_t nbytes = (journal.steps.count + 1) * sizeof(*applying.progress);
    if (!(applying.progress = memory_calloc(store->memory, nbytes)))
        return run == commit && journal.is_committed
                   ? journal_unfinished_error(store->folder, error_nomem(err), err)
                   : error_nomem(err);
    scope_enter(&scope);
    dk_status status = run(&applying, err);
    scope_leave(&scope);
    memory_free(store->memory, applying.progress, nbytes);
    return status;
}

dk_status copies_commit(const struct copy_store *store, struct journal journal, dk_error *err)
{
    return run_to_the_end(store, journal, true, commit, err);
}

dk_status copies_recover(const struct copy_store *store, struct journal journal, bool keeps_staged,
                         dk_error *err)
{
    return run_to_the_end(store, journal, keeps_staged, recover, err);
}
