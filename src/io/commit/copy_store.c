#include "io/commit/copy_store.h"

#include <errno.h>

#include "io/commit/gate.h"
#include "io/remote/answer.h"
#include "io/remote/listing.h"
#include "io/remote/transfers.h"
#include "io/remote/upload.h"

#define COPIED_NBYTES ((int64_t)8 << 20) /* at a time */

static dk_status status_of(int error, const char *path, dk_error *err)
{
    return error ? error_errno(err, error, path) : DK_OK;
}

dk_status copy_store_check(const struct copy_store *store, dk_error *err)
{
    if (store->storage)
        return object_lock_check(store->lock, err);
    return lease_is_lost(store->lease) ? lease_lost_error(store->folder, err) : DK_OK;
}

/* Whether that is the cause of an operation's `error`. */
static bool is_gate_closed(const struct copy_store *store, int error)
{
    return error && fs_stat(store->gate).kind != FS_FOLDER;
}

static dk_status remove_on_mount(const struct copy_store *store, const char *path, dk_error *err)
{
    struct fs_path gated;
    int error = fs_remove(gate_path(store->gate, path, &gated));
    return is_gate_closed(store, error) ? lease_lost_error(store->folder, err)
                                        : status_of(error == ENOENT ? 0 : error, path, err);
}

static dk_status copy_on_mount(const struct copy_store *store, const char *from, const char *to,
                               dk_error *err)
{
    struct fs_path gated;
    int error = fs_make_parents(to);
    if (!error)
        error = fs_copy(from, gate_path(store->gate, to, &gated));
    return is_gate_closed(store, error) ? lease_lost_error(store->folder, err)
                                        : status_of(error, to, err);
}

dk_status copy_store_end(const struct copy_store *store, dk_error *err)
{
    struct fs_path path;
    if (store->storage)
        return object_lock_end(store->lock, err);
    DK_TRY(copy_store_check(store, err));
    return remove_on_mount(store, fs_join(&path, store->folder, JOURNAL_NAME), err);
}

dk_status copy_store_for_each(const struct copy_store *store, size_t count,
                              dk_status (*run)(void *self, size_t i, dk_error *err), void *self,
                              dk_error *err)
{
    if (store->storage)
        return transfers_for_each(store->storage, count, run, self, err);
    for (size_t i = 0; i < count; i++)
        DK_TRY(run(self, i, err));
    return DK_OK;
}

dk_status copy_store_find(const struct copy_store *store, struct arena *arena, const char *path,
                          struct data_file *out, dk_error *err)
{
    if (!store->storage) {
        const struct fs_info info = fs_stat(path);
        bool is_file = info.kind != FS_NONE && info.kind != FS_FOLDER;
        *out = (struct data_file){.path = path, .nbytes = is_file ? info.nbytes : -1};
        return status_of(info.error == ENOENT ? 0 : info.error, path, err);
    }
    dk_status status = remote_stat(arena, path, out, err);
    if (status == DK_ENOFILE)
        *out = (struct data_file){.path = path, .nbytes = -1};
    return status == DK_ENOFILE ? DK_OK : status;
}

dk_status copy_store_read(const struct data_file *file, int64_t offset, void *to, int64_t nbytes,
                          dk_error *err)
{
    if (!file->remote)
        return status_of(fs_read(file->path, offset, to, (size_t)nbytes), file->path, err);
    const dk_storage_request read = {.operation = DK_STORAGE_READ,
                                     .url = file->path,
                                     .argument = file->remote->version,
                                     .offset = offset,
                                     .nbytes = nbytes,
                                     .bytes = to};
    return storage_call(file->remote->storage, &read, err);
}

dk_status copy_store_copy(const struct copy_store *store, const char *from, const char *to,
                          int64_t nbytes, bool is_exclusive, bool *may_arrive_late, dk_error *err)
{
    DK_TRY(copy_store_check(store, err));
    if (!store->storage)
        return copy_on_mount(store, from, to, err);
    const dk_storage_request copy = {.operation = DK_STORAGE_COPY,
                                     .url = to,
                                     .argument = from,
                                     .nbytes = nbytes,
                                     .is_exclusive = is_exclusive};
    struct storage_answer answer;
    dk_status status = storage_ask(store->storage, &copy, &answer, err);
    *may_arrive_late = answer.may_arrive_late;
    return status;
}

/* A request that stalls must not remove a file that the next writer has put there since. */
static dk_status remove_version(const struct copy_store *store, struct arena *arena,
                                const struct data_file *file, dk_error *err)
{
    struct data_file now;
    dk_error own = {0};
    dk_storage_request remove = {
        .operation = DK_STORAGE_REMOVE, .url = file->path, .if_version = file->remote->version};
    dk_status status = storage_call(store->storage, &remove, &own);
    if (status == DK_OK || !remove.if_version || !storage_is_conflict(&own))
        return status == DK_OK ? DK_OK : error_set(err, status, "%s", own.message);
    DK_TRY(copy_store_find(store, arena, file->path, &now, err));
    if (!now.remote || !now.remote->version || strcmp(now.remote->version, remove.if_version) != 0)
        return DK_OK;
    remove.if_version = NULL; /* this server compares versions in its own way */
    DK_TRY(copy_store_check(store, err));
    return storage_call(store->storage, &remove, err);
}

dk_status copy_store_remove(const struct copy_store *store, struct arena *arena,
                            const struct data_file *file, dk_error *err)
{
    if (file->nbytes < 0)
        return DK_OK;
    DK_TRY(copy_store_check(store, err));
    if (store->storage)
        return remove_version(store, arena, file, err);
    return remove_on_mount(store, file->path, err);
}

dk_status copy_store_rewrite(const struct copy_store *store, struct arena *arena,
                             const struct data_file *old, int64_t nkept, const char *added,
                             dk_error *err)
{
    struct upload *upload = NULL;
    int64_t room = nkept < COPIED_NBYTES ? nkept : COPIED_NBYTES;
    if (!store->storage)
        return error_errno(err, ENOTSUP, old->path);
    char *bytes = arena_alloc(arena, (size_t)room + 1);
    if (!bytes)
        return error_nomem(err);
    DK_TRY(upload_open_over(store->memory, old, &upload, err));
    dk_status status = DK_OK;
    for (int64_t at = 0; at < nkept && status == DK_OK; at += room) {
        int64_t nbytes = nkept - at < room ? nkept - at : room;
        if ((status = copy_store_read(old, at, bytes, nbytes, err)) == DK_OK)
            status = upload_write(upload, bytes, (size_t)nbytes, err);
    }
    if (status == DK_OK && added)
        status = upload_write_file(upload, added, err);
    if (status == DK_OK)
        status = copy_store_check(store, err);
    return upload_close(upload, status, err);
}
