/* The functions of block.h: define NAME(function) and TARGET, undefined at the end. */

TARGET static void NAME(load)(const char *restrict words, int64_t n, int64_t *restrict out)
{
    for (int64_t i = 0; i < n; i++)
        out[i] = decimal_load_small(words + i * DECIMAL_SMALL_NBYTES);
}

TARGET static void NAME(store)(const int64_t *restrict values, int64_t n, char *restrict words,
                               int64_t first, int64_t *restrict ends)
{
    for (int64_t i = 0; i < n; i++)
        decimal_store_small(words + i * DECIMAL_SMALL_NBYTES, values[i]);
    for (int64_t i = 0; i < n; i++)
        ends[i] = first + (i + 1) * DECIMAL_SMALL_NBYTES;
}

TARGET static uint64_t NAME(bound)(const int64_t *values, int64_t n)
{
    uint64_t bits = 0;
    for (int64_t i = 0; i < n; i++)
        bits |= (uint64_t)values[i] ^ (0 - ((uint64_t)values[i] >> 63));
    return bits + 1;
}

TARGET static void NAME(apply)(enum binary_op op, const int64_t *a, const int64_t *b, int64_t n,
                               int64_t *restrict out)
{
    for (int64_t i = 0; op == OP_ADD && i < n; i++)
        out[i] = a[i] + b[i];
    for (int64_t i = 0; op == OP_SUB && i < n; i++)
        out[i] = a[i] - b[i];
    for (int64_t i = 0; op == OP_MUL && i < n; i++)
        out[i] = a[i] * b[i];
}

static const struct block_kernels NAME(kernels) = {NAME(load), NAME(store), NAME(bound),
                                                   NAME(apply)};

#undef NAME
#undef TARGET
