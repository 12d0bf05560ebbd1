/* Files of other formats than somebody takes them for. */
#ifndef IO_CSV_FOREIGN_H
#define IO_CSV_FOREIGN_H

#include <stdbool.h>
#include <stddef.h>

#include "base/error.h"

/* So many first bytes tell all formats: tar has its mark behind the name of a file. */
#define CSV_FOREIGN_NBYTES 264

/* What to do with a tar archive. */
#define CSV_TAR_ADVICE "unpack it (tar -xf), and read the files that it holds"

/* Refuses a file whose first bytes are those of another format than `wanted` ("text"), and says
 * what reads it. `path` is for the message. Errors: DK_EPARSE. */
dk_status csv_refuse_foreign(const char *path, const char *first, size_t nfirst, const char *wanted,
                             dk_error *err) DK_NODISCARD;
/* The same for an archive that has a file of this name: those of spreadsheets are zip files. */
dk_status csv_refuse_spreadsheet(const char *path, const char *name, dk_error *err) DK_NODISCARD;

#endif
