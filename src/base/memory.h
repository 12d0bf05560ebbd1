/* The ledger every allocation of the library goes through. Frees are sized, so the account is exact
 * without a header on any block. */
#ifndef BASE_MEMORY_H
#define BASE_MEMORY_H

#include <stdatomic.h>
#include <stdbool.h>

#include <cdask/memory.h>

#include "base/memory_bulk.h"
#include "base/memory_disk.h"

/* Smaller blocks are never on disk, and come from the allocator. */
#define BULK_NBYTES ((size_t)16 << 10)

struct memory {
    dk_allocator allocator;
    atomic_llong current;
    atomic_llong peak;
    atomic_llong holders; /* live blocks, and one for the owner until memory_close() */
    atomic_ullong serials;
    int64_t limit;       /* allocations beyond it fail; 0: none */
    atomic_llong shared; /* of `current`: with other processes, which no limit is for */
    atomic_llong budget; /* see memory_set_budget() */
    atomic_bool is_asked_for;
    struct memory_disk disk;
    bool has_bulk; /* large blocks are from there, not from the allocator */
    struct memory_bulk bulk;
};

/* A ledger on `allocator` (copied; NULL: malloc, and memory_bulk.h for large blocks), which also
 * gives the ledger's own bytes. NULL when out of memory. */
struct memory *memory_new(const dk_allocator *allocator, int64_t limit) DK_NODISCARD;
/* Gives the ledger up; it goes when its last block does, so blocks may outlive their owner. */
void memory_close(struct memory *memory);
dk_memory_use memory_use(const struct memory *memory);
/* Counts from 0 again: in a process that has just been forked, what is there is its parent's. */
void memory_inherit(struct memory *memory);

/* A number that the ledger has not given before, for what must not be taken for another thing that
 * once had its address. */
uint64_t memory_serial(struct memory *memory);

/* While more than `budget` bytes are in memory, blocks for the values of rows are taken from files
 * in `folder`. INT64_MAX: they never are. If nobody has asked for this budget (`is_asked_for`),
 * memory goes on where the disk fails, and all of the budget is used before the disk is.
 * Errors: DK_ENOMEM. */
dk_status memory_set_budget(struct memory *memory, int64_t budget, bool is_asked_for,
                            const char *folder) DK_NODISCARD;
/* Whether a block could not be had since the last call because the disk has failed; then `err` says
 * where and why. */
bool memory_take_disk_failure(struct memory *memory, dk_error *err);
/* Around a computation, which finds the memory warm that others have freed. While none runs, the
 * system may take it. */
void memory_begin(struct memory *memory);
void memory_end(struct memory *memory);
/* Gives the system what was freed and kept for other blocks. False: there was nothing. */
bool memory_give_back(struct memory *memory);
/* Around fork(), in both processes. */
void memory_hold(struct memory *memory);
void memory_let_go(struct memory *memory);

/* NULL when out of memory or over the limit; a request for 0 bytes gives a non-NULL block of 1. */
void *memory_alloc(struct memory *memory, size_t nbytes) DK_NODISCARD;
void *memory_calloc(struct memory *memory, size_t nbytes) DK_NODISCARD;
/* On failure the old block stays valid. */
void *memory_resize(struct memory *memory, void *ptr, size_t old_nbytes,
                    size_t new_nbytes) DK_NODISCARD;
/* `nbytes` as it was asked for; NULL is ignored. */
void memory_free(struct memory *memory, void *ptr, size_t nbytes);

/* The same for what grows with the rows and holds no pointers: beyond the budget, large blocks are
 * on disk, whose pages the system reads and drops as it likes. Such memory is one with that of
 * forked processes, so it must not change any more when others than its owner know of it. */
void *memory_alloc_bulk(struct memory *memory, size_t nbytes) DK_NODISCARD;
void *memory_resize_bulk(struct memory *memory, void *ptr, size_t old_nbytes,
                         size_t new_nbytes) DK_NODISCARD;

/* Says that these `nbytes` of such a block will all be written soon. */
void memory_prepare(struct memory *memory, void *ptr, size_t nbytes);

/* Whether so much is in memory that results should make room for tasks. */
static inline bool memory_is_short(const struct memory *memory)
{
    long long budget = atomic_load_explicit(&memory->budget, memory_order_relaxed);
    if (atomic_load_explicit(&memory->is_asked_for, memory_order_relaxed))
        budget /= 2;
    return atomic_load_explicit(&memory->current, memory_order_relaxed) > budget;
}
/* Whether the budget is so far away that nothing is going to disk soon. */
static inline bool memory_is_plenty(const struct memory *memory)
{
    return atomic_load_explicit(&memory->current, memory_order_relaxed) <
           atomic_load_explicit(&memory->budget, memory_order_relaxed) / 4;
}
/* The part of the budget for a cache that cannot spill, such as that of Parquet footers. */
static inline int64_t memory_cache_allowance(const struct memory *memory)
{
    return atomic_load_explicit(&memory->budget, memory_order_relaxed) / 64;
}
/* Moves a block to disk and returns its new place; NULL when it stays. Its pages are written at
 * once, so that the system can drop them whenever it wants to. */
void *memory_put_on_disk(struct memory *memory, void *ptr, size_t nbytes) DK_NODISCARD;

/* For processes that share bytes in files: one with space on disk (-1: memory_take_disk_failure()
 * says why there is none), and the account of those that this process keeps for others. */
int memory_open_file(struct memory *memory, size_t nbytes) DK_NODISCARD;
void memory_count_file(struct memory *memory, bool is_on_disk, int64_t change);
/* One of `nprocesses` forked ones: its part of what is left of the budget. */
void memory_part_budget(struct memory *memory, int32_t nprocesses);

/* Whether there may be anything on disk. */
static inline bool memory_has_disk(const struct memory *memory)
{
    return atomic_load_explicit(&memory->disk.nbytes, memory_order_relaxed) > 0;
}
/* Begins to read a part of a block, if that is on disk. */
void memory_fetch(struct memory *memory, const void *ptr, size_t nbytes);

#endif
