/* One thread marks the keys in a bitmap, row by row. Several threads have a slot for each key, in
 * which the least row position wins. */
#include "frame/ops/distinct/dense_keys.h"

#include <string.h>

#define RANGE_ROWS 65536
/* Slots take two passes and 32 times the room of a bitmap, which fewer threads do not make up for.
 */
#define SLOT_THREADS_MIN 8

struct row_range {
    struct view keys;
    size_t table;
    int64_t first_row; /* in its table */
    int64_t position;  /* among the rows of all tables */
    struct dense_set measured;
    bool is_dense;
    struct vec kept; /* rows of its table */
};

struct row_ranges {
    struct memory *memory;
    struct row_range *all;
    size_t count;
    int64_t min;
    _Atomic uint32_t *slots;
};

static dk_status ranges_open(const struct distinct_input *input, struct row_ranges *out)
{
    size_t count = 0;
    int64_t position = 0;
    for (size_t i = 0; i < input->ntables; i++)
        count += (size_t)(input->tables[i]->nrows / RANGE_ROWS) + 1;
    *out = (struct row_ranges){.memory = input->tables[0]->memory};
    out->all = memory_alloc(out->memory, count * sizeof(*out->all));
    if (!out->all)
        return DK_ENOMEM;
    for (size_t i = 0; i < input->ntables; position += input->tables[i++]->nrows) {
        const struct view *keys = &input->tables[i]->columns[0]->view;
        for (int64_t first = 0; first <= input->tables[i]->nrows; first += RANGE_ROWS) {
            struct row_range *range = &out->all[out->count++];
            int64_t left = keys->nrows - first;
            *range = (struct row_range){
                .keys = view_slice(keys, first, left < RANGE_ROWS ? left : RANGE_ROWS),
                .table = i,
                .first_row = first,
                .position = position + first,
                .measured = DENSE_SET_EMPTY};
            vec_init(&range->kept, out->memory, DK_INT64);
        }
    }
    return DK_OK;
}

static void ranges_close(struct row_ranges *ranges)
{
    for (size_t i = 0; i < ranges->count; i++)
        vec_deinit(&ranges->all[i].kept);
    memory_free(ranges->memory, ranges->all, ranges->count * sizeof(*ranges->all));
}

/* ---- measuring ---- */

static dk_status measure_range(void *self, size_t i, dk_error *err)
{
    struct row_range *range = &((struct row_ranges *)self)->all[i];
    (void)err;
    range->is_dense = dense_set_measure(&range->measured, &range->keys);
    return DK_OK;
}

dk_status dense_keys_measure(const struct parallel *parallel, const struct distinct_input *input,
                             struct dense_set *range, bool *is_dense)
{
    struct row_ranges ranges;
    DK_TRY(ranges_open(input, &ranges));
    /* Keys that are far apart mostly show it in their first rows. */
    dk_status status = measure_range(&ranges, 0, NULL);
    *range = DENSE_SET_EMPTY;
    *is_dense = ranges.all->is_dense;
    if (*is_dense && ranges.count > 1) {
        struct row_ranges later = {.all = ranges.all + 1};
        status = parallel_run(ranges.count > input->ntables ? parallel : NULL, ranges.count - 1,
                              measure_range, &later, NULL);
    }
    for (size_t i = 0; *is_dense && i < ranges.count; i++)
        *is_dense = ranges.all[i].is_dense && dense_set_unite(range, &ranges.all[i].measured);
    *is_dense = *is_dense && dense_set_is_small(range);
    ranges_close(&ranges);
    return status;
}

/* ---- choosing ---- */

static dk_status choose_by_bitmap(const struct distinct_input *input, struct dense_set set,
                                  struct kept_rows *out)
{
    dk_status status = dense_set_open(&set, input->tables[0]->memory);
    for (size_t i = 0; status == DK_OK && i < input->ntables; i++)
        status = dense_set_add(&set, &input->tables[i]->columns[0]->view, &out[i].rows);
    dense_set_close(&set);
    return status;
}

/* Keeps the rows that were the first of their key when they came. */
static dk_status claim_slots(void *self, size_t i, dk_error *err)
{
    const struct row_ranges *ranges = self;
    struct row_range *range = &ranges->all[i];
    const int64_t *keys = range->keys.data, min = ranges->min, nrows = range->keys.nrows;
    _Atomic uint32_t *slots = ranges->slots;
    uint32_t position = (uint32_t)range->position;
    (void)err;
    DK_TRY(vec_reset(&range->kept, nrows + 1));
    int64_t *kept = range->kept.data, count = 0;
    for (int64_t row = 0; row < nrows; row++, position++) {
        _Atomic uint32_t *slot = &slots[keys[row] - min];
        uint32_t least = atomic_load_explicit(slot, memory_order_relaxed);
        if (least < position)
            continue;
        kept[count++] = row;
        while (position < least &&
               !atomic_compare_exchange_weak_explicit(slot, &least, position, memory_order_relaxed,
                                                      memory_order_relaxed)) {
        }
    }
    range->kept.nrows = count;
    return DK_OK;
}

/* Drops those that have lost their slot since. */
static dk_status list_first_rows(void *self, size_t i, dk_error *err)
{
    const struct row_ranges *ranges = self;
    struct row_range *range = &ranges->all[i];
    const int64_t *keys = range->keys.data, min = ranges->min, nclaims = range->kept.nrows;
    const int64_t position = range->position, first_row = range->first_row;
    _Atomic uint32_t *slots = ranges->slots;
    int64_t *kept = range->kept.data, count = 0;
    (void)err;
    for (int64_t k = 0; k < nclaims; k++) {
        int64_t row = kept[k];
        kept[count] = first_row + row; /* written always, kept when it is the first */
        count +=
            atomic_load_explicit(&slots[keys[row] - min], memory_order_relaxed) == position + row;
    }
    range->kept.nrows = count;
    return DK_OK;
}

static dk_status choose_by_slots(const struct parallel *parallel, struct row_ranges *ranges,
                                 struct kept_rows *out)
{
    DK_TRY(parallel_run(parallel, ranges->count, claim_slots, ranges, NULL));
    DK_TRY(parallel_run(parallel, ranges->count, list_first_rows, ranges, NULL));
    for (const struct row_range *range = ranges->all; range < ranges->all + ranges->count;
         range++) {
        const struct view rows = vec_view(&range->kept);
        if (!range->first_row)
            DK_TRY(vec_reset(&out[range->table].rows, 0));
        DK_TRY(vec_append_view(&out[range->table].rows, &rows));
    }
    return DK_OK;
}

dk_status dense_keys_choose(const struct parallel *parallel, const struct distinct_input *input,
                            struct dense_set range, struct kept_rows *out)
{
    struct row_ranges ranges;
    if (parallel->nthreads < SLOT_THREADS_MIN || range.nrows < SLOT_THREADS_MIN * RANGE_ROWS ||
        range.nrows >= UINT32_MAX || range.max - range.min >= range.nrows)
        return choose_by_bitmap(input, range, out);
    DK_TRY(ranges_open(input, &ranges));
    size_t nbytes = (size_t)(range.max - range.min + 1) * sizeof(*ranges.slots);
    void *slots = memory_alloc_bulk(ranges.memory, nbytes);
    ranges.min = range.min;
    ranges.slots = slots ? memset(slots, 0xff, nbytes) : NULL;
    dk_status status = slots ? choose_by_slots(parallel, &ranges, out) : DK_ENOMEM;
    memory_free(ranges.memory, slots, nbytes);
    ranges_close(&ranges);
    return status;
}
