/* Labels that are no strings, and the encoding of the fields of an index. */
#include <stdio.h>
#include <string.h>

#include "column/types/index_codec.h"
#include "column/types/label.h"
#include "unit/column/column_support.h"

#define SALES_2024 "\001k5:salesk5:\0022024"

/* Proves that labels are shown without their marks, and malformed ones as they are. */
static void test_shown(void **state)
{
    char room[LABEL_SHOWN_MAX];
    (void)state;
    assert_string_equal(label_shown(SALES_2024, room), "(sales, 2024)");
    assert_string_equal(label_shown("\001k17:" SALES_2024 "k0:", room), "((sales, 2024), )");
    assert_string_equal(label_shown("\0022024-01\0040123456789ab", room), "2024-01");
    assert_string_equal(label_shown("\001k9:a", room), "\001k9:a");
    assert_true(label_reads_as("\001k1:ak0:", "a"));
    assert_false(label_reads_as(SALES_2024, "sales"));
}

static dk_status round_trips(struct memory *memory)
{
    static const char *const encodings[] = {"day", ("\001" SALES_2024),
                                            "\001e1:al[7]<1:z1:a:i+1+0:"};
    struct arena arena;
    arena_init(&arena, memory);
    const char *suffixed = label_with_suffix(&arena, SALES_2024, "_x");
    dk_status status = suffixed ? DK_OK : DK_ENOMEM;
    if (suffixed)
        assert_string_equal(suffixed, "\001k7:sales_xk5:\0022024");
    for (int i = 0; i < 3 && status == DK_OK; i++) {
        struct index_fields fields;
        struct text scratch;
        text_init(&scratch, memory);
        status = index_fields_decode(&arena, encodings[i], &fields);
        const char *encoded = status == DK_OK ? index_fields_encode(fields, &scratch) : NULL;
        status = encoded ? DK_OK : DK_ENOMEM;
        if (encoded) {
            assert_string_equal(encoded, encodings[i]);
            assert_int_equal(fields.nlevels, i == 2 ? 3 : 0);
        }
        text_deinit(&scratch);
    }
    arena_deinit(&arena);
    return status;
}

/* Proves that the released encoding of levels stays, and that a tuple is not taken for levels. */
static void test_encodings(void **state)
{
    (void)state;
    fail_each_allocation(round_trips);
}

static dk_status shows_whole(struct memory *memory)
{
    char label[400], wanted[400], room[LABEL_SHOWN_MAX];
    snprintf(label, sizeof(label), "\001k300:%0300dk1:x", 7);
    snprintf(wanted, sizeof(wanted), "(%0300d, x)", 7);
    assert_int_equal(strlen(label_shown(label, room)), LABEL_SHOWN_MAX - 1);
    struct arena arena;
    arena_init(&arena, memory);
    const char *whole = label_whole(&arena, label);
    dk_status status = whole ? DK_OK : DK_ENOMEM;
    if (whole)
        assert_string_equal(whole, wanted);
    arena_deinit(&arena);
    return status;
}

/* Proves that a long label is cut only for messages. */
static void test_whole(void **state)
{
    (void)state;
    fail_each_allocation(shows_whole);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_shown),
        cmocka_unit_test(test_whole),
        cmocka_unit_test(test_encodings),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
