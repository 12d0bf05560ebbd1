/* A thread that holds a lock for ever is parked, and whoever gets the lock next knows that. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <sched.h>
#include <time.h>

#include "platform/parking.h"

enum holding { HOLDS, RELEASED_UNMARKED, RELEASED_MARKED };

/* A parked thread outlives its test. */
static atomic_bool is_parked, may_end;
static atomic_int holding;

static int holds(void)
{
    return 1;
}

static int does_not_hold(void)
{
    return 0;
}

static void *release(void)
{
    holding = is_parked ? RELEASED_MARKED : RELEASED_UNMARKED;
    return NULL;
}

static void *run_until_told(void *self)
{
    while (!may_end)
        nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
    return self;
}

static pthread_t start_running(void)
{
    pthread_t thread;
    may_end = false;
    assert_int_equal(pthread_create(&thread, NULL, run_until_told, NULL), 0);
    return thread;
}

static void test_a_thread_without_the_lock_goes_on(void **state)
{
    (void)state;
    pthread_t thread = start_running();
    assert_false(parking_park(thread, &(struct parking_lock){does_not_hold, release}, &is_parked));
    may_end = true;
    assert_int_equal(pthread_join(thread, NULL), 0);
    assert_false(is_parked);
    assert_int_equal(holding, HOLDS);
}

static void test_the_holder_is_marked_before_it_releases_the_lock(void **state)
{
    (void)state;
    pthread_t thread = start_running();
    assert_int_equal(pthread_detach(thread), 0);
    while (!parking_park(thread, &(struct parking_lock){holds, release}, &is_parked))
        assert_false(is_parked); /* a busy machine has not run it in time */
    while (holding == HOLDS)
        sched_yield();
    assert_int_equal(holding, RELEASED_MARKED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_thread_without_the_lock_goes_on),
        cmocka_unit_test(test_the_holder_is_marked_before_it_releases_the_lock),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
