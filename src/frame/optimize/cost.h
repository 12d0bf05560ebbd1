/* The estimated work of a plan, in bytes that could be copied meanwhile. */
#ifndef FRAME_OPTIMIZE_COST_H
#define FRAME_OPTIMIZE_COST_H

#include "frame/optimize/dag.h"

/* Of one row. */
#define SCAN_COST      32
#define PROBE_COST     32
#define BUILD_COST     96
#define OUTPUT_COST    16
#define AGGREGATE_COST 256 /* into many groups */

/* estimate_rows() with the effect of runtime filters. */
double rows_after_runtime_filters(struct dag *dag, const struct rowset *rows);
/* Of the whole analysed DAG, with the effect of its runtime filters. NAN: not known. */
double cost_of_plan(struct dag *dag);
/* Of the aggregations that `rows` come from directly, which a runtime filter would reduce. */
double cost_of_aggregations(struct dag *dag, const struct rowset *rows);

#endif
