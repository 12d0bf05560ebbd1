/* Commits that readers of any library see whole or not at all.
 *
 * A new folder is put together in the staging area and then renamed. For a folder that exists, a
 * snapshot of hard links takes its place by an atomic exchange; the folder is changed out of sight,
 * and a second exchange publishes it. It stays the same folder, so shells, bind mounts and watchers
 * keep it. If the process dies in between, the snapshot remains, with all old rows. What other
 * programs add to either is kept (rescue.h). */
#ifndef IO_COMMIT_SWAP_H
#define IO_COMMIT_SWAP_H

#include "base/memory.h"
#include "io/commit/staging.h"
#include "io/commit/steps.h"

/* Applies all steps to the staging's folder, or none. The area must lie beside it.
 * Errors: DK_ENOTSUP (without a message; this folder cannot be swapped, and nothing has changed),
 * DK_EIO, DK_ENOFILE, DK_ENOMEM. */
dk_status swap_commit(const struct staging *staging, const struct commit_steps *steps,
                      struct memory *memory, dk_error *err) DK_NODISCARD;

#endif
