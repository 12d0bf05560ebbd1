/* Filtering search (Chazelle, 1986). The axis is cut into windows, each of which lists the rows
 * whose interval overlaps it. A window ends before it would list many more rows than any of its
 * values has matches. So all lists together are a few times the rows, and a binary search gives a
 * probe its candidates, which are in the order of the build side.
 *
 * An interval of the probe side may span windows. For it there are levels of blocks of windows. The
 * blocks of a level begin at multiples of its stride and are two strides long, so an interval lies
 * within one block of the first level whose stride it does not exceed.
 *
 * Keys are compared as doubles. Rounding keeps `<=` true, so it only adds candidates. */
#include "column/kernels/join/range_table.h"

#include <math.h>
#include <string.h>

#include "column/kernels/cast/convert.h"
#include "column/kernels/join/join_table_layout.h"
#include "column/kernels/sort/ordering.h"
#include "column/vec.h"

/* The stride of a level is 1 << LEVEL_BITS times that of the one below. */
#define LEVEL_BITS 2

bool range_keys_fit(unsigned conditions, const dk_type *types, int32_t nkeys)
{
    bool fit = nkeys > 0 && nkeys == !!(conditions & RANGE_ABOVE) + !!(conditions & RANGE_BELOW);
    for (int32_t k = 0; fit && k < nkeys; k++)
        fit = type_is_number(types[k]) || type_is_temporal(types[k]);
    return fit;
}

/* A null becomes NaN. */
static void read_key(const struct view *key, int64_t start, int64_t nrows, double *values)
{
    const char *data = (const char *)key->data + (size_t)start * type_nbytes(key->type);
    convert_find(key->type, DK_FLOAT64)(data, values, nrows);
    for (int64_t i = 0; key->validity && i < nrows; i++)
        values[i] = view_is_null(key, start + i) ? NAN : values[i];
}

/* ---- windows and blocks ---- */

struct windows {
    const double *cuts; /* where each begins */
    int64_t count;
    bool has_levels;
};

/* The windows from `first` to `last`. */
struct span {
    int32_t first;
    int32_t last;
};

static int32_t window_of(const struct windows *windows, double value)
{
    int64_t at = 0;
    for (int64_t count = windows->count; count > 1; count -= count / 2)
        at += windows->cuts[at + count / 2] <= value ? count / 2 : 0;
    return (int32_t)at;
}

/* An interval that ends before it begins only matches those that contain both its ends, so its
 * beginning stands for it. `first` is NO_MATCH if a bound is null. */
static struct span span_of(const struct windows *windows, double low, double high)
{
    if (isnan(low) || isnan(high))
        return (struct span){NO_MATCH, NO_MATCH};
    int32_t first = window_of(windows, low);
    return (struct span){first, high > low ? window_of(windows, high) : first};
}

/* Level 0 has the windows themselves. */
static int64_t count_blocks(const struct windows *windows, int shift)
{
    return ((windows->count - 1) >> shift) + 1;
}

static bool is_last_level(const struct windows *windows, int shift)
{
    return !windows->has_levels || count_blocks(windows, shift) <= (shift ? 2 : 1);
}

static int64_t count_ids(const struct windows *windows)
{
    int64_t count = windows->count;
    for (int shift = 0; !is_last_level(windows, shift);)
        count += count_blocks(windows, shift += LEVEL_BITS);
    return count;
}

/* Of the smallest block that contains `span`. */
static int64_t id_of_span(const struct windows *windows, struct span span)
{
    int64_t before = 0;
    int shift = 0;
    for (;
         !is_last_level(windows, shift) && span.last >> shift > (span.first >> shift) + (shift > 0);
         shift += LEVEL_BITS)
        before += count_blocks(windows, shift);
    return before + (span.first >> shift);
}

void range_table_find(const struct join_table *table, const struct view *keys, int32_t *ids)
{
    const struct directory *directory = directory_of(table);
    const struct windows windows = {(const void *)directory_entries(directory),
                                    (int64_t)directory->nentries,
                                    directory->conditions & RANGE_INTERVALS};
    double highs[WORDS_BLOCK], lows[WORDS_BLOCK];
    for (int64_t start = 0; start < keys->nrows; start += WORDS_BLOCK) {
        int64_t nrows = keys->nrows - start < WORDS_BLOCK ? keys->nrows - start : WORDS_BLOCK;
        read_key(&keys[0], start, nrows, highs);
        read_key(&keys[directory->nkeys - 1], start, nrows, lows);
        for (int64_t i = 0; i < nrows; i++) {
            struct span span = span_of(&windows, lows[i], highs[i]);
            int32_t id = span.first == NO_MATCH ? NO_MATCH : (int32_t)id_of_span(&windows, span);
            struct match_range matches = join_table_matches(table, id);
            ids[start + i] = matches.begin < matches.end ? id : NO_MATCH;
        }
    }
}

/* ---- building ---- */

struct builder {
    struct memory *memory;
    int64_t nrows;
    struct column *bounds[2]; /* the lows and the highs; both NaN where one is null */
    struct vec orders[2];     /* int64: the rows, sorted by each */
    struct vec cuts;
    struct vec spans; /* a struct span for each row */
    struct windows windows;
};

static dk_status read_bounds(struct builder *builder, struct column *const *keys,
                             unsigned conditions)
{
    struct vec bounds[2];
    dk_status status = DK_OK;
    for (int i = 0; i < 2; i++) {
        vec_init(&bounds[i], builder->memory, DK_FLOAT64);
        status = status == DK_OK ? vec_reset(&bounds[i], builder->nrows) : status;
    }
    double *lows = bounds[0].data, *highs = bounds[1].data;
    if (status == DK_OK && builder->nrows && conditions & RANGE_ABOVE)
        read_key(&(*keys++)->view, 0, builder->nrows, lows);
    if (status == DK_OK && builder->nrows && conditions & RANGE_BELOW)
        read_key(&(*keys)->view, 0, builder->nrows, highs);
    for (int64_t i = 0; status == DK_OK && i < builder->nrows; i++) {
        double low = conditions & RANGE_ABOVE ? lows[i] : -INFINITY;
        double high = conditions & RANGE_BELOW ? highs[i] : INFINITY;
        lows[i] = isnan(high) ? NAN : low;
        highs[i] = isnan(lows[i]) ? NAN : fmax(low, high);
    }
    for (int i = 0; i < 2; i++) {
        status = status == DK_OK ? vec_freeze(&bounds[i], &builder->bounds[i]) : status;
        vec_deinit(&bounds[i]);
    }
    return status;
}

/* The value at which the `nth` interval begins (`end` 0), or which is just after the `nth` one to
 * end; infinite if there are no more. */
static double event_at(const struct builder *builder, int end, int64_t nth)
{
    const double *bounds = builder->bounds[end]->view.data;
    const int64_t *order = builder->orders[end].data;
    if (nth == builder->nrows || isnan(bounds[order[nth]]))
        return INFINITY;
    return end ? nextafter(bounds[order[nth]], INFINITY) : bounds[order[nth]];
}

static dk_status cut_windows(struct builder *builder)
{
    static const struct ordering ascending = {.nkeys = 1};
    for (int i = 0; i < 2; i++) {
        DK_TRY(vec_reset(&builder->orders[i], builder->nrows));
        DK_TRY(ordering_sort(builder->memory, &ascending, &builder->bounds[i], builder->nrows,
                             builder->orders[i].data));
    }
    DK_TRY(vec_reset(&builder->cuts, 2 * builder->nrows + 1));
    double *cuts = builder->cuts.data, value = cuts[0] = -INFINITY;
    int64_t count = 1, nbegun = 0, nended = 0;
    int64_t nbefore = 0, fewest = INT32_MAX; /* ended before the window; matches of its values */
    while (value < INFINITY) {
        while (event_at(builder, 0, nbegun) == value)
            nbegun++;
        while (event_at(builder, 1, nended) == value)
            nended++;
        fewest = nbegun - nended < fewest ? nbegun - nended : fewest;
        if (2 * (nbegun - nbefore) > 3 * fewest) {
            cuts[count++] = value;
            nbefore = nended;
            fewest = nbegun - nended;
        }
        value = fmin(event_at(builder, 0, nbegun), event_at(builder, 1, nended));
    }
    builder->windows.cuts = cuts;
    builder->windows.count = count;
    return DK_OK;
}

/* Advances `ends[id]` for each row of each block, and writes the row there unless `rows` is NULL.
 */
static void list_rows(const struct builder *builder, int64_t *ends, int32_t *rows)
{
    const struct span *spans = builder->spans.data;
    for (int shift = 0;; ends += count_blocks(&builder->windows, shift), shift += LEVEL_BITS) {
        for (int64_t row = 0; row < builder->nrows; row++) {
            if (spans[row].first == NO_MATCH)
                continue;
            int64_t block = spans[row].first >> shift, last = spans[row].last >> shift;
            for (block -= shift && block; block <= last; ends[block++]++) {
                if (rows)
                    rows[ends[block]] = (int32_t)row;
            }
        }
        if (is_last_level(&builder->windows, shift))
            return;
    }
}

/* Sets `ends` to where the list of each id begins, followed by the length of all. */
static dk_status measure_lists(struct builder *builder, struct vec *ends)
{
    const double *lows = builder->bounds[0]->view.data, *highs = builder->bounds[1]->view.data;
    int64_t nids = count_ids(&builder->windows);
    DK_TRY(vec_reset(&builder->spans, builder->nrows));
    DK_TRY(vec_reset(ends, nids + 1));
    struct span *spans = builder->spans.data;
    int64_t *at = ends->data;
    for (int64_t row = 0; row < builder->nrows; row++)
        spans[row] = span_of(&builder->windows, lows[row], highs[row]);
    memset(at, 0, (size_t)(nids + 1) * sizeof(*at));
    list_rows(builder, at + 1, NULL);
    for (int64_t id = 0; id < nids; id++)
        at[id + 1] += at[id];
    return DK_OK;
}

/* Positions have 32 bits. Fewer windows need fewer, and give more candidates. */
static dk_status fit_lists(struct builder *builder, struct vec *ends)
{
    double *cuts = builder->cuts.data;
    for (;;) {
        if (count_ids(&builder->windows) < INT32_MAX) {
            DK_TRY(measure_lists(builder, ends));
            if (((const int64_t *)ends->data)[ends->nrows - 1] <= INT32_MAX)
                return DK_OK;
        }
        builder->windows.count = count_blocks(&builder->windows, 1);
        for (int64_t i = 0; i < builder->windows.count; i++)
            cuts[i] = cuts[2 * i];
    }
}

static dk_status write_lists(struct builder *builder, struct vec *ends, struct vec *scratch,
                             struct join_table *out)
{
    DK_TRY(fit_lists(builder, ends));
    int64_t *at = ends->data;
    DK_TRY(vec_reset(scratch, ends->nrows));
    for (int64_t id = 0; id < ends->nrows; id++)
        ((int32_t *)scratch->data)[id] = (int32_t)at[id];
    DK_TRY(vec_freeze(scratch, &out->starts));
    DK_TRY(vec_reset(scratch, at[ends->nrows - 1]));
    list_rows(builder, at, scratch->data);
    return vec_freeze(scratch, &out->rows);
}

static dk_status write_directory(const struct builder *builder, int32_t nkeys, unsigned conditions,
                                 struct vec *words, struct join_table *out)
{
    const struct directory header = {.kind = DIRECTORY_RANGES,
                                     .nrows = (uint64_t)builder->nrows,
                                     .nids = (uint64_t)count_ids(&builder->windows),
                                     .nentries = (uint64_t)builder->windows.count,
                                     .conditions = conditions,
                                     .nkeys = (uint64_t)nkeys};
    size_t nbytes = directory_nbytes(&header), ncuts = header.nentries * sizeof(double);
    DK_TRY(vec_reset(words, (int64_t)(nbytes / sizeof(int64_t))));
    memset(words->data, 0, nbytes - ncuts);
    memcpy(words->data, &header, sizeof(header));
    memcpy((char *)words->data + nbytes - ncuts, builder->windows.cuts, ncuts);
    return vec_freeze(words, &out->directory);
}

static dk_status build_ranges(struct builder *builder, struct column *const *keys, int32_t nkeys,
                              unsigned conditions, struct join_table *out)
{
    struct vec scratch;
    DK_TRY(read_bounds(builder, keys, conditions));
    DK_TRY(cut_windows(builder));
    vec_init(&scratch, builder->memory, DK_INT32);
    dk_status status = write_lists(builder, &builder->orders[0], &scratch, out);
    vec_deinit(&scratch);
    DK_TRY(status);
    return write_directory(builder, nkeys, conditions, &builder->orders[1], out);
}

dk_status range_table_build(struct memory *memory, struct column *const *keys, int32_t nkeys,
                            unsigned conditions, struct join_table *out, dk_error *err)
{
    const dk_type types[] = {keys[0]->view.type, keys[nkeys - 1]->view.type};
    struct builder builder = {.memory = memory,
                              .nrows = keys[0]->view.nrows,
                              .windows.has_levels = conditions & RANGE_INTERVALS};
    *out = (struct join_table){0};
    if (!range_keys_fit(conditions, types, nkeys))
        return error_set(err, DK_ETYPE, "a range join needs one or two numbers or timestamps");
    if (builder.nrows > JOIN_BUILD_ROWS_MAX)
        return error_set(err, DK_EOVERFLOW, "the build side of a join has too many rows");
    struct vec *vecs[] = {&builder.orders[0], &builder.orders[1], &builder.spans, &builder.cuts};
    for (int i = 0; i < 4; i++)
        vec_init(vecs[i], memory, vecs[i] == &builder.cuts ? DK_FLOAT64 : DK_INT64);
    dk_status status = build_ranges(&builder, keys, nkeys, conditions, out);
    for (int i = 0; i < 4; i++)
        vec_deinit(vecs[i]);
    column_unref(builder.bounds[0]);
    column_unref(builder.bounds[1]);
    if (status == DK_OK)
        return DK_OK;
    join_table_deinit(out);
    return error_nomem(err);
}
