/* Missing values filled with the value before or behind them. Floats are written one after the
 * other; of other types the rows that values come from are found first, and taken then. */
#include <math.h>
#include <string.h>

#include "base/error.h"
#include "column/kernels/window/carry.h"
#include "column/kernels/elementwise/validity.h"
#include "column/vec.h"

#define T              double
#define NAME(function) function##_f64
#include "column/kernels/window/fill_float.inc.h"

#define T              float
#define NAME(function) function##_f32
#include "column/kernels/window/fill_float.inc.h"

static void write_filled(struct filling how, struct fill_carry carry, const struct view *in,
                         void *out)
{
    const void *value = carry.value ? carry.value->view.data : NULL;
    int64_t age = value ? carry.age - 1 : 0;
    if (in->type == DK_FLOAT64)
        fill_f64(in->data, in->nrows, how.backward, how.limit, value ? *(const double *)value : NAN,
                 age, out);
    else
        fill_f32(in->data, in->nrows, how.backward, how.limit,
                 value ? *(const float *)value : (float)NAN, age, out);
}

static dk_status fill_floats(struct memory *memory, struct filling how, struct fill_carry carry,
                             const struct view *in, struct column **out)
{
    struct vec vec;
    vec_init(&vec, memory, in->type);
    dk_status status = vec_reset(&vec, in->nrows);
    if (status == DK_OK) {
        write_filled(how, carry, in, vec.data);
        status = vec_freeze(&vec, out);
    }
    vec_deinit(&vec);
    return status;
}

/* The row that each one gets its value from: itself, one before it, 0 for the carry, or -1. They
 * are counted from 1. True: the carry is used. */
static bool find_before(const uint8_t *present, int64_t nrows, int64_t limit,
                        struct fill_carry carry, int64_t *rows)
{
    int64_t from = carry.value ? 0 : -1, age = carry.value ? carry.age - 1 : 0;
    bool is_carried = false;
    for (int64_t i = 0; i < nrows; i++) {
        if (present[i]) {
            from = i + 1;
            age = 0;
        } else if (age < limit) {
            age++;
        } else {
            from = -1;
        }
        is_carried |= from == 0;
        rows[i] = from;
    }
    return is_carried;
}

/* The same from the end; the carry is behind the last row. */
static bool find_behind(const uint8_t *present, int64_t nrows, int64_t limit,
                        struct fill_carry carry, int64_t *rows)
{
    int64_t from = carry.value ? nrows : -1, age = carry.value ? carry.age - 1 : 0;
    bool is_carried = false;
    for (int64_t i = nrows - 1; i >= 0; i--) {
        if (present[i]) {
            from = i;
            age = 0;
        } else if (age < limit) {
            age++;
        } else {
            from = -1;
        }
        is_carried |= from == nrows;
        rows[i] = from;
    }
    return is_carried;
}

/* Only where the carry is used it is put beside the column, which is a copy of it. */
static dk_status take_filled(struct memory *memory, struct filling how, struct fill_carry carry,
                             struct column *in, const uint8_t *present, int64_t *rows,
                             struct column **out, dk_error *err)
{
    int64_t nrows = in->view.nrows;
    bool is_carried = how.backward ? find_behind(present, nrows, how.limit, carry, rows)
                                   : find_before(present, nrows, how.limit, carry, rows);
    if (is_carried) {
        struct column *const both[3] = {carry.value, in, carry.value};
        struct column *joined = NULL;
        DK_TRY(column_concat(memory, both + how.backward, 2, &joined, err));
        dk_status status = column_take(memory, &joined->view, rows, nrows, out, err);
        column_unref(joined);
        return status;
    }
    for (int64_t i = 0; !how.backward && i < nrows; i++)
        rows[i] -= rows[i] > 0;
    return column_take(memory, &in->view, rows, nrows, out, err);
}

dk_status fill_missing(struct memory *memory, struct filling how, struct fill_carry carry,
                       struct column *in, struct column **out, dk_error *err)
{
    int64_t nrows = in->view.nrows;
    if (view_count_missing(&in->view) == 0) {
        *out = column_ref(in);
        return DK_OK;
    }
    if (in->view.type == DK_FLOAT64 || in->view.type == DK_FLOAT32) {
        dk_status status = fill_floats(memory, how, carry, &in->view, out);
        return status == DK_OK ? DK_OK : error_nomem(err);
    }
    size_t nbytes = (size_t)nrows * sizeof(int64_t);
    int64_t *rows = memory_alloc(memory, nbytes);
    uint8_t *present = memory_alloc(memory, (size_t)nrows);
    dk_status status = DK_ENOMEM;
    if (rows && present) {
        validity_bytes(&in->view, 0, nrows, present);
        status = take_filled(memory, how, carry, in, present, rows, out, err);
    }
    memory_free(memory, present, (size_t)nrows);
    memory_free(memory, rows, nbytes);
    return status == DK_ENOMEM ? error_nomem(err) : status;
}

dk_status fill_next(struct memory *memory, struct filling how, struct fill_carry carry,
                    const struct column *in, struct fill_carry *out, dk_error *err)
{
    const struct view *view = &in->view;
    int64_t step = how.backward ? 1 : -1, row = how.backward ? 0 : view->nrows - 1;
    int64_t age = 1;
    while (row >= 0 && row < view->nrows && !view_is_valid(view, row)) {
        row += step;
        age++;
    }
    if (row >= 0 && row < view->nrows) {
        struct view found = view_slice(view, row, 1);
        out->age = age;
        return column_copy(memory, &found, &out->value, err);
    }
    *out = carry;
    column_ref(carry.value);
    if (carry.value && __builtin_add_overflow(carry.age, view->nrows, &out->age))
        out->age = INT64_MAX;
    return DK_OK;
}
