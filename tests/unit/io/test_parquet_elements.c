/* Proves that the annotations of a schema element cannot contradict its physical type. */
#include "io/parquet/convert.h"
#include "io/parquet/elements.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

/* The logical type overrides the converted one, also where it is not known. */
static void test_doubles_are_not_unsigned(void **state)
{
    static const char bytes[] = "\x29\x1c"                 /* a schema of one element: */
                                "\x15\x0a"                 /* DOUBLE, */
                                "\x38\x01x"                /* named x, */
                                "\x25\x1a"                 /* the converted type UINT_32, */
                                "\x4c\x0c\xc6\x01\x00\x00" /* the logical type 99 */
                                "\x00\x00";
    const double stored[] = {1.5, -2.5};
    double values[2] = {};
    struct cursor in = {.at = bytes, .end = bytes + sizeof(bytes) - 1};
    struct parquet_footer footer = {};
    struct memory *memory = memory_new(nullptr, 0);
    (void)state;
    assert_non_null(memory);
    arena_init(&footer.arena, memory);
    assert_int_equal(parquet_elements_read(&footer, &in, &(struct parquet_notes){}), DK_OK);
    assert_false(in.overrun);
    assert_int_equal(parquet_type(footer.elements), DK_FLOAT64);
    assert_int_equal(
        parquet_convert(footer.elements, (const char *)stored, 2, DK_FLOAT64, values, nullptr),
        DK_OK);
    assert_memory_equal(values, stored, sizeof(stored));
    arena_deinit(&footer.arena);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_doubles_are_not_unsigned),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
