/* The directory of a join's hash table: a header, the range of each key column, and the entries.
 *
 * Each key becomes one word. Integers and timestamps whose ranges fit 64 bits together are packed,
 * so equal words are equal keys. Other keys are hashed, and compared when their words are equal.
 *
 * Packed words that lie close together index a bitmap, and the id of a key is the number of bits
 * before its own. Sorted probes then read it front to back. Other words go to slots with linear
 * probing, in radix partitions by the top bits of their hash. There the id of a key is its first
 * row. */
#ifndef KERNELS_JOIN_HASH_TABLE_LAYOUT_H
#define KERNELS_JOIN_HASH_TABLE_LAYOUT_H

#include "column/kernels/join/hash_table.h"

enum directory_kind { DIRECTORY_HASHED, DIRECTORY_PACKED, DIRECTORY_BITMAP, DIRECTORY_KINDS };

/* A packed key is `value - min` if that is below `count`. A null is `count`. */
struct packed_range {
    uint64_t min;
    uint64_t count;
    uint64_t radix; /* `count`, and one more if the column has nulls */
};

struct directory {
    uint64_t kind;
    uint64_t nrows;
    uint64_t nids;
    uint64_t nentries;       /* slots, a power of two; or blocks of the bitmap */
    uint64_t partition_mask; /* slots of a partition, less one */
    uint64_t nkeys;
    struct packed_range ranges[];
};

struct slot {
    uint64_t word;
    uint64_t row; /* one more than the first row with the key; 0: the slot is free */
};

/* A block of the bitmap has its bits in the lower half, and the count of all before in the upper.
 */
#define BLOCK_BITS 32

/* The word of a key outside the ranges. No packed key has it. */
#define NO_WORD UINT64_MAX

/* Words are made so many at a time. */
#define WORDS_BLOCK 1024

static inline const struct directory *directory_of(const struct join_table *table)
{
    return table->directory->view.data;
}

static inline const void *directory_entries(const struct directory *directory)
{
    return directory->ranges + directory->nkeys;
}

static inline size_t directory_nbytes(const struct directory *directory)
{
    size_t width = directory->kind == DIRECTORY_BITMAP ? sizeof(uint64_t) : sizeof(struct slot);
    return sizeof(*directory) + directory->nkeys * sizeof(struct packed_range) +
           directory->nentries * width;
}

/* `shift` is 64 less the logarithm of the number of slots or partitions. */
static inline uint64_t home_slot(uint64_t word, int shift)
{
    return ((word ^ word >> 32) * UINT64_C(0x9e3779b97f4a7c15)) >> shift;
}

/* A probe wraps around within its partition. */
static inline uint64_t next_slot(uint64_t at, uint64_t partition_mask)
{
    return (at & ~partition_mask) | ((at + 1) & partition_mask);
}

/* Without the instruction, which a portable build lacks, the builtin is a call. */
static inline uint32_t count_bits(uint32_t bits)
{
    bits -= bits >> 1 & 0x55555555;
    bits = (bits & 0x33333333) + (bits >> 2 & 0x33333333);
    return ((bits + (bits >> 4)) & 0x0f0f0f0f) * 0x01010101 >> 24;
}

/* ---- hash_table_keys.c ---- */

bool key_is_packable(dk_type type);
/* Reads at most WORDS_BLOCK values of a packable column, with their sign. */
void keys_widen(const struct view *key, int64_t start, int64_t nrows, int64_t *values);
/* Writes the words of at most WORDS_BLOCK rows from `start` on. */
void keys_to_words(const struct directory *directory, const struct view *keys, int64_t start,
                   int64_t nrows, uint64_t *words);
bool keys_are_equal(struct column *const *build, int64_t build_row, const struct view *probe,
                    int64_t probe_row, uint64_t nkeys);

#endif
