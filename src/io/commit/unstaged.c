#include "io/commit/unstaged.h"

#include "io/remote/transfers.h"
#include "io/remote/upload.h"

static bool is_denied(dk_storage *storage, dk_storage_request request)
{
    dk_error own = {0};
    return storage_call(storage, &request, &own) != DK_OK && storage_is_denied(&own);
}

static bool cannot_list(const struct staging *staging)
{
    struct fs_path run;
    return is_denied(staging->storage,
                     (dk_storage_request){.operation = DK_STORAGE_LIST_ALL,
                                          .url = fs_format(&run, "%s/", staging->run.text)});
}

/* No request changes anything, as the file is missing. */
static dk_status try_right(void *self, size_t i, dk_error *err)
{
    const struct staging *const *staging = self;
    struct fs_path missing, copy;
    if (i == 2)
        return cannot_list(*staging) ? error_set(err, DK_EIO, "denied") : DK_OK;
    const dk_storage_request request = {
        .operation = i ? DK_STORAGE_COPY : DK_STORAGE_REMOVE,
        .url = fs_join(&copy, (*staging)->run.text, "copy"),
        .argument = i ? fs_join(&missing, (*staging)->run.text, "missing") : NULL};
    return is_denied((*staging)->storage, request) ? error_set(err, DK_EIO, "denied") : DK_OK;
}

/* A server need not refuse to get an object that is missing. So a user who lacks any of the rights
 * puts an empty one, and asks for that. */
bool unstaged_is_needed(const struct staging *staging)
{
    dk_storage *storage = staging->storage;
    struct fs_path mark;
    if (transfers_for_each(storage, storage->file_system ? 1 : 3, try_right, &staging, NULL) !=
        DK_EIO)
        return false;
    if (!storage->file_system && cannot_list(staging))
        return true;
    fs_join(&mark, staging->run.text, "trial");
    if (upload_bytes(storage->arena.memory, mark.text, "", 0, NULL) != DK_OK)
        return false;
    bool cannot_get =
        is_denied(storage, (dk_storage_request){.operation = DK_STORAGE_STAT, .url = mark.text});
    (void)is_denied(storage,
                    (dk_storage_request){.operation = DK_STORAGE_REMOVE, .url = mark.text});
    return cannot_get;
}

struct targets {
    dk_storage *storage;
    const char *folder;
    dk_names names;
};

/* Without the right to list, a missing object is denied, too. */
static dk_status refuse_if_readable(void *self, size_t i, dk_error *err)
{
    const struct targets *targets = self;
    struct fs_path url;
    dk_error own = {0};
    const dk_storage_request stat = {.operation = DK_STORAGE_STAT,
                                     .url =
                                         fs_join(&url, targets->folder, targets->names.names[i])};
    dk_status status = storage_call(targets->storage, &stat, &own);
    if (status != DK_OK)
        return status == DK_ENOFILE || storage_is_denied(&own)
                   ? DK_OK
                   : error_set(err, status, "%s", own.message);
    return error_set(
        err, DK_EIO,
        "%s: Permission denied: without the right to list objects, files are replaced one by one. "
        "After persist(), from_map() or from_delayed() this one may be an input of the write, so a "
        "failure could lose its rows. No file was replaced: ask for that right, or write to a new "
        "folder",
        url.text);
}

dk_status unstaged_refuse_readable(dk_storage *storage, const char *folder, dk_names names,
                                   dk_error *err)
{
    struct targets targets = {storage, folder, names};
    return names.count ? transfers_for_each(storage, names.count, refuse_if_readable, &targets, err)
                       : DK_OK;
}

dk_status unstaged_begin(const struct staging *staging, dk_error *err)
{
    struct fs_path mark;
    return upload_bytes(staging->storage->arena.memory,
                        fs_join(&mark, staging->folder.text, UNSTAGED_NAME), staging->id,
                        strlen(staging->id), err);
}

dk_status unstaged_end(const struct staging *staging, dk_error *err)
{
    struct fs_path mark;
    const dk_storage_request remove = {.operation = DK_STORAGE_REMOVE,
                                       .url = fs_join(&mark, staging->folder.text, UNSTAGED_NAME)};
    return storage_call(staging->storage, &remove, NULL) == DK_OK
               ? DK_OK
               : upload_bytes(staging->storage->arena.memory, mark.text, "", 0, err);
}

dk_status unstaged_error(const char *folder, dk_error *err)
{
    return error_set(err, DK_EIO,
                     "%s: a write into this folder is running or was interrupted, so some of its "
                     "files may be missing or old. If none is running, write the folder again; or "
                     "remove " UNSTAGED_NAME " to read it as it is",
                     folder);
}
