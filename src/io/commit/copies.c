#include "io/commit/copies.h"

#include "io/commit/receipt.h"
#include "io/remote/scope.h"
#include "io/remote/upload.h"

#define COMPARED_NBYTES 4096

/* What this process knows of a step. */
enum outcome { NOT_APPLIED, APPLIED, MAY_BE_APPLIED };

/* In the order in which they run. The commit point follows the first. */
enum stage {
    STAGE_CREATE,
    STAGE_VACATE, /* on a mount */
    STAGE_FILL,   /* on a mount */
    STAGE_REPLACE,
    STAGE_SUMMARIZE,
    STAGE_REMOVE
};

struct applying {
    const struct copy_store *store;
    struct journal journal;
    uint8_t *outcomes; /* an enum outcome for each step */
    enum stage stage;
};

/* One step, with its absolute paths. */
struct change {
    const struct commit_step *step;
    const struct copy_store *store;
    bool is_append;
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

/* ---- single files ---- */

static dk_status find_file(struct change *change, const char *path, struct data_file *out,
                           dk_error *err)
{
    return copy_store_find(change->store, &change->arena, path, out, err);
}

/* HDFS, FTP and SFTP rename a staged file in place of copying it. */
static dk_status is_moved(struct change *change, bool *out, dk_error *err)
{
    struct data_file file;
    DK_TRY(find_file(change, change->staged.text, &file, err));
    if (file.nbytes >= 0)
        return DK_OK;
    DK_TRY(find_file(change, change->path.text, &file, err));
    *out = file.nbytes == change->step->nbytes;
    return *out ? DK_OK
                : error_set(err, DK_EIO,
                            "%s: the staged file is gone: remove " JOURNAL_NAME
                            ", and write the folder again",
                            change->path.text);
}

static dk_status remove_old(struct change *change, dk_error *err)
{
    struct data_file old;
    DK_TRY(find_file(change, change->path.text, &old, err));
    return copy_store_remove(change->store, &change->arena, &old, err);
}

static dk_status apply_change(struct change *change, enum outcome outcome, dk_error *err)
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
    if (outcome == MAY_BE_APPLIED)
        DK_TRY(is_moved(change, &is_there, err));
    if (is_there)
        return DK_OK;
    if (outcome == MAY_BE_APPLIED && !change->store->storage)
        DK_TRY(remove_old(change, err));
    return copy_store_copy(change->store, change->staged.text, change->path.text, step->nbytes,
                           change->is_append && step->kind == STEP_CREATE, err);
}

/* Whether `file`, which is large enough, has the end of the staged bytes in their place. */
static dk_status has_staged_bytes(struct change *change, const struct data_file *file, bool *out,
                                  dk_error *err)
{
    char found[COMPARED_NBYTES], wanted[COMPARED_NBYTES];
    struct data_file staged;
    DK_TRY(find_file(change, change->staged.text, &staged, err));
    int64_t nadded = change->step->nbytes - change->step->old_nbytes;
    int64_t nbytes = nadded < COMPARED_NBYTES ? nadded : COMPARED_NBYTES;
    *out = true;
    if (staged.nbytes < 0 || staged.nbytes != nadded) /* it has been renamed */
        return DK_OK;
    DK_TRY(copy_store_read(file, change->step->nbytes - nbytes, found, nbytes, err));
    DK_TRY(copy_store_read(&staged, nadded - nbytes, wanted, nbytes, err));
    *out = memcmp(found, wanted, (size_t)nbytes) == 0;
    return DK_OK;
}

/* What another program has written stays. */
static dk_status undo_change(struct change *change, enum outcome outcome, dk_error *err)
{
    const struct commit_step *step = change->step;
    struct data_file file;
    bool is_ours = false;
    if (outcome == APPLIED && step->kind != STEP_EXTEND)
        return remove_old(change, err);
    DK_TRY(find_file(change, change->path.text, &file, err));
    if (file.nbytes >= 0 && file.nbytes >= step->nbytes)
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

/* ---- stages ---- */

static dk_status run_change(const struct applying *applying, size_t i,
                            dk_status (*run)(struct change *, enum outcome, dk_error *),
                            dk_error *err)
{
    const struct copy_store *store = applying->store;
    struct change change = {.step = &applying->journal.steps.all[i],
                            .store = store,
                            .is_append = applying->journal.receipt > 0};
    fs_join(&change.path, store->folder, change.step->path);
    if (change.step->staged)
        fs_join(&change.staged, store->folder, change.step->staged);
    arena_init(&change.arena, applying->store->memory);
    dk_status status = run(&change, applying->outcomes[i], err);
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
        applying->outcomes[i] = MAY_BE_APPLIED;
    if (status != DK_OK)
        return error_set(err, status, "%s", own.message);
    applying->outcomes[i] = APPLIED;
    return DK_OK;
}

static dk_status undo_step(void *self, size_t i, dk_error *err)
{
    const struct applying *applying = self;
    bool may_be_there = can_undo(applying, i) && applying->outcomes[i] != NOT_APPLIED;
    return may_be_there ? run_change(applying, i, undo_change, err) : DK_OK;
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

static dk_status undo(struct applying *applying, dk_error *err)
{
    return copy_store_for_each(applying->store, applying->journal.steps.count, undo_step, applying,
                               err);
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

/* Takes back a commit that has replaced nothing. `status` is its error. */
static dk_status withdraw(struct applying *applying, dk_status status, dk_error *err)
{
    const struct copy_store *store = applying->store;
    bool may_be_committed = store->storage && applying->journal.is_committed;
    applying->journal.is_committed = false;
    scope_current()->is_cleanup = true;
    if (may_be_committed && object_lock_record(store->lock, &applying->journal, NULL) != DK_OK) {
        error_prefix(err,
                     "%s: the write may be committed: call cdask.dataframe.recover() or "
                     "dk_recover(), and look for its rows before you repeat it. The cause",
                     applying->store->folder);
        return status;
    }
    bool has_ended = undo(applying, NULL) == DK_OK && copy_store_end(store, NULL) == DK_OK;
    /* The next writer follows a journal that stays, and that of a mount is still committed. */
    return has_ended || store->storage ? status
                                       : journal_unfinished_error(store->folder, status, err);
}

/* A receipt would keep an append that is withdrawn from being repeated. */
static bool can_withdraw(const struct applying *applying)
{
    for (size_t i = 0; i < applying->journal.steps.count; i++) {
        if (applying->outcomes[i] != NOT_APPLIED && !can_undo(applying, i))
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
        status = copy_store_end(store, err);
    return status == DK_OK ? DK_OK : journal_unfinished_error(applying->store->folder, status, err);
}

static dk_status recover(struct applying *applying, dk_error *err)
{
    const char *folder = applying->store->folder;
    memset(applying->outcomes, MAY_BE_APPLIED, applying->journal.steps.count);
    dk_status status = (applying->journal.is_committed ? finish : undo)(applying, err);
    if (status != DK_OK)
        error_prefix(err, "%s: an interrupted write cannot be recovered", folder);
    return status;
}

/* Ctrl-C stops neither: half a commit is worse than a wait. */
static dk_status run_to_the_end(const struct copy_store *store, struct journal journal,
                                dk_status (*run)(struct applying *, dk_error *), dk_error *err)
{
    struct storage_scope scope = {.storage = store->storage,
                                  .is_cleanup = scope_current() && scope_current()->is_cleanup};
    struct applying applying = {.store = store, .journal = journal};
    if (!(applying.outcomes = memory_calloc(store->memory, journal.steps.count + 1)))
        return run == commit && journal.is_committed
                   ? journal_unfinished_error(store->folder, error_nomem(err), err)
                   : error_nomem(err);
    scope_enter(&scope);
    dk_status status = run(&applying, err);
    scope_leave(&scope);
    memory_free(store->memory, applying.outcomes, journal.steps.count + 1);
    return status;
}

dk_status copies_commit(const struct copy_store *store, struct journal journal, dk_error *err)
{
    return run_to_the_end(store, journal, commit, err);
}

dk_status copies_recover(const struct copy_store *store, struct journal journal, dk_error *err)
{
    return run_to_the_end(store, journal, recover, err);
}
