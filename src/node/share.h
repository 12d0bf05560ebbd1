/* Large payloads for peers of this machine: in shared memory, of which a message has only an entry:
 *
 *     [key, header, process, descriptor, bytes, [[place, bytes] of each frame], inode]
 *
 * The answer to get_data lists entries as "shared". So do scatter and update_data, in the order of
 * their data. The descriptor stays open until the peer has answered; if the sender gives up before,
 * the inode tells that the number is another file's. */
#ifndef NODE_SHARE_H
#define NODE_SHARE_H

#include "column/pieces.h"
#include "local/processes/segment.h"
#include "payload/value.h"
#include "wire/build.h"

/* Smaller ones travel in the answer itself. */
#define SHARE_NBYTES ((size_t)64 * 1024)

/* Smaller ones may be too many to stay mapped: a process has only some 65,000 mappings. */
#define SHARE_KEPT_NBYTES ((size_t)2 << 20)

/* A payload in shared memory. */
struct share {
    int fd; /* -1: it is in none */
    int64_t inode;
    struct pieces pieces;
    struct vector header; /* of char: the payload's */
};

/* Copies `payload` there, which may go then.   Thread: any.   Errors: DK_EIO, DK_ENOMEM. */
dk_status share_put(struct memory *memory, const struct wire_payload *payload, struct share *out,
                    dk_error *err) DK_NODISCARD;
/* One that was put, or {.fd = -1}. */
void share_close(struct share *share);
/* Its entry in the answer. */
struct wire_value share_wire(const struct share *share, struct wire_bytes key,
                             struct wire_builder *builder);

/* What a peer shares, mapped here. */
struct shared {
    struct memory *memory;
    struct segment *segment;
    struct wire_bytes *frames;
    struct wire_payload payload; /* of those; its header lies in the entry */
};

/* Maps what an entry that a peer has sent says; its key is the entry's first item.
 * Errors: DK_EPARSE (it is none), DK_EIO (we cannot open it), DK_ENOMEM; then there is nothing to
 * close. */
dk_status shared_open(struct memory *memory, const struct wire_value *entry, struct shared *out,
                      dk_error *err) DK_NODISCARD;
/* The same for a process that passes it on. It keeps `*fd` open for shared_pass_on(). */
dk_status shared_adopt(struct memory *memory, const struct wire_value *entry, struct shared *out,
                       int *fd, dk_error *err) DK_NODISCARD;
/* That entry with this process's descriptor. */
struct wire_value shared_pass_on(const struct wire_value *entry, int fd,
                                 struct wire_builder *builder);
/* What was made of it with its owner may stay. */
void shared_close(struct shared *shared);
/* For payload_unpack_value(). */
struct wire_value shared_value(const struct shared *shared);
/* Objects get the frames in the segment's private mapping, so the frames themselves never change.
 */
struct payload_owner shared_owner(struct segment *segment);

#endif
