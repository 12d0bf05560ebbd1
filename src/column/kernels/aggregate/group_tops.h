/* Marks the rows that hold the greatest values of their groups. */
#ifndef KERNELS_GROUP_TOPS_H
#define KERNELS_GROUP_TOPS_H

#include "column/column.h"

#define GROUP_TOPS_MAX       64
#define GROUP_TOPS_PARTS_MAX 16

/* Some of the rows. All parts have the same types. */
struct tops_part {
    const struct view *keys;
    const struct view *values;
    struct column *marks; /* the result; the caller's, also on failure */
};

/* Whether each value is among the `count` greatest of its group in all parts, or (`least`) the
 * least ones. Values that equal the last of them are; missing values are not.
 * Errors: DK_ENOMEM, DK_EOVERFLOW (too many groups). */
dk_status group_tops(struct memory *memory, struct tops_part *parts, size_t nparts, int32_t count,
                     bool least) DK_NODISCARD;

#endif
