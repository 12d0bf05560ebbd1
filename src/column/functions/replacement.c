/* replace and lookup: values in the place of others, by a list of pairs. */
#include "column/functions/rules.h"

#include <math.h>

#include "base/error.h"
#include "column/fixed16.h"
#include "column/kernels/elementwise/replace_values.h"
#include "column/kernels/hash/lookup_table.h"
#include "column/kernels/hash/member_set.h"

/* ---- replace ---- */

/* The type in which the kernel takes the list for a column; DK_TYPE_COUNT: it takes no such one. */
static dk_type list_type(dk_type column)
{
    if (column == DK_TEXT || column == DK_FLOAT64)
        return column;
    return type_is_integer(column) && column != DK_UINT64 ? DK_INT64 : DK_TYPE_COUNT;
}

/* Integers beside NaN come as floats, which hold them exactly only below 2^53. */
static dk_status convert_list(struct function_input *list, dk_type type, dk_error *err)
{
    const struct view *given = list->value;
    struct vec *form = list->form;
    vec_deinit(form);
    vec_init(form, form->memory, type);
    if (vec_reset(form, given->nrows) != DK_OK)
        return error_nomem(err);
    list->is_formed = true;
    for (int64_t i = 0; i < given->nrows; i++) {
        double number =
            given->type == DK_INT64 ? (double)view_int(given, i) : ((const double *)given->data)[i];
        if (type == DK_FLOAT64) {
            ((double *)form->data)[i] = number;
            continue;
        }
        if (!isnan(number) && !(number == floor(number) && fabs(number) < 0x1p53))
            return error_set(err, DK_ETYPE,
                             "replace: %g is not an exact integer; convert the column with astype",
                             number);
        ((int64_t *)form->data)[i] = isnan(number) ? 0 : (int64_t)number;
        if (isnan(number))
            vec_set_null(form, i);
    }
    return DK_OK;
}

static dk_status check_new_integers(dk_type column, const struct view *list, dk_error *err)
{
    int64_t greatest =
        (int64_t)(UINT64_MAX >> (64 - 8 * type_nbytes(column) + !type_is_unsigned(column)));
    int64_t least = type_is_unsigned(column) ? 0 : -greatest - 1;
    for (int64_t i = 1; i < list->nrows; i += 2) {
        int64_t value = view_is_null(list, i) ? 0 : view_int(list, i);
        if (value < least || value > greatest)
            return error_set(err, DK_ETYPE,
                             "replace: %lld does not fit into %s; convert the column with astype",
                             (long long)value, dk_type_name(column));
    }
    return DK_OK;
}

static dk_status replace_rule(struct function_use *use, dk_error *err)
{
    struct function_input *list = &use->inputs[1];
    use->type = use->inputs[0].type;
    dk_type type = list_type(use->type);
    bool is_convertible = list->form && type_is_number(use->type) && type != DK_TYPE_COUNT &&
                          (list->type == DK_INT64 || list->type == DK_FLOAT64);
    if (!list->value || list->value->nrows % 2)
        return error_set(err, DK_EINVAL,
                         "replace takes pairs of literals: an old value, then its new one");
    if (list->type != type && !is_convertible)
        return error_set(err, DK_ETYPE,
                         "replace cannot put %s into %s; convert the column with astype",
                         dk_type_name(list->type), dk_type_name(use->type));
    if (list->type != type)
        DK_TRY(convert_list(list, type, err));
    struct view values = list->is_formed ? vec_view(list->form) : *list->value;
    return type == DK_INT64 ? check_new_integers(use->type, &values, err) : DK_OK;
}

static dk_status replace_prepare(struct memory *memory, const struct column_function *function,
                                 const struct view *const *inputs, int32_t ninputs, void **state,
                                 dk_error *err)
{
    (void)function, (void)ninputs;
    *state = replacements_new(memory, inputs[1]);
    return *state ? DK_OK : error_nomem(err);
}

static dk_status replace_run(const void *state, const struct view *in, struct vec *out,
                             dk_error *err)
{
    return replacements_apply(state, in, out, err);
}

static void replace_release(void *state)
{
    replacements_free(state);
}

static const struct prepared_kernel replace_kernel = {replace_prepare, replace_run,
                                                      replace_release};

/* ---- lookup ---- */

/* Converts the keys to `type`. Those that it cannot hold equal no row, and go with their values. */
static dk_status convert_keys(struct memory *memory, struct function_input *keys,
                              struct function_input *values, dk_type type)
{
    const struct view *given = keys->value;
    size_t nbytes = (size_t)given->nrows * sizeof(int64_t);
    int64_t count = 0;
    vec_deinit(keys->form);
    vec_init(keys->form, memory, type);
    DK_TRY(vec_reset(keys->form, given->nrows));
    int64_t *kept = memory_alloc(memory, nbytes);
    if (!kept)
        return DK_ENOMEM;
    for (int64_t row = 0; row < given->nrows; row++) {
        uint64_t key = 0;
        bool is_missing = !view_is_valid(given, row);
        if (!is_missing && !member_as_key(given, row, type, &key))
            continue;
        memcpy((uint64_t *)keys->form->data + count, &key, sizeof(key));
        if (is_missing)
            vec_set_null(keys->form, count);
        kept[count++] = row;
    }
    if (!count) { /* a list is never empty, so missing maps to missing */
        memset(keys->form->data, 0, sizeof(uint64_t));
        vec_set_null(keys->form, 0);
        kept[count++] = -1;
    }
    keys->form->nrows = count;
    keys->is_formed = true;
    values->is_formed = count < given->nrows || kept[0] < 0;
    dk_status status =
        values->is_formed ? vec_take(values->form, values->value, kept, count) : DK_OK;
    memory_free(memory, kept, nbytes);
    return status;
}

static dk_status lookup_rule(struct function_use *use, dk_error *err)
{
    struct function_input *keys = &use->inputs[1], *values = &use->inputs[2];
    dk_type column = use->inputs[0].type;
    use->type = values->type;
    if (!keys->value || !values->value || keys->value->nrows != values->value->nrows)
        return error_set(err, DK_EINVAL, "lookup takes as many literal keys as values");
    dk_type type = type_is_temporal(column) ? keys->type : member_set_key_type(column);
    /* Keys that were bools have become integers. */
    bool fits = column == DK_BOOL ? !keys->form : member_set_accepts(column, keys->type);
    if (keys->type == type && fits && !type_is_fixed16(column))
        return DK_OK;
    if (type == DK_TEXT || !keys->form || !member_set_accepts(column, keys->type))
        return error_set(err, DK_ETYPE, "cannot look up %s among keys of %s: convert with astype",
                         dk_type_name(column), dk_type_name(keys->type));
    return convert_keys(keys->form->memory, keys, values, type) == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status lookup_prepare(struct memory *memory, const struct column_function *function,
                                const struct view *const *inputs, int32_t ninputs, void **state,
                                dk_error *err)
{
    (void)function, (void)ninputs;
    *state = lookup_table_new(memory, inputs[1], inputs[2]);
    return *state ? DK_OK : error_nomem(err);
}

static dk_status lookup_run(const void *state, const struct view *in, struct vec *out,
                            dk_error *err)
{
    return lookup_table_apply(state, in, out, err);
}

static void lookup_release(void *state)
{
    lookup_table_free(state);
}

static const struct prepared_kernel lookup_kernel = {lookup_prepare, lookup_run, lookup_release};

const struct column_function replacement_functions[] = {
    {.name = "replace",
     .fails = FAILS_NEVER,
     .parameters = "*pairs",
     .help = "The value, or the one that follows it in `pairs`: old, new, old, new ...",
     .least = 2,
     .most = 2,
     .takes_list = true,
     .rule = replace_rule,
     .kernel = function_run_unprepared,
     .prepared = &replace_kernel},
    {.name = "lookup",
     .id = FUNCTION_LOOKUP,
     .fails = FAILS_NEVER,
     .nulls = NULLS_OF_LAST,
     .parameters = "*keys *values",
     .help = "The value that goes with the equal key, or a missing one.",
     .least = 3,
     .most = 3,
     .takes_list = true,
     .rule = lookup_rule,
     .kernel = function_run_unprepared,
     .prepared = &lookup_kernel},
    {0},
};
