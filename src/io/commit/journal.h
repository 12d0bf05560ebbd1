/* Commits in place, for folders that cannot be swapped.
 *
 * The steps are recorded in the folder's file JOURNAL_NAME, under the lease of the folder
 * JOURNAL_LOCK_NAME beside it. The commit point is the rename of a copy with one more byte over the
 * journal. The next holder of the lease removes that copy first, so a writer that was taken for
 * dead cannot commit any more. It then undoes the steps, or after the commit point removes the old
 * files. Readers change nothing (view.h). */
#ifndef IO_COMMIT_JOURNAL_H
#define IO_COMMIT_JOURNAL_H

#include "io/commit/journal_format.h"
#include "io/commit/staging.h"

#define JOURNAL_NAME      STAGING_PREFIX "commit"
#define JOURNAL_LOCK_NAME STAGING_PREFIX "lock"

/* Applies all steps to the staging's folder, or none. It makes copies if it cannot rename
 * (copies.h).   Errors: DK_EIO, DK_ENOFILE, DK_ENOMEM. */
dk_status journal_commit(const struct staging *staging, const struct commit_steps *steps,
                         struct memory *memory, dk_error *err) DK_NODISCARD;

/* For writers: waits for a commit in `folder` to end, and cleans up after an interrupted one. Costs
 * two stat() if there is none.   Errors: DK_EIO (the message says what to do), DK_ENOMEM. */
dk_status journal_recover(const char *folder, dk_error *err) DK_NODISCARD;

/* Reads the journal of `folder`, which has no links. It has no steps if there is none.
 * Errors: those of journal_recover(). */
dk_status journal_read(struct arena *arena, const char *folder, struct journal *out,
                       dk_error *err) DK_NODISCARD;
/* Whether a journal of copies may still need the files of the run with this path. */
bool journal_needs_run(const char *run);

/* ---- messages, also for object stores; they return DK_EIO or `status` ---- */

/* Of a reader that cannot work out the rows of `folder`. */
dk_status journal_pending_error(const char *folder, dk_error *err);
/* Of a journal that cannot be followed, because of `path`. */
dk_status journal_refusal(const char *folder, const char *path, const char *why, dk_error *err);
/* Adds to the error of a write that it has been committed, and is not finished. */
dk_status journal_unfinished_error(const char *folder, dk_status status, dk_error *err);
/* The same if it is not known whether the write has been committed. */
dk_status journal_uncertain_error(const char *folder, dk_status status, dk_error *err);

#endif
