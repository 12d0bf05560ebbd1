#include "frame/ops/shuffle/shares.h"

#include "column/parallel_tables.h"
#include "column/vec.h"
#include "frame/ops/shuffle/shard_codec.h"
#include "graph/value.h"

#define NITEMS        6
#define ITEM_OCCUPIED 5

/* The part of each row. Small partitions leave most parts empty, and these are passed in strides.
 */
static void write_parts(const int64_t *starts, int64_t nparts, int32_t *parts)
{
    enum { STRIDE = 64 };
    for (int64_t row = 0, part = 0; row < starts[nparts]; row++) {
        while (part + STRIDE < nparts && starts[part + STRIDE] <= row)
            part += STRIDE;
        while (starts[part + 1] <= row)
            part++;
        parts[row] = (int32_t)part;
    }
}

dk_status shares_widen(struct shares *shares, int64_t nparts, int64_t width)
{
    struct vec parts, starts;
    const int64_t *all = shares->starts->view.data;
    int64_t nshares = (nparts + width - 1) / width;
    vec_init(&parts, shares->table->memory, DK_INT32);
    vec_init(&starts, shares->table->memory, DK_INT64);
    dk_status status = vec_reset(&parts, all[nparts]);
    if (status == DK_OK)
        status = vec_reset(&starts, nshares + 1);
    if (status == DK_OK)
        write_parts(all, nparts, parts.data);
    for (int64_t i = 0; i <= nshares && status == DK_OK; i++)
        ((int64_t *)starts.data)[i] = all[i < nshares ? i * width : nparts];
    if (status == DK_OK)
        status = vec_freeze(&parts, &shares->parts);
    if (status == DK_OK) {
        column_unref(shares->starts);
        shares->starts = NULL;
        status = vec_freeze(&starts, &shares->starts);
    }
    vec_deinit(&starts);
    vec_deinit(&parts);
    return status;
}

/* ---- as a value ---- */

/* A column, which has no value of its own, as a table. */
static dk_status wrap_column(struct memory *memory, struct column *column, dk_value *out)
{
    dk_table *table = NULL;
    *out = dk_value_null();
    if (!column)
        return DK_OK;
    DK_TRY(table_new(memory, column->view.nrows, 1, NULL, &column, NULL, NULL, true, &table));
    *out = dk_value_table(table);
    return DK_OK;
}

static uint64_t occupied_bit(int64_t number)
{
    return UINT64_C(1) << (uint64_t)number % 64;
}

static int64_t find_occupied(const struct view *starts)
{
    const int64_t *at = starts->data;
    uint64_t bits = 0;
    for (int64_t i = 0; i + 1 < starts->nrows; i++)
        bits |= at[i + 1] > at[i] ? occupied_bit(i) : 0;
    return (int64_t)bits;
}

dk_status shares_value(struct memory *memory, const struct shares *shares, dk_value *out,
                       dk_error *err)
{
    const struct view *starts = &shares->starts->view;
    if (shares->are_shards)
        return shards_encode(&(struct bucketed){shares->table, starts->data}, 1, starts->nrows - 1,
                             shares->is_first, out, err);
    dk_value items[NITEMS] = {dk_value_table(dk_table_ref(shares->table))};
    if (shares->has_first_label)
        items[4] = dk_value_int(shares->first_label);
    items[ITEM_OCCUPIED] = dk_value_int(find_occupied(&shares->starts->view));
    dk_status status = wrap_column(memory, shares->starts, &items[1]);
    if (status == DK_OK)
        status = wrap_column(memory, shares->rows, &items[2]);
    if (status == DK_OK)
        status = wrap_column(memory, shares->parts, &items[3]);
    if (status == DK_OK) /* takes the items, also on failure */
        return value_list(memory, items, NITEMS, out) == DK_OK ? DK_OK : error_nomem(err);
    for (int i = 0; i < NITEMS; i++)
        dk_value_unref(items[i]);
    return error_nomem(err);
}

/* NULL: it is no column of that type. */
static struct column *unwrap_column(dk_value value, dk_type type)
{
    const dk_table *table = value.kind == DK_KIND_TABLE ? value.as.table : NULL;
    bool is_one = table && table->ncolumns == 1 && table->columns[0]->view.type == type &&
                  !table->columns[0]->view.validity;
    return is_one ? table->columns[0] : NULL;
}

/* Borrows from the value. What is not in the list is null. */
static bool read_shares(dk_value value, struct shares *out)
{
    size_t count = 0;
    const dk_value *given = value.kind == DK_KIND_LIST ? dk_value_items(value, &count) : NULL;
    dk_value items[NITEMS] = {dk_value_null()};
    if (count < 2 || count > NITEMS || given[0].kind != DK_KIND_TABLE)
        return false;
    for (size_t i = 0; i < count; i++)
        items[i] = given[i];
    *out = (struct shares){.table = items[0].as.table,
                           .starts = unwrap_column(items[1], DK_INT64),
                           .rows = unwrap_column(items[2], DK_INT64),
                           .parts = unwrap_column(items[3], DK_INT32),
                           .has_first_label = items[4].kind == DK_KIND_INT,
                           .first_label = items[4].as.integer};
    int64_t nrows = out->table->nrows, nshared = out->rows ? out->rows->view.nrows : nrows;
    return out->starts && (out->rows || items[2].kind == DK_KIND_NULL) &&
           (out->parts || items[3].kind == DK_KIND_NULL) &&
           (out->has_first_label || items[4].kind == DK_KIND_NULL) &&
           out->first_label <= INT64_MAX - nrows &&
           (!out->parts || out->parts->view.nrows == nshared);
}

/* ---- one of them ---- */

static bool are_rows_of(const int64_t *rows, int64_t nrows, const dk_table *table)
{
    uint64_t most = 0;
    for (int64_t i = 0; i < nrows; i++)
        most = (uint64_t)rows[i] > most ? (uint64_t)rows[i] : most;
    return !nrows || most < (uint64_t)table->nrows;
}

/* Numbers without a mistake can have come from another process. */
static bool find_share(const struct shares *shares, int64_t number, struct table_rows *out)
{
    if (number < 0 || shares->starts->view.nrows < number + 2)
        return false;
    const int64_t *starts = shares->starts->view.data;
    int64_t start = starts[number], stop = starts[number + 1];
    if (start < 0 || stop < start ||
        stop > (shares->rows ? shares->rows->view.nrows : shares->table->nrows))
        return false;
    *out = (struct table_rows){.table = shares->table,
                               .start = start,
                               .nrows = stop - start,
                               .first_label = shares->first_label};
    if (shares->rows)
        out->rows = (const int64_t *)shares->rows->view.data + start;
    return !out->rows || are_rows_of(out->rows, out->nrows, shares->table);
}

dk_status share_take(dk_value value, int64_t number, bool is_wide, struct share *out, dk_error *err)
{
    struct shares shares;
    *out = (struct share){.parts = NULL};
    if (value.kind == DK_KIND_TABLE && !is_wide) {
        out->rows =
            (struct table_rows){dk_table_ref(value.as.table), .nrows = value.as.table->nrows};
        return DK_OK;
    }
    if (!read_shares(value, &shares) || is_wide != (shares.parts != NULL) ||
        !find_share(&shares, number, &out->rows))
        return error_set(err, DK_ETYPE, "these are not the shards of a partition");
    if (is_wide) {
        out->parts = column_slice(shares.parts, out->rows.start, out->rows.nrows);
        if (!out->parts)
            return error_nomem(err);
    }
    dk_table_ref(out->rows.table);
    return DK_OK;
}

void share_drop(struct share *share)
{
    dk_table_unref(share->rows.table);
    column_unref(share->parts);
}

/* ---- those of many partitions ---- */

/* Most shares of small partitions are empty. Their tables are in no cache, and are not looked at.
 */
static bool is_known_empty(dk_value value, int64_t number)
{
    size_t count = 0;
    const dk_value *items = value.kind == DK_KIND_LIST ? dk_value_items(value, &count) : NULL;
    return count == NITEMS && items[ITEM_OCCUPIED].kind == DK_KIND_INT &&
           !((uint64_t)items[ITEM_OCCUPIED].as.integer & occupied_bit(number));
}

dk_status shares_take(const dk_value *values, size_t count, int64_t number, bool is_wide,
                      struct share *out, size_t *nshares, dk_error *err)
{
    bool keeps_empty = false; /* for their categories */
    *nshares = 0;
    for (size_t i = 0; i < count; i++) {
        struct share *share = &out[*nshares];
        if (*nshares && !keeps_empty && is_known_empty(values[i], number))
            continue;
        DK_TRY(share_take(values[i], number, is_wide, share, err));
        ++*nshares;
        keeps_empty = table_has_categories(out->rows.table);
        if (*nshares > 1) {
            DK_TRY(table_check_alike(out->rows.table, share->rows.table, err));
            if (keeps_empty)
                continue;
            if (!share->rows.nrows) {
                share_drop(share);
                --*nshares;
            } else if (!out->rows.nrows) { /* the first one was kept only in case that all are so */
                share_drop(out);
                *out = *share;
                --*nshares;
            }
        }
    }
    return DK_OK;
}
