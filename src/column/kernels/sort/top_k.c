#include "column/kernels/sort/top_k.h"

#include "column/kernels/sort/sort_keys.h"

#define BLOCK_ROWS 512

/* A number for each row of a block that never contradicts the order. Returns how many. */
static int64_t rank_block(const struct ordering *ordering, const struct view *view, int64_t start,
                          uint64_t ranks[BLOCK_ROWS])
{
    struct sort_key keys[BLOCK_ROWS + 1];
    int64_t nrows = view->nrows - start < BLOCK_ROWS ? view->nrows - start : BLOCK_ROWS;
    struct view block = view_slice(view, start, nrows);
    int64_t nvalid = sort_keys_of(&block, NULL, keys);
    uint64_t flip = ordering->descends[0] ? UINT64_MAX : 0;
    for (int64_t i = 0; nvalid < nrows && i < nrows; i++)
        ranks[i] = ordering->missing_first ? 0 : UINT64_MAX;
    for (int64_t i = 0; i < nvalid; i++)
        ranks[keys[i].row] = keys[i].key ^ flip;
    return nrows;
}

/* Replaces the greatest of a max-heap. */
static void replace_greatest(uint64_t *heap, int64_t count, uint64_t rank)
{
    int64_t at = 0;
    for (int64_t child = 1; child < count; child = 2 * at + 1) {
        child += child + 1 < count && heap[child + 1] > heap[child];
        if (heap[child] <= rank)
            break;
        heap[at] = heap[child];
        at = child;
    }
    heap[at] = rank;
}

/* The k-th least rank. */
static uint64_t find_threshold(const struct ordering *ordering, const struct view *view, int64_t k,
                               uint64_t *heap)
{
    uint64_t ranks[BLOCK_ROWS] = {0};
    memset(heap, 0xff, (size_t)k * sizeof(*heap));
    for (int64_t start = 0; start < view->nrows; start += BLOCK_ROWS) {
        int64_t nrows = rank_block(ordering, view, start, ranks);
        for (int64_t i = 0; i < nrows; i++) {
            if (ranks[i] < heap[0])
                replace_greatest(heap, k, ranks[i]);
        }
    }
    return heap[0];
}

int64_t top_k_candidates(const struct ordering *ordering, const struct view *first_key, int64_t k,
                         int64_t *rows)
{
    uint64_t ranks[BLOCK_ROWS] = {0}, threshold = UINT64_MAX;
    int64_t count = 0;
    if (!k)
        return 0;
    if (k < first_key->nrows / 4) /* else sorting all is as fast */
        threshold = find_threshold(ordering, first_key, k, (uint64_t *)rows);
    for (int64_t start = 0; start < first_key->nrows; start += BLOCK_ROWS) {
        int64_t nrows = rank_block(ordering, first_key, start, ranks);
        for (int64_t i = 0; i < nrows; i++) {
            rows[count] = start + i;
            count += ranks[i] <= threshold;
        }
    }
    return count;
}
