/* For random sizes of buckets, each pair of rows that may match is in exactly one cell. */
#include "column/kernels/join/bucket_assignment.h"
#include "column/kernels/join/bucket_bounds.h"
#include "kernels_support.h"

enum { NSEEDS = 3000, BUCKETS_MOST = 12, NMAPS = 3, SHARD_ROWS_MOST = 30 };

struct shuffle {
    struct bucket_sizes sizes;
    int64_t ordinals[BUCKETS_MOST];
    int64_t totals[2][BUCKETS_MOST + 1];
    int64_t nrows[2][BUCKETS_MOST][NMAPS];
};

static void draw_shuffle(uint64_t *state, struct shuffle *out)
{
    bool is_sorted = random_below(state, 2);
    *out = (struct shuffle){.sizes = {.kind = is_sorted ? JOIN_OUTER : JOIN_KEEP,
                                      .nbuckets = 1 + random_below(state, BUCKETS_MOST),
                                      .widths = {1, 1}}};
    out->sizes.ordinals = is_sorted ? out->ordinals : NULL;
    for (int side = 0; side < 2; side++) {
        out->sizes.totals[side] = out->totals[side];
        for (int64_t bucket = 0, total = 0; bucket < out->sizes.nbuckets; bucket++) {
            int64_t most = random_below(state, 5) ? 2 : SHARD_ROWS_MOST;
            for (int map = 0; map < NMAPS; map++)
                total += out->nrows[side][bucket][map] =
                    random_below(state, 3) ? random_below(state, most) : 0;
            out->totals[side][bucket + 1] = total;
            out->ordinals[bucket] = random_below(state, 3) ? AFTER_KEY : 0;
        }
    }
}

/* The rows [*first, *first + count) of the bucket, through all maps. An empty side has one row. */
static int64_t rows_of_cell(const struct shuffle *shuffle, const struct bucket_cut *cut, int side,
                            int64_t bucket, int64_t *first)
{
    int64_t count = 0, nbefore = 0;
    for (int map = 0; map < NMAPS; map++) {
        int64_t start = nbefore, stop = nbefore += shuffle->nrows[side][bucket][map];
        bucket_cut_narrow(cut, map, &start, &stop);
        if (!count)
            *first = start;
        else if (start < stop)
            assert_int_equal(start, *first + count);
        count += stop - start;
    }
    assert_true(count || !nbefore);
    return count ? count : 1;
}

/* Cells cover the pairs from left to right, and then from top to bottom. */
static void check_bucket(const struct shuffle *shuffle, const struct vector *cells, int64_t bucket)
{
    int64_t all[2], next[2] = {0}, first[2], count[2];
    for (int side = 0; side < 2; side++)
        all[side] = rows_of_cell(shuffle, &(struct bucket_cut){0}, side, bucket, &first[side]);
    for (size_t i = 0; i < cells->count; i++) {
        const struct join_cell *cell = (const struct join_cell *)cells->data + i;
        if (bucket < cell->from || bucket >= cell->to)
            continue;
        for (int side = 0; side < 2; side++) {
            count[side] = rows_of_cell(shuffle, &cell->cuts[side], side, bucket, &first[side]);
            assert_int_equal(first[side], next[side]);
        }
        assert_true(!shuffle->sizes.ordinals || count[SIDE_PROBE] == 1 ||
                    count[SIDE_BUILD] == all[SIDE_BUILD]);
        next[SIDE_BUILD] = (next[SIDE_BUILD] + count[SIDE_BUILD]) % all[SIDE_BUILD];
        next[SIDE_PROBE] += next[SIDE_BUILD] ? 0 : count[SIDE_PROBE];
    }
    for (int side = 0; side < (shuffle->sizes.kind == JOIN_OUTER ? 2 : 1); side++)
        if (shuffle->totals[side][bucket + 1] > shuffle->totals[side][bucket])
            assert_int_equal(next[SIDE_PROBE], all[SIDE_PROBE]);
}

static void locate_cell(const struct shuffle *shuffle, struct join_cell *cell)
{
    for (int side = 0; side < 2; side++)
        for (int map = 0; map < NMAPS; map++)
            bucket_cut_locate(&cell->cuts[side], map, shuffle->nrows[side][cell->from][map]);
}

static void test_each_pair_is_in_one_cell(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    int64_t ncut = 0;
    for (uint64_t seed = 1; seed <= NSEEDS; seed++) {
        uint64_t random = seed;
        struct shuffle shuffle;
        struct vector cells;
        draw_shuffle(&random, &shuffle);
        int64_t ntasks = 1 + random_below(&random, 20);
        vector_init(&cells, memory, sizeof(struct join_cell));
        assert_int_equal(assign_buckets(&shuffle.sizes, ntasks, &cells), DK_OK);
        struct join_cell *all = cells.data;
        for (size_t i = 0; i < cells.count; i++) {
            bool is_cut_further = i && all[i].from < all[i - 1].to;
            assert_in_range(all[i].task, i ? all[i - 1].task + is_cut_further : 0, ntasks - 1);
            ncut += is_cut_further;
            locate_cell(&shuffle, &all[i]);
        }
        if (!shuffle.sizes.ordinals)
            round_cuts_to_shards(&cells);
        for (int64_t bucket = 0; bucket < shuffle.sizes.nbuckets; bucket++)
            check_bucket(&shuffle, &cells, bucket);
        vector_deinit(&cells);
    }
    assert_true(ncut > NSEEDS);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_each_pair_is_in_one_cell)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
