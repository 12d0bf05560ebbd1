/* Fetching the buffers of remote Arrow files before a scan reads them. */
#ifndef IO_IPC_PREFETCH_H
#define IO_IPC_PREFETCH_H

#include "io/ipc/contents.h"

/* The record batches of a scan that are on their way. */
struct ipc_prefetch {
    struct remote_file *file; /* NULL: it is local, and nothing is done */
    const struct ipc_contents *contents;
    struct vector fields; /* int32_t: those of the schema that are read */
    int64_t begin;        /* the rows of the scan */
    int64_t end;
    int32_t next;   /* the first batch that has not been requested */
    int64_t nbytes; /* of the batches from `current` up to there */
    int32_t current;
    bool has_read;
};

/* The scan is about to read batch `number`. Drops those before it, and fetches the wanted buffers
 * of this one and the next. It is a hint, which ignores a lack of memory. */
void ipc_prefetch_batch(struct ipc_prefetch *prefetch, int32_t number);

#endif
