/* Dense comparisons of two types: A values on the left, B values on the right.
 *  LESS(x, y), LESS_EQUAL(x, y), EQUAL(x, y)  on one value of each
 *  NAME  (operation) -> function name */

__attribute__((always_inline)) static inline void NAME(loops)(enum binary_op op,
                                                              const A *restrict a,
                                                              const B *restrict b,
                                                              uint8_t *restrict out, int64_t n)
{
    for (int64_t i = 0; op == OP_EQ && i < n; i++)
        out[i] = EQUAL(a[i], b[i]);
    for (int64_t i = 0; op == OP_NE && i < n; i++)
        out[i] = !EQUAL(a[i], b[i]);
    for (int64_t i = 0; op == OP_LT && i < n; i++)
        out[i] = LESS(a[i], b[i]);
    for (int64_t i = 0; op == OP_LE && i < n; i++)
        out[i] = LESS_EQUAL(a[i], b[i]);
}

#if CPU_X86
/* SSE2 cannot compare 64-bit integers. */
CPU_AVX2 static void NAME(avx2)(enum binary_op op, const void *left, const void *right,
                                uint8_t *out, int64_t n)
{
    NAME(loops)(op, left, right, out, n);
}
#endif

static void NAME(compare)(enum binary_op op, const void *left, const void *right, uint8_t *out,
                          int64_t n)
{
#if CPU_X86
    if (cpu_has_avx2()) {
        NAME(avx2)(op, left, right, out, n);
        return;
    }
#endif
    NAME(loops)(op, left, right, out, n);
}

#undef A
#undef B
#undef NAME
