/* Commits in place, for folders that cannot be swapped.
 *
 * The steps are recorded in the folder's file JOURNAL_NAME, which the committing process keeps
 * locked. One more byte at its end is the commit point. Whoever finds the journal of a dead process
 * undoes the steps, or after the commit point removes the old files. */
#ifndef IO_COMMIT_JOURNAL_H
#define IO_COMMIT_JOURNAL_H

#include "base/arena.h"
#include "io/commit/staging.h"
#include "io/commit/steps.h"

#define JOURNAL_NAME STAGING_PREFIX "commit"

/* Applies all steps to the staging's folder, or none.   Errors: DK_EIO, DK_ENOFILE, DK_ENOMEM. */
dk_status journal_commit(const struct staging *staging, const struct commit_steps *steps,
                         struct memory *memory, dk_error *err) DK_NODISCARD;

/* Waits for a commit in `folder` to end, and cleans up after an interrupted one. Costs one stat()
 * if there is none. Where there are no locks, only a writer takes a journal for abandoned.
 * Errors: DK_EIO (the message says what to do), DK_ENOMEM. */
dk_status journal_recover(const char *folder, bool is_writer, dk_error *err) DK_NODISCARD;

struct journal {
    struct commit_steps steps;
    struct commit_step *all; /* of `steps` */
    uint64_t inode;          /* of the folder: a copy of it has another */
    bool is_committed;
};

/* Reads a journal from any bytes, which it points into.   Errors: DK_EPARSE, DK_ENOMEM. */
dk_status journal_decode(struct arena *arena, const char *bytes, size_t nbytes,
                         struct journal *out) DK_NODISCARD;

#endif
