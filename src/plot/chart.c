#include "plot/chart.h"

#include <string.h>

#include "base/text.h"
#include "column/kernels/join/align.h"
#include "column/kernels/temporal/datetime.h"
#include "column/kernels/sort/sort_keys.h"

/* ---- which columns ---- */

static dk_status find_column(const dk_table *table, const char *name, int32_t *out, dk_error *err)
{
    *out = dk_table_find_column(table, name);
    if (*out >= 0)
        return DK_OK;
    struct text names;
    text_init(&names, table->memory);
    for (int32_t i = 0; i < table->ncolumns; i++)
        text_printf(&names, "%s'%s'", i ? ", " : "", table->names[i] ? table->names[i] : "");
    dk_status status = text_status(&names) != DK_OK
                           ? error_nomem(err)
                           : error_set(err, DK_ECOLUMN, "no column '%s' to plot; there are: %s",
                                       name, names.length ? names.data : "none");
    text_deinit(&names);
    return status;
}

static dk_status add_curve(struct chart *chart, int32_t column)
{
    struct curve *curve = vector_push(&chart->curves);
    if (!curve)
        return DK_ENOMEM;
    const struct view *view = &chart->table->columns[column]->view;
    curve->name = chart->table->names[column];
    if (view->type == DK_FLOAT64 && !chart->order) {
        curve->values = view->data;
        return DK_OK;
    }
    double *values = memory_alloc(chart->table->memory, (size_t)chart->nrows * sizeof(*values));
    if (!values)
        return DK_ENOMEM;
    for (int64_t i = 0; i < chart->nrows; i++)
        values[i] = dk_table_float(chart->table, column, chart->order ? chart->order[i] : i);
    curve->values = curve->owned = values;
    return DK_OK;
}

static dk_status add_wanted_curves(struct chart *chart, dk_names wanted, dk_error *err)
{
    bool are_durations = true;
    for (size_t i = 0; i < wanted.count; i++) {
        int32_t column = 0;
        DK_TRY(find_column(chart->table, wanted.names[i], &column, err));
        dk_type type = chart->table->columns[column]->view.type;
        if (!type_is_countable(type) && type_base(type) != DK_DURATION)
            return error_set(err, DK_ETYPE, "column '%s' has no numbers to plot: its type is %s",
                             wanted.names[i], dk_type_name(type));
        are_durations = are_durations && type_base(type) == DK_DURATION;
        if (add_curve(chart, column) != DK_OK)
            return error_nomem(err);
    }
    chart->up.kind = are_durations ? AXIS_DURATIONS : AXIS_NUMBERS;
    return DK_OK;
}

/* Adds the columns of numbers (of durations) but for that of the places. */
static dk_status add_curves_of(struct chart *chart, bool durations, int32_t x)
{
    const dk_table *table = chart->table;
    for (int32_t i = 0; i < table->ncolumns; i++) {
        dk_type type = table->columns[i]->view.type;
        if (i != x && (durations ? type_base(type) == DK_DURATION : type_is_countable(type)))
            DK_TRY(add_curve(chart, i));
    }
    return DK_OK;
}

/* Durations are drawn when there is nothing else: they share no axis with numbers. */
static dk_status add_all_curves(struct chart *chart, int32_t x, dk_error *err)
{
    const dk_table *table = chart->table;
    dk_status status = add_curves_of(chart, false, x);
    if (status == DK_OK && !chart->curves.count) {
        chart->up.kind = AXIS_DURATIONS;
        status = add_curves_of(chart, true, x);
    }
    if (status != DK_OK)
        return error_nomem(err);
    if (chart->curves.count)
        return DK_OK;
    if (!table->ncolumns)
        return error_set(err, DK_ETYPE, "the table has no columns to plot");
    return error_set(err, DK_ETYPE, "no column has numbers to plot: '%s' is %s",
                     table->names[0] ? table->names[0] : "",
                     dk_type_name(table->columns[0]->view.type));
}

/* ---- where rows stand ---- */

static enum axis_kind kind_of_places(dk_type type)
{
    switch (type_base(type)) {
    case DK_TIMESTAMP:
        return AXIS_DATES;
    case DK_DURATION:
        return AXIS_DURATIONS;
    case DK_TEXT:
    case DK_CATEGORY:
        return AXIS_ROWS;
    default:
        return type_is_float(type) ? AXIS_NUMBERS : AXIS_WHOLE;
    }
}

/* Lines run from date to date, whatever the order of the rows. */
static dk_status sort_dates(struct chart *chart, const struct view *dates)
{
    chart->order = memory_alloc(chart->table->memory, (size_t)chart->nrows * sizeof(int64_t));
    return chart->order ? argsort(chart->table->memory, dates, chart->order) : DK_ENOMEM;
}

/* Counts from the first date, so that a double tells nanoseconds apart. */
static void place_dates(struct chart *chart, const struct view *dates)
{
    const int64_t *times = dates->data;
    const int64_t *order = chart->order;
    int64_t first = 0;
    if (chart->nrows && view_is_valid(dates, order ? order[0] : 0))
        first = times[order ? order[0] : 0];
    chart->across.origin_ns = first;
    for (int64_t i = 0; i < chart->nrows; i++) {
        int64_t row = order ? order[i] : i;
        chart->places[i] = view_is_valid(dates, row) ? span_ns(first, times[row]) : NAN;
    }
}

static dk_status place_rows(struct chart *chart, int32_t column)
{
    const dk_table *table = chart->table;
    dk_type type = column < 0 ? dk_table_index_dtype(table) : table->columns[column]->view.type;
    struct axis *across = &chart->across;
    *across = (struct axis){.kind = kind_of_places(type), .table = table, .column = column};
    chart->places = memory_alloc(table->memory, (size_t)chart->nrows * sizeof(double));
    if (!chart->places)
        return DK_ENOMEM;
    if (across->kind == AXIS_DATES) {
        const struct view *dates = column < 0 ? &table->index->view : &table->columns[column]->view;
        if (!view_ascends(dates))
            DK_TRY(sort_dates(chart, dates));
        place_dates(chart, dates);
        return DK_OK;
    }
    for (int64_t i = 0; i < chart->nrows; i++)
        chart->places[i] = across->kind == AXIS_ROWS ? (double)i : dk_table_float(table, column, i);
    return DK_OK;
}

/* ---- how far the axes reach ---- */

static inline void widen(struct axis *axis, double value)
{
    axis->lo = value < axis->lo ? value : axis->lo;
    axis->hi = value > axis->hi ? value : axis->hi;
}

/* How far an axis reaches to both sides of `value` if all is there. */
static double room_around(enum axis_kind kind, double value)
{
    switch (kind) {
    case AXIS_DATES:
        return (double)NS_PER_DAY / 2;
    case AXIS_WHOLE:
    case AXIS_ROWS:
        return fmax(0.5, fabs(value) * 1e-6);
    case AXIS_DURATIONS:
    case AXIS_NUMBERS:
        break;
    }
    double smallest = kind == AXIS_DURATIONS ? 1 : 1e-280;
    return fabs(value) > smallest ? fabs(value) * 0.05 : kind == AXIS_DURATIONS ? 1e9 : 1;
}

/* Gives an axis some length on which all is at one place, or so near that a double can hardly tell.
 */
static void spread(struct axis *axis)
{
    double most = fmax(fabs(axis->lo), fabs(axis->hi));
    if (axis->hi - axis->lo > (axis->kind == AXIS_DATES ? 0 : fmax(most * 1e-12, 1e-290)))
        return;
    double room = room_around(axis->kind, most);
    axis->lo -= room;
    axis->hi += room;
}

static void fit_axes(struct chart *chart)
{
    struct axis *across = &chart->across, *up = &chart->up;
    across->lo = up->lo = INFINITY;
    across->hi = up->hi = -INFINITY;
    for (int64_t i = 0; i < chart->nrows; i++)
        if (can_be_drawn(chart->places[i]))
            widen(across, chart->places[i]);
    for (size_t c = 0; c < chart->curves.count; c++) {
        const double *values = chart_curve(chart, c)->values;
        for (int64_t i = 0; i < chart->nrows; i++)
            if (can_be_drawn(values[i]) && can_be_drawn(chart->places[i]))
                widen(up, values[i]);
    }
    chart->is_empty = up->lo > up->hi;
    if (across->lo > across->hi)
        across->lo = 0, across->hi = across->kind == AXIS_DATES ? 0 : 1;
    if (chart->is_empty)
        up->lo = 0, up->hi = 1;
    spread(across);
    spread(up);
    double margin = (up->hi - up->lo) * 0.05;
    up->lo -= margin;
    up->hi += margin;
}

/* ---- all of it ---- */

static dk_status fill(struct chart *chart, dk_error *err)
{
    const dk_plot_options *options = chart->options;
    int32_t x = -1;
    if (options->x)
        DK_TRY(find_column(chart->table, options->x, &x, err));
    if (place_rows(chart, x) != DK_OK)
        return error_nomem(err);
    DK_TRY(options->columns.count ? add_wanted_curves(chart, options->columns, err)
                                  : add_all_curves(chart, x, err));
    const char *name = options->x ? options->x : chart->table->index_fields.name;
    chart->x_label = options->x_label ? options->x_label : name;
    fit_axes(chart);
    return DK_OK;
}

dk_status chart_init(struct chart *chart, const dk_table *table, const dk_plot_options *options,
                     dk_error *err)
{
    *chart = (struct chart){.table = table, .options = options, .nrows = table->nrows};
    vector_init(&chart->curves, table->memory, sizeof(struct curve));
    dk_status status = fill(chart, err);
    if (status != DK_OK)
        chart_deinit(chart);
    return status;
}

void chart_deinit(struct chart *chart)
{
    struct memory *memory = chart->table->memory;
    size_t nbytes = (size_t)chart->nrows * sizeof(double);
    for (size_t i = 0; i < chart->curves.count; i++)
        memory_free(memory, chart_curve(chart, i)->owned, nbytes);
    vector_deinit(&chart->curves);
    memory_free(memory, chart->places, nbytes);
    memory_free(memory, chart->order, nbytes);
}
