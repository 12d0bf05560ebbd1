#include "frame/ops/sort/top.h"

#include <stdlib.h>

#include "column/kernels/sort/ordering.h"
#include "column/kernels/sort/top_k.h"
#include "column/logical/types.h"
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/expr/unset.h"
#include "frame/ops/distinct/thin.h"
#include "frame/ops/tasks.h"

/* ---- the task ---- */

struct top {
    const struct ordering *ordering;
    struct column *const *keys;
    int64_t *rows; /* sorted */
    int64_t nrows;
};

static bool are_equal(const struct top *top, int64_t i, int64_t j)
{
    return ordering_compare(top->ordering, top->keys, top->rows[i], top->keys, top->rows[j]) == 0;
}

/* The last of equal rows first, as far as the first `n` need it. */
static void turn_equal_rows(struct top *top, int64_t n)
{
    for (int64_t start = 0, end; start < n && start < top->nrows; start = end) {
        for (end = start + 1; end < top->nrows && are_equal(top, start, end);)
            end++;
        for (int64_t i = start, j = end - 1; i < j; i++, j--) {
            int64_t row = top->rows[i];
            top->rows[i] = top->rows[j];
            top->rows[j] = row;
        }
    }
}

/* How many of the sorted rows are taken. */
static int64_t count_taken(struct top *top, int64_t n, int64_t keep)
{
    if (keep == DK_KEEP_LAST)
        turn_equal_rows(top, n);
    if (n >= top->nrows)
        return top->nrows;
    while (keep == DK_KEEP_ALL && n && n < top->nrows && are_equal(top, n - 1, n))
        n++;
    return n;
}

static int compare_rows(const void *a, const void *b)
{
    int64_t left = *(const int64_t *)a, right = *(const int64_t *)b;
    return (left > right) - (left < right);
}

/* The integer arguments of frame.top(). */
enum {
    TOP_N,
    TOP_KEEP, /* which of equal rows: a dk_keep */
    TOP_NKEYS,
    TOP_DESCENDING, /* one bit a key */
    TOP_MISSING_FIRST,
    TOP_RENUMBERS, /* the index of the result counts its rows */
    TOP_NUMBERS
};

static struct ordering ordering_of_top(const int64_t *numbers)
{
    struct ordering ordering = {.nkeys = (int32_t)numbers[TOP_NKEYS],
                                .missing_first = numbers[TOP_MISSING_FIRST] != 0};
    for (int32_t i = 0; i < ordering.nkeys; i++)
        ordering.descends[i] = (uint64_t)numbers[TOP_DESCENDING] >> i & 1;
    return ordering;
}

/* `rows` has room for all. Before the last task rows stay in their order, which tells equal ones
 * apart. */
static dk_status take_top(dk_table *table, const int64_t *numbers, bool is_last, int64_t *rows,
                          dk_table **out, dk_error *err)
{
    struct ordering ordering = ordering_of_top(numbers);
    if (ordering_sort(table->memory, &ordering, table->columns, table->nrows, rows) != DK_OK)
        return error_nomem(err);
    struct top top = {&ordering, table->columns, rows, table->nrows};
    int64_t count = count_taken(&top, numbers[TOP_N], numbers[TOP_KEEP]);
    if (!is_last)
        qsort(rows, (size_t)count, sizeof(*rows), compare_rows);
    return table_take(table, is_last ? ordering.nkeys : 0, rows, count,
                      is_last && numbers[TOP_RENUMBERS], out, err);
}

static dk_status find_candidates(const dk_table *table, const int64_t *numbers, int64_t *rows,
                                 int64_t *count)
{
    struct ordering ordering = ordering_of_top(numbers);
    struct top_k top;
    dk_status status = top_k_init(&top, table->memory, table->nrows, numbers[TOP_N]);
    for (int32_t i = 0; status == DK_OK && i < ordering.nkeys; i++)
        top_k_add_key(&top, &table->columns[i]->view, ordering.descends[i], ordering.missing_first);
    if (status == DK_OK)
        top_k_rows(&top, rows);
    *count = top.ncandidates;
    top_k_deinit(&top);
    return status;
}

/* Only the rows that a heap leaves are sorted. */
static dk_status take_top_of_candidates(dk_table *table, const int64_t *numbers, bool is_last,
                                        int64_t *rows, dk_table **out, dk_error *err)
{
    dk_table *candidates = NULL;
    int64_t count = 0;
    if (find_candidates(table, numbers, rows, &count) != DK_OK)
        return error_nomem(err);
    if (count > table->nrows / 2)
        return take_top(table, numbers, is_last, rows, out, err);
    DK_TRY(table_take(table, 0, rows, count, false, &candidates, err));
    dk_status status = take_top(candidates, numbers, is_last, rows, out, err);
    dk_table_unref(candidates);
    return status;
}

dk_status keep_top(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                   dk_error *err)
{
    bool is_last;
    int64_t numbers[TOP_NUMBERS];
    dk_table *whole = NULL, *out = NULL;
    (void)task;
    DK_TRY(thin_arguments("frame.top", args, nargs, &is_last, numbers, TOP_NUMBERS, &whole, err));
    size_t nbytes = ((size_t)whole->nrows + 1) * sizeof(int64_t);
    int64_t *rows = memory_alloc(whole->memory, nbytes);
    dk_status status;
    if (!rows)
        status = error_nomem(err);
    else if (numbers[TOP_N] < 0 || numbers[TOP_NKEYS] < 1 || numbers[TOP_NKEYS] > whole->ncolumns ||
             numbers[TOP_NKEYS] >= ORDERING_MAX)
        status = task_wrong_arguments("frame.top", err);
    else
        status = take_top_of_candidates(whole, numbers, is_last, rows, &out, err);
    memory_free(whole->memory, rows, nbytes);
    dk_table_unref(whole);
    if (status == DK_OK)
        *result = dk_value_table(out);
    return status;
}

/* ---- the operator ---- */

static dk_status emit_top(struct regroup_job *job)
{
    const struct top_k_parameters *top_k = &job->regroup->top_k;
    int64_t numbers[TOP_NUMBERS] = {[TOP_N] = top_k->limit,
                                    [TOP_KEEP] = top_k->keep,
                                    [TOP_NKEYS] = top_k->ordering.nkeys,
                                    [TOP_MISSING_FIRST] = top_k->ordering.missing_first,
                                    [TOP_RENUMBERS] = top_k->ignores_index};
    for (int32_t i = 0; i < top_k->ordering.nkeys; i++)
        numbers[TOP_DESCENDING] |= (int64_t)top_k->ordering.descends[i] << i;
    return thin_partitions(job, "frame.top", numbers, TOP_NUMBERS);
}

static bool top_numbers_rows(const struct regroup *regroup)
{
    return regroup->top_k.ignores_index;
}

static struct token top_token(const struct regroup *regroup)
{
    const struct top_k_parameters *top_k = &regroup->top_k;
    return token_mix(ordering_token(&top_k->ordering),
                     TOKEN_OF_FIELDS(top_k->limit, top_k->keep, top_k->ignores_index));
}

const struct row_operator top_operator = {
    .name = "top",
    .task_name = "top-k",
    .emit = emit_top,
    .needs_all = true,
    .kind = OPERATOR_SELECT,
    .numbers_rows = top_numbers_rows,
    .token = top_token,
};

static dk_frame top_by(dk_frame frame, const struct col *const *keys,
                       const struct top_k_parameters *top_k)
{
    const struct dk_expression *expression = frame.expression;
    int32_t nkeys = top_k->ordering.nkeys;
    dk_frame input = regroup_input(frame, keys, nkeys);
    if (input.expression->error)
        return input;
    struct regroup regroup = {
        .operator= & top_operator,
        .inputs = &input.expression,
        .ninputs = 1,
        .nkeys = nkeys,
        .top_k = *top_k,
    };
    struct rowset wanted = {
        .npartitions = 1,
        .index_type = expression->rows->index_type,
        .index_fields = expression->rows->index_fields,
        .regroup = &regroup,
    };
    return regroup_frame(frame.dk, &wanted, expression);
}

static dk_frame check_top(dk_frame frame, const char *what, int64_t n, dk_names by, dk_keep keep)
{
    const struct dk_expression *expression = frame.expression;
    if (expression->error)
        return frame;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "%s works on frames and series", what);
    if (expression->shape == SHAPE_FRAME && (!by.count || by.count >= ORDERING_MAX))
        return frame_fail(frame.dk, DK_EINVAL, "%s: `by` takes 1 to %d columns, not %zu", what,
                          ORDERING_MAX - 1, by.count);
    if (keep != DK_KEEP_FIRST && keep != DK_KEEP_LAST && keep != DK_KEEP_ALL)
        return frame_fail(frame.dk, DK_EINVAL, "%s: keep must be first, last or all", what);
    if (n < 0)
        return frame_fail(frame.dk, DK_EINVAL, "%s: the number of rows must not be negative", what);
    return frame;
}

static dk_frame top(dk_frame frame, const char *what, int64_t n, dk_names by, dk_keep keep,
                    bool descends)
{
    const struct col *keys[ORDERING_MAX];
    frame = check_top(frame, what, n, by, keep);
    if (frame.expression->error)
        return frame;
    int32_t nkeys = frame.expression->shape == SHAPE_FRAME ? (int32_t)by.count : 1;
    for (int32_t i = 0; i < nkeys; i++) {
        dk_frame key =
            frame.expression->shape == SHAPE_FRAME ? pick_column(frame, by.names[i]) : frame;
        if (key.expression->error)
            return key;
        keys[i] = key.expression->columns[0];
        dk_type stored = type_base(keys[i]->type);
        if ((stored == DK_TEXT && !type_is_decimal(keys[i]->type)) || stored == DK_CATEGORY)
            return frame_fail(frame.dk, DK_ETYPE,
                              "%s: column '%s' is %s, and numbers or timestamps are needed: "
                              "sort_values() sorts by any column",
                              what, key.expression->names[0] ? key.expression->names[0] : "",
                              dk_type_name(keys[i]->type));
    }
    struct top_k_parameters top_k = {.ordering = {.nkeys = nkeys}, .limit = n, .keep = keep};
    for (int32_t i = 0; i < nkeys; i++)
        top_k.ordering.descends[i] = descends;
    return top_by(frame, keys, &top_k);
}

dk_frame dk_nlargest(dk_frame frame, int64_t n, dk_names by, dk_keep keep)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, top(frame, "nlargest", n, by, keep, true));
}

dk_frame dk_nsmallest(dk_frame frame, int64_t n, dk_names by, dk_keep keep)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, top(frame, "nsmallest", n, by, keep, false));
}
