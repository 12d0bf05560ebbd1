/* Strings that are padded, repeated, or get other characters between theirs. */
#include "column/functions/text.h"

#include "base/error.h"
#include "column/kernels/strings/text.h"
#include "column/kernels/strings/characters.h"

/* Input 1 says how much the strings grow. */
static dk_status check_growth(struct function_use *use, const char *kinds, dk_error *err)
{
    DK_TRY(text_call_check(use, kinds, DK_TEXT, err));
    if (view_int(use->inputs[1].value, 0) <= TEXT_GROWTH_MAX)
        return DK_OK;
    return error_set(err, DK_ENOTSUP, "%s: the number may be %d at most", use->function->name,
                     TEXT_GROWTH_MAX);
}

/* ---- padding: `op` is the side, or one of these ---- */

enum { PAD_GIVEN_SIDE = 0, PAD_ZEROS = SIDE_BOTH + 1 };

/* The side is 0 if the literals name none. */
static struct text_padding padding_of(int32_t op, const struct literals *given)
{
    struct text_padding padding = {.width = literal_number(given, 1, 0)};
    padding.fill = literal_string(given, op == PAD_GIVEN_SIDE ? 3 : 2, op == PAD_ZEROS ? "0" : " ");
    padding.keeps_sign = op == PAD_ZEROS;
    padding.side = op == PAD_ZEROS ? SIDE_LEFT : (enum text_side)op;
    if (op != PAD_GIVEN_SIDE)
        return padding;
    struct word side = literal_string(given, 2, "left");
    if (word_is(side, "left") || word_is(side, "both"))
        padding.side = word_is(side, "left") ? SIDE_LEFT : SIDE_BOTH;
    else if (word_is(side, "right"))
        padding.side = SIDE_RIGHT;
    return padding;
}

static dk_status pad_rule(struct function_use *use, dk_error *err)
{
    const char *name = use->function->name;
    DK_TRY(check_growth(use, "iSS", err));
    struct literals given = literals_of_rule(use);
    struct text_padding padding = padding_of(use->function->op, &given);
    if (!padding.side)
        return error_set(err, DK_EINVAL, "%s: side must be 'left', 'right' or 'both'", name);
    if (count_letters(padding.fill) != 1)
        return error_set(err, DK_ETYPE, "%s: fillchar must be one character", name);
    return DK_OK;
}

static dk_status pad_kernel(const struct column_function *function,
                            const struct view *const *inputs, int32_t ninputs, struct vec *out,
                            dk_error *err)
{
    struct literals given = literals_of_kernel(inputs, ninputs);
    struct text_padding padding = padding_of(function->op, &given);
    return text_pad_apply(inputs[0], &padding, out, err);
}

/* ---- others ---- */

static dk_status repeat_rule(struct function_use *use, dk_error *err)
{
    return check_growth(use, "i", err);
}

static dk_status repeat_kernel(const struct column_function *function,
                               const struct view *const *inputs, int32_t ninputs, struct vec *out,
                               dk_error *err)
{
    (void)function, (void)ninputs;
    return text_repeat_apply(inputs[0], view_int(inputs[1], 0), out, err);
}

static dk_status splice_rule(struct function_use *use, dk_error *err)
{
    return text_call_check(use, "IIS", DK_TEXT, err);
}

static dk_status splice_kernel(const struct column_function *function,
                               const struct view *const *inputs, int32_t ninputs, struct vec *out,
                               dk_error *err)
{
    struct literals given = literals_of_kernel(inputs, ninputs);
    (void)function;
    return text_splice_apply(inputs[0], literal_number(&given, 1, 0),
                             literal_number(&given, 2, INT64_MAX), literal_string(&given, 3, ""),
                             out, err);
}

static dk_status intersperse_rule(struct function_use *use, dk_error *err)
{
    return text_call_check(use, "s", DK_TEXT, err);
}

static dk_status intersperse_kernel(const struct column_function *function,
                                    const struct view *const *inputs, int32_t ninputs,
                                    struct vec *out, dk_error *err)
{
    (void)function, (void)ninputs;
    return text_intersperse_apply(inputs[0], word_at(inputs[1], 0), out, err);
}

const struct column_function edit_functions[] = {
    TEXT_FUNCTION(
        "pad", pad, PAD_GIVEN_SIDE, 2, 4, "width side fillchar",
        "The string padded to `width` characters on the \"left\", \"right\" or \"both\"."),
    TEXT_FUNCTION("rjust", pad, SIDE_LEFT, 2, 3, "width fillchar", "The same on the left."),
    TEXT_FUNCTION("ljust", pad, SIDE_RIGHT, 2, 3, "width fillchar", "The same on the right."),
    TEXT_FUNCTION("center", pad, SIDE_BOTH, 2, 3, "width fillchar", "The same on both sides."),
    TEXT_FUNCTION("zfill", pad, PAD_ZEROS, 2, 2, "width", "The same with zeros behind the sign."),
    TEXT_FUNCTION("repeat", repeat, 0, 2, 2, "repeats", "The string so many times."),
    TEXT_FUNCTION("slice_replace", splice, 0, 1, 4, "start stop repl",
                  "The string with `repl` in place of a slice."),
    TEXT_FUNCTION("intersperse", intersperse, 0, 2, 2, "sep",
                  "The characters of the string with `sep` between them."),
    {0},
};
