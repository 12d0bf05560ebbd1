/* Files that are separated, quoted, commented or escaped in another way than plain CSV. */
#include "csv_fixture.h"

#include "io/csv/pattern.h"

/* Each option of the dialect, with what it must leave alone. */
static void test_options(void **state)
{
    expect_table(*state, "a,b\n'x, ''y''',\"z\n", &(dk_csv_options){.quotechar = '\''},
                 "a:str b:str\nx, 'y'|\"z\n");
    expect_table(*state, "a,b\n\"x,2\n", &(dk_csv_options){.quoting_off = true},
                 "a:str b:int64\n\"x|2\n");
    expect_table(*state, "a,b\n\"x\\\"y\",1\\,5\n", &(dk_csv_options){.escapechar = '\\'},
                 "a:str b:str\nx\"y|1,5\n");
    expect_table(*state, "#\na,b # c\n1,\"#2\"\n  \n3,#4\n", &(dk_csv_options){.comment = '#'},
                 "a:int64 b :str\n1|#2\n3|<NA>\n");
    expect_table(*state, "a, b\n1, \"x, y\"\n", &(dk_csv_options){.skipinitialspace = true},
                 "a:int64 b:str\n1|x, y\n");
    expect_table(*state, "a,b\n\n1,2\n", &(dk_csv_options){.skip_blank_lines_off = true},
                 "a:float64 b:float64\n<NA>|<NA>\n1.0|2.0\n");
    expect_table(*state, "a\n1\n\"2\n\"\n3\n4\n", &(dk_csv_options){.skiplines = DK_NUMBERS(2, 4)},
                 "a:int64\n1\n3\n");
    expect_table(*state, "a,b\n1,\"x\n\"\n2,y\n,\"\n\"\n",
                 &(dk_csv_options){.skiplines = DK_NUMBERS(1, 3)}, "a:int64 b:str\n2|y\n");
}

/* A \r in the text ends no line if that is said, in plain files and others, nor does it at their
 * end. */
static void test_returns_in_text(void **state)
{
    dk_csv_options options = {.return_is_text = true};
    expect_table(*state, "a,b\n\rx\r\"y,1\r\n\r,\"2\"\n", &options,
                 "a:str b:int64\n\rx\r\"y|1\n\r|2\n");
    expect_error(*state, "a\nx\ry\n\"z\n", &options, DK_EPARSE, "t.csv:3: EOF inside");
    options.comment = '#';
    expect_table(*state, "a,b\n\rx\r\"y,1#\r\n\r,\"2\"\n", &options,
                 "a:str b:int64\n\rx\r\"y|1\n\r|2\n");
}

/* Separators of several characters; only \s+ knows quotes. */
static void test_patterns(void **state)
{
    expect_table(*state, "  a b\n1   \"x y\"  \n", &(dk_csv_options){.sep_pattern = "\\s+"},
                 "a:int64 b:str\n1|x y\n");
    expect_table(*state, "a ; b\n1 ,\"x\"\n", &(dk_csv_options){.sep_pattern = "\\s*[;,]\\s*"},
                 "a:int64 b:str\n1|\"x\"\n");
    expect_table(*state, "a::b\n1::2:3\n", &(dk_csv_options){.sep_pattern = "::"},
                 "a:int64 b:str\n1|2:3\n");
}

/* The separator is the one that divides the header. */
static void test_found_separator(void **state)
{
    dk_csv_options options = {.sep_find = true};
    expect_table(*state, "a b;\"c,,\"\n1;2,5\n", &options, "a b:int64 c,,:str\n1|2,5\n");
    expect_table(*state, "a\tb\n1\t2\n", &options, "a:int64 b:int64\n1|2\n");
    expect_table(*state, "a b\n1 2\n", &options, "a:int64 b:int64\n1|2\n");
    expect_table(*state, "a\n1\n", &options, "a:int64\n1\n");
    struct text text;
    char pattern[128];
    struct fixture *fixture = *state;
    (void)fixture_write(fixture, "1.txt", "");
    (void)fixture_write(fixture, "2.txt", "a;b\n1;2\n");
    (void)snprintf(pattern, sizeof pattern, "%s/*.txt", fixture->folder);
    assert_int_equal(fixture_read(fixture, pattern, &options, &text), DK_OK);
    assert_string_equal(text.data, "a:int64 b:int64\n1|2\n");
    text_deinit(&text);
}

/* Rows that are left out end where their quoted fields do, and an escaped line end is one as a
 * whole. */
static void test_rows_of_several_lines(void **state)
{
    static const char csv[] = "t,\"x\n,\"\"\ny\",z\na,b\n1,2\n";
    expect_table(*state, csv, &(dk_csv_options){.skiprows = 1, .comment = '#'},
                 "a:int64 b:int64\n1|2\n");
    expect_table(*state, csv, &(dk_csv_options){.skiplines = DK_NUMBERS(0, 2)}, "a:str b:str\n");
    expect_table(*state, "a,b\r\nx\\\r\ny,1\r\nz,\\\r\n", &(dk_csv_options){.escapechar = '\\'},
                 "a:str b:str\nx\r\ny|1\nz|\r\n\n");
    expect_error(*state, "a\nx\\", &(dk_csv_options){.escapechar = '\\'}, DK_EPARSE,
                 "ends with an escape character");
    expect_error(*state, "t,\"x\ny\"\na,b\n1,2\n1,2,3\n",
                 &(dk_csv_options){.skiprows = 1, .comment = '#'}, DK_EPARSE, "t.csv:5:");
}

/* An error names the line of the file, whatever was left out before it. */
static void test_lines_of_errors(void **state)
{
    dk_csv_options options = {.comment = '#', .quotechar = '\'', .skiplines = DK_NUMBERS(0)};
    expect_error(*state, "title\n# c\na,b\n'x\ny',1\n\n1,2,3\n", &options, DK_EPARSE, "t.csv:7:");
    expect_error(*state, "title\n# c\na,b\n1,2\n'x\n", &options, DK_EPARSE, "t.csv:5: EOF inside");
}

/* A pattern matches as many bytes as it can, and the first alternative that does. */
static void test_matches(void **state)
{
    static const struct {
        const char *pattern;
        const char *text;
        size_t expected;
    } cases[] = {{"\\s*,\\s*", "  ,\t x", 5},
                 {"\\s*,\\s*", "  x", 0},
                 {"a{2}", "aaa", 2},
                 {"a{2,}", "aaa", 3},
                 {"a{1,2}b?", "aab", 3},
                 {"[a-c^]+", "ab^cd", 4},
                 {"[^,]", ",", 0},
                 {"\\|\\|", "||", 2},
                 {";|,", ",;", 1},
                 {"\\D\\d", "x1", 2},
                 {"\\w+.", "a\xc3\xa9!", 4},
                 {"\\W+", "[`~\xe4", 3},
                 {"\\s+", " \xa0", 1},
                 {"[\\s-,]{,3}x", "- ,x", 4},
                 {"\\t", "\t", 1}};
    struct memory *memory = memory_new(NULL, 0);
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct word text = {cases[i].text, strlen(cases[i].text)};
        struct regex *regex = NULL;
        bool is_found = false;
        assert_int_equal(csv_pattern_compile(memory, cases[i].pattern, &regex, NULL), DK_OK);
        struct regex_matcher *matcher = regex_matcher_new(regex, true);
        assert_int_equal(regex_begin(matcher, text, true, NULL), DK_OK);
        assert_int_equal(regex_next(matcher, &is_found, NULL), DK_OK);
        struct word found = is_found ? regex_group(matcher, 0) : (struct word){text.bytes, 0};
        if (found.bytes != text.bytes || found.nbytes != cases[i].expected)
            fail_msg("%s in %s", cases[i].pattern, text.bytes);
        regex_matcher_free(matcher);
        regex_free(regex);
    }
    memory_close(memory);
}

/* What cannot be read as a pattern, or would match between any two characters, is refused. */
static void test_refused(void **state)
{
    static const char *const patterns[] = {"",    "a*", "||",  "(a)",   "^a",      "a$",    "a+?",
                                           "[a",  "[",  "a{",  "a{2",   "a{3,2}",  "a{99}", "\\",
                                           "\\b", "*a", "[\\", "[b-a]", "[a-\\s]", "a|"};
    for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++)
        if (csv_pattern_check(patterns[i], NULL) != DK_EINVAL)
            fail_msg("'%s' is no pattern", patterns[i]);
    expect_error(*state, "a\n", &(dk_csv_options){.comment = ','}, DK_EINVAL,
                 "cannot be used for more than one of");
    expect_error(*state, "a\n", &(dk_csv_options){.skiplines = DK_NUMBERS(2, 1)}, DK_EINVAL,
                 "must ascend");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        fixture_test(test_options),         fixture_test(test_returns_in_text),
        fixture_test(test_patterns),        fixture_test(test_rows_of_several_lines),
        fixture_test(test_found_separator), fixture_test(test_lines_of_errors),
        fixture_test(test_matches),         fixture_test(test_refused)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
