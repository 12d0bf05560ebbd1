/* The further tables of functions that take or give strings, and the literals of their calls. */
#ifndef COLUMN_FUNCTIONS_TEXT_H
#define COLUMN_FUNCTIONS_TEXT_H

#include "column/functions/rules.h"
#include "column/kernels/strings/words.h"

extern const struct column_function letter_functions[];
extern const struct column_function split_functions[];
extern const struct column_function edit_functions[];
extern const struct column_function time_text_functions[];

/* A row for the functions `family`_rule and `family`_kernel. */
#define TABLE_ROW(called, family, number, fewest, count, names, ...)                               \
    {                                                                                              \
        .name = (called), .op = (number), .help = __VA_ARGS__, .parameters = (names),              \
        .least = (fewest), .most = (count), .rule = family##_rule, .kernel = family##_kernel       \
    }
/* A function of strings that takes every value. */
#define TEXT_FUNCTION(called, ...) TABLE_ROW("str." called, __VA_ARGS__, .fails = FAILS_NEVER)

/* Checks the inputs behind the first. `kinds` has a letter for each: 's' for a string, 'i' for an
 * integer and 'b' for a bool. Those with a capital may be left out.   Errors: DK_ENOTSUP. */
dk_status literals_check(const struct function_use *use, const char *kinds,
                         dk_error *err) DK_NODISCARD;

/* The rule of a function of strings with such literals, whose result has the type `result`. */
dk_status text_call_check(struct function_use *use, const char *kinds, dk_type result,
                          dk_error *err) DK_NODISCARD;

/* The inputs of a kernel, or the literals that a rule has checked. */
struct literals {
    const struct view *views[FUNCTION_INPUTS_MAX]; /* NULL: it is left out */
};

struct literals literals_of_kernel(const struct view *const *inputs, int32_t ninputs);
struct literals literals_of_rule(const struct function_use *use);

/* An integer or a bool. */
static inline int64_t literal_number(const struct literals *literals, int i, int64_t otherwise)
{
    return literals->views[i] ? view_int(literals->views[i], 0) : otherwise;
}

static inline struct word literal_string(const struct literals *literals, int i,
                                         const char *otherwise)
{
    if (!literals->views[i])
        return (struct word){otherwise, strlen(otherwise)};
    struct word word = word_at(literals->views[i], 0);
    return word.nbytes ? word : (struct word){"", 0};
}

static inline bool word_is(struct word word, const char *string)
{
    return word_equal(word, (struct word){string, strlen(string)});
}

#endif
