/* The choice between two arrays. NumPy's loop for it branches on each element. */
#include <string.h>

#include "column/kernels/ndarray/lanes.h"
#include "column/kernels/ndarray/ndarray.h"
#include "column/kernels/ndarray/runs.h"

#define BATCH 1024

#define T    uint8_t
#define NAME choose_8
#include "column/kernels/ndarray/where.inc.h"

#define T    uint16_t
#define NAME choose_16
#include "column/kernels/ndarray/where.inc.h"

#define T    uint32_t
#define NAME choose_32
#include "column/kernels/ndarray/where.inc.h"

#define T    uint64_t
#define NAME choose_64
#include "column/kernels/ndarray/where.inc.h"

struct operand {
    const dk_ndarray *array;
    struct runs runs;
    struct lane_rows gathered; /* what `buffer` holds, so that a scalar is spread only once */
    _Alignas(32) char buffer[BATCH * sizeof(double)];
};

/* Returns `n` elements of one run, without gaps. */
static const void *dense_elements(struct operand *operand, int64_t first, int64_t n)
{
    const dk_ndarray *array = operand->array;
    const char *data = (const char *)array->data + runs_element_offset(&operand->runs, first);
    if (operand->runs.stride == (int64_t)type_nbytes(array->type))
        return data;
    if (data != operand->gathered.data || n > operand->gathered.width) {
        operand->gathered = (struct lane_rows){data, 1, 0, n};
        lane_kernels_of(array->type)
            ->gather(&operand->gathered, operand->runs.stride, operand->buffer);
    }
    return operand->buffer;
}

void ndarray_where(const dk_ndarray *condition, const dk_ndarray *x, const dk_ndarray *y, void *out)
{
    struct operand operands[] = {{.array = condition}, {.array = x}, {.array = y}};
    const struct runs *shortest = &operands[0].runs; /* their length divides that of the others */
    for (int i = 0; i < 3; i++) {
        operands[i].runs = runs_along(operands[i].array, UINT32_MAX);
        if (operands[i].runs.length < shortest->length)
            shortest = &operands[i].runs;
    }
    size_t nbytes = type_nbytes(x->type);
    void (*choose)(const uint8_t *, const char *, const char *, int64_t, char *) =
        nbytes == 1   ? choose_8
        : nbytes == 2 ? choose_16
        : nbytes == 4 ? choose_32
                      : choose_64;
    for (int64_t first = 0, n; first < runs_size(shortest); first += n) {
        n = runs_piece(shortest, first % shortest->length, BATCH);
        choose(dense_elements(&operands[0], first, n), dense_elements(&operands[1], first, n),
               dense_elements(&operands[2], first, n), n, (char *)out + first * nbytes);
    }
}
