/* The generator is counter-based: a value is a hash of its column's key and its timestamp. So a
 * filtered row costs nothing. */
#include "io/timeseries/scan.h"

#include <math.h>
#include <string.h>

#include "base/error.h"

/* The cumulative weights of the integers from `first` on. */
struct poisson {
    int64_t first;
    size_t count;
    double *cumulative;
};

struct generator {
    const dk_random_column *column; /* NULL: the index */
    uint64_t key;
    struct poisson poisson;
};

struct scan {
    struct memory *memory;
    struct arena arena;
    struct generator *generators;
    uint64_t first_ns; /* of the batch; unsigned, because spans may exceed 63 bits */
    uint64_t step_ns;
    int64_t nbatch;
    int64_t nleft;
};

int64_t timeseries_nrows(const struct timeseries *source, int32_t partition)
{
    const int64_t *bounds = source->options.divisions + partition;
    uint64_t span = (uint64_t)bounds[1] - (uint64_t)bounds[0];
    return (int64_t)((span - 1) / (uint64_t)source->options.step_ns + 1);
}

/* Weights follow from the mode's by ratios, which every machine rounds alike. Beyond 10 standard
 * deviations they are too small for 53 random bits. */
static dk_status poisson_init(struct poisson *poisson, struct arena *arena, double mean)
{
    int64_t mode = (int64_t)mean, reach = 20 + (int64_t)(10 * sqrt(mean));
    int64_t first = mode > reach ? mode - reach : 0;
    size_t count = (size_t)(mode + reach - first) + 1;
    double *weights = arena_alloc(arena, count * sizeof(*weights));
    if (!weights)
        return DK_ENOMEM;
    weights[mode - first] = 1;
    for (int64_t k = mode; k > first; k--)
        weights[k - 1 - first] = weights[k - first] * (double)k / mean;
    for (int64_t k = mode + 1; k <= mode + reach; k++)
        weights[k - first] = weights[k - 1 - first] * mean / (double)k;
    for (size_t i = 1; i < count; i++)
        weights[i] += weights[i - 1];
    *poisson = (struct poisson){first, count, weights};
    return DK_OK;
}

static int64_t poisson_at(const struct poisson *poisson, double uniform)
{
    double wanted = uniform * poisson->cumulative[poisson->count - 1];
    size_t low = 0;
    for (size_t left = poisson->count; left > 1; left -= left / 2)
        low += poisson->cumulative[low + left / 2 - 1] <= wanted ? left / 2 : 0;
    return poisson->first + (int64_t)low;
}

static dk_status generator_init(struct generator *generator, struct arena *arena,
                                const dk_timeseries_options *options, size_t number)
{
    *generator = (struct generator){0};
    if (number == options->ncolumns)
        return DK_OK;
    const dk_random_column *column = &options->columns[number];
    generator->column = column;
    generator->key = hash_u64(hash_u64(options->seed) + token_of_text(column->name).lo);
    return column->type == DK_INT64 ? poisson_init(&generator->poisson, arena, column->mean)
                                    : DK_OK;
}

dk_status timeseries_scan_open(struct memory *memory, const struct source *self, int32_t partition,
                               const int32_t *columns, int32_t ncolumns, struct source_scan **out,
                               dk_error *err)
{
    const dk_timeseries_options *options = &timeseries_of(self)->options;
    struct scan *scan = memory_calloc(memory, sizeof(*scan));
    if (!scan)
        return error_nomem(err);
    scan->memory = memory;
    scan->first_ns = (uint64_t)options->divisions[partition];
    scan->step_ns = (uint64_t)options->step_ns;
    scan->nleft = timeseries_nrows(timeseries_of(self), partition);
    arena_init(&scan->arena, memory);
    scan->generators = arena_alloc(&scan->arena, (size_t)ncolumns * sizeof(*scan->generators));
    dk_status status = scan->generators ? DK_OK : DK_ENOMEM;
    for (int32_t i = 0; i < ncolumns && status == DK_OK; i++)
        status = generator_init(&scan->generators[i], &scan->arena, options, (size_t)columns[i]);
    if (status != DK_OK) {
        timeseries_scan_close((struct source_scan *)scan);
        return error_nomem(err);
    }
    *out = (struct source_scan *)scan;
    return DK_OK;
}

dk_status timeseries_scan_next(struct source_scan *self, int64_t max_rows, int64_t *nrows,
                               dk_error *err)
{
    struct scan *scan = (struct scan *)self;
    (void)err;
    scan->first_ns += (uint64_t)scan->nbatch * scan->step_ns;
    *nrows = scan->nbatch = scan->nleft < max_rows ? scan->nleft : max_rows;
    scan->nleft -= scan->nbatch;
    return DK_OK;
}

static inline uint64_t timestamp_at(const struct scan *scan, const int32_t *rows, int64_t i)
{
    return scan->first_ns + (uint64_t)(rows ? rows[i] : i) * scan->step_ns;
}

/* In [0, 1). */
static inline double uniform_at(const struct generator *generator, uint64_t timestamp)
{
    return (double)(hash_u64(hash_u64(timestamp) + generator->key) >> 11) * 0x1p-53;
}

static dk_status load_strings(const struct scan *scan, const struct generator *generator,
                              const int32_t *rows, int64_t nrows, struct vec *vec)
{
    dk_names choices = generator->column->choices;
    DK_TRY(vec_reset(vec, 0));
    DK_TRY(vec_reserve(vec, nrows));
    for (int64_t i = 0; i < nrows; i++) {
        double uniform = uniform_at(generator, timestamp_at(scan, rows, i));
        const char *choice = choices.names[(size_t)(uniform * (double)choices.count)];
        DK_TRY(vec_append_text(vec, choice, strlen(choice)));
    }
    return DK_OK;
}

static dk_status load_column(const struct scan *scan, const struct generator *generator,
                             const int32_t *rows, int64_t nrows, struct vec *vec)
{
    dk_type type = generator->column ? generator->column->type : DK_TIMESTAMP;
    if (type == DK_TEXT)
        return load_strings(scan, generator, rows, nrows, vec);
    DK_TRY(vec_reset(vec, nrows));
    int64_t *integers = vec->data;
    double *floats = vec->data;
    for (int64_t i = 0; i < nrows; i++) {
        uint64_t timestamp = timestamp_at(scan, rows, i);
        if (type == DK_TIMESTAMP)
            integers[i] = (int64_t)timestamp;
        else if (type == DK_INT64)
            integers[i] = poisson_at(&generator->poisson, uniform_at(generator, timestamp));
        else
            floats[i] = uniform_at(generator, timestamp) * 2 - 1;
    }
    return DK_OK;
}

dk_status timeseries_scan_load(struct source_scan *self, int32_t first, int32_t ncolumns,
                               const int32_t *rows, int64_t nrows, struct vec *vecs, dk_error *err)
{
    const struct scan *scan = (const struct scan *)self;
    for (int32_t i = 0; i < ncolumns; i++) {
        if (load_column(scan, &scan->generators[first + i], rows, nrows, &vecs[i]) != DK_OK)
            return error_nomem(err);
    }
    return DK_OK;
}

int64_t timeseries_scan_nbytes(const struct source_scan *self)
{
    (void)self;
    return 0; /* nothing is read */
}

void timeseries_scan_close(struct source_scan *self)
{
    struct scan *scan = (struct scan *)self;
    arena_deinit(&scan->arena);
    memory_free(scan->memory, scan, sizeof(*scan));
}
