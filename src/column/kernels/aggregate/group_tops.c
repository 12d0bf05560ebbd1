/* The greatest values of each group, of which the last ones tell who else may be among them. */
#include "column/kernels/aggregate/group_order.h"
#include "column/kernels/aggregate/group_rows.h"
#include "column/kernels/sort/sort_keys.h"

/* So few of the greatest values are all written again sooner than one asks whether they change. */
#define FEW        4
#define BLOCK_ROWS 512

/* Groups of the rows, their values as numbers, and the `count` greatest numbers of each group, the
 * greatest first. */
struct tops {
    struct memory *memory;
    int64_t nrows;
    int64_t ngroups;
    size_t count;
    uint32_t *groups;
    uint64_t *numbers;
    uint64_t *best;
};

static void tops_deinit(struct tops *tops)
{
    size_t nrows = (size_t)tops->nrows;
    memory_free(tops->memory, tops->groups, nrows * sizeof(*tops->groups));
    memory_free(tops->memory, tops->numbers, nrows * sizeof(*tops->numbers));
    memory_free(tops->memory, tops->best,
                (size_t)tops->ngroups * tops->count * sizeof(*tops->best));
}

/* Rows without a value belong to no group from then on. Numbers are never 0, which stands for none
 * in `best`. */
static void read_numbers(struct tops *tops, const struct view *values, bool least)
{
    struct sort_key block[BLOCK_ROWS + 1];
    int64_t row = 0;
    for (int64_t start = 0; start < values->nrows; start += BLOCK_ROWS) {
        int64_t left = values->nrows - start, nrows = left < BLOCK_ROWS ? left : BLOCK_ROWS;
        struct view rows = view_slice(values, start, nrows);
        int64_t n = sort_keys_of(&rows, NULL, block);
        for (int64_t i = 0; i < n; i++) {
            for (; row < start + block[i].row; row++)
                tops->groups[row] = GROUP_NONE;
            uint64_t number = least ? ~block[i].key : block[i].key;
            tops->numbers[row++] = number ? number : 1;
        }
        for (; row < start + nrows; row++)
            tops->groups[row] = GROUP_NONE;
    }
}

PREFETCH_FUNCTION prefetch_best(const struct tops *tops, int64_t row)
{
    if (row + GROUP_ROWS_AHEAD < tops->nrows)
        prefetch_at(tops->best,
                    tops->groups[row + GROUP_ROWS_AHEAD] * tops->count * sizeof(*tops->best));
}

static void find_best(struct tops *tops)
{
    for (int64_t i = 0; i < tops->nrows; i++) {
        prefetch_best(tops, i);
        if (tops->groups[i] == GROUP_NONE)
            continue;
        uint64_t *best = tops->best + tops->groups[i] * tops->count, number = tops->numbers[i];
        if (tops->count > FEW && number <= best[tops->count - 1])
            continue;
        for (size_t at = 0; at < tops->count; at++) { /* no branch, which would be mispredicted */
            uint64_t other = best[at];
            best[at] = other > number ? other : number;
            number = other > number ? number : other;
        }
    }
}

static dk_status write_tops(const struct tops *tops, struct column **out)
{
    struct vec marks;
    vec_init(&marks, tops->memory, DK_BOOL);
    dk_status status = vec_reset(&marks, tops->nrows);
    uint8_t *data = marks.data;
    for (int64_t i = 0; status == DK_OK && i < tops->nrows; i++) {
        prefetch_best(tops, i);
        data[i] = tops->groups[i] != GROUP_NONE &&
                  tops->numbers[i] >= tops->best[(tops->groups[i] + 1) * tops->count - 1];
    }
    if (status == DK_OK)
        status = vec_freeze(&marks, out);
    vec_deinit(&marks);
    return status;
}

dk_status group_tops(struct memory *memory, const struct view *keys, const struct view *values,
                     int32_t count, bool least, struct column **out)
{
    struct tops tops = {.memory = memory, .nrows = keys->nrows, .count = (size_t)count};
    tops.groups = memory_alloc_bulk(memory, (size_t)tops.nrows * sizeof(*tops.groups));
    tops.numbers = memory_alloc_bulk(memory, (size_t)tops.nrows * sizeof(*tops.numbers));
    dk_status status = tops.groups && tops.numbers
                           ? group_numbers(memory, keys, tops.groups, &tops.ngroups)
                           : DK_ENOMEM;
    if (status == DK_OK) {
        tops.best = memory_calloc(memory, (size_t)tops.ngroups * tops.count * sizeof(*tops.best));
        status = tops.best ? DK_OK : DK_ENOMEM;
    }
    if (status == DK_OK) {
        read_numbers(&tops, values, least);
        find_best(&tops);
        status = write_tops(&tops, out);
    }
    tops_deinit(&tops);
    return status;
}
