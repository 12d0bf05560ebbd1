/* Opening a dataset on S3 takes two round trips: the listing, then the footers. Writers name their
 * files alike, as part.0.parquet, so the tail of the file that came first in the last dataset is
 * requested beside the listing. It is used only if the listing shows that very version.
 *
 * It is a hint, which ignores all errors. */
#ifndef IO_REMOTE_FOOTER_GUESS_H
#define IO_REMOTE_FOOTER_GUESS_H

#include "io/files.h"

struct footer_guess;

/* Before `folder` is listed. NULL: it is no folder of S3, or memory is short. */
struct footer_guess *footer_guess_begin(struct memory *memory, const char *folder) DK_NODISCARD;
/* Takes the guess, which may be NULL. `first` is the first file of the listing; NULL: none. */
void footer_guess_end(struct footer_guess *guess, const struct data_file *first);

#endif
