/* The bounds of quantiles of floats of type T, by NAME(sort_slices) and NAME(select_in_slice). */

#define WIDTH ((int64_t)(ROW_NBYTES / sizeof(T)))

static CPU_INLINE void NAME(order_rows)(T *restrict low, T *restrict high)
{
#pragma GCC unroll 8 /* unrolled completely, it would not be vectorised */
    for (int64_t j = 0; j < WIDTH; j++) {
        T a = low[j], b = high[j];
        low[j] = a < b ? a : b;
        high[j] = b < a ? a : b;
    }
}

/* Sorts each column. Source: Batcher's merge exchange, Knuth's Algorithm 5.2.2M. */
static CPU_INLINE void NAME(sort_columns)(T *rows, int64_t n)
{
    int64_t top = 1;
    while (2 * top < n)
        top *= 2;
    for (int64_t p = top; p; p /= 2)
        for (int64_t q = 2 * top, r = 0, d = p; d; q /= 2, r = p, d = q - p)
            for (int64_t i = r; i < n - d; i = (((i | p) + 1) & ~p) | r)
                NAME(order_rows)(rows + i * WIDTH, rows + (i + d) * WIDTH);
}

/* Copies slices to the columns of `rows`. Spare columns repeat the last slice. */
static CPU_INLINE void NAME(load_slices)(const struct selection *job, int64_t first, int64_t width,
                                         T *rows)
{
    const struct runs *kept = &job->kept, *reduced = &job->reduced;
    bool are_adjacent = kept->stride == sizeof(T) && first % kept->length + WIDTH <= kept->length;
    int64_t offsets[WIDTH];
    for (int64_t j = 0; j < (are_adjacent ? 1 : WIDTH); j++)
        offsets[j] = runs_element_offset(kept, first + (j < width ? j : width - 1));
    for (int64_t run = 0; run < reduced->count; run++) {
        const char *data = job->data + runs_offset(reduced, run);
        for (int64_t i = 0; i < reduced->length; i++, rows += WIDTH) {
            if (are_adjacent)
                memcpy(rows, data + i * reduced->stride + offsets[0], ROW_NBYTES);
            for (int64_t j = 0; !are_adjacent && j < WIDTH; j++)
                rows[j] = *(const T *)(data + i * reduced->stride + offsets[j]);
        }
    }
}

static CPU_INLINE void NAME(store_bounds)(const struct selection *job, int32_t q, int64_t slice,
                                          T lower, T upper)
{
    ((T *)job->bounds.lower)[q * job->nslices + slice] = lower;
    ((T *)job->bounds.upper)[q * job->nslices + slice] = upper;
}

/* NaN becomes infinity, which sorts after all values that count. */
static CPU_INLINE void NAME(count_values)(T *restrict row, int32_t *restrict counts)
{
#pragma GCC unroll 8
    for (int64_t j = 0; j < WIDTH; j++) {
        counts[j] += row[j] == row[j];
        row[j] = row[j] < (T)INFINITY ? row[j] : (T)INFINITY;
    }
}

static CPU_INLINE void NAME(sort_slices)(const struct selection *job, T *rows)
{
    for (int64_t first = 0; first < job->nslices; first += WIDTH) {
        int64_t width = job->nslices - first < WIDTH ? job->nslices - first : WIDTH;
        int32_t counts[WIDTH] = {0};
        NAME(load_slices)(job, first, width, rows);
        for (int64_t i = 0; i < job->length; i++)
            NAME(count_values)(rows + i * WIDTH, counts);
        NAME(sort_columns)(rows, job->length);
        for (int64_t j = 0; j < width; j++) {
            job->bounds.counts[first + j] = counts[j];
            if (!counts[j])
                rows[j] = NAN;
            for (int32_t q = 0; q < job->bounds.nquantiles; q++) {
                int64_t rank = lower_rank(job, q, counts[j]), next = rank + (rank + 1 < counts[j]);
                NAME(store_bounds)
                (job, q, first + j, rows[rank * WIDTH + j], rows[next * WIDTH + j]);
            }
        }
    }
}

/* Returns the number of keys, which leaves NaN out. */
static int64_t NAME(load_keys)(const struct selection *job, int64_t slice, uint64_t *restrict keys)
{
    const struct runs *reduced = &job->reduced;
    const char *first = job->data + runs_element_offset(&job->kept, slice);
    int64_t count = 0;
    for (int64_t run = 0; run < reduced->count; run++) {
        const char *data = first + runs_offset(reduced, run);
        for (int64_t i = 0; i < reduced->length; i++) {
            T value = *(const T *)(data + i * reduced->stride);
            keys[count] = key_of_float(value);
            count += value == value;
        }
    }
    return count;
}

static void NAME(select_in_slice)(const struct selection *job, int64_t slice, uint64_t *keys)
{
    int64_t count = job->bounds.counts[slice] = NAME(load_keys)(job, slice, keys);
    for (int32_t q = 0; q < job->bounds.nquantiles; q++) {
        struct neighbours found = {key_of_float(NAN), key_of_float(NAN)};
        uint64_t *consumed = keys;
        if (q + 1 < job->bounds.nquantiles)
            consumed = memcpy(keys + count, keys, count * sizeof(*keys));
        if (count)
            found = nth_value(consumed, count, lower_rank(job, q, count));
        NAME(store_bounds)(job, q, slice, (T)float_of_key(found.at), (T)float_of_key(found.behind));
    }
}

#undef WIDTH
#undef T
#undef NAME
