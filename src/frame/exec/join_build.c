#include "frame/exec/join_build.h"

#include "base/warnings.h"
#include "column/kernels/join/range_table.h"
#include "column/parallel_tables.h"
#include "graph/context.h"
#include "graph/task_parallel.h"
#include "graph/task_warn.h"
#include "graph/value.h"

/* ---- the rows of all partitions ---- */

/* Those that have rows or categories, so that what comes from one alone is not copied. */
struct partitions {
    const dk_task *task;
    dk_table **tables;
    size_t *args; /* which of the task's arguments they are */
    size_t count;
};

static void let_go_of_partition(void *self, size_t i)
{
    const struct partitions *partitions = self;
    task_let_go(partitions->task, partitions->args[i]);
}

static dk_status concat_partitions(const dk_task *task, const dk_value *args, size_t first,
                                   size_t end, bool keeps_index, dk_table **out, dk_error *err)
{
    struct memory *memory = task->context->memory;
    struct partitions partitions = {task, memory_alloc(memory, end * sizeof(dk_table *)),
                                    memory_alloc(memory, end * sizeof(size_t)), 0};
    const struct table_owner owner = {let_go_of_partition, &partitions};
    const struct parallel parallel = task_parallel(task, 1);
    dk_status status = partitions.tables && partitions.args ? DK_OK : error_nomem(err);
    for (size_t i = first; status == DK_OK && i < end; i++) {
        if (!args[i].as.table->nrows && !table_has_categories(args[i].as.table) &&
            (i + 1 < end || partitions.count))
            continue;
        partitions.args[partitions.count] = i;
        partitions.tables[partitions.count++] = args[i].as.table;
    }
    if (status == DK_OK)
        status = table_concat_with(memory, (struct concat_options){&parallel, &owner, !keeps_index},
                                   partitions.tables, partitions.count, out, err);
    memory_free(memory, partitions.args, end * sizeof(size_t));
    memory_free(memory, partitions.tables, end * sizeof(dk_table *));
    return status;
}

/* ---- the hash table ---- */

/* Probes read from all over the build side, which would be read from disk each time. */
static void warn_of_large_side(const dk_task *task, dk_table *table)
{
    int64_t nbytes = dk_value_nbytes(dk_value_table(table));
    int64_t budget = memory_use(table->memory).budget;
    if (!budget || nbytes <= budget)
        return;
    const char *unit = budget < 1000000 ? "kB" : "MB";
    double unit_nbytes = budget < 1000000 ? 1e3 : 1e6;
    const dk_warnings warnings = warnings_for_tasks(task->context);
    warnings_tell(
        &warnings,
        "a join holds its build side in memory, which takes %.0f %s, and the memory budget is %.0f "
        "%s. This is going to be slow: raise the budget, or filter that side. In merge(), but not "
        "in merge_asof(), broadcast=False (in C: .exchange = true) shuffles both sides instead.",
        (double)nbytes / unit_nbytes, unit, (double)budget / unit_nbytes, unit);
}

/* A part that the hash table does without is a table without columns. */
static dk_status pack_side(const struct build_side *side, int32_t first_column, bool keeps_index,
                           dk_value *result)
{
    struct memory *memory = side->rows->memory;
    struct column *parts[] = {side->table.directory, side->table.starts, side->table.rows};
    dk_table *tables[BUILD_SIDE_TABLES] = {NULL};
    dk_value items[BUILD_SIDE_TABLES];
    dk_status status = table_relabel(side->rows, first_column, INDEX_UNNAMED,
                                     keeps_index ? side->rows->index : NULL, &tables[0]);
    for (size_t i = 1; i < BUILD_SIDE_TABLES && status == DK_OK; i++) {
        struct column **part = &parts[i - 1];
        status = table_new(memory, *part ? (*part)->view.nrows : 0, *part != NULL, NULL, part, NULL,
                           NULL, false, &tables[i]);
    }
    for (size_t i = 0; i < BUILD_SIDE_TABLES; i++) {
        if (status == DK_OK)
            items[i] = dk_value_table(tables[i]);
        else
            dk_table_unref(tables[i]);
    }
    return status == DK_OK ? value_list(memory, items, BUILD_SIDE_TABLES, result) : status;
}

dk_status build_side_of_tables(dk_task *task, const dk_value *args, size_t first, size_t end,
                               int32_t nkeys, unsigned keeps, dk_value *result, dk_error *err)
{
    dk_table *rows = NULL;
    DK_TRY(concat_partitions(task, args, first, end, keeps & BUILD_KEEPS_INDEX, &rows, err));
    const struct parallel parallel = task_parallel(task, 1);
    const struct join_build_options options = {!(keeps & BUILD_KEEPS_ROWS), &parallel};
    struct build_side side = {.rows = rows};
    warn_of_large_side(task, rows);
    unsigned conditions = keeps >> BUILD_RANGE_SHIFT;
    dk_status status =
        conditions
            ? range_table_build(rows->memory, rows->columns, nkeys, conditions, &side.table, err)
            : join_table_build(rows->memory, rows->columns, nkeys, &options, &side.table, err);
    if (status == DK_OK) {
        bool keeps_keys = keeps & BUILD_KEEPS_KEYS || join_table_compares_keys(&side.table);
        if (pack_side(&side, keeps_keys ? 0 : nkeys, keeps & BUILD_KEEPS_INDEX, result) != DK_OK)
            status = error_nomem(err);
        join_table_deinit(&side.table);
    }
    dk_table_unref(rows);
    return status;
}

bool are_join_inputs(dk_value nkeys, const dk_value *tables, size_t ntables)
{
    if (nkeys.kind != DK_KIND_INT || nkeys.as.integer < 1 || nkeys.as.integer > JOIN_KEYS_MAX)
        return false;
    for (size_t i = 0; i < ntables; i++) {
        if (tables[i].kind != DK_KIND_TABLE || tables[i].as.table->ncolumns < nkeys.as.integer)
            return false;
        for (int64_t k = 0; k < nkeys.as.integer; k++) {
            if (tables[i].as.table->columns[k]->view.type == DK_CATEGORY)
                return false;
        }
    }
    return ntables > 0;
}

dk_status build_hash_join(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err)
{
    if (nargs < 2 || args[1].kind != DK_KIND_INT || !are_join_inputs(args[0], args + 2, nargs - 2))
        return task_wrong_arguments(JOIN_BUILD_TASK, err);
    return build_side_of_tables(task, args, 2, nargs, (int32_t)args[0].as.integer,
                                (unsigned)args[1].as.integer &
                                    (BUILD_KEEPS_MASK | RANGE_MASK << BUILD_RANGE_SHIFT),
                                result, err);
}

/* ---- reading it ---- */

static struct column *only_column(const dk_table *table)
{
    return table->ncolumns ? table->columns[0] : NULL;
}

bool build_side_read(dk_table *const tables[BUILD_SIDE_TABLES], struct build_side *out)
{
    dk_table *rows = tables[0];
    struct join_table table = {only_column(tables[1]), only_column(tables[2]),
                               only_column(tables[3]), rows->columns};
    *out = (struct build_side){rows, table};
    return join_table_is_sound(&table) &&
           (!rows->ncolumns || rows->nrows == join_table_nrows(&table)) &&
           (!join_table_compares_keys(&table) || rows->ncolumns >= join_table_nkeys(&table));
}

bool build_side_of_value(dk_value value, struct build_side *out)
{
    dk_table *tables[BUILD_SIDE_TABLES];
    size_t count = 0;
    const dk_value *items = value.kind == DK_KIND_LIST ? dk_value_items(value, &count) : NULL;
    if (count != BUILD_SIDE_TABLES)
        return false;
    for (size_t i = 0; i < count; i++) {
        if (items[i].kind != DK_KIND_TABLE)
            return false;
        tables[i] = items[i].as.table;
    }
    return build_side_read(tables, out);
}

bool build_side_accepts(const struct build_side *side, const dk_table *probe,
                        struct view keys[JOIN_KEYS_MAX])
{
    dk_type types[JOIN_KEYS_MAX];
    int32_t nkeys = join_table_nkeys(&side->table);
    if (probe->ncolumns < nkeys)
        return false;
    for (int32_t k = 0; k < nkeys; k++) {
        keys[k] = probe->columns[k]->view;
        types[k] = keys[k].type;
    }
    return join_table_accepts(&side->table, types, nkeys);
}
