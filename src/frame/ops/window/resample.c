/* dk_resample(): which bin each row falls into, as a column that is computed from its label. */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include <cdask/series.h>

#include "column/kernels/temporal/date_text.h"
#include "column/kernels/temporal/datetime.h"
#include "column/kernels/temporal/zone.h"
#include "column/nullable.h"
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/ops/operator.h"
#include "frame/expr/unset.h"

#define DAY  NS_PER_DAY
#define WEEK (7 * DAY)

/* Frames on the way to the key, which nobody will use again. */
struct steps {
    dk_context *dk;
    size_t count;
    dk_frame made[128];
};

static dk_frame step(struct steps *steps, dk_frame frame)
{
    steps->made[steps->count++] = frame;
    return frame;
}

static void forget_steps(struct steps *steps)
{
    while (steps->count)
        dk_forget(steps->made[--steps->count]);
}

static dk_frame duration(struct steps *steps, int64_t ns)
{
    return step(steps, dk_duration(steps->dk, ns));
}

static dk_frame whole(struct steps *steps, int64_t value)
{
    return step(steps, dk_int(steps->dk, value));
}

/* What is asked for, with pandas' defaults filled in. */
struct wish {
    struct calendar_freq freq;
    bool closed_right;
    bool label_right;
    const char *origin; /* a word, or NULL: */
    int64_t origin_ns;
    int64_t offset_ns;
    dk_frame zoned; /* the labels as they are, if days of their zone may not be those of UTC */
};

/* ---- what the arguments mean ---- */

static dk_status read_side(const char *what, const char *word, bool otherwise, bool *out,
                           dk_error *err)
{
    *out = word ? strcmp(word, "right") == 0 : otherwise;
    if (!word || *out || strcmp(word, "left") == 0)
        return DK_OK;
    return error_set(err, DK_EINVAL, "resample: %s is '%s', and must be 'left' or 'right'", what,
                     word);
}

static dk_status read_origin(const char *origin, struct wish *out, dk_error *err)
{
    static const char *const words[] = {"epoch", "start", "start_day", "end", "end_day"};
    out->origin = NULL;
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (strcmp(origin, words[i]) == 0)
            out->origin = words[i];
    }
    if (out->origin || timestamp_parse(origin, strlen(origin), &out->origin_ns))
        return DK_OK;
    return error_set(err, DK_EINVAL,
                     "resample: the origin is '%s', and must be 'epoch', 'start', 'start_day', "
                     "'end', 'end_day' or a timestamp",
                     origin);
}

static dk_status read_wish(const char *rule, const dk_resample_options *options, struct wish *out,
                           dk_error *err)
{
    dk_status status = freq_parse_calendar(rule, &out->freq, err);
    if (status != DK_OK)
        error_prefix(err, "resample");
    DK_TRY(status);
    DK_TRY(read_origin(options->origin ? options->origin : "start_day", out, err));
    bool from_end = out->freq.ns && out->origin && strncmp(out->origin, "end", 3) == 0;
    bool right = out->freq.is_end || from_end;
    DK_TRY(read_side("closed", options->closed, right, &out->closed_right, err));
    DK_TRY(read_side("label", options->label, right, &out->label_right, err));
    out->offset_ns = options->offset_ns;
    if (out->freq.is_business_day && out->closed_right)
        return error_set(err, DK_ENOTSUP,
                         "resample: business days that are closed on the right are not supported "
                         "here");
    return DK_OK;
}

/* ---- bins of a fixed length ---- */

/* Down to a multiple of `unit` behind `anchor`, which is a literal or one value for all rows. */
static dk_frame floor_from(struct steps *steps, dk_frame time, int64_t unit, dk_frame anchor)
{
    char text[32];
    snprintf(text, sizeof(text), "%" PRId64 "ns", unit);
    dk_frame distance = step(steps, dk_sub(time, anchor));
    return step(steps, dk_add(step(steps, dk_dt_floor(distance, text)), anchor));
}

static dk_frame floor_to(struct steps *steps, dk_frame time, int64_t unit, int64_t shift)
{
    char text[32];
    snprintf(text, sizeof(text), "%" PRId64 "ns", unit);
    if (shift % unit == 0)
        return step(steps, dk_dt_floor(time, text));
    return floor_from(steps, time, unit, duration(steps, shift % unit));
}

/* Where bins begin that cannot be told without the first or the last label. */
static dk_frame origin_of(struct steps *steps, dk_frame labels, const struct wish *wish)
{
    bool from_end = strncmp(wish->origin, "end", 3) == 0;
    dk_frame at = step(steps, from_end ? dk_max(labels) : dk_min(labels));
    if (strcmp(wish->origin, "start_day") == 0)
        at = step(steps, dk_dt_floor(at, "1D"));
    else if (strcmp(wish->origin, "end_day") == 0)
        at = step(steps, dk_dt_ceil(at, "1D"));
    return wish->offset_ns ? step(steps, dk_add(at, duration(steps, wish->offset_ns))) : at;
}

static dk_frame fixed_key(struct steps *steps, dk_frame labels, const struct wish *wish,
                          struct bins *bins)
{
    int64_t unit = wish->freq.ns;
    bool is_known = !wish->origin || strcmp(wish->origin, "epoch") == 0 ||
                    (strcmp(wish->origin, "start_day") == 0 && DAY % unit == 0 && !wish->zoned.dk);
    *bins = (struct bins){.step = unit, .label = wish->label_right ? unit : 0};
    /* What is closed on the right begins a nanosecond later. */
    dk_frame time = labels;
    if (wish->closed_right)
        time = step(steps, dk_sub(labels, duration(steps, 1)));
    if (!is_known)
        return floor_from(steps, time, unit,
                          origin_of(steps, wish->zoned.dk ? wish->zoned : labels, wish));
    int64_t origin = wish->origin ? 0 : wish->origin_ns % unit;
    return floor_to(steps, time, unit, origin + wish->offset_ns % unit);
}

/* ---- bins of the calendar ---- */

/* Their edges are midnights. Labels are moved so that they fall into whole weeks or months: those
 * that are named by their last day are closed on the right with all of that day. */
static dk_frame move_labels(struct steps *steps, dk_frame labels, const struct wish *wish)
{
    if (wish->freq.is_end)
        return wish->closed_right ? labels : step(steps, dk_add(labels, duration(steps, DAY)));
    return wish->closed_right ? step(steps, dk_sub(labels, duration(steps, 1))) : labels;
}

/* The first label, moved like the others. */
static dk_frame move_first(struct steps *steps, dk_frame labels, const struct wish *wish)
{
    dk_frame first = step(steps, dk_dt_floor(step(steps, dk_min(labels)), "1D"));
    return move_labels(steps, first, wish);
}

/* Weeks begin the day after the one they are named by; 1970 began on a Thursday. */
static dk_frame week_key(struct steps *steps, dk_frame labels, const struct wish *wish,
                         struct bins *bins)
{
    int64_t n = wish->freq.count, shift = (wish->freq.anchor + 1 + 4) % 7 * DAY;
    *bins = (struct bins){
        .step = n * WEEK, .label = wish->label_right ? n * WEEK : 0, .is_day_before = 1};
    dk_frame time = move_labels(steps, labels, wish);
    if (n == 1)
        return floor_to(steps, time, WEEK, shift);
    dk_frame first = floor_to(steps, move_first(steps, labels, wish), WEEK, shift);
    if (wish->closed_right)
        first = step(steps, dk_sub(first, duration(steps, (n - 1) * WEEK)));
    return floor_from(steps, time, n * WEEK, first);
}

/* 12 * year + month. */
static dk_frame month_of(struct steps *steps, dk_frame time)
{
    dk_frame years = step(steps, dk_mul(step(steps, dk_dt(time, "year")), whole(steps, 12)));
    return step(steps, dk_add(years, step(steps, dk_dt(time, "month"))));
}

static dk_frame floor_month(struct steps *steps, dk_frame month, int64_t unit, dk_frame anchor)
{
    dk_frame distance = step(steps, dk_sub(month, anchor));
    dk_frame count = step(steps, dk_floordiv(distance, whole(steps, unit)));
    return step(steps, dk_add(step(steps, dk_mul(count, whole(steps, unit))), anchor));
}

static dk_frame month_key(struct steps *steps, dk_frame labels, const struct wish *wish,
                          struct bins *bins)
{
    int64_t unit = wish->freq.months, n = wish->freq.count;
    *bins = (struct bins){.step = n * unit,
                          .label = wish->label_right ? n * unit : 0,
                          .unit = BINS_MONTHS,
                          .is_day_before = wish->freq.is_end};
    dk_frame month = month_of(steps, move_labels(steps, labels, wish));
    dk_frame anchor = whole(steps, wish->freq.anchor + wish->freq.is_end);
    if (n == 1)
        return unit == 1 ? month : floor_month(steps, month, unit, anchor);
    dk_frame first = month_of(steps, move_first(steps, labels, wish));
    first = floor_month(steps, first, unit, anchor);
    if (wish->closed_right)
        first = step(steps, dk_sub(first, whole(steps, (n - 1) * unit)));
    return floor_month(steps, month, n * unit, first);
}

/* A Saturday and a Sunday belong to the Friday before them. */
static dk_frame business_day_key(struct steps *steps, dk_frame labels, const struct wish *wish,
                                 struct bins *bins)
{
    *bins = (struct bins){.step = 1, .label = wish->label_right, .unit = BINS_BUSINESS_DAYS};
    return step(steps, dk_dt(labels, "business_day"));
}

/* ---- the first and the last bin ---- */

/* Whether the bins are the same whatever the first label is. */
static bool are_fixed(const struct wish *wish)
{
    if (!wish->freq.ns)
        return wish->freq.count == 1;
    return !wish->origin || strcmp(wish->origin, "epoch") == 0 ||
           (strcmp(wish->origin, "start_day") == 0 && DAY % wish->freq.ns == 0);
}

/* Whether the first and the last division are labels that rows have, not just somewhere before and
 * behind these. */
static bool has_exact_ends(const struct rowset *rows)
{
    while (rows->is_beside)
        rows = rows->left;
    return rows->kind == ROWS_SOURCE ||
           (rows->kind == ROWS_REGROUPED && rows->regroup->operator->sets_index);
}

/* The first and the last of the divisions, as a series. */
static dk_frame ends_of(struct steps *steps, const dk_table *divisions)
{
    const int64_t rows[] = {0, divisions->nrows - 1};
    dk_table *ends = NULL;
    if (table_take(divisions, 0, rows, 2, true, &ends, NULL) != DK_OK)
        return frame_nomem(steps->dk);
    dk_frame series = step(steps, dk_from_table(steps->dk, ends, 1));
    dk_table_unref(ends);
    return series;
}

static bool read_ends(const dk_table *keys, struct bins *bins)
{
    const struct view *view = &keys->columns[0]->view;
    return keys->nrows == 2 && view_is_valid(view, 0) && view_is_valid(view, 1) &&
           bins_label(bins, bins_key_at(view, 0), &bins->ends[0]) &&
           bins_label(bins, bins_key_at(view, 1), &bins->ends[1]);
}

/* ---- groups ---- */

static dk_frame key_of(struct steps *steps, dk_frame labels, const struct wish *wish,
                       struct bins *bins)
{
    if (wish->freq.ns)
        return fixed_key(steps, labels, wish, bins);
    if (wish->freq.is_business_day)
        return business_day_key(steps, labels, wish, bins);
    return wish->freq.days ? week_key(steps, labels, wish, bins)
                           : month_key(steps, labels, wish, bins);
}

/* Takes the times from a column, which is not aggregated itself. */
static dk_frame split_column(struct steps *steps, dk_frame frame, const char *name,
                             dk_frame *labels)
{
    *labels = step(steps, dk_col(frame, name));
    return labels->expression->error ? *labels : pick_other_columns(frame, name);
}

/* Days and what is longer are those that clocks of the zone show; hours are counted in UTC, from a
 * midnight of the zone. */
static dk_frame labels_of_zone(struct steps *steps, dk_frame labels, const char *rule,
                               struct wish *wish, struct bins *bins)
{
    size_t nbytes = strlen(rule);
    bool is_day = nbytes && (rule[nbytes - 1] == 'D' || rule[nbytes - 1] == 'd');
    bins->is_clock = !wish->freq.ns || is_day;
    if (bins->is_clock) {
        dk_frame none = step(steps, dk_float(steps->dk, NAN));
        return step(steps, dk_call("dt.tz_localize", (const dk_frame[]){labels, none}, 2));
    }
    wish->zoned = labels;
    dk_frame utc = step(steps, dk_text(steps->dk, "UTC"));
    return step(steps, dk_call("dt.tz_convert", (const dk_frame[]){labels, utc}, 2));
}

static bool has_local_clocks(dk_type type)
{
    return type_zone(type) && strcmp(zone_name(type_zone(type)), "UTC") != 0;
}

/* The bins of the first and the last label are found as those of all labels are. What cannot be
 * told stays unknown. */
static void find_ends(struct steps *steps, dk_frame frame, const char *rule, struct wish wish,
                      struct bins *bins)
{
    dk_table *divisions = NULL, *keys = NULL;
    struct bins found = {0};
    /* The offset of the first midnight moves all bins of hours. */
    bool counts_hours = has_local_clocks((dk_type)bins->type) && !bins->is_clock;
    if ((counts_hours || !are_fixed(&wish)) && !has_exact_ends(frame.expression->rows))
        return;
    if (dk_frame_divisions(frame, &divisions, NULL) != DK_OK || !divisions)
        return;
    dk_frame ends = ends_of(steps, divisions);
    if (has_local_clocks((dk_type)bins->type))
        ends = labels_of_zone(steps, ends, rule, &wish, &found);
    dk_frame key = key_of(steps, ends, &wish, &found);
    if (dk_compute(key, &(dk_compute_options){.get = dk_get_sync}, &keys) == DK_OK)
        bins->has_ends =
            read_ends(keys, bins) && bins_find_times(bins, 2, bins->ends, NULL) == DK_OK;
    dk_table_unref(keys);
    dk_table_unref(divisions);
}

/* Whether the origin has a zone as the times have; the epoch is a midnight of theirs. */
static dk_status settle_origin(const char *text, dk_type type, struct wish *wish, dk_error *err)
{
    int ahead;
    struct zone zone;
    bool has_zone = !wish->origin && date_find_offset(text, strlen(text), &ahead);
    if (!wish->origin && has_zone != (type_zone(type) != 0))
        return error_set(err, DK_EINVAL,
                         "resample: The origin must have the same timezone as the index: the "
                         "origin '%s' has %s, and the timestamps are %s",
                         text, has_zone ? "one" : "none", dk_type_name(type));
    if (!type_zone(type) || !wish->origin || strcmp(wish->origin, "epoch") != 0)
        return DK_OK;
    DK_TRY(zone_read(&zone, type_zone(type), err));
    wish->origin = NULL;
    wish->origin_ns = zone_first_utc(&zone, 0);
    return DK_OK;
}

static dk_frame no_times(dk_context *dk, const char *column, dk_type type)
{
    return frame_fail(
        dk, DK_ETYPE,
        "resample: %s%s%s is %s, not datetime64[ns]: resample needs timestamps, of the "
        "index or of the column that `on` names",
        column ? "column '" : "the index", column ? column : "", column ? "'" : "",
        dk_type_name(type));
}

/* Whether the rows are known to be in the order of their times. */
static bool are_in_order(dk_frame groups)
{
    const struct dk_expression *expression = groups.expression;
    dk_table *divisions = NULL;
    if (expression->times->kind != COL_INDEX)
        return false;
    dk_frame rows = frame_new(groups.dk, SHAPE_FRAME, expression->rows, 0, NULL, NULL);
    bool are = dk_frame_divisions(rows, &divisions, NULL) == DK_OK && divisions;
    dk_table_unref(divisions);
    return are;
}

/* The columns and, behind them, the key. */
static dk_frame sort_with_key(dk_frame groups, struct columns *columns)
{
    const struct dk_expression *expression = groups.expression;
    for (; columns->count < expression->ncolumns; columns->count++) {
        columns->names[columns->count] = expression->names[columns->count];
        columns->columns[columns->count] = expression->columns[columns->count];
    }
    columns->names[columns->count] = "";
    columns->columns[columns->count++] = expression->key;
    dk_frame rows = frame_new(groups.dk, SHAPE_FRAME, expression->rows, columns->count,
                              columns->names, columns->columns);
    return rows.expression->error ? rows : sort_by_column(rows, expression->times);
}

dk_frame groups_by_time(dk_frame groups)
{
    struct dk_expression wanted = *groups.expression;
    struct columns columns;
    if (are_in_order(groups))
        return groups;
    dk_frame sorted = columns_init(&columns, groups.dk->memory, wanted.ncolumns + 1) == DK_OK
                          ? sort_with_key(groups, &columns)
                          : frame_nomem(groups.dk);
    columns_deinit(&columns);
    if (sorted.expression->error)
        return sorted;
    wanted.node = (struct node){0};
    wanted.rows = sorted.expression->rows;
    wanted.columns = sorted.expression->columns;
    wanted.key = sorted.expression->columns[wanted.ncolumns];
    wanted.times = NULL;
    return frame_intern(groups.dk, &wanted);
}

static dk_frame resample(struct steps *steps, dk_frame frame, const char *rule,
                         const dk_resample_options *options)
{
    struct wish wish = {0};
    struct bins bins = {0};
    dk_error err = {0};
    dk_frame labels = {0};
    if (!rule)
        return frame_fail(frame.dk, DK_EINVAL, "resample: the rule, such as \"1h\", is NULL");
    if (read_wish(rule, options, &wish, &err) != DK_OK)
        return frame_error(frame.dk, &err);
    if (options->on)
        frame = split_column(steps, frame, options->on, &labels);
    else
        labels = step(steps, dk_index(frame));
    if (frame.expression->error)
        return frame;
    if (labels.expression->error)
        return labels;
    if (type_is_period(dk_frame_column_dtype(labels, 0)))
        return frame_fail(frame.dk, DK_ETYPE,
                          "resample needs timestamps, not periods: call to_timestamp() first");
    dk_type type = type_plain(dk_frame_column_dtype(labels, 0));
    if (type_base(type) != DK_TIMESTAMP)
        return no_times(frame.dk, options->on, type);
    if (settle_origin(options->origin ? options->origin : "start_day", type, &wish, &err) != DK_OK)
        return frame_error(frame.dk, &err);
    dk_frame times = labels;
    struct bins of_zone = {0};
    if (has_local_clocks(type))
        times = labels_of_zone(steps, labels, rule, &wish, &of_zone);
    dk_frame key = key_of(steps, times, &wish, &bins);
    bins.is_clock = of_zone.is_clock;
    bins.type = type;
    if (!options->on)
        find_ends(steps, frame, rule, wish, &bins);
    key = step(steps, dk_rename(key, dk_frame_column_name(labels, 0)));
    const struct dk_expression *groups = step(steps, dk_groupby(frame, key)).expression;
    struct dk_expression wanted = *groups;
    if (groups->error)
        return (dk_frame){frame.dk, groups};
    wanted.node = (struct node){0};
    wanted.bins = bins;
    wanted.times = labels.expression->columns[0];
    return frame_intern(frame.dk, &wanted);
}

dk_frame dk_resample(dk_frame frame, const char *rule, const dk_resample_options *options)
{
    NEED_FRAMES(frame);
    static const dk_resample_options defaults = {0};
    struct steps steps = {.dk = frame.dk};
    building_begin(frame.dk);
    bool has_rows =
        frame.expression->shape == SHAPE_FRAME || frame.expression->shape == SHAPE_SERIES;
    dk_frame groups = frame;
    if (!frame.expression->error && !has_rows)
        groups = frame_fail(frame.dk, DK_EINVAL, "resample works on series and frames");
    else if (!frame.expression->error)
        groups = resample(&steps, frame, rule, options ? options : &defaults);
    forget_steps(&steps);
    return hand_out_from(&frame, 1, groups);
}
