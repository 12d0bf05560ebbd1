/* `cdask convert` into a folder of Parquet files. */
#ifndef CLI_CONVERT_DATASET_H
#define CLI_CONVERT_DATASET_H

#include <cdask/frame.h>

struct convert_dataset {
    char *keys; /* names with commas between them, at which it is cut; NULL: none */
    bool append;
    bool overwrite;
    bool has_summary;
};

/* Whether the options, or a slash at the end of `out`, ask for a folder. */
bool convert_is_dataset(const struct convert_dataset *dataset, const char *out);
/* Whether a folder has nothing but what an interrupted write has staged. */
bool convert_is_empty(const char *folder);

/* Errors: those of dk_to_parquet(), in `compute->error`. */
dk_status convert_write_dataset(dk_frame frame, const char *out, struct convert_dataset *dataset,
                                const char *compression, const dk_compute_options *compute,
                                int64_t *nrows, int64_t *nfiles) DK_NODISCARD;

#endif
