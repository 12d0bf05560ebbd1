#include "frame/expr/widening.h"

#include <string.h>

#include "column/nullable.h"
#include "frame/expr/nulls.h"
#include "frame/expr/operate.h"

struct widened {
    const char *name;
    const char *checked; /* the function that fails on overflow; NULL: none is needed */
    bool is_signed;      /* its results are often negative, so uint64 becomes int64 too */
};

static const struct widened *find_widened(const struct column_function *function)
{
    static const struct widened all[] = {
        {"add", "checked_add", false}, {"sub", "checked_sub", true}, {"mul", "checked_mul", false},
        {"pow", "checked_pow", false}, {"floordiv", NULL, false},    {"mod", NULL, false},
        {"neg", NULL, true},           {"abs", NULL, false},
    };
    for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
        if (strcmp(all[i].name, function->name) == 0)
            return &all[i];
    }
    return NULL;
}

/* pandas' nullable integers wrap around in pandas too. */
static bool is_plain_integer(dk_type type)
{
    return type == type_plain(type) && type_is_integer(type);
}

static bool has_missing_integers(const struct col *column)
{
    return is_plain_integer(column->type) && column_nulls(column) >= DK_NULLS_LIKELY;
}

/* The operands of a checked function have the type of its result. */
static dk_status call_checked(dk_context *dk, const struct widened *widened,
                              const struct col *inputs[2], const struct col **out, dk_error *err)
{
    dk_type type = (*out)->type;
    if (type != DK_INT64 && type != DK_UINT64)
        return DK_OK;
    for (int i = 0; i < 2; i++) {
        if (inputs[i]->type != type)
            DK_TRY(column_cast(dk, type, &inputs[i], err));
    }
    return column_call(dk, function_find(widened->checked), inputs, 2, out, err);
}

dk_status widening_call(dk_context *dk, const struct column_function *function,
                        const struct col *const *inputs, int32_t ninputs, const struct col **out,
                        dk_error *err)
{
    const struct widened *widened = find_widened(function);
    const struct col *met[FUNCTION_INPUTS_MAX];
    bool has_missing = false;
    if (!widened)
        return column_call(dk, function, inputs, ninputs, out, err);
    DK_TRY(columns_meet(dk, function, inputs, ninputs, met, err));
    for (int32_t i = 0; i < ninputs; i++) {
        if (!has_missing_integers(met[i]))
            continue;
        has_missing = true;
        if (met[i]->type != DK_INT64 && (met[i]->type != DK_UINT64 || widened->is_signed))
            DK_TRY(column_cast(dk, DK_INT64, &met[i], err));
    }
    DK_TRY(column_call(dk, function, met, ninputs, out, err));
    return has_missing && widened->checked ? call_checked(dk, widened, met, out, err) : DK_OK;
}
