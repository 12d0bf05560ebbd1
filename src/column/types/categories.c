#include "column/types/categories.h"

#include "column/dictionary.h"
#include "column/kernels/cast/category.h"

enum { IS_ORDERED = 1, IS_DECLARED = 2, LENGTH_NBYTES = 4 };

void categories_encode(struct text *out, const struct column *dictionary, bool is_declared)
{
    text_putc(out,
              (char)((dictionary->is_ordered ? IS_ORDERED : 0) | (is_declared ? IS_DECLARED : 0)));
    for (int64_t i = 0; i < dictionary->view.nrows; i++) {
        struct word category = word_at(&dictionary->view, i);
        for (int k = 0; k < LENGTH_NBYTES; k++)
            text_putc(out, (char)(category.nbytes >> 8 * k));
        text_append(out, category.bytes, category.nbytes);
    }
}

static dk_status read_categories(struct word encoded, struct word_set *set)
{
    for (size_t at = 1; at < encoded.nbytes;) {
        int64_t offsets[2] = {0};
        if (encoded.nbytes - at < LENGTH_NBYTES)
            return DK_EPARSE;
        for (int k = 0; k < LENGTH_NBYTES; k++)
            offsets[1] |= (int64_t)(uint8_t)encoded.bytes[at++] << 8 * k;
        if ((size_t)offsets[1] > encoded.nbytes - at)
            return DK_EPARSE;
        const struct view one = {DK_TEXT, 1, encoded.bytes + at, .offsets = offsets};
        DK_TRY(word_set_add(set, &one, NULL));
        at += (size_t)offsets[1];
    }
    return encoded.nbytes ? DK_OK : DK_EPARSE;
}

dk_status categories_decode(struct memory *memory, struct logical_type *type)
{
    struct word_set set;
    word_set_init(&set, memory);
    dk_status status = read_categories(type->parameters, &set);
    if (status == DK_OK)
        status = vec_freeze(&set.words, &type->categories);
    word_set_deinit(&set);
    DK_TRY(status);
    type->categories->is_ordered = type->parameters.bytes[0] & IS_ORDERED;
    type->is_declared = type->parameters.bytes[0] & IS_DECLARED;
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
