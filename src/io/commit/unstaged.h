/* Writes to an object store by users who may put objects, but not get or list them. No commit
 * can copy files for those, so tasks upload their files to their final names. Meanwhile the folder
 * has a mark, at which readers fail. The storage is that of storage_find(). */
#ifndef IO_COMMIT_UNSTAGED_H
#define IO_COMMIT_UNSTAGED_H

#include <cdask/storage.h>

#include "io/commit/staging.h"

#define UNSTAGED_NAME STAGING_PREFIX "incomplete"

/* Whether the user is known to lack the right. For most users, that takes three requests at once.
 */
bool unstaged_is_needed(const struct staging *staging);
/* For rows that may have been read from any file: fails if the user can read one of the files
 * `names`, which are absolute or in `folder`.   Errors: those of storage_call(). */
dk_status unstaged_refuse_readable(dk_storage *storage, const char *folder, dk_names names,
                                   dk_error *err) DK_NODISCARD;
/* Before each file, and after all.   Errors: those of storage_call(). */
dk_status unstaged_begin(const struct staging *staging, dk_error *err) DK_NODISCARD;
dk_status unstaged_end(const struct staging *staging, dk_error *err) DK_NODISCARD;
/* Of a reader that finds the mark. Returns DK_EIO. */
dk_status unstaged_error(const char *folder, dk_error *err);

#endif
