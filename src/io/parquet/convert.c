#include "io/parquet/convert.h"

#include <math.h>

#include "column/kernels/cast/convert.h"
#include "column/kernels/temporal/datetime.h"
#include "column/kernels/cast/half.h"
#include "column/kernels/cast/unite.h"
#include "column/logical/values.h"
#include "io/parquet/int96.h"
#include "io/parquet/logical_values.h"
#include "platform/cpu.h"

/* Values are converted this many at a time, in a place where they are aligned. */
#define BLOCK              512
#define DECIMAL_NBYTES_MAX 16

/* ---- types ---- */

static dk_type type_of_integer(const struct parquet_element *element)
{
    if (element->width == 64)
        return element->is_unsigned ? DK_UINT64 : DK_INT64;
    if (element->width == 32)
        return element->is_unsigned ? DK_UINT32 : DK_INT32;
    if (element->width == 16)
        return element->is_unsigned ? DK_UINT16 : DK_INT16;
    return element->is_unsigned ? DK_UINT8 : DK_INT8;
}

static dk_type type_of_times_in(const struct parquet_element *element, dk_type base)
{
    enum time_unit unit = UNIT_NS;
    while (unit < UNIT_S && type_unit_ns(time_type(base, unit, 0)) < element->unit_ns)
        unit++;
    return time_type(base, unit, base == DK_TIMESTAMP ? element->zone : 0);
}

dk_type parquet_type(const struct parquet_element *element)
{
    static const dk_type types[] = {
        [PARQUET_BOOL] = DK_BOOL,       [PARQUET_INT32] = DK_INT32,   [PARQUET_INT64] = DK_INT64,
        [PARQUET_INT96] = DK_TIMESTAMP, [PARQUET_FLOAT] = DK_FLOAT32, [PARQUET_DOUBLE] = DK_FLOAT64,
        [PARQUET_BYTES] = DK_TEXT,      [PARQUET_FIXED] = DK_TEXT,
    };
    switch (element->meaning) {
    case MEANS_INTEGER:
        return type_of_integer(element);
    case MEANS_DECIMAL:
        return DK_FLOAT64;
    case MEANS_DATE:
        return DK_TIMESTAMP;
    case MEANS_TIMESTAMP:
        return type_of_times_in(element, DK_TIMESTAMP);
    case MEANS_TIME:
        return type_of_times_in(element, DK_DURATION);
    case MEANS_HALF:
        return DK_FLOAT32;
    case MEANS_TEXT:
    case MEANS_UUID:
    case MEANS_NOTHING:
    case MEANS_OTHER:
        return DK_TEXT;
    case MEANS_ITSELF:
        break;
    }
    return element->physical == PARQUET_INT96 ? time_type(DK_TIMESTAMP, UNIT_NS, element->zone)
                                              : types[element->physical];
}

bool parquet_converts(const struct parquet_element *element, dk_type type)
{
    dk_type own = parquet_type(element);
    if (type_is_logical(type))
        return element->meaning == MEANS_NOTHING || parquet_logical_converts(element, type);
    return own == type || times_are_alike(own, type) || (own == DK_TEXT && type == DK_CATEGORY) ||
           element->meaning == MEANS_NOTHING ||
           (type_is_countable(own) && type_is_countable(type)) ||
           (own == DK_INT64 && type_base(type) == DK_DURATION);
}

size_t parquet_width(const struct parquet_element *element)
{
    static const uint8_t widths[] = {
        [PARQUET_BOOL] = 1,   [PARQUET_INT32] = 4, [PARQUET_INT64] = 8,
        [PARQUET_INT96] = 12, [PARQUET_FLOAT] = 4, [PARQUET_DOUBLE] = 8};
    return element->physical < PARQUET_BYTES ? widths[element->physical] : (size_t)element->length;
}

/* ---- times ---- */

dk_status parquet_refuse_far_time(const struct parquet_element *element, const char *value,
                                  dk_error *err)
{
    int128 count = 0;
    dk_type wide = parquet_wide_type(element);
    bool is_shown = wide != DK_TYPE_COUNT &&
                    parquet_logical_value(element, (struct word){value, parquet_width(element)},
                                          wide, &count, NULL) == DK_OK;
    return error_set(err, DK_EOVERFLOW,
                     "has a value before 1677 or after 2262%s%s, which a timestamp in nanoseconds "
                     "cannot hold: set wide_times, or leave the column out with columns=[...]",
                     is_shown ? ", such as " : "",
                     is_shown ? logical_value_text(wide, count).text : "");
}

const char *parquet_find_far_time(const struct parquet_element *element, const char *from,
                                  const int64_t *times, int64_t n)
{
    int64_t i = 0;
    while (i + 1 < n && times[i] != PARQUET_FAR_TIME)
        i++;
    return from + (size_t)i * parquet_width(element);
}

#if CPU_X86
/* Scales the blocks before the first one with a time beyond `most`, and returns their rows. */
CPU_AVX2 static int64_t scale_near_times_avx2(const char *from, int64_t n, int64_t unit_ns,
                                              int64_t most, int64_t *to)
{
    enum { NTIMES = 32 };
    int64_t done = 0;
    for (; done + NTIMES <= n; done += NTIMES) {
        uint64_t scaled[NTIMES], signs = 0;
        for (int64_t i = 0; i < NTIMES; i++) {
            uint64_t time;
            memcpy(&time, from + (done + i) * 8, sizeof(time));
            signs |= ((uint64_t)most - time) | ((uint64_t)most + time);
            scaled[i] = time * (uint64_t)unit_ns;
        }
        if (signs >> 63)
            break;
        memcpy(to + done, scaled, sizeof(scaled));
    }
    return done;
}
#endif

/* `from` may lie anywhere, also where `to` does. */
static bool scale_times(const char *from, int64_t n, int64_t unit_ns, int64_t *to)
{
    int64_t most = INT64_MAX / unit_ns, done = 0;
    bool fit = true;
#if CPU_X86
    if (cpu_has_avx2())
        done = scale_near_times_avx2(from, n, unit_ns, most, to);
#endif
    for (int64_t i = done; i < n; i++) {
        int64_t time;
        memcpy(&time, from + i * 8, sizeof(time));
        bool fits = time <= most && time >= -most;
        to[i] = fits ? time * unit_ns : PARQUET_FAR_TIME;
        fit &= fits | (time == INT64_MIN); /* NaT is the same number in all units */
    }
    return fit;
}

/* Whether values are times that only have to be multiplied. */
static bool are_scaled(const struct parquet_element *element, dk_type type)
{
    return element->physical == PARQUET_INT64 && !element->is_unsigned && element->unit_ns > 1 &&
           element->meaning != MEANS_DECIMAL && element->meaning != MEANS_DATE &&
           type_is_temporal(type);
}

static bool read_int96(const char *from, int64_t n, int64_t *to)
{
    bool fit = true;
    for (int64_t i = 0; i < n; i++, from += PARQUET_INT96_NBYTES) {
        bool fits = parquet_int96_ns(from, &to[i]);
        to[i] = fits ? to[i] : PARQUET_FAR_TIME;
        fit &= fits;
    }
    return fit;
}

/* ---- decimals ---- */

/* Bytes from the highest to the lowest, of which the first has the sign. */
static double read_decimal(const char *bytes, size_t nbytes)
{
    uint64_t high = nbytes && bytes[0] < 0 ? UINT64_MAX : 0, low = high;
    for (size_t i = 0; i < nbytes; i++) {
        high = high << 8 | low >> 56;
        low = low << 8 | (uint8_t)bytes[i];
    }
    bool is_small = high == ((int64_t)low < 0 ? UINT64_MAX : 0);
    return is_small ? (double)(int64_t)low : ldexp((double)(int64_t)high, 64) + (double)low;
}

static dk_status convert_logical_words(const struct parquet_element *element,
                                       const struct word *words, int64_t n, dk_type type, char *to,
                                       dk_error *err)
{
    size_t width = type_nbytes(type_plain(type));
    for (int64_t i = 0; i < n; i++) {
        int128 value = 0;
        if (type == UUID_TYPE && words[i].nbytes == sizeof(value))
            memcpy(&value, words[i].bytes, sizeof(value));
        else
            DK_TRY(parquet_logical_value(element, words[i], type, &value, err));
        memcpy(to + (size_t)i * width, &value, width); /* the low bytes come first */
    }
    return DK_OK;
}

dk_status parquet_convert_words(const struct parquet_element *element, const struct word *words,
                                int64_t n, dk_type type, void *values, dk_error *err)
{
    double scale = pow(10, element->scale), *to = values;
    if (type_is_logical(type))
        return convert_logical_words(element, words, n, type, values, err);
    for (int64_t i = 0; i < n; i++) {
        if (words[i].nbytes > DECIMAL_NBYTES_MAX)
            return error_set(err, DK_EOVERFLOW, "has decimals of more than 38 digits");
        to[i] = read_decimal(words[i].bytes, words[i].nbytes) / scale;
    }
    return DK_OK;
}

/* ---- all ---- */

/* Makes values of `*type` of a block of those in the file. False: there are times that do not fit.
 */
static bool read_block(const struct parquet_element *element, const char *from, int64_t n, void *to,
                       dk_type *type)
{
    static const dk_type stored[] = {
        [PARQUET_BOOL] = DK_BOOL,   [PARQUET_INT32] = DK_INT32,   [PARQUET_INT64] = DK_INT64,
        [PARQUET_INT96] = DK_INT64, [PARQUET_FLOAT] = DK_FLOAT32, [PARQUET_DOUBLE] = DK_FLOAT64};
    size_t width = parquet_width(element);
    if (element->physical == PARQUET_INT96) {
        *type = DK_INT64;
        return read_int96(from, n, to);
    }
    if (element->physical == PARQUET_FIXED) {
        *type = element->meaning == MEANS_HALF ? DK_FLOAT32 : DK_FLOAT64;
        for (int64_t i = 0; i < n; i++, from += width) {
            if (*type == DK_FLOAT32)
                ((float *)to)[i] = half_read(from);
            else
                ((double *)to)[i] = read_decimal(from, width);
        }
        return true;
    }
    /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): byte arrays are converted as words. */
    *type = stored[element->physical];
    memcpy(to, from, (size_t)n * width);
    return true;
}

/* What a block means beyond its numbers. False: as read_block(). */
static bool interpret(const struct parquet_element *element, int64_t *block, int64_t n,
                      dk_type *type)
{
    int64_t wide[BLOCK];
    int64_t unit_ns = element->meaning == MEANS_DATE ? NS_PER_DAY : element->unit_ns;
    if (element->is_unsigned)
        *type = element->physical == PARQUET_INT64 ? DK_UINT64 : DK_UINT32;
    if (unit_ns <= 1)
        return true;
    if (*type == DK_INT32) {
        convert_find(DK_INT32, DK_INT64)(block, wide, n);
        memcpy(block, wide, (size_t)n * sizeof(*wide));
        *type = DK_INT64;
    }
    return scale_times((const char *)block, n, unit_ns, block);
}

bool parquet_is_copied(const struct parquet_element *element, dk_type type)
{
    static const dk_type same[] = {[PARQUET_BOOL] = DK_BOOL,     [PARQUET_INT32] = DK_INT32,
                                   [PARQUET_INT64] = DK_INT64,   [PARQUET_INT96] = DK_TYPE_COUNT,
                                   [PARQUET_FLOAT] = DK_FLOAT32, [PARQUET_DOUBLE] = DK_FLOAT64};
    if (type_is_logical(type))
        return parquet_logical_is_copied(element, type);
    if (element->is_unsigned)
        return type == (element->physical == PARQUET_INT64 ? DK_UINT64 : DK_UINT32);
    return element->physical < PARQUET_BYTES && element->meaning != MEANS_DECIMAL &&
           element->meaning != MEANS_DATE && element->unit_ns <= 1 &&
           storage_type(type) == same[element->physical];
}

dk_status parquet_convert(const struct parquet_element *element, const char *from, int64_t n,
                          dk_type type, void *to, dk_error *err)
{
    bool fits = true;
    size_t width = parquet_width(element);
    double scale = element->meaning == MEANS_DECIMAL ? pow(10, element->scale) : 1;
    if (parquet_is_copied(element, type)) {
        if (n)
            memcpy(to, from, (size_t)n * width);
        return DK_OK;
    }
    if (type_is_logical(type))
        return parquet_logical_values(element, from, n, type, to, err);
    int64_t block[BLOCK];
    memset(block, 0, (size_t)(n < BLOCK ? n : BLOCK) * sizeof(*block)); /* a bound is one value */
    bool is_scaled = are_scaled(element, type);
    if (is_scaled)
        fits = scale_times(from, n, element->unit_ns, to);
    for (int64_t i = 0; !is_scaled && i < n; i += BLOCK) {
        int64_t count = n - i < BLOCK ? n - i : BLOCK;
        char *out = (char *)to + (size_t)i * type_nbytes(type);
        dk_type found = DK_INT64;
        fits &= read_block(element, from + (size_t)i * width, count, block, &found);
        fits &= interpret(element, block, count, &found);
        if (element->meaning != MEANS_DECIMAL)
            DK_TRY(unite_check(found, block, NULL, 0, count, type, err));
        convert_find(found, type)(block, out, count);
        for (int64_t j = 0; scale > 1 && type == DK_FLOAT64 && j < count; j++)
            ((double *)out)[j] /= scale;
    }
    if (fits)
        return DK_OK;
    return parquet_refuse_far_time(element, parquet_find_far_time(element, from, to, n), err);
}
