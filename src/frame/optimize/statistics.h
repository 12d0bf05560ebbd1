/* Estimates, from the sources up. They only choose between plans that give the same result, so a
 * wrong one costs time. NAN stands for a number that is not known. */
#ifndef FRAME_OPTIMIZE_STATISTICS_H
#define FRAME_OPTIMIZE_STATISTICS_H

#include "frame/optimize/dag.h"

/* Of the scan or the groups that a column comes from: filters and joins do not change them. */
struct column_statistics {
    double min;
    double max;
    double ndistinct; /* rather too many than too few */
    double nrows;
    double nbytes; /* that a scan decodes for each value; NAN: not known */
};

/* Runtime filters are left out, since their joins account for the same rows. */
double estimate_rows(struct dag *dag, const struct rowset *rows);
struct column_statistics estimate_column(struct dag *dag, const struct col *col);
/* The part of the rows in which `mask` is true, above 0 and at most 1. Always known. */
double estimate_selectivity(struct dag *dag, const struct col *mask);
/* How many distinct keys both sides of a join draw theirs from. */
double estimate_key_domain(struct dag *dag, const struct col *left, const struct col *right);
/* The part of the values of `other` that are among those of `key`. */
double estimate_matching(struct dag *dag, const struct col *key, const struct col *other);
/* Bytes of one value. */
double estimate_width(const struct col *col);

/* With no more rows than this, the output of a join is about as large as its inputs. */
static inline double join_unmultiplied_rows(double nprobe, double nbuild)
{
    return 2 * nprobe + nbuild;
}

#endif
