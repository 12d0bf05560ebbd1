/* What the tasks of an exchange do before rows move: facts, bounds; and sorting a partition. */
#include "frame/ops/shuffle/exchange.h"
#include "column/parallel_tables.h"
#include "frame/ops/index/check_divisions.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/shuffle/facts.h"
#include "frame/ops/tasks.h"
#include "graph/context.h"
#include "graph/task_parallel.h"
#include "graph/value.h"

/* ---- frame.facts() ---- */

dk_status learn_facts(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                      dk_error *err)
{
    struct ordering ordering;
    struct key_facts facts = {.marks = NULL};
    dk_value nsamples = nargs == 4 ? args[3] : dk_value_int(FACTS_SAMPLE);
    if (nargs < 3 || nargs > 4 || !read_order(args[0], &ordering) ||
        !is_number(args[1], INT32_MAX) || !has_keys(args[2], &ordering) ||
        !is_number(nsamples, FACTS_SAMPLE + 1) || !nsamples.as.integer)
        return task_wrong_arguments("frame.facts", err);
    DK_TRY(key_facts_learn(&ordering, args[2].as.table, args[1].as.integer, nsamples.as.integer,
                           &facts, err));
    const dk_value items[] = {dk_value_table(facts.marks), dk_value_int(facts.nrows),
                              dk_value_int(facts.nmissing), dk_value_bool(facts.is_sorted)};
    return value_list(task->context->memory, items, 4, result) == DK_OK ? DK_OK : error_nomem(err);
}

dk_status exchange_facts(dk_value value, int32_t nkeys, struct key_facts *out, dk_error *err)
{
    size_t count = 0;
    const dk_value *items = value.kind == DK_KIND_LIST ? dk_value_items(value, &count) : NULL;
    if (count != 4 || items[0].kind != DK_KIND_TABLE || items[0].as.table->ncolumns != nkeys + 1 ||
        items[0].as.table->columns[nkeys]->view.type != DK_INT64 ||
        !is_number(items[1], INT64_MAX) || !is_number(items[2], INT64_MAX) ||
        items[3].kind != DK_KIND_BOOL)
        return error_set(err, DK_ETYPE, "malformed partition statistics");
    *out = (struct key_facts){items[0].as.table, items[1].as.integer, items[2].as.integer,
                              items[3].as.boolean};
    int64_t nmarks = out->marks->nrows;
    if (out->nrows ? nmarks <= MARK_COUNT : nmarks > 0)
        return error_set(err, DK_ETYPE, "malformed partition statistics");
    return DK_OK;
}

/* ---- frame.bounds() ---- */

/* Replaces a table of keys and ordinals by one of the keys. */
static dk_status drop_ordinals(dk_table **bounds, dk_error *err)
{
    dk_table *all = *bounds;
    dk_status status = table_new(all->memory, all->nrows, all->ncolumns - 1, NULL, all->columns,
                                 NULL, NULL, false, bounds);
    dk_table_unref(all);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status exchange_bounds(dk_task *task, const struct ordering *ordering, const dk_value *values,
                          size_t count, int64_t nparts, bool distinct, dk_table **out,
                          dk_error *err)
{
    struct memory *memory = task->context->memory;
    struct key_facts *facts = memory_alloc(memory, count * sizeof(*facts));
    dk_status status = facts ? DK_OK : error_nomem(err);
    for (size_t i = 0; i < count && status == DK_OK; i++)
        status = exchange_facts(values[i], ordering->nkeys, &facts[i], err);
    if (status == DK_OK)
        status = key_facts_unite(memory, facts, (int64_t)count, err);
    if (status == DK_OK) {
        status =
            key_facts_bounds(memory, ordering, facts, (int64_t)count, nparts, distinct, out, err);
        key_facts_drop(facts, (int64_t)count);
    }
    if (status == DK_OK && distinct)
        status = drop_ordinals(out, err);
    memory_free(memory, facts, count * sizeof(*facts));
    return status;
}

dk_status choose_bounds(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err)
{
    struct ordering ordering;
    dk_table *bounds = NULL;
    if (nargs < 4 || !read_order(args[0], &ordering) || !is_number(args[1], INT32_MAX) ||
        !args[1].as.integer || args[2].kind != DK_KIND_BOOL)
        return task_wrong_arguments("frame.bounds", err);
    DK_TRY(exchange_bounds(task, &ordering, args + 3, nargs - 3, args[1].as.integer,
                           args[2].as.boolean, &bounds, err));
    *result = dk_value_table(bounds);
    return DK_OK;
}

/* ---- frame.sort() ---- */

dk_status sort_partition(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                         dk_error *err)
{
    struct ordering ordering;
    enum sorted_labels labels;
    if (nargs != 3 || !read_order(args[0], &ordering) || !read_sorted_labels(args[1], &labels) ||
        !has_keys(args[2], &ordering))
        return task_wrong_arguments("frame.sort", err);
    dk_table *sorted = NULL;
    const struct table_rows whole = {.table = args[2].as.table, .nrows = args[2].as.table->nrows};
    const struct parallel parallel = task_parallel(task, SIBLINGS_UNKNOWN);
    DK_TRY(sort_rows_in_parallel(&ordering, &parallel, &whole, 1, labels, &sorted, err));
    *result = dk_value_table(sorted);
    return DK_OK;
}

/* ---- frame.sort_in_place() ---- */

dk_status sort_in_place(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err)
{
    dk_table *sorted = NULL;
    if (nargs != 3 || !is_index_range(args) || !has_keys(args[2], &label_ordering))
        return task_wrong_arguments("frame.sort_in_place", err);
    const struct table_rows whole = {.table = args[2].as.table, .nrows = args[2].as.table->nrows};
    const struct parallel parallel = task_parallel(task, SIBLINGS_UNKNOWN);
    DK_TRY(sort_rows_in_parallel(&label_ordering, &parallel, &whole, 1, SORTED_KEY, &sorted, err));
    dk_status status = check_index_range(args, sorted, err);
    if (status == DK_OK)
        *result = dk_value_table(sorted);
    else
        dk_table_unref(sorted);
    return status;
}
