#include "io/csv/gzip_queue.h"

/* Of the file, for a chunk. The first ones are short, as the compression ratio is not known yet. */
#define FIRST_RANGE_NBYTES ((int64_t)128 << 10)
#define RANGE_NBYTES_MIN   ((int64_t)16 << 10)
#define SYMBOLS_NBYTES     (GZIP_CHUNK_SYMBOLS * sizeof(uint16_t))

/* Chunks are numbered in the order of the file, and share a ring of slots. */
struct gzip_queue {
    struct memory *memory;
    struct fs_input file;
    int64_t file_nbytes;
    int64_t planned_end; /* in the file */
    int64_t range_nbytes;
    int64_t decoder_bit;
    size_t width;
    size_t npassed; /* by the decoder */
    size_t nready;
    size_t nplanned;
    size_t nslots;
    struct gzip_chunk slots[];
};

static size_t queue_nbytes(size_t nslots)
{
    return sizeof(struct gzip_queue) + nslots * sizeof(struct gzip_chunk);
}

static struct gzip_chunk *chunk_at(struct gzip_queue *queue, size_t number)
{
    return &queue->slots[number % queue->nslots];
}

static void plan_round(struct gzip_queue *queue)
{
    if (queue->planned_end <= queue->decoder_bit / 8)
        queue->planned_end = queue->decoder_bit / 8 + queue->range_nbytes;
    while (queue->nplanned < queue->nready + queue->width &&
           queue->nplanned < queue->npassed + queue->nslots &&
           queue->planned_end < queue->file_nbytes) {
        struct gzip_chunk *chunk = chunk_at(queue, queue->nplanned++);
        chunk->count = 0;
        chunk->begin_bit = 8 * queue->planned_end;
        queue->planned_end += queue->range_nbytes;
        chunk->end_bit = 8 * queue->planned_end;
    }
}

struct gzip_queue *gzip_queue_new(struct memory *memory, struct fs_input file, int64_t file_nbytes,
                                  size_t width)
{
    size_t nslots = 2 * width + 1;
    struct gzip_queue *queue = memory_calloc(memory, queue_nbytes(nslots));
    if (!queue)
        return NULL;
    *queue = (struct gzip_queue){.memory = memory,
                                 .file = file,
                                 .file_nbytes = file_nbytes,
                                 .range_nbytes = FIRST_RANGE_NBYTES,
                                 .width = width,
                                 .nslots = nslots};
    plan_round(queue);
    return queue;
}

void gzip_queue_free(struct gzip_queue *queue)
{
    if (!queue)
        return;
    for (size_t i = 0; i < queue->nslots; i++)
        memory_free(queue->memory, queue->slots[i].symbols, SYMBOLS_NBYTES);
    memory_free(queue->memory, queue, queue_nbytes(queue->nslots));
}

void gzip_queue_inflate(struct gzip_queue *queue, size_t i)
{
    if (queue->nready + i >= queue->nplanned)
        return;
    struct gzip_chunk *chunk = chunk_at(queue, queue->nready + i);
    if (!chunk->symbols)
        chunk->symbols = memory_alloc_bulk(queue->memory, SYMBOLS_NBYTES);
    if (chunk->symbols)
        gzip_chunk_inflate(chunk, queue->memory, queue->file);
}

void gzip_queue_end_round(struct gzip_queue *queue)
{
    int64_t ncompressed = 0, nsymbols = 0;
    for (; queue->nready < queue->nplanned; queue->nready++) {
        const struct gzip_chunk *chunk = chunk_at(queue, queue->nready);
        ncompressed += chunk->count ? (chunk->end_bit - chunk->begin_bit) / 8 : 0;
        nsymbols += (int64_t)chunk->count;
    }
    if (nsymbols > ncompressed) {
        int64_t nbytes = ncompressed * (int64_t)GZIP_PLANNED_NBYTES / nsymbols;
        queue->range_nbytes = nbytes > RANGE_NBYTES_MIN ? nbytes : RANGE_NBYTES_MIN;
    }
    plan_round(queue);
}

const struct gzip_chunk *gzip_queue_find(struct gzip_queue *queue, int64_t bit)
{
    queue->decoder_bit = bit;
    for (; queue->npassed < queue->nready; queue->npassed++) {
        const struct gzip_chunk *chunk = chunk_at(queue, queue->npassed);
        if (chunk->begin_bit >= bit)
            return chunk->begin_bit == bit && chunk->count >= DEFLATE_WINDOW ? chunk : NULL;
    }
    return NULL;
}

bool gzip_queue_is_ahead(const struct gzip_queue *queue)
{
    return queue->npassed + 1 < queue->nready || queue->nready == queue->nplanned;
}
