#include "column/kernels/temporal/bins.h"

#include <inttypes.h>
#include <string.h>

#include "base/error.h"
#include "column/kernels/cast/convert.h"
#include "column/kernels/temporal/datetime.h"
#include "column/kernels/temporal/zone.h"

int64_t bins_key_at(const struct view *keys, int64_t row)
{
    return keys->type == DK_INT32 ? ((const int32_t *)keys->data)[row]
                                  : ((const int64_t *)keys->data)[row];
}

bool bins_label(const struct bins *bins, int64_t key, int64_t *out)
{
    int64_t at;
    if (__builtin_add_overflow(key, bins->label, &at))
        return false;
    if (bins->unit == BINS_BUSINESS_DAYS) {
        int64_t week = at / 5 - (at % 5 < 0);
        return week > -20000 && week < 20000 &&
               timestamp_from_days(week * 7 + (at - week * 5) + 4, 0, 0, out);
    }
    if (bins->unit == BINS_MONTHS) {
        int64_t year = (at - 1) / 12;
        if (year < 1600 || year > 2300)
            return false;
        int64_t days = days_from_civil((int32_t)year, (int32_t)((at - 1) % 12) + 1, 1);
        return timestamp_from_days(days - bins->is_day_before, 0, 0, out);
    }
    *out = at;
    return !bins->is_day_before || !__builtin_sub_overflow(at, NS_PER_DAY, out);
}

static dk_status fill_range(const struct bins *bins, const struct view *keys, int64_t first,
                            int64_t nbins, int64_t *labels, int64_t *rows, dk_error *err)
{
    int64_t row = 0;
    for (int64_t i = 0; i < nbins; i++) {
        int64_t key = first + i * bins->step;
        bool is_there = bins_key_at(keys, row) == key;
        rows[i] = is_there ? row : -1;
        row += is_there;
        if (!bins_label(bins, key, &labels[i]))
            return error_set(err, DK_EOVERFLOW,
                             "resample: an index value is outside the range of timestamps "
                             "(1677-09-21 to 2262-04-11)");
    }
    return DK_OK;
}

dk_status bins_find_times(const struct bins *bins, int64_t nbins, int64_t *labels, dk_error *err)
{
    struct zone zone;
    if (!bins->is_clock)
        return DK_OK;
    DK_TRY(zone_read(&zone, type_zone((dk_type)bins->type), err));
    for (int64_t i = 0; i < nbins; i++)
        labels[i] = zone_first_utc(&zone, labels[i]);
    return DK_OK;
}

dk_status bins_complete(struct memory *memory, const struct bins *bins, const struct view *keys,
                        const int64_t *before, struct column **labels, int64_t **rows,
                        dk_error *err)
{
    int64_t nbins = 0, span = 0, first = keys->nrows ? bins_key_at(keys, 0) : 0;
    if (before && *before < first && __builtin_add_overflow(*before, bins->step, &first))
        first = INT64_MAX;
    if (keys->nrows && __builtin_sub_overflow(bins_key_at(keys, keys->nrows - 1), first, &span))
        span = INT64_MAX;
    if (keys->nrows)
        nbins = span / bins->step + 1;
    if (span < 0 || nbins > INT64_MAX / 64)
        return error_set(err, DK_EOVERFLOW,
                         "resample: too many bins (%" PRId64
                         ") between the first and the last timestamp",
                         nbins);
    size_t nbytes = (size_t)nbins * sizeof(int64_t);
    struct vec vec;
    vec_init(&vec, memory, (dk_type)bins->type);
    *rows = memory_alloc(memory, nbytes);
    dk_status status = *rows && vec_reset(&vec, nbins) == DK_OK ? DK_OK : error_nomem(err);
    if (status == DK_OK && nbins)
        status = fill_range(bins, keys, first, nbins, vec.data, *rows, err);
    if (status == DK_OK && nbins)
        status = bins_find_times(bins, nbins, vec.data, err);
    if (status == DK_OK && vec_freeze(&vec, labels) != DK_OK)
        status = error_nomem(err);
    vec_deinit(&vec);
    if (status != DK_OK)
        memory_free(memory, *rows, nbytes);
    return status;
}

/* `column` with a 0 or 1 behind it. */
static dk_status append_number(struct memory *memory, struct column *column, int64_t number,
                               struct column **out, dk_error *err)
{
    struct vec vec;
    struct column *last = NULL;
    vec_init(&vec, memory, column->view.type);
    if (vec_reset(&vec, 1) != DK_OK)
        return error_nomem(err);
    convert_find(DK_INT64, vec.type)(&number, vec.data, 1);
    if (vec_freeze(&vec, &last) != DK_OK)
        return error_nomem(err);
    dk_status status = column_concat(memory, (struct column *const[]){column, last}, 2, out, err);
    column_unref(last);
    return status;
}

dk_status bins_take(struct memory *memory, struct column *column, const int64_t *rows,
                    int64_t nrows, enum bins_gap gap, struct column **out, dk_error *err)
{
    if (gap == GAP_MISSING || type_base(column->view.type) == DK_TEXT)
        return column_take(memory, &column->view, rows, nrows, out, err);
    size_t nbytes = (size_t)nrows * sizeof(*rows);
    int64_t *numbers = memory_alloc(memory, nbytes);
    if (!numbers)
        return error_nomem(err);
    for (int64_t i = 0; i < nrows; i++)
        numbers[i] = rows[i] < 0 ? column->view.nrows : rows[i];
    struct column *longer = NULL;
    dk_status status = append_number(memory, column, gap == GAP_ONE, &longer, err);
    if (status == DK_OK)
        status = column_take(memory, &longer->view, numbers, nrows, out, err);
    column_unref(longer);
    memory_free(memory, numbers, nbytes);
    return status;
}
