/* NAME chooses between elements that are as wide as the unsigned integer T, without a branch. */

static void NAME(const uint8_t *condition, const char *x, const char *y, int64_t n,
                 char *restrict out)
{
    for (int64_t i = 0; i < n; i++) {
        T a, b, mask = (T)(int8_t)(condition[i] ? -1 : 0);
        memcpy(&a, x + i * sizeof(T), sizeof(T));
        memcpy(&b, y + i * sizeof(T), sizeof(T));
        a = (T)((a & mask) | (b & ~mask));
        memcpy(out + i * sizeof(T), &a, sizeof(T));
    }
}

#undef T
#undef NAME
