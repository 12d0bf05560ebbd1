/* The conditions that a filter gives to a scan, and their evaluation on statistics. A list holds
 * where each of its conditions does. An operator is followed by its two operands. */
#ifndef IO_CONDITIONS_H
#define IO_CONDITIONS_H

#include "column/kernels/strings/words.h"
#include "io/source.h"

/* How many of the next rows are known to fail a condition on one column. */
typedef int64_t condition_test(void *self, const struct source_condition *condition);

/* The same for a list. */
int64_t conditions_count_excluded(const struct source_condition *conditions, int32_t count,
                                  condition_test *test, void *self);

enum bound_side { BOUND_MIN, BOUND_MAX };

/* The bounds of a column in a file, a row group or a page, however they are stored. */
struct value_bounds {
    /* Whether a value is certainly below the minimum, or above the maximum. With `or_equal`, it may
     * also be the bound itself. */
    bool (*is_outside)(void *self, enum bound_side side, const struct view *value, bool or_equal);
    void *self;
    struct word min_string; /* the minimum of a string column, if it is known */
};

/* False: no value within the bounds passes the comparison, the list or the prefix. True for any
 * other condition. */
bool condition_may_hold(const struct source_condition *condition,
                        const struct value_bounds *bounds);

#endif
