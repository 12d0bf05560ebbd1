#include "column/kernels/hash/equal_runs.h"

#include <string.h>

#include "column/kernels/elementwise/validity.h"
#include "column/kernels/strings/words.h"

/* So many rows decide whether the others are compared. */
#define TRIAL_ROWS   64
#define RUN_ROWS_MIN 3

/* With a constant width the comparison is one instruction. */
static inline void mark_changes(const void *values, size_t width, int64_t n,
                                uint8_t *restrict begins)
{
    const char *before = values;
    for (int64_t i = 1; i < n; i++, before += width)
        begins[i] |= memcmp(before, before + width, width) != 0;
}

static void mark_changed_strings(const struct view *column, int64_t n, uint8_t *begins)
{
    for (int64_t i = 1; i < n; i++) {
        struct word a = word_at(column, i - 1), b = word_at(column, i);
        begins[i] = begins[i] || a.nbytes != b.nbytes ||
                    (a.nbytes && memcmp(a.bytes, b.bytes, a.nbytes) != 0);
    }
}

static void mark_column(const struct view *column, int64_t n, uint8_t *begins)
{
    size_t width = type_nbytes(column->type);
    uint8_t valid[GROUP_BLOCK];
    if (column->type == DK_TEXT)
        mark_changed_strings(column, n, begins);
    else if (width == 8)
        mark_changes(column->data, 8, n, begins);
    else if (width == 4)
        mark_changes(column->data, 4, n, begins);
    else if (width == 2)
        mark_changes(column->data, 2, n, begins);
    else if (width == 1)
        mark_changes(column->data, 1, n, begins);
    else
        memset(begins, 1, (size_t)n);
    if (column->validity) {
        validity_bytes(column, 0, n, valid);
        mark_changes(valid, 1, n, begins);
    }
}

static bool has_runs(const struct view *columns, int32_t ncolumns, int64_t n, uint8_t *begins)
{
    int32_t nruns = 0;
    memset(begins, 0, (size_t)n);
    begins[0] = 1;
    for (int32_t i = 0; i < ncolumns; i++)
        mark_column(&columns[i], n, begins);
    for (int64_t i = 0; i < n; i++)
        nruns += begins[i];
    return nruns <= n / RUN_ROWS_MIN;
}

bool equal_runs_find(const struct view *columns, int32_t ncolumns, uint8_t *begins)
{
    return columns->nrows >= 4 * TRIAL_ROWS && has_runs(columns, ncolumns, TRIAL_ROWS, begins) &&
           has_runs(columns, ncolumns, columns->nrows, begins);
}
