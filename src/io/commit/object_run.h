/* The staged objects of one write, in FOLDER/.cdask-ID/.   Errors: those of storage_call(). */
#ifndef IO_COMMIT_OBJECT_RUN_H
#define IO_COMMIT_OBJECT_RUN_H

#include "io/commit/staging.h"

/* Of an empty object that says that the staged file of this name has lost its bytes. */
#define EMPTIED_SUFFIX ".emptied"

/* As receipt_find(). */
dk_status object_run_find_receipt(const struct staging *staging, int64_t *out,
                                  dk_error *err) DK_NODISCARD;
/* Removes the staged files as far as the server answers, also after Ctrl-C. Those that a journal
 * needs stay. */
void object_run_remove(struct staging *staging);
/* Removes the staged files of another run, whose journal the staging has taken over. */
dk_status object_run_fence(const struct staging *staging, const char *run,
                           dk_error *err) DK_NODISCARD;
/* Removes one object unconditionally, with the storage of this thread's scope. */
dk_status object_remove(const char *url, dk_error *err) DK_NODISCARD;

#endif
