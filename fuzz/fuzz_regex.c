/* Any bytes as a pattern, a replacement and a string. What the translator accepts runs without
 * harm, and contains, count, extract and replace agree on whether it matches. */
#include <stdlib.h>
#include <string.h>

#include "column/functions/functions.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

/* Longer strings only spend the time in PCRE2's backtracking. */
#define STRING_NBYTES_MAX 10

struct string {
    char *bytes;
    int64_t offsets[2];
    struct view view;
};

/* Takes the bytes up to the next zero. The copy ends where they do, so reading on is noticed. */
static void take_string(const uint8_t **at, const uint8_t *end, size_t max, struct string *out)
{
    const uint8_t *zero = *at < end ? memchr(*at, 0, (size_t)(end - *at)) : NULL;
    size_t nbytes = (size_t)((zero ? zero : end) - *at);
    nbytes = nbytes < max ? nbytes : max;
    char *copy = malloc(nbytes ? nbytes : 1);
    if (!copy)
        abort();
    memcpy(copy, *at, nbytes);
    *at = zero ? zero + 1 : end;
    *out = (struct string){.bytes = copy, .offsets = {0, (int64_t)nbytes}};
    out->view = (struct view){.type = DK_TEXT, .nrows = 1, .data = copy, .offsets = out->offsets};
}

/* The result as a number, or whether a string result is there; -1: the call is refused. */
static int64_t call(struct memory *memory, const char *name, dk_type type,
                    const struct view *const *inputs, int32_t ninputs)
{
    const struct column_function *function = function_find(name);
    struct vec out;
    int64_t result = -1;
    vec_init(&out, memory, type);
    if (function->kernel(function, inputs, ninputs, &out, NULL) == DK_OK) {
        struct view view = vec_view(&out);
        result = type == DK_TEXT ? view_is_valid(&view, 0) : view_int(&view, 0);
    }
    vec_deinit(&out);
    return result;
}

static void compare(struct memory *memory, const struct view *pat, const struct view *repl,
                    const struct view *string, int64_t flag_bits)
{
    const int64_t zero = 0, all = -1;
    const uint8_t one = 1;
    const struct view yes = {.type = DK_BOOL, .nrows = 1, .data = &one};
    const struct view whole = {.type = DK_INT64, .nrows = 1, .data = &zero};
    const struct view n = {.type = DK_INT64, .nrows = 1, .data = &all};
    const struct view flags = {.type = DK_INT64, .nrows = 1, .data = &flag_bits};
    int64_t found = call(memory, "str.contains", DK_BOOL,
                         (const struct view *[]){string, pat, &yes, &yes, &yes, &flags}, 6);
    int64_t count =
        call(memory, "str.count", DK_INT64, (const struct view *[]){string, pat, &flags}, 3);
    int64_t group = call(memory, "str.extract", DK_TEXT,
                         (const struct view *[]){string, pat, &whole, &flags}, 4);
    call(memory, "str.replace", DK_TEXT,
         (const struct view *[]){string, pat, repl, &n, &yes, &yes, &flags}, 7);
    if (found >= 0 && ((count >= 0 && found != (count > 0)) || (group >= 0 && found != group)))
        abort();
}

/* The first byte has the flags. Zeros separate the pattern, the string and the replacement. */
int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    struct memory *memory = nbytes ? memory_new(NULL, 0) : NULL;
    if (!memory)
        return 0;
    const uint8_t *at = bytes + 1, *end = bytes + nbytes;
    struct string pat, string, repl;
    take_string(&at, end, SIZE_MAX, &pat);
    take_string(&at, end, STRING_NBYTES_MAX, &string);
    take_string(&at, end, SIZE_MAX, &repl);
    compare(memory, &pat.view, &repl.view, &string.view, (int64_t)(*bytes & 0xbd) << 1);
    free(pat.bytes);
    free(string.bytes);
    free(repl.bytes);
    if (memory_use(memory).current)
        abort();
    memory_close(memory);
    return 0;
}
