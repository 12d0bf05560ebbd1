/* A column that is made of others, one after another. Each of them may go once it has been added.
 */
#ifndef COLUMN_JOINING_H
#define COLUMN_JOINING_H

#include "column/vec.h"

struct joining {
    struct column *shared; /* the pieces are slices of one column, and need no copy; else NULL */
    struct vec vec;
};

/* Makes room for all pieces, which have one type. joining_end() follows, also after a failure. */
dk_status joining_begin(struct joining *joining, struct memory *memory,
                        struct column *const *pieces, size_t npieces) DK_NODISCARD;
/* The next piece, in their order. */
dk_status joining_add(struct joining *joining, const struct column *piece) DK_NODISCARD;

/* Where the rows of a piece go. */
struct joining_place {
    int64_t row;
    size_t byte; /* of strings */
};

/* Whether pieces can be copied in any order, by the next two in place of joining_add(). */
bool joining_takes_any_order(const struct joining *joining);
/* Gives the next piece its place, in their order. */
struct joining_place joining_place(struct joining *joining, const struct column *piece);
/* Copies `nrows` rows of a piece from `first` on.   Thread: any. */
void joining_copy(const struct joining *joining, const struct column *piece,
                  struct joining_place place, int64_t first, int64_t nrows);

/* The column, if `status` says that all went well; else that, with its text in `err`. */
dk_status joining_end(struct joining *joining, dk_status status, struct column **out,
                      dk_error *err) DK_NODISCARD;

#endif
