/* Proves that dk_main() leaves its caller's arguments usable. */
#include <cdask/command.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

/* The caller's arguments point to its own strings afterwards, not into the stack of dk_main(). */
static void test_main_gives_arguments_back(void **state)
{
    char program[] = "cdask", command[] = "info", version[] = "--version", bad[] = "--no-such";
    char *options[] = {version, bad};
    (void)state;
    for (int i = 0; i < 2; i++) {
        char *argv[] = {program, command, options[i], nullptr};
        assert_int_equal(dk_main(nullptr, 3, argv), options[i] == bad ? 2 : 0);
        assert_ptr_equal(argv[1], command);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_main_gives_arguments_back),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
