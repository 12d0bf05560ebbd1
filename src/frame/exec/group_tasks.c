#include "frame/exec/group_tasks.h"

#include "base/memory_room.h"
#include "column/table.h"
#include "frame/exec/group_ranges.h"
#include "frame/exec/pass.h"
#include "graph/context.h"
#include "graph/value.h"

/* Fewer rows of partials are merged by one task. */
#define SHARED_MIN 65536
/* About so many are merged at a time, so that their groups stay in the caches. */
#define CACHED_ROWS 32768
/* With fewer rows for each group than this, most groups are in one partial only. */
#define APART_REPEATS 2
/* frame.combine merges into one table that no cache holds, and its groups are merged once more.
 * With fewer rows for each group than this, that only pays where memory is short. */
#define COMBINED_REPEATS 6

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

/* Whether the partials have fewer than `nrepeats` rows for each group, which their first part
 * tells. */
static dk_status are_apart(const struct program *program, const struct sink *sink,
                           const struct partials *partials, const dk_task *task, int64_t nrepeats,
                           bool *out, dk_error *err)
{
    struct groups *sample = NULL;
    *out = false;
    if (sink->key == NO_REGISTER || partials->nrows < SHARED_MIN)
        return DK_OK;
    if (partials->nsorted) { /* they have no parts */
        *out = partials_count_overlapping(partials) < nrepeats;
        return DK_OK;
    }
    DK_TRY(pass_groups(program, sink, &sample, err));
    dk_status status = partials_merge(partials, task, 0, 1, sample, err);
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

dk_status combine_groups(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                         dk_error *err)
{
    const struct sink *sink = NULL;
    struct groups *groups = NULL;
    struct partials partials;
    bool apart = false;
    DK_TRY(open_sink("frame.combine", args, nargs, &sink, &groups, err));
    const struct program *program = program_of(args[0]);
    int64_t begin_ns = task_kernel_begin(task), in_list = args[2].as.integer;
    dk_status status =
        partials_open(program->memory, groups, args + 3, nargs - 3, in_list, &partials, err);
    if (status == DK_OK)
        status = are_apart(program, sink, &partials, task,
                           memory_wants_room(program->memory) ? APART_REPEATS : COMBINED_REPEATS,
                           &apart, err);
    if (status == DK_OK && !apart)
        status = partials_merge(&partials, task, 0, GROUP_PARTS, groups, err);
    partials_close(&partials);
    if (status == DK_OK)
        status = apart ? forward(program->memory, args + 3, nargs - 3, in_list, result, err)
                       : partial_pack(program->memory, groups, sink->key != NO_REGISTER, NULL, NULL,
                                      result, err);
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

/* The parts that a task merges, some at a time. */
struct share {
    const dk_task *task;
    const struct program *program;
    const struct sink *sink;
    const struct partials *partials;
    int32_t from;
    int32_t to;
    int32_t nsteps;
};

static dk_status merge_step(const struct share *share, int32_t step, dk_table **out, dk_error *err)
{
    struct groups *groups = NULL;
    int32_t nparts = share->to - share->from;
    int32_t from = share->from + nparts * step / share->nsteps;
    int32_t to = share->from + nparts * (step + 1) / share->nsteps;
    DK_TRY(pass_groups(share->program, share->sink, &groups, err));
    dk_status status = partials_merge(share->partials, share->task, from, to, groups, err);
    if (status == DK_OK)
        status = pass_groups_table(share->program, share->sink, groups, out, err);
    groups_free(groups);
    return status;
}

static dk_status merge_share(const struct share *share, dk_table **out, dk_error *err)
{
    struct memory *memory = share->program->memory;
    size_t nbytes = (size_t)share->nsteps * sizeof(dk_table *);
    dk_table **tables = memory_calloc(memory, nbytes);
    if (!tables)
        return error_nomem(err);
    dk_status status = DK_OK;
    for (int32_t i = 0; i < share->nsteps && status == DK_OK; i++)
        status = merge_step(share, i, &tables[i], err);
    if (status == DK_OK)
        status = table_unite(memory, tables, (size_t)share->nsteps, out, err);
    for (int32_t i = 0; i < share->nsteps; i++)
        dk_table_unref(tables[i]);
    memory_free(memory, tables, nbytes);
    return status;
}

static int32_t count_steps(int64_t nrows, int64_t nshares)
{
    int64_t nsteps = nrows / nshares / CACHED_ROWS + 1, nparts = GROUP_PARTS / nshares;
    return (int32_t)(nsteps < nparts ? nsteps : nparts);
}

/* Null: another share has all there is. */
static dk_status merge_by_parts(struct share *share, int64_t number, int64_t nshares,
                                dk_value *result, dk_error *err)
{
    int64_t nrows = share->partials->nrows;
    bool is_small = nrows < SHARED_MIN || share->sink->key == NO_REGISTER;
    dk_table *table = NULL;
    *result = dk_value_null();
    nshares = is_small ? 1 : nshares;
    if (number >= nshares)
        return DK_OK;
    share->from = (int32_t)(GROUP_PARTS * number / nshares);
    share->to = (int32_t)(GROUP_PARTS * (number + 1) / nshares);
    share->nsteps = is_small ? 1 : count_steps(nrows, nshares);
    DK_TRY(merge_share(share, &table, err));
    *result = dk_value_table(table);
    return DK_OK;
}

/* The step that makes the key of groups by several columns; NULL: there is one column. */
static const struct step *find_joined(const struct program *program, const struct sink *sink)
{
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        if (step->kind == STEP_CALL && step->out == sink->key && step->function->joins_keys)
            return step;
    }
    return NULL;
}

/* Tables that are going to be united with others stay as they are: their rows are copied once. */
static dk_status merge_by_range(const struct share *share, int64_t number, int64_t nshares,
                                dk_value *result, dk_error *err)
{
    struct memory *memory = share->program->memory;
    struct group_tables tables;
    dk_table *table = NULL;
    dk_status status = merge_range(share->program, share->sink, share->partials, share->task,
                                   number, nshares, &tables, err);
    if (status == DK_OK && nshares == 1) {
        status = table_unite(memory, tables.all, tables.count, &table, err);
        *result = status == DK_OK ? dk_value_table(table) : dk_value_null();
    } else if (status == DK_OK) {
        status = value_of_tables(memory, tables.all, tables.count, result, err);
    }
    group_tables_drop(&tables);
    return status;
}

dk_status finish_groups(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err)
{
    struct share share = {.task = task};
    struct groups *like = NULL;
    struct partials partials;
    if (nargs < 6 || args[3].kind != DK_KIND_INT || args[4].kind != DK_KIND_INT ||
        args[4].as.integer < 1 || args[4].as.integer > GROUP_PARTS || args[3].as.integer < 0 ||
        args[3].as.integer >= args[4].as.integer)
        return task_wrong_arguments("frame.finish", err);
    if (dk_task_is_cancelled(task))
        return error_set(err, DK_ECANCELED, "the computation was cancelled");
    int64_t number = args[3].as.integer, nshares = args[4].as.integer;
    DK_TRY(open_sink("frame.finish", args, nargs, &share.sink, &like, err));
    share.program = program_of(args[0]);
    int64_t begin_ns = task_kernel_begin(task);
    dk_status status = partials_open(share.program->memory, like, args + 5, nargs - 5,
                                     args[2].as.integer, &partials, err);
    bool by_range = status == DK_OK && ranges_suit(&partials, like);
    groups_free(like);
    DK_TRY(status);
    share.partials = &partials;
    const struct step *joined = find_joined(share.program, share.sink);
    if (by_range && joined)
        status = partials_number(&partials, share.program, joined, err);
    if (status == DK_OK && by_range && !partials.nnumbered && !partials.nsorted)
        status =
            are_apart(share.program, share.sink, &partials, task, APART_REPEATS, &by_range, err);
    if (status == DK_OK)
        status = by_range ? merge_by_range(&share, number, nshares, result, err)
                          : merge_by_parts(&share, number, nshares, result, err);
    partials_close(&partials);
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
    dk_status status = count ? table_unite(memory, tables, count, &table, err)
                             : task_wrong_arguments("frame.unite", err);
    memory_free(memory, tables, count * sizeof(*tables));
    if (status == DK_OK)
        *result = dk_value_table(table);
    return status;
}
