/* Types of Parquet and Arrow files that tables hold as other types, so that comparing the types of
 * tables does not show whether two files agree. */
#ifndef IO_LOGICAL_TYPE_H
#define IO_LOGICAL_TYPE_H

#include "base/error.h"
#include "base/warnings.h"
#include "column/time_type.h"

enum logical_kind {
    LOGICAL_PLAIN,
    LOGICAL_DECIMAL,
    LOGICAL_DATE,
    LOGICAL_TIME_OF_DAY,
    LOGICAL_BYTES,
    LOGICAL_PERIOD
};

/* The type of a column in one file. */
struct logical_type {
    const char *path;
    enum logical_kind kind;
    dk_type type;       /* in tables */
    const char *period; /* pandas' name of the type, such as "period[M]" */
};

/* Compares the types that the column `name` has in two files. If one is converted to the other, it
 * warns, unless `*has_warned`, and sets that.
 * Errors: DK_EPARSE, the values of one file would mean something else with the other's type. */
dk_status logical_types_compare(const char *name, const struct logical_type *first,
                                const struct logical_type *other, const dk_warnings *warnings,
                                bool *has_warned, dk_error *err) DK_NODISCARD;

#endif
