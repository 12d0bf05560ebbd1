/* The conditions that a filter gives to a scan, and their evaluation on statistics. A list holds
 * where each of its conditions does. An operator is followed by its two operands. */
#ifndef IO_CONDITIONS_H
#define IO_CONDITIONS_H

#include "io/source.h"

/* How many of the next rows are known to fail a condition on one column. */
typedef int64_t condition_test(void *self, const struct source_condition *condition);

/* The same for a list. */
int64_t conditions_count_excluded(const struct source_condition *conditions, int32_t count,
                                  condition_test *test, void *self);

#endif
