/* Products. Those of floats have twice the digits and an exponent of their own until the end, so
 * that neither the order of the factors nor a large product on the way makes a difference. Those of
 * integers wrap as 64-bit integers do. */
#include <math.h>

#include "column/kernels/cast/convert.h"
#include "column/kernels/aggregate/group_state.h"

/* high + low, times 2^exponent. */
struct product {
    double high;
    double low;
    int64_t exponent;
    bool is_started; /* else it is 1 */
};

struct product_state {
    struct group_state head;
    /* Of struct product or, for integers, of uint64_t: the product less 1, so that new ones are 1.
     */
    struct group_array products;
    uint32_t groups[GROUP_BLOCK];
    int64_t factors[GROUP_BLOCK]; /* or doubles */
};

static bool has_floats(const struct group_state *state)
{
    return type_is_float(state->type);
}

static size_t cell_nbytes(const struct group_state *state)
{
    return has_floats(state) ? sizeof(struct product) : sizeof(uint64_t);
}

static void product_free(struct group_state *state)
{
    struct product_state *product = (struct product_state *)state;
    group_array_free(&product->products, state->memory, cell_nbytes(state));
    memory_free(state->memory, product, sizeof(*product));
}

static dk_status product_reserve(struct group_state *state, int64_t ngroups)
{
    struct product_state *product = (struct product_state *)state;
    return group_array_reserve(&product->products, state->memory, cell_nbytes(state), ngroups);
}

/* ---- floats ---- */

/* Moves most of the exponent out of numbers whose product with another one could be too large or
 * too small. */
static void bring_into_range(struct product *product)
{
    double size = fabs(product->high);
    int exponent;
    if ((size > 0x1p-200 && size < 0x1p200) || size == 0 || !isfinite(size))
        return;
    product->high = frexp(product->high, &exponent);
    product->low = ldexp(product->low, -exponent);
    product->exponent += exponent;
}

static void multiply(struct product *product, struct product factor)
{
    if (!product->is_started)
        *product = (struct product){.high = 1, .is_started = true};
    bring_into_range(&factor);
    double high = product->high * factor.high;
    product->exponent += factor.exponent;
    if (!isfinite(high) || high == 0) {
        product->high = high;
        product->low = 0;
        return;
    }
    double low = fma(product->high, factor.high, -high) +
                 (product->high * factor.low + product->low * factor.high);
    product->high = high + low;
    product->low = low - (product->high - high);
    bring_into_range(product);
}

static double value_of(const struct product *product)
{
    int64_t exponent = product->exponent;
    if (!product->is_started)
        return 1;
    exponent = exponent > 4000 ? 4000 : exponent < -4000 ? -4000 : exponent;
    return ldexp(product->high + product->low, (int)exponent);
}

static void multiply_floats(struct product *products, const uint32_t *groups, const double *factors,
                            int64_t n)
{
    for (int64_t i = 0; i < n; i++)
        if (groups[i] != GROUP_NONE && !isnan(factors[i]))
            multiply(&products[groups[i]], (struct product){.high = factors[i]});
}

static dk_status merge_floats(struct group_state *state, const struct group_rows *rows,
                              const struct view *columns)
{
    struct product_state *product = (struct product_state *)state;
    const uint32_t *groups = group_rows_scatter(rows, product->groups);
    const double *high = columns[0].data, *low = columns[1].data;
    const int64_t *exponent = columns[2].data;
    struct product *products = product->products.data;
    for (int64_t i = 0; i < rows->nrows; i++)
        if (groups[i] != GROUP_NONE)
            multiply(&products[groups[i]],
                     (struct product){.high = high[i], .low = low[i], .exponent = exponent[i]});
    return DK_OK;
}

static dk_status write_floats(const struct group_state *state, const struct partial_rows *rows,
                              struct vec *columns)
{
    const struct product_state *product = (const struct product_state *)state;
    const struct product *products = product->products.data;
    double *high = columns[0].data, *low = columns[1].data;
    int64_t *exponent = columns[2].data;
    for (int64_t i = 0; i < rows->nrows; i++) {
        const struct product *of = &products[rows->groups[i]];
        bool is_one = !of->is_started || (rows->rounds && rows->rounds[i]);
        high[i] = is_one ? 1 : of->high;
        low[i] = is_one ? 0 : of->low;
        exponent[i] = is_one ? 0 : of->exponent;
    }
    return DK_OK;
}

static dk_type type_of_floats(const struct group_state *state, int32_t i)
{
    (void)state;
    return i < 2 ? DK_FLOAT64 : DK_INT64;
}

/* ---- integers ---- */

static void multiply_integers(uint64_t *products, const uint32_t *groups, const uint64_t *factors,
                              int64_t n)
{
    for (int64_t i = 0; i < n; i++)
        if (groups[i] != GROUP_NONE)
            products[groups[i]] = (products[groups[i]] + 1) * factors[i] - 1;
}

static dk_status merge_integers(struct group_state *state, const struct group_rows *rows,
                                const struct view *columns)
{
    struct product_state *product = (struct product_state *)state;
    const uint32_t *groups = group_rows_scatter(rows, product->groups);
    multiply_integers(product->products.data, groups, columns->data, rows->nrows);
    return DK_OK;
}

static dk_status write_integers(const struct group_state *state, const struct partial_rows *rows,
                                struct vec *columns)
{
    const struct product_state *product = (const struct product_state *)state;
    const uint64_t *products = product->products.data;
    uint64_t *data = columns->data;
    for (int64_t i = 0; i < rows->nrows; i++)
        data[i] = rows->rounds && rows->rounds[i] ? 1 : products[rows->groups[i]] + 1;
    return DK_OK;
}

static dk_type type_of_integers(const struct group_state *state, int32_t i)
{
    (void)i;
    return type_is_unsigned(state->type) ? DK_UINT64 : DK_INT64;
}

/* ---- both ---- */

static dk_status product_update(struct group_state *state, const struct group_rows *rows,
                                const struct view *values)
{
    struct product_state *product = (struct product_state *)state;
    const uint32_t *groups = group_rows_scatter(rows, product->groups);
    convert_fn convert = convert_find(state->type, has_floats(state) ? DK_FLOAT64 : DK_INT64);
    convert(values->data, product->factors, rows->nrows);
    if (has_floats(state))
        multiply_floats(product->products.data, groups, (const double *)product->factors,
                        rows->nrows);
    else
        multiply_integers(product->products.data, groups, (const uint64_t *)product->factors,
                          rows->nrows);
    return DK_OK;
}

static dk_status product_result(const struct group_state *state, enum agg agg,
                                const int64_t *groups, int64_t n, struct vec *out)
{
    const struct product_state *product = (const struct product_state *)state;
    const struct product *products = product->products.data;
    (void)agg;
    if (!has_floats(state))
        return write_integers(state, &(struct partial_rows){n, groups, NULL}, out);
    for (int64_t i = 0; i < n; i++) {
        double value = value_of(&products[groups[i]]);
        if (out->type == DK_FLOAT32)
            ((float *)out->data)[i] = (float)value;
        else
            ((double *)out->data)[i] = value;
    }
    return DK_OK;
}

static const char *const suffixes[] = {"high", "low", "exponent"};

static const struct group_state_ops float_ops = {
    .ncolumns = 3,
    .suffixes = suffixes,
    .column_type = type_of_floats,
    .free = product_free,
    .reserve = product_reserve,
    .update = product_update,
    .partial = write_floats,
    .merge = merge_floats,
    .result = product_result,
};

static const struct group_state_ops integer_ops = {
    .ncolumns = 1,
    .suffixes = suffixes,
    .column_type = type_of_integers,
    .free = product_free,
    .reserve = product_reserve,
    .update = product_update,
    .partial = write_integers,
    .merge = merge_integers,
    .result = product_result,
};

struct group_state *group_product_new(struct memory *memory, dk_type type)
{
    struct product_state *product = memory_calloc(memory, sizeof(*product));
    if (!product)
        return NULL;
    product->head =
        (struct group_state){type_is_float(type) ? &float_ops : &integer_ops, memory, type};
    return &product->head;
}
