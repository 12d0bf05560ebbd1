#include "column/kernels/join/join.h"

#include <inttypes.h>
#include <string.h>

#include "column/kernels/hash/key_words.h"

/* Slots are fetched so many keys before they are looked at. */
#define AHEAD 16

/* A key of fixed width as it is, or the hash of a text. `entry` is 0 in a free slot, else one more
 * than the first row with the key. Behind the last slot is one for rows without a key.
 *
 * Where keys are there twice, `places` has for each row and the one behind the last where the rows
 * begin whose keys are first met there, and then these rows. */
struct slot {
    uint64_t word;
    int64_t entry;
};

/* ---- slots ---- */

struct slots {
    const struct slot *all;
    uint64_t mask;
    int shift;
    const struct view *keys; /* of the rows in the slots, to tell texts apart; NULL: words do */
};

static inline uint64_t home(const struct slots *slots, uint64_t word)
{
    return ((word ^ word >> 32) * UINT64_C(0x9e3779b97f4a7c15)) >> slots->shift;
}

static bool is_same_text(const struct view *a, int64_t i, const struct view *b, int64_t j)
{
    if ((uint64_t)i >= (uint64_t)a->nrows)
        return false;
    const int64_t *x = a->offsets + i, *y = b->offsets + j;
    size_t nbytes = (size_t)(x[1] - x[0]);
    return nbytes == (size_t)(y[1] - y[0]) &&
           (!nbytes ||
            memcmp((const char *)a->data + x[0], (const char *)b->data + y[0], nbytes) == 0);
}

/* The number of the slot of the key at `row` of `keys`, or of a free one. */
static inline uint64_t find_slot(const struct slots *slots, uint64_t word, const struct view *keys,
                                 int64_t row)
{
    uint64_t at = home(slots, word);
    for (uint64_t n = 0; n <= slots->mask; n++, at = (at + 1) & slots->mask) {
        const struct slot *slot = &slots->all[at];
        if (!slot->entry)
            return at;
        if (slot->word == word &&
            (!slots->keys || is_same_text(slots->keys, slot->entry - 1, keys, row)))
            return at;
    }
    return at;
}

static struct slots slots_of(const struct slot *all, uint64_t count, const struct view *keys)
{
    return (struct slots){all, count - 1, __builtin_clzll(count - 1),
                          keys->type == DK_TEXT ? keys : NULL};
}

/* A third at least is free, so that probes are short. */
static uint64_t count_slots(int64_t nrows)
{
    uint64_t count = 16;
    while (count < (uint64_t)nrows + (uint64_t)nrows / 2)
        count *= 2;
    return count;
}

/* Writes the first row with the key of each of `keys`, or -1. `into` are the slots if keys that are
 * not there are to be put there, else NULL. */
static void find_first(const struct slots *slots, const struct view *keys, struct slot *into,
                       int64_t *first)
{
    struct key_words block;
    for (int64_t start = 0; start < keys->nrows; start += KEY_BLOCK) {
        int64_t nrows = keys->nrows - start < KEY_BLOCK ? keys->nrows - start : KEY_BLOCK;
        key_words_read(keys, start, nrows, &block);
        for (int64_t i = 0; i < nrows; i++) {
            if (i + AHEAD < nrows)
                __builtin_prefetch(&slots->all[home(slots, block.words[i + AHEAD])]);
            bool missing = block.has_missing && block.missing[i];
            uint64_t at =
                missing ? slots->mask + 1 : find_slot(slots, block.words[i], keys, start + i);
            if (into && !into[at].entry)
                into[at] = (struct slot){block.words[i], start + i + 1};
            first[start + i] = slots->all[at].entry - 1;
        }
    }
}

/* ---- the index ---- */

/* Takes the numbers, also on failure. */
static struct column *column_of(struct memory *memory, int64_t *numbers, int64_t count)
{
    struct buffer *buffer = buffer_adopt(memory, numbers, (size_t)count * sizeof(*numbers));
    return buffer ? column_new(memory, DK_INT64, count, buffer, NULL, NULL, NULL) : NULL;
}

static bool is_repeated(const int64_t *first, int64_t nrows)
{
    for (int64_t i = 0; i < nrows; i++) {
        if (first[i] != i)
            return true;
    }
    return false;
}

/* The rows in the order of the first ones with their keys. */
static void fill_places(const int64_t *first, int64_t nrows, int64_t *places)
{
    int64_t *rows = places + nrows + 1, sum = 0;
    memset(places, 0, ((size_t)nrows + 1) * sizeof(*places));
    for (int64_t i = 0; i < nrows; i++)
        places[first[i]]++;
    for (int64_t i = 0; i <= nrows; i++) {
        int64_t count = places[i];
        places[i] = sum;
        sum += count;
    }
    for (int64_t i = 0; i < nrows; i++)
        rows[places[first[i]]++] = i;
    /* Each place went on to where the next ones begin. */
    for (int64_t i = nrows; i > 0; i--)
        places[i] = places[i - 1];
    places[0] = 0;
}

static dk_status index_rows(struct memory *memory, const struct slots *slots, struct slot *into,
                            const struct view *keys, struct column **places)
{
    int64_t nrows = keys->nrows;
    size_t nbytes = (size_t)nrows * sizeof(int64_t);
    int64_t *first = memory_alloc_bulk(memory, nbytes);
    if (!first)
        return DK_ENOMEM;
    dk_status status = DK_OK;
    find_first(slots, keys, into, first);
    if (is_repeated(first, nrows)) {
        int64_t count = 2 * nrows + 1;
        int64_t *numbers = memory_alloc_bulk(memory, (size_t)count * sizeof(*numbers));
        if (numbers)
            fill_places(first, nrows, numbers);
        *places = numbers ? column_of(memory, numbers, count) : NULL;
        status = *places ? DK_OK : DK_ENOMEM;
    }
    memory_free(memory, first, nbytes);
    return status;
}

dk_status join_index_build(struct memory *memory, struct column *keys, struct join_index *out)
{
    uint64_t count = count_slots(keys->view.nrows);
    *out = (struct join_index){.keys = column_ref(keys)};
    struct slot *all = memory_alloc_bulk(memory, (count + 1) * sizeof(*all));
    if (all)
        memset(all, 0, (count + 1) * sizeof(*all));
    struct slots slots = slots_of(all, count, &keys->view);
    dk_status status = all ? index_rows(memory, &slots, all, &keys->view, &out->places) : DK_ENOMEM;
    if (status == DK_OK) {
        out->slots = column_of(memory, (int64_t *)all, 2 * (int64_t)(count + 1));
        all = NULL;
        status = out->slots ? DK_OK : DK_ENOMEM;
    }
    memory_free(memory, all, (count + 1) * sizeof(*all));
    if (status != DK_OK)
        join_index_deinit(out);
    return status;
}

void join_index_deinit(struct join_index *index)
{
    column_unref(index->keys);
    column_unref(index->slots);
    column_unref(index->places);
    *index = (struct join_index){0};
}

static bool are_numbers(const struct column *column)
{
    return column->view.type == DK_INT64 && !column->view.validity;
}

bool join_index_fits(const struct join_index *index)
{
    int64_t nrows = index->keys->view.nrows, count = index->slots->view.nrows / 2 - 1;
    return are_numbers(index->slots) && index->slots->view.nrows % 2 == 0 && count >= 2 &&
           (count & (count - 1)) == 0 && index->keys->view.type != DK_CATEGORY &&
           (!index->places ||
            (are_numbers(index->places) && index->places->view.nrows == 2 * nrows + 1));
}

/* ---- joining ---- */

/* Most bytes that the numbers of joined rows may take. Where somebody has set a budget, data may be
 * several times as large. */
static int64_t most_nbytes(const struct memory *memory)
{
    int64_t budget = atomic_load_explicit(&memory->budget, memory_order_relaxed);
    bool is_asked_for = atomic_load_explicit(&memory->is_asked_for, memory_order_relaxed);
    return is_asked_for && budget < INT64_MAX / 4 ? 4 * budget : budget;
}

static int64_t *new_rows(struct memory *memory, int64_t nrows, dk_error *err)
{
    bool is_possible = nrows < most_nbytes(memory) / (int64_t)(2 * sizeof(int64_t));
    int64_t *rows = is_possible ? memory_alloc_bulk(memory, (size_t)nrows * sizeof(*rows)) : NULL;
    if (!rows)
        error_set(err, DK_ENOMEM,
                  "joining gives %" PRId64
                  " rows in one partition, for which there is no memory: keys are repeated on both "
                  "sides. Drop duplicates or aggregate one of them first, or join by further keys",
                  nrows);
    return rows;
}

dk_status joined_init(struct joined *out, struct memory *memory, int64_t nrows, dk_error *err)
{
    *out = (struct joined){.memory = memory, .nrows = nrows};
    out->ours = new_rows(memory, nrows, err);
    out->theirs = out->ours ? new_rows(memory, nrows, err) : NULL;
    if (out->theirs)
        return DK_OK;
    joined_deinit(out);
    return DK_ENOMEM;
}

void joined_deinit(struct joined *joined)
{
    size_t nbytes = (size_t)joined->nrows * sizeof(int64_t);
    memory_free(joined->memory, joined->ours, nbytes);
    memory_free(joined->memory, joined->theirs, nbytes);
    *joined = (struct joined){.memory = joined->memory};
}

/* How many rows a key gives; `first` is the first one that it meets, or -1. */
static inline int64_t count_met(const int64_t *places, int64_t first, enum join_kind kind)
{
    if (kind == JOIN_ANTI || first < 0)
        return first < 0 && (kind == JOIN_ANTI || kind == JOIN_KEEP);
    return kind == JOIN_SEMI || !places ? 1 : places[first + 1] - places[first];
}

/* An index of strangers may name rows that are not there. */
static bool are_rows(const int64_t *rows, int64_t count, int64_t nrows)
{
    bool are = true;
    for (int64_t i = 0; i < count; i++)
        are &= rows[i] >= -1 && rows[i] < nrows;
    return are;
}

static bool is_range(const int64_t *places, int64_t first, int64_t nrows)
{
    return first < 0 ||
           (places[first] >= 0 && places[first] <= places[first + 1] && places[first + 1] <= nrows);
}

/* Writes how many rows there are, and whether each of ours is there once.
 * Errors: DK_EPARSE (the places are none). */
static dk_status count_joined(const struct view *places, const int64_t *first, int64_t nrows,
                              enum join_kind kind, int64_t *total, bool *once)
{
    const int64_t *starts = places ? places->data : NULL;
    *once = true;
    *total = 0;
    for (int64_t i = 0; i < nrows; i++) {
        if (starts && !is_range(starts, first[i], places->nrows / 2))
            return DK_EPARSE;
        int64_t count = count_met(starts, first[i], kind);
        *once &= count == 1;
        if (__builtin_add_overflow(*total, count, total))
            *total = INT64_MAX;
    }
    return DK_OK;
}

static void write_joined(const struct view *places, const int64_t *first, int64_t nrows,
                         enum join_kind kind, struct joined *out)
{
    const int64_t *starts = places ? places->data : NULL;
    const int64_t *rows = places ? starts + places->nrows / 2 + 1 : NULL;
    int64_t n = 0;
    for (int64_t i = 0; i < nrows; i++) {
        int64_t count = count_met(starts, first[i], kind);
        bool one = !starts || first[i] < 0 || kind == JOIN_SEMI;
        const int64_t *met = one ? &first[i] : rows + starts[first[i]];
        for (int64_t k = 0; k < count; k++) {
            out->ours[n] = i;
            out->theirs[n++] = met[k];
        }
    }
}

void join_index_find(const struct join_index *index, const struct view *keys, int64_t *first)
{
    const struct view *view = &index->slots->view;
    struct slots slots = slots_of(view->data, (uint64_t)view->nrows / 2 - 1, &index->keys->view);
    find_first(&slots, keys, NULL, first);
}

bool join_index_group(const struct join_index *index, const int64_t *first, const int64_t **rows,
                      int64_t *count)
{
    const struct view *places = index->places ? &index->places->view : NULL;
    int64_t nrows = index->keys->view.nrows;
    if (*first < -1 || *first >= nrows ||
        (places && !is_range(places->data, *first, places->nrows / 2)))
        return false;
    *rows = first;
    *count = *first >= 0;
    if (*first < 0 || !places)
        return true;
    const int64_t *starts = places->data;
    *rows = starts + nrows + 1 + starts[*first];
    *count = starts[*first + 1] - starts[*first];
    return true;
}

bool join_index_names_rows(const struct join_index *index)
{
    int64_t nrows = index->keys->view.nrows;
    return !index->places ||
           are_rows((const int64_t *)index->places->view.data + nrows + 1, nrows, nrows);
}

/* `first` becomes part of the result when rows stay as they are; NULL then. */
static dk_status join_first(const struct join_index *index, int64_t **first, int64_t nrows,
                            enum join_kind kind, struct joined *out, dk_error *err)
{
    const struct view *places = index->places ? &index->places->view : NULL;
    int64_t total = 0, ntheirs = index->keys->view.nrows;
    bool once = false;
    if (!are_rows(*first, nrows, ntheirs) ||
        count_joined(places, *first, nrows, kind, &total, &once) != DK_OK)
        return error_set(err, DK_EPARSE, "the index of a join is broken");
    if (once && !places) {
        *out = (struct joined){.memory = out->memory, .nrows = nrows, .theirs = *first};
        *first = NULL;
        return DK_OK;
    }
    DK_TRY(joined_init(out, out->memory, total, err));
    write_joined(places, *first, nrows, kind, out);
    if (!places || are_rows(out->theirs, total, ntheirs))
        return DK_OK;
    joined_deinit(out);
    return error_set(err, DK_EPARSE, "the index of a join is broken");
}

dk_status join_probe(const struct join_index *index, const struct view *keys, enum join_kind kind,
                     struct joined *out, dk_error *err)
{
    struct memory *memory = index->slots->memory;
    int64_t *first = memory_alloc(memory, (size_t)keys->nrows * sizeof(*first));
    *out = (struct joined){.memory = memory};
    if (!first)
        return error_nomem(err);
    join_index_find(index, keys, first);
    dk_status status = join_first(index, &first, keys->nrows, kind, out, err);
    memory_free(memory, first, (size_t)keys->nrows * sizeof(*first));
    return status;
}
