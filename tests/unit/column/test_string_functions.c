/* The functions of strings and times as C calls them: their values, any bytes, and failing memory.
 * python/tests compare them with pandas. */
#include "column_support.h"
#include "elementwise_support.h"

#include <stdlib.h>

#include "column/functions/text.h"
#include "column/kernels/cast/cast.h"

/* A literal that begins with '#' is an integer, "!" is true, and "?" is left out. */
struct example {
    const char *function;
    const char *literals[5];
    const char *string;
    const char *result; /* as a string; NULL: missing */
};

#define STAMP "%Y-%m-%d %H:%M:%S"

static const struct example examples[] = {
    {"str.title", {NULL}, "it's ßo mühle", "It'S ẞo Mühle"},
    {"str.title", {"!"}, "it's ßo ΟΔΟΣ", "It'S Sso Οδος"},
    {"str.upper", {"!"}, "ΐΐ", "Ι\u0308\u0301Ι\u0308\u0301"},
    {"str.capitalize", {NULL}, "aB cD", "Ab cd"},
    {"str.swapcase", {NULL}, "aB1Ä", "Ab1ä"},
    {"str.casefold", {NULL}, "Maß", "mass"},
    {"str.isdigit", {NULL}, "1½", "True"},
    {"str.isdigit", {"!"}, "1½", "False"},
    {"str.istitle", {NULL}, "Ab Äc", "True"},
    {"str.isascii", {NULL}, "ä", "False"},
    {"str.get", {"#-2"}, "aäc", "ä"},
    {"str.get", {"#9223372036854775807"}, "abc", NULL},
    {"str.get", {"#-9223372036854775808"}, "abc", NULL},
    {"str.find", {"c", "#1"}, "cäc", "2"},
    {"str.rfind", {"", "?", "#-1"}, "cäc", "2"},
    {"str.removeprefix", {"ab"}, "abab", "ab"},
    {"str.removesuffix", {"ab"}, "b", "b"},
    {"str.part", {"aa", "#-1"}, "xaaay", "ay"},
    {"str.part", {"-", "#-9223372036854775808"}, "a-b", NULL},
    {"str.rpart", {"aa", "#0"}, "xaaay", "xa"},
    {"str.rpart", {"?", "#0", "#1"}, " a b c ", " a b"},
    {"str.count_parts",
     {NULL},
     " one  two\tthree four\x1f"
     "5 ",
     "5"},
    {"str.partition", {"=", "#2"}, "a=b=c", "b=c"},
    {"str.rpartition", {"=", "#2"}, "abc", "abc"},
    {"str.zfill", {"#5"}, "-12", "-0012"},
    {"str.pad", {"#5", "both", "ä"}, "ab", "ääabä"},
    {"str.ljust", {"#19", "."}, "a", "a.................."},
    {"str.repeat", {"#3"}, "ab", "ababab"},
    {"str.slice_replace", {"#1", "#-1", "--"}, "äbcd", "ä--d"},
    {"str.intersperse", {", "}, "aäc", "a, ä, c"},
    {"str.strptime", {"%d%m%Y %H:%M"}, "112024 1:02", "2024-01-01 01:02:00"},
    {"str.strptime", {STAMP}, "2024-01-02 03:04:60", NULL},
    {"str.strptime", {"%Y.%f"}, "2024.1234567", NULL},
    {"str.strptime", {"%Y"}, "now", NULL},
    {"to_datetime", {STAMP}, "2024-01-02 03:04:60", "2024-01-02 03:05:00"},
    {"to_datetime", {"%H:%M", "?", "coerce"}, " 3:04", NULL},
    {"to_datetime", {"%H:%M", "?", "coerce", "?", "H"}, " 3:04", "1900-01-01 03:04:00"},
    {"to_datetime", {"ISO8601", "?", "coerce"}, "20240102T030405", "2024-01-02 03:04:05"},
    {"to_datetime", {"%Y", "?", "coerce"}, "9999", NULL},
};
#define NEXAMPLES (sizeof(examples) / sizeof(*examples))

static dk_status append_literal(const char *literal, struct memory *memory, struct vec *out)
{
    int64_t number = strtoll(literal + (*literal == '#'), NULL, 10);
    vec_init(out, memory, *literal == '#' ? DK_INT64 : *literal == '!' ? DK_BOOL : DK_TEXT);
    if (out->type == DK_TEXT)
        return *literal == '?' ? vec_append_null(out)
                               : vec_append_text(out, literal, strlen(literal));
    DK_TRY(vec_reset(out, 1));
    if (out->type == DK_BOOL)
        *(uint8_t *)out->data = 1;
    else
        *(int64_t *)out->data = number;
    return DK_OK;
}

/* `out` is initialised even after an error. */
static dk_status call(struct memory *memory, const struct example *example, const struct view *in,
                      struct vec *out)
{
    struct vec literals[5];
    struct view views[6] = {*in};
    const struct view *inputs[6] = {in};
    struct function_use use = {.function = function_find(example->function), .ninputs = 1};
    dk_status status = DK_OK;
    use.inputs[0].type = in->type;
    for (int i = 1; status == DK_OK && i <= 5 && example->literals[i - 1]; i++, use.ninputs++) {
        status = append_literal(example->literals[i - 1], memory, &literals[i - 1]);
        views[i] = vec_view(&literals[i - 1]);
        inputs[i] = &views[i];
        use.inputs[i] = (struct function_input){.type = views[i].type, .value = &views[i]};
    }
    if (status == DK_OK)
        status = function_resolve(&use, NULL);
    vec_init(out, memory, status == DK_OK ? use.type : DK_TEXT);
    if (status == DK_OK)
        status = use.function->kernel(use.function, inputs, use.ninputs, out, NULL);
    for (int32_t i = 1; i < use.ninputs; i++)
        vec_deinit(&literals[i - 1]);
    return status;
}

/* Row 0 is missing, and row 1 has the result. */
static dk_status check_example(struct memory *memory, const struct example *example,
                               const struct view *in)
{
    struct vec out, shown;
    dk_status status = call(memory, example, in, &out);
    struct view view = vec_view(&out);
    vec_init(&shown, memory, DK_TEXT);
    if (status == DK_OK && view.type != DK_TEXT) {
        status = cast_apply(&view, &shown, NULL);
        view = vec_view(&shown);
    }
    if (status == DK_OK &&
        (example->result ? !word_is(word_at(&view, 1), example->result) : !view_is_null(&view, 1)))
        fail_msg("%s of '%s' is '%.*s'", example->function, example->string,
                 (int)word_at(&view, 1).nbytes, word_at(&view, 1).bytes);
    assert_true(status != DK_OK || out.type == DK_BOOL || view_is_null(&view, 0));
    vec_deinit(&shown);
    vec_deinit(&out);
    return status;
}

static dk_status check_strings(struct memory *memory)
{
    dk_status status = DK_OK;
    for (size_t i = 0; status == DK_OK && i < NEXAMPLES; i++) {
        const char *strings[] = {NULL, examples[i].string, examples[i].string};
        struct column *in = make_text(memory, strings, 3);
        status = in ? check_example(memory, &examples[i], &in->view) : DK_ENOMEM;
        column_unref(in);
    }
    return status;
}

static dk_status check_times(struct memory *memory)
{
    static const struct example of_timestamps[] = {
        {"dt.strftime", {"%a %-d %B %G-W%V %I%p %z"}, "", "Wed 31 December 1970-W01 11PM "},
        {"dt.day_name", {NULL}, "", "Wednesday"},
        {"dt.iso_year", {NULL}, "", "1970"}};
    static const struct example days = {"dt.days", {NULL}, "", "-1"};
    static const struct example seconds = {"dt.seconds", {NULL}, "", "86399"};
    static const struct example epoch = {"from_epoch", {"s"}, "", "1969-12-31 23:59:59"};
    static const int64_t values[] = {INT64_MAX, -1};
    static const uint8_t validity = 2;
    struct view in = {.type = DK_TIMESTAMP, .nrows = 2, .data = values, .validity = &validity};
    for (size_t i = 0; i < sizeof(of_timestamps) / sizeof(*of_timestamps); i++)
        DK_TRY(check_example(memory, &of_timestamps[i], &in));
    in.type = DK_DURATION;
    DK_TRY(check_example(memory, &days, &in));
    DK_TRY(check_example(memory, &seconds, &in));
    in.type = DK_INT64;
    return check_example(memory, &epoch, &in);
}

static dk_status check_lists(struct memory *memory)
{
    static const struct example lists[] = {{"str.rsplit", {"b", "#2"}, "", NULL},
                                           {"str.findall", {"(a)b"}, "", NULL}};
    struct column *in = make_text(memory, (const char *[]){"ababab", NULL}, 2);
    dk_status status = in ? DK_OK : DK_ENOMEM;
    for (size_t i = 0; status == DK_OK && i < 2; i++) {
        struct vec out;
        status = call(memory, &lists[i], &in->view, &out);
        assert_true(status != DK_OK || (out.offsets[1] == 3 && out.offsets[2] == 3));
        vec_deinit(&out);
    }
    column_unref(in);
    return status;
}

/* Proves the values, and that whatever allocation fails, nothing is left. */
static void test_examples(void **state)
{
    (void)state;
    fail_each_allocation(check_strings);
    fail_each_allocation(check_times);
    fail_each_allocation(check_lists);
}

/* Proves that no function reads or writes beyond strings of any bytes, in a window on a pool that
 * ends with them. */
static void test_any_bytes(void **state)
{
    static const char bytes[] = "a Z-=1\x80\x90\xce\xa3\xc3\xe2\xf0\xff";
    struct memory *memory = new_memory(NULL);
    uint32_t seed = 1;
    (void)state;
    for (int round = 0; round < 200; round++) {
        int64_t offsets[6] = {round % 3};
        for (int i = 1; i < 6; i++)
            offsets[i] = offsets[i - 1] + ((seed = seed * 1664525 + 1013904223) >> 16) % 20;
        char *pool = malloc((size_t)offsets[5] + !offsets[5]);
        for (int64_t i = 0; i < offsets[5]; i++)
            pool[i] = bytes[((seed = seed * 1664525 + 1013904223) >> 16) % (round % 2 ? 6 : 15)];
        struct view in = {.type = DK_TEXT, .nrows = round % 6, .data = pool};
        in.offsets = offsets + 5 - in.nrows;
        for (size_t i = 0; i < NEXAMPLES; i++) {
            struct vec out;
            dk_status status = call(memory, &examples[i], &in, &out);
            assert_true(status == DK_OK ? out.nrows == in.nrows
                                        : strcmp(examples[i].function, "to_datetime") == 0);
            vec_deinit(&out);
        }
        free(pool);
    }
    close_memory(memory);
}

/* Proves that the rules refuse what the kernels cannot do. */
static void test_refusals(void **state)
{
    static const struct example refused[] = {{"str.zfill", {"#9223372036854775807"}, "", NULL},
                                             {"str.pad", {"#1", "up"}, "", NULL},
                                             {"str.center", {"#1", "ab"}, "", NULL},
                                             {"str.partition", {"-", "#3"}, "", NULL},
                                             {"str.partition", {"", "#0"}, "", NULL},
                                             {"str.get", {"?"}, "", NULL},
                                             {"str.strptime", {"%Y%z"}, "", NULL},
                                             {"str.strptime", {"%Y%Y"}, "", NULL},
                                             {"to_datetime", {"%Y%"}, "", NULL},
                                             {"to_datetime", {"%Y", "int64"}, "", NULL},
                                             {"to_datetime", {"%Y", "?", "ignore"}, "", NULL},
                                             {"dt.day_name", {NULL}, "", NULL},
                                             {"dt.days", {NULL}, "", NULL},
                                             {"from_epoch", {"s"}, "", NULL}};
    struct memory *memory = new_memory(NULL);
    struct column *in = make_text(memory, (const char *[]){NULL}, 1);
    (void)state;
    for (size_t i = 0; i < sizeof(refused) / sizeof(*refused); i++) {
        struct vec out;
        assert_int_not_equal(call(memory, &refused[i], &in->view, &out), DK_OK);
        vec_deinit(&out);
    }
    column_unref(in);
    close_memory(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_examples),
        cmocka_unit_test(test_any_bytes),
        cmocka_unit_test(test_refusals),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
