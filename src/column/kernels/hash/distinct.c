#include "column/kernels/hash/distinct.h"

#include <string.h>

#include "column/kernels/aggregate/group_index.h"
#include "column/kernels/join/key_range.h"
#include "column/kernels/hash/key_words.h"
#include "column/kernels/hash/row_index.h"
#include "column/kernels/sort/row_key.h"
#include "column/kernels/sort/sort_keys.h"

/* ---- numbers for rows ---- */

/* Of one column or of several. */
struct key_index {
    struct group_index one;
    struct row_index *rows; /* NULL: it is one */
};

static dk_status key_index_init(struct key_index *index, struct memory *memory,
                                const struct distinct_keys *keys)
{
    *index = (struct key_index){.rows = NULL};
    return keys->ncolumns > 1
               ? row_index_new(memory, keys->columns, keys->ncolumns, true, &index->rows)
               : group_index_init(&index->one, memory, keys->columns->type);
}

static void key_index_deinit(struct key_index *index)
{
    row_index_free(index->rows);
    if (index->one.memory)
        group_index_deinit(&index->one);
}

static dk_status key_index_begin(struct key_index *index, const struct distinct_keys *keys)
{
    return index->rows ? row_index_begin(index->rows, keys->columns)
                       : group_index_begin(&index->one, keys->columns);
}

static uint32_t key_index_count(const struct key_index *index)
{
    return index->rows ? row_index_count(index->rows) : index->one.count;
}

/* Numbers rows [start, start + n), at most GROUP_BLOCK. */
static dk_status key_index_number(struct key_index *index, const struct distinct_keys *keys,
                                  int64_t start, int64_t n, uint32_t *numbers)
{
    struct view blocks[ROW_KEY_MAX];
    for (int32_t i = 0; i < keys->ncolumns; i++)
        blocks[i] = view_slice(&keys->columns[i], start, n);
    return index->rows ? row_index_scatter(index->rows, blocks, numbers)
                       : group_index_scatter(&index->one, blocks, NULL, numbers);
}

/* ---- few different keys ---- */

/* The row that is kept of each key, and its sum, by the key's number. */
struct search {
    int64_t *latest;
    int64_t *sums;
    int64_t missing; /* the row without a key; -1: none yet */
    int64_t missing_sum;
    uint32_t nseen;
    bool keeps_last;
};

static void add_row(struct search *search, uint32_t number, int64_t row, int64_t count)
{
    bool is_missing = number == GROUP_NONE;
    int64_t *latest = is_missing ? &search->missing : &search->latest[number];
    int64_t *sum = is_missing ? &search->missing_sum : &search->sums[number];
    if (is_missing ? *latest < 0 : number == search->nseen) {
        search->nseen += !is_missing;
        *latest = row;
        *sum = count;
    } else {
        *latest = search->keeps_last ? row : *latest;
        *sum += count;
    }
}

static dk_status add_rows(struct search *search, struct key_index *index,
                          const struct distinct_keys *keys, const int64_t *counts)
{
    uint32_t numbers[GROUP_BLOCK];
    int64_t nrows = keys->columns->nrows;
    DK_TRY(key_index_begin(index, keys));
    for (int64_t start = 0; start < nrows; start += GROUP_BLOCK) {
        int64_t n = nrows - start < GROUP_BLOCK ? nrows - start : GROUP_BLOCK;
        DK_TRY(key_index_number(index, keys, start, n, numbers));
        for (int64_t i = 0; i < n; i++)
            add_row(search, numbers[i], start + i, counts ? counts[start + i] : 1);
    }
    return DK_OK;
}

/* Puts the row without a key among the others, which ascend. */
static void insert_missing(struct search *search)
{
    int64_t at = search->nseen++;
    for (; at > 0 && search->latest[at - 1] > search->missing; at--) {
        search->latest[at] = search->latest[at - 1];
        search->sums[at] = search->sums[at - 1];
    }
    search->latest[at] = search->missing;
    search->sums[at] = search->missing_sum;
}

/* The last rows of keys are not in the order in which these were met first. */
static dk_status sort_rows_kept(struct memory *memory, struct search *search)
{
    int64_t n = search->nseen;
    size_t nbytes = (size_t)n * sizeof(struct sort_key), sums_nbytes = (size_t)n * sizeof(int64_t);
    struct sort_key *order = memory_alloc(memory, nbytes), *spare = memory_alloc(memory, nbytes);
    int64_t *sums = memory_alloc(memory, sums_nbytes);
    bool has_memory = order && spare && sums;
    if (has_memory) {
        for (int64_t i = 0; i < n; i++)
            order[i] = (struct sort_key){(uint64_t)search->latest[i], i};
        sort_keys_radix(order, spare, n);
        memcpy(sums, search->sums, sums_nbytes);
        for (int64_t i = 0; i < n; i++) {
            search->latest[i] = (int64_t)order[i].key;
            search->sums[i] = sums[order[i].row];
        }
    }
    memory_free(memory, sums, sums_nbytes);
    memory_free(memory, spare, nbytes);
    memory_free(memory, order, nbytes);
    return has_memory ? DK_OK : DK_ENOMEM;
}

static dk_status search_one_by_one(struct memory *memory, const struct distinct_keys *keys,
                                   const int64_t *counts, struct search *search)
{
    struct key_index index;
    dk_status status = key_index_init(&index, memory, keys);
    if (status == DK_OK)
        status = add_rows(search, &index, keys, counts);
    key_index_deinit(&index);
    if (status == DK_OK && search->keeps_last)
        status = sort_rows_kept(memory, search);
    if (status == DK_OK && search->missing >= 0)
        insert_missing(search);
    return status;
}

/* ---- many different keys ---- */

/* So many of the first rows tell whether keys repeat. */
#define SAMPLE_ROWS 16384
/* Parts of about so many rows are searched in the caches. */
#define PART_ROWS 8192
#define PART_BITS 9 /* at most */

dk_status distinct_hardly_repeats(struct memory *memory, const struct distinct_keys *keys,
                                  bool *out)
{
    struct key_index index;
    uint32_t numbers[GROUP_BLOCK];
    int64_t nrows = keys->columns->nrows;
    *out = false;
    if (nrows < 4 * SAMPLE_ROWS || (keys->ncolumns == 1 && keys->columns->type == DK_CATEGORY))
        return DK_OK;
    dk_status status = key_index_init(&index, memory, keys);
    if (status == DK_OK)
        status = key_index_begin(&index, keys);
    for (int64_t start = 0; start < SAMPLE_ROWS && status == DK_OK; start += GROUP_BLOCK)
        status = key_index_number(&index, keys, start, GROUP_BLOCK, numbers);
    /* Of g keys in any order, r rows have r * r / 2 g that repeat one. */
    double repeated = status == DK_OK ? SAMPLE_ROWS - (double)key_index_count(&index) : 0;
    *out = repeated * (double)nrows < (double)SAMPLE_ROWS * SAMPLE_ROWS / 2;
    key_index_deinit(&index);
    return status;
}

/* A row with its key's word; in a free slot `row` is -1. */
struct worded_row {
    uint64_t word;
    int64_t row;
};

/* Rows whose words are equal: of texts these are hashes, so the texts are compared later, many at a
 * time, which need not wait for memory one by one. */
#define PAIRS_MAX 256

/* Rows by the part of their key, one part after another. The sum of a key stands at the row that is
 * kept of it, and rows that are not kept have none. */
struct parted {
    int64_t *sums;
    int64_t missing; /* the row without a key that is kept so far; -1: none yet */
    bool keeps_last;
    const struct view *key;
    const int64_t *counts; /* NULL: each row counts 1 */
    int bits;              /* of the number of a part */
    int64_t starts[(1 << PART_BITS) + 1];
    struct worded_row *rows;
    struct worded_row *slots; /* for the largest part */
    int slot_bits;
    int64_t pairs[PAIRS_MAX][2];
    int npairs;
    bool is_wrong; /* different texts have one hash */
};

/* Its top bits tell the part, the next ones where to look there. */
static inline uint64_t mix(uint64_t word)
{
    return (word ^ word >> 32) * UINT64_C(0x9e3779b97f4a7c15);
}

static int bits_for(int64_t count)
{
    return count > 1 ? 64 - __builtin_clzll((uint64_t)count - 1) : 1;
}

/* Leaves the words where the sums will be. */
static void count_parts(struct parted *parted)
{
    struct key_words block;
    const struct view *key = parted->key;
    uint64_t *words = (uint64_t *)parted->sums;
    memset(parted->starts, 0, sizeof(parted->starts));
    for (int64_t start = 0; start < key->nrows; start += KEY_BLOCK) {
        int64_t n = key->nrows - start < KEY_BLOCK ? key->nrows - start : KEY_BLOCK;
        key_words_read(key, start, n, &block);
        memcpy(words + start, block.words, (size_t)n * sizeof(*words));
        for (int64_t i = 0; i < n; i++)
            parted->starts[(mix(block.words[i]) >> (64 - parted->bits)) + 1]++;
    }
    for (int i = 0; i < 1 << parted->bits; i++)
        parted->starts[i + 1] += parted->starts[i];
}

static int64_t count_of(const struct parted *parted, int64_t row)
{
    return parted->counts ? parted->counts[row] : 1;
}

static void add_missing(struct parted *parted, int64_t row)
{
    int64_t *sums = parted->sums, other = parted->missing;
    sums[row] = count_of(parted, row);
    if (other < 0 || parted->keeps_last)
        parted->missing = row;
    if (other < 0)
        return;
    int64_t stays = parted->missing, goes = stays == row ? other : row;
    sums[stays] += sums[goes];
    sums[goes] = 0;
}

/* Moves rows to their parts. Those without a key are settled here, and leave a gap. */
static void fill_parts(struct parted *parted, int64_t *ends)
{
    bool may_miss = parted->key->validity || type_is_float(parted->key->type);
    const uint64_t *words = (const uint64_t *)parted->sums;
    memcpy(ends, parted->starts, sizeof(parted->starts));
    for (int64_t i = 0; i < parted->key->nrows; i++) {
        uint64_t word = words[i];
        if (may_miss && !view_is_valid(parted->key, i))
            add_missing(parted, i);
        else
            parted->rows[ends[mix(word) >> (64 - parted->bits)]++] = (struct worded_row){word, i};
    }
}

static void compare_pairs(struct parted *parted)
{
    const int64_t *offsets = parted->key->offsets;
    const char *pool = parted->key->data;
    int n = parted->npairs;
    parted->npairs = 0;
    for (int i = 0; i < 2 * n; i++)
        __builtin_prefetch(&offsets[parted->pairs[i / 2][i % 2]]);
    for (int i = 0; i < 2 * n; i++)
        __builtin_prefetch(pool + offsets[parted->pairs[i / 2][i % 2]]);
    for (int i = 0; i < n; i++)
        parted->is_wrong |= !keys_equal(parted->key, parted->pairs[i][0], parted->pairs[i][1]);
}

/* Adds a row to the sum of the one in `slot`, whose key it has, and keeps one of them. */
static void join_row(struct parted *parted, struct worded_row *slot, int64_t row)
{
    int64_t *sums = parted->sums, other = slot->row;
    if (parted->key->type == DK_TEXT) {
        parted->pairs[parted->npairs][0] = other;
        parted->pairs[parted->npairs++][1] = row;
        if (parted->npairs == PAIRS_MAX)
            compare_pairs(parted);
    }
    if (parted->keeps_last) {
        sums[row] = sums[other] + count_of(parted, row);
        sums[other] = 0;
        slot->row = row;
    } else {
        sums[other] += count_of(parted, row);
        sums[row] = 0;
    }
}

static void search_part(struct parted *parted, int64_t start, int64_t stop)
{
    uint64_t mask = (UINT64_C(1) << parted->slot_bits) - 1;
    struct worded_row *slots = parted->slots;
    memset(slots, 0xff, (mask + 1) * sizeof(*slots));
    for (int64_t i = start; i < stop; i++) {
        struct worded_row row = parted->rows[i];
        uint64_t at = mix(row.word) << parted->bits >> (64 - parted->slot_bits);
        while (slots[at].row >= 0 && slots[at].word != row.word)
            at = (at + 1) & mask;
        if (slots[at].row < 0) {
            slots[at] = row;
            parted->sums[row.row] = count_of(parted, row.row);
        } else {
            join_row(parted, &slots[at], row.row);
        }
    }
}

static void search_parts(struct parted *parted)
{
    int64_t ends[(1 << PART_BITS) + 1];
    fill_parts(parted, ends);
    for (int i = 0; i < 1 << parted->bits; i++)
        search_part(parted, parted->starts[i], ends[i]);
    if (parted->npairs)
        compare_pairs(parted);
}

static int64_t largest_part(const struct parted *parted)
{
    int64_t most = 0;
    for (int i = 0; i < 1 << parted->bits; i++) {
        int64_t n = parted->starts[i + 1] - parted->starts[i];
        most = n > most ? n : most;
    }
    return most;
}

static dk_status search_by_parts(struct memory *memory, struct parted *parted)
{
    int bits = bits_for(parted->key->nrows / PART_ROWS);
    parted->bits = bits < PART_BITS ? bits : PART_BITS;
    count_parts(parted);
    parted->slot_bits = bits_for(2 * largest_part(parted));
    size_t rows_nbytes = (size_t)parted->key->nrows * sizeof(*parted->rows);
    size_t slots_nbytes = sizeof(*parted->slots) << parted->slot_bits;
    parted->rows = memory_alloc_bulk(memory, rows_nbytes);
    parted->slots = memory_alloc(memory, slots_nbytes);
    bool has_memory = parted->rows && parted->slots;
    if (has_memory)
        search_parts(parted);
    memory_free(memory, parted->slots, slots_nbytes);
    memory_free(memory, parted->rows, rows_nbytes);
    return has_memory ? DK_OK : DK_ENOMEM;
}

/* ---- all rows ---- */

/* Writes the rows that have a sum. */
static int64_t list_kept(int64_t count, int64_t *rows, int64_t *sums)
{
    int64_t nrows = 0;
    for (int64_t i = 0; i < count; i++) {
        if (!sums[i])
            continue;
        rows[nrows] = i;
        sums[nrows++] = sums[i];
    }
    return nrows;
}

dk_status distinct_rows(struct memory *memory, const struct distinct_keys *keys,
                        const int64_t *counts, bool keeps_last, int64_t *rows, int64_t *sums,
                        int64_t *nrows)
{
    bool are_many = false;
    if (keys->ncolumns == 1)
        DK_TRY(distinct_hardly_repeats(memory, keys, &are_many));
    if (are_many) {
        struct parted parted = {.sums = sums,
                                .missing = -1,
                                .keeps_last = keeps_last,
                                .key = keys->columns,
                                .counts = counts};
        DK_TRY(search_by_parts(memory, &parted));
        if (!parted.is_wrong) {
            *nrows = list_kept(keys->columns->nrows, rows, sums);
            return DK_OK;
        }
    }
    struct search search = {.latest = rows, .sums = sums, .missing = -1, .keeps_last = keeps_last};
    DK_TRY(search_one_by_one(memory, keys, counts, &search));
    *nrows = search.nseen;
    return DK_OK;
}
