/* Every allocation of a client fails once while it plans for workers with little memory, runs
 * stages, concatenates the partitions of a result, and writes groups in pieces. */
#include "out_of_memory.h"

enum { NROWS = 24000, NPARTITIONS = 3 };

static int nruns;

/* Tasks run here, with all the memory. */
static dk_status run_graph(dk_context *dk, const dk_graph *graph, const dk_task_id *keys,
                           size_t nkeys, const dk_get_options *options, dk_value *out,
                           dk_error *err)
{
    dk_get sync = NULL;
    (void)options;
    nruns++;
    long long left = atomic_exchange(computing_trial->left, -1);
    dk_status status = dk_find_scheduler("sync", &sync, err);
    if (status == DK_OK)
        status = sync(dk, graph, keys, nkeys, NULL, out, err);
    atomic_store(computing_trial->left, left);
    return status;
}

static dk_status compute_on_small_worker(const dk_frame *frames, size_t count, dk_table **out)
{
    dk_external_scheduler scheduler = {.get = run_graph,
                                       .nthreads = &(int32_t){1},
                                       .memory_limits = &(int64_t){2500000},
                                       .nworkers = 1};
    dk_compute_options options = {.get = dk_get_external, .run.caller = &scheduler};
    nruns = 0;
    return dk_compute_many(frames, count, &options, out);
}

static dk_status make_rows(dk_context *dk, dk_frame *out)
{
    static int64_t ids[NROWS], zeros[NROWS];
    dk_table *table = NULL;
    for (int64_t i = 0; i < NROWS; i++)
        ids[i] = i;
    const dk_array arrays[] = {{"id", DK_INT64, ids, NULL}, {"zero", DK_INT64, zeros, NULL}};
    DK_TRY(dk_table_from_arrays(dk, arrays, 2, NROWS, &table, NULL));
    *out = dk_from_table(dk, table, NPARTITIONS);
    dk_table_unref(table);
    return DK_OK;
}

/* One run keeps the stage, one measures it, and one does the rest or starts anew. */
static dk_status run_with_stage(dk_context *dk, int64_t every)
{
    dk_frame rows;
    dk_table *table = NULL;
    DK_TRY(make_rows(dk, &rows));
    /* An equality is taken to pass a tenth of the rows. */
    dk_frame build =
        dk_filter(rows, dk_eq(dk_mod(dk_col(rows, "id"), dk_int(dk, every)), dk_int(dk, 0)));
    dk_frame count =
        dk_count(dk_col(dk_merge(rows, build, &(dk_merge_options){.how = "leftsemi"}), "id"));
    DK_TRY(compute_on_small_worker(&count, 1, &table));
    assert_int_equal(nruns, 3);
    assert_int_equal(dk_table_int(table, 0, 0), NROWS / every);
    dk_table_unref(table);
    return DK_OK;
}

static dk_status small_stage(dk_context *dk, struct trial *trial)
{
    (void)trial;
    return run_with_stage(dk, 100);
}

static dk_status large_stage(dk_context *dk, struct trial *trial)
{
    (void)trial;
    return run_with_stage(dk, 1);
}

static dk_status gathered(dk_context *dk, struct trial *trial)
{
    dk_frame rows;
    dk_table *tables[3] = {NULL};
    (void)trial;
    DK_TRY(make_rows(dk, &rows));
    const dk_frame frames[] = {dk_col(rows, "id"), dk_col(rows, "zero"),
                               dk_duplicated(rows, (dk_names){0}, DK_KEEP_FIRST)};
    DK_TRY(compute_on_small_worker(frames, 3, tables));
    assert_int_equal(dk_table_int(tables[0], 0, NROWS - 1), NROWS - 1);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(dk_table_nrows(tables[i]), NROWS);
        dk_table_unref(tables[i]);
    }
    return DK_OK;
}

/* Only the plan is made: its tasks would write files in every trial. */
static dk_status count_writes(dk_context *dk, const dk_graph *graph, const dk_task_id *keys,
                              size_t nkeys, const dk_get_options *options, dk_value *out,
                              dk_error *err)
{
    (void)dk, (void)keys, (void)nkeys, (void)options, (void)out, (void)err;
    nruns = 0;
    for (uint32_t id = 0; id < dk_graph_ntasks(graph); id++)
        nruns +=
            strncmp(dk_graph_key(graph, (dk_task_id){id}).name, "map-0-0-frame.write", 19) == 0;
    return DK_ECANCELED;
}

static dk_status written_in_pieces(dk_context *dk, struct trial *trial)
{
    dk_external_scheduler scheduler = {.get = count_writes,
                                       .nthreads = &(int32_t){1},
                                       .memory_limits = &(int64_t){2500000},
                                       .nworkers = 1};
    dk_compute_options options = {.get = dk_get_external, .run.caller = &scheduler};
    dk_frame rows;
    dk_table *table = NULL;
    char folder[128];
    snprintf(folder, sizeof(folder), "%s/groups", trial->days.folder);
    DK_TRY(make_rows(dk, &rows));
    dk_frame written = dk_to_parquet(dk_sum(dk_groupby_column(rows, "id")), folder, NULL);
    DK_TRY(refused(dk_compute_many(&written, 1, &options, &table), DK_ECANCELED));
    assert_int_equal(nruns, 3);
    return DK_OK;
}

static const struct scenario scenarios[] = {{"small_stage", small_stage},
                                            {"large_stage", large_stage},
                                            {"gathered", gathered},
                                            {"written_in_pieces", written_in_pieces}};

int main(void)
{
    return run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
}
