/* The cases and classes of characters. With `like_python` they follow Python's str, as pandas does
 * for objects, and else Arrow. */
#include "column/functions/text.h"

#include "column/kernels/strings/text.h"

static enum unicode_rules rules_of(const struct view *const *inputs, int32_t ninputs)
{
    struct literals given = literals_of_kernel(inputs, ninputs);
    return literal_number(&given, 1, false) ? RULES_OF_PYTHON : RULES_OF_ARROW;
}

static dk_status case_rule(struct function_use *use, dk_error *err)
{
    return text_call_check(use, "B", DK_TEXT, err);
}

static dk_status case_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    enum unicode_rules rules =
        function->op == CASE_FOLD ? RULES_OF_PYTHON : rules_of(inputs, ninputs);
    return text_case_apply((enum text_case)function->op, rules, inputs[0], out, err);
}

static dk_status class_rule(struct function_use *use, dk_error *err)
{
    return text_call_check(use, "B", DK_BOOL, err);
}

static dk_status class_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    return text_class_apply((enum text_class)function->op, rules_of(inputs, ninputs), inputs[0],
                            out, err);
}

#define CASE(called, to, says)     TEXT_FUNCTION(called, case, to, 1, 2, "like_python", says)
#define CLASS(called, which, says) TEXT_FUNCTION(called, class, which, 1, 2, "like_python", says)

const struct column_function letter_functions[] = {
    CASE("lower", CASE_LOWER, "The string in lower case."),
    CASE("upper", CASE_UPPER, "The string in upper case."),
    CASE("capitalize", CASE_CAPITALIZE, "The string in lower case, but for its first character."),
    CASE("title", CASE_TITLE, "The string with each word capitalized."),
    CASE("swapcase", CASE_SWAP, "The string with each letter in the other case."),
    TEXT_FUNCTION("casefold", case, CASE_FOLD, 1, 1, NULL, "The string for caseless comparisons."),
    CLASS("isalnum", CLASS_ALNUM, "Whether it has characters, and all are letters or numeric."),
    CLASS("isalpha", CLASS_ALPHA, "The same for letters."),
    CLASS("isdecimal", CLASS_DECIMAL, "The same for decimal digits."),
    CLASS("isdigit", CLASS_DIGIT, "The same for any digits."),
    CLASS("isnumeric", CLASS_NUMERIC, "The same for numeric characters."),
    CLASS("isspace", CLASS_SPACE, "The same for whitespace."),
    CLASS("islower", CLASS_LOWER, "Whether it has cased letters, and all are in lower case."),
    CLASS("isupper", CLASS_UPPER, "The same for upper case."),
    CLASS("istitle", CLASS_TITLE, "Whether it has words, and all are capitalized."),
    TEXT_FUNCTION("isascii", class, CLASS_ASCII, 1, 1, NULL, "Whether it has nothing but ASCII."),
    {0},
};
