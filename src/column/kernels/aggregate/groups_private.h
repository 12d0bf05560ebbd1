/* What groups.c, group_partial.c and group_result.c share. */
#ifndef KERNELS_GROUPS_PRIVATE_H
#define KERNELS_GROUPS_PRIVATE_H

#include "column/kernels/aggregate/group_index.h"
#include "column/kernels/aggregate/group_state.h"
#include "column/kernels/aggregate/groups.h"
#include "column/kernels/hash/row_index.h"

/* A state and where its values come from. Functions that need the same state of the same input
 * share it. */
struct group_input {
    struct group_state *state;
    enum agg kind; /* AGG_MEAN for all that rests on exact sums, AGG_MEDIAN for quantiles */
    int32_t input; /* -1: rows are counted */
    int32_t other; /* of a pair of columns; -1: there is one */
};

struct group_spec {
    enum agg agg;
    int32_t state; /* position in `states` */
    dk_type type;  /* of the result */
    double part;   /* of a quantile */
};

struct groups {
    struct memory *memory;
    bool has_key;
    dk_type key_type;
    int32_t nvalues;
    dk_type *value_types;
    int32_t nspecs;
    struct group_spec *specs;
    int32_t nstates;
    struct group_input *states; /* room for nspecs */
    bool has_first_only;        /* see groups_drop_other_specs() */
    struct group_index index;
    struct row_index *rows; /* of keys that come as several columns; NULL: none have */
    struct vec row_keys;    /* those keys, by group; `index` is empty then */
    struct column *sorted;  /* the keys of groups whose rows come sorted; NULL: ask the index */
    int64_t nbefore;        /* groups before the last merge */
    struct group_scratch key_rows;
    struct group_scratch value_rows;
};

/* How many states are fed. The first spec has the first one. */
static inline int32_t groups_used_states(const struct groups *groups)
{
    return groups->has_first_only ? 1 : groups->nstates;
}

/* Numbers the groups of a block of keys (NULL: all rows are of the one group) and makes their
 * states. */
dk_status groups_map(struct groups *groups, const struct view *key, int64_t nrows,
                     struct group_rows *out) DK_NODISCARD;
/* Announces the views that groups_map() and groups_feed() get blocks of; `key` may be NULL. */
dk_status groups_begin(struct groups *groups, const struct view *key) DK_NODISCARD;
/* Has every state make room for all groups. */
dk_status groups_reserve_states(struct groups *groups) DK_NODISCARD;
/* Feeds a block to one state; nulls in `values` (NULL: no values) are left out. */
dk_status groups_feed(struct groups *groups, struct group_state *state,
                      const struct group_rows *rows, const struct view *values) DK_NODISCARD;
/* The columns of all states, which are the last ones of a partial table. */
int32_t groups_state_columns(const struct groups *groups);

#endif
