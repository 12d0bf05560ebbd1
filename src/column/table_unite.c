/* Sorted tables as one. */
#include "column/kernels/join/align.h"
#include "column/kernels/sort/sort_keys.h"
#include "column/parallel_tables.h"

static int label_compare(const struct view *a, int64_t i, const struct view *b, int64_t j)
{
    uint64_t left = sort_key_at(a, i), right = sort_key_at(b, j);
    if (left != right || !sort_keys_are_prefixes(a->type))
        return (left > right) - (left < right);
    return text_compare(a, i, b, j);
}

/* Whether the last label of each table is not behind the first one of the next. */
static bool are_in_order(dk_table *const *tables, size_t ntables)
{
    const struct view *before = NULL;
    for (size_t i = 0; i < ntables; i++) {
        const struct view *labels = tables[i]->index ? &tables[i]->index->view : NULL;
        if (!labels || labels->type == DK_CATEGORY || labels->validity)
            return false;
        if (!labels->nrows)
            continue;
        if (before && label_compare(before, before->nrows - 1, labels, 0) > 0)
            return false;
        before = labels;
    }
    return true;
}

dk_status table_unite(struct memory *memory, dk_table *const *tables, size_t ntables,
                      dk_table **out, dk_error *err)
{
    dk_table *all = NULL;
    if (ntables == 1) {
        *out = dk_table_ref(tables[0]);
        return DK_OK;
    }
    if (are_in_order(tables, ntables))
        return table_concat(memory, tables, ntables, out, err);
    size_t nbytes = (ntables + 1) * sizeof(int64_t);
    int64_t *starts = memory_alloc(memory, nbytes), *rows = NULL;
    if (!starts)
        return error_nomem(err);
    starts[0] = 0;
    for (size_t i = 0; i < ntables; i++)
        starts[i + 1] = starts[i] + tables[i]->nrows;
    dk_status status = table_concat(memory, tables, ntables, &all, err);
    if (status == DK_OK) {
        rows = memory_alloc_bulk(memory, (size_t)all->nrows * sizeof(*rows));
        bool is_sorted = rows && argsort_runs(memory, &all->index->view, starts, (int64_t)ntables,
                                              rows) == DK_OK;
        status =
            is_sorted ? table_take(all, 0, rows, all->nrows, false, out, err) : error_nomem(err);
        memory_free(memory, rows, (size_t)all->nrows * sizeof(*rows));
    }
    dk_table_unref(all);
    memory_free(memory, starts, nbytes);
    return status;
}

/* ---- range by range ---- */

#define RANGE_ROWS_MIN 4096

struct uniting {
    struct memory *memory;
    dk_table *const *tables;
    size_t ntables;
    const struct view *bounds; /* the labels of the largest table */
    int32_t nranges;
};

/* The first row of a table in a range. */
static int64_t find_range(const struct uniting *uniting, const dk_table *table, size_t range)
{
    int64_t low = 0, high = table->nrows;
    if (!range || range == (size_t)uniting->nranges)
        return range ? high : low;
    int64_t bound = uniting->bounds->nrows * (int64_t)range / uniting->nranges;
    while (low < high) {
        int64_t middle = low + (high - low) / 2;
        if (label_compare(&table->index->view, middle, uniting->bounds, bound) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static dk_status unite_range(void *self, size_t range, dk_table **out, dk_error *err)
{
    const struct uniting *uniting = self;
    size_t nbytes = uniting->ntables * sizeof(dk_table *);
    dk_table **slices = memory_calloc(uniting->memory, nbytes);
    dk_status status = slices ? DK_OK : DK_ENOMEM;
    for (size_t i = 0; i < uniting->ntables && status == DK_OK; i++) {
        dk_table *table = uniting->tables[i];
        int64_t first = find_range(uniting, table, range);
        status =
            table_slice(table, first, find_range(uniting, table, range + 1) - first, &slices[i]);
    }
    status = status == DK_OK ? table_unite(uniting->memory, slices, uniting->ntables, out, err)
                             : error_nomem(err);
    for (size_t i = 0; slices && i < uniting->ntables; i++)
        dk_table_unref(slices[i]);
    memory_free(uniting->memory, slices, nbytes);
    return status;
}

dk_status table_unite_in_parallel(struct memory *memory, const struct parallel *parallel,
                                  dk_table *const *tables, size_t ntables, dk_table **out,
                                  dk_error *err)
{
    struct uniting uniting = {memory, tables, ntables, NULL, 1};
    int64_t nrows = 0;
    if (ntables == 1 || are_in_order(tables, ntables))
        return table_concat_with(memory, (struct concat_options){.parallel = parallel}, tables,
                                 ntables, out, err);
    for (size_t i = 0; i < ntables; i++)
        nrows += tables[i]->nrows;
    uniting.nranges = parallel_count_parts(parallel, nrows, RANGE_ROWS_MIN);
    for (size_t i = 0; i < ntables && uniting.nranges > 1; i++) {
        const struct view *labels = tables[i]->index ? &tables[i]->index->view : NULL;
        if (!labels || table_has_categories(tables[i]) || view_count_missing(labels))
            uniting.nranges = 1;
        else if (!uniting.bounds || labels->nrows > uniting.bounds->nrows)
            uniting.bounds = labels;
    }
    if (uniting.nranges == 1)
        return table_unite(memory, tables, ntables, out, err);
    return table_make_in_parts(memory, parallel, (size_t)uniting.nranges, unite_range, &uniting,
                               out, err);
}
