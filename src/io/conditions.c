#include "io/conditions.h"

#include <string.h>

/* A binary search of the ascending members for one between the bounds. */
static bool may_be_member(const struct value_bounds *bounds, const struct view *members)
{
    int64_t low = 0, high = members->nrows;
    while (low < high) {
        int64_t middle = low + (high - low) / 2;
        const struct view member = view_slice(members, middle, 1);
        if (bounds->is_outside(bounds->self, BOUND_MIN, &member, false))
            low = middle + 1;
        else if (bounds->is_outside(bounds->self, BOUND_MAX, &member, false))
            high = middle;
        else
            return true;
    }
    return false;
}

static bool begins_with(struct word string, struct word prefix)
{
    return !prefix.nbytes || (string.nbytes >= prefix.nbytes &&
                              memcmp(string.bytes, prefix.bytes, prefix.nbytes) == 0);
}

bool condition_may_hold(const struct source_condition *condition, const struct value_bounds *bounds)
{
    const struct view *literal = condition->literal;
    enum source_comparison how = condition->comparison;
    if (how == SOURCE_LESS || how == SOURCE_STRICTLY_LESS)
        return !bounds->is_outside(bounds->self, BOUND_MIN, literal, how != SOURCE_LESS);
    if (how == SOURCE_GREATER || how == SOURCE_STRICTLY_GREATER)
        return !bounds->is_outside(bounds->self, BOUND_MAX, literal, how != SOURCE_GREATER);
    if (how == SOURCE_PREFIX)
        return begins_with(bounds->min_string, word_at(literal, 0)) ||
               may_be_member(bounds, literal);
    return how != SOURCE_EQUAL || may_be_member(bounds, literal);
}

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
