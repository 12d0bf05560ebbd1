/* Generates the rows of one partition. The functions are those of struct source_type. */
#ifndef IO_TIMESERIES_SCAN_H
#define IO_TIMESERIES_SCAN_H

#include "base/arena.h"
#include "io/timeseries.h"

struct timeseries {
    struct source source;
    struct memory *memory;
    struct arena arena;            /* of all that the options point to */
    struct timeseries *whole;      /* has the columns of a single partition's source; or NULL */
    dk_timeseries_options options; /* checked */
    struct token token;
};

static inline const struct timeseries *timeseries_of(const struct source *self)
{
    return (const struct timeseries *)self;
}

int64_t timeseries_nrows(const struct timeseries *source, int32_t partition);

dk_status timeseries_scan_open(struct memory *memory, const struct source *self, int32_t partition,
                               const int32_t *columns, int32_t ncolumns, struct source_scan **out,
                               dk_error *err);
dk_status timeseries_scan_next(struct source_scan *self, int64_t max_rows, int64_t *nrows,
                               dk_error *err);
dk_status timeseries_scan_load(struct source_scan *self, int32_t first, int32_t ncolumns,
                               const int32_t *rows, int64_t nrows, struct vec *vecs, dk_error *err);
int64_t timeseries_scan_nbytes(const struct source_scan *self);
void timeseries_scan_close(struct source_scan *self);

#endif
