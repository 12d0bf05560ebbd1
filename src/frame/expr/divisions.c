/* Divisions: the index bounds of a frame's partitions, where they are known without reading
 * anything. */
#include "column/kernels/select/labels.h"
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/ops/operator.h"
#include "frame/expr/unset.h"

/* The rows that have the partitions and labels of `rows`: filters keep both, and so does what works
 * row by row. */
static const struct rowset *partitioned_rows(const struct rowset *rows)
{
    rows = rowset_source(rows);
    while (rows->is_beside)
        rows = rowset_source(rows->left);
    return rows;
}

/* Of what partitioned_rows() gives; NULL: not known. */
static dk_status find_divisions(const struct rowset *rows, dk_table **out, dk_error *err)
{
    *out = NULL;
    if (rows->kind == ROWS_REGROUPED && rows->table)
        *out = dk_table_ref(rows->table);
    if (rows->kind != ROWS_SOURCE || !rows->source->type->divisions)
        return DK_OK;
    return rows->source->type->divisions(rows->source, out, err);
}

dk_status dk_frame_divisions(dk_frame frame, dk_table **out, dk_error *err)
{
    *out = NULL;
    DK_TRY(frame_check(frame, err));
    const struct rowset *rows = frame.expression->rows;
    return rows ? find_divisions(partitioned_rows(rows), out, err) : DK_OK;
}

/* The same rows where all divisions are labels: more partitions may begin between them. */
static const struct rowset *rows_before_repartition(const struct rowset *rows)
{
    while (rows->kind == ROWS_REGROUPED && rows->regroup->operator->repartitions)
        rows = partitioned_rows(rows->regroup->inputs[0]->rows);
    return rows;
}

/* Of a partition that is in memory. */
static bool has_finer_partition(const struct source *source, int32_t number, int64_t unit_ns)
{
    int64_t first_label;
    dk_value value = dk_value_null();
    if (source->type->partition(source, number, &first_label, &value) != DK_OK)
        return false;
    struct column *labels = value.kind == DK_KIND_TABLE ? table_index_column(value.as.table) : NULL;
    bool has = labels && labels_are_finer(&labels->view, unit_ns);
    column_unref(labels);
    dk_value_unref(value);
    return has;
}

bool has_finer_labels(dk_frame frame, const dk_table *divisions, int64_t unit_ns)
{
    const struct rowset *parted = partitioned_rows(frame.expression->rows);
    const struct rowset *rows = rows_before_repartition(parted);
    dk_table *before = NULL;
    dk_error err;
    if (rows != parted && find_divisions(rows, &before, &err) == DK_OK && before)
        divisions = before;
    bool is_finer = labels_are_finer(&divisions->columns[0]->view, unit_ns);
    dk_table_unref(before);
    if (is_finer)
        return true;
    bool is_there = rows->kind == ROWS_SOURCE && !source_is_read(rows->source);
    for (int32_t i = 0; is_there && i < rows->npartitions; i++) {
        if (has_finer_partition(rows->source, i, unit_ns))
            return true;
    }
    return false;
}
