#include "column/kernels/sort/ordering.h"

#include "column/kernels/join/align.h"
#include "column/kernels/sort/sort_keys.h"

/* ---- comparing ---- */

static int compare_values(const struct view *a, int64_t i, const struct view *b, int64_t j)
{
    uint64_t left = sort_key_at(a, i), right = sort_key_at(b, j);
    if (left != right)
        return left < right ? -1 : 1;
    return sort_keys_are_prefixes(a->type) ? text_compare(a, i, b, j) : 0;
}

static int compare_key(const struct ordering *ordering, int32_t key, const struct view *a,
                       int64_t i, const struct view *b, int64_t j)
{
    bool has_left = view_is_valid(a, i), has_right = view_is_valid(b, j);
    if (!has_left || !has_right) {
        int order = (int)has_right - (int)has_left;
        return ordering->missing_first ? -order : order;
    }
    int order = compare_values(a, i, b, j);
    return ordering->descends[key] ? -order : order;
}

int ordering_compare(const struct ordering *ordering, struct column *const *a, int64_t i,
                     struct column *const *b, int64_t j)
{
    for (int32_t key = 0; key < ordering->nkeys; key++) {
        int order = compare_key(ordering, key, &a[key]->view, i, &b[key]->view, j);
        if (order)
            return order;
    }
    return 0;
}

bool ordering_is_kept(const struct ordering *ordering, struct column *const *keys, int64_t nrows)
{
    if (ordering->nkeys == 1 && !ordering->descends[0] && view_ascends(&keys[0]->view))
        return true;
    for (int64_t i = 1; i < nrows; i++)
        if (ordering_compare(ordering, keys, i - 1, keys, i) > 0)
            return false;
    return true;
}

/* What is known of some rows; -1: there is none. */
struct ends {
    uint64_t flip;
    uint64_t least;
    uint64_t greatest;
    int64_t first; /* of the least */
    int64_t last;  /* of the greatest */
    int64_t first_missing;
    int64_t last_missing;
};

static void see_missing(struct ends *ends, const struct view *view, int64_t start)
{
    for (int64_t i = 0; i < view->nrows; i++) {
        if (view_is_valid(view, i))
            continue;
        ends->first_missing = ends->first_missing < 0 ? start + i : ends->first_missing;
        ends->last_missing = start + i;
    }
}

static void see_numbers(struct ends *ends, const struct sort_key *keys, int64_t n, int64_t start)
{
    for (int64_t i = 0; i < n; i++) {
        uint64_t number = keys[i].key ^ ends->flip;
        if (number < ends->least || ends->first < 0) {
            ends->least = number;
            ends->first = start + keys[i].row;
        }
        if (number >= ends->greatest) {
            ends->greatest = number;
            ends->last = start + keys[i].row;
        }
    }
}

#define BLOCK_ROWS 512

/* The same for one key that is a number: the first of the least, the last of the greatest. */
static void ends_of_numbers(const struct ordering *ordering, const struct view *view, int64_t nrows,
                            int64_t *first, int64_t *last)
{
    struct sort_key keys[BLOCK_ROWS + 1];
    struct ends ends = {.flip = ordering->descends[0] ? UINT64_MAX : 0,
                        .first = -1,
                        .last = -1,
                        .first_missing = -1,
                        .last_missing = -1};
    for (int64_t start = 0; start < nrows; start += BLOCK_ROWS) {
        int64_t left = nrows - start;
        struct view block = view_slice(view, start, left < BLOCK_ROWS ? left : BLOCK_ROWS);
        int64_t n = sort_keys_of(&block, NULL, keys);
        see_numbers(&ends, keys, n, start);
        if (n < block.nrows)
            see_missing(&ends, &block, start);
    }
    bool is_missing = ends.first_missing >= 0;
    *first =
        is_missing && (ordering->missing_first || ends.first < 0) ? ends.first_missing : ends.first;
    *last =
        is_missing && (!ordering->missing_first || ends.last < 0) ? ends.last_missing : ends.last;
}

void ordering_ends(const struct ordering *ordering, struct column *const *keys, int64_t nrows,
                   int64_t *first, int64_t *last)
{
    if (ordering_is_kept(ordering, keys, nrows)) {
        *first = 0;
        *last = nrows - 1;
        return;
    }
    if (ordering->nkeys == 1 && !sort_keys_are_prefixes(keys[0]->view.type)) {
        ends_of_numbers(ordering, &keys[0]->view, nrows, first, last);
        return;
    }
    *first = *last = 0;
    for (int64_t i = 1; i < nrows; i++) {
        if (ordering_compare(ordering, keys, i, keys, *first) < 0)
            *first = i;
        else if (ordering_compare(ordering, keys, i, keys, *last) >= 0)
            *last = i;
    }
}

/* ---- sorting ---- */

struct sorter {
    const struct ordering *ordering;
    struct column *const *keys;
    struct sort_key *sorted; /* room for all rows, and one more */
    struct sort_key *spare;
    int64_t *rows;
};

static void reverse(int64_t *rows, int64_t n)
{
    for (int64_t i = 0; i < n / 2; i++) {
        int64_t row = rows[i];
        rows[i] = rows[n - 1 - i];
        rows[n - 1 - i] = row;
    }
}

/* Brings the rows whose value is missing to their end, in their order, and gives where the others
 * start and how many there are. */
static int64_t part_missing(struct sorter *sorter, const struct view *view, int64_t start,
                            int64_t stop, int64_t *count)
{
    int64_t nrows = stop - start, nvalid = 0, nmissing = 0;
    int64_t *rows = sorter->rows + start;
    int64_t *missing = (int64_t *)(void *)sorter->spare;
    for (int64_t i = 0; i < nrows; i++) {
        if (view_is_valid(view, rows[i]))
            rows[nvalid++] = rows[i];
        else
            missing[nmissing++] = rows[i];
    }
    *count = nvalid;
    bool first = sorter->ordering->missing_first;
    if (first) {
        for (int64_t i = nvalid - 1; i >= 0; i--)
            rows[i + nmissing] = rows[i];
    }
    for (int64_t i = 0; i < nmissing; i++)
        rows[first ? i : nvalid + i] = missing[i];
    return start + (first ? nmissing : 0);
}

/* Sorts rows that all have a value. Descending, they are sorted backwards from their end, so that
 * equal ones keep their order. */
static void sort_valid(struct sorter *sorter, int32_t key, int64_t *rows, int64_t n)
{
    const struct view *view = &sorter->keys[key]->view;
    if (sorter->ordering->descends[key])
        reverse(rows, n);
    for (int64_t i = 0; i < n; i++)
        sorter->sorted[i] = (struct sort_key){sort_key_at(view, rows[i]), rows[i]};
    sort_keys_radix(sorter->sorted, sorter->spare, n);
    if (sort_keys_are_prefixes(view->type))
        sort_keys_text(view, sorter->sorted, sorter->spare, n);
    for (int64_t i = 0; i < n; i++)
        rows[i] = sorter->sorted[i].row;
    if (sorter->ordering->descends[key])
        reverse(rows, n);
}

static void sort_range(struct sorter *sorter, int32_t key, int64_t start, int64_t stop);

/* Sorts the runs of rows that are equal in `key` by the keys behind it. */
static void sort_equals(struct sorter *sorter, int32_t key, int64_t start, int64_t stop)
{
    const struct view *view = &sorter->keys[key]->view;
    const int64_t *rows = sorter->rows;
    for (int64_t end; start < stop; start = end) {
        for (end = start + 1; end < stop && !compare_values(view, rows[start], view, rows[end]);)
            end++;
        sort_range(sorter, key + 1, start, end);
    }
}

/* Sorts rows [start, stop) by `key` and those behind it.   Recursion: one level a key. */
static void sort_range(struct sorter *sorter, int32_t key, int64_t start, int64_t stop)
{
    if (key == sorter->ordering->nkeys || stop - start < 2)
        return;
    int64_t count = 0;
    int64_t valid = part_missing(sorter, &sorter->keys[key]->view, start, stop, &count);
    sort_valid(sorter, key, sorter->rows + valid, count);
    if (key + 1 == sorter->ordering->nkeys)
        return;
    sort_equals(sorter, key, valid, valid + count);
    if (valid > start)
        sort_range(sorter, key + 1, start, valid);
    else
        sort_range(sorter, key + 1, valid + count, stop);
}

dk_status ordering_sort(struct memory *memory, const struct ordering *ordering,
                        struct column *const *keys, int64_t nrows, int64_t *rows)
{
    bool is_plain = ordering->nkeys == 1 && !ordering->descends[0] && !ordering->missing_first;
    if (is_plain && keys[0]->view.type != DK_CATEGORY) /* those have another order there */
        return argsort(memory, &keys[0]->view, rows);
    for (int64_t i = 0; i < nrows; i++)
        rows[i] = i;
    if (ordering_is_kept(ordering, keys, nrows))
        return DK_OK;
    size_t nbytes = 2 * (size_t)nrows * sizeof(struct sort_key);
    struct sort_key *sorted = memory_alloc_bulk(memory, nbytes);
    if (!sorted)
        return DK_ENOMEM;
    struct sorter sorter = {ordering, keys, sorted, sorted + nrows, rows};
    sort_range(&sorter, 0, 0, nrows);
    memory_free(memory, sorted, nbytes);
    return DK_OK;
}

int64_t ordering_edge_run(const struct ordering *ordering, struct column *const *keys,
                          int64_t nrows, bool is_last)
{
    int64_t edge = is_last ? nrows - 1 : 0, least = nrows > 0, most = nrows;
    while (least < most) {
        int64_t count = most - (most - least) / 2;
        if (ordering_compare(ordering, keys, edge, keys, is_last ? nrows - count : count - 1) == 0)
            least = count;
        else
            most = count - 1;
    }
    return least;
}
