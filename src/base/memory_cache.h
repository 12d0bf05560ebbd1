/* Thread caches in front of memory_bulk.h, whose one lock all threads would otherwise take for each
 * buffer of each morsel.
 *
 * A thread finds its cache by a hash of its id, so there is no thread-local state. Nobody waits for
 * a cache: a thread that finds it in use does without. Caches hold blocks only while a computation
 * runs. */
#ifndef BASE_MEMORY_CACHE_H
#define BASE_MEMORY_CACHE_H

#include "base/memory_bulk.h"

#define CACHE_COUNT   64
#define CACHE_NBLOCKS 32
/* Larger blocks take so long to fill that the lock does not matter. */
#define CACHED_NBYTES ((size_t)1 << 20)

struct thread_cache {
    atomic_bool is_in_use;
    atomic_int count;
    size_t nbytes;
    struct {
        void *ptr;
        size_t capacity;
    } blocks[CACHE_NBLOCKS]; /* the oldest first */
};

struct memory_caches {
    struct memory_bulk *bulk;
    atomic_int nbusy;          /* computations that run */
    atomic_size_t most_nbytes; /* of each cache */
    struct thread_cache all[CACHE_COUNT];
};

void caches_init(struct memory_caches *caches, struct memory_bulk *bulk);
/* All caches together hold no more than `nbytes` from now on. */
void caches_set_limit(struct memory_caches *caches, size_t nbytes);

/* As bulk_alloc() and bulk_free(). */
void *caches_alloc(struct memory_caches *caches, size_t nbytes) DK_NODISCARD;
void caches_free(struct memory_caches *caches, void *ptr);

/* Around a computation. */
void caches_begin(struct memory_caches *caches);
void caches_end(struct memory_caches *caches);
/* Frees the blocks of the caches that are not in use. */
void caches_flush(struct memory_caches *caches);

/* How many bytes a block of bulk_alloc() has room for. It takes no lock. (memory_bulk.c) */
size_t bulk_capacity(void *ptr);

#endif
