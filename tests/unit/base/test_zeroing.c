/* The compiler zeroes whole unions, which cmake/CdaskFlags.cmake has to ask of GCC. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

union either {
    bool first;
    unsigned char wider[256];
};

static void set_to_zero(union either *target)
{
    *target = (union either){0};
}

static void test_zero_reaches_past_the_first_member(void **state)
{
    (void)state;
    static const unsigned char zeros[sizeof(union either)];
    void (*volatile opaque)(union either *) = set_to_zero; /* so that it is not folded away */
    union either used;
    memset(&used, 0x55, sizeof(used));
    opaque(&used);
    assert_memory_equal(used.wider, zeros, sizeof(zeros));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_zero_reaches_past_the_first_member),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
