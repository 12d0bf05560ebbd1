#include "io/parquet/estimates.h"

#include <math.h>
#include <string.h>

#include "column/nullable.h"
#include "io/parquet/bounds.h"
#include "io/parquet/snapshot.h"

/* Planning should not take longer with more files or row groups. */
#define SAMPLED_MAX 16
/* Longer codes than these are rather plain values, of a writer that gave up its dictionary. */
#define CODE_BITS_MAX 12

struct totals {
    struct column_estimate *estimate;
    double nvalues;
    double nbytes;
    bool has_plain_chunk;
    struct parquet_bytes least; /* of the chunk before */
    int32_t nchunks;
    int32_t nmoves; /* chunks whose least value is not that of the one before */
};

/* The `i`-th of `count` that are spread evenly over `total`, the first and the last included. */
static int32_t sampled(int32_t i, int32_t count, int32_t total)
{
    return count > 1 ? (int32_t)((int64_t)i * (total - 1) / (count - 1)) : 0;
}

static double bound_value(const struct parquet_element *element, dk_type type,
                          struct parquet_bytes bound)
{
    int64_t value = 0;
    dk_type stored = type_plain(type);
    if ((!type_is_number(stored) && !type_is_temporal(stored)) ||
        !parquet_read_bound(element, type, bound, &value))
        return NAN;
    return estimate_value(&(struct view){.type = stored, .nrows = 1, .data = &value}, 0);
}

static void add_least(struct totals *totals, struct parquet_bytes least)
{
    struct parquet_bytes before = totals->least;
    if (before.data && least.data)
        totals->nmoves +=
            before.nbytes != least.nbytes || memcmp(before.data, least.data, least.nbytes) != 0;
    totals->least = least;
    totals->nchunks++;
}

static void add_footer(struct totals *totals, const struct parquet_footer *footer,
                       const struct parquet_column *column)
{
    const struct parquet_field *field = footer ? parquet_field_of(footer, column) : NULL;
    struct column_estimate *estimate = totals->estimate;
    if (!field || field->is_nested)
        return;
    int32_t count = footer->ngroups < SAMPLED_MAX ? footer->ngroups : SAMPLED_MAX;
    for (int32_t i = 0; i < count; i++) {
        const struct parquet_chunk *chunk =
            &footer->groups[sampled(i, count, footer->ngroups)].chunks[field->chunk];
        estimate->min =
            fmin(estimate->min, bound_value(field->element, column->type, chunk->statistics.min));
        estimate->max =
            fmax(estimate->max, bound_value(field->element, column->type, chunk->statistics.max));
        totals->nvalues += (double)chunk->nvalues;
        totals->nbytes += (double)chunk->nbytes_expanded;
        totals->has_plain_chunk |= !chunk->has_dictionary;
        add_least(totals, chunk->statistics.min);
    }
}

/* Writers hardly ever count distinct values, but the width of dictionary codes shows how many
 * strings or floats there are. Sorted ones are run-length encoded, and show nothing: each of their
 * chunks begins with another value. */
void parquet_estimate(const struct source *self, int32_t number, struct column_estimate *out)
{
    const struct parquet_source *source = (const struct parquet_source *)self;
    const struct parquet_column *column = &source->columns[number];
    struct totals totals = {.estimate = out};
    if (column->place == PLACE_PATH)
        out->ndistinct = (double)column->words->view.nrows;
    if (column->place != PLACE_FILE)
        return;
    if (source->snapshot) {
        snapshot_estimate(source, number, out);
        return;
    }
    int32_t count = source->nfiles < SAMPLED_MAX ? source->nfiles : SAMPLED_MAX;
    for (int32_t i = 0; i < count; i++)
        add_footer(&totals, atomic_load(&source->files[sampled(i, count, source->nfiles)].footer),
                   column);
    double bits = totals.nvalues > 0 ? 8 * totals.nbytes / totals.nvalues : 0;
    out->nbytes = bits > 0 ? bits / 8 : NAN;
    bool is_sorted = totals.nchunks > 1 && totals.nmoves == totals.nchunks - 1;
    bool has_codes = column->type == DK_TEXT || type_is_float(type_plain(column->type));
    if (has_codes && !is_sorted && !totals.has_plain_chunk && bits >= 1 && bits <= CODE_BITS_MAX)
        out->ndistinct = fmax(2, 0.75 * exp2(floor(bits)));
}
