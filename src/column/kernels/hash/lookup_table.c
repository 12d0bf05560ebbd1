#include "column/kernels/hash/lookup_table.h"

#include <assert.h>

#include "column/kernels/elementwise/operand.h"
#include "column/kernels/hash/text_index.h"
#include "column/kernels/strings/words.h"

#define NO_ROW (-1)
/* Small tables are kept nearly empty, which saves mispredicted branches. */
#define SPARSE_SLOTS_MAX 2048
/* How many rows ahead the slots of larger ones are fetched into the cache. */
#define PREFETCH_ROWS 16

/* A number is the low word of its key. */
struct slot {
    struct text_words key;
    int64_t row; /* of the keys; NO_ROW: the slot is free */
};

struct lookup_table {
    struct memory *memory;
    struct view keys;
    struct view values;
    int64_t missing_row; /* of the missing key, or NO_ROW */
    size_t nslots;       /* a power of two, of which at most half are taken */
    int shift;           /* 64 - log2(nslots) */
    struct slot slots[];
};

static size_t table_nbytes(size_t nslots)
{
    return sizeof(struct lookup_table) + nslots * sizeof(struct slot);
}

static struct text_words key_of_number(dk_type type, const void *numbers, int64_t i)
{
    uint64_t bits;
    memcpy(&bits, (const uint64_t *)numbers + i, sizeof(bits));
    return (struct text_words){type == DK_FLOAT64 && bits << 1 == 0 ? 0 : bits, 0}; /* -0.0 too */
}

static size_t first_slot(const struct lookup_table *table, struct text_words key)
{
    return (size_t)(text_words_mix(key) >> table->shift);
}

/* The slot that has the key of `row`, or the free one where it belongs. */
static inline size_t find_slot(const struct lookup_table *table, struct text_words key,
                               const struct view *view, int64_t row)
{
    bool is_hashed = key.high >> 56 > TEXT_SHORT;
    for (size_t at = first_slot(table, key);; at = (at + 1) & (table->nslots - 1)) {
        const struct slot *slot = &table->slots[at];
        if (slot->row == NO_ROW ||
            (slot->key.low == key.low && slot->key.high == key.high &&
             (!is_hashed || word_equal(word_at(view, row), word_at(&table->keys, slot->row)))))
            return at;
    }
}

static struct text_words key_of_string(const struct view *view, int64_t row)
{
    struct word string = view_is_null(view, row) ? (struct word){"", 0} : word_at(view, row);
    return text_words_of(string.bytes, string.nbytes);
}

struct lookup_table *lookup_table_new(struct memory *memory, const struct view *keys,
                                      const struct view *values)
{
    size_t nslots = 2, count = (size_t)keys->nrows;
    while (nslots < 2 * count || (nslots < 16 * count && nslots < SPARSE_SLOTS_MAX))
        nslots *= 2;
    struct lookup_table *table = memory_alloc(memory, table_nbytes(nslots));
    if (!table)
        return NULL;
    *table =
        (struct lookup_table){memory, *keys, *values, NO_ROW, nslots, __builtin_clzll(nslots) + 1};
    for (size_t i = 0; i < nslots; i++)
        table->slots[i] = (struct slot){.row = NO_ROW};
    for (int64_t row = 0; row < keys->nrows; row++) {
        if (!view_is_valid(keys, row)) {
            table->missing_row = row;
            continue;
        }
        struct text_words key = keys->type == DK_TEXT ? key_of_string(keys, row)
                                                      : key_of_number(keys->type, keys->data, row);
        table->slots[find_slot(table, key, keys, row)] = (struct slot){key, row};
    }
    return table;
}

void lookup_table_free(struct lookup_table *table)
{
    memory_free(table->memory, table, table_nbytes(table->nslots));
}

/* ---- probing ---- */

/* `keys` are those of `block`. */
static void find_block(const struct lookup_table *table, const struct view *block,
                       const struct text_words *keys, int64_t *rows)
{
    for (int64_t i = 0; i < block->nrows; i++) {
        if (table->nslots > SPARSE_SLOTS_MAX && i + PREFETCH_ROWS < block->nrows)
            __builtin_prefetch(&table->slots[first_slot(table, keys[i + PREFETCH_ROWS])]);
        rows[i] = view_is_null(block, i) ? table->missing_row
                                         : table->slots[find_slot(table, keys[i], block, i)].row;
    }
    if (table->missing_row != NO_ROW && type_is_float(block->type))
        for (int64_t i = 0; i < block->nrows; i++)
            rows[i] = view_is_valid(block, i) ? rows[i] : table->missing_row;
}

/* Writes the row of the keys for each row of `in`, or NO_ROW. */
static dk_status find_rows(const struct lookup_table *table, const struct view *in, int64_t *rows)
{
    struct text_words keys[BLOCK_ROWS];
    struct operand operand;
    dk_type type = table->keys.type;
    if (type != DK_TEXT)
        DK_TRY(operand_open(&operand, in, type, in->nrows, NULL));
    for (int64_t start = 0; start < in->nrows; start += BLOCK_ROWS) {
        int64_t n = in->nrows - start < BLOCK_ROWS ? in->nrows - start : BLOCK_ROWS;
        struct view block = view_slice(in, start, n);
        assert(block.nrows == n);
        if (in->type == DK_TEXT) {
            text_words_read(in, start, n, keys);
        } else if (type == DK_TEXT) {
            for (int64_t i = 0; i < n; i++)
                keys[i] = key_of_string(&block, i);
        } else {
            const void *numbers = operand_block(&operand, start, n);
            for (int64_t i = 0; i < n; i++)
                keys[i] = key_of_number(type, numbers, i);
        }
        find_block(table, &block, keys, rows + start);
    }
    return DK_OK;
}

/* Looks up each category once. `by_code` is scratch for that. */
static dk_status find_categories(const struct lookup_table *table, const struct view *in,
                                 int64_t *by_code, int64_t *rows)
{
    const int32_t *codes = in->data;
    DK_TRY(find_rows(table, &in->dictionary->view, by_code));
    const struct view own = *in; /* which the rows written cannot change */
    int64_t after = own.dictionary->view.nrows;
    by_code[after] = table->missing_row;
    for (int64_t i = 0; i < own.nrows; i++) {
        int64_t is_null = -(int64_t)view_is_null(&own, i); /* a branch would be mispredicted */
        rows[i] = by_code[(codes[i] & ~is_null) | (after & is_null)];
    }
    return DK_OK;
}

dk_status lookup_table_apply(const struct lookup_table *table, const struct view *in,
                             struct vec *out, dk_error *err)
{
    bool has_few_categories =
        in->type == DK_CATEGORY && in->dictionary && in->dictionary->view.nrows < in->nrows;
    int64_t count = in->nrows + (has_few_categories ? in->dictionary->view.nrows : 0) + 1;
    int64_t *rows = memory_alloc(out->memory, (size_t)count * sizeof(*rows));
    if (!rows)
        return error_nomem(err);
    dk_status status = has_few_categories ? find_categories(table, in, rows + in->nrows, rows)
                                          : find_rows(table, in, rows);
    if (status == DK_OK)
        status = vec_take(out, &table->values, rows, in->nrows);
    memory_free(out->memory, rows, (size_t)count * sizeof(*rows));
    return status == DK_OK ? DK_OK : error_nomem(err);
}
