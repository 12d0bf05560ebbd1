/* Texts. A missing text gives a missing result, and false where the result is a bool. */
#include "column/functions/text.h"

#include "base/error.h"
#include "base/plain.h"
#include "column/kernels/strings/text.h"

static dk_status check_text(const struct function_use *use, dk_error *err)
{
    if (use->inputs[0].type == DK_TEXT)
        return DK_OK;
    return error_set(err, DK_ETYPE, "%s needs str, not %s; convert it with astype",
                     use->function->name, dk_type_name(use->inputs[0].type));
}

static dk_status refuse(const struct function_use *use, const char *what, dk_error *err)
{
    return error_set(err, DK_ENOTSUP, "%s: %s", use->function->name, what);
}

static struct word word_of(const struct view *view)
{
    return word_at(view, 0);
}

static bool is_text(const struct function_input *input)
{
    return has_value(input) && input->type == DK_TEXT;
}

/* ---- literals ---- */

dk_status literals_check(const struct function_use *use, const char *kinds, dk_error *err)
{
    const char *name = use->function->parameters;
    for (int32_t i = 1; i < use->ninputs; i++, kinds++) {
        const struct function_input *input = &use->inputs[i];
        char kind = plain_lower(*kinds);
        dk_type type = kind == 's' ? DK_TEXT : kind == 'i' ? DK_INT64 : DK_BOOL;
        int length = (int)strcspn(name, " ");
        if (!(has_value(input) && input->type == type) && !(kind != *kinds && is_left_out(input)))
            return error_set(err, DK_ENOTSUP, "%s: %.*s must be a literal of type %s",
                             use->function->name, length, name, dk_type_name(type));
        name += length + 1;
    }
    return DK_OK;
}

dk_status text_call_check(struct function_use *use, const char *kinds, dk_type result,
                          dk_error *err)
{
    use->type = result;
    DK_TRY(literals_check(use, kinds, err));
    return check_text(use, err);
}

struct literals literals_of_kernel(const struct view *const *inputs, int32_t ninputs)
{
    struct literals literals = {{NULL}};
    for (int32_t i = 1; i < ninputs; i++)
        literals.views[i] = view_is_valid(inputs[i], 0) ? inputs[i] : NULL;
    return literals;
}

struct literals literals_of_rule(const struct function_use *use)
{
    struct literals literals = {{NULL}};
    for (int32_t i = 1; i < use->ninputs; i++)
        literals.views[i] = has_value(&use->inputs[i]) ? use->inputs[i].value : NULL;
    return literals;
}

/* ---- length ---- */

static dk_status length_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_INT64;
    return check_text(use, err);
}

static dk_status length_kernel(const struct column_function *function,
                               const struct view *const *inputs, int32_t ninputs, struct vec *out,
                               dk_error *err)
{
    (void)function, (void)ninputs;
    return text_length_apply(inputs[0], out, err);
}

/* ---- ends ---- */

static dk_status strip_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_TEXT;
    if (use->ninputs == 2 && !is_text(&use->inputs[1]) && !is_left_out(&use->inputs[1]))
        return refuse(use, "to_strip must be a string", err);
    return check_text(use, err);
}

static dk_status strip_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    struct word unwanted = {0};
    bool is_given = ninputs == 2 && view_is_valid(inputs[1], 0);
    if (is_given)
        unwanted = word_of(inputs[1]);
    return text_strip_apply((enum text_side)function->op, inputs[0], is_given ? &unwanted : NULL,
                            out, err);
}

/* ---- slices ---- */

static dk_status slice_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_TEXT;
    for (int32_t i = 1; i < use->ninputs; i++) {
        const struct function_input *input = &use->inputs[i];
        if (!is_left_out(input) && !(has_value(input) && input->type == DK_INT64))
            return refuse(use, "start and stop have to be integers", err);
    }
    return check_text(use, err);
}

static dk_status slice_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    (void)function;
    int64_t bounds[] = {0, INT64_MAX};
    for (int32_t i = 1; i < ninputs; i++)
        if (view_is_valid(inputs[i], 0))
            bounds[i - 1] = *(const int64_t *)inputs[i]->data;
    return text_slice_apply(inputs[0], bounds[0], bounds[1], out, err);
}

static dk_status get_rule(struct function_use *use, dk_error *err)
{
    return text_call_check(use, "i", DK_TEXT, err);
}

static dk_status get_kernel(const struct column_function *function,
                            const struct view *const *inputs, int32_t ninputs, struct vec *out,
                            dk_error *err)
{
    (void)function, (void)ninputs;
    return text_get_apply(inputs[0], view_int(inputs[1], 0), out, err);
}

/* ---- positions ---- */

static dk_status position_rule(struct function_use *use, dk_error *err)
{
    return text_call_check(use, "sII", DK_INT64, err);
}

static dk_status position_kernel(const struct column_function *function,
                                 const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                 dk_error *err)
{
    struct literals given = literals_of_kernel(inputs, ninputs);
    struct text_search search = {literal_string(&given, 1, ""), literal_number(&given, 2, 0),
                                 literal_number(&given, 3, INT64_MAX), function->op == SIDE_RIGHT};
    return text_position_apply(inputs[0], &search, out, err);
}

/* ---- prefixes and suffixes ---- */

static dk_status remove_rule(struct function_use *use, dk_error *err)
{
    return text_call_check(use, "s", DK_TEXT, err);
}

static dk_status remove_kernel(const struct column_function *function,
                               const struct view *const *inputs, int32_t ninputs, struct vec *out,
                               dk_error *err)
{
    (void)ninputs;
    return text_remove_apply((enum text_side)function->op, inputs[0], word_of(inputs[1]), out, err);
}

/* Inputs: the string, the pattern, the result for missing strings. */
static dk_status find_rule(struct function_use *use, dk_error *err)
{
    const struct function_input *na = &use->inputs[2];
    use->type = DK_BOOL;
    if (!is_text(&use->inputs[1]))
        return refuse(use, "the pattern must be a string", err);
    if (use->ninputs > 2 && !is_left_out(na) && !(has_value(na) && na->type == DK_BOOL))
        return refuse(use, "na has to be a bool", err);
    return check_text(use, err);
}

static dk_status find_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    bool missing = ninputs > 2 && inputs[2]->type == DK_BOOL && *(const uint8_t *)inputs[2]->data;
    return text_find_apply((enum text_place)function->op, inputs[0], word_of(inputs[1]), missing,
                           out, err);
}

/* ---- joined ---- */

/* Inputs: the separator, and the texts. */
static dk_status join_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_TEXT;
    if (!is_text(&use->inputs[0]))
        return refuse(use, "the separator must be a string", err);
    for (int32_t i = 1; i < use->ninputs; i++)
        if (use->inputs[i].type != DK_TEXT || use->inputs[i].value)
            return refuse(use, "all columns must be strings", err);
    return DK_OK;
}

static dk_status join_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    (void)function;
    return text_join_apply(inputs + 1, ninputs - 1, word_of(inputs[0]), out, err);
}

#define STRIP(called, side, says)                                                                  \
    {                                                                                              \
        .name = "str." called, .op = side, .help = says, .parameters = "to_strip", .least = 1,     \
        .most = 2, .fails = FAILS_NEVER, .rule = strip_rule, .kernel = strip_kernel                \
    }
#define FIND(called, place, says)                                                                  \
    {                                                                                              \
        .name = "str." called, .op = place, .help = says, .parameters = "pat na", .least = 2,      \
        .most = 3, .fails = FAILS_NEVER, .is_simple_predicate = true, .takes_na = true,            \
        .rule = find_rule, .kernel = find_kernel                                                   \
    }

const struct column_function text_functions[] = {
    STRIP("strip", SIDE_BOTH, "Without white space, or the letters of `to_strip`, at both ends."),
    STRIP("lstrip", SIDE_LEFT, "The same at the beginning."),
    STRIP("rstrip", SIDE_RIGHT, "The same at the end."),
    FIND("startswith", PLACE_START, "Whether the string begins with `pat`."),
    FIND("endswith", PLACE_END, "Whether the string ends with `pat`."),
    {.name = "str.len",
     .help = "The number of letters.",
     .least = 1,
     .most = 1,
     .fails = FAILS_NEVER,
     .rule = length_rule,
     .kernel = length_kernel},
    {.name = "str.slice",
     .help = "The letters from `start` up to `stop`; negative ones count from the end.",
     .parameters = "start stop",
     .least = 1,
     .most = 3,
     .fails = FAILS_NEVER,
     .rule = slice_rule,
     .kernel = slice_kernel},
    TEXT_FUNCTION("get", get, 0, 2, 2, "i",
                  "The character at a position; missing if there is none."),
    TEXT_FUNCTION("find", position, SIDE_LEFT, 2, 4, "sub start end",
                  "The position of the first `sub`; -1 if there is none."),
    TEXT_FUNCTION("rfind", position, SIDE_RIGHT, 2, 4, "sub start end", "The same for the last."),
    TEXT_FUNCTION("removeprefix", remove, SIDE_LEFT, 2, 2, "prefix", "Without a leading `prefix`."),
    TEXT_FUNCTION("removesuffix", remove, SIDE_RIGHT, 2, 2, "suffix",
                  "Without a trailing `suffix`."),
    {.name = "str.join",
     .help = "The strings joined, with the first as the separator.",
     .parameters = "texts...",
     .least = 2,
     .most = FUNCTION_INPUTS_MAX,
     .rule = join_rule,
     .kernel = join_kernel},
    {0},
};
