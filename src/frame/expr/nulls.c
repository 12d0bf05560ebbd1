#include "frame/expr/nulls.h"

#include <string.h>

#include "column/functions/translated.h"
#include "column/nullable.h"
#include "frame/expr/date32.h"
#include "frame/expr/origins.h"
#include "frame/ops/cast.h"
#include "frame/ops/join/merge_asof.h"
#include "frame/ops/operator.h"

/* Shared subexpressions are visited once for each use, so the walk needs a limit. It also bounds
 * the depth of the recursion. */
#define VISITS_MAX 1000

struct walk {
    dk_nulls found;
    int32_t nvisits;
};

static void visit(struct walk *walk, const struct col *column);

static void note(struct walk *walk, dk_nulls nulls)
{
    walk->found = nulls > walk->found ? nulls : walk->found;
}

static bool is_one_of(const char *name, const char *const *names)
{
    for (; *names; names++)
        if (strcmp(name, *names) == 0)
            return true;
    return false;
}

/* A cast to a wider integer is often the library's own, so it keeps what is known. */
static bool is_widening(const struct col *cast)
{
    dk_type from = type_plain(cast->inputs[0]->type), to = type_plain(cast->type);
    return type_is_integer(from) && type_is_integer(to) && type_nbytes(to) >= type_nbytes(from);
}

static void visit_call(struct walk *walk, const struct col *call)
{
    static const char *const total[] = {"add", "sub", "mul", "neg", "abs", "astype", NULL};
    static const char *const choices[] = {"where", "mask", NULL};
    const char *name = call->function->name;
    if (type_plain(call->type) == DK_BOOL || (strcmp(name, "astype") == 0 && !is_widening(call))) {
        note(walk, DK_NULLS_UNKNOWN);
        return;
    }
    if (!type_is_integer(type_plain(call->type)) || !is_one_of(name, total))
        note(walk, DK_NULLS_UNKNOWN);
    if (call->ninputs == 2 && is_one_of(name, choices))
        note(walk, DK_NULLS_LIKELY);
    /* The results of a lookup are its values, whatever the keys lack. */
    int32_t end = function_is_call_where(call->function) ? WHERE_VALUES + 1 : call->ninputs;
    for (int32_t i = strcmp(name, "lookup") == 0 ? 2 : 0; i < end; i++)
        visit(walk, call->inputs[i]);
}

static void visit_aggregate(struct walk *walk, const struct col *column)
{
    enum agg agg = (enum agg)column->number;
    if (agg == AGG_COUNT || agg == AGG_SIZE || agg == AGG_NUNIQUE)
        return;
    if ((agg != AGG_SUM && agg != AGG_CHECKED_SUM) || !type_is_integer(type_plain(column->type)))
        note(walk, DK_NULLS_UNKNOWN);
    visit(walk, column->a);
}

/* Whether the result can have rows that have no row of this input. */
static bool is_optional(const struct regroup *regroup, int32_t input)
{
    if (regroup->operator== & nearest_operator)
        return input == 1;
    if (regroup->operator->kind != OPERATOR_JOIN)
        return false;
    enum join_how how = regroup->join.how;
    return how == HOW_OUTER || (input == 0 ? how == HOW_RIGHT || how == HOW_RIGHT_ANTI
                                           : how == HOW_LEFT || how == HOW_LEFT_ANTI);
}

static void visit_operator(struct walk *walk, const struct regroup *regroup, int32_t column)
{
    static const char *const adds_cells[] = {"pivot", "resample", NULL};
    enum operator_kind kind = regroup->operator->kind;
    int32_t nplaced = 0;
    bool has_optional = false;
    if (kind != OPERATOR_JOIN && kind != OPERATOR_SORT && kind != OPERATOR_CONCAT &&
        kind != OPERATOR_LIMIT)
        note(walk, DK_NULLS_UNKNOWN);
    for (int32_t i = 0; i < regroup->ninputs; i++) {
        const struct col *origin = origin_in_input(regroup, column, i);
        if (!origin)
            continue;
        nplaced++;
        has_optional |= is_optional(regroup, i);
        visit(walk, origin);
    }
    /* The key of an outer join comes from whichever side has the row. */
    if (kind == OPERATOR_CONCAT ? nplaced < regroup->ninputs : has_optional && nplaced == 1)
        note(walk, DK_NULLS_LIKELY);
    if (is_one_of(regroup->operator->name, adds_cells))
        note(walk, DK_NULLS_LIKELY);
    if (nplaced == 0)
        note(walk, DK_NULLS_UNKNOWN);
}

static bool has_or_had_type(const struct col *column, dk_type type)
{
    bool is_cast = column->kind == COL_CALL && strcmp(column->function->name, "astype") == 0;
    return column->type == type || (is_cast && column->inputs[0]->type == type);
}

/* A function often passes a column on, so those of its arguments that have the same type count. */
static void visit_function(struct walk *walk, const struct call *call, dk_type type)
{
    note(walk, DK_NULLS_UNKNOWN);
    for (size_t i = 0; i < call->nlazy; i++)
        for (int32_t k = 0; k < call->lazy[i]->ncolumns; k++)
            if (type_is_integer(type) && has_or_had_type(call->lazy[i]->columns[k], type))
                visit(walk, call->lazy[i]->columns[k]);
}

static void visit_source(struct walk *walk, const struct col *column)
{
    const struct rowset *rows = column->rows;
    if (column->had_nulls)
        note(walk, DK_NULLS_LIKELY);
    else if (rows->kind == ROWS_REGROUPED)
        visit_operator(walk, rows->regroup, column->number);
    else if (rows->kind == ROWS_MAP)
        visit_function(walk, rows->call, column->type);
    else if (rows->kind != ROWS_SOURCE || !rows->source->type->is_complete)
        note(walk, DK_NULLS_UNKNOWN);
    else if (!rows->source->type->is_complete(rows->source, column->number))
        note(walk, DK_NULLS_LIKELY);
}

static void visit(struct walk *walk, const struct col *column)
{
    if (++walk->nvisits > VISITS_MAX)
        note(walk, DK_NULLS_LIKELY);
    if (walk->found == DK_NULLS_LIKELY)
        return;
    if (date32_of(column))
        column = date32_of(column);
    if (type_is_integer(column->type) && origin_of_index(column) != column) {
        note(walk, DK_NULLS_UNKNOWN);
        column = origin_of_index(column);
    }
    switch (column->kind) {
    case COL_SOURCE:
        visit_source(walk, column);
        break;
    case COL_LITERAL:
        note(walk, view_count_missing(&column->literal->view) ? DK_NULLS_LIKELY : DK_NULLS_NONE);
        break;
    case COL_CALL:
        visit_call(walk, column);
        break;
    case COL_AGGREGATE:
        visit_aggregate(walk, column);
        break;
    case COL_TAKE:
    case COL_SCALAR:
    case COL_SPREAD:
    case COL_CARRIED:
        visit(walk, column->a);
        break;
    case COL_ALIGNED:
        note(walk, DK_NULLS_LIKELY);
        break;
    case COL_INDEX:
    case COL_PROBE:
        note(walk, DK_NULLS_UNKNOWN);
        break;
    }
}

dk_nulls column_nulls(const struct col *column)
{
    struct walk walk = {.found = DK_NULLS_NONE};
    if (column_is_missing(column))
        return DK_NULLS_ALL;
    visit(&walk, column);
    return walk.found;
}

void nulls_keep(dk_frame frame, dk_frame kept)
{
    for (int32_t i = 0; !kept.expression->error && i < kept.expression->ncolumns; i++) {
        struct col *column = (struct col *)(uintptr_t)kept.expression->columns[i];
        column->had_nulls = type_is_integer(column->type) &&
                            column_nulls(frame.expression->columns[i]) >= DK_NULLS_LIKELY;
    }
}
