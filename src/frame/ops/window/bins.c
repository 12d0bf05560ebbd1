/* Resampled time series: groups of rows by the bin that their label falls into, and the bins
 * without rows between them. */
#include <string.h>

#include "column/kernels/temporal/bins.h"
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/ops/make_table.h"
#include "frame/ops/operator.h"
#include "frame/ops/tasks.h"
#include "graph/context.h"

/* ---- the task ---- */

enum {
    ARG_TABLE,
    ARG_GAP,
    ARG_STEP,
    ARG_LABEL,
    ARG_UNIT,
    ARG_IS_DAY_BEFORE,
    ARG_IS_CLOCK,
    ARG_TYPE,
    NARGS /* and then, but for the first piece, the last key before it or null */
};

static bool read_bins(const dk_value *args, size_t nargs, struct bins *out)
{
    if (nargs < NARGS || nargs > NARGS + 1 || args[ARG_TABLE].kind != DK_KIND_TABLE)
        return false;
    for (size_t i = ARG_GAP; i < NARGS; i++) {
        if (args[i].kind != DK_KIND_INT)
            return false;
    }
    *out = (struct bins){
        .step = args[ARG_STEP].as.integer,
        .label = args[ARG_LABEL].as.integer,
        .unit = args[ARG_UNIT].as.integer,
        .is_day_before = args[ARG_IS_DAY_BEFORE].as.integer,
        .is_clock = args[ARG_IS_CLOCK].as.integer,
        .type = args[ARG_TYPE].as.integer,
    };
    dk_type keys = dk_table_index_dtype(args[ARG_TABLE].as.table);
    if (args[ARG_GAP].as.integer < GAP_MISSING || args[ARG_GAP].as.integer > GAP_ONE)
        return false;
    bool fits = out->unit == BINS_TIMES ? type_base(keys) == DK_TIMESTAMP
                                        : keys == DK_INT32 || keys == DK_INT64;
    return fits && out->unit >= BINS_TIMES && out->unit <= BINS_BUSINESS_DAYS && out->step > 0 &&
           out->type >= 0 && out->type <= INT32_MAX && type_is_valid((dk_type)out->type) &&
           type_base((dk_type)out->type) == DK_TIMESTAMP &&
           (!out->is_clock || type_zone((dk_type)out->type));
}

/* The groups, and where the bins find theirs. */
struct completed {
    const dk_table *groups;
    const int64_t *rows;
    int64_t nrows;
    enum bins_gap gap;
};

static dk_status take_column(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct completed *of = self;
    return bins_take(of->groups->memory, of->groups->columns[i], of->rows, of->nrows, of->gap, out,
                     err);
}

dk_status complete_range(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                         dk_error *err)
{
    struct memory *memory = dk_task_context(task)->memory;
    struct bins bins = {0};
    if (!read_bins(args, nargs, &bins))
        return task_wrong_arguments("frame.bins", err);
    dk_table *groups = args[ARG_TABLE].as.table, *table = NULL;
    struct column *keys = table_index_column(groups), *labels = NULL;
    int64_t *rows = NULL;
    if (!keys)
        return error_nomem(err);
    bool follows = nargs > NARGS && args[NARGS].kind == DK_KIND_INT;
    dk_status status = bins_complete(memory, &bins, &keys->view,
                                     follows ? &args[NARGS].as.integer : NULL, &labels, &rows, err);
    column_unref(keys);
    DK_TRY(status);
    struct completed of = {groups, rows, labels->view.nrows,
                           (enum bins_gap)args[ARG_GAP].as.integer};
    status = make_table(groups, labels, groups->ncolumns, take_column, &of, &table, err);
    memory_free(memory, rows, (size_t)labels->view.nrows * sizeof(*rows));
    column_unref(labels);
    if (status == DK_OK)
        *result = dk_value_table(table);
    return status;
}

dk_status find_last_bin(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err)
{
    struct bins bins = {0};
    (void)task;
    if (!read_bins(args, nargs, &bins))
        return task_wrong_arguments("frame.last_bin", err);
    struct column *keys = table_index_column(args[ARG_TABLE].as.table);
    if (!keys)
        return error_nomem(err);
    *result = keys->view.nrows ? dk_value_int(bins_key_at(&keys->view, keys->view.nrows - 1))
              : nargs > NARGS  ? dk_value_ref(args[NARGS])
                               : dk_value_null();
    column_unref(keys);
    return DK_OK;
}

/* ---- the operator ---- */

static dk_status push_piece(struct regroup_job *job, int32_t piece, dk_task_id before)
{
    DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[piece])));
    for (size_t i = 0; i < job->regroup->nnumbers; i++)
        DK_TRY(regroup_push(job, dk_value_int(job->regroup->numbers[i])));
    return piece ? regroup_push(job, dk_value_task(before)) : DK_OK;
}

static dk_status emit_bins(struct regroup_job *job)
{
    dk_task_id before = {0};
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        DK_TRY(push_piece(job, i, before));
        DK_TRY(regroup_add(job, "range", i, "frame.bins", &job->out[i]));
        if (i + 1 == job->rows->npartitions)
            break;
        DK_TRY(push_piece(job, i, before));
        DK_TRY(regroup_add(job, "last", i, "frame.last_bin", &before));
    }
    return DK_OK;
}

static const struct row_operator bins_operator = {
    .name = "resample",
    .adds_nulls = true,
    .emit = emit_bins,
    .follows_partitions = true,
};

/* Rows made of the columns of `groups`; `all` are the rows that they are beside, NULL: none. */
static struct rowset rows_of_bins(const struct dk_expression *groups, const struct rowset *all,
                                  const struct regroup *regroup)
{
    return (struct rowset){
        .kind = ROWS_REGROUPED,
        .npartitions = 1,
        .index_type = (dk_type)regroup->numbers[ARG_TYPE - 1],
        .index_fields = groups->rows->index_fields,
        .is_beside = all != NULL,
        .left = all,
        .regroup = regroup,
    };
}

static struct regroup regroup_of_bins(const struct dk_expression *const *groups,
                                      const int64_t *numbers)
{
    return (struct regroup){
        .operator= & bins_operator,
        .inputs = groups,
        .ninputs = 1,
        .numbers = numbers,
        .nnumbers = NARGS - 1,
    };
}

static enum bins_gap gap_of(enum agg agg)
{
    if (agg == AGG_PROD)
        return GAP_ONE;
    bool is_zero = agg_is_sum(agg) || agg == AGG_COUNT || agg == AGG_SIZE || agg == AGG_NUNIQUE;
    return is_zero ? GAP_ZERO : GAP_MISSING;
}

/* The ends as a series of two labels, which are the divisions of one partition. */
static dk_status divide(struct memory *memory, const struct bins *bins, const char *name,
                        dk_table **out)
{
    struct vec vec;
    struct column *labels = NULL;
    *out = NULL;
    if (!bins->has_ends)
        return DK_OK;
    vec_init(&vec, memory, (dk_type)bins->type);
    dk_status status = vec_reset(&vec, 2);
    if (status == DK_OK) {
        memcpy(vec.data, bins->ends, sizeof(bins->ends));
        status = vec_freeze(&vec, &labels);
    }
    if (status == DK_OK)
        status = table_new(memory, 2, 1, &name, &labels, NULL, NULL, true, out);
    column_unref(labels);
    vec_deinit(&vec);
    return status;
}

/* Aggregates differ in what they have where there are no rows: those are different tables. But they
 * have the same rows, which are those of the labels alone, so that they can be combined. */
dk_frame complete_bins(dk_frame groups, const struct rowset *keys, struct bins bins, enum agg agg)
{
    const struct dk_expression *expression = groups.expression;
    if (expression->error)
        return groups;
    int64_t numbers[] = {GAP_MISSING,        bins.step,     bins.label, bins.unit,
                         bins.is_day_before, bins.is_clock, bins.type};
    const struct dk_expression *labels =
        frame_new(groups.dk, SHAPE_FRAME, keys, 0, NULL, NULL).expression;
    if (labels->error)
        return frame_nomem(groups.dk);
    struct regroup regroup = regroup_of_bins(&labels, numbers);
    struct rowset wanted = rows_of_bins(expression, NULL, &regroup);
    if (divide(groups.dk->memory, &bins, expression->rows->index_fields.name, &wanted.table) !=
        DK_OK)
        return frame_nomem(groups.dk);
    const struct rowset *all = rowset_intern(groups.dk->expressions, &wanted);
    if (!all)
        return frame_nomem(groups.dk);
    numbers[0] = gap_of(agg);
    regroup = regroup_of_bins(&expression, numbers);
    wanted = rows_of_bins(expression, all, &regroup);
    return regroup_frame(groups.dk, &wanted, expression);
}
