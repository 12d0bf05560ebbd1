/* Which indexes only count the rows. Other libraries would take such an index for data. */
#include <string.h>

#include "frame/batches.h"
#include "frame/optimize/dag.h"
#include "frame/optimize/required.h"

/* From 0, perhaps anew at any row. `*next` is the label that would continue the rows before. */
static bool labels_count(const dk_table *table, int64_t first_label, int64_t *next)
{
    if (!table->index) {
        *next = first_label + table->nrows;
        return true;
    }
    const struct view *view = &table->index->view;
    const int64_t *labels = view->data;
    if (view->type != DK_INT64 || view->validity)
        return false;
    for (int64_t i = 0; i < table->nrows; *next = labels[i++] + 1)
        if (labels[i] && labels[i] != *next)
            return false;
    return true;
}

/* Only the labels of tables at hand can be looked at. */
static bool source_counts_rows(const struct source *source)
{
    bool counts = true;
    int64_t next = 0;
    int32_t npartitions = source_is_read(source) ? 0 : source->type->npartitions(source);
    for (int32_t i = 0; counts && i < npartitions; i++) {
        dk_value rows = dk_value_null();
        int64_t first_label = 0;
        counts = source->type->partition(source, i, &first_label, &rows) == DK_OK &&
                 (rows.kind != DK_KIND_TABLE || labels_count(rows.as.table, first_label, &next));
        dk_value_unref(rows);
    }
    return counts;
}

static bool operator_keeps_labels(const struct rowset *rows)
{
    enum operator_kind kind = operator_kind_of(rows);
    const char *name = rows->regroup->operator->name;
    if (strcmp(name, "set_index") == 0)
        return false;
    if (strcmp(name, "partitions") == 0) /* those of a table would not begin with 0 */
        return rows->regroup->inputs[0]->rows->kind == ROWS_MAP;
    return rows->is_beside || kind == OPERATOR_CONCAT || kind == OPERATOR_MATERIALIZE ||
           kind == OPERATOR_LIMIT || strcmp(name, "repartition") == 0;
}

/* A function of partitions is taken to keep their labels. */
static bool rowset_counts_rows(const struct rowset *rows)
{
    if (rows->index_name || rows->index_type != DK_INT64)
        return false;
    if (rows->numbered || (rows->regroup && operator_numbers_rows(rows)))
        return true;
    if (rows->kind == ROWS_SOURCE)
        return source_counts_rows(rows->source);
    if (rows->kind == ROWS_MAP)
        return rowset_counts_rows(rows->left);
    if (!rows->regroup || !operator_keeps_labels(rows))
        return false;
    int32_t ninputs = operator_kind_of(rows) == OPERATOR_CONCAT ? rows->regroup->ninputs : 1;
    for (int32_t i = 0; i < ninputs; i++)
        if (!rowset_counts_rows(rows->regroup->inputs[i]->rows))
            return false;
    return true;
}

bool index_only_counts_rows(dk_frame frame)
{
    return rowset_counts_rows(frame.expression->rows);
}
