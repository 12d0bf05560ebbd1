/* Takes a lock from a thread that will not release it, such as Python's GIL in a call that never
 * returns. A signal makes the thread release the lock and sleep for good. What it was changing
 * stays half changed, so this is for a process that saves what it can and ends.
 * Signals belong to the process, so one thread at a time may call this. */
#ifndef PLATFORM_PARKING_H
#define PLATFORM_PARKING_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>

/* Both are about the calling thread, and are called in a signal handler. */
struct parking_lock {
    int (*is_held)(void);
    void *(*release)(void);
};

/* Parks the thread if it holds the lock. Otherwise it goes on, but a system call of its may fail
 * with EINTR. `is_parked` is set before the lock is released, since its next holder may act before
 * this returns. False: it was not parked, or did not answer in time. Blocks: up to a second. */
bool parking_park(pthread_t thread, const struct parking_lock *lock, atomic_bool *is_parked);

#endif
