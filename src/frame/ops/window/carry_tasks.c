/* Partitions whose values depend on rows of the partitions before or behind them. What they need of
 * those is the carry: a small table, made of the neighbour and the carry that this one got. */
#include <stdlib.h>

#include "column/kernels/window/rolling.h"
#include "column/table.h"
#include "frame/ops/window/carry.h"
#include "frame/ops/make_table.h"
#include "frame/ops/tasks.h"
#include "graph/context.h"

/* The arguments of both functions. */
struct carried {
    struct memory *memory;
    enum carrying kind;
    int64_t amount;
    dk_table *table;
    dk_table *carry; /* NULL: the first partition */
};

/* The carry of a filling has the values, then how old each is. */
static int32_t carry_width(enum carrying kind, int32_t ncolumns)
{
    return kind == CARRY_FILL ? 2 * ncolumns : ncolumns;
}

static bool carry_fits(const struct carried *of)
{
    const dk_table *table = of->table, *carry = of->carry;
    if (!carry)
        return true;
    if (carry->ncolumns != carry_width(of->kind, table->ncolumns) ||
        (of->kind < CARRY_SHIFT && carry->ncolumns && carry->nrows != 1))
        return false;
    for (int32_t i = 0; i < carry->ncolumns; i++) {
        bool is_age = i >= table->ncolumns;
        if (carry->columns[i]->view.type != (is_age ? DK_INT64 : table->columns[i]->view.type))
            return false;
    }
    return true;
}

/* Whether the amount is a length of time. */
static bool is_since(enum carrying kind)
{
    return kind == CARRY_SINCE || kind == CARRY_WINDOW;
}

static bool has_times(const dk_table *table)
{
    return table->ncolumns && type_base(table->columns[0]->view.type) == DK_TIMESTAMP;
}

static dk_status read_arguments(dk_task *task, const dk_value *args, size_t nargs,
                                struct carried *out, dk_error *err)
{
    bool fits = (nargs == 3 || nargs == 4) && args[0].kind == DK_KIND_INT &&
                args[1].kind == DK_KIND_INT && args[2].kind == DK_KIND_TABLE &&
                args[nargs - 1].kind == DK_KIND_TABLE && args[0].as.integer >= 0 &&
                args[0].as.integer <= CARRY_WINDOW && args[1].as.integer != INT64_MIN;
    if (fits) {
        *out = (struct carried){
            .memory = dk_task_context(task)->memory,
            .kind = (enum carrying)args[0].as.integer,
            .amount = args[1].as.integer,
            .table = args[2].as.table,
            .carry = nargs == 4 ? args[3].as.table : NULL,
        };
        fits = carry_fits(out) && (!is_since(out->kind) || has_times(out->table));
    }
    return fits ? DK_OK : task_wrong_arguments("frame.carry", err);
}

static struct filling filling_of(const struct carried *of)
{
    return (struct filling){of->amount < 0, llabs(of->amount)};
}

static struct fill_carry fill_carry_of(const struct carried *of, int32_t i)
{
    if (!of->carry || !view_is_valid(&of->carry->columns[i]->view, 0))
        return (struct fill_carry){0};
    const struct column *age = of->carry->columns[of->table->ncolumns + i];
    return (struct fill_carry){of->carry->columns[i], *(const int64_t *)age->view.data};
}

static struct column *carry_of(const struct carried *of, int32_t i)
{
    return of->carry ? of->carry->columns[i] : NULL;
}

/* ---- a partition ---- */

static dk_status compute_column(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct carried *of = self;
    struct column *in = of->table->columns[i];
    if (of->kind == CARRY_FILL)
        return fill_missing(of->memory, filling_of(of), fill_carry_of(of, i), in, out, err);
    if (of->kind == CARRY_SHIFT)
        return shift_rows(of->memory, of->amount, carry_of(of, i), in, out, err);
    return cumulate(of->memory, (enum cumulation)of->kind, carry_of(of, i), &in->view, out, NULL,
                    err);
}

/* ---- the carry behind it ---- */

static dk_status missing_row(struct memory *memory, const struct view *like, struct column **out,
                             dk_error *err)
{
    const int64_t none = -1;
    return column_take(memory, like, &none, 1, out, err);
}

/* The value of column i, or behind the values its age. */
static dk_status next_filling(const struct carried *of, int32_t i, struct column **out,
                              dk_error *err)
{
    int32_t ncolumns = of->table->ncolumns;
    struct column *in = of->table->columns[i % ncolumns];
    struct fill_carry next = {0};
    DK_TRY(fill_next(of->memory, filling_of(of), fill_carry_of(of, i % ncolumns), in, &next, err));
    if (i < ncolumns && next.value) {
        *out = next.value;
        return DK_OK;
    }
    column_unref(next.value);
    if (i < ncolumns)
        return missing_row(of->memory, &in->view, out, err);
    *out = column_range(of->memory, next.age, 1);
    return *out ? DK_OK : error_nomem(err);
}

/* How many rows belong to the last `amount` nanoseconds of the first column, or where it is
 * negative to the first ones: that many are carried. */
static dk_status count_since(struct carried *of, dk_error *err)
{
    bool is_backward = of->amount < 0;
    struct window window = {
        .length = llabs(of->amount), .is_time = true, .has_way = of->kind == CARRY_WINDOW};
    struct column *carry = carry_of(of, 0), *in = of->table->columns[0], *labels = NULL;
    struct column *both[2] = {is_backward || !carry ? in : carry, is_backward ? carry : in};
    DK_TRY(column_concat(of->memory, both, carry ? 2 : 1, &labels, err));
    of->amount = is_backward ? -window_rows_until(&window, &labels->view)
                             : window_rows_since(&window, &labels->view);
    column_unref(labels);
    return DK_OK;
}

static dk_status next_column(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct carried *of = self;
    if (of->kind == CARRY_FILL)
        return next_filling(of, i, out, err);
    struct column *in = of->table->columns[i];
    if (of->kind == CARRY_SHIFT || is_since(of->kind))
        return edge_rows(of->memory, llabs(of->amount), of->amount < 0, carry_of(of, i), in, out,
                         err);
    return cumulate(of->memory, (enum cumulation)of->kind, carry_of(of, i), &in->view, NULL, out,
                    err);
}

/* ---- tables ---- */

dk_status compute_carried(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err)
{
    struct carried of = {0};
    dk_table *made = NULL;
    DK_TRY(read_arguments(task, args, nargs, &of, err));
    if (is_since(of.kind))
        return task_wrong_arguments("frame.carry", err);
    DK_TRY(
        make_table(of.table, of.table->index, of.table->ncolumns, compute_column, &of, &made, err));
    *result = dk_value_table(made);
    return DK_OK;
}

dk_status next_carry(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                     dk_error *err)
{
    struct carried of = {0};
    dk_table *made = NULL;
    DK_TRY(read_arguments(task, args, nargs, &of, err));
    if (is_since(of.kind))
        DK_TRY(count_since(&of, err));
    DK_TRY(make_table(of.table, NULL, carry_width(of.kind, of.table->ncolumns), next_column, &of,
                      &made, err));
    *result = dk_value_table(made);
    return DK_OK;
}
