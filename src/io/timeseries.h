/* A source of random rows at regular timestamps. */
#ifndef IO_TIMESERIES_H
#define IO_TIMESERIES_H

#include <cdask/datasets.h>

#include "io/source.h"

extern const struct source_type timeseries_rows;

/* Its last column is the index.   Errors: DK_EINVAL, DK_ENOMEM. */
dk_status timeseries_open(struct memory *memory, const dk_timeseries_options *options,
                          struct source **out, dk_error *err) DK_NODISCARD;

#endif
