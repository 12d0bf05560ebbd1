/* Packing the integer keys of a join into words, column by column. */
#include "column/kernels/elementwise/validity.h"
#include "column/kernels/join/join_table_layout.h"
#include "platform/cpu.h"

bool key_is_packable(dk_type type)
{
    return type_base(type) != DK_TEXT && type != DK_CATEGORY && !type_is_float(type);
}

#define WIDEN(T)                                                                                   \
    for (int64_t i = 0; i < nrows; i++)                                                            \
    values[i] = (int64_t)((const T *)key->data)[start + i]

void keys_widen(const struct view *key, int64_t start, int64_t nrows, int64_t *values)
{
    switch (type_nbytes(key->type)) {
    case 1:
        WIDEN(int8_t);
        break;
    case 2:
        WIDEN(int16_t);
        break;
    case 4:
        WIDEN(int32_t);
        break;
    default:
        WIDEN(int64_t);
    }
}

static CPU_INLINE void find_offsets(struct packed_range range, const int64_t *values, int64_t nrows,
                                    uint64_t *offsets)
{
    for (int64_t i = 0; i < nrows; i++) {
        uint64_t offset = (uint64_t)values[i] - range.min;
        offsets[i] = offset < range.count ? offset : NO_WORD;
    }
}

#if CPU_X86
CPU_AVX2 static void find_offsets_avx2(struct packed_range range, const int64_t *values,
                                       int64_t nrows, uint64_t *offsets)
{
    find_offsets(range, values, nrows, offsets);
}
#endif

static void pack_column(struct packed_range range, const struct view *key, int64_t start,
                        int64_t nrows, uint64_t *offsets)
{
    const int64_t *values = (const int64_t *)offsets;
    if (type_nbytes(key->type) == sizeof(int64_t))
        values = (const int64_t *)key->data + start;
    else
        keys_widen(key, start, nrows, (int64_t *)offsets);
#if CPU_X86
    if (cpu_has_avx2())
        find_offsets_avx2(range, values, nrows, offsets);
    else
#endif
        find_offsets(range, values, nrows, offsets);
    int32_t nulls[WORDS_BLOCK];
    int64_t nnulls = key->validity ? validity_list_nulls(key, start, nrows, nulls) : 0;
    for (int64_t i = 0; i < nnulls; i++)
        offsets[nulls[i]] = range.radix > range.count ? range.count : NO_WORD;
}

void keys_pack(const struct directory *directory, const struct view *keys, int64_t start,
               int64_t nrows, uint64_t *words)
{
    uint64_t offsets[WORDS_BLOCK];
    pack_column(directory->ranges[0], &keys[0], start, nrows, words);
    for (uint64_t k = 1; k < directory->nkeys; k++) {
        uint64_t radix = directory->ranges[k].radix;
        pack_column(directory->ranges[k], &keys[k], start, nrows, offsets);
        for (int64_t i = 0; i < nrows; i++) {
            bool is_outside = words[i] == NO_WORD || offsets[i] == NO_WORD;
            words[i] = is_outside ? NO_WORD : words[i] * radix + offsets[i];
        }
    }
}
