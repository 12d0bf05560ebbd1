/* One HTTP request and its response, on a connection that is kept alive. */
#ifndef IO_REMOTE_EXCHANGE_H
#define IO_REMOTE_EXCHANGE_H

#include "base/text.h"
#include "io/remote/storage.h"

struct transfers;

#define EXCHANGE_HEADERS_MAX (STORAGE_HEADERS_MAX + 4)
#define HEADER_NBYTES_MAX    256

struct http_request {
    const char *shown; /* the user's URL, for messages */
    const char *method;
    const char *url;
    const char *headers[EXCHANGE_HEADERS_MAX]; /* "Name: value" */
    size_t nheaders;
    const char *ca_file;  /* unless the storage names one; NULL: the system's */
    const char *proxy;    /* NULL: that of libcurl's variables */
    bool keeps_dots;      /* "." and ".." in the path are names */
    struct text *cookies; /* lines that are sent where they apply, and updated; NULL: none */
    const void *body;
    int64_t nbody;
    /* A range to ask for, and where its bytes go, even if the server sends the whole file.
     * NULL: the body of the response is text. */
    char *to;
    int64_t offset;
    int64_t nbytes;
    /* If not NULL, gets the body of a response with the status 200, until it returns false. */
    bool (*take_whole)(void *self, const char *bytes, size_t nbytes);
    void *self;
};

struct http_response {
    long status;
    int64_t length;      /* Content-Length; -1: none */
    int64_t range_begin; /* of Content-Range; -1: none */
    int64_t range_last;
    int64_t range_total;
    int64_t nreceived; /* bytes of the body */
    int64_t mtime_ns;  /* Last-Modified; 0: none */
    int64_t date_ns;   /* Date; 0: none */
    int64_t retry_after_s;
    char encoding[HEADER_NBYTES_MAX]; /* Content-Encoding */
    char etag[HEADER_NBYTES_MAX];
    char region[HEADER_NBYTES_MAX]; /* x-amz-bucket-region */
    char mark[HEADER_NBYTES_MAX];   /* x-amz-meta-cdask-write */
    struct text text;
    struct text location; /* absolute */
    bool may_retry;       /* the failure may pass */
    bool was_repeated;    /* an earlier PUT or POST may have had its effect */
    bool may_arrive_late; /* as in answer.h, of all requests that s3_send() has used it for */
};

void http_response_init(struct http_response *response, struct memory *memory);
void http_response_deinit(struct http_response *response);
/* Takes a line of the head, which may be any bytes. */
void http_response_read_header(struct http_response *response, const char *line, size_t nbytes);

/* One attempt, which follows no redirect. Any status of HTTP is DK_OK.
 * Errors: DK_EIO (no complete response), DK_ENOTSUP (no libcurl), DK_ECANCELED, DK_ENOMEM. */
dk_status http_exchange(dk_storage *storage, const struct http_request *request,
                        struct http_response *response, dk_error *err) DK_NODISCARD;

/* Calls `attempt` until it succeeds, leaves `response->may_retry` false, or has had `most`
 * attempts, with exponential back-off in between. */
dk_status http_retry(int32_t most, struct http_response *response,
                     dk_status (*attempt)(void *self, dk_error *err), void *self,
                     dk_error *err) DK_NODISCARD;

/* The error for a status other than success, with the server's `detail`. Sets `may_retry`. */
dk_status http_refusal(const char *shown, struct http_response *response, const char *detail,
                       dk_error *err);
/* The size of the whole file, after a request for a range. */
int64_t http_file_nbytes(const struct http_response *response);
/* If the response is complete, but only the beginning of the range, this leaves the request with
 * the rest.   Source: RFC 9110, 15.3.7. */
bool http_take_beginning(struct http_request *request, const struct http_response *response);
/* Whether the response has filled the request's range.   Errors: DK_EIO. */
dk_status http_check_range(const struct http_request *request, struct http_response *response,
                           dk_error *err) DK_NODISCARD;

void connections_close(struct transfers *transfers);

#endif
