#include "frame/expr/nulls.h"

#include <math.h>

#include <cdask/binding.h>

#include "column/logical/types.h"
#include "column/nullable.h"
#include "frame/expr/build.h"
#include "frame/expr/origins.h"
#include "frame/expr/unset.h"
#include "frame/ops/operator.h"
#include "frame/persisted.h"

static void raise_to(enum nulls *nulls, enum nulls least)
{
    *nulls = least > *nulls ? least : *nulls;
}

/* `column` has values of `input`, and its nulls up to `most`. */
static void inherit(struct col *column, const struct col *input, enum nulls most)
{
    raise_to(&column->nulls, input->nulls < most ? input->nulls : most);
    column->bound = fmax(column->bound, input->bound);
}

static bool holds_times(dk_type type)
{
    return type_is_temporal(type_plain(type)) || type_is_date32(type) || type_is_wide(type);
}

/* `column` has values of which nothing is known. */
static void add_unknown_values(struct col *column)
{
    raise_to(&column->nulls, holds_times(column->type) ? NULLS_POSSIBLE : NULLS_UNKNOWN);
    column->bound = INFINITY;
}

/* A cast to a wider integer is often the library's own, so it keeps what is known. After any other
 * cast to integers, pandas has integers. As a bool, NaN is true. */
static void derive_cast(struct col *cast)
{
    const struct col *input = cast->inputs[0];
    dk_type from = type_plain(input->type), to = type_plain(cast->type);
    if ((input->nulls == NULLS_ALL && cast->type != DK_BOOL) ||
        (type_is_integer(from) && type_is_integer(to) && type_nbytes(to) >= type_nbytes(from))) {
        inherit(cast, input, NULLS_ALL);
    } else if (holds_times(input->type) && holds_times(cast->type)) {
        cast->nulls = NULLS_UNKNOWN;
        inherit(cast, input, NULLS_POSSIBLE);
    } else {
        add_unknown_values(cast);
    }
}

static enum nulls nulls_of_divisor(const struct col *divisor)
{
    if (divisor->kind != COL_LITERAL)
        return NULLS_UNSEEN;
    const struct view *view = &divisor->literal->view;
    return type_is_integer(view->type) && view_int(view, 0) == 0 ? NULLS_LIKELY : NULLS_UNKNOWN;
}

static void derive_call(struct col *call)
{
    const struct column_function *function = call->function;
    const struct col *first = call->inputs[0], *last = call->inputs[call->ninputs - 1];
    enum null_rule rule = function->nulls;
    if (rule != NULLS_OF_OPERANDS || !type_is_integer(type_plain(call->type)))
        call->nulls = rule == NULLS_UNCHANGED ? NULLS_NONE : NULLS_UNKNOWN;
    if (type_plain(call->type) == DK_BOOL)
        return;
    int32_t end = rule == NULLS_OF_FIRST ? 1 : call->ninputs;
    for (int32_t i = rule == NULLS_OF_LAST ? end - 1 : 0; i < end; i++)
        inherit(call, call->inputs[i], NULLS_LIKELY);
    if (rule == NULLS_WITHOUT_OTHER && call->ninputs < function->most)
        call->nulls = NULLS_LIKELY;
    if (rule == NULLS_OF_DIVISION && type_is_integer(call->type))
        raise_to(&call->nulls, nulls_of_divisor(last));
    bool makes_values = rule == NULLS_MAY_ARISE || rule == NULLS_OF_FIRST || rule == NULLS_OF_LAST;
    if (makes_values && !holds_times(first->type)) /* a function of times adds no NaT */
        add_unknown_values(call);
    if (function->bound)
        call->bound = function->bound(function->op, first->bound, last->bound);
}

static void derive_aggregate(struct col *column)
{
    enum agg agg = (enum agg)column->number;
    if (agg != AGG_MIN && agg != AGG_MAX && agg != AGG_FIRST && agg != AGG_LAST)
        column->bound = INFINITY;
    if (agg == AGG_COUNT || agg == AGG_SIZE || agg == AGG_NUNIQUE)
        return;
    if (!agg_is_sum(agg) || !type_is_integer(type_plain(column->type)))
        column->nulls = NULLS_UNKNOWN;
    inherit(column, column->a, NULLS_LIKELY);
}

/* Whether the result can have rows that have no row of this input. */
static bool is_optional(const struct regroup *regroup, int32_t input)
{
    if (regroup->operator->kind != OPERATOR_JOIN)
        return regroup->operator->is_left_join && input == 1;
    enum join_how how = regroup->join.how;
    return how == HOW_OUTER || (input == 0 ? how == HOW_RIGHT || how == HOW_RIGHT_ANTI
                                           : how == HOW_LEFT || how == HOW_LEFT_ANTI);
}

bool nulls_are_added(const struct col *output)
{
    const struct regroup *regroup = output->rows->regroup;
    int32_t nplaced = 0;
    bool has_optional = false;
    for (int32_t i = 0; i < regroup->ninputs; i++) {
        bool is_placed = origin_in_input(regroup, output->number, i);
        nplaced += is_placed;
        has_optional |= is_placed && is_optional(regroup, i);
    }
    if (regroup->operator->kind == OPERATOR_CONCAT)
        return nplaced < regroup->ninputs;
    /* The key of an outer join comes from whichever side has the row. */
    return (has_optional && nplaced == 1) || regroup->operator->adds_nulls;
}

static void derive_output(struct col *column, const struct regroup *regroup)
{
    enum operator_kind kind = regroup->operator->kind;
    int32_t nplaced = 0;
    if (kind != OPERATOR_JOIN && kind != OPERATOR_SORT && kind != OPERATOR_CONCAT &&
        kind != OPERATOR_LIMIT)
        column->nulls = NULLS_UNKNOWN;
    for (int32_t i = 0; i < regroup->ninputs; i++) {
        const struct col *origin = origin_in_input(regroup, column->number, i);
        if (!origin)
            continue;
        nplaced++;
        inherit(column, origin, NULLS_LIKELY);
    }
    if (nulls_are_added(column))
        column->nulls = NULLS_LIKELY;
    if (nplaced == 0 || (kind == OPERATOR_BARRIER && !regroup->operator->passes_columns))
        add_unknown_values(column);
}

/* A function often passes a column on, so its arguments count for results of the type that they
 * have, or had before a cast. */
void nulls_derive_arguments(struct rowset *rows)
{
    for (int type = 0; type < DK_TYPE_COUNT; type++)
        rows->argument_nulls[type] = rows->call ? NULLS_UNSEEN : NULLS_UNKNOWN;
    for (size_t i = 0; rows->call && i < rows->call->nlazy; i++) {
        for (int32_t k = 0; k < rows->call->lazy[i]->ncolumns; k++) {
            const struct col *column = rows->call->lazy[i]->columns[k];
            enum nulls nulls = column->nulls == NULLS_ALL ? NULLS_LIKELY : column->nulls;
            bool is_cast = column->kind == COL_CALL && column->function->nulls == NULLS_OF_CAST;
            if (type_is_integer(column->type))
                raise_to(&rows->argument_nulls[column->type], nulls);
            if (is_cast && type_is_integer(column->inputs[0]->type))
                raise_to(&rows->argument_nulls[column->inputs[0]->type], nulls);
        }
    }
}

static void derive_literal(struct col *column)
{
    const struct view *view = &column->literal->view;
    if (view_count_missing(view))
        column->nulls = view_is_valid(view, 0) ? NULLS_LIKELY : NULLS_ALL;
    bool is_signed = type_is_integer(view->type) && !type_is_unsigned(view->type);
    column->bound = is_signed && view->nrows == 1 && column->nulls == NULLS_NONE
                        ? fabs((double)view_int(view, 0))
                        : INFINITY;
}

void nulls_derive(struct col *column)
{
    bool is_integer = type_is_integer(column->type);
    const struct col *origin = origin_of_index(column);
    column->nulls = NULLS_NONE;
    column->bound = 1; /* as of a bool */
    if (origin != column && (is_integer || holds_times(column->type))) {
        column->nulls = NULLS_UNKNOWN;
        inherit(column, origin, is_integer ? NULLS_LIKELY : NULLS_POSSIBLE);
    } else if (column->kind == COL_LITERAL) {
        derive_literal(column);
    } else if (column->kind == COL_CALL) {
        (column->function->nulls == NULLS_OF_CAST ? derive_cast : derive_call)(column);
    } else if (column->kind == COL_AGGREGATE) {
        derive_aggregate(column);
    } else if (column->kind == COL_SOURCE && column->rows->regroup) {
        derive_output(column, column->rows->regroup);
    } else if (column->kind == COL_SOURCE) {
        column->nulls = is_integer ? column->rows->argument_nulls[column->type] : NULLS_UNKNOWN;
        add_unknown_values(column);
    } else if (column->kind == COL_INDEX || column->kind == COL_PROBE ||
               column->kind == COL_ALIGNED) {
        column->nulls = column->kind == COL_ALIGNED ? NULLS_LIKELY : NULLS_UNKNOWN;
        add_unknown_values(column);
    } else {
        inherit(column, column->a, column->kind == COL_SCALAR ? NULLS_LIKELY : NULLS_ALL);
    }
    if (column->mark == LINEAGE_EXPECTS_NULLS)
        raise_to(&column->nulls, NULLS_UNSEEN);
}

void nulls_of_source(struct col *column, const struct col *persisted)
{
    const struct source *source = column->rows->source;
    column->bound = persisted ? persisted->bound : INFINITY;
    if (source->type->is_complete)
        column->nulls =
            source->type->is_complete(source, column->number) ? NULLS_NONE : NULLS_LIKELY;
    else if (source->type->has_sampled_nulls &&
             source->type->has_sampled_nulls(source, column->number))
        column->nulls = NULLS_LIKELY;
    else
        column->nulls = holds_times(column->type) ? NULLS_POSSIBLE : NULLS_UNSEEN;
    if (!persisted || !type_is_integer(column->type))
        return;
    /* The rows no longer show whether any null was filled or dropped. A column from a pickle has no
     * rowset. */
    bool is_derived = persisted->kind != COL_SOURCE || !persisted->rows || persisted->rows->regroup;
    if (persisted->nulls >= (is_derived ? NULLS_UNSEEN : NULLS_POSSIBLE))
        inherit(column, persisted, NULLS_LIKELY);
}

/* ---- where nulls arise ---- */

/* How a column gets the nulls of its direct inputs. */
struct null_flow {
    const struct col *input; /* the one that is likely to have some; NULL: none is */
    bool is_unclear;         /* several are, or the step adds nulls to those of `input` */
    bool keeps_all;
};

static void add_flow(struct null_flow *flow, const struct col *input, bool adds_nulls)
{
    if (!input || input->nulls < NULLS_LIKELY || input->kind == COL_LITERAL)
        return;
    flow->is_unclear |= adds_nulls || (flow->input && flow->input != input);
    flow->input = input;
}

static struct null_flow flow_of_call(const struct col *call)
{
    enum null_rule rule = call->function->nulls;
    struct null_flow flow = {.keeps_all = rule == NULLS_UNCHANGED || rule == NULLS_OF_CAST};
    bool adds_nulls = !flow.keeps_all && rule != NULLS_OF_OPERANDS && rule != NULLS_OF_CHOICE;
    for (int32_t i = 0; i < call->ninputs; i++)
        adds_nulls |= call->inputs[i]->kind == COL_LITERAL && call->inputs[i]->nulls != NULLS_NONE;
    for (int32_t i = 0; i < call->ninputs; i++)
        add_flow(&flow, call->inputs[i], adds_nulls);
    return flow;
}

static struct null_flow flow_of_output(const struct col *column, const struct regroup *regroup)
{
    const struct row_operator *op = regroup->operator;
    struct null_flow flow = {.keeps_all =
                                 op->repartitions || op->kind == OPERATOR_SORT ||
                                 op->kind == OPERATOR_RESET_INDEX ||
                                 (op->kind == OPERATOR_JOIN && regroup->join.how == HOW_LEFT)};
    for (int32_t i = 0; i < regroup->ninputs; i++)
        add_flow(&flow, origin_in_input(regroup, column->number, i),
                 op->adds_nulls || op->kind == OPERATOR_CONCAT || is_optional(regroup, i));
    return flow;
}

static struct null_flow flow_of(const struct col *column)
{
    struct null_flow flow = {.keeps_all = column->kind == COL_CARRIED};
    if (column->kind == COL_CALL)
        return flow_of_call(column);
    if (column->kind == COL_SOURCE && column->rows->regroup)
        return flow_of_output(column, column->rows->regroup);
    if (column->kind == COL_SOURCE)
        flow.is_unclear =
            column->rows->kind != ROWS_SOURCE || source_is_persisted(column->rows->source);
    else if (column->a)
        add_flow(&flow, column->a, column->kind == COL_ALIGNED);
    else
        flow.is_unclear = true;
    return flow;
}

/* NULL: there is none. A source's nulls are as good as certain, so it is not read for them. */
static const struct col *null_origin(const struct col *column)
{
    const struct col *origin = column;
    bool keeps_all = true;
    struct null_flow flow = flow_of(origin);
    for (; flow.input && !flow.is_unclear; flow = flow_of(origin)) {
        keeps_all &= flow.keeps_all;
        origin = flow.input;
    }
    if (flow.is_unclear || !origin->rows)
        return NULL;
    if (keeps_all)
        return column;
    return origin->kind == COL_SOURCE && !origin->rows->regroup ? NULL : origin;
}

dk_frame dk_null_origin(dk_frame series)
{
    NEED_FRAMES(series);
    building_begin(series.dk);
    if (series.expression->error)
        return hand_out(series);
    if (series.expression->shape != SHAPE_SERIES)
        return hand_out(frame_fail(series.dk, DK_EINVAL, "null_origin: needs a series"));
    const struct col *origin = null_origin(series.expression->columns[0]);
    if (!origin)
        return hand_out(
            frame_fail(series.dk, DK_ENOTSUP,
                       "null_origin: no one column shows whether this one has had nulls"));
    if (origin == series.expression->columns[0])
        return hand_out(series);
    return hand_out(frame_series(series.dk, origin->rows, series.expression->names[0], origin));
}
