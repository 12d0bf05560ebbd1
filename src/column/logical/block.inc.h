/* The functions of block.h: define NAME(function) and TARGET, undefined at the end. */

TARGET static bool NAME(narrow)(const int64_t *restrict halves, int64_t n, int64_t *restrict out)
{
    uint64_t excess = 0;
    for (int64_t i = 0; i < n; i++) {
        out[i] = halves[2 * i];
        excess |= (uint64_t)halves[2 * i + 1] + ((uint64_t)halves[2 * i] >> 63);
    }
    return !excess;
}

TARGET static void NAME(widen)(const int64_t *restrict values, int64_t n, int64_t *restrict halves)
{
    for (int64_t i = 0; i < n; i++) {
        halves[2 * i] = values[i];
        halves[2 * i + 1] = -(int64_t)(values[i] < 0);
    }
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

static const struct block_kernels NAME(kernels) = {NAME(narrow), NAME(widen), NAME(bound),
                                                   NAME(apply)};

#undef NAME
#undef TARGET
