/* Options for reading Arrow's files and streams, which Feather files are. All zero: the defaults.
 */
#ifndef CDASK_ARROW_FILES_H
#define CDASK_ARROW_FILES_H

#include <cdask/csv.h>

#ifdef __cplusplus
extern "C" {
#endif

/* How dk_read_arrow() reads files. */
typedef struct dk_arrow_options {
    /* The column that becomes the index. NULL: what the index was when pandas wrote the files. */
    const char *index;
    bool index_off; /* no column becomes the index: the rows are numbered */
    /* Bytes per partition, as the values lie in the files. Partitions are whole record batches, and
     * equal parts of larger ones that are not compressed. 0: min(64 MB, memory / cores / 10); -1:
     * one partition per file. */
    int64_t blocksize;
    /* Read all times in a unit coarser than nanoseconds as wide ones (cdask/types.h). Otherwise
     * only columns are wide that need it in the first rows of the first files. */
    bool wide_times;
    uint64_t reserved[15];
} dk_arrow_options;

#ifdef __cplusplus
}
#endif
#endif
