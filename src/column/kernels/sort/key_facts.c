#include "column/kernels/sort/key_facts.h"

#include <string.h>

#include "base/hash.h"
#include "column/kernels/sort/key_sample.h"
#include "column/vec.h"

/* ---- learning ---- */

/* The last row with a first key when sorted, which is not simply the last one: others have none. */
static int64_t last_present(const struct ordering *ordering, struct column *const *keys,
                            int64_t nrows, int64_t last)
{
    if (view_is_valid(&keys[0]->view, last))
        return last;
    int64_t found = -1;
    for (int64_t i = 0; i < nrows; i++) {
        if (view_is_valid(&keys[0]->view, i) &&
            (found < 0 || ordering_compare(ordering, keys, i, keys, found) >= 0))
            found = i;
    }
    return found < 0 ? last : found;
}

/* One row of each of `count` windows of nearly equal size, so that no pattern in the data hides
 * from it. */
int64_t key_facts_sampled_row(int64_t partition, int64_t nrows, int64_t count, int64_t i)
{
    int64_t start = nrows * i / count, stop = nrows * (i + 1) / count, seed[] = {partition, i};
    return start + (int64_t)(hash_bytes(seed, sizeof seed) % (uint64_t)(stop - start));
}

/* The keys at `rows`, and their ordinals. */
static dk_status take_marks(dk_table *table, int32_t nkeys, int64_t partition, const int64_t *rows,
                            int64_t nrows, dk_table **out, dk_error *err)
{
    struct column *columns[ORDERING_MAX + 1] = {NULL};
    struct vec ordinals;
    vec_init(&ordinals, table->memory, DK_INT64);
    dk_status status = vec_reset(&ordinals, nrows);
    for (int64_t i = 0; status == DK_OK && i < nrows; i++)
        ((int64_t *)ordinals.data)[i] = ORDINAL(partition, rows[i]);
    if (status == DK_OK)
        status = vec_freeze(&ordinals, &columns[nkeys]);
    for (int32_t i = 0; i < nkeys && status == DK_OK; i++)
        status =
            column_take(table->memory, &table->columns[i]->view, rows, nrows, &columns[i], err);
    if (status == DK_OK)
        status = table_new(table->memory, nrows, nkeys + 1, NULL, columns, NULL, NULL, false, out);
    for (int32_t i = 0; i <= nkeys; i++)
        column_unref(columns[i]);
    vec_deinit(&ordinals);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status key_facts_learn(const struct ordering *ordering, dk_table *table, int64_t partition,
                          int64_t nsamples, struct key_facts *out, dk_error *err)
{
    struct column *const *keys = table->columns;
    int64_t nrows = table->nrows, count = nrows < nsamples ? nrows : nsamples;
    size_t nbytes = (size_t)(MARK_COUNT + count) * sizeof(int64_t);
    int64_t *rows = memory_alloc(table->memory, nbytes);
    if (!rows)
        return error_nomem(err);
    out->nrows = nrows;
    out->nmissing = view_count_missing(&keys[0]->view);
    out->is_sorted = ordering_is_kept(ordering, keys, nrows);
    if (nrows) {
        ordering_ends(ordering, keys, nrows, &rows[MARK_FIRST], &rows[MARK_LAST]);
        rows[MARK_PRESENT] = last_present(ordering, keys, nrows, rows[MARK_LAST]);
        for (int64_t i = 0; i < count; i++)
            rows[MARK_COUNT + i] = key_facts_sampled_row(partition, nrows, count, i);
    }
    dk_status status = take_marks(table, ordering->nkeys, partition, rows,
                                  nrows ? MARK_COUNT + count : 0, &out->marks, err);
    memory_free(table->memory, rows, nbytes);
    return status;
}

/* ---- under the same dictionaries ---- */

void key_facts_drop(struct key_facts *facts, int64_t count)
{
    for (int64_t i = 0; i < count; i++)
        dk_table_unref(facts[i].marks);
}

static bool has_categories(const dk_table *marks)
{
    for (int32_t i = 0; i < marks->ncolumns; i++)
        if (marks->columns[i]->view.type == DK_CATEGORY)
            return true;
    return false;
}

/* The marks of each partition as a window on all of them. */
static dk_status cut_marks(dk_table *whole, struct key_facts *facts, int64_t count, dk_error *err)
{
    int64_t start = 0;
    for (int64_t i = 0; i < count; i++) {
        dk_table *window = NULL;
        int64_t nrows = facts[i].marks->nrows;
        if (table_window(whole, start, nrows, &window) != DK_OK) {
            key_facts_drop(facts, i);
            return error_nomem(err);
        }
        facts[i].marks = window;
        start += nrows;
    }
    return DK_OK;
}

dk_status key_facts_unite(struct memory *memory, struct key_facts *facts, int64_t count,
                          dk_error *err)
{
    if (!count || !has_categories(facts[0].marks)) {
        for (int64_t i = 0; i < count; i++)
            dk_table_ref(facts[i].marks);
        return DK_OK;
    }
    dk_table *whole = NULL;
    DK_TRY(key_facts_marks(memory, facts, count, &whole, err));
    dk_status status = cut_marks(whole, facts, count, err);
    dk_table_unref(whole);
    return status;
}

/* ---- bounds ---- */

bool key_facts_ascend(const struct ordering *ordering, const struct key_facts *facts, int64_t count,
                      bool distinct)
{
    const struct key_facts *before = NULL;
    for (int64_t i = 0; i < count; i++) {
        if (!facts[i].nrows)
            continue;
        int order = before ? ordering_compare(ordering, before->marks->columns, MARK_LAST,
                                              facts[i].marks->columns, MARK_FIRST)
                           : -1;
        if (order > 0 || (distinct && order == 0))
            return false;
        before = &facts[i];
    }
    return true;
}

/* The marks of all partitions, one after another. */
struct choice {
    const struct ordering *ordering;
    const struct key_facts *facts;
    int64_t count;
    int64_t nparts;
    bool distinct;
    dk_table *marks;
    int64_t *rows; /* of the marks: the bounds */
    int64_t nrows;
};

/* True when the mark can be the next bound: distinct bounds differ from the one before, the first
 * from the first row of all, and have a value. */
static bool can_bound(const struct choice *choice, int64_t row, int64_t before)
{
    struct column *const *keys = choice->marks->columns;
    return !choice->distinct || (view_is_valid(&keys[0]->view, row) &&
                                 ordering_compare(choice->ordering, keys, before, keys, row) < 0);
}

/* The first row of each partition but the first one. An empty partition has that of the next. */
static void choose_edges(struct choice *choice)
{
    int64_t start = choice->marks->nrows, next = -1;
    choice->nrows = 0;
    for (int64_t i = choice->count - 1; i > 0; i--) {
        start -= choice->facts[i].marks->nrows;
        if (choice->facts[i].nrows)
            next = start + MARK_FIRST;
        choice->rows[i - 1] = next;
        choice->nrows += next >= 0;
    }
}

/* Leaves out bounds that distinct ones do not allow. */
static void drop_equal_edges(struct choice *choice)
{
    int64_t before = MARK_FIRST, count = 0; /* of the first partition that has rows */
    for (int64_t i = 0; i < choice->nrows; i++) {
        if (can_bound(choice, choice->rows[i], before))
            choice->rows[count++] = before = choice->rows[i];
    }
    choice->nrows = count;
}

/* Bounds after equal shares of the rows. What has no weight is no part of the sample. */
static void choose_shares(struct choice *choice, const struct key_sample *sample)
{
    double passed = 0, share = sample->total / (double)choice->nparts;
    int64_t nrows = sample->marks->nrows, part = 1, before = nrows ? sample->rows[0] : 0;
    choice->nrows = 0;
    for (int64_t i = 0; i < nrows && part < choice->nparts; i++) {
        int64_t row = sample->rows[i];
        bool is_due = sample->weights[row] > 0 && passed >= share * (double)part;
        passed += sample->weights[row];
        if (!is_due || !can_bound(choice, row, before))
            continue;
        choice->rows[choice->nrows++] = before = row;
        while (part < choice->nparts && passed > share * (double)part)
            part++;
    }
}

static dk_status choose_by_sample(struct choice *choice)
{
    struct key_sample sample;
    DK_TRY(key_sample_open(choice->ordering, choice->facts, choice->count, choice->marks, &sample));
    choose_shares(choice, &sample);
    key_sample_close(&sample);
    return DK_OK;
}

static dk_status choose(struct choice *choice, dk_table **out, dk_error *err)
{
    size_t nbytes = (size_t)choice->nparts * sizeof(int64_t);
    choice->rows = memory_alloc(choice->marks->memory, nbytes);
    if (!choice->rows)
        return error_nomem(err);
    dk_status status = DK_OK;
    if (choice->count == choice->nparts &&
        key_facts_ascend(choice->ordering, choice->facts, choice->count, false)) {
        choose_edges(choice);
        drop_equal_edges(choice);
    } else {
        status = choose_by_sample(choice) == DK_OK ? DK_OK : error_nomem(err);
    }
    if (status == DK_OK)
        status = table_take(choice->marks, 0, choice->rows, choice->nrows, true, out, err);
    memory_free(choice->marks->memory, choice->rows, nbytes);
    return status;
}

dk_status key_facts_bounds(struct memory *memory, const struct ordering *ordering,
                           const struct key_facts *facts, int64_t count, int64_t nparts,
                           bool distinct, dk_table **out, dk_error *err)
{
    struct choice choice = {.ordering = ordering,
                            .facts = facts,
                            .count = count,
                            .nparts = nparts,
                            .distinct = distinct};
    DK_TRY(key_facts_marks(memory, facts, count, &choice.marks, err));
    dk_status status = choose(&choice, out, err);
    dk_table_unref(choice.marks);
    return status;
}
