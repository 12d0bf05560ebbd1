/* The directory of a join's hash table: a header, the range of each key column, and the entries.
 *
 * Integers and timestamps that lie close together need no hashing. The columns of such a key are
 * packed into one word, which indexes a bitmap, and the id of the key is the number of bits before
 * its own. Sorted probes read that front to back.
 *
 * Other keys are in the partitioned table of hash/hash_table.h, and their id is their first row.
 * The entries are then the starts of its partitions, followed by its slots.
 *
 * The entries of a range join are the doubles at which its windows begin (range_table.c). */
#ifndef KERNELS_JOIN_TABLE_LAYOUT_H
#define KERNELS_JOIN_TABLE_LAYOUT_H

#include "column/kernels/join/join_table.h"

enum directory_kind { DIRECTORY_HASHED, DIRECTORY_BITMAP, DIRECTORY_RANGES, DIRECTORY_KINDS };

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
    uint64_t nentries; /* of 64 bits each */
    union {
        uint64_t npartitions; /* of slots */
        uint64_t conditions;  /* of a range join */
    };
    uint64_t nkeys;
    struct packed_range ranges[];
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

static inline const uint64_t *directory_entries(const struct directory *directory)
{
    return (const void *)(directory->ranges + directory->nkeys);
}

static inline size_t directory_nbytes(const struct directory *directory)
{
    return sizeof(*directory) + directory->nkeys * sizeof(struct packed_range) +
           directory->nentries * sizeof(uint64_t);
}

/* Without the instruction, which a portable build lacks, the builtin is a call. */
static inline uint32_t count_bits(uint32_t bits)
{
    bits -= bits >> 1 & 0x55555555;
    bits = (bits & 0x33333333) + (bits >> 2 & 0x33333333);
    return ((bits + (bits >> 4)) & 0x0f0f0f0f) * 0x01010101 >> 24;
}

/* ---- join_table_keys.c ---- */

bool key_is_packable(dk_type type);
/* Reads at most WORDS_BLOCK values of a packable column, with their sign. */
void keys_widen(const struct view *key, int64_t start, int64_t nrows, int64_t *values);
/* Writes the packed words of at most WORDS_BLOCK rows from `start` on. */
void keys_pack(const struct directory *directory, const struct view *keys, int64_t start,
               int64_t nrows, uint64_t *words);

#endif
