/* Joins by labels of two frames that are sorted by them: which partitions of the other side each
 * partition can meet. */
#include "column/kernels/sort/ordering.h"
#include "column/kernels/sort/sort_keys.h"
#include "column/table.h"
#include "frame/ops/index/check_divisions.h"
#include "frame/ops/index/loc.h"
#include "frame/ops/join/merge.h"
#include "frame/ops/tasks.h"

/* ---- frame.near() ---- */

static bool are_divisions(dk_value value, dk_value partition, dk_type type)
{
    return value.kind == DK_KIND_TABLE && value.as.table->ncolumns == 1 &&
           value.as.table->columns[0]->view.type == type && partition.kind == DK_KIND_INT &&
           partition.as.integer >= 0 && partition.as.integer <= value.as.table->nrows - 2;
}

dk_status rows_near(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                    dk_error *err)
{
    (void)task;
    if (nargs != 3 || args[2].kind != DK_KIND_TABLE ||
        !are_divisions(args[0], args[1], table_index_storage(args[2].as.table)))
        return task_wrong_arguments("frame.near", err);
    struct column *divisions = args[0].as.table->columns[0];
    dk_table *table = args[2].as.table, *rows = NULL;
    int64_t i = args[1].as.integer, begin = 0, end = table->nrows;
    struct column *labels = table_index_column(table);
    if (!labels)
        return error_nomem(err);
    bool is_sorted = view_ascends(&labels->view);
    if (is_sorted && i > 0)
        begin = place_of_label(labels, divisions, i, false);
    if (is_sorted && i + 2 < divisions->view.nrows)
        end = place_of_label(labels, divisions, i + 1, true);
    column_unref(labels);
    if (table_slice(table, begin, end - begin, &rows) != DK_OK)
        return error_nomem(err);
    *result = dk_value_table(rows);
    return DK_OK;
}

/* ---- partitions that can meet ---- */

/* The divisions of both sides by one type; false: not known, or the labels are compared as another.
 */
static dk_status find_divisions(const struct merge *merge, dk_table *divisions[2], bool *are_known)
{
    *are_known = merge->nkeys == 1 && merge->keys[0].numbers[0] == -1 &&
                 merge->keys[0].numbers[1] == -1 &&
                 merge->compared[0] == merge->keys[0].compared[0];
    for (int side = 0; side < 2 && *are_known; side++) {
        DK_TRY(dk_frame_divisions(merge->sides[side], &divisions[side], NULL));
        *are_known = divisions[side] &&
                     divisions[side]->columns[0]->view.type == merge->compared[side]->type;
    }
    *are_known = *are_known && merge->compared[0]->type == merge->compared[1]->type &&
                 label_kind_of(merge->compared[0]->type) != LABEL_NONE;
    return DK_OK;
}

/* Writes the first and the last partition of `theirs` that each of `ours` can meet; of one that
 * meets none, the one before which it would be. Rows with the label of a division may be on both
 * sides of it. Labels that are missing are in the last partitions, which always meet. */
static void find_ranges(const dk_table *ours, const dk_table *theirs, int64_t *ranges)
{
    static const struct ordering ascending = {.nkeys = 1};
    int64_t n = ours->nrows - 1, last = theirs->nrows - 2, first = 0, end = 0;
    for (int64_t i = 0; i < n; i++) {
        while (first < last &&
               ordering_compare(&ascending, theirs->columns, first + 1, ours->columns, i) < 0)
            first++;
        if (end < first)
            end = first;
        while (end < last &&
               ordering_compare(&ascending, theirs->columns, end + 1, ours->columns, i + 1) <= 0)
            end++;
        ranges[2 * i] = first;
        ranges[2 * i + 1] = i + 1 < n ? end : last;
    }
}

dk_status join_find_ranges(struct merge *merge, int theirs, const int64_t **numbers,
                           size_t *nnumbers)
{
    dk_table *divisions[2] = {NULL};
    bool are_known = false;
    dk_status status = find_divisions(merge, divisions, &are_known);
    if (status == DK_OK && are_known) {
        size_t count = 2 * (size_t)(divisions[1 - theirs]->nrows - 1);
        int64_t *all = arena_alloc(&merge->arena, count * sizeof(*all));
        if (all)
            find_ranges(divisions[1 - theirs], divisions[theirs], all);
        if (all && may_exceed_divisions(merge->sides[1 - theirs].expression->rows))
            all[0] = 0;
        status = all ? DK_OK : DK_ENOMEM;
        *numbers = all;
        *nnumbers = count;
    }
    dk_table_unref(divisions[0]);
    dk_table_unref(divisions[1]);
    return status;
}
