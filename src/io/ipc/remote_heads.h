/* The heads of a remote file's messages. Each costs a request, so they are fetched together and
 * kept. */
#ifndef IO_IPC_REMOTE_HEADS_H
#define IO_IPC_REMOTE_HEADS_H

#include "io/ipc/contents.h"

/* Before the head of block `number` is read, of the `count` that a footer has at `blocks`: drops
 * the earlier heads, and fetches the next. It is a hint, which ignores a lack of memory. */
void ipc_prefetch_heads(struct remote_file *file, struct flat_in *footer, uint64_t blocks,
                        uint32_t count, uint32_t number);

/* Gives a batch its `block.head` and `bounds`, in the arena of the contents.   Errors: DK_ENOMEM.
 */
dk_status ipc_keep_head(struct ipc_contents *contents, const struct ipc_head *head,
                        struct ipc_batch *batch) DK_NODISCARD;

#endif
