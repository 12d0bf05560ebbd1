#include "unit/column/column_support.h"

#include <string.h>

#include "column/level_categories.h"
#include "column/levels.h"

/* "z", "a", missing. */
static struct column *make_level(struct memory *memory, bool is_ordered)
{
    struct column *words = make_text(memory, (const char *const[]){"z", "\1", "a"}, 3);
    struct column *level = words ? make_category(memory, words, (int32_t[]){0, 2, -1}, 3) : NULL;
    if (level)
        words->is_ordered = is_ordered;
    column_unref(words);
    return level;
}

static dk_status round_trip(struct memory *memory)
{
    struct column *level = make_level(memory, true);
    dk_table *flat = NULL, *spread = NULL, *indexed = NULL;
    dk_status status = DK_ENOMEM;
    if (level)
        status =
            table_new(memory, 3, 1, (const char *[]){"size"}, &level, NULL, NULL, false, &flat);
    if (status == DK_OK)
        status = levels_gather(flat, 1, &indexed);
    if (status == DK_OK) {
        assert_int_equal(indexed->index_fields.nlevels, 1);
        status = dk_table_index_levels(indexed, &spread, NULL);
    }
    if (status == DK_OK) {
        const struct column *found = spread->columns[0];
        assert_rows(&found->view, "z a -");
        assert_rows(&found->dictionary->view, "z \1 a");
        assert_true(found->dictionary->is_ordered);
    }
    dk_table_unref(spread);
    dk_table_unref(indexed);
    dk_table_unref(flat);
    column_unref(level);
    return status;
}

/* Proves that a level gets its categories back, in their order and with unused ones. */
static void test_round_trip(void **state)
{
    (void)state;
    fail_each_allocation(round_trip);
}

static void check_applied(const char *encoded, dk_status wanted, const char *categories)
{
    struct memory *memory = memory_new(NULL, 0);
    struct column *level = make_level(memory, false);
    struct word word = {encoded, strlen(encoded)};
    assert_int_equal(level_categories_apply(memory, word, &level, NULL), wanted);
    assert_rows(&level->view, "z a -");
    assert_rows(&level->dictionary->view, categories);
    column_unref(level);
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

/* Proves that other values come after ordered categories as in the rows, and are sorted among
 * sorted ones. */
static void test_other_values(void **state)
{
    (void)state;
    check_applied("<1:m1:a1:m", DK_OK, "m a z \1");
    check_applied("=1:m1:b", DK_OK, "m b z a \1");
    check_applied("=1:a1:m", DK_OK, "\1 a m z");
}

/* Proves that a malformed encoding is refused and leaves the column as it was. */
static void test_malformed(void **state)
{
    static const char *const encodings[] = {
        "", "<", "<1", "<2:a", "<1:\1", "<a", "<99999999999999999999999:a"};
    (void)state;
    for (size_t i = 0; i < sizeof(encodings) / sizeof(encodings[0]); i++)
        check_applied(encodings[i], DK_EPARSE, "z \1 a");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_round_trip),
        cmocka_unit_test(test_other_values),
        cmocka_unit_test(test_malformed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
