/* The commit protocol for remote storage, which has neither locks nor atomic renames.
 *
 * Tasks upload to FOLDER/.cdask-ID/, which readers pass over. When all files are there, the server
 * copies them to their names; then old files are removed. So a failure before the commit changes
 * nothing, and each file is old or new, but readers may see some of each meanwhile. */
#ifndef IO_COMMIT_OBJECTS_H
#define IO_COMMIT_OBJECTS_H

#include "io/commit/commit.h"

/* commit_publish() for a staging with a storage.   Errors: DK_EINVAL, those of storage_call(). */
dk_status objects_commit(const struct staging *staging, const struct commit *commit,
                         dk_error *err) DK_NODISCARD;
/* Removes the staged files, as far as the server answers, also after Ctrl-C. */
void objects_remove_run(const struct staging *staging);

#endif
