/* The task functions that merge the groups of partitions. */
#ifndef FRAME_EXEC_GROUP_TASKS_H
#define FRAME_EXEC_GROUP_TASKS_H

#include "graph/task.h"

/* Sorted groups are merged by a task for each thread, and by so many at least. */
#define GROUP_SHARES_MIN 8

/* frame.combine(program, sink, in_list, partials...) -> a partial, or the list of all of them where
 * merging would leave nearly as many groups */
dk_status combine_groups(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                         dk_error *err) DK_NODISCARD;
/* frame.finish(program, sink, in_list, share, shares, partials...) -> the table of its share of the
 * groups, in the form of `struct aggregation`. If these are sorted, it may also be a list of tables
 * that follow one another, or null: another share has them. */
dk_status finish_groups(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err) DK_NODISCARD;
/* frame.unite(shares...) -> the table of all groups */
dk_status unite_groups(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err) DK_NODISCARD;

#endif
