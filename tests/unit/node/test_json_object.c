/* Proves that the body of an HTTP request is read, or refused, also when memory runs out. */
#include <string.h>

#include "support/failing.h"

#include "node/json_object.h"

static struct wire_bytes bytes_of(const char *text)
{
    return (struct wire_bytes){text, strlen(text)};
}

static dk_status read_objects(struct memory *memory)
{
    static const char *const refused[] = {"", "[1]", "{\"n\": 1", "{\"a\": [[1]]}", "{} {}"};
    struct arena arena;
    struct wire_value object;
    int64_t n = 0;
    arena_init(&arena, memory);
    dk_status status = json_object_read(
        &arena, bytes_of("{\"n\":-2,\"workers\": [\"tcp:\\/\\/a:1\", \"7\"], \"x\": {}}"), &object,
        NULL);
    if (status == DK_OK) {
        const struct wire_value *workers = wire_find(&object, "workers");
        assert_true(wire_read_int(wire_find(&object, "n"), &n) && n == -2);
        assert_int_equal(workers->count, 2);
        assert_true(wire_text_is(&workers->as.items[0], "tcp://a:1"));
        assert_true(wire_text_is(&workers->as.items[1], "7"));
    }
    for (size_t i = 0; i < sizeof(refused) / sizeof(*refused); i++)
        assert_int_not_equal(json_object_read(&arena, bytes_of(refused[i]), &object, NULL), DK_OK);
    arena_deinit(&arena);
    return status;
}

static void test_objects(void **state)
{
    (void)state;
    fail_each_allocation(read_objects);
}

/* Proves that bodies are understood as shells, editors and Python's str() write them. */
static void test_lenient_bodies(void **state)
{
    (void)state;
    static const char utf16[] = {'\xff', '\xfe', '{', 0, '"', 0, 'n', 0,
                                 '"',    0,      ':', 0, '1', 0, '}', 0};
    const struct wire_bytes bodies[] = {bytes_of("{'n': 1}"),
                                        bytes_of("{\"n\": 1,}"),
                                        bytes_of("\xef\xbb\xbf{\"n\": 1}"),
                                        {utf16, sizeof(utf16)},
                                        bytes_of("{n: 1}")};
    struct memory *memory = memory_new(NULL, 0);
    struct arena arena;
    arena_init(&arena, memory);
    for (size_t i = 0; i < sizeof(bodies) / sizeof(*bodies); i++) {
        struct wire_value object;
        int64_t n = 0;
        assert_int_equal(json_object_read(&arena, bodies[i], &object, NULL), DK_OK);
        assert_true(wire_read_int(wire_find(&object, "n"), &n) && n == 1);
    }
    arena_deinit(&arena);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_objects),
                                       cmocka_unit_test(test_lenient_bodies)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
