/* The staged objects of one write, in FOLDER/.cdask-ID/.
 *
 * A user who may not delete them empties them, and no copy must read one afterwards. Copies are
 * sent only under a journal with steps. Before these steps go, each source whose copy may still be
 * on its way is pinned: by the sender if it has had no answer, or by the writer that takes the
 * journal over. So the holder of a journal without steps may empty all that are not pinned.
 *
 * Errors: those of storage_call(). */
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
/* Keeps a staged file from being emptied. It may still be removed, as copies then fail. */
dk_status object_run_pin(struct memory *memory, const char *staged, dk_error *err) DK_NODISCARD;
/* For a run whose journal the staging has taken over: removes its staged files, or pins them if
 * that is denied or they are the staging's own. */
dk_status object_run_fence(const struct staging *staging, const char *run,
                           dk_error *err) DK_NODISCARD;
/* Removes one object unconditionally, with the storage of this thread's scope. */
dk_status object_remove(const char *url, dk_error *err) DK_NODISCARD;

#endif
