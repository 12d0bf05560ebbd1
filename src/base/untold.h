/* Warnings of a context whose program has no function for them. They wait here, in a fixed room,
 * for dk_print() or dk_plot(). */
#ifndef BASE_UNTOLD_H
#define BASE_UNTOLD_H

#include <pthread.h>
#include <stddef.h>

#include <cdask/status.h>

#define UNTOLD_NBYTES (2 * DK_ERROR_MESSAGE_MAX)

struct untold_texts {
    char bytes[UNTOLD_NBYTES]; /* texts that differ, the oldest first, each with its terminator */
    size_t nbytes;
    size_t nlost; /* for which there was no room */
};

struct untold {
    pthread_mutex_t lock;
    struct untold_texts texts;
};

/* Keeps a text, as the function of a dk_warnings whose `self` is a struct untold.   Thread: any. */
void untold_keep(void *self, const char *text);
/* Gives what has been kept, and forgets it.   Thread: any. */
void untold_take(struct untold *untold, struct untold_texts *out);

#endif
