/* Loops over blocks of small decimals (decimal.h), with the widest instructions that the processor
 * has. SSE2 can neither swap bytes nor compare 64-bit integers. */
#ifndef COLUMN_LOGICAL_BLOCK_H
#define COLUMN_LOGICAL_BLOCK_H

#include "column/kernels/elementwise/elementwise.h"

struct block_kernels {
    /* From the wide encoding. */
    void (*load)(const char *words, int64_t n, int64_t *out);
    /* To the wide encoding. `ends` gets the offsets of strings of which the first is at `first`. */
    void (*store)(const int64_t *values, int64_t n, char *words, int64_t first, int64_t *ends);
    /* No magnitude is greater. It is at most twice the greatest one, or 1. */
    uint64_t (*bound)(const int64_t *values, int64_t n);
    /* OP_ADD, OP_SUB or OP_MUL, which must not overflow. */
    void (*apply)(enum binary_op op, const int64_t *a, const int64_t *b, int64_t n, int64_t *out);
};

const struct block_kernels *block_kernels(void);

#endif
