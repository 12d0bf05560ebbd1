#include "local/processes/segment.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/write_file.h"
#include "graph/value.h"
#include "local/processes/pipe_message.h"
#include "platform/files.h"
#include "platform/scratch.h"

static int write_rebased(int fd, const struct piece *piece)
{
    char chunk[1024 * sizeof(int64_t)];
    for (size_t at = 0; at < piece->nbytes; at += sizeof(chunk)) {
        size_t nbytes = piece->nbytes - at < sizeof(chunk) ? piece->nbytes - at : sizeof(chunk);
        struct piece part = {(const char *)piece->data + at, nbytes, .base = piece->base};
        piece_copy(&part, chunk);
        int errnum = write_all_at(fd, chunk, nbytes, piece->offset + at);
        if (errnum)
            return errnum;
    }
    return 0;
}

/* Writing through the file is faster than through a mapping: no page is cleared or faulted in
 * first. */
static int write_pieces(const struct pieces *pieces, int fd)
{
    if (ftruncate(fd, (off_t)pieces->nbytes) != 0)
        return errno;
    scratch_prefer_huge(fd, pieces->nbytes);
    for (size_t i = 0; i < pieces->list.count; i++) {
        const struct piece *piece = piece_at(pieces, i);
        int errnum = piece->base ? write_rebased(fd, piece)
                                 : write_all_at(fd, piece->data, piece->nbytes, piece->offset);
        if (errnum)
            return errnum;
    }
    /* Whoever maps it can rely on it; where the system cannot seal, it is trusted. */
    scratch_seal(fd);
    return 0;
}

static dk_status report(dk_error *err, int errnum)
{
    if (errnum == EMFILE || errnum == ENFILE)
        return transfer_error(TRANSFER_FDS_LOST, err);
    if (errnum == ENOSPC)
        errnum = ENOMEM;
    return error_errno(err, errnum, "shared memory for a result");
}

dk_status pieces_share(const struct pieces *pieces, int *fd, dk_error *err)
{
    int created = scratch_open_memory("cdask-result");
    if (created < 0)
        return report(err, errno);
    int errnum = write_pieces(pieces, created);
    if (errnum) {
        close(created);
        return report(err, errnum);
    }
    *fd = created;
    return DK_OK;
}

dk_status pieces_put_on_disk(const struct pieces *pieces, struct memory *memory, int *fd,
                             dk_error *err)
{
    int created = memory_open_file(memory, pieces->nbytes);
    if (created < 0 && !atomic_load(&memory->is_asked_for))
        return pieces_share(pieces, fd, err);
    if (created < 0)
        return memory_take_disk_failure(memory, err) ? DK_EIO : error_nomem(err);
    int errnum = write_pieces(pieces, created);
    if (errnum) {
        close(created);
        return report(err, errnum);
    }
    file_start_writeback(created, 0, pieces->nbytes);
    *fd = created;
    return DK_OK;
}

bool segment_is_on_disk(int fd)
{
    return !scratch_is_memory(fd);
}

static dk_status wrap(struct memory *memory, void *data, size_t nbytes, bool is_mapped,
                      struct segment **out)
{
    struct segment *segment = memory_alloc(memory, sizeof(*segment));
    if (!segment)
        return DK_ENOMEM;
    atomic_init(&segment->refs, 1);
    segment->memory = memory;
    segment->data = data;
    segment->private_data = NULL;
    segment->nbytes = nbytes;
    segment->is_mapped = is_mapped;
    segment->is_kept = segment->is_on_disk = false;
    *out = segment;
    return DK_OK;
}

dk_status segment_map(struct memory *memory, int fd, size_t nbytes, struct segment **out)
{
    void *data = mmap(NULL, nbytes, PROT_READ, MAP_SHARED, fd, 0);
    if (data == MAP_FAILED)
        return DK_ENOMEM;
    dk_status status = wrap(memory, data, nbytes, true, out);
    if (status != DK_OK)
        munmap(data, nbytes);
    return status;
}

void segment_map_private(struct segment *segment, int fd)
{
    void *data =
        mmap(NULL, segment->nbytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_NORESERVE, fd, 0);
    segment->private_data = data == MAP_FAILED ? NULL : data;
}

dk_status segment_copy(struct memory *memory, const void *bytes, size_t nbytes,
                       struct segment **out)
{
    void *data = memory_alloc(memory, nbytes);
    if (!data)
        return DK_ENOMEM;
    if (nbytes)
        memcpy(data, bytes, nbytes);
    dk_status status = wrap(memory, data, nbytes, false, out);
    if (status != DK_OK)
        memory_free(memory, data, nbytes);
    return status;
}

void segment_keep(struct segment *segment, bool is_on_disk)
{
    segment->is_kept = true;
    segment->is_on_disk = is_on_disk;
    memory_count_file(segment->memory, is_on_disk, (int64_t)segment->nbytes);
}

struct segment *segment_ref(struct segment *segment)
{
    atomic_fetch_add_explicit(&segment->refs, 1, memory_order_relaxed);
    return segment;
}

void segment_unref(struct segment *segment)
{
    if (!segment)
        return;
    if (atomic_fetch_sub_explicit(&segment->refs, 1, memory_order_acq_rel) > 1)
        return;
    if (segment->is_kept)
        memory_count_file(segment->memory, segment->is_on_disk, -(int64_t)segment->nbytes);
    if (segment->private_data)
        munmap(segment->private_data, segment->nbytes);
    if (segment->is_mapped) {
        munmap(segment->data, segment->nbytes);
    } else {
        memory_free(segment->memory, segment->data, segment->nbytes);
    }
    memory_free(segment->memory, segment, sizeof(*segment));
}

static void release(void *owner)
{
    segment_unref(owner);
}

struct buffer *segment_buffer(struct segment *segment, size_t offset, size_t nbytes)
{
    return buffer_wrap(segment->memory, (const char *)segment->data + offset, nbytes, release,
                       segment_ref(segment));
}

dk_status segment_private_bytes(struct segment *segment, size_t offset, size_t nbytes,
                                dk_value *out)
{
    struct lent_bytes lent = {(char *)segment->private_data + offset, release,
                              segment_ref(segment)};
    return value_lent(segment->memory, DK_KIND_BYTES, lent, nbytes, out);
}
