/* Estimates from real rows. Small Parquet datasets, such as the dimensions of a star schema, decide
 * the order of joins and the runtime filters, and their columns are often sorted or correlated. So
 * their filters are run on a sample. NAN: there is no sample, or the expression cannot run on it.
 */
#ifndef FRAME_OPTIMIZE_SAMPLES_H
#define FRAME_OPTIMIZE_SAMPLES_H

#include "frame/optimize/dag.h"

/* The part of the rows of `mask` in which it is true. */
double sample_selectivity(struct dag *dag, const struct col *mask);
/* How many times as often `key` is from `min` to `max` in its rows as before their filters. */
double sample_concentration(struct dag *dag, const struct col *key, double min, double max);
/* How many distinct values `col` has after its filters, if these are few. */
double sample_few_values(struct dag *dag, const struct col *col);

#endif
