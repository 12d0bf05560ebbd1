/* A join that is being built. */
#ifndef FRAME_OPS_JOIN_MERGE_H
#define FRAME_OPS_JOIN_MERGE_H

#include <cdask/joins.h>

#include "base/arena.h"
#include "column/kernels/sort/row_key.h"
#include "frame/ops/join/join.h"

#define KEY_IS_LEVEL (-2) /* a key that is one of several levels of an index */

struct merge_key {
    const char *name; /* NULL: two indexes */
    bool is_on;       /* both sides have it under this name: the result has it once */
    bool is_shared;   /* a column of the result has the values of both sides */
    /* Of the left and the right side: */
    int32_t numbers[2]; /* of the column; -1: it is the index; KEY_IS_LEVEL */
    const struct col *values[2];
    const struct col *compared[2]; /* in one type */
};

/* A column of the result. `places` are those of a struct regroup. */
struct merge_field {
    const char *name;
    dk_type type;
    int32_t places[2];
};

struct merge {
    dk_context *dk;
    dk_frame sides[2];
    enum join_how how;
    struct arena arena;
    struct merge_key *keys; /* in the arena */
    int32_t keys_capacity;
    int32_t nkeys;
    const struct col *compared[2]; /* of each side: its key, or all of them as one text */
    const struct col *front[2][2]; /* of each side: the keys that the operator sees */
    int32_t nfront;
    struct merge_field *fields;
    int32_t nfields;
};

/* Finds the keys that the options name.   Errors: DK_ECOLUMN, DK_EINVAL, DK_ENOMEM. */
dk_status merge_find_keys(struct merge *merge, const dk_merge_options *options,
                          dk_error *err) DK_NODISCARD;
/* Brings the keys of both sides to one type, and makes one column of each side's.
 * Errors: DK_EINVAL (there is no such type), DK_ENOMEM. */
dk_status merge_compare_keys(struct merge *merge, dk_error *err) DK_NODISCARD;
/* Finds the columns of the result. Behind the columns of a side are the `values` of its keys.
 * Errors: DK_EINVAL (two would have one name), DK_ENOMEM. */
dk_status merge_find_fields(struct merge *merge, const dk_merge_options *options,
                            dk_error *err) DK_NODISCARD;

/* Adds a key by its names; NULL stands for the index.   Errors: DK_ECOLUMN, DK_EINVAL, DK_ENOMEM.
 */
dk_status merge_add_key(struct merge *merge, const char *left, const char *right,
                        dk_error *err) DK_NODISCARD;

/* The frame that an operator makes of both sides. `regroup` has the operator and its parameters;
 * `wanted` has the number of partitions, the index and the divisions, which are taken. */
dk_frame merge_join(struct merge *merge, struct regroup regroup, struct rowset *wanted);

/* Where both sides are known to be sorted by the labels that are joined, gives the `numbers` of the
 * operator: the partitions of side `theirs` that each of ours can meet.
 * (join_ranges.c)   Errors: DK_ENOMEM. */
dk_status join_find_ranges(struct merge *merge, int theirs, const int64_t **numbers,
                           size_t *nnumbers) DK_NODISCARD;

/* What dk_merge() does, for those that need it on the way. */
dk_frame merge_frames(dk_frame left, dk_frame right, const dk_merge_options *options);

#endif
