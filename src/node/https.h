/* Terminates TLS for the HTTP server: accepts connections, and relays each one's plaintext through
 * a socket pair. libmicrohttpd's own HTTPS would need GnuTLS, a second TLS library beside OpenSSL.
 *
 * Thread: the loop's, which has SIGPIPE blocked or ignored. Nothing blocks. */
#ifndef NODE_HTTPS_H
#define NODE_HTTPS_H

#include <uv.h>

#include "base/memory.h"
#include "node/access.h"
#include "node/tls.h"

struct https;

struct https_options {
    const struct tls_files *files; /* the certificate and its key; clients show none */
    unsigned max_connections;
    unsigned stall_s;      /* a client that takes no bytes for so long is disconnected */
    int unread_nbytes;     /* the kernel's send buffer for a client */
    struct access *access; /* outlives the server; NULL: everybody is admitted */
    void *self;
    /* *Takes* `fd`, the plaintext side of a new connection. Closing it ends the connection. */
    void (*accepted)(void *self, int fd);
    void (*closed)(void *self); /* the last call, after https_close() */
};

/* Loads the certificate. Before https_listen() succeeds, https_free() undoes this.
 *
 * Errors: DK_EINVAL (the certificate or its key cannot be used), DK_ENOMEM. */
dk_status https_new(uv_loop_t *loop, struct memory *memory, const struct https_options *options,
                    struct https **out, dk_error *err) DK_NODISCARD;
void https_free(struct https *https);

/* Accepts connections at the listening socket `fd`, which it *takes* if it succeeds. Returns 0 or
 * libuv's error. */
int https_listen(struct https *https, int fd) DK_NODISCARD;
/* Closes the socket and all connections, and then frees it. */
void https_close(struct https *https);

#endif
