#include "io/ipc/remote_heads.h"

#include "io/remote/remote_file.h"

#define HEADS_AT_ONCE   256
#define HEAD_NBYTES_MAX ((int64_t)1 << 20) /* that is fetched ahead: a footer may say anything */

void ipc_prefetch_heads(struct remote_file *file, struct flat_in *footer, uint64_t blocks,
                        uint32_t count, uint32_t number)
{
    struct byte_range ranges[HEADS_AT_ONCE];
    size_t nranges = 0;
    if (number % HEADS_AT_ONCE)
        return;
    remote_file_release(file, INT64_MAX);
    for (uint32_t i = number; i < count && i - number < HEADS_AT_ONCE; i++) {
        uint64_t at = blocks + (uint64_t)i * IPC_BLOCK_NBYTES;
        ranges[nranges] = (struct byte_range){(int64_t)flat_number(footer, at, 8),
                                              (int32_t)flat_number(footer, at + 8, 4)};
        nranges += ranges[nranges].nbytes <= HEAD_NBYTES_MAX;
    }
    remote_file_expect(file, ranges, nranges, 0, false);
}

/* Walks the buffers of a record batch, field by field. */
struct buffers {
    struct flat_in in;
    uint64_t all;
    uint32_t count;
    uint64_t variadic; /* the numbers of further buffers, for columns of views */
    uint32_t nvariadic;
    int32_t nviews;  /* that have been passed, */
    int64_t nbehind; /* and their further buffers */
};

static int64_t first_buffer(struct buffers *buffers, const struct ipc_field *field)
{
    for (; buffers->nviews < field->nviews && (uint32_t)buffers->nviews < buffers->nvariadic;
         buffers->nviews++) {
        uint64_t at = buffers->variadic + 8 * (uint64_t)buffers->nviews;
        buffers->nbehind += (int64_t)(flat_number(&buffers->in, at, 8) & INT32_MAX);
    }
    return field->buffer + buffers->nbehind;
}

/* Buffers that are damaged do not count: the scan reports them. */
static struct ipc_bounds bounds_of(struct buffers *buffers, int64_t first, int64_t end,
                                   int64_t nbody)
{
    struct ipc_bounds bounds = {0, 0};
    for (int64_t i = first; i < end && i < buffers->count; i++) {
        uint64_t at = buffers->all + 16 * (uint64_t)i;
        int64_t offset = (int64_t)flat_number(&buffers->in, at, 8);
        int64_t length = (int64_t)flat_number(&buffers->in, at + 8, 8);
        if (offset < 0 || length <= 0 || offset > nbody || length > nbody - offset)
            continue;
        bounds.begin = !bounds.end || offset < bounds.begin ? offset : bounds.begin;
        bounds.end = offset + length > bounds.end ? offset + length : bounds.end;
    }
    return bounds;
}

dk_status ipc_keep_head(struct ipc_contents *contents, const struct ipc_head *head,
                        struct ipc_batch *batch)
{
    const struct ipc_schema *schema = &contents->schema;
    struct buffers buffers = {.in = head->in};
    char *bytes = arena_alloc(&contents->arena, head->bytes.count);
    struct ipc_bounds *bounds =
        arena_alloc(&contents->arena, (size_t)schema->nfields * sizeof(*bounds));
    if (!bytes || !bounds)
        return DK_ENOMEM;
    batch->block.head = memcpy(bytes, head->bytes.data, head->bytes.count);
    batch->bounds = bounds;
    buffers.all = flat_items(&buffers.in, head->table, 2, 16, &buffers.count);
    buffers.variadic = flat_items(&buffers.in, head->table, 4, 8, &buffers.nvariadic);
    for (int32_t i = 0; i < schema->nfields; i++) {
        int64_t first = first_buffer(&buffers, &schema->fields[i]);
        int64_t end =
            i + 1 < schema->nfields ? first_buffer(&buffers, &schema->fields[i + 1]) : INT64_MAX;
        bounds[i] = bounds_of(&buffers, first, end, batch->block.nbody);
    }
    return DK_OK;
}
