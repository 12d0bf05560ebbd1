/* Rows in other partitions, what these take, and random parts of them.
 *
 * Thread: any, for all functions here.
 * Source of names and semantics: dask.dataframe. */
#ifndef CDASK_PARTITIONS_H
#define CDASK_PARTITIONS_H

#include <cdask/frame.h>

#ifdef __cplusplus
extern "C" {
#endif

/* How dk_repartition_by() divides the rows: exactly one of the first four. */
typedef struct dk_repartition_options {
    int32_t npartitions; /* as dk_repartition() */
    /* The new divisions, a series: one label more than partitions. The first and the last are those
     * that the frame has. Borrowed. */
    const dk_table *divisions;
    const char *freq;           /* divisions at multiples of a length of time: "2d" */
    const char *partition_size; /* the most that a partition should take: "100MB", "64MiB" */
    bool force;                 /* `divisions` may begin before and end behind those of the frame */
    /* For the computation that finds the sizes; its `error` is not used. */
    const dk_compute_options *compute;
    uint64_t reserved[16];
} dk_repartition_options;

/* The same rows in other partitions. For `partition_size` the frame is computed once, now.
 * Errors (carried): DK_EINVAL (not exactly one is given; the divisions are not known, do not
 * ascend, or would leave rows out), DK_ETYPE (they are no labels of this index), and those of
 * dk_compute(). Source: dask.dataframe DataFrame.repartition. */
DK_API dk_frame dk_repartition_by(dk_frame frame, const dk_repartition_options *options);

/* The same rows with divisions that the caller knows: a series, one label more than partitions,
 * which are the least label of each and the greatest of the last. Rows have to be sorted by the
 * index. Errors (carried): DK_EINVAL (there are too many or too few, or they do not ascend),
 * DK_ETYPE (they are no labels of this index). Source: dask.dataframe.from_map with `divisions`. */
DK_API dk_frame dk_with_divisions(dk_frame frame, dk_table *divisions);

/* How many bytes each column takes, and the index, as column "Index": a frame with a row for each
 * partition.   Source: pandas DataFrame.memory_usage. */
DK_API dk_frame dk_memory_usage(dk_frame frame, bool with_index);
/* The same for all columns together, as a series. */
DK_API dk_frame dk_memory_usage_per_partition(dk_frame frame, bool with_index);

/* A random part of the rows of each partition, in their order: `dk_sample(df, 0, 0.1, 1)` has every
 * tenth. Parts with the same seed that do not overlap have no row in common, and together all.
 * Errors (carried): DK_EINVAL (not 0 <= from <= to <= 1). */
DK_API dk_frame dk_sample(dk_frame frame, double from, double to, uint64_t seed);

#ifdef __cplusplus
}
#endif
#endif
