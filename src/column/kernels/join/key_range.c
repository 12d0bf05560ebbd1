#include "column/kernels/join/key_range.h"

#include "column/kernels/sort/sort_keys.h"

#define BLOCK_ROWS 512

bool keys_equal(const struct view *keys, int64_t a, int64_t b)
{
    if (type_is_fixed16(keys->type))
        return text_compare(keys, a, keys, b) == 0;
    if (keys->type != DK_TEXT)
        return sort_key_at(keys, a) == sort_key_at(keys, b);
    const int64_t *offsets = keys->offsets;
    int64_t nbytes = offsets[a + 1] - offsets[a];
    const char *pool = keys->data;
    return nbytes == offsets[b + 1] - offsets[b] &&
           (!nbytes || memcmp(pool + offsets[a], pool + offsets[b], (size_t)nbytes) == 0);
}

/* A bound with its key, which settles most comparisons. */
struct bound {
    const struct view *keys;
    int64_t row;
    uint64_t key;
};

static struct bound bound_at(const struct view *keys, int64_t row)
{
    return (struct bound){keys, row, row < 0 ? 0 : sort_key_at(keys, row)};
}

static inline bool is_before(const struct view *view, const struct sort_key *key, int64_t row,
                             const struct bound *bound)
{
    if (key->key != bound->key || !sort_keys_are_prefixes(view->type))
        return key->key < bound->key;
    return text_compare(view, row, bound->keys, bound->row) < 0;
}

int64_t key_range_rows(const struct key_range *range, const struct view *view, int64_t *rows)
{
    struct bound from = bound_at(range->keys, range->from), to = bound_at(range->keys, range->to);
    struct sort_key block[BLOCK_ROWS + 1];
    int64_t count = 0;
    for (int64_t start = 0; start < view->nrows; start += BLOCK_ROWS) {
        int64_t left = view->nrows - start;
        struct view some = view_slice(view, start, left < BLOCK_ROWS ? left : BLOCK_ROWS);
        int64_t n = sort_keys_of(&some, NULL, block);
        for (int64_t i = 0; i < n; i++) {
            int64_t row = start + block[i].row;
            bool is_early = from.row >= 0 && is_before(view, &block[i], row, &from);
            rows[count] = row; /* written always, kept when it is in the range */
            count += !is_early && (to.row < 0 || is_before(view, &block[i], row, &to));
        }
    }
    return count;
}

/* The first row of a sorted view that is not before the bound or, without a bound, is missing. */
static int64_t find_place(const struct view *view, const struct bound *bound)
{
    int64_t from = 0, to = view->nrows;
    while (from < to) {
        int64_t middle = from + (to - from) / 2;
        bool is_there = view_is_valid(view, middle);
        struct sort_key key = {is_there ? sort_key_at(view, middle) : 0, middle};
        if (is_there && (bound->row < 0 || is_before(view, &key, middle, bound)))
            from = middle + 1;
        else
            to = middle;
    }
    return from;
}

int64_t key_range_slice(const struct key_range *range, const struct view *view, int64_t *start)
{
    struct bound from = bound_at(range->keys, range->from), to = bound_at(range->keys, range->to);
    *start = range->from < 0 ? 0 : find_place(view, &from);
    return find_place(view, &to) - *start;
}
