#include "io/remote/storage.h"

#include <stdlib.h>

#include "base/plain.h"
#include "base/traffic.h"
#include "io/remote/http.h"
#include "io/remote/s3.h"
#include "io/remote/scope.h"
#include "io/remote/transfers.h"

#define OPTIONS_MAX 128
#define CHANGED     ": the file has changed since it was opened"

/* ---- options ---- */

static const char *const option_names[] = {
    "key",          "secret",          "token",        "anon",
    "profile",      "endpoint_url",    "region_name",  "use_ssl",
    "header",       "requester_pays",  "verify",       "addressing_style",
    "read_timeout", "connect_timeout", "max_attempts", "max_concurrency",
    "file_system"};

const char *storage_option(dk_names options, const char *name)
{
    for (size_t i = options.count; i >= 2; i -= 2) {
        if (strcmp(options.names[i - 2], name) == 0)
            return options.names[i - 1];
    }
    return NULL;
}

dk_status storage_flag(dk_names options, const char *name, bool *out, dk_error *err)
{
    const char *value = storage_option(options, name);
    if (value && !plain_same(value, "true") && !plain_same(value, "false"))
        return error_set(err, DK_EINVAL, "storage option '%s': expected true or false", name);
    *out = value ? plain_same(value, "true") : *out;
    return DK_OK;
}

/* Messages show no value: it may be a secret in the wrong place. */
static dk_status check_option(const char *name, const char *value, dk_error *err)
{
    size_t i = 0, count = sizeof(option_names) / sizeof(*option_names);
    if (!name || !value)
        return error_set(err, DK_EINVAL, "a storage option or its value is NULL");
    while (i < count && strcmp(option_names[i], name) != 0)
        i++;
    if (i == count)
        return error_set(err, DK_EINVAL,
                         "unknown storage option '%.16s': expected key, secret, token, anon, "
                         "profile, endpoint_url, region_name or another one of cdask/storage.h",
                         name);
    if (strpbrk(value, "\r\n"))
        return error_set(err, DK_EINVAL, "storage option '%s' has a line break: remove it", name);
    return DK_OK;
}

/* `*out` stays if the option is not given. */
static dk_status read_number(dk_names options, const char *name, double least, double most,
                             double *out, dk_error *err)
{
    const char *value = storage_option(options, name);
    char *end = NULL;
    if (!value)
        return DK_OK;
    locale_t before = plain_begin();
    *out = strtod(value, &end);
    plain_end(before);
    if (*end || end == value || !(*out >= least && *out <= most))
        return error_set(err, DK_EINVAL, "storage option '%s': expected a number from %g to %g",
                         name, least, most);
    return DK_OK;
}

static dk_status read_limits(dk_storage *storage, dk_error *err)
{
    dk_names options = storage->options;
    double connect_s = 10, read_s = 30, attempts = 8, concurrency = TRANSFERS_THREADS;
    DK_TRY(read_number(options, "connect_timeout", 0.001, 1e6, &connect_s, err));
    DK_TRY(read_number(options, "read_timeout", 0.001, 1e6, &read_s, err));
    DK_TRY(read_number(options, "max_attempts", 1, 1000, &attempts, err));
    DK_TRY(read_number(options, "max_concurrency", 1, 1e6, &concurrency, err));
    storage->connect_timeout_ms = (int64_t)(connect_s * 1000);
    storage->read_timeout_ms = (int64_t)(read_s * 1000);
    storage->max_attempts = (int32_t)attempts;
    storage->max_concurrency = (int32_t)concurrency;
    return DK_OK;
}

static dk_status read_headers(dk_storage *storage, dk_error *err)
{
    dk_names options = storage->options;
    for (size_t i = 0; i < options.count; i += 2) {
        if (strcmp(options.names[i], "header") != 0)
            continue;
        if (storage->nheaders == STORAGE_HEADERS_MAX || !strchr(options.names[i + 1], ':'))
            return error_set(err, DK_EINVAL,
                             "storage option 'header': expected at most %d, as 'Name: value'",
                             STORAGE_HEADERS_MAX);
        storage->headers[storage->nheaders++] = options.names[i + 1];
    }
    return DK_OK;
}

static dk_status copy_options(dk_storage *storage, dk_names options, dk_error *err)
{
    const char **copies = arena_alloc(&storage->arena, options.count * sizeof(*copies));
    for (size_t i = 0; copies && i < options.count; i++) {
        if (!(copies[i] = arena_strdup(&storage->arena, options.names[i])))
            copies = NULL;
    }
    storage->options = (dk_names){copies, options.count};
    return copies ? DK_OK : error_nomem(err);
}

static dk_status configure(dk_storage *storage, dk_names options, dk_error *err)
{
    DK_TRY(copy_options(storage, options, err));
    storage->file_system = storage_option(storage->options, "file_system");
    storage->verify = storage_option(storage->options, "verify");
    DK_TRY(read_limits(storage, err));
    DK_TRY(read_headers(storage, err));
    DK_TRY(s3_configure(storage, err));
    storage->identity =
        token_of_text(storage->file_system ? storage->file_system : storage->s3->endpoint);
    storage->token = storage->s3->token;
    for (size_t i = 0; i < options.count; i++)
        storage->token = token_mix(storage->token, token_of_text(options.names[i]));
    return DK_OK;
}

/* ---- the storages of a context ---- */

static void free_storage(dk_storage *storage)
{
    struct memory *memory = storage->arena.memory;
    arena_deinit(&storage->arena);
    memory_free(memory, storage, sizeof(*storage));
}

/* Takes the storage. The list has no lock, which a fork could leave taken. */
static dk_storage *intern(struct traffic *traffic, dk_storage *storage)
{
    storage->next = atomic_load(&traffic->storages);
    for (dk_storage *known = storage->next; known; known = known->next) {
        if (token_equal(known->token, storage->token)) {
            free_storage(storage);
            return known;
        }
    }
    while (!atomic_compare_exchange_weak(&traffic->storages, &storage->next, storage))
        continue;
    return storage;
}

dk_status storage_open(struct memory *memory, dk_names options, dk_storage **out, dk_error *err)
{
    struct traffic *traffic = memory_traffic(memory);
    if (traffic->is_closed)
        return error_set(err, DK_EINVAL, "remote files need a context, and this one is closed");
    if (options.count % 2 || options.count > OPTIONS_MAX || (options.count && !options.names))
        return error_set(err, DK_EINVAL,
                         "storage options: expected at most %d names, each followed by its value",
                         OPTIONS_MAX / 2);
    for (size_t i = 0; i < options.count; i += 2)
        DK_TRY(check_option(options.names[i], options.names[i + 1], err));
    dk_storage *storage = memory_calloc(memory, sizeof(*storage));
    if (!storage)
        return error_nomem(err);
    arena_init(&storage->arena, memory);
    dk_status status = configure(storage, options, err);
    if (status == DK_OK)
        *out = intern(traffic, storage);
    else
        free_storage(storage);
    return status;
}

dk_status storage_find(struct memory *memory, dk_storage **out, dk_error *err)
{
    const struct storage_scope *scope = scope_current();
    *out = scope ? scope->storage : NULL;
    if (*out && (*out)->arena.memory != memory)
        return error_set(err, DK_EINVAL, "the storage in use belongs to another context");
    return *out ? DK_OK : storage_open(memory, (dk_names){0}, out, err);
}

void storages_close(struct memory *memory)
{
    struct traffic *traffic = memory_traffic(memory);
    traffic->is_closed = true;
    transfers_close(memory);
    for (dk_storage *at = atomic_exchange(&traffic->storages, NULL), *next; at; at = next) {
        next = at->next;
        free_storage(at);
    }
}

void storage_put(const dk_storage *storage, struct writer *out)
{
    writer_u32(out, (uint32_t)storage->options.count);
    for (size_t i = 0; i < storage->options.count; i++)
        writer_text(out, storage->options.names[i]);
}

dk_status storage_get(struct memory *memory, struct cursor *in, dk_storage **out)
{
    const char *names[OPTIONS_MAX];
    size_t count = cursor_u32(in);
    *out = NULL;
    in->overrun |= count > OPTIONS_MAX;
    for (size_t i = 0; i < count && !in->overrun; i++)
        names[i] = cursor_text(in);
    dk_status status =
        in->overrun ? DK_EPARSE : storage_open(memory, (dk_names){names, count}, out, NULL);
    in->overrun |= status != DK_OK;
    return status == DK_ENOMEM ? status : DK_OK;
}

/* ---- requests ---- */

static bool has_scheme(const char *url, const char *scheme)
{
    size_t length = strcspn(url, ":");
    return plain_same_n(url, length, scheme) && strncmp(url + length, "://", 3) == 0;
}

bool storage_is_http(const dk_storage *storage, const char *url)
{
    return !storage->file_system && (has_scheme(url, "http") || has_scheme(url, "https"));
}

static dk_status call_driver(dk_storage *storage, const dk_storage_request *request, dk_error *err)
{
    struct traffic *traffic = memory_traffic(storage->arena.memory);
    dk_error own = {0};
    if (!traffic->driver)
        return error_set(err, DK_ENOTSUP,
                         "%s: this process has no driver for the file system: start the workers "
                         "with `python -m cdask worker`",
                         request->url);
    atomic_fetch_add(&traffic->nrequests, 1);
    dk_status status = traffic->driver(storage->file_system, request, &own);
    if (status != DK_OK)
        return error_set(err, status, "%s: %s", request->url,
                         *own.message ? own.message : dk_status_text(status));
    if (request->operation == DK_STORAGE_READ)
        atomic_fetch_add(&traffic->nbytes_read, request->nbytes);
    if (request->operation == DK_STORAGE_WRITE || request->operation == DK_STORAGE_UPLOAD_PART)
        atomic_fetch_add(&traffic->nbytes_written, request->nbytes);
    return DK_OK;
}

dk_status storage_ask(dk_storage *storage, const dk_storage_request *request,
                      struct storage_answer *answer, dk_error *err)
{
    *answer = (struct storage_answer){0};
    DK_TRY(scope_check(scope_current(), err));
    bool is_s3 = !storage->file_system &&
                 (has_scheme(request->url, "s3") || has_scheme(request->url, "s3a"));
    if (is_s3)
        DK_TRY(s3_check_settings(storage->s3, request->url, err));
    if (request->operation == DK_STORAGE_READ && !request->nbytes)
        return DK_OK;
    if (storage->file_system)
        return call_driver(storage, request, err);
    if (storage_is_http(storage, request->url))
        return http_call(storage, request, err);
    if (is_s3)
        return s3_call(storage, request, answer, err);
    return error_set(err, DK_ENOTSUP,
                     "%s: only s3://, http:// and https:// are built in: use the Python package, "
                     "which has the file systems of fsspec, or download the files",
                     request->url);
}

dk_status storage_call(dk_storage *storage, const dk_storage_request *request, dk_error *err)
{
    struct storage_answer answer;
    return storage_ask(storage, request, &answer, err);
}

dk_status storage_report(const dk_storage_request *request, dk_storage_entry entry, dk_error *err)
{
    dk_status status = request->found ? request->found(request->self, &entry) : DK_OK;
    return status == DK_OK ? DK_OK : error_set(err, status, "%s", dk_status_text(status));
}

dk_status storage_changed(const char *url, dk_error *err)
{
    return error_set(err, DK_EIO, "%s" CHANGED ": open it again", url);
}

/* A driver has only its message to say these. */
bool storage_is_conflict(const dk_error *err)
{
    return err->status == DK_EIO &&
           (strstr(err->message, CHANGED) || strstr(err->message, ": File exists"));
}

bool storage_is_denied(const dk_error *err)
{
    return err->status == DK_EIO && strstr(err->message, ": Permission denied");
}
