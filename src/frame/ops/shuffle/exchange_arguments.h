/* What the tasks of an exchange are told. */
#ifndef FRAME_OPS_SHUFFLE_EXCHANGE_ARGUMENTS_H
#define FRAME_OPS_SHUFFLE_EXCHANGE_ARGUMENTS_H

#include <cdask/value.h>

#include "column/kernels/sort/split.h"

/* Reads what order_text_of() wrote. */
bool read_order(dk_value value, struct ordering *out);
bool read_sorted_labels(dk_value value, enum sorted_labels *out);
/* A table that begins with the keys. */
bool has_keys(dk_value value, const struct ordering *ordering);
/* Borrows from a table of bounds that fit the keys of the table `rows`. */
bool read_bounds(dk_value value, const struct ordering *ordering, dk_value rows,
                 struct bounds *out);

static inline bool is_number(dk_value value, int64_t below)
{
    return value.kind == DK_KIND_INT && value.as.integer >= 0 && value.as.integer < below;
}

static inline bool is_positive(dk_value value)
{
    return is_number(value, INT32_MAX) && value.as.integer;
}

/* One that fits the ordinals of rows. */
static inline bool is_partition_number(dk_value value)
{
    return is_number(value, INT64_C(1) << (63 - ORDINAL_BITS));
}

/* What regroup_push_pass() has added as args[0] and args[1]; null if they are something else. */
static inline dk_value item_of_pass(const dk_value *args)
{
    size_t count = 0;
    const dk_value *items = dk_value_items(args[1], &count);
    return is_number(args[0], (int64_t)count) ? items[args[0].as.integer] : dk_value_null();
}

#endif
