#include "frame/optimize/statistics.h"

#include <math.h>

#include "column/estimates.h"
#include "column/nullable.h"
#include "frame/expr/date32.h"
#include "frame/ops/join/join.h"
#include "frame/ops/sort/top.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/samples.h"

/* The usual guesses where statistics say nothing. */
#define EQUALITY_SELECTIVITY 0.1
#define RANGE_SELECTIVITY    0.33
#define OTHER_SELECTIVITY    0.2
#define STRING_NBYTES        24
/* Counts of distinct values may be off by this part. */
#define SAMPLING_ERROR 0.1

double estimate_width(const struct col *col)
{
    dk_type type = type_plain(col->type);
    return type_nbytes(type) ? (double)type_nbytes(type) : STRING_NBYTES;
}

/* ---- columns ---- */

static struct column_statistics unknown_column(struct dag *dag, const struct col *col)
{
    double nrows = col->rows ? estimate_rows(dag, col->rows) : 1;
    return (struct column_statistics){NAN, NAN, nrows, nrows, NAN};
}

static struct column_statistics statistics_of_scan(struct dag *dag, const struct col *col)
{
    const struct source *source = col->rows->source;
    struct column_statistics found = unknown_column(dag, col);
    struct column_estimate estimate = {NAN, NAN, NAN, NAN};
    if (source->type->estimate)
        source->type->estimate(source, col->number, &estimate);
    found.min = estimate.min;
    found.max = estimate.max;
    found.nbytes = estimate.nbytes;
    found.ndistinct = fmin(found.ndistinct, estimate.ndistinct);
    if (type_is_integer(type_plain(col->type)))
        found.ndistinct = fmin(found.ndistinct, found.max - found.min + 1);
    return found;
}

/* 0: the join is not expected to multiply rows. */
static double multiplied_rows(const struct dag *dag, const struct regroup *regroup)
{
    const struct join_output *output = &regroup->join.output;
    return (double)(dag->expects_worst ? output->ntasks * output->task_nrows : output->nrows);
}

static struct column_statistics statistics_of_concat(struct dag *dag, const struct col *col)
{
    struct column_statistics all = {INFINITY, -INFINITY, 0, 0, NAN};
    for (int32_t i = 0; i < col->rows->regroup->ninputs; i++) {
        const struct col *input = operator_input_of(col, i);
        if (!input || input->type != col->type)
            return unknown_column(dag, col);
        struct column_statistics one = estimate_column(dag, input);
        all.min = isnan(all.min) || all.min < one.min ? all.min : one.min;
        all.max = isnan(all.max) || all.max > one.max ? all.max : one.max;
        all.ndistinct += one.ndistinct;
        all.nrows += one.nrows;
    }
    if (type_is_integer(type_plain(col->type)) && all.max - all.min + 1 < all.ndistinct)
        all.ndistinct = all.max - all.min + 1;
    return all;
}

static struct column_statistics statistics_of_output(struct dag *dag, const struct col *col)
{
    enum operator_kind kind = operator_kind_of(col->rows);
    if (col->rows->kind == ROWS_SOURCE)
        return statistics_of_scan(dag, col);
    if (kind == OPERATOR_CONCAT)
        return statistics_of_concat(dag, col);
    for (int32_t i = 0; kind != OPERATOR_BARRIER && i < col->rows->regroup->ninputs; i++) {
        const struct col *input = operator_input_of(col, i);
        if (!input)
            continue;
        struct column_statistics found = estimate_column(dag, input);
        /* Such a join has more combinations of values than either side. */
        if (kind == OPERATOR_JOIN && multiplied_rows(dag, col->rows->regroup) > 0)
            found.nrows = estimate_rows(dag, col->rows);
        return found;
    }
    return unknown_column(dag, col);
}

static struct column_statistics statistics_of_dates(struct dag *dag, const struct col *widened)
{
    struct column_statistics found = estimate_column(dag, date32_of(widened));
    found.min *= (double)date32_counts_per_day(widened);
    found.max *= (double)date32_counts_per_day(widened);
    return found;
}

static struct column_statistics statistics_of_call(struct dag *dag, const struct col *call)
{
    const struct col *part = group_key_part(call);
    if (date32_of(call))
        return statistics_of_dates(dag, call);
    if (part || is_call_of(call, FUNCTION_ASTYPE))
        return estimate_column(dag, part ? part : call->inputs[0]);
    struct column_statistics found = {NAN, NAN, 1, 1, NAN};
    for (int32_t i = 0; i < call->ninputs; i++) {
        struct column_statistics input = estimate_column(dag, call->inputs[i]);
        found.ndistinct *= input.ndistinct;
        found.nrows = fmax(found.nrows, input.nrows);
    }
    if (found.ndistinct > found.nrows)
        found.ndistinct = found.nrows;
    return found;
}

static struct column_statistics find_statistics(struct dag *dag, const struct col *col)
{
    switch (col->kind) {
    case COL_SOURCE:
        return col->rows ? statistics_of_output(dag, col) : unknown_column(dag, col);
    case COL_TAKE:
    case COL_CARRIED:
        return estimate_column(dag, col->a);
    case COL_INDEX:
        return col->rows->kind == ROWS_GROUP ? estimate_column(dag, col->rows->column)
                                             : unknown_column(dag, col);
    case COL_CALL:
        return statistics_of_call(dag, col);
    case COL_LITERAL:
    case COL_SCALAR:
    case COL_SPREAD:
        return (struct column_statistics){NAN, NAN, 1, 1, NAN};
    default:
        return unknown_column(dag, col);
    }
}

struct column_statistics estimate_column(struct dag *dag, const struct col *col)
{
    enum dag_tag tag = dag->expects_worst ? TAG_WORST_STATISTICS : TAG_STATISTICS;
    const struct column_statistics *known = node_map_get(&dag->map, col, tag);
    if (known)
        return *known;
    struct column_statistics *found = dag_alloc(dag, sizeof(*found));
    if (!found)
        return (struct column_statistics){NAN, NAN, NAN, NAN, NAN};
    *found = find_statistics(dag, col);
    dag_remember(dag, col, tag, found);
    return *found;
}

/* Counts of distinct values are upper bounds, and most joins follow a foreign key, whose values are
 * those of the smaller table. */
static double count_common_keys(struct dag *dag, const struct col *left, const struct col *right)
{
    return fmax(1,
                fmin(estimate_column(dag, left).ndistinct, estimate_column(dag, right).ndistinct));
}

/* The column of a filter or scan that `col` has come from through joins. */
static const struct col *before_joins(const struct col *col)
{
    const struct col *below = col;
    while (below->kind == COL_TAKE)
        below = below->a;
    if (below->kind != COL_SOURCE || !below->rows || operator_kind_of(below->rows) != OPERATOR_JOIN)
        return col;
    const struct col *input = operator_input_of(below, 0);
    input = input ? input : operator_input_of(below, 1);
    return input ? before_joins(input) : col;
}

/* How many times as likely the filters of `key` have made it to be in the range of `other`. A table
 * of dates has centuries, of which both the facts and the filters have a few years. */
static double concentration(struct dag *dag, const struct col *key, const struct col *other)
{
    struct column_statistics own = estimate_column(dag, key), wanted = estimate_column(dag, other);
    if (!(wanted.max - wanted.min < (own.max - own.min) / 2))
        return 1;
    double found = sample_concentration(dag, before_joins(key), wanted.min, wanted.max);
    return isnan(found) ? 1 : found;
}

/* The domain of a key that has as many rows as its range has integers, such as a primary key; else
 * 0. */
static double serial_domain(struct dag *dag, const struct col *key, const struct col *other)
{
    struct column_statistics known = estimate_column(dag, key);
    bool is_serial = known.max - known.min + 1 == known.nrows;
    return is_serial ? known.ndistinct / concentration(dag, key, other) : 0;
}

double estimate_key_domain(struct dag *dag, const struct col *left, const struct col *right)
{
    return fmax(count_common_keys(dag, left, right),
                fmax(serial_domain(dag, left, right), serial_domain(dag, right, left)));
}

/* A side that has lost most of its rows has mostly lost as many of its keys. */
double estimate_matching(struct dag *dag, const struct col *key, const struct col *other)
{
    double domain = fmax(count_common_keys(dag, key, other), estimate_column(dag, key).nrows);
    return estimate_rows(dag, key->rows) * concentration(dag, key, other) / domain;
}

/* ---- predicates ---- */

/* A column that `col` takes its values from; of a concat, that of the first input. NULL: none. */
static const struct col *origin_of(const struct col *col)
{
    if (col->kind == COL_TAKE)
        return col->a;
    if (col->kind == COL_INDEX && col->rows->kind == ROWS_GROUP)
        return col->rows->column;
    if (col->kind != COL_SOURCE || !col->rows || operator_kind_of(col->rows) == OPERATOR_BARRIER)
        return group_key_part(col);
    const struct col *input = NULL;
    for (int32_t i = 0; !input && i < col->rows->regroup->ninputs; i++)
        input = operator_input_of(col, i);
    return input;
}

/* Longer chains of operators are not followed, which would take quadratic time. */
#define ORIGIN_STEPS_MAX 32

/* A table of dates has centuries, of which a filter far below may have left two years. */
static double count_values_left(struct dag *dag, const struct col *col)
{
    for (int i = 0; col && col->rows && i < ORIGIN_STEPS_MAX; i++, col = origin_of(col)) {
        double count = sample_few_values(dag, col);
        if (!isnan(count))
            return count;
    }
    return NAN;
}

/* `nvalues` of the values of `col` pass. Where a column may be unique, that is no evidence. */
static double selectivity_of_values(struct dag *dag, const struct col *col, double nvalues)
{
    double nleft = count_values_left(dag, col);
    if (!isnan(nleft))
        return nvalues / nleft;
    struct column_statistics known = estimate_column(dag, col);
    bool has_range = !isnan(known.min) && !type_is_float(type_plain(col->type));
    bool is_counted = known.ndistinct < known.nrows || has_range || known.nrows < 100;
    return nvalues * (is_counted ? 1 / fmax(known.ndistinct, 1) : EQUALITY_SELECTIVITY);
}

/* The column that a comparison with a literal bounds from below or above; NULL: it is none. */
static const struct col *bounded_column(const struct col *mask, bool *is_lower)
{
    bool is_greater = is_call_of(mask, FUNCTION_GT) || is_call_of(mask, FUNCTION_GE);
    if (!is_greater && !is_call_of(mask, FUNCTION_LT) && !is_call_of(mask, FUNCTION_LE))
        return NULL;
    bool is_turned = mask->inputs[0]->kind == COL_LITERAL;
    *is_lower = is_greater != is_turned;
    return mask->inputs[!is_turned]->kind == COL_LITERAL ? mask->inputs[is_turned] : NULL;
}

/* Values are taken to be evenly spread. NAN: `mask` bounds no column whose range is known. */
static double selectivity_of_bound(struct dag *dag, const struct col *mask)
{
    bool is_lower = false;
    const struct col *col = bounded_column(mask, &is_lower);
    if (!col)
        return NAN;
    struct column_statistics known = estimate_column(dag, col);
    double bound = estimate_value(&mask->inputs[mask->inputs[0] == col]->literal->view, 0);
    double below = (bound - known.min) / (known.max - known.min);
    return isfinite(below) ? fmin(1, fmax(0, is_lower ? 1 - below : below)) : NAN;
}

static double find_selectivity(struct dag *dag, const struct col *mask, int levels);

/* Predicates are taken to be independent, except for two bounds of one range. */
static double selectivity_of_both(struct dag *dag, const struct col *const *operands, int levels)
{
    bool is_lower[2] = {false, false};
    double a = find_selectivity(dag, operands[0], levels);
    double b = find_selectivity(dag, operands[1], levels);
    const struct col *col = bounded_column(operands[0], &is_lower[0]);
    bool is_range = col && col == bounded_column(operands[1], &is_lower[1]) &&
                    is_lower[0] != is_lower[1] && !isnan(selectivity_of_bound(dag, operands[0]));
    return is_range ? fmax(a + b - 1, 0.001) : a * b;
}

/* A comparison of such values keeps all rows or none, and a plan has to suit the first case. */
static bool is_same_in_all_rows(const struct col *col)
{
    return col->kind == COL_SPREAD || col->kind == COL_SCALAR;
}

static double selectivity_of_call(struct dag *dag, const struct col *mask, int levels)
{
    const struct col *const *inputs = mask->inputs;
    bool is_ne = is_call_of(mask, FUNCTION_NE);
    if (is_call_of(mask, FUNCTION_NOT))
        return 1 - find_selectivity(dag, inputs[0], levels);
    if (is_comparison(mask) && is_same_in_all_rows(inputs[0]) && is_same_in_all_rows(inputs[1]))
        return 1;
    if (is_call_of(mask, FUNCTION_MISSING_OF))
        return find_selectivity(dag, inputs[0], levels);
    if (is_call_of(mask, FUNCTION_ISIN) && inputs[1]->literal)
        return selectivity_of_values(dag, inputs[0], (double)inputs[1]->literal->view.nrows);
    if (is_ne || is_call_of(mask, FUNCTION_EQ)) {
        double equal = inputs[0] == inputs[1]
                           ? 1 - EQUALITY_SELECTIVITY
                           : selectivity_of_values(dag, inputs[!inputs[0]->rows], 1);
        return is_ne ? 1 - equal : equal;
    }
    if (is_call_of(mask, FUNCTION_RUNTIME_FILTER) && inputs[1]->a &&
        operator_kind_of(inputs[1]->a->rows) == OPERATOR_KEY_FILTER)
        return estimate_matching(dag, inputs[1]->a->rows->regroup->inputs[0]->columns[0],
                                 inputs[0]);
    if (is_call_of(mask, FUNCTION_NOTNA))
        return 1 - EQUALITY_SELECTIVITY;
    double bound = selectivity_of_bound(dag, mask);
    if (!isnan(bound))
        return bound;
    return mask->function->symbol ? RANGE_SELECTIVITY : OTHER_SELECTIVITY;
}

static double find_selectivity(struct dag *dag, const struct col *mask, int levels)
{
    const struct col *const *both = predicate_operands(mask, FUNCTION_AND);
    const struct col *const *either = predicate_operands(mask, FUNCTION_OR);
    double found = sample_selectivity(dag, mask);
    if (!isnan(found))
        return found;
    if (!levels-- || mask->kind != COL_CALL)
        found = 0.5;
    else if (both)
        found = selectivity_of_both(dag, both, levels);
    else if (either)
        found = 1 - (1 - find_selectivity(dag, either[0], levels)) *
                        (1 - find_selectivity(dag, either[1], levels));
    else
        found = selectivity_of_call(dag, mask, levels);
    return fmin(1, fmax(found, 1e-9));
}

double estimate_selectivity(struct dag *dag, const struct col *mask)
{
    return find_selectivity(dag, mask, 10);
}

/* ---- rows ---- */

/* The groups whose keys are the values of `col`, each at most once; NULL: there are none. */
static const struct rowset *groups_of_key(const struct col *col)
{
    while (col && col->rows && col->kind != COL_INDEX) {
        bool is_renumbered =
            col->kind == COL_SOURCE && operator_kind_of(col->rows) == OPERATOR_RESET_INDEX;
        col = is_renumbered ? operator_input_of(col, 0) : col->kind == COL_TAKE ? col->a : NULL;
    }
    return col && col->rows && col->rows->kind == ROWS_GROUP ? col->rows : NULL;
}

/* Groups are often fewer than estimated. But their keys are unique, so that no larger part of the
 * probe rows matches than filters leave of the groups. */
static double domain_of_join(struct dag *dag, const struct col *probe, const struct col *build)
{
    double domain = estimate_key_domain(dag, probe, build);
    const struct rowset *groups = groups_of_key(build);
    return groups ? fmax(domain, estimate_rows(dag, groups)) : domain;
}

static double rows_by_keys(struct dag *dag, const struct regroup *regroup)
{
    struct join join = join_of(regroup);
    const struct dk_expression *probe = regroup->inputs[join.probe];
    const struct dk_expression *build = regroup->inputs[1 - join.probe];
    double nprobe = estimate_rows(dag, probe->rows), nbuild = estimate_rows(dag, build->rows);
    double matches = nbuild / domain_of_join(dag, probe->columns[0], build->columns[0]);
    if (isnan(nprobe + nbuild) || join.inequalities) /* which its filter accounts for */
        return nprobe * nbuild;
    if (matches > 1 && matches < 1 + SAMPLING_ERROR) /* which would compound along a chain */
        matches = 1;
    switch (join.how) {
    case HOW_INNER:
        return nprobe * matches;
    case HOW_LEFT_SEMI:
        return nprobe * fmin(matches, 1);
    case HOW_LEFT_ANTI:
    case HOW_RIGHT_ANTI:
        return nprobe * fmax(1 - matches, OTHER_SELECTIVITY);
    case HOW_OUTER:
        return fmax(nprobe * fmax(matches, 1), nbuild);
    default:
        return nprobe * fmax(matches, 1);
    }
}

static double unmultiplied_rows(struct dag *dag, const struct regroup *regroup)
{
    struct join join = join_of(regroup);
    const struct rowset *probe = regroup->inputs[join.probe]->rows;
    double nbuild = estimate_rows(dag, regroup->inputs[!join.probe]->rows);
    return fmin(rows_by_keys(dag, regroup),
                join_unmultiplied_rows(estimate_rows(dag, probe),
                                       nbuild * (join.is_shuffled ? 1 : probe->npartitions)));
}

/* Guesses that joins multiply rows would grow along a chain, and so would the tasks after it. */
static double rows_of_join(struct dag *dag, const struct regroup *regroup)
{
    return regroup->join.output.task_nrows
               ? fmax(multiplied_rows(dag, regroup), unmultiplied_rows(dag, regroup))
               : rows_by_keys(dag, regroup);
}

static double rows_of_inputs(struct dag *dag, const struct rowset *rows)
{
    double nrows = 0;
    for (int32_t i = 0; i < rowset_ninputs(rows); i++)
        nrows += estimate_rows(dag, rowset_input(rows, i));
    return nrows;
}

static double rows_of_groups(struct dag *dag, const struct rowset *rows)
{
    double nrows = estimate_rows(dag, rows->left);
    return isnan(nrows) ? nrows : fmin(nrows, estimate_column(dag, rows->column).ndistinct);
}

static double find_rows(struct dag *dag, const struct rowset *rows)
{
    switch (rows->kind) {
    case ROWS_SOURCE:
        return rows->nrows ? (double)rows->nrows : NAN;
    case ROWS_FILTER:
        return estimate_rows(dag, rows->left) * (is_call_of(rows->column, FUNCTION_RUNTIME_FILTER)
                                                     ? 1
                                                     : estimate_selectivity(dag, rows->column));
    case ROWS_GROUP:
        return rows_of_groups(dag, rows);
    case ROWS_REDUCE:
        return 1;
    case ROWS_MAP: /* a function may well read the rows that it gives */
        return rows->is_beside ? estimate_rows(dag, rows->left) : NAN;
    default:
        if (!rows->regroup)
            return rows_of_inputs(dag, rows);
        if (rows->regroup->operator->follows_partitions)
            return estimate_rows(dag, rowset_input(rows, rows->regroup->ninputs - 1));
        if (operator_kind_of(rows) == OPERATOR_DECODE_KEYS ||
            operator_kind_of(rows) == OPERATOR_MATERIALIZE)
            return estimate_rows(dag, rowset_input(rows, 0));
        if (operator_kind_of(rows) == OPERATOR_SELECT && rows->regroup->operator== & top_operator)
            return fmin(rows_of_inputs(dag, rows), (double)rows->regroup->top_k.limit);
        if (operator_kind_of(rows) == OPERATOR_LIMIT)
            return fmin(rows_of_inputs(dag, rows), (double)rows->regroup->limit.nrows);
        return operator_kind_of(rows) == OPERATOR_JOIN ? rows_of_join(dag, rows->regroup)
                                                       : rows_of_inputs(dag, rows);
    }
}

double estimate_rows(struct dag *dag, const struct rowset *rows)
{
    enum dag_tag tag = dag->expects_worst ? TAG_WORST_ROWS : TAG_ROWS;
    const double *known = node_map_get(&dag->map, rows, tag);
    if (known)
        return *known;
    double *found = dag_alloc(dag, sizeof(*found));
    if (!found)
        return NAN;
    *found = find_rows(dag, rows);
    if (*found < 1)
        *found = 1;
    dag_remember(dag, rows, tag, found);
    return *found;
}
