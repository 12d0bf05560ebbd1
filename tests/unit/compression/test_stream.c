#include "support/failing.h"

#include <string.h>

#include "compression/compress.h"
#include "compression/stream.h"

#define TEXT   "one member, one member, one member"
#define NBYTES (sizeof(TEXT) - 1)

static const struct {
    enum compression format;
    const struct stream_codec *codec;
} pairs[] = {{COMPRESS_GZIP, &stream_zlib},
             {COMPRESS_ZLIB, &stream_zlib},
             {COMPRESS_ZSTD_1, &stream_zstd},
             {COMPRESS_LZ4_FRAME, &stream_lz4}};

#define NPAIRS (sizeof(pairs) / sizeof(*pairs))

enum damage { INTACT, PADDED, LAST_BYTE_LOST, LAST_BYTE_WRONG };

/* Two members, decompressed into `nto` bytes. */
static dk_status round_trip(struct memory *memory, size_t pair, enum damage damage, size_t nto)
{
    char to[2 * NBYTES + 1];
    struct vector bytes;
    dk_status status = DK_OK;
    vector_init(&bytes, memory, 1);
    DK_TRY_OUT(compress_onto(pairs[pair].format, TEXT, NBYTES, &bytes));
    DK_TRY_OUT(compress_onto(pairs[pair].format, TEXT, NBYTES, &bytes));
    if (damage == PADDED)
        DK_TRY_OUT(vector_append(&bytes, "\0\0\0\0junk", 8));
    if (damage == LAST_BYTE_LOST)
        bytes.count--;
    if (damage == LAST_BYTE_WRONG)
        ((unsigned char *)bytes.data)[bytes.count - 1]++;
    DK_TRY_OUT(decompress_exactly(memory, pairs[pair].codec, bytes.data, bytes.count, to, nto));
    assert_memory_equal(to, TEXT TEXT, nto);
out:
    vector_deinit(&bytes);
    return status;
}

static dk_status round_trip_all(struct memory *memory)
{
    for (size_t pair = 0; pair < NPAIRS; pair++)
        DK_TRY(round_trip(memory, pair, INTACT, 2 * NBYTES));
    return DK_OK;
}

/* Proves that members come back one after the other, and that any allocation may fail. */
static void test_round_trips(void **state)
{
    (void)state;
    fail_each_allocation(round_trip_all);
}

/* Proves that another size, a lost end and a wrong trailer are refused, also when the output is
 * full. */
static void test_damage(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    for (size_t pair = 0; pair < NPAIRS; pair++) {
        assert_int_equal(round_trip(memory, pair, INTACT, 2 * NBYTES - 1), DK_EPARSE);
        assert_int_equal(round_trip(memory, pair, INTACT, 2 * NBYTES + 1), DK_EPARSE);
        assert_int_equal(round_trip(memory, pair, LAST_BYTE_LOST, 2 * NBYTES), DK_EPARSE);
        if (pairs[pair].codec == &stream_zlib)
            assert_int_equal(round_trip(memory, pair, LAST_BYTE_WRONG, 2 * NBYTES), DK_EPARSE);
    }
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

/* Proves that bytes after the member that fills the output are ignored. */
static void test_padding(void **state)
{
    (void)state;
    struct memory *memory = memory_new(NULL, 0);
    for (size_t pair = 0; pair < NPAIRS; pair++)
        assert_int_equal(round_trip(memory, pair, PADDED, 2 * NBYTES), DK_OK);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_round_trips),
        cmocka_unit_test(test_damage),
        cmocka_unit_test(test_padding),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
