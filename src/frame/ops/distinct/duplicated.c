/* Which rows have equal ones: all but those that dk_drop_duplicates() keeps. */
#include "column/kernels/sort/split.h"
#include "column/vec.h"
#include "frame/expr/build.h"
#include "frame/plan/emission.h"
#include "frame/ops/distinct/distinct.h"
#include "frame/ops/distinct/partitioned_distinct.h"
#include "frame/ops/make_table.h"
#include "frame/ops/tasks.h"
#include "frame/ops/distinct/thin.h"
#include "frame/expr/unset.h"

#define NKEYS DUPLICATED_NKEYS

/* ---- frame.ordinals() ---- */

struct numbered_keys {
    const dk_table *table;
    int64_t first;
};

static dk_status number_column(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct numbered_keys *keys = self;
    *out = i < NKEYS ? column_ref(keys->table->columns[i])
                     : column_range(keys->table->memory, keys->first, keys->table->nrows);
    return *out ? DK_OK : error_nomem(err);
}

static bool is_partition(dk_value value)
{
    return value.kind == DK_KIND_INT && value.as.integer >= 0 && value.as.integer < INT32_MAX;
}

dk_status number_for_marks(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err)
{
    (void)task;
    if (nargs != 2 || !is_partition(args[0]) || args[1].kind != DK_KIND_TABLE ||
        args[1].as.table->ncolumns < NKEYS)
        return task_wrong_arguments("frame.ordinals", err);
    dk_table *numbered = NULL;
    struct numbered_keys keys = {args[1].as.table, ORDINAL(args[0].as.integer, 0)};
    DK_TRY(make_table(keys.table, NULL, NKEYS + 1, number_column, &keys, &numbered, err));
    *result = dk_value_table(numbered);
    return DK_OK;
}

/* ---- frame.marks() ---- */

struct marks {
    const dk_table *table;
    const int64_t *kept; /* ordinals, ascending */
    int64_t nkept;
    int64_t first; /* the ordinal of the first row */
};

static dk_status mark_column(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct marks *marks = self;
    struct vec flags;
    (void)i;
    vec_init(&flags, marks->table->memory, DK_BOOL);
    dk_status status = vec_reset(&flags, marks->table->nrows);
    if (status == DK_OK) {
        uint8_t *is_equal = flags.data;
        for (int64_t row = 0; row < marks->table->nrows; row++)
            is_equal[row] = true;
        for (int64_t k = 0; k < marks->nkept; k++) {
            int64_t row = marks->kept[k] - marks->first;
            if (row >= 0 && row < marks->table->nrows)
                is_equal[row] = false;
        }
        status = vec_freeze(&flags, out);
    }
    vec_deinit(&flags);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status mark_duplicates(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err)
{
    (void)task;
    if (nargs != 3 || !is_partition(args[0]) || args[1].kind != DK_KIND_TABLE ||
        args[1].as.table->ncolumns != 1 || args[1].as.table->columns[0]->view.type != DK_INT64 ||
        args[2].kind != DK_KIND_TABLE || args[2].as.table->ncolumns < NKEYS)
        return task_wrong_arguments("frame.marks", err);
    const struct view *kept = &args[1].as.table->columns[0]->view;
    struct marks marks = {args[2].as.table, kept->data, kept->nrows,
                          ORDINAL(args[0].as.integer, 0)};
    dk_table *marked = NULL;
    struct column *labels = table_index_column(marks.table);
    dk_status status = labels ? make_table(marks.table, labels, marks.table->ncolumns - NKEYS,
                                           mark_column, &marks, &marked, err)
                              : error_nomem(err);
    column_unref(labels);
    if (status == DK_OK)
        *result = dk_value_table(marked);
    return status;
}

/* ---- the operator ---- */

static dk_status number_rows_of(struct regroup_job *job, dk_task_id *out)
{
    for (int32_t i = 0; i < job->inputs[0].ntasks; i++) {
        DK_TRY(regroup_push(job, dk_value_int(i)));
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[i])));
        DK_TRY(regroup_add(job, "ordinals", i, "frame.ordinals", &out[i]));
    }
    return DK_OK;
}

static dk_status emit_duplicated(struct regroup_job *job)
{
    int64_t keep = job->regroup->numbers[0];
    const int64_t distinct[] = {[DISTINCT_KEEP] = keep,
                                [DISTINCT_NKEYS] = 1,
                                [DISTINCT_COUNTED] = keep == DK_KEEP_NONE ? NKEYS - 1 : -1,
                                [DISTINCT_RENUMBERS] = true,
                                [DISTINCT_OUTPUTS] = NKEYS};
    const struct regroup_input *input = &job->inputs[0];
    dk_task_id kept = {0};
    dk_task_id *tables =
        arena_alloc(&job->emission->lowering->arena, (size_t)input->ntasks * sizeof(*tables));
    if (!tables)
        return DK_ENOMEM;
    DK_TRY(number_rows_of(job, tables));
    DK_TRY(thin_tables(job, "frame.distinct", distinct, sizeof(distinct) / sizeof(*distinct),
                       tables, input->ntasks, &kept));
    for (int32_t i = 0; i < input->ntasks; i++) {
        DK_TRY(regroup_push(job, dk_value_int(i)));
        DK_TRY(regroup_push(job, dk_value_task(kept)));
        DK_TRY(regroup_push(job, dk_value_task(input->tasks[i])));
        DK_TRY(regroup_add(job, "marks", i, "frame.marks", &job->out[i]));
    }
    return DK_OK;
}

const struct row_operator duplicated_operator = {
    .name = "duplicated",
    .follows_partitions = true,
    .emit = emit_duplicated,
    .needs_all = true,
};

static dk_frame duplicated(dk_frame frame, const struct col *key, dk_keep keep)
{
    const struct dk_expression *expression = frame.expression;
    const struct col *ones = ones_beside(frame);
    const struct col *keys[NKEYS] = {key, ones};
    dk_frame missing = dk_isna(frame_series(frame.dk, expression->rows, NULL, key));
    dk_forget(missing); /* it says what the result is like, and is not freed while we build */
    if (missing.expression->error)
        return missing;
    dk_frame input = ones ? regroup_input(missing, keys, NKEYS) : frame_nomem(frame.dk);
    if (input.expression->error)
        return input;
    const int64_t numbers[] = {keep};
    struct regroup regroup = {
        .operator= & duplicated_operator,
        .inputs = &input.expression,
        .ninputs = 1,
        .nkeys = NKEYS,
        .numbers = numbers,
        .nnumbers = 1,
    };
    return regroup_same_rows(frame.dk, expression->rows, &regroup, missing.expression);
}

dk_frame dk_duplicated(dk_frame frame, dk_names by, dk_keep keep)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    if (keep < DK_KEEP_FIRST || keep > DK_KEEP_NONE)
        return hand_out(
            frame_fail(frame.dk, DK_EINVAL, "duplicated: keep must be first, last or none"));
    dk_frame key = row_key(frame, "duplicated", by);
    if (key.expression->error)
        return hand_out(key);
    return hand_out_from(&frame, 1, duplicated(frame, key.expression->columns[0], keep));
}
