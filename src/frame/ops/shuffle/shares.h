/* What a partition has for each of some parts: the rows stay where they are until the task of a
 * part takes its share. A row may be in several of them, or in none.
 *
 * As a value it is a list: the partition, where each part begins, the rows part after part (null:
 * they are so already), which part each of these is in, where one share has the rows of several
 * parts (null: it has not), the label of the first row, where labels are numbers that count up
 * (null: the partition has them, or needs none), and an integer whose bit i % 64 is set if share i
 * has rows (null: not known). Nulls at its end may be left out. */
#ifndef FRAME_OPS_SHUFFLE_SHARES_H
#define FRAME_OPS_SHUFFLE_SHARES_H

#include <cdask/value.h>

#include "column/collect.h"

struct shares {
    dk_table *table;
    struct column *starts;
    struct column *rows;  /* NULL: they are part after part already */
    struct column *parts; /* int32; NULL: each share is one part */
    bool has_first_label; /* the table has no labels, as they count up from this one */
    int64_t first_label;
    bool are_shards; /* as a value they are a map output (graph/shards.h), and have no `rows` */
    bool is_first;   /* of its shuffle */
};

/* Makes shares of `width` parts each out of those of one part, of which there are `nparts`. */
dk_status shares_widen(struct shares *shares, int64_t nparts, int64_t width) DK_NODISCARD;
/* Borrows what it is made of. */
dk_status shares_value(struct memory *memory, const struct shares *shares, dk_value *out,
                       dk_error *err) DK_NODISCARD;

/* One of them. */
struct share {
    struct table_rows rows;
    struct column *parts; /* of as many rows; NULL: it is one part */
};

/* Share `number` of such a value, or all of a table. `is_wide`: it has parts.
 * Ownership: for share_drop().   Errors: DK_ETYPE (the value is something else), DK_ENOMEM. */
dk_status share_take(dk_value value, int64_t number, bool is_wide, struct share *out,
                     dk_error *err) DK_NODISCARD;
void share_drop(struct share *share);

/* The same share of `count` values, without those that have no rows, unless all are so.
 * Ownership: `*out` has room for `count`, of which `*nshares` are to be dropped, also on failure.
 */
dk_status shares_take(const dk_value *values, size_t count, int64_t number, bool is_wide,
                      struct share *out, size_t *nshares, dk_error *err) DK_NODISCARD;

#endif
