#include "platform/peer_user.h"

#ifdef __APPLE__
bool peer_user_is_available(void)
{
    return false;
}

bool peer_user_find(int fd, uid_t *out)
{
    (void)fd, (void)out;
    return false;
}
#else
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <unistd.h>

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>

#include "platform/sockets.h"

union endpoint {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

static void copy_endpoint(const union endpoint *from, uint32_t address[4], uint16_t *port)
{
    *port = from->v4.sin_port; /* IPv6 has it there, too */
    if (from->any.sa_family == AF_INET6)
        memcpy(address, &from->v6.sin6_addr, sizeof(from->v6.sin6_addr));
    else
        address[0] = from->v4.sin_addr.s_addr;
}

/* The socket at `from` that is connected to `to`, or else one that listens there: sock_diag(7). */
static bool describe_socket(const union endpoint *from, const union endpoint *to,
                            struct inet_diag_msg *out)
{
    struct {
        struct nlmsghdr header;
        struct inet_diag_req_v2 body;
    } request = {{.nlmsg_len = sizeof(request),
                  .nlmsg_type = SOCK_DIAG_BY_FAMILY,
                  .nlmsg_flags = NLM_F_REQUEST},
                 {.sdiag_family = (uint8_t)from->any.sa_family,
                  .sdiag_protocol = IPPROTO_TCP,
                  .id.idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}}};
    struct {
        struct nlmsghdr header;
        struct inet_diag_msg body;
    } reply = {0};
    copy_endpoint(from, request.body.id.idiag_src, &request.body.id.idiag_sport);
    copy_endpoint(to, request.body.id.idiag_dst, &request.body.id.idiag_dport);
    int fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_SOCK_DIAG);
    if (fd < 0)
        return false;
    bool is_answered = send(fd, &request, sizeof(request), 0) > 0 &&
                       recv(fd, &reply, sizeof(reply), 0) == (ssize_t)sizeof(reply);
    close(fd);
    *out = reply.body;
    return is_answered && reply.header.nlmsg_type == SOCK_DIAG_BY_FAMILY;
}

/* A kernel without the module answers as for an unknown socket, so it is asked for a known one. */
bool peer_user_is_available(void)
{
    union endpoint own = {.v4 = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}}};
    socklen_t length = sizeof(own.v4);
    struct inet_diag_msg found;
    int fd = socket_open(AF_INET, SOCK_STREAM, false);
    if (fd < 0)
        return false;
    bool is_found = bind(fd, &own.any, length) == 0 && listen(fd, 1) == 0 &&
                    getsockname(fd, &own.any, &length) == 0 && describe_socket(&own, &own, &found);
    close(fd);
    return is_found;
}

/* A closed socket has no inode, and counts as root's. */
bool peer_user_find(int fd, uid_t *out)
{
    union endpoint own = {.v6 = {0}}, peer = {.v6 = {0}};
    socklen_t length = sizeof(own);
    struct inet_diag_msg found;
    if (getsockname(fd, &own.any, &length) != 0 || getpeername(fd, &peer.any, &length) != 0 ||
        !describe_socket(&peer, &own, &found))
        return false;
    *out = found.idiag_uid;
    return found.idiag_inode && found.idiag_state != TCP_LISTEN;
}
#endif
