/* A POST request inside http.c: its body is collected, its page is called, and its connection is
 * suspended until http_call_reply().
 *
 * Thread: the loop's. */
#ifndef NODE_HTTP_CALL_H
#define NODE_HTTP_CALL_H

#include <microhttpd.h>

#include "base/list.h"
#include "node/http.h"

struct http_call {
    struct list link;                  /* of the server's calls */
    struct MHD_Connection *connection; /* NULL: the request has ended */
    void (*wake)(void *server);        /* has the daemon run soon */
    void *server;
    struct memory *memory;
    struct text text; /* the request's body, then the reply's */
    unsigned status;  /* of the reply; 0: there is none yet */
    bool is_pending;  /* its page has it */
    bool is_suspended;
};

/* NULL when out of memory. */
struct http_call *http_call_new(struct memory *memory, struct MHD_Connection *connection,
                                void (*wake)(void *server), void *server);
/* Takes a part of the body. */
void http_call_receive(struct http_call *call, const char *bytes, size_t nbytes);
/* The body is complete. Returns whether the reply is there; if not, the connection is suspended. */
bool http_call_run(struct http_call *call, const struct http_page *page, void *self);
/* The daemon cannot stop while a connection is suspended. */
void http_call_resume(struct http_call *call);
/* The request has ended. A call that its page still has is freed by the reply. */
void http_call_end(struct http_call *call);

#endif
