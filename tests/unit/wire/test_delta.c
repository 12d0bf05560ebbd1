/* Delta encoding gives every byte back, shrinks integers, and refuses damaged input. */
#include "support/failing.h"

#include <string.h>

#include "base/hash.h"
#include "wire/delta.h"

#define NWORDS 1000

static const struct frame_limits roomy = {100, 1 << 20};

static void fill(uint64_t *words, int nbits)
{
    for (uint64_t i = 0; i < NWORDS; i++)
        words[i] = (nbits ? hash_u64(i + 1) >> (64 - nbits) : 0) - 3; /* some are negative */
}

static char *encode(const struct wire_bytes *frames, size_t count, size_t *nbytes)
{
    *nbytes = delta_nbytes(frames, count);
    char *bytes = malloc(*nbytes);
    assert_true(delta_encode(frames, count, bytes, *nbytes));
    return bytes;
}

static dk_status round_trip(struct memory *memory, int nbits)
{
    uint64_t words[NWORDS];
    const char *data = (const char *)words;
    const struct wire_bytes frames[] = {
        {data, 5}, {NULL, 0}, {data + 1, 333}, {data, sizeof(words)}};
    struct frames back;
    size_t nbytes;
    fill(words, nbits);
    char *bytes = encode(frames, 4, &nbytes);
    dk_status status = delta_decode(memory, (struct wire_bytes){bytes, nbytes}, roomy, &back);
    free(bytes);
    if (status != DK_OK)
        return status;
    assert_int_equal(back.count, 4);
    for (size_t i = 0; i < 4; i++) {
        assert_int_equal(back.list[i].nbytes, frames[i].nbytes);
        assert_int_equal((uintptr_t)back.list[i].data % 8, 0);
        assert_memory_equal(back.list[i].data, frames[i].data, frames[i].nbytes);
    }
    frames_deinit(&back);
    return DK_OK;
}

static dk_status round_trip_each_width(struct memory *memory)
{
    dk_status status = DK_OK;
    for (int nbits = 0; nbits <= 64 && status == DK_OK; nbits += 4)
        status = round_trip(memory, nbits);
    return status;
}

static void test_round_trip(void **state)
{
    (void)state;
    fail_each_allocation(round_trip_each_width);
}

/* Proves that only what shrinks is encoded, and that bytes which change meanwhile are noticed. */
static void test_sizes(void **state)
{
    (void)state;
    uint64_t words[NWORDS];
    const struct wire_bytes frame = {(const char *)words, sizeof(words)};
    size_t nbytes;
    fill(words, 15);
    char *bytes = encode(&frame, 1, &nbytes);
    assert_true(delta_pays(&frame, 1));
    assert_in_range(nbytes, 2 * NWORDS, 2 * NWORDS + NWORDS / 5);
    fill(words, 64);
    assert_false(delta_pays(&frame, 1));
    assert_false(delta_encode(&frame, 1, bytes, nbytes));
    free(bytes);
}

static void test_damage(void **state)
{
    (void)state;
    uint64_t words[NWORDS];
    struct memory *memory = memory_new(NULL, 0);
    struct frames back;
    size_t nbytes;
    fill(words, 20);
    char *bytes = encode(&(struct wire_bytes){(const char *)words, 500}, 1, &nbytes);
    const struct wire_bytes whole = {bytes, nbytes};
    assert_int_equal(delta_decode(memory, whole, (struct frame_limits){1, 499}, &back), DK_EPARSE);
    for (size_t i = 0; i < nbytes; i++) {
        assert_int_equal(delta_decode(memory, (struct wire_bytes){bytes, i}, roomy, &back),
                         DK_EPARSE);
        bytes[i] = (char)~bytes[i];
        if (delta_decode(memory, whole, roomy, &back) == DK_OK)
            frames_deinit(&back);
        bytes[i] = (char)~bytes[i];
    }
    free(bytes);
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_round_trip),
        cmocka_unit_test(test_sizes),
        cmocka_unit_test(test_damage),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
