/* Parameters: T, a float type; NAME(function).
 * Fills from `first` on in steps of 1 or -1. `last` is the value before that, which has been used
 * `age` times. */
static void NAME(fill)(const T *in, int64_t nrows, bool backward, int64_t limit, T last,
                       int64_t age, T *out)
{
    int64_t at = backward ? nrows - 1 : 0, step = backward ? -1 : 1;
    if (limit == INT64_MAX) {
        for (int64_t i = 0; i < nrows; i++, at += step) {
            last = in[at] == in[at] ? in[at] : last;
            out[at] = last;
        }
        return;
    }
    for (int64_t i = 0; i < nrows; i++, at += step) {
        if (in[at] == in[at]) {
            last = in[at];
            age = 0;
        } else if (age++ >= limit) {
            last = (T)NAN;
        }
        out[at] = last;
    }
}

#undef T
#undef NAME
