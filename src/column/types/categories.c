#include "column/types/categories.h"

#include "column/dictionary.h"
#include "column/kernels/cast/category.h"

enum { DECLARED_ORDERED = '<', DECLARED_UNORDERED = '=', ORDERED = 'o', UNORDERED = 'u' };

/* A NUL would end the string. Integers have some in their bytes, so it is escaped as row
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

void categories_encode(struct text *out, const struct column *dictionary, bool is_declared)
{
    if (is_declared)
        text_putc(out, dictionary->is_ordered ? DECLARED_ORDERED : DECLARED_UNORDERED);
    else
        text_putc(out, dictionary->is_ordered ? ORDERED : UNORDERED);
    for (int64_t i = 0; i < dictionary->view.nrows; i++)
        write_category(out, word_at(&dictionary->view, i));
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
    dk_status status = encoded.nbytes ? vec_reset(&listed, 0) : DK_EPARSE;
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

dk_status categories_decode(struct memory *memory, struct logical_type *type)
{
    DK_TRY(read_dictionary(memory, type->parameters, &type->categories));
    char kind = type->parameters.bytes[0];
    type->categories->is_ordered = kind == ORDERED || kind == DECLARED_ORDERED;
    type->is_declared = kind != ORDERED && kind != UNORDERED;
    type->value_type = category_type(&type->categories->view);
    if (type->value_type == DK_TEXT && !category_has_texts(&type->categories->view))
        type->value_type = OBJECT_TYPE;
    return DK_OK;
}

dk_status categories_recode(struct column *categories, const struct view *values, struct vec *out)
{
    DK_TRY(vec_reset(out, 0));
    column_unref(out->dictionary);
    out->dictionary = column_ref(categories);
    DK_TRY(vec_append_view(out, values));
    if (out->dictionary != categories && out->dictionary != values->dictionary)
        out->dictionary->is_ordered = categories->is_ordered; /* of a new, longer one */
    return DK_OK;
}
