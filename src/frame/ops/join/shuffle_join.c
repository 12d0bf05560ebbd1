/* The tasks of a shuffle join, as they are added to a graph. */
#include "frame/ops/join/shuffle_join.h"

#include "frame/ops/join/join.h"
#include "frame/ops/shuffle/exchange.h"
#include "frame/ops/shuffle/reread.h"
#include "frame/plan/shuffle_graph.h"
#include "frame/ops/named_errors.h"

/* A sampled partition takes four tasks and any other one, which counts where there are thousands.
 * In sorted input, those between two samples fall into one bucket, so the stride stays small. */
#define SAMPLED_PARTITIONS 4096
#define STRIDE_MAX         3
/* For the same reason, one task then validates several shares. */
#define MANY_SHARES      1024
#define SHARES_PER_CHECK 4

#define KEY_ORDER "l+"

struct shuffle_join {
    struct regroup_job *job;
    struct join join;
    int32_t ntasks;
    bool is_sorted;
    bool has_directories;
    dk_value buckets;
    dk_task_id assignment;
    /* Of the probe side and the build side: */
    dk_task_id directories[2];
    dk_task_id *sorted[2]; /* the rows of each share; NULL: join tasks fetch them */
    dk_task_id check;
};

static dk_task_id *new_tasks(const struct shuffle_join *self, int64_t count)
{
    return arena_alloc(&self->job->emission->lowering->arena, (size_t)count * sizeof(dk_task_id));
}

static int32_t input_of(const struct shuffle_join *self, int32_t side)
{
    return side ^ self->join.probe;
}

/* Tells the tasks of one side from those of the other. */
static int64_t number_of(int32_t side, int32_t i)
{
    return (int64_t)side << 32 | i;
}

static bool keeps_index(const struct shuffle_join *self, int32_t side)
{
    return self->join.labels == (input_of(self, side) ? LABELS_RIGHT : LABELS_LEFT);
}

static bool is_unique(const struct shuffle_join *self, int32_t side)
{
    return self->job->regroup->join.is_unique[input_of(self, side)];
}

static enum join_kind kind_of(enum join_how how)
{
    static const enum join_kind kinds[HOW_COUNT] = {
        [HOW_INNER] = JOIN_INNER,     [HOW_LEFT] = JOIN_KEEP,      [HOW_RIGHT] = JOIN_KEEP,
        [HOW_OUTER] = JOIN_OUTER,     [HOW_LEFT_SEMI] = JOIN_SEMI, [HOW_LEFT_ANTI] = JOIN_ANTI,
        [HOW_RIGHT_ANTI] = JOIN_ANTI,
    };
    return kinds[how];
}

/* ---- buckets ---- */

static int32_t stride_of(const struct regroup_input *input)
{
    int32_t stride = (input->ntasks - 1) / SAMPLED_PARTITIONS + 1;
    return stride < STRIDE_MAX ? stride : STRIDE_MAX;
}

static dk_status add_bounds(struct shuffle_join *self)
{
    struct regroup_job *job = self->job;
    const struct regroup_input *inputs = job->inputs;
    int32_t npartitions = inputs[0].ntasks + inputs[1].ntasks, count = 0, nleft = 0;
    int64_t nsamples = exchange_count_samples(job, 1, npartitions);
    dk_task_id *facts = new_tasks(self, npartitions), bounds = {0};
    if (!facts)
        return DK_ENOMEM;
    for (int32_t input = 0; input < 2; input++) {
        nleft = count;
        for (int32_t i = 0; i < inputs[input].ntasks; i += stride_of(&inputs[input]))
            DK_TRY(exchange_add_facts(job, KEY_ORDER, nsamples, input, i, &facts[count++]));
    }
    DK_TRY(regroup_push(job, dk_value_int(kind_of(self->join.how))));
    DK_TRY(regroup_push(job, dk_value_int(self->ntasks)));
    for (int32_t input = 0; input < 2; input++)
        DK_TRY(regroup_push(job, dk_value_int(stride_of(&inputs[input]))));
    DK_TRY(regroup_push(job, dk_value_int(nleft)));
    DK_TRY(regroup_push_tasks(job, facts, count));
    DK_TRY(regroup_add(job, "bounds", 0, "frame.join_bounds", &bounds));
    self->buckets = dk_value_task(bounds);
    return DK_OK;
}

/* Adds a step whose last argument is partition `i` of a side. */
static dk_status add_step(const struct shuffle_join *self, enum partition_step step, int32_t side,
                          int32_t i, dk_task_id *out)
{
    const struct regroup_input *input = &self->job->inputs[input_of(self, side)];
    const struct step_input partition = {input_of(self, side), i,
                                         self->has_directories && i % stride_of(input)};
    DK_TRY(regroup_push(self->job, dk_value_task(input->tasks[i])));
    return add_partition_step(self->job, step, partition, number_of(side, i), out);
}

static dk_status add_map(const struct shuffle_join *self, int32_t side, int32_t i, dk_task_id *out)
{
    struct regroup_job *job = self->job;
    bool is_set = !self->is_sorted && side == SIDE_BUILD && self->join.only_tests_keys &&
                  !is_unique(self, side);
    DK_TRY(regroup_push(job, self->buckets));
    if (!self->has_directories)
        return add_step(self, PARTITION_COUNT, side, i, out);
    DK_TRY(regroup_push(job, dk_value_int(self->is_sorted ? 1 : self->join.nkeys)));
    DK_TRY(regroup_push(job, dk_value_int((keeps_index(self, side) ? SIDE_KEEPS_INDEX : 0) |
                                          (is_set ? SIDE_DISTINCT_KEYS : 0))));
    DK_TRY(regroup_push(job, dk_value_int(i)));
    if (self->is_sorted)
        return add_step(self, PARTITION_SHARD, side, i, out);
    DK_TRY(regroup_push_pass(job, input_of(self, side), i));
    return regroup_add(job, "map", number_of(side, i), "frame.shard_join", out);
}

/* `*sources` are the tasks that know the sizes of the side's buckets. */
static dk_status add_maps(struct shuffle_join *self, int32_t side, struct regroup_input *sources)
{
    int32_t nmaps = self->job->inputs[input_of(self, side)].ntasks;
    dk_task_id *maps = new_tasks(self, nmaps);
    struct shuffle_graph shuffle;
    if (!maps)
        return DK_ENOMEM;
    for (int32_t i = 0; i < nmaps; i++)
        DK_TRY(add_map(self, side, i, &maps[i]));
    *sources = (struct regroup_input){.tasks = maps, .ntasks = nmaps};
    if (!self->has_directories)
        return DK_OK;
    DK_TRY(regroup_shuffle(self->job, input_of(self, side), maps, nmaps, self->ntasks, &shuffle));
    self->directories[side] = shuffle.barrier;
    *sources = (struct regroup_input){.tasks = &self->directories[side], .ntasks = 1};
    return DK_OK;
}

static dk_status add_assignment(struct shuffle_join *self)
{
    struct regroup_job *job = self->job;
    struct regroup_input sources[2];
    for (int32_t side = 0; side < 2; side++)
        DK_TRY(add_maps(self, side, &sources[side]));
    DK_TRY(regroup_push(job, self->buckets));
    DK_TRY(regroup_push(job, dk_value_int(kind_of(self->join.how))));
    DK_TRY(regroup_push(job, dk_value_int(self->ntasks)));
    for (int32_t side = 0; side < 2; side++)
        DK_TRY(regroup_push(job, dk_value_int(job->regroup->join.widths[input_of(self, side)])));
    for (int32_t side = 0; side < 2; side++)
        DK_TRY(regroup_push(job, dk_value_bool(is_unique(self, side))));
    DK_TRY(regroup_push(job, dk_value_int(sources[SIDE_PROBE].ntasks)));
    for (int32_t side = 0; side < 2; side++)
        DK_TRY(regroup_push_tasks(job, sources[side].tasks, sources[side].ntasks));
    return regroup_add(job, "assign", 0, "frame.assign_buckets", &self->assignment);
}

/* ---- the rows of each share ---- */

static dk_status add_routes(const struct shuffle_join *self, int32_t side)
{
    struct regroup_job *job = self->job;
    enum sorted_labels labels = keeps_index(self, side) ? SORTED_LABELS : SORTED_NUMBERED;
    int32_t input = input_of(self, side), nmaps = job->inputs[input].ntasks;
    int32_t width = exchange_width(job, input);
    dk_task_id *routes = new_tasks(self, nmaps);
    if (!routes)
        return DK_ENOMEM;
    for (int32_t i = 0; i < nmaps; i++) {
        DK_TRY(regroup_push(job, self->buckets));
        DK_TRY(regroup_push(job, dk_value_task(self->assignment)));
        DK_TRY(regroup_push(job, dk_value_int(side)));
        DK_TRY(regroup_push(job, dk_value_int(labels)));
        DK_TRY(regroup_push(job, dk_value_int(self->ntasks)));
        DK_TRY(regroup_push(job, dk_value_int(width)));
        DK_TRY(regroup_push(job, dk_value_int(i)));
        DK_TRY(add_step(self, PARTITION_ROUTE, side, i, &routes[i]));
    }
    return exchange_move_sorted(job, input, routes, KEY_ORDER, labels, self->sorted[side]);
}

static dk_status push_side_of_share(const struct shuffle_join *self, int32_t side, int32_t number)
{
    DK_TRY(regroup_push(self->job, dk_value_int(number)));
    DK_TRY(regroup_push(self->job, dk_value_task(self->assignment)));
    DK_TRY(regroup_push(self->job, dk_value_task(self->directories[side])));
    return regroup_push(self->job, dk_value_int(side));
}

static dk_status add_sorted_side(struct shuffle_join *self, int32_t side)
{
    self->sorted[side] = new_tasks(self, self->ntasks);
    if (!self->sorted[side])
        return DK_ENOMEM;
    if (!self->has_directories)
        return add_routes(self, side);
    for (int32_t i = 0; i < self->ntasks; i++) {
        DK_TRY(push_side_of_share(self, side, i));
        DK_TRY(regroup_add(self->job, "gather", number_of(side, i), "frame.sort_share",
                           &self->sorted[side][i]));
    }
    return DK_OK;
}

/* ---- validate= ---- */

static dk_status add_check(const struct shuffle_join *self, int32_t side, int32_t first,
                           int32_t count, dk_task_id *out)
{
    struct regroup_job *job = self->job;
    const dk_task_id *sorted = self->sorted[side];
    DK_TRY(sorted ? regroup_push(job, dk_value_int(1)) : push_side_of_share(self, side, first));
    DK_TRY(regroup_push(job, dk_value_bool(input_of(self, side) == 0)));
    DK_TRY(regroup_push(job, sorted ? dk_value_task(sorted[first]) : dk_value_int(count)));
    return regroup_add_named(job, "validate", (int64_t)side * self->ntasks + first,
                             sorted ? "frame.once" : "frame.check_shares",
                             names_of_keys(job, input_of(self, side), 0, 1), out);
}

/* Each partition of a sorted result waits for the checks of all, so that head() is refused, too. */
static dk_status add_checks(struct shuffle_join *self)
{
    int32_t each = !self->sorted[SIDE_PROBE] && self->ntasks >= MANY_SHARES ? SHARES_PER_CHECK : 1,
            count = 0;
    dk_task_id *checks = new_tasks(self, 2 * (int64_t)self->ntasks);
    if (!checks)
        return DK_ENOMEM;
    for (int32_t side = 0; side < 2; side++)
        for (int32_t i = 0; is_unique(self, side) && i < self->ntasks; i += each)
            DK_TRY(add_check(self, side, i, each, &checks[count++]));
    DK_TRY(regroup_push_tasks(self->job, checks, count));
    return regroup_add(self->job, "validated", 0, "frame.bundle", &self->check);
}

/* ---- joining ---- */

static dk_status add_checked_join(const struct shuffle_join *self, const char *function,
                                  int32_t number)
{
    DK_TRY(regroup_push_tasks(self->job, &self->check, self->is_sorted && self->join.validates));
    const struct regroup *regroup = self->job->regroup;
    struct origin_names validated = {0};
    for (int32_t input = 0; input < 2 && !self->is_sorted; input++)
        if (regroup->join.is_unique[input])
            origin_names_add(&validated, regroup->inputs[input]->columns[0]);
    return regroup_add_named(self->job, "join", number, function, validated,
                             &self->job->out[number]);
}

static dk_status add_fetching_join(const struct shuffle_join *self, dk_value plan, int32_t number)
{
    struct regroup_job *job = self->job;
    DK_TRY(regroup_push(job, dk_value_int(number)));
    DK_TRY(regroup_push(job, dk_value_task(self->assignment)));
    DK_TRY(regroup_push_tasks(job, self->directories, 2));
    DK_TRY(regroup_push(job, dk_value_ref(plan)));
    DK_TRY(regroup_push(job, dk_value_int(self->is_sorted ? 0 : self->join.nkeys)));
    DK_TRY(regroup_push(job, dk_value_bool(self->join.probe == 0)));
    for (int32_t side = 0; side < 2; side++)
        DK_TRY(regroup_push(job, dk_value_bool(is_unique(self, side))));
    return add_checked_join(self, "frame.join_share", number);
}

static dk_status add_merge_join(const struct shuffle_join *self, dk_value plan, int32_t number)
{
    struct regroup_job *job = self->job;
    const dk_task_id sides[] = {self->sorted[SIDE_PROBE][number], self->sorted[SIDE_BUILD][number]};
    int32_t each = join_pieces_each(job->regroup);
    dk_task_id total = {0};
    DK_TRY(regroup_push(job, dk_value_ref(plan)));
    DK_TRY(regroup_push_tasks(job, sides, 2));
    if (each == 1)
        return add_checked_join(self, "frame.join_sorted", number);
    DK_TRY(regroup_add(job, "matches", number, "frame.count_sorted", &total));
    for (int32_t piece = 0; piece < each; piece++) {
        DK_TRY(join_push_piece_sizes(job));
        DK_TRY(regroup_push(job, dk_value_int(piece)));
        DK_TRY(regroup_push(job, dk_value_task(total)));
        DK_TRY(regroup_push(job, dk_value_ref(plan)));
        DK_TRY(regroup_push_tasks(job, sides, 2));
        DK_TRY(add_checked_join(self, "frame.sorted_piece", number * each + piece));
    }
    return DK_OK;
}

static dk_status add_shuffle_join(struct regroup_job *job, dk_value plan)
{
    struct shuffle_join self = {
        .job = job,
        .join = join_of(job->regroup),
        .ntasks = job->rows->npartitions,
        .is_sorted = job->regroup->operator== & range_shuffle_join_operator,
        .has_directories =
            job->emission->lowering->target.is_cluster && regroup_has_directories(job),
        .buckets = dk_value_int((int64_t)BUCKETS_PER_JOIN_TASK * job->rows->npartitions),
    };
    /* Two tasks that fetch a side each might run on different workers. But pieces share theirs. */
    bool fetches = self.has_directories && join_pieces_each(job->regroup) == 1;
    if (self.is_sorted)
        DK_TRY(add_bounds(&self));
    DK_TRY(add_assignment(&self));
    for (int32_t side = 0; side < 2 && !fetches; side++)
        DK_TRY(add_sorted_side(&self, side));
    if (self.is_sorted && self.join.validates)
        DK_TRY(add_checks(&self));
    for (int32_t i = 0; i < self.ntasks; i++)
        DK_TRY((fetches ? add_fetching_join : add_merge_join)(&self, plan, i));
    return DK_OK;
}

static dk_status emit_shuffle_join(struct regroup_job *job)
{
    return join_emit(job, add_shuffle_join);
}

static void explain_by_hash(const struct regroup *regroup, struct text *text)
{
    text_printf(text, ": both sides are shuffled by hash to %d tasks", regroup->join.ntasks);
}

const struct row_operator hash_shuffle_join_operator = {
    .name = "partitioned-join",
    .task_name = "shuffle-join",
    .emit = emit_shuffle_join,
    .explain = explain_by_hash,
    .needs_all = true,
    .reads_passes = true,
    .kind = OPERATOR_JOIN,
    .numbers_rows = join_numbers_rows,
    .token = join_token,
};

const struct row_operator range_shuffle_join_operator = {
    .name = "exchange-join",
    .task_name = "shuffle-join",
    .emit = emit_shuffle_join,
    .explain = join_explain,
    .needs_all = true,
    .kind = OPERATOR_JOIN,
    .numbers_rows = join_numbers_rows,
    .token = join_token,
};
