/* New sets of rows: filters, groups, reductions; and new columns on old rows. */
#include <string.h>

#include "frame/expr/beside.h"
#include "frame/expr/build.h"
#include "frame/expr/date32.h"
#include "frame/expr/expression.h"
#include "column/nullable.h"
#include "frame/expr/logical.h"
#include "frame/expr/nested.h"
#include "frame/expr/nullable.h"
#include "frame/expr/operate.h"
#include "frame/expr/unset.h"
#include "frame/expr/widening.h"

/* ---- filter ---- */

/* `columns` is scratch for the columns as seen behind the filter. */
static dk_frame take_columns(dk_frame frame, const struct rowset *rows, const struct col **columns)
{
    const struct dk_expression *expression = frame.expression;
    for (int32_t i = 0; i < expression->ncolumns; i++) {
        struct col wanted = {.kind = COL_TAKE, .type = expression->columns[i]->type, .rows = rows};
        wanted.a = expression->columns[i];
        /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): a series has one column. */
        columns[i] = date32_intern(frame.dk->expressions, &wanted);
        if (!columns[i])
            return frame_nomem(frame.dk);
    }
    return frame_new(frame.dk, expression->shape, rows, expression->ncolumns, expression->names,
                     columns);
}

static dk_frame check_mask(dk_frame frame, dk_frame mask)
{
    const struct dk_expression *rows = frame.expression;
    const struct dk_expression *condition = mask.expression;
    if (rows->error)
        return frame;
    if (condition->error)
        return mask;
    if (rows->shape != SHAPE_FRAME && rows->shape != SHAPE_SERIES) {
        return frame_fail(frame.dk, DK_EINVAL, "filter works on frames and series");
    }
    if (!is_series(mask) || type_plain(condition->columns[0]->type) != DK_BOOL) {
        return frame_fail(frame.dk, DK_ETYPE, "filter: the mask is not a bool series");
    }
    if (!beside_rows(condition->rows, rows->rows)) {
        return frame_fail(frame.dk, DK_EALIGN,
                          "filter: the mask is not aligned with the frame: build it from this "
                          "frame's columns, and combine conditions with dk_and()");
    }
    return frame;
}

static dk_frame filter(dk_frame frame, dk_frame mask)
{
    dk_frame checked = check_mask(frame, mask);
    if (checked.expression->error)
        return checked;
    const struct rowset *left = beside_rows(frame.expression->rows, mask.expression->rows);
    const struct col *condition =
        beside_column(frame.dk->expressions, left, mask.expression->columns[0]);
    frame = beside_frame(frame, left);
    if (!condition || frame.expression->error)
        return frame_nomem(frame.dk);
    struct rowset wanted = {
        .kind = ROWS_FILTER,
        .npartitions = left->npartitions,
        .index_type = left->index_type,
        .index_fields = left->index_fields,
        .left = left,
        .column = condition,
    };
    const struct rowset *rows = rowset_intern(frame.dk->expressions, &wanted);
    size_t nbytes = (size_t)frame.expression->ncolumns * sizeof(struct col *);
    const struct col **columns = rows ? memory_calloc(frame.dk->memory, nbytes) : NULL;
    if (!columns)
        return frame_nomem(frame.dk);
    dk_frame filtered = take_columns(frame, rows, columns);
    memory_free(frame.dk->memory, columns, nbytes);
    return filtered;
}

dk_frame dk_filter(dk_frame frame, dk_frame mask)
{
    NEED_FRAMES(frame, mask);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, filter(frame, mask));
}

/* ---- assign ---- */

/* `names` and `columns` have room for one more than the frame has. */
static dk_frame assign_into(dk_frame frame, const char *name, const struct col *column,
                            const char **names, const struct col **columns)
{
    const struct dk_expression *expression = frame.expression;
    int32_t n = expression->ncolumns;
    memcpy(names, expression->names, (size_t)n * sizeof(*names));
    memcpy(columns, expression->columns, (size_t)n * sizeof(*columns));
    int32_t at = column_meant(frame, name);
    if (at < 0) {
        at = n++;
        names[at] = name;
    }
    columns[at] = column;
    struct dk_expression wanted = {
        .shape = SHAPE_FRAME,
        .rows = expression->rows,
        .ncolumns = n,
        .names = names,
        .columns = columns,
    };
    return frame_intern_like(frame.dk, &wanted, expression);
}

/* The column of `series` over `rows`, which are its own or beside them; one value is written into
 * each of them. */
static const struct col *column_for(const struct rowset *rows, dk_frame series)
{
    const struct col *column = series.expression->columns[0];
    struct expressions *expressions = series.dk->expressions;
    if (series.expression->shape == SHAPE_SERIES)
        return beside_column(expressions, rows, column);
    struct col wanted = {.type = column->type, .rows = rows, .a = column};
    if (series.expression->shape == SHAPE_SCALAR) {
        wanted.kind = COL_SCALAR;
        wanted.a = col_intern(expressions, &wanted);
        if (!wanted.a)
            return NULL;
    }
    wanted.kind = COL_SPREAD;
    return col_intern(expressions, &wanted);
}

/* `series` in the rows that remain, if `rows` are its own after some filters; else as it is. */
static dk_frame filter_like(dk_frame series, const struct rowset *rows)
{
    const struct col *column = NULL;
    if (series.expression->shape != SHAPE_SERIES || series.expression->rows == rows ||
        rows->kind != ROWS_FILTER)
        return series;
    dk_frame before = filter_like(series, rows->left);
    return before.expression->rows == rows->left ? take_columns(before, rows, &column) : before;
}

static dk_frame assign(dk_frame frame, const char *name, dk_frame series)
{
    const struct dk_expression *expression = frame.expression;
    if (expression->error)
        return frame;
    if (series.expression->error)
        return series;
    if (!name)
        return frame_fail(frame.dk, DK_EINVAL, "assign: the name of the column is NULL");
    if (expression->shape != SHAPE_FRAME || !is_series(series)) {
        return frame_fail(frame.dk, DK_EINVAL, "assign '%s': needs a frame and a series", name);
    }
    const struct rowset *rows = expression->rows;
    series = filter_like(series, rows);
    if (series.expression->error)
        return series;
    if (series.expression->shape == SHAPE_SERIES)
        rows = beside_rows(rows, series.expression->rows);
    if (!rows) {
        return frame_fail(frame.dk, DK_EALIGN,
                          "assign '%s': the series is not aligned with the frame", name);
    }
    const struct col *column = column_for(rows, series);
    frame = beside_frame(frame, rows);
    if (!column || frame.expression->error)
        return frame_nomem(frame.dk);
    size_t n = (size_t)expression->ncolumns + 1;
    const char **names = memory_calloc(frame.dk->memory, n * sizeof(*names));
    const struct col **columns = memory_calloc(frame.dk->memory, n * sizeof(*columns));
    dk_frame assigned =
        names && columns ? assign_into(frame, name, column, names, columns) : frame_nomem(frame.dk);
    memory_free(frame.dk->memory, columns, n * sizeof(*columns));
    memory_free(frame.dk->memory, names, n * sizeof(*names));
    return assigned;
}

dk_frame dk_assign(dk_frame frame, const char *name, dk_frame series)
{
    NEED_FRAMES(frame, series);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, assign(frame, name, series));
}

/* ---- series side by side ---- */

/* The rows in which all series can be side by side, and into which scalars and literals are
 * written. The frame returned has an error if there are none. */
static dk_frame find_common_rows(const dk_frame *series, dk_names names, const struct rowset **out)
{
    *out = NULL;
    for (size_t i = 0; i < names.count; i++) {
        const struct dk_expression *one = series[i].expression;
        if (one->error)
            return series[i];
        if (!is_series(series[i]))
            return frame_fail(series->dk, DK_EINVAL, "to_frame: '%s' is not a series",
                              names.names[i]);
        if (one->shape != SHAPE_SERIES)
            continue;
        *out = *out ? beside_rows(*out, one->rows) : one->rows;
        if (!*out)
            return frame_fail(series->dk, DK_EALIGN,
                              "to_frame: the series '%s' is not aligned with the first one",
                              names.names[i]);
    }
    return *out ? *series
                : frame_fail(series->dk, DK_EINVAL, "to_frame: none of the columns is a series");
}

static dk_frame put_side_by_side(const struct rowset *rows, const dk_frame *series, dk_names names,
                                 struct columns *out)
{
    for (size_t i = 0; i < names.count; i++) {
        out->columns[i] = column_for(rows, series[i]);
        if (!out->columns[i])
            return frame_nomem(series->dk);
    }
    return frame_new(series->dk, SHAPE_FRAME, rows, (int32_t)names.count, names.names,
                     out->columns);
}

static dk_frame to_frame(const dk_frame *series, dk_names names)
{
    const struct rowset *rows;
    dk_frame checked = find_common_rows(series, names, &rows);
    if (checked.expression->error)
        return checked;
    struct columns out;
    dk_frame frame = columns_init(&out, series->dk->memory, (int32_t)names.count) == DK_OK
                         ? put_side_by_side(rows, series, names, &out)
                         : frame_nomem(series->dk);
    columns_deinit(&out);
    return frame;
}

dk_frame dk_to_frame(const dk_frame *series, dk_names names)
{
    if (!names.count)
        return frame_of_nothing();
    NEED_LIST(series, names.count);
    building_begin(series[0].dk);
    return hand_out_from(series, 1, to_frame(series, names));
}

/* ---- groups ---- */

static dk_frame group_checked(dk_frame frame, dk_frame key)
{
    const struct rowset *rows = beside_rows(frame.expression->rows, key.expression->rows);
    const struct col *column =
        beside_column(frame.dk->expressions, rows, key.expression->columns[0]);
    frame = beside_frame(frame, rows);
    if (!column || frame.expression->error)
        return frame_nomem(frame.dk);
    struct dk_expression wanted = {
        .shape = SHAPE_GROUPBY,
        .rows = frame.expression->rows,
        .ncolumns = frame.expression->ncolumns,
        .names = frame.expression->names,
        .columns = frame.expression->columns,
        .key = column,
        .key_fields = index_fields_of_key(key),
        .one_column = frame.expression->shape == SHAPE_SERIES,
    };
    return frame_intern(frame.dk, &wanted);
}

dk_frame group_rows_by(dk_frame frame, dk_frame key)
{
    if (frame.expression->error)
        return frame;
    if (key.expression->error)
        return key;
    if (frame.expression->shape != SHAPE_FRAME && frame.expression->shape != SHAPE_SERIES) {
        return frame_fail(frame.dk, DK_EINVAL, "groupby works on frames and series");
    }
    if (key.expression->shape != SHAPE_SERIES) {
        return frame_fail(frame.dk, DK_EINVAL, "groupby: the key is not a series");
    }
    dk_error err = {0};
    if (foreign_check_key(key.expression->columns[0]->type, "groupby", key.expression->names[0],
                          &err) != DK_OK)
        return frame_error(frame.dk, &err);
    if (!beside_rows(key.expression->rows, frame.expression->rows)) {
        return frame_fail(frame.dk, DK_EALIGN, "groupby: the key is not aligned with the frame");
    }
    return group_checked(frame, key);
}

dk_frame dk_groupby(dk_frame frame, dk_frame key)
{
    NEED_FRAMES(frame, key);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, group_rows_by(frame, key));
}

static dk_frame group_by_column(dk_frame frame, const char *key)
{
    dk_frame column = pick_column(frame, key);
    if (column.expression->error)
        return column;
    return group_rows_by(pick_other_columns(frame, key), column);
}

dk_frame dk_groupby_column(dk_frame frame, const char *key)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, group_by_column(frame, key));
}

/* ---- aggregates ---- */

static dk_frame wrong_type(dk_frame x, const char *name, dk_error *err)
{
    error_prefix(err, "column '%s'", name ? name : "");
    return frame_error(x.dk, err);
}

/* pandas averages Arrow's dates as numbers of days, and rounds the result towards 1970. */
static dk_status truncate_to_days(dk_context *dk, const struct col **dates, dk_error *err)
{
    dk_frame mean = frame_series(dk, (*dates)->rows, NULL, *dates);
    const dk_frame by_day[] = {as_type(mean, DK_TIMESTAMP), text_literal(dk, "D")};
    const dk_frame with_epoch[] = {by_day[0], text_literal(dk, "1970-01-01")};
    const dk_frame choice[] = {call_function("dt.ceil", by_day, 2),
                               call_function("lt", with_epoch, 2),
                               call_function("dt.floor", by_day, 2)};
    dk_frame days = call_function("where", choice, 3);
    DK_TRY(frame_check(days, err));
    return column_mark(dk, days.expression->columns[0], (*dates)->type, dates, err);
}

static const struct col *aggregate_column(dk_frame x, const struct rowset *rows,
                                          struct agg_spec spec, int32_t i, dk_error *err)
{
    struct col wanted = {.kind = COL_AGGREGATE, .rows = rows, .number = (int32_t)spec.agg};
    struct view part = {.type = DK_FLOAT64, .nrows = 1, .data = &spec.part};
    wanted.a = x.expression->columns[i];
    const struct col *column = NULL;
    if (spec.agg == AGG_CONCAT)
        return nested_collect(x.dk, rows, wanted.a, &column, err) == DK_OK ? column : NULL;
    if (type_is_decimal(wanted.a->type) && (spec.agg == AGG_SUM || spec.agg == AGG_MEAN) &&
        !x.expression->bins.step)
        return logical_aggregate(x.dk, rows, spec.agg, wanted.a, &column, err) == DK_OK ? column
                                                                                        : NULL;
    if (foreign_aggregate(agg_name(spec.agg), wanted.a->type, err) != DK_OK ||
        agg_type(spec.agg, type_plain(wanted.a->type), &wanted.type, err) != DK_OK)
        return NULL;
    if (type_is_foreign(wanted.a->type) && wanted.type == type_plain(wanted.a->type) &&
        spec.agg != AGG_NUNIQUE && spec.agg != AGG_COUNT)
        wanted.type = wanted.a->type;
    /* In pandas only nullable numbers and bools have nullable counts. */
    dk_type base = type_base(wanted.a->type);
    bool is_plain = spec.agg == AGG_NUNIQUE ||
                    (spec.agg == AGG_COUNT && (base == DK_TEXT || base == DK_CATEGORY) &&
                     !type_is_arrow(wanted.a->type));
    if (type_is_nullable(wanted.a->type) && !is_plain && !rows->is_reduced)
        wanted.type = type_with_na(wanted.type);
    /* The mean of a column of days may lie within a day. */
    if (type_is_date(wanted.a->type) && wanted.type == type_plain(DATE_TYPE) &&
        (!rows->is_reduced || spec.agg == AGG_MIN || spec.agg == AGG_MAX))
        wanted.type = DATE_TYPE;
    if (type_is_arrow(wanted.a->type) && !rows->is_reduced)
        wanted.type = type_with_arrow(wanted.type);
    /* pandas holds these as floats, whose sum does not wrap around. */
    if (spec.agg == AGG_SUM && (wanted.a->type == DK_INT64 || wanted.a->type == DK_UINT64) &&
        wanted.a->nulls >= NULLS_UNSEEN)
        wanted.number = wanted.a->nulls >= NULLS_LIKELY ? AGG_CHECKED_SUM : AGG_WATCHED_SUM;
    if (spec.agg == AGG_QUANTILE && column_copy(x.dk->memory, &part, &wanted.literal, err) != DK_OK)
        return NULL;
    column = date32_intern(x.dk->expressions, &wanted);
    if (!column)
        error_nomem(err);
    else if (spec.agg == AGG_PROD && widening_check_product(x.dk, &column, err) != DK_OK)
        return NULL;
    bool averages = spec.agg == AGG_MEAN || spec.agg == AGG_MEDIAN;
    if (column && averages && column->type == type_with_arrow(DATE_TYPE))
        return truncate_to_days(x.dk, &column, err) == DK_OK ? column : NULL;
    return column;
}

/* `columns` is scratch for one aggregate a column. */
static dk_frame aggregate_into(dk_frame x, const struct rowset *rows, struct agg_spec spec,
                               const struct col **columns)
{
    const struct dk_expression *expression = x.expression;
    bool one = expression->one_column || expression->shape == SHAPE_SERIES;
    if (spec.agg == AGG_SIZE) {
        const struct col *size = size_column(x.dk->expressions, rows);
        return frame_series(x.dk, rows, one ? expression->names[0] : NULL, size);
    }
    for (int32_t i = 0; i < expression->ncolumns; i++) {
        dk_error err = {0};
        columns[i] = aggregate_column(x, rows, spec, i, &err);
        if (!columns[i])
            return wrong_type(x, expression->names[i], &err);
    }
    if (one)
        return frame_series(x.dk, rows, expression->names[0], columns[0]);
    return frame_new(x.dk, SHAPE_FRAME, rows, expression->ncolumns, expression->names, columns);
}

/* Without a key it has one row for everything. */
const struct rowset *aggregated_rows(dk_frame x)
{
    const struct dk_expression *expression = x.expression;
    struct rowset wanted = {
        .kind = expression->key ? ROWS_GROUP : ROWS_REDUCE,
        .npartitions = 1,
        .index_type = expression->key ? expression->key->type : DK_INT64,
        .index_fields = expression->key_fields,
        .numbered = !expression->key,
        .is_reduced = !expression->key,
        .left = expression->rows,
        .column = expression->key,
    };
    if (expression->key && type_plain(expression->key->type) == DK_CATEGORY)
        wanted.index_type = DK_TEXT;
    return rowset_intern(x.dk->expressions, &wanted);
}

static dk_frame aggregate_rows(dk_frame x, struct agg_spec spec)
{
    const struct rowset *rows = aggregated_rows(x);
    size_t nbytes = (size_t)x.expression->ncolumns * sizeof(struct col *);
    const struct col **columns = rows ? memory_calloc(x.dk->memory, nbytes) : NULL;
    if (!columns)
        return frame_nomem(x.dk);
    dk_frame result = aggregate_into(x, rows, spec, columns);
    memory_free(x.dk->memory, columns, nbytes);
    return result;
}

/* What is first and last in a bin is so by time, as in pandas, and not by the order of the rows. */
static dk_frame aggregate_bins(dk_frame x, struct agg_spec spec)
{
    const struct rowset *keys = aggregated_rows(x);
    dk_frame groups = spec.agg == AGG_FIRST || spec.agg == AGG_LAST ? groups_by_time(x) : x;
    if (!keys)
        return frame_nomem(x.dk);
    if (groups.expression->error)
        return groups;
    return complete_bins(aggregate_rows(groups, spec), keys, x.expression->bins, spec.agg);
}

static dk_frame aggregate(dk_frame x, struct agg_spec spec)
{
    const struct dk_expression *expression = x.expression;
    if (expression->error)
        return x;
    bool has_rows = expression->shape == SHAPE_SERIES || expression->shape == SHAPE_FRAME;
    if (!has_rows && expression->shape != SHAPE_GROUPBY) {
        return frame_fail(x.dk, DK_EINVAL, "%s works on groupbys, series and frames",
                          agg_name(spec.agg));
    }
    if (spec.agg == AGG_CONCAT && (has_rows || expression->bins.step))
        return frame_fail(x.dk, DK_EINVAL,
                          "the aggregate list needs a groupby, and does not support resample");
    if (expression->bins.step)
        return aggregate_bins(x, spec);
    dk_frame groups = aggregate_rows(x, spec);
    /* One key that keeps its missing values is the index as it is. */
    bool is_packed = expression->key_fields.nlevels == 1 && !groups.expression->error;
    return is_packed ? relabel_rows(groups, index_level(groups, 0)) : groups;
}

#define AGGREGATE_FUNCTION(function, kind)                                                         \
    dk_frame function(dk_frame x)                                                                  \
    {                                                                                              \
        NEED_FRAMES(x);                                                                            \
        building_begin(x.dk);                                                                      \
        return hand_out_from(&x, 1, aggregate(x, (struct agg_spec){.agg = (kind)}));               \
    }

AGGREGATE_FUNCTION(dk_sum, AGG_SUM)
AGGREGATE_FUNCTION(dk_min, AGG_MIN)
AGGREGATE_FUNCTION(dk_max, AGG_MAX)
AGGREGATE_FUNCTION(dk_mean, AGG_MEAN)
AGGREGATE_FUNCTION(dk_count, AGG_COUNT)
AGGREGATE_FUNCTION(dk_size, AGG_SIZE)
AGGREGATE_FUNCTION(dk_first, AGG_FIRST)
AGGREGATE_FUNCTION(dk_last, AGG_LAST)
AGGREGATE_FUNCTION(dk_std, AGG_STD)
AGGREGATE_FUNCTION(dk_var, AGG_VAR)
AGGREGATE_FUNCTION(dk_nunique, AGG_NUNIQUE)
AGGREGATE_FUNCTION(dk_prod, AGG_PROD)
AGGREGATE_FUNCTION(dk_median, AGG_MEDIAN)

dk_frame dk_quantile(dk_frame x, double part)
{
    NEED_FRAMES(x);
    building_begin(x.dk);
    if (!x.expression->error && !(part >= 0 && part <= 1))
        return hand_out(
            frame_fail(x.dk, DK_EINVAL, "quantile: q is %g, and must be between 0 and 1", part));
    return hand_out_from(&x, 1, aggregate(x, (struct agg_spec){.agg = AGG_QUANTILE, .part = part}));
}

static dk_frame aggregate_named(dk_frame x, const char *name)
{
    name = name ? name : "";
    for (int agg = 0; agg < AGG_COUNT_OF; agg++) {
        if (!agg_takes_two((enum agg)agg) && agg != AGG_DECIMAL_SUM &&
            strcmp(agg_name((enum agg)agg), name) == 0)
            return aggregate(x, (struct agg_spec){.agg = (enum agg)agg, .part = 0.5});
    }
    return frame_fail(
        x.dk, DK_EINVAL,
        "unknown aggregate '%s': expected one of sum, min, max, mean, count, size, first, "
        "last, std, var, nunique, prod, median, quantile, list",
        name);
}

dk_frame dk_aggregate(dk_frame x, const char *name)
{
    NEED_FRAMES(x);
    building_begin(x.dk);
    return hand_out_from(&x, 1, aggregate_named(x, name));
}

/* ---- aggregates of two columns ---- */

static const struct col *pair_column(dk_frame x, const struct rowset *rows, enum agg agg,
                                     const int32_t *pair, dk_error *err)
{
    const struct col *const *columns = x.expression->columns;
    struct col wanted = {.kind = COL_AGGREGATE, .rows = rows, .number = (int32_t)agg};
    wanted.a = columns[pair[0]];
    wanted.inputs = &columns[pair[1]];
    wanted.ninputs = 1;
    for (int i = 0; i < 2; i++) {
        dk_type type = columns[pair[i]]->type;
        if (foreign_aggregate(agg_name(agg), type, err) != DK_OK ||
            agg_type(agg, type_plain(type), &wanted.type, err) != DK_OK) {
            error_prefix(err, "column '%s'", x.expression->names[pair[i]]);
            return NULL;
        }
    }
    const struct col *column = col_intern(x.dk->expressions, &wanted);
    if (!column)
        error_nomem(err);
    return column;
}

static dk_frame aggregate_pair(dk_frame x, enum agg agg, const char *a, const char *b)
{
    const struct dk_expression *expression = x.expression;
    const char *const names[] = {a, b};
    int32_t pair[2];
    dk_error err = {0};
    if (expression->error)
        return x;
    if ((expression->shape != SHAPE_FRAME && expression->shape != SHAPE_GROUPBY) ||
        expression->bins.step)
        return frame_fail(x.dk, DK_EINVAL, "%s works on frames and their groups", agg_name(agg));
    for (int i = 0; i < 2; i++) {
        dk_frame picked = pick_column(x, names[i]);
        if (picked.expression->error)
            return picked;
        pair[i] = column_meant(x, names[i]);
    }
    const struct rowset *rows = aggregated_rows(x);
    if (!rows)
        return frame_nomem(x.dk);
    const struct col *column = pair_column(x, rows, agg, pair, &err);
    if (!column)
        return frame_error(x.dk, &err);
    dk_frame groups = frame_series(x.dk, rows, NULL, column);
    bool is_packed = expression->key_fields.nlevels == 1 && !groups.expression->error;
    return is_packed ? relabel_rows(groups, index_level(groups, 0)) : groups;
}

dk_frame dk_cov(dk_frame x, const char *a, const char *b)
{
    NEED_FRAMES(x);
    building_begin(x.dk);
    return hand_out_from(&x, 1, aggregate_pair(x, AGG_COV, a, b));
}

dk_frame dk_corr(dk_frame x, const char *a, const char *b)
{
    NEED_FRAMES(x);
    building_begin(x.dk);
    return hand_out_from(&x, 1, aggregate_pair(x, AGG_CORR, a, b));
}

dk_frame dk_own_corr(dk_frame x, const char *a, const char *b, bool second)
{
    NEED_FRAMES(x);
    building_begin(x.dk);
    return hand_out_from(&x, 1, aggregate_pair(x, second ? AGG_CORR_SECOND : AGG_CORR_FIRST, a, b));
}
