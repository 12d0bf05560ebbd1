#include "column/kernels/sort/key_sample.h"

dk_status key_facts_marks(struct memory *memory, const struct key_facts *facts, int64_t count,
                          dk_table **out, dk_error *err)
{
    size_t nbytes = (size_t)count * sizeof(dk_table *);
    dk_table **marks = memory_alloc(memory, nbytes);
    if (!marks)
        return error_nomem(err);
    for (int64_t i = 0; i < count; i++)
        marks[i] = facts[i].marks;
    dk_status status = table_concat(memory, marks, (size_t)count, out, err);
    memory_free(memory, marks, nbytes);
    return status;
}

static void weigh(struct key_sample *sample, const struct key_facts *facts, int64_t count)
{
    int64_t start = 0;
    for (int64_t i = 0; i < count; i++) {
        int64_t nmarks = facts[i].marks->nrows;
        for (int64_t row = MARK_COUNT; row < nmarks; row++) {
            double weight = (double)facts[i].nrows / (double)(nmarks - MARK_COUNT);
            sample->weights[start + row] = weight;
            sample->total += weight;
        }
        start += nmarks;
    }
}

/* Ordinals are one more key. */
static struct ordering with_ordinals(const struct ordering *ordering)
{
    struct ordering all = *ordering;
    all.descends[all.nkeys++] = false;
    return all;
}

dk_status key_sample_open(const struct ordering *ordering, const struct key_facts *facts,
                          int64_t count, dk_table *marks, struct key_sample *out)
{
    size_t n = (size_t)marks->nrows;
    struct ordering all = with_ordinals(ordering);
    *out = (struct key_sample){.marks = marks,
                               .rows = memory_alloc(marks->memory, n * sizeof(int64_t)),
                               .weights = memory_calloc(marks->memory, n * sizeof(double))};
    dk_status status = out->rows && out->weights ? DK_OK : DK_ENOMEM;
    if (status == DK_OK)
        status = ordering_sort(marks->memory, &all, marks->columns, marks->nrows, out->rows);
    if (status == DK_OK)
        weigh(out, facts, count);
    else
        key_sample_close(out);
    return status;
}

void key_sample_close(struct key_sample *sample)
{
    size_t n = (size_t)sample->marks->nrows;
    memory_free(sample->marks->memory, sample->weights, n * sizeof(double));
    memory_free(sample->marks->memory, sample->rows, n * sizeof(int64_t));
    *sample = (struct key_sample){.marks = sample->marks};
}
