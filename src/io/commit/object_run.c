#include "io/commit/object_run.h"

#include <stdlib.h>

#include "io/commit/object_lock.h"
#include "io/commit/objects.h"
#include "io/commit/receipt.h"
#include "io/remote/listing.h"
#include "io/remote/transfers.h"
#include "io/remote/upload.h"

#define PINNED_SUFFIX ".pinned"

struct run_listing {
    const struct staging *staging;
    struct arena arena;
    struct vector files; /* of struct data_file */
};

static void init_listing(struct run_listing *listing, const struct staging *staging)
{
    listing->staging = staging;
    arena_init(&listing->arena, staging->storage->arena.memory);
    vector_init(&listing->files, listing->arena.memory, sizeof(struct data_file));
}

static void deinit_listing(struct run_listing *listing)
{
    vector_deinit(&listing->files);
    arena_deinit(&listing->arena);
}

static dk_status list_files(struct run_listing *listing, const char *run, dk_error *err)
{
    listing->files.count = 0;
    return remote_list_all(&listing->arena, run, &listing->files, err);
}

static const struct data_file *file_at(const struct run_listing *listing, size_t i)
{
    return &((const struct data_file *)listing->files.data)[i];
}

dk_status object_remove(const char *url, dk_error *err)
{
    const dk_storage_request request = {.operation = DK_STORAGE_REMOVE, .url = url};
    return storage_call(scope_current()->storage, &request, err);
}

static dk_status remove_staged(void *self, size_t i, dk_error *err)
{
    const struct run_listing *listing = self;
    const char *url = file_at(listing, i)->path;
    if (receipt_is_name(fs_name(url)))
        return DK_OK;
    if (listing->staging->object_lock) /* whose next holder may commit this run again */
        DK_TRY(object_lock_check(listing->staging->object_lock, err));
    return object_remove(url, err);
}

/* Removes the listed files of a run. The receipt goes last, as it keeps the rest from being
 * committed again. */
static dk_status remove_listed(struct run_listing *listing, const char *run, bool keeps_receipt,
                               dk_error *err)
{
    struct fs_path folder;
    DK_TRY(transfers_for_each(listing->staging->storage, listing->files.count, remove_staged,
                              listing, err));
    for (size_t i = 0; i < listing->files.count; i++) {
        const char *url = file_at(listing, i)->path;
        if (receipt_is_name(fs_name(url)) && keeps_receipt)
            return DK_OK;
        if (receipt_is_name(fs_name(url)))
            DK_TRY(object_remove(url, err));
    }
    dk_status ignored = object_remove(fs_format(&folder, "%s/", run), NULL);
    (void)ignored; /* an empty folder does no harm */
    return DK_OK;
}

static bool has_staged(const struct run_listing *listing)
{
    for (size_t i = 0; i < listing->files.count; i++) {
        if (staging_is_id(fs_name(file_at(listing, i)->path)))
            return true;
    }
    return false;
}

dk_status object_run_pin(struct memory *memory, const char *staged, dk_error *err)
{
    struct fs_path mark;
    return upload_bytes(memory, fs_format(&mark, "%s" PINNED_SUFFIX, staged), "", 0, err);
}

/* By the journal, as the user may lack the right to list, too. */
static dk_status pin_step(void *self, size_t i, dk_error *err)
{
    const struct run_listing *listing = self;
    const char *staged = object_lock_journal(listing->staging->object_lock).steps.all[i].staged;
    struct fs_path url;
    return staged ? object_run_pin(listing->arena.memory,
                                   fs_join(&url, listing->staging->folder.text, staged), err)
                  : DK_OK;
}

/* A commit that takes the journal after the check finds the mark, and publishes nothing. One that
 * has had it before has left its pins. */
static dk_status empty_staged(void *self, size_t i, dk_error *err)
{
    const struct run_listing *listing = self;
    const struct data_file *file = file_at(listing, i);
    struct fs_path mark;
    bool is_pinned = false;
    if (file->nbytes <= 0 || !staging_is_id(fs_name(file->path)))
        return DK_OK;
    DK_TRY(remote_exists(listing->arena.memory, fs_format(&mark, "%s" PINNED_SUFFIX, file->path),
                         &is_pinned, err));
    if (is_pinned)
        return DK_OK;
    fs_format(&mark, "%s" EMPTIED_SUFFIX, file->path);
    DK_TRY(upload_bytes(listing->arena.memory, mark.text, "", 0, err));
    DK_TRY(object_lock_check(listing->staging->object_lock, err));
    return upload_bytes(listing->arena.memory, file->path, "", 0, err);
}

/* A user who may not delete objects empties them, or else the rows would be stored twice. */
static dk_status discard_listed(struct staging *staging, struct run_listing *listing)
{
    dk_error own = {0};
    dk_status status = remove_listed(listing, staging->run.text, staging->keeps_receipt, &own);
    if (status == DK_OK || !storage_is_denied(&own) || staging->storage->file_system ||
        !has_staged(listing))
        return status;
    if (!staging->object_lock)
        DK_TRY(objects_lock(staging, NULL));
    return transfers_for_each(staging->storage, listing->files.count, empty_staged, listing, NULL);
}

/* A worker may still be committing, or have died at it. Without its staged files that commit could
 * neither be finished nor undone. */
static bool may_remove(struct staging *staging, const struct run_listing *listing)
{
    bool has_journal = true;
    if (!has_staged(listing) || staging->has_committed || objects_lock(staging, NULL) == DK_OK)
        return true;
    return object_lock_exists(listing->arena.memory, staging->folder.text, &has_journal, NULL) ==
               DK_OK &&
           !has_journal;
}

void object_run_remove(struct staging *staging)
{
    struct storage_scope scope = {.storage = staging->storage, .is_cleanup = true};
    struct run_listing listing;
    const char *run = staging->run.text;
    init_listing(&listing, staging);
    scope_enter(&scope);
    /* A driver may have renamed all files, and left the folder. */
    if (list_files(&listing, run, NULL) == DK_OK &&
        (listing.files.count || staging->storage->file_system) && may_remove(staging, &listing) &&
        (!staging->object_lock || list_files(&listing, run, NULL) == DK_OK))
        (void)discard_listed(staging, &listing);
    objects_unlock(staging);
    scope_leave(&scope);
    deinit_listing(&listing);
}

dk_status object_run_find_receipt(const struct staging *staging, int64_t *out, dk_error *err)
{
    struct run_listing listing;
    init_listing(&listing, staging);
    dk_status status = list_files(&listing, staging->run.text, err);
    *out = 0;
    for (size_t i = 0; i < listing.files.count && status == DK_OK; i++) {
        const char *name = fs_name(file_at(&listing, i)->path);
        if (receipt_is_name(name) && strchr(name, '-'))
            *out = strtoll(strchr(name, '-') + 1, NULL, 10);
    }
    deinit_listing(&listing);
    return status;
}

/* Its writer may be alive, and a copy that arrives late would replace a later write's file. The
 * receipt stays, as its cluster may run the commit again. */
dk_status object_run_fence(const struct staging *staging, const char *run, dk_error *err)
{
    struct run_listing listing;
    dk_error own = {0};
    init_listing(&listing, staging);
    bool is_own = strcmp(run, staging->run.text) == 0;
    size_t nsteps = object_lock_journal(staging->object_lock).steps.count;
    dk_status status = is_own ? DK_OK : list_files(&listing, run, &own);
    if (status == DK_OK && !is_own)
        status = remove_listed(&listing, run, true, &own);
    bool have_stayed = status == DK_OK ? is_own : storage_is_denied(&own);
    if (have_stayed)
        status = staging->storage->file_system
                     ? DK_OK /* where nothing is emptied */
                     : transfers_for_each(staging->storage, nsteps, pin_step, &listing, &own);
    deinit_listing(&listing);
    return status == DK_OK ? DK_OK : error_set(err, status, "%s", own.message);
}
