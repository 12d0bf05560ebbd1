/* Histograms narrow the range of values around the wanted one, until few are left to copy. */
#include "column/kernels/aggregate/nth_of_columns.h"

#include <string.h>

#define BUCKET_BITS 11
#define NBUCKETS    (1 << BUCKET_BITS)
#define FEW         65536
#define PART_VALUES 131072
#define PARTS_MAX   256

/* What is known of one part of all numbers. */
struct selection_part {
    uint64_t least; /* in the end: of those above the range */
    uint64_t greatest;
    int64_t ninside; /* the range */
    int64_t offset;  /* of these among the candidates */
    int64_t counts[NBUCKETS];
};

struct range_selection {
    const struct number_columns *numbers;
    struct selection_part *parts;
    size_t nparts;
    uint64_t low; /* the range, with both ends */
    uint64_t high;
    int shift; /* from an offset in the range to its bucket */
    int64_t ninside;
    int64_t n;            /* the place of the wanted number among those */
    uint64_t *candidates; /* NULL: they are all equal */
    void (*visit)(const struct range_selection *selection, struct selection_part *part,
                  const uint64_t *values, int64_t count);
};

static dk_status visit_part(void *self, size_t i, dk_error *err)
{
    const struct range_selection *selection = self;
    const struct number_columns *numbers = selection->numbers;
    int64_t each = numbers->count / (int64_t)selection->nparts + 1;
    int64_t first = each * (int64_t)i, end = first + each;
    (void)err;
    for (size_t k = 0; k < numbers->ncolumns && end > 0; k++) {
        const struct view *view = &numbers->columns[k]->view;
        int64_t from = first > 0 ? first : 0, to = end < view->nrows ? end : view->nrows;
        if (from < to)
            selection->visit(selection, &selection->parts[i], (const uint64_t *)view->data + from,
                             to - from);
        first -= view->nrows;
        end -= view->nrows;
    }
    return DK_OK;
}

static void visit_all(struct range_selection *selection)
{
    (void)parallel_run(selection->numbers->parallel, selection->nparts, visit_part, selection,
                       NULL);
}

static void see_ends(const struct range_selection *selection, struct selection_part *part,
                     const uint64_t *values, int64_t count)
{
    uint64_t least = part->least, greatest = part->greatest;
    (void)selection;
    for (int64_t i = 0; i < count; i++) {
        least = values[i] < least ? values[i] : least;
        greatest = values[i] > greatest ? values[i] : greatest;
    }
    part->least = least;
    part->greatest = greatest;
    part->ninside += count;
}

static void find_ends(struct range_selection *selection)
{
    struct selection_part *end = selection->parts + selection->nparts;
    for (struct selection_part *part = selection->parts; part < end; part++) {
        part->least = UINT64_MAX;
        part->greatest = 0;
        part->ninside = 0;
    }
    selection->visit = see_ends;
    visit_all(selection);
    selection->low = UINT64_MAX;
    for (const struct selection_part *part = selection->parts; part < end; part++) {
        selection->low = part->least < selection->low ? part->least : selection->low;
        selection->high = part->greatest > selection->high ? part->greatest : selection->high;
    }
}

static void count_buckets(const struct range_selection *selection, struct selection_part *part,
                          const uint64_t *values, int64_t count)
{
    uint64_t low = selection->low, width = selection->high - low;
    int shift = selection->shift;
    for (int64_t i = 0; i < count; i++)
        if (values[i] - low <= width)
            part->counts[(values[i] - low) >> shift]++;
}

static void narrow_range(struct range_selection *selection)
{
    int64_t totals[NBUCKETS] = {0};
    uint64_t width = selection->high - selection->low, bucket = 0;
    int nbits = 64 - __builtin_clzll(width);
    selection->shift = nbits > BUCKET_BITS ? nbits - BUCKET_BITS : 0;
    for (size_t i = 0; i < selection->nparts; i++)
        memset(selection->parts[i].counts, 0, sizeof(totals));
    selection->visit = count_buckets;
    visit_all(selection);
    for (size_t i = 0; i < selection->nparts; i++)
        for (size_t k = 0; k < NBUCKETS; k++)
            totals[k] += selection->parts[i].counts[k];
    for (; selection->n >= totals[bucket]; bucket++)
        selection->n -= totals[bucket];
    for (size_t i = 0; i < selection->nparts; i++)
        selection->parts[i].ninside = selection->parts[i].counts[bucket];
    selection->ninside = totals[bucket];
    selection->low += bucket << selection->shift;
    if (bucket < width >> selection->shift)
        selection->high = selection->low + ((UINT64_C(1) << selection->shift) - 1);
}

static void copy_candidates(const struct range_selection *selection, struct selection_part *part,
                            const uint64_t *values, int64_t count)
{
    uint64_t low = selection->low, high = selection->high, above = part->least;
    for (int64_t i = 0; selection->candidates && i < count; i++)
        if (values[i] - low <= high - low)
            selection->candidates[part->offset++] = values[i];
    for (int64_t i = 0; selection->n + 1 == selection->ninside && i < count; i++)
        above = values[i] > high && values[i] < above ? values[i] : above;
    part->least = above;
}

/* Returns the least number above the range, if the wanted one is the last inside. */
static uint64_t collect_candidates(struct range_selection *selection)
{
    uint64_t above = UINT64_MAX;
    int64_t offset = 0;
    for (size_t i = 0; i < selection->nparts; offset += selection->parts[i++].ninside) {
        selection->parts[i].offset = offset;
        selection->parts[i].least = UINT64_MAX;
    }
    selection->visit = copy_candidates;
    visit_all(selection);
    for (size_t i = 0; i < selection->nparts; i++)
        above = selection->parts[i].least < above ? selection->parts[i].least : above;
    return above;
}

static dk_status select_inside(struct range_selection *selection, bool is_last,
                               struct neighbours *out)
{
    struct memory *memory = selection->numbers->memory;
    size_t nbytes = (size_t)selection->ninside * sizeof(uint64_t);
    if (selection->low < selection->high) {
        selection->candidates = memory_alloc(memory, nbytes);
        if (!selection->candidates)
            return DK_ENOMEM;
    }
    uint64_t above = collect_candidates(selection);
    *out = selection->candidates
               ? nth_value(selection->candidates, selection->ninside, selection->n)
               : (struct neighbours){selection->low, selection->low};
    if (selection->n + 1 == selection->ninside && !is_last)
        out->behind = above;
    memory_free(memory, selection->candidates, nbytes);
    return DK_OK;
}

dk_status nth_of_columns(const struct number_columns *numbers, int64_t n, struct neighbours *out)
{
    int64_t nparts = numbers->count / PART_VALUES + 1;
    struct range_selection selection = {.numbers = numbers, .ninside = numbers->count, .n = n};
    selection.nparts = nparts < PARTS_MAX ? (size_t)nparts : PARTS_MAX;
    size_t nbytes = selection.nparts * sizeof(*selection.parts);
    selection.parts = memory_alloc(numbers->memory, nbytes);
    if (!selection.parts)
        return DK_ENOMEM;
    find_ends(&selection);
    while (selection.ninside > FEW && selection.low < selection.high)
        narrow_range(&selection);
    dk_status status = select_inside(&selection, n + 1 == numbers->count, out);
    memory_free(numbers->memory, selection.parts, nbytes);
    return status;
}
