#include "io/csv/nearby_row.h"

#include <string.h>

#include "platform/libc.h"

/* So much of a chunk is looked at. */
#define WINDOW_PART 16

/* Some bytes of a block's file at a time. */
struct window {
    struct csv_input input;
    char *bytes;
    size_t capacity;
    size_t nbytes;
};

/* To be followed by close_window(), unless it fails. */
static dk_status open_window(struct window *window, struct memory *memory,
                             const struct csv_source *source, int32_t block, int64_t offset,
                             size_t capacity, dk_error *err)
{
    const struct csv_file *file = &source->files[source->blocks[block].file];
    DK_TRY(csv_input_open(&window->input, memory, source, file, offset, err));
    window->capacity = capacity;
    window->bytes = memory_alloc(memory, capacity);
    if (window->bytes)
        return DK_OK;
    csv_input_close(&window->input);
    return error_nomem(err);
}

static dk_status read_window(struct window *window, int64_t end, dk_error *err)
{
    uint64_t left = (uint64_t)(end - window->input.at);
    return csv_input_raw(&window->input, window->bytes,
                         left < window->capacity ? (size_t)left : window->capacity, &window->nbytes,
                         err);
}

static void close_window(struct window *window)
{
    memory_free(window->input.memory, window->bytes, window->capacity);
    csv_input_close(&window->input);
}

/* 0: none is certain. */
static size_t find_row(const struct csv_source *source, const struct window *window,
                       int64_t outside_at)
{
    const char *end = memrchr(window->bytes, '\n', window->nbytes);
    if (end && end - window->bytes >= outside_at)
        return (size_t)(end - window->bytes) + 1;
    if (!end || !memchr(window->bytes, '"', window->nbytes))
        return 0;
    return csv_structure_certain_row(window->bytes, (uint32_t)(end - window->bytes) + 1,
                                     source->options.sep, source->options.return_is_text);
}

dk_status csv_nearby_row(struct memory *memory, const struct csv_source *source, int32_t block,
                         int64_t outside, int64_t *out, dk_error *err)
{
    struct window window;
    size_t capacity = source->tuning.chunk_nbytes / WINDOW_PART + WINDOW_PART;
    int64_t begin = source->blocks[block].begin;
    int64_t offset = begin > (int64_t)capacity ? begin - (int64_t)capacity : 0;
    DK_TRY(open_window(&window, memory, source, block, offset, capacity, err));
    dk_status status = read_window(&window, begin, err);
    size_t at = status == DK_OK ? find_row(source, &window, outside - offset) : 0;
    *out = at ? offset + (int64_t)at : -1;
    close_window(&window);
    return status;
}

dk_status csv_block_has_quotes(struct memory *memory, const struct csv_source *source,
                               int32_t block, bool *out, dk_error *err)
{
    const struct csv_block *range = &source->blocks[block];
    struct window window;
    dk_status status = DK_OK;
    uint8_t known = atomic_load(&source->quotes[block]);
    *out = known == CSV_HAS_QUOTES;
    if (known != CSV_QUOTES_UNKNOWN)
        return DK_OK;
    DK_TRY(open_window(&window, memory, source, block, range->begin,
                       (size_t)source->tuning.chunk_nbytes + 1, err));
    do {
        status = read_window(&window, range->end, err);
        *out = status == DK_OK && memchr(window.bytes, '"', window.nbytes);
    } while (status == DK_OK && !*out && window.nbytes);
    close_window(&window);
    if (status == DK_OK)
        atomic_store(&source->quotes[block], *out ? CSV_HAS_QUOTES : CSV_NO_QUOTES);
    return status;
}
