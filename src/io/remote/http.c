#include "io/remote/http.h"

#include <stdio.h>

#include "base/plain.h"
#include "io/remote/exchange.h"
#include "io/remote/s3.h"

#define REDIRECTS_MAX      10
#define VERSION_NBYTES_MAX (HEADER_NBYTES_MAX + 64)

struct http_call {
    dk_storage *storage;
    const dk_storage_request *request;
    struct http_request range;
    struct http_response response;
    struct text url; /* after redirects */
};

/* ---- redirects ---- */

/* Of the scheme, user, host and port. */
static size_t origin_length(const char *url)
{
    const char *host = strstr(url, "://") + 3;
    return (size_t)(host - url) + strcspn(host, "/?#");
}

static bool have_same_origin(const char *a, const char *b)
{
    return origin_length(a) == origin_length(b) && strncmp(a, b, origin_length(a)) == 0;
}

static bool is_encrypted(const char *url)
{
    return plain_same_n(url, strcspn(url, ":"), "https");
}

/* A URL as people write it may have spaces and accents. */
static void set_url(struct http_call *call, const char *url)
{
    size_t norigin = origin_length(url);
    call->url.length = 0;
    text_append(&call->url, url, norigin);
    for (const unsigned char *at = (const unsigned char *)url + norigin; *at; at++)
        text_printf(&call->url, *at <= ' ' || *at >= 0x7f ? "%%%02X" : "%c", *at);
}

static dk_status check_redirect(const struct http_call *call, int count, dk_error *err)
{
    const char *shown = call->request->url, *next = call->response.location.data;
    if (count == REDIRECTS_MAX)
        return error_set(err, DK_EIO, "%s: more than %d redirects", shown, REDIRECTS_MAX);
    if (!storage_is_http(call->storage, next) || (is_encrypted(shown) && !is_encrypted(next)))
        return error_set(err, DK_EIO, "%s: refused a redirect to another protocol, %.*s://", shown,
                         (int)strcspn(next, ":"), next);
    return DK_OK;
}

/* The user's headers may be credentials, so they go to the user's host alone. */
static dk_status get_range(struct http_call *call, dk_error *err)
{
    const dk_storage *storage = call->storage;
    struct http_response *response = &call->response;
    memcpy(call->range.headers, storage->headers, sizeof(storage->headers));
    set_url(call, call->request->url);
    for (int count = 0; !call->url.failed; count++) {
        call->range.url = call->url.data;
        call->range.nheaders =
            have_same_origin(call->url.data, call->request->url) ? storage->nheaders : 0;
        DK_TRY(http_exchange(call->storage, &call->range, response, err));
        if (response->status / 100 != 3 || !response->location.length)
            return DK_OK;
        DK_TRY(check_redirect(call, count, err));
        set_url(call, response->location.data);
    }
    return error_nomem(err);
}

/* ---- requests ---- */

static const char *version_of(const struct http_response *response, char out[VERSION_NBYTES_MAX])
{
    (void)snprintf(out, VERSION_NBYTES_MAX, "%lld %lld %s", (long long)http_file_nbytes(response),
                   *response->etag ? 0 : (long long)response->mtime_ns, response->etag);
    return out;
}

static bool has_file(const struct http_response *response)
{
    return response->status == 200 || response->status == 206;
}

/* GET, as a presigned URL allows no HEAD, and as it shows whether the server takes ranges. */
static dk_status try_stat(void *self, dk_error *err)
{
    struct http_call *call = self;
    struct http_response *response = &call->response;
    char version[VERSION_NBYTES_MAX];
    DK_TRY(get_range(call, err));
    if (response->status == 416) /* not even one byte */
        return storage_report(call->request, (dk_storage_entry){0}, err);
    if (!has_file(response))
        return http_refusal(call->request->url, response, "", err);
    if (http_file_nbytes(response) < 0)
        return error_set(err, DK_EIO,
                         "%s: the server does not report the size of the file: download it first",
                         call->request->url);
    const dk_storage_entry entry = {.version = version_of(response, version),
                                    .nbytes = http_file_nbytes(response),
                                    .mtime_ns = response->mtime_ns,
                                    .has_no_ranges = response->status == 200};
    return storage_report(call->request, entry, err);
}

static dk_status try_read(void *self, dk_error *err)
{
    struct http_call *call = self;
    struct http_response *response = &call->response;
    const char *url = call->request->url, *expected = call->request->argument;
    char version[VERSION_NBYTES_MAX];
    DK_TRY(get_range(call, err));
    if (response->status == 416)
        return storage_changed(url, err);
    if (!has_file(response))
        return http_refusal(url, response, "", err);
    if (expected && strcmp(version_of(response, version), expected) != 0) {
        response->may_retry = response->status == 200 && response->length < 0; /* or was cut off */
        return storage_changed(url, err);
    }
    return http_check_range(&call->range, response, err);
}

dk_status http_call(dk_storage *storage, const dk_storage_request *request, dk_error *err)
{
    char first_byte = 0;
    bool is_read = request->operation == DK_STORAGE_READ;
    struct http_call call = {.storage = storage,
                             .request = request,
                             .range = {.shown = request->url,
                                       .method = "GET",
                                       .ca_file = storage->s3->system_ca_file,
                                       .to = is_read ? request->bytes : &first_byte,
                                       .offset = is_read ? request->offset : 0,
                                       .nbytes = is_read ? request->nbytes : 1}};
    if (!is_read && request->operation != DK_STORAGE_STAT)
        return error_set(err, DK_ENOTSUP,
                         "%s: HTTP only reads single files: use s3:// to list or write",
                         request->url);
    http_response_init(&call.response, storage->arena.memory);
    text_init(&call.url, storage->arena.memory);
    dk_status status =
        http_retry(storage, &call.response, is_read ? try_read : try_stat, &call, err);
    text_deinit(&call.url);
    http_response_deinit(&call.response);
    return status;
}
