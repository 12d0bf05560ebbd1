/* Lists and structs keep their values through every primitive that moves rows, and the codec
 * refuses children that lie. */
#include <stdio.h>

#include "column/as_strings.h"
#include "column/collect.h"
#include "column/kernels/elementwise/choose.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/kernels/hash/radix_partition.h"
#include "column/nested/annotation.h"
#include "column/nested/convert.h"
#include "column/nested/lists.h"
#include "column/nested/row_encoding.h"
#include "column/null_rows.h"
#include "column/table_codec.h"
#include "support/failing.h"

#define TYPE  "struct<n: list<int64>, s: list<struct<t: string>>>"
#define NROWS 300

/* What a scenario has made, which is freed however it ends. */
struct made {
    struct memory *memory;
    struct arena arena;
    struct nested_type type;
    struct vec vec;
    struct vec strings;
    struct writer bytes;
    struct column *columns[4];
    dk_table *tables[2];
};

/* ---- row `id` is null if it is negative or a multiple of 7 ---- */

static bool is_null_id(int64_t id)
{
    return id < 0 || id % 7 == 0;
}

static dk_status append_list_end(struct vec *lists)
{
    DK_TRY(vec_reserve(lists, lists->nrows + 1));
    lists->offsets[++lists->nrows] = vec_child(lists, 0)->nrows;
    return DK_OK;
}

static dk_status append_row(struct vec *out, int64_t id)
{
    struct vec *numbers = vec_child(out, 0), *structs = vec_child(vec_child(out, 1), 0);
    char text[24];
    if (is_null_id(id))
        return vec_append_null(out);
    for (int64_t i = 0; i < id % 11; i++)
        DK_TRY(nested_append_value(vec_child(numbers, 0),
                                   (struct word){i == 5 ? NULL : (const char *)&id, 8}, NULL));
    for (int64_t i = 0; i < id % 3; i++, structs->nrows++) {
        DK_TRY(vec_reserve(structs, structs->nrows + 1));
        DK_TRY(vec_append_text(vec_child(structs, 0), text,
                               (size_t)snprintf(text, sizeof(text), "%d", (int)id)));
    }
    DK_TRY(append_list_end(numbers));
    DK_TRY(append_list_end(vec_child(out, 1)));
    DK_TRY(vec_reserve(out, out->nrows + 1));
    out->nrows++;
    return DK_OK;
}

static void assert_row(struct word json, int64_t id)
{
    char wanted[256];
    size_t at = (size_t)snprintf(wanted, sizeof(wanted), "{\"n\":[");
    for (int64_t i = 0; i < id % 11; i++)
        at += (size_t)(i == 5 ? snprintf(wanted + at, sizeof(wanted) - at, ",null")
                              : snprintf(wanted + at, sizeof(wanted) - at, "%s%d", i ? "," : "",
                                         (int)id));
    at += (size_t)snprintf(wanted + at, sizeof(wanted) - at, "],\"s\":[");
    for (int64_t i = 0; i < id % 3; i++)
        at += (size_t)snprintf(wanted + at, sizeof(wanted) - at, "%s{\"t\":\"%d\"}", i ? "," : "",
                               (int)id);
    at += (size_t)snprintf(wanted + at, sizeof(wanted) - at, "]}");
    assert_int_equal(json.nbytes, at);
    assert_memory_equal(json.bytes, wanted, at);
}

static dk_status check_rows(struct made *made, struct view view, const int64_t *ids, int64_t nrows)
{
    assert_int_equal(view.nrows, nrows);
    DK_TRY(nested_to_json(&made->type, &view, &made->strings, NULL));
    struct view json = vec_view(&made->strings);
    for (int64_t row = 0; row < nrows; row++) {
        assert_int_equal(view_is_null(&json, row), is_null_id(ids[row]));
        if (!is_null_id(ids[row]))
            assert_row(word_at(&json, row), ids[row]);
    }
    return DK_OK;
}

/* columns[0] has the rows 0, 1, ..., and tables[0] that column. */
static dk_status make_rows(struct made *made)
{
    DK_TRY(nested_type_parse(&made->arena, TYPE, &made->type, NULL));
    DK_TRY(nested_shape(&made->vec, &made->type));
    for (int64_t id = 0; id < NROWS; id++)
        DK_TRY(append_row(&made->vec, id));
    DK_TRY(vec_freeze(&made->vec, &made->columns[0]));
    return table_new(made->memory, NROWS, 1, NULL, made->columns, NULL, NULL, true, made->tables);
}

/* ---- scenarios ---- */

static dk_status taken_from_a_slice(struct made *made)
{
    static const int64_t rows[] = {9, -1, 0, 9, 4, 40, 18}, ids[] = {12, -1, 3, 12, 7, 43, 21};
    static const int32_t selected[] = {0, 4, 18};
    struct view slice = view_slice(&made->columns[0]->view, 3, 50);
    DK_TRY(column_take(made->memory, &slice, rows, 7, &made->columns[1], NULL));
    DK_TRY(check_rows(made, made->columns[1]->view, ids, 7));
    DK_TRY(take_rows(&slice, selected, 3, &made->vec));
    return check_rows(made, vec_view(&made->vec), (const int64_t[]){3, 7, 21}, 3);
}

static dk_status appended_to_nulls_without_children(struct made *made)
{
    DK_TRY(vec_fill_nulls(&made->vec, 2));
    DK_TRY(vec_freeze(&made->vec, &made->columns[1]));
    made->columns[2] = column_slice(made->columns[0], 19, 3);
    if (!made->columns[2])
        return DK_ENOMEM;
    struct column *const pieces[] = {made->columns[1], made->columns[2], made->columns[1]};
    static const int64_t ids[] = {-1, -1, 19, 20, 21, -1, -1};
    DK_TRY(column_concat(made->memory, pieces, 3, &made->columns[3], NULL));
    DK_TRY(check_rows(made, made->columns[3]->view, ids, 7));
    for (int i = 0; i < 3; i++)
        DK_TRY(vec_append_view(&made->vec, &pieces[i]->view));
    return check_rows(made, vec_view(&made->vec), ids, 7);
}

static dk_status collected_and_partitioned(struct made *made)
{
    const struct table_rows parts[] = {{made->tables[0], (const int64_t[]){32, 5}, 0, 2, 0},
                                       {made->tables[0], NULL, 13, 3, 0}};
    int64_t starts[3];
    dk_table *collected = NULL;
    DK_TRY(table_collect(made->memory, parts, 2, &collected, NULL));
    dk_status status =
        radix_partition(collected, (const uint32_t[]){1, 0, 1, 0, 0}, 2, starts, &made->tables[1]);
    dk_table_unref(collected);
    DK_TRY(status);
    return check_rows(made, made->tables[1]->columns[0]->view, (const int64_t[]){5, 14, 15, 32, 13},
                      5);
}

static dk_status chosen(struct made *made)
{
    struct view a = view_slice(&made->columns[0]->view, 1, 4),
                b = view_slice(&made->columns[0]->view, 20, 4);
    struct view condition = {.type = DK_BOOL, .nrows = 4, .data = (const uint8_t[]){1, 0, 0, 1}};
    DK_TRY(choose_apply(CHOOSE_WHERE, &condition, &a, &b, &made->vec, NULL));
    DK_TRY(check_rows(made, vec_view(&made->vec), (const int64_t[]){1, 21, 22, 4}, 4));
    DK_TRY(choose_apply(CHOOSE_MASK, &condition, &a, NULL, &made->vec, NULL));
    return check_rows(made, vec_view(&made->vec), (const int64_t[]){-1, 2, 3, -1}, 4);
}

static dk_status read_back(struct made *made, dk_table **out)
{
    const char *bytes = made->bytes.bytes.data;
    struct cursor in = {bytes, bytes + made->bytes.bytes.count, false};
    return table_get_whole(made->memory, &in, out);
}

static dk_status sent_as_a_window(struct made *made)
{
    dk_table *window = NULL;
    DK_TRY(table_window(made->tables[0], 27, 4, &window));
    dk_status status = table_put_whole(&made->bytes, window);
    dk_table_unref(window);
    DK_TRY(status);
    assert_true(made->bytes.bytes.count < 1500); /* of the children, too, only the window */
    DK_TRY(read_back(made, &made->tables[1]));
    assert_int_equal(table_check(made->tables[1], NULL), DK_OK);
    return check_rows(made, made->tables[1]->columns[0]->view, (const int64_t[]){27, 28, 29, 30},
                      4);
}

static dk_status encoded_and_decoded(struct made *made)
{
    made->columns[1] = column_slice(made->columns[0], 27, 4);
    DK_TRY(made->columns[1] ? column_store_as(&made->columns[1], DK_TEXT) : DK_ENOMEM);
    assert_int_equal(made->columns[1]->view.type, DK_TEXT);
    DK_TRY(column_annotate_nested(&made->columns[1], TYPE, strlen(TYPE)));
    assert_true(nested_fits(&made->columns[1]->view, &made->type));
    return check_rows(made, made->columns[1]->view, (const int64_t[]){27, 28, 29, 30}, 4);
}

static dk_status flattened(struct made *made)
{
    struct column *lists = made->columns[1] = column_child(made->columns[0], 0);
    if (!lists)
        return DK_ENOMEM;
    vec_init(&made->vec, made->memory, DK_INT64);
    DK_TRY(list_flatten(lists, 0, DK_INT64, &made->vec, &made->columns[2], NULL));
    assert_ptr_equal(made->columns[2]->view.data, view_items(&lists->view).data);
    DK_TRY(list_flatten(lists, 1, DK_INT64, &made->vec, &made->columns[3], NULL));
    const struct view *items = &made->columns[3]->view;
    const int64_t *offsets = made->vec.data;
    for (int64_t id = 0; id < NROWS; id++) {
        int64_t count = is_null_id(id) ? 0 : id % 11;
        assert_int_equal(offsets[id + 1] - offsets[id], count ? count : 1);
        for (int64_t at = offsets[id]; at < offsets[id + 1]; at++)
            assert_int_equal(view_is_null(items, at) ? -1 : view_int(items, at),
                             !count || at - offsets[id] == 5 ? -1 : id);
    }
    return DK_OK;
}

/* Whatever byte is changed, the table is refused or can be read. */
static dk_status damaged(struct made *made)
{
    int nrefused = 0;
    DK_TRY(table_window(made->tables[0], 5, 6, &made->tables[1]));
    DK_TRY(table_put_whole(&made->bytes, made->tables[1]));
    uint8_t *bytes = made->bytes.bytes.data;
    for (size_t i = 0; i < 8 * made->bytes.bytes.count; i++) {
        dk_table *table = NULL;
        bytes[i / 8] ^= (uint8_t)(1 << i % 8);
        bool is_read = read_back(made, &table) == DK_OK && table_check(table, NULL) == DK_OK;
        if (is_read && table->ncolumns && table->columns[0]->view.type == CONTAINER_TYPE)
            DK_TRY(nested_encode_rows(&table->columns[0]->view, &made->strings));
        nrefused += !is_read;
        dk_table_unref(table);
        bytes[i / 8] ^= (uint8_t)(1 << i % 8);
    }
    assert_true(nrefused > 1000);
    return DK_OK;
}

static dk_status too_deep(struct made *made)
{
    struct column **column = &made->columns[1];
    *column = column_range(made->memory, 0, 0);
    for (int depth = 1; depth <= NESTED_DEPTH_MAX + 1; depth++) {
        dk_table *table = NULL, *back = NULL;
        struct children *children = children_new(made->memory, false, 1);
        children->columns[0] = *column;
        *column = container_new(made->memory, 0, NULL, NULL, children);
        made->bytes.bytes.count = 0;
        DK_TRY(table_new(made->memory, 0, 1, NULL, column, NULL, NULL, true, &table));
        DK_TRY(table_put_whole(&made->bytes, table));
        assert_int_equal(read_back(made, &back), depth > NESTED_DEPTH_MAX ? DK_EPARSE : DK_OK);
        dk_table_unref(back);
        dk_table_unref(table);
    }
    return DK_OK;
}

static dk_status structs_without_fields(struct made *made)
{
    made->columns[1] =
        container_new(made->memory, 80, NULL, NULL, children_new(made->memory, false, 0));
    DK_TRY(table_new(made->memory, 80, 1, NULL, &made->columns[1], NULL, NULL, true,
                     &made->tables[1]));
    DK_TRY(table_put_whole(&made->bytes, made->tables[1]));
    dk_table *back = NULL;
    DK_TRY(read_back(made, &back));
    assert_true(view_is_struct(&back->columns[0]->view));
    dk_table_unref(back);
    made->bytes.bytes.count--; /* their rows take bytes, too */
    assert_int_equal(read_back(made, &back), DK_EPARSE);
    return DK_OK;
}

/* ---- running ---- */

static dk_status (*scenario)(struct made *made);

static dk_status run_scenario(struct memory *memory)
{
    struct made made = {.memory = memory};
    arena_init(&made.arena, made.memory);
    vec_init(&made.vec, made.memory, CONTAINER_TYPE);
    vec_init(&made.strings, made.memory, DK_TEXT);
    writer_init(&made.bytes, made.memory);
    dk_status status = make_rows(&made);
    if (status == DK_OK)
        status = scenario(&made);
    for (int i = 0; i < 4; i++)
        column_unref(made.columns[i]);
    dk_table_unref(made.tables[0]);
    dk_table_unref(made.tables[1]);
    writer_deinit(&made.bytes);
    vec_deinit(&made.strings);
    vec_deinit(&made.vec);
    arena_deinit(&made.arena);
    return status;
}

static void test_primitives_with_each_allocation_failing(void **state)
{
    dk_status (*const all[])(struct made *) = {taken_from_a_slice,
                                               appended_to_nulls_without_children,
                                               collected_and_partitioned,
                                               chosen,
                                               sent_as_a_window,
                                               encoded_and_decoded,
                                               flattened};
    (void)state;
    for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++) {
        scenario = all[i];
        fail_each_allocation(run_scenario);
    }
}

static void test_codec_refuses_damage_and_depth(void **state)
{
    struct memory *memory = memory_new(NULL, 0);
    (void)state;
    scenario = damaged;
    assert_int_equal(run_scenario(memory), DK_OK);
    scenario = structs_without_fields;
    assert_int_equal(run_scenario(memory), DK_OK);
    scenario = too_deep;
    assert_int_equal(run_scenario(memory), DK_OK);
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_primitives_with_each_allocation_failing),
        cmocka_unit_test(test_codec_refuses_damage_and_depth),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
