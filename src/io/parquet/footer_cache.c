#include "io/parquet/footer_cache.h"

/* A full cache is emptied. Half of the slots stay free, so that each search ends. */
#define NSLOTS     4096
#define NBYTES_MAX ((size_t)32 << 20)

struct footer_cache {
    struct memory *memory;
    pthread_mutex_t *lock;
    size_t count;
    size_t nbytes;
    struct parquet_footer *slots[NSLOTS];
};

struct footer_cache *footer_cache_new(struct memory *memory, pthread_mutex_t *lock)
{
    struct footer_cache *cache = memory_calloc(memory, sizeof(*cache));
    if (cache) {
        cache->memory = memory;
        cache->lock = lock;
    }
    return cache;
}

static void empty_cache(struct footer_cache *cache)
{
    for (size_t i = 0; i < NSLOTS && cache->count; i++) {
        cache->count -= cache->slots[i] != NULL;
        parquet_footer_free(cache->slots[i]);
        cache->slots[i] = NULL;
    }
    cache->nbytes = 0;
}

void footer_cache_clear(struct footer_cache *cache)
{
    pthread_mutex_lock(cache->lock);
    empty_cache(cache);
    pthread_mutex_unlock(cache->lock);
}

void footer_cache_free(struct footer_cache *cache)
{
    if (!cache)
        return;
    empty_cache(cache);
    memory_free(cache->memory, cache, sizeof(*cache));
}

/* The slot that has the token, or the free one where it belongs. */
static struct parquet_footer **find_slot(struct footer_cache *cache, struct token token)
{
    size_t at = token.lo % NSLOTS;
    while (cache->slots[at] && !token_equal(cache->slots[at]->token, token))
        at = (at + 1) % NSLOTS;
    return &cache->slots[at];
}

struct parquet_footer *footer_cache_get(struct footer_cache *cache, struct token token)
{
    pthread_mutex_lock(cache->lock);
    struct parquet_footer *found = *find_slot(cache, token);
    if (found)
        atomic_fetch_add(&found->nsharers, 1);
    pthread_mutex_unlock(cache->lock);
    return found;
}

static size_t estimate_nbytes(const struct parquet_footer *footer)
{
    return sizeof(*footer) + footer->bytes.nbytes +
           (size_t)footer->nelements * (sizeof(*footer->elements) + sizeof(*footer->fields)) +
           (size_t)footer->ngroups * (size_t)footer->nchunks * sizeof(struct parquet_chunk);
}

void footer_cache_put(struct footer_cache *cache, struct parquet_footer *footer)
{
    size_t nbytes = estimate_nbytes(footer);
    size_t allowance = (size_t)memory_cache_allowance(cache->memory);
    size_t most = allowance < NBYTES_MAX ? allowance : NBYTES_MAX;
    if (nbytes > most)
        return;
    pthread_mutex_lock(cache->lock);
    if (cache->count == NSLOTS / 2 || cache->nbytes + nbytes > most)
        empty_cache(cache);
    struct parquet_footer **slot = find_slot(cache, footer->token);
    if (!*slot) {
        atomic_fetch_add(&footer->nsharers, 1);
        *slot = footer;
        cache->count++;
        cache->nbytes += nbytes;
    }
    pthread_mutex_unlock(cache->lock);
}
