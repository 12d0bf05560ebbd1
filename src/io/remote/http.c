#include "io/remote/http.h"

#include <stdio.h>
#include <time.h>

#include "base/plain.h"
#include "io/remote/download.h"
#include "io/remote/exchange.h"
#include "io/remote/s3.h"

#define REDIRECTS_MAX      10
#define VERSION_NBYTES_MAX (HEADER_NBYTES_MAX + 64)
#define SETTLED_NS         ((int64_t)60 * 1000000000)
#define LARGE_NBYTES       ((int64_t)8 << 20)

struct http_call {
    dk_storage *storage;
    const dk_storage_request *request;
    struct http_request range;
    struct http_response response;
    struct text url;     /* after redirects */
    struct text cookies; /* that these have set */
    struct download download;
    dk_error failure; /* of the download */
    char version[VERSION_NBYTES_MAX];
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
static void choose_headers(struct http_call *call)
{
    const dk_storage *storage = call->storage;
    struct http_request *range = &call->range;
    bool names_encodings = false;
    range->nheaders = have_same_origin(call->url.data, call->request->url) ? storage->nheaders : 0;
    for (size_t i = 0; i < range->nheaders; i++) {
        const char *header = range->headers[i] = storage->headers[i];
        names_encodings |= plain_same_n(header, strcspn(header, ":"), "accept-encoding");
    }
    if (!names_encodings)
        range->headers[range->nheaders++] = "Accept-Encoding: identity";
}

static dk_status get_range(struct http_call *call, dk_error *err)
{
    struct http_response *response = &call->response;
    set_url(call, call->request->url);
    for (int count = 0; !call->url.failed; count++) {
        call->range.url = call->url.data;
        choose_headers(call);
        DK_TRY(http_exchange(call->storage, &call->range, response, err));
        if (response->status / 100 != 3 || !response->location.length)
            return DK_OK;
        DK_TRY(check_redirect(call, count, err));
        set_url(call, response->location.data);
    }
    return error_nomem(err);
}

/* ---- what a response allows ---- */

/* Responses with the same weak ETag may differ in their bytes (RFC 9110, 8.8.1). */
static bool has_strong_etag(const struct http_response *response)
{
    return *response->etag && !plain_same_n(response->etag, strcspn(response->etag, "/"), "w");
}

static const char *version_of(const struct http_response *response, char out[VERSION_NBYTES_MAX])
{
    (void)snprintf(out, VERSION_NBYTES_MAX, "%lld %lld %s", (long long)http_file_nbytes(response),
                   has_strong_etag(response) ? 0 : (long long)response->mtime_ns, response->etag);
    return out;
}

static bool has_file(const struct http_response *response)
{
    return response->status == 200 || response->status == 206;
}

/* Servers also name the compression of a.csv.gz itself, which its reader expects to find. */
static enum content_coding coding_of(const struct http_call *call)
{
    enum content_coding coding = content_coding_of(call->response.encoding);
    const char *url = call->request->url, *ending = coding == CODING_GZIP ? ".gz" : ".zst";
    size_t length = strcspn(url, "?#"), nending = strlen(ending);
    bool is_named = (coding == CODING_GZIP || coding == CODING_ZSTD) && length > nending &&
                    plain_same_n(url + length - nending, nending, ending);
    return is_named ? CODING_NONE : coding;
}

/* A file that is generated has the time of the request, or none. */
static bool is_settled(const struct http_response *response)
{
    int64_t now_ns = response->date_ns ? response->date_ns : (int64_t)time(NULL) * 1000000000;
    return response->mtime_ns && now_ns - response->mtime_ns >= SETTLED_NS;
}

/* Whether its readers make their own requests, whose responses have to show if the file has
 * changed. Without ranges each gets all of it, but large files then do not pass through one
 * machine. To download a small file without a time takes fewer requests than to test its ETag. */
static bool stays_remote(const struct http_call *call)
{
    const struct http_response *response = &call->response;
    if (!call->range.to || coding_of(call) != CODING_NONE)
        return false;
    if (response->status == 206 && !response->mtime_ns)
        return response->range_total > LARGE_NBYTES && has_strong_etag(response);
    if (response->status == 206)
        return response->range_total >= 0 && (has_strong_etag(response) || is_settled(response));
    return response->status == 200 && response->length > LARGE_NBYTES && is_settled(response);
}

/* ---- downloads ---- */

static dk_status begin_download(struct http_call *call, dk_error *err)
{
    const char *url = call->request->url;
    if (coding_of(call) == CODING_UNSUPPORTED)
        return error_set(
            err, DK_ENOTSUP,
            "%s: cannot decode the Content-Encoding '%.40s': expected gzip, deflate or zstd", url,
            call->response.encoding);
    return download_init(&call->download, call->storage->arena.memory, url, coding_of(call), err);
}

static bool take_whole(void *self, const char *bytes, size_t nbytes)
{
    struct http_call *call = self;
    if (!call->download.piece &&
        (stays_remote(call) || begin_download(call, &call->failure) != DK_OK))
        return false;
    return download_put(&call->download, bytes, nbytes, &call->failure) == DK_OK;
}

/* A body with the status 200 goes into the download, unless the file stays remote. */
static dk_status get_any(struct http_call *call, dk_error *err)
{
    download_deinit(&call->download);
    call->range.take_whole = take_whole;
    call->range.self = call;
    DK_TRY(get_range(call, err));
    const dk_error *failure = &call->failure;
    return failure->status == DK_OK ? DK_OK
                                    : error_set(err, failure->status, "%s", failure->message);
}

static dk_status finish_download(struct http_call *call, dk_error *err)
{
    struct http_response *response = &call->response;
    if (response->status != 200)
        return http_refusal(call->request->url, response, "", err);
    if (!call->download.piece)
        DK_TRY(begin_download(call, err));
    response->may_retry = call->download.decoder.stream.is_open;
    if (response->may_retry)
        return error_set(err, DK_EIO, "%s: the response ends too early, after %lld bytes",
                         call->request->url, (long long)response->nreceived);
    return download_keep(&call->download, call->version, err);
}

static dk_status try_download(void *self, dk_error *err)
{
    struct http_call *call = self;
    call->range.to = NULL;
    DK_TRY(get_any(call, err));
    return finish_download(call, err);
}

static dk_status download_again(void *self, dk_error *err)
{
    struct http_call *call = self;
    return http_retry(call->storage->max_attempts, &call->response, try_download, call, err);
}

/* ---- requests ---- */

/* GET, as a presigned URL allows no HEAD, and as it shows whether the server takes ranges. */
static dk_status try_stat(void *self, dk_error *err)
{
    struct http_call *call = self;
    struct http_response *response = &call->response;
    dk_storage_entry entry = {.version = call->version};
    DK_TRY(get_any(call, err));
    bool is_remote = stays_remote(call);
    version_of(response, call->version);
    if (is_remote && !is_settled(response)) { /* a generated file has another ETag each time */
        char second[VERSION_NBYTES_MAX];
        DK_TRY(get_any(call, err));
        is_remote = stays_remote(call) && strcmp(version_of(response, second), call->version) == 0;
    }
    if (is_remote) {
        entry.nbytes = http_file_nbytes(response);
        entry.mtime_ns = response->mtime_ns;
        entry.has_no_ranges = response->status == 200;
    } else {
        bool lacks_body = response->status == 206 || response->status == 416 || stays_remote(call);
        DK_TRY(lacks_body ? try_download(call, err) : finish_download(call, err));
        entry.nbytes = call->download.nbytes;
    }
    return storage_report(call->request, entry, err);
}

static dk_status try_read(void *self, dk_error *err)
{
    struct http_call *call = self;
    struct http_response *response = &call->response;
    const char *url = call->request->url, *expected = call->request->argument;
    do {
        DK_TRY(get_range(call, err));
        if (response->status == 416)
            return storage_changed(url, err);
        if (!has_file(response))
            return http_refusal(url, response, "", err);
        if (coding_of(call) != CODING_NONE)
            return error_set(err, DK_EIO, "%s: the server has compressed a range of the file", url);
        if (expected && strcmp(version_of(response, call->version), expected) != 0) {
            response->may_retry =
                response->status == 200 && response->length < 0; /* or was cut off */
            return storage_changed(url, err);
        }
    } while (http_take_beginning(&call->range, response));
    return http_check_range(&call->range, response, err);
}

dk_status http_call(dk_storage *storage, const dk_storage_request *request, dk_error *err)
{
    struct memory *memory = storage->arena.memory;
    char first_byte = 0;
    bool is_read = request->operation == DK_STORAGE_READ;
    struct http_call call = {.storage = storage,
                             .request = request,
                             .range = {.shown = request->url,
                                       .method = "GET",
                                       .ca_file = storage->s3->system_ca_file,
                                       .cookies = &call.cookies,
                                       .to = is_read ? request->bytes : &first_byte,
                                       .offset = is_read ? request->offset : 0,
                                       .nbytes = is_read ? request->nbytes : 1}};
    if (!is_read && request->operation != DK_STORAGE_STAT)
        return error_set(err, DK_ENOTSUP,
                         "%s: HTTP only reads single files: use s3:// to list or write",
                         request->url);
    http_response_init(&call.response, memory);
    text_init(&call.url, memory);
    text_init(&call.cookies, memory);
    dk_status status = is_read && download_is_version(request->argument)
                           ? download_read(memory, request, download_again, &call, err)
                           : http_retry(storage->max_attempts, &call.response,
                                        is_read ? try_read : try_stat, &call, err);
    download_deinit(&call.download);
    text_deinit(&call.cookies);
    text_deinit(&call.url);
    http_response_deinit(&call.response);
    return status;
}
