/* The rows of a join, as a task of it makes them. */
#ifndef FRAME_OPS_JOIN_JOINED_TABLE_H
#define FRAME_OPS_JOIN_JOINED_TABLE_H

#include <cdask/value.h>

#include "column/kernels/join/join.h"
#include "column/table.h"

/* What join_plan() wrote, see ops/join/join.h. */
struct plan {
    char kind;
    char labels;
    const char *letters; /* where each column is from */
    int32_t ncolumns;
    int32_t nkeys; /* of each table, in front of its columns */
};

/* False when the value is no plan, or one for other tables. Borrows the value. */
bool plan_read(dk_value value, int32_t nkeys, const dk_table *ours, const dk_table *theirs,
               struct plan *out);

/* Makes the columns that are planned of the rows that were joined. */
dk_status joined_table(const struct plan *plan, dk_table *ours, dk_table *theirs,
                       const struct joined *joined, dk_value *result, dk_error *err) DK_NODISCARD;

#endif
