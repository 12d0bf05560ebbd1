#include "frame/ops/index/check_divisions.h"

#include "column/kernels/sort/sort_keys.h"
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/ops/index/set_index.h"
#include "frame/ops/join/join.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/shuffle/facts.h"
#include "frame/persisted.h"
#include "frame/exec/program_errors.h"

/* When a partition is checked. One that is skipped stays as it was in the earlier run. But
 * persisted rows are from a later one, so nobody may skip them unchecked. */
enum check { CHECK_NEVER, CHECK_IF_COMPUTED, CHECK_ALWAYS };

/* ---- tasks ---- */

bool is_index_range(const dk_value *range)
{
    for (int i = 0; i < 2; i++)
        if (range[i].kind != DK_KIND_NULL &&
            !(has_keys(range[i], &label_ordering) && range[i].as.table->nrows == 1))
            return false;
    return true;
}

/* 0 if they cannot be compared: the codes of categories differ from partition to partition. */
static int compare_with_division(struct column *index, int64_t row, dk_value division)
{
    if (division.kind == DK_KIND_NULL || index->dictionary ||
        division.as.table->columns[0]->view.type != index->view.type)
        return 0;
    return ordering_compare(&label_ordering, &index, row, division.as.table->columns, 0);
}

static bool is_in_range(struct column *index, const dk_value *range)
{
    int64_t nrows = index->view.nrows, step = 1;
    if (nrows > 1 && !view_count_missing(&index->view) && view_ascends(&index->view))
        step = nrows - 1;
    for (int64_t row = 0; row < nrows; row += step)
        if (view_is_valid(&index->view, row) && (compare_with_division(index, row, range[0]) < 0 ||
                                                 compare_with_division(index, row, range[1]) > 0))
            return false;
    return true;
}

dk_status check_index_range(const dk_value *range, dk_table *table, dk_error *err)
{
    struct column *index = table_index_column(table);
    if (!index)
        return error_nomem(err);
    bool is_within = is_in_range(index, range);
    column_unref(index);
    if (is_within)
        return DK_OK;
    const struct origin_names names = origin_names_of_index(table->index_fields);
    error_set(err, DK_EINVAL,
              "the keys have changed since the divisions were computed, as "
              "timestamps, random numbers or rewritten files do: call persist() "
              "before set_index() or compute_current_divisions()");
    origin_names_report(&names, err);
    return DK_EINVAL;
}

dk_status check_partition(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err)
{
    (void)task;
    if (nargs != 3 || !is_index_range(args) || args[2].kind != DK_KIND_TABLE)
        return task_wrong_arguments("frame.check_divisions", err);
    *result = dk_value_null();
    return check_index_range(args, args[2].as.table, err);
}

dk_status pass_checked(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    (void)task;
    if (!nargs || args[0].kind != DK_KIND_TABLE)
        return task_wrong_arguments("frame.checked", err);
    *result = dk_value_ref(args[0]);
    return DK_OK;
}

/* ---- the operators, whose numbers are an enum check for each partition ---- */

dk_status push_index_range(struct regroup_job *job, int32_t partition)
{
    for (int32_t i = partition; i < partition + 2; i++) {
        dk_table *division = NULL;
        if (i > 0 && i < job->rows->npartitions && job->rows->table)
            DK_TRY(table_window(job->rows->table, i, 1, &division));
        DK_TRY(regroup_push(job, division ? dk_value_table(division) : dk_value_null()));
    }
    return DK_OK;
}

/* `*count` is 0 if no partition is always checked. Else `*out` waits for those checks, which are in
 * the job's `out`. */
static dk_status bundle_checks(struct regroup_job *job, dk_task_id *out, int32_t *count)
{
    *count = 0;
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        if (job->regroup->numbers[i] != CHECK_ALWAYS)
            continue;
        DK_TRY(regroup_push(job, dk_value_task(job->out[i])));
        *count = 1;
    }
    return *count ? regroup_add(job, "bundle", 0, "frame.bundle", out) : DK_OK;
}

static dk_status emit_checks(struct regroup_job *job)
{
    const int64_t *checks = job->regroup->numbers;
    const dk_task_id *tables = job->inputs[0].tasks;
    dk_task_id bundle = {0};
    int32_t nbundles = 0;
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        job->out[i] = tables[i];
        if (checks[i] == CHECK_NEVER)
            continue;
        DK_TRY(push_index_range(job, i));
        DK_TRY(regroup_push(job, dk_value_task(tables[i])));
        DK_TRY(regroup_add(job, "check", i, "frame.check_divisions", &job->out[i]));
    }
    DK_TRY(bundle_checks(job, &bundle, &nbundles));
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        if (checks[i] == CHECK_NEVER && !nbundles)
            continue;
        DK_TRY(regroup_push(job, dk_value_task(tables[i])));
        DK_TRY(regroup_push_tasks(job, &job->out[i], checks[i] == CHECK_IF_COMPUTED));
        DK_TRY(regroup_push_tasks(job, &bundle, nbundles));
        DK_TRY(regroup_add(job, "checked", i, "frame.checked", &job->out[i]));
    }
    return DK_OK;
}

static const struct row_operator check_operator = {
    .name = "check-divisions", .passes_columns = true, .emit = emit_checks};
static const struct row_operator check_concat_operator = {
    .name = "check-concat", .passes_columns = true, .emit = emit_checks};

bool checks_concat_divisions(const struct rowset *rows)
{
    return rows->regroup && rows->regroup->operator== & check_concat_operator;
}

bool checks_divisions(const struct rowset *rows)
{
    return checks_concat_divisions(rows) ||
           (rows->regroup && rows->regroup->operator== & check_operator);
}

/* ---- which divisions are in doubt ---- */

/* The rows whose index these have; NULL: there are none. */
static const struct rowset *indexed_input(const struct rowset *rows)
{
    const struct regroup *regroup = rows->regroup;
    if (!regroup || rows->is_beside)
        return rows->left;
    bool is_join = regroup->operator->kind == OPERATOR_JOIN;
    return regroup->inputs[is_join ? join_of(regroup).probe : 0]->rows;
}

/* What the first and the last partition need if their outer divisions become inner ones. */
static enum check check_of_ends(const struct rowset *rows)
{
    for (; rows && rows->kind != ROWS_SOURCE; rows = indexed_input(rows)) {
        const struct regroup *regroup = rows->regroup;
        if (!regroup)
            continue;
        if (regroup->operator== & check_operator ||(sets_index(regroup) && rows->table))
            return CHECK_IF_COMPUTED;
        if (regroup->operator->kind == OPERATOR_CONCAT && regroup->ninputs> 1) {
            enum check first = check_of_ends(regroup->inputs[0]->rows);
            enum check last = check_of_ends(regroup->inputs[regroup->ninputs - 1]->rows);
            return first > last ? first : last;
        }
    }
    return rows && persisted_may_exceed_divisions(rows->source) ? CHECK_ALWAYS : CHECK_NEVER;
}

bool may_exceed_divisions(const struct rowset *rows)
{
    return check_of_ends(rows) != CHECK_NEVER;
}

/* ---- building ---- */

/* False: no partition needs a check. */
static bool choose_concat_checks(const struct regroup *concat, int64_t *checks)
{
    bool has_check = false;
    for (int32_t i = 0; i < concat->ninputs && concat->ninputs > 1; i++) {
        const struct rowset *input = concat->inputs[i]->rows;
        enum check check = check_of_ends(input);
        if (i > 0)
            checks[0] = check;
        checks += input->npartitions;
        if (i + 1 < concat->ninputs)
            checks[-1] = check;
        has_check |= check != CHECK_NEVER;
    }
    return has_check;
}

static dk_frame add_checks(dk_frame frame, const struct row_operator *how, const int64_t *checks,
                           dk_table *divisions)
{
    const struct dk_expression *input = frame.expression;
    struct divisions_name name;
    if (name_divisions(divisions, &name) != DK_OK)
        return frame_nomem(frame.dk);
    const struct regroup regroup = {.operator= how,
                                    .inputs = &input,
                                    .ninputs = 1,
                                    .numbers = checks,
                                    .nnumbers = (size_t)input->rows->npartitions,
                                    .text = name.text};
    const struct rowset wanted = {.npartitions = input->rows->npartitions,
                                  .index_type = input->rows->index_type,
                                  .index_fields = input->rows->index_fields,
                                  .table = dk_table_ref(divisions),
                                  .regroup = &regroup};
    return regroup_frame(frame.dk, &wanted, input);
}

dk_frame check_divisions(dk_frame frame, dk_table *divisions)
{
    size_t count = (size_t)frame.expression->rows->npartitions;
    int64_t *checks = memory_alloc(frame.dk->memory, count * sizeof(*checks));
    if (!checks)
        return frame_nomem(frame.dk);
    for (size_t i = 0; i < count; i++)
        checks[i] = CHECK_IF_COMPUTED;
    frame = add_checks(frame, &check_operator, checks, divisions);
    memory_free(frame.dk->memory, checks, count * sizeof(*checks));
    return frame;
}

dk_frame check_concat_divisions(dk_frame frame)
{
    if (frame.expression->error || !frame.expression->rows->table)
        return frame;
    const struct rowset *rows = frame.expression->rows;
    size_t nbytes = (size_t)rows->npartitions * sizeof(int64_t);
    int64_t *checks = memory_calloc(frame.dk->memory, nbytes);
    if (!checks)
        return frame_nomem(frame.dk);
    if (choose_concat_checks(rows->regroup, checks))
        frame = add_checks(frame, &check_concat_operator, checks, rows->table);
    memory_free(frame.dk->memory, checks, nbytes);
    return frame;
}
