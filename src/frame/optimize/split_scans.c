/* A scan with few partitions leaves threads idle. Where nobody observes its partitions or its
 * order, they are cut into smaller ones. */
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/plan/target.h"

/* With so many partitions for each thread, the last ones leave little idle time. */
#define PARTITIONS_PER_THREAD 4
/* Each part decodes the dictionaries of its row groups again. */
#define SPLIT_ROWS_MIN INT64_C(50000)
/* That matters less while half of the threads would have no part at all. */
#define SPARE_ROWS_MIN INT64_C(16384)

/* Into how many parts each partition is cut. One part more than there are threads would take as
 * long as twice as many, so parts fill one round of the threads exactly, or two nearly. */
static int32_t count_parts(int32_t npartitions, int32_t nthreads)
{
    if (npartitions < nthreads)
        return (int32_t)((nthreads % npartitions ? 2 : 1) * (int64_t)nthreads / npartitions);
    return npartitions / PARTITIONS_PER_THREAD < nthreads && npartitions % nthreads ? 2 : 1;
}

/* The arguments of a source's split(). */
struct split {
    int32_t nparts;
    int64_t nrows_min;
};

/* 0: the source does not know. */
static int64_t rows_of_largest(const struct rowset *scan)
{
    int64_t most = 0, first_row = 0, nrows = 0;
    for (int32_t i = 0; scan->source->type->rows_of && i < scan->npartitions; i++) {
        if (scan->source->type->rows_of(scan->source, i, &first_row, &nrows) && nrows > most)
            most = nrows;
    }
    return most;
}

static int64_t rows_of_smallest_part(const struct dag *dag, const struct rowset *scan)
{
    int64_t share = scan->nrows / target_nthreads(dag->target);
    if (dag->target->is_cluster || share >= SPLIT_ROWS_MIN / 2)
        return SPLIT_ROWS_MIN;
    return 2 * share > SPARE_ROWS_MIN ? 2 * share : SPARE_ROWS_MIN;
}

/* If a part would still be well above a thread's share, each partition is cut by its own size, into
 * parts of about half a share. */
static struct split choose_split(const struct dag *dag, const struct rowset *scan)
{
    int32_t nthreads = target_nthreads(dag->target);
    struct split even = {count_parts(scan->npartitions, nthreads),
                         rows_of_smallest_part(dag, scan)};
    int64_t share = scan->nrows / nthreads;
    if (share < 2 * SPLIT_ROWS_MIN || rows_of_largest(scan) / even.nparts - share <= share / 4)
        return even;
    return (struct split){2 * nthreads, share / 2};
}

static const struct rowset *split_scan(struct dag *dag, struct dag_node *node)
{
    struct rowset copy = *node->rows;
    struct split split = choose_split(dag, node->rows);
    copy.source = copy.source->type->split(copy.source, split.nparts, split.nrows_min);
    if (!copy.source) {
        dag->status = DK_ENOMEM;
        return NULL;
    }
    copy.npartitions = copy.source->type->npartitions(copy.source);
    const struct rowset *rows = dag_rows(dag, &copy);
    source_unref(copy.source);
    return rows;
}

/* Statistics are those of whole row groups. */
static bool feeds_statistics(const struct dag *dag, const struct rowset *scan)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        const struct rowset *rows = dag_node_at(dag, i)->rows;
        if (rows->aggregation.uses_statistics && rows->left == scan)
            return true;
    }
    return false;
}

void rule_split_scans(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        const struct rowset *rows = node->rows;
        if (rows->kind == ROWS_SOURCE && rows->source->type->split && !node->required &&
            rows->nrows / rows->npartitions >= 2 * rows_of_smallest_part(dag, rows) &&
            choose_split(dag, rows).nparts > 1 && !feeds_statistics(dag, rows))
            edit_replace(dag, node, split_scan, NULL);
    }
}
