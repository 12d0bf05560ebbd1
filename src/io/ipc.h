/* Reading Arrow's files and streams ("IPC", and Feather since version 2): a source is the plan
 * (files, columns, partitions), a scan shows the record batches of one partition.
 *
 * Opening a source reads the heads of all messages and no values. What is not compressed is mapped,
 * and kernels read it where it lies; results are copies, so that nothing of the file is needed once
 * a task is done. Columns that nobody asks for are not touched. Source of the format:
 * arrow.apache.org/docs/format/Columnar.html; of the index: pandas.read_feather. */
#ifndef IO_IPC_H
#define IO_IPC_H

#include <cdask/arrow_files.h>

#include "io/loss.h"
#include "io/source.h"

extern const struct source_type arrow_files;

/* `options` NULL: defaults. `blocksize` is that of partitions where the options have none.
 * Errors: DK_ENOFILE, DK_EIO, DK_EPARSE, DK_ECOLUMN (index), DK_EINVAL, DK_ENOTSUP, DK_ENOMEM. */
dk_status ipc_source_open(struct memory *memory, const dk_warnings *warnings,
                          const char *const *paths, size_t npaths, const dk_arrow_options *options,
                          int64_t blocksize, struct source **out, dk_error *err) DK_NODISCARD;

/* What is lost when a column is read, or would be: some types that pandas knows are refused then.
 */
struct loss ipc_source_loss(const struct source *self, int32_t column);

/* The type that holds the values of a categorical column in all files; DK_TEXT if there is none. */
dk_type ipc_source_category_type(const struct source *self, int32_t column);

#endif
