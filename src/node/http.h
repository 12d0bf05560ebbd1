/* Answers GET and POST for a few pages, on the loop: HTTP itself is libmicrohttpd's, and
 * TLS is https.h's.
 *
 * Hostile clients are limited: by the bytes that a request's head may have, by how long a
 * connection may be silent, and by the number of connections, of which the most silent one goes
 * when there are too many. Nothing that comes with a request is kept after its answer.
 *
 * Thread: the loop's. Nothing blocks. */
#ifndef NODE_HTTP_H
#define NODE_HTTP_H

#include "base/text.h"
#include "node/access.h"
#include "node/listening.h"
#include "node/tls.h"
#include "wire/value.h"

struct http_server;
/* A POST request that is not answered yet. */
struct http_call;

/* How far somebody has read who follows a page: for the page to use. */
struct http_place {
    uint64_t at; /* begins as the number that was asked for by "?after=", or 0 */
    uint64_t seen;
    const char *of; /* what is asked for by "?of=", as text; "": nothing */
};

/* One of `write`, `follow`, `post`, `file` and `to` says what it is. */
struct http_page {
    const char *path; /* "/health"; "/logs/" stands for all of "/logs/ANYTHING.html" */
    const char *type; /* "text/plain; charset=utf-8" */
    void (*write)(void *self, struct text *out);
    /* It goes on: this is called once each time http_server_wake() is, for everybody who has read
     * what came before, and appends what is new. Who is slow misses calls, and who takes nothing
     * for some seconds is hung up on, so that nothing piles up here. */
    void (*follow)(void *self, struct http_place *place, struct text *out);
    /* Ends by one http_call_reply() or http_call_fail(), now or later. `body` lives until then. */
    void (*post)(void *self, struct wire_bytes body, struct http_call *call);
    const char *file; /* the path of the file that it shows, a document */
    const char *to;   /* where it leads to, relative to itself */
};

/* Something that never changes. */
struct http_file {
    const char *path; /* "/parts/page.js" */
    const char *type;
    const void *data;
    size_t nbytes;
};

struct http_options {
    const char *host; /* as listening.h has it */
    struct node_ports ports;
    const char *prefix; /* stands before each path: "/cluster"; documents without it lead there;
                           NULL: nothing does */
    const struct http_page *pages; /* these stay, as the prefix does */
    size_t npages;
    const struct http_file *files; /* these, too */
    size_t nfiles;
    const struct tls_files *tls; /* its certificate and key: then it is HTTPS. NULL: HTTP */
    struct access *access;       /* outlives the server; NULL: everybody is admitted */
    void *self;
    void (*closed)(void *self); /* the last call: the server is gone when it returns */
};

/* Listens and answers from now on. What is no page is answered 404, with a list of those there are.
 *
 * Errors: DK_EIO (the port is in use; no descriptors are left), DK_EINVAL (the certificate or its
 * key cannot be used), DK_ENOMEM; then there is no server.
 */
dk_status http_server_new(uv_loop_t *loop, struct memory *memory,
                          const struct http_options *options, struct http_server **out,
                          dk_error *err) DK_NODISCARD;
/* Whether it speaks HTTPS. */
bool http_server_is_secure(const struct http_server *server);
/* Where it listens.   Ownership: borrowed from the server. */
const struct node_address *http_server_address(const struct http_server *server);
/* Has those who follow a page called for; returns how many there are. */
size_t http_server_wake(struct http_server *server);
/* How much of its thread's processor it has taken, in seconds. */
double http_server_cpu_s(const struct http_server *server);
/* Answers with JSON, and ends the call; also after its peer or the server has gone. */
void http_call_reply(struct http_call *call, unsigned status, const struct wire_value *json);
/* The same with {"Error": message}. */
void http_call_fail(struct http_call *call, unsigned status, const char *message);
/* Closes it and its connections. A second call does nothing. */
void http_server_close(struct http_server *server);

#endif
