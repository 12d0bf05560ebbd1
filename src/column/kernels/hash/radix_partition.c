#include "column/kernels/hash/radix_partition.h"

#include <assert.h>
#include <string.h>

#include "base/prefetch.h"
#include "column/kernels/hash/hash_table.h"
#include "column/kernels/sort/row_key.h"
#include "column/vec.h"

/* Short strings are copied with the bytes after them, which the next string overwrites. */
#define SHORT_NBYTES 32

/* A position for each part, which moves on as the part is written. */
struct cursors {
    int64_t at[RADIX_PARTS_MAX + 1];
};

/* `at[p + 1]` is the size of part p before, and `at[p]` its start after. */
static void sizes_to_starts(struct cursors *cursors)
{
    for (int32_t part = 0; part < RADIX_PARTS_MAX; part++)
        cursors->at[part + 1] += cursors->at[part];
}

/* Processors follow far fewer streams of writes than there are parts, so each is prefetched. */
#define NBYTES_AHEAD 128

/* With a constant `width` each copy is one instruction. */
static inline void scatter_values(const struct view *view, size_t width, const uint32_t *parts,
                                  struct cursors rows, char *to)
{
    const char *from = view->data;
    for (int64_t i = 0, nrows = view->nrows; i < nrows; i++) {
        char *at = to + (size_t)rows.at[parts[i]]++ * width;
        prefetch_at(at, NBYTES_AHEAD);
        memcpy(at, from + (size_t)i * width, width);
    }
}

static dk_status scatter_fixed(const struct view *view, const uint32_t *parts,
                               const struct cursors *starts, struct vec *out)
{
    DK_TRY(vec_reset(out, view->nrows));
    out->dictionary = column_ref(view->dictionary);
    size_t width = type_nbytes(view->type);
    if (width == 8)
        scatter_values(view, 8, parts, *starts, out->data);
    else if (width == 4)
        scatter_values(view, 4, parts, *starts, out->data);
    else if (width == 16)
        scatter_values(view, 16, parts, *starts, out->data);
    else if (width == 2)
        scatter_values(view, 2, parts, *starts, out->data);
    else
        scatter_values(view, 1, parts, *starts, out->data);
    return DK_OK;
}

static dk_status scatter_strings(const struct view *view, const uint32_t *parts,
                                 struct cursors rows, struct vec *out)
{
    const int64_t *offsets = view->offsets;
    struct cursors bytes = {{0}};
    for (int64_t i = 0; i < view->nrows; i++)
        bytes.at[parts[i] + 1] += offsets[i + 1] - offsets[i];
    sizes_to_starts(&bytes);
    int64_t total = bytes.at[RADIX_PARTS_MAX];
    DK_TRY(vec_reserve(out, view->nrows));
    DK_TRY(vec_reserve_text(out, (size_t)total));
    const struct cursors starts = bytes;
    const char *from = view->data;
    char *to = out->data;
    int64_t *to_offsets = out->offsets;
    for (int64_t i = 0, nrows = view->nrows; i < nrows; i++) {
        int64_t nbytes = offsets[i + 1] - offsets[i], at = bytes.at[parts[i]];
        prefetch_at(&to_offsets[rows.at[parts[i]]], NBYTES_AHEAD);
        prefetch_at(to, (size_t)(at + nbytes) + NBYTES_AHEAD);
        to_offsets[rows.at[parts[i]]++] = at;
        if (nbytes <= SHORT_NBYTES && at + SHORT_NBYTES <= starts.at[parts[i] + 1] &&
            offsets[i] + SHORT_NBYTES <= offsets[nrows])
            memcpy(to + at, from + offsets[i], SHORT_NBYTES);
        else if (nbytes)
            memcpy(to + at, from + offsets[i], (size_t)nbytes);
        bytes.at[parts[i]] = at + nbytes;
    }
    if (view->nrows)
        out->offsets[view->nrows] = total;
    out->nrows = view->nrows;
    out->pool_nbytes = (size_t)total;
    return DK_OK;
}

static void scatter_nulls(const struct view *view, const uint32_t *parts, struct cursors rows,
                          struct vec *out)
{
    for (int64_t i = 0; i < view->nrows; i++) {
        int64_t row = rows.at[parts[i]]++;
        if (view_is_null(view, i))
            vec_set_null(out, row);
    }
}

/* For values that are not moved one by one. */
static dk_status scatter_by_take(struct memory *memory, const struct view *view,
                                 const uint32_t *parts, struct cursors rows, struct column **out)
{
    size_t nbytes = (size_t)view->nrows * sizeof(int64_t);
    int64_t *order = memory_alloc_bulk(memory, nbytes);
    if (!order)
        return DK_ENOMEM;
    for (int64_t i = 0; i < view->nrows; i++)
        order[rows.at[parts[i]]++] = i;
    dk_status status = column_take(memory, view, order, view->nrows, out, NULL);
    memory_free(memory, order, nbytes);
    return status;
}

static dk_status scatter_column(struct memory *memory, const struct view *view,
                                const uint32_t *parts, const struct cursors *starts,
                                struct column **out)
{
    struct vec vec;
    if (view->type == CONTAINER_TYPE)
        return scatter_by_take(memory, view, parts, *starts, out);
    vec_init(&vec, memory, view->type);
    dk_status status = view->type == DK_TEXT ? scatter_strings(view, parts, *starts, &vec)
                                             : scatter_fixed(view, parts, starts, &vec);
    if (status == DK_OK && view->validity)
        scatter_nulls(view, parts, *starts, &vec);
    if (status == DK_OK)
        status = vec_freeze(&vec, out);
    vec_deinit(&vec);
    return status;
}

static struct cursors find_starts(const uint32_t *parts, int64_t nrows, int32_t nparts,
                                  int64_t *starts)
{
    struct cursors rows = {{0}};
    assert(nparts <= RADIX_PARTS_MAX);
    for (int64_t i = 0; i < nrows; i++)
        rows.at[parts[i] + 1]++;
    sizes_to_starts(&rows);
    memcpy(starts, rows.at, ((size_t)nparts + 1) * sizeof(*starts));
    return rows;
}

dk_status radix_partition_views(struct memory *memory, const struct view *views, int32_t count,
                                const uint32_t *parts, int32_t nparts, int64_t *starts,
                                struct column **out)
{
    const struct cursors rows = find_starts(parts, views->nrows, nparts, starts);
    for (int32_t i = 0; i < count; i++)
        DK_TRY(scatter_column(memory, &views[i], parts, &rows, &out[i]));
    return DK_OK;
}

dk_status radix_partition(const dk_table *table, const uint32_t *parts, int32_t nparts,
                          int64_t *starts, dk_table **out)
{
    struct memory *memory = table->memory;
    const struct cursors rows = find_starts(parts, table->nrows, nparts, starts);
    size_t nbytes = (size_t)table->ncolumns * sizeof(struct column *);
    struct column **columns = memory_calloc(memory, nbytes);
    if (!columns)
        return DK_ENOMEM;
    dk_status status = DK_OK;
    for (int32_t i = 0; i < table->ncolumns && status == DK_OK; i++)
        status = scatter_column(memory, &table->columns[i]->view, parts, &rows, &columns[i]);
    struct column *index = NULL;
    if (status == DK_OK && table->index)
        status = scatter_column(memory, &table->index->view, parts, &rows, &index);
    if (status == DK_OK)
        status = table_new_indexed(memory, table->nrows, table->ncolumns, NULL, columns,
                                   table->index_fields, index, false, out);
    column_unref(index);
    for (int32_t i = 0; i < table->ncolumns; i++)
        column_unref(columns[i]);
    memory_free(memory, columns, nbytes);
    return status;
}

dk_status radix_partition_by_keys(const dk_table *table, int32_t nkeys, int32_t nparts,
                                  int64_t *starts, dk_table **out)
{
    struct view keys[ROW_KEY_MAX] = {0};
    size_t nbytes = (size_t)table->nrows * sizeof(uint32_t);
    uint32_t *parts = memory_alloc_bulk(table->memory, nbytes);
    if (!parts)
        return DK_ENOMEM;
    for (int32_t i = 0; i < nkeys; i++)
        keys[i] = table->columns[i]->view;
    hash_partitions(keys, nkeys, (uint32_t)nparts, parts);
    dk_status status = radix_partition(table, parts, nparts, starts, out);
    memory_free(table->memory, parts, nbytes);
    return status;
}
