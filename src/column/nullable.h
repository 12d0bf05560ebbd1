/* Types that tables do not have. They are known where expressions are built and where results go to
 * pandas; passes, tables and files have plain ones, whose values stand for theirs.
 *
 * Nullable types are those of pandas whose missing values are <NA>, such as "Int64", "boolean" and
 * "string". A column has the values of the plain type, and all functions work on them. Nullable
 * categories are those of "string": they behave as others do, but convert to that type.
 *
 * Nullable types, times, days, binary and UUIDs may be marked as Arrow-backed. They follow the
 * three-valued logic of nullable types then, and isin() matches their missing values as Arrow does.
 *
 * Carried types are days, objects of Python, periods, and those of logical/types.h. Their values
 * are stored as timestamps, strings or integers, and the library filters, moves and joins them as
 * these. It does not calculate with objects and periods, which python/cdask/_conversion/_carried.py
 * encodes. Objects have no order, and are not told apart. */
#ifndef COLUMN_NULLABLE_H
#define COLUMN_NULLABLE_H

#include "column/time_type.h"

/* Whether the library leaves the values alone. */
static inline bool type_is_foreign(dk_type type)
{
    return type_is_carried(type) && !type_is_date(type);
}

#endif
