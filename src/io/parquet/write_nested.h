/* Nested columns as Parquet stores them: a chunk of levels and values for each leaf. Lists and maps
 * have the three levels of the specification, and all but keys is optional, except in an append
 * (write_append.h). NESTED_REQUIRED marks the nodes that are not. */
#ifndef IO_PARQUET_WRITE_NESTED_H
#define IO_PARQUET_WRITE_NESTED_H

#include "column/nested/type.h"
#include "io/parquet/write.h"

/* ---- the schema (write_nested_schema.c) ---- */

/* Replaces the units that Parquet lacks, and marks the entries and keys of maps as required.
 *  Errors: DK_ETYPE (a struct has no fields). */
dk_status parquet_adapt_nested_type(struct nested_type *type, dk_error *err) DK_NODISCARD;
/* How a leaf is stored in a new dataset. */
struct parquet_storage parquet_leaf_storage(const struct nested_type *leaf);
int32_t parquet_count_leaves(const struct nested_type *type);
int32_t parquet_count_elements(const struct nested_type *type);
void parquet_put_nested_elements(struct thrift_out *out, const struct nested_type *type,
                                 const char *name);

#define PARQUET_PATH_MAX (2 * NESTED_DEPTH_MAX + 1)
/* Finds a leaf by its number, and the names of the elements down to it. */
const struct nested_type *parquet_find_leaf(const struct nested_type *type, const char *name,
                                            int32_t number, const char **path, int32_t *length);

/* Annotates an element with values of a flat type.   (write_footer.c) */
void parquet_put_annotation(struct thrift_out *out, dk_type logical);

/* ---- the values ---- */

/* Makes `*out` the `values` of a leaf as `storage` has them. It shows them or `room`, an empty vec.
 * Errors: DK_ETYPE (a value has another length, or does not fit), DK_ENOMEM.   (write_leaves.c) */
dk_status parquet_store_leaves(const struct nested_type *leaf, struct parquet_storage storage,
                               const struct view *values, struct vec *room, struct view *out,
                               dk_error *err) DK_NODISCARD;

struct parquet_out_leaf {
    const struct nested_type *type;
    const uint8_t *repetitions;
    const uint8_t *definitions;
    int64_t nlevels;
    uint8_t max_repetition;
    uint8_t max_definition;
    struct view values; /* those that are not null */
};

typedef dk_status parquet_leaf_writer(void *self, const struct parquet_out_leaf *leaf,
                                      dk_error *err);

/* Calls `write` for each leaf.   Errors: DK_ETYPE (a required value is null, or a fixed list
 * has another length), DK_EPARSE, DK_ENOMEM, and its own.   (write_nested.c) */
dk_status parquet_shred(struct memory *memory, const struct nested_type *type,
                        const struct view *rows, parquet_leaf_writer *write, void *self,
                        dk_error *err) DK_NODISCARD;

/* A page, which has whole rows. Zeros: before the first one. */
struct parquet_leaf_page {
    int64_t first_level, nlevels;
    int64_t first_value, nvalues;
    int64_t first_row, nrows;
};
/* Goes on to the next page. False: there is none. */
bool parquet_next_leaf_page(const struct parquet_out_leaf *leaf, struct parquet_leaf_page *page);
/* Makes `body` that page.   The leaf has its stored values.   Errors: DK_ENOMEM. */
dk_status parquet_encode_leaf_page(struct parquet_encoder *encoder,
                                   const struct parquet_out_leaf *leaf,
                                   const struct parquet_leaf_page *page,
                                   dk_error *err) DK_NODISCARD;

#endif
