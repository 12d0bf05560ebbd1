/* Any bytes as the head of a remote file's record batch: the ranges to fetch lie within its body.
 */
#include <stdlib.h>

#include "io/ipc/remote_heads.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

#define NFIELDS 4

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    struct ipc_field fields[NFIELDS] = {
        {.buffer = 0}, {.buffer = 2}, {.buffer = 4, .nviews = 1}, {.buffer = 6, .nviews = 2}};
    struct ipc_contents contents = {.schema = {.fields = fields, .nfields = NFIELDS}};
    struct ipc_head head = {0};
    struct memory *memory = nbytes ? memory_new(NULL, 64 << 20) : NULL;
    if (!memory)
        return 0;
    arena_init(&contents.arena, memory);
    vector_init(&head.bytes, memory, 1);
    if (vector_append(&head.bytes, bytes, nbytes) == DK_OK &&
        ipc_head_parse(&head, head.bytes.data, nbytes)) {
        struct ipc_batch batch = {.block.nbody = head.nbody};
        bool is_kept = ipc_keep_head(&contents, &head, &batch) == DK_OK;
        for (int i = 0; is_kept && i < NFIELDS; i++) {
            struct ipc_bounds bounds = batch.bounds[i];
            if (bounds.begin < 0 || bounds.begin > bounds.end || bounds.end > head.nbody)
                abort();
        }
    }
    vector_deinit(&head.bytes);
    arena_deinit(&contents.arena);
    memory_close(memory);
    return 0;
}
