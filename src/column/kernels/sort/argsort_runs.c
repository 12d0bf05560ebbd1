/* Runs that are sorted already are merged, two at a time. */
#include "column/kernels/join/align.h"
#include "column/kernels/sort/sort_keys.h"

static void merge_numbers(const struct sort_key *a, int64_t na, const struct sort_key *b,
                          int64_t nb, struct sort_key *out)
{
    int64_t i = 0, k = 0;
    while (i < na && k < nb) { /* no branch on the keys: it would be mispredicted */
        bool is_second = b[k].key < a[i].key;
        *out++ = is_second ? b[k] : a[i];
        k += is_second;
        i += !is_second;
    }
    while (i < na)
        *out++ = a[i++];
    while (k < nb)
        *out++ = b[k++];
}

static void merge_texts(const struct view *texts, const struct sort_key *a, int64_t na,
                        const struct sort_key *b, int64_t nb, struct sort_key *out)
{
    int64_t i = 0, k = 0;
    while (i < na && k < nb) {
        bool is_second =
            b[k].key < a[i].key ||
            (b[k].key == a[i].key && text_compare(texts, b[k].row, texts, a[i].row) < 0);
        *out++ = is_second ? b[k++] : a[i++];
    }
    while (i < na)
        *out++ = a[i++];
    while (k < nb)
        *out++ = b[k++];
}

/* Halves the number of runs. */
static int64_t merge_pairs(const struct view *view, const struct sort_key *from,
                           struct sort_key *to, int64_t *starts, int64_t nruns)
{
    int64_t made = 0;
    for (int64_t i = 0; i < nruns; i += 2, made++) {
        int64_t start = starts[i], middle = starts[i + 1];
        int64_t stop = i + 1 < nruns ? starts[i + 2] : middle;
        if (sort_keys_are_prefixes(view->type))
            merge_texts(view, from + start, middle - start, from + middle, stop - middle,
                        to + start);
        else
            merge_numbers(from + start, middle - start, from + middle, stop - middle, to + start);
        starts[made] = start;
    }
    starts[made] = starts[nruns];
    return made;
}

dk_status argsort_runs(struct memory *memory, const struct view *view, int64_t *starts,
                       int64_t nruns, int64_t *rows)
{
    /* One more than rows: sort_keys_of() may write past what it keeps. */
    size_t room = (size_t)view->nrows + 1, nbytes = 2 * room * sizeof(struct sort_key);
    struct sort_key *from = view->type == DK_CATEGORY ? NULL : memory_alloc_bulk(memory, nbytes);
    struct sort_key *all = from;
    if (view->type == DK_CATEGORY)
        return argsort(memory, view, rows);
    if (!from)
        return DK_ENOMEM;
    if (sort_keys_of(view, NULL, from) < view->nrows) { /* some are missing */
        memory_free(memory, all, nbytes);
        return argsort(memory, view, rows);
    }
    struct sort_key *to = from + room;
    while (nruns > 1) {
        nruns = merge_pairs(view, from, to, starts, nruns);
        struct sort_key *swap = from;
        from = to;
        to = swap;
    }
    for (int64_t i = 0; i < view->nrows; i++)
        rows[i] = from[i].row;
    memory_free(memory, all, nbytes);
    return DK_OK;
}
