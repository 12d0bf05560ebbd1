/* A request to S3 with its retries: after failures that pass, in the bucket's own region, and with
 * new credentials. No redirect is followed, so credentials reach no other endpoint. */
#include <stdio.h>

#include "base/time.h"
#include "io/remote/s3.h"
#include "io/remote/transfers.h"

/* botocore renews credentials ten minutes before they expire. */
#define CREDENTIALS_NS ((int64_t)60 * 1000000000)

struct sending {
    dk_storage *storage;
    struct transfers *transfers;
    struct s3_request request;
    const dk_storage_request *read;
    struct http_response *response;
    char region[S3_REGION_MAX];
    struct s3_credentials credentials;
    bool may_have_arrived; /* an attempt has ended without a refusal */
    bool was_repeated;
    bool was_asked_for_checksum;
    struct http_request http; /* its range is the part of `read` that is still missing */
    struct text code;         /* of the error */
    struct text scratch;
};

/* ---- who asks, and where ---- */

static dk_status find_credentials(struct sending *sending, bool must_reload, dk_error *err)
{
    struct s3_config *config = sending->storage->s3;
    pthread_mutex_t *lock = &sending->transfers->lock;
    pthread_mutex_lock(lock);
    sending->credentials = config->credentials;
    memcpy(sending->region, config->region, S3_REGION_MAX);
    bool is_stale = !config->loaded_ns || time_now_ns() - config->loaded_ns > CREDENTIALS_NS;
    pthread_mutex_unlock(lock);
    if (config->has_fixed_credentials || !(is_stale || must_reload))
        return DK_OK;
    DK_TRY(s3_load_credentials(sending->storage, sending->request.url, &sending->credentials, err));
    pthread_mutex_lock(lock);
    config->credentials = sending->credentials;
    config->loaded_ns = time_now_ns();
    pthread_mutex_unlock(lock);
    return DK_OK;
}

static bool has_new_credentials(struct sending *sending)
{
    struct token before = token_mix(token_of_text(sending->credentials.secret),
                                    token_of_text(sending->credentials.token));
    struct s3_credentials sent = sending->credentials;
    if (find_credentials(sending, true, NULL) != DK_OK)
        sending->credentials = sent;
    return !token_equal(before, token_mix(token_of_text(sending->credentials.secret),
                                          token_of_text(sending->credentials.token)));
}

static bool has_new_region(struct sending *sending)
{
    const struct http_response *response = sending->response;
    const char *region = *response->region
                             ? response->region
                             : xml_text(xml_of(&response->text), "Region", &sending->scratch);
    if (!s3_is_region(region) || strcmp(region, sending->region) == 0)
        return false;
    memcpy(sending->region, region, strlen(region) + 1);
    pthread_mutex_lock(&sending->transfers->lock);
    memcpy(sending->storage->s3->region, sending->region, S3_REGION_MAX);
    pthread_mutex_unlock(&sending->transfers->lock);
    return true;
}

static bool is_upload(const struct s3_request *request)
{
    return strcmp(request->method, "PUT") == 0 && !request->copy_source;
}

/* A bucket with Object Lock takes no upload without a checksum. Others are spared it, as MD5 is
 * slower than many networks. */
static bool has_new_checksum(struct sending *sending)
{
    if (sending->response->status != 400 || !is_upload(&sending->request) ||
        sending->request.has_checksum)
        return false;
    const char *code = xml_text(xml_of(&sending->response->text), "Code", &sending->code);
    sending->request.has_checksum = strcmp(code, "RequestTimeout") != 0;
    sending->was_asked_for_checksum = sending->request.has_checksum;
    return sending->request.has_checksum;
}

/* Whether the request can be put right. */
static bool amend_request(struct sending *sending)
{
    long status = sending->response->status;
    if (status != 301 && status != 307 && status != 400 && status != 403)
        return false;
    return has_new_region(sending) || has_new_credentials(sending) || has_new_checksum(sending);
}

/* ---- errors ---- */

static void hide_secret(struct text *text, const char *secret)
{
    size_t length = strlen(secret);
    for (char *at = text->data; length && text->length && (at = strstr(at, secret)); at += length)
        memset(at, '*', length);
}

static dk_status report_error(struct sending *sending, dk_error *err)
{
    struct http_response *response = sending->response;
    const char *url = sending->request.url;
    char detail[400];
    if (sending->read && (response->status == 412 || response->status == 416))
        return storage_changed(url, err);
    const char *code = xml_text(xml_of(&response->text), "Code", &sending->code);
    const char *message = xml_text(xml_of(&response->text), "Message", &sending->scratch);
    hide_secret(&sending->scratch, sending->credentials.token);
    hide_secret(&sending->scratch, sending->credentials.secret);
    hide_secret(&sending->scratch, sending->credentials.key);
    (void)snprintf(detail, sizeof(detail), "%.64s%s%.300s", code, *message ? ": " : "", message);
    response->may_retry = response->status == 200 || strcmp(code, "RequestTimeout") == 0 ||
                          strcmp(code, "ConditionalRequestConflict") == 0;
    return http_refusal(url, response, detail, err);
}

/* A copy and the end of an upload send the status 200 at once, and may fail afterwards. Some
 * servers have a status of their own for a condition that they lack. */
static void correct_status(struct sending *sending)
{
    static const struct {
        const char *code;
        long status;
    } statuses[] = {{"AccessDenied", 403},       {"NoSuchKey", 404},
                    {"NoSuchUpload", 404},       {"ConditionalRequestConflict", 409},
                    {"PreconditionFailed", 412}, {"NotImplemented", 501}};
    struct http_response *response = sending->response;
    struct xml_span body = xml_of(&response->text), error;
    if ((response->status != 200 && response->status != 400) || *sending->request.method != 'P' ||
        !xml_next(&body, "Error", &error))
        return;
    const char *code = xml_text(error, "Code", &sending->code);
    for (size_t i = 0; i < sizeof(statuses) / sizeof(*statuses); i++) {
        if (strcmp(code, statuses[i].code) == 0)
            response->status = statuses[i].status;
    }
}

static bool has_element(const struct http_response *response, const char *name)
{
    struct xml_span body = xml_of(&response->text), content;
    return xml_next(&body, name, &content);
}

/* The body of another response may be a file, with any text. */
static bool has_failed_late(const struct sending *sending)
{
    return (sending->request.result || *sending->request.method == 'P') &&
           has_element(sending->response, "Error");
}

/* An answer that is not S3's will not be better the next time. */
static dk_status report_incomplete(struct sending *sending, dk_error *err)
{
    const struct text *text = &sending->response->text;
    const char *start = text->length ? text->data + strspn(text->data, " \t\r\n") : "";
    const char *url = sending->request.url, *name = sending->request.result;
    sending->response->may_retry =
        !*start || strncmp(start, "<?xml", strnlen(start, 5)) == 0 ||
        (*start == '<' && strncmp(start + 1, name, strnlen(start + 1, strlen(name))) == 0);
    return error_set(err, DK_EIO, "%s: the server's answer has no complete %s%s", url, name,
                     sending->response->may_retry ? "" : ": check the endpoint's URL");
}

/* ---- sending ---- */

static dk_status send_once(struct sending *sending, struct http_request *http, dk_error *err)
{
    struct arena arena;
    arena_init(&arena, sending->transfers->memory);
    dk_status status = s3_sign(sending->storage->s3, sending->region, &sending->credentials,
                               &sending->request, time(NULL), &arena, http, err);
    if (status == DK_OK && sending->request.header)
        http->headers[http->nheaders++] = sending->request.header;
    if (status == DK_OK)
        status = http_exchange(sending->storage, http, sending->response, err);
    arena_deinit(&arena);
    correct_status(sending);
    sending->was_repeated |= sending->may_have_arrived || sending->response->was_repeated;
    sending->may_have_arrived =
        sending->response->status / 100 != 3 && sending->response->status / 100 != 4;
    return status;
}

bool s3_are_same_tags(const char *a, const char *b)
{
    a += *a == '"';
    b += *b == '"';
    return strcspn(a, "\"") == strcspn(b, "\"") && strncmp(a, b, strcspn(a, "\"")) == 0;
}

static dk_status send_checked(struct sending *sending, dk_error *err)
{
    struct s3_request *request = &sending->request;
    const char *etag = sending->response->etag;
    /* A server that refuses a large body early may reset the connection before it says why. */
    request->has_checksum |=
        is_upload(request) && (sending->may_have_arrived || sending->storage->s3->needs_checksums);
    DK_TRY(find_credentials(sending, false, err));
    DK_TRY(send_once(sending, &sending->http, err));
    for (int i = 0; i < 3 && amend_request(sending); i++)
        DK_TRY(send_once(sending, &sending->http, err));
    if (sending->response->status / 100 != 2 || has_failed_late(sending))
        return report_error(sending, err);
    if (request->result && !has_element(sending->response, request->result))
        return report_incomplete(sending, err);
    if (sending->read && request->if_match && *etag && !s3_are_same_tags(request->if_match, etag))
        return storage_changed(request->url, err); /* the server ignores If-Match */
    if (sending->was_asked_for_checksum)
        sending->storage->s3->needs_checksums = true;
    return DK_OK;
}

static dk_status try_request(void *self, dk_error *err)
{
    struct sending *sending = self;
    do
        DK_TRY(send_checked(sending, err));
    while (sending->read && http_take_beginning(&sending->http, sending->response));
    return sending->read ? http_check_range(&sending->http, sending->response, err) : DK_OK;
}

dk_status s3_send(dk_storage *storage, const struct s3_request *request,
                  const dk_storage_request *read, struct http_response *response, dk_error *err)
{
    struct memory *memory = storage->arena.memory;
    struct sending sending = {.storage = storage,
                              .transfers = transfers_of(memory),
                              .request = *request,
                              .read = read,
                              .response = response};
    if (!sending.transfers)
        return error_nomem(err);
    sending.request.query = request->query ? request->query : "";
    sending.http = (struct http_request){.shown = request->url,
                                         .method = request->method,
                                         .ca_file = storage->s3->ca_file,
                                         .proxy = storage->s3->proxy,
                                         .keeps_dots = true,
                                         .body = request->body,
                                         .nbody = request->nbody,
                                         .to = read ? read->bytes : NULL,
                                         .offset = read ? read->offset : 0,
                                         .nbytes = read ? read->nbytes : 0};
    text_init(&sending.code, memory);
    text_init(&sending.scratch, memory);
    bool was_unanswered = response->may_arrive_late;
    dk_status status = http_retry(storage->s3->max_attempts, response, try_request, &sending, err);
    response->was_repeated = sending.was_repeated;
    response->may_arrive_late =
        was_unanswered || sending.was_repeated || (status != DK_OK && sending.may_have_arrived);
    if (status != DK_OK && (sending.code.failed || sending.scratch.failed))
        status = error_nomem(err);
    text_deinit(&sending.code);
    text_deinit(&sending.scratch);
    return status;
}
