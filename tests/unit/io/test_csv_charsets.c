/* Encodings: code pages, those that are converted as a whole, byte order marks, and bytes that are
 * no text. */
#include "csv_fixture.h"

#include "support/failing.h"

/* `csv` with the options reads as `expected`, however the file is divided. */
static void expect_bytes(struct fixture *fixture, const char *csv, size_t nbytes,
                         dk_csv_options options, const char *expected)
{
    const char *path = fixture_write_bytes(fixture, "c.csv", csv, nbytes);
    for (int64_t blocksize = -1; blocksize < 20; blocksize += 9) {
        struct text text;
        options.blocksize = blocksize;
        if (fixture_read(fixture, path, &options, &text) != DK_OK)
            fail_msg("%s", fixture->err.message);
        assert_string_equal(text.data, expected);
        text_deinit(&text);
    }
}

#define BYTES(literal) (literal), sizeof(literal) - 1

/* Names, text, quoted text, categories and words for missing values are converted; rows and numbers
 * are found in the bytes as they are. */
static void test_code_page(void **state)
{
    static const dk_column_type types[] = {{"art", DK_CATEGORY}};
    dk_csv_options options = {.encoding = "cp1252",
                              .sep = ';',
                              .dtype = types,
                              .ndtype = 1,
                              .na_values = DK_NAMES("f\xc3\xa4llt aus")};
    expect_bytes(
        *state,
        BYTES("gr\xf6\xdf"
              "e;art;preis\n1;s\xfc\xdf;\x80 5\n2;\"s\xfc\xdf;\"\"\xe4\"\"\";f\xe4llt aus\n"),
        options,
        "gr\xc3\xb6\xc3\x9f"
        "e:int64 art:category preis:str\n1|s\xc3\xbc\xc3\x9f|\xe2\x82\xac 5\n"
        "2|s\xc3\xbc\xc3\x9f;\"\xc3\xa4\"|<NA>\n");
}

/* The same two characters by the names that people use for the encoding. */
static void test_names(void **state)
{
    static const struct {
        const char *encoding;
        const char *bytes;
        const char *text;
    } cases[] = {
        {"latin-1", "\xe9", "\xc3\xa9"},         {"Latin_1", "\xe9", "\xc3\xa9"},
        {"ISO-8859-15", "\xa4", "\xe2\x82\xac"}, {"iso8859_15", "\xa4", "\xe2\x82\xac"},
        {"CP437", "\x82", "\xc3\xa9"},           {"cp1251", "\xe6", "\xd0\xb6"},
        {"mac_roman", "\xc6", "\xe2\x88\x86"},   {"mac-turkish", "\xdd", "\xc4\xb1"},
        {"gb18030", "\xd6\xd0", "\xe4\xb8\xad"}, {"big5", "\xa4\xa4", "\xe4\xb8\xad"},
        {"euc_kr", "\xb0\xa1", "\xea\xb0\x80"},  {"UTF-8", "\xc3\xa9", "\xc3\xa9"},
        {"utf_8_sig", "\xc3\xa9", "\xc3\xa9"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char csv[64];
        char expected[64];
        size_t n = (size_t)snprintf(csv, sizeof csv, "a,b\n1,%s\n", cases[i].bytes);
        (void)snprintf(expected, sizeof expected, "a:int64 b:str\n1|%s\n", cases[i].text);
        expect_bytes(*state, csv, n, (dk_csv_options){.encoding = cases[i].encoding}, expected);
    }
    expect_error(*state, "a\n", &(dk_csv_options){.encoding = "klingon"}, DK_EINVAL,
                 "unknown encoding: klingon");
    expect_error(*state, "a\n", &(dk_csv_options){.encoding = "ascii//TRANSLIT"}, DK_EINVAL,
                 "unknown encoding");
}

/* In Shift JIS the second byte of a character may be a separator or a backslash of ASCII. */
static void test_shift_jis(void **state)
{
    expect_bytes(*state, BYTES("a|b\n1|\x83\x7c\x95\x5c\\~\n"),
                 (dk_csv_options){.encoding = "shift_jis", .sep = '|'},
                 "a:int64 b:str\n1|\xe3\x83\x9d\xe8\xa1\xa8\\~\n");
}

/* UTF-16 and UTF-32 in both byte orders. */
static void test_wide(void **state)
{
    static const char expected[] = "a:int64 b:str\n1|\xc3\xa9\n";
    static const unsigned text[] = {0xfeff, 'a', ',', 'b', '\n', '1', ',', 0xe9, '\n'};
    static const char *const names[2][2] = {{"utf-16-le", "utf-16-be"}, {"utf-32-le", "utf-32-be"}};
    for (int wide = 0; wide < 2; wide++)
        for (int big = 0; big < 2; big++) {
            char csv[64] = {0};
            size_t unit = wide ? 4 : 2;
            size_t n = 0;
            for (size_t i = 0; i < sizeof text / sizeof *text; i++, n += unit) {
                csv[n + (big ? unit - 1 : 0)] = (char)text[i];
                csv[n + (big ? unit - 2 : 1)] = (char)(text[i] >> 8);
            }
            expect_bytes(*state, csv, n, (dk_csv_options){0}, expected);
            expect_bytes(*state, csv, n, (dk_csv_options){.encoding = "cp1252"}, expected);
            expect_bytes(*state, csv + unit, n - unit,
                         (dk_csv_options){.encoding = names[wide][big]}, expected);
            expect_bytes(*state, csv + unit, n - unit,
                         (dk_csv_options){.encoding = wide ? "utf-32" : "utf-16"}, expected);
            struct text out;
            const char *path = fixture_write_bytes(*state, "c.csv", csv + unit, n - unit);
            struct fixture *fixture = *state;
            assert_int_equal(fixture_read(fixture, path, NULL, &out), DK_EPARSE);
            assert_non_null(strstr(fixture->err.message, wide ? "encoding='UTF-32'" : "='UTF-16'"));
        }
    expect_error(*state, "a,b\n1,2\n", &(dk_csv_options){.encoding = "utf-16"}, DK_EPARSE,
                 "is not utf-16 text");
    /* More text than the buffers of the conversion take. */
    enum { NROWS = 30000 };
    char *csv = calloc(NROWS, 8);
    char *rows = malloc(NROWS * 3 + 16);
    size_t n = (size_t)sprintf(rows, "a:str\n");
    memcpy(csv, "a\0\n\0", 4);
    for (int i = 1; i < NROWS; i++) {
        memcpy(csv + 4 * i, "\xe9\0\n\0", 4);
        n += (size_t)sprintf(rows + n, "\xc3\xa9\n");
    }
    expect_bytes(*state, csv, 4 * NROWS, (dk_csv_options){.encoding = "utf-16", .sample = 1}, rows);
    free(csv);
    free(rows);
}

/* The mark of UTF-8 outweighs the option, in every block. */
static void test_mark(void **state)
{
    expect_bytes(*state,
                 BYTES("\xef\xbb\xbf"
                       "a,b\n1,\xc3\xa9\n2,\xc3\xa9\n3,\xc3\xa9\n"),
                 (dk_csv_options){.encoding = "cp1252"},
                 "a:int64 b:str\n1|\xc3\xa9\n2|\xc3\xa9\n3|\xc3\xa9\n");
}

/* Bytes that are no text are an error that names file, line, column and remedy, also in names. */
static void test_no_text(void **state)
{
    expect_error(*state, "a,b\n1,x\n2,\xe9\n", NULL, DK_EPARSE, "t.csv:3: column 'b': ");
    expect_error(*state, "a,b\n1,x\n2,\xe9\n", NULL, DK_EPARSE, "encoding='cp1252'");
    expect_error(*state, "\na,\xe9\n1,x\n", NULL, DK_EPARSE, "t.csv:2: field 2 of the header: ");
    expect_error(*state, "a,b\n1,\x81\n", &(dk_csv_options){.encoding = "cp1252"}, DK_EPARSE,
                 "t.csv:2: column 'b': the text is not valid cp1252");
    expect_error(*state, "a,b\n1,\xff\xff\n", &(dk_csv_options){.encoding = "gbk"}, DK_EPARSE,
                 "t.csv:2: column 'b': the text is not valid gbk");
}

/* What takes their place, as Python's codecs do it: one for each longest beginning of a character.
 */
static void test_repair(void **state)
{
    static const char csv[] = "a,b\n1,x\xe2\x82y\xff\xf0\x90\x80\n";
    static const struct {
        const char *repair;
        const char *expected;
    } cases[] = {{"replace", "a:int64 b:str\n1|x\xef\xbf\xbdy\xef\xbf\xbd\xef\xbf\xbd\n"},
                 {"ignore", "a:int64 b:str\n1|xy\n"},
                 {"backslashreplace", "a:int64 b:str\n1|x\\xe2\\x82y\\xff\\xf0\\x90\\x80\n"}};
    for (int i = 0; i < 3; i++)
        expect_bytes(*state, BYTES(csv), (dk_csv_options){.encoding_errors = cases[i].repair},
                     cases[i].expected);
    expect_bytes(*state, BYTES("a,b\n1,x\x81\x20\n"),
                 (dk_csv_options){.encoding = "gbk", .encoding_errors = "replace"},
                 "a:int64 b:str\n1|x\xef\xbf\xbd \n");
    expect_error(*state, csv, &(dk_csv_options){.encoding_errors = "surrogateescape"}, DK_EINVAL,
                 "expected 'strict', 'replace'");
}

static const char *failing_encoding;

static dk_status read_encoded(struct memory *memory)
{
    static const char csv[] = "a,b,\xe9\n1,\"x\"\"\xe9\"\n2,\xe9\n";
    struct csv_tuning tuning = {.chunk_nbytes = 16};
    dk_csv_options options = {.encoding = failing_encoding, .encoding_errors = "replace"};
    struct csv_source *source;
    struct text text;
    dk_error err = {0};
    DK_TRY(
        csv_source_open_bytes(memory, "f", csv, sizeof csv - 1, &options, tuning, &source, &err));
    text_init(&text, memory);
    dk_status status = render_source(memory, source, 3, &text, &err);
    text_deinit(&text);
    csv_source_unref(source);
    return status;
}

/* Every allocation on the way may fail. */
static void test_memory(void **state)
{
    (void)state;
    failing_encoding = "cp1252";
    fail_each_allocation(read_encoded);
    failing_encoding = "gbk";
    fail_each_allocation(read_encoded);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        fixture_test(test_code_page), fixture_test(test_names),  fixture_test(test_shift_jis),
        fixture_test(test_wide),      fixture_test(test_mark),   fixture_test(test_no_text),
        fixture_test(test_repair),    fixture_test(test_memory),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
