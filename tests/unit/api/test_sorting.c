/* Sorted and labelled rows from C. Python's tests compare many tables with pandas; here is what
 * only C sees: options, and tasks with arguments of strangers. */
#include "api_support.h"

static dk_table *compute(dk_frame frame, const char *scheduler)
{
    dk_error err = {0};
    dk_table *table = NULL;
    if (dk_compute(frame, &(dk_compute_options){.scheduler = scheduler, .error = &err}, &table))
        fail_msg("%s", err.message);
    return table;
}

/* Files of one day each are in order: their labels are the divisions, and no row is moved. */
static void test_files_in_order_stay(void **state)
{
    (void)state;
    struct days days;
    days_make(&days, 4);
    dk_context *dk = dk_open(NULL);
    dk_frame df = dk_set_index_column(days_read(dk, &days), "timestamp", NULL);
    dk_table *divisions = NULL;
    assert_int_equal(dk_frame_divisions(df, &divisions, NULL), DK_OK);
    assert_int_equal(dk_table_nrows(divisions), 5);
    dk_table *rows = compute(df, "threads");
    assert_int_equal(dk_table_nrows(rows), 32);
    assert_int_equal(dk_table_ncolumns(rows), 4);
    assert_string_equal(dk_table_index_name(rows), "timestamp");
    for (int i = 0; i < 4; i++)
        assert_int_equal(dk_table_int(divisions, 0, i), dk_table_int(rows, -1, i * 8));
    assert_int_equal(dk_table_int(divisions, 0, 4), dk_table_int(rows, -1, 31));
    char *plan = NULL;
    assert_int_equal(dk_explain(&df, 1, &plan, NULL), DK_OK);
    assert_non_null(strstr(plan, "set_index: the partitions are in order"));
    dk_text_free(plan);
    dk_table_unref(rows);
    dk_table_unref(divisions);
    dk_close(dk);
    days_remove(&days);
}

/* Keys that may change are shuffled and learnt anew. A lazy call does not learn them at all. */
static void test_keys_that_may_change(void **state)
{
    (void)state;
    struct days days;
    days_make(&days, 4);
    dk_context *dk = dk_open(NULL);
    const dk_set_index_options changing = {.keys_may_change = true}, lazy = {.is_lazy = true};
    dk_frame df = days_read(dk, &days);
    dk_table *wanted = compute(dk_set_index_column(df, "timestamp", NULL), "sync");
    for (int i = 0; i < 2; i++) {
        dk_frame made = dk_set_index_column(df, "timestamp", i ? &lazy : &changing);
        dk_table *divisions = NULL, *rows = compute(made, "threads");
        char *plan = NULL;
        assert_int_equal(dk_frame_divisions(made, &divisions, NULL), DK_OK);
        assert_int_equal(divisions == NULL, i);
        assert_int_equal(dk_explain(&made, 1, &plan, NULL), DK_OK);
        assert_non_null(strstr(plan, "set_index: shuffle by range"));
        assert_int_equal(dk_table_nrows(rows), 32);
        for (int row = 0; row < 32; row++)
            assert_int_equal(dk_table_int(rows, -1, row), dk_table_int(wanted, -1, row));
        dk_text_free(plan);
        dk_table_unref(rows);
        dk_table_unref(divisions);
    }
    days_remove(&days);
    assert_null(dk_frame_error(dk_set_index_column(df, "low", &lazy)));
    assert_non_null(dk_frame_error(dk_set_index_column(df, "timestamp", &changing)));
    dk_table_unref(wanted);
    dk_close(dk);
}

/* What was learnt of the labels is kept: the files may be gone when they are wanted again. */
static void test_labels_are_learnt_once(void **state)
{
    (void)state;
    struct days days;
    days_make(&days, 3);
    dk_context *dk = dk_open(NULL);
    dk_frame df = days_read(dk, &days);
    dk_frame labelled = dk_set_index(df, dk_neg(dk_col(df, "high")), NULL);
    assert_null(dk_frame_error(labelled));
    days_remove(&days);
    dk_frame again = dk_set_index(dk_select(df, DK_NAMES("low")), dk_neg(dk_col(df, "high")), NULL);
    assert_null(dk_frame_error(again));
    dk_frame unknown = dk_set_index_column(df, "low", NULL);
    assert_non_null(dk_frame_error(unknown));
    assert_int_equal(dk_frame_error(unknown)->status, DK_ENOFILE);
    dk_close(dk);
}

/* Descending, with rows numbered anew over all partitions. */
static void test_sorting_renumbers(void **state)
{
    (void)state;
    static const char *const schedulers[] = {"sync", "threads", "processes"};
    struct days days;
    days_make(&days, 5);
    dk_context *dk = dk_open(NULL);
    dk_sort_options options = {
        .descending = (const bool[]){true}, .ignore_index = true, .npartitions = 3};
    dk_frame df = dk_sort_values(days_read(dk, &days), DK_NAMES("high"), &options);
    assert_int_equal(dk_frame_npartitions(df), 3);
    for (size_t i = 0; i < 3; i++) {
        dk_table *rows = compute(dk_col(df, "high"), schedulers[i]);
        assert_int_equal(dk_table_nrows(rows), 40);
        for (int64_t row = 0; row < 40; row++) {
            assert_int_equal(dk_table_int(rows, -1, row), row);
            if (row)
                assert_true(dk_table_float(rows, 0, row) <= dk_table_float(rows, 0, row - 1));
        }
        dk_table_unref(rows);
    }
    dk_close(dk);
    days_remove(&days);
}

/* Runs function(args...) and expects it to refuse them. */
static void assert_refused(dk_context *dk, const char *function, const dk_value *args, size_t nargs)
{
    dk_graph *graph = NULL;
    dk_task_id task;
    dk_value result = dk_value_null();
    for (size_t i = 0; i < nargs; i++)
        dk_value_ref(args[i]);
    assert_int_equal(dk_graph_new(dk, &graph), DK_OK);
    assert_int_equal(dk_graph_add(graph, dk_key_text("task"), function, args, nargs, &task, NULL),
                     DK_OK);
    assert_int_equal(dk_get_sync(dk, graph, &task, 1, NULL, &result, NULL), DK_ETYPE);
    dk_graph_free(graph);
}

/* The tasks of an exchange come from other machines, too: arguments that do not fit are refused. */
static void test_tasks_check_their_arguments(void **state)
{
    (void)state;
    static const char *const functions[] = {"frame.facts",
                                            "frame.bounds",
                                            "frame.count_parts",
                                            "frame.split",
                                            "frame.join_bounds",
                                            "frame.shard_join",
                                            "frame.count_buckets",
                                            "frame.assign_buckets",
                                            "frame.route_join",
                                            "frame.join_share",
                                            "frame.sort_share",
                                            "frame.check_shares",
                                            "frame.reread",
                                            "frame.store_shards",
                                            "frame.merge_directories",
                                            "shuffle.publish_directory",
                                            "frame.resplit",
                                            "frame.gather",
                                            "frame.sort",
                                            "frame.sort_in_place",
                                            "frame.check_divisions",
                                            "frame.checked",
                                            "frame.label",
                                            "frame.count",
                                            "frame.digest",
                                            "frame.number",
                                            "frame.gather_numbered",
                                            "frame.number_filtered",
                                            "frame.row_ids",
                                            "frame.row_numbers",
                                            "frame.zip",
                                            "frame.match_bounds",
                                            "frame.probe_piece",
                                            "frame.join_piece",
                                            "frame.count_sorted",
                                            "frame.sorted_piece",
                                            "frame.near",
                                            "frame.shard_evenly",
                                            "frame.count_present",
                                            "frame.group_edges",
                                            "frame.group_quantiles",
                                            "frame.around_quantile",
                                            "frame.interpolate_quantile"};
    struct days days;
    days_make(&days, 1);
    dk_context *dk = dk_open(NULL);
    dk_table *table = compute(dk_col(days_read(dk, &days), "high"), "sync");
    dk_value order, many, list;
    assert_int_equal(dk_value_text(dk, "l+", 2, &order), DK_OK);
    assert_int_equal(dk_value_text(dk, "l+-", 3, &many), DK_OK);
    const dk_value items[] = {dk_value_table(dk_table_ref(table)),
                              dk_value_table(dk_table_ref(table))};
    assert_int_equal(dk_value_list(dk, items, 2, &list), DK_OK);
    const dk_value rows = dk_value_table(table);
    for (size_t i = 0; i < sizeof(functions) / sizeof(functions[0]); i++) {
        assert_refused(dk, functions[i], &many, 1);
        assert_refused(dk, functions[i], (const dk_value[]){many, rows, rows}, 3);
    }
    /* More keys than columns, parts that there are not, starts that are no numbers. */
    assert_refused(dk, "frame.facts", (const dk_value[]){many, dk_value_int(0), rows}, 3);
    assert_refused(dk, "frame.facts",
                   (const dk_value[]){order, dk_value_int(0), rows, dk_value_int(0)}, 4);
    assert_refused(dk, "frame.count_parts", (const dk_value[]){dk_value_int(2), dk_value_int(0)},
                   2);
    assert_refused(dk, "frame.sort", (const dk_value[]){many, dk_value_int(0), rows}, 3);
    assert_refused(dk, "frame.sort", (const dk_value[]){order, dk_value_int(3), rows}, 3);
    assert_refused(dk, "frame.bounds", (const dk_value[]){order, dk_value_int(2), list}, 3);
    assert_refused(dk, "frame.split",
                   (const dk_value[]){order, dk_value_int(0), dk_value_int(0), dk_value_int(2),
                                      dk_value_int(1), rows, rows},
                   7);
    assert_refused(dk, "frame.split",
                   (const dk_value[]){order, dk_value_int(0), dk_value_int(0), dk_value_int(2),
                                      dk_value_int(1), list, rows},
                   7);
    /* A kind of join that there is not, no tasks, no stride, more facts on the left than there are,
     * other facts. */
    const int64_t wrong[][4] = {
        {9, 2, 1, 1}, {0, 0, 1, 1}, {0, 2, 0, 1}, {0, 2, 1, 3}, {0, 2, 1, 1}};
    const dk_value zero = dk_value_int(0), one = dk_value_int(1), no = dk_value_bool(false);
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
        const dk_value join[] = {dk_value_int(wrong[i][0]), dk_value_int(wrong[i][1]),
                                 dk_value_int(wrong[i][2]), one,
                                 dk_value_int(wrong[i][3]), list};
        assert_refused(dk, "frame.join_bounds", join, 6);
    }
    /* No bounds, no directories, no counts, no assignment. */
    assert_refused(dk, "frame.count_buckets", (const dk_value[]){order, rows}, 2);
    assert_refused(dk, "frame.assign_buckets",
                   (const dk_value[]){one, zero, one, one, one, no, no, one, list, list}, 10);
    assert_refused(dk, "frame.assign_buckets",
                   (const dk_value[]){one, zero, one, one, one, no, no, one, order, order}, 10);
    assert_refused(dk, "frame.route_join",
                   (const dk_value[]){rows, rows, zero, zero, one, one, zero, rows}, 8);
    assert_refused(dk, "frame.gather",
                   (const dk_value[]){order, dk_value_int(0), dk_value_int(0), list}, 4);
    dk_value_unref(order);
    dk_value_unref(many);
    dk_value_unref(list);
    dk_table_unref(table);
    dk_close(dk);
    days_remove(&days);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_files_in_order_stay),
        cmocka_unit_test(test_keys_that_may_change),
        cmocka_unit_test(test_labels_are_learnt_once),
        cmocka_unit_test(test_sorting_renumbers),
        cmocka_unit_test(test_tasks_check_their_arguments),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
