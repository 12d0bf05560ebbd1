/* Cheap estimates of a column's values, for the optimizer. No result may depend on them. */
#ifndef COLUMN_ESTIMATES_H
#define COLUMN_ESTIMATES_H

#include "column/column.h"

/* NAN: not known. */
struct column_estimate {
    double min; /* of numbers, timestamps and durations */
    double max;
    double ndistinct;
    double nbytes; /* that a file has for each value, uncompressed */
};

/* A number, timestamp or duration as a double; NAN of nulls and other types. */
double estimate_value(const struct view *view, int64_t row);
/* Of the value; of lists and structs only of the position. */
uint64_t hash_of_row(const struct view *view, int64_t row);
/* From a sample of the rows. */
struct column_estimate estimate_view(const struct view *view);

#endif
