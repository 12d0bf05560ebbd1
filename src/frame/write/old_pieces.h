/* Releases up to 0.2.1769 wrote a large partition as several files (src/io/parquet/README.md). A
 * write that replaces the first of them removes the others. It is refused if that might lose or
 * double rows. */
#ifndef FRAME_WRITE_OLD_PIECES_H
#define FRAME_WRITE_OLD_PIECES_H

#include "frame/write/commit_task.h"

/* Lets the commit remove such files, and takes them out of `old` (struct dataset_file). `written`
 * are the new names, sorted by strcmp().   Errors: DK_EINVAL, DK_ENOMEM. */
dk_status old_pieces_replace(struct committing *committing, dk_names written, struct vector *old,
                             dk_error *err) DK_NODISCARD;

#endif
