#include "frame/exec/group_tasks.h"

#include "base/memory_room.h"
#include "column/kernels/aggregate/nth_of_columns.h"
#include "column/parallel_tables.h"
#include "frame/exec/group_ranges.h"
#include "frame/exec/hash_aggregate.h"
#include "frame/exec/pass.h"
#include "graph/context.h"
#include "graph/task_parallel.h"
#include "graph/value.h"

/* Fewer rows of partials are merged by one task. */
#define SHARED_MIN 65536
/* With many threads, frame.combine considers leaving so few to frame.finish, which divides them. */
#define FORWARDED_MIN 8192
/* Beyond GROUP_SHARES_MIN, each task gets at least so many: it has to look at all partials. */
#define SHARE_ROWS 4096
/* With fewer rows for each group than this, most groups are in one partial only. */
#define APART_REPEATS 2
/* frame.combine makes groups that are merged once more. With fewer rows for each group than this,
 * that only pays where memory is short or keys are long. */
#define COMBINED_REPEATS 6
#define LONG_KEY_NBYTES  48

static const struct program *program_of(dk_value value)
{
    return dk_value_as_object(value, &program_object);
}

/* The grouped sink that the arguments begin with, and an empty state for it. */
static dk_status open_sink(const char *what, const dk_value *args, size_t nargs,
                           const struct sink **sink, struct groups **groups, dk_error *err)
{
    const struct program *program = nargs > 3 ? program_of(args[0]) : NULL;
    if (!program || args[1].kind != DK_KIND_INT || args[2].kind != DK_KIND_INT ||
        (uint64_t)args[1].as.integer >= program->sinks.count)
        return task_wrong_arguments(what, err);
    *sink = program_sink(program, (size_t)args[1].as.integer);
    if (!(*sink)->grouped)
        return task_wrong_arguments(what, err);
    return pass_groups(program, *sink, groups, err);
}

/* ---- frame.combine() ---- */

/* Quantiles keep all their values, so merging them would only copy these. */
static bool only_grows_by_quantiles(const struct sink *sink)
{
    const struct agg_spec *specs = sink->specs.data;
    for (size_t i = 0; i < sink->specs.count; i++)
        if (specs[i].agg == AGG_NUNIQUE || specs[i].agg == AGG_CONCAT)
            return false;
    return sink_is_holistic(sink);
}

/* Whether the partials have `nrows_min` rows or more, and fewer than `nrepeats` for each group,
 * which their first part tells. Keeps the estimate, where it makes one. */
static dk_status are_apart(struct hash_aggregate *aggregate, int64_t nrows_min, int64_t nrepeats,
                           bool *out, dk_error *err)
{
    const struct partials *partials = aggregate->partials;
    const struct sink *sink = aggregate->sink;
    struct groups *sample = NULL;
    *out = sink->key == NO_REGISTER && only_grows_by_quantiles(sink);
    if (sink->key == NO_REGISTER || partials->nrows < nrows_min)
        return DK_OK;
    if (partials->nsorted) { /* they have no parts */
        *out = partials_count_overlapping(partials) < nrepeats;
        return DK_OK;
    }
    if (partials_are_partitioned(partials, sink)) {
        DK_TRY(hash_aggregate_estimate(aggregate, &aggregate->ngroups, err));
        *out = aggregate->ngroups > partials->nrows / nrepeats;
        return DK_OK;
    }
    DK_TRY(pass_groups(aggregate->program, sink, &sample, err));
    dk_status status = partials_merge(partials, aggregate->task, 0, 1, sample, err);
    *out = groups_count(sample) * GROUP_PARTS > partials->nrows / nrepeats;
    groups_free(sample);
    return status;
}

/* All of them as they are. */
static dk_status forward(struct memory *memory, const dk_value *values, size_t count,
                         int64_t in_list, dk_value *result, dk_error *err)
{
    dk_value *items = memory_alloc(memory, count * sizeof(*items));
    if (!items)
        return error_nomem(err);
    for (size_t i = 0; i < count; i++) {
        size_t nitems = 0;
        items[i] =
            dk_value_ref(in_list < 0 ? values[i] : dk_value_items(values[i], &nitems)[in_list]);
    }
    dk_status status = value_list(memory, items, count, result);
    memory_free(memory, items, count * sizeof(*items));
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static bool has_long_keys(const struct hash_aggregate *aggregate)
{
    const struct partial *partial = aggregate->partials->all;
    const dk_table *table = partial->rows ? partial->rows : partial->tables[0];
    int32_t nkeys = sink_keys_of(aggregate->program, aggregate->sink).count;
    int64_t nbytes = 0;
    for (int32_t i = 0; i < nkeys && i < table->ncolumns && table->nrows; i++) {
        const struct view *key = &table->columns[i]->view;
        nbytes += key->type == DK_TEXT ? key->offsets[key->nrows] - key->offsets[0] : 0;
    }
    return nbytes > LONG_KEY_NBYTES * table->nrows;
}

/* `groups` is an empty state. */
static dk_status merge_partials(const struct hash_aggregate *aggregate, struct groups *groups,
                                dk_value *result, dk_error *err)
{
    struct partial_input input = {.groups = groups, .nkeys = aggregate->sink->key != NO_REGISTER};
    if (partials_are_partitioned(aggregate->partials, aggregate->sink))
        return hash_aggregate_combine(aggregate, result, err);
    DK_TRY(partials_merge(aggregate->partials, aggregate->task, 0, GROUP_PARTS, groups, err));
    return partial_pack(aggregate->program->memory, &input, result, err);
}

dk_status combine_groups(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                         dk_error *err)
{
    struct groups *groups = NULL;
    struct partials partials;
    struct hash_aggregate aggregate = {.task = task, .partials = &partials};
    bool apart = false;
    DK_TRY(open_sink("frame.combine", args, nargs, &aggregate.sink, &groups, err));
    aggregate.program = program_of(args[0]);
    struct memory *memory = aggregate.program->memory;
    int64_t begin_ns = task_kernel_begin(task), in_list = args[2].as.integer;
    dk_status status = partials_open(memory, groups, args + 3, nargs - 3, in_list, &partials, err);
    if (status == DK_OK) {
        bool saves_memory = memory_wants_room(memory) || has_long_keys(&aggregate);
        bool has_threads = task_parallel(task, 1).nthreads >= PARALLEL_THREADS_MIN;
        status = are_apart(&aggregate, has_threads ? FORWARDED_MIN : SHARED_MIN,
                           saves_memory ? APART_REPEATS : COMBINED_REPEATS, &apart, err);
    }
    if (status == DK_OK)
        status = apart ? forward(memory, args + 3, nargs - 3, in_list, result, err)
                       : merge_partials(&aggregate, groups, result, err);
    partials_close(&partials);
    groups_free(groups);
    task_kernel_end(task, "merge", begin_ns, (int64_t)nargs - 3, 0);
    return status;
}

/* ---- frame.finish() ---- */

static dk_status value_of_tables(struct memory *memory, dk_table *const *tables, size_t count,
                                 dk_value *out, dk_error *err)
{
    dk_value *items = memory_alloc(memory, count * sizeof(*items));
    if (!items)
        return error_nomem(err);
    for (size_t i = 0; i < count; i++)
        items[i] = dk_value_table(dk_table_ref(tables[i]));
    dk_status status = value_list(memory, items, count, out); /* takes them, also on failure */
    memory_free(memory, items, count * sizeof(*items));
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* Few sorted groups are all in the first share, and the others give null. */
static dk_status finish_by_hash(const struct hash_aggregate *aggregate, int64_t number,
                                int64_t nshares, dk_value *result, dk_error *err)
{
    dk_table *table = NULL;
    *result = dk_value_null();
    if (aggregate->partials->nrows + aggregate->partials->npairs < SHARED_MIN &&
        !aggregate->sink->grouped->aggregation.is_unordered)
        nshares = 1;
    if (number >= nshares)
        return DK_OK;
    DK_TRY(hash_aggregate_finish(aggregate, (int32_t)(GROUP_PARTS * number / nshares),
                                 (int32_t)(GROUP_PARTS * (number + 1) / nshares), &table, err));
    *result = dk_value_table(table);
    return DK_OK;
}

/* Tables that are going to be united with others stay as they are: their rows are copied once. */
static dk_status finish_by_range(const struct hash_aggregate *aggregate, int64_t number,
                                 int64_t nshares, dk_value *result, dk_error *err)
{
    const struct aggregation *aggregation = &aggregate->sink->grouped->aggregation;
    struct memory *memory = aggregate->program->memory;
    struct group_tables tables;
    dk_table *table = NULL;
    dk_status status = merge_range(aggregate->program, aggregate->sink, aggregate->partials,
                                   aggregate->task, number, nshares, &tables, err);
    for (size_t i = 0; status == DK_OK && i < tables.count; i++)
        status = aggregates_keep_top(aggregation, &tables.all[i], err);
    if (status == DK_OK && (nshares == 1 || aggregation->is_unordered)) {
        status = table_unite(memory, tables.all, tables.count, &table, err);
        *result = status == DK_OK ? dk_value_table(table) : dk_value_null();
    } else if (status == DK_OK) {
        status = value_of_tables(memory, tables.all, tables.count, result, err);
    }
    group_tables_drop(&tables);
    return status;
}

static dk_status finish_reduction(const struct hash_aggregate *aggregate, struct groups *groups,
                                  dk_value *result, dk_error *err)
{
    dk_table *table = NULL;
    const struct parallel parallel = task_parallel(aggregate->task, 1);
    groups_select_in_parallel(groups, &parallel);
    DK_TRY(partials_merge(aggregate->partials, aggregate->task, 0, GROUP_PARTS, groups, err));
    DK_TRY(pass_groups_table(aggregate->program, aggregate->sink, groups, aggregate->task, &table,
                             err));
    *result = dk_value_table(table);
    return DK_OK;
}

/* Rows that hardly repeat are sorted at once if all groups would have to be. */
static dk_status should_sort(struct hash_aggregate *aggregate, const struct groups *like, bool *out,
                             dk_error *err)
{
    *out = !partials_are_partitioned(aggregate->partials, aggregate->sink);
    if (*out || !aggregation_sorts_all(&aggregate->sink->grouped->aggregation) ||
        !ranges_suit(aggregate->partials, like))
        return DK_OK;
    return are_apart(aggregate, SHARED_MIN, APART_REPEATS, out, err);
}

/* How many of the tasks that finish sorted groups have work. */
static int64_t count_used_shares(const struct partials *partials, int64_t nshares)
{
    int64_t count = (partials->nrows + partials->npairs) / SHARE_ROWS;
    count = count < GROUP_SHARES_MIN ? GROUP_SHARES_MIN : count;
    return count < nshares ? count : nshares;
}

/* `groups` is an empty state. */
static dk_status finish_share(struct hash_aggregate *aggregate, struct partials *partials,
                              struct groups *groups, int64_t number, int64_t nshares,
                              dk_value *result, dk_error *err)
{
    const struct step *row_key = sink_row_key(aggregate->program, aggregate->sink);
    bool sorts = false;
    *result = dk_value_null();
    if (aggregate->sink->key == NO_REGISTER)
        return finish_reduction(aggregate, groups, result, err);
    if (!aggregate->sink->grouped->aggregation.is_unordered)
        nshares = count_used_shares(partials, nshares);
    if (number >= nshares)
        return DK_OK;
    DK_TRY(should_sort(aggregate, groups, &sorts, err));
    if (!sorts)
        return finish_by_hash(aggregate, number, nshares, result, err);
    if (!ranges_suit(partials, groups))
        return task_wrong_arguments("frame.finish", err);
    if (row_key)
        DK_TRY(partials_number(partials, aggregate->program, row_key, err));
    return finish_by_range(aggregate, number, nshares, result, err);
}

dk_status finish_groups(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err)
{
    struct groups *groups = NULL;
    struct partials partials;
    struct hash_aggregate aggregate = {.task = task, .partials = &partials};
    if (nargs < 5 || args[3].kind != DK_KIND_INT || args[4].kind != DK_KIND_INT ||
        args[4].as.integer < 1 || args[4].as.integer > GROUP_PARTS || args[3].as.integer < 0 ||
        args[3].as.integer >= args[4].as.integer)
        return task_wrong_arguments("frame.finish", err);
    if (dk_task_is_cancelled(task))
        return error_set(err, DK_ECANCELED, "the computation was cancelled");
    DK_TRY(open_sink("frame.finish", args, nargs, &aggregate.sink, &groups, err));
    aggregate.program = program_of(args[0]);
    int64_t begin_ns = task_kernel_begin(task);
    dk_status status = partials_open(aggregate.program->memory, groups, args + 5, nargs - 5,
                                     args[2].as.integer, &partials, err);
    if (status == DK_OK)
        status = finish_share(&aggregate, &partials, groups, args[3].as.integer, args[4].as.integer,
                              result, err);
    partials_close(&partials);
    groups_free(groups);
    task_kernel_end(task, "merge", begin_ns, (int64_t)nargs - 5, 0);
    return status;
}

/* ---- frame.unite() ---- */

/* Writes the tables among the arguments, and in lists there, unless `out` is NULL, and returns how
 * many there are. */
static size_t list_tables(const dk_value *args, size_t nargs, dk_table **out)
{
    size_t count = 0;
    for (size_t i = 0; i < nargs; i++) {
        size_t nitems = 1;
        const dk_value *items =
            args[i].kind == DK_KIND_LIST ? dk_value_items(args[i], &nitems) : &args[i];
        for (size_t k = 0; k < nitems; k++) {
            if (items[k].kind == DK_KIND_TABLE && out)
                out[count] = items[k].as.table;
            count += items[k].kind == DK_KIND_TABLE;
        }
    }
    return count;
}

dk_status unite_groups(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    struct memory *memory = task->context->memory;
    size_t count = list_tables(args, nargs, NULL);
    dk_table **tables = memory_alloc(memory, count * sizeof(*tables)), *table = NULL;
    if (!tables)
        return error_nomem(err);
    list_tables(args, nargs, tables);
    const struct parallel parallel = task_parallel(task, 1);
    dk_status status = count
                           ? table_unite_in_parallel(memory, &parallel, tables, count, &table, err)
                           : task_wrong_arguments("frame.unite", err);
    memory_free(memory, tables, count * sizeof(*tables));
    if (status == DK_OK)
        *result = dk_value_table(table);
    return status;
}
