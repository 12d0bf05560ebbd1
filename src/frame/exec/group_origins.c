#include "frame/exec/group_origins.h"

#include "column/kernels/join/align.h"
#include "column/kernels/join/key_range.h"

/* So many keys tell where the ranges begin. */
#define SAMPLE_ROWS 4096

static void set_origin(struct origins *origins, size_t i, dk_table *table, size_t partial,
                       const uint64_t *numbers)
{
    const struct key_lists *lists = &origins->partials->all[partial].lists;
    origins->parts[i] = (struct table_rows){.table = table};
    origins->keys[i] =
        (struct origin_keys){lists->ncolumns ? lists : NULL, numbers, partial, .are_sorted = false};
}

static dk_status list_origins(const struct partials *partials, struct origins *out)
{
    *out = (struct origins){.partials = partials,
                            .memory = partials->memory,
                            .nstates = partials->count,
                            .lists = {.memory = partials->memory}};
    out->count = partials->count;
    for (size_t i = 0; i < partials->count; i++)
        out->count += partials->all[i].rows != NULL;
    vec_init(&out->rows, out->memory, DK_INT64);
    out->parts = memory_alloc(out->memory, out->count * sizeof(*out->parts));
    out->keys = memory_calloc(out->memory, out->count * sizeof(*out->keys));
    if (!out->parts || !out->keys)
        return DK_ENOMEM;
    size_t nloose = 0;
    for (size_t i = 0; i < partials->count; i++) {
        const struct partial *partial = &partials->all[i];
        set_origin(out, i, partial->tables[0], i, partial->state_numbers);
        out->keys[i].are_sorted = partial->is_sorted;
        if (!partial->rows)
            continue;
        size_t loose = out->nstates + nloose++;
        set_origin(out, loose, partial->rows, i, partial->rows->columns[0]->view.data);
        out->keys[loose].are_sorted = partial->is_sorted;
    }
    return DK_OK;
}

void origins_close(struct origins *origins)
{
    for (size_t i = 0; origins->keys && i < origins->count; i++) {
        dk_table_unref(origins->keys[i].own_rows);
        column_unref(origins->keys[i].own_numbers);
    }
    memory_free(origins->memory, origins->parts, origins->count * sizeof(*origins->parts));
    memory_free(origins->memory, origins->keys, origins->count * sizeof(*origins->keys));
    vec_deinit(&origins->rows);
    column_unref(origins->sample);
    key_union_drop(&origins->lists);
}

/* Appends rows of an origin to the list, which has room for one more than there are. */
typedef int64_t list_rows(const void *self, const struct origins *origins, size_t origin,
                          int64_t *rows);

static dk_status choose_listed(struct origins *origins, size_t i, list_rows *list, const void *self)
{
    struct table_rows *part = &origins->parts[i];
    struct vec *rows = &origins->rows;
    DK_TRY(vec_reserve(rows, rows->nrows + part->table->nrows + 1));
    part->nrows = list(self, origins, i, (int64_t *)rows->data + rows->nrows);
    part->start = -1;
    rows->nrows += part->nrows;
    return DK_OK;
}

/* Lets each origin know where its rows are, once the list stays where it is. */
static void find_listed(struct origins *origins)
{
    const int64_t *rows = origins->rows.data;
    for (size_t i = 0; i < origins->count; i++) {
        struct table_rows *part = &origins->parts[i];
        part->rows = part->start < 0 ? rows : NULL;
        rows += part->start < 0 ? part->nrows : 0;
    }
}

static int64_t list_some(const void *self, const struct origins *origins, size_t origin,
                         int64_t *rows)
{
    const int64_t *step = self;
    int64_t count = 0;
    for (int64_t row = 0; row < origins->parts[origin].table->nrows; row += *step)
        rows[count++] = row;
    return count;
}

/* Of keys that are numbers, those in a range are, too: [from, to). */
static void find_numbers(const struct key_range *range, const struct key_lists *lists,
                         uint64_t *from, uint64_t *to)
{
    *from = range->from < 0 ? 0 : key_lists_place(lists, range->keys, range->from);
    *to = range->to < 0 ? KEY_NUMBER_END : key_lists_place(lists, range->keys, range->to);
}

static int64_t list_range(const void *self, const struct origins *origins, size_t origin,
                          int64_t *rows)
{
    const struct origin_keys *keys = &origins->keys[origin];
    const dk_table *table = origins->parts[origin].table;
    uint64_t from, to;
    int64_t count = 0;
    if (!keys->lists)
        return key_range_rows(self, &table->columns[0]->view, rows);
    find_numbers(self, keys->lists, &from, &to);
    for (int64_t i = 0; i < table->nrows; i++) {
        rows[count] = i; /* written always, kept when it is in the range */
        count += keys->numbers[i] - from < to - from;
    }
    return count;
}

/* The first of sorted numbers that is not before `number`. */
static int64_t find_number(const uint64_t *numbers, int64_t count, uint64_t number)
{
    int64_t from = 0, to = count;
    while (from < to) {
        int64_t middle = from + (to - from) / 2;
        if (numbers[middle] < number)
            from = middle + 1;
        else
            to = middle;
    }
    return from;
}

/* Sorted rows are neighbours. */
static void slice_range(const struct key_range *range, const struct origin_keys *keys,
                        struct table_rows *part)
{
    int64_t nrows = part->table->nrows;
    uint64_t from, to;
    if (!keys->lists) {
        part->nrows = key_range_slice(range, &part->table->columns[0]->view, &part->start);
        return;
    }
    find_numbers(range, keys->lists, &from, &to);
    part->start = find_number(keys->numbers, nrows, from);
    part->nrows = find_number(keys->numbers, nrows, to) - part->start;
}

/* ---- the keys of the rows ---- */

static void take_numbers(const struct origins *origins, size_t i, uint64_t *out)
{
    const struct table_rows *part = &origins->parts[i];
    const uint64_t *numbers = origins->keys[i].numbers;
    for (int64_t k = 0; k < part->nrows; k++)
        out[k] = numbers[part->rows ? part->rows[k] : part->start + k];
}

/* Appends the keys of an origin, which may be numbers, as texts. */
static dk_status append_texts(const struct origins *origins, size_t i, struct vec *out)
{
    const struct table_rows *part = &origins->parts[i];
    size_t nbytes = (size_t)part->nrows * sizeof(uint64_t);
    if (!origins->keys[i].lists) {
        struct column *keys = NULL;
        DK_TRY(column_collect(origins->memory, part, 1, 0, &keys, NULL));
        dk_status status = vec_append_view(out, &keys->view);
        column_unref(keys);
        return status;
    }
    uint64_t *numbers = memory_alloc_bulk(origins->memory, nbytes);
    if (!numbers)
        return DK_ENOMEM;
    take_numbers(origins, i, numbers);
    dk_status status = key_lists_write(origins->keys[i].lists, numbers, part->nrows, out);
    memory_free(origins->memory, numbers, nbytes);
    return status;
}

static dk_status collect_texts(const struct origins *origins, struct column **out)
{
    struct vec texts;
    dk_status status = DK_OK;
    vec_init(&texts, origins->memory, DK_TEXT);
    for (size_t i = 0; i < origins->count && status == DK_OK; i++)
        status = append_texts(origins, i, &texts);
    if (status == DK_OK)
        status = vec_freeze(&texts, out);
    vec_deinit(&texts);
    return status;
}

static dk_status collect_keys(const struct origins *origins, struct column **out, dk_error *err)
{
    bool are_plain = true;
    for (size_t i = 0; i < origins->count; i++)
        are_plain &= !origins->keys[i].lists;
    if (are_plain)
        return column_collect(origins->memory, origins->parts, origins->count, 0, out, err);
    return collect_texts(origins, out) == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- the range ---- */

/* Keys at regular distances, sorted. */
static dk_status sample_keys(struct origins *origins, dk_error *err)
{
    int64_t step = origins->partials->nrows / SAMPLE_ROWS + 1;
    struct column *sample = NULL;
    for (size_t i = 0; i < origins->count; i++)
        if (choose_listed(origins, i, list_some, &step) != DK_OK)
            return error_nomem(err);
    find_listed(origins);
    DK_TRY(collect_keys(origins, &sample, err));
    int64_t nrows = sample->view.nrows, *order = origins->rows.data; /* there are as many */
    origins->nsample = nrows - view_count_missing(&sample->view);
    dk_status status = argsort(origins->memory, &sample->view, order);
    status = status == DK_OK
                 ? column_take(origins->memory, &sample->view, order, nrows, &origins->sample, err)
                 : error_nomem(err);
    column_unref(sample);
    return status;
}

dk_status origins_choose(struct origins *origins, int64_t number, int64_t nranges, dk_error *err)
{
    int64_t nkeys = origins->nsample;
    struct key_range range = {&origins->sample->view, -1, -1};
    if (nkeys && number > 0)
        range.from = nkeys * number / nranges;
    if (nkeys && number + 1 < nranges)
        range.to = nkeys * (number + 1) / nranges;
    bool has_rows = nkeys || number == 0; /* without any key the first range has all rows */
    origins->rows.nrows = 0;
    for (size_t i = 0; i < origins->count; i++) {
        struct table_rows *part = &origins->parts[i];
        part->start = part->nrows = 0;
        if (has_rows && origins->keys[i].are_sorted)
            slice_range(&range, &origins->keys[i], part);
        else if (has_rows && choose_listed(origins, i, list_range, &range) != DK_OK)
            return error_nomem(err);
    }
    find_listed(origins);
    return DK_OK;
}

/* ---- keys as numbers ---- */

/* The lists of all partials as one. It has no columns if one of them has none, or too many parts.
 */
static dk_status unite_lists(const struct partials *partials, struct key_union *out)
{
    size_t nbytes = partials->count * sizeof(struct key_lists *), count = 0;
    const struct key_lists **all = memory_alloc(partials->memory, nbytes);
    if (!all)
        return DK_ENOMEM;
    bool are_alike = true;
    for (size_t i = 0; i < partials->count; i++) {
        const struct partial *partial = &partials->all[i];
        if (partial->lists.ncolumns)
            all[count++] = &partial->lists;
        else
            are_alike &= !partial->tables[0]->nrows && !partial->rows;
        are_alike &= !count || all[0]->ncolumns == all[count - 1]->ncolumns;
    }
    dk_status status =
        count && are_alike ? key_union_make(partials->memory, all, count, out) : DK_OK;
    memory_free(partials->memory, all, nbytes);
    return status;
}

static dk_status translate_keys(const struct origins *origins, struct column **out)
{
    struct vec numbers;
    int64_t nrows = 0;
    for (size_t i = 0; i < origins->count; i++)
        nrows += origins->parts[i].nrows;
    vec_init(&numbers, origins->memory, DK_UINT64);
    dk_status status = vec_reset(&numbers, nrows);
    uint64_t *to = numbers.data;
    for (size_t i = 0; i < origins->count && status == DK_OK; i++) {
        const struct origin_keys *keys = &origins->keys[i];
        size_t first = 0;
        for (size_t k = 0; k < keys->partial; k++)
            first += (size_t)origins->partials->all[k].lists.parts.nrows;
        take_numbers(origins, i, to);
        if (keys->lists)
            key_union_translate(&origins->lists, keys->lists, first, to, origins->parts[i].nrows,
                                to);
        to += origins->parts[i].nrows;
    }
    if (status == DK_OK)
        status = vec_freeze(&numbers, out);
    vec_deinit(&numbers);
    return status;
}

dk_status origins_keys(const struct origins *origins, struct column **out, dk_error *err)
{
    if (!origins->lists.lists.ncolumns)
        return collect_keys(origins, out, err);
    return translate_keys(origins, out) == DK_OK ? DK_OK : error_nomem(err);
}

dk_status origins_open(const struct partials *partials, struct origins *out, dk_error *err)
{
    if (list_origins(partials, out) != DK_OK || unite_lists(partials, &out->lists) != DK_OK)
        return error_nomem(err);
    return sample_keys(out, err);
}
