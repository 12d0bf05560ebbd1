/* Joining sides that are sorted by their keys. */
#include "column/kernels/join/join.h"
#include "column/kernels/sort/ordering.h"
#include "column/kernels/sort/sort_keys.h"

/* Rows of both sides with one key: [ours, ours_end) and [theirs, theirs_end), one of them maybe
 * empty. */
struct meeting {
    int64_t ours, ours_end;
    int64_t theirs, theirs_end;
};

static const struct ordering ascending = {.nkeys = 1};

/* Integers and row keys, the usual keys, are mostly told apart without a call. */
static inline int compare_keys(struct column *left, int64_t i, struct column *right, int64_t j)
{
    const struct view *a = &left->view, *b = &right->view;
    bool are_plain = a->type == b->type && !view_is_null(a, i) && !view_is_null(b, j);
    if (are_plain && a->type == DK_INT64) {
        int64_t x = ((const int64_t *)a->data)[i], y = ((const int64_t *)b->data)[j];
        return (x > y) - (x < y);
    }
    if (are_plain && a->type == DK_TEXT) {
        uint64_t x = text_word_at(a, i, 0), y = text_word_at(b, j, 0);
        return x == y ? text_compare(a, i, b, j) : (x > y) - (x < y);
    }
    return ordering_compare(&ascending, &left, i, &right, j);
}

/* By exponential search, so that a frequent key takes few comparisons. */
static int64_t end_of_key(struct column *keys, int64_t start)
{
    int64_t last = start, step = 1, nrows = keys->view.nrows;
    for (; step < nrows - last && compare_keys(keys, start, keys, last + step) == 0; step *= 2)
        last += step;
    while (step /= 2)
        if (step < nrows - last && compare_keys(keys, start, keys, last + step) == 0)
            last += step;
    return last + 1;
}

/* The next key after `at`; false at the end. */
static bool next_key(struct column *ours, struct column *theirs, struct meeting *at)
{
    int64_t i = at->ours_end, j = at->theirs_end;
    bool has_ours = i < ours->view.nrows, has_theirs = j < theirs->view.nrows;
    int order = has_theirs - has_ours;
    if (!has_ours && !has_theirs)
        return false;
    if (has_ours && has_theirs)
        order = compare_keys(ours, i, theirs, j);
    *at = (struct meeting){i, order <= 0 ? end_of_key(ours, i) : i, j,
                           order >= 0 ? end_of_key(theirs, j) : j};
    return true;
}

/* How many rows of each side the rows of one key are made of; a side that is not there counts as
 * one.   False: the key gives none. */
static bool choose_rows(const struct meeting *at, enum join_kind kind, int64_t *nours,
                        int64_t *ntheirs)
{
    int64_t n = at->ours_end - at->ours, m = at->theirs_end - at->theirs;
    *nours = n ? n : 1;
    *ntheirs = m && kind != JOIN_SEMI ? m : 1;
    switch (kind) {
    case JOIN_OUTER:
        return true;
    case JOIN_KEEP:
        return n > 0;
    case JOIN_ANTI:
        return n > 0 && !m;
    case JOIN_INNER:
    case JOIN_SEMI:
        break;
    }
    return n > 0 && m > 0;
}

int64_t join_sorted_count(struct column *ours, struct column *theirs, enum join_kind kind)
{
    struct meeting at = {0};
    int64_t total = 0;
    while (next_key(ours, theirs, &at)) {
        int64_t n = 0, m = 0, count = 0;
        if (!choose_rows(&at, kind, &n, &m))
            continue;
        if (__builtin_mul_overflow(n, m, &count) || __builtin_add_overflow(total, count, &total))
            return INT64_MAX;
    }
    return total;
}

/* Appends the n * m pairs of one key after the first `skip`, while there is room. Returns the next
 * row. */
static int64_t append_pairs(const struct meeting *at, int64_t n, int64_t m, int64_t skip,
                            int64_t row, const struct joined *out)
{
    bool has_ours = at->ours < at->ours_end, has_theirs = at->theirs < at->theirs_end;
    int64_t i = skip ? skip / m : 0, end = out->nrows;
    for (int64_t j = skip - i * m; i < n && row < end; i++, j = 0)
        for (; j < m && row < end; j++) {
            out->ours[row] = has_ours ? at->ours + i : -1;
            out->theirs[row++] = has_theirs ? at->theirs + j : -1;
        }
    return row;
}

dk_status join_sorted_range(struct memory *memory, struct column *ours, struct column *theirs,
                            enum join_kind kind, int64_t first, int64_t nrows, struct joined *out,
                            dk_error *err)
{
    struct meeting at = {0};
    int64_t row = 0, skip = first;
    DK_TRY(joined_init(out, memory, nrows, err));
    while (row < nrows && next_key(ours, theirs, &at)) {
        int64_t n = 0, m = 0, count = 0;
        if (!choose_rows(&at, kind, &n, &m))
            continue;
        if (!__builtin_mul_overflow(n, m, &count) && count <= skip) {
            skip -= count;
            continue;
        }
        row = append_pairs(&at, n, m, skip, row, out);
        skip = 0;
    }
    if (row == nrows)
        return DK_OK;
    joined_deinit(out);
    return error_set(err, DK_EINVAL, "the join has fewer rows than were counted");
}

dk_status join_sorted(struct memory *memory, struct column *ours, struct column *theirs,
                      enum join_kind kind, struct joined *out, dk_error *err)
{
    return join_sorted_range(memory, ours, theirs, kind, 0, join_sorted_count(ours, theirs, kind),
                             out, err);
}
