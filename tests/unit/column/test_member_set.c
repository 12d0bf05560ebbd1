/* Sets of values come from other processes as bytes, and must be safe whatever these are. */
#include "column_support.h"
#include "elementwise_support.h"

#include "column/kernels/hash/member_set.h"

/* Probes with each byte of the set changed, and with each of its prefixes. */
static void probe_damaged(struct memory *memory, const struct view *values)
{
    struct vec set, found;
    vec_init(&set, memory, DK_TEXT);
    vec_init(&found, memory, DK_BOOL);
    assert_int_equal(member_set_build(member_set_key_type(values->type), values, &set), DK_OK);
    assert_int_equal(
        member_set_probe((struct word){set.data, set.pool_nbytes}, values, &found, NULL), DK_OK);
    for (int64_t i = 0; i < values->nrows; i++)
        assert_true(((const uint8_t *)found.data)[i]);
    int nrefused = 0;
    for (size_t nbytes = 1; nbytes <= 2 * set.pool_nbytes; nbytes++) {
        size_t nkept = nbytes < set.pool_nbytes ? nbytes : set.pool_nbytes;
        char *copy = malloc(nkept); /* ends where the set does, for the sanitizer */
        assert_non_null(copy);
        memcpy(copy, set.data, nkept);
        if (nbytes > nkept)
            copy[nbytes - nkept - 1] ^= 0x55;
        dk_status status = member_set_probe((struct word){copy, nkept}, values, &found, NULL);
        assert_true(status == DK_OK || status == DK_EPARSE);
        nrefused += status == DK_EPARSE;
        free(copy);
    }
    assert_true(nrefused > 0);
    vec_deinit(&found);
    vec_deinit(&set);
}

/* Proves that a set has its members, and that a damaged one is refused or read within its bytes. */
static void test_damaged_sets(void **state)
{
    (void)state;
    static const char *const words[] = {"", NULL, "a", "a string of more than fifteen bytes"};
    static const int64_t close[] = {-70, 0, 99}, far[] = {INT64_MIN, 0, INT64_MAX};
    struct memory *memory = new_memory(NULL);
    struct column *strings = make_text(memory, words, 4);
    probe_damaged(memory, &strings->view);
    probe_damaged(memory, &(struct view){.type = DK_INT64, .nrows = 3, .data = close});
    probe_damaged(memory, &(struct view){.type = DK_INT64, .nrows = 3, .data = far});
    column_unref(strings);
    close_memory(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_damaged_sets)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
