/* The values of a record batch as columns. */
#ifndef IO_IPC_BATCH_H
#define IO_IPC_BATCH_H

#include "io/arrow/import.h"
#include "io/ipc/contents.h"
#include "io/parquet/codecs.h"

struct ipc_body;

/* A record batch, or the one with the words of a dictionary, whose columns are read one by one.
 * Zeros: none. */
struct ipc_open_batch {
    const char *path;  /* for messages, */
    int64_t first_row; /* as the row of the file that it begins with */
    struct parquet_codecs *codecs;
    struct ipc_head head;
    struct ipc_body *body;
    struct fs_input input; /* borrowed, */
    int64_t begin;         /* and where the body is in it */
    int32_t codec;         /* enum parquet_codec */
    uint64_t nodes;
    uint64_t buffers;
    uint64_t counts; /* how many buffers each column of views has */
    uint32_t nnodes;
    uint32_t nbuffers;
    uint32_t ncounts;
};

/* `path` and `codecs` outlive it.   Errors: DK_EIO, DK_EPARSE, DK_ENOTSUP (a compression),
 * DK_ENOMEM. There is nothing to close then. */
dk_status ipc_batch_open(struct ipc_open_batch *batch, struct parquet_codecs *codecs,
                         struct fs_input input, const struct ipc_block *block, const char *path,
                         dk_error *err) DK_NODISCARD;
/* Columns that were read stay. */
void ipc_batch_close(struct ipc_open_batch *batch);

/* The rows `first` to `first + nrows - 1` of a column, of which nothing is copied that can stay
 * where it is. `words` are those of a category.   Errors: DK_EPARSE, DK_ENOTSUP (there is no such
 * type), DK_EOVERFLOW, DK_ENOMEM. */
dk_status ipc_batch_column(struct ipc_open_batch *batch, const struct ipc_field *field,
                           const struct arrow_words *words, int64_t first, int64_t nrows,
                           struct column **out, dk_error *err) DK_NODISCARD;

/* The buffers of one array, without its children, after a check that they have these rows.
 * Errors: DK_EPARSE, DK_EIO, DK_ENOMEM. There is nothing to release then. */
dk_status ipc_batch_lend(struct ipc_open_batch *batch, const struct ipc_field *field, int64_t first,
                         int64_t nrows, struct ArrowArray *out, dk_error *err) DK_NODISCARD;

/* The type of a column whose dictionary has values of the type `logical` (0: plain ones): a
 * category, or what it is decoded to. The words are then stored values of that type. */
dk_type ipc_decoded_type(dk_type logical);

/* All words that a category has in batches behind `ndictionaries` dictionaries.   Errors: as those
 * two. */
dk_status ipc_words_read(struct arrow_words *out, const struct ipc_contents *contents,
                         const struct ipc_field *field, int32_t ndictionaries,
                         struct parquet_codecs *codecs, struct fs_input input, const char *path,
                         dk_error *err) DK_NODISCARD;

#endif
