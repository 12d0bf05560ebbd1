/* Lines of JSON: long ones, damaged ones, and sources on their way to another process. */
#include "csv_fixture.h"

#include "io/json.h"
#include "support/failing.h"

static const char LINES[] =
    "{\"a\": 1, \"t\": \"x\\u00e4\\n\", \"r\": 1.5e3, \"date\": \"2024-01-02\"}\n"
    "\n{\"t\": {\"b\": [\"}\", null]}, \"a\": null, \"b\": true}\r\n"
    "{\"r\": -0.25, \"b\": false, \"a\": \"7\"}";

/* Appends the rows of one partition as text. */
static dk_status render(struct memory *memory, const struct source *source, int32_t partition,
                        struct text *out, dk_error *err)
{
    const struct source_type *type = source->type;
    struct source_scan *scan = NULL;
    int32_t columns[FIXTURE_COLUMNS];
    struct vec vecs[FIXTURE_COLUMNS];
    int32_t ncolumns = type->ncolumns(source);
    int64_t nrows = 0;
    if (ncolumns > FIXTURE_COLUMNS)
        return DK_OK;
    for (int32_t i = 0; i < ncolumns; i++) {
        columns[i] = i;
        vec_init(&vecs[i], memory, type->column(source, i, NULL));
    }
    dk_status status = type->open(memory, source, partition, columns, ncolumns, &scan, err);
    while (status == DK_OK) {
        status = type->next(scan, 2, &nrows, err);
        if (status != DK_OK || !nrows)
            break;
        status = type->load(scan, 0, ncolumns, NULL, nrows, vecs, err);
        for (int64_t row = 0; status == DK_OK && row < nrows; row++) {
            for (int32_t i = 0; i < ncolumns; i++) {
                struct view view = vec_view(&vecs[i]);
                text_puts(out, i ? "|" : "");
                render_cell(out, &view, row);
            }
            text_putc(out, '\n');
        }
    }
    if (scan)
        type->close(scan);
    for (int32_t i = 0; i < ncolumns; i++)
        vec_deinit(&vecs[i]);
    return status == DK_OK && out->failed ? DK_ENOMEM : status;
}

static dk_status open_and_render(struct memory *memory, const char *path,
                                 const dk_json_options *options, struct text *out, dk_error *err)
{
    struct source *source = NULL;
    dk_status status = json_source_open(memory, NULL, &path, 1, options, &source, err);
    for (int32_t i = 0; status == DK_OK && i < source->type->npartitions(source); i++)
        status = render(memory, source, i, out, err);
    source_unref(source);
    return status;
}

/* Proves that a name with zeros is no column: an error in the sample, and left out behind it. */
static void test_zeros_in_names(void **state)
{
    struct fixture *fixture = *state;
    static const char odd[] = "{\"a\": 7, \"\\u0000 longer than any name that is known\": 1}\n";
    struct text lines, out;
    dk_json_options options = {.sample = 64, .blocksize = -1};
    text_init(&lines, fixture->memory);
    text_init(&out, fixture->memory);
    for (int i = 0; i < 1000; i++)
        text_puts(&lines, i == 250 ? odd : "{\"\": 0, \"a\": 1}\n");
    const char *path = fixture_write(fixture, "zeros.json", lines.data);
    assert_int_equal(open_and_render(fixture->memory, path, &options, &out, &fixture->err), DK_OK);
    assert_non_null(strstr(out.data, "|7\n"));
    path = fixture_write(fixture, "odd.json", odd);
    assert_int_equal(open_and_render(fixture->memory, path, &options, &out, &fixture->err),
                     DK_EPARSE);
    assert_non_null(strstr(fixture->err.message, "contains a NUL character"));
    text_deinit(&lines);
    text_deinit(&out);
}

/* Proves what becomes of each kind of value, for blocks of any size. */
static void test_values(void **state)
{
    struct fixture *fixture = *state;
    const char *path = fixture_write(fixture, "a.json", LINES);
    for (int64_t blocksize = 1; blocksize < 200; blocksize += 7) {
        struct text out;
        text_init(&out, fixture->memory);
        dk_json_options options = {.blocksize = blocksize};
        assert_int_equal(open_and_render(fixture->memory, path, &options, &out, &fixture->err),
                         DK_OK);
        assert_string_equal(out.data, "1|x\u00e4\n|1500.0|2024-01-02 00:00:00|<NA>\n"
                                      "<NA>|{\"b\": [\"}\", null]}|<NA>|<NA>|True\n"
                                      "7|<NA>|-0.25|<NA>|False\n");
        text_deinit(&out);
    }
}

/* Proves that a line may be longer than what is read at once. */
static void test_long_lines(void **state)
{
    struct fixture *fixture = *state;
    struct text file, out;
    text_init(&file, fixture->memory);
    text_init(&out, fixture->memory);
    for (size_t i = 0; i < 6; i++) {
        text_puts(&file, "{\"t\": \"");
        text_repeat(&file, (char)('a' + i), i % 2 ? 1 : 300000 * i + 262000);
        text_puts(&file, "\"}\n");
    }
    const char *path = fixture_write_bytes(fixture, "a.json", file.data, file.length);
    dk_json_options options = {.blocksize = 400000};
    assert_int_equal(open_and_render(fixture->memory, path, &options, &out, &fixture->err), DK_OK);
    assert_int_equal(out.length, file.length - 6 * strlen("{\"t\": \"\"}"));
    assert_non_null(strstr(out.data, "a\nb\nccc"));
    text_deinit(&out);
    text_deinit(&file);
}

/* Proves that any change of any byte gives other rows or an error, and nothing worse. */
static void test_damage(void **state)
{
    static const char others[] = "\"\\{],9-\n\xff";
    struct fixture *fixture = *state;
    char lines[sizeof LINES];
    for (size_t i = 0; i < sizeof LINES - 1; i++) {
        for (size_t j = 0; j < sizeof others; j++) {
            struct text out;
            text_init(&out, fixture->memory);
            memcpy(lines, LINES, sizeof LINES);
            lines[i] = others[j];
            const char *path =
                fixture_write_bytes(fixture, "a.json", lines, j ? sizeof lines - 1 : i);
            dk_status status = open_and_render(fixture->memory, path, NULL, &out, &fixture->err);
            assert_true(status == DK_OK || status == DK_EPARSE);
            text_deinit(&out);
        }
    }
}

/* ---- other processes ---- */

static dk_status read_bytes(struct memory *memory, const char *bytes, size_t nbytes,
                            struct text *out, dk_error *err)
{
    struct source *source = NULL;
    struct cursor cursor = {bytes, bytes + nbytes, false};
    DK_TRY(source_get(memory, &cursor, &source, err));
    dk_status status = render(memory, source, 0, out, err);
    source_unref(source);
    return status;
}

static const char *travel_path;

static dk_status write_bytes(struct memory *memory, struct writer *out, dk_error *err)
{
    struct source *source = NULL;
    DK_TRY(json_source_open(memory, NULL, &travel_path, 1, NULL, &source, err));
    struct source *file = source->type->file(source, 0);
    dk_status status = file ? source_put(file, out, err) : DK_ENOMEM;
    source_unref(file);
    source_unref(source);
    return status;
}

static dk_status travel(struct memory *memory)
{
    struct writer writer;
    struct text out;
    writer_init(&writer, memory);
    text_init(&out, memory);
    dk_status status = write_bytes(memory, &writer, NULL);
    if (status == DK_OK)
        status = read_bytes(memory, writer.bytes.data, writer.bytes.count, &out, NULL);
    if (status == DK_OK)
        assert_non_null(strstr(out.data, "7|<NA>|-0.25|<NA>|False\n"));
    text_deinit(&out);
    writer_deinit(&writer);
    return status;
}

/* Proves that a source that travels reads the same, and that memory may run out at any time. */
static void test_travel(void **state)
{
    travel_path = fixture_write(*state, "a.json", LINES);
    fail_each_allocation(travel);
}

/* Proves that a source of any bytes is refused, or reads something. */
static void test_damaged_source(void **state)
{
    struct fixture *fixture = *state;
    struct writer writer;
    travel_path = fixture_write(fixture, "a.json", LINES);
    writer_init(&writer, fixture->memory);
    assert_int_equal(write_bytes(fixture->memory, &writer, &fixture->err), DK_OK);
    char *bytes = writer.bytes.data;
    for (size_t i = 0; i < writer.bytes.count; i++) {
        struct text out;
        text_init(&out, fixture->memory);
        assert_int_not_equal(read_bytes(fixture->memory, bytes, i, &out, &fixture->err), DK_OK);
        for (int bit = 0; bit < 8; bit += 3) {
            bytes[i] = (char)(bytes[i] ^ (1 << bit));
            dk_status status =
                read_bytes(fixture->memory, bytes, writer.bytes.count, &out, &fixture->err);
            assert_int_not_equal(status, DK_ENOMEM);
            bytes[i] = (char)(bytes[i] ^ (1 << bit));
        }
        text_deinit(&out);
    }
    writer_deinit(&writer);
}

/* ---- beyond the sample ---- */

static const char *late_path;

static dk_status read_late_lines(struct memory *memory)
{
    struct text out;
    text_init(&out, memory);
    dk_status status = open_and_render(memory, late_path, NULL, &out, NULL);
    if (status == DK_OK)
        assert_non_null(strstr(out.data, "\n0.5|x\n"));
    if (status == DK_OK) /* which leaves the key out */
        status = open_and_render(memory, late_path,
                                 &(dk_json_options){.sample = 1,
                                                    .blocksize = 16,
                                                    .dtype = &(dk_column_type){"a", DK_FLOAT64},
                                                    .ndtype = 1},
                                 &out, NULL);
    text_deinit(&out);
    return status;
}

/* Proves that a file between the sampled ones adds a key and a type, with any allocation failing.
 */
static void test_late_lines(void **state)
{
    fixture_write(*state, "0.json", "{\"a\": 1}");
    fixture_write(*state, "1.json", "{\"a\": 1}\n{\"a\": 1}\n{\"a\": 0.5, \"\\u00e4\": \"x\"}");
    fixture_write(*state, "2.json", "{\"a\": 1}");
    static char pattern[4096];
    int length =
        snprintf(pattern, sizeof(pattern), "%s", fixture_write(*state, "3.json", "{\"a\": 1}"));
    pattern[(size_t)length - strlen("3.json")] = '*';
    late_path = pattern;
    fail_each_allocation(read_late_lines);
}

static int setup(void **state)
{
    static struct fixture fixture;
    fixture_open(&fixture);
    *state = &fixture;
    return 0;
}

static int teardown(void **state)
{
    fixture_close(*state);
    return 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_zeros_in_names, setup, teardown),
        cmocka_unit_test_setup_teardown(test_values, setup, teardown),
        cmocka_unit_test_setup_teardown(test_long_lines, setup, teardown),
        cmocka_unit_test_setup_teardown(test_damage, setup, teardown),
        cmocka_unit_test_setup_teardown(test_travel, setup, teardown),
        cmocka_unit_test_setup_teardown(test_damaged_source, setup, teardown),
        cmocka_unit_test_setup_teardown(test_late_lines, setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
