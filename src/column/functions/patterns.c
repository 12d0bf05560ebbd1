/* Searching and replacing in strings, by substring or regular expression.
 *
 * Patterns mean what they do in Python's `re`. pandas gives many of them to Arrow's RE2 instead,
 * depending on the arguments and even on the data. Where that could change the result, the call is
 * refused here rather than answered differently. With any flag pandas uses `re`. */
#include "column/functions/rules.h"

#include "base/error.h"
#include "column/kernels/cast/category.h"
#include "column/kernels/strings/regex_apply.h"
#include "column/kernels/strings/text.h"

enum method { CONTAINS, MATCH, FULLMATCH, COUNT, EXTRACT, REPLACE, FINDALL };

/* A flag beside those of `re`: a string on which the search fails gives a missing result. */
#define FLAG_NEVER_FAILS (INT64_C(1) << 30)

enum parameter { PAT, REPL, NA, REGEX, CASE, FLAGS, GROUP, N, NPARAMETERS };

static const struct {
    const char *name;
    dk_type type;
} parameters[NPARAMETERS] = {
    {"pat", DK_TEXT},  {"repl", DK_TEXT},   {"na", DK_BOOL},     {"regex", DK_BOOL},
    {"case", DK_BOOL}, {"flags", DK_INT64}, {"group", DK_INT64}, {"n", DK_INT64},
};

/* `inputs` lists the parameters after the column, in the order of the function's own names. */
static const struct {
    enum regex_operation operation;
    enum regex_anchoring anchoring;
    enum parameter inputs[6];
} methods[] = {
    [CONTAINS] = {REGEX_TEST, REGEX_SEARCH, {PAT, NA, REGEX, CASE, FLAGS}},
    [MATCH] = {REGEX_TEST, REGEX_MATCH, {PAT, NA, CASE, FLAGS}},
    [FULLMATCH] = {REGEX_TEST, REGEX_FULLMATCH, {PAT, NA, CASE, FLAGS}},
    [COUNT] = {REGEX_COUNT, REGEX_SEARCH, {PAT, FLAGS}},
    [EXTRACT] = {REGEX_EXTRACT, REGEX_SEARCH, {PAT, GROUP, FLAGS}},
    [REPLACE] = {REGEX_REPLACE, REGEX_SEARCH, {PAT, REPL, N, REGEX, CASE, FLAGS}},
    [FINDALL] = {REGEX_FINDALL, REGEX_SEARCH, {PAT, FLAGS}},
};

struct arguments {
    enum method method;
    struct word pat, repl;
    bool na, is_regex, ignores_case;
    int64_t flags, group, n;
};

/* The prepared state of a call. Without a regex it searches for a substring. */
struct search {
    struct memory *memory;
    struct arguments arguments;
    struct regex_kernel kernel;
};

/* ---- arguments ---- */

static struct word string_of(const struct view *literal)
{
    struct word string = literal ? word_at(literal, 0) : (struct word){NULL, 0};
    return string.nbytes ? string : (struct word){"", 0};
}

static int64_t number_or(const struct view *literal, int64_t otherwise)
{
    return literal ? view_int(literal, 0) : otherwise;
}

static struct arguments arguments_of(const struct column_function *function,
                                     const struct view *const *inputs, int32_t ninputs)
{
    const struct view *given[NPARAMETERS] = {0};
    for (int32_t i = 1; i < ninputs; i++)
        given[methods[function->op].inputs[i - 1]] = view_is_valid(inputs[i], 0) ? inputs[i] : NULL;
    return (struct arguments){
        .method = (enum method)function->op,
        .pat = string_of(given[PAT]),
        .repl = string_of(given[REPL]),
        .na = number_or(given[NA], false),
        .is_regex = number_or(given[REGEX], function->op != REPLACE),
        .ignores_case = !number_or(given[CASE], true),
        .flags = number_or(given[FLAGS], 0),
        .group = number_or(given[GROUP], 1),
        .n = number_or(given[N], -1),
    };
}

static bool has_any_of(struct word string, const char *characters)
{
    for (; *characters; characters++)
        if (memchr(string.bytes, *characters, string.nbytes))
            return true;
    return false;
}

static bool is_substring(const struct arguments *arguments)
{
    bool is_plain = !has_any_of(arguments->pat, ".^$*+?{}[]\\|()") && !arguments->flags;
    if (arguments->ignores_case || (arguments->is_regex && !is_plain))
        return false;
    if (arguments->method != REPLACE)
        return arguments->method == CONTAINS || arguments->method == MATCH;
    return arguments->pat.nbytes && arguments->n < 0 && !arguments->flags &&
           !(arguments->is_regex && has_any_of(arguments->repl, "\\"));
}

bool pattern_is_substring(const struct column_function *function, const struct view *const *inputs,
                          int32_t ninputs)
{
    struct arguments arguments = arguments_of(function, inputs, ninputs);
    return is_substring(&arguments);
}

/* ---- pandas' two engines ---- */

/* Whether pandas uses `re` for any data. */
static bool always_uses_re(const struct arguments *arguments, const struct regex_traits *traits)
{
    struct word repl = arguments->repl;
    return arguments->flags || traits->needs_re || arguments->method == EXTRACT ||
           arguments->method == FINDALL ||
           (arguments->method == REPLACE &&
            (arguments->ignores_case || memmem(repl.bytes, repl.nbytes, "\\g<", 3)));
}

/* What RE2, as pandas and Arrow call it, would treat differently from `re`; NULL: nothing. */
static const char *difference_of_re2(const struct arguments *arguments,
                                     const struct regex_traits *traits)
{
    struct word pat = arguments->pat;
    bool finds_all = arguments->method == COUNT || arguments->method == REPLACE;
    if (traits->confuses_re2)
        return "this syntax";
    if (finds_all && (traits->can_be_empty || traits->has_empty_loop))
        return "a pattern or a repetition that can match an empty string";
    /* Arrow cuts the string at a match, which leaves an anchor without its context. */
    if (arguments->method == COUNT && traits->has_left_context)
        return "counting a pattern with ^ or \\b";
    if (arguments->n > 0 && (traits->has_left_context || traits->has_right_context))
        return "limited replacing of a pattern with ^, $ or \\b";
    /* pandas takes ^a|b$ for a pattern that is anchored already. */
    if (arguments->method == FULLMATCH && traits->has_alternatives && pat.bytes[0] == '^' &&
        pat.bytes[pat.nbytes - 1] == '$')
        return "alternatives between ^ and $";
    return NULL;
}

static dk_status check_supported(const struct arguments *arguments,
                                 const struct regex_traits *traits, dk_error *err)
{
    if (arguments->method == EXTRACT &&
        (arguments->group < 0 || arguments->group > traits->ngroups))
        return error_set(err, DK_EINVAL,
                         "the pattern has no group %lld: put the part to extract in parentheses",
                         (long long)arguments->group);
    if (arguments->method == FINDALL && traits->ngroups > 1)
        return error_set(err, DK_ENOTSUP, "the pattern may have one group at most");
    if (arguments->n == 0) /* all matches in `re`, none in Arrow */
        return error_set(err, DK_ENOTSUP, "n must be positive, or -1 for all matches");
    if (arguments->method == REPLACE && !arguments->pat.nbytes)
        return error_set(err, DK_ENOTSUP, "the pattern is empty");
    if (arguments->method == CONTAINS && !arguments->is_regex && arguments->flags)
        return error_set(err, DK_ENOTSUP, "flags need a regular expression: set regex to true");
    const char *difference =
        always_uses_re(arguments, traits) ? NULL : difference_of_re2(arguments, traits);
    if (!difference)
        return DK_OK;
    return error_set(err, DK_ENOTSUP,
                     "pandas' two engines disagree on %s: pass flags=32 (re.UNICODE) for the "
                     "result of Python's re",
                     difference);
}

/* ---- preparing ---- */

static dk_status find_traits(struct memory *memory, const struct regex_pattern *pattern,
                             struct regex_traits *traits, dk_error *err)
{
    struct text unused;
    text_init(&unused, memory);
    dk_status status = regex_translate(pattern, REGEX_FOR_ASCII, &unused, traits, err);
    text_deinit(&unused);
    return status;
}

/* As in pandas, a replacement has escapes whenever `re` or RE2 does the replacing. */
static dk_status parse_replacement(struct search *search, struct regex_traits *traits,
                                   dk_error *err)
{
    const struct arguments *arguments = &search->arguments;
    struct regex_piece whole = {arguments->repl, REGEX_NO_GROUP};
    if (arguments->is_regex || arguments->ignores_case || arguments->flags)
        return regex_template_parse(arguments->repl, traits, &search->kernel.pieces, err);
    return vector_append(&search->kernel.pieces, &whole, 1) == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status compile(struct search *search, bool uses_jit, dk_error *err)
{
    const struct arguments *arguments = &search->arguments;
    struct regex_traits traits;
    struct regex_pattern pattern = {
        .source = arguments->pat,
        .flags = (arguments->flags & ~FLAG_NEVER_FAILS) |
                 (arguments->ignores_case ? REGEX_IGNORECASE : 0),
        .anchoring = methods[arguments->method].anchoring,
        .is_literal = !arguments->is_regex,
    };
    DK_TRY(find_traits(search->memory, &pattern, &traits, err));
    if (arguments->method == REPLACE)
        DK_TRY(parse_replacement(search, &traits, err));
    DK_TRY(check_supported(arguments, &traits, err));
    search->kernel.required = traits.required;
    if (arguments->method == FINDALL)
        search->kernel.group = traits.ngroups;
    bool uses_re = always_uses_re(arguments, &traits);
    /* With \w, \d or \b, pandas turns to `re` for strings that are not ASCII. */
    pattern.folds_dotted_i = uses_re || traits.has_word_classes;
    /* What RE2 answers in linear time must not fail here. */
    struct regex_options options = {.uses_jit = uses_jit, .has_dfa = !uses_re};
    return regex_compile(search->memory, &pattern, options, &search->kernel.regex, err);
}

static void search_free(void *state)
{
    struct search *search = state;
    regex_free(search->kernel.regex);
    vector_deinit(&search->kernel.pieces);
    memory_free(search->memory, search, sizeof(*search));
}

static dk_status search_new(struct memory *memory, struct arguments arguments, bool uses_jit,
                            void **state, dk_error *err)
{
    struct search *search = memory_alloc(memory, sizeof(*search));
    if (!search)
        return error_nomem(err);
    *search = (struct search){.memory = memory, .arguments = arguments};
    search->kernel = (struct regex_kernel){
        .operation = methods[arguments.method].operation,
        .if_missing = arguments.na,
        .never_fails = arguments.flags & FLAG_NEVER_FAILS && arguments.method != FINDALL,
        .group = (int32_t)arguments.group,
        .nreplaced = arguments.n < 0 ? INT64_MAX : arguments.n,
    };
    vector_init(&search->kernel.pieces, memory, sizeof(struct regex_piece));
    dk_status status = is_substring(&arguments) ? DK_OK : compile(search, uses_jit, err);
    if (status == DK_OK)
        *state = search;
    else
        search_free(search);
    return status;
}

static dk_status search_prepare(struct memory *memory, const struct column_function *function,
                                const struct view *const *inputs, int32_t ninputs, void **state,
                                dk_error *err)
{
    return search_new(memory, arguments_of(function, inputs, ninputs), true, state, err);
}

static dk_status search_run(const void *state, const struct view *in, struct vec *out,
                            dk_error *err)
{
    const struct search *search = state;
    const struct arguments *arguments = &search->arguments;
    if (in->type == DK_CATEGORY && in->dictionary && !category_has_texts(&in->dictionary->view))
        return error_set(err, DK_ETYPE,
                         "a pattern needs categories of strings: convert them with astype");
    if (search->kernel.regex)
        return regex_apply(&search->kernel, in, out, err);
    if (arguments->method == REPLACE)
        return text_replace_apply(in, arguments->pat, arguments->repl, out, err);
    return text_find_apply(arguments->method == MATCH ? PLACE_START : PLACE_ANYWHERE, in,
                           arguments->pat, arguments->na, out, err);
}

static const struct prepared_kernel search_kernel = {search_prepare, search_run, search_free};

/* ---- the rule ---- */

static dk_status check_inputs(const struct function_use *use, dk_error *err)
{
    const struct column_function *function = use->function;
    if (use->inputs[0].type != DK_TEXT &&
        (use->inputs[0].type != DK_CATEGORY || function->op == FINDALL))
        return error_set(err, DK_ETYPE, "%s needs str, not %s; convert it with astype",
                         function->name, dk_type_name(use->inputs[0].type));
    for (int32_t i = 1; i < use->ninputs; i++) {
        const struct function_input *input = &use->inputs[i];
        enum parameter parameter = methods[function->op].inputs[i - 1];
        bool is_optional = i >= function->least;
        if (!(has_value(input) && input->type == parameters[parameter].type) &&
            !(is_optional && is_left_out(input)))
            return error_set(err, DK_ENOTSUP, "%s: %s must be a literal of type %s", function->name,
                             parameters[parameter].name, dk_type_name(parameters[parameter].type));
    }
    return DK_OK;
}

static dk_status search_rule(struct function_use *use, dk_error *err)
{
    const struct view *literals[FUNCTION_INPUTS_MAX] = {0};
    enum regex_operation operation = methods[use->function->op].operation;
    void *trial = NULL;
    use->type = operation == REGEX_TEST      ? DK_BOOL
                : operation == REGEX_COUNT   ? DK_INT64
                : operation == REGEX_FINDALL ? CONTAINER_TYPE
                                             : DK_TEXT;
    DK_TRY(check_inputs(use, err));
    if (!use->inputs[1].form) /* a program from another process: preparing it finds the errors */
        return DK_OK;
    for (int32_t i = 1; i < use->ninputs; i++)
        literals[i] = use->inputs[i].value;
    struct arguments arguments = arguments_of(use->function, literals, use->ninputs);
    DK_TRY(search_new(use->inputs[1].form->memory, arguments, false, &trial, err));
    search_free(trial);
    return DK_OK;
}

#define SEARCH(called, method, takes, at_least, at_most, ...)                                      \
    {                                                                                              \
        .name = "str." called, .op = method, .help = __VA_ARGS__, .parameters = takes,             \
        .least = at_least, .most = at_most, .fails = FAILS_ON_BACKTRACKING, .rule = search_rule,   \
        .kernel = function_run_unprepared, .prepared = &search_kernel                              \
    }

const struct column_function pattern_functions[] = {
    SEARCH("contains", CONTAINS, "pat na regex case flags", 2, 6, "Whether `pat` matches anywhere.",
           .takes_na = true),
    SEARCH("match", MATCH, "pat na case flags", 2, 5, "Whether `pat` matches at the start.",
           .takes_na = true),
    SEARCH("fullmatch", FULLMATCH, "pat na case flags", 2, 5,
           "Whether `pat` matches the whole string.", .takes_na = true),
    SEARCH("count", COUNT, "pat flags", 2, 3, "The number of matches of `pat`."),
    SEARCH("extract", EXTRACT, "pat group flags", 2, 4,
           "A group of the first match of `pat`; by default the first."),
    SEARCH("replace", REPLACE, "pat repl n regex case flags", 3, 7,
           "The string with `repl` in place of each match of `pat`."),
    SEARCH("findall", FINDALL, "pat flags", 2, 3,
           "The list of all matches of `pat`, or of its group.", .gives_string_lists = true),
    {0},
};
