/* A commit by copies, for a folder without renames (copy_store.h). Before the commit point, files
 * are created and extended, which can be undone. After it, they are replaced and removed, which can
 * be repeated. The staged files stay throughout, so no row is ever without a copy.
 *
 * A mount can replace neither its journal nor a file. So its journal is committed from the start,
 * and its old files are removed before the new ones are copied. */
#ifndef IO_COMMIT_COPIES_H
#define IO_COMMIT_COPIES_H

#include "io/commit/copy_store.h"

/* Records the sorted steps of `journal` unless it is committed already, applies them, and removes
 * it. After a failure the folder is as it was, or the journal stays.
 * Errors: those of storage_call(). */
dk_status copies_commit(const struct copy_store *store, struct journal journal,
                        dk_error *err) DK_NODISCARD;
/* Finishes or undoes the steps of an interrupted commit. Unless `keeps_staged`, undoing removes
 * the staged files, so that a writer that was only slow cannot copy them any more.
 * Errors: those of storage_call(). */
dk_status copies_recover(const struct copy_store *store, struct journal journal, bool keeps_staged,
                         dk_error *err) DK_NODISCARD;

/* Makes the step remove `file`, and no other file that gets its name later. */
void copies_note_removed(struct commit_step *step, const struct data_file *file);
/* Summaries such as _metadata follow the files that they list. */
bool copies_is_summary(const struct commit_step *step);

#endif
