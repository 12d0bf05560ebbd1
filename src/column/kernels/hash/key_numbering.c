#include "column/kernels/hash/key_numbering.h"

#include "column/kernels/join/align.h"
#include "column/kernels/aggregate/group_index.h"
#include "column/kernels/sort/row_key_number.h"

/* Keys that are written at a time. */
#define CHUNK 4096
/* A list with more than a fourth of the rows costs more than it saves. */
#define ROWS_A_VALUE 4

/* A column: its values in the order in which they were met, and which of them each row has. */
struct numbered_column {
    struct group_index values;
    struct vec numbers;
    bool has_missing;
};

struct key_numbering {
    struct memory *memory;
    int32_t ncolumns;
    bool keeps_missing;
    int64_t nrows_expected;
    struct numbered_column *columns;
};

/* Of g values that come as they like, r rows have r * r / 2 g that are no new ones, while these are
 * the exception. Later nearly all have been met. */
bool key_numbering_suits(int64_t nrows, int64_t nvalues, int64_t nmore)
{
    int64_t nrepeated = nrows - nvalues;
    double count = (double)nvalues;
    if (nrepeated <= 0)
        return false;
    if (nrepeated < nvalues)
        count = (double)nrows * (double)nrows / (2 * (double)nrepeated);
    return ROWS_A_VALUE * count <= (double)nmore;
}

void key_numbering_free(struct key_numbering *keys)
{
    if (!keys)
        return;
    size_t ncolumns = (size_t)keys->ncolumns;
    for (size_t k = 0; keys->columns && k < ncolumns; k++) {
        if (!keys->columns[k].values.memory)
            continue;
        group_index_deinit(&keys->columns[k].values);
        vec_deinit(&keys->columns[k].numbers);
    }
    memory_free(keys->memory, keys->columns, ncolumns * sizeof(*keys->columns));
    memory_free(keys->memory, keys, sizeof(*keys));
}

static dk_status init_columns(struct key_numbering *keys, const struct view *columns)
{
    keys->columns = memory_calloc(keys->memory, (size_t)keys->ncolumns * sizeof(*keys->columns));
    if (!keys->columns)
        return DK_ENOMEM;
    for (int32_t k = 0; k < keys->ncolumns; k++) {
        struct numbered_column *column = &keys->columns[k];
        vec_init(&column->numbers, keys->memory, DK_UINT32);
        dk_type type = columns[k].type;
        DK_TRY(group_index_init(&column->values, keys->memory,
                                type_is_temporal(type) ? type_base(type) : type));
        DK_TRY(vec_reserve(&column->numbers, keys->nrows_expected));
    }
    return DK_OK;
}

dk_status key_numbering_new(struct memory *memory, const struct view *columns, int32_t ncolumns,
                            bool keeps_missing, int64_t nrows, struct key_numbering **out)
{
    struct key_numbering *keys = memory_alloc(memory, sizeof(*keys));
    *out = NULL;
    if (!keys)
        return DK_ENOMEM;
    *keys = (struct key_numbering){.memory = memory,
                                   .ncolumns = ncolumns,
                                   .keeps_missing = keeps_missing,
                                   .nrows_expected = nrows};
    dk_status status = init_columns(keys, columns);
    if (status == DK_OK)
        *out = keys;
    else
        key_numbering_free(keys);
    return status;
}

int32_t key_numbering_ncolumns(const struct key_numbering *keys)
{
    return keys->ncolumns;
}

static dk_status add_column(struct numbered_column *column, const struct view *view)
{
    DK_TRY(group_index_begin(&column->values, view));
    DK_TRY(vec_reserve(&column->numbers, column->numbers.nrows + view->nrows));
    uint32_t *numbers = (uint32_t *)column->numbers.data + column->numbers.nrows, any = 0;
    for (int64_t start = 0; start < view->nrows; start += GROUP_BLOCK) {
        int64_t left = view->nrows - start;
        struct view block = view_slice(view, start, left < GROUP_BLOCK ? left : GROUP_BLOCK);
        DK_TRY(group_index_scatter(&column->values, &block, NULL, numbers + start));
    }
    for (int64_t i = 0; i < view->nrows; i++)
        any |= numbers[i] == GROUP_NONE;
    column->has_missing |= any;
    column->numbers.nrows += view->nrows;
    return DK_OK;
}

dk_status key_numbering_add(struct key_numbering *keys, const struct view *columns)
{
    for (int32_t k = 0; k < keys->ncolumns; k++)
        DK_TRY(add_column(&keys->columns[k], &columns[k]));
    return DK_OK;
}

dk_status key_numbering_add_keys(struct key_numbering *keys, const struct view *texts)
{
    dk_type types[ROW_KEY_MAX];
    struct column *columns[ROW_KEY_MAX];
    for (int32_t k = 0; k < keys->ncolumns; k++)
        types[k] = keys->columns[k].values.type;
    DK_TRY(row_key_unpack(keys->memory, texts, types, keys->ncolumns, columns, NULL));
    dk_status status = DK_OK;
    for (int32_t k = 0; k < keys->ncolumns; k++) {
        if (status == DK_OK)
            status = add_column(&keys->columns[k], &columns[k]->view);
        column_unref(columns[k]);
    }
    return status;
}

/* ---- as keys ---- */

/* The values of rows from `start` on. */
static dk_status take_column(const struct numbered_column *column, const struct column *values,
                             int64_t start, int64_t n, struct column **out)
{
    int64_t rows[CHUNK];
    const uint32_t *numbers = (const uint32_t *)column->numbers.data + start;
    for (int64_t i = 0; i < n; i++)
        rows[i] = numbers[i] == GROUP_NONE ? -1 : (int64_t)numbers[i];
    return column_take(values->memory, &values->view, rows, n, out, NULL);
}

static dk_status write_chunk(const struct key_numbering *keys, struct column *const *values,
                             int64_t start, int64_t n, struct vec *out)
{
    struct column *taken[ROW_KEY_MAX];
    const struct view *views[ROW_KEY_MAX];
    int32_t count = 0;
    dk_status status = DK_OK;
    for (; count < keys->ncolumns && status == DK_OK; count++) {
        taken[count] = NULL;
        status = take_column(&keys->columns[count], values[count], start, n, &taken[count]);
        views[count] = taken[count] ? &taken[count]->view : NULL;
    }
    if (status == DK_OK)
        status = row_key_append(views, keys->ncolumns, keys->keeps_missing, out, NULL);
    while (count > 0)
        column_unref(taken[--count]);
    return status;
}

dk_status key_numbering_write(const struct key_numbering *keys, int64_t nrows, struct vec *out)
{
    struct column *values[ROW_KEY_MAX];
    int32_t count = 0;
    dk_status status = DK_OK;
    for (; count < keys->ncolumns && status == DK_OK; count++) {
        values[count] = NULL;
        status = group_index_column(&keys->columns[count].values, &values[count]);
    }
    for (int64_t start = 0; start < nrows && status == DK_OK; start += CHUNK) {
        int64_t left = nrows - start;
        status = write_chunk(keys, values, start, left < CHUNK ? left : CHUNK, out);
    }
    while (count > 0)
        column_unref(values[--count]);
    return status;
}

/* ---- as numbers ---- */

/* The parts of keys that the values of a column are, and that of a missing one if rows have it. */
static dk_status write_parts(const struct key_numbering *keys, int32_t k, struct vec *out)
{
    const struct numbered_column *column = &keys->columns[k];
    const char missing = KEY_MISSING;
    struct column *values = NULL;
    DK_TRY(group_index_column(&column->values, &values));
    const struct view *view = &values->view;
    dk_status status = row_key_pack(&view, 1, false, out, NULL);
    column_unref(values);
    if (status == DK_OK && column->has_missing && keys->keeps_missing)
        status = vec_append_text(out, &missing, 1);
    return status;
}

/* Appends the sorted parts of a column, and writes the place of each by its number. A row without a
 * value has the number behind those of all values. */
static dk_status sort_parts(const struct key_numbering *keys, int32_t k, struct vec *parts,
                            uint64_t *places)
{
    struct vec texts;
    struct column *sorted = NULL;
    int64_t *order = NULL;
    size_t room = (size_t)keys->columns[k].values.count + 1;
    vec_init(&texts, keys->memory, DK_TEXT);
    dk_status status = write_parts(keys, k, &texts);
    struct view view = vec_view(&texts);
    places[room - 1] = KEY_NUMBER_NONE;
    if (status == DK_OK) {
        order = memory_alloc(keys->memory, room * sizeof(*order));
        status = order ? argsort(keys->memory, &view, order) : DK_ENOMEM;
    }
    if (status == DK_OK)
        status = column_take(keys->memory, &view, order, view.nrows, &sorted, NULL);
    if (status == DK_OK) {
        status = vec_append_view(parts, &sorted->view);
        for (int64_t i = 0; i < view.nrows; i++)
            places[order[i]] = (uint64_t)i;
    }
    column_unref(sorted);
    memory_free(keys->memory, order, room * sizeof(*order));
    vec_deinit(&texts);
    return status;
}

/* Adds the digits of a column to the numbers. */
static void add_digits(const struct numbered_column *column, const uint64_t *places, int shift,
                       uint64_t *numbers)
{
    const uint32_t *values = column->numbers.data;
    uint32_t count = column->values.count;
    for (int64_t i = 0; i < column->numbers.nrows; i++) {
        uint64_t place = places[values[i] < count ? values[i] : count];
        numbers[i] |= place == KEY_NUMBER_NONE ? place : place << shift;
    }
}

/* `places` has those of all columns, one after another. */
static dk_status write_numbers(const struct key_numbering *keys, const struct key_lists *lists,
                               const uint64_t *places, struct column **out)
{
    struct vec numbers;
    int64_t nrows = keys->columns[0].numbers.nrows;
    vec_init(&numbers, keys->memory, DK_UINT64);
    dk_status status = vec_reset(&numbers, nrows);
    if (status == DK_OK) {
        memset(numbers.data, 0, (size_t)nrows * sizeof(uint64_t));
        for (int32_t k = 0; k < keys->ncolumns; k++) {
            add_digits(&keys->columns[k], places, lists->shifts[k], numbers.data);
            places += keys->columns[k].values.count + 1;
        }
        status = vec_freeze(&numbers, out);
    }
    vec_deinit(&numbers);
    return status;
}

static dk_status finish(const struct key_numbering *keys, uint64_t *places, struct vec *texts,
                        struct column **parts, int64_t *starts, struct column **numbers)
{
    struct key_lists lists;
    uint64_t *at = places;
    starts[0] = 0;
    for (int32_t k = 0; k < keys->ncolumns; k++) {
        DK_TRY(sort_parts(keys, k, texts, at));
        starts[k + 1] = texts->nrows;
        at += keys->columns[k].values.count + 1;
    }
    DK_TRY(vec_freeze(texts, parts));
    if (key_lists_open(&(*parts)->view, starts, keys->ncolumns, &lists))
        return write_numbers(keys, &lists, places, numbers);
    column_unref(*parts);
    *parts = NULL;
    return DK_OK;
}

dk_status key_numbering_finish(const struct key_numbering *keys, struct column **parts,
                               int64_t *starts, struct column **numbers)
{
    size_t nplaces = 0;
    struct vec texts;
    *parts = *numbers = NULL;
    for (int32_t k = 0; k < keys->ncolumns; k++)
        nplaces += (size_t)keys->columns[k].values.count + 1;
    uint64_t *places = memory_alloc(keys->memory, nplaces * sizeof(*places));
    if (!places)
        return DK_ENOMEM;
    vec_init(&texts, keys->memory, DK_TEXT);
    dk_status status = finish(keys, places, &texts, parts, starts, numbers);
    vec_deinit(&texts);
    memory_free(keys->memory, places, nplaces * sizeof(*places));
    if (status != DK_OK) {
        column_unref(*parts);
        *parts = NULL;
    }
    return status;
}
