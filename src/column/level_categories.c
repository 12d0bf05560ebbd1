#include "column/level_categories.h"

#include <string.h>

#include "base/error.h"
#include "column/dictionary.h"

#define ORDERED   '<'
#define UNORDERED '='

static bool categories_are_sorted(const struct view *categories)
{
    for (int64_t i = 1; i < categories->nrows; i++) {
        if (word_compare(word_at(categories, i - 1), word_at(categories, i)) > 0)
            return false;
    }
    return true;
}

/* A NUL would end the name of the index. Integers have some in their bytes, so it is escaped as row
 * keys do it: 0 and 1 are written as 1 1 and 1 2. */
static void write_category(struct text *text, struct word category)
{
    text_printf(text, "%zu:", category.nbytes);
    for (size_t i = 0; i < category.nbytes; i++) {
        bool is_escaped = (unsigned char)category.bytes[i] <= 1;
        if (is_escaped)
            text_putc(text, 1);
        text_putc(text, (char)(category.bytes[i] + is_escaped));
    }
}

dk_status level_categories_encode(struct arena *arena, const struct column *dictionary,
                                  const char **out)
{
    *out = NULL;
    if (!dictionary || !dictionary->view.nrows ||
        (!dictionary->is_ordered && categories_are_sorted(&dictionary->view)))
        return DK_OK;
    struct text text;
    text_init(&text, arena->memory);
    text_putc(&text, dictionary->is_ordered ? ORDERED : UNORDERED);
    for (int64_t i = 0; i < dictionary->view.nrows; i++)
        write_category(&text, word_at(&dictionary->view, i));
    *out = text.failed ? NULL : arena_strdup(arena, text.data);
    text_deinit(&text);
    return *out ? DK_OK : DK_ENOMEM;
}

/* Appends the category that begins at `*at` to `out`, and moves `*at` past it. */
static dk_status read_category(struct word encoded, size_t *at, struct vec *out)
{
    const char *bytes = encoded.bytes;
    size_t nbytes = 0, end = encoded.nbytes;
    for (; *at < end && bytes[*at] >= '0' && bytes[*at] <= '9' && nbytes <= end; ++*at)
        nbytes = 10 * nbytes + (size_t)(bytes[*at] - '0');
    if (*at == end || bytes[(*at)++] != ':' || nbytes > end - *at)
        return DK_EPARSE;
    DK_TRY(vec_reserve_text(out, nbytes));
    for (size_t i = 0; i < nbytes; i++) {
        bool is_escaped = *at < end && bytes[*at] == 1;
        *at += is_escaped;
        if (*at == end)
            return DK_EPARSE;
        ((char *)out->data)[out->pool_nbytes + i] = (char)(bytes[(*at)++] - is_escaped);
    }
    out->pool_nbytes += nbytes;
    return vec_append_text(out, "", 0); /* ends the string whose bytes were just written */
}

static dk_status read_dictionary(struct memory *memory, struct word encoded, struct column **out)
{
    struct vec listed;
    struct word_set distinct;
    vec_init(&listed, memory, DK_TEXT);
    word_set_init(&distinct, memory);
    dk_status status = encoded.nbytes > 1 ? vec_reset(&listed, 0) : DK_EPARSE;
    for (size_t at = 1; status == DK_OK && at < encoded.nbytes;)
        status = read_category(encoded, &at, &listed);
    struct view categories = vec_view(&listed);
    if (status == DK_OK)
        status = word_set_add(&distinct, &categories, NULL);
    if (status == DK_OK)
        status = vec_freeze(&distinct.words, out);
    word_set_deinit(&distinct);
    vec_deinit(&listed);
    return status;
}

/* Adds the values to `*dictionary` as they first occur. Unlike the order of their own dictionary,
 * that does not depend on where partitions end. */
static dk_status add_in_row_order(struct memory *memory, const struct view *values,
                                  struct column **dictionary)
{
    const struct view *strings = &values->dictionary->view;
    const int32_t *codes = values->data;
    size_t nbytes = (size_t)strings->nrows + 1;
    bool *is_added = memory_calloc(memory, nbytes);
    struct column *extended = NULL;
    struct word_set distinct;
    word_set_init(&distinct, memory);
    dk_status status = is_added ? word_set_add(&distinct, &(*dictionary)->view, NULL) : DK_ENOMEM;
    for (int64_t i = 0; i < values->nrows && status == DK_OK; i++) {
        if (view_is_null(values, i) || is_added[codes[i]])
            continue;
        struct view string = view_slice(strings, codes[i], 1);
        is_added[codes[i]] = true;
        status = word_set_add(&distinct, &string, NULL);
    }
    if (status == DK_OK)
        status = vec_freeze(&distinct.words, &extended);
    if (status == DK_OK) {
        column_unref(*dictionary);
        *dictionary = extended;
    }
    word_set_deinit(&distinct);
    memory_free(memory, is_added, nbytes);
    return status;
}

static dk_status recode(struct word encoded, const struct view *values, struct vec *codes)
{
    DK_TRY(read_dictionary(codes->memory, encoded, &codes->dictionary));
    bool is_ordered = encoded.bytes[0] == ORDERED;
    bool stays_sorted = !is_ordered && categories_are_sorted(&codes->dictionary->view);
    if (!stays_sorted)
        DK_TRY(add_in_row_order(codes->memory, values, &codes->dictionary));
    DK_TRY(vec_append_view(codes, values));
    codes->dictionary->is_unsorted = stays_sorted;
    DK_TRY(dictionary_sort(codes));
    codes->dictionary->is_unsorted = stays_sorted; /* other rows may add other values */
    codes->dictionary->is_ordered = is_ordered;
    return DK_OK;
}

dk_status level_categories_apply(struct memory *memory, struct word encoded, struct column **column,
                                 dk_error *err)
{
    struct vec codes;
    struct column *recoded = NULL;
    vec_init(&codes, memory, DK_CATEGORY);
    dk_status status = recode(encoded, &(*column)->view, &codes);
    if (status == DK_OK)
        status = vec_freeze(&codes, &recoded);
    vec_deinit(&codes);
    if (status == DK_EPARSE)
        return error_set(err, status, "the categories of a level of the index are malformed");
    if (status != DK_OK)
        return error_nomem(err);
    column_unref(*column);
    *column = recoded;
    return DK_OK;
}
