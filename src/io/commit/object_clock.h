/* The time of a remote storage, which need not agree with this machine's. */
#ifndef IO_COMMIT_OBJECT_CLOCK_H
#define IO_COMMIT_OBJECT_CLOCK_H

#include "io/remote/listing.h"

/* Whether the object is older than `age_ns` by both clocks. A driver's storage shows its time only
 * in a new file, which is put beside the object if `may_write`. False also if that is not known. */
bool object_is_older(const struct data_file *file, int64_t age_ns, bool may_write);

#endif
