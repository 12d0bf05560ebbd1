/* The cases and classes of characters. With `like_python` they follow Python's str, as pandas does
 * for objects, and else Arrow. */
#include "column/functions/text.h"

#include "column/kernels/strings/characters.h"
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

static dk_status ranges_rule(struct function_use *use, dk_error *err)
{
    return text_call_check(use, "s", DK_BOOL, err);
}

static bool is_in_ranges(uint32_t code, struct word ranges)
{
    while (code >= 0x80 && ranges.nbytes) {
        uint32_t first = take_letter(&ranges), last = ranges.nbytes ? take_letter(&ranges) : first;
        if (code >= first && code <= last)
            return true;
    }
    return code < 0x80;
}

static dk_status ranges_kernel(const struct column_function *function,
                               const struct view *const *inputs, int32_t ninputs, struct vec *out,
                               dk_error *err)
{
    struct literals given = literals_of_kernel(inputs, ninputs);
    struct word ranges = literal_string(&given, 1, "");
    (void)function;
    DK_TRY(text_class_apply(CLASS_ASCII, RULES_OF_PYTHON, inputs[0], out, err));
    bool *results = out->data;
    for (int64_t row = 0; row < inputs[0]->nrows; row++) {
        if (results[row] || view_is_null(inputs[0], row))
            continue;
        results[row] = true;
        for (struct word rest = word_at(inputs[0], row); results[row] && rest.nbytes;)
            results[row] = is_in_ranges(take_letter(&rest), ranges);
    }
    return DK_OK;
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
    TEXT_FUNCTION(
        "has_only", ranges, 0, 2, 2, "ranges",
        "Whether all beyond ASCII is in `ranges`, pairs of a first and a last character."),
    {0},
};
