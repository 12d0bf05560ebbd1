/* A top-k behind a filter reads its first key only in the rows that pass. A second scan of that key
 * alone trims each morsel to the rows from its first contender to its last, so that most pages of
 * the filter's columns are not decompressed. It needs no statistics. */
#ifndef FRAME_EXEC_TOP_LOOKAHEAD_H
#define FRAME_EXEC_TOP_LOOKAHEAD_H

#include "frame/exec/top_bound.h"

/* Zeros: it excludes nothing. */
struct top_lookahead {
    const struct morsel *morsel;   /* NULL: it is not used, or no longer */
    const struct top_bound *bound; /* borrowed, as the morsel is */
    struct source_scan *scan;      /* NULL: it has not been needed yet */
    int64_t next_row;              /* of that scan */
    int64_t begin;                 /* the contenders of its last batch are from here */
    int64_t end;                   /* to before here */
    struct vec keys;
    struct vec mask;
    int64_t nfailures; /* batches in a row that it could hardly trim */
    int64_t wait;      /* morsels that pass before it looks again */
};

void top_lookahead_init(struct top_lookahead *ahead, const struct morsel *morsel,
                        const struct top_bound *bound);
void top_lookahead_deinit(struct top_lookahead *ahead);

/* Lowers `*nrows` to the length of the next morsel, which begins at `row` of the scan, and returns
 * whether none of its rows can be among the first. It cannot fail: a key that cannot be read may be
 * in a row that the filter drops. */
bool top_lookahead_excludes(struct top_lookahead *ahead, int64_t row, int64_t *nrows);

#endif
