/* Groups by several columns are those by the row keys of these columns, which are not written. */
#include "kernels_support.h"

#include "column/kernels/aggregate/groups.h"
#include "column/kernels/sort/row_key.h"

#define ROWS_MAX 9000
#define KEYS_MAX 4

static const struct agg_spec specs[] = {{.agg = AGG_SIZE}, {.agg = AGG_SUM}, {.agg = AGG_FIRST}};
static const char *const names[] = {"size", "sum", "first"};

/* Rows with keys of few different values, in any order or in runs. */
struct scene {
    int32_t nkeys;
    int64_t nrows;
    bool keeps_missing;
    struct column *keys[KEYS_MAX];
    struct column *values;
};

static void draw_scene(struct scene *scene, struct memory *memory, uint64_t *seed)
{
    static int64_t numbers[ROWS_MAX];
    static bool missing[ROWS_MAX];
    *scene = (struct scene){.nkeys = 2 + (int32_t)random_below(seed, KEYS_MAX - 1),
                            .nrows = random_below(seed, random_below(seed, 2) ? 40 : ROWS_MAX),
                            .keeps_missing = random_below(seed, 2)};
    int64_t stretch = random_below(seed, 2) ? 1 : 1 + random_below(seed, 50);
    for (int32_t k = 0; k <= scene->nkeys; k++) {
        int64_t nvalues = 1 + random_below(seed, 100), share = random_below(seed, 6);
        for (int64_t i = 0; i < scene->nrows; i++) {
            bool is_same = i > 0 && random_below(seed, stretch) > 0;
            numbers[i] = is_same ? numbers[i - 1] : random_below(seed, 2 * nvalues) - nvalues;
            missing[i] = is_same ? missing[i - 1] : random_below(seed, 100) < 5 * share;
        }
        struct column **out = k < scene->nkeys ? &scene->keys[k] : &scene->values;
        dk_type type = k < scene->nkeys ? (dk_type)random_below(seed, DK_TYPE_COUNT) : DK_INT64;
        *out = make_column(memory, type, numbers, share ? missing : NULL, scene->nrows);
    }
}

static void free_scene(struct scene *scene)
{
    for (int32_t k = 0; k < scene->nkeys; k++)
        column_unref(scene->keys[k]);
    column_unref(scene->values);
}

static dk_status new_groups(struct memory *memory, struct groups **out)
{
    dk_type type = DK_INT64;
    return groups_new(memory, true, DK_TEXT, &type, 1, specs, 3, out, NULL);
}

/* In two steps, of which the second meets known groups. */
static dk_status group_by_columns(struct memory *memory, const struct scene *scene, dk_table **out)
{
    struct groups *groups = NULL;
    dk_status status = new_groups(memory, &groups);
    int64_t half = scene->nrows / 2;
    for (int step = 0; step < 2 && status == DK_OK; step++) {
        int64_t start = step ? half : 0, n = step ? scene->nrows - half : half;
        struct view keys[KEYS_MAX], values = view_slice(&scene->values->view, start, n);
        for (int32_t k = 0; k < scene->nkeys; k++)
            keys[k] = view_slice(&scene->keys[k]->view, start, n);
        status =
            groups_update_by(groups, keys, scene->nkeys, scene->keeps_missing, &values, n, NULL);
    }
    if (status == DK_OK)
        status = groups_result(groups, names, "key", false, out, NULL);
    groups_free(groups);
    return status;
}

static void group_by_texts(struct memory *memory, const struct scene *scene, dk_table **out)
{
    struct groups *groups = NULL;
    const struct view *keys[KEYS_MAX];
    struct vec texts;
    for (int32_t k = 0; k < scene->nkeys; k++)
        keys[k] = &scene->keys[k]->view;
    vec_init(&texts, memory, DK_TEXT);
    assert_int_equal(row_key_pack(keys, scene->nkeys, scene->keeps_missing, &texts, NULL), DK_OK);
    struct view key = vec_view(&texts);
    assert_int_equal(new_groups(memory, &groups), DK_OK);
    assert_int_equal(groups_update(groups, &key, &scene->values->view, scene->nrows, NULL), DK_OK);
    assert_int_equal(groups_result(groups, names, "key", false, out, NULL), DK_OK);
    groups_free(groups);
    vec_deinit(&texts);
}

static void assert_same(const dk_table *a, const dk_table *b)
{
    assert_int_equal(dk_table_nrows(a), dk_table_nrows(b));
    for (int64_t row = 0; row < dk_table_nrows(a); row++) {
        size_t nbytes = 0, expected = 0;
        const char *text = dk_table_text(a, -1, row, &nbytes);
        const char *other = dk_table_text(b, -1, row, &expected);
        assert_int_equal(nbytes, expected);
        assert_memory_equal(text, other, nbytes);
        for (int32_t i = 0; i < 3; i++) {
            assert_int_equal(dk_table_is_missing(a, i, row), dk_table_is_missing(b, i, row));
            if (!dk_table_is_missing(a, i, row))
                assert_int_equal(dk_table_int(a, i, row), dk_table_int(b, i, row));
        }
    }
}

/* Proves that any columns make the groups that their row keys make. */
static void makes_the_groups_of_row_keys(void **state)
{
    uint64_t seed = 20261220;
    (void)state;
    for (int i = 0; i < 150; i++) {
        struct memory *memory = memory_new(NULL, 0);
        struct scene scene;
        dk_table *table = NULL, *expected = NULL;
        draw_scene(&scene, memory, &seed);
        assert_int_equal(group_by_columns(memory, &scene, &table), DK_OK);
        group_by_texts(memory, &scene, &expected);
        assert_same(table, expected);
        dk_table_unref(table);
        dk_table_unref(expected);
        free_scene(&scene);
        memory_close(memory);
    }
}

/* Proves that rows with written keys cannot come between. */
static void refuses_mixed_rows(void **state)
{
    struct memory *memory = memory_new(NULL, 0);
    static const int64_t numbers[] = {1, 2, 3};
    struct column *column = make_column(memory, DK_TEXT, numbers, NULL, 3);
    struct column *values = make_column(memory, DK_INT64, numbers, NULL, 3);
    struct view keys[] = {column->view, values->view};
    struct groups *groups = NULL;
    (void)state;
    assert_int_equal(new_groups(memory, &groups), DK_OK);
    assert_int_equal(groups_update(groups, &column->view, &values->view, 3, NULL), DK_OK);
    assert_int_equal(groups_update_by(groups, keys, 2, false, &values->view, 3, NULL), DK_EINVAL);
    groups_free(groups);
    column_unref(column);
    column_unref(values);
    memory_close(memory);
}

static dk_status group_once(struct memory *memory, void *context)
{
    dk_table *table = NULL;
    dk_status status = group_by_columns(memory, context, &table);
    dk_table_unref(table);
    return status;
}

/* Proves that running out of memory anywhere is reported and leaks nothing. */
static void survives_failed_allocations(void **state)
{
    struct memory *memory = memory_new(NULL, 0);
    static const int64_t numbers[] = {1, 2, 3, 1, 2, 3, 5, 5};
    struct scene scene = {.nkeys = 3, .nrows = 8};
    static const dk_type types[] = {DK_TEXT, DK_CATEGORY, DK_FLOAT32};
    (void)state;
    for (int i = 0; i < 3; i++)
        scene.keys[i] = make_column(memory, types[i], numbers, NULL, 8);
    scene.values = make_column(memory, DK_INT64, numbers, NULL, 8);
    fail_every_allocation(group_once, &scene);
    free_scene(&scene);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(makes_the_groups_of_row_keys),
        cmocka_unit_test(refuses_mixed_rows),
        cmocka_unit_test(survives_failed_allocations),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
