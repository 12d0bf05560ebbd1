#include "io/last_line.h"

#include <string.h>

#include "io/commit/view.h"
#include "io/fs/fs.h"
#include "io/remote/listing.h"
#include "io/remote/storage.h"

#define BYTE_ORDER_MARK "\xef\xbb\xbf"
#define TAIL_NBYTES     4 /* more than the mark */

static size_t tail_nbytes(int64_t nbytes)
{
    return nbytes < TAIL_NBYTES ? (size_t)nbytes : TAIL_NBYTES;
}

static bool is_open(const char *tail, size_t nbytes)
{
    bool is_mark = nbytes == strlen(BYTE_ORDER_MARK) && memcmp(tail, BYTE_ORDER_MARK, nbytes) == 0;
    return !is_mark && tail[nbytes - 1] != '\n' && tail[nbytes - 1] != '\r';
}

static dk_status check_remote(struct arena *arena, const char *url, bool *out, dk_error *err)
{
    struct data_file file;
    char tail[TAIL_NBYTES] = "";
    DK_TRY(remote_stat(arena, url, &file, err));
    if (file.nbytes <= 0)
        return DK_OK;
    size_t nbytes = tail_nbytes(file.nbytes);
    const dk_storage_request request = {.operation = DK_STORAGE_READ,
                                        .url = url,
                                        .argument = file.remote->version,
                                        .offset = file.nbytes - (int64_t)nbytes,
                                        .nbytes = nbytes,
                                        .bytes = tail};
    DK_TRY(storage_call(file.remote->storage, &request, err));
    *out = is_open(tail, nbytes);
    return DK_OK;
}

/* A commit that extends the file in place, or was interrupted in that, leaves half a line only
 * until the next one has the lock. */
static dk_status check_local(struct memory *memory, const char *path, bool *out, dk_error *err)
{
    struct fs_path file, folder;
    struct commit_view view;
    enum fs_kind kind = FS_NONE;
    const char *stored = NULL;
    char tail[TAIL_NBYTES];
    if (fs_resolve(path, &file, &kind) != 0 || kind != FS_FILE)
        return DK_OK;
    int64_t end = fs_stat(file.text).nbytes;
    size_t nbytes = tail_nbytes(end);
    if (!nbytes || fs_read(file.text, end - (int64_t)nbytes, tail, nbytes) != 0 ||
        !is_open(tail, nbytes))
        return DK_OK;
    commit_view_init(&view, memory);
    dk_status status = commit_view_enter(&view, fs_parent(&folder, file.text), NULL);
    if (status == DK_OK)
        status = commit_view_find(&view, file.text, &stored, NULL);
    commit_view_deinit(&view);
    *out = status == DK_OK && fs_stat(file.text).nbytes == end;
    return status == DK_ENOMEM ? error_nomem(err) : DK_OK;
}

dk_status last_line_is_open(struct memory *memory, const char *path, bool *out, dk_error *err)
{
    struct arena arena;
    dk_error own = {0};
    *out = false;
    if (!fs_is_url(path))
        return check_local(memory, path, out, err);
    arena_init(&arena, memory);
    dk_status status = check_remote(&arena, path, out, &own);
    arena_deinit(&arena);
    if (status == DK_OK || status == DK_ENOFILE || storage_is_conflict(&own))
        return DK_OK;
    if (err)
        *err = own;
    return status;
}
