/* The trace of a failed task on a cluster reaches the client. */
#include "support/failing.h"

#include <cdask/cdask.h>

/* Says which exception it raised if its argument is true. */
static dk_status fail_with_trace(dk_task *task, const dk_value *args, size_t nargs,
                                 dk_value *result, dk_error *err)
{
    (void)nargs, (void)result, (void)err;
    if (args[0].as.boolean && dk_task_raise(task, "x", 1, NULL, 0) != DK_OK)
        return DK_ENOMEM;
    return dk_task_trace(task, "line 7: get s3://ann:secret@b") == DK_OK ? DK_EINVAL : DK_ENOMEM;
}

static void check_trace(dk_client *client, bool raises)
{
    dk_future *future;
    dk_value value = dk_value_bool(raises);
    size_t nbytes;
    assert_int_equal(dk_client_submit(client, "fail", &value, 1, NULL, 0, NULL, &future, NULL),
                     DK_OK);
    assert_int_equal(dk_future_result(future, &value, NULL), DK_ETASK);
    assert_true(dk_future_raised(future, &value));
    dk_value trace = dk_value_find(value, "traceback_text");
    assert_int_equal(trace.kind, DK_KIND_TEXT);
    assert_string_equal(dk_value_data(trace, &nbytes), "line 7: get s3://ann:***@b");
    dk_value_unref(value);
    dk_future_free(future);
}

/* Proves that it does with and without an exception, and without passwords. */
static void test_trace_arrives(void **state)
{
    (void)state;
    dk_context *dk = dk_open(NULL);
    dk_cluster *cluster;
    dk_client *client;
    dk_cluster_options options = {.nworkers = 1, .dashboard_address = ""};
    assert_int_equal(dk_register(dk, "fail", fail_with_trace, NULL, NULL), DK_OK);
    assert_int_equal(dk_cluster_open(dk, &options, &cluster, NULL), DK_OK);
    dk_client_options wanted = {.address = dk_cluster_address(cluster)};
    assert_int_equal(dk_client_open(dk, &wanted, &client, NULL), DK_OK);
    check_trace(client, true);
    check_trace(client, false);
    dk_client_close(client);
    dk_cluster_close(cluster);
    dk_close(dk);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_trace_arrives)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
