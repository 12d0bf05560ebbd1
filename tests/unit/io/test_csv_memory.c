/* Every allocation may fail: the error is DK_ENOMEM, nothing leaks, the next try can succeed. */
#include "csv_fixture.h"

#include <bzlib.h>
#include <lzma.h>
#include <zlib.h>
#include <zstd.h>

#include "support/failing.h"

/* Reads everything; false when memory ran out. */
static bool read_all(struct memory *memory, const char *path, const dk_csv_options *options)
{
    struct csv_source *source;
    dk_error err = {0};
    struct text text;
    dk_status status = csv_source_open(memory, NULL, &path, 1, options, &source, &err);
    if (status == DK_OK) {
        text_init(&text, memory);
        status = render_source(memory, source, 3, &text, &err);
        text_deinit(&text);
        csv_source_unref(source);
    }
    if (status != DK_OK && status != DK_ENOMEM)
        fail_msg("%s", err.message);
    assert_int_equal(err.status, status);
    return status == DK_OK;
}

static void fail_everywhere(const char *path, const dk_csv_options *options)
{
    struct failing failing = {.left = -1};
    dk_allocator allocator = {failing_resize, &failing};
    struct memory *memory = memory_new(&allocator, 0);
    int64_t n = 0;
    bool done = false;
    assert_non_null(memory);
    for (; !done; n++) {
        failing.left = n;
        done = read_all(memory, path, options);
        failing.left = -1;
        assert_int_equal(memory_use(memory).current, 0);
    }
    assert_true(n > 10);
    memory_close(memory);
}

/* All kinds of columns, quotes, holes, blank lines, several blocks. */
static void test_everything(void **state)
{
    static const dk_column_type types[] = {{"c", DK_CATEGORY}};
    dk_csv_options options = {.dtype = types,
                              .ndtype = 1,
                              .parse_dates = DK_NAMES("t"),
                              .na_values = DK_NAMES("--"),
                              .include_path_column = "path",
                              .blocksize = 60};
    fail_everywhere(fixture_write(*state, "\xe4.csv",
                                  "t,a,b,c,d,a\n2015-01-02 03:04:05,1,1.5,\"x\"\"y\",text,True\n\n"
                                  ",2,,z,\"a\nb\",False\r\n2015-01-02 03:04:06,3,--,x\n"
                                  "2015-01-02 03:04:06,3,2,u,v,\n"),
                    &options);
}

/* Numbers with marks, words for bools, words of one column, a type for all columns. */
static void test_marks_and_words(void **state)
{
    static const dk_column_type types[] = {{"d", DK_INT64}, {NULL, DK_FLOAT64}};
    dk_csv_options options = {.sep = ';',
                              .decimal = ',',
                              .thousands = ".",
                              .true_values = DK_NAMES("ja"),
                              .false_values = DK_NAMES("nein"),
                              .na_values = DK_NAMES("-", "99"),
                              .na_columns = DK_NAMES("a", "c")};
    const char *path =
        fixture_write(*state, "m.csv", "a;b;c;d\n1.234,5;ja;5;1\n-;nein;99,0;1.000\n");
    fail_everywhere(path, &options);
    options.dtype = types;
    options.ndtype = 2;
    options.usecols = DK_NAMES("a", "c", "d");
    fail_everywhere(path, &options);
}

/* Names from the options, from the numbers of the columns, and advice on a wrong separator. */
static void test_names(void **state)
{
    const char *path = fixture_write(*state, "n.csv", "title\n1,2,3\n4,5,6\n");
    dk_csv_options options = {.skiprows = 1, .no_header = true, .usecols_at = DK_NUMBERS(2)};
    fail_everywhere(path, &options);
    options.names = DK_NAMES("c");
    options.no_header = false;
    fail_everywhere(path, &options);
}

/* Another dialect, whose separator is found, or is a pattern. */
static void test_dialect(void **state)
{
    const char *path = fixture_write(*state, "d.csv", "a;b\n'x,\ny';2 # z\n\n;\n");
    dk_csv_options options = {.quotechar = '\'', .comment = '#', .sep_find = true};
    fail_everywhere(path, &options);
    options.sep_find = false;
    options.sep_pattern = "\\s*;\\s*";
    fail_everywhere(path, &options);
}

/* A first row that is too long makes the reader look at those behind it. */
static void test_long_first_row(void **state)
{
    dk_csv_options options = {.on_bad_lines = DK_BAD_LINES_SKIP};
    fail_everywhere(fixture_write(*state, "l.csv", "a,b\n1,2,3\n4,5\n"), &options);
}

static void count_text(void *self, const char *text)
{
    *(int *)self += strstr(text, "Skipping") != NULL;
}

/* Rows that are left out are told even if there is no memory to find their lines. */
static dk_status read_and_warn(struct memory *memory)
{
    static const char csv[] = "a,b\n1,2\n3,4,5\n";
    int ntold = 0;
    dk_warnings warnings = {count_text, &ntold};
    dk_csv_options options = {.on_bad_lines = DK_BAD_LINES_WARN};
    struct csv_source *source;
    struct text text;
    dk_error err = {0};
    DK_TRY(csv_source_open_memory(memory, &warnings, "f", csv, sizeof csv - 1, &options, &source,
                                  &err));
    text_init(&text, memory);
    dk_status status = render_source(memory, source, 3, &text, &err);
    assert_true(status != DK_OK || ntold == 1);
    text_deinit(&text);
    csv_source_unref(source);
    return status;
}

/* Long rows and rows of many cells, which do not fit the buffers, and quotes within quotes in a
 * column whose type is sought. */
static dk_status read_in_small_chunks(struct memory *memory)
{
    static const char csv[] = "a,b,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,\n1,\"x\"\"y\"\n"
                              "2,\"a text that is longer than the chunks are\"\n3,c\n4,\n,\n5\n";
    struct csv_tuning tuning = {.chunk_nbytes = 16};
    struct csv_source *source;
    struct text text;
    dk_error err = {0};
    DK_TRY(csv_source_open_bytes(memory, "f", csv, sizeof csv - 1, NULL, tuning, &source, &err));
    text_init(&text, memory);
    dk_status status = render_source(memory, source, 3, &text, &err);
    text_deinit(&text);
    csv_source_unref(source);
    return status;
}

static void test_told_rows(void **state)
{
    (void)state;
    fail_each_allocation(read_and_warn);
}

/* The advice for a later file reads its beginning again. */
static void test_later_file(void **state)
{
    struct failing failing = {.left = -1};
    dk_allocator allocator = {failing_resize, &failing};
    struct memory *memory = memory_new(&allocator, 0);
    struct csv_source *source;
    dk_status status = DK_ENOMEM;
    dk_error err = {0};
    char first[128];
    (void)snprintf(first, sizeof first, "%s", fixture_write(*state, "1.csv", "x,y\n1,2\n"));
    const char *paths[] = {first, fixture_write(*state, "2.csv", "x;y\n3;4\n")};
    for (int64_t n = 0; status == DK_ENOMEM; n++) {
        failing.left = n;
        status = csv_source_open(memory, NULL, paths, 2, NULL, &source, &err);
        assert_int_equal(memory_use(memory).current, 0);
    }
    assert_non_null(strstr(err.message, "sep=';'"));
    memory_close(memory);
}

static void test_growth(void **state)
{
    (void)state;
    fail_each_allocation(read_in_small_chunks);
}

/* The advice for a folder tries patterns. */
static void test_folder(void **state)
{
    struct fixture *fixture = *state;
    struct failing failing = {.left = -1};
    dk_allocator allocator = {failing_resize, &failing};
    struct memory *memory = memory_new(&allocator, 0);
    const char *folder = fixture->folder;
    dk_status status = DK_ENOMEM;
    dk_error err = {0};
    (void)fixture_write(fixture, "0.part", "a\n1\n");
    for (int64_t n = 0; status == DK_ENOMEM; n++) {
        struct csv_source *source;
        failing.left = n;
        status = csv_source_open(memory, NULL, &folder, 1, NULL, &source, &err);
        assert_int_equal(memory_use(memory).current, 0);
    }
    assert_non_null(strstr(err.message, "/*.part'"));
    memory_close(memory);
}

/* Errors are made from allocations too. */
static void test_errors(void **state)
{
    struct fixture *fixture = *state;
    static const char *const files[] = {"a,b\n1,2\n3,4,5\n", "a,b\n1,\"x\n", "a\n1\n1\nx\n",
                                        "a\n1\n\"x\"\"\"\n", "a,b\n",        "title\na;b\n1;2,5\n"};
    struct failing failing = {.left = -1};
    dk_allocator allocator = {failing_resize, &failing};
    struct memory *memory = memory_new(&allocator, 0);
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        const char *path = fixture_write(fixture, "f.csv", files[i]);
        for (int64_t n = 0; n < 60; n++) {
            struct csv_source *source;
            struct text text;
            dk_error err = {0};
            dk_csv_options options = {.sample = 1};
            failing.left = n;
            text_init(&text, memory);
            if (csv_source_open(memory, NULL, &path, 1, &options, &source, &err) == DK_OK) {
                (void)render_source(memory, source, 3, &text, &err);
                csv_source_unref(source);
            }
            text_deinit(&text);
            assert_int_equal(memory_use(memory).current, 0);
        }
    }
    memory_close(memory);
}

/* The libraries' own memory is on the ledger and may fail, too: that of their windows only comes
 * when there is more than a buffer takes. */
static void test_compressed(void **state)
{
    struct fixture *fixture = *state;
    enum { NROWS = 40000 };
    static char csv[NROWS * 6];
    static char packed[sizeof csv];
    size_t nbytes = 0;
    for (int i = 0; i < NROWS; i++)
        nbytes += (size_t)sprintf(csv + nbytes, "%d\n", i);
    size_t ncompressed = ZSTD_compress(packed, sizeof packed, csv, nbytes, 1);
    assert_false(ZSTD_isError(ncompressed));
    fail_everywhere(fixture_write_bytes(fixture, "f.zst", packed, ncompressed), NULL);
    char path[160];
    (void)snprintf(path, sizeof path, "%s/f.gz", fixture->folder);
    gzFile gzip = gzopen(path, "wb");
    assert_int_equal(gzwrite(gzip, csv, (unsigned)nbytes), nbytes);
    assert_int_equal(gzclose(gzip), Z_OK);
    fail_everywhere(path, NULL);
    unsigned nbz2 = sizeof packed;
    assert_int_equal(BZ2_bzBuffToBuffCompress(packed, &nbz2, csv, (unsigned)nbytes, 1, 0, 0),
                     BZ_OK);
    fail_everywhere(fixture_write_bytes(fixture, "f.bz2", packed, nbz2), NULL);
    size_t nxz = 0;
    assert_int_equal(lzma_easy_buffer_encode(0, LZMA_CHECK_CRC32, NULL, (const uint8_t *)csv,
                                             nbytes, (uint8_t *)packed, &nxz, sizeof packed),
                     LZMA_OK);
    fail_everywhere(fixture_write_bytes(fixture, "f.xz", packed, nxz), NULL);
}

static void refuse_everywhere(const char *path, const dk_csv_options *options, const char *words)
{
    struct failing failing = {.left = -1};
    dk_allocator allocator = {failing_resize, &failing};
    struct memory *memory = memory_new(&allocator, 0);
    dk_status status = DK_ENOMEM;
    dk_error err = {0};
    for (int64_t n = 0; status == DK_ENOMEM; n++) {
        struct csv_source *source;
        struct text text;
        failing.left = n;
        status = csv_source_open(memory, NULL, &path, 1, options, &source, &err);
        if (status == DK_OK) {
            text_init(&text, memory);
            status = render_source(memory, source, 3, &text, &err);
            text_deinit(&text);
            csv_source_unref(source);
        }
        assert_int_equal(memory_use(memory).current, 0);
    }
    assert_non_null(strstr(err.message, words));
    assert_in_range(memory_use(memory).peak, 1, 6 << 20);
    memory_close(memory);
}

/* A footer and a long row are looked at in a second pass, which keeps no rows. */
static void test_second_pass(void **state)
{
    enum { NBYTES = 9 << 20 };
    static const dk_column_type types[] = {{"a", DK_INT64}};
    dk_csv_options options = {.dtype = types, .ndtype = 1};
    refuse_everywhere(fixture_write(*state, "t.csv", "a,b\n1,2\nTotal,2\n"), &options,
                      "skipfooter=1");
    char *csv = malloc(NBYTES);
    memset(csv, 'x', NBYTES);
    csv[sprintf(csv, "a,b\n1,")] = '"';
    const char *path = fixture_write_bytes(*state, "q.csv", csv, NBYTES);
    free(csv);
    refuse_everywhere(path, NULL, "q.csv:2: EOF inside string");
}

/* A scan of a large file stays small. */
static void test_footprint(void **state)
{
    struct fixture *fixture = *state;
    enum { ROWS = 200000 };
    char *csv = malloc(ROWS * 24 + 64);
    size_t n = (size_t)sprintf(csv, "a,b,c\n");
    for (int i = 0; i < ROWS; i++)
        n += (size_t)sprintf(csv + n, "%d,%d.5,x%d\n", i, i % 97, i % 7);
    const char *path = fixture_write_bytes(fixture, "f.csv", csv, n);
    free(csv);
    struct csv_source *source;
    struct csv_scan *scan;
    struct vec vecs[3];
    int32_t columns[] = {0, 1, 2};
    int64_t nrows;
    int64_t total = 0;
    assert_int_equal(csv_source_open(fixture->memory, NULL, &path, 1, NULL, &source, &fixture->err),
                     DK_OK);
    for (int32_t i = 0; i < 3; i++)
        vec_init(&vecs[i], fixture->memory, csv_source_type(source, i));
    assert_int_equal(csv_scan_open(fixture->memory, source, 0, columns, 3, &scan, &fixture->err),
                     DK_OK);
    do {
        assert_int_equal(scan_all(scan, 1 << 16, 3, vecs, &nrows, &fixture->err), DK_OK);
        total += nrows;
    } while (nrows > 0);
    assert_int_equal(total, ROWS);
    assert_in_range(memory_use(fixture->memory).peak, 1, 4 << 20);
    csv_scan_close(scan);
    for (int i = 0; i < 3; i++)
        vec_deinit(&vecs[i]);
    csv_source_unref(source);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        fixture_test(test_everything),      fixture_test(test_names),
        fixture_test(test_dialect),         fixture_test(test_told_rows),
        fixture_test(test_marks_and_words), fixture_test(test_growth),
        fixture_test(test_errors),          fixture_test(test_compressed),
        fixture_test(test_footprint),       fixture_test(test_long_first_row),
        fixture_test(test_folder),          fixture_test(test_later_file),
        fixture_test(test_second_pass),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
