/* Any string becomes well-formed character data. */
#include "support/failing.h"

#include "plot/xml.h"

static dk_status put_hard_string(struct memory *memory)
{
    struct text text;
    text_init(&text, memory);
    xml_put(&text, "a[b[0]]>1 <&\x01 \xc3\xa4 \xff \xef\xbf\xbf \xe2\x82");
    dk_status status = text_status(&text);
    if (status == DK_OK)
        assert_string_equal(text.data, "a[b[0]]&gt;1 &lt;&amp;  \u00e4 \ufffd \ufffd \ufffd\ufffd");
    text_deinit(&text);
    return status;
}

/* Proves that "]]>", control characters, U+FFFF and invalid or truncated UTF-8 are replaced. */
static void test_hard_string(void **state)
{
    (void)state;
    fail_each_allocation(put_hard_string);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_hard_string)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
