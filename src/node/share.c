#include "node/share.h"

#include <assert.h>
#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/error.h"
#include "base/plain.h"
#include "platform/scratch.h"
#include "wire/unpack.h"

enum { KEY, HEADER, PROCESS, DESCRIPTOR, NBYTES, PLACES, INODE, NITEMS };

static int64_t inode_of(const struct stat *stat)
{
    return (int64_t)(stat->st_ino & INT64_MAX);
}

/* ---- putting ---- */

static dk_status place_frames(const struct wire_payload *payload, struct pieces *pieces)
{
    for (size_t i = 0; i < payload->nframes; i++) {
        struct wire_bytes frame = payload->frames[i];
        size_t place;
        DK_TRY(pieces_add(pieces, frame.data, frame.nbytes, &place));
    }
    return DK_OK;
}

static void deinit(struct share *share)
{
    pieces_deinit(&share->pieces);
    vector_deinit(&share->header);
}

dk_status share_put(struct memory *memory, const struct wire_payload *payload, struct share *out,
                    dk_error *err)
{
    out->fd = -1;
    pieces_init(&out->pieces, memory);
    vector_init(&out->header, memory, 1);
    struct wire_bytes header = payload->header;
    dk_status status = vector_append(&out->header, header.data, header.nbytes);
    if (status == DK_OK)
        status = place_frames(payload, &out->pieces);
    if (status == DK_OK)
        status = pieces_share(&out->pieces, &out->fd, err);
    if (status != DK_OK)
        deinit(out);
    struct stat stat;
    out->inode = status == DK_OK && fstat(out->fd, &stat) == 0 ? inode_of(&stat) : -1;
    return status;
}

void share_close(struct share *share)
{
    if (share->fd < 0)
        return;
    close(share->fd);
    deinit(share);
    share->fd = -1;
}

static struct wire_value list_places(const struct pieces *pieces, struct wire_builder *builder)
{
    struct wire_filling places = wire_begin_array(builder, pieces->list.count);
    for (size_t i = 0; i < pieces->list.count; i++) {
        struct wire_filling pair = wire_begin_array(builder, 2);
        wire_add(&pair, wire_int((int64_t)piece_at(pieces, i)->offset));
        wire_add(&pair, wire_int((int64_t)piece_at(pieces, i)->nbytes));
        wire_add(&places, wire_end_array(&pair));
    }
    return wire_end_array(&places);
}

struct wire_value share_wire(const struct share *share, struct wire_bytes key,
                             struct wire_builder *builder)
{
    struct wire_bytes header = {share->header.data, share->header.count};
    struct wire_filling entry = wire_begin_array(builder, NITEMS);
    wire_add(&entry, wire_packed(key));
    wire_add(&entry, wire_bin(header));
    wire_add(&entry, wire_int(getpid()));
    wire_add(&entry, wire_int(share->fd));
    wire_add(&entry, wire_int((int64_t)share->pieces.nbytes));
    wire_add(&entry, list_places(&share->pieces, builder));
    wire_add(&entry, wire_int(share->inode));
    return wire_end_array(&entry);
}

/* ---- taking ---- */

/* What an entry says. */
struct notice {
    struct wire_bytes header;
    int64_t process;
    int64_t descriptor;
    int64_t nbytes;
    int64_t inode;
    const struct wire_value *places;
};

static bool read_notice(const struct wire_value *entry, struct notice *out)
{
    if (entry->kind != WIRE_ARRAY || entry->count != NITEMS)
        return false;
    const struct wire_value *items = entry->as.items;
    if (items[HEADER].kind != WIRE_BIN || items[PLACES].kind != WIRE_ARRAY)
        return false;
    out->header = (struct wire_bytes){items[HEADER].as.bytes, items[HEADER].count};
    out->places = &items[PLACES];
    return wire_read_int(&items[PROCESS], &out->process) &&
           wire_read_int(&items[DESCRIPTOR], &out->descriptor) &&
           wire_read_int(&items[INODE], &out->inode) &&
           wire_read_int(&items[NBYTES], &out->nbytes) && out->nbytes > 0;
}

/* Memory that its owner can neither shrink nor write any more: else it could change or end under
 * our hands. */
static bool is_announced(int fd, const struct notice *notice)
{
    struct stat stat;
    return scratch_is_sealed(fd) && fstat(fd, &stat) == 0 && stat.st_size >= notice->nbytes &&
           inode_of(&stat) == notice->inode;
}

/* Nobody writes to the buffers of tables. */
static bool is_native(struct memory *memory, struct wire_bytes header)
{
    struct arena arena;
    struct wire_value map;
    arena_init(&arena, memory);
    bool is = wire_unpack(&arena, header, &map, NULL) == DK_OK &&
              wire_text_is(wire_find(&map, "serializer"), "cdask");
    arena_deinit(&arena);
    return is;
}

/* `*fd` is the caller's if it is not negative, also on failure. */
static dk_status map(struct memory *memory, const struct notice *notice, struct segment **out,
                     int *fd, dk_error *err)
{
    long long process = notice->process, descriptor = notice->descriptor;
    *fd = scratch_open_known(process, descriptor, notice->inode);
    if (*fd < 0)
        return error_set(err, DK_EIO, "descriptor %lld of process %lld: %s", descriptor, process,
                         plain_strerror(errno));
    if (!is_announced(*fd, notice))
        return error_set(err, DK_EIO,
                         "descriptor %lld of process %lld is not shared memory of a peer",
                         descriptor, process);
    return segment_map(memory, *fd, (size_t)notice->nbytes, out) == DK_OK ? DK_OK
                                                                          : error_nomem(err);
}

/* `frames` has room for those of the notice. */
static bool find_frames(const struct notice *notice, const struct segment *segment,
                        struct wire_bytes *frames)
{
    for (uint32_t i = 0; i < notice->places->count; i++) {
        const struct wire_value *pair = &notice->places->as.items[i];
        int64_t place, nbytes;
        if (pair->kind != WIRE_ARRAY || pair->count != 2 ||
            !wire_read_int(&pair->as.items[0], &place) ||
            !wire_read_int(&pair->as.items[1], &nbytes) || place < 0 || nbytes < 0 ||
            place > notice->nbytes || nbytes > notice->nbytes - place)
            return false;
        frames[i] = (struct wire_bytes){(const char *)segment->data + place, (size_t)nbytes};
    }
    return true;
}

static void ref_segment(void *self)
{
    segment_ref(self);
}

static void unref_segment(void *self)
{
    segment_unref(self);
}

static dk_status list_frames(const struct notice *notice, struct shared *out, dk_error *err)
{
    assert(out->segment);
    size_t nframes = notice->places->count;
    out->frames = memory_alloc(out->memory, nframes * sizeof(*out->frames));
    if (!out->frames)
        return error_nomem(err);
    out->payload = (struct wire_payload){notice->header, out->frames, nframes};
    if (find_frames(notice, out->segment, out->frames))
        return DK_OK;
    return error_set(err, DK_EPARSE, "the frames of a shared result are not inside it");
}

dk_status shared_adopt(struct memory *memory, const struct wire_value *entry, struct shared *out,
                       int *fd, dk_error *err)
{
    struct notice notice;
    *out = (struct shared){.memory = memory};
    *fd = -1;
    if (!read_notice(entry, &notice))
        return error_set(err, DK_EPARSE, "a malformed entry for shared memory");
    dk_status status = map(memory, &notice, &out->segment, fd, err);
    if (status == DK_OK)
        status = list_frames(&notice, out, err);
    if (status == DK_OK)
        return DK_OK;
    shared_close(out);
    if (*fd >= 0)
        close(*fd);
    return status;
}

dk_status shared_open(struct memory *memory, const struct wire_value *entry, struct shared *out,
                      dk_error *err)
{
    int fd;
    DK_TRY(shared_adopt(memory, entry, out, &fd, err));
    if (!is_native(memory, out->payload.header))
        segment_map_private(out->segment, fd);
    close(fd);
    return DK_OK;
}

struct wire_value shared_pass_on(const struct wire_value *entry, int fd,
                                 struct wire_builder *builder)
{
    struct wire_filling own = wire_begin_array(builder, NITEMS);
    for (int i = 0; i < NITEMS; i++)
        wire_add(&own, i == PROCESS      ? wire_int(getpid())
                       : i == DESCRIPTOR ? wire_int(fd)
                                         : entry->as.items[i]);
    return wire_end_array(&own);
}

void shared_close(struct shared *shared)
{
    memory_free(shared->memory, shared->frames, shared->payload.nframes * sizeof(*shared->frames));
    segment_unref(shared->segment);
    shared->frames = NULL;
    shared->segment = NULL;
}

struct wire_value shared_value(const struct shared *shared)
{
    return (struct wire_value){.kind = WIRE_SERIALIZED, .as.payload = &shared->payload};
}

static dk_status give_frame(void *self, struct wire_bytes frame, dk_value *out)
{
    struct segment *segment = self;
    size_t offset = (size_t)(frame.data - (const char *)segment->data);
    return segment_private_bytes(segment, offset, frame.nbytes, out);
}

struct payload_owner shared_owner(struct segment *segment)
{
    return (struct payload_owner){segment, ref_segment, unref_segment,
                                  segment->private_data ? give_frame : NULL};
}
