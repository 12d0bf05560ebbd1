/* A remote file that another library writes, which needs a path on this machine: it writes a copy
 * in the temporary folder, and the commit uploads that. The storage is that of storage_find(). */
#ifndef IO_COMMIT_LOCAL_COPY_H
#define IO_COMMIT_LOCAL_COPY_H

#include "base/memory.h"
#include "io/commit/staging.h"

/* dk_stage_file() for the staging of a URL.   Errors: DK_EIO, those of storage_call(). */
dk_status local_copy_stage(struct memory *memory, const struct staging *staging, const char *begin,
                           struct fs_path *out, dk_error *err) DK_NODISCARD;
/* Uploads the copy.   Errors: DK_EINVAL (the file has changed since it was copied), DK_EIO,
 * DK_ENOFILE, those of storage_call(). */
dk_status local_copy_publish(struct memory *memory, const struct staging *staging,
                             dk_error *err) DK_NODISCARD;
/* Removes the copy and the scratch files beside it. */
void local_copy_remove(const struct staging *staging);

#endif
