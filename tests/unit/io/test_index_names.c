/* An index level whose name is taken gets a free one, also in pandas' metadata. */
#include "support/failing.h"

#include "io/index_names.h"

#define WORD(literal) ((struct word){literal, sizeof(literal) - 1})
#define NOTES(first, second)                                                                       \
    "{\"index_columns\": [\"" first "\", \"" second                                                \
    "\"], \"columns\": [{\"field_name\": \"a\"}, {\"field_name\": \"" first                        \
    "\"}, {\"field_name\": \"" second "\"}]}"

static dk_status repair(struct memory *memory, struct word pandas, struct word expected)
{
    struct arena arena;
    const char *all[] = {"a", "a", "k"};
    const struct stored_names names = {all, 3, WORD("{\"keys\": [{\"name\": \"\\u006b\"}]}")};
    arena_init(&arena, memory);
    dk_status status = index_names_repair(&arena, names, &pandas);
    assert_true(status != DK_OK || word_equal(pandas, expected));
    arena_deinit(&arena);
    return status;
}

static dk_status repair_both(struct memory *memory)
{
    return repair(memory, WORD(NOTES("a", "k")),
                  WORD(NOTES("__index_level_0__", "__index_level_1__")));
}

static void test_column_and_key(void **state)
{
    (void)state;
    fail_each_allocation(repair_both);
}

static void test_truncated_metadata_stays(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    struct word cut = WORD(NOTES("a", "k"));
    for (cut.nbytes -= 2; cut.nbytes; cut.nbytes--)
        assert_int_equal(repair(memory, cut, cut), DK_OK);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_column_and_key),
                                       cmocka_unit_test(test_truncated_metadata_stays)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
