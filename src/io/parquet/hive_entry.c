/* The footer entry that records the names and types of the keys. */
#include "base/json_line.h"
#include "base/json_string.h"
#include "column/dictionary.h"
#include "column/kernels/cast/category.h"
#include "column/nullable.h"
#include "io/parquet/hive.h"

#define VERSION "1"
/* Every file repeats the list. A longer one is left out if sorting the folders gives its order. */
#define CATEGORIES_LISTED_MAX 1000

/* ---- writing ---- */

static dk_status put_values(struct text *out, dk_type type, const struct view *values,
                            dk_error *err)
{
    struct text string;
    dk_status status = DK_OK;
    text_init(&string, out->memory);
    for (int64_t i = 0; i < values->nrows && status == DK_OK; i++) {
        string.length = 0;
        status = hive_format_value(&string, type, values, i, err);
        text_puts(out, i ? ", " : "");
        json_put_string(out, string.data, string.length, JSON_NUMERIC);
    }
    text_deinit(&string);
    return status;
}

static dk_status put_list(struct text *out, dk_type type, const struct view *dictionary,
                          dk_error *err)
{
    struct column *values = NULL;
    if (type == DK_TEXT)
        return put_values(out, type, dictionary, err);
    if (category_read(out->memory, dictionary, &values) != DK_OK)
        return error_nomem(err);
    dk_status status = put_values(out, values->view.type, &values->view, err);
    column_unref(values);
    return status;
}

static dk_status put_categories(struct text *out, const struct column *categories, dk_error *err)
{
    struct view dictionary = categories->view;
    dk_type type = category_type(&dictionary);
    bool is_listed = dictionary.nrows <= CATEGORIES_LISTED_MAX || categories->is_ordered ||
                     !category_has_texts(&dictionary) ||
                     !(categories->is_unsorted || dictionary_is_sorted(&dictionary));
    text_printf(out, ", \"ordered\": %s, \"categories_type\": \"",
                categories->is_ordered ? "true" : "false");
    hive_format_type(out, type);
    text_puts(out, "\", \"categories\": [");
    if (is_listed)
        DK_TRY(put_list(out, type, &dictionary, err));
    text_putc(out, ']');
    return DK_OK;
}

dk_status hive_put_entry(struct text *out, const struct hive_key *keys, int32_t nkeys,
                         dk_error *err)
{
    text_puts(out, "{\"version\": " VERSION ", \"keys\": [");
    for (int32_t i = 0; i < nkeys; i++) {
        text_printf(out, "%s{\"name\": ", i ? ", " : "");
        json_put_string(out, keys[i].name, strlen(keys[i].name), JSON_NUMERIC);
        text_puts(out, ", \"type\": \"");
        hive_format_type(out, keys[i].type);
        text_putc(out, '"');
        if (keys[i].type == DK_CATEGORY && keys[i].categories)
            DK_TRY(put_categories(out, keys[i].categories, err));
        text_putc(out, '}');
    }
    text_puts(out, "]}");
    return out->failed ? error_nomem(err) : DK_OK;
}

/* ---- reading: DK_EPARSE means that the entry is damaged ---- */

static dk_status read_string(struct arena *arena, struct json_value value, struct word *out)
{
    DK_TRY(json_copy_string(arena, &value, &out->bytes, &out->nbytes));
    return out->bytes ? DK_OK : DK_EPARSE;
}

static dk_status read_type(struct arena *arena, struct json_value value, dk_type *out)
{
    struct word name;
    DK_TRY(read_string(arena, value, &name));
    *out = hive_parse_type(name.bytes);
    return *out == DK_TYPE_COUNT ? DK_EPARSE : DK_OK;
}

static dk_status read_values(struct arena *arena, struct json_value list, dk_type type,
                             struct vec *out)
{
    struct json_value value;
    if (list.kind != JSON_NESTED)
        return DK_EPARSE;
    DK_TRY(vec_reset(out, 0));
    for (struct json_line line = json_items(list); json_list_next(&line, &value);) {
        struct word string;
        DK_TRY(read_string(arena, value, &string));
        DK_TRY(hive_parse_value(string, type, out));
    }
    struct view values = vec_view(out);
    return view_count_missing(&values) ? DK_EPARSE : DK_OK;
}

static dk_status make_dictionary(struct memory *memory, struct view values, struct column **out)
{
    struct vec words;
    struct word_set distinct;
    dk_status status = DK_OK;
    vec_init(&words, memory, DK_TEXT);
    word_set_init(&distinct, memory);
    if (values.type != DK_TEXT) {
        status = category_write(&values, &words);
        values = vec_view(&words);
    }
    if (status == DK_OK)
        status = word_set_add(&distinct, &values, NULL);
    if (status == DK_OK)
        status = vec_freeze(&distinct.words, out);
    word_set_deinit(&distinct);
    vec_deinit(&words);
    return status;
}

static dk_status read_categories(struct arena *arena, struct json_value key, struct column **out)
{
    struct vec values;
    dk_type type = DK_TEXT;
    DK_TRY(read_type(arena, json_member(key, "categories_type"), &type));
    if (type == DK_CATEGORY || type_is_foreign(type))
        return DK_EPARSE;
    vec_init(&values, arena->memory, type_plain(type));
    dk_status status = read_values(arena, json_member(key, "categories"), type, &values);
    struct view view = vec_view(&values);
    view.type = type == DATE_TYPE ? type : view.type; /* dictionaries keep this mark */
    if (status == DK_OK)
        status = make_dictionary(arena->memory, view, out);
    if (status == DK_OK)
        (*out)->is_ordered = json_member(key, "ordered").kind == JSON_TRUE;
    vec_deinit(&values);
    return status;
}

static dk_status read_key(struct arena *arena, struct json_value key, struct hive_key *out)
{
    struct word name;
    *out = (struct hive_key){0};
    DK_TRY(read_string(arena, json_member(key, "name"), &name));
    DK_TRY(read_type(arena, json_member(key, "type"), &out->type));
    out->name = name.bytes;
    if (out->type != DK_CATEGORY || json_member(key, "categories").kind == JSON_NULL)
        return DK_OK;
    return read_categories(arena, key, &out->categories);
}

dk_status hive_read_entry(struct arena *arena, struct word entry,
                          struct hive_key keys[HIVE_KEYS_MAX], int32_t *nkeys)
{
    struct json_value whole = {entry.nbytes ? entry.bytes : "", (uint32_t)entry.nbytes, JSON_NESTED,
                               false};
    struct json_value version = json_member(whole, "version"), list = json_member(whole, "keys");
    struct json_value key;
    *nkeys = 0;
    if (version.kind != JSON_NUMBER || list.kind != JSON_NESTED ||
        !word_equal((struct word){version.text, version.nbytes},
                    (struct word){VERSION, strlen(VERSION)}))
        return DK_OK;
    struct json_line line = json_items(list);
    while (*nkeys < HIVE_KEYS_MAX && json_list_next(&line, &key)) {
        dk_status status = read_key(arena, key, &keys[*nkeys]);
        if (status == DK_ENOMEM)
            return status;
        *nkeys += status == DK_OK;
    }
    return DK_OK;
}
