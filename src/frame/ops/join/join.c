/* The tasks of joins, as they are added to a graph. */
#include <string.h>

#include "column/nullable.h"
#include "frame/exec/join_build.h"
#include "frame/ops/index/number.h"
#include "frame/ops/join/join.h"
#include "frame/ops/join/shuffle_join.h"
#include "frame/plan/emission.h"
#include "graph/value.h"
#include "frame/ops/named_errors.h"

static bool is_right(enum join_how how)
{
    return how == HOW_RIGHT || how == HOW_RIGHT_ANTI;
}

/* Whether both keys are several columns in one, whose types are equal in pairs. */
static bool are_composite(const struct col *left, const struct col *right)
{
    if (left->kind != COL_CALL || left->function != right->function || left->ninputs < 2 ||
        left->ninputs != right->ninputs || !left->function->joins_keys || !left->function->op)
        return false;
    for (int32_t i = 0; i < left->ninputs; i++) {
        const struct col *a = left->inputs[i], *b = right->inputs[i];
        if (type_plain(a->type) != type_plain(b->type) || type_plain(a->type) == DK_CATEGORY ||
            !a->rows || !b->rows || a->kind == COL_SCALAR || b->kind == COL_SCALAR)
            return false;
    }
    return true;
}

int32_t join_pipelined_input(const struct regroup *regroup)
{
    bool is_pipelined =
        regroup && regroup->operator== & join_operator && regroup->join.is_pipelined;
    return is_pipelined ? is_right(regroup->join.how) : -1;
}

bool join_may_spread(const struct rowset *rows)
{
    const struct regroup *regroup = rows->regroup;
    return regroup && regroup->operator->kind == OPERATOR_JOIN && regroup->join.output.may_spread;
}

int32_t join_pieces_each(const struct regroup *regroup)
{
    bool may_cut =
        regroup->operator== & join_operator || regroup->operator== & range_shuffle_join_operator;
    return may_cut && regroup->join.ntasks ? regroup->join.ntasks : 1;
}

struct join join_of(const struct regroup *regroup)
{
    enum join_how how = regroup->join.how;
    struct join join = {
        .how = how,
        .labels = regroup->join.labels,
        .probe = is_right(how),
        .validates = regroup->join.is_unique[0] || regroup->join.is_unique[1],
        .is_shuffled = regroup->join.is_shuffled,
        .has_ranges = regroup->nnumbers > 1,
        .inequalities = regroup->nnumbers == 1 ? (unsigned)regroup->numbers[0] : 0,
        .only_tests_keys = how == HOW_LEFT_SEMI || how == HOW_LEFT_ANTI || how == HOW_RIGHT_ANTI,
        .nkeys = 1,
        .keys = {regroup->inputs[0]->columns, regroup->inputs[1]->columns},
    };
    if (are_composite(join.keys[0][0], join.keys[1][0])) {
        join.nkeys = join.keys[0][0]->ninputs;
        for (int side = 0; side < 2; side++)
            join.keys[side] = join.keys[side][0]->inputs;
    }
    return join;
}

/* ---- plans ---- */

static char letter_of_labels(enum join_labels labels, enum join_how how)
{
    switch (labels) {
    case LABELS_LEFT:
        return is_right(how) ? FROM_THEIRS : FROM_OURS;
    case LABELS_RIGHT:
        return is_right(how) ? FROM_OURS : FROM_THEIRS;
    case LABELS_KEY:
        return FROM_BOTH;
    case LABELS_NUMBERS:
        break;
    }
    return FROM_NONE;
}

static char letter_of_column(const struct regroup *regroup, int32_t column, enum join_how how)
{
    bool is_left = regroup_place(regroup, column, 0) != NOT_OF_INPUT;
    if (is_left && regroup_place(regroup, column, 1) != NOT_OF_INPUT)
        return FROM_BOTH;
    if (!is_left && regroup_place(regroup, column, 1) == NOT_OF_INPUT)
        return is_right(how) ? TELLS_RIGHT : TELLS_LEFT;
    return is_left == is_right(how) ? FROM_THEIRS : FROM_OURS;
}

dk_status join_plan(const struct regroup_job *job, dk_value *out)
{
    static const char kinds[HOW_COUNT] = {
        [HOW_INNER] = PLAN_INNER,     [HOW_LEFT] = PLAN_KEEP,      [HOW_RIGHT] = PLAN_KEEP,
        [HOW_OUTER] = PLAN_OUTER,     [HOW_LEFT_SEMI] = PLAN_SEMI, [HOW_LEFT_ANTI] = PLAN_ANTI,
        [HOW_RIGHT_ANTI] = PLAN_ANTI,
    };
    enum join_how how = job->regroup->join.how;
    size_t length = (size_t)job->ncolumns + 2;
    char *text = arena_alloc(&job->emission->lowering->arena, length);
    if (!text)
        return DK_ENOMEM;
    text[0] = kinds[how];
    text[1] = letter_of_labels(job->regroup->join.labels, how);
    for (int32_t i = 0; i < job->ncolumns; i++)
        text[i + 2] = letter_of_column(job->regroup, job->columns[i], how);
    return value_text(job->emission->lowering->memory, text, length, out);
}

/* ---- one side as a whole ---- */

static dk_status push_tables(struct regroup_job *job, int32_t input)
{
    return regroup_push_tasks(job, job->inputs[input].tasks, job->inputs[input].ntasks);
}

static dk_status push_nkeys(struct regroup_job *job)
{
    return regroup_push(job, dk_value_int(join_of(job->regroup).nkeys));
}

/* The arguments of the build's task before its tables. */
static dk_status push_build_options(struct regroup_job *job)
{
    struct join join = join_of(job->regroup);
    bool has_index = join.labels == (join.probe ? LABELS_LEFT : LABELS_RIGHT);
    DK_TRY(push_nkeys(job));
    return regroup_push(job, dk_value_int(BUILD_KEEPS_ROWS | BUILD_KEEPS_KEYS |
                                          (has_index ? BUILD_KEEPS_INDEX : 0) |
                                          join.inequalities << BUILD_RANGE_SHIFT));
}

/* Adds a task for each side whose keys have to differ, which fails if they do not. */
static dk_status add_checks(struct regroup_job *job, dk_task_id checks[2], size_t *count)
{
    *count = 0;
    for (int32_t side = 0; side < 2; side++) {
        if (!job->regroup->join.is_unique[side])
            continue;
        DK_TRY(push_nkeys(job));
        DK_TRY(regroup_push(job, dk_value_bool(side == 0)));
        DK_TRY(push_tables(job, side));
        DK_TRY(regroup_add_named(job, "once", side, "frame.once", names_of_keys(job, side, 0, 1),
                                 &checks[(*count)++]));
    }
    return DK_OK;
}

/* Pushes the tables that are going to be indexed. Of a side that turns out to be much larger than
 * ours, only the rows are taken that meet any of ours. */
static dk_status push_theirs(struct regroup_job *job, int32_t ours)
{
    const struct regroup_input *theirs = &job->inputs[1 - ours];
    dk_task_id few = {0};
    if (job->inputs[ours].ntasks > FEW_PARTITIONS || join_of(job->regroup).inequalities) {
        DK_TRY(push_build_options(job));
        return push_tables(job, 1 - ours);
    }
    dk_task_id *thin =
        arena_alloc(&job->emission->lowering->arena, (size_t)theirs->ntasks * sizeof(*thin));
    if (!thin)
        return DK_ENOMEM;
    DK_TRY(push_nkeys(job));
    DK_TRY(regroup_push(job, dk_value_int(job->inputs[ours].ntasks)));
    DK_TRY(push_tables(job, ours));
    DK_TRY(push_tables(job, 1 - ours));
    DK_TRY(regroup_add(job, "few", 0, "frame.few", &few));
    for (int32_t i = 0; i < theirs->ntasks; i++) {
        DK_TRY(regroup_push(job, dk_value_task(few)));
        DK_TRY(regroup_push(job, dk_value_task(theirs->tasks[i])));
        DK_TRY(regroup_add(job, "meeting", i, "frame.meeting", &thin[i]));
    }
    DK_TRY(push_build_options(job));
    for (int32_t i = 0; i < theirs->ntasks; i++)
        DK_TRY(regroup_push(job, dk_value_task(thin[i])));
    return DK_OK;
}

/* Where both sides are sorted by their labels, our partition `i` needs only those of theirs that
 * are between its divisions. */
static dk_status push_range(struct regroup_job *job, int32_t ours, int32_t i)
{
    const int64_t *range = job->regroup->numbers + 2 * (size_t)i;
    int32_t ntheirs = job->inputs[1 - ours].ntasks;
    dk_task_id *rows =
        arena_alloc(&job->emission->lowering->arena, (size_t)ntheirs * sizeof(*rows));
    if (!rows)
        return DK_ENOMEM;
    for (int64_t k = range[0]; k <= range[1]; k++) {
        DK_TRY(regroup_push(job, dk_value_table(dk_table_ref(job->rows->table))));
        DK_TRY(regroup_push(job, dk_value_int(i)));
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[1 - ours].tasks[k])));
        DK_TRY(regroup_add(job, "near", (int64_t)i * ntheirs + k, "frame.near", &rows[k]));
    }
    DK_TRY(push_build_options(job));
    for (int64_t k = range[0]; k <= range[1]; k++)
        DK_TRY(regroup_push(job, dk_value_task(rows[k])));
    return DK_OK;
}

/* Makes the index in which our partition `i` finds its rows: one for all, or each has its own. */
static dk_status add_index(struct regroup_job *job, int32_t ours, int32_t i, dk_task_id *index)
{
    bool has_ranges = join_of(job->regroup).has_ranges;
    if (i > 0 && !has_ranges)
        return DK_OK;
    DK_TRY(has_ranges ? push_range(job, ours, i) : push_theirs(job, ours));
    return regroup_add(job, "build", i, JOIN_BUILD_TASK, index);
}

dk_status join_push_piece_sizes(struct regroup_job *job)
{
    DK_TRY(regroup_push(job, dk_value_int(join_pieces_each(job->regroup))));
    return regroup_push(job, dk_value_int(job->regroup->join.output.task_nrows));
}

/* `inputs` are the probe side's partition `i` and its hash table. */
static dk_status add_probe_pieces(struct regroup_job *job, dk_value plan, int32_t i,
                                  const dk_task_id inputs[2], const dk_task_id *checks,
                                  size_t nchecks)
{
    int64_t each = join_pieces_each(job->regroup);
    dk_task_id bounds = {0};
    DK_TRY(join_push_piece_sizes(job));
    DK_TRY(regroup_push_tasks(job, inputs, 2));
    DK_TRY(regroup_add(job, "bounds", i, "frame.match_bounds", &bounds));
    for (int64_t piece = 0, at = i * each; piece < each; piece++, at++) {
        DK_TRY(regroup_push(job, dk_value_int(piece)));
        DK_TRY(regroup_push(job, dk_value_task(bounds)));
        DK_TRY(regroup_push(job, dk_value_task(inputs[0])));
        DK_TRY(regroup_push(job, dk_value_ref(plan)));
        DK_TRY(regroup_push(job, dk_value_task(inputs[1])));
        DK_TRY(regroup_push_tasks(job, checks, (int32_t)nchecks));
        DK_TRY(regroup_add(job, "join", at, "frame.join_piece", &job->out[at]));
    }
    return DK_OK;
}

static dk_status add_joins(struct regroup_job *job, dk_value plan)
{
    int32_t ours = is_right(job->regroup->join.how) ? 1 : 0;
    dk_task_id index = {0}, checks[2] = {{0}};
    size_t nchecks = 0;
    DK_TRY(add_checks(job, checks, &nchecks));
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        DK_TRY(add_index(job, ours, i, &index));
        const dk_task_id inputs[] = {job->inputs[ours].tasks[i], index};
        if (join_pieces_each(job->regroup) > 1) {
            DK_TRY(add_probe_pieces(job, plan, i, inputs, checks, nchecks));
            continue;
        }
        DK_TRY(regroup_push(job, dk_value_ref(plan)));
        DK_TRY(regroup_push_tasks(job, inputs, 2));
        DK_TRY(regroup_push_tasks(job, checks, (int32_t)nchecks));
        DK_TRY(regroup_add(job, "join", i, "frame.join", &job->out[i]));
    }
    return DK_OK;
}

/* The only task of a pipelined join stands where its first partition would. */
static dk_status add_build(struct regroup_job *job)
{
    struct join join = join_of(job->regroup);
    DK_TRY(push_nkeys(job));
    DK_TRY(regroup_push(job, dk_value_int((join.only_tests_keys ? 0 : BUILD_KEEPS_ROWS) |
                                          join.inequalities << BUILD_RANGE_SHIFT)));
    DK_TRY(push_tables(job, 1 - join.probe));
    return regroup_add(job, "build", 0, JOIN_BUILD_TASK, &job->out[0]);
}

/* Shuffles and divisions know only the partitions that the join was built with. */
static dk_status add_partitions(struct regroup_job *job, join_adder *add, dk_value plan)
{
    const struct rowset *rows = job->rows;
    struct rowset built = *rows;
    int32_t each = join_pieces_each(job->regroup);
    if (each > 1) {
        built.npartitions /= each;
        built.table = job->regroup->table;
        job->rows = &built;
    }
    dk_status status = add(job, plan);
    job->rows = rows;
    return status;
}

dk_status join_emit(struct regroup_job *job, join_adder *add)
{
    const struct join_parameters *join = &job->regroup->join;
    dk_value plan = dk_value_null();
    DK_TRY(join_plan(job, &plan));
    dk_status status = add_partitions(job, add, plan);
    dk_value_unref(plan);
    DK_TRY(status);
    return join->labels == LABELS_NUMBERS ? number_partitions(job, job->out) : DK_OK;
}

static dk_status emit_join(struct regroup_job *job)
{
    return job->regroup->join.is_pipelined ? add_build(job) : join_emit(job, add_joins);
}

void join_explain(const struct regroup *regroup, struct text *text)
{
    static const char *const words[HOW_COUNT] = {
        [HOW_INNER] = "inner, the right side is broadcast",
        [HOW_LEFT] = "left, the right side is broadcast",
        [HOW_RIGHT] = "right, the left side is broadcast",
        [HOW_OUTER] = "outer",
        [HOW_LEFT_SEMI] = "semi, the keys of the right side are broadcast",
        [HOW_LEFT_ANTI] = "anti, the keys of the right side are broadcast",
        [HOW_RIGHT_ANTI] = "anti, the keys of the left side are broadcast",
    };
    const char *word = words[regroup->join.how];
    if (join_of(regroup).has_ranges)
        text_printf(text, ": %.*s, partitions are matched by index range", (int)strcspn(word, ","),
                    word);
    else if (!regroup->join.is_shuffled)
        text_printf(text, ": %s", word);
    else
        text_printf(text, ": %.*s, both sides are sorted by their keys", (int)strcspn(word, ","),
                    word);
}

bool join_numbers_rows(const struct regroup *regroup)
{
    return regroup->join.labels == LABELS_NUMBERS;
}

struct token join_token(const struct regroup *regroup)
{
    const struct join_parameters *join = &regroup->join;
    const struct join_output *output = &join->output;
    return TOKEN_OF_FIELDS(join->how, join->labels, join->is_unique[0], join->is_unique[1],
                           join->is_shuffled, join->is_pipelined, join->ntasks, join->widths[0],
                           join->widths[1], join->is_lookup, join->stage_nbytes, output->task_nrows,
                           output->ntasks, output->nrows, output->may_spread);
}

const struct row_operator join_operator = {
    .name = "join",
    .task_name = "hash-join",
    .emit = emit_join,
    .explain = join_explain,
    .kind = OPERATOR_JOIN,
    .numbers_rows = join_numbers_rows,
    .token = join_token,
};
