/* Groups that hardly any rows share, by ranges of keys: each share takes those in one range and
 * sorts them, so that rows of a group are neighbours. Nothing is looked up, and the shares one
 * after another are in order. */
#ifndef FRAME_EXEC_GROUP_RANGES_H
#define FRAME_EXEC_GROUP_RANGES_H

#include "frame/exec/partials.h"
#include "frame/exec/program.h"

/* The tables of a share, which are in order. */
struct group_tables {
    struct memory *memory;
    dk_table **all;
    size_t count;
    size_t capacity;
};
void group_tables_drop(struct group_tables *tables);

/* Whether this is the better way for them. `groups` is a state for them. */
bool ranges_suit(const struct partials *partials, const struct groups *groups);
/* Makes share `number` of `nshares`; there is at least one table.
 * Ownership: `out` is for group_tables_drop(), also on failure. */
dk_status merge_range(const struct program *program, const struct sink *sink,
                      const struct partials *partials, const dk_task *task, int64_t number,
                      int64_t nshares, struct group_tables *out, dk_error *err) DK_NODISCARD;

#endif
