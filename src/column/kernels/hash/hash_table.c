#include "column/kernels/hash/hash_table.h"

#include <math.h>
#include <string.h>

#include "column/kernels/cast/cast.h"
#include "column/kernels/hash/key_words.h"
#include "column/kernels/sort/row_key.h"
#include "column/kernels/strings/words.h"

#define NO_GROUP     UINT32_MAX
#define MISSING_WORD UINT64_C(0x8d2f5a7c3b19e461)
/* Larger tables miss the second level cache, so that fetching slots ahead pays. */
#define CACHED_SLOTS 65536
#define SAMPLE_ROWS  4096

/* ---- hashing ---- */

static void hash_block(const struct view *keys, int32_t nkeys, int64_t start, int64_t nrows,
                       uint64_t *hashes)
{
    struct key_words block;
    memset(hashes, 0, (size_t)nrows * sizeof(*hashes));
    for (int32_t k = 0; k < nkeys; k++) {
        key_words_read(&keys[k], start, nrows, &block);
        for (int64_t i = 0; block.has_missing && i < nrows; i++)
            block.words[i] = block.missing[i] ? MISSING_WORD : block.words[i];
        for (int64_t i = 0; i < nrows; i++)
            hashes[i] = key_word_mix(hashes[i] ^ block.words[i]);
    }
}

static int64_t block_rows(int64_t nrows, int64_t start)
{
    return nrows - start < KEY_BLOCK ? nrows - start : KEY_BLOCK;
}

void hash_partitions(const struct view *keys, int32_t nkeys, uint32_t nparts, uint32_t *parts)
{
    uint64_t hashes[KEY_BLOCK];
    for (int64_t start = 0; start < keys->nrows; start += KEY_BLOCK) {
        int64_t nrows = block_rows(keys->nrows, start);
        hash_block(keys, nkeys, start, nrows, hashes);
        for (int64_t i = 0; i < nrows; i++)
            parts[start + i] = (uint32_t)((hashes[i] >> 32) * nparts >> 32);
    }
}

/* ---- probing ---- */

/* Open addressing, at most half full. The low bits of a slot are a row, counted from 1, and the
 * others a salt from its hash. Keys stay in their columns. */
struct hash_table {
    uint32_t *slots;
    uint64_t nslots;
    uint32_t salt_mask;
    uint32_t *leaders; /* for each row the first one with its key */
};

/* Rows of a block that have found the salt of an earlier row. */
struct matches {
    int32_t count;
    uint32_t rows[KEY_BLOCK];
    uint32_t leaders[KEY_BLOCK];
    bool differs[KEY_BLOCK];
};

static inline uint64_t home_of(const struct hash_table *table, uint64_t hash)
{
    return (uint32_t)hash * table->nslots >> 32;
}

/* The row in the first slot with the salt of `hash`, or else `row`, which is inserted. The top
 * bits of the hash are those of the partition, so the salt takes the next ones. */
static inline uint32_t find_or_insert(const struct hash_table *table, uint64_t hash, uint32_t row)
{
    uint32_t salt = (uint32_t)(hash >> 24) & table->salt_mask;
    for (uint64_t at = home_of(table, hash);; at = at + 1 < table->nslots ? at + 1 : 0) {
        uint32_t slot = table->slots[at];
        uint32_t found = slot ? slot : salt | (row + 1);
        if ((found & table->salt_mask) == salt) {
            table->slots[at] = found;
            return (found & ~table->salt_mask) - 1;
        }
    }
}

static inline void probe_row(const struct hash_table *table, uint64_t hash, uint32_t row,
                             struct matches *matches, int32_t *count)
{
    uint32_t leader = table->leaders[row] = find_or_insert(table, hash, row);
    matches->rows[*count] = row; /* written always, kept when it is a match */
    matches->leaders[*count] = leader;
    *count += leader != row;
}

/* ---- comparing ---- */

static bool values_differ(const struct view *key, int64_t a, int64_t b)
{
    bool is_valid = view_is_valid(key, a);
    if (!is_valid || !view_is_valid(key, b))
        return is_valid != view_is_valid(key, b);
    if (key->type == DK_TEXT)
        return !word_equal(word_at(key, a), word_at(key, b));
    if (key->type == DK_FLOAT64)
        return ((const double *)key->data)[a] != ((const double *)key->data)[b];
    if (key->type == DK_FLOAT32)
        return ((const float *)key->data)[a] != ((const float *)key->data)[b];
    return view_int(key, a) != view_int(key, b);
}

/* With a constant `width` each comparison is one instruction. */
static inline void compare_fixed(const char *data, size_t width, struct matches *matches)
{
    for (int32_t i = 0, count = matches->count; i < count; i++)
        matches->differs[i] |=
            memcmp(data + matches->rows[i] * width, data + matches->leaders[i] * width, width) != 0;
}

static void compare_strings(const struct view *key, struct matches *matches)
{
    for (int32_t i = 0; i < matches->count; i++)
        __builtin_prefetch((const char *)key->data + key->offsets[matches->leaders[i]]);
    for (int32_t i = 0; i < matches->count; i++)
        matches->differs[i] |=
            !word_equal(word_at(key, matches->rows[i]), word_at(key, matches->leaders[i]));
}

static void compare_column(const struct view *key, struct matches *matches)
{
    size_t width = type_nbytes(key->type);
    if (key->validity || type_is_float(key->type)) {
        for (int32_t i = 0; i < matches->count; i++)
            matches->differs[i] |= values_differ(key, matches->rows[i], matches->leaders[i]);
    } else if (key->type == DK_TEXT) {
        compare_strings(key, matches);
    } else if (width == 8) {
        compare_fixed(key->data, 8, matches);
    } else if (width == 4) {
        compare_fixed(key->data, 4, matches);
    } else if (width == 2) {
        compare_fixed(key->data, 2, matches);
    } else {
        compare_fixed(key->data, 1, matches);
    }
}

/* A row whose salt has led to another key probes again with a new hash. Equal keys take the same
 * way, so they still meet. `hashes` are those of the rows from `start` on. */
static void verify_matches(const struct hash_table *table, const struct view *keys, int32_t nkeys,
                           int64_t start, uint64_t *hashes, struct matches *matches)
{
    for (uint64_t round = 1; matches->count; round++) {
        int32_t count = 0;
        memset(matches->differs, 0, (size_t)matches->count);
        for (int32_t k = 0; k < nkeys; k++)
            compare_column(&keys[k], matches);
        for (int32_t i = 0; i < matches->count; i++) {
            if (!matches->differs[i])
                continue;
            uint64_t *hash = &hashes[matches->rows[i] - start];
            *hash = key_word_mix(*hash + round);
            probe_row(table, *hash, matches->rows[i], matches, &count);
        }
        matches->count = count;
    }
}

static void find_leaders(struct hash_table table, const struct view *keys, int32_t nkeys)
{
    uint64_t hashes[KEY_BLOCK];
    struct matches matches;
    for (int64_t start = 0; start < keys->nrows; start += KEY_BLOCK) {
        int64_t nrows = block_rows(keys->nrows, start);
        int32_t count = 0;
        hash_block(keys, nkeys, start, nrows, hashes);
        for (int64_t i = 0; table.nslots > CACHED_SLOTS && i < nrows; i++)
            __builtin_prefetch(&table.slots[home_of(&table, hashes[i])], 1);
        for (int64_t i = 0; i < nrows; i++)
            probe_row(&table, hashes[i], (uint32_t)(start + i), &matches, &count);
        matches.count = count;
        verify_matches(&table, keys, nkeys, start, hashes, &matches);
    }
}

/* ---- numbering ---- */

static void drop_missing(const struct view *key, uint32_t *leaders)
{
    bool may_miss = key->validity || type_is_float(key->type);
    for (int64_t i = 0; may_miss && i < key->nrows; i++)
        leaders[i] = view_is_valid(key, i) ? leaders[i] : NO_GROUP;
}

/* Replaces the leader of each row by the number of its group. */
static void number_groups(int64_t nrows, struct hashed_groups *out)
{
    uint32_t *numbers = out->numbers, count = 0;
    for (int64_t i = 0; i < nrows; i++) {
        uint32_t leader = numbers[i];
        if (leader == NO_GROUP)
            continue;
        numbers[i] = count; /* which a first row reads again */
        numbers[i] = numbers[leader];
        out->firsts[count] = i;
        count += leader == i;
    }
    out->count = count;
}

dk_status hash_table_group(struct memory *memory, const struct view *keys, int32_t nkeys,
                           bool keeps_missing, struct hashed_groups *out)
{
    int64_t nrows = keys->nrows;
    if (nrows > INT32_MAX)
        return DK_EOVERFLOW;
    struct hash_table table = {
        .nslots = 2 * (uint64_t)nrows + 1,
        .salt_mask = UINT32_MAX << (32 - __builtin_clz((uint32_t)nrows | 1)),
        .leaders = out->numbers,
    };
    size_t nbytes = table.nslots * sizeof(*table.slots);
    table.slots = memory_alloc_bulk(memory, nbytes);
    if (!table.slots)
        return DK_ENOMEM;
    memset(table.slots, 0, nbytes);
    find_leaders(table, keys, nkeys);
    memory_free(memory, table.slots, nbytes);
    for (int32_t k = 0; !keeps_missing && k < nkeys; k++)
        drop_missing(&keys[k], out->numbers);
    number_groups(nrows, out);
    return DK_OK;
}

/* ---- estimating ---- */

dk_status key_decode(struct memory *memory, const struct view *key, struct column **out)
{
    struct vec strings;
    vec_init(&strings, memory, DK_TEXT);
    dk_status status = cast_from_words(key, &strings, NULL);
    if (status == DK_OK)
        status = vec_freeze(&strings, out);
    vec_deinit(&strings);
    return status;
}

double extrapolate_groups(double count, double rate, double nleft)
{
    double nunseen = count * rate / (1 - rate);
    return nunseen > 0 ? count + nunseen * (1 - exp(-nleft * rate / nunseen)) : count;
}

static dk_status estimate_by_sample(struct memory *memory, const struct view *sample, int32_t nkeys,
                                    int64_t nexpected, double *out)
{
    uint32_t numbers[SAMPLE_ROWS];
    int64_t firsts[SAMPLE_ROWS], nrows = sample->nrows, nlate = 0;
    struct hashed_groups found = {numbers, firsts, 0};
    DK_TRY(hash_table_group(memory, sample, nkeys, true, &found));
    while (nlate < found.count && firsts[found.count - 1 - nlate] >= nrows / 2)
        nlate++;
    *out = extrapolate_groups((double)found.count, 2 * (double)nlate / (double)(nrows + 2),
                              (double)(nexpected - nrows));
    return DK_OK;
}

dk_status hash_table_estimate(struct memory *memory, const struct view *keys, int32_t nkeys,
                              int64_t nexpected, double *out)
{
    struct view sample[ROW_KEY_MAX] = {0};
    struct column *decoded[ROW_KEY_MAX] = {NULL};
    dk_status status = DK_OK;
    for (int32_t i = 0; i < nkeys && status == DK_OK; i++) {
        sample[i] = view_slice(&keys[i], 0, keys->nrows < SAMPLE_ROWS ? keys->nrows : SAMPLE_ROWS);
        if (sample[i].type == DK_CATEGORY)
            status = key_decode(memory, &sample[i], &decoded[i]);
        if (decoded[i])
            sample[i] = decoded[i]->view;
    }
    if (status == DK_OK)
        status = estimate_by_sample(memory, sample, nkeys, nexpected, out);
    for (int32_t i = 0; i < nkeys; i++)
        column_unref(decoded[i]);
    return status;
}
