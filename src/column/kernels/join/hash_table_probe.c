/* Looking keys up in the hash table of a join, and walking over their matches. */
#include "column/kernels/join/hash_table_layout.h"

/* ---- what came from another process ---- */

static bool is_column_of(const struct column *column, dk_type type, uint64_t nrows)
{
    return column->view.type == type && !column->view.validity &&
           (uint64_t)column->view.nrows == nrows;
}

static bool is_power_of_two(uint64_t number)
{
    return number && !(number & (number - 1));
}

static bool directory_is_sound(const struct column *column)
{
    const struct directory *directory = column->view.data;
    uint64_t nwords = (uint64_t)column->view.nrows;
    if (!is_column_of(column, DK_INT64, nwords) || nwords * sizeof(uint64_t) < sizeof(*directory))
        return false;
    if (directory->kind >= DIRECTORY_KINDS || directory->nkeys - 1 >= JOIN_KEYS_MAX ||
        directory->nrows > JOIN_BUILD_ROWS_MAX || directory->nids > directory->nrows ||
        directory->nentries - 1 >= nwords ||
        directory_nbytes(directory) != nwords * sizeof(uint64_t))
        return false;
    return directory->kind == DIRECTORY_BITMAP ||
           (directory->nentries > 1 && is_power_of_two(directory->nentries) &&
            is_power_of_two(directory->partition_mask + 1) &&
            directory->partition_mask < directory->nentries);
}

bool join_table_is_sound(const struct join_table *table)
{
    if (!table->directory || !directory_is_sound(table->directory))
        return false;
    const struct directory *directory = directory_of(table);
    return (!table->starts || is_column_of(table->starts, DK_INT32, directory->nids + 1)) &&
           (!table->rows || is_column_of(table->rows, DK_INT32, directory->nrows));
}

bool join_table_accepts(const struct join_table *table, const dk_type *types, int32_t nkeys)
{
    bool compares = join_table_compares_keys(table);
    if (nkeys != join_table_nkeys(table) || (compares && !table->keys))
        return false;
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

static void find_in_bitmap(const struct directory *directory, const uint64_t *words, int64_t nrows,
                           int32_t *ids)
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

/* The id of the first slot with `word`. With `keys`, its key must also be that of their `row`. */
static inline int32_t find_in_slots(const struct join_table *table, uint64_t word, int shift,
                                    const struct view *keys, int64_t row)
{
    const struct directory *directory = directory_of(table);
    const struct slot *slots = directory_entries(directory);
    uint64_t mask = directory->partition_mask, at = home_slot(word, shift);
    for (uint64_t n = 0; n <= mask && slots[at].row; n++, at = next_slot(at, mask)) {
        uint64_t id = slots[at].row - 1;
        if (slots[at].word == word && id < directory->nids &&
            (!keys || keys_are_equal(table->keys, (int64_t)id, keys, row, directory->nkeys)))
            return (int32_t)id;
    }
    return NO_MATCH;
}

/* The first slot of each word is read without a branch, and only the words that meet another one
 * there go on. Keys are compared in a loop of their own, so that its reads of the build side
 * overlap. */
static void find_block_in_slots(const struct join_table *table, const uint64_t *words,
                                const struct view *keys, int64_t start, int64_t nrows, int32_t *ids)
{
    const struct directory *directory = directory_of(table);
    const struct slot *slots = directory_entries(directory);
    int shift = __builtin_clzll(directory->nentries - 1);
    uint64_t nids = directory->nids;
    int32_t collided[WORDS_BLOCK];
    int64_t ncollided = 0;
    for (int64_t i = 0; i < nrows; i++) {
        struct slot slot = slots[home_slot(words[i], shift)];
        uint64_t is_taken = slot.row - 1 < nids, is_found = is_taken & (slot.word == words[i]);
        ids[i] = (int32_t)(uint32_t)((slot.row - 1) | (is_found - 1));
        collided[ncollided] = (int32_t)i;
        ncollided += (int64_t)(is_taken ^ is_found);
    }
    for (int64_t i = 0; i < ncollided; i++)
        ids[collided[i]] = find_in_slots(table, words[collided[i]], shift, NULL, 0);
    for (int64_t i = 0; directory->kind == DIRECTORY_HASHED && i < nrows; i++) {
        if (ids[i] != NO_MATCH &&
            !keys_are_equal(table->keys, ids[i], keys, start + i, directory->nkeys))
            ids[i] = find_in_slots(table, words[i], shift, keys, start + i);
    }
}

void join_table_find(const struct join_table *table, const struct view *keys, int32_t *ids)
{
    const struct directory *directory = directory_of(table);
    uint64_t words[WORDS_BLOCK];
    for (int64_t start = 0; start < keys->nrows; start += WORDS_BLOCK) {
        int64_t nrows = keys->nrows - start < WORDS_BLOCK ? keys->nrows - start : WORDS_BLOCK;
        keys_to_words(directory, keys, start, nrows, words);
        if (directory->kind == DIRECTORY_BITMAP)
            find_in_bitmap(directory, words, nrows, ids + start);
        else
            find_block_in_slots(table, words, keys, start, nrows, ids + start);
    }
}

/* ---- from ids to rows ---- */

/* The parts of a table that these loops read. */
struct matches {
    const int32_t *starts;
    const int32_t *rows;
    uint32_t nids;
    uint32_t nrows;
};

static struct matches matches_of(const struct join_table *table)
{
    const struct directory *directory = directory_of(table);
    return (struct matches){table->starts ? table->starts->view.data : NULL,
                            table->rows ? table->rows->view.data : NULL, (uint32_t)directory->nids,
                            (uint32_t)directory->nrows};
}

static inline struct match_range range_of(const struct matches *matches, int32_t id)
{
    if ((uint32_t)id >= matches->nids)
        return (struct match_range){0, 0};
    if (!matches->starts)
        return (struct match_range){id, id + 1};
    struct match_range range = {matches->starts[id], matches->starts[id + 1]};
    bool fits =
        (uint32_t)range.begin <= (uint32_t)range.end && (uint32_t)range.end <= matches->nrows;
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
    for (int64_t i = 0; i < count; i++) {
        int32_t id = cursor->ids[first + i];
        probe_rows[i] = (int32_t)(first + i);
        build_rows[i] = (uint32_t)id < matches->nids ? row_at(matches, id) : NO_MATCH;
    }
    cursor->row += count;
    return count;
}

int64_t join_table_expand(const struct join_table *table, struct join_cursor *cursor,
                          int64_t capacity, int32_t *probe_rows, int32_t *build_rows)
{
    struct matches matches = matches_of(table);
    int64_t count = 0;
    if (!matches.starts)
        return expand_unique(&matches, cursor, capacity, probe_rows, build_rows);
    for (; cursor->row < cursor->nrows && count < capacity; cursor->row++, cursor->nth = 0) {
        struct match_range range = range_of(&matches, cursor->ids[cursor->row]);
        int32_t at = range.begin + cursor->nth;
        if (range.begin == range.end) {
            probe_rows[count] = (int32_t)cursor->row;
            build_rows[count++] = NO_MATCH;
        }
        for (; at < range.end && count < capacity; at++) {
            probe_rows[count] = (int32_t)cursor->row;
            build_rows[count++] = row_at(&matches, at);
        }
        if (at < range.end) {
            cursor->nth = at - range.begin;
            break;
        }
    }
    return count;
}
