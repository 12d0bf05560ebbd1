#include "io/conditions.h"

/* Moves `*next` past one condition and its operands. A test may read from the file, so an operand
 * that cannot matter gets none. */
static int64_t evaluate_next(const struct source_condition **next, condition_test *test, void *self)
{
    const struct source_condition *condition = (*next)++;
    if (condition->comparison != SOURCE_AND && condition->comparison != SOURCE_OR)
        return test ? test(self, condition) : 0;
    int64_t left = evaluate_next(next, test, self);
    if (condition->comparison == SOURCE_AND)
        return left + evaluate_next(next, left ? NULL : test, self);
    int64_t right = evaluate_next(next, left ? test : NULL, self);
    return left < right ? left : right;
}

int64_t conditions_count_excluded(const struct source_condition *conditions, int32_t count,
                                  condition_test *test, void *self)
{
    const struct source_condition *next = conditions;
    int64_t nrows = 0;
    while (count && next < conditions + count && !nrows)
        nrows = evaluate_next(&next, test, self);
    return nrows;
}
