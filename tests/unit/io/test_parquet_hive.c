/* Proves that folder names and the footer entry give back the values and types that made them. */
#include "io/parquet/hive.h"

#include "column/nullable.h"
#include "support/failing.h"

/* A value as a string, and the folder for it under the name "k". */
static const struct example {
    const char *type, *value, *folder;
} examples[] = {
    {"str", "a b:c-d.e,f+(g)@_~", "k=a b:c-d.e,f+(g)@_~"},
    {"str", "../a=%20\n\xc3\xa9", "k=..%2Fa%3D%2520%0A%C3%A9"},
    {"string", "", "k="},
    {"str", HIVE_MISSING, "k=%5F_HIVE_DEFAULT_PARTITION__"},
    {"Int8", "-128", "k=-128"},
    {"uint64", "18446744073709551615", "k=18446744073709551615"},
    {"float64", "1e+16", "k=1e+16"},
    {"float32", "0.1", "k=0.10000000149011612"},
    {"boolean", "true", "k=True"},
    {"int32", "7.0", "k=7"},
    {"date", "1969-12-31", "k=1969-12-31"},
    {"datetime64[s]", "2024-01-31", "k=2024-01-31 00:00:00"},
    {"datetime64[us, Europe/Berlin]", "2024-07-01T00:00:00.25Z",
     "k=2024-07-01 02:00:00.250000+02:00"},
    {"timedelta64[ms]", "-1 days +23:59:53.5", "k=-1 days +23:59:53.500000"},
    {"time", "09:30:00.000250", "k=09:30:00.000250"},
    {"decimal(38, 2)", "-0.5", "k=-0.50"},
    {"decimal(20, 0)[pyarrow]", "99999999999999999999", "k=99999999999999999999"},
    {"period[M]", "1969-12", "k=1969-12"},
    {"period[Q-MAR]", "2024Q4", "k=2024Q4"},
    {"period[W-SUN]", "1969-12-29/1970-01-04", "k=1969-12-29%2F1970-01-04"},
    {"period[h]", "1960-01-31 10:00", "k=1960-01-31 10:00"},
};

static struct word word_of(const char *string)
{
    return (struct word){string, strlen(string)};
}

static dk_status check_folder(struct memory *memory, const char *name,
                              const struct example *example)
{
    struct vec values;
    struct writer folder;
    dk_type type = hive_parse_type(example->type);
    assert_int_not_equal(type, DK_TYPE_COUNT);
    vec_init(&values, memory, type_plain(type));
    writer_init(&folder, memory);
    dk_status status = example->value ? hive_parse_value(word_of(example->value), type, &values)
                                      : vec_append_null(&values);
    struct view view = vec_view(&values);
    if (status == DK_OK)
        status = hive_put_folder(&folder, name, type, &view, 0, NULL);
    if (status == DK_OK) {
        assert_int_equal(folder.bytes.count, strlen(example->folder));
        assert_memory_equal(folder.bytes.data, example->folder, folder.bytes.count);
    }
    writer_deinit(&folder);
    vec_deinit(&values);
    return status;
}

static dk_status write_folders(struct memory *memory)
{
    for (size_t i = 0; i < sizeof(examples) / sizeof(*examples); i++)
        DK_TRY(check_folder(memory, "k", &examples[i]));
    DK_TRY(check_folder(memory, "k", &(struct example){"int64", NULL, "k=" HIVE_MISSING}));
    return check_folder(memory, "../a=%", &(struct example){"int64", "1", "%2E.%2Fa%3D%25=1"});
}

static void test_folders(void **state)
{
    (void)state;
    fail_each_allocation(write_folders);
}

static void test_strings_that_are_no_values(void **state)
{
    static const char *const wrong[][2] = {
        {"int8", "128"},           {"int64", "1_0"},           {"int64", "1.5"},
        {"bool", "yes"},           {"date", "2024-02-30"},     {"date", "2024-02-03 10:00"},
        {"decimal(3, 1)", "0.25"}, {"decimal(3, 1)", "100.0"}, {"datetime64[s, UTC]", "2024-01-01"},
        {"str", "\xff"},           {"period[B]", "2024-01-06"}};
    struct memory *memory = memory_new(NULL, 0);
    (void)state;
    for (size_t i = 0; i < sizeof(wrong) / sizeof(*wrong); i++)
        assert_int_equal(check_folder(memory, "k", &(struct example){wrong[i][0], wrong[i][1], ""}),
                         DK_EPARSE);
    assert_int_equal(hive_check_key("k", OBJECT_TYPE, NULL), DK_ETYPE);
    assert_int_equal(hive_check_key("", DK_INT64, NULL), DK_EINVAL);
    memory_close(memory);
}

static dk_status read_and_write_entry(struct memory *memory)
{
    static const char entry[] =
        "{\"version\": 1, \"keys\": [{\"name\": \"a\\u0022b\", \"type\": \"period[Y-JUN]\"}, "
        "{\"name\": \"size\", \"type\": \"category\", \"ordered\": true, \"categories_type\": "
        "\"int32\", \"categories\": [\"10\", \"2\"]}, "
        "{\"name\": \"day\", \"type\": \"category\", \"ordered\": false, \"categories_type\": "
        "\"date\", \"categories\": [\"2024-01-31\"]}, "
        "{\"name\": \"city\", \"type\": \"category\", \"ordered\": false, \"categories_type\": "
        "\"str\", \"categories\": [\"Rome\", \"\"]}]}";
    struct hive_key keys[HIVE_KEYS_MAX];
    struct arena arena;
    struct text again;
    int32_t nkeys = 0;
    arena_init(&arena, memory);
    text_init(&again, memory);
    dk_status status = hive_read_entry(&arena, word_of(entry), keys, &nkeys);
    if (status == DK_OK)
        status = hive_put_entry(&again, keys, nkeys, NULL);
    if (status == DK_OK)
        assert_string_equal(again.data, entry);
    for (int32_t i = 0; i < nkeys; i++)
        column_unref(keys[i].categories);
    text_deinit(&again);
    arena_deinit(&arena);
    return status;
}

static void test_entry(void **state)
{
    (void)state;
    fail_each_allocation(read_and_write_entry);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_folders),
        cmocka_unit_test(test_strings_that_are_no_values),
        cmocka_unit_test(test_entry),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
