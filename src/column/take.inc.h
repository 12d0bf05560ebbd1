/* Parameters: TAKE (name of the function), TYPE (of the same width as the values). */

static void TAKE(void *to_values, const void *from_values, const int64_t *rows, int64_t nrows,
                 bool holes, uint64_t filling)
{
    TYPE *to = to_values;
    const TYPE *from = from_values;
    if (holes) {
        for (int64_t i = 0; i < nrows; i++) {
            uint64_t is_hole = (uint64_t)(rows[i] >> 63);
            to[i] = (TYPE)((from[row_or_first(rows[i])] & ~is_hole) | (filling & is_hole));
        }
        return;
    }
    int64_t i = 0;
    for (; i < nrows - FETCH_AHEAD; i++) {
        __builtin_prefetch(from + rows[i + FETCH_AHEAD]);
        to[i] = from[rows[i]];
    }
    for (; i < nrows; i++)
        to[i] = from[rows[i]];
}

#undef TAKE
#undef TYPE
