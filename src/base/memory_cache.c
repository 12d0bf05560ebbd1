#include "base/memory_cache.h"

#include <string.h>

#define CACHE_NBYTES_MAX ((size_t)4 << 20)
/* A block serves a request that leaves no more than this part of it unused. */
#define WASTED_PART 4

void caches_init(struct memory_caches *caches, struct memory_bulk *bulk)
{
    caches->bulk = bulk;
    atomic_init(&caches->nbusy, 0);
    atomic_init(&caches->most_nbytes, CACHE_NBYTES_MAX);
    for (struct thread_cache *cache = caches->all; cache < caches->all + CACHE_COUNT; cache++) {
        atomic_init(&cache->is_in_use, false);
        atomic_init(&cache->count, 0);
        cache->nbytes = 0;
    }
}

void caches_set_limit(struct memory_caches *caches, size_t nbytes)
{
    size_t each = nbytes / CACHE_COUNT;
    atomic_store(&caches->most_nbytes, each < CACHE_NBYTES_MAX ? each : CACHE_NBYTES_MAX);
}

static bool acquire_cache(struct thread_cache *cache)
{
    return !atomic_exchange_explicit(&cache->is_in_use, true, memory_order_acquire);
}

static void release_cache(struct thread_cache *cache)
{
    atomic_store_explicit(&cache->is_in_use, false, memory_order_release);
}

/* NULL: another thread is using it, or no computation runs. */
static struct thread_cache *acquire_own_cache(struct memory_caches *caches)
{
    uint64_t hash = (uint64_t)(uintptr_t)pthread_self() * UINT64_C(0x9e3779b97f4a7c15);
    struct thread_cache *cache = &caches->all[(hash >> 40) % CACHE_COUNT];
    bool is_busy = atomic_load_explicit(&caches->nbusy, memory_order_relaxed) > 0;
    return is_busy && acquire_cache(cache) ? cache : NULL;
}

static int count_blocks(const struct thread_cache *cache)
{
    return atomic_load_explicit(&cache->count, memory_order_relaxed);
}

static void *remove_block(struct thread_cache *cache, int i)
{
    void *ptr = cache->blocks[i].ptr;
    int count = count_blocks(cache) - 1;
    cache->nbytes -= cache->blocks[i].capacity;
    memmove(cache->blocks + i, cache->blocks + i + 1, (size_t)(count - i) * sizeof(*cache->blocks));
    atomic_store_explicit(&cache->count, count, memory_order_relaxed);
    return ptr;
}

/* The newest block is the most likely to be in the processor's cache. */
static void *take_fitting(struct thread_cache *cache, size_t nbytes)
{
    for (int i = count_blocks(cache) - 1; i >= 0; i--) {
        size_t capacity = cache->blocks[i].capacity;
        if (nbytes <= capacity && capacity - nbytes <= capacity / WASTED_PART)
            return remove_block(cache, i);
    }
    return NULL;
}

void *caches_alloc(struct memory_caches *caches, size_t nbytes)
{
    struct memory_bulk *bulk = caches->bulk;
    struct thread_cache *cache = nbytes <= CACHED_NBYTES ? acquire_own_cache(caches) : NULL;
    void *ptr = NULL;
    if (cache) {
        ptr = take_fitting(cache, nbytes);
        release_cache(cache);
    }
    return ptr ? ptr : bulk_alloc(bulk, nbytes);
}

void caches_free(struct memory_caches *caches, void *ptr)
{
    struct memory_bulk *bulk = caches->bulk;
    size_t capacity = bulk_capacity(ptr);
    size_t most = atomic_load_explicit(&caches->most_nbytes, memory_order_relaxed);
    bool fits = capacity <= CACHED_NBYTES && capacity <= most;
    struct thread_cache *cache = fits ? acquire_own_cache(caches) : NULL;
    if (!cache) {
        bulk_free(bulk, ptr);
        return;
    }
    while (count_blocks(cache) == CACHE_NBLOCKS || cache->nbytes + capacity > most)
        bulk_free(bulk, remove_block(cache, 0));
    int count = count_blocks(cache);
    cache->blocks[count].ptr = ptr;
    cache->blocks[count].capacity = capacity;
    cache->nbytes += capacity;
    atomic_store_explicit(&cache->count, count + 1, memory_order_relaxed);
    release_cache(cache);
}

void caches_flush(struct memory_caches *caches)
{
    for (struct thread_cache *cache = caches->all; cache < caches->all + CACHE_COUNT; cache++) {
        if (!count_blocks(cache) || !acquire_cache(cache))
            continue;
        while (count_blocks(cache))
            bulk_free(caches->bulk, remove_block(cache, count_blocks(cache) - 1));
        release_cache(cache);
    }
}

void caches_begin(struct memory_caches *caches)
{
    atomic_fetch_add(&caches->nbusy, 1);
}

void caches_end(struct memory_caches *caches)
{
    if (atomic_fetch_sub(&caches->nbusy, 1) == 1)
        caches_flush(caches);
}
