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

static inline bool is_number(dk_value value, int64_t below)
{
    return value.kind == DK_KIND_INT && value.as.integer >= 0 && value.as.integer < below;
}

#endif
