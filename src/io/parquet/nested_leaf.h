/* The chunk of one leaf of a nested column, read in whole rows: its levels and its values. */
#ifndef IO_PARQUET_NESTED_LEAF_H
#define IO_PARQUET_NESTED_LEAF_H

#include "io/parquet/reader.h"

struct parquet_leaf {
    const struct parquet_field *field;
    struct parquet_element element; /* with which the reader gives the values unconverted */
    struct parquet_reader reader;   /* whose rows are the entries of the levels */
    struct vec repetitions;         /* bytes: of the rows at hand, then what was read ahead */
    struct vec definitions;
    int64_t count;     /* of the entries of the rows at hand */
    struct vec values; /* of those entries that are not null */
};

/* The leaf must not move afterwards. */
void parquet_leaf_init(struct parquet_leaf *leaf, const struct parquet_reader *like,
                       const struct parquet_field *field);
void parquet_leaf_deinit(struct parquet_leaf *leaf);
void parquet_leaf_begin(struct parquet_leaf *leaf, const struct parquet_chunk *chunk, int64_t last);

/* Reads the next rows, or without `keeps_values` only their levels.
 * Errors: DK_EPARSE (the levels have fewer rows), and those of parquet_reader_load(). */
dk_status parquet_leaf_read(struct parquet_leaf *leaf, int64_t nrows, bool keeps_values,
                            dk_error *err) DK_NODISCARD;
/* Whether the chunk has more entries. */
bool parquet_leaf_has_more(const struct parquet_leaf *leaf);

/* Moves the values into `out` as the leaf's type stores them.   Errors: DK_EOVERFLOW, DK_ENOMEM. */
dk_status parquet_leaf_values(struct parquet_leaf *leaf, struct vec *out,
                              dk_error *err) DK_NODISCARD;

#endif
