#include "frame/expr/date32.h"

#include "column/functions/rules.h"
#include "column/kernels/elementwise/binary.h"
#include "column/kernels/temporal/datetime.h"
#include "column/logical/wide_time.h"
#include "frame/expr/logical.h"

/* Its inputs are the days, and a literal with the type of the result. */
#define WIDEN_FUNCTION "logical.widen_dates"

const struct col *date32_of(const struct col *column)
{
    bool widens = column->kind == COL_CALL && column->function->id == FUNCTION_WIDEN_DATES;
    return widens ? column->inputs[0] : NULL;
}

bool date32_are_alike(const struct col *a, const struct col *b)
{
    return date32_of(a) && date32_of(b) && a->inputs[1] == b->inputs[1];
}

/* The column's own type does not tell, because it may have been marked as another. */
int64_t date32_counts_per_day(const struct col *column)
{
    return NS_PER_DAY / type_tick_ns((dk_type)view_int(&column->inputs[1]->literal->view, 0));
}

static const struct col *intern_widening(struct expressions *expressions, const struct col *days,
                                         const struct col *widened, dk_type type)
{
    if (!days || !widened)
        return NULL;
    const struct col *inputs[] = {days, widened};
    return col_intern(expressions, &(struct col){.kind = COL_CALL,
                                                 .type = type,
                                                 .rows = days->rows,
                                                 .function = function_find(WIDEN_FUNCTION),
                                                 .inputs = inputs,
                                                 .ninputs = 2});
}

const struct col *date32_widen(dk_context *dk, const struct col *days, dk_type type)
{
    return intern_widening(dk->expressions, days, type_literal(dk, type), type);
}

const struct col *date32_widen_like(struct expressions *expressions, const struct col *days,
                                    const struct col *like, dk_type type)
{
    return intern_widening(expressions, days, like->inputs[1], type);
}

/* ---- filters and aggregates ---- */

static bool is_aggregate(const struct col *column, enum agg a, enum agg b)
{
    return column->kind == COL_AGGREGATE &&
           (column->number == (int32_t)a || column->number == (int32_t)b);
}

const struct col *date32_intern(struct expressions *expressions, const struct col *wanted)
{
    bool counts = is_aggregate(wanted, AGG_COUNT, AGG_NUNIQUE);
    bool picks = wanted->kind != COL_AGGREGATE || is_aggregate(wanted, AGG_MIN, AGG_MAX) ||
                 is_aggregate(wanted, AGG_FIRST, AGG_LAST);
    struct col narrow = *wanted;
    narrow.a = date32_of(wanted->a);
    if (!narrow.a || (!counts && !picks))
        return col_intern(expressions, wanted);
    if (counts)
        return col_intern(expressions, &narrow);
    narrow.type = DATE32_TYPE;
    return date32_widen_like(expressions, col_intern(expressions, &narrow), wanted->a,
                             wanted->type);
}

/* ---- comparisons ---- */

/* Whether the literal has no nulls, and is stored as the widened `column` is. */
static bool is_stored_like(const struct col *literal, const struct col *column)
{
    if (literal->kind != COL_LITERAL)
        return false;
    const struct view *value = &literal->literal->view;
    return !view_count_missing(value) &&
           (date32_counts_per_day(column) == 1 ? value->type == DK_INT64
                                               : times_are_alike(value->type, DK_TIMESTAMP));
}

/* The day with which `op` says of all dates what it says with `count`. The literal is input
 * `side`. */
static int64_t day_of_bound(enum binary_op op, int32_t side, int64_t count, int64_t per_day)
{
    int64_t day = (int64_t)wide_floor_divide(count, per_day);
    if (count % per_day == 0)
        return day;
    if (op == OP_EQ || op == OP_NE)
        return INT32_MAX; /* which no date has that nanoseconds can hold */
    bool rounds_up = (op == OP_LT || op == OP_GE) == (side == 1);
    return day + rounds_up;
}

static dk_status narrow_with_literal(struct expressions *expressions, enum binary_op op,
                                     const struct col **inputs, int32_t side)
{
    const struct col *literal = inputs[side], *column = inputs[1 - side];
    if (!date32_of(column) || !is_stored_like(literal, column) || literal->literal->view.nrows != 1)
        return DK_OK;
    int64_t day =
        day_of_bound(op, side, view_int(&literal->literal->view, 0), date32_counts_per_day(column));
    if (day < INT32_MIN || day > INT32_MAX)
        return DK_OK;
    int32_t value = (int32_t)day;
    struct col bound = {.kind = COL_LITERAL, .type = DATE32_TYPE, .text = literal->text};
    DK_TRY(column_copy(expressions->memory,
                       &(struct view){.type = DK_INT32, .nrows = 1, .data = &value}, &bound.literal,
                       NULL));
    inputs[side] = col_intern(expressions, &bound);
    inputs[1 - side] = date32_of(column);
    return inputs[side] ? DK_OK : DK_ENOMEM;
}

/* Appends the days among `counts`, in their order. */
static dk_status find_days(const struct view *counts, int64_t per_day, struct vec *days)
{
    for (int64_t row = 0; row < counts->nrows; row++)
        if (view_int(counts, row) % per_day == 0)
            DK_TRY(decimal_append(days, view_int(counts, row) / per_day));
    return DK_OK;
}

/* isin() takes a list of int64 for any integers. */
static dk_status narrow_with_list(struct expressions *expressions, const struct col **inputs)
{
    if (!date32_of(inputs[0]) || !is_stored_like(inputs[1], inputs[0]))
        return DK_OK;
    struct vec days;
    struct col list = {.kind = COL_LITERAL, .type = DK_INT64, .text = inputs[1]->text};
    vec_init(&days, expressions->memory, DK_INT64);
    dk_status status =
        find_days(&inputs[1]->literal->view, date32_counts_per_day(inputs[0]), &days);
    if (status == DK_OK && days.nrows)
        status = vec_freeze(&days, &list.literal);
    vec_deinit(&days);
    if (!list.literal)
        return status;
    inputs[0] = date32_of(inputs[0]);
    inputs[1] = col_intern(expressions, &list);
    return inputs[1] ? DK_OK : DK_ENOMEM;
}

dk_status date32_narrow_inputs(struct expressions *expressions,
                               const struct column_function *function, const struct col **inputs,
                               int32_t ninputs)
{
    enum binary_op op = (enum binary_op)function->op;
    if (ninputs == 1 && date32_of(inputs[0]) && function_is_null_test(function))
        inputs[0] = date32_of(inputs[0]);
    if (ninputs == 2 && function->id == FUNCTION_ISIN)
        return narrow_with_list(expressions, inputs);
    if (!function_is_comparison(function))
        return DK_OK;
    if (!date32_are_alike(inputs[0], inputs[1]))
        return narrow_with_literal(expressions, op, inputs, inputs[1]->kind == COL_LITERAL);
    inputs[0] = date32_of(inputs[0]);
    inputs[1] = date32_of(inputs[1]);
    return DK_OK;
}
