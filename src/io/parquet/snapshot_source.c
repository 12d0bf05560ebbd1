/* What the optimizer and plans learn from the log of a snapshot. */
#include <math.h>

#include "column/estimates.h"
#include "io/parquet/snapshot.h"

static bool has_rows(const struct parquet_source *source, const struct parquet_file *file)
{
    for (int32_t i = 0; i < file->npartitions; i++) {
        const struct parquet_partition *rows = &source->partitions[file->first_partition + i];
        if (rows->end > rows->begin)
            return true;
    }
    return false;
}

void snapshot_describe(const struct source *self, struct text *out)
{
    const struct parquet_source *source = (const struct parquet_source *)self;
    const struct parquet_snapshot *snapshot = source->snapshot;
    int32_t nskipped = 0;
    text_puts(out, snapshot ? snapshot->name : source->files[0].path);
    if (!snapshot || source->whole)
        return;
    for (int32_t i = 0; i < snapshot->nfiles; i++)
        nskipped += source->files[i].nrows && !has_rows(source, &source->files[i]);
    text_puts(out, " (");
    text_put_count(out, (uint64_t)snapshot->nfiles, "file");
    text_printf(out, ", %d skipped)", nskipped);
}

bool snapshot_file_statistics(const struct source *self, int32_t column,
                              struct source_statistics *out)
{
    const struct parquet_snapshot *snapshot = ((const struct parquet_source *)self)->snapshot;
    *out = (struct source_statistics){0};
    if (snapshot && snapshot->statistics && column >= 0 && column < snapshot->type.nchildren) {
        const struct snapshot_statistics *known = &snapshot->statistics[column];
        *out = (struct source_statistics){known->min ? &known->min->view : NULL,
                                          known->max ? &known->max->view : NULL, known->contents};
    }
    return snapshot != NULL;
}

static double bound_value(const struct view *bounds, int32_t file)
{
    bool is_number = bounds && (type_is_number(bounds->type) || type_is_temporal(bounds->type));
    return is_number && file < bounds->nrows && view_is_valid(bounds, file)
               ? estimate_value(bounds, file)
               : NAN;
}

void snapshot_estimate(const struct parquet_source *source, int32_t column,
                       struct column_estimate *out)
{
    struct source_statistics known;
    snapshot_file_statistics(&source->source, column, &known);
    for (int32_t i = 0; i < source->npartitions; i++) {
        out->min = fmin(out->min, bound_value(known.min, source->partitions[i].file));
        out->max = fmax(out->max, bound_value(known.max, source->partitions[i].file));
    }
}

const char *snapshot_version(const struct source *self)
{
    const struct parquet_snapshot *snapshot = ((const struct parquet_source *)self)->snapshot;
    return snapshot ? snapshot->version : NULL;
}

bool snapshot_needs_file(const struct parquet_source *source, int32_t partition,
                         const int32_t *columns, int32_t ncolumns)
{
    const struct parquet_partition *rows = &source->partitions[partition];
    for (int32_t i = 0; rows->end > rows->begin && i < ncolumns; i++) {
        if (source->columns[columns[i]].place == PLACE_FILE)
            return true;
    }
    return !source->snapshot;
}
