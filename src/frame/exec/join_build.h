/* The build side of a hash join: its rows and their hash table, as the result of a task. */
#ifndef FRAME_EXEC_JOIN_BUILD_H
#define FRAME_EXEC_JOIN_BUILD_H

#include "column/kernels/join/join_table.h"
#include "column/table.h"
#include "graph/task.h"

#define JOIN_BUILD_TASK "frame.hash_build"

/* What the task keeps besides the hash table and the columns after the keys. */
enum {
    BUILD_KEEPS_ROWS = 1,  /* which rows have a key; a semi-join does not ask */
    BUILD_KEEPS_KEYS = 2,  /* the key columns, even if the hash table does without */
    BUILD_KEEPS_INDEX = 4, /* of the tables */
    BUILD_KEEPS_MASK = 7,
    BUILD_RANGE_SHIFT = 3 /* the bits from there on are the conditions of a range join */
};

/* The result is a list of so many tables: the rows, and the parts of the hash table. */
#define BUILD_SIDE_TABLES 4

struct build_side {
    dk_table *rows;
    struct join_table table;
};

/* frame.hash_build(nkeys, keeps, tables...) -> the build side of their rows, whose keys are the
 * first `nkeys` columns */
dk_status build_hash_join(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err) DK_NODISCARD;
/* The same of a task's arguments from `first` to before `end`, which are_join_inputs() has checked.
 * The task lets go of them. */
dk_status build_side_of_tables(dk_task *task, const dk_value *args, size_t first, size_t end,
                               int32_t nkeys, unsigned keeps, dk_value *result,
                               dk_error *err) DK_NODISCARD;
/* Whether `nkeys` is a number of keys, and there are one or more tables that have them. */
bool are_join_inputs(dk_value nkeys, const dk_value *tables, size_t ntables);

/* Borrows the result of that task. False: it is none. */
bool build_side_read(dk_table *const tables[BUILD_SIDE_TABLES], struct build_side *out);
bool build_side_of_value(dk_value value, struct build_side *out);
/* Whether the first columns of `probe` are keys that can be looked up, and their views. */
bool build_side_accepts(const struct build_side *side, const dk_table *probe,
                        struct view keys[JOIN_KEYS_MAX]);

#endif
