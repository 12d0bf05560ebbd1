/* Loops over blocks of small decimals (decimal.h), with the widest instructions that the processor
 * has. SSE2 cannot compare 64-bit integers. */
#ifndef COLUMN_LOGICAL_BLOCK_H
#define COLUMN_LOGICAL_BLOCK_H

#include "column/kernels/elementwise/elementwise.h"

struct block_kernels {
    /* From int128s, each as its two halves. False: one does not fit. */
    bool (*narrow)(const int64_t *halves, int64_t n, int64_t *out);
    void (*widen)(const int64_t *values, int64_t n, int64_t *halves);
    /* No magnitude is greater. It is at most twice the greatest one, or 1. */
    uint64_t (*bound)(const int64_t *values, int64_t n);
    /* OP_ADD, OP_SUB or OP_MUL, which must not overflow. */
    void (*apply)(enum binary_op op, const int64_t *a, const int64_t *b, int64_t n, int64_t *out);
};

const struct block_kernels *block_kernels(void);

#endif
