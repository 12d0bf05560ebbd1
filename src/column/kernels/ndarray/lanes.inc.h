/* The lane kernels for elements of type T, called NAME(kernels). WIDE is an integer type that holds
 * the sum of four integers, or wraps around. KIND is BOOLS, INTEGERS or FLOATS. */

static CPU_INLINE T NAME(load)(const char *row, int64_t j)
{
    T value = ((const T *)row)[j];
    return KIND == BOOLS ? (T)(value != 0) : value;
}

static CPU_INLINE bool NAME(is_number)(T value)
{
    T same = value; /* compilers warn of an integer that is compared with itself */
    return value == same;
}

static CPU_INLINE double NAME(term)(T value, double mean, bool is_squared, bool skip_nan)
{
    if (is_squared) {
        double deviation = (double)value - mean;
        return float64_or_zero(deviation * deviation, !skip_nan || !isnan((double)value));
    }
    if (skip_nan && sizeof(T) == sizeof(float))
        return float32_or_zero((float)value, NAME(is_number)(value));
    return float64_or_zero((double)value, !skip_nan || NAME(is_number)(value));
}

/* Four rows at once save loads and stores of the lanes. */
static CPU_INLINE void NAME(add_rows)(struct lanes *restrict lanes, const char *restrict row,
                                      int64_t stride, int64_t width, bool are_four, enum lane_op op,
                                      bool skip_nan)
{
    bool is_squared = op == LANE_SQUARES;
    stride = are_four ? stride : 0;
    for (int64_t j = 0; j < width; j++) {
        T a = NAME(load)(row, j), b = NAME(load)(row + stride, j);
        T c = NAME(load)(row + 2 * stride, j), d = NAME(load)(row + 3 * stride, j);
        if (op == LANE_INTEGER_SUM) {
            lanes->integers[j] +=
                (WIDE)(are_four ? (WIDE)a + (WIDE)b + (WIDE)c + (WIDE)d : (WIDE)a);
            continue;
        }
        double mean = is_squared ? lanes->means[j] : 0;
        double sum = NAME(term)(a, mean, is_squared, skip_nan);
        if (are_four)
            sum = (sum + NAME(term)(b, mean, is_squared, skip_nan)) +
                  (NAME(term)(c, mean, is_squared, skip_nan) +
                   NAME(term)(d, mean, is_squared, skip_nan));
        if (is_squared || sizeof(T) == sizeof(double))
            lane_add_compensated(&lanes->sums[j], &lanes->errors[j], sum);
        else /* a double has enough spare bits */
            lanes->sums[j] += sum;
        if (skip_nan && !is_squared)
            lanes->counts[j] += are_four ? NAME(is_number)(a) + NAME(is_number)(b) +
                                               NAME(is_number)(c) + NAME(is_number)(d)
                                         : NAME(is_number)(a);
    }
}

static CPU_INLINE void NAME(add)(struct lanes *lanes, struct lane_rows rows, enum lane_op op,
                                 bool skip_nan)
{
    int64_t i = 0;
    for (; i + 4 <= rows.count; i += 4) {
        if (rows.stride == rows.width * (int64_t)sizeof(T))
            lane_prefetch(rows.data + i * rows.stride, PREFETCH_DISTANCE, 4 * rows.stride);
        NAME(add_rows)
        (lanes, rows.data + i * rows.stride, rows.stride, rows.width, true, op, skip_nan);
    }
    for (; i < rows.count; i++)
        NAME(add_rows)(lanes, rows.data + i * rows.stride, 0, rows.width, false, op, skip_nan);
}

static CPU_INLINE void NAME(compare)(T *restrict extremes, struct lane_rows rows, bool is_max,
                                     bool skip_nan)
{
    for (int64_t i = 0; i < rows.count; i++)
        for (int64_t j = 0; j < rows.width; j++) {
            T old = extremes[j], value = ((const T *)(rows.data + i * rows.stride))[j];
            T better = (is_max ? value > old : value < old) ? value : old;
            T tested = skip_nan ? old : value;
            extremes[j] = NAME(is_number)(tested) ? better : value;
        }
}

static CPU_INLINE void NAME(accumulate_as)(struct lanes *lanes, enum lane_op op, bool skip_nan,
                                           const struct lane_rows *rows)
{
    void *extremes = lanes->extremes;
    if (op == LANE_SUM)
        NAME(add)(lanes, *rows, LANE_SUM, skip_nan);
    else if (op == LANE_SQUARES)
        NAME(add)(lanes, *rows, LANE_SQUARES, skip_nan);
    else if (op == LANE_MIN)
        NAME(compare)(extremes, *rows, false, skip_nan);
    else if (op == LANE_MAX)
        NAME(compare)(extremes, *rows, true, skip_nan);
    else if (KIND != FLOATS)
        NAME(add)(lanes, *rows, LANE_INTEGER_SUM, false);
}

static CPU_INLINE void NAME(accumulate_any)(struct lanes *lanes, enum lane_op op, bool skip_nan,
                                            const struct lane_rows *rows)
{
    if (KIND == FLOATS && skip_nan)
        NAME(accumulate_as)(lanes, op, true, rows);
    else
        NAME(accumulate_as)(lanes, op, false, rows);
}

#if CPU_X86
CPU_AVX2 static void NAME(accumulate_avx2)(struct lanes *lanes, enum lane_op op, bool skip_nan,
                                           const struct lane_rows *rows)
{
    NAME(accumulate_any)(lanes, op, skip_nan, rows);
}
#endif

static void NAME(accumulate)(struct lanes *lanes, enum lane_op op, bool skip_nan,
                             const struct lane_rows *rows)
{
#if CPU_X86
    if (cpu_has_avx2()) {
        NAME(accumulate_avx2)(lanes, op, skip_nan, rows);
        return;
    }
#endif
    NAME(accumulate_any)(lanes, op, skip_nan, rows);
}

static void NAME(gather)(const struct lane_rows *from, int64_t step, void *restrict out)
{
    struct lane_rows rows = *from;
    for (int64_t i = 0; i < rows.count; i++)
#pragma GCC unroll 4
        for (int64_t j = 0; j < rows.width; j++)
            ((T *)out)[i * rows.width + j] = *(const T *)(rows.data + i * rows.stride + j * step);
}

static const struct lane_kernels NAME(kernels) = {NAME(accumulate), NAME(gather)};

#undef T
#undef WIDE
#undef KIND
#undef NAME
