/* Sorted tables as one. */
#include "column/kernels/join/align.h"
#include "column/kernels/sort/sort_keys.h"
#include "column/table.h"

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
