/* What the tasks of an exchange do to move rows: partitions are split, and parts gathered. */
#include "column/parallel_tables.h"
#include "column/vec.h"
#include "frame/ops/shuffle/exchange.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/shuffle/shares.h"
#include "frame/ops/shuffle/shuffle_input.h"
#include "frame/ops/tasks.h"
#include "graph/context.h"
#include "graph/task_parallel.h"
#include "graph/value.h"

/* ---- frame.split() ---- */

/* Where rows may go to disk or travel, they are copied part after part, as they are going to be
 * read. Otherwise it is enough that the task of each part copies them: they stay. */
static dk_status give_shares(const struct shares *shares, bool stay, dk_value *result,
                             dk_error *err)
{
    const dk_table *table = shares->table;
    if (!shares->rows || stay)
        return shares_value(table->memory, shares, result, err);
    struct shares arranged = *shares;
    arranged.rows = NULL;
    DK_TRY(table_take(table, 0, shares->rows->view.data, shares->rows->view.nrows, !table->index,
                      &arranged.table, err));
    dk_status status = shares_value(table->memory, &arranged, result, err);
    dk_table_unref(arranged.table);
    return status;
}

/* The parts behind the last bound are empty. */
static dk_status list_by_bounds(const struct exchange_split *split, const dk_table *table,
                                int64_t *starts, struct column **rows, dk_error *err)
{
    for (int64_t i = split->bounds.count + 2; i <= split->nparts; i++)
        starts[i] = table->nrows;
    return split_rows(&split->ordering, table, &split->bounds, split->ordinal, starts, rows, err);
}

static dk_status split_into(const struct exchange_split *split, struct shares *shares,
                            dk_error *err)
{
    struct vec starts;
    vec_init(&starts, shares->table->memory, DK_INT64);
    dk_status status = vec_reset(&starts, split->nparts + 1) == DK_OK ? DK_OK : error_nomem(err);
    if (status == DK_OK)
        status = (split->list_rows ? split->list_rows : list_by_bounds)(
            split, shares->table, starts.data, &shares->rows, err);
    if (status == DK_OK && vec_freeze(&starts, &shares->starts) != DK_OK)
        status = error_nomem(err);
    vec_deinit(&starts);
    return status;
}

/* Whether the labels are numbers that count up from the first one. */
static bool count_up(const dk_table *table, int64_t *first)
{
    *first = 0;
    if (!table->index)
        return true;
    const struct view *view = &table->index->view;
    const int64_t *labels = view->data;
    if (view->type != DK_INT64 || view->validity || !table->nrows ||
        labels[0] > INT64_MAX - table->nrows)
        return false;
    *first = labels[0];
    for (int64_t i = 1; i < table->nrows; i++)
        if (labels[i] != *first + i)
            return false;
    return true;
}

/* The partition with the labels that its rows keep when they are sorted: numbers that count up are
 * not written down if the rows `stay`, and what gets others needs none. */
static dk_status label_shares(dk_table *table, enum sorted_labels labels, bool stay,
                              struct shares *out)
{
    if (labels != SORTED_LABELS)
        return table_relabel(table, 0, INDEX_UNNAMED, NULL, &out->table);
    if (stay && count_up(table, &out->first_label)) {
        out->has_first_label = true;
        return table_relabel(table, 0, table->index_fields, NULL, &out->table);
    }
    struct column *index = table_index_column(table);
    dk_status status =
        index ? table_relabel(table, 0, table->index_fields, index, &out->table) : DK_ENOMEM;
    column_unref(index);
    return status;
}

static void drop_shares(struct shares *shares)
{
    dk_table_unref(shares->table);
    column_unref(shares->starts);
    column_unref(shares->rows);
    column_unref(shares->parts);
}

dk_status exchange_split_table(const struct exchange_split *split, dk_table *table,
                               dk_value *result, dk_error *err)
{
    struct shares shares = {.are_shards = split->width == WIDTH_OF_SHARDS,
                            .is_first = split->is_first};
    bool stay = !shares.are_shards && memory_is_plenty(table->memory);
    if (label_shares(table, split->labels, stay && split->width == 1, &shares) != DK_OK)
        return error_nomem(err);
    dk_status status = split_into(split, &shares, err);
    if (status == DK_OK && split->width > 1 &&
        shares_widen(&shares, split->nparts, split->width) != DK_OK)
        status = error_nomem(err);
    if (status == DK_OK)
        status = give_shares(&shares, stay, result, err);
    drop_shares(&shares);
    return status;
}

enum {
    SPLIT_ORDER,
    SPLIT_LABELS,
    SPLIT_PARTITION,
    SPLIT_PARTS,
    SPLIT_WIDTH,
    SPLIT_BOUNDS,
    SPLIT_TABLE,
    SPLIT_FIRST, /* of shards only: the number of the first partition of this input */
    SPLIT_NARGS
};

dk_status split_partition(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err)
{
    struct exchange_split split = {.list_rows = NULL};
    (void)task;
    if (nargs < SPLIT_FIRST ||
        nargs != (args[SPLIT_WIDTH].as.integer == WIDTH_OF_SHARDS ? SPLIT_NARGS : SPLIT_FIRST) ||
        !read_order(args[SPLIT_ORDER], &split.ordering) ||
        !read_sorted_labels(args[SPLIT_LABELS], &split.labels) ||
        !is_partition_number(args[SPLIT_PARTITION]) || !is_number(args[SPLIT_PARTS], INT32_MAX) ||
        !is_number(args[SPLIT_WIDTH], INT32_MAX) ||
        !read_bounds(args[SPLIT_BOUNDS], &split.ordering, args[SPLIT_TABLE], &split.bounds) ||
        split.bounds.count >= args[SPLIT_PARTS].as.integer)
        return task_wrong_arguments("frame.split", err);
    split.ordinal = ORDINAL(args[SPLIT_PARTITION].as.integer, 0);
    split.nparts = args[SPLIT_PARTS].as.integer;
    split.width = args[SPLIT_WIDTH].as.integer;
    split.is_first =
        nargs == SPLIT_NARGS && args[SPLIT_PARTITION].as.integer == args[SPLIT_FIRST].as.integer;
    return exchange_split_table(&split, args[SPLIT_TABLE].as.table, result, err);
}

/* ---- the shares of many ---- */

dk_status bundle_splits(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err)
{
    for (size_t i = 0; i < nargs; i++)
        dk_value_ref(args[i]);
    return value_list(task->context->memory, args, nargs, result) == DK_OK ? DK_OK
                                                                           : error_nomem(err);
}

/* The splits in a bundle, or else `values`. A split begins with a table. */
static const dk_value *open_bundle(const dk_value *values, size_t *count)
{
    size_t nitems = 0;
    const dk_value *items = *count == 1 ? dk_value_items(values[0], &nitems) : NULL;
    if (!items || !nitems || items[0].kind != DK_KIND_LIST)
        return values;
    *count = nitems;
    return items;
}

/* What is made of some shares, of which there is at least one. */
typedef dk_status share_user(struct memory *memory, const struct share *shares, size_t nshares,
                             const void *self, dk_value *out, dk_error *err);

static dk_status use_values(struct memory *memory, const dk_value *values, size_t count,
                            int64_t number, bool is_wide, share_user *use, const void *self,
                            dk_value *out, dk_error *err)
{
    size_t nbytes = count * sizeof(struct share), nshares = 0;
    struct share *shares = memory_alloc(memory, nbytes);
    if (!shares)
        return error_nomem(err);
    dk_status status = shares_take(values, count, number, is_wide, shares, &nshares, err);
    if (status == DK_OK)
        status = use(memory, shares, nshares, self, out, err);
    for (size_t i = 0; i < nshares; i++)
        share_drop(&shares[i]);
    memory_free(memory, shares, nbytes);
    return status;
}

static dk_status use_shares(dk_task *task, const dk_value *values, size_t count, int64_t number,
                            bool is_wide, share_user *use, const void *self, dk_value *out,
                            dk_error *err)
{
    struct memory *memory = task->context->memory;
    struct shuffle_input input;
    struct vector tables;
    if (!shuffle_input_open(task, values, count, &input)) {
        values = open_bundle(values, &count);
        return use_values(memory, values, count, number, is_wide, use, self, out, err);
    }
    vector_init(&tables, memory, sizeof(dk_value));
    dk_status status =
        shuffle_read(&input, shuffle_buckets(&input, number, number + 1), &tables, err);
    if (status == DK_OK)
        status = use_values(memory, tables.data, tables.count, 0, is_wide, use, self, out, err);
    drop_values(&tables);
    return status;
}

/* The rows of all, as column_collect() wants them.   Ownership: a block for memory_free(). */
static struct table_rows *rows_of_shares(struct memory *memory, const struct share *shares,
                                         size_t nshares)
{
    struct table_rows *rows = memory_alloc(memory, nshares * sizeof(*rows));
    for (size_t i = 0; rows && i < nshares; i++)
        rows[i] = shares[i].rows;
    return rows;
}

static dk_status join_shares(struct memory *memory, const struct share *shares, size_t nshares,
                             const void *self, dk_value *out, dk_error *err)
{
    dk_table *joined = NULL;
    struct table_rows *rows = rows_of_shares(memory, shares, nshares);
    (void)self;
    if (!rows)
        return error_nomem(err);
    dk_status status = table_collect(memory, rows, nshares, &joined, err);
    memory_free(memory, rows, nshares * sizeof(*rows));
    if (status == DK_OK)
        *out = dk_value_table(joined);
    return status;
}

dk_status exchange_join(dk_task *task, const dk_value *splits, size_t count, int64_t part,
                        dk_table **out, dk_error *err)
{
    dk_value joined = dk_value_null();
    DK_TRY(use_shares(task, splits, count, part, false, join_shares, NULL, &joined, err));
    *out = joined.as.table;
    return DK_OK;
}

/* ---- frame.gather() ---- */

struct wanted_order {
    struct ordering ordering;
    enum sorted_labels labels;
    const dk_task *task;
};

/* A sort makes about as many partitions as it takes. */
static dk_status sort_shares(struct memory *memory, const struct share *shares, size_t nshares,
                             const void *self, dk_value *out, dk_error *err)
{
    const struct wanted_order *wanted = self;
    dk_table *sorted = NULL;
    if (shares->rows.table->ncolumns < wanted->ordering.nkeys)
        return task_wrong_arguments("frame.gather", err);
    struct table_rows *rows = rows_of_shares(memory, shares, nshares);
    if (!rows)
        return error_nomem(err);
    const struct parallel parallel = task_parallel(wanted->task, (int64_t)nshares);
    dk_status status = sort_rows_in_parallel(&wanted->ordering, &parallel, rows, nshares,
                                             wanted->labels, &sorted, err);
    memory_free(memory, rows, nshares * sizeof(*rows));
    if (status == DK_OK)
        *out = dk_value_table(sorted);
    return status;
}

dk_status exchange_sort_shards(const dk_task *task, const struct ordering *ordering,
                               const struct vector *tables, dk_table **out, dk_error *err)
{
    const dk_value *shards = tables->data;
    const struct wanted_order wanted = {
        *ordering, shards->as.table->index ? SORTED_LABELS : SORTED_NUMBERED, task};
    dk_value sorted = dk_value_null();
    DK_TRY(use_values(tables->memory, shards, tables->count, 0, false, sort_shares, &wanted,
                      &sorted, err));
    *out = sorted.as.table;
    return DK_OK;
}

dk_status gather_parts(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    struct wanted_order wanted = {.task = task};
    if (nargs < 4 || !read_order(args[0], &wanted.ordering) ||
        !read_sorted_labels(args[1], &wanted.labels) || !is_number(args[2], INT32_MAX))
        return task_wrong_arguments("frame.gather", err);
    return use_shares(task, args + 3, nargs - 3, args[2].as.integer, false, sort_shares, &wanted,
                      result, err);
}

dk_status gather_numbered_parts(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                                dk_error *err)
{
    struct shuffle_input input;
    dk_value numbering[] = {dk_value_null(), dk_value_null()};
    if (nargs < 4 || !shuffle_input_open(task, args + 3, nargs - 3, &input))
        return task_wrong_arguments("frame.gather_numbered", err);
    DK_TRY(gather_parts(task, args, nargs, &numbering[1], err));
    numbering[0] = dk_value_int(shuffle_rows_before(&input, args[2].as.integer));
    dk_status status = number_rows(task, numbering, 2, result, err);
    dk_value_unref(numbering[1]);
    return status;
}

/* ---- frame.resplit() ---- */

/* The parts of a share of `width`, which begins with part `first`. */
struct wide_share {
    int64_t first;
    int64_t width;
};

/* Numbers the parts of all shares from that one on. */
static bool number_parts(const struct share *shares, size_t nshares, const struct wide_share *wide,
                         int32_t *out)
{
    uint32_t most = 0;
    for (size_t i = 0; i < nshares; i++) {
        const int32_t *parts = shares[i].parts->view.data;
        for (int64_t row = 0; row < shares[i].rows.nrows; row++) {
            uint32_t part = (uint32_t)parts[row] - (uint32_t)wide->first;
            most = part > most ? part : most;
            *out++ = (int32_t)part;
        }
    }
    return most < wide->width;
}

static dk_status order_shares(struct shares *made, const struct share *shares, size_t nshares,
                              const struct wide_share *wide, dk_error *err)
{
    struct vec starts;
    struct memory *memory = made->table->memory;
    size_t nbytes = (size_t)made->table->nrows * sizeof(int32_t);
    int32_t *parts = memory_alloc_bulk(memory, nbytes);
    vec_init(&starts, memory, DK_INT64);
    dk_status status =
        parts && vec_reset(&starts, wide->width + 1) == DK_OK ? DK_OK : error_nomem(err);
    if (status == DK_OK && !number_parts(shares, nshares, wide, parts))
        status = task_wrong_arguments("frame.resplit", err);
    if (status == DK_OK && (order_by_part(memory, parts, made->table->nrows, wide->width,
                                          starts.data, &made->rows) != DK_OK ||
                            vec_freeze(&starts, &made->starts) != DK_OK))
        status = error_nomem(err);
    vec_deinit(&starts);
    memory_free(memory, parts, nbytes);
    return status;
}

static dk_status split_shares(struct memory *memory, const struct share *shares, size_t nshares,
                              const void *self, dk_value *out, dk_error *err)
{
    struct shares made = {.table = NULL};
    dk_value joined = dk_value_null();
    DK_TRY(join_shares(memory, shares, nshares, NULL, &joined, err));
    made.table = joined.as.table;
    dk_status status = order_shares(&made, shares, nshares, self, err);
    if (status == DK_OK)
        status = give_shares(&made, memory_is_plenty(memory), out, err);
    drop_shares(&made);
    return status;
}

dk_status split_again(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                      dk_error *err)
{
    if (nargs < 3 || !is_number(args[0], INT32_MAX) || !is_number(args[1], INT32_MAX) ||
        !args[1].as.integer)
        return task_wrong_arguments("frame.resplit", err);
    struct wide_share wide = {args[0].as.integer * args[1].as.integer, args[1].as.integer};
    return use_shares(task, args + 2, nargs - 2, args[0].as.integer, true, split_shares, &wide,
                      result, err);
}
