/* nunique counts rightly where its pairs are listed, and a list does not grow with duplicates. */
#include "column/kernels/aggregate/group_rows.h"
#include "column/kernels/aggregate/groups.h"
#include "column/kernels/aggregate/pair_list.h"
#include "kernels_support.h"

#define NGROUPS 3
#define NVALUES 30000

/* Row i has the key i % NGROUPS. All values differ, but those of the last key are missing. */
static dk_status count_distinct(struct memory *memory, void *context)
{
    const struct view *views = context;
    const struct agg_spec spec = {.agg = AGG_NUNIQUE};
    const char *name = "n";
    struct groups *one = NULL, *all = NULL;
    dk_table *tables[2] = {NULL}, *result = NULL;
    int64_t starts[2 * (GROUP_PARTS + 1)];
    struct column *keys = NULL;
    dk_status status;
    DK_TRY_OUT(groups_new(memory, true, DK_INT64, &views[1].type, 1, &spec, 1, &one, NULL));
    DK_TRY_OUT(groups_new(memory, true, DK_INT64, &views[1].type, 1, &spec, 1, &all, NULL));
    DK_TRY_OUT(groups_update(one, &views[0], &views[1], NVALUES, NULL));
    DK_TRY_OUT(groups_keys(one, &keys));
    DK_TRY_OUT(groups_partial_by_part(one, &keys->view, 1, starts, tables, NULL));
    DK_TRY_OUT(groups_merge(all, tables, NULL));
    DK_TRY_OUT(groups_update(all, &views[0], &views[1], NVALUES, NULL));
    DK_TRY_OUT(groups_result(all, &name, "k", false, &result, NULL));
    for (int64_t i = 0; i < NGROUPS; i++)
        assert_int_equal(dk_table_int(result, 0, i), i + 1 < NGROUPS ? NVALUES / NGROUPS : 0);
out:
    dk_table_unref(result);
    dk_table_unref(tables[0]);
    dk_table_unref(tables[1]);
    column_unref(keys);
    groups_free(one);
    groups_free(all);
    return status;
}

static void counts_also_without_memory(void **state)
{
    static int64_t keys[NVALUES];
    static double values[NVALUES];
    struct view views[] = {{.type = DK_INT64, .nrows = NVALUES, .data = keys},
                           {.type = DK_FLOAT64, .nrows = NVALUES, .data = values}};
    (void)state;
    for (int64_t i = 0; i < NVALUES; i++) {
        keys[i] = i % NGROUPS;
        values[i] = keys[i] + 1 < NGROUPS ? (double)i : (double)NAN;
    }
    fail_every_allocation(count_distinct, views);
}

static void duplicates_are_dropped_on_the_way(void **state)
{
    static uint32_t groups[NVALUES];
    struct memory *memory = memory_new(NULL, 0);
    struct column *values = column_range(memory, 0, NVALUES), *distinct = NULL;
    struct pair_list list;
    (void)state;
    pair_list_init(&list, memory, DK_INT64);
    for (int64_t i = 0; i < NVALUES; i++)
        groups[i] = i % 10 ? (uint32_t)i % NGROUPS : GROUP_NONE;
    for (int round = 0; round < 120; round++)
        assert_int_equal(pair_list_append(&list, groups, &values->view), DK_OK);
    assert_in_range(list.groups.nrows, 1, 60 * NVALUES);
    assert_int_equal(pair_list_distinct(&list, &distinct, NULL), DK_OK);
    assert_int_equal(distinct->view.nrows, NVALUES / 10 * 9);
    column_unref(distinct);
    column_unref(values);
    pair_list_deinit(&list);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(counts_also_without_memory),
        cmocka_unit_test(duplicates_are_dropped_on_the_way),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
