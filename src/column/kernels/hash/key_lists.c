#include "column/kernels/hash/key_lists.h"

#include <string.h>

#include "column/kernels/join/align.h"
#include "column/kernels/hash/text_index.h"

/* Rows whose parts are looked up before the first of their keys is written. */
#define CHUNK 256
/* So many rows before its turn a part is fetched. */
#define ROWS_AHEAD 16

static int bits_of(uint64_t value)
{
    return value ? 64 - __builtin_clzll(value) : 0;
}

bool key_lists_open(const struct view *parts, const int64_t *starts, int32_t ncolumns,
                    struct key_lists *out)
{
    int shift = 0;
    *out = (struct key_lists){.ncolumns = ncolumns, .parts = *parts};
    if (ncolumns < 1 || ncolumns > ROW_KEY_MAX || parts->type != DK_TEXT || parts->validity ||
        starts[0] != 0 || starts[ncolumns] != parts->nrows)
        return false;
    for (int32_t k = ncolumns - 1; k >= 0; k--) {
        int64_t count = starts[k + 1] - starts[k];
        if (count < 1 || count > UINT32_MAX)
            return false;
        int nbits = bits_of((uint64_t)count - 1);
        out->shifts[k] = shift;
        out->masks[k] = (UINT64_C(1) << nbits) - 1;
        shift += nbits;
        if (shift > KEY_NUMBER_BITS)
            return false;
    }
    memcpy(out->starts, starts, ((size_t)ncolumns + 1) * sizeof(*starts));
    return true;
}

/* Which part of column `k` a number has. One that no key has is taken for the first. */
static inline int64_t part_of(const struct key_lists *lists, int32_t k, uint64_t number)
{
    int64_t digit = (int64_t)(number >> lists->shifts[k] & lists->masks[k]);
    int64_t start = lists->starts[k], count = lists->starts[k + 1] - start;
    return start + (digit < count ? digit : 0);
}

/* ---- keys ---- */

/* Writes where each of `n` keys ends, the first of which begins at `end`. */
static void measure(const struct key_lists *lists, const uint64_t *numbers, int64_t n, int64_t end,
                    int64_t *ends)
{
    const int64_t *offsets = lists->parts.offsets;
    int64_t nbytes[CHUNK] = {0};
    for (int32_t k = 0; k < lists->ncolumns; k++) {
        for (int64_t i = 0; i < n; i++) {
            int64_t part = part_of(lists, k, numbers[i]);
            nbytes[i] += offsets[part + 1] - offsets[part];
        }
    }
    for (int64_t i = 0; i < n; i++) {
        end += numbers[i] == KEY_NUMBER_NONE ? 0 : nbytes[i];
        ends[i] = end;
    }
}

/* Short parts are copied as 16 bytes, of which what follows overwrites the rest; there is room. */
static void copy_parts(const struct key_lists *lists, uint64_t number, char *to)
{
    const char *pool = lists->parts.data;
    const int64_t *offsets = lists->parts.offsets;
    int64_t last = offsets[lists->parts.nrows] - 16;
    for (int32_t k = 0; k < lists->ncolumns; k++) {
        int64_t part = part_of(lists, k, number), at = offsets[part];
        size_t nbytes = (size_t)(offsets[part + 1] - at);
        if (nbytes <= 16 && at <= last)
            memcpy(to, pool + at, 16);
        else
            memcpy(to, pool + at, nbytes);
        to += nbytes;
    }
}

static dk_status write_chunk(const struct key_lists *lists, const uint64_t *numbers, int64_t n,
                             struct vec *out)
{
    int64_t *ends = out->offsets + out->nrows + 1, start = (int64_t)out->pool_nbytes;
    measure(lists, numbers, n, start, ends);
    DK_TRY(vec_reserve_text(out, (size_t)(ends[n - 1] - start) + 16));
    for (int64_t i = 0; i < n; i++) {
        if (numbers[i] == KEY_NUMBER_NONE)
            vec_set_null(out, out->nrows + i);
        else
            copy_parts(lists, numbers[i], (char *)out->data + start);
        start = ends[i];
    }
    out->pool_nbytes = (size_t)start;
    out->nrows += n;
    return DK_OK;
}

/* The same with parts that are all short: nothing has to be measured before. */
static dk_status write_cells(const struct key_lists *lists, const uint64_t *numbers, int64_t n,
                             struct vec *out)
{
    size_t longest = (size_t)lists->ncolumns * sizeof(lists->cells->bytes);
    DK_TRY(vec_reserve_text(out, (size_t)n * longest + sizeof(*lists->cells)));
    char *pool = out->data, *to = pool + out->pool_nbytes;
    int64_t *ends = out->offsets + out->nrows + 1;
    for (int64_t i = 0; i < n; i++) {
        bool is_missing = numbers[i] == KEY_NUMBER_NONE;
        for (int32_t k = 0; k < lists->ncolumns && i + ROWS_AHEAD < n; k++)
            __builtin_prefetch(&lists->cells[part_of(lists, k, numbers[i + ROWS_AHEAD])]);
        if (is_missing)
            vec_set_null(out, out->nrows + i);
        for (int32_t k = 0; k < lists->ncolumns && !is_missing; k++) {
            const struct key_cell *cell = &lists->cells[part_of(lists, k, numbers[i])];
            memcpy(to, cell, sizeof(*cell));
            to += cell->nbytes;
        }
        ends[i] = to - pool;
    }
    out->pool_nbytes = (size_t)(to - pool);
    out->nrows += n;
    return DK_OK;
}

dk_status key_lists_write(const struct key_lists *lists, const uint64_t *numbers, int64_t nrows,
                          struct vec *out)
{
    size_t before = out->pool_nbytes;
    DK_TRY(vec_reserve(out, out->nrows + nrows));
    for (int64_t start = 0; start < nrows; start += CHUNK) {
        int64_t left = nrows - start, n = left < CHUNK ? left : CHUNK;
        if (start == CHUNK) /* the first ones tell how long the others are */
            DK_TRY(vec_reserve_text(out, (out->pool_nbytes - before + 64) / CHUNK * (size_t)left));
        DK_TRY(lists->cells ? write_cells(lists, numbers + start, n, out)
                            : write_chunk(lists, numbers + start, n, out));
    }
    return DK_OK;
}

/* < 0, 0 or > 0 as a part is before, at or behind the beginning of a key. No part begins another.
 */
static int compare_part(const struct view *parts, int64_t i, const char *key, size_t nbytes)
{
    size_t own = (size_t)(parts->offsets[i + 1] - parts->offsets[i]);
    return memcmp((const char *)parts->data + parts->offsets[i], key, own < nbytes ? own : nbytes);
}

uint64_t key_lists_place(const struct key_lists *lists, const struct view *keys, int64_t row)
{
    const struct view *parts = &lists->parts;
    const char *key = (const char *)keys->data + keys->offsets[row];
    const char *end = (const char *)keys->data + keys->offsets[row + 1];
    uint64_t number = 0;
    for (int32_t k = 0; k < lists->ncolumns; k++) {
        int64_t from = lists->starts[k], to = lists->starts[k + 1];
        while (from < to) {
            int64_t middle = from + (to - from) / 2;
            if (compare_part(parts, middle, key, (size_t)(end - key)) < 0)
                from = middle + 1;
            else
                to = middle;
        }
        /* Behind the last part of a list, the digit before is one more. */
        number += (uint64_t)(from - lists->starts[k]) << lists->shifts[k];
        if (from == lists->starts[k + 1] || compare_part(parts, from, key, (size_t)(end - key)))
            return number;
        key += parts->offsets[from + 1] - parts->offsets[from];
    }
    return number;
}

/* ---- several lists ---- */

/* Numbers the parts of column `k` of all lists, equal ones alike. */
static dk_status number_parts(const struct key_lists *const *all, size_t count, int32_t k,
                              struct text_index *index, uint32_t *digits)
{
    for (size_t i = 0; i < count; i++) {
        int64_t start = all[i]->starts[k];
        struct view parts = view_slice(&all[i]->parts, start, all[i]->starts[k + 1] - start);
        DK_TRY(text_index_scatter(index, &parts, NULL, digits + start));
        digits += all[i]->parts.nrows;
    }
    return DK_OK;
}

/* Makes the numbers of parts their places in the sorted list, which is appended to `out`. */
static dk_status sort_parts(const struct key_lists *const *all, size_t count, int32_t k,
                            const struct view *parts, uint32_t *digits, struct vec *out)
{
    size_t nparts = (size_t)parts->nrows;
    int64_t *order = memory_alloc(out->memory, nparts * sizeof(*order));
    uint32_t *places = memory_alloc(out->memory, nparts * sizeof(*places));
    struct column *sorted = NULL;
    dk_status status = order && places ? argsort(out->memory, parts, order) : DK_ENOMEM;
    if (status == DK_OK)
        status = column_take(out->memory, parts, order, parts->nrows, &sorted, NULL);
    if (status == DK_OK) {
        status = vec_append_view(out, &sorted->view);
        for (size_t i = 0; i < nparts; i++)
            places[order[i]] = (uint32_t)i;
        for (size_t i = 0; i < count; digits += all[i++]->parts.nrows)
            for (int64_t part = all[i]->starts[k]; part < all[i]->starts[k + 1]; part++)
                digits[part] = places[digits[part]];
    }
    column_unref(sorted);
    memory_free(out->memory, order, nparts * sizeof(*order));
    memory_free(out->memory, places, nparts * sizeof(*places));
    return status;
}

static dk_status unite_column(const struct key_lists *const *all, size_t count, int32_t k,
                              uint32_t *digits, struct vec *out)
{
    struct text_index index;
    dk_status status = text_index_init(&index, out->memory);
    if (status == DK_OK)
        status = number_parts(all, count, k, &index, digits);
    struct view parts = vec_view(&index.texts);
    if (status == DK_OK)
        status = sort_parts(all, count, k, &parts, digits, out);
    text_index_deinit(&index);
    return status;
}

/* Copies the parts into cells, unless some are too long for that. */
static dk_status make_cells(struct key_union *all)
{
    const struct view *parts = &all->parts->view;
    const char *pool = parts->data;
    const int64_t *offsets = parts->offsets;
    for (int64_t i = 0; i < parts->nrows; i++)
        if (offsets[i + 1] - offsets[i] > (int64_t)sizeof(all->cells->bytes))
            return DK_OK;
    all->cells = memory_alloc_bulk(all->memory, (size_t)parts->nrows * sizeof(*all->cells));
    if (!all->cells)
        return DK_ENOMEM;
    for (int64_t i = 0; i < parts->nrows; i++) {
        size_t nbytes = (size_t)(offsets[i + 1] - offsets[i]);
        all->cells[i].nbytes = (uint8_t)nbytes;
        memcpy(all->cells[i].bytes, pool + offsets[i], nbytes);
    }
    all->lists.cells = all->cells;
    return DK_OK;
}

dk_status key_union_make(struct memory *memory, const struct key_lists *const *all, size_t count,
                         struct key_union *out)
{
    int64_t starts[ROW_KEY_MAX + 1] = {0};
    int32_t ncolumns = all[0]->ncolumns;
    struct vec parts;
    *out = (struct key_union){.memory = memory};
    for (size_t i = 0; i < count; i++)
        out->ndigits += (size_t)all[i]->parts.nrows;
    out->digits = memory_alloc_bulk(memory, out->ndigits * sizeof(*out->digits));
    if (!out->digits)
        return DK_ENOMEM;
    vec_init(&parts, memory, DK_TEXT);
    dk_status status = DK_OK;
    for (int32_t k = 0; k < ncolumns && status == DK_OK; k++) {
        status = unite_column(all, count, k, out->digits, &parts);
        starts[k + 1] = parts.nrows;
    }
    if (status == DK_OK)
        status = vec_freeze(&parts, &out->parts);
    vec_deinit(&parts);
    DK_TRY(status);
    if (key_lists_open(&out->parts->view, starts, ncolumns, &out->lists))
        return make_cells(out);
    out->lists.ncolumns = 0;
    return DK_OK;
}

void key_union_drop(struct key_union *all)
{
    if (all->cells)
        memory_free(all->memory, all->cells, (size_t)all->parts->view.nrows * sizeof(*all->cells));
    column_unref(all->parts);
    memory_free(all->memory, all->digits, all->ndigits * sizeof(*all->digits));
}

void key_union_translate(const struct key_union *all, const struct key_lists *lists, size_t first,
                         const uint64_t *numbers, int64_t nrows, uint64_t *out)
{
    const uint32_t *digits = all->digits + first;
    for (int64_t i = 0; i < nrows; i++) {
        uint64_t number = 0;
        for (int32_t k = 0; k < lists->ncolumns; k++)
            number |= (uint64_t)digits[part_of(lists, k, numbers[i])] << all->lists.shifts[k];
        out[i] = number;
    }
}
