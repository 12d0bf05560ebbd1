/* zip archives that hold one file: where it is in them.   Source: PKWARE's APPNOTE.TXT, 4.3. */
#ifndef IO_CSV_ZIP_H
#define IO_CSV_ZIP_H

#include "io/csv/decode.h"

/* The checksum of the file in the archive, and that of what was read of it. */
struct csv_zip_check {
    uint32_t expected;
    uint32_t found;
};

struct csv_zip_entry {
    const struct stream_codec *codec;
    int64_t offset; /* of its bytes in the archive */
    int64_t nbytes; /* compressed */
    struct csv_zip_check check;
};

/* Finds the one file of the archive. Folders, and what macOS adds, do not count.
 * Errors: DK_ENOTSUP (none or several, encrypted, another compression than deflate), DK_EPARSE. */
dk_status csv_zip_find(struct csv_input *input, struct csv_zip_entry *out,
                       dk_error *err) DK_NODISCARD;

void csv_zip_sum(struct csv_zip_check *check, const char *bytes, size_t nbytes);
/* At the end.   Errors: DK_EPARSE. */
dk_status csv_zip_check(const struct csv_zip_check *check, const char *path,
                        dk_error *err) DK_NODISCARD;

#endif
