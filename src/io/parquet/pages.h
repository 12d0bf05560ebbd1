/* The pages of a chunk, one after another. Those that nobody needs are passed over: their bytes are
 * neither read nor expanded. */
#ifndef IO_PARQUET_PAGES_H
#define IO_PARQUET_PAGES_H

#include "io/parquet/codecs.h"
#include "io/parquet/footer.h"
#include "io/parquet/runs.h"

enum parquet_encoding {
    ENCODING_PLAIN = 0,
    ENCODING_PLAIN_DICTIONARY = 2,
    ENCODING_RUNS = 3,
    ENCODING_BITS = 4,
    ENCODING_DELTA = 5,
    ENCODING_DELTA_LENGTHS = 6,
    ENCODING_DELTA_TEXTS = 7,
    ENCODING_DICTIONARY = 8,
    ENCODING_SPLIT = 9
};

/* What stands in front of a page. */
struct parquet_page {
    bool is_dictionary;
    bool is_data;   /* neither: it has no values */
    bool is_second; /* data, in version 2 */
    int32_t encoding;
    int32_t nvalues;                      /* missing ones as well */
    struct parquet_statistics statistics; /* unchecked; the bounds stay until the next call */
    int32_t nbytes_levels;                /* version 2: in front of the values, never compressed, */
    int32_t nbytes_others; /* of which so many are for nested columns, and come first */
    bool is_packed;
    int32_t level_encoding;
    int64_t offset; /* of its bytes in the file */
    int32_t nbytes;
    int32_t nbytes_expanded;
};

/* Bytes that are used again and again, with PARQUET_SLACK more behind them. */
struct parquet_buffer {
    char *data;
    size_t capacity;
};

struct parquet_pages {
    struct memory *memory;
    struct parquet_codecs *codecs; /* borrowed */
    struct fs_input input;
    const char *path;
    int32_t codec;
    int64_t at;                   /* of the next page */
    int64_t end;                  /* of the chunk, as its footer says */
    int64_t last;                 /* where values end in the file */
    struct parquet_buffer window; /* bytes of the file */
    int64_t window_at;
    size_t window_nbytes;
    struct parquet_buffer expanded;
    int64_t nread;
};

/* Begins with a chunk; buffers stay. */
void parquet_pages_begin(struct parquet_pages *pages, const struct parquet_chunk *chunk,
                         int64_t last);
void parquet_pages_deinit(struct parquet_pages *pages);

/* Reads what stands in front of the next page, and steps behind that.   Errors: DK_EPARSE, DK_EIO,
 * DK_ENOMEM. */
dk_status parquet_pages_next(struct parquet_pages *pages, struct parquet_page *out,
                             dk_error *err) DK_NODISCARD;
/* Gives the bytes of that page, expanded. They stay until the next call of either function, and
 * have PARQUET_SLACK readable bytes behind them. */
dk_status parquet_pages_load(struct parquet_pages *pages, const struct parquet_page *page,
                             struct parquet_bytes *out, dk_error *err) DK_NODISCARD;

dk_status parquet_buffer_reserve(struct parquet_buffer *buffer, struct memory *memory,
                                 size_t nbytes) DK_NODISCARD;
void parquet_buffer_free(struct parquet_buffer *buffer, struct memory *memory);

#endif
