/* Bools joined and turned round; of integers bit by bit. */
#include "column/functions/rules.h"

#include "column/kernels/elementwise/elementwise.h"
#include "column/kernels/join/key_filter.h"

static dk_status runtime_filter_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_BOOL;
    if (use->inputs[0].type != DK_CATEGORY && use->inputs[1].type == DK_TEXT)
        return DK_OK;
    return error_set(err, DK_ETYPE, "runtime_filter: needs keys and their filter, a string");
}

static dk_status runtime_filter_kernel(const struct column_function *function,
                                       const struct view *const *inputs, int32_t ninputs,
                                       struct vec *out, dk_error *err)
{
    (void)function, (void)ninputs;
    return key_filter_apply(inputs[0], inputs[1], out, err);
}

#define LOGIC(called, written, number, ...)                                                        \
    {                                                                                              \
        .name = called, .symbol = written, .op = number, .help = __VA_ARGS__,                      \
        .parameters = "other", .least = 2, .most = 2, .fails = FAILS_NEVER,                        \
        .is_simple_predicate = true, .rule = binary_rule, .kernel = binary_kernel                  \
    }

const struct column_function logic_functions[] = {
    LOGIC("and", "&", OP_AND, "Whether both are true. Missing is false.", .id = FUNCTION_AND),
    LOGIC("or", "|", OP_OR, "Whether one is true. Missing is false.", .id = FUNCTION_OR),
    LOGIC("xor", "^", OP_XOR, "Whether just one is true. Missing is false."),
    {.name = "not",
     .id = FUNCTION_NOT,
     .fails = FAILS_NEVER,
     .is_simple_predicate = true,
     .symbol = "~",
     .op = OP_NOT,
     .help = "Whether it is not true.",
     .least = 1,
     .most = 1,
     .rule = unary_rule,
     .kernel = unary_kernel},
    {.name = "runtime_filter",
     .id = FUNCTION_RUNTIME_FILTER,
     .fails = FAILS_NEVER,
     .is_simple_predicate = true,
     .parameters = "keys",
     .help = "Whether a join may find the value among `keys`. The optimizer adds these calls.",
     .least = 2,
     .most = 2,
     .rule = runtime_filter_rule,
     .kernel = runtime_filter_kernel},
    {0},
};
