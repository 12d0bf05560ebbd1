/* What an Arrow file or stream has in it: its schema, and where its messages are.
 * Source: File.fbs and Message.fbs of Apache Arrow. */
#ifndef IO_IPC_CONTENTS_H
#define IO_IPC_CONTENTS_H

#include "base/error.h"
#include "base/vector.h"
#include "io/fs/input.h"
#include "io/ipc/schema.h"

/* A message: a head, which tells what it is, and a body with the values. */
struct ipc_block {
    int64_t begin; /* in the file */
    int64_t nhead;
    int64_t nbody;
    const char *head; /* a copy; NULL: it is read from the file */
};

#define IPC_BLOCK_NBYTES 24 /* in a footer */

/* Where the buffers of a field are in the body of a record batch. */
struct ipc_bounds {
    int64_t begin;
    int64_t end;
};

/* Words of categories. */
struct ipc_dictionary {
    struct ipc_block block;
    int64_t number;
    bool is_delta; /* they come behind those that there are, and else in their place */
};

struct ipc_batch {
    struct ipc_block block;
    int64_t first_row; /* in the file */
    int64_t nrows;
    int32_t ndictionaries;           /* those that count for it are the last ones among so many */
    bool is_packed;                  /* its buffers are compressed */
    const struct ipc_bounds *bounds; /* of each field; NULL: the file is local */
};

struct ipc_contents {
    struct arena arena;
    struct ipc_schema schema;
    struct vector dictionaries; /* struct ipc_dictionary */
    struct vector batches;      /* struct ipc_batch */
    int64_t nrows;
};

enum ipc_message { IPC_SCHEMA = 1, IPC_DICTIONARY, IPC_BATCH };

/* The head of a message while it is read, and again for the next one. */
struct ipc_head {
    struct vector bytes;
    struct flat_in in;
    enum ipc_message kind;
    uint64_t table; /* the schema, dictionary or record batch */
    int64_t nbody;
};

/* Reads a head from bytes that stay. False: it is damaged. */
bool ipc_head_parse(struct ipc_head *head, const char *bytes, size_t nbytes);

/* Reads a head. `path` is for messages.   Errors: DK_EIO, DK_EPARSE, DK_ENOMEM. */
dk_status ipc_head_read(struct ipc_head *head, struct fs_input input, int64_t begin, int64_t nbytes,
                        const char *path, dk_error *err) DK_NODISCARD;

/* Reads what the file behind `input` says of itself.   Errors: DK_EIO, DK_EPARSE, DK_ENOTSUP
 * (Feather of version 1, the other byte order), DK_ENOMEM. */
dk_status ipc_contents_read(struct memory *memory, struct fs_input input, int64_t nbytes,
                            const char *path, struct ipc_contents **out,
                            dk_error *err) DK_NODISCARD;
/* NULL is ignored. */
void ipc_contents_free(struct ipc_contents *contents);

static inline const struct ipc_batch *ipc_batch_at(const struct ipc_contents *contents, int32_t i)
{
    return &((const struct ipc_batch *)contents->batches.data)[i];
}

#endif
