/* Dictionary arrays: their values become the words of a dictionary of ours (each once, none
 * missing), the codes int32. */
#include <string.h>

#include "column/dictionary.h"
#include "column/kernels/cast/category.h"
#include "column/nullable.h"
#include "io/arrow/import.h"

dk_status arrow_write_words(struct column *values, const char *format, struct column **out)
{
    struct vec words;
    vec_init(&words, values->memory, DK_TEXT);
    if (strcmp(format, "tdD") == 0)
        values->view.type = DATE_TYPE;
    dk_status status = category_write(&values->view, &words);
    if (status == DK_OK)
        status = vec_freeze(&words, out);
    vec_deinit(&words);
    return status;
}

static dk_status import_words(const struct arrow_source *source, struct column **out)
{
    const struct ArrowArray *array = source->array->dictionary;
    struct column *values = NULL;
    struct arrow_source words = {
        .owner = source->owner,
        .schema = source->schema->dictionary,
        .array = array,
        .offset = array->offset,
        .nrows = array->length,
        .name = source->name,
        .err = source->err,
    };
    if (!arrow_format_find(words.schema->format, &words.format) || words.schema->dictionary ||
        words.format.logical) {
        error_set(
            source->err, DK_ENOTSUP,
            "column '%s': a dictionary of Arrow format '%s' is not supported; decode the column",
            source->name, words.schema->format);
        return DK_ENOTSUP;
    }
    DK_TRY(arrow_import_column(&words, &values));
    if (values->annotation) {
        column_unref(values);
        error_set(source->err, DK_EOVERFLOW,
                  "column '%s': categories must lie between 1677 and 2262; decode the column",
                  source->name);
        return DK_EOVERFLOW;
    }
    if (values->view.type == DK_TEXT) {
        *out = values;
        return DK_OK;
    }
    dk_status status = arrow_write_words(values, words.schema->format, out);
    column_unref(values);
    return status == DK_OK ? DK_OK : error_nomem(source->err);
}

static dk_status add_words(struct word_set *set, const struct view *view, int32_t *numbers)
{
    if (!view->validity)
        return word_set_add(set, view, numbers);
    for (int64_t i = 0; i < view->nrows; i++) {
        struct view word = view_slice(view, i, 1);
        numbers[i] = -1;
        if (!view_is_null(view, i))
            DK_TRY(word_set_add(set, &word, &numbers[i]));
    }
    return DK_OK;
}

/* A dictionary with a word twice or a missing one is written anew. */
static dk_status number_words(struct arrow_words *words, struct column *imported)
{
    struct word_set set;
    word_set_init(&set, imported->memory);
    dk_status status = add_words(&set, &imported->view, words->numbers);
    if (status == DK_OK && set.words.nrows == imported->view.nrows) {
        words->dictionary = column_ref(imported);
    } else if (status == DK_OK) {
        status = vec_freeze(&set.words, &words->dictionary);
    }
    word_set_deinit(&set);
    return status;
}

/* The codes of the rows, at an address that suits them. */
static struct buffer *share_codes(const struct arrow_source *source)
{
    size_t width = type_nbytes(source->format.type);
    const char *codes = source->array->buffers[1];
    return arrow_share_aligned(source, codes + (size_t)source->offset * width,
                               (size_t)source->nrows * width, width);
}

static int64_t code_at(char format, const void *codes, int64_t row)
{
    switch (format) {
    case 'c':
        return ((const int8_t *)codes)[row];
    case 'C':
        return ((const uint8_t *)codes)[row];
    case 's':
        return ((const int16_t *)codes)[row];
    case 'S':
        return ((const uint16_t *)codes)[row];
    case 'i':
        return ((const int32_t *)codes)[row];
    case 'I':
        return ((const uint32_t *)codes)[row];
    default: /* 'l', and 'L', whose large values turn negative and are refused as such */
        return ((const int64_t *)codes)[row];
    }
}

static dk_status refuse_code(const struct arrow_source *source, int64_t row, int64_t code,
                             int64_t count)
{
    return error_set(
        source->err, DK_EINVAL,
        "column '%s', row %lld: code %lld points outside its dictionary of %lld entries",
        source->name, (long long)(source->first_row + row), (long long)code, (long long)count);
}

static dk_status write_codes(const struct arrow_source *source, const struct arrow_words *words,
                             const void *from, struct vec *codes)
{
    DK_TRY(vec_reset(codes, source->nrows));
    const uint8_t *bitmap = arrow_has_nulls(source) ? source->array->buffers[0] : NULL;
    char format = source->schema->format[0];
    int32_t *to = codes->data;
    for (int64_t i = 0; i < source->nrows; i++) {
        to[i] = 0;
        bool missing = bitmap && !bit_get(bitmap, source->offset + i);
        if (!missing) {
            int64_t code = code_at(format, from, i);
            if (code < 0 || code >= words->count)
                return refuse_code(source, i, code, words->count);
            missing = words->numbers[code] < 0;
            if (!missing)
                to[i] = words->numbers[code];
        }
        if (missing)
            vec_set_null(codes, i);
    }
    return DK_OK;
}

dk_status arrow_words_init(struct arrow_words *words, struct column *imported)
{
    *words = (struct arrow_words){.memory = imported->memory, .count = imported->view.nrows};
    words->numbers = memory_alloc(words->memory, (size_t)words->count * sizeof(int32_t));
    dk_status status = words->numbers ? number_words(words, imported) : DK_ENOMEM;
    if (status != DK_OK)
        arrow_words_deinit(words);
    return status;
}

void arrow_words_deinit(struct arrow_words *words)
{
    if (words->numbers)
        memory_free(words->memory, words->numbers, (size_t)words->count * sizeof(int32_t));
    column_unref(words->dictionary);
    *words = (struct arrow_words){0};
}

dk_status arrow_import_codes(const struct arrow_source *source, const struct arrow_words *words,
                             struct column **out)
{
    struct vec codes;
    vec_init(&codes, source->owner->memory, DK_CATEGORY);
    codes.dictionary = column_ref(words->dictionary);
    struct buffer *from = share_codes(source);
    dk_status status = from ? write_codes(source, words, from->data, &codes) : DK_ENOMEM;
    buffer_unref(from);
    if (status == DK_OK)
        status = vec_freeze(&codes, out);
    vec_deinit(&codes);
    return status == DK_ENOMEM ? error_nomem(source->err) : status;
}

dk_status arrow_import_dictionary(const struct arrow_source *source, struct column **out)
{
    if (!type_is_integer(source->format.type) || source->format.logical) {
        return error_set(source->err, DK_EINVAL,
                         "column '%s': the codes of a dictionary are integers, not of Arrow format "
                         "'%s'",
                         source->name, source->schema->format);
    }
    struct column *imported = NULL;
    struct arrow_words words;
    DK_TRY(import_words(source, &imported));
    dk_status status = arrow_words_init(&words, imported);
    column_unref(imported);
    if (status != DK_OK)
        return error_nomem(source->err);
    words.dictionary->is_ordered = source->schema->flags & ARROW_FLAG_DICTIONARY_ORDERED;
    status = arrow_import_codes(source, &words, out);
    arrow_words_deinit(&words);
    return status;
}
