/* Looking keys up in the hash table of a join, and walking over their matches. */
#include "column/kernels/hash/hash_table.h"
#include "column/kernels/join/join_table_layout.h"
#include "column/kernels/join/range_table.h"
#include "platform/cpu.h"

/* ---- what came from another process ---- */

static bool is_column_of(const struct column *column, dk_type type, uint64_t nrows)
{
    return column->view.type == type && !column->view.validity &&
           (uint64_t)column->view.nrows == nrows;
}

static bool partitions_are_sound(const struct directory *directory)
{
    const uint64_t *starts = directory_entries(directory);
    uint64_t count = directory->npartitions;
    if (count - 1 >= HASH_PARTITIONS_MAX || count >= directory->nentries ||
        directory->nids != directory->nrows)
        return false;
    for (uint64_t i = 0; i < count; i++) {
        if (starts[i] >= starts[i + 1] || starts[i + 1] - starts[i] > UINT32_MAX)
            return false;
    }
    return starts[count] <= 2 * (directory->nentries - count - 1);
}

static bool directory_is_sound(const struct column *column)
{
    const struct directory *directory = column->view.data;
    uint64_t nwords = (uint64_t)column->view.nrows;
    if (!is_column_of(column, DK_INT64, nwords) || nwords * sizeof(uint64_t) < sizeof(*directory))
        return false;
    if (directory->kind >= DIRECTORY_KINDS || directory->nkeys - 1 >= JOIN_KEYS_MAX ||
        directory->nrows > JOIN_BUILD_ROWS_MAX || directory->nentries - 1 >= nwords ||
        directory_nbytes(directory) != nwords * sizeof(uint64_t))
        return false;
    if (directory->kind == DIRECTORY_RANGES)
        return directory->nids < INT32_MAX && directory->nentries <= directory->nids;
    if (directory->nids > directory->nrows)
        return false;
    return directory->kind == DIRECTORY_BITMAP || partitions_are_sound(directory);
}

bool join_table_is_sound(const struct join_table *table)
{
    if (!table->directory || !directory_is_sound(table->directory))
        return false;
    const struct directory *directory = directory_of(table);
    if (directory->kind == DIRECTORY_RANGES) /* whose ids share rows */
        return table->starts && is_column_of(table->starts, DK_INT32, directory->nids + 1) &&
               table->rows && table->rows->view.nrows <= (directory->nrows ? INT32_MAX : 0) &&
               is_column_of(table->rows, DK_INT32, (uint64_t)table->rows->view.nrows);
    return (!table->starts || is_column_of(table->starts, DK_INT32, directory->nids + 1)) &&
           (!table->rows || is_column_of(table->rows, DK_INT32, directory->nrows));
}

bool join_table_accepts(const struct join_table *table, const dk_type *types, int32_t nkeys)
{
    bool compares = join_table_compares_keys(table);
    if (nkeys != join_table_nkeys(table) || (compares && !table->keys))
        return false;
    if (directory_of(table)->kind == DIRECTORY_RANGES)
        return range_keys_fit((unsigned)directory_of(table)->conditions, types, nkeys);
    for (int32_t k = 0; k < nkeys; k++) {
        const struct view *key = compares ? &table->keys[k]->view : NULL;
        if (key ? key->type != types[k] || key->type == DK_CATEGORY ||
                      key->nrows != join_table_nrows(table)
                : !key_is_packable(types[k]))
            return false;
    }
    return true;
}

int32_t join_table_nkeys(const struct join_table *table)
{
    return (int32_t)directory_of(table)->nkeys;
}

int64_t join_table_nrows(const struct join_table *table)
{
    return (int64_t)directory_of(table)->nrows;
}

bool join_table_compares_keys(const struct join_table *table)
{
    return directory_of(table)->kind == DIRECTORY_HASHED;
}

/* ---- from keys to ids ---- */

static CPU_INLINE void rank_words(const struct directory *directory, const uint64_t *words,
                                  int64_t nrows, int32_t *ids)
{
    const uint64_t *blocks = directory_entries(directory);
    uint64_t nblocks = directory->nentries, nids = directory->nids;
    for (int64_t i = 0; i < nrows; i++) {
        uint64_t at = words[i] / BLOCK_BITS, bit = (uint64_t)1 << words[i] % BLOCK_BITS;
        uint64_t block = blocks[at < nblocks ? at : 0];
        uint64_t id = (block >> BLOCK_BITS) + count_bits((uint32_t)(block & (bit - 1)));
        uint64_t is_found = (uint64_t)(at < nblocks) & ((block & bit) != 0) & (id < nids);
        ids[i] = (int32_t)(uint32_t)(id | (is_found - 1)); /* no branch to mispredict */
    }
}

#if CPU_X86
CPU_AVX2 static void rank_words_avx2(const struct directory *directory, const uint64_t *words,
                                     int64_t nrows, int32_t *ids)
{
    rank_words(directory, words, nrows, ids);
}
#endif

static void find_in_bitmap(const struct directory *directory, const uint64_t *words, int64_t nrows,
                           int32_t *ids)
{
    const struct packed_range *range = directory->ranges;
    if (directory->nkeys == 1 && directory->nids == range->radix && range->count <= range->radix) {
        for (int64_t i = 0; i < nrows; i++) /* no key is absent, as of a serial primary key */
            ids[i] = (int32_t)(uint32_t)words[i];
        return;
    }
#if CPU_X86
    if (cpu_has_avx2()) {
        rank_words_avx2(directory, words, nrows, ids);
        return;
    }
#endif
    rank_words(directory, words, nrows, ids);
}

static void find_in_slots(const struct join_table *table, const struct view *keys, int32_t *ids)
{
    const struct directory *directory = directory_of(table);
    const uint64_t *starts = directory_entries(directory);
    struct view held[JOIN_KEYS_MAX];
    const struct partitioned_table slots = {held, (int32_t)directory->nkeys,
                                            (uint32_t)directory->npartitions, starts,
                                            (const void *)(starts + directory->npartitions + 1)};
    for (int32_t k = 0; k < slots.nkeys; k++)
        held[k] = table->keys[k]->view;
    hash_table_find(&slots, keys, ids);
}

void join_table_find(const struct join_table *table, const struct view *keys, int32_t *ids)
{
    const struct directory *directory = directory_of(table);
    uint64_t words[WORDS_BLOCK];
    if (directory->kind != DIRECTORY_BITMAP) {
        (directory->kind == DIRECTORY_HASHED ? find_in_slots : range_table_find)(table, keys, ids);
        return;
    }
    for (int64_t start = 0; start < keys->nrows; start += WORDS_BLOCK) {
        int64_t nrows = keys->nrows - start < WORDS_BLOCK ? keys->nrows - start : WORDS_BLOCK;
        keys_pack(directory, keys, start, nrows, words);
        find_in_bitmap(directory, words, nrows, ids + start);
    }
}

/* ---- from ids to rows ---- */

/* The parts of a table that these loops read. */
struct matches {
    const int32_t *starts;
    const int32_t *rows;
    uint32_t nids;
    uint32_t nrows;
    uint32_t npositions;
};

static struct matches matches_of(const struct join_table *table)
{
    const struct directory *directory = directory_of(table);
    return (struct matches){table->starts ? table->starts->view.data : NULL,
                            table->rows ? table->rows->view.data : NULL, (uint32_t)directory->nids,
                            (uint32_t)directory->nrows,
                            table->rows ? (uint32_t)table->rows->view.nrows
                                        : (uint32_t)directory->nrows};
}

static inline struct match_range range_of(const struct matches *matches, int32_t id)
{
    if ((uint32_t)id >= matches->nids)
        return (struct match_range){0, 0};
    if (!matches->starts)
        return (struct match_range){id, id + 1};
    struct match_range range = {matches->starts[id], matches->starts[id + 1]};
    bool fits =
        (uint32_t)range.begin <= (uint32_t)range.end && (uint32_t)range.end <= matches->npositions;
    return fits ? range : (struct match_range){0, 0};
}

static inline int32_t row_at(const struct matches *matches, int32_t position)
{
    int32_t row = matches->rows ? matches->rows[position] : position;
    return (uint32_t)row < matches->nrows ? row : 0;
}

struct match_range join_table_matches(const struct join_table *table, int32_t id)
{
    struct matches matches = matches_of(table);
    return range_of(&matches, id);
}

int32_t join_table_row(const struct join_table *table, int32_t position)
{
    struct matches matches = matches_of(table);
    return row_at(&matches, position);
}

int32_t join_table_first_row(const struct join_table *table, int32_t id)
{
    struct matches matches = matches_of(table);
    struct match_range range = range_of(&matches, id);
    return range.begin < range.end ? row_at(&matches, range.begin) : NO_MATCH;
}

int64_t join_table_count(const struct join_table *table, const int32_t *ids, int64_t nrows)
{
    struct matches matches = matches_of(table);
    int64_t count = nrows;
    for (int64_t i = 0; matches.starts && i < nrows; i++) {
        struct match_range range = range_of(&matches, ids[i]);
        count += range.end > range.begin ? range.end - range.begin - 1 : 0;
    }
    return count;
}

static int64_t expand_unique(const struct matches *matches, struct join_cursor *cursor,
                             int64_t capacity, int32_t *probe_rows, int32_t *build_rows)
{
    int64_t first = cursor->row, count = cursor->nrows - first;
    count = count < capacity ? count : capacity;
    const struct matches own = *matches; /* which the rows written cannot change */
    const int32_t *ids = cursor->ids;
    for (int32_t i = 0; i < (int32_t)count; i++)
        probe_rows[i] = (int32_t)first + i;
    for (int64_t i = 0; !own.rows && i < count; i++)
        build_rows[i] = (uint32_t)ids[first + i] < own.nids ? ids[first + i] : NO_MATCH;
    for (int64_t i = 0; own.rows && i < count; i++)
        build_rows[i] =
            (uint32_t)ids[first + i] < own.nids ? row_at(&own, ids[first + i]) : NO_MATCH;
    cursor->row += count;
    return count;
}

#define IDS_AHEAD INT64_C(12)

/* A mispredicted number of matches keeps the processor from loading the next ones by itself. */
static CPU_INLINE void prefetch_matches(const struct matches *matches, const int32_t *ids)
{
    uint32_t far = (uint32_t)ids[2 * IDS_AHEAD];
    __builtin_prefetch(matches->starts + (far < matches->nids ? far : 0));
    if (matches->rows)
        __builtin_prefetch(matches->rows + range_of(matches, ids[IDS_AHEAD]).begin);
}

int64_t join_table_expand(const struct join_table *table, struct join_cursor *cursor,
                          int64_t capacity, int32_t *probe_rows, int32_t *build_rows)
{
    struct matches matches = matches_of(table);
    int64_t count = 0;
    if (!matches.starts)
        return expand_unique(&matches, cursor, capacity, probe_rows, build_rows);
    const int32_t *ids = cursor->ids;
    int64_t row = cursor->row, nrows = cursor->nrows;
    int32_t nth = cursor->nth;
    for (; row < nrows && count < capacity; row++, nth = 0) {
        if (row + 2 * IDS_AHEAD < nrows)
            prefetch_matches(&matches, ids + row);
        struct match_range range = range_of(&matches, ids[row]);
        int32_t at = range.begin + nth;
        if (range.begin == range.end) {
            probe_rows[count] = (int32_t)row;
            build_rows[count++] = NO_MATCH;
        }
        for (; at < range.end && count < capacity; at++) {
            probe_rows[count] = (int32_t)row;
            build_rows[count++] = row_at(&matches, at);
        }
        if (at < range.end) {
            nth = at - range.begin;
            break;
        }
    }
    cursor->row = row;
    cursor->nth = nth;
    return count;
}
