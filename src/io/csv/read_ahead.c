#include "io/csv/read_ahead.h"

#include <string.h>

#include "io/csv/gzip_queue.h"

#define STEP_NBYTES ((size_t)256 << 10)
/* A round decompresses this, or as much for each of its chunks. */
#define ROUND_NBYTES GZIP_PLANNED_NBYTES
/* One would be no faster than the decoder, and more would wait for the scan. */
#define ASSISTANTS_MIN 2
#define ASSISTANTS_MAX 6
/* Each holds about 8 MiB, and they may take a sixteenth of the budget. */
#define BUDGET_PER_ASSISTANT ((int64_t)128 << 20)
/* Smaller files are read before the pipeline has filled. */
#define ASSISTED_NBYTES_MIN ((int64_t)2 << 20)

struct csv_ahead {
    struct source_ahead calls;
    struct csv_input *input;
    pthread_mutex_t lock; /* of the decoder, and of its failure */
    dk_status status;
    dk_error error;
    atomic_bool has_ended; /* the file, or by that failure */
    atomic_size_t nwritten;
    atomic_size_t nread;
    size_t mark; /* SIZE_MAX: at the end */
    size_t round_nbytes;
    char *ring;
};

/* It holds a round, as much for the scan, and what the scan has left. */
static size_t ring_nbytes(size_t round_nbytes)
{
    return 2 * round_nbytes + ROUND_NBYTES;
}

static size_t count_ready(const struct csv_ahead *ahead)
{
    return atomic_load(&ahead->nwritten) - atomic_load(&ahead->nread);
}

/* Only the last step is short, so no step wraps around. Unless the scan needs them now, blocks that
 * other threads are inflating are left for the next round. */
static bool decompress_step(struct csv_ahead *ahead, bool is_needed)
{
    struct csv_input *input = ahead->input;
    size_t ngot = 0, capacity = ring_nbytes(ahead->round_nbytes);
    pthread_mutex_lock(&ahead->lock);
    if (!atomic_load(&ahead->has_ended) && count_ready(ahead) + STEP_NBYTES <= capacity &&
        (is_needed || !input->chunks || gzip_queue_is_ahead(input->chunks))) {
        char *to = ahead->ring + atomic_load(&ahead->nwritten) % capacity;
        ahead->status =
            csv_decoder_read(input->decoder, input, to, STEP_NBYTES, &ngot, &ahead->error);
        atomic_fetch_add(&ahead->nwritten, ngot);
        atomic_store(&ahead->has_ended, ngot < STEP_NBYTES);
    }
    pthread_mutex_unlock(&ahead->lock);
    return ngot > 0;
}

static void decompress_round(struct source_ahead *self)
{
    struct csv_ahead *ahead = (struct csv_ahead *)self;
    size_t nsteps = ahead->round_nbytes / STEP_NBYTES;
    while (nsteps && decompress_step(ahead, false))
        nsteps--;
}

/* The decoder and the scan have a thread each. */
static size_t count_assistants(const struct csv_input *input, int32_t nthreads)
{
    int64_t budget = memory_use(input->memory).budget;
    int64_t count = nthreads - 2 < ASSISTANTS_MAX ? nthreads - 2 : ASSISTANTS_MAX;
    if (budget > 0 && count > budget / BUDGET_PER_ASSISTANT)
        count = budget / BUDGET_PER_ASSISTANT;
    bool suits = csv_decoder_is_gzip(input->decoder) && !input->file->bytes &&
                 input->file->nbytes >= ASSISTED_NBYTES_MIN;
    return suits && count >= ASSISTANTS_MIN ? (size_t)count : 0;
}

/* Without memory for them, the decoder works alone. */
static size_t recruit_assistants(struct source_ahead *self, int32_t nthreads)
{
    struct csv_ahead *ahead = (struct csv_ahead *)self;
    struct csv_input *input = ahead->input;
    if (input->chunks || atomic_load(&ahead->nwritten))
        return input->chunks ? ahead->round_nbytes / ROUND_NBYTES : 0;
    size_t count = count_assistants(input, nthreads);
    char *ring = count ? memory_alloc_bulk(input->memory, ring_nbytes(count * ROUND_NBYTES)) : NULL;
    if (!ring)
        return 0;
    memory_free(input->memory, ahead->ring, ring_nbytes(ahead->round_nbytes));
    ahead->ring = ring;
    ahead->round_nbytes = count * ROUND_NBYTES;
    input->chunks = gzip_queue_new(input->memory, input->raw, input->file->nbytes, count);
    return input->chunks ? count : 0;
}

static void inflate_chunk(struct source_ahead *self, size_t i)
{
    gzip_queue_inflate(((struct csv_ahead *)self)->input->chunks, i);
}

static void mark_written(struct source_ahead *self)
{
    struct csv_ahead *ahead = (struct csv_ahead *)self;
    if (ahead->input->chunks)
        gzip_queue_end_round(ahead->input->chunks);
    ahead->mark = atomic_load(&ahead->has_ended) ? SIZE_MAX : atomic_load(&ahead->nwritten);
}

static bool has_next_chunk(const struct source_ahead *self)
{
    const struct csv_ahead *ahead = (const struct csv_ahead *)self;
    return atomic_load(&ahead->nread) + CSV_CHUNK_NBYTES <= ahead->mark;
}

dk_status csv_ahead_open(struct csv_input *input, struct source_ahead **out)
{
    if (!input->decoder || input->file->remote || input->file->nbytes < (int64_t)STEP_NBYTES)
        return DK_OK;
    struct csv_ahead *ahead = input->ahead = memory_calloc(input->memory, sizeof(*ahead));
    if (!ahead)
        return DK_ENOMEM;
    ahead->calls = (struct source_ahead){decompress_round, mark_written, has_next_chunk,
                                         recruit_assistants, inflate_chunk};
    ahead->round_nbytes = ROUND_NBYTES;
    ahead->input = input;
    pthread_mutex_init(&ahead->lock, NULL);
    ahead->ring = memory_alloc(input->memory, ring_nbytes(ROUND_NBYTES));
    if (!ahead->ring)
        return DK_ENOMEM;
    *out = &ahead->calls;
    return DK_OK;
}

void csv_ahead_free(struct csv_ahead *ahead)
{
    if (!ahead)
        return;
    pthread_mutex_destroy(&ahead->lock);
    memory_free(ahead->input->memory, ahead->ring, ring_nbytes(ahead->round_nbytes));
    gzip_queue_free(ahead->input->chunks);
    ahead->input->chunks = NULL;
    memory_free(ahead->input->memory, ahead, sizeof(*ahead));
}

static size_t take_ready(struct csv_ahead *ahead, char *out, size_t nbytes)
{
    size_t capacity = ring_nbytes(ahead->round_nbytes);
    size_t at = atomic_load(&ahead->nread) % capacity, ready = count_ready(ahead);
    size_t count = ready < nbytes ? ready : nbytes;
    count = count < capacity - at ? count : capacity - at;
    memcpy(out, ahead->ring + at, count);
    atomic_fetch_add(&ahead->nread, count);
    return count;
}

dk_status csv_ahead_read(struct csv_ahead *ahead, char *out, size_t nbytes, size_t *ngot,
                         dk_error *err)
{
    for (*ngot = 0; *ngot < nbytes;) {
        bool has_ended = atomic_load(&ahead->has_ended);
        size_t count = take_ready(ahead, out + *ngot, nbytes - *ngot);
        *ngot += count;
        if (!count && has_ended) {
            if (ahead->status != DK_OK && err)
                *err = ahead->error;
            return ahead->status;
        }
        if (!count)
            decompress_step(ahead, true);
    }
    return DK_OK;
}
