#include "io/commit/object_clock.h"

#include <time.h>

#include "io/commit/staging.h"
#include "io/remote/answer.h"

static dk_status keep_mtime(void *self, const dk_storage_entry *entry)
{
    *(int64_t *)self = entry->mtime_ns;
    return DK_OK;
}

/* These return 0 if the time is not known. */

static int64_t time_of_new_file(dk_storage *storage, const char *beside)
{
    struct fs_path folder, url;
    char id[STAGING_ID_SIZE];
    int64_t now_ns = 0;
    staging_new_id(id);
    fs_format(&url, "%s/" STAGING_PREFIX "%s.time", fs_parent(&folder, beside), id);
    const dk_storage_request write = {.operation = DK_STORAGE_WRITE, .url = url.text, .bytes = id};
    const dk_storage_request stat = {
        .operation = DK_STORAGE_STAT, .url = url.text, .found = keep_mtime, .self = &now_ns};
    const dk_storage_request remove = {.operation = DK_STORAGE_REMOVE, .url = url.text};
    bool is_known =
        storage_call(storage, &write, NULL) == DK_OK && storage_call(storage, &stat, NULL) == DK_OK;
    dk_status ignored = storage_call(storage, &remove, NULL);
    (void)ignored; /* it is hidden and empty */
    return is_known ? now_ns : 0;
}

static int64_t time_of_answer(dk_storage *storage, const char *url)
{
    struct storage_answer answer;
    const dk_storage_request stat = {.operation = DK_STORAGE_STAT, .url = url};
    return storage_ask(storage, &stat, &answer, NULL) == DK_OK ? answer.date_ns : 0;
}

bool object_is_older(const struct data_file *file, int64_t age_ns, bool may_write)
{
    if (file->mtime_ns <= 0 || time(NULL) - file->mtime_ns / 1000000000 <= age_ns / 1000000000)
        return false;
    dk_storage *storage = file->remote->storage;
    int64_t now_ns = !storage->file_system ? time_of_answer(storage, file->path)
                     : may_write           ? time_of_new_file(storage, file->path)
                                           : 0;
    return now_ns > 0 && now_ns - file->mtime_ns > age_ns;
}
