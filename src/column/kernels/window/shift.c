/* Rows at the edge of a piece, and values moved by some rows. */
#include "base/error.h"
#include "column/kernels/window/carry.h"

/* Rows [start, start + nrows) of two columns, the one behind the other. */
static dk_status join_slices(struct memory *memory, struct column *const columns[2],
                             const int64_t starts[2], const int64_t nrows[2], struct column **out,
                             dk_error *err)
{
    struct column *slices[2] = {column_slice(columns[0], starts[0], nrows[0]),
                                column_slice(columns[1], starts[1], nrows[1])};
    dk_status status =
        slices[0] && slices[1] ? column_concat(memory, slices, 2, out, err) : error_nomem(err);
    column_unref(slices[0]);
    column_unref(slices[1]);
    return status;
}

dk_status edge_rows(struct memory *memory, int64_t count, bool backward, struct column *carry,
                    struct column *in, struct column **out, dk_error *err)
{
    int64_t nrows = in->view.nrows;
    if (nrows >= count || !carry) {
        int64_t taken = nrows < count ? nrows : count;
        struct view edge = view_slice(&in->view, backward ? 0 : nrows - taken, taken);
        return column_copy(memory, &edge, out, err);
    }
    int64_t before = count - nrows < carry->view.nrows ? count - nrows : carry->view.nrows;
    if (backward)
        return join_slices(memory, (struct column *[2]){in, carry}, (int64_t[2]){0, 0},
                           (int64_t[2]){nrows, before}, out, err);
    return join_slices(memory, (struct column *[2]){carry, in},
                       (int64_t[2]){carry->view.nrows - before, 0}, (int64_t[2]){before, nrows},
                       out, err);
}

/* The `count` rows that come in from outside: of the carry from row `start` on, where it has them.
 */
static dk_status take_carried(struct memory *memory, const struct column *carry,
                              const struct column *in, int64_t start, int64_t count,
                              struct column **out, dk_error *err)
{
    const struct column *from = carry ? carry : in;
    int64_t nrows = carry ? carry->view.nrows : 0;
    size_t nbytes = (size_t)count * sizeof(int64_t);
    int64_t *rows = memory_alloc(memory, nbytes);
    if (!rows)
        return error_nomem(err);
    for (int64_t i = 0; i < count; i++) {
        int64_t row = start + i;
        rows[i] = row >= 0 && row < nrows ? row : -1;
    }
    dk_status status = column_take(memory, &from->view, rows, count, out, err);
    memory_free(memory, rows, nbytes);
    return status;
}

dk_status shift_rows(struct memory *memory, int64_t periods, struct column *carry,
                     struct column *in, struct column **out, dk_error *err)
{
    int64_t nrows = in->view.nrows;
    int64_t distance = periods < 0 ? -periods : periods;
    int64_t moved = distance < nrows ? distance : nrows;
    int64_t start = periods < 0 ? distance - moved : (carry ? carry->view.nrows : 0) - distance;
    struct column *carried = NULL;
    if (!distance || !nrows) {
        *out = column_ref(in);
        return DK_OK;
    }
    DK_TRY(take_carried(memory, carry, in, start, moved, &carried, err));
    dk_status status;
    if (periods < 0)
        status = join_slices(memory, (struct column *[2]){in, carried}, (int64_t[2]){moved, 0},
                             (int64_t[2]){nrows - moved, moved}, out, err);
    else
        status = join_slices(memory, (struct column *[2]){carried, in}, (int64_t[2]){0, 0},
                             (int64_t[2]){moved, nrows - moved}, out, err);
    column_unref(carried);
    return status;
}
