#include "io/csv/read_ahead.h"

#include <string.h>

/* Decompressed at a time. The ring holds that, as much for the scan, and what the scan has left. */
#define STEP_NBYTES ((size_t)1 << 20)
#define RING_NBYTES (3 * STEP_NBYTES)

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
    char *ring;
};

static size_t count_ready(const struct csv_ahead *ahead)
{
    return atomic_load(&ahead->nwritten) - atomic_load(&ahead->nread);
}

/* Only the last step is short, so no step wraps around. */
static void decompress_step(struct source_ahead *self)
{
    struct csv_ahead *ahead = (struct csv_ahead *)self;
    size_t ngot = 0;
    pthread_mutex_lock(&ahead->lock);
    if (!atomic_load(&ahead->has_ended) && count_ready(ahead) + STEP_NBYTES <= RING_NBYTES) {
        char *to = ahead->ring + atomic_load(&ahead->nwritten) % RING_NBYTES;
        ahead->status = csv_decoder_read(ahead->input->decoder, ahead->input, to, STEP_NBYTES,
                                         &ngot, &ahead->error);
        atomic_fetch_add(&ahead->nwritten, ngot);
        atomic_store(&ahead->has_ended, ngot < STEP_NBYTES);
    }
    pthread_mutex_unlock(&ahead->lock);
}

static void mark_written(struct source_ahead *self)
{
    struct csv_ahead *ahead = (struct csv_ahead *)self;
    ahead->mark = atomic_load(&ahead->has_ended) ? SIZE_MAX : atomic_load(&ahead->nwritten);
}

static bool has_next_chunk(const struct source_ahead *self)
{
    const struct csv_ahead *ahead = (const struct csv_ahead *)self;
    return atomic_load(&ahead->nread) + CSV_CHUNK_NBYTES <= ahead->mark;
}

dk_status csv_ahead_open(struct csv_input *input, struct source_ahead **out)
{
    if (!input->decoder || input->file->remote || input->file->nbytes < (int64_t)STEP_NBYTES / 4)
        return DK_OK;
    struct csv_ahead *ahead = input->ahead = memory_calloc(input->memory, sizeof(*ahead));
    if (!ahead)
        return DK_ENOMEM;
    ahead->calls = (struct source_ahead){decompress_step, mark_written, has_next_chunk};
    ahead->input = input;
    pthread_mutex_init(&ahead->lock, NULL);
    ahead->ring = memory_alloc(input->memory, RING_NBYTES);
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
    memory_free(ahead->input->memory, ahead->ring, RING_NBYTES);
    memory_free(ahead->input->memory, ahead, sizeof(*ahead));
}

static size_t take_ready(struct csv_ahead *ahead, char *out, size_t nbytes)
{
    size_t at = atomic_load(&ahead->nread) % RING_NBYTES, ready = count_ready(ahead);
    size_t count = ready < nbytes ? ready : nbytes;
    count = count < RING_NBYTES - at ? count : RING_NBYTES - at;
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
            decompress_step(&ahead->calls);
    }
    return DK_OK;
}
