/* Joining sides that are sorted by their keys. */
#include "column/kernels/join/join.h"
#include "column/kernels/sort/ordering.h"

/* Rows of both sides with one key: [ours, ours_end) and [theirs, theirs_end), one of them maybe
 * empty. */
struct meeting {
    int64_t ours, ours_end;
    int64_t theirs, theirs_end;
};

static const struct ordering ascending = {.nkeys = 1};

static int64_t end_of_key(struct column *keys, int64_t start)
{
    int64_t end = start + 1;
    while (end < keys->view.nrows && ordering_compare(&ascending, &keys, start, &keys, end) == 0)
        end++;
    return end;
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
        order = ordering_compare(&ascending, &ours, i, &theirs, j);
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

static int64_t count_sorted(struct column *ours, struct column *theirs, enum join_kind kind)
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

dk_status join_sorted(struct memory *memory, struct column *ours, struct column *theirs,
                      enum join_kind kind, struct joined *out, dk_error *err)
{
    struct meeting at = {0};
    int64_t row = 0, n = 0, m = 0;
    DK_TRY(joined_init(out, memory, count_sorted(ours, theirs, kind), err));
    while (next_key(ours, theirs, &at)) {
        bool has_ours = at.ours < at.ours_end, has_theirs = at.theirs < at.theirs_end;
        if (!choose_rows(&at, kind, &n, &m))
            continue;
        for (int64_t i = 0; i < n; i++)
            for (int64_t j = 0; j < m; j++) {
                out->ours[row] = has_ours ? at.ours + i : -1;
                out->theirs[row++] = has_theirs ? at.theirs + j : -1;
            }
    }
    return DK_OK;
}
