#include "column/kernels/cast/category.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "column/kernels/cast/category_keys.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/kernels/sort/row_key.h"
#include "column/kernels/sort/row_key_number.h"
#include "column/kernels/strings/words.h"
#include "column/nullable.h"
#include "platform/libc.h"

#define WORD_MARK    '\3'
#define WORD_FOREIGN '~'
#define HEAD_MAX     24 /* bytes before a row key */

/* Writes what stands before the row keys of such values. */
static size_t write_head(dk_type type, char head[HEAD_MAX])
{
    unsigned more = type_above_base(type);
    int n = more ? snprintf(head, HEAD_MAX, "%c%c+%u:", WORD_MARK,
                            (char)('a' + (int)type_base(type)), more)
                 : snprintf(head, HEAD_MAX, "%c%c:", WORD_MARK, (char)('a' + (int)type));
    return (size_t)n;
}

/* The type of the value of a word, whose row key begins at `*begin`. */
static dk_type read_head(struct word word, size_t *begin)
{
    size_t at = 2;
    unsigned more = 0;
    if (word.nbytes < 4 || word.bytes[0] != WORD_MARK || word.bytes[1] < 'a')
        return DK_TEXT;
    if (word.bytes[at] == '+')
        for (at++; at < word.nbytes && word.bytes[at] >= '0' && word.bytes[at] <= '9'; at++)
            more = (10 * more + (unsigned)(word.bytes[at] - '0')) & 0xffffff;
    dk_type type = TYPE_OF_PARTS(word.bytes[1] - 'a', more);
    if (at >= word.nbytes || word.bytes[at] != ':' || !type_is_valid(type_plain(type)) ||
        type_base(type) == DK_TEXT || type_base(type) == DK_CATEGORY)
        return DK_TEXT;
    *begin = at + 1;
    return type;
}

struct word category_shown(struct word word)
{
    if (word.nbytes < 3 || word.bytes[0] != WORD_MARK || word.bytes[1] != WORD_FOREIGN)
        return word;
    const char *end = memrchr(word.bytes + 1, WORD_MARK, word.nbytes - 1);
    if (!end)
        return word;
    return (struct word){end + 1, word.nbytes - (size_t)(end + 1 - word.bytes)};
}

dk_type category_type(const struct view *words)
{
    size_t begin;
    dk_type type = words->nrows ? read_head(word_at(words, 0), &begin) : DK_TEXT;
    for (int64_t i = 1; type != DK_TEXT && i < words->nrows; i++)
        if (read_head(word_at(words, i), &begin) != type)
            return DK_TEXT;
    return type;
}

bool category_has_texts(const struct view *words)
{
    for (int64_t i = 0; i < words->nrows; i++) {
        struct word word = word_at(words, i);
        if (word.nbytes && word.bytes[0] == WORD_MARK)
            return false;
    }
    return true;
}

bool category_has_objects(const struct view *words)
{
    static const char head[] = "\3~object|";
    for (int64_t i = 0; i < words->nrows; i++) {
        struct word word = word_at(words, i);
        if (word.nbytes > strlen(head) && memcmp(word.bytes, head, strlen(head)) == 0)
            return true;
    }
    return false;
}

bool category_is_period(struct word word)
{
    static const char head[] = "\3~period|";
    return word.nbytes > strlen(head) && memcmp(word.bytes, head, strlen(head)) == 0;
}

dk_status category_write(const struct view *values, struct vec *out)
{
    char head[HEAD_MAX];
    size_t nhead = write_head(values->type, head);
    struct vec keys;
    vec_init(&keys, out->memory, DK_TEXT);
    dk_status status = row_key_pack(&values, 1, false, &keys, NULL);
    struct view view = vec_view(&keys);
    if (status == DK_OK)
        status = vec_reserve(out, out->nrows + view.nrows);
    if (status == DK_OK)
        status = vec_reserve_text(out, keys.pool_nbytes + nhead * (size_t)view.nrows);
    for (int64_t i = 0; i < view.nrows && status == DK_OK; i++) {
        if (view_is_null(&view, i)) {
            status = vec_append_null(out);
            continue;
        }
        struct word key = word_at(&view, i);
        char *to = (char *)out->data + out->pool_nbytes;
        memcpy(to, head, nhead);
        memcpy(to + nhead, key.bytes, key.nbytes);
        out->pool_nbytes += nhead + key.nbytes;
        status = vec_append_text(out, "", 0); /* the bytes are there */
    }
    vec_deinit(&keys);
    return status;
}

/* ---- reading ---- */

static dk_status read_keys(struct memory *memory, const struct view *words, dk_type type,
                           struct column **out)
{
    struct vec keys;
    vec_init(&keys, memory, DK_TEXT);
    dk_status status = vec_reserve(&keys, words->nrows);
    for (int64_t i = 0; i < words->nrows && status == DK_OK; i++) {
        struct word word = word_at(words, i);
        size_t begin = 0;
        read_head(word, &begin);
        status = vec_append_text(&keys, word.bytes + begin, word.nbytes - begin);
    }
    struct view view = vec_view(&keys);
    if (status == DK_OK)
        status = row_key_unpack(memory, &view, &type, 1, out, NULL);
    vec_deinit(&keys);
    return status;
}

/* Appends the text of one word that may stand for anything. */
static dk_status append_text(const struct view *word, struct vec *out)
{
    struct column *value = NULL;
    struct vec text;
    dk_type type = category_type(word);
    struct word plain = category_shown(word_at(word, 0));
    if (type == DK_TEXT || read_keys(out->memory, word, type, &value) != DK_OK)
        return vec_append_text(out, plain.bytes, plain.nbytes);
    vec_init(&text, out->memory, DK_TEXT);
    dk_status status = cast_apply(&value->view, &text, NULL);
    if (status == DK_OK)
        status = vec_append_text(out, text.data, text.pool_nbytes);
    vec_deinit(&text);
    column_unref(value);
    return status;
}

dk_status category_texts(struct memory *memory, const struct view *words, struct column **out)
{
    struct vec texts;
    vec_init(&texts, memory, DK_TEXT);
    dk_status status = vec_reserve(&texts, words->nrows);
    for (int64_t i = 0; i < words->nrows && status == DK_OK; i++) {
        struct view word = view_slice(words, i, 1);
        status = append_text(&word, &texts);
    }
    if (status == DK_OK)
        status = vec_freeze(&texts, out);
    vec_deinit(&texts);
    return status;
}

dk_status category_read(struct memory *memory, const struct view *words, struct column **out)
{
    dk_type type = category_type(words);
    dk_status status = DK_EPARSE;
    if (type != DK_TEXT)
        status = read_keys(memory, words, type, out);
    /* Texts that only look like keys are read as what they are. */
    return status == DK_EPARSE ? category_texts(memory, words, out) : status;
}

dk_status category_values(struct memory *memory, const struct view *category, struct column **out)
{
    struct column *values = NULL;
    const int32_t *codes = category->data;
    size_t nbytes = (size_t)category->nrows * sizeof(int64_t);
    int64_t *rows = memory_alloc(memory, nbytes);
    if (!rows)
        return DK_ENOMEM;
    for (int64_t i = 0; i < category->nrows; i++)
        rows[i] = view_is_null(category, i) ? -1 : codes[i];
    dk_status status = category_read(memory, &category->dictionary->view, &values);
    if (status == DK_OK)
        status = column_take(memory, &values->view, rows, category->nrows, out, NULL);
    column_unref(values);
    memory_free(memory, rows, nbytes);
    return status;
}

bool category_number(const struct view *category, int64_t row, int64_t *whole, double *number,
                     bool *is_float)
{
    size_t begin = 0;
    struct word word = word_at(category, row);
    dk_type type = read_head(word, &begin);
    const unsigned char *bytes = (const unsigned char *)word.bytes;
    struct key_reader reader = {bytes + begin, bytes + word.nbytes};
    *is_float = type_is_float(type);
    if (type == DK_TEXT)
        return false;
    return *is_float ? key_read_float(&reader, number) : key_read_whole(&reader, whole);
}

/* ---- join keys ---- */

#define LOW_PART     2048 /* a double holds every 64-bit multiple of it */
#define JOIN_KEY_MAX (2 + 2 * sizeof(struct key_cell))

/* Splits a value into two doubles whose sum it is exactly. False: the row key is malformed. */
static bool split_value(struct key_reader *reader, dk_type type, double parts[2])
{
    int64_t whole = 0;
    if (type_is_float(type)) {
        if (!key_read_float(reader, &parts[0]))
            return false;
        parts[1] = isfinite(parts[0]) ? fmod(parts[0], LOW_PART) : 0;
        parts[0] -= parts[1];
        return true;
    }
    if (!key_read_whole(reader, &whole))
        return false;
    int64_t low = type == DK_UINT64 ? (int64_t)((uint64_t)whole % LOW_PART) : whole % LOW_PART;
    parts[0] = type == DK_UINT64 ? (double)(uint64_t)(whole - low) : (double)(whole - low);
    parts[1] = (double)low;
    return true;
}

/* Values of different families are never equal. Times of all units are stored in nanoseconds. */
static char family_of(dk_type type)
{
    if (type_base(type) == DK_TIMESTAMP)
        return type_zone(type) ? 'Z' : 'T';
    return type_is_temporal(type) ? 'D' : 'N';
}

static struct word join_key_of(struct word word, char room[JOIN_KEY_MAX])
{
    size_t begin = 0, nbytes = 0;
    double parts[2] = {0};
    dk_type type = type_plain(read_head(word, &begin));
    if (type == DK_TEXT)
        return word;
    const unsigned char *bytes = (const unsigned char *)word.bytes;
    if (!split_value(&(struct key_reader){bytes + begin, bytes + word.nbytes}, type, parts))
        return word;
    room[nbytes++] = WORD_MARK;
    room[nbytes++] = family_of(type);
    for (int i = 0; i < 2; i++) {
        struct key_cell cell = key_of_float(parts[i]);
        memcpy(room + nbytes, cell.bytes, cell.nbytes);
        nbytes += cell.nbytes;
    }
    return (struct word){room, nbytes};
}

dk_status category_join_keys(const struct view *category, struct vec *out)
{
    DK_TRY(vec_reset(out, 0));
    DK_TRY(vec_reserve(out, category->nrows));
    for (int64_t i = 0; i < category->nrows; i++) {
        char room[JOIN_KEY_MAX];
        if (view_is_null(category, i)) {
            DK_TRY(vec_append_null(out));
            continue;
        }
        struct word key = join_key_of(word_at(category, i), room);
        DK_TRY(vec_append_text(out, key.bytes, key.nbytes));
    }
    return DK_OK;
}

/* ---- tables ---- */

static bool has_others(const struct column *column)
{
    return column && column->view.type == DK_CATEGORY && column->dictionary &&
           !category_has_texts(&column->dictionary->view);
}

/* The same codes, of categories as people read them. */
static dk_status shown_category(struct column *column, struct column **out)
{
    struct column *shown = NULL;
    DK_TRY(category_texts(column->memory, &column->dictionary->view, &shown));
    shown->is_ordered = true;
    if (!(*out = column_slice(column, 0, column->view.nrows))) {
        column_unref(shown);
        return DK_ENOMEM;
    }
    column_unref((*out)->dictionary);
    (*out)->dictionary = (*out)->view.dictionary = shown;
    return DK_OK;
}

static dk_status plain_column(struct column *column, struct column **out)
{
    /* Plain strings of intervals would sort by the alphabet. */
    if (has_others(column) && column->dictionary->is_ordered &&
        category_type(&column->dictionary->view) == DK_TEXT)
        return shown_category(column, out);
    if (has_others(column))
        return category_values(column->memory, &column->view, out);
    *out = column_ref(column);
    return DK_OK;
}

dk_status category_plain_table(dk_table *table, dk_table **out)
{
    bool is_plain = !has_others(table->index);
    for (int32_t i = 0; i < table->ncolumns; i++)
        is_plain = is_plain && !has_others(table->columns[i]);
    if (is_plain) {
        *out = dk_table_ref(table);
        return DK_OK;
    }
    size_t nbytes = (size_t)table->ncolumns * sizeof(struct column *);
    struct column **columns = memory_calloc(table->memory, nbytes), *index = NULL;
    dk_status status = columns ? plain_column(table->index, &index) : DK_ENOMEM;
    for (int32_t i = 0; i < table->ncolumns && status == DK_OK; i++)
        status = plain_column(table->columns[i], &columns[i]);
    if (status == DK_OK)
        status = table_new_indexed(table->memory, table->nrows, table->ncolumns,
                                   (const char *const *)table->names, columns, table->index_fields,
                                   index, table->is_series, out);
    for (int32_t i = 0; columns && i < table->ncolumns; i++)
        column_unref(columns[i]);
    column_unref(index);
    memory_free(table->memory, columns, nbytes);
    return status;
}
