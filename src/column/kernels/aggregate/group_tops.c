/* Two passes: the first keeps the greatest values of each group, the second compares each row with
 * the last of them. */
#include "column/kernels/aggregate/group_tops.h"

#include <string.h>

#include "column/kernels/aggregate/group_index.h"
#include "column/kernels/aggregate/group_order.h"
#include "column/kernels/sort/sort_keys.h"

/* So few of the greatest values are all written again sooner than one asks whether they change. */
#define FEW        4
#define BLOCK_ROWS 512

struct tops {
    struct memory *memory;
    size_t count;
    bool least;
    int64_t ngroups;
    uint32_t *groups[GROUP_TOPS_PARTS_MAX]; /* of each row of each part */
    uint64_t *best; /* the `count` greatest sort keys of each group, the greatest first; 0: none */
};

static dk_status number_parts(struct tops *tops, const struct tops_part *parts, size_t nparts)
{
    for (size_t i = 0; i < nparts; i++) {
        tops->groups[i] =
            memory_alloc_bulk(tops->memory, (size_t)parts[i].keys->nrows * sizeof(uint32_t));
        if (!tops->groups[i])
            return DK_ENOMEM;
    }
    if (nparts == 1)
        return group_numbers(tops->memory, parts->keys, tops->groups[0], &tops->ngroups);
    struct group_index index;
    dk_status status = group_index_init(&index, tops->memory, parts->keys->type);
    for (size_t i = 0; i < nparts && status == DK_OK; i++)
        status = group_numbers_in(&index, parts[i].keys, tops->groups[i]);
    tops->ngroups = index.count;
    group_index_deinit(&index);
    return status;
}

/* The sort keys of the values from row `start` on that are not missing; never 0. Their rows count
 * from `start`. */
static int64_t read_block(const struct tops *tops, const struct view *values, int64_t start,
                          struct sort_key block[BLOCK_ROWS + 1])
{
    int64_t left = values->nrows - start;
    struct view rows = view_slice(values, start, left < BLOCK_ROWS ? left : BLOCK_ROWS);
    int64_t count = sort_keys_of(&rows, NULL, block);
    uint64_t flip = tops->least ? UINT64_MAX : 0;
    for (int64_t i = 0; i < count; i++) {
        uint64_t key = block[i].key ^ flip;
        block[i].key = key + !key;
    }
    return count;
}

PREFETCH_FUNCTION prefetch_best(const struct tops *tops, const uint32_t *groups, int64_t row,
                                int64_t nrows)
{
    if (row + GROUP_ROWS_AHEAD < nrows)
        prefetch_at(tops->best, groups[row + GROUP_ROWS_AHEAD] * tops->count * sizeof(*tops->best));
}

static inline void insert_best(uint64_t *best, size_t count, uint64_t key)
{
    if (count > FEW && key <= best[count - 1])
        return;
    for (size_t at = 0; at < count; at++) { /* no branch, which would be mispredicted */
        uint64_t other = best[at];
        best[at] = other > key ? other : key;
        key = other > key ? key : other;
    }
}

static void find_best(const struct tops *self, const struct view *values, const uint32_t *groups)
{
    const struct tops tops = *self; /* so that no store to `best` can change it */
    struct sort_key block[BLOCK_ROWS + 1];
    for (int64_t start = 0, nrows = values->nrows; start < nrows; start += BLOCK_ROWS) {
        int64_t count = read_block(&tops, values, start, block);
        for (int64_t i = 0; i < count; i++) {
            int64_t row = start + block[i].row;
            prefetch_best(&tops, groups, row, nrows);
            if (groups[row] != GROUP_NONE)
                insert_best(tops.best + groups[row] * tops.count, tops.count, block[i].key);
        }
    }
}

static void mark_rows(const struct tops *self, const struct view *values, const uint32_t *groups,
                      uint8_t *marks)
{
    const struct tops tops = *self;
    struct sort_key block[BLOCK_ROWS + 1];
    for (int64_t start = 0, nrows = values->nrows; start < nrows; start += BLOCK_ROWS) {
        int64_t count = read_block(&tops, values, start, block);
        memset(marks + start, 0, (size_t)(nrows - start < BLOCK_ROWS ? nrows - start : BLOCK_ROWS));
        for (int64_t i = 0; i < count; i++) {
            int64_t row = start + block[i].row;
            prefetch_best(&tops, groups, row, nrows);
            marks[row] = groups[row] != GROUP_NONE &&
                         block[i].key >= tops.best[(groups[row] + (size_t)1) * tops.count - 1];
        }
    }
}

static dk_status mark_part(const struct tops *tops, struct tops_part *part, const uint32_t *groups)
{
    struct vec marks;
    vec_init(&marks, tops->memory, DK_BOOL);
    dk_status status = vec_reset(&marks, part->values->nrows);
    if (status == DK_OK) {
        mark_rows(tops, part->values, groups, marks.data);
        status = vec_freeze(&marks, &part->marks);
    }
    vec_deinit(&marks);
    return status;
}

static dk_status mark_parts(struct tops *tops, struct tops_part *parts, size_t nparts)
{
    size_t nbytes = (size_t)tops->ngroups * tops->count * sizeof(*tops->best);
    tops->best = memory_alloc_bulk(tops->memory, nbytes);
    if (!tops->best)
        return DK_ENOMEM;
    memset(tops->best, 0, nbytes);
    for (size_t i = 0; i < nparts; i++)
        find_best(tops, parts[i].values, tops->groups[i]);
    dk_status status = DK_OK;
    for (size_t i = 0; i < nparts && status == DK_OK; i++)
        status = mark_part(tops, &parts[i], tops->groups[i]);
    memory_free(tops->memory, tops->best, nbytes);
    return status;
}

dk_status group_tops(struct memory *memory, struct tops_part *parts, size_t nparts, int32_t count,
                     bool least)
{
    struct tops tops = {.memory = memory, .count = (size_t)count, .least = least};
    dk_status status = number_parts(&tops, parts, nparts);
    if (status == DK_OK)
        status = mark_parts(&tops, parts, nparts);
    for (size_t i = 0; i < nparts; i++)
        memory_free(memory, tops.groups[i], (size_t)parts[i].keys->nrows * sizeof(uint32_t));
    return status;
}
