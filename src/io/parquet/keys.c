/* Columns that files have by their folders: `year=2024/month=1/part.0.parquet`. */
#include <string.h>

#include "column/dictionary.h"
#include "column/kernels/words.h"
#include "io/csv/name_map.h"
#include "io/parquet/plan.h"

#define NKEYS_MAX 64
/* What Hive writes for a missing value. */
#define MISSING "__HIVE_DEFAULT_PARTITION__"

/* A part of a path, "name=value". */
struct key {
    const char *name;
    size_t nname;
    const char *value;
    size_t nvalue;
};

/* Gives the next one of those that `*at` begins; false: there is none. The file's own name is none.
 */
static bool next_key(const char **at, struct key *out)
{
    for (const char *part = *at, *slash; (slash = strchr(part, '/')); part = slash + 1) {
        const char *equals = memchr(part, '=', (size_t)(slash - part));
        if (!equals || equals == part)
            continue;
        *out =
            (struct key){part, (size_t)(equals - part), equals + 1, (size_t)(slash - equals - 1)};
        *at = slash + 1;
        return true;
    }
    return false;
}

static int digit_of(char c)
{
    return c >= '0' && c <= '9'                 ? c - '0'
           : (c | 32) >= 'a' && (c | 32) <= 'f' ? (c | 32) - 'a' + 10
                                                : -1;
}

/* "a%20b" is "a b". */
static dk_status put_decoded(struct vec *out, const char *text, size_t nbytes, struct arena *arena)
{
    char *decoded = arena_text(arena, text, nbytes);
    size_t length = 0;
    if (!decoded)
        return DK_ENOMEM;
    for (size_t i = 0; i < nbytes; i++) {
        int high = i + 2 < nbytes ? digit_of(text[i + 1]) : -1;
        int low = high >= 0 ? digit_of(text[i + 2]) : -1;
        bool is_escape = text[i] == '%' && low >= 0;
        decoded[length++] = is_escape ? (char)(high * 16 + low) : text[i];
        i += is_escape ? 2 : 0;
    }
    return vec_append_text(out, decoded, length);
}

/* Finds the values of one key in all files. */
static dk_status find_values(struct parquet_source *source, int32_t number, struct word_set *set,
                             int32_t *codes)
{
    struct vec one;
    dk_status status = DK_OK;
    vec_init(&one, source->memory, DK_TEXT);
    for (int32_t i = 0; i < source->nfiles && status == DK_OK; i++) {
        const char *at = source->files[i].named;
        struct key key = {0};
        for (int32_t k = 0; k <= number; k++)
            (void)next_key(&at, &key);
        int32_t *code = &codes[(size_t)i * (size_t)source->nkeys + (size_t)number];
        *code = -1;
        if (key.nvalue == strlen(MISSING) && memcmp(key.value, MISSING, key.nvalue) == 0)
            continue;
        status = vec_reset(&one, 0);
        if (status == DK_OK)
            status = put_decoded(&one, key.value, key.nvalue, &source->arena);
        struct view view = vec_view(&one);
        if (status == DK_OK)
            status = word_set_add(set, &view, code);
    }
    vec_deinit(&one);
    return status;
}

/* Whether all are whole numbers that fit into int64 by their length. */
static bool are_numbers(const struct view *words)
{
    for (int64_t i = 0; i < words->nrows; i++) {
        const char *text = (const char *)words->data + words->offsets[i];
        size_t nbytes = (size_t)(words->offsets[i + 1] - words->offsets[i]);
        size_t sign = nbytes && *text == '-';
        if (nbytes == sign || nbytes - sign > 18)
            return false;
        for (size_t j = sign; j < nbytes; j++) {
            if (text[j] < '0' || text[j] > '9')
                return false;
        }
    }
    return words->nrows > 0;
}

static dk_status add_key(struct parquet_source *source, const struct key *key, int32_t number,
                         int32_t *codes)
{
    struct word_set set;
    struct column *words = NULL;
    word_set_init(&set, source->memory);
    dk_status status = find_values(source, number, &set, codes);
    if (status == DK_OK)
        status = vec_freeze(&set.words, &words);
    word_set_deinit(&set);
    DK_TRY(status);
    struct parquet_column *column = &source->keys[number];
    *column = (struct parquet_column){
        .type = are_numbers(&words->view) ? DK_INT64 : DK_CATEGORY,
        .place = PLACE_PATH,
        .key = number,
        .words = words,
        .name = arena_text(&source->arena, key->name, key->nname),
    };
    return column->name ? DK_OK : DK_ENOMEM;
}

static bool same_name(const struct key *a, const struct key *b)
{
    return a->name && b->name && a->nname == b->nname && memcmp(a->name, b->name, a->nname) == 0;
}

/* All files have to have the folders of the first. */
static dk_status count_keys(struct parquet_source *source, struct key *keys, dk_error *err)
{
    const char *at = source->files[0].named;
    while (source->nkeys < NKEYS_MAX && next_key(&at, &keys[source->nkeys]))
        source->nkeys++;
    for (int32_t i = 1; i < source->nfiles; i++) {
        struct key key = {0};
        bool is_same = true;
        at = source->files[i].named;
        for (int32_t k = 0; k < source->nkeys && is_same; k++)
            is_same = next_key(&at, &key) && same_name(&key, &keys[k]);
        if (!is_same)
            return error_set(err, DK_EPARSE,
                             "%s is in other folders than %s: read them one by one, "
                             "and put them together by concat()",
                             source->files[i].named, source->files[0].named);
    }
    return DK_OK;
}

dk_status parquet_find_keys(struct parquet_source *source, dk_error *err)
{
    struct key keys[NKEYS_MAX] = {{0}};
    DK_TRY(count_keys(source, keys, err));
    size_t nkeys = (size_t)source->nkeys, count = (size_t)source->nfiles * nkeys;
    int32_t *codes = arena_calloc(&source->arena, count * sizeof(*codes));
    source->keys = arena_calloc(&source->arena, nkeys * sizeof(*source->keys));
    if (!codes || !source->keys)
        return error_nomem(err);
    for (int32_t i = 0; i < source->nkeys; i++) {
        if (add_key(source, &keys[i], i, codes) != DK_OK)
            return error_nomem(err);
    }
    for (int32_t i = 0; i < source->nfiles; i++)
        source->files[i].keys = codes + (size_t)i * (size_t)source->nkeys;
    return DK_OK;
}

/* ---- folders that are wanted ---- */

/* Marks the words that `folders` names as values of a key; false: it says nothing of the key. */
static dk_status mark_wanted(const struct parquet_column *key, dk_names folders,
                             struct arena *scratch, bool *are_wanted, bool *is_limited)
{
    const struct view *words = &key->words->view;
    struct name_map wanted;
    *is_limited = false;
    DK_TRY(name_map_init(&wanted, scratch, folders.count / 2));
    for (size_t i = 0; i < folders.count; i += 2) {
        if (strcmp(folders.names[i], key->name) != 0)
            continue;
        *name_map_add(&wanted, folders.names[i + 1]) = 1;
        *is_limited = true;
    }
    for (int64_t i = 0; i < words->nrows; i++) {
        struct word word = word_at(words, i);
        const char *name = arena_text(scratch, word.bytes, word.nbytes);
        if (!name)
            return DK_ENOMEM;
        are_wanted[i + 1] = name_map_get(&wanted, name) != 0;
    }
    are_wanted[0] = name_map_get(&wanted, MISSING) != 0;
    return DK_OK;
}

/* Drops the files whose value of a key is not wanted; `are_left` has one for each file. */
static dk_status choose_by_key(const struct parquet_source *source, int32_t number,
                               dk_names folders, struct arena *scratch, bool *are_left)
{
    const struct parquet_column *key = &source->keys[number];
    bool is_limited = false;
    bool *are_wanted = arena_calloc(scratch, (size_t)key->words->view.nrows + 1);
    if (!are_wanted)
        return DK_ENOMEM;
    DK_TRY(mark_wanted(key, folders, scratch, are_wanted, &is_limited));
    for (int32_t i = 0; is_limited && i < source->nfiles; i++)
        are_left[i] = are_left[i] && are_wanted[source->files[i].keys[number] + 1];
    return DK_OK;
}

dk_status parquet_choose_folders(struct parquet_source *source, dk_names folders, dk_error *err)
{
    struct arena scratch;
    int32_t count = 0;
    arena_init(&scratch, source->memory);
    bool *are_left = arena_alloc(&scratch, (size_t)source->nfiles);
    dk_status status = are_left ? DK_OK : DK_ENOMEM;
    if (are_left)
        memset(are_left, true, (size_t)source->nfiles);
    for (int32_t i = 0; i < source->nkeys && status == DK_OK; i++)
        status = choose_by_key(source, i, folders, &scratch, are_left);
    for (int32_t i = 0; i < source->nfiles && status == DK_OK; i++) {
        if (are_left[i])
            source->files[count++] = source->files[i];
    }
    if (status == DK_OK)
        source->nfiles = count ? count : 1;
    arena_deinit(&scratch);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- rows ---- */

/* Such a column has whole numbers only, which fit. */
static int64_t read_number(struct word word)
{
    bool is_negative = word.nbytes && word.bytes[0] == '-';
    int64_t number = 0;
    for (size_t i = is_negative; i < word.nbytes; i++)
        number = number * 10 + (word.bytes[i] - '0');
    return is_negative ? -number : number;
}

dk_status parquet_load_key(const struct parquet_column *column, const struct parquet_file *file,
                           int64_t nrows, struct vec *out)
{
    int32_t code = file->keys[column->key];
    DK_TRY(vec_reset(out, nrows));
    if (column->type == DK_CATEGORY && !out->dictionary)
        out->dictionary = column_ref(column->words);
    int64_t number = code >= 0 && column->type == DK_INT64
                         ? read_number(word_at(&column->words->view, code))
                         : 0;
    for (int64_t i = 0; i < nrows; i++) {
        if (column->type == DK_CATEGORY)
            ((int32_t *)out->data)[i] = code < 0 ? 0 : code;
        else
            ((int64_t *)out->data)[i] = number;
    }
    for (int64_t i = 0; code < 0 && i < nrows; i++)
        vec_set_null(out, i);
    return DK_OK;
}
