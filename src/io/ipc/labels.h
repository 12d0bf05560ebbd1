/* Which column pandas says is the index. */
#ifndef IO_IPC_LABELS_H
#define IO_IPC_LABELS_H

#include "base/arena.h"
#include "base/error.h"

struct ipc_labels {
    const char *column; /* NULL: the rows are numbered, */
    int64_t first;      /* from here */
    int64_t step;       /* on */
    int64_t stop;       /* to here, which fits no more if others have written other rows since */
    const char *name;   /* of the index; NULL: none */
};

/* Reads what pandas wrote beside the columns, an object in JSON; `pandas` NULL: nothing.
 * Errors: DK_ENOMEM. */
dk_status ipc_labels_read(struct arena *arena, const char *pandas,
                          struct ipc_labels *out) DK_NODISCARD;

/* Calls `found` with the name of each column that had one of pandas' nullable types, or periods.
 * Errors: DK_ENOMEM. */
dk_status ipc_types_read(struct arena *arena, const char *pandas,
                         void (*found)(void *self, const char *name, const char *period),
                         void *self) DK_NODISCARD;

#endif
