/* The user at the other end of a TCP connection within this machine. */
#ifndef PLATFORM_PEER_USER_H
#define PLATFORM_PEER_USER_H

#include <stdbool.h>
#include <sys/types.h>

/* Whether this system can tell. Only Linux does, and a sandbox may forbid it. */
bool peer_user_is_available(void);
/* False: it cannot tell, the peer is on another host or in another network namespace, or the peer
 * has already closed its socket. */
bool peer_user_find(int fd, uid_t *out);

#endif
