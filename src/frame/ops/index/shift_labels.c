/* dk_shift_labels(): other times for the same rows. */
#include <inttypes.h>

#include <cdask/partitions.h>
#include <cdask/series.h>
#include <cdask/sorting.h>

#include "column/kernels/temporal/datetime.h"
#include "frame/expr/expression.h"
#include "frame/expr/unset.h"

/* How far labels are moved. */
static dk_status read_distance(dk_frame x, int64_t periods, const char *freq, int64_t *out,
                               dk_error *err)
{
    dk_type type = dk_frame_index_dtype(x);
    if (!type_is_temporal(type))
        return error_set(err, DK_ETYPE,
                         "shift by '%s': the index is %s, and has to have timestamps or durations",
                         freq, dk_type_name(type));
    dk_status status = freq_parse(freq, out, err);
    if (status != DK_OK)
        error_prefix(err, "shift");
    DK_TRY(status);
    if (__builtin_mul_overflow(*out, periods, out))
        return error_set(err, DK_EOVERFLOW, "shift: %" PRId64 " times '%s' is too long", periods,
                         freq);
    return DK_OK;
}

/* Times of the type `type`, all `ns` nanoseconds later. */
static dk_frame move_times(dk_frame times, dk_type type, int64_t ns)
{
    dk_frame distance = dk_duration(times.dk, ns), sum = dk_add(times, distance);
    /* The distance may be a literal in a finer unit than its length needs. */
    dk_frame moved = dk_astype(sum, ns % type_unit_ns(type) ? dk_frame_column_dtype(sum, 0) : type);
    dk_forget(sum);
    dk_forget(distance);
    return moved;
}

/* `made` with the divisions of `frame`, which is the same before it was moved, if they are known.
 * Forgets `made`. */
static dk_frame move_divisions(dk_frame made, dk_frame frame, int64_t ns)
{
    dk_table *divisions = NULL, *later = NULL;
    if (dk_frame_divisions(frame, &divisions, NULL) != DK_OK || !divisions)
        return made;
    dk_frame times = dk_from_table(frame.dk, divisions, 1);
    dk_frame moved = move_times(times, dk_frame_index_dtype(frame), ns), divided = made;
    if (dk_compute(moved, &(dk_compute_options){.get = dk_get_sync}, &later) == DK_OK) {
        divided = dk_with_divisions(made, later);
        dk_forget(made);
    }
    dk_forget(moved);
    dk_forget(times);
    dk_table_unref(later);
    dk_table_unref(divisions);
    return divided;
}

/* `frame` with all labels `ns` nanoseconds later. */
static dk_frame move_labels(dk_frame frame, int64_t ns)
{
    const dk_set_index_options only_label = {.no_sort = true};
    dk_frame labels = dk_index(frame);
    dk_frame moved = move_times(labels, dk_frame_index_dtype(frame), ns);
    dk_frame made = dk_set_index(frame, moved, &only_label);
    dk_forget(moved);
    dk_forget(labels);
    return move_divisions(made, frame, ns);
}

/* The same of a series, which is a frame on the way. */
static dk_frame move_labels_of_series(dk_frame series, int64_t ns)
{
    dk_frame frame = dk_to_frame(&series, DK_NAMES("values"));
    dk_frame moved = move_labels(frame, ns);
    dk_frame column = dk_col(moved, "values");
    dk_frame made = dk_rename(column, dk_frame_column_name(series, 0));
    dk_forget(column);
    dk_forget(moved);
    dk_forget(frame);
    return made;
}

dk_frame dk_shift_labels(dk_frame x, int64_t periods, const char *freq)
{
    NEED_FRAMES(x);
    int64_t ns = 0;
    dk_error err = {0};
    enum shape shape = x.expression->shape;
    building_begin(x.dk);
    if (x.expression->error)
        return hand_out(x);
    if (shape != SHAPE_FRAME && shape != SHAPE_SERIES)
        return hand_out(frame_fail(x.dk, DK_EINVAL, "shift works on series and frames"));
    if (read_distance(x, periods, freq, &ns, &err) != DK_OK)
        return hand_out_from(&x, 1, frame_error(x.dk, &err));
    dk_frame made = shape == SHAPE_FRAME ? move_labels(x, ns) : move_labels_of_series(x, ns);
    building_end(x.dk);
    return made;
}
