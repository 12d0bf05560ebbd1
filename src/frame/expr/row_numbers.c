/* Which indexes only count the rows. Other libraries would take such an index for data. */
#include "frame/expr/row_numbers.h"

#include <cdask/snapshot.h>

#include "frame/expr/unset.h"
#include "frame/ops/index/check_divisions.h"
#include "frame/ops/repartition/partitions.h"
#include "frame/ops/repartition/pieces.h"
#include "frame/optimize/dag.h"
#include "frame/optimize/node_map.h"
#include "frame/optimize/required.h"
#include "frame/persisted.h"
#include "io/table.h"

/* How much of the index of files is read to find out. */
#define PROBED_PARTITIONS_MAX 16
#define PROBED_ROWS_MAX       (1 << 20)
#define PROBED_BATCH_ROWS     8192

static bool view_counts_rows(const struct view *view, int64_t *next)
{
    const int64_t *labels = view->data;
    if (view->type != DK_INT64 || view_count_missing(view) > 0)
        return false;
    for (int64_t i = 0; i < view->nrows; *next = labels[i++] + 1)
        if (labels[i] && labels[i] != *next)
            return false;
    return true;
}

bool table_index_counts_rows(const dk_table *table, int64_t first_label, int64_t *next)
{
    if (table->index)
        return view_counts_rows(&table->index->view, next);
    *next = first_label + table->nrows;
    return true;
}

struct index_probe {
    const struct source *source;
    int32_t column;
    struct vec labels;
    int64_t next;
    int64_t nrows;
};

/* An index that cannot be read is kept. The computation then reports the error. */
static bool probe_partition(struct memory *memory, struct index_probe *probe, int32_t partition)
{
    const struct source_type *type = probe->source->type;
    struct source_scan *scan = NULL;
    dk_error err = {0};
    if (type->open(memory, probe->source, partition, &probe->column, 1, &scan, &err) != DK_OK)
        return false;
    bool counts = true;
    while (counts && probe->nrows < PROBED_ROWS_MAX) {
        int64_t nrows = 0;
        counts = type->next(scan, PROBED_BATCH_ROWS, &nrows, &err) == DK_OK;
        if (!counts || !nrows)
            break;
        counts = type->load(scan, 0, 1, NULL, nrows, &probe->labels, &err) == DK_OK;
        struct view view = vec_view(&probe->labels);
        counts = counts && view_counts_rows(&view, &probe->next);
        probe->nrows += nrows;
    }
    type->close(scan);
    return counts;
}

/* Files do not say whether a stored index counts the rows, and Dask stores one that does. */
static bool files_count_rows(struct memory *memory, const struct source *source)
{
    const char *name = NULL;
    struct index_probe probe = {.source = source, .column = source_labels(source, &name)};
    if (probe.column < 0)
        return true;
    int32_t npartitions = source->type->npartitions(source);
    bool counts = true;
    vec_init(&probe.labels, memory, source->type->column(source, probe.column, NULL));
    for (int32_t i = 0;
         counts && i < npartitions && i < PROBED_PARTITIONS_MAX && probe.nrows < PROBED_ROWS_MAX;
         i++)
        counts = probe_partition(memory, &probe, i);
    vec_deinit(&probe.labels);
    return counts;
}

static bool partitions_count_rows(const struct source *source)
{
    bool counts = true;
    int64_t next = 0;
    for (int32_t i = 0; counts && i < source->type->npartitions(source); i++) {
        dk_value rows = dk_value_null();
        int64_t first_label = 0;
        counts =
            source->type->partition(source, i, &first_label, &rows) == DK_OK &&
            (rows.kind == DK_KIND_TABLE ? table_index_counts_rows(rows.as.table, first_label, &next)
                                        : persisted_index_counts_rows(source));
        dk_value_unref(rows);
    }
    return counts;
}

static bool operator_keeps_labels(const struct rowset *rows)
{
    enum operator_kind kind = operator_kind_of(rows);
    if (rows->regroup->operator->sets_index)
        return false;
    if (chooses_partitions(rows)) /* later ones would not begin with 0 */
        return chooses_first_partitions(rows);
    return rows->is_beside || checks_divisions(rows) || kind == OPERATOR_CONCAT ||
           kind == OPERATOR_MATERIALIZE || kind == OPERATOR_LIMIT ||
           rows->regroup->operator->repartitions || pieces_of(rows);
}

bool map_loads_items(const struct rowset *map)
{
    const struct rowset *items =
        chooses_partitions(map->left) ? map->left->regroup->inputs[0]->rows : map->left;
    const struct source *source = items->kind == ROWS_SOURCE ? items->source : NULL;
    return source && !source_is_read(source) && source->type->nrows &&
           source->type->nrows(source) == map->npartitions;
}

/* Without `meta`, the example of from_map() is the first result. The examples of other functions
 * have a made-up index. */
bool example_has_other_index(const struct rowset *map)
{
    int64_t next = 0;
    return map_loads_items(map) && !table_index_counts_rows(map->table, 0, &next);
}

/* If the first results of a function were computed for their types, the others follow them. */
static const struct rowset *counted_input(const struct regroup *regroup, int32_t i)
{
    const struct rowset *rows = regroup->inputs[i]->rows;
    bool is_rest = i > 0 && chooses_partitions(rows) &&
                   rows->regroup->inputs[0]->rows->kind == ROWS_MAP &&
                   rows->regroup->numbers[0] == regroup->inputs[0]->rows->npartitions &&
                   rows->regroup->numbers[0] + rows->npartitions ==
                       rows->regroup->inputs[0]->rows->npartitions;
    return is_rest ? rows->regroup->inputs[0]->rows : rows;
}

/* A function of partitions is taken to keep their labels. */
static bool rowset_counts_rows(struct memory *memory, const struct rowset *rows)
{
    if (rows->index_fields.name || rows->index_type != DK_INT64)
        return false;
    if (rows->numbered || (rows->regroup && operator_numbers_rows(rows)))
        return true;
    if (rows->kind == ROWS_SOURCE)
        return source_is_read(rows->source) ? files_count_rows(memory, rows->source)
                                            : partitions_count_rows(rows->source);
    if (rows->kind == ROWS_MAP)
        return !example_has_other_index(rows) && rowset_counts_rows(memory, rows->left);
    if (!rows->regroup || !operator_keeps_labels(rows))
        return false;
    int32_t ninputs = operator_kind_of(rows) == OPERATOR_CONCAT ? rows->regroup->ninputs : 1;
    for (int32_t i = 0; i < ninputs; i++)
        if (!rowset_counts_rows(memory, counted_input(rows->regroup, i)))
            return false;
    return true;
}

bool index_only_counts_rows(dk_frame frame)
{
    return rowset_counts_rows(frame.dk->memory, frame.expression->rows);
}

/* ---- indexes that counted the rows before these were filtered or moved ---- */

struct position_search {
    struct memory *memory;
    bool reads_rows;
    struct node_map positional; /* concatenations, which may be reached in many ways */
};

static bool source_is_positional(const struct position_search *search, const struct source *source)
{
    struct source_statistics statistics;
    const dk_table *table = table_of_source(source);
    bool is_snapshot =
        source->type->file_statistics && source->type->file_statistics(source, -1, &statistics);
    if (is_snapshot || (table && !table->index) || persisted_index_is_positional(source))
        return true;
    return search->reads_rows && (source_is_read(source) ? files_count_rows(search->memory, source)
                                                         : partitions_count_rows(source));
}

static bool rowset_is_positional(struct position_search *search, const struct rowset *rows)
{
    if (rows->index_fields.name || rows->index_type != DK_INT64)
        return false;
    if (rows->numbered || (rows->regroup && operator_numbers_rows(rows)))
        return true;
    if (rows->kind == ROWS_SOURCE)
        return source_is_positional(search, rows->source);
    if (rows->kind == ROWS_GROUP || (rows->kind == ROWS_MAP && example_has_other_index(rows)))
        return false;
    if (!rows->regroup)
        return rowset_is_positional(search, rows->left);
    if (rows->regroup->operator->sets_index)
        return false;
    if (node_map_get(&search->positional, rows, 0))
        return true;
    int32_t ninputs = operator_kind_of(rows) == OPERATOR_CONCAT ? rows->regroup->ninputs : 1;
    for (int32_t i = 0; i < ninputs; i++)
        if (!rowset_is_positional(search, rows->regroup->inputs[i]->rows))
            return false;
    return ninputs == 1 || node_map_put(&search->positional, rows, 0, rows) == DK_OK;
}

static bool frame_is_positional(dk_frame frame, bool reads_rows)
{
    struct position_search search = {.memory = frame.dk->memory, .reads_rows = reads_rows};
    node_map_init(&search.positional, search.memory);
    bool is_positional = rowset_is_positional(&search, frame.expression->rows);
    node_map_deinit(&search.positional);
    return is_positional;
}

bool index_is_known_positional(dk_frame frame)
{
    return frame_is_positional(frame, false);
}

bool dk_frame_index_is_positional(dk_frame frame)
{
    if (frame_check(frame, NULL) != DK_OK || !frame.expression->rows)
        return false;
    return frame_is_positional(frame, true);
}
