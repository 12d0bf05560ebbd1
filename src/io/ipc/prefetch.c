#include "io/ipc/prefetch.h"

#include "io/remote/remote_file.h"

#define BATCHES_AHEAD_MAX 256

static struct byte_range range_of(const struct ipc_prefetch *prefetch, int32_t number, size_t field)
{
    const struct ipc_batch *batch = ipc_batch_at(prefetch->contents, number);
    struct ipc_bounds bounds = batch->bounds[((const int32_t *)prefetch->fields.data)[field]];
    return (struct byte_range){batch->block.begin + batch->block.nhead + bounds.begin,
                               bounds.end - bounds.begin};
}

static int64_t nbytes_of(const struct ipc_prefetch *prefetch, int32_t number)
{
    int64_t nbytes = 0;
    for (size_t i = 0; i < prefetch->fields.count; i++)
        nbytes += range_of(prefetch, number, i).nbytes;
    return nbytes;
}

/* A batch that other partitions have rows of stays in the cache for them. */
static void request_batch(const struct ipc_prefetch *prefetch, int32_t number,
                          struct vector *ranges)
{
    const struct ipc_batch *batch = ipc_batch_at(prefetch->contents, number);
    struct byte_range *all = ranges->data;
    for (size_t i = 0; i < prefetch->fields.count; i++)
        all[i] = range_of(prefetch, number, i);
    remote_file_expect(prefetch->file, all, prefetch->fields.count, number,
                       batch->first_row < prefetch->begin ||
                           batch->first_row + batch->nrows > prefetch->end);
}

static bool has_batch(const struct ipc_prefetch *prefetch, int32_t number)
{
    return (size_t)number < prefetch->contents->batches.count &&
           ipc_batch_at(prefetch->contents, number)->first_row < prefetch->end;
}

void ipc_prefetch_batch(struct ipc_prefetch *prefetch, int32_t number)
{
    struct vector ranges;
    if (!prefetch->file)
        return;
    remote_file_release(prefetch->file, number);
    for (; prefetch->current < number; prefetch->current++)
        prefetch->nbytes -=
            prefetch->current < prefetch->next ? nbytes_of(prefetch, prefetch->current) : 0;
    prefetch->next = prefetch->next < number ? number : prefetch->next;
    /* The first rows may be all that is wanted, unless the scan has gone beyond them. */
    int64_t room = prefetch->has_read || prefetch->begin ? remote_file_room(prefetch->file) : 0;
    prefetch->has_read = true;
    vector_init(&ranges, prefetch->fields.memory, sizeof(struct byte_range));
    if (vector_reserve(&ranges, prefetch->fields.count) != DK_OK)
        return;
    while (has_batch(prefetch, prefetch->next) && prefetch->next - number < BATCHES_AHEAD_MAX &&
           (prefetch->next == number || prefetch->nbytes < room)) {
        request_batch(prefetch, prefetch->next, &ranges);
        prefetch->nbytes += nbytes_of(prefetch, prefetch->next++);
    }
    vector_deinit(&ranges);
}
