/* Opening a dataset on S3 takes two round trips: the listing, then the footers. Writers name their
 * files alike, as part.0.parquet, part.1.parquet and so on. So the tails of the first few files are
 * requested beside the listing, under the names that the last dataset suggests. Each is used only
 * if the listing shows that very version.
 *
 * It is a hint, which ignores all errors. */
#ifndef IO_REMOTE_FOOTER_GUESS_H
#define IO_REMOTE_FOOTER_GUESS_H

#include "io/files.h"

struct footer_guess;

/* Before `folder` is listed. NULL: it is no folder of S3, or memory is short. */
struct footer_guess *footer_guess_begin(struct memory *memory, const char *folder) DK_NODISCARD;
/* Takes the guess, which may be NULL. `files` are those of the listing. */
void footer_guess_end(struct footer_guess *guess, const struct data_file *files, size_t nfiles);

#endif
