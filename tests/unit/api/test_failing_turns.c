/* The scenarios of out_of_memory.h fail the allocations that tools/checks/c_tests.py asks for. */
#include "out_of_memory.h"

static void test_a_turn_moves_the_first_allocation_that_fails(void **state)
{
    (void)state;
    assert_int_equal(setenv("CDASK_FAIL_EVERY", "10", 1), 0);
    assert_int_equal(setenv("CDASK_FAIL_TURN", "3", 1), 0);
    assert_int_equal(failure_stride(), 10);
    assert_int_equal(first_to_fail(), 4);
    assert_int_equal(first_to_fail(), 5);

    assert_int_equal(setenv("CDASK_FAIL_TURN", "3965", 1), 0);
    assert_int_equal(first_to_fail(), 8); /* the third sweep */
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_turn_moves_the_first_allocation_that_fails),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
