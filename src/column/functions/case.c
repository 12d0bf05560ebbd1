/* Choosing each row's value among several columns, or from a task function. */
#include "column/functions/translated.h"

#include <string.h>

#include "base/error.h"
#include "column/functions/rules.h"
#include "column/kernels/strings/words.h"
#include "column/nested/values.h"
#include "column/null_tags.h"

#define BLOCK        1024
#define BRANCHES_MAX (FUNCTION_INPUTS_MAX / 2 + 1)

static dk_status check_value(const struct function_use *use, dk_type type, dk_error *err)
{
    size_t nbytes = type_nbytes(type);
    if (type == DK_TEXT || type == CONTAINER_TYPE || nbytes == sizeof(int64_t) || type == DK_BOOL)
        return DK_OK;
    return error_set(err, DK_ETYPE, "%s needs values of 64 bits, bools or strings, not %s",
                     use->function->name, dk_type_name(type));
}

/* ---- case ---- */

static bool is_condition(int32_t input, int32_t ninputs)
{
    return input % 2 == 0 && input + 1 < ninputs;
}

static dk_status case_rule(struct function_use *use, dk_error *err)
{
    use->type = use->inputs[1].type;
    for (int32_t i = 0; i < use->ninputs; i++)
        if (use->inputs[i].type != (is_condition(i, use->ninputs) ? DK_BOOL : use->type))
            return error_set(err, DK_ETYPE,
                             "case takes bools, each followed by a value, and perhaps a last "
                             "value: all values must have one type");
    return check_value(use, use->type, err);
}

/* The values of the branches. The last one is taken where no condition holds; it may be NULL. */
struct branches {
    const struct view *values[BRANCHES_MAX];
    int64_t steps[BRANCHES_MAX]; /* 0: one value stands for all rows */
    uint8_t last;
    bool has_nulls;
};

static void find_branches(const struct view *const *inputs, int32_t ninputs, struct branches *out)
{
    out->last = (uint8_t)(ninputs / 2);
    for (int32_t k = 0; k <= out->last; k++) {
        int32_t input = k < out->last ? 2 * k + 1 : 2 * k;
        const struct view *value = input < ninputs ? inputs[input] : NULL;
        out->values[k] = value;
        out->steps[k] = value && value->nrows != 1;
        out->has_nulls |= !value || value->validity;
    }
}

/* For each row of a block, the first branch whose condition is true. */
static void choose_branches(const struct view *const *inputs, uint8_t last, int64_t start,
                            int64_t count, uint8_t *restrict chosen)
{
    memset(chosen, last, (size_t)count);
    for (uint8_t k = last; k-- > 0;) {
        const struct view *condition = inputs[2 * (size_t)k];
        const uint8_t *flags = condition->data;
        int64_t step = condition->nrows != 1;
        if (step && !condition->validity) {
            for (int64_t i = 0; i < count; i++)
                chosen[i] = flags[start + i] ? k : chosen[i];
            continue;
        }
        for (int64_t i = 0; i < count; i++)
            if (flags[(start + i) * step] && !view_is_null(condition, (start + i) * step))
                chosen[i] = k;
    }
}

static bool is_missing(const struct branches *branches, uint8_t k, int64_t row)
{
    return !branches->values[k] || view_is_null(branches->values[k], row * branches->steps[k]);
}

static dk_status append_strings(const struct branches *branches, const uint8_t *chosen,
                                int64_t start, int64_t count, struct vec *out)
{
    for (int64_t i = 0; i < count; i++) {
        uint8_t k = chosen[i];
        if (branches->has_nulls && is_missing(branches, k, start + i)) {
            DK_TRY(vec_append_null_of(out, branches->values[k], (start + i) * branches->steps[k]));
            continue;
        }
        struct word string = word_at(branches->values[k], (start + i) * branches->steps[k]);
        DK_TRY(vec_append_text(out, string.bytes, string.nbytes));
    }
    return DK_OK;
}

static inline void copy_values(const struct branches *branches, const uint8_t *chosen,
                               int64_t start, int64_t count, size_t width, struct vec *out)
{
    static const uint64_t zero = 0;
    const char *data[BRANCHES_MAX];
    char *to = (char *)out->data + (size_t)start * width;
    for (int32_t k = 0; k <= branches->last; k++)
        data[k] = branches->values[k] ? branches->values[k]->data : (const void *)&zero;
    for (int64_t i = 0; i < count; i++) {
        size_t row = (size_t)((start + i) * branches->steps[chosen[i]]);
        memcpy(to + (size_t)i * width, data[chosen[i]] + row * width, width);
    }
    for (int64_t i = 0; branches->has_nulls && i < count; i++)
        if (is_missing(branches, chosen[i], start + i))
            vec_set_null(out, start + i);
}

/* Lists and structs are taken from the concatenation of all branches. */
static dk_status take_containers(const struct view *const *inputs, const struct branches *branches,
                                 int64_t nrows, struct vec *out)
{
    int64_t firsts[BRANCHES_MAX] = {0};
    struct vec all, rows;
    vec_init(&all, out->memory, out->type);
    vec_init(&rows, out->memory, DK_INT64);
    dk_status status = vec_reset(&rows, nrows);
    for (int32_t k = 0; status == DK_OK && k <= branches->last && branches->values[k]; k++) {
        firsts[k] = all.nrows;
        status = vec_append_view(&all, branches->values[k]);
    }
    for (int64_t row = 0; status == DK_OK && row < nrows; row++) {
        uint8_t k = 0;
        choose_branches(inputs, branches->last, row, 1, &k);
        ((int64_t *)rows.data)[row] =
            branches->values[k] ? firsts[k] + row * branches->steps[k] : -1;
    }
    struct view values = vec_view(&all);
    if (status == DK_OK)
        status = vec_take(out, &values, rows.data, nrows);
    vec_deinit(&rows);
    vec_deinit(&all);
    return status;
}

dk_status case_apply(const struct view *const *inputs, int32_t ninputs, struct vec *out,
                     dk_error *err)
{
    struct branches branches = {0};
    uint8_t chosen[BLOCK];
    int64_t nrows = 1;
    for (int32_t i = 0; i < ninputs; i++)
        nrows = inputs[i]->nrows == 1 ? nrows : inputs[i]->nrows;
    find_branches(inputs, ninputs, &branches);
    if (out->type == CONTAINER_TYPE) {
        dk_status taken = take_containers(inputs, &branches, nrows, out);
        return taken == DK_OK       ? DK_OK
               : taken == DK_ENOMEM ? error_nomem(err)
                                    : nested_refuse_rows(err);
    }
    dk_status status = vec_reset(out, nrows);
    for (int64_t start = 0; status == DK_OK && start < nrows; start += BLOCK) {
        int64_t count = nrows - start < BLOCK ? nrows - start : BLOCK;
        choose_branches(inputs, branches.last, start, count, chosen);
        if (out->type == DK_TEXT)
            status = append_strings(&branches, chosen, start, count, out);
        else if (out->type == DK_BOOL)
            copy_values(&branches, chosen, start, count, 1, out);
        else
            copy_values(&branches, chosen, start, count, sizeof(int64_t), out);
    }
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status case_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    (void)function;
    return case_apply(inputs, ninputs, out, err);
}

/* ---- call_where ---- */

static bool is_string(const struct function_input *input)
{
    return has_value(input) && input->type == DK_TEXT;
}

static dk_status where_rule(struct function_use *use, dk_error *err)
{
    const struct function_input *inputs = use->inputs;
    use->type = inputs[WHERE_VALUES].type;
    if (inputs[WHERE_MASK].type == DK_BOOL && is_string(&inputs[WHERE_FUNCTION]) &&
        is_string(&inputs[WHERE_ARGUMENT]))
        return check_value(use, use->type, err);
    return error_set(err, DK_ETYPE,
                     "call_where takes values, a mask, the name of a task function, a string for "
                     "it, and columns");
}

/* Mostly no row is masked. */
static bool show_values(const struct view *const *inputs, dk_type type, struct view *out)
{
    const struct view *mask = inputs[WHERE_MASK];
    const uint8_t *flags = mask->data;
    uint8_t any = 0;
    (void)type;
    for (int64_t i = 0; i < mask->nrows; i++)
        any |= flags[i];
    *out = *inputs[WHERE_VALUES];
    return !any && out->nrows == mask->nrows;
}

static dk_status refuse_call(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    (void)inputs, (void)ninputs, (void)out;
    return error_set(err, DK_ENOTSUP, "%s runs only in a task", function->name);
}

const struct column_function case_functions[] = {
    {.name = "case",
     .fails = FAILS_NEVER,
     .help = "The value after the first true condition, else the last value or missing.",
     .parameters = "value ...",
     .least = 2,
     .most = FUNCTION_INPUTS_MAX,
     .takes_containers = true,
     .rule = case_rule,
     .kernel = case_kernel},
    {.name = "call_where",
     .nulls = NULLS_OF_FIRST,
     .help = "The value, or in the rows of `mask` the series that the task function gives for a "
             "table of these rows of the columns, and the string `argument`. An empty series keeps "
             "the values, and may end the calls for the partition.",
     .parameters = "mask function argument column ...",
     .least = WHERE_COLUMNS + 1,
     .most = FUNCTION_INPUTS_MAX,
     .takes_containers = true,
     .rule = where_rule,
     .kernel = refuse_call,
     .window = show_values},
    {0},
};

bool function_is_call_where(const struct column_function *function)
{
    return function->kernel == refuse_call;
}
