#include "column/kernels/hash/distinct.h"

#include <string.h>

#include "column/kernels/aggregate/group_index.h"
#include "column/kernels/hash/row_index.h"
#include "column/kernels/sort/row_key.h"
#include "column/kernels/sort/sort_keys.h"

/* ---- numbers for rows ---- */

/* Of one column or of several. */
struct key_index {
    struct group_index one;
    struct row_index *rows; /* NULL: it is one */
};

static dk_status key_index_init(struct key_index *index, struct memory *memory,
                                const struct distinct_keys *keys)
{
    *index = (struct key_index){.rows = NULL};
    return keys->ncolumns > 1
               ? row_index_new(memory, keys->columns, keys->ncolumns, true, &index->rows)
               : group_index_init(&index->one, memory, keys->columns->type);
}

static void key_index_deinit(struct key_index *index)
{
    row_index_free(index->rows);
    if (index->one.memory)
        group_index_deinit(&index->one);
}

static dk_status key_index_begin(struct key_index *index, const struct distinct_keys *keys)
{
    return index->rows ? row_index_begin(index->rows, keys->columns)
                       : group_index_begin(&index->one, keys->columns);
}

/* Numbers rows [start, start + n), at most GROUP_BLOCK. */
static dk_status key_index_number(struct key_index *index, const struct distinct_keys *keys,
                                  int64_t start, int64_t n, uint32_t *numbers)
{
    struct view blocks[ROW_KEY_MAX];
    for (int32_t i = 0; i < keys->ncolumns; i++)
        blocks[i] = view_slice(&keys->columns[i], start, n);
    return index->rows ? row_index_scatter(index->rows, blocks, numbers)
                       : group_index_scatter(&index->one, blocks, NULL, numbers);
}

/* ---- choosing rows ---- */

/* The row that is kept of each key, and its sum, by the key's number. */
struct search {
    int64_t *latest;
    int64_t *sums;
    int64_t missing; /* the row without a key; -1: none yet */
    int64_t missing_sum;
    uint32_t nseen;
    bool keeps_last;
};

static void add_row(struct search *search, uint32_t number, int64_t row, int64_t count)
{
    bool is_missing = number == GROUP_NONE;
    int64_t *latest = is_missing ? &search->missing : &search->latest[number];
    int64_t *sum = is_missing || !search->sums ? &search->missing_sum : &search->sums[number];
    if (is_missing ? *latest < 0 : number == search->nseen) {
        search->nseen += !is_missing;
        *latest = row;
        *sum = count;
    } else {
        *latest = search->keeps_last ? row : *latest;
        *sum += count;
    }
}

/* Once each category has its first row, the other rows of a column change only the sums. */
static bool is_complete(const struct search *search, const struct distinct_keys *keys)
{
    const struct view *key = keys->columns;
    return !search->sums && keys->ncolumns == 1 && key->type == DK_CATEGORY &&
           search->nseen == key->dictionary->view.nrows && (!key->validity || search->missing >= 0);
}

static dk_status add_rows(struct search *search, struct key_index *index,
                          const struct distinct_keys *keys, const int64_t *counts)
{
    uint32_t numbers[GROUP_BLOCK];
    int64_t nrows = keys->columns->nrows;
    DK_TRY(key_index_begin(index, keys));
    for (int64_t start = 0; start < nrows && !is_complete(search, keys); start += GROUP_BLOCK) {
        int64_t n = nrows - start < GROUP_BLOCK ? nrows - start : GROUP_BLOCK;
        DK_TRY(key_index_number(index, keys, start, n, numbers));
        for (int64_t i = 0; i < n; i++)
            add_row(search, numbers[i], start + i, counts ? counts[start + i] : 1);
    }
    return DK_OK;
}

/* Puts the row without a key among the others, which ascend. */
static void insert_missing(struct search *search)
{
    int64_t at = search->nseen++;
    for (; at > 0 && search->latest[at - 1] > search->missing; at--) {
        search->latest[at] = search->latest[at - 1];
        if (search->sums)
            search->sums[at] = search->sums[at - 1];
    }
    search->latest[at] = search->missing;
    if (search->sums)
        search->sums[at] = search->missing_sum;
}

/* The last rows of keys are not in the order in which these were met first. */
static dk_status sort_rows_kept(struct memory *memory, struct search *search)
{
    int64_t n = search->nseen;
    size_t nbytes = (size_t)n * sizeof(struct sort_key), sums_nbytes = (size_t)n * sizeof(int64_t);
    struct sort_key *order = memory_alloc(memory, nbytes), *spare = memory_alloc(memory, nbytes);
    int64_t *sums = memory_alloc(memory, sums_nbytes);
    bool has_memory = order && spare && sums;
    if (has_memory) {
        for (int64_t i = 0; i < n; i++)
            order[i] = (struct sort_key){(uint64_t)search->latest[i], i};
        sort_keys_radix(order, spare, n);
        memcpy(sums, search->sums, sums_nbytes);
        for (int64_t i = 0; i < n; i++) {
            search->latest[i] = (int64_t)order[i].key;
            search->sums[i] = sums[order[i].row];
        }
    }
    memory_free(memory, sums, sums_nbytes);
    memory_free(memory, spare, nbytes);
    memory_free(memory, order, nbytes);
    return has_memory ? DK_OK : DK_ENOMEM;
}

static dk_status search_one_by_one(struct memory *memory, const struct distinct_keys *keys,
                                   const int64_t *counts, struct search *search)
{
    struct key_index index;
    dk_status status = key_index_init(&index, memory, keys);
    if (status == DK_OK)
        status = add_rows(search, &index, keys, counts);
    key_index_deinit(&index);
    if (status == DK_OK && search->keeps_last && search->sums)
        status = sort_rows_kept(memory, search);
    if (status == DK_OK && search->missing >= 0)
        insert_missing(search);
    return status;
}

dk_status distinct_rows(struct memory *memory, const struct distinct_keys *keys,
                        const int64_t *counts, bool keeps_last, int64_t *rows, int64_t *sums,
                        int64_t *nrows)
{
    struct search search = {.missing = -1, .keeps_last = keeps_last};
    search.latest = rows;
    search.sums = sums;
    DK_TRY(search_one_by_one(memory, keys, counts, &search));
    *nrows = search.nseen;
    return DK_OK;
}
