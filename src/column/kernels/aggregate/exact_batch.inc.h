/* One instruction set's exact_batch_sum(): define BATCH(name) to name its functions and
 * BATCH_TARGET to select the instructions, both undefined at the end. */

/* The largest magnitude and the number of values; NaNs are passed over, as no comparison with them
 * holds. */
BATCH_TARGET static double BATCH(largest)(const double *values, int64_t n, int64_t *nvalues)
{
    lanes top[2] = {{0}, {0}};
    mask present[2] = {{0}, {0}};
    int64_t i = 0;
    for (; i + 2 * LANES <= n; i += 2 * LANES) {
        for (int k = 0; k < 2; k++) {
            lanes x = *(const unaligned_lanes *)(values + i + k * LANES);
            lanes magnitude = (lanes)((mask)x & magnitude_bits);
            top[k] = pick(magnitude > top[k], magnitude, top[k]);
            present[k] += x == x;
        }
    }
    double result = 0;
    int64_t count = 0;
    for (int k = 0; k < 2 * LANES; k++) {
        result = fmax(result, top[k / LANES][k % LANES]);
        count -= present[k / LANES][k % LANES];
    }
    for (; i < n; i++) {
        result = fabs(values[i]) > result ? fabs(values[i]) : result;
        count += values[i] == values[i];
    }
    *nvalues = count;
    return result;
}

/* Sums the two cuts of every value; false when something was left below the second. */
BATCH_TARGET static bool BATCH(cut)(const double *values, int64_t n, double first, double second,
                                    struct exact_batch *out)
{
    lanes high[2] = {{0}, {0}}, low[2] = {{0}, {0}}, left[2] = {{0}, {0}};
    int64_t i = 0;
    for (; i + 2 * LANES <= n; i += 2 * LANES) {
        for (int k = 0; k < 2; k++) {
            lanes x = *(const unaligned_lanes *)(values + i + k * LANES);
            x = (lanes)((mask)x & (x == x));
            lanes head = (x + first) - first;
            x -= head;
            lanes next = (x + second) - second;
            high[k] += head;
            low[k] += next;
            left[k] += (lanes)((mask)(x - next) & magnitude_bits);
        }
    }
    double heads = 0, nexts = 0, rest = 0;
    for (int k = 0; k < 2 * LANES; k++) {
        heads += high[k / LANES][k % LANES];
        nexts += low[k / LANES][k % LANES];
        rest += left[k / LANES][k % LANES];
    }
    for (; i < n; i++) {
        double x = values[i] == values[i] ? values[i] : 0;
        double head = (x + first) - first;
        double next = ((x - head) + second) - second;
        heads += head;
        nexts += next;
        rest += fabs((x - head) - next);
    }
    out->high = heads;
    out->low = nexts;
    return rest == 0;
}

/* Adds the cuts and the count of LANES values. Each lane has its own sum of a group, so that
 * neighbours of one group do not wait for each other. */
BATCH_TARGET static inline void BATCH(add_lanes)(const double *values, const uint32_t *groups,
                                                 uint32_t ngroups, struct cuts cuts,
                                                 lanes (*sums)[LANES], lanes *left)
{
    lanes x = *(const unaligned_lanes *)values;
    lanes count = (lanes)((mask)((lanes){0} + 1) & (x == x));
    x = (lanes)((mask)x & (x == x));
    lanes head = (x + cuts.first) - cuts.first;
    x -= head;
    lanes next = (x + cuts.second) - cuts.second;
    *left += (lanes)((mask)(x - next) & magnitude_bits);
    lanes even = {head[0], next[0], head[2], next[2]}, odd = {head[1], next[1], head[3], next[3]};
    lanes turned = {count[1], count[0], count[3], count[2]};
    const lanes rows[LANES] = {
        {even[0], even[1], count[0], count[1]},
        {odd[0], odd[1], turned[0], turned[1]},
        {even[2], even[3], count[2], count[3]},
        {odd[2], odd[3], turned[2], turned[3]},
    };
#pragma GCC unroll 4
    for (int k = 0; k < LANES; k++)
        sums[groups[k] < ngroups ? groups[k] : ngroups][k] += rows[k];
}

BATCH_TARGET static bool BATCH(cut_by)(const double *values, const uint32_t *groups, int64_t n,
                                       uint32_t ngroups, struct cuts cuts, struct exact_batch *out)
{
    lanes sums[EXACT_GROUPS_MAX + 1][LANES], left = {0};
    memset(sums, 0, (ngroups + 1) * sizeof(*sums));
    int64_t i = 0;
    for (; i + LANES <= n; i += LANES)
        BATCH(add_lanes)(values + i, groups + i, ngroups, cuts, sums, &left);
    double last_values[LANES] = {NAN, NAN, NAN, NAN};
    uint32_t last_groups[LANES] = {0};
    memcpy(last_values, values + i, (size_t)(n - i) * sizeof(*values));
    memcpy(last_groups, groups + i, (size_t)(n - i) * sizeof(*groups));
    BATCH(add_lanes)(last_values, last_groups, ngroups, cuts, sums, &left);
    for (uint32_t group = 0; group < ngroups; group++) {
        lanes sum = sums[group][0] + sums[group][1] + sums[group][2] + sums[group][3];
        out[group] = (struct exact_batch){sum[0], sum[1], (int64_t)sum[2]};
    }
    return left[0] + left[1] + left[2] + left[3] == 0;
}

#undef BATCH
#undef BATCH_TARGET
