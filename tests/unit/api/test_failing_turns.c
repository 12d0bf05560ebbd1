/* fail_once() and fail_for_good() fail the allocations that tools/checks/c_tests.py asks for. */
#include "out_of_memory.h"

enum { NALLOCATIONS = 40 };

/* For each run of a sweep, the number of the allocation that is to fail. */
static long long failing[3];
static size_t nruns;

static void record_run(const struct trial *trial)
{
    if (nruns < sizeof(failing) / sizeof(*failing))
        failing[nruns++] = atomic_load(trial->left);
}

/* A run of fail_once() begins with the first block of its context. */
static void *resize_and_record(void *self, void *ptr, size_t old_nbytes, size_t new_nbytes)
{
    struct trial *trial = self;
    if (!ptr && new_nbytes && atomic_load(&trial->nblocks) == 0)
        record_run(trial);
    return trial_resize(self, ptr, old_nbytes, new_nbytes);
}

static dk_status allocate(dk_context *dk, struct trial *trial)
{
    (void)dk;
    for (int i = 0; i < NALLOCATIONS; i++) {
        void *block = trial_resize(trial, NULL, 0, 1);
        if (!block)
            return DK_ENOMEM;
        trial_resize(trial, block, 1, 0);
    }
    return DK_OK;
}

static dk_status record_and_allocate(dk_context *dk, struct trial *trial)
{
    record_run(trial);
    return allocate(dk, trial);
}

static void start_turn(const char *turn)
{
    assert_int_equal(setenv("CDASK_FAIL_EVERY", "10", 1), 0);
    assert_int_equal(setenv("CDASK_FAIL_TURN", turn, 1), 0);
    nruns = 0;
}

static void check_every_tenth_from(long long first)
{
    assert_int_equal(nruns, 3);
    assert_int_equal(failing[0], first);
    assert_int_equal(failing[1], first + 10);
    assert_int_equal(failing[2], first + 20);
}

static void test_a_turn_moves_the_allocations_that_fail(void **state)
{
    (void)state;
    atomic_llong left = 0;
    struct trial trial = {.allocator = {resize_and_record, &trial}, .left = &left};
    start_turn("3");
    fail_once(&(struct scenario){.run = allocate}, &trial);
    check_every_tenth_from(4);

    trial.allocator = (dk_allocator){trial_resize, &trial};
    start_turn("3965");
    fail_for_good(&(struct scenario){.run = record_and_allocate}, &trial);
    check_every_tenth_from(7); /* one later, as the second sweep */
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_turn_moves_the_allocations_that_fail),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
