/* What regrouping costs: splitting rows of two 8-byte columns into parts by random keys, beside
 * copying them, and finding the order of 8-byte keys. One thread; prints an object a line.
 *
 *     bench_column_sort [ROWS] [ROWS A PARTITION]
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "column/kernels/sort/split.h"

/* Of a core, so that it does not matter what else the machine does. */
static double core_seconds(void)
{
    struct timespec time;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

struct data {
    struct memory *memory;
    struct column *keys;
    dk_table *table; /* the keys twice */
};

static uint64_t next_random(uint64_t *state)
{
    *state ^= *state << 13;
    *state ^= *state >> 7;
    *state ^= *state << 17;
    return *state;
}

static struct column *random_keys(struct memory *memory, int64_t nrows, uint64_t seed)
{
    struct buffer *buffer = buffer_new(memory, (size_t)nrows * sizeof(uint64_t));
    if (!buffer)
        exit(1);
    for (int64_t i = 0; i < nrows; i++)
        ((uint64_t *)buffer->data)[i] = next_random(&seed) >> 1;
    struct column *column = column_new(memory, DK_INT64, nrows, buffer, NULL, NULL, NULL);
    if (!column)
        exit(1);
    return column;
}

static struct data make_data(int64_t nrows)
{
    struct data data = {.memory = memory_new(NULL, 0)};
    data.keys = random_keys(data.memory, nrows, 88172645463325252u);
    struct column *columns[] = {data.keys, data.keys};
    if (table_new(data.memory, nrows, 2, NULL, columns, NULL, NULL, false, &data.table) != DK_OK)
        exit(1);
    return data;
}

/* Bounds at equal distances. */
static struct column *even_bounds(struct memory *memory, int64_t nparts)
{
    struct column *bounds = random_keys(memory, nparts - 1, 1);
    for (int64_t i = 1; i < nparts; i++)
        ((int64_t *)bounds->data->data)[i - 1] = INT64_MAX / nparts * i;
    return bounds;
}

static double split_seconds(const struct data *data, int64_t nparts, int64_t partition_nrows)
{
    struct ordering ordering = {.nkeys = 1};
    struct column *keys = even_bounds(data->memory, nparts);
    struct bounds bounds = {.count = nparts - 1, .keys = &keys};
    int64_t *starts = malloc((size_t)(nparts + 1) * sizeof *starts);
    double begin = core_seconds();
    for (int64_t row = 0; row < data->table->nrows; row += partition_nrows) {
        dk_table *partition = NULL, *parts = NULL;
        int64_t left = data->table->nrows - row;
        if (!starts ||
            table_window(data->table, row, left < partition_nrows ? left : partition_nrows,
                         &partition) != DK_OK ||
            split_table(&ordering, partition, &bounds, 0, starts, &parts, NULL) != DK_OK)
            exit(1);
        dk_table_unref(partition);
        dk_table_unref(parts);
    }
    double seconds = core_seconds() - begin;
    free(starts);
    column_unref(keys);
    return seconds;
}

static double copy_seconds(const struct data *data, int64_t partition_nrows)
{
    const char *from = data->keys->view.data;
    size_t nbytes = (size_t)data->table->nrows * sizeof(int64_t);
    size_t step = (size_t)partition_nrows * sizeof(int64_t);
    char *to = malloc(step);
    if (!to)
        exit(1);
    double begin = core_seconds();
    for (size_t at = 0; at < nbytes; at += step) {
        for (int column = 0; column < 2; column++) {
            memcpy(to, from + at, nbytes - at < step ? nbytes - at : step);
            __asm__ volatile("" : : "r"(to) : "memory"); /* so that no copy is left out */
        }
    }
    double seconds = core_seconds() - begin;
    free(to);
    return seconds;
}

static double sort_seconds(const struct data *data)
{
    struct ordering ordering = {.nkeys = 1};
    int64_t *rows = malloc((size_t)data->table->nrows * sizeof *rows);
    double begin = core_seconds();
    if (!rows ||
        ordering_sort(data->memory, &ordering, &data->keys, data->table->nrows, rows) != DK_OK)
        exit(1);
    double seconds = core_seconds() - begin;
    free(rows);
    return seconds;
}

int main(int argc, char **argv)
{
    int64_t nrows = argc > 1 ? atoll(argv[1]) : 6000000;
    int64_t partition_nrows = argc > 2 ? atoll(argv[2]) : 125000;
    struct data data = make_data(nrows);
    for (int64_t nparts = 16; nparts <= 1024; nparts = nparts == 256 ? 1024 : nparts * 16)
        printf("{\"name\": \"split into %lld\", \"seconds\": %.6f}\n", (long long)nparts,
               split_seconds(&data, nparts, partition_nrows));
    printf("{\"name\": \"copy\", \"seconds\": %.6f}\n", copy_seconds(&data, partition_nrows));
    printf("{\"name\": \"order of the keys\", \"seconds\": %.6f}\n", sort_seconds(&data));
    dk_table_unref(data.table);
    column_unref(data.keys);
    memory_close(data.memory);
    return 0;
}
