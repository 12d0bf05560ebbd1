/* Pictures of tables: the SVG is read back, the PNG has pixels, the terminal gets letters. */
#include "plot_support.h"

#include <dlfcn.h>

#include "base/text.h"
#include "plot/chart.h"
#include "plot/terminal.h"

#define NDAYS 72

/* fontconfig, which cairo asks for fonts, keeps some patterns for good. */
/* NOLINTNEXTLINE(misc-use-internal-linkage): the sanitizer finds it by its name. */
DK_API const char *__lsan_default_suppressions(void);
const char *__lsan_default_suppressions(void)
{
    return "leak:libfontconfig";
}

struct fixture {
    struct memory *memory;
    char path[64];
    char drawn[1 << 18];
    size_t ndrawn;
};

static void init(struct fixture *fixture, const char *ending)
{
    fixture->memory = memory_new(NULL, 0);
    snprintf(fixture->path, sizeof(fixture->path), "/tmp/cdask-plot-XXXXXX%s", ending);
    close(mkstemps(fixture->path, (int)strlen(ending)));
}

static void deinit(struct fixture *fixture)
{
    unlink(fixture->path);
    assert_int_equal(memory_use(fixture->memory).current, 0);
    memory_close(fixture->memory);
}

static void read_back(struct fixture *fixture)
{
    FILE *file = fopen(fixture->path, "r");
    assert_non_null(file);
    fixture->ndrawn = fread(fixture->drawn, 1, sizeof(fixture->drawn) - 1, file);
    fixture->drawn[fixture->ndrawn] = 0;
    fclose(file);
}

/* Draws `table`, which it takes, and reads the file. */
static void draw(struct fixture *fixture, dk_table *table, const dk_plot_options *options)
{
    dk_error err = {0};
    if (dk_table_plot(table, fixture->path, options, &err) != DK_OK)
        fail_msg("%s", err.message);
    dk_table_unref(table);
    read_back(fixture);
}

/* 72 days from the first of May 2015, a Friday; `low` is missing at weekends. */
static dk_table *prices(struct memory *memory)
{
    static const char *const names[] = {"high", "<low> & Tief"};
    double high[NDAYS], low[NDAYS];
    int64_t days[NDAYS];
    for (int i = 0; i < NDAYS; i++) {
        days[i] = (16556 + i) * NS_A_DAY;
        high[i] = 50 + sin(i * 0.2);
        low[i] = (i + 4) % 7 > 4 ? NAN : high[i] - 1;
    }
    const double *const values[] = {high, low};
    dk_table *table = NULL;
    return float_table(memory, names, values, 2, NDAYS, days, &table) == DK_OK ? table : NULL;
}

/* A path for each column, with a gap for each weekend; names, labels and dates are texts. */
static void test_svg(void **state)
{
    (void)state;
    struct fixture fixture;
    init(&fixture, ".svg");
    dk_plot_options options = {.title = "Prices", .y_label = "US$"};
    draw(&fixture, prices(fixture.memory), &options);
    assert_int_equal(count_of(fixture.drawn, "<path "), 2);
    assert_int_equal(count_of(fixture.drawn, ">high</text>"), 1);
    assert_int_equal(count_of(fixture.drawn, ">&lt;low> &amp; Tief</text>"), 1);
    for (const char *const *word = (const char *const[]){">Prices<", ">US$<", ">day<", ">2015<",
                                                         ">8 Jun<", ">50.0<", NULL};
         *word; word++)
        assert_int_equal(count_of(fixture.drawn, *word), 1);
    const char *high = strstr(fixture.drawn, " d=\""), *low = strstr(high + 1, " d=\"");
    int nlow = count_of(low, "M"), nhigh = count_of(high, "M") - nlow;
    assert_int_equal(nhigh, 1);
    assert_int_equal(nlow, 10); /* weeks; the first Friday is alone, which is a dot */
    assert_int_equal(count_of(fixture.drawn, "<circle "), 1);
    assert_int_equal(count_of(high, "L") - count_of(low, "L"), NDAYS - 1);
    deinit(&fixture);
}

/* Rows that are not in the order of their dates give the same picture. */
static void test_unsorted_dates(void **state)
{
    (void)state;
    struct fixture fixture;
    static char sorted[sizeof(fixture.drawn)];
    init(&fixture, ".svg");
    draw(&fixture, prices(fixture.memory), NULL);
    strcpy(sorted, fixture.drawn);
    dk_table *table = prices(fixture.memory), *mixed = NULL;
    int64_t rows[NDAYS];
    for (int i = 0; i < NDAYS; i++)
        rows[i] = i * 5 % NDAYS;
    assert_int_equal(table_take(table, 0, rows, NDAYS, false, &mixed, NULL), DK_OK);
    dk_table_unref(table);
    draw(&fixture, mixed, NULL);
    assert_string_equal(fixture.drawn, sorted);
    deinit(&fixture);
}

/* Of many rows a pixel has four points at most, among them the least and the greatest value. */
static void test_many_rows(void **state)
{
    (void)state;
    enum { NROWS = 200000 };
    struct fixture fixture;
    static double values[NROWS];
    static const char *const names[] = {"x"};
    const double *const all[] = {values};
    init(&fixture, ".svg");
    for (int i = 0; i < NROWS; i++)
        values[i] = i == 77777 ? 100 : i == 77778 ? -100 : i % 10;
    dk_table *table = NULL;
    assert_int_equal(float_table(fixture.memory, names, all, 1, NROWS, NULL, &table), DK_OK);
    draw(&fixture, table, &(dk_plot_options){.height = 400});
    assert_true(count_of(fixture.drawn, "L") < 4 * 1000);
    assert_int_equal(count_of(fixture.drawn, ">100,000<"), 1);
    /* 220 are between the edges, of which the spikes leave a margin of 10 to both. */
    double top = 1e9, bottom = 0, x = 0, y = 0;
    for (const char *at = fixture.drawn; (at = strchr(at, 'L')); at++) {
        if (sscanf(at, "L%lf %lf", &x, &y) == 2) {
            top = fmin(top, y);
            bottom = fmax(bottom, y);
        }
    }
    assert_true(bottom - top > 250 && top > 20 && bottom < 380);
    deinit(&fixture);
}

/* Nothing to draw is a picture, too; one row is a dot for each column. */
static void test_few_rows(void **state)
{
    (void)state;
    static const double missing[] = {NAN, INFINITY, NAN};
    static const double one[] = {7};
    static const char *const names[] = {NULL};
    const double *const all[] = {missing}, *const single[] = {one};
    struct fixture fixture;
    for (int64_t nrows = 0; nrows < 4; nrows += 3) {
        dk_table *table = NULL;
        init(&fixture, ".svg");
        assert_int_equal(float_table(fixture.memory, names, all, 1, nrows, NULL, &table), DK_OK);
        draw(&fixture, table, NULL);
        assert_int_equal(count_of(fixture.drawn, ">no values<"), 1);
        assert_null(strstr(fixture.drawn, "nan"));
        deinit(&fixture);
    }
    dk_table *table = NULL;
    init(&fixture, ".svg");
    assert_int_equal(float_table(fixture.memory, names, single, 1, 1, NULL, &table), DK_OK);
    draw(&fixture, table, NULL);
    assert_int_equal(count_of(fixture.drawn, "<circle "), 1);
    assert_int_equal(count_of(fixture.drawn, ">7.0<"), 1);
    deinit(&fixture);
}

/* A PNG has the size that was asked for, and is not blank. Without cairo the error says what to
 * install. */
static void test_png(void **state)
{
    (void)state;
    struct fixture fixture;
    dk_error err = {0};
    init(&fixture, ".png");
    dk_table *table = prices(fixture.memory);
    dk_plot_options options = {.width = 640, .height = 320};
    dk_status status = dk_table_plot(table, fixture.path, &options, &err);
    if (status == DK_ENOTSUP) {
        assert_null(dlopen("libcairo.so.2", RTLD_NOW));
        assert_non_null(strstr(err.message, "install"));
    } else {
        static const unsigned char begin[] = {0x89, 'P', 'N', 'G', 13, 10, 26, 10,  0, 0, 0, 13,
                                              'I',  'H', 'D', 'R', 0,  0,  2,  128, 0, 0, 1, 64};
        assert_int_equal(status, DK_OK);
        read_back(&fixture);
        assert_memory_equal(fixture.drawn, begin, sizeof(begin));
        size_t ndrawn = fixture.ndrawn;
        options.columns = DK_NAMES("high");
        assert_int_equal(dk_table_plot(table, fixture.path, &options, &err), DK_OK);
        read_back(&fixture);
        assert_true(fixture.ndrawn > 4000 && fixture.ndrawn < ndrawn - 1000);
    }
    dk_table_unref(table);
    deinit(&fixture);
}

/* The terminal gets lines of one width, with names, labels and dots; colours only if wanted. */
static void test_terminal(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    static const dk_plot_options options = {.title = "Prices"};
    dk_table *table = prices(memory);
    struct chart chart;
    assert_int_equal(chart_init(&chart, table, &options, NULL), DK_OK);
    for (int colors = 0; colors < 2; colors++) {
        struct text text;
        text_init(&text, memory);
        assert_int_equal(terminal_draw(&chart, 60, 12, colors, &text), DK_OK);
        assert_int_equal(count_of(text.data, "\n"), 12 + 6);
        assert_int_equal(count_of(text.data, "┤") + count_of(text.data, "│"), 12);
        assert_int_equal(count_of(text.data, " Jun "), 1);
        assert_true(count_of(text.data, "\xe2\xa0") + count_of(text.data, "\xe2\xa1") > 40);
        assert_int_equal(count_of(text.data, "\033[") > 0, colors);
        for (char *line = strtok(text.data, "\n"); line && !colors; line = strtok(NULL, "\n"))
            assert_true(text_width(line, strlen(line)) <= 60);
        text_deinit(&text);
    }
    chart_deinit(&chart);
    dk_table_unref(table);
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

/* What cannot be drawn is refused by name. */
static void test_mistakes(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    dk_table *table = prices(memory);
    const struct {
        const char *path;
        dk_plot_options options;
        dk_status status;
        const char *word;
    } cases[] = {
        {"/tmp/picture.jpg", {0}, DK_EINVAL, "picture.jpg"},
        {"/nowhere/x.svg", {0}, DK_ENOFILE, "/nowhere/x.svg"},
        {"/dev/null/x.png", {.x = "nobody"}, DK_ECOLUMN, "'nobody' to plot; there are: 'high', '"},
        {"/tmp/x.svg", {.width = -5}, DK_EINVAL, "-5 x 0"},
        {"/tmp/x.svg", {.height = 1 << 20}, DK_EINVAL, "0 x 1048576"},
        {NULL, {.width = 3}, DK_EINVAL, "3 x 0"},
        {"/tmp/x.svg", {.x = "high", .columns = DK_NAMES("low")}, DK_ECOLUMN, "'low'"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        dk_error err = {0};
        assert_int_equal(dk_table_plot(table, cases[i].path, &cases[i].options, &err),
                         cases[i].status);
        assert_non_null(strstr(err.message, cases[i].word));
    }
    dk_table *empty = NULL;
    dk_error err = {0};
    assert_int_equal(table_new(memory, 0, 0, NULL, NULL, NULL, NULL, false, &empty), DK_OK);
    assert_int_equal(dk_table_plot(empty, "/tmp/x.svg", NULL, &err), DK_ETYPE);
    dk_table_unref(empty);
    dk_table_unref(table);
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

static dk_status draw_prices(struct memory *memory)
{
    dk_table *table = prices(memory);
    if (!table)
        return DK_ENOMEM;
    dk_error err = {0};
    dk_status status = dk_table_plot(table, "/dev/null/x.svg", NULL, &err);
    dk_table_unref(table);
    assert_int_equal(err.status, status);
    return status == DK_ENOFILE ? DK_OK : status;
}

/* Every failed allocation is answered by DK_ENOMEM, and nothing leaks. */
static void test_memory(void **state)
{
    (void)state;
    fail_each_allocation(draw_prices);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_svg),       cmocka_unit_test(test_unsorted_dates),
        cmocka_unit_test(test_many_rows), cmocka_unit_test(test_few_rows),
        cmocka_unit_test(test_png),       cmocka_unit_test(test_terminal),
        cmocka_unit_test(test_mistakes),  cmocka_unit_test(test_memory),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
