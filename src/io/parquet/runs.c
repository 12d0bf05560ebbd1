#include "io/parquet/runs.h"

#include "platform/cpu.h"

#if CPU_X86
#include <immintrin.h>
#endif

void parquet_runs_open(struct parquet_runs *runs, const char *bytes, size_t nbytes, int width)
{
    *runs = (struct parquet_runs){.in = {bytes, bytes + nbytes, false}, .width = width};
}

/* The last group of a page may be cut short: only its values have to be there. */
static void begin_packed(struct parquet_runs *runs, uint64_t ngroups)
{
    ngroups = ngroups < INT32_MAX ? ngroups : INT32_MAX; /* more than a page has */
    uint64_t nbytes = ngroups * (uint64_t)runs->width;
    size_t left = cursor_left(&runs->in);
    bool is_cut = nbytes > left;
    if (is_cut)
        nbytes = left;
    runs->packed = (const uint8_t *)runs->in.at;
    runs->bit = 0;
    runs->left = (int64_t)(is_cut ? nbytes * 8 / (uint64_t)runs->width : ngroups * 8);
    runs->in.at += nbytes;
}

static bool begin_run(struct parquet_runs *runs)
{
    uint64_t head = cursor_varint(&runs->in);
    if (runs->in.overrun)
        return false;
    if (head & 1) {
        begin_packed(runs, head >> 1);
        return true;
    }
    runs->packed = NULL;
    runs->value = 0;
    cursor_take(&runs->in, &runs->value, (size_t)(runs->width + 7) / 8);
    runs->left = runs->in.overrun ? 0 : (int64_t)(head >> 1);
    return !runs->in.overrun;
}

/* begin_run() for a run whose head is one byte. Scattered nulls and values that repeat a few times
 * make such runs, so what counts is the cost of each. False: it is another run. */
static inline bool begin_short_run(struct parquet_runs *runs)
{
    const uint8_t *at = (const uint8_t *)runs->in.at;
    size_t left = cursor_left(&runs->in), width = (size_t)runs->width;
    if (!left || at[0] >= 0x80)
        return false;
    size_t count = at[0] >> 1, is_packed = at[0] & 1;
    size_t nbytes = is_packed ? count * width : (width + 7) / 8;
    if (!count || nbytes >= left)
        return false;
    uint32_t value;
    memcpy(&value, at + 1, sizeof(value));
    runs->packed = is_packed ? at + 1 : NULL;
    runs->value = value & (uint32_t)((UINT64_C(1) << (width + 7) / 8 * 8) - 1);
    runs->bit = 0;
    runs->left = (int64_t)(is_packed ? count * 8 : count);
    runs->in.at += 1 + nbytes;
    return true;
}

/* It works on a copy, so that the loops of its callers can keep theirs in registers. An empty run
 * takes bytes, too, so this ends. */
static struct parquet_runs with_next_run(struct parquet_runs runs)
{
    while (!runs.left && begin_run(&runs))
        continue;
    return runs;
}

/* What the run at hand has of the next `n`, at least one; 0: there are no more. */
static CPU_INLINE int64_t next_part(struct parquet_runs *runs, int64_t n)
{
    if (!runs->left && !begin_short_run(runs))
        *runs = with_next_run(*runs);
    return runs->left < n ? runs->left : n;
}

static void pass(struct parquet_runs *runs, int64_t n)
{
    runs->left -= n;
    runs->bit += n * runs->width;
}

/* Eight numbers take `width` bytes. With a width that the compiler knows, so are all shifts. */
static inline void unpack_groups(const uint8_t *from, const int width, uint32_t *out,
                                 int64_t ngroups)
{
    const uint64_t mask = (UINT64_C(1) << width) - 1;
    for (int64_t i = 0; i < ngroups; i++, from += width, out += 8) {
        for (int j = 0; j < 8; j++) {
            uint64_t word;
            memcpy(&word, from + (j * width >> 3), sizeof(word));
            out[j] = (uint32_t)(word >> (j * width & 7) & mask);
        }
    }
}

#define GROUPS_OF(width)                                                                           \
    case width:                                                                                    \
        unpack_groups(from, width, out, ngroups);                                                  \
        return true

/* False: there is no loop for that width. */
static bool unpack_quickly(const uint8_t *from, int width, uint32_t *out, int64_t ngroups)
{
    switch (width) {
        GROUPS_OF(1);
        GROUPS_OF(2);
        GROUPS_OF(3);
        GROUPS_OF(4);
        GROUPS_OF(5);
        GROUPS_OF(6);
        GROUPS_OF(7);
        GROUPS_OF(8);
        GROUPS_OF(9);
        GROUPS_OF(10);
        GROUPS_OF(11);
        GROUPS_OF(12);
        GROUPS_OF(13);
        GROUPS_OF(14);
        GROUPS_OF(15);
        GROUPS_OF(16);
        GROUPS_OF(17);
        GROUPS_OF(18);
    default:
        return false;
    }
}

static inline uint32_t unpack_one(const uint8_t *from, int64_t bit, int width)
{
    uint64_t word;
    memcpy(&word, from + (bit >> 3), sizeof(word));
    return (uint32_t)(word >> (bit & 7) & ((UINT64_C(1) << width) - 1));
}

static uint32_t greater_of(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

/* The next `n` numbers of a packed run. */
static void unpack(struct parquet_runs *runs, uint32_t *out, int64_t n)
{
    int width = runs->width;
    int64_t bit = runs->bit, i = 0;
    for (; i < n && bit & 7; i++, bit += width)
        out[i] = unpack_one(runs->packed, bit, width);
    int64_t ngroups = (n - i) / 8;
    if (!unpack_quickly(runs->packed + bit / 8, width, out + i, ngroups))
        unpack_groups(runs->packed + bit / 8, width, out + i, ngroups);
    for (i += ngroups * 8, bit += ngroups * 8 * width; i < n; i++, bit += width)
        out[i] = unpack_one(runs->packed, bit, width);
    uint32_t greatest = runs->greatest;
    for (i = 0; i < n; i++)
        greatest = greater_of(greatest, out[i]);
    runs->greatest = greatest;
}

static void repeat(struct parquet_runs *runs, uint32_t *out, int64_t n)
{
    uint32_t value = runs->value;
    for (int64_t i = 0; i < n; i++)
        out[i] = value;
    runs->greatest = greater_of(runs->greatest, value);
}

#if CPU_X86
/* With its shift of up to 7 bits, a number has to fit into a lane. */
#define LANE_WIDTH_MAX 25

/* Writes at least `n` numbers. Most runs are short, and a branch on their length would be
 * mispredicted. */
CPU_AVX2 static inline void repeat_group(uint32_t *out, int64_t room, __m256i group, int64_t n)
{
    int64_t i = 0;
    if (room >= 24) {
        for (; i < 24; i += 8)
            _mm256_storeu_si256((void *)(out + i), group);
    }
    for (; i < n; i += 8)
        _mm256_storeu_si256((void *)(out + i), group);
}

/* Takes numbers eight at a time, and returns how many. It stops before the last few, and inside a
 * group that does not begin at a byte. Each half of a vector unpacks four. */
CPU_AVX2 static int64_t take_groups_avx2(struct parquet_runs *runs, uint32_t *out, int64_t n)
{
    struct parquet_runs own = *runs;
    int width = own.width, half = width / 2, odd = width % 2 * 4;
    __m256i bits = _mm256_setr_epi32(0, width, 2 * width, 3 * width, odd, odd + width,
                                     odd + 2 * width, odd + 3 * width);
    __m256i shifts = _mm256_and_si256(bits, _mm256_set1_epi32(7));
    __m256i bytes = _mm256_add_epi32(
        _mm256_mullo_epi32(_mm256_srli_epi32(bits, 3), _mm256_set1_epi32(0x01010101)),
        _mm256_set1_epi32(0x03020100));
    __m256i mask = _mm256_set1_epi32((1 << width) - 1), greatest = _mm256_setzero_si256();
    int64_t done = 0;
    for (int64_t part; n - done >= 8 && (part = next_part(&own, (n - done) & ~7)); done += part) {
        if (!own.packed) {
            __m256i group = _mm256_set1_epi32((int)own.value);
            greatest = _mm256_max_epu32(greatest, group);
            repeat_group(out + done, n - done, group, part);
        } else if (own.bit % 8 || part < 8) {
            break;
        } else {
            const uint8_t *from = own.packed + own.bit / 8;
            part &= ~7;
            for (int64_t i = 0; i < part; i += 8, from += width) {
                __m256i group =
                    _mm256_loadu2_m128i((const void *)(from + half), (const void *)from);
                group = _mm256_and_si256(
                    _mm256_srlv_epi32(_mm256_shuffle_epi8(group, bytes), shifts), mask);
                greatest = _mm256_max_epu32(greatest, group);
                _mm256_storeu_si256((void *)(out + done + i), group);
            }
        }
        pass(&own, part);
    }
    uint32_t lanes[8];
    _mm256_storeu_si256((void *)lanes, greatest);
    for (int i = 0; i < 8; i++)
        own.greatest = greater_of(own.greatest, lanes[i]);
    *runs = own;
    return done;
}
#endif

bool parquet_runs_take(struct parquet_runs *runs, uint32_t *out, int64_t n)
{
    while (n) {
        int64_t most = n;
#if CPU_X86
        if (runs->width <= LANE_WIDTH_MAX && n >= 8 && cpu_has_avx2()) {
            int64_t done = take_groups_avx2(runs, out, n);
            out += done;
            n -= done;
            if (!n)
                break;
            most =
                runs->left % 8 && runs->left % 8 < n ? runs->left % 8 : n; /* to the next group */
        }
#endif
        int64_t part = next_part(runs, most);
        if (!part)
            return false;
        if (runs->packed)
            unpack(runs, out, part);
        else
            repeat(runs, out, part);
        pass(runs, part);
        out += part;
        n -= part;
    }
    return true;
}

/* Passes the runs with heads of one byte that lie within the next `n` numbers, with no branch on
 * their kind, and returns how many numbers they have. */
static inline int64_t pass_short_runs(struct parquet_runs *runs, int64_t n)
{
    const uint8_t *bytes = (const uint8_t *)runs->in.at;
    size_t left = runs->left ? 0 : cursor_left(&runs->in), width = (size_t)runs->width, at = 0;
    int64_t done = 0;
    while (at < left) {
        size_t head = bytes[at], if_packed = 0 - (head & 1);
        size_t end = at + 1 + ((width + 7) / 8 & ~if_packed) + (head / 2 * width & if_packed);
        int64_t count = (int64_t)(head / 2 << (3 & if_packed));
        if (head >= 0x80 || end > left || count > n - done)
            break;
        at = end;
        done += count;
    }
    runs->in.at += at;
    return done;
}

bool parquet_runs_pick(struct parquet_runs *runs, int64_t n, const uint32_t *positions,
                       int64_t count, uint32_t *out)
{
    struct parquet_runs own = *runs; /* which `out` cannot alias */
    for (int64_t done = 0, i = 0; done < n;) {
        done += pass_short_runs(&own, (i < count ? positions[i] : n - 1) - done);
        int64_t part = next_part(&own, n - done);
        if (!part)
            return false;
        int64_t bit = own.bit - done * own.width;
        for (done += part; i < count && positions[i] < done; i++) {
            out[i] = own.packed ? unpack_one(own.packed, bit + (int64_t)positions[i] * own.width,
                                             own.width)
                                : own.value;
            own.greatest = greater_of(own.greatest, out[i]);
        }
        pass(&own, part);
    }
    *runs = own;
    return true;
}

bool parquet_runs_skip(struct parquet_runs *runs, int64_t n)
{
    struct parquet_runs own = *runs;
    for (int64_t part; n; n -= part) {
        n -= pass_short_runs(&own, n - 1);
        if (!(part = next_part(&own, n)))
            return false;
        pass(&own, part);
    }
    *runs = own;
    return true;
}

bool parquet_runs_skip_repeated(struct parquet_runs *runs, uint32_t value, int64_t n)
{
    if (next_part(runs, n) < n || runs->packed || runs->value != value)
        return false;
    pass(runs, n);
    return true;
}

/* One load has so many bits, wherever in a byte they begin. */
#define WORD_BITS_MAX 56

/* Clears the bits from `at` on that are zero among the next `n` of the run. */
static inline void clear_zeros(uint8_t *bits, int64_t at, const struct parquet_runs *runs,
                               int64_t n)
{
    for (int64_t i = 0; (runs->packed || !(runs->value & 1)) && i < n; i += WORD_BITS_MAX) {
        int64_t count = n - i < WORD_BITS_MAX ? n - i : WORD_BITS_MAX, bit = runs->bit + i;
        uint64_t ones = 0;
        if (runs->packed)
            memcpy(&ones, runs->packed + bit / 8, sizeof(ones));
        uint64_t zeros = ~(ones >> bit % 8) & ((UINT64_C(1) << count) - 1);
        uint64_t word = (UINT64_MAX << 8 | bits[(at + i) / 8]) & ~(zeros << (at + i) % 8);
        memcpy(bits + (at + i) / 8, &word, sizeof(word));
    }
}

/* Scattered nulls make a run of ones and a short packed run in turns. Takes such pairs, with no
 * branch on their lengths, and returns the new `done`. Eight ones keep the stores of two packed
 * runs out of each other's bytes. */
static inline int64_t take_pairs_of_runs(struct cursor *in, uint8_t *bits, int64_t done, int64_t n)
{
    while (cursor_left(in) >= 4 + sizeof(uint64_t)) {
        uint32_t heads;
        uint64_t ones;
        memcpy(&heads, in->at, sizeof(heads));
        uint32_t is_long = heads >> 7 & 1, rest = heads >> (8 + 8 * is_long);
        uint32_t head = (heads & 0x7f) | (heads >> 1 & 0x7f80 & (0 - is_long));
        uint32_t nbytes = rest >> 9 & 7;
        uint64_t at = (uint64_t)done + head / 2;
        /* A head of at most two bytes for a repeated 1, then one for at most seven packed bytes. */
        if (head & 0x4001 || head < 2 * 8 || (rest & 0xf1ff) != 0x0101 ||
            at + 8 * nbytes > (uint64_t)n)
            break;
        memcpy(&ones, in->at + 3 + is_long, sizeof(ones));
        ones = ~((~ones & ((UINT64_C(1) << 8 * nbytes) - 1)) << at % 8);
        memcpy(bits + at / 8, &ones, sizeof(ones));
        in->at += 3 + is_long + nbytes;
        done = (int64_t)(at + 8 * nbytes);
    }
    return done;
}

int64_t parquet_runs_take_bits(struct parquet_runs *runs, uint8_t *bits, int64_t n)
{
    struct parquet_runs own = *runs; /* which the bits cannot alias */
    int64_t done = 0;
    memset(bits, 0xff, (size_t)(n + 7) / 8);
    for (int64_t part; done < n && (part = next_part(&own, n - done));) {
        clear_zeros(bits, done, &own, part);
        pass(&own, part);
        done += part;
        if (!own.left)
            done = take_pairs_of_runs(&own.in, bits, done, n);
    }
    bits[done / 8] &= (uint8_t)((1U << done % 8) - 1);
    memset(bits + done / 8 + 1, 0, (size_t)(n / 8 - done / 8) + 7);
    *runs = own;
    return done;
}
