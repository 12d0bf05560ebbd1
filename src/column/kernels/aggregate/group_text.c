/* min, max, first, last and concatenation of text (bytewise order), and first and last of
 * categories: one text a group. */
#include <string.h>

#include "base/arena.h"
#include "column/dictionary.h"
#include "column/kernels/aggregate/group_index.h"
#include "column/kernels/aggregate/group_state.h"
#include "platform/cpu.h"

#define BYTES_MIN 16
/* A group with a second value mostly gets more. */
#define CONCAT_BYTES_MIN 64
/* The cells of so many rows are fetched before their turn, and their bytes half as far ahead. */
#define ROWS_AHEAD 32

/* Storage is reused and doubled, so that a text replaced over and over does not fill the arena. */
struct text_cell {
    char *bytes;
    size_t nbytes;
    size_t capacity;
    bool seen;
};

struct text_state {
    struct group_state head;
    enum agg agg;
    struct group_array cells;
    struct arena arena;
};

struct span {
    const char *bytes;
    size_t nbytes;
};

static void text_free(struct group_state *state)
{
    struct text_state *text = (struct text_state *)state;
    group_array_free(&text->cells, state->memory, sizeof(struct text_cell));
    arena_deinit(&text->arena);
    memory_free(state->memory, text, sizeof *text);
}

/* Categories travel as their words: dictionaries differ from partition to partition. */
static dk_type text_type(const struct group_state *state, int32_t i)
{
    (void)state, (void)i;
    return DK_TEXT;
}

static dk_status text_reserve(struct group_state *state, int64_t ngroups)
{
    struct text_state *text = (struct text_state *)state;
    return group_array_reserve(&text->cells, state->memory, sizeof(struct text_cell), ngroups);
}

static struct span text_at(const struct view *texts, int64_t row)
{
    int64_t start = texts->offsets[row];
    return (struct span){(const char *)texts->data + start,
                         (size_t)(texts->offsets[row + 1] - start)};
}

/* The text of a row, or of its code; false when the dictionary has none. */
static bool read_row(const struct view *values, int64_t row, struct span *out)
{
    if (values->type == DK_CATEGORY) {
        const struct view *words = &values->dictionary->view;
        row = ((const int32_t *)values->data)[row];
        if (row < 0 || row >= words->nrows || view_is_null(words, row))
            return false;
        values = words;
    }
    *out = text_at(values, row);
    return true;
}

static int compare(struct span a, const struct text_cell *b)
{
    size_t shorter = a.nbytes < b->nbytes ? a.nbytes : b->nbytes;
    int order = shorter ? memcmp(a.bytes, b->bytes, shorter) : 0;
    return order ? order : (a.nbytes > b->nbytes) - (a.nbytes < b->nbytes);
}

static bool replaces(enum agg agg, struct span value, const struct text_cell *cell)
{
    if (!cell->seen)
        return true;
    switch (agg) {
    case AGG_MIN:
        return compare(value, cell) < 0;
    case AGG_MAX:
        return compare(value, cell) > 0;
    case AGG_FIRST:
        return false;
    default:
        return true;
    }
}

/* Items of lists have 9 bytes, and a call of memcpy() takes longer than two moves that overlap. */
static inline void copy_span(char *to, struct span value)
{
    if (value.nbytes >= 8 && value.nbytes <= 16) {
        memcpy(to, value.bytes, 8);
        memcpy(to + value.nbytes - 8, value.bytes + value.nbytes - 8, 8);
    } else if (value.nbytes) {
        memcpy(to, value.bytes, value.nbytes);
    }
}

/* The first `nkept` bytes stay in front of the value. */
static dk_status store(struct arena *arena, struct text_cell *cell, size_t nkept, struct span value)
{
    size_t nbytes = nkept + value.nbytes;
    if (!cell->bytes || nbytes > cell->capacity) {
        size_t capacity = cell->capacity ? 2 * cell->capacity : BYTES_MIN;
        if (nkept && capacity < CONCAT_BYTES_MIN)
            capacity = CONCAT_BYTES_MIN;
        if (capacity < nbytes)
            capacity = nbytes;
        char *bytes = arena_alloc(arena, capacity);
        if (!bytes)
            return DK_ENOMEM;
        if (cell->bytes)
            copy_span(bytes, (struct span){cell->bytes, nkept});
        cell->bytes = bytes;
        cell->capacity = capacity;
    }
    copy_span(cell->bytes + nkept, value);
    cell->nbytes = nbytes;
    cell->seen = true;
    return DK_OK;
}

static dk_status text_update(struct group_state *state, const struct group_rows *rows,
                             const struct view *values)
{
    struct text_state *text = (struct text_state *)state;
    uint32_t scratch[GROUP_BLOCK];
    const uint32_t *groups = group_rows_scatter(rows, scratch);
    struct text_cell *cells = text->cells.data;
    for (int64_t i = 0; i < rows->nrows; i++) {
        struct span value;
        if (i + ROWS_AHEAD < rows->nrows && groups[i + ROWS_AHEAD] != GROUP_NONE)
            __builtin_prefetch(&cells[groups[i + ROWS_AHEAD]]);
        if (groups[i] == GROUP_NONE || !read_row(values, i, &value))
            continue;
        struct text_cell *cell = &cells[groups[i]];
        if (replaces(text->agg, value, cell))
            DK_TRY(store(&text->arena, cell, text->agg == AGG_CONCAT ? cell->nbytes : 0, value));
    }
    return DK_OK;
}

static CPU_INLINE void prefetch_bytes(const struct text_cell *cell)
{
    if (!cell->bytes)
        return;
    __builtin_prefetch(cell->bytes);
    __builtin_prefetch(cell->bytes + cell->nbytes);
}

static dk_status text_partial(const struct group_state *state, const struct partial_rows *rows,
                              struct vec *columns)
{
    const struct text_state *text = (const struct text_state *)state;
    const struct text_cell *cells = text->cells.data;
    size_t nbytes = 0;
    for (int64_t i = 0; i < rows->nrows; i++)
        nbytes += rows->rounds && rows->rounds[i] ? 0 : cells[rows->groups[i]].nbytes;
    DK_TRY(vec_reserve_text(columns, nbytes));
    for (int64_t i = 0; i < rows->nrows; i++) {
        const struct text_cell *cell = &cells[rows->groups[i]];
        if (i + ROWS_AHEAD < rows->nrows) {
            __builtin_prefetch(&cells[rows->groups[i + ROWS_AHEAD]]);
            prefetch_bytes(&cells[rows->groups[i + ROWS_AHEAD / 2]]);
        }
        if (!cell->seen || (rows->rounds && rows->rounds[i]))
            DK_TRY(vec_append_null(columns));
        else
            DK_TRY(vec_append_text(columns, cell->bytes, cell->nbytes));
    }
    return DK_OK;
}

/* Turns texts into codes of the words in them. */
static dk_status encode(struct memory *memory, const struct view *texts, struct vec *out)
{
    struct group_index words;
    int32_t *codes = out->data;
    uint32_t *numbers = memory_alloc(memory, (size_t)texts->nrows * sizeof *numbers);
    dk_status status = group_index_init(&words, memory, DK_TEXT);
    if (!numbers)
        status = DK_ENOMEM;
    if (status == DK_OK)
        status = group_index_scatter(&words, texts, NULL, numbers);
    if (status == DK_OK)
        status = group_index_column(&words, &out->dictionary);
    for (int64_t i = 0; status == DK_OK && i < texts->nrows; i++) {
        codes[i] = numbers[i] == GROUP_NONE ? 0 : (int32_t)numbers[i];
        if (numbers[i] == GROUP_NONE)
            vec_set_null(out, i);
    }
    group_index_deinit(&words);
    memory_free(memory, numbers, (size_t)texts->nrows * sizeof *numbers);
    return status;
}

/* Sorted categories are the same however the groups are spread over tasks. */
static dk_status sort_categories(struct vec *codes)
{
    codes->dictionary->is_unsorted = true;
    DK_TRY(dictionary_sort(codes));
    codes->dictionary->is_unsorted = true; /* other groups may add others */
    return DK_OK;
}

static dk_status text_result(const struct group_state *state, enum agg agg, const int64_t *groups,
                             int64_t n, struct vec *out)
{
    struct partial_rows rows = {n, groups, NULL};
    (void)agg;
    if (out->type == DK_TEXT)
        return text_partial(state, &rows, out);
    struct vec texts;
    vec_init(&texts, state->memory, DK_TEXT);
    dk_status status = vec_reserve(&texts, n);
    if (status == DK_OK)
        status = text_partial(state, &rows, &texts);
    if (status == DK_OK) {
        struct view view = vec_view(&texts);
        status = encode(state->memory, &view, out);
    }
    vec_deinit(&texts);
    return status == DK_OK ? sort_categories(out) : status;
}

static const char *const text_suffixes[] = {"value"};

static const struct group_state_ops text_ops = {
    .ncolumns = 1,
    .suffixes = text_suffixes,
    .column_type = text_type,
    .free = text_free,
    .reserve = text_reserve,
    .update = text_update,
    .partial = text_partial,
    .result = text_result,
};

struct group_state *group_text_new(struct memory *memory, dk_type type, enum agg agg)
{
    struct text_state *text = memory_calloc(memory, sizeof *text);
    if (!text)
        return NULL;
    text->head = (struct group_state){&text_ops, memory, type};
    text->agg = agg;
    arena_init(&text->arena, memory);
    return &text->head;
}
