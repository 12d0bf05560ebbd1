/* dk_describe(): a reduction for each row of the result. All of them share one pass. */
#include <cdask/distinct.h>
#include <cdask/sorting.h>
#include <cdask/statistics.h>

#include <stdio.h>

#include "base/plain.h"
#include "column/logical/types.h"
#include "column/nested/type.h"
#include "frame/expr/unset.h"
#include "frame/ops/tables/by_column.h"

/* The rows of the summary of some types. */
struct layout {
    bool (*describes)(dk_type type);
    const char *leading[4];
    size_t nleading;
    bool has_quantiles; /* which follow these, and "max" after them */
    dk_type type;       /* of the result */
};

#define NAME_NBYTES 16

/* The columns are named by their positions, as their own names may repeat. */
struct summary {
    dk_frame values;
    const struct layout *layout;
    dk_describe_options options;
};

struct statistic {
    const char *aggregate; /* NULL: the quantile */
    double part;
};

static bool is_numeric(dk_type type)
{
    return type_is_decimal(type) || (!type_is_carried(type) && type_is_number(type_plain(type)));
}

static bool is_time(dk_type type)
{
    return !type_is_carried(type) && type_is_temporal(type_plain(type));
}

static bool is_countable(dk_type type)
{
    return !type_is_opaque(type) && (!type_is_foreign(type) || type_is_logical(type)) &&
           type_without_arrow(type) != BINARY_TYPE;
}

/* The first that describes a column is taken. */
static const struct layout layouts[] = {
    {is_numeric, {"count", "mean", "std", "min"}, 4, true, DK_FLOAT64},
    {is_time, {"count", "mean", "min"}, 3, true, DK_TEXT},
    {is_countable, {"count", "unique", "top", "freq"}, 4, false, DK_TEXT},
};

static bool is_duration(dk_type type)
{
    return is_time(type) && type_base(type) == DK_DURATION;
}

static bool is_date_or_wide(dk_type type)
{
    return type_is_date(type) || type_is_wide(type);
}

static bool has_keys(dk_type type)
{
    return !type_is_opaque(type);
}

/* The same for `as_row`. The last is that of `categorical`. */
static const struct layout row_layouts[] = {
    {is_numeric, {"count", "mean", "std", "min"}, 4, true, 0},
    {is_duration, {"count", "mean", "std", "min"}, 4, true, 0},
    {is_time, {"count", "mean", "min"}, 3, true, 0},
    {is_date_or_wide, {"count", "min", "max"}, 3, false, 0},
    {has_keys, {"count", "unique", "top", "freq"}, 4, false, 0},
};

/* The statistic in every row of a frame of one row. */
static dk_frame reduce_column(dk_frame numbers, int32_t i, const void *self)
{
    const struct statistic *statistic = self;
    const struct dk_expression *all = numbers.expression;
    dk_frame column =
        frame_new(numbers.dk, SHAPE_FRAME, all->rows, 1, &all->names[i], &all->columns[i]);
    dk_type type = all->columns[i]->type;
    if (type_is_decimal(type))
        column = as_type(column, DK_FLOAT64);
    if (statistic->aggregate)
        return as_type(unheld(dk_aggregate(column, statistic->aggregate)), DK_FLOAT64);
    dk_frame found = unheld(dk_quantile(column, statistic->part));
    return as_type(type == DK_FLOAT32 ? as_type(found, DK_FLOAT32) : found, DK_FLOAT64);
}

/* One row of the result, with its name as the last column. */
static dk_frame summary_row(dk_frame numbers, struct statistic statistic, const char *name)
{
    const struct dk_expression *all = numbers.expression;
    struct columns row;
    dk_frame made = frame_nomem(numbers.dk);
    bool is_ok = columns_init(&row, numbers.dk->memory, all->ncolumns) == DK_OK;
    for (int32_t i = 0; is_ok && i < all->ncolumns; i++) {
        made = reduce_column(numbers, i, &statistic);
        is_ok = !made.expression->error;
        row.columns[i] = is_ok ? made.expression->columns[0] : NULL;
    }
    if (is_ok)
        made = frame_new(numbers.dk, SHAPE_FRAME, made.expression->rows, all->ncolumns, all->names,
                         row.columns);
    columns_deinit(&row);
    return unheld(dk_assign(made, "name", text_literal(numbers.dk, name)));
}

static dk_frame scalar_of(dk_frame series, struct statistic statistic)
{
    const char *name = statistic.aggregate;
    if (!name)
        return unheld(dk_quantile(series, statistic.part));
    if (strcmp(name, "top") != 0 && strcmp(name, "freq") != 0)
        return unheld(dk_aggregate(series, strcmp(name, "unique") == 0 ? "nunique" : name));
    dk_frame counts = unheld(dk_value_counts(series, NULL));
    return unheld(dk_first(strcmp(name, "top") == 0 ? unheld(dk_index(counts)) : counts));
}

/* The same row of strings. */
static dk_frame printed_row(dk_frame values, struct statistic statistic, const char *name)
{
    const struct dk_expression *all = values.expression;
    dk_frame row = unheld(dk_count(values));
    for (int32_t i = 0; i < all->ncolumns; i++)
        row = unheld(dk_assign(row, all->names[i],
                               as_type(scalar_of(series_at(values, i), statistic), DK_TEXT)));
    return unheld(dk_assign(row, "name", text_literal(values.dk, name)));
}

static size_t count_rows(const struct summary *summary)
{
    const struct layout *layout = summary->layout;
    return layout->nleading + (layout->has_quantiles ? summary->options.npercentiles + 1 : 0);
}

#define PERCENT_NBYTES 32

/* Statistic `i` of the summary. `*name` may point into `percent`. */
static struct statistic statistic_at(const struct summary *summary, size_t i,
                                     char percent[PERCENT_NBYTES], const char **name)
{
    const dk_describe_options *options = &summary->options;
    const struct layout *layout = summary->layout;
    if (i < layout->nleading || i + 1 == count_rows(summary)) {
        *name = i < layout->nleading ? layout->leading[i] : "max";
        return (struct statistic){*name, 0};
    }
    const dk_names *names = &options->percentile_names;
    struct statistic statistic = {NULL, options->percentiles[i - layout->nleading]};
    plain_printf(percent, PERCENT_NBYTES, "%g%%", statistic.part * 100);
    *name = names->count ? names->names[i - layout->nleading] : percent;
    return statistic;
}

static dk_frame make_row(size_t i, const void *self)
{
    const struct summary *summary = self;
    const char *name = NULL;
    char percent[PERCENT_NBYTES];
    struct statistic statistic = statistic_at(summary, i, percent, &name);
    return summary->layout->type == DK_TEXT ? printed_row(summary->values, statistic, name)
                                            : summary_row(summary->values, statistic, name);
}

/* Decimals have no exact std or quantile, and the quantiles of float32 are float32, as in pandas.
 */
static dk_frame typed_scalar(dk_frame series, struct statistic statistic)
{
    dk_type type = series.expression->columns[0]->type;
    bool is_inexact = !statistic.aggregate || strcmp(statistic.aggregate, "std") == 0;
    /* Of equally frequent categories, pandas takes the first in their order. */
    if (type_base(type) == DK_CATEGORY && statistic.aggregate &&
        strcmp(statistic.aggregate, "top") == 0)
        return unheld(dk_first(unheld(dk_mode(series, false))));
    if (type_is_decimal(type) && is_inexact)
        series = as_type(series, DK_FLOAT64);
    dk_frame found = scalar_of(series, statistic);
    return type == DK_FLOAT32 && !statistic.aggregate ? as_type(found, DK_FLOAT32) : found;
}

static dk_frame describe_as_row(dk_frame x, const dk_describe_options *options)
{
    const size_t nlayouts = sizeof(row_layouts) / sizeof(*row_layouts);
    if (x.expression->shape != SHAPE_SERIES)
        return frame_fail(x.dk, DK_EINVAL,
                          "describe: as_row takes a series: pick one with dk_col()");
    size_t chosen = options->categorical ? nlayouts - 1 : 0;
    while (chosen < nlayouts && !row_layouts[chosen].describes(x.expression->columns[0]->type))
        chosen++;
    if (chosen == nlayouts)
        return frame_fail(x.dk, DK_ETYPE,
                          "describe: nested values and objects cannot be summarized: convert them "
                          "with astype(), or count them with dk_count()");
    const struct summary summary = {x, &row_layouts[chosen], *options};
    dk_frame row = unheld(dk_count(unheld(dk_to_frame(&x, DK_NAMES("count")))));
    for (size_t i = 1; i < count_rows(&summary); i++) {
        const char *name = NULL;
        char percent[PERCENT_NBYTES];
        struct statistic statistic = statistic_at(&summary, i, percent, &name);
        row = unheld(dk_assign(row, name, typed_scalar(x, statistic)));
    }
    return row;
}

/* The result for the columns `chosen` of `x`. `positions` has room for their temporary names. */
static dk_frame summarize(dk_frame x, const struct columns *chosen, struct columns *positions,
                          char (*digits)[NAME_NBYTES], const struct layout *layout,
                          const dk_describe_options *options)
{
    for (int32_t i = 0; i < chosen->count; i++) {
        (void)snprintf(digits[i], NAME_NBYTES, "%d", i);
        positions->names[i] = digits[i];
    }
    const struct summary summary = {frame_new(x.dk, SHAPE_FRAME, x.expression->rows, chosen->count,
                                              positions->names, chosen->columns),
                                    layout, *options};
    if (summary.values.expression->error)
        return summary.values;
    dk_frame rows = stack_parts(x.dk, count_rows(&summary), make_row, &summary);
    rows = unheld(dk_repartition(rows, 1));
    rows = unheld(dk_set_index(rows, unheld(dk_rename(pick_column(rows, "name"), NULL)),
                               &(dk_set_index_options){.no_sort = true}));
    if (rows.expression->error)
        return rows;
    return frame_new(x.dk, x.expression->shape, rows.expression->rows, chosen->count, chosen->names,
                     rows.expression->columns);
}

static dk_frame describe_columns(dk_frame x, const struct layout *layout,
                                 const dk_describe_options *options)
{
    const struct dk_expression *all = x.expression;
    struct memory *memory = x.dk->memory;
    struct columns chosen, positions;
    size_t nbytes = (size_t)all->ncolumns * NAME_NBYTES;
    char(*digits)[NAME_NBYTES] = memory_alloc(memory, nbytes);
    bool is_ok = columns_init(&chosen, memory, all->ncolumns) == DK_OK;
    is_ok &= columns_init(&positions, memory, all->ncolumns) == DK_OK && digits;
    dk_frame made = frame_nomem(x.dk);
    for (int32_t i = 0; is_ok && i < all->ncolumns; i++) {
        chosen.names[chosen.count] = all->names[i];
        chosen.columns[chosen.count] = all->columns[i];
        chosen.count += layout->describes(all->columns[i]->type);
    }
    if (is_ok)
        made = summarize(x, &chosen, &positions, digits, layout, options);
    columns_deinit(&positions);
    columns_deinit(&chosen);
    memory_free(memory, digits, nbytes);
    return made;
}

static dk_frame describe(dk_frame x, dk_describe_options options)
{
    static const double quartiles[] = {0.25, 0.5, 0.75};
    x = check_has_rows(x, "describe");
    if (x.expression->error)
        return x;
    if (!options.percentiles) {
        options.percentiles = quartiles;
        options.npercentiles = sizeof(quartiles) / sizeof(*quartiles);
    }
    if (options.percentile_names.count && options.percentile_names.count != options.npercentiles)
        return frame_fail(x.dk, DK_EINVAL, "describe: %zu names for %zu percentiles",
                          options.percentile_names.count, options.npercentiles);
    if (options.as_row)
        return describe_as_row(x, &options);
    for (size_t i = 0; i < sizeof(layouts) / sizeof(*layouts); i++)
        for (int32_t k = 0; k < x.expression->ncolumns; k++)
            if (layouts[i].describes(x.expression->columns[k]->type))
                return describe_columns(x, &layouts[i], &options);
    return frame_fail(x.dk, DK_ETYPE,
                      "describe: no column can be summarized: convert binary and nested columns "
                      "with astype(), or count their values with dk_count()");
}

dk_frame dk_describe(dk_frame x, const dk_describe_options *options)
{
    NEED_FRAMES(x);
    building_begin(x.dk);
    return hand_out_from(&x, 1, describe(x, options ? *options : (dk_describe_options){0}));
}
