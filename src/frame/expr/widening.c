#include "frame/expr/widening.h"

#include <math.h>
#include <string.h>

#include "column/nullable.h"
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
    bool needs_check = false;
    if (!widened)
        return column_call(dk, function, inputs, ninputs, out, err);
    DK_TRY(columns_meet(dk, function, inputs, ninputs, met, err));
    double bound = widened->checked
                       ? function->bound(function->op, met[0]->bound, met[ninputs - 1]->bound)
                       : 0;
    for (int32_t i = 0; i < ninputs; i++) {
        if (!is_plain_integer(met[i]->type) || met[i]->nulls < NULLS_POSSIBLE)
            continue;
        /* Without a NaT, pandas has int32 for a date's fields. They keep it while it suffices. */
        bool is_likely = met[i]->nulls >= NULLS_LIKELY;
        needs_check |= is_likely || (bound >= 0x1p63 && isfinite(bound));
        if (!is_likely && (met[i]->type != DK_INT32 || bound <= INT32_MAX))
            continue;
        if (met[i]->type != DK_INT64 && (met[i]->type != DK_UINT64 || widened->is_signed))
            DK_TRY(column_cast(dk, DK_INT64, &met[i], err));
    }
    DK_TRY(column_call(dk, function, met, ninputs, out, err));
    return needs_check && widened->checked ? call_checked(dk, widened, met, out, err) : DK_OK;
}
