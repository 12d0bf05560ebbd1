/* Joins part by part, with the rows of frequent keys spread, give what a join of all rows gives. */
#include "column/kernels/join/hot_keys.h"
#include "kernels_support.h"

#define ROWS_MAX       300
#define PARTITIONS_MAX 9
#define PARTS_MAX      9

struct side {
    int64_t nrows;
    int64_t numbers[ROWS_MAX];
    bool missing[ROWS_MAX];
    dk_table *all;
};

struct world {
    struct memory *memory;
    struct hot_join join;
    struct side sides[2];
    dk_table *tables[2 * PARTITIONS_MAX]; /* key, id */
    struct key_facts facts[2 * PARTITIONS_MAX];
    struct column *hot;
    dk_table *bounds;
    struct column *cells;
    int64_t *counts;
    struct column *rows[2 * PARTITIONS_MAX];
    int64_t starts[2 * PARTITIONS_MAX][PARTS_MAX + 1];
};

static const struct ordering ascending = {.nkeys = 1};

static dk_table *key_and_id(struct memory *memory, dk_type type, const struct side *side,
                            int64_t start, int64_t nrows)
{
    int64_t ids[ROWS_MAX];
    dk_table *table = NULL;
    for (int64_t i = 0; i < nrows; i++)
        ids[i] = start + i;
    struct column *columns[] = {
        make_column(memory, type, side->numbers + start, side->missing + start, nrows),
        make_column(memory, DK_INT64, ids, NULL, nrows)};
    assert_int_equal(table_new(memory, nrows, 2, NULL, columns, NULL, NULL, false, &table), DK_OK);
    column_unref(columns[0]);
    column_unref(columns[1]);
    return table;
}

static void cut_side(struct world *world, dk_type type, const struct side *side, int64_t count,
                     uint64_t *seed)
{
    int64_t start = 0;
    for (int64_t i = 0; i < count; i++) {
        int64_t left = side->nrows - start;
        int64_t nrows = i + 1 < count ? random_below(seed, left + 1) / 2 : left;
        world->tables[world->join.count++] = key_and_id(world->memory, type, side, start, nrows);
        start += nrows;
    }
}

/* Of some rounds most rows have one key, on one side or both. */
static void draw_world(struct world *world, uint64_t *seed)
{
    dk_type type = (dk_type)random_below(seed, DK_CATEGORY);
    int64_t range = random_below(seed, 2) ? 60 : 3, nleft = random_below(seed, PARTITIONS_MAX) + 1;
    *world = (struct world){.memory = memory_new(NULL, 0)};
    world->join = (struct hot_join){.kind = (enum join_kind)random_below(seed, JOIN_OUTER + 1),
                                    .ours = (int)random_below(seed, 2),
                                    .nleft = nleft,
                                    .nparts = random_below(seed, PARTS_MAX) + 1};
    for (int i = 0; i < 2; i++) {
        struct side *side = &world->sides[i];
        bool can_miss = random_below(seed, 2);
        int64_t hot = random_below(seed, 2) ? random_below(seed, 10) : 10;
        side->nrows = random_below(seed, 4) ? random_below(seed, ROWS_MAX) : random_below(seed, 6);
        for (int64_t row = 0; row < side->nrows; row++) {
            bool is_hot = random_below(seed, 10) > hot;
            side->numbers[row] = is_hot ? 1 : random_below(seed, type == DK_BOOL ? 2 : range);
            side->missing[row] = can_miss && random_below(seed, 10) >= hot / 2 + 4;
        }
        cut_side(world, type, side, i ? random_below(seed, PARTITIONS_MAX) + 1 : nleft, seed);
        side->all = key_and_id(world->memory, type, side, 0, side->nrows);
    }
}

/* How many rows of each hot key the partitions before have, on the same side. */
static void count_before(const struct world *world, int64_t partition, int64_t *firsts)
{
    int64_t nhot = world->hot->view.nrows;
    memset(firsts, 0, (size_t)nhot * sizeof(*firsts));
    for (int64_t i = partition < world->join.nleft ? 0 : world->join.nleft; i < partition; i++)
        for (int64_t key = 0; key < nhot; key++)
            firsts[key] += world->counts[i * nhot + key];
}

static void split_all(struct world *world)
{
    const struct hot_join *join = &world->join;
    for (int64_t i = 0; i < join->count; i++)
        assert_int_equal(
            key_facts_learn(&ascending, world->tables[i], i, 50, &world->facts[i], NULL), DK_OK);
    assert_int_equal(hot_keys_find(join, world->facts, &world->hot, world->memory, NULL), DK_OK);
    int64_t nhot = world->hot->view.nrows, firsts[ROWS_MAX];
    world->counts = calloc((size_t)(join->count * nhot + 1), sizeof(int64_t));
    for (int64_t i = 0; i < join->count; i++)
        assert_int_equal(
            hot_keys_count(world->hot, world->tables[i]->columns[0], world->counts + i * nhot),
            DK_OK);
    assert_int_equal(hot_keys_cut(join, world->facts, world->hot, world->counts, &world->bounds,
                                  &world->cells, NULL),
                     DK_OK);
    struct bounds bounds = {.count = world->bounds->nrows, .keys = world->bounds->columns};
    assert_true(bounds.count < join->nparts);
    for (int64_t i = 0; i < join->count; i++) {
        int64_t *starts = world->starts[i];
        dk_table *table = world->tables[i];
        assert_int_equal(split_rows(&ascending, table, &bounds, 0, starts, &world->rows[i], NULL),
                         DK_OK);
        for (int64_t part = bounds.count + 2; part <= join->nparts; part++)
            starts[part] = table->nrows;
        count_before(world, i, firsts);
        struct hot_spread spread = {world->hot, world->cells->view.data,
                                    world->cells->view.nrows / HOT_CELL_NUMBERS, i >= join->nleft,
                                    firsts};
        assert_int_equal(
            hot_keys_spread(&spread, table->columns[0], join->nparts, starts, &world->rows[i]),
            DK_OK);
    }
}

/* The rows of one side that are in a part, sorted. */
static dk_table *gather(const struct world *world, int side, int64_t part)
{
    int64_t from = side ? world->join.nleft : 0, to = side ? world->join.count : world->join.nleft;
    struct table_rows rows[PARTITIONS_MAX];
    dk_table *sorted = NULL, *whole = NULL;
    for (int64_t i = from; i < to; i++) {
        const int64_t *starts = world->starts[i];
        rows[i - from] = (struct table_rows){.table = world->tables[i],
                                             .start = starts[part],
                                             .nrows = starts[part + 1] - starts[part]};
        if (world->rows[i])
            rows[i - from].rows = (const int64_t *)world->rows[i]->view.data + starts[part];
    }
    assert_int_equal(table_collect(world->memory, rows, (size_t)(to - from), &whole, NULL), DK_OK);
    assert_int_equal(sort_table(&ascending, whole, SORTED_KEY, &sorted, NULL), DK_OK);
    dk_table_unref(whole);
    return sorted;
}

struct pairs {
    int64_t count;
    int64_t ids[2][ROWS_MAX * ROWS_MAX + 2 * ROWS_MAX];
};

static int64_t id_at(const dk_table *sorted, int64_t row)
{
    return row < 0 ? -1 : dk_table_int(sorted, 0, row);
}

/* Adds the join of two sorted tables, whose labels are the keys.   Returns how many rows. */
static int64_t add_joined(const struct world *world, dk_table *const sorted[2], struct pairs *pairs)
{
    int ours = world->join.ours;
    struct joined joined;
    struct column *keys[2] = {table_index_column(sorted[0]), table_index_column(sorted[1])};
    assert_int_equal(
        join_sorted(world->memory, keys[ours], keys[1 - ours], world->join.kind, &joined, NULL),
        DK_OK);
    for (int64_t i = 0; i < joined.nrows; i++, pairs->count++) {
        pairs->ids[0][pairs->count] = id_at(sorted[ours], joined.ours[i]);
        pairs->ids[1][pairs->count] =
            world->join.kind == JOIN_SEMI ? 0 : id_at(sorted[1 - ours], joined.theirs[i]);
    }
    int64_t nrows = joined.nrows;
    joined_deinit(&joined);
    column_unref(keys[0]);
    column_unref(keys[1]);
    return nrows;
}

static int64_t join_part(const struct world *world, int64_t part, struct pairs *pairs)
{
    dk_table *sorted[2] = {gather(world, 0, part), gather(world, 1, part)};
    int64_t nrows = add_joined(world, sorted, pairs);
    dk_table_unref(sorted[0]);
    dk_table_unref(sorted[1]);
    return nrows;
}

static void join_whole(const struct world *world, struct pairs *pairs)
{
    dk_table *sorted[2];
    for (int side = 0; side < 2; side++)
        assert_int_equal(
            sort_table(&ascending, world->sides[side].all, SORTED_KEY, &sorted[side], NULL), DK_OK);
    add_joined(world, sorted, pairs);
    dk_table_unref(sorted[0]);
    dk_table_unref(sorted[1]);
}

static void drop_world(struct world *world)
{
    for (int64_t i = 0; i < world->join.count; i++) {
        dk_table_unref(world->tables[i]);
        dk_table_unref(world->facts[i].marks);
        column_unref(world->rows[i]);
    }
    free(world->counts);
    column_unref(world->hot);
    column_unref(world->cells);
    dk_table_unref(world->bounds);
    dk_table_unref(world->sides[0].all);
    dk_table_unref(world->sides[1].all);
    assert_int_equal(memory_use(world->memory).blocks, 0);
    memory_close(world->memory);
}

/* Proves that any rows, joined in any way, give the same rows in the same order. */
static void joins_over_parts(void **state)
{
    static struct world world;
    static struct pairs parts, whole;
    uint64_t seed = 31;
    (void)state;
    for (int round = 0; round < 1500; round++) {
        draw_world(&world, &seed);
        split_all(&world);
        parts.count = whole.count = 0;
        for (int64_t part = 0; part < world.join.nparts; part++)
            join_part(&world, part, &parts);
        join_whole(&world, &whole);
        assert_int_equal(parts.count, whole.count);
        for (int side = 0; side < 2; side++)
            assert_memory_equal(parts.ids[side], whole.ids[side],
                                (size_t)whole.count * sizeof(int64_t));
        drop_world(&world);
    }
}

/* `often` rows of the left side have key 50, `others` of the right one, and all else is there once.
 */
static void draw_hot(struct world *world, enum join_kind kind, int ours, int64_t often,
                     int64_t others)
{
    uint64_t seed = 7;
    *world = (struct world){.memory = memory_new(NULL, 0)};
    world->join = (struct hot_join){.kind = kind, .ours = ours, .nleft = 4, .nparts = 8};
    const int64_t nhot[2] = {often, others};
    for (int i = 0; i < 2; i++) {
        struct side *side = &world->sides[i];
        side->nrows = nhot[i] + 100;
        for (int64_t row = 0; row < side->nrows; row++)
            side->numbers[row] = row < nhot[i] ? 50 : row - nhot[i];
        cut_side(world, DK_INT64, side, 4, &seed);
        side->all = key_and_id(world->memory, DK_INT64, side, 0, side->nrows);
    }
}

/* Proves that no part gets much more than its share of what is joined, whichever side has the hot
 * key, and whether it meets anything or not. */
static void spreads_hot_keys(void **state)
{
    static struct world world;
    static struct pairs pairs;
    static const int64_t counts[][2] = {{200, 0}, {200, 1}, {0, 200},  {1, 200},
                                        {3, 200}, {200, 3}, {100, 100}};
    (void)state;
    for (size_t i = 0; i < sizeof(counts) / sizeof(counts[0]); i++) {
        for (int ours = 0; ours < 2; ours++) {
            int64_t most = 0;
            draw_hot(&world, JOIN_OUTER, ours, counts[i][0], counts[i][1]);
            split_all(&world);
            pairs.count = 0;
            for (int64_t part = 0; part < world.join.nparts; part++) {
                int64_t nrows = join_part(&world, part, &pairs);
                most = nrows > most ? nrows : most;
            }
            assert_true(most * world.join.nparts <= 2 * pairs.count);
            drop_world(&world);
        }
    }
}

/* Proves that cells that name no part, no key or come in another order are refused. */
static void refuses_other_cells(void **state)
{
    static struct world world;
    int64_t starts[PARTS_MAX + 1] = {0}, firsts[ROWS_MAX] = {0};
    struct column *rows = NULL;
    (void)state;
    draw_hot(&world, JOIN_OUTER, 0, 200, 1);
    split_all(&world);
    const struct hot_cell wrong[][2] = {
        {{.part = 8}}, {{.part = -1}}, {{.part = 3}, {.part = 1}}, {{.key = 99}}, {{.key = -1}}};
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
        struct hot_spread spread = {world.hot, wrong[i], 2, 0, firsts};
        assert_int_equal(hot_keys_spread(&spread, world.tables[0]->columns[0], 8, starts, &rows),
                         DK_EPARSE);
    }
    firsts[0] = -1;
    struct hot_spread spread = {world.hot, NULL, 0, 0, firsts};
    assert_int_equal(hot_keys_spread(&spread, world.tables[0]->columns[0], 8, starts, &rows),
                     DK_EPARSE);
    drop_world(&world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(joins_over_parts),
        cmocka_unit_test(spreads_hot_keys),
        cmocka_unit_test(refuses_other_cells),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
