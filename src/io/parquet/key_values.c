#include "io/parquet/key_values.h"

#include <float.h>

#include "column/dictionary.h"
#include "column/kernels/cast/category.h"
#include "column/kernels/cast/unite.h"
#include "column/logical/decimal.h"
#include "column/logical/types.h"
#include "column/nullable.h"

#define DIGITS_MAX 18 /* that always fit into an int64 */

/* ---- types ---- */

/* "007", "+7" and "-0" would be another string after a round trip through an integer. */
static bool has_extra_digits(struct word string)
{
    size_t sign = string.nbytes && string.bytes[0] == '-';
    if (string.nbytes == sign || string.bytes[0] == '+')
        return true;
    return string.bytes[sign] == '0' && (sign || (string.nbytes > 1 && string.bytes[1] != '.'));
}

/* After an optional minus sign. */
static bool has_only_digits(struct word string)
{
    size_t sign = string.nbytes && string.bytes[0] == '-';
    for (size_t i = sign; i < string.nbytes; i++) {
        if (string.bytes[i] < '0' || string.bytes[i] > '9')
            return false;
    }
    return string.nbytes > sign;
}

static bool is_integer(struct word string)
{
    return has_only_digits(string) && string.nbytes - (string.bytes[0] == '-') <= DIGITS_MAX &&
           !has_extra_digits(string);
}

static int64_t count_strings(const struct view *strings, bool (*is_counted)(struct word string))
{
    int64_t count = 0;
    for (int64_t i = 0; i < strings->nrows; i++)
        count += is_counted(word_at(strings, i));
    return count;
}

/* Whether floats of `type` would round one of the strings that are integers. */
static bool rounds_integers(const struct view *strings, dk_type type)
{
    int nbits = type == DK_FLOAT32 ? FLT_MANT_DIG : DBL_MANT_DIG;
    for (int64_t i = 0; i < strings->nrows; i++) {
        struct word string = word_at(strings, i);
        int128 value = 0;
        int scale = 0;
        if (!has_only_digits(string) || !decimal_parse(string, &value, &scale))
            continue;
        uint128 bits = decimal_magnitude(value);
        while (bits && !(bits & 1))
            bits >>= 1;
        if (bits >> nbits)
            return true;
    }
    return false;
}

static dk_type type_of_values(const struct hive_key *key)
{
    return key->type == DK_CATEGORY && key->categories ? category_type(&key->categories->view)
                                                       : key->type;
}

/* DK_TYPE_COUNT: none is recorded, or the files disagree. */
static dk_type find_recorded_type(const struct key_source *source)
{
    int32_t ncategories = 0;
    for (int32_t i = 0; i < source->nrecorded; i++)
        ncategories += source->recorded[i]->type == DK_CATEGORY;
    if (ncategories == source->nrecorded)
        return ncategories ? DK_CATEGORY : DK_TYPE_COUNT;
    dk_type type = type_of_values(source->recorded[0]);
    for (int32_t i = 1; i < source->nrecorded && type != DK_TYPE_COUNT; i++) {
        dk_type other = type_of_values(source->recorded[i]);
        if (other == type)
            continue;
        bool is_nullable = type_is_nullable(type) || type_is_nullable(other);
        if (type_is_logical(type) || type_is_logical(other))
            type = logical_common_type(type, other);
        else if (type_is_carried(type) || type_is_carried(other))
            type = DK_TYPE_COUNT;
        else
            type = unite_types(type_plain(type), type_plain(other));
        type = is_nullable ? type_with_na(type) : type;
    }
    return type;
}

/* ---- values ---- */

static dk_status parse_strings(const struct view *strings, dk_type type, struct vec *out,
                               int64_t *unreadable)
{
    DK_TRY(vec_reset(out, 0));
    for (*unreadable = 0; *unreadable < strings->nrows; (*unreadable)++)
        DK_TRY(hive_parse_value(word_at(strings, *unreadable), type, out));
    return DK_OK;
}

static dk_status read_plain(struct memory *memory, const struct view *strings,
                            struct key_values *out)
{
    struct vec values;
    vec_init(&values, memory, type_plain(out->type));
    dk_status status = parse_strings(strings, out->type, &values, &out->unreadable);
    if (status == DK_OK)
        status = vec_freeze(&values, &out->values);
    for (int32_t i = 0; i < strings->nrows; i++)
        out->rows[i] = i;
    vec_deinit(&values);
    return status;
}

/* ---- categories ---- */

/* A dictionary that grows. Folders have intervals and the like only as they are shown. */
struct categories {
    struct vec dictionary;
    struct word_set shown;
    bool is_sorted; /* every recorded list was */
    bool is_ordered;
};

static dk_status add_category(struct categories *categories, struct word word, int32_t *code)
{
    struct word shown = category_shown(word);
    const int64_t offsets[2] = {0, (int64_t)shown.nbytes};
    struct view one = {.type = DK_TEXT, .nrows = 1, .data = shown.bytes, .offsets = offsets};
    DK_TRY(word_set_add(&categories->shown, &one, code));
    return *code < categories->dictionary.nrows
               ? DK_OK
               : vec_append_text(&categories->dictionary, word.bytes, word.nbytes);
}

static dk_status add_list(struct categories *categories, const struct column *list)
{
    int32_t code = 0;
    for (int64_t i = 0; list && i < list->view.nrows; i++) {
        struct word word = word_at(&list->view, i);
        categories->is_sorted &= !i || word_compare(word_at(&list->view, i - 1), word) < 0;
        DK_TRY(add_category(categories, word, &code));
    }
    categories->is_ordered |= list && list->is_ordered;
    return DK_OK;
}

/* The longest list gives the order: an append may have added categories anywhere. */
static dk_status add_recorded(struct categories *categories, const struct key_source *source)
{
    const struct column *longest = NULL;
    for (int32_t i = 0; i < source->nrecorded; i++) {
        const struct column *list = source->recorded[i]->categories;
        if (list && (!longest || list->view.nrows > longest->view.nrows))
            longest = list;
    }
    DK_TRY(add_list(categories, longest));
    for (int32_t i = 0; i < source->nrecorded; i++)
        DK_TRY(add_list(categories, source->recorded[i]->categories));
    return DK_OK;
}

/* Appends the dictionary entries for strings that are values of `type`. */
static dk_status encode_strings(const struct view *strings, dk_type type, struct vec *out)
{
    struct vec values;
    int64_t unreadable = 0;
    vec_init(&values, out->memory, type_plain(type));
    dk_status status = parse_strings(strings, type, &values, &unreadable);
    struct view view = vec_view(&values);
    view.type = type == DATE_TYPE ? type : view.type;
    if (status == DK_OK)
        status = view_count_missing(&view) ? DK_EPARSE : category_write(&view, out);
    vec_deinit(&values);
    return status;
}

static dk_status add_strings(struct categories *categories, struct view strings, int32_t *codes)
{
    struct view known = vec_view(&categories->dictionary);
    dk_type type = category_type(&known);
    dk_status status = DK_OK;
    struct vec encoded;
    vec_init(&encoded, categories->dictionary.memory, DK_TEXT);
    if (type != DK_TEXT && strings.nrows) {
        status = encode_strings(&strings, type, &encoded);
        strings = vec_view(&encoded);
    }
    for (int64_t i = 0; i < strings.nrows && status == DK_OK; i++)
        status = add_category(categories, word_at(&strings, i), &codes[i]);
    vec_deinit(&encoded);
    return status;
}

/* Replaces the dictionary by a sorted one, and changes the rows to match. */
static dk_status sort_categories(struct key_values *out, int64_t nstrings)
{
    struct vec codes;
    vec_init(&codes, out->values->memory, DK_CATEGORY);
    codes.dictionary = column_ref(out->values);
    codes.dictionary->is_unsorted = true;
    dk_status status = vec_reset(&codes, nstrings);
    for (int64_t i = 0; i < nstrings && status == DK_OK; i++)
        ((int32_t *)codes.data)[i] = out->rows[i];
    if (status == DK_OK)
        status = dictionary_sort(&codes);
    for (int64_t i = 0; i < nstrings && status == DK_OK; i++)
        out->rows[i] = ((const int32_t *)codes.data)[i];
    column_unref(out->values);
    out->values = column_ref(codes.dictionary);
    out->values->is_unsorted = false;
    vec_deinit(&codes);
    return status;
}

/* Without `is_recorded` the categories are the strings in the order of the files. */
static dk_status read_categories(struct memory *memory, const struct key_source *source,
                                 bool is_recorded, struct key_values *out)
{
    struct categories categories = {.is_sorted = is_recorded};
    vec_init(&categories.dictionary, memory, DK_TEXT);
    word_set_init(&categories.shown, memory);
    dk_status status = vec_reset(&categories.dictionary, 0);
    if (status == DK_OK && is_recorded)
        status = add_recorded(&categories, source);
    int64_t nrecorded = categories.dictionary.nrows;
    if (status == DK_OK)
        status = add_strings(&categories, source->strings, out->rows);
    out->is_unrecorded = nrecorded && categories.dictionary.nrows > nrecorded;
    if (status == DK_OK)
        status = vec_freeze(&categories.dictionary, &out->values);
    if (status == DK_OK && categories.is_sorted)
        status = sort_categories(out, source->strings.nrows);
    if (status == DK_OK)
        out->values->is_ordered = categories.is_ordered;
    word_set_deinit(&categories.shown);
    vec_deinit(&categories.dictionary);
    return status;
}

/* ---- all ---- */

static dk_status read_as(struct memory *memory, const struct key_source *source, dk_type type,
                         bool is_recorded, struct key_values *out)
{
    bool is_string = type_plain(type) == DK_TEXT && !type_is_carried(type);
    bool stays_string = source->given != DK_TYPE_COUNT && !source->wants_category;
    out->type = is_string && !stays_string ? DK_CATEGORY : type;
    return out->type == DK_CATEGORY
               ? read_categories(memory, source, is_recorded && !is_string, out)
               : read_plain(memory, &source->strings, out);
}

dk_status key_values_find(struct memory *memory, const struct key_source *source,
                          struct key_values *out)
{
    const struct view *strings = &source->strings;
    dk_type recorded = find_recorded_type(source);
    if (source->given != DK_TYPE_COUNT && source->given != recorded)
        return read_as(memory, source, source->given, false, out);
    bool is_given = source->given != DK_TYPE_COUNT;
    bool is_number = type_is_integer(type_plain(recorded)) && !type_is_carried(recorded);
    bool loses_digits = type_is_float(type_plain(recorded))
                            ? rounds_integers(strings, type_plain(recorded))
                            : is_number && count_strings(strings, has_extra_digits);
    if (recorded != DK_TYPE_COUNT && (is_given || !loses_digits)) {
        dk_status status = read_as(memory, source, recorded, true, out);
        if (status != DK_EPARSE || (is_given && recorded != DK_CATEGORY))
            return status;
    }
    bool are_integers =
        !is_given && strings->nrows && count_strings(strings, is_integer) == strings->nrows;
    return read_as(memory, source, are_integers ? DK_INT64 : DK_CATEGORY, false, out);
}
