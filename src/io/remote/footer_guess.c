#include "io/remote/footer_guess.h"

#include <stdio.h>

#include "io/fs/fs.h"
#include "io/remote/remote_file.h"
#include "io/remote/s3.h"
#include "io/remote/transfers.h"

struct footer_guess {
    struct job job;
    struct transfers *transfers;
    struct fs_path url;
    size_t nfolder; /* of the URL, with the slash */
    struct http_response response;
};

static dk_status fetch_tail(struct job *job, dk_error *err)
{
    struct footer_guess *guess = (struct footer_guess *)job;
    char range[32];
    (void)snprintf(range, sizeof(range), "Range: bytes=-%d", REMOTE_TAIL_NBYTES);
    const struct s3_request request = {.method = "GET", .url = guess->url.text, .header = range};
    return s3_send(job->storage, &request, NULL, &guess->response, err);
}

/* What has an ending or a wildcard is hardly a folder. */
static bool may_be_folder(const dk_storage *storage, const char *url)
{
    return !storage->file_system && !strpbrk(url, "*?[") && !strchr(fs_name(url), '.');
}

struct footer_guess *footer_guess_begin(struct memory *memory, const char *folder)
{
    dk_storage *storage = NULL;
    if (strncmp(folder, "s3://", 5) != 0 || storage_find(memory, &storage, NULL) != DK_OK ||
        !may_be_folder(storage, folder))
        return NULL;
    struct transfers *transfers = transfers_of(memory);
    struct footer_guess *guess = transfers ? memory_calloc(memory, sizeof(*guess)) : NULL;
    if (!guess)
        return NULL;
    const char *slash = *fs_name(folder) ? "/" : "";
    guess->job.storage = storage;
    guess->job.run = fetch_tail;
    guess->transfers = transfers;
    guess->nfolder = strlen(folder) + strlen(slash);
    http_response_init(&guess->response, memory);
    pthread_mutex_lock(&transfers->lock);
    fs_format(&guess->url, "%s%s%s", folder, slash, storage->s3->first_name);
    if (*storage->s3->first_name)
        job_start(transfers, &guess->job);
    pthread_mutex_unlock(&transfers->lock);
    return guess;
}

/* With the lock. Names below further folders are not worth a guess. */
static void remember_name(const struct footer_guess *guess, const struct data_file *first)
{
    char *known = guess->job.storage->s3->first_name;
    const char *name = fs_name(first->path);
    bool is_kept = (size_t)(name - first->path) == guess->nfolder && strlen(name) < S3_NAME_MAX;
    (void)snprintf(known, S3_NAME_MAX, "%s", is_kept ? name : "");
}

static bool is_tail_of(const struct http_response *response, const struct data_file *file)
{
    const char *version = file->remote->version;
    return response->status == 206 && response->range_total == file->nbytes &&
           response->range_begin + (int64_t)response->text.length == file->nbytes && version &&
           *response->etag && s3_are_same_tags(version, response->etag);
}

void footer_guess_end(struct footer_guess *guess, const struct data_file *first)
{
    if (!guess)
        return;
    struct transfers *transfers = guess->transfers;
    pthread_mutex_lock(&transfers->lock);
    bool is_right = first && guess->job.state != JOB_IDLE &&
                    !strcmp(first->path, guess->url.text) &&
                    job_wait(transfers, &guess->job, scope_current(), NULL) == DK_OK;
    job_stop(transfers, &guess->job);
    if (first)
        remember_name(guess, first);
    pthread_mutex_unlock(&transfers->lock);
    if (is_right && is_tail_of(&guess->response, first))
        remote_keep_tail(first, guess->response.text.data, guess->response.text.length);
    http_response_deinit(&guess->response);
    memory_free(transfers->memory, guess, sizeof(*guess));
}
