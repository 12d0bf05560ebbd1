/* Kernels that look at the rows before give the same for a column in pieces as for the whole. */
#include "kernels_support.h"

#include "column_support.h"

#include "column/kernels/window/carry.h"

#define ROWS_MAX   24
#define PIECES_MAX 8

/* Random values cut into pieces, of which some are empty, and the same in one piece. */
struct series {
    int64_t nrows;
    int64_t numbers[ROWS_MAX];
    bool missing[ROWS_MAX];
    struct column *whole;
    int32_t npieces;
    struct column *pieces[PIECES_MAX];
};

static void draw(struct memory *memory, dk_type type, uint64_t *seed, struct series *out)
{
    int64_t begin = 0, share = random_below(seed, 5);
    out->nrows = random_below(seed, ROWS_MAX + 1);
    for (int64_t i = 0; i < out->nrows; i++) {
        out->numbers[i] = random_below(seed, 9) - 4;
        out->missing[i] = random_below(seed, 4) < share;
    }
    out->whole = make_column(memory, type, out->numbers, out->missing, out->nrows);
    out->npieces = 1 + (int32_t)random_below(seed, PIECES_MAX);
    for (int32_t i = 0; i < out->npieces; i++) {
        int64_t end =
            i + 1 == out->npieces ? out->nrows : begin + random_below(seed, out->nrows - begin + 1);
        out->pieces[i] =
            make_column(memory, type, out->numbers + begin, out->missing + begin, end - begin);
        begin = end;
    }
}

static void drop(struct series *series)
{
    column_unref(series->whole);
    for (int32_t i = 0; i < series->npieces; i++)
        column_unref(series->pieces[i]);
}

/* Joins what was made of the pieces and lets go of it. */
static struct column *join(struct memory *memory, struct column **pieces, int32_t npieces)
{
    struct column *joined = NULL;
    assert_int_equal(column_concat(memory, pieces, (size_t)npieces, &joined, NULL), DK_OK);
    for (int32_t i = 0; i < npieces; i++)
        column_unref(pieces[i]);
    return joined;
}

static void check_same(const struct view *a, int64_t i, const struct view *b, int64_t j)
{
    size_t width = type_nbytes(a->type);
    char left[64], right[64];
    if (is_words(a->type))
        assert_string_equal(show(a, i, left), show(b, j, right));
    else
        assert_memory_equal((const char *)a->data + (size_t)i * width,
                            (const char *)b->data + (size_t)j * width, width);
}

/* Row i of `found` is row rows[i] of `from`; -1: it is missing. */
static void check_taken(const struct column *found, const struct column *from, const int64_t *rows,
                        int64_t nrows)
{
    assert_int_equal(found->view.type, from->view.type);
    assert_int_equal(found->view.nrows, nrows);
    for (int64_t i = 0; i < nrows; i++) {
        bool is_there = rows[i] >= 0 && view_is_valid(&from->view, rows[i]);
        assert_int_equal(view_is_valid(&found->view, i), is_there);
        if (is_there)
            check_same(&found->view, i, &from->view, rows[i]);
    }
}

/* ---- so far ---- */

static int64_t step_simply(enum cumulation how, int64_t so_far, int64_t value)
{
    if (how == CUM_SUM)
        return so_far + value;
    if (how == CUM_PROD)
        return so_far * value;
    return (how == CUM_MAX) == (value > so_far) ? value : so_far;
}

/* Whole numbers as floats, which are exact. */
static void check_cumulated(const struct series *series, enum cumulation how,
                            const struct column *found)
{
    bool started = false;
    int64_t so_far = 0;
    assert_int_equal(found->view.nrows, series->nrows);
    for (int64_t i = 0; i < series->nrows; i++) {
        assert_int_equal(view_is_valid(&found->view, i), !series->missing[i]);
        if (series->missing[i])
            continue;
        so_far = started ? step_simply(how, so_far, series->numbers[i]) : series->numbers[i];
        started = true;
        if (found->view.type == DK_INT64)
            assert_int_equal(((const int64_t *)found->view.data)[i], so_far);
    }
}

static void cumulate_pieces(struct memory *memory, const struct series *series, enum cumulation how)
{
    struct column *made[PIECES_MAX], *carry = NULL, *next = NULL, *whole = NULL;
    for (int32_t i = 0; i < series->npieces; i++) {
        const struct view *piece = &series->pieces[i]->view;
        assert_int_equal(cumulate(memory, how, carry, piece, &made[i], NULL, NULL), DK_OK);
        assert_int_equal(cumulate(memory, how, carry, piece, NULL, &next, NULL), DK_OK);
        column_unref(carry);
        carry = next;
    }
    column_unref(carry);
    struct column *joined = join(memory, made, series->npieces);
    assert_int_equal(cumulate(memory, how, NULL, &series->whole->view, &whole, NULL, NULL), DK_OK);
    check_cumulated(series, how, joined);
    int64_t rows[ROWS_MAX];
    for (int64_t i = 0; i < series->nrows; i++)
        rows[i] = i;
    check_taken(joined, whole, rows, series->nrows);
    column_unref(joined);
    column_unref(whole);
}

static void test_cumulated(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    uint64_t seed = 7;
    for (int round = 0; round < 400; round++) {
        for (int how = 0; how < CUM_COUNT_OF; how++) {
            for (int type = 0; type < DK_TEXT; type++) {
                dk_type wanted;
                struct series series;
                if (cumulation_type((enum cumulation)how, (dk_type)type, &wanted, NULL) != DK_OK)
                    continue;
                draw(memory, wanted, &seed, &series);
                cumulate_pieces(memory, &series, (enum cumulation)how);
                drop(&series);
            }
        }
    }
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

/* What inf and -inf add up to is no missing value: it stays for all rows behind. */
static void test_undefined_total(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    const double values[] = {INFINITY, -INFINITY};
    struct column *first = double_column(memory, values, 2), *carry = NULL, *out = NULL;
    struct column *second = double_column(memory, (const double[]){1}, 1);
    assert_int_equal(cumulate(memory, CUM_SUM, NULL, &first->view, NULL, &carry, NULL), DK_OK);
    assert_int_equal(cumulate(memory, CUM_SUM, carry, &second->view, &out, NULL, NULL), DK_OK);
    assert_rows(&out->view, "-");
    column_unref(out);
    column_unref(carry);
    column_unref(second);
    column_unref(first);
    memory_close(memory);
}

static void test_types(void **state)
{
    (void)state;
    dk_type type;
    dk_error err = {0};
    assert_int_equal(cumulation_type(CUM_SUM, DK_BOOL, &type, &err), DK_OK);
    assert_int_equal(type, DK_INT64);
    assert_int_equal(cumulation_type(CUM_MAX, DK_INT8, &type, &err), DK_OK);
    assert_int_equal(type, DK_INT8);
    assert_int_equal(cumulation_type(CUM_SUM, DK_TIMESTAMP, &type, &err), DK_ETYPE);
    assert_string_equal(err.message, "dtype 'datetime64[ns]' does not support operation 'cumsum'");
    assert_int_equal(cumulation_type(CUM_MIN, DK_TEXT, &type, &err), DK_ETYPE);
}

/* ---- filled ---- */

static void fill_simply(const struct series *series, struct filling how, int64_t *rows)
{
    int64_t step = how.backward ? 1 : -1;
    for (int64_t i = 0; i < series->nrows; i++) {
        int64_t from = i;
        while (from >= 0 && from < series->nrows && series->missing[from])
            from += step;
        int64_t distance = from < i ? i - from : from - i;
        bool found = from >= 0 && from < series->nrows && distance <= how.limit;
        rows[i] = found ? from : -1;
    }
}

static void fill_pieces(struct memory *memory, const struct series *series, struct filling how)
{
    struct column *made[PIECES_MAX];
    struct fill_carry carry = {0}, next = {0};
    int64_t rows[ROWS_MAX];
    for (int32_t k = 0; k < series->npieces; k++) {
        int32_t i = how.backward ? series->npieces - 1 - k : k;
        struct column *piece = series->pieces[i];
        assert_int_equal(fill_missing(memory, how, carry, piece, &made[i], NULL), DK_OK);
        assert_int_equal(fill_next(memory, how, carry, piece, &next, NULL), DK_OK);
        column_unref(carry.value);
        carry = next;
    }
    column_unref(carry.value);
    struct column *joined = join(memory, made, series->npieces);
    fill_simply(series, how, rows);
    check_taken(joined, series->whole, rows, series->nrows);
    column_unref(joined);
}

static void test_filled(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    uint64_t seed = 11;
    for (int round = 0; round < 1000; round++) {
        for (int type = 0; type < DK_TYPE_COUNT; type++) {
            struct series series;
            int64_t limit = random_below(&seed, 5);
            struct filling how = {round % 2, limit ? limit : INT64_MAX};
            draw(memory, (dk_type)type, &seed, &series);
            fill_pieces(memory, &series, how);
            drop(&series);
        }
    }
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

/* ---- shifted ---- */

static void shift_pieces(struct memory *memory, const struct series *series, int64_t periods)
{
    struct column *made[PIECES_MAX], *carry = NULL, *next = NULL;
    int64_t rows[ROWS_MAX], distance = periods < 0 ? -periods : periods;
    for (int32_t k = 0; k < series->npieces; k++) {
        int32_t i = periods < 0 ? series->npieces - 1 - k : k;
        struct column *piece = series->pieces[i];
        assert_int_equal(shift_rows(memory, periods, carry, piece, &made[i], NULL), DK_OK);
        assert_int_equal(edge_rows(memory, distance, periods < 0, carry, piece, &next, NULL),
                         DK_OK);
        assert_true(next->view.nrows <= distance);
        column_unref(carry);
        carry = next;
    }
    column_unref(carry);
    struct column *joined = join(memory, made, series->npieces);
    for (int64_t i = 0; i < series->nrows; i++) {
        int64_t from = i - periods;
        rows[i] = from >= 0 && from < series->nrows && !series->missing[from] ? from : -1;
    }
    check_taken(joined, series->whole, rows, series->nrows);
    column_unref(joined);
}

static void test_shifted(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    uint64_t seed = 13;
    for (int round = 0; round < 1000; round++) {
        for (int type = 0; type < DK_TYPE_COUNT; type++) {
            struct series series;
            draw(memory, (dk_type)type, &seed, &series);
            shift_pieces(memory, &series, random_below(&seed, 2 * ROWS_MAX) - ROWS_MAX);
            drop(&series);
        }
    }
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

/* ---- without memory ---- */

static dk_status run_all(struct memory *memory, void *context)
{
    const dk_type *type = context;
    const int64_t numbers[] = {1, 2, 3};
    const bool missing[] = {true, false, true};
    struct failing *failing = memory->allocator.self;
    int64_t left = failing->left;
    failing->left = -1;
    struct column *in = make_column(memory, *type, numbers, missing, 3);
    struct column *carry = make_column(memory, *type, numbers, NULL, 1);
    failing->left = left;
    struct column *out = NULL, *edge = NULL;
    struct fill_carry next = {0};
    struct filling how = {false, INT64_MAX};
    dk_status status = fill_missing(memory, how, (struct fill_carry){carry, 1}, in, &out, NULL);
    if (status == DK_OK) {
        column_unref(out);
        status = fill_next(memory, how, (struct fill_carry){carry, 1}, in, &next, NULL);
    }
    if (status == DK_OK) {
        column_unref(next.value);
        status = shift_rows(memory, 2, carry, in, &out, NULL);
    }
    if (status == DK_OK) {
        column_unref(out);
        status = edge_rows(memory, 4, false, carry, in, &edge, NULL);
    }
    if (status == DK_OK)
        column_unref(edge);
    if (status == DK_OK && *type < DK_TEXT)
        status = cumulate(memory, CUM_MAX, carry, &in->view, &out, &edge, NULL);
    if (status == DK_OK && *type < DK_TEXT) {
        column_unref(out);
        column_unref(edge);
    }
    column_unref(in);
    column_unref(carry);
    return status;
}

static void test_out_of_memory(void **state)
{
    (void)state;
    dk_type types[] = {DK_INT64, DK_FLOAT64, DK_TEXT, DK_CATEGORY};
    for (size_t i = 0; i < sizeof types / sizeof types[0]; i++)
        fail_every_allocation(run_all, &types[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_cumulated), cmocka_unit_test(test_undefined_total),
        cmocka_unit_test(test_types),     cmocka_unit_test(test_filled),
        cmocka_unit_test(test_shifted),   cmocka_unit_test(test_out_of_memory),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
