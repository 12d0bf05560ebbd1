#include "column/kernels/strings/regex.h"

#include <pthread.h>

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include "base/utf8.h"

/* Backtracking steps for one attempt to match: so many, and more for each byte of the string. */
#define STEPS_MAX          50000000
#define STEPS_MAX_PER_BYTE 1000
/* The same before the DFA is asked. */
#define STEPS_QUICK          10000
#define STEPS_QUICK_PER_BYTE 100
#define HEAP_MAX_KIB         (1 << 20)
#define SHOWN_NBYTES         60

struct variant {
    pcre2_code *code; /* NULL: the pattern has none for this target */
    bool has_jit;
};

struct regex {
    struct memory *memory;
    struct word source;
    pcre2_general_context *context;
    struct variant variants[REGEX_FOR_DFA + 1];
};

struct regex_matcher {
    const struct regex *regex;
    bool needs_groups;
    pcre2_match_data *data;
    pcre2_match_context *limits;
    uint64_t max_steps; /* of `limits` */
    const PCRE2_SIZE *offsets;
    int *workspace; /* of the DFA, once it is needed */
    size_t nworkspace;
    const struct variant *variant;
    struct word string;
    size_t start;     /* of the next search */
    uint32_t options; /* of the next search */
};

/* ---- memory ---- */

/* PCRE2 frees without a size, so each block begins with its own. */
#define HEADER_NBYTES 16

static void *ledger_alloc(PCRE2_SIZE nbytes, void *memory)
{
    size_t total = nbytes + HEADER_NBYTES;
    char *block = total > nbytes ? memory_alloc(memory, total) : NULL;
    if (!block)
        return NULL;
    memcpy(block, &total, sizeof(total));
    return block + HEADER_NBYTES;
}

static void ledger_free(void *ptr, void *memory)
{
    size_t total = 0;
    if (!ptr)
        return;
    char *block = (char *)ptr - HEADER_NBYTES;
    memcpy(&total, block, sizeof(total));
    memory_free(memory, block, total);
}

/* The JIT's allocator has a lock of its own, which a forked child would find taken if another
 * thread was inside. This lock surrounds those calls, and fork() waits for it. */
static pthread_mutex_t jit_lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_once_t jit_once = PTHREAD_ONCE_INIT;
static bool is_jit_guarded;

static void lock_jit(void)
{
    pthread_mutex_lock(&jit_lock);
}

static void unlock_jit(void)
{
    pthread_mutex_unlock(&jit_lock);
}

static void guard_jit(void)
{
    is_jit_guarded = pthread_atfork(lock_jit, unlock_jit, unlock_jit) == 0;
}

/* ---- compiling ---- */

/* Where there is no JIT or no executable memory, the interpreter gives the same results. */
static void compile_jit(struct variant *variant)
{
    pthread_once(&jit_once, guard_jit);
    if (!is_jit_guarded)
        return;
    lock_jit();
    variant->has_jit = pcre2_jit_compile(variant->code, PCRE2_JIT_COMPLETE) == 0;
    unlock_jit();
}

static dk_status compile_translated(struct regex *regex, const struct text *translated,
                                    enum regex_target target, dk_error *err)
{
    static const uint32_t options[] = {
        [REGEX_FOR_ASCII] = 0,
        [REGEX_FOR_UTF8] = PCRE2_UTF,
        [REGEX_FOR_DFA] = PCRE2_UTF | PCRE2_NO_AUTO_POSSESS | PCRE2_NO_AUTO_CAPTURE,
    };
    int problem = 0;
    PCRE2_SIZE offset = 0;
    PCRE2_UCHAR message[120];
    pcre2_compile_context *context = pcre2_compile_context_create(regex->context);
    if (!context)
        return error_nomem(err);
    pcre2_set_newline(context, PCRE2_NEWLINE_LF);
    pcre2_code *code =
        pcre2_compile((PCRE2_SPTR)translated->data, translated->length,
                      options[target] | PCRE2_ALT_CIRCUMFLEX, &problem, &offset, context);
    pcre2_compile_context_free(context);
    regex->variants[target].code = code;
    if (!code && problem == PCRE2_ERROR_HEAP_FAILED)
        return error_nomem(err);
    if (code || target == REGEX_FOR_DFA) /* whose pattern is larger, and not essential */
        return DK_OK;
    pcre2_get_error_message(problem, message, sizeof(message));
    return error_set(err, DK_ENOTSUP, "cannot compile the regular expression: %s", (char *)message);
}

static dk_status compile_variant(struct regex *regex, const struct regex_pattern *pattern,
                                 enum regex_target target, dk_error *err)
{
    struct regex_traits traits;
    struct text translated;
    text_init(&translated, regex->memory);
    dk_status status = regex_translate(pattern, target, &translated, &traits, err);
    if (status == DK_OK && !(target == REGEX_FOR_ASCII && traits.has_non_ascii))
        status = compile_translated(regex, &translated, target, err);
    text_deinit(&translated);
    return status;
}

static dk_status compile_variants(struct regex *regex, const struct regex_pattern *pattern,
                                  struct regex_options options, dk_error *err)
{
    DK_TRY(compile_variant(regex, pattern, REGEX_FOR_UTF8, err));
    DK_TRY(compile_variant(regex, pattern, REGEX_FOR_ASCII, err));
    for (int target = 0; options.uses_jit && target < REGEX_FOR_DFA; target++)
        if (regex->variants[target].code)
            compile_jit(&regex->variants[target]);
    return options.has_dfa ? compile_variant(regex, pattern, REGEX_FOR_DFA, err) : DK_OK;
}

static struct regex *regex_new(struct memory *memory, struct word source)
{
    struct regex *regex = memory_alloc(memory, sizeof(*regex));
    if (!regex)
        return NULL;
    *regex = (struct regex){.memory = memory, .source = source};
    regex->context = pcre2_general_context_create(ledger_alloc, ledger_free, memory);
    if (regex->context)
        return regex;
    regex_free(regex);
    return NULL;
}

static dk_status keep_compiled(struct regex *regex, dk_status status, struct regex **out)
{
    if (status == DK_OK)
        *out = regex;
    else
        regex_free(regex);
    return status;
}

dk_status regex_compile(struct memory *memory, const struct regex_pattern *pattern,
                        struct regex_options options, struct regex **out, dk_error *err)
{
    struct regex *regex = regex_new(memory, pattern->source);
    if (!regex)
        return error_nomem(err);
    return keep_compiled(regex, compile_variants(regex, pattern, options, err), out);
}

dk_status regex_compile_bytes(struct memory *memory, struct word source,
                              const struct text *translated, struct regex **out, dk_error *err)
{
    struct regex *regex = translated->failed ? NULL : regex_new(memory, source);
    if (!regex)
        return error_nomem(err);
    DK_TRY(keep_compiled(regex, compile_translated(regex, translated, REGEX_FOR_ASCII, err), out));
    compile_jit(&regex->variants[REGEX_FOR_ASCII]);
    return DK_OK;
}

void regex_free(struct regex *regex)
{
    if (!regex)
        return;
    for (int target = 0; target <= REGEX_FOR_DFA; target++) {
        const struct variant *variant = &regex->variants[target];
        if (variant->has_jit)
            lock_jit();
        pcre2_code_free(variant->code);
        if (variant->has_jit)
            unlock_jit();
    }
    pcre2_general_context_free(regex->context);
    memory_free(regex->memory, regex, sizeof(*regex));
}

/* ---- matching ---- */

struct regex_matcher *regex_matcher_new(const struct regex *regex, bool needs_groups)
{
    struct regex_matcher *matcher = memory_alloc(regex->memory, sizeof(*matcher));
    if (!matcher)
        return NULL;
    *matcher = (struct regex_matcher){.regex = regex, .needs_groups = needs_groups};
    enum regex_target target =
        regex->variants[REGEX_FOR_UTF8].code ? REGEX_FOR_UTF8 : REGEX_FOR_ASCII;
    matcher->data =
        pcre2_match_data_create_from_pattern(regex->variants[target].code, regex->context);
    matcher->limits = pcre2_match_context_create(regex->context);
    if (!matcher->data || !matcher->limits) {
        regex_matcher_free(matcher);
        return NULL;
    }
    matcher->offsets = pcre2_get_ovector_pointer(matcher->data);
    pcre2_set_heap_limit(matcher->limits, HEAP_MAX_KIB);
    pcre2_set_depth_limit(matcher->limits, UINT32_MAX);
    return matcher;
}

void regex_matcher_free(struct regex_matcher *matcher)
{
    struct memory *memory = matcher->regex->memory;
    pcre2_match_context_free(matcher->limits);
    pcre2_match_data_free(matcher->data);
    memory_free(memory, matcher->workspace, matcher->nworkspace * sizeof(int));
    memory_free(memory, matcher, sizeof(*matcher));
}

dk_status regex_begin(struct regex_matcher *matcher, struct word string, bool is_ascii,
                      dk_error *err)
{
    const struct variant *variants = matcher->regex->variants;
    is_ascii = is_ascii || text_is_ascii(string.bytes, string.nbytes);
    if (!is_ascii && !text_is_utf8(string.bytes, string.nbytes))
        return error_set(err, DK_EINVAL,
                         "a regular expression cannot search a string that is not valid UTF-8: "
                         "read the data with its encoding");
    bool as_bytes = is_ascii && variants[REGEX_FOR_ASCII].code;
    matcher->variant = &variants[as_bytes ? REGEX_FOR_ASCII : REGEX_FOR_UTF8];
    matcher->string = string.nbytes ? string : (struct word){"", 0};
    matcher->start = 0;
    matcher->options = 0;
    return DK_OK;
}

/* The length is rounded up, so that most strings find the limit set already. */
static void limit_steps(struct regex_matcher *matcher, uint64_t steps, uint64_t per_byte)
{
    steps += per_byte * (matcher->string.nbytes | 63);
    if (steps != matcher->max_steps)
        pcre2_set_match_limit(matcher->limits, steps < UINT32_MAX ? (uint32_t)steps : UINT32_MAX);
    matcher->max_steps = steps;
}

/* The JIT has 32 KiB of the thread's stack. The interpreter takes over where that is too little:
 * its frames are on the ledger. */
static int backtrack(struct regex_matcher *matcher, uint64_t steps, uint64_t per_byte)
{
    const struct variant *variant = matcher->variant;
    PCRE2_SPTR subject = (PCRE2_SPTR)matcher->string.bytes;
    int result = PCRE2_ERROR_JIT_STACKLIMIT;
    limit_steps(matcher, steps, per_byte);
    if (variant->has_jit)
        result = pcre2_jit_match(variant->code, subject, matcher->string.nbytes, matcher->start,
                                 matcher->options, matcher->data, matcher->limits);
    if (result != PCRE2_ERROR_JIT_STACKLIMIT)
        return result;
    return pcre2_match(variant->code, subject, matcher->string.nbytes, matcher->start,
                       matcher->options | PCRE2_NO_JIT | PCRE2_NO_UTF_CHECK, matcher->data,
                       matcher->limits);
}

static int run_dfa(struct regex_matcher *matcher)
{
    const pcre2_code *code = matcher->regex->variants[REGEX_FOR_DFA].code;
    if (!matcher->workspace) {
        size_t code_nbytes = 0;
        pcre2_pattern_info(code, PCRE2_INFO_SIZE, &code_nbytes);
        /* Two lists of states of three ints, with room for duplicates. */
        matcher->nworkspace = 12 * code_nbytes;
        matcher->workspace =
            memory_alloc(matcher->regex->memory, matcher->nworkspace * sizeof(int));
    }
    if (!matcher->workspace)
        return PCRE2_ERROR_NOMEMORY;
    limit_steps(matcher, STEPS_MAX, STEPS_MAX_PER_BYTE);
    return pcre2_dfa_match(code, (PCRE2_SPTR)matcher->string.bytes, matcher->string.nbytes,
                           matcher->start, PCRE2_ANCHORED | PCRE2_DFA_SHORTEST | PCRE2_NO_UTF_CHECK,
                           matcher->data, matcher->limits, matcher->workspace, matcher->nworkspace);
}

static int search(struct regex_matcher *matcher)
{
    if (matcher->regex->variants[REGEX_FOR_DFA].code) {
        int result = backtrack(matcher, STEPS_QUICK, STEPS_QUICK_PER_BYTE);
        if (result != PCRE2_ERROR_MATCHLIMIT)
            return result;
        result = run_dfa(matcher);
        if (result == PCRE2_ERROR_NOMATCH || result == PCRE2_ERROR_NOMEMORY ||
            (result >= 0 && !matcher->needs_groups))
            return result;
    }
    return backtrack(matcher, STEPS_MAX, STEPS_MAX_PER_BYTE);
}

static dk_status report_limit(const struct regex_matcher *matcher, dk_error *err)
{
    struct word source = matcher->regex->source;
    size_t nshown = text_cut_nbytes(source.bytes, source.nbytes, SHOWN_NBYTES);
    return error_set(err, DK_EINVAL,
                     "the regular expression '%.*s%s' exceeded the backtracking limit on a string "
                     "of %zu bytes: avoid repetitions that can match the same characters in "
                     "several ways, such as (a+)+",
                     (int)nshown, source.bytes, nshown < source.nbytes ? "..." : "",
                     matcher->string.nbytes);
}

dk_status regex_next(struct regex_matcher *matcher, bool *is_found, dk_error *err)
{
    int result = search(matcher);
    *is_found = result >= 0;
    if (result == PCRE2_ERROR_NOMATCH)
        return DK_OK;
    if (result < 0)
        return result == PCRE2_ERROR_NOMEMORY ? error_nomem(err) : report_limit(matcher, err);
    matcher->start = matcher->offsets[1];
    matcher->options = matcher->offsets[0] == matcher->offsets[1] ? PCRE2_NOTEMPTY_ATSTART : 0;
    return DK_OK;
}

struct word regex_group(const struct regex_matcher *matcher, int32_t number)
{
    const PCRE2_SIZE *offsets = matcher->offsets + 2 * (size_t)number;
    if (offsets[0] == PCRE2_UNSET)
        return (struct word){NULL, 0};
    return (struct word){matcher->string.bytes + offsets[0], offsets[1] - offsets[0]};
}
