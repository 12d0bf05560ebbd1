#include "io/parquet/deleted.h"

#include "io/parquet/write.h"

bool parquet_deleted_are_valid(const struct parquet_deleted *deleted, int64_t nrows)
{
    int64_t last = -1;
    for (int64_t i = 0; i < deleted->count; last = deleted->positions[i++]) {
        if (deleted->positions[i] <= last)
            return false;
    }
    return last < nrows;
}

static int64_t count_before(const struct parquet_deleted *deleted, int64_t row)
{
    int64_t low = 0, high = deleted->count;
    while (low < high) {
        int64_t middle = low + (high - low) / 2;
        if (deleted->positions[middle] < row)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

int64_t parquet_count_live(const struct parquet_deleted *deleted, int64_t begin, int64_t end)
{
    return end - begin - (count_before(deleted, end) - count_before(deleted, begin));
}

void parquet_list_live(const struct parquet_deleted *deleted, int64_t begin, int64_t end,
                       int32_t *out)
{
    int64_t next = count_before(deleted, begin), last = count_before(deleted, end);
    for (int64_t row = begin; row < end; row++, next++) {
        int64_t stop = next < last ? deleted->positions[next] : end;
        for (; row < stop; row++)
            *out++ = (int32_t)(row - begin);
    }
}

void parquet_deleted_put(const struct parquet_deleted *deleted, struct writer *out)
{
    writer_u64(out, (uint64_t)deleted->count);
    for (int64_t i = 0, last = 0; i < deleted->count; last = deleted->positions[i++])
        writer_varint(out, (uint64_t)(deleted->positions[i] - last));
}

dk_status parquet_deleted_get(struct arena *arena, struct cursor *in, int64_t nrows,
                              struct parquet_deleted *out)
{
    uint64_t count = cursor_u64(in), position = 0;
    in->overrun |= count > cursor_left(in);
    if (in->overrun)
        return DK_OK;
    int64_t *positions = arena_alloc(arena, count * sizeof(*positions));
    if (!positions)
        return DK_ENOMEM;
    for (uint64_t i = 0; i < count; i++)
        positions[i] = (int64_t)(position += cursor_varint(in));
    *out = (struct parquet_deleted){positions, (int64_t)count};
    in->overrun |= !parquet_deleted_are_valid(out, nrows);
    return DK_OK;
}
