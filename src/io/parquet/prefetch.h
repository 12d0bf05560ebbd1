/* Fetching the column chunks of remote files before a scan decodes them. */
#ifndef IO_PARQUET_PREFETCH_H
#define IO_PARQUET_PREFETCH_H

#include "io/parquet/plan.h"

#define PREFETCH_BATCHES_MAX 64

/* A batch is the wanted chunks of some row groups, which are requested together. */
struct parquet_prefetch {
    const struct parquet_source *source;
    int32_t partition;
    const int32_t *columns;
    int32_t ncolumns;
    struct remote_file *file; /* NULL: it is local, and nothing is done */
    /* As skip() of io/source.h has last given them: they hold until the scan ends. */
    const struct source_condition *conditions;
    int32_t nconditions;
    int32_t group;      /* at hand; -1: there was none yet */
    int32_t next_group; /* the first that is in no batch */
    int32_t nbatches;
    struct {
        int32_t last_group;
        int64_t nbytes;
    } batches[PREFETCH_BATCHES_MAX]; /* that are held */
};

/* The scan is about to read from row group `group`. Drops the groups before it, and fetches it and
 * the next ones that statistics do not exclude, also those of later partitions. */
void parquet_prefetch_group(struct parquet_prefetch *prefetch, int32_t group);

/* prefetch() of io/source.h. */
int64_t parquet_prefetch_scan(const struct source *self, const struct source_request *request,
                              int64_t room);

/* Before the footer of file `number` is read: begins with those of the next files. */
void parquet_prefetch_footers(const struct parquet_source *source, int32_t number);

#endif
