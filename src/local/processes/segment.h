/* Segments: the buffers of tables, and the large ones of packed objects, laid one after the other
 * in a memfd that processes share or, when small, inside a message.
 *
 * A mapped segment is memory of the system's, not of the ledger: several processes hold the same
 * bytes.
 */
#ifndef LOCAL_SEGMENT_H
#define LOCAL_SEGMENT_H

#include <cdask/value.h>

#include "column/pieces.h"

/* Segments below this size are copied into the message. */
#define SEGMENT_INLINE_NBYTES ((size_t)64 << 10)
/* Objects use segments from this size on in place. Smaller ones are cheap to copy, and a process
 * can have only some 65,000 mappings. */
#define SEGMENT_IN_PLACE_NBYTES ((size_t)1 << 20)

struct segment {
    atomic_int refs;
    struct memory *memory;
    void *data;
    void *private_data; /* the same bytes, copied on write; NULL: see segment_map_private() */
    size_t nbytes;
    bool is_mapped;
    bool is_kept;    /* by the calling process, for whom it counts */
    bool is_on_disk; /* then: not in memory */
};

/* Writes the segment into a new sealed memfd.
 * Errors: DK_EIO (no descriptor left, or the system's text), DK_ENOMEM (no memory for its pages).
 */
dk_status pieces_share(const struct pieces *pieces, int *fd, dk_error *err) DK_NODISCARD;

/* The same in a file without a name, where the ledger puts what does not fit into memory.
 * Errors: DK_EIO (`err` names the folder). */
dk_status pieces_put_on_disk(const struct pieces *pieces, struct memory *memory, int *fd,
                             dk_error *err) DK_NODISCARD;
/* Whether such a file is none of memory. */
bool segment_is_on_disk(int fd);

/* Maps a memfd, which may be closed after.   Errors: DK_ENOMEM. */
dk_status segment_map(struct memory *memory, int fd, size_t nbytes,
                      struct segment **out) DK_NODISCARD;
/* Maps the segment's memfd a second time, so that this process can write to it and nobody else sees
 * that. If the system refuses, `private_data` stays NULL. */
void segment_map_private(struct segment *segment, int fd);
/* A window of `private_data` as a bytes value that keeps the segment alive.   Errors: DK_ENOMEM. */
dk_status segment_private_bytes(struct segment *segment, size_t offset, size_t nbytes,
                                dk_value *out) DK_NODISCARD;
/* Copies bytes of a message.   Errors: DK_ENOMEM. */
dk_status segment_copy(struct memory *memory, const void *bytes, size_t nbytes,
                       struct segment **out) DK_NODISCARD;
/* The calling process keeps it for others, so it counts on its ledger until it goes. */
void segment_keep(struct segment *segment, bool is_on_disk);
struct segment *segment_ref(struct segment *segment);
void segment_unref(struct segment *segment);
/* A window as a buffer that keeps the segment alive; NULL when out of memory. */
struct buffer *segment_buffer(struct segment *segment, size_t offset, size_t nbytes) DK_NODISCARD;

#endif
