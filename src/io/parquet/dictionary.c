#include "io/parquet/dictionary.h"

#include "column/kernels/cast/category.h"
#include "column/logical/date32.h"
#include "io/parquet/convert.h"
#include "io/parquet/fill.h"

/* What is read at a time fits into the room of the scan. */
static int64_t next_part(const struct parquet_dictionary *dictionary, uint32_t done)
{
    uint32_t left = dictionary->count - done;
    return left < PARQUET_BATCH ? left : PARQUET_BATCH;
}

static dk_status damaged(dk_error *err)
{
    return error_set(err, DK_EPARSE, "its dictionary has fewer values than it says");
}

static bool is_expanded(const struct parquet_reader *reader, const struct parquet_values *values)
{
    const char *page = reader->pages.expanded.data;
    return page && values->in.at == page;
}

/* An expanded page becomes the dictionary itself: the two change their memory. */
static void keep_page(struct parquet_reader *reader)
{
    struct parquet_buffer old = reader->dictionary.fixed;
    reader->dictionary.fixed = reader->pages.expanded;
    reader->pages.expanded = old;
}

/* Whether the bytes of a page are those of the column. */
static bool has_own_values(const struct parquet_reader *reader, const struct parquet_values *values)
{
    return !parquet_has_words(reader->element) &&
           parquet_is_copied(reader->element, reader->type) &&
           cursor_left(&values->in) / type_nbytes(reader->stored) >= reader->dictionary.count;
}

static void note_far_time(struct parquet_reader *reader, const char *value)
{
    struct parquet_dictionary *dictionary = &reader->dictionary;
    size_t width = parquet_width(reader->element);
    if (!dictionary->has_far_times && width <= sizeof(dictionary->far_time))
        memcpy(dictionary->far_time, value, width);
    dictionary->has_far_times = true;
}

static void note_far_dates(struct parquet_reader *reader)
{
    struct parquet_dictionary *dictionary = &reader->dictionary;
    struct view days = {
        .type = DK_INT32, .nrows = dictionary->count, .data = dictionary->fixed.data};
    if (reader->refuses_far_dates)
        dictionary->has_far_times = date32_first_far_row(&days) < days.nrows;
}

static dk_status read_fixed(struct parquet_reader *reader, struct parquet_values *values,
                            dk_error *err)
{
    struct parquet_dictionary *dictionary = &reader->dictionary;
    size_t width = type_nbytes(reader->stored);
    const char *from = NULL;
    dictionary->has_far_times = false;
    if (is_expanded(reader, values) && has_own_values(reader, values)) {
        keep_page(reader);
        note_far_dates(reader);
        return DK_OK;
    }
    if (parquet_buffer_reserve(&dictionary->fixed, reader->memory, dictionary->count * width) !=
        DK_OK)
        return error_nomem(err);
    for (uint32_t done = 0; done < dictionary->count;) {
        int64_t n = next_part(dictionary, done);
        void *to = dictionary->fixed.data + done * width;
        bool has_words = parquet_has_words(reader->element); /* decimals and UUIDs */
        if (has_words ? !parquet_values_words(values, n, reader->room->words)
                      : !parquet_values_fixed(values, n, reader->room->fixed, &from))
            return damaged(err);
        dk_status status = has_words
                               ? parquet_convert_words(reader->element, reader->room->words, n,
                                                       reader->type, to, err)
                               : parquet_convert(reader->element, from, n, reader->type, to, err);
        if (status == DK_EOVERFLOW && type_is_temporal(reader->type) && from)
            note_far_time(reader, parquet_find_far_time(reader->element, from, to, n));
        else
            DK_TRY(status);
        done += (uint32_t)n;
    }
    note_far_dates(reader);
    return DK_OK;
}

dk_status parquet_categories_add(struct parquet_reader *reader, const struct view *words,
                                 int32_t *numbers)
{
    struct column *strings = NULL;
    if (reader->decodes_entries)
        DK_TRY(category_texts(reader->memory, words, &strings));
    dk_status status = word_set_add(&reader->known, strings ? &strings->view : words, numbers);
    column_unref(strings);
    DK_TRY(status);
    struct view known = vec_view(&reader->known.words);
    if (reader->categories && reader->categories->view.nrows == known.nrows)
        return DK_OK;
    struct column *categories = NULL;
    DK_TRY(column_copy(reader->memory, &known, &categories, NULL));
    categories->is_ordered = reader->element->is_ordered;
    column_unref(reader->categories);
    reader->categories = categories;
    return DK_OK;
}

/* The words lie in the vec from now on, which does not grow any more. */
static dk_status find_words(struct parquet_reader *reader)
{
    struct parquet_dictionary *dictionary = &reader->dictionary;
    struct view texts = vec_view(&dictionary->texts);
    size_t n = dictionary->count;
    DK_TRY(vec_reserve_text(&dictionary->texts, PARQUET_SLACK));
    texts.data = dictionary->texts.data;
    DK_TRY(parquet_buffer_reserve(&dictionary->words, reader->memory, n * sizeof(struct word)));
    struct word *words = (struct word *)(void *)dictionary->words.data;
    for (size_t i = 0; i < n; i++)
        words[i] = word_at(&texts, (int64_t)i);
    if (reader->type != DK_CATEGORY)
        return DK_OK;
    DK_TRY(parquet_buffer_reserve(&dictionary->codes, reader->memory, n * sizeof(int32_t)));
    return parquet_categories_add(reader, &texts, (int32_t *)(void *)dictionary->codes.data);
}

static dk_status refuse_texts(dk_error *err)
{
    return error_set(err, DK_EPARSE, "has bytes that are not valid UTF-8");
}

/* The words of an expanded page stay where they are. */
static dk_status keep_texts(struct parquet_reader *reader, struct parquet_values *values,
                            dk_error *err)
{
    struct parquet_dictionary *dictionary = &reader->dictionary;
    size_t nbytes = dictionary->count * sizeof(struct word);
    if (parquet_buffer_reserve(&dictionary->words, reader->memory, nbytes) != DK_OK)
        return error_nomem(err);
    struct word *words = (struct word *)(void *)dictionary->words.data;
    if (!parquet_values_words(values, dictionary->count, words))
        return damaged(err);
    if (!parquet_are_texts(words, dictionary->count))
        return refuse_texts(err);
    keep_page(reader);
    return DK_OK;
}

static dk_status read_texts(struct parquet_reader *reader, struct parquet_values *values,
                            dk_error *err)
{
    struct parquet_dictionary *dictionary = &reader->dictionary;
    if (reader->type == DK_TEXT && is_expanded(reader, values))
        return keep_texts(reader, values, err);
    if (vec_reset(&dictionary->texts, 0) != DK_OK)
        return error_nomem(err);
    for (uint32_t done = 0; done < dictionary->count;) {
        int64_t n = next_part(dictionary, done);
        if (!parquet_values_words(values, n, reader->room->words))
            return damaged(err);
        if (parquet_fill_words(&dictionary->texts, n, NULL, reader->room->words, NULL) != DK_OK)
            return error_nomem(err);
        if (!type_is_logical(reader->type) && !parquet_fill_is_text(&dictionary->texts, n))
            return refuse_texts(err);
        done += (uint32_t)n;
    }
    return find_words(reader) == DK_OK ? DK_OK : error_nomem(err);
}

static void forget_column(struct parquet_dictionary *dictionary)
{
    column_unref(dictionary->column);
    dictionary->column = NULL;
}

dk_status parquet_dictionary_make_column(struct parquet_reader *reader, bool with_null)
{
    struct parquet_dictionary *dictionary = &reader->dictionary;
    const struct word *words = (const struct word *)(const void *)dictionary->words.data;
    const struct view numbers = {
        .type = reader->stored, .nrows = dictionary->count, .data = dictionary->fixed.data};
    struct vec entries;
    if (dictionary->column &&
        dictionary->column->view.nrows >= (int64_t)dictionary->count + with_null)
        return DK_OK;
    forget_column(dictionary);
    vec_init(&entries, reader->memory, reader->stored);
    dk_status status = reader->stored == DK_TEXT
                           ? parquet_fill_words(&entries, dictionary->count, NULL, words, NULL)
                           : vec_append_view(&entries, &numbers);
    if (status == DK_OK && with_null)
        status = vec_append_null(&entries);
    if (status == DK_OK)
        status = vec_freeze(&entries, &dictionary->column);
    vec_deinit(&entries);
    return status;
}

dk_status parquet_dictionary_read(struct parquet_reader *reader, dk_error *err)
{
    struct parquet_dictionary *dictionary = &reader->dictionary;
    const struct parquet_element *element = reader->element;
    struct parquet_values values = {.keeps_uuids = reader->values.keeps_uuids};
    struct parquet_bytes bytes = {0};
    if (dictionary->is_read)
        return DK_OK;
    if (!dictionary->page.is_dictionary)
        return error_set(err, DK_EPARSE, "it has no dictionary, although its pages need one");
    forget_column(dictionary);
    DK_TRY(parquet_pages_load(&reader->pages, &dictionary->page, &bytes, err));
    dictionary->count = (uint32_t)dictionary->page.nvalues;
    if (element->physical == PARQUET_BOOL || dictionary->count > bytes.nbytes)
        return damaged(err);
    dk_status status = parquet_values_open(&values, reader->memory, element, ENCODING_PLAIN, bytes,
                                           dictionary->page.nvalues, err);
    bool is_text = reader->stored == DK_TEXT || reader->type == DK_CATEGORY;
    if (status == DK_OK)
        status = is_text ? read_texts(reader, &values, err) : read_fixed(reader, &values, err);
    parquet_values_deinit(&values, reader->memory);
    dictionary->is_read = status == DK_OK;
    return status;
}

void parquet_dictionary_deinit(struct parquet_reader *reader)
{
    struct parquet_dictionary *dictionary = &reader->dictionary;
    parquet_buffer_free(&dictionary->fixed, reader->memory);
    parquet_buffer_free(&dictionary->words, reader->memory);
    parquet_buffer_free(&dictionary->codes, reader->memory);
    vec_deinit(&dictionary->texts);
    forget_column(dictionary);
}
