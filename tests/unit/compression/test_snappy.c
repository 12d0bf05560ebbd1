/* Proves that Snappy blocks give the bytes that the reference library finds, and that damaged ones
 * are refused exactly when it refuses them. Buffers have no slack, for the address sanitizer. */
#include "compression/block.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <snappy-c.h>

#include "base/hash.h"

#define NBYTES 3000

static size_t random_below(size_t limit)
{
    static uint64_t counter;
    return hash_u64(++counter) % limit;
}

/* Returns whether the block is valid. */
static bool compare(const char *bytes, size_t nblock, size_t nbytes)
{
    char *block = malloc(nblock), *ours = malloc(nbytes), *expected = malloc(nbytes);
    size_t nfound = nbytes;
    memcpy(block, bytes, nblock);
    bool is_valid =
        snappy_uncompress(block, nblock, expected, &nfound) == SNAPPY_OK && nfound == nbytes;
    assert_int_equal(block_decompress_snappy(block, nblock, ours, nbytes), is_valid);
    if (is_valid)
        assert_memory_equal(ours, expected, nbytes);
    const char *literal = block_snappy_literal(block, nblock, nbytes);
    if (literal) {
        assert_true(is_valid);
        assert_memory_equal(literal, expected, nbytes);
    }
    free(block);
    free(ours);
    free(expected);
    return is_valid;
}

static char *put_little_endian(char *to, size_t value, size_t nbytes)
{
    for (size_t i = 0; i < nbytes; i++)
        *to++ = (char)(value >> 8 * i);
    return to;
}

static char *put_literal(char *to, size_t length)
{
    size_t nextra = length > 60 || !random_below(8) ? 1 + random_below(4) : 0;
    *to++ = (char)((nextra ? 59 + nextra : length - 1) << 2);
    to = put_little_endian(to, length - 1, nextra);
    for (size_t i = 0; i < length; i++)
        *to++ = (char)random_below(256);
    return to;
}

static char *put_copy(char *to, size_t length, size_t offset)
{
    if (length >= 4 && length < 12 && offset < 2048 && random_below(2)) {
        *to++ = (char)(1 | (length - 4) << 2 | (offset >> 8) << 5);
        return put_little_endian(to, offset, 1);
    }
    bool is_wide = !random_below(8);
    *to++ = (char)((is_wide ? 3 : 2) | (length - 1) << 2);
    return put_little_endian(to, offset, is_wide ? 4 : 2);
}

/* Every kind of element with every length and offset, also those that no compressor writes. */
static size_t make_block(char *block, size_t nbytes)
{
    char *to = block;
    for (size_t left = nbytes; left; left >>= 7)
        *to++ = (char)((left & 127) | (left > 127 ? 128 : 0));
    for (size_t done = 0; done < nbytes;) {
        size_t length = 1 + random_below(random_below(2) ? 12 : 100);
        size_t reach = done > 70 && random_below(2) ? 70 : done;
        length = length < nbytes - done ? length : nbytes - done;
        to = !done || length > 64 || !random_below(3)
                 ? put_literal(to, length)
                 : put_copy(to, length, 1 + random_below(reach));
        done += length;
    }
    return (size_t)(to - block);
}

static void test_valid_blocks(void **state)
{
    (void)state;
    static char block[7 * NBYTES];
    for (size_t nbytes = 1; nbytes < NBYTES; nbytes++)
        assert_true(compare(block, make_block(block, nbytes), nbytes));
}

static void test_damaged_blocks(void **state)
{
    (void)state;
    static char block[7 * NBYTES];
    size_t nrefused = 0;
    for (size_t round = 0; round < 5000; round++) {
        size_t nbytes = 1 + random_below(600), nblock = make_block(block, nbytes);
        assert_false(compare(block, nblock, nbytes + 1));
        assert_false(compare(block, 1 + random_below(nblock - 1), nbytes));
        block[random_below(nblock)] = (char)(random_below(4) ? random_below(255) : 0);
        nrefused += !compare(block, nblock, nbytes);
    }
    assert_true(nrefused > 500);
}

/* Numbers as pages have them: sorted ones give runs, random ones short literals and copies. */
static void test_compressed_numbers(void **state)
{
    (void)state;
    static uint64_t numbers[NBYTES];
    static char block[12 * NBYTES];
    for (size_t round = 0; round < 300; round++) {
        size_t count = 1 + random_below(NBYTES), nblock = sizeof(block);
        for (size_t i = 0; i < count; i++)
            numbers[i] = round % 3 ? 70000 + i * (round % 7) : random_below(1000000);
        assert_int_equal(snappy_compress((char *)numbers, count * 8, block, &nblock), SNAPPY_OK);
        assert_true(compare(block, nblock, count * 8));
        block[random_below(nblock)] = (char)random_below(255);
        (void)compare(block, nblock, count * 8);
    }
}

/* Only elements that a window takes, so that steps of all sizes follow each other everywhere. */
static void test_short_elements(void **state)
{
    (void)state;
    static char block[7 * NBYTES];
    for (size_t round = 0; round < 300; round++) {
        size_t done = 64;
        char *to = put_literal(block + 2, done);
        while (done < 4 * NBYTES) {
            size_t literal = random_below(1 + round % 17),
                   length = 64 - random_below(1 + round % 60);
            if (literal)
                *to++ = (char)((literal - 1) << 2);
            for (size_t i = 0; i < literal; i++)
                *to++ = (char)random_below(256);
            *to++ = (char)(2 | (length - 1) << 2);
            to = put_little_endian(to, 16 + random_below(done - 16), 2);
            done += literal + length;
        }
        for (size_t nbytes = done; nbytes > 128; nbytes /= 2) { /* the header may claim too few */
            put_little_endian(block, (nbytes & 127) | 128 | nbytes >> 7 << 8, 2);
            assert_int_equal(compare(block, (size_t)(to - block), nbytes), nbytes == done);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_valid_blocks),
        cmocka_unit_test(test_damaged_blocks),
        cmocka_unit_test(test_compressed_numbers),
        cmocka_unit_test(test_short_elements),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
