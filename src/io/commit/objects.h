/* The commit protocol for remote storage, which has no atomic renames.
 *
 * Tasks upload to FOLDER/.cdask-ID/, which readers pass over. The commit takes the folder's lock
 * (object_lock.h), records its steps there, and has the server copy the files to their names
 * (copies.h). Readers that find the journal wait for the commit, or fail. */
#ifndef IO_COMMIT_OBJECTS_H
#define IO_COMMIT_OBJECTS_H

#include "io/commit/commit.h"

/* The functions of staging.h and commit.h for a staging with a storage.
 * Errors: those of storage_call(). */

dk_status objects_lock(struct staging *staging, dk_error *err) DK_NODISCARD;
/* Also for one that is not locked. */
void objects_unlock(struct staging *staging);
dk_status objects_recover(struct dk_storage *storage, const char *folder,
                          dk_error *err) DK_NODISCARD;
/* Before the single file `url` is written: recovers the commits in the folders above it that would
 * change it later. The storage is that of storage_find(). */
dk_status objects_recover_above(struct memory *memory, const char *url, dk_error *err) DK_NODISCARD;
/* Errors: also DK_EINVAL. */
dk_status objects_commit(const struct staging *staging, const struct commit *commit,
                         dk_error *err) DK_NODISCARD;

#endif
