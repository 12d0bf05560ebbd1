/* The operations of a storage as requests of S3. */
#include "io/remote/s3.h"

#include <stdio.h>

#include "io/fs/fs.h"
#include "io/remote/scope.h"

#define COPY_NBYTES_MAX  ((int64_t)5 << 30) /* of CopyObject */
#define COPY_PART_NBYTES ((int64_t)1 << 30)

struct s3_call {
    dk_storage *storage;
    const dk_storage_request *request;
    struct http_response response;
    struct text query;
    struct text value;
};

/* Gives it the URL, and the query that has been built, which is empty afterwards. */
static dk_status address_request(struct s3_call *call, struct s3_request *request, dk_error *err)
{
    request->url = call->request->url;
    request->query = call->query.length ? call->query.data : "";
    call->query.length = 0;
    return call->query.failed || call->value.failed ? error_nomem(err) : DK_OK;
}

static dk_status send_request(struct s3_call *call, struct s3_request request, dk_error *err)
{
    DK_TRY(address_request(call, &request, err));
    return s3_send(call->storage, &request, NULL, &call->response, err);
}

static dk_status publish_object(struct s3_call *call, struct s3_request request, dk_error *err)
{
    DK_TRY(address_request(call, &request, err));
    return s3_publish(call->storage, call->request, &request, &call->response, err);
}

/* In the order of their names. */
static void add_parameter(struct s3_call *call, const char *name, const char *value)
{
    text_printf(&call->query, "%s%s=", call->query.length ? "&" : "", name);
    s3_encode(&call->query, value, "");
}

/* ---- reading ---- */

static dk_status read_object(struct s3_call *call, const dk_storage_request *read, dk_error *err)
{
    const struct s3_request request = {
        .method = "GET", .url = read->url, .if_match = read->argument};
    return s3_send(call->storage, &request, read, &call->response, err);
}

/* `prefix` is the request's key, or its folder. */
static dk_status list_pages(struct s3_call *call, const dk_storage_request *request,
                            const char *prefix, dk_error *err)
{
    const struct s3_request list = {
        .method = "GET", .is_for_bucket = true, .result = "ListBucketResult"};
    struct text *next = &call->value;
    struct token before = token_none();
    do {
        if (next->length)
            add_parameter(call, "continuation-token", next->data);
        if (request->operation == DK_STORAGE_LIST)
            add_parameter(call, "delimiter", "/");
        add_parameter(call, "encoding-type", "url");
        add_parameter(call, "list-type", "2");
        add_parameter(call, "prefix", prefix);
        DK_TRY(send_request(call, list, err));
        DK_TRY(s3_read_listing(xml_of(&call->response.text), s3_key_of(request->url),
                               strcmp(prefix, s3_key_of(request->url)) != 0, request, next, err));
        if (next->length && token_equal(before, token_of_text(next->data)))
            return error_set(err, DK_EIO, "%s: the server lists the same page again", request->url);
        before = token_of_text(next->length ? next->data : NULL);
    } while (next->length);
    return DK_OK;
}

/* A directory bucket lists only prefixes that end with a slash, and a policy may allow no others.
 */
static dk_status list_objects(struct s3_call *call, dk_error *err)
{
    const char *prefix = s3_key_of(call->request->url);
    struct fs_path folder;
    dk_status status = list_pages(call, call->request, prefix, err);
    long refusal = call->response.status;
    if (status != DK_EIO || (refusal != 400 && refusal != 403 && refusal != 501) ||
        !*fs_name(prefix) || call->value.length)
        return status;
    fs_format(&folder, "%.*s", (int)(fs_name(prefix) - prefix), prefix);
    return list_pages(call, call->request, folder.text, err);
}

static dk_status stop_at_name(void *self, const dk_storage_entry *entry)
{
    const struct s3_call *call = self;
    return entry->nbytes >= 0 && strcmp(entry->name, fs_name(call->request->url)) == 0
               ? DK_ECANCELED
               : DK_OK;
}

/* A user who may list only a part of the bucket is refused a missing key as a forbidden one is. */
static bool is_unlisted(struct s3_call *call)
{
    const dk_storage_request list = {.operation = DK_STORAGE_LIST,
                                     .url = call->request->url,
                                     .found = stop_at_name,
                                     .self = call};
    return *fs_name(list.url) && list_pages(call, &list, s3_key_of(list.url), NULL) == DK_OK;
}

/* The answer to HEAD has no body to give the cause of a refusal, so GET asks for that. */
static dk_status stat_object(struct s3_call *call, dk_error *err)
{
    const struct http_response *response = &call->response;
    const char *url = call->request->url;
    char byte = 0;
    if (!*s3_key_of(url))
        return error_set(err, DK_ENOFILE, "%s: is a bucket, not a file", url);
    dk_status status = send_request(call, (struct s3_request){.method = "HEAD"}, err);
    if (status == DK_EIO && response->status >= 300 && response->status <= 403)
        status =
            read_object(call, &(dk_storage_request){.url = url, .bytes = &byte, .nbytes = 1}, err);
    if (status == DK_EIO && response->status == 403 && is_unlisted(call))
        return error_set(err, DK_ENOFILE, "%s: No such file or directory", url);
    DK_TRY(status);
    const dk_storage_entry entry = {.version = *response->etag ? response->etag : NULL,
                                    .nbytes = http_file_nbytes(response),
                                    .mtime_ns = response->mtime_ns};
    return storage_report(call->request, entry, err);
}

/* ---- writing ---- */

static struct s3_request put_of(const dk_storage_request *request)
{
    return (struct s3_request){.method = "PUT", .body = request->bytes, .nbody = request->nbytes};
}

static dk_status write_object(struct s3_call *call, dk_error *err)
{
    const dk_storage_request *request = call->request;
    const char *etag = call->response.etag;
    DK_TRY(publish_object(call, put_of(request), err));
    return storage_report(
        request, (dk_storage_entry){.version = *etag ? etag : NULL, .nbytes = request->nbytes},
        err);
}

/* Gives the text of an element of the response. */
static dk_status find_answer(struct s3_call *call, const char *name, struct text *out,
                             dk_error *err)
{
    if (*xml_text(xml_of(&call->response.text), name, out))
        return DK_OK;
    return out->failed ? error_nomem(err)
                       : error_set(err, DK_EIO, "%s: the server's answer has no %s",
                                   call->request->url, name);
}

static dk_status begin_upload(struct s3_call *call, struct text *id, dk_error *err)
{
    add_parameter(call, "uploads", "");
    DK_TRY(send_request(call, (struct s3_request){.method = "POST", .result = "UploadId"}, err));
    return find_answer(call, "UploadId", id, err);
}

static void name_part(struct s3_call *call, const char *id, int32_t number)
{
    text_printf(&call->query, "partNumber=%d", (int)number);
    add_parameter(call, "uploadId", id);
}

static dk_status upload_part(struct s3_call *call, dk_error *err)
{
    const dk_storage_request *request = call->request;
    name_part(call, request->argument, request->part);
    DK_TRY(send_request(call, put_of(request), err));
    s3_name_part(&call->value, call->response.etag, request->bytes, request->nbytes);
    if (call->value.failed)
        return error_nomem(err);
    return storage_report(request, (dk_storage_entry){.version = call->value.data}, err);
}

/* `etags` are each ended by a zero, and may be those of s3_name_part(). */
static dk_status end_upload(struct s3_call *call, const char *id, const char *etags, size_t nbytes,
                            dk_error *err)
{
    struct text body;
    text_init(&body, call->query.memory);
    text_puts(&body, "<CompleteMultipartUpload>");
    for (size_t at = 0, number = 1; at < nbytes; at++, number++) {
        text_printf(&body, "<Part><PartNumber>%zu</PartNumber><ETag>", number);
        for (; at < nbytes && etags[at] && etags[at] != '\t'; at++)
            text_printf(&body, strchr("<&", etags[at]) ? "&#%d;" : "%c", etags[at]);
        at += strnlen(etags + at, nbytes - at);
        text_puts(&body, "</ETag></Part>");
    }
    text_puts(&body, "</CompleteMultipartUpload>");
    add_parameter(call, "uploadId", id);
    const struct s3_request post = {.method = "POST",
                                    .result = "CompleteMultipartUploadResult",
                                    .body = body.data,
                                    .nbody = (int64_t)body.length};
    dk_status status = body.failed ? error_nomem(err) : publish_object(call, post, err);
    text_deinit(&body);
    return status;
}

/* Many servers ignore the condition, and some refuse it. */
static dk_status remove_object(struct s3_call *call, const char *version, dk_error *err)
{
    dk_error own = {0};
    const struct s3_request request = {.method = "DELETE", .if_match = version};
    dk_status status = send_request(call, request, &own);
    long code = status == DK_EIO && version ? call->response.status : 0;
    if (code == 412)
        return storage_changed(call->request->url, err);
    if (code == 400 || code == 501)
        return remove_object(call, NULL, err);
    return status == DK_OK || status == DK_ENOFILE ? DK_OK
                                                   : error_set(err, status, "%s", own.message);
}

static dk_status abort_upload(struct s3_call *call, const char *id, dk_error *err)
{
    call->query.length = 0;
    add_parameter(call, "uploadId", id);
    return remove_object(call, NULL, err);
}

static dk_status copy_parts(struct s3_call *call, const char *id, struct text *etags, dk_error *err)
{
    char range[64];
    int64_t nbytes = call->request->nbytes;
    const struct s3_request put = {.method = "PUT",
                                   .copy_source = call->request->argument,
                                   .copy_range = range,
                                   .result = "CopyPartResult"};
    for (int64_t at = 0; at < nbytes; at += COPY_PART_NBYTES) {
        int64_t end = nbytes - at < COPY_PART_NBYTES ? nbytes : at + COPY_PART_NBYTES;
        (void)snprintf(range, sizeof(range), "bytes=%lld-%lld", (long long)at, (long long)end - 1);
        name_part(call, id, (int32_t)(at / COPY_PART_NBYTES + 1));
        DK_TRY(send_request(call, put, err));
        DK_TRY(find_answer(call, "ETag", &call->value, err));
        text_append(etags, call->value.data, call->value.length + 1);
    }
    return etags->failed ? error_nomem(err) : end_upload(call, id, etags->data, etags->length, err);
}

static dk_status copy_large(struct s3_call *call, dk_error *err)
{
    struct storage_scope cleanup = {.is_cleanup = true};
    struct text id, etags;
    text_init(&id, call->query.memory);
    text_init(&etags, call->query.memory);
    dk_status status = begin_upload(call, &id, err);
    if (status == DK_OK && (status = copy_parts(call, id.data, &etags, err)) != DK_OK) {
        scope_enter(&cleanup);
        (void)abort_upload(call, id.data, NULL);
        scope_leave(&cleanup);
    }
    text_deinit(&etags);
    text_deinit(&id);
    return status;
}

/* Earlier releases pin no staged files (commit/object_run.h), and rely on the condition. */
static dk_status copy_object(struct s3_call *call, dk_error *err)
{
    const dk_storage_request *request = call->request;
    const struct s3_request put = {.method = "PUT",
                                   .copy_source = request->argument,
                                   .needs_source_bytes = request->nbytes > 0,
                                   .result = "CopyObjectResult"};
    return request->nbytes > COPY_NBYTES_MAX ? copy_large(call, err)
                                             : publish_object(call, put, err);
}

static dk_status dispatch(struct s3_call *call, dk_error *err)
{
    const dk_storage_request *request = call->request;
    switch (request->operation) {
    case DK_STORAGE_STAT:
        return stat_object(call, err);
    case DK_STORAGE_LIST:
    case DK_STORAGE_LIST_ALL:
        return list_objects(call, err);
    case DK_STORAGE_READ:
        return read_object(call, request, err);
    case DK_STORAGE_WRITE:
        return write_object(call, err);
    case DK_STORAGE_BEGIN_UPLOAD:
        DK_TRY(begin_upload(call, &call->value, err));
        return storage_report(request, (dk_storage_entry){.version = call->value.data}, err);
    case DK_STORAGE_UPLOAD_PART:
        return upload_part(call, err);
    case DK_STORAGE_END_UPLOAD:
        return end_upload(call, request->argument, request->bytes, (size_t)request->nbytes, err);
    case DK_STORAGE_ABORT_UPLOAD:
        return abort_upload(call, request->argument, err);
    case DK_STORAGE_COPY:
        return copy_object(call, err);
    case DK_STORAGE_REMOVE: /* DELETE without a key would remove the bucket */
        return *s3_key_of(request->url) ? remove_object(call, request->if_version, err) : DK_OK;
    case DK_STORAGE_CREDENTIALS:
        break;
    }
    return error_set(err, DK_EINVAL, "%s: S3 does not support this operation", request->url);
}

dk_status s3_call(dk_storage *storage, const dk_storage_request *request,
                  struct storage_answer *answer, dk_error *err)
{
    struct memory *memory = storage->arena.memory;
    struct s3_call call = {.storage = storage, .request = request};
    bool needs_key = request->operation > DK_STORAGE_LIST_ALL;
    if (needs_key && request->operation != DK_STORAGE_REMOVE && !*s3_key_of(request->url))
        return error_set(err, DK_EINVAL, "%s: is a bucket: name a file in it", request->url);
    http_response_init(&call.response, memory);
    text_init(&call.query, memory);
    text_init(&call.value, memory);
    dk_status status = dispatch(&call, err);
    *answer = (struct storage_answer){call.response.may_arrive_late, call.response.date_ns};
    text_deinit(&call.value);
    text_deinit(&call.query);
    http_response_deinit(&call.response);
    return status;
}
