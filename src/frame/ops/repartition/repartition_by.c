/* dk_repartition_by(): what is asked for becomes divisions, a number or a size. */
#include <inttypes.h>
#include <string.h>

#include <cdask/partitions.h>

#include "base/quantity.h"
#include "column/kernels/temporal/datetime.h"
#include "column/kernels/temporal/zone.h"
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/ops/shuffle/facts.h"
#include "frame/ops/index/loc.h"
#include "frame/ops/memory_usage.h"
#include "frame/ops/repartition/repartition.h"
#include "frame/expr/unset.h"

#define NPARTITIONS_MAX 10000000 /* more are a mistake */

/* ---- given divisions ---- */

/* Like Dask, accepts the last two to be equal. */
static dk_status check_ascending(const dk_table *divisions, dk_error *err)
{
    int64_t count = divisions->nrows;
    if (count < 2)
        return error_set(err, DK_EINVAL,
                         "repartition: at least two divisions are needed, one more than the number "
                         "of partitions");
    for (int64_t i = 0; i < count; i++) {
        if (!view_is_valid(&divisions->columns[0]->view, i))
            return error_set(err, DK_EINVAL, "repartition: division %" PRId64 " is missing", i);
        int order =
            i ? ordering_compare(&label_ordering, divisions->columns, i - 1, divisions->columns, i)
              : -1;
        if (order > 0 || (order == 0 && i + 1 < count))
            return error_set(err, DK_EINVAL,
                             "repartition: the new divisions must be sorted and different, and "
                             "number %" PRId64 " is not greater than the one before",
                             i);
    }
    return DK_OK;
}

/* No row may be outside; without `force` the ends stay. */
static dk_status check_ends(const dk_table *before, const dk_table *after, bool force,
                            dk_error *err)
{
    int left = ordering_compare(&label_ordering, after->columns, 0, before->columns, 0);
    int right = ordering_compare(&label_ordering, after->columns, after->nrows - 1, before->columns,
                                 before->nrows - 1);
    if (left > 0 || right < 0)
        return error_set(err, DK_EINVAL,
                         "repartition: rows would be lost, because the new divisions %s the old "
                         "ones: %s side of old and new divisions are different",
                         left > 0 ? "begin after" : "end before", left > 0 ? "left" : "right");
    if ((left || right) && !force)
        return error_set(err, DK_EINVAL,
                         "repartition: %s side of old and new divisions are different: use force "
                         "to go beyond the old ones",
                         left ? "left" : "right");
    return DK_OK;
}

static dk_frame use_divisions(dk_frame frame, const dk_table *before,
                              const dk_repartition_options *options)
{
    dk_table *after = NULL;
    dk_error err = {0};
    if (options->divisions->ncolumns != 1)
        return frame_fail(frame.dk, DK_EINVAL, "repartition: the divisions are not a series");
    dk_status status = labels_of_index(frame, &options->divisions->columns[0]->view, &after, &err);
    if (status == DK_EKEY)
        status = err.status = DK_ETYPE;
    if (status == DK_OK)
        status = check_ascending(after, &err);
    if (status == DK_OK)
        status = check_ends(before, after, options->force, &err);
    dk_frame moved =
        status == DK_OK ? repartition_between(frame, before, after) : frame_error(frame.dk, &err);
    dk_table_unref(after);
    return moved;
}

/* ---- a length of time ---- */

/* Where the index is cut: `count` times, `step_ns` apart. */
struct cuts {
    int64_t start;
    int64_t step_ns;
    uint64_t count;
    const struct zone *clock; /* on which they are counted; NULL: UTC */
};

/* Timestamps may lie at the ends of their range. */
static int64_t wrapping_add(int64_t a, int64_t b)
{
    return (int64_t)((uint64_t)a + (uint64_t)b);
}

static int64_t up_to_multiple(int64_t time, int64_t step_ns)
{
    int64_t into = time % step_ns;
    return wrapping_add(time, into > 0 ? step_ns - into : -into);
}

/* As in Dask, the cuts begin at the next multiple of the step on the zone's clocks, or at `first`
 * if they show that time twice or never. Days then follow the clocks, and hours do not. */
static void start_in_zone(const struct zone *zone, int64_t first, bool are_days, struct cuts *cuts)
{
    int64_t shown = wrapping_add(first, zone_offset_at(zone, first));
    int64_t local = up_to_multiple(shown, cuts->step_ns);
    const struct view view = {.type = DK_TIMESTAMP, .nrows = 1, .data = &local};
    dk_error err;
    if (zone_to_utc(zone, &view, &cuts->start, &err) != DK_OK) {
        cuts->start = first;
        local = shown;
    }
    if (are_days) {
        cuts->clock = zone;
        cuts->start = local;
    }
}

/* The cuts between the first and the last division, and these two. If the last one is a cut, it is
 * there twice: a partition of its own begins with it. `out` has room for all. Returns how many. */
static int64_t list_divisions(const struct cuts *cuts, int64_t first, int64_t last, int64_t *out)
{
    int64_t count = 0, at = cuts->start;
    out[count++] = first;
    for (uint64_t i = 0; i < cuts->count; i++, at = wrapping_add(at, cuts->step_ns)) {
        int64_t utc = cuts->clock ? zone_first_utc(cuts->clock, at) : at;
        if (utc > out[count - 1] && utc <= last)
            out[count++] = utc;
    }
    out[count++] = last;
    return count;
}

static dk_status divide_time(const dk_table *before, dk_type type, int64_t step_ns, bool are_days,
                             dk_table **out, dk_error *err)
{
    const int64_t *divisions = before->columns[0]->view.data;
    int64_t first = divisions[0], last = divisions[before->nrows - 1];
    struct cuts cuts = {.start = up_to_multiple(first, step_ns), .step_ns = step_ns};
    struct zone zone;
    if (type_zone(type)) {
        DK_TRY(zone_read(&zone, type_zone(type), err));
        start_in_zone(&zone, first, are_days, &cuts);
    }
    int64_t end = cuts.clock ? wrapping_add(last, zone_offset_at(&zone, last)) : last;
    if (cuts.start <= end)
        cuts.count = ((uint64_t)end - (uint64_t)cuts.start) / (uint64_t)step_ns + 1;
    if (cuts.count > NPARTITIONS_MAX)
        return error_set(err, DK_EINVAL,
                         "repartition: the frequency gives %" PRIu64
                         " partitions, which are too many",
                         cuts.count);
    struct vec vec;
    struct column *column = NULL;
    const char *name = before->names[0];
    vec_init(&vec, before->memory, before->columns[0]->view.type);
    dk_status status = vec_reset(&vec, (int64_t)cuts.count + 2);
    int64_t count = status == DK_OK ? list_divisions(&cuts, first, last, vec.data) : 0;
    vec.nrows = count;
    if (status == DK_OK)
        status = vec_freeze(&vec, &column);
    vec_deinit(&vec);
    if (status == DK_OK)
        status = table_new(before->memory, count, 1, &name, &column, NULL, NULL, true, out);
    column_unref(column);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static dk_frame use_frequency(dk_frame frame, const dk_table *before, const char *freq)
{
    int64_t unit_ns = 0;
    dk_error err = {0};
    dk_table *after = NULL;
    if (freq_parse(freq, &unit_ns, &err) == DK_OK && unit_ns <= 0)
        error_set(&err, DK_EINVAL, "repartition: the frequency '%s' is not a duration", freq);
    if (err.status)
        return frame_error(frame.dk, &err);
    bool are_days = strchr("Dd", freq[strlen(freq) - 1]) && unit_ns % NS_PER_DAY == 0;
    if (divide_time(before, frame.expression->rows->index_type, unit_ns, are_days, &after, &err) !=
        DK_OK)
        return frame_error(frame.dk, &err);
    dk_frame moved = repartition_between(frame, before, after);
    dk_table_unref(after);
    return moved;
}

/* ---- a size ---- */

static dk_frame use_size(dk_frame frame, const dk_repartition_options *options)
{
    double nbytes = 0;
    dk_error err = {0};
    dk_table *sizes = NULL;
    dk_compute_options compute = options->compute ? *options->compute : (dk_compute_options){0};
    compute.error = &err;
    if (!quantity_parse_bytes(options->partition_size, &nbytes) || nbytes < 1 || nbytes >= 0x1p63)
        return frame_fail(
            frame.dk, DK_EINVAL,
            "repartition: invalid partition size '%s': expected for example 100MB or 64MiB",
            options->partition_size);
    dk_frame usage = memory_usage_of_pieces(frame);
    dk_status status = dk_compute(usage, &compute, &sizes);
    dk_forget(usage);
    if (status != DK_OK)
        return frame_error(frame.dk, &err);
    double count = 0;
    for (int64_t i = 0; i < sizes->nrows; i++)
        count += dk_table_float(sizes, 0, i) / nbytes;
    dk_frame moved =
        count < NPARTITIONS_MAX
            ? repartition_by_size(frame, sizes, (int64_t)nbytes)
            : frame_fail(
                  frame.dk, DK_EINVAL,
                  "repartition: a partition size of %s gives %.0f partitions, which are too many",
                  options->partition_size, count);
    dk_table_unref(sizes);
    return moved;
}

/* ---- any of them ---- */

static dk_frame repartition_by(dk_frame frame, const dk_repartition_options *options)
{
    const struct dk_expression *expression = frame.expression;
    dk_table *before = NULL;
    dk_error err = {0};
    if (expression->error)
        return frame;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "repartition works on frames and series");
    if ((options->npartitions != 0) + (options->divisions != NULL) + (options->freq != NULL) +
            (options->partition_size != NULL) !=
        1)
        return frame_fail(frame.dk, DK_EINVAL,
                          "repartition: give exactly one of npartitions, divisions, partition_size "
                          "and freq");
    if (options->npartitions)
        return repartition_into(frame, options->npartitions);
    if (options->partition_size)
        return use_size(frame, options);
    if (options->freq && type_base(expression->rows->index_type) != DK_TIMESTAMP)
        return frame_fail(frame.dk, DK_ETYPE,
                          "Can only repartition on frequency for timeseries: the index is %s",
                          dk_type_name(expression->rows->index_type));
    if (dk_frame_divisions(frame, &before, &err) != DK_OK)
        return frame_error(frame.dk, &err);
    if (!before)
        return frame_fail(frame.dk, DK_EINVAL,
                          "repartition: the divisions are not known, so the index range of each "
                          "partition is unknown: set_index() makes them known");
    dk_frame moved = options->freq ? use_frequency(frame, before, options->freq)
                                   : use_divisions(frame, before, options);
    dk_table_unref(before);
    return moved;
}

dk_frame dk_repartition_by(dk_frame frame, const dk_repartition_options *options)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, repartition_by(frame, options));
}
