/* The rows of partial results by ranges of their keys. */
#ifndef FRAME_EXEC_GROUP_ORIGINS_H
#define FRAME_EXEC_GROUP_ORIGINS_H

#include "column/collect.h"
#include "column/vec.h"
#include "frame/exec/partials.h"

/* The keys of an origin. */
struct origin_keys {
    const struct key_lists *lists; /* by which they are numbers; NULL: they are what they are */
    const uint64_t *numbers;
    size_t partial;
    bool are_sorted;
    dk_table *own_rows; /* what origins_sort() made; NULL: nothing */
    struct column *own_numbers;
};

/* What rows are taken from: the tables of groups first, and behind them those of rows as they are.
 */
struct origins {
    const struct partials *partials;
    struct memory *memory;
    size_t count;
    size_t nstates;
    struct table_rows *parts;
    struct origin_keys *keys; /* of each part */
    struct vec rows;          /* of the parts that are not sorted, one after another */
    struct column *sample;    /* some keys, sorted */
    int64_t nsample;          /* those of them that are there */
    struct key_union lists;   /* of all keys; without columns: they are no numbers */
};

/* To be followed by origins_close(), also on failure. Borrows the partials. */
dk_status origins_open(const struct partials *partials, struct origins *out,
                       dk_error *err) DK_NODISCARD;
void origins_close(struct origins *origins);
/* Chooses the rows of range `number` of `nranges`, which are about as many in each: their keys are
 * behind those of the ranges before. */
dk_status origins_choose(struct origins *origins, int64_t number, int64_t nranges,
                         dk_error *err) DK_NODISCARD;
/* Copies the rows of such a range out of all parts that are not sorted, in the order of their keys.
 * From then on only ranges within it can be chosen. These are neighbours, so that each page of what
 * has gone to disk is read once, and not once for each of them. */
dk_status origins_sort(struct origins *origins, int64_t number, int64_t nranges,
                       dk_error *err) DK_NODISCARD;
/* The keys of the chosen rows, as numbers by the lists if these have columns. */
dk_status origins_keys(const struct origins *origins, struct column **out,
                       dk_error *err) DK_NODISCARD;

#endif
