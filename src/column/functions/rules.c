#include "column/functions/rules.h"

#include "column/kernels/elementwise/elementwise.h"

/* Gives a literal the type that it takes beside `column`. */
static dk_status adapt(enum binary_op op, dk_type column, struct function_input *literal,
                       dk_error *err)
{
    literal->is_formed = true;
    return binary_adapt_literal(op, column, literal->value, literal->form, err);
}

dk_status binary_rule_of(enum binary_op op, struct function_use *use, dk_error *err)
{
    struct function_input *a = &use->inputs[0], *b = &use->inputs[1];
    struct operand_type left = {a->type, a->form != NULL};
    struct operand_type right = {b->type, b->form != NULL};
    DK_TRY(binary_type(op, left, right, &use->type, err));
    if (left.literal == right.literal)
        return DK_OK;
    return left.literal ? adapt(op, b->type, a, err) : adapt(op, a->type, b, err);
}

dk_status binary_rule(struct function_use *use, dk_error *err)
{
    return binary_rule_of((enum binary_op)use->function->op, use, err);
}

dk_status binary_kernel(const struct column_function *function, const struct view *const *inputs,
                        int32_t ninputs, struct vec *out, dk_error *err)
{
    (void)ninputs;
    return binary_apply((enum binary_op)function->op, inputs[0], inputs[1], out, err);
}

dk_status unary_rule(struct function_use *use, dk_error *err)
{
    return unary_type((enum unary_op)use->function->op, use->inputs[0].type, &use->type, err);
}

dk_status unary_kernel(const struct column_function *function, const struct view *const *inputs,
                       int32_t ninputs, struct vec *out, dk_error *err)
{
    (void)ninputs;
    return unary_apply((enum unary_op)function->op, inputs[0], out, err);
}
