/* Nested INT96 gets microseconds in a copy of its field, whichever allocation fails. */
#include "support/failing.h"

#include "column/nested/type.h"
#include "io/parquet/int96.h"

#define NLEAVES 2000 /* so that the copies need blocks of their own */

static dk_status retype_struct(struct memory *memory)
{
    static const struct parquet_element element = {.physical = PARQUET_INT96};
    static struct nested_type types[NLEAVES];
    static struct parquet_field leaves[NLEAVES + 1];
    struct nested_type type = {.kind = NESTED_STRUCT, .nchildren = NLEAVES, .children = types};
    const struct parquet_field stored = {.is_nested = true, .type = &type, .children = leaves};
    const struct parquet_field *field = &stored;
    struct arena arena;
    for (int i = 0; i < NLEAVES; i++) {
        types[i].kind = NESTED_TIMESTAMP_NS;
        leaves[i] = (struct parquet_field){.element = &element, .type = &types[i]};
    }
    arena_init(&arena, memory);
    dk_status status = parquet_int96_retype(&arena, NULL, &field);
    if (status == DK_OK)
        assert_int_equal(field->type->children[NLEAVES - 1].kind, NESTED_TIMESTAMP_US);
    assert_int_equal(types[0].kind, NESTED_TIMESTAMP_NS);
    arena_deinit(&arena);
    return status;
}

static void test_retype(void **state)
{
    (void)state;
    fail_each_allocation(retype_struct);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_retype)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
