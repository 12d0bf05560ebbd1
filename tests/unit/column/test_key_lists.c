/* Row keys as numbers are in the order of the keys, and become the same keys again. */
#include "kernels_support.h"

#include "column/kernels/hash/key_numbering.h"

#define ROWS_MAX 3000
#define KEYS_MAX 4

/* Rows with keys of few different values, and the same keys as texts and as numbers. */
struct scene {
    struct memory *memory;
    int32_t nkeys;
    int64_t nrows;
    bool keeps_missing;
    dk_type types[KEYS_MAX];
    struct column *keys[KEYS_MAX];
    struct column *texts;
    struct column *parts; /* NULL: the numbers would be too large */
    struct column *numbers;
    struct key_lists lists;
};

static dk_status number_rows(struct scene *scene)
{
    struct key_numbering *keys = NULL;
    struct view views[KEYS_MAX];
    int64_t starts[ROW_KEY_MAX + 1], half = scene->nrows / 2;
    for (int32_t k = 0; k < scene->nkeys; k++)
        views[k] = view_slice(&scene->keys[k]->view, 0, half);
    DK_TRY(
        key_numbering_new(scene->memory, views, scene->nkeys, scene->keeps_missing, half, &keys));
    struct view rest = view_slice(&scene->texts->view, half, scene->nrows - half);
    dk_status status = key_numbering_add(keys, views);
    if (status == DK_OK)
        status = key_numbering_add_keys(keys, &rest);
    if (status == DK_OK)
        status = key_numbering_finish(keys, &scene->parts, starts, &scene->numbers);
    if (status == DK_OK && scene->parts)
        assert_true(key_lists_open(&scene->parts->view, starts, scene->nkeys, &scene->lists));
    key_numbering_free(keys);
    return status;
}

static dk_status write_texts(struct scene *scene)
{
    const struct view *keys[KEYS_MAX];
    struct vec texts;
    for (int32_t k = 0; k < scene->nkeys; k++)
        keys[k] = &scene->keys[k]->view;
    vec_init(&texts, scene->memory, DK_TEXT);
    dk_status status = row_key_pack(keys, scene->nkeys, scene->keeps_missing, &texts, NULL);
    if (status == DK_OK)
        status = vec_freeze(&texts, &scene->texts);
    vec_deinit(&texts);
    return status;
}

/* `nvalues` different ones at most in each column. */
static void draw_keys(struct scene *scene, uint64_t *seed, int64_t nvalues)
{
    static int64_t numbers[ROWS_MAX];
    static bool missing[ROWS_MAX];
    for (int32_t k = 0; k < scene->nkeys; k++) {
        int64_t share = random_below(seed, 4), first = random_below(seed, 50);
        for (int64_t i = 0; i < scene->nrows; i++) {
            numbers[i] = random_below(seed, nvalues) - first;
            missing[i] = random_below(seed, 100) < 5 * share;
        }
        scene->keys[k] = make_column(scene->memory, scene->types[k], numbers,
                                     share ? missing : NULL, scene->nrows);
    }
}

static struct scene make_scene(struct memory *memory, const struct scene *like, uint64_t *seed)
{
    struct scene scene = {.memory = memory,
                          .nkeys = like->nkeys,
                          .nrows = 2 + random_below(seed, ROWS_MAX - 2),
                          .keeps_missing = like->keeps_missing};
    memcpy(scene.types, like->types, sizeof(scene.types));
    draw_keys(&scene, seed, 1 + random_below(seed, 100));
    assert_int_equal(write_texts(&scene), DK_OK);
    assert_int_equal(number_rows(&scene), DK_OK);
    return scene;
}

static void free_scene(struct scene *scene)
{
    for (int32_t k = 0; k < scene->nkeys; k++)
        column_unref(scene->keys[k]);
    column_unref(scene->texts);
    column_unref(scene->parts);
    column_unref(scene->numbers);
}

static void draw_form(struct scene *out, uint64_t *seed)
{
    *out = (struct scene){.nkeys = 2 + (int32_t)random_below(seed, KEYS_MAX - 1),
                          .keeps_missing = random_below(seed, 2)};
    for (int32_t k = 0; k < out->nkeys; k++)
        out->types[k] = (dk_type)random_below(seed, DK_TYPE_COUNT);
}

static int compare_keys(const struct view *a, int64_t i, const struct view *b, int64_t k)
{
    size_t na = (size_t)(a->offsets[i + 1] - a->offsets[i]);
    size_t nb = (size_t)(b->offsets[k + 1] - b->offsets[k]);
    int order = memcmp((const char *)a->data + a->offsets[i], (const char *)b->data + b->offsets[k],
                       na < nb ? na : nb);
    return order ? order : (na > nb) - (na < nb);
}

static void assert_same_texts(const struct key_lists *lists, const uint64_t *numbers,
                              const struct view *texts, struct memory *memory)
{
    struct vec written;
    vec_init(&written, memory, DK_TEXT);
    assert_int_equal(key_lists_write(lists, numbers, texts->nrows, &written), DK_OK);
    struct view view = vec_view(&written);
    for (int64_t i = 0; i < texts->nrows; i++) {
        assert_int_equal(view_is_null(&view, i), view_is_null(texts, i));
        if (!view_is_null(texts, i))
            assert_int_equal(compare_keys(&view, i, texts, i), 0);
    }
    vec_deinit(&written);
}

/* Proves that numbers make the keys that rows have, and compare as they do. */
static void are_the_keys_in_order(void **state)
{
    uint64_t seed = 20261221;
    (void)state;
    for (int i = 0; i < 150; i++) {
        struct memory *memory = memory_new(NULL, 0);
        struct scene form;
        draw_form(&form, &seed);
        struct scene scene = make_scene(memory, &form, &seed);
        if (scene.parts) {
            const uint64_t *numbers = scene.numbers->view.data;
            const struct view *texts = &scene.texts->view;
            assert_same_texts(&scene.lists, numbers, texts, memory);
            for (int64_t row = 1; row < scene.nrows; row++) {
                assert_int_equal(numbers[row] == KEY_NUMBER_NONE, view_is_null(texts, row));
                if (view_is_null(texts, row) || view_is_null(texts, row - 1))
                    continue;
                int order = compare_keys(texts, row - 1, texts, row);
                assert_int_equal(numbers[row - 1] < numbers[row], order < 0);
                assert_int_equal(numbers[row - 1] == numbers[row], order == 0);
            }
        }
        free_scene(&scene);
        memory_close(memory);
    }
}

/* Proves that any key, also one that the lists do not have, parts their numbers. */
static void finds_the_place_of_any_key(void **state)
{
    uint64_t seed = 4;
    (void)state;
    for (int i = 0; i < 60; i++) {
        struct memory *memory = memory_new(NULL, 0);
        struct scene form;
        draw_form(&form, &seed);
        struct scene scene = make_scene(memory, &form, &seed);
        struct scene other = make_scene(memory, &form, &seed);
        for (int k = 0; scene.parts && k < 20; k++) {
            int64_t key = random_below(&seed, other.nrows);
            if (view_is_null(&other.texts->view, key))
                continue;
            uint64_t place = key_lists_place(&scene.lists, &other.texts->view, key);
            for (int64_t row = 0; row < scene.nrows; row++)
                if (!view_is_null(&scene.texts->view, row))
                    assert_int_equal(
                        ((const uint64_t *)scene.numbers->view.data)[row] < place,
                        compare_keys(&scene.texts->view, row, &other.texts->view, key) < 0);
        }
        free_scene(&scene);
        free_scene(&other);
        memory_close(memory);
    }
}

static dk_status unite(struct memory *memory, const struct scene *a, const struct scene *b,
                       struct key_union *out)
{
    const struct key_lists *both[] = {&a->lists, &b->lists};
    return key_union_make(memory, both, 2, out);
}

/* Proves that rows of two origins have the same keys by the lists of both. */
static void unites_lists(void **state)
{
    uint64_t seed = 77;
    (void)state;
    for (int i = 0; i < 100; i++) {
        struct memory *memory = memory_new(NULL, 0);
        struct scene form;
        struct key_union all = {.memory = memory};
        draw_form(&form, &seed);
        struct scene scenes[] = {make_scene(memory, &form, &seed),
                                 make_scene(memory, &form, &seed)};
        if (scenes[0].parts && scenes[1].parts)
            assert_int_equal(unite(memory, &scenes[0], &scenes[1], &all), DK_OK);
        for (size_t k = 0, first = 0; all.lists.ncolumns && k < 2; k++) {
            uint64_t *numbers = malloc((size_t)scenes[k].nrows * sizeof(*numbers));
            const uint64_t *old = scenes[k].numbers->view.data;
            assert_non_null(numbers);
            key_union_translate(&all, &scenes[k].lists, first, old, scenes[k].nrows, numbers);
            for (int64_t row = 0; row < scenes[k].nrows; row++)
                numbers[row] = old[row] == KEY_NUMBER_NONE ? old[row] : numbers[row];
            assert_same_texts(&all.lists, numbers, &scenes[k].texts->view, memory);
            first += (size_t)scenes[k].lists.parts.nrows;
            free(numbers);
        }
        key_union_drop(&all);
        free_scene(&scenes[0]);
        free_scene(&scenes[1]);
        memory_close(memory);
    }
}

/* Proves that lists whose numbers would not have room are refused, as are those that are none. */
static void refuses_what_has_no_room(void **state)
{
    struct memory *memory = memory_new(NULL, 0);
    static int64_t numbers[ROWS_MAX];
    int64_t starts[ROW_KEY_MAX + 1];
    struct column *parts = NULL;
    struct key_lists lists;
    (void)state;
    for (int64_t i = 0; i < ROWS_MAX; i++)
        numbers[i] = i;
    parts = make_column(memory, DK_TEXT, numbers, NULL, ROWS_MAX);
    for (int64_t k = 0; k <= 10; k++)
        starts[k] = k * 200;
    struct view some = view_slice(&parts->view, 0, 1400);
    assert_true(key_lists_open(&some, starts, 7, &lists)); /* of 8 bits each */
    some = view_slice(&parts->view, 0, 1600);
    assert_false(key_lists_open(&some, starts, 8, &lists));
    assert_false(key_lists_open(&some, starts, 7, &lists));
    assert_false(key_lists_open(&some, starts, 0, &lists));
    starts[1] = 0;
    some = view_slice(&parts->view, 0, 400);
    assert_false(key_lists_open(&some, starts, 2, &lists));
    column_unref(parts);
    memory_close(memory);
}

static dk_status use_once(struct memory *memory, void *context)
{
    const struct scene *given = context;
    struct scene scene = *given;
    struct vec texts;
    struct key_union all = {.memory = memory};
    scene.memory = memory;
    scene.parts = scene.numbers = NULL;
    vec_init(&texts, memory, DK_TEXT);
    dk_status status = number_rows(&scene);
    if (status == DK_OK)
        status = key_lists_write(&scene.lists, scene.numbers->view.data, scene.nrows, &texts);
    if (status == DK_OK)
        status = unite(memory, &scene, given, &all);
    key_union_drop(&all);
    vec_deinit(&texts);
    column_unref(scene.parts);
    column_unref(scene.numbers);
    return status;
}

/* Proves that running out of memory anywhere is reported and leaks nothing. */
static void survives_failed_allocations(void **state)
{
    struct memory *memory = memory_new(NULL, 0);
    uint64_t seed = 5;
    static const struct scene form = {
        .nkeys = 3, .keeps_missing = true, .types = {DK_TEXT, DK_CATEGORY, DK_INT16}};
    struct scene scene = make_scene(memory, &form, &seed);
    (void)state;
    assert_non_null(scene.parts);
    fail_every_allocation(use_once, &scene);
    free_scene(&scene);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(are_the_keys_in_order),
        cmocka_unit_test(finds_the_place_of_any_key),
        cmocka_unit_test(unites_lists),
        cmocka_unit_test(refuses_what_has_no_room),
        cmocka_unit_test(survives_failed_allocations),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
