/* What partition pruning needs of a source: the functions of these names in io/source.h. */
#ifndef IO_PARQUET_PARTITION_KEYS_H
#define IO_PARQUET_PARTITION_KEYS_H

#include "io/parquet/plan.h"

bool parquet_is_constant(const struct source *self, int32_t column);
dk_status parquet_constants(const struct source *self, int32_t column,
                            struct vec *out) DK_NODISCARD;
/* Replaces the partitions by an array of its own.   Errors: DK_ENOMEM. */
dk_status parquet_truncate_partitions(struct parquet_source *source, const bool *are_excluded,
                                      int64_t nrows) DK_NODISCARD;

#endif
