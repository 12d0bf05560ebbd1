/* The request that makes an object appear: a PUT, a copy, or the completion of an upload. If its
 * answer is lost, the next attempt fails on the first one's effect, which this then recognises. */
#include <stdio.h>
#include <stdlib.h>

#include "io/remote/s3.h"
#include "platform/libc.h"
#include "platform/machine.h"

#define COMPARED_NBYTES ((int64_t)8 << 20)

struct publishing {
    dk_storage *storage;
    const dk_storage_request *request;
    struct s3_request write;
    struct http_response *response;
    struct http_response look;   /* to the requests that only ask */
    char tag[HEADER_NBYTES_MAX]; /* of the object that is there */
    int64_t nbytes;
};

void s3_name_part(struct text *out, const char *etag, const void *bytes, int64_t nbytes)
{
    char digest[33];
    token_text(token_of(bytes, (size_t)nbytes), digest);
    text_printf(out, "%s\t%lld %s", etag, (long long)nbytes, digest);
}

/* ---- whose object it is ---- */

static dk_status find_object(struct publishing *publishing, dk_error *err)
{
    const struct s3_request head = {.method = "HEAD", .url = publishing->write.url};
    DK_TRY(s3_send(publishing->storage, &head, NULL, &publishing->look, err));
    memcpy(publishing->tag, publishing->look.etag, sizeof(publishing->tag));
    publishing->nbytes = publishing->look.length;
    return DK_OK;
}

/* Of a range of the object, or with `source` of that file. False: it cannot be read. */
static bool hash_range(struct publishing *publishing, const char *source, int64_t offset,
                       int64_t nbytes, struct token *out)
{
    struct memory *memory = publishing->storage->arena.memory;
    const struct s3_request get = {.method = "GET",
                                   .url = source ? source : publishing->write.url,
                                   .if_match = source ? NULL : publishing->tag};
    const dk_storage_request read = {.url = get.url,
                                     .offset = offset,
                                     .nbytes = nbytes,
                                     .bytes = memory_alloc_bulk(memory, (size_t)nbytes)};
    bool is_read =
        read.bytes && s3_send(publishing->storage, &get, &read, &publishing->look, NULL) == DK_OK;
    if (is_read)
        *out = token_of(read.bytes, (size_t)nbytes);
    memory_free(memory, read.bytes, (size_t)nbytes);
    return is_read;
}

static bool has_same_bytes(struct publishing *publishing)
{
    const dk_storage_request *request = publishing->request;
    bool is_same = publishing->nbytes == request->nbytes;
    for (int64_t at = 0; is_same && at < request->nbytes; at += COMPARED_NBYTES) {
        int64_t left = request->nbytes - at,
                count = left < COMPARED_NBYTES ? left : COMPARED_NBYTES;
        struct token found = token_none(), sent = token_none();
        if (request->operation == DK_STORAGE_COPY)
            is_same = hash_range(publishing, request->argument, at, count, &sent);
        else
            sent = token_of((const char *)request->bytes + at, (size_t)count);
        is_same =
            is_same && hash_range(publishing, NULL, at, count, &found) && token_equal(found, sent);
    }
    return is_same;
}

/* By what s3_name_part() has noted of them. */
static bool has_same_parts(struct publishing *publishing)
{
    const char *at = publishing->request->bytes, *end = at + publishing->request->nbytes;
    int64_t offset = 0;
    if (at == end || end[-1])
        return false;
    for (; at < end; at += strlen(at) + 1) {
        char *noted = strchr(at, '\t'), digest[33];
        int64_t nbytes = noted ? strtoll(noted, &noted, 10) : 0;
        struct token found = token_none();
        if (nbytes <= 0 || nbytes > publishing->nbytes - offset || *noted != ' ' ||
            !hash_range(publishing, NULL, offset, nbytes, &found))
            return false;
        token_text(found, digest);
        if (strcmp(noted + 1, digest) != 0)
            return false;
        offset += nbytes;
    }
    return offset == publishing->nbytes;
}

/* Two writers may append the same bytes, so these decide only where the object has no mark. */
static bool has_own_object(struct publishing *publishing)
{
    const char *mark = publishing->look.mark;
    if (*mark)
        return publishing->write.mark && strcmp(mark, publishing->write.mark) == 0;
    return publishing->request->operation == DK_STORAGE_END_UPLOAD ? has_same_parts(publishing)
                                                                   : has_same_bytes(publishing);
}

/* An upload that still has its parts has not been completed. */
static bool has_open_upload(struct publishing *publishing)
{
    const struct s3_request list = {
        .method = "GET", .url = publishing->write.url, .query = publishing->write.query};
    if (!*list.query || s3_send(publishing->storage, &list, NULL, &publishing->look, NULL) != DK_OK)
        return false;
    struct xml_span body = xml_of(&publishing->look.text), part;
    return xml_next(&body, "Part", &part);
}

/* ---- conditions ---- */

static dk_status report_conflict(const struct publishing *publishing, dk_error *err)
{
    const char *url = publishing->write.url;
    return publishing->request->is_exclusive ? error_set(err, DK_EIO, "%s: File exists", url)
                                             : storage_changed(url, err);
}

static bool lacks_source_conditions(const struct publishing *publishing)
{
    const struct http_response *response = publishing->response;
    const struct s3_request *write = &publishing->write;
    if (!write->needs_source_bytes || (response->was_repeated && write->is_exclusive))
        return false;
    return response->status == 501 ? !write->is_exclusive && !write->if_match
                                   : response->status == 400 && response->text.length &&
                                         strstr(response->text.data, "copy-source-if");
}

static dk_status send_write(struct publishing *publishing, dk_error *err)
{
    dk_status status =
        s3_send(publishing->storage, &publishing->write, NULL, publishing->response, err);
    if (status != DK_EIO || !lacks_source_conditions(publishing))
        return status;
    publishing->write.needs_source_bytes = false;
    return send_write(publishing, err);
}

/* Some servers ignore conditions without saying so, and others refuse them. On these, another
 * writer may still come between this and the write. */
static dk_status check_conditions(struct publishing *publishing, dk_error *err)
{
    const struct s3_request *write = &publishing->write;
    dk_status status = find_object(publishing, err);
    if (status == DK_ENOFILE)
        return write->is_exclusive ? DK_OK : report_conflict(publishing, err);
    DK_TRY(status);
    bool holds = !write->is_exclusive &&
                 (!*publishing->tag || s3_are_same_tags(write->if_match, publishing->tag));
    return holds ? DK_OK : report_conflict(publishing, err);
}

static dk_status check_then_write(struct publishing *publishing, dk_error *err)
{
    struct s3_request *write = &publishing->write;
    DK_TRY(check_conditions(publishing, err));
    write->is_exclusive = false;
    write->if_match = NULL;
    return send_write(publishing, err);
}

/* Ceph may compare the quotes of If-Match with an ETag that has none. */
static bool refuses_quotes(struct publishing *publishing)
{
    const char *tag = publishing->write.if_match;
    return publishing->response->status == 412 && !publishing->response->was_repeated && tag &&
           *tag == '"' && find_object(publishing, NULL) == DK_OK &&
           s3_are_same_tags(tag, publishing->tag);
}

static dk_status send_conditions(struct publishing *publishing, dk_error *err)
{
    struct s3_request *write = &publishing->write;
    char bare[HEADER_NBYTES_MAX];
    if (!write->is_exclusive && !write->if_match)
        return send_write(publishing, err);
    dk_status status = check_conditions(publishing, err);
    /* The user may lack the right to get objects. Only the write's answer has a refusal's cause. */
    long code = publishing->look.status;
    if (status != DK_OK && !(status == DK_EIO && code >= 300 && code <= 403))
        return status;
    if ((status = send_write(publishing, err)) != DK_EIO)
        return status;
    if (publishing->response->status == 501)
        return check_then_write(publishing, err);
    if (!refuses_quotes(publishing))
        return status;
    (void)snprintf(bare, sizeof(bare), "%.*s", (int)strcspn(write->if_match + 1, "\""),
                   write->if_match + 1);
    write->if_match = bare;
    status = send_write(publishing, err);
    write->if_match = publishing->request->if_version;
    return status;
}

/* `failure` is the last attempt's. */
static dk_status judge_failure(struct publishing *publishing, const dk_error *failure,
                               dk_error *err)
{
    const struct s3_request *write = &publishing->write;
    struct http_response *response = publishing->response;
    struct xml_span body = xml_of(&response->text);
    bool lacks_upload = response->status == 404 && *write->query &&
                        memmem(body.at, (size_t)(body.end - body.at), "NoSuchUpload", 12);
    bool is_conflict = (response->status == 412 && (write->is_exclusive || write->if_match)) ||
                       (response->status == 404 && write->if_match && !lacks_upload);
    if (!response->was_repeated || !(is_conflict || lacks_upload) || has_open_upload(publishing))
        return is_conflict ? report_conflict(publishing, err)
                           : error_set(err, failure->status, "%s", failure->message);
    if (find_object(publishing, NULL) == DK_OK && has_own_object(publishing)) {
        memcpy(response->etag, publishing->tag, sizeof(response->etag));
        return DK_OK;
    }
    /* It may have been ours until another writer appended to it, so this is no conflict. */
    return error_set(err, DK_EIO,
                     "%s: the answer to the write was lost, and the file is another write's now or "
                     "cannot be read: check whether it has the new rows",
                     write->url);
}

dk_status s3_publish(dk_storage *storage, const dk_storage_request *request,
                     const struct s3_request *write, struct http_response *response, dk_error *err)
{
    struct publishing publishing = {
        .storage = storage, .request = request, .write = *write, .response = response};
    dk_error own = {0};
    char mark[17];
    publishing.write.is_exclusive = request->is_exclusive;
    publishing.write.if_match = request->is_exclusive ? NULL : request->if_version;
    if ((request->is_exclusive || request->if_version) && !*write->query) {
        (void)snprintf(mark, sizeof(mark), "%016llx",
                       (unsigned long long)hash_u64(machine_random()));
        publishing.write.mark = mark;
    }
    http_response_init(&publishing.look, storage->arena.memory);
    dk_status status = send_conditions(&publishing, &own);
    if (status == DK_EIO || status == DK_ENOFILE)
        status = judge_failure(&publishing, &own, err);
    else if (status != DK_OK)
        error_set(err, status, "%s", own.message);
    http_response_deinit(&publishing.look);
    return status;
}
