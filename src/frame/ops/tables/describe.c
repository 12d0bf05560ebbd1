/* dk_describe(): a reduction for each row of the result. All of them share one pass. */
#include <cdask/sorting.h>
#include <cdask/statistics.h>

#include <stdio.h>

#include "base/plain.h"
#include "column/logical/types.h"
#include "frame/expr/unset.h"
#include "frame/ops/tables/by_column.h"

/* The rows before the quantiles. "max" follows these. */
static const char *const leading[] = {"count", "mean", "std", "min"};
#define NLEADING (sizeof(leading) / sizeof(*leading))

#define NAME_NBYTES 16

/* The columns are named by their positions, as their own names may repeat. */
struct summary {
    dk_frame numbers;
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

static dk_frame make_row(size_t i, const void *self)
{
    const struct summary *summary = self;
    const dk_describe_options *options = &summary->options;
    char percent[32];
    if (i < NLEADING || i == NLEADING + options->npercentiles) {
        const char *aggregate = i < NLEADING ? leading[i] : "max";
        return summary_row(summary->numbers, (struct statistic){aggregate, 0}, aggregate);
    }
    double part = options->percentiles[i - NLEADING];
    plain_printf(percent, sizeof(percent), "%g%%", part * 100);
    const dk_names *names = &options->percentile_names;
    return summary_row(summary->numbers, (struct statistic){NULL, part},
                       names->count ? names->names[i - NLEADING] : percent);
}

/* The result for the columns `chosen` of `x`. `positions` has room for their temporary names. */
static dk_frame summarize(dk_frame x, const struct columns *chosen, struct columns *positions,
                          char (*digits)[NAME_NBYTES], const dk_describe_options *options)
{
    for (int32_t i = 0; i < chosen->count; i++) {
        (void)snprintf(digits[i], NAME_NBYTES, "%d", i);
        positions->names[i] = digits[i];
    }
    const struct summary summary = {frame_new(x.dk, SHAPE_FRAME, x.expression->rows, chosen->count,
                                              positions->names, chosen->columns),
                                    *options};
    if (summary.numbers.expression->error)
        return summary.numbers;
    dk_frame rows = stack_parts(x.dk, NLEADING + options->npercentiles + 1, make_row, &summary);
    rows = unheld(dk_repartition(rows, 1));
    rows = unheld(dk_set_index(rows, unheld(dk_rename(pick_column(rows, "name"), NULL)),
                               &(dk_set_index_options){.no_sort = true}));
    if (rows.expression->error)
        return rows;
    return frame_new(x.dk, x.expression->shape, rows.expression->rows, chosen->count, chosen->names,
                     rows.expression->columns);
}

static dk_frame describe_numbers(dk_frame x, const dk_describe_options *options)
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
        chosen.count += is_numeric(all->columns[i]->type);
    }
    if (is_ok && chosen.count)
        made = summarize(x, &chosen, &positions, digits, options);
    else if (is_ok)
        made = frame_fail(x.dk, DK_ETYPE,
                          "describe: no column is numeric; dk_value_counts(), dk_min() and "
                          "dk_max() summarize other types");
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
    return describe_numbers(x, &options);
}

dk_frame dk_describe(dk_frame x, const dk_describe_options *options)
{
    NEED_FRAMES(x);
    building_begin(x.dk);
    return hand_out(describe(x, options ? *options : (dk_describe_options){0}));
}
