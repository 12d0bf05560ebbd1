/* The invariants of views, vecs, columns and tables, checked where they are handed on.
 *
 * Every build checks lengths, which takes no time for each row. A build with CDASK_VERIFY checks
 * everything. Only verify.c sees that option, so all other objects are the same in both builds. */
#ifndef COLUMN_VERIFY_H
#define COLUMN_VERIFY_H

#include "column/table.h"
#include "column/vec.h"

/* Each level includes those before it. */
enum verify_level {
    VERIFY_LENGTHS, /* of columns and their children */
    VERIFY_BOUNDS, /* buffers, offsets, bools and dictionary codes: no kernel reads out of bounds */
    VERIFY_ALL     /* declared types, and the conventions for nulls */
};

enum verify_level verify_level_of_build(void);

/* What values are expected to be, and how closely they are checked. */
struct expected_rows {
    enum verify_level level;
    dk_type type;
    int64_t nrows;
};

/* The message says what is wrong, and the caller adds where. A view does not know the sizes of its
 * buffers, so prefer the function for its owner.   Errors: DK_ETASK. */
dk_status verify_view(const struct view *view, struct expected_rows expected,
                      dk_error *err) DK_NODISCARD;
dk_status verify_vec(const struct vec *vec, struct expected_rows expected,
                     dk_error *err) DK_NODISCARD;
dk_status verify_column(const struct column *column, struct expected_rows expected,
                        dk_error *err) DK_NODISCARD;
/* The message names the column. Its declared type is its annotation, if it has one. */
dk_status verify_table(const dk_table *table, enum verify_level level, dk_error *err) DK_NODISCARD;

#endif
