/* What the footers say of a column's values, for the optimizer. */
#ifndef IO_PARQUET_ESTIMATES_H
#define IO_PARQUET_ESTIMATES_H

#include "column/estimates.h"
#include "io/source.h"

/* estimate() of io/source.h. */
void parquet_estimate(const struct source *self, int32_t number, struct column_estimate *out);

#endif
