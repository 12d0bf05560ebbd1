/* Each row with the nearest one of the other side. */
#ifndef KERNELS_JOIN_ASOF_H
#define KERNELS_JOIN_ASOF_H

#include "column/kernels/join/join.h"

enum asof_direction { ASOF_BACKWARD, ASOF_FORWARD, ASOF_NEAREST, ASOF_DIRECTIONS };

struct asof_search {
    enum asof_direction direction;
    bool no_exact; /* an equal key is not near */
    bool has_tolerance;
    int64_t tolerance; /* of floats the bits of a double */
};

/* Whether keys can be searched: none is missing, and they ascend. `side` is "left" or "right".
 * Errors: DK_EINVAL. */
dk_status asof_check(const struct view *keys, const char *side, dk_error *err) DK_NODISCARD;

/* Finds for each of `ours` the row of `theirs` with the nearest key; both are sorted and of one
 * type, int64, float64 or a time. With `groups`, which is a hash table of `theirs`, only rows of
 * the group are looked at that `ours_group` says. Errors: DK_ENOMEM. */
dk_status join_asof(const struct asof_search *search, const struct view *ours,
                    const struct view *theirs, const struct join_table *groups,
                    const struct view *ours_group, struct memory *memory, struct joined *out,
                    dk_error *err) DK_NODISCARD;

#endif
