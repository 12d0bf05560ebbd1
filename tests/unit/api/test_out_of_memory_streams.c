/* Every allocation fails once while the last pass of a stream pauses, resumes and is abandoned. */
#include "out_of_memory.h"

enum { NROWS = 150000, NMATCHES = 400, NLINES = 70000 };

/* `k` is 0, and `x` counts the rows. */
static dk_status make_rows(dk_context *dk, int64_t nrows, dk_frame *out)
{
    static int64_t zeros[NROWS], numbers[NROWS];
    const dk_array columns[] = {{"k", DK_INT64, zeros, NULL}, {"x", DK_INT64, numbers, NULL}};
    dk_table *table = NULL;
    for (int64_t i = 0; i < NROWS && !numbers[NROWS - 1]; i++)
        numbers[i] = i;
    DK_TRY(dk_set_memory_budget(dk, "256MB", NULL, NULL));
    DK_TRY(dk_table_from_arrays(dk, columns, 2, nrows, &table, NULL));
    *out = dk_from_table(dk, table, 1);
    dk_table_unref(table);
    return DK_OK;
}

/* All rows would fit one batch, so a second one shows that the pass has paused. */
static dk_status read_two_batches(dk_frame frame, int32_t nthreads, int64_t *nrows)
{
    struct ArrowArrayStream stream;
    struct ArrowArray batch;
    dk_error err = {0};
    const dk_compute_options options = {
        .scheduler = "sync", .run.num_workers = nthreads, .error = &err};
    DK_TRY(dk_to_arrow_stream(frame, &options, &stream));
    for (int i = 0; i < 2 && !stream.get_next(&stream, &batch); i++) {
        assert_non_null(batch.release);
        *nrows += batch.length;
        batch.release(&batch);
    }
    stream.release(&stream);
    return err.status;
}

static dk_status read_sums(dk_context *dk, int32_t nthreads)
{
    dk_frame rows;
    int64_t nrows = 0;
    DK_TRY(make_rows(dk, NROWS, &rows));
    DK_TRY(read_two_batches(dk_add(dk_col(rows, "x"), dk_col(rows, "k")), nthreads, &nrows));
    assert_in_range(nrows, 2, NROWS);
    return DK_OK;
}

static dk_status walking(dk_context *dk, struct trial *trial)
{
    (void)trial;
    return read_sums(dk, 1);
}

static dk_status in_ranges(dk_context *dk, struct trial *trial)
{
    (void)trial;
    return read_sums(dk, 2);
}

static dk_status abandoned_join(dk_context *dk, struct trial *trial)
{
    dk_frame rows;
    int64_t nrows = 0;
    (void)trial;
    DK_TRY(make_rows(dk, NMATCHES, &rows));
    dk_frame keys = dk_assign(rows, "x", dk_col(rows, "k"));
    DK_TRY(read_two_batches(dk_merge(keys, keys, NULL), 1, &nrows));
    assert_in_range(nrows, 2, NMATCHES * NMATCHES - 1);
    return DK_OK;
}

static dk_status through_concat(dk_context *dk, struct trial *trial)
{
    static char csv[2 * NLINES] = "x\n";
    int64_t nrows = 0;
    (void)trial;
    for (size_t i = 2; i < sizeof(csv) && !csv[sizeof(csv) - 1]; i++)
        csv[i] = i % 2 ? '\n' : '1';
    DK_TRY(dk_set_memory_budget(dk, "64MB", NULL, NULL));
    const dk_frame parts[] = {dk_read_csv_bytes(dk, "long", csv, sizeof(csv), NULL),
                              dk_read_csv_bytes(dk, "short", csv, 4, NULL)};
    DK_TRY(read_two_batches(dk_concat(parts, 2, NULL), 1, &nrows));
    assert_in_range(nrows, 2, NLINES - 1);
    return DK_OK;
}

static const struct scenario scenarios[] = {
    {"walking", walking},
    {"in_ranges", in_ranges},
    {"abandoned_join", abandoned_join},
    {"through_concat", through_concat},
};

int main(void)
{
    return run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
}
