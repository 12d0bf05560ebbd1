#include "column/kernels/hash/row_index.h"

#include "column/kernels/elementwise/elementwise.h"
#include "column/kernels/aggregate/group_index.h"
#include "column/kernels/hash/equal_runs.h"
#include "column/kernels/sort/row_key.h"

struct row_index {
    struct memory *memory;
    int32_t ncolumns;
    bool keeps_missing;
    struct group_index *columns;
    struct group_index *pairs; /* of those before column i + 1 and its own */
    uint32_t numbers[GROUP_BLOCK];
    uint64_t words[GROUP_BLOCK];
};

void row_index_free(struct row_index *index)
{
    if (!index)
        return;
    size_t ncolumns = (size_t)index->ncolumns;
    for (size_t i = 0; index->columns && i < ncolumns; i++)
        if (index->columns[i].memory)
            group_index_deinit(&index->columns[i]);
    for (size_t i = 0; index->pairs && i + 1 < ncolumns; i++)
        if (index->pairs[i].memory)
            group_index_deinit(&index->pairs[i]);
    memory_free(index->memory, index->columns, ncolumns * sizeof(*index->columns));
    memory_free(index->memory, index->pairs, (ncolumns - 1) * sizeof(*index->pairs));
    memory_free(index->memory, index, sizeof(*index));
}

static dk_status init_indexes(struct row_index *index, const struct view *columns)
{
    size_t ncolumns = (size_t)index->ncolumns;
    index->columns = memory_calloc(index->memory, ncolumns * sizeof(*index->columns));
    index->pairs = memory_calloc(index->memory, (ncolumns - 1) * sizeof(*index->pairs));
    if (!index->columns || !index->pairs)
        return DK_ENOMEM;
    for (size_t i = 0; i < ncolumns; i++)
        DK_TRY(group_index_init(&index->columns[i], index->memory, columns[i].type));
    for (size_t i = 0; i + 1 < ncolumns; i++)
        DK_TRY(group_index_init(&index->pairs[i], index->memory, DK_UINT64));
    return DK_OK;
}

dk_status row_index_new(struct memory *memory, const struct view *columns, int32_t ncolumns,
                        bool keeps_missing, struct row_index **out)
{
    struct row_index *index = memory_alloc(memory, sizeof(*index));
    *out = NULL;
    if (!index)
        return DK_ENOMEM;
    index->memory = memory;
    index->ncolumns = ncolumns;
    index->keeps_missing = keeps_missing;
    index->columns = index->pairs = NULL;
    dk_status status = init_indexes(index, columns);
    if (status == DK_OK)
        *out = index;
    else
        row_index_free(index);
    return status;
}

dk_status row_index_begin(struct row_index *index, const struct view *columns)
{
    for (int32_t i = 0; i < index->ncolumns; i++)
        DK_TRY(group_index_begin(&index->columns[i], &columns[i]));
    return DK_OK;
}

/* Takes their numbers from rows that miss a value in the next column, and tells whether any are
 * without. */
static bool drop_missing(uint32_t *numbers, const uint32_t *next, int64_t n)
{
    uint32_t any = 0;
    for (int64_t i = 0; i < n; i++) {
        uint32_t is_missing = (numbers[i] == GROUP_NONE) | (next[i] == GROUP_NONE);
        numbers[i] |= 0 - is_missing;
        any |= is_missing;
    }
    return any;
}

/* A number for each pair. Those of small numbers are small, so that they are looked up directly:
 * the pairs of numbers up to m are the numbers below (m + 1)^2. With `more` 1 a missing value
 * counts as 0, and others one more. */
static void pair_up(const uint32_t *numbers, const uint32_t *next, uint32_t more, int64_t n,
                    uint64_t *out)
{
    for (int64_t i = 0; i < n; i++) {
        uint64_t a = numbers[i] + more, b = next[i] + more, is_first = 0 - (uint64_t)(a >= b);
        uint64_t most = b ^ ((a ^ b) & is_first); /* no branch, which would be mispredicted */
        out[i] = most * most + a + (b & is_first);
    }
}

static dk_status number_rows(struct row_index *index, const struct view *columns, uint32_t *numbers)
{
    int64_t nrows = columns->nrows;
    struct view pairs = {.type = DK_UINT64, .nrows = nrows, .data = index->words};
    DK_TRY(group_index_scatter(&index->columns[0], &columns[0], NULL, numbers));
    for (int32_t i = 1; i < index->ncolumns; i++) {
        uint32_t *next = index->numbers;
        DK_TRY(group_index_scatter(&index->columns[i], &columns[i], NULL, next));
        bool lacks_some = !index->keeps_missing && drop_missing(numbers, next, nrows);
        pair_up(numbers, next, index->keeps_missing, nrows, index->words);
        DK_TRY(group_index_scatter(&index->pairs[i - 1], &pairs, lacks_some ? numbers : NULL,
                                   numbers));
    }
    return DK_OK;
}

/* Some rows of all columns. */
struct taken_rows {
    struct vec vecs[ROW_KEY_MAX];
    struct view views[ROW_KEY_MAX];
};

/* Also on failure `out` is for free_taken(). */
static dk_status take_columns(const struct row_index *index, const struct view *columns,
                              const int32_t *rows, int64_t nrows, struct taken_rows *out)
{
    dk_status status = DK_OK;
    for (int32_t i = 0; i < index->ncolumns; i++) {
        vec_init(&out->vecs[i], index->memory, columns[i].type);
        if (status == DK_OK)
            status = take_rows(&columns[i], rows, nrows, &out->vecs[i]);
        out->views[i] = vec_view(&out->vecs[i]);
    }
    return status;
}

static void free_taken(const struct row_index *index, struct taken_rows *taken)
{
    for (int32_t i = 0; i < index->ncolumns; i++)
        vec_deinit(&taken->vecs[i]);
}

/* Only the first row of each run is looked up. The lines of an order, say, share most keys. */
dk_status row_index_scatter(struct row_index *index, const struct view *columns, uint32_t *numbers)
{
    uint8_t begins[GROUP_BLOCK];
    int32_t rows[GROUP_BLOCK];
    if (index->ncolumns > ROW_KEY_MAX || !equal_runs_find(columns, index->ncolumns, begins))
        return number_rows(index, columns, numbers);
    struct taken_rows firsts = {0};
    int64_t nruns =
        filter_rows(&(struct view){.type = DK_BOOL, .nrows = columns->nrows, .data = begins}, rows);
    dk_status status = take_columns(index, columns, rows, nruns, &firsts);
    if (status == DK_OK)
        status = number_rows(index, firsts.views, numbers);
    for (int64_t i = columns->nrows - 1, run = nruns - 1; status == DK_OK && i >= 0;
         run -= begins[i--])
        numbers[i] = numbers[run];
    free_taken(index, &firsts);
    return status;
}

uint32_t row_index_count(const struct row_index *index)
{
    return index->pairs[index->ncolumns - 2].count;
}

uint32_t row_index_values(const struct row_index *index, int32_t i)
{
    return index->columns[i].count;
}

/* ---- keys ---- */

/* The first row of each number from `first` on. */
static int32_t find_new(const uint32_t *numbers, int64_t nrows, uint32_t first, int32_t *rows)
{
    int32_t count = 0;
    for (int64_t i = 0; i < nrows; i++) {
        rows[count] = (int32_t)i;
        count += numbers[i] == first + (uint32_t)count;
    }
    return count;
}

dk_status row_index_keys(const struct row_index *index, const struct view *columns,
                         const uint32_t *numbers, uint32_t first, struct vec *out)
{
    int32_t rows[GROUP_BLOCK + 1];
    int32_t count = find_new(numbers, columns->nrows, first, rows);
    struct taken_rows taken;
    const struct view *parts[ROW_KEY_MAX];
    dk_status status = take_columns(index, columns, rows, count, &taken);
    for (int32_t i = 0; i < index->ncolumns; i++)
        parts[i] = &taken.views[i];
    if (status == DK_OK)
        status = row_key_append(parts, index->ncolumns, index->keeps_missing, out, NULL);
    free_taken(index, &taken);
    return status;
}
