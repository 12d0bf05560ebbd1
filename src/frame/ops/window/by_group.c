/* Values for each row that depend on its group: where all rows of a group are in one partition,
 * each partition is computed on its own. Groups that span partitions have a carry (group_carry.h).
 */
#include "frame/ops/window/by_group.h"

#include <cdask/groups.h>

#include <stdlib.h>

#include "column/kernels/aggregate/group_order.h"
#include "frame/expr/beside.h"
#include "frame/expr/build.h"
#include "frame/ops/cast.h"
#include "frame/ops/shuffle/deal.h"
#include "frame/ops/distinct/distinct.h"
#include "frame/ops/join/join.h"
#include "frame/ops/make_table.h"
#include "frame/ops/repartition/repartition.h"
#include "frame/ops/tasks.h"
#include "frame/optimize/partitioning.h"
#include "frame/expr/unset.h"

/* ---- frame.by_group() ---- */

struct grouped {
    const dk_table *table;
    struct group_order order;
    int64_t kind;
    int64_t amount;
};

static dk_status compute_column(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct grouped *of = self;
    const struct view *in = &of->table->columns[i + 1]->view;
    switch (of->kind) {
    case CARRY_FILL:
        return group_order_fill(&of->order, (struct filling){of->amount < 0, llabs(of->amount)}, in,
                                out, err);
    case CARRY_SHIFT:
        return group_order_shift(&of->order, of->amount, in, out, err);
    case CARRY_COUNT:
        return group_order_count(&of->order, of->amount < 0, out) == DK_OK ? DK_OK
                                                                           : error_nomem(err);
    default:
        return group_order_cumulate(&of->order, (enum cumulation)of->kind, in, out, err);
    }
}

dk_status compute_groups(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                         dk_error *err)
{
    (void)task;
    if (nargs != 3 || args[0].kind != DK_KIND_INT || args[1].kind != DK_KIND_INT ||
        args[2].kind != DK_KIND_TABLE || !args[2].as.table->ncolumns || args[0].as.integer < 0 ||
        args[0].as.integer > CARRY_COUNT || args[0].as.integer == CARRY_SINCE ||
        args[0].as.integer == CARRY_WINDOW || args[1].as.integer == INT64_MIN)
        return task_wrong_arguments("frame.by_group", err);
    dk_table *table = args[2].as.table, *made = NULL;
    struct grouped of = {.table = table, .kind = args[0].as.integer, .amount = args[1].as.integer};
    const struct view *keys = &table->columns[0]->view;
    bool is_one_pass = of.kind == CARRY_COUNT || of.kind == CARRY_FILL ||
                       (of.kind == CARRY_SHIFT && llabs(of.amount) == 1);
    dk_status status = is_one_pass ? group_order_init_unsorted(&of.order, table->memory, keys)
                                   : group_order_init(&of.order, table->memory, keys);
    if (status != DK_OK)
        status = status == DK_ENOMEM ? error_nomem(err)
                                     : error_set(err, status, "there are too many groups");
    else
        status =
            make_table(table, table->index, table->ncolumns - 1, compute_column, &of, &made, err);
    group_order_deinit(&of.order);
    if (status == DK_OK)
        *result = dk_value_table(made);
    return status;
}

/* ---- the operator ---- */

enum { KIND, AMOUNT, SPLITS_GROUPS, NNUMBERS };

static dk_status emit_by_group(struct regroup_job *job)
{
    if (job->regroup->numbers[SPLITS_GROUPS])
        return emit_with_carries(job, "frame.carried_groups", "frame.group_carry");
    for (int32_t i = 0; i < job->rows->npartitions; i++)
        DK_TRY(add_window_task(job, "rows", i, "frame.by_group", NULL, &job->out[i]));
    return DK_OK;
}

const struct row_operator by_group_operator = {
    .name = "group-window",
    .follows_partitions = true,
    .emit = emit_by_group,
};

/* Each partition has all rows of its groups. */
static dk_frame compute_partitions(dk_frame x, const struct col *key, int64_t kind, int64_t amount)
{
    const int64_t numbers[NNUMBERS] = {kind, amount};
    const struct rowset *rows = x.expression->rows;
    dk_frame input = regroup_input(x, &key, 1);
    if (input.expression->error)
        return input;
    struct regroup regroup = {
        .operator= & by_group_operator,
        .inputs = &input.expression,
        .ninputs = 1,
        .nkeys = 1,
        .numbers = numbers,
        .nnumbers = NNUMBERS,
    };
    return regroup_same_rows(x.dk, rows, &regroup, x.expression);
}

/* `x` with the key as its last column. */
static dk_frame add_key(dk_frame x, const struct col *key)
{
    const struct dk_expression *expression = x.expression;
    struct columns columns;
    dk_status status = columns_init(&columns, x.dk->memory, expression->ncolumns + 1);
    for (int32_t i = 0; status == DK_OK && i < expression->ncolumns; i++) {
        columns.names[i] = expression->names[i];
        columns.columns[i] = expression->columns[i];
    }
    if (status == DK_OK) {
        columns.names[expression->ncolumns] = "";
        columns.columns[expression->ncolumns] = key;
    }
    dk_frame added = status == DK_OK
                         ? frame_new(x.dk, SHAPE_FRAME, expression->rows, expression->ncolumns + 1,
                                     columns.names, columns.columns)
                         : frame_nomem(x.dk);
    columns_deinit(&columns);
    return added;
}

dk_frame carry_in_groups(dk_frame x, const struct col *key, int64_t kind, int64_t amount)
{
    const struct dk_expression *expression = x.expression;
    if (is_surely_whole(expression->rows))
        return compute_partitions(x, key, kind, amount);
    dk_frame both = add_key(x, key);
    if (both.expression->error)
        return both;
    dk_frame gathered = gather_for_windows(both, key);
    if (gathered.expression->error)
        return gathered;
    const struct dk_expression *there = gathered.expression;
    key = there->columns[expression->ncolumns];
    x = frame_new(x.dk, expression->shape, there->rows, expression->ncolumns, expression->names,
                  there->columns);
    if (!x.expression->error)
        x = compute_partitions(x, key, kind, amount);
    return x.expression->error ? x : return_windows(x, expression->rows);
}

static dk_frame check_groups(dk_frame groups, const char *what)
{
    if (groups.expression->error || groups.expression->shape == SHAPE_GROUPBY)
        return groups;
    return frame_fail(groups.dk, DK_EINVAL, "%s works on groupbys", what);
}

dk_frame dk_cumcount(dk_frame groups, bool from_end)
{
    NEED_FRAMES(groups);
    const dk_frame given = groups;
    building_begin(groups.dk);
    groups = check_groups(groups, "cumcount");
    const struct dk_expression *expression = groups.expression;
    if (expression->error)
        return hand_out(groups);
    const struct col *ones = ones_beside(groups);
    dk_frame x =
        ones ? frame_series(groups.dk, expression->rows, NULL, ones) : frame_nomem(groups.dk);
    if (x.expression->error)
        return hand_out(x);
    return hand_out_from(&given, 1,
                         carry_in_groups(x, expression->key, CARRY_COUNT, from_end ? -1 : 1));
}

/* ---- aggregates of the group of each row ---- */

/* Each row finds those of its key, which are labelled with `label`. */
static dk_frame look_up(dk_frame aggregates, const struct col *label, const struct rowset *rows,
                        const struct col *key)
{
    const struct regroup join = {
        .operator= & join_operator,
        .join = {.how = HOW_LEFT, .labels = LABELS_LEFT, .is_lookup = true}};
    dk_frame none = frame_new(aggregates.dk, SHAPE_FRAME, rows, 0, NULL, NULL);
    if (none.expression->error)
        return none;
    const dk_frame sides[] = {regroup_input(none, &key, 1), regroup_input(aggregates, &label, 1)};
    return regroup_beside(rows, join, sides, 1, 1, aggregates.expression);
}

/* `keyed`, or its repartitioning if `rows` are made of that. */
static const struct rowset *groups_under(const struct rowset *rows, const struct rowset *keyed)
{
    while (rows->is_beside)
        rows = rows->left;
    const struct regroup *regroup = rows->regroup;
    bool is_divided = regroup && regroup->operator== & repartition_into_operator;
    return is_divided && regroup->inputs[0]->rows == keyed ? rows : keyed;
}

/* The aggregates may have been labelled anew, so the key is brought to where they are. */
static dk_frame transform(dk_frame groups, dk_frame aggregates)
{
    dk_context *dk = groups.dk;
    const struct dk_expression *expression = groups.expression;
    const struct rowset *keyed = aggregated_rows(groups);
    const struct col *key = expression->key;
    dk_error err = {0};
    if (!keyed)
        return frame_nomem(dk);
    keyed = groups_under(aggregates.expression->rows, keyed);
    const struct rowset *rows = beside_rows(aggregates.expression->rows, keyed);
    if (!rows)
        return frame_fail(dk, DK_EALIGN,
                          "transform: the aggregates must be computed from the same groupby");
    const struct col *label = index_column(dk->expressions, keyed);
    label = label ? beside_column(dk->expressions, rows, label) : NULL;
    aggregates = beside_frame(aggregates, rows);
    if (!label || aggregates.expression->error)
        return frame_nomem(dk);
    if (compared_column(dk, key, &key, &err) != DK_OK ||
        cast_column(dk, key, keyed->index_type, &key, &err) != DK_OK)
        return frame_error(dk, &err);
    return look_up(aggregates, label, expression->rows, key);
}

dk_frame dk_transform(dk_frame groups, dk_frame aggregates)
{
    NEED_FRAMES(groups, aggregates);
    const dk_frame given = groups;
    building_begin(groups.dk);
    groups = check_groups(groups, "transform");
    if (groups.expression->error)
        return hand_out(groups);
    if (aggregates.expression->error)
        return hand_out(aggregates);
    return hand_out_from(&given, 1, transform(groups, aggregates));
}
