/* Any bytes, read as the body of an HTTP request: they are an object or an error, and nothing
 * leaks. */
#include <stdlib.h>

#include "node/json_object.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    struct arena arena;
    struct wire_value object;
    struct memory *memory = memory_new(NULL, 0);
    if (!memory)
        abort();
    arena_init(&arena, memory);
    dk_status status =
        json_object_read(&arena, (struct wire_bytes){(const char *)bytes, nbytes}, &object, NULL);
    if (status == DK_OK ? object.kind != WIRE_MAP : status != DK_EPARSE)
        abort();
    arena_deinit(&arena);
    if (memory_use(memory).current)
        abort();
    memory_close(memory);
    return 0;
}
