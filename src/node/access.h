/* Who may connect to the ports of a node. SECURITY.md says what that protects.
 *
 * Thread: the loop's. */
#ifndef NODE_ACCESS_H
#define NODE_ACCESS_H

#include <stddef.h>
#include <sys/types.h>

#include "node/address.h"

#define ACCESS_NUSERS_MAX 64

struct access {
    bool is_owner_only;
    void (*warn)(void *self, const char *text); /* once for each other user; may be NULL */
    void *self;
    uid_t warned[ACCESS_NUSERS_MAX];
    size_t nwarned;
};

/* Sets `is_owner_only` if the settings do.
 * Errors: DK_ENOTSUP (this system cannot enforce it), and those of settings_read(). */
dk_status access_configure(struct access *access, dk_error *err) DK_NODISCARD;

/* Decides on an accepted socket, before anything is read from it. A peer that `needs_certificate`
 * is no cause for a warning. `access` NULL admits all. */
bool access_admits(struct access *access, int fd, bool needs_certificate);

/* Decides on the Host header of an HTTP request, which may be NULL. A web page can make the owner's
 * browser connect by pointing its own domain at this machine. The server listens at `address`, for
 * which it was given the name `host`. */
bool access_admits_host(const struct access *access, const char *header, const char *host,
                        const struct node_address *address);

#endif
