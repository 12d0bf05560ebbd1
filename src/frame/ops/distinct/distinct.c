/* Rows that differ in a key, and how many are equal. */
#include <cdask/distinct.h>

#include <string.h>

#include "column/kernels/hash/distinct.h"
#include "column/kernels/sort/row_key.h"
#include "frame/expr/build.h"
#include "frame/plan/emission.h"
#include "frame/ops/distinct/distinct.h"
#include "frame/ops/make_table.h"
#include "frame/ops/tasks.h"
#include "frame/ops/distinct/thin.h"
#include "frame/expr/unset.h"

/* ---- the task ---- */

/* What it is told: which rows are kept, how many columns are keys, which column counts rows (-1:
 * none), and whether rows are numbered at the end. */
enum { DISTINCT_KEEP, DISTINCT_NKEYS, DISTINCT_COUNTS, DISTINCT_RENUMBERS, DISTINCT_NUMBERS };

/* Rows of a table from column `first` on, with what `counts` has in column `counted`. */
struct kept_rows {
    const dk_table *table;
    int32_t first;
    int32_t counted;
    const int64_t *rows;
    const int64_t *counts;
    int64_t nrows;
};

static dk_status take_column(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct kept_rows *kept = self;
    struct memory *memory = kept->table->memory;
    if (kept->first + i != kept->counted)
        return column_take(memory, &kept->table->columns[kept->first + i]->view, kept->rows,
                           kept->nrows, out, err);
    struct view counts = {.type = DK_INT64, .nrows = kept->nrows, .data = kept->counts};
    return column_copy(memory, &counts, out, err);
}

static dk_status take_labels(const struct kept_rows *kept, bool renumber, struct column **out,
                             dk_error *err)
{
    struct memory *memory = kept->table->memory;
    struct column *labels =
        renumber ? column_range(memory, 0, kept->nrows) : table_index_column(kept->table);
    *out = NULL;
    if (!labels)
        return error_nomem(err);
    if (renumber) {
        *out = labels;
        return DK_OK;
    }
    dk_status status = column_take(memory, &labels->view, kept->rows, kept->nrows, out, err);
    column_unref(labels);
    return status;
}

static dk_status make_kept(const struct kept_rows *kept, bool renumber, dk_table **out,
                           dk_error *err)
{
    struct column *labels = NULL;
    DK_TRY(take_labels(kept, renumber, &labels, err));
    dk_status status = make_table(kept->table, labels, kept->table->ncolumns - kept->first,
                                  take_column, kept, out, err);
    column_unref(labels);
    return status;
}

/* Only now is it known which rows have no equal one anywhere. */
static int64_t drop_repeated(int64_t *rows, int64_t *counts, int64_t nrows)
{
    int64_t n = 0;
    for (int64_t i = 0; i < nrows; i++) {
        rows[n] = rows[i];
        counts[n] = counts[i];
        n += counts[i] == 1;
    }
    return n;
}

/* `rows` and `counts`, which the rows are told by, have room for all of the table. */
static dk_status choose_rows(struct kept_rows *kept, const struct distinct_keys *keys,
                             bool keeps_last, int64_t *rows, int64_t *counts, dk_error *err)
{
    const dk_table *table = kept->table;
    const int64_t *before = kept->counted < 0 ? NULL : table->columns[kept->counted]->view.data;
    dk_status status =
        distinct_rows(table->memory, keys, before, keeps_last, rows, counts, &kept->nrows);
    if (status == DK_EOVERFLOW)
        return error_set(err, status, "there are too many different rows for one table");
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* `rows` and `counts` have room for all rows. */
static dk_status thin(const dk_table *table, const int64_t *numbers, bool is_last, int64_t *rows,
                      int64_t *counts, dk_table **out, dk_error *err)
{
    int64_t counted = numbers[DISTINCT_COUNTS];
    struct kept_rows kept = {
        .table = table, .counted = (int32_t)counted, .rows = rows, .counts = counts};
    const struct distinct_keys keys = {&table->columns[0]->view, 1};
    DK_TRY(choose_rows(&kept, &keys, numbers[DISTINCT_KEEP] == DK_KEEP_LAST, rows, counts, err));
    if (is_last && numbers[DISTINCT_KEEP] == DK_KEEP_NONE)
        kept.nrows = drop_repeated(rows, counts, kept.nrows);
    kept.first = is_last ? (int32_t)numbers[DISTINCT_NKEYS] : 0;
    return make_kept(&kept, is_last && numbers[DISTINCT_RENUMBERS], out, err);
}

static bool fits(const dk_table *table, const int64_t *numbers)
{
    int64_t nkeys = numbers[DISTINCT_NKEYS], counted = numbers[DISTINCT_COUNTS];
    return nkeys >= 1 && nkeys <= table->ncolumns && counted >= -1 && counted < table->ncolumns &&
           (counted < 0 || table->columns[counted]->view.type == DK_INT64);
}

dk_status keep_distinct(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err)
{
    bool is_last;
    int64_t numbers[DISTINCT_NUMBERS];
    dk_table *whole = NULL, *out = NULL;
    (void)task;
    DK_TRY(thin_arguments("frame.distinct", args, nargs, &is_last, numbers, DISTINCT_NUMBERS,
                          &whole, err));
    bool is_one = nargs == DISTINCT_NUMBERS + 2, hardly_repeats = false;
    if (is_one && !is_last && fits(whole, numbers) &&
        distinct_hardly_repeats(whole->memory, &(struct distinct_keys){&whole->columns[0]->view, 1},
                                &hardly_repeats) == DK_OK &&
        hardly_repeats) { /* a copy of most rows is no gain */
        *result = dk_value_table(whole);
        return DK_OK;
    }
    size_t nbytes = ((size_t)whole->nrows + 1) * sizeof(int64_t);
    int64_t *rows = memory_alloc(whole->memory, nbytes);
    int64_t *counts = memory_alloc(whole->memory, nbytes);
    dk_status status;
    if (!rows || !counts)
        status = error_nomem(err);
    else if (!fits(whole, numbers))
        status = task_wrong_arguments("frame.distinct", err);
    else
        status = thin(whole, numbers, is_last, rows, counts, &out, err);
    memory_free(whole->memory, counts, nbytes);
    memory_free(whole->memory, rows, nbytes);
    dk_table_unref(whole);
    if (status == DK_OK)
        *result = dk_value_table(out);
    return status;
}

/* ---- rows that differ in several columns ---- */

/* The rows of a table that are kept of those that are equal in its first columns. */
struct rows_by_columns {
    struct kept_rows kept; /* `rows` NULL: all of them */
    struct column *key;    /* the first columns as one */
};

static dk_status make_beside_key(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct rows_by_columns *by = self;
    const struct kept_rows *kept = &by->kept;
    if (i && kept->rows)
        return take_column(kept, i - 1, out, err);
    *out = column_ref(i ? kept->table->columns[kept->first + i - 1] : by->key);
    return DK_OK;
}

/* Writes the key of each row that is kept. */
static dk_status join_keys(const struct kept_rows *kept, const struct distinct_keys *keys,
                           struct column **out, dk_error *err)
{
    struct memory *memory = kept->table->memory;
    const struct view *parts[ROW_KEY_MAX];
    struct column *taken[ROW_KEY_MAX] = {NULL};
    struct vec texts;
    dk_status status = DK_OK;
    vec_init(&texts, memory, DK_TEXT);
    for (int32_t i = 0; i < keys->ncolumns && status == DK_OK; i++) {
        parts[i] = &keys->columns[i];
        if (kept->rows)
            status = column_take(memory, parts[i], kept->rows, kept->nrows, &taken[i], err);
        if (taken[i])
            parts[i] = &taken[i]->view;
    }
    if (status == DK_OK)
        status = row_key_pack(parts, keys->ncolumns, true, &texts, err);
    if (status == DK_OK && vec_freeze(&texts, out) != DK_OK)
        status = error_nomem(err);
    for (int32_t i = 0; i < keys->ncolumns; i++)
        column_unref(taken[i]);
    vec_deinit(&texts);
    return status;
}

/* Its key, then the columns behind the first ones. */
static dk_status make_by_columns(struct kept_rows *kept, const struct distinct_keys *keys,
                                 dk_table **out, dk_error *err)
{
    struct rows_by_columns by = {.kept = *kept};
    struct column *labels = NULL;
    DK_TRY(join_keys(kept, keys, &by.key, err));
    dk_status status = DK_OK;
    if (kept->rows)
        status = take_labels(kept, false, &labels, err);
    else if (kept->table->index)
        labels = column_ref(kept->table->index);
    if (status == DK_OK)
        status = make_table(kept->table, labels, kept->table->ncolumns - kept->first + 1,
                            make_beside_key, &by, out, err);
    column_unref(labels);
    column_unref(by.key);
    return status;
}

/* Of rows that are nearly all different, all are kept: a copy of most is no gain. */
static dk_status thin_by_columns(struct kept_rows *kept, const struct distinct_keys *keys,
                                 bool keeps_last, dk_table **out, dk_error *err)
{
    struct memory *memory = kept->table->memory;
    bool hardly_repeats = false;
    if (distinct_hardly_repeats(memory, keys, &hardly_repeats) != DK_OK)
        return error_nomem(err);
    if (hardly_repeats)
        return make_by_columns(kept, keys, out, err);
    size_t nbytes = ((size_t)kept->table->nrows + 1) * sizeof(int64_t);
    int64_t *rows = memory_alloc_bulk(memory, nbytes), *counts = memory_alloc_bulk(memory, nbytes);
    dk_status status = rows && counts ? DK_OK : error_nomem(err);
    if (status == DK_OK)
        status = choose_rows(kept, keys, keeps_last, rows, counts, err);
    kept->rows = rows;
    kept->counts = counts;
    if (status == DK_OK)
        status = make_by_columns(kept, keys, out, err);
    memory_free(memory, counts, nbytes);
    memory_free(memory, rows, nbytes);
    return status;
}

dk_status keep_distinct_by(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                           dk_error *err)
{
    (void)task;
    bool are_right = nargs == 4 && args[0].kind == DK_KIND_BOOL && args[1].kind == DK_KIND_INT &&
                     args[2].kind == DK_KIND_INT && args[3].kind == DK_KIND_TABLE;
    const dk_table *table = are_right ? args[3].as.table : NULL;
    int64_t ncolumns = are_right ? args[1].as.integer : 0;
    int64_t numbers[DISTINCT_NUMBERS] = {0, ncolumns, are_right ? args[2].as.integer : 0};
    if (ncolumns > ROW_KEY_MAX || !are_right || !fits(table, numbers))
        return task_wrong_arguments("frame.distinct_by", err);
    struct view columns[ROW_KEY_MAX];
    struct distinct_keys keys = {columns, (int32_t)ncolumns};
    struct kept_rows kept = {
        .table = table, .first = (int32_t)ncolumns, .counted = (int32_t)args[2].as.integer};
    for (int32_t i = 0; i < keys.ncolumns; i++)
        columns[i] = table->columns[i]->view;
    dk_table *out = NULL;
    DK_TRY(thin_by_columns(&kept, &keys, args[0].as.boolean, &out, err));
    *result = dk_value_table(out);
    return DK_OK;
}

/* ---- the operator ---- */

/* Thins out each partition by `ncolumns` columns, which become one key. `counted` is one of the
 * columns behind them, or -1. */
static dk_status add_by_columns(struct regroup_job *job, int32_t ncolumns, int64_t counted,
                                dk_task_id *out)
{
    for (int32_t i = 0; i < job->inputs[0].ntasks; i++) {
        DK_TRY(regroup_push(job, dk_value_bool(job->regroup->distinct.keep == DK_KEEP_LAST)));
        DK_TRY(regroup_push(job, dk_value_int(ncolumns)));
        DK_TRY(regroup_push(job, dk_value_int(counted < 0 ? -1 : ncolumns + counted)));
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[i])));
        DK_TRY(regroup_add(job, "by", i, "frame.distinct_by", &out[i]));
    }
    return DK_OK;
}

static dk_status emit_distinct(struct regroup_job *job)
{
    const struct distinct_parameters *distinct = &job->regroup->distinct;
    int32_t nkeys = distinct->keep == DK_KEEP_NONE ? 2 : 1; /* the second counts duplicates */
    int32_t ncolumns = job->regroup->nkeys - nkeys + 1;
    int64_t numbers[DISTINCT_NUMBERS] = {[DISTINCT_KEEP] = distinct->keep,
                                         [DISTINCT_NKEYS] = nkeys,
                                         [DISTINCT_COUNTS] = nkeys == 2 ? 1 : -1,
                                         [DISTINCT_RENUMBERS] = distinct->ignores_index};
    for (int32_t i = 0; i < job->ncolumns; i++)
        if (job->columns[i] == distinct->count_column)
            numbers[DISTINCT_COUNTS] = nkeys + i;
    if (ncolumns == 1)
        return thin_partitions(job, "frame.distinct", numbers, DISTINCT_NUMBERS);
    int32_t ntasks = job->inputs[0].ntasks;
    dk_task_id *tables =
        arena_alloc(&job->emission->lowering->arena, (size_t)ntasks * sizeof(*tables));
    if (!tables)
        return DK_ENOMEM;
    DK_TRY(add_by_columns(job, ncolumns, numbers[DISTINCT_COUNTS] - 1, tables));
    return thin_further(job, "frame.distinct", numbers, DISTINCT_NUMBERS, tables, ntasks,
                        &job->out[0]);
}

static bool distinct_numbers_rows(const struct regroup *regroup)
{
    return regroup->distinct.ignores_index;
}

static struct token distinct_token(const struct regroup *regroup)
{
    const struct distinct_parameters *distinct = &regroup->distinct;
    return TOKEN_OF_FIELDS(distinct->keep, distinct->count_column, distinct->ignores_index);
}

static const struct row_operator distinct_operator = {
    .name = "distinct",
    .emit = emit_distinct,
    .needs_all = true,
    .kind = OPERATOR_SELECT,
    .numbers_rows = distinct_numbers_rows,
    .token = distinct_token,
};

const struct col *ones_beside(dk_frame frame)
{
    const struct col *ones = NULL;
    dk_frame one = dk_int(frame.dk, 1);
    if (!one.expression->error) {
        struct col wanted = {.kind = COL_SPREAD,
                             .type = DK_INT64,
                             .rows = frame.expression->rows,
                             .a = one.expression->columns[0]};
        ones = col_intern(frame.dk->expressions, &wanted);
    }
    dk_forget(one);
    return ones;
}

/* Whether a key is several columns as one, which are compared as they are. */
static bool joins_columns(const struct col *key)
{
    return key->kind == COL_CALL && key->function->joins_keys && key->function->op &&
           key->ninputs > 1 && key->ninputs <= ROW_KEY_MAX;
}

dk_frame distinct_frame(dk_frame frame, const struct col *key, dk_keep keep, bool ignore_index,
                        int32_t counts)
{
    const struct dk_expression *expression = frame.expression;
    const struct col *keys[ROW_KEY_MAX + 1] = {key};
    int32_t nkeys = 1, nones = keep == DK_KEEP_NONE;
    if (joins_columns(key)) {
        nkeys = key->ninputs;
        memcpy(keys, key->inputs, (size_t)nkeys * sizeof(*keys));
    }
    if (nones)
        keys[nkeys++] = ones_beside(frame);
    if (!keys[nkeys - 1])
        return frame_nomem(frame.dk);
    dk_frame input = regroup_input(frame, keys, nkeys);
    if (input.expression->error)
        return input;
    struct regroup regroup = {
        .operator= & distinct_operator,
        .inputs = &input.expression,
        .ninputs = 1,
        .nkeys = nkeys,
        .distinct = {keep, counts, ignore_index},
    };
    struct rowset wanted = {
        .npartitions = 1,
        .index_type = ignore_index ? DK_INT64 : expression->rows->index_type,
        .index_name = ignore_index ? NULL : expression->rows->index_name,
        .regroup = &regroup,
    };
    return regroup_frame(frame.dk, &wanted, expression);
}

/* ---- dk_drop_duplicates() ---- */

/* So many columns at a time become one, and those of them again. */
static dk_frame join_columns(dk_frame keys, const char *what)
{
    const struct dk_expression *expression = keys.expression;
    dk_frame parts[FUNCTION_INPUTS_MAX];
    int32_t n = expression->ncolumns, nparts = 0;
    if (!n)
        return frame_fail(keys.dk, DK_EINVAL, "%s: there is no column to compare", what);
    for (int32_t start = 0; start < n; start++) {
        if (nparts == FUNCTION_INPUTS_MAX) {
            parts[0] = call_function("row_key_with_missing", parts, (size_t)nparts);
            nparts = 1;
        }
        parts[nparts++] = frame_series(keys.dk, expression->rows, NULL, expression->columns[start]);
    }
    return nparts == 1 ? parts[0] : call_function("row_key_with_missing", parts, (size_t)nparts);
}

dk_frame row_key(dk_frame frame, const char *what, dk_names by)
{
    const struct dk_expression *expression = frame.expression;
    if (expression->error)
        return frame;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "%s works on frames and series", what);
    dk_frame keys = by.count && expression->shape == SHAPE_FRAME ? pick_columns(frame, by) : frame;
    if (keys.expression->error)
        return keys;
    return join_columns(keys, what);
}

dk_frame dk_drop_duplicates(dk_frame frame, dk_names by, dk_keep keep, bool ignore_index)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    if (keep < DK_KEEP_FIRST || keep > DK_KEEP_NONE)
        return hand_out(
            frame_fail(frame.dk, DK_EINVAL, "drop_duplicates: keep is first, last or none"));
    dk_frame key = row_key(frame, "drop_duplicates", by);
    if (key.expression->error)
        return hand_out(key);
    return hand_out(distinct_frame(frame, key.expression->columns[0], keep, ignore_index, -1));
}
