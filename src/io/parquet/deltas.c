#include "io/parquet/deltas.h"

/* Writers have 128 to 2,048. It bounds what few bytes can claim. */
#define BLOCK_VALUES_MAX 65536

struct deltas {
    struct cursor *in;
    uint64_t nvalues; /* of a part of a block */
    uint64_t nparts;
    int64_t *out;
    int64_t left;
    uint64_t value; /* the last one */
};

/* Number `i` of those that are packed into `width` bits each. Bytes behind them are readable. */
static uint64_t unpack(const char *bytes, uint64_t i, unsigned width)
{
    uint64_t bit = i * width, word;
    unsigned shift = bit & 7;
    memcpy(&word, bytes + (bit >> 3), sizeof(word));
    word >>= shift;
    if (shift + width > 64)
        word |= (uint64_t)(uint8_t)bytes[(bit >> 3) + 8] << (64 - shift);
    return width == 64 ? word : word & ((UINT64_C(1) << width) - 1);
}

/* The last part of all may be cut short. */
static bool take_part(struct deltas *deltas, uint64_t least, unsigned width)
{
    uint64_t count =
        (uint64_t)deltas->left < deltas->nvalues ? (uint64_t)deltas->left : deltas->nvalues;
    uint64_t nbytes = deltas->nvalues / 8 * width, needed = (count * width + 7) / 8;
    const char *bytes = deltas->in->at;
    if (width > 64 || needed > cursor_left(deltas->in))
        return false;
    for (uint64_t i = 0; i < count; i++) {
        deltas->value += least + (width ? unpack(bytes, i, width) : 0);
        *deltas->out++ = (int64_t)deltas->value;
    }
    deltas->left -= (int64_t)count;
    size_t left = cursor_left(deltas->in);
    deltas->in->at += nbytes < left ? nbytes : left;
    return true;
}

static bool take_block(struct deltas *deltas)
{
    uint64_t least = (uint64_t)cursor_zigzag(deltas->in);
    const char *widths = cursor_skip(deltas->in, deltas->nparts);
    if (!widths)
        return false;
    for (uint64_t i = 0; i < deltas->nparts && deltas->left; i++) {
        if (!take_part(deltas, least, (uint8_t)widths[i]))
            return false;
    }
    return true;
}

dk_status parquet_deltas_take(struct cursor *in, struct memory *memory, int64_t most,
                              struct parquet_buffer *to, int64_t *count)
{
    uint64_t nblock = cursor_varint(in), nparts = cursor_varint(in), total = cursor_varint(in);
    struct deltas deltas = {.in = in, .nparts = nparts, .value = (uint64_t)cursor_zigzag(in)};
    if (in->overrun || !nparts || nblock > BLOCK_VALUES_MAX || nblock % nparts ||
        nblock / nparts % 8 || !nblock || total > (uint64_t)most ||
        total / nblock > cursor_left(in) / (1 + nparts))
        return DK_EPARSE;
    DK_TRY(parquet_buffer_reserve(to, memory, (size_t)total * sizeof(int64_t)));
    *count = (int64_t)total;
    if (!total)
        return DK_OK;
    deltas.nvalues = nblock / nparts;
    deltas.out = (int64_t *)(void *)to->data;
    deltas.left = (int64_t)total - 1;
    *deltas.out++ = (int64_t)deltas.value;
    while (deltas.left) {
        if (!take_block(&deltas))
            return DK_EPARSE;
    }
    return DK_OK;
}
