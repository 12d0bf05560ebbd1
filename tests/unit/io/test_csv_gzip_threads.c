/* Several threads inflate one gzip file to the same bytes and errors as one does. */
#include "csv_fixture.h"

#include <pthread.h>
#include <zlib.h>

#include "io/csv/gzip_chunk.h"
#include "io/csv/read_ahead.h"
#include "support/failing_allocator.h"

#define TEXT_NBYTES ((size_t)6 << 20)
#define NTHREADS    6

static char text[TEXT_NBYTES + 64], inflated[2 * TEXT_NBYTES], packed[2 * TEXT_NBYTES];
static size_t npacked;

static int make_text(void **state)
{
    uint64_t seed = 1;
    (void)state;
    for (size_t n = 0; n < TEXT_NBYTES;)
        n += (size_t)snprintf(text + n, 64, "%llu,caf\xc3\xa9\n",
                              (unsigned long long)fixture_random(&seed));
    return 0;
}

/* Of a file that is compressed piece by piece. Z_FINISH makes each piece a member. */
struct layout {
    size_t piece_nbytes;
    int flush;
    bool mixes_blocks; /* dynamic, fixed and stored ones */
};

static const struct layout ONE_PIECE = {TEXT_NBYTES, Z_FINISH, false};

static void compress_text(struct layout layout)
{
    z_stream z = {
        .next_in = (Bytef *)text, .next_out = (Bytef *)packed, .avail_out = sizeof(packed)};
    assert_int_equal(deflateInit2(&z, 1, Z_DEFLATED, 15 + 16, 8, Z_DEFAULT_STRATEGY), Z_OK);
    for (size_t left = TEXT_NBYTES, i = 0; left; i++) {
        if (layout.mixes_blocks)
            assert_int_equal(
                deflateParams(&z, i % 4 != 3, i % 4 == 1 ? Z_FIXED : Z_DEFAULT_STRATEGY), Z_OK);
        z.avail_in = (uInt)(left < layout.piece_nbytes ? left : layout.piece_nbytes);
        left -= z.avail_in;
        if (deflate(&z, left ? layout.flush : Z_FINISH) == Z_STREAM_END)
            (void)deflateReset(&z);
    }
    npacked = sizeof(packed) - z.avail_out;
    (void)deflateEnd(&z);
}

struct stage {
    struct source_ahead *ahead;
    size_t number;
    pthread_t thread;
};

static void *run_stage(void *self)
{
    const struct stage *stage = self;
    if (stage->number)
        stage->ahead->assist(stage->ahead, stage->number - 1);
    else
        stage->ahead->advance(stage->ahead);
    return NULL;
}

struct reading {
    int32_t nthreads;
    bool is_greedy; /* reads beyond the mark, as a scan of long rows does */
    size_t nassistants;
    size_t nbytes;
    bool is_over;
    dk_error err;
};

static dk_status read_round(struct reading *reading, struct csv_input *input,
                            struct source_ahead *ahead)
{
    struct stage stages[NTHREADS];
    dk_status status = DK_OK;
    reading->nassistants = ahead->recruit(ahead, reading->nthreads);
    for (size_t i = 0; i <= reading->nassistants; i++) {
        stages[i] = (struct stage){.ahead = ahead, .number = i};
        assert_int_equal(pthread_create(&stages[i].thread, NULL, run_stage, &stages[i]), 0);
    }
    for (int more = 3 * reading->is_greedy;
         !reading->is_over && (ahead->is_ahead(ahead) || more--);) {
        size_t ngot = 0;
        status = csv_input_bytes(input, inflated + reading->nbytes, CSV_CHUNK_NBYTES, &ngot,
                                 &reading->err);
        reading->nbytes += ngot;
        reading->is_over = status != DK_OK || ngot < CSV_CHUNK_NBYTES;
    }
    for (size_t i = 0; i <= reading->nassistants; i++)
        assert_int_equal(pthread_join(stages[i].thread, NULL), 0);
    ahead->mark(ahead);
    return status;
}

static dk_status read_file(struct memory *memory, const char *path, struct reading *reading)
{
    struct csv_source *source = NULL;
    struct source_ahead *ahead = NULL;
    struct csv_input input;
    struct memory *own = memory_new(NULL, 0);
    assert_int_equal(csv_source_open(own, NULL, &path, 1, NULL, &source, NULL), DK_OK);
    dk_status status = csv_input_open(&input, memory, source, source->files, 0, &reading->err);
    if (status == DK_OK)
        status = csv_ahead_open(&input, &ahead);
    while (status == DK_OK && !reading->is_over)
        status = read_round(reading, &input, ahead);
    csv_input_close(&input);
    csv_source_unref(source);
    memory_close(own);
    assert_true(status != DK_OK ||
                (reading->nbytes == TEXT_NBYTES && memcmp(inflated, text, TEXT_NBYTES) == 0));
    return status;
}

/* A chunk from the middle has markers, which the bytes before it resolve. */
static void test_chunk(void **state)
{
    static uint16_t symbols[GZIP_CHUNK_SYMBOLS];
    struct fixture *fixture = *state;
    struct gzip_chunk chunk = {8000000, 9000000, symbols, 0};
    size_t nmarkers = 0;
    compress_text(ONE_PIECE);
    FILE *file = fopen(fixture_write_bytes(fixture, "a.gz", packed, npacked), "rb");
    gzip_chunk_inflate(&chunk, fixture->memory, (struct fs_input){.fd = fileno(file)});
    assert_int_equal(fclose(file), 0);
    assert_true(chunk.end_bit >= 9000000 && chunk.count > DEFLATE_WINDOW);

    z_stream z = {.next_in = (Bytef *)packed,
                  .avail_in = (uInt)(chunk.begin_bit / 8 + 1),
                  .next_out = (Bytef *)inflated,
                  .avail_out = TEXT_NBYTES};
    assert_int_equal(inflateInit2(&z, 15 + 16), Z_OK);
    assert_int_equal(inflate(&z, Z_NO_FLUSH), Z_OK);
    const char *wanted = text + z.total_out, *window = wanted - DEFLATE_WINDOW;
    (void)inflateEnd(&z);
    for (size_t i = 0; i < chunk.count; i++) {
        uint16_t symbol = symbols[DEFLATE_WINDOW + i];
        bool is_marker = symbol >= GZIP_FIRST_MARKER;
        assert_int_equal(is_marker ? window[symbol - GZIP_FIRST_MARKER] : (char)symbol, wanted[i]);
        nmarkers += is_marker;
    }
    assert_true(nmarkers > 0);
}

/* Bytes of very different frequencies get long code words; matches have all lengths and distances.
 */
static size_t compress_sample(uint64_t *seed, uint8_t *sample, size_t nbytes, int kind)
{
    for (size_t i = 0, left = 0, distance = 0; i<nbytes; i++, left -= left> 0) {
        uint64_t random = fixture_random(seed);
        if (i && !left && random >> 59 == 0) {
            left = random % 300;
            distance = 1 + (fixture_random(seed) % i >> random % 13);
        }
        sample[i] = left ? sample[i - distance] : (uint8_t)(17 * __builtin_ctzll(random));
    }
    z_stream z = {.next_in = sample,
                  .avail_in = (uInt)nbytes,
                  .next_out = (Bytef *)packed,
                  .avail_out = sizeof(packed)};
    assert_int_equal(deflateInit2(&z, kind ? 4 : 0, Z_DEFLATED, -15, 9,
                                  kind == 1 ? Z_FIXED : Z_DEFAULT_STRATEGY),
                     Z_OK);
    assert_int_equal(deflate(&z, Z_SYNC_FLUSH), Z_OK);
    (void)deflateEnd(&z);
    return z.total_out;
}

/* Whether the first block of `packed` is accepted. Buffers are exact, for the sanitizer. */
static bool decode_like_zlib(size_t nbytes, size_t room)
{
    static const Bytef zeros[DEFLATE_WINDOW];
    uint8_t *bytes = memcpy(calloc(nbytes + DEFLATE_SLACK, 1), packed, nbytes);
    uint16_t *symbols = calloc(DEFLATE_WINDOW + room, sizeof(*symbols)),
             *out = symbols + DEFLATE_WINDOW;
    struct deflate_stream stream = {bytes, 0, 8 * nbytes, out, out + room};
    z_stream z = {.next_in = bytes,
                  .avail_in = (uInt)nbytes,
                  .next_out = (Bytef *)inflated,
                  .avail_out = TEXT_NBYTES};
    bool is_accepted = deflate_decode_block(&stream), is_same = true;
    if (is_accepted) {
        assert_int_equal(inflateInit2(&z, -15), Z_OK);
        assert_int_equal(inflateSetDictionary(&z, zeros, DEFLATE_WINDOW), Z_OK);
        assert_int_equal(inflate(&z, Z_BLOCK), Z_OK);
        assert_int_equal(z.total_out, stream.out - out);
        assert_int_equal(8 * z.total_in - (z.data_type - 128), stream.bit);
        (void)inflateEnd(&z);
    }
    for (size_t i = 0; i < z.total_out; i++)
        is_same &= out[i] == (uint8_t)inflated[i];
    assert_true(is_same);
    free(symbols);
    free(bytes);
    return is_accepted;
}

/* Stored, fixed and dynamic blocks, whole, cut off, and with a wrong bit. */
static void test_blocks_against_zlib(void **state)
{
    static uint8_t sample[50000];
    uint64_t seed = 2;
    (void)state;
    for (int round = 0; round < 12; round++) {
        size_t nbytes = compress_sample(&seed, sample, sizeof(sample), round % 4);
        assert_true(decode_like_zlib(nbytes, 2 * sizeof(sample)));
        assert_false(decode_like_zlib(nbytes, fixture_random(&seed) % sizeof(sample)));
        for (int i = 0; i < 100; i++) {
            size_t at = fixture_random(&seed) % (i % 3 ? 60 : nbytes - 8);
            assert_false(decode_like_zlib(at, 2 * sizeof(sample)));
            packed[at] ^= (char)(1 << i % 8);
            decode_like_zlib(nbytes, 2 * sizeof(sample));
            packed[at] ^= (char)(1 << i % 8);
        }
    }
}

static void test_layouts(void **state)
{
    struct fixture *fixture = *state;
    const struct layout layouts[] = {ONE_PIECE,
                                     {1500000, Z_FINISH, false},
                                     {65000, Z_FINISH, false},
                                     {131072, Z_SYNC_FLUSH, false},
                                     {300000, Z_BLOCK, true}};
    for (size_t i = 0; i < sizeof(layouts) / sizeof(*layouts); i++) {
        compress_text(layouts[i]);
        const char *path = fixture_write_bytes(fixture, "a.gz", packed, npacked);
        for (int is_greedy = 0; is_greedy < 2; is_greedy++) {
            struct reading reading = {.nthreads = NTHREADS, .is_greedy = is_greedy};
            assert_int_equal(read_file(fixture->memory, path, &reading), DK_OK);
            assert_int_equal(reading.nassistants, NTHREADS - 2);
        }
    }
}

static void expect_same_error(struct fixture *fixture, size_t nbytes)
{
    struct reading alone = {.nthreads = 2}, assisted = {.nthreads = NTHREADS};
    const char *path = fixture_write_bytes(fixture, "a.gz", packed, nbytes);
    assert_int_equal(read_file(fixture->memory, path, &alone), DK_EPARSE);
    assert_int_equal(read_file(fixture->memory, path, &assisted), DK_EPARSE);
    assert_true(!alone.nassistants && assisted.nassistants);
    assert_string_equal(assisted.err.message, alone.err.message);
}

/* In the length, the checksum, the last block and the chunks. */
static void test_damage(void **state)
{
    const size_t from_end[] = {1, 8, 100, 300000};
    compress_text(ONE_PIECE);
    for (size_t i = 0; i < sizeof(from_end) / sizeof(*from_end); i++) {
        expect_same_error(*state, npacked - from_end[i]);
        packed[npacked - from_end[i]] ^= 0x55;
        expect_same_error(*state, npacked);
        packed[npacked - from_end[i]] ^= 0x55;
    }
}

/* The allocations up to the end of the first round; later rounds repeat these. */
static void test_out_of_memory(void **state)
{
    compress_text(ONE_PIECE);
    const char *path = fixture_write_bytes(*state, "a.gz", packed, npacked);
    for (int n = 1; n <= 20; n++) {
        struct failing_allocator failing = {0};
        struct memory *memory = memory_new(&(dk_allocator){failing_allocator_resize, &failing}, 0);
        atomic_store(&failing.left, n);
        dk_status status = read_file(memory, path, &(struct reading){.nthreads = NTHREADS});
        assert_true(status == DK_OK || status == DK_ENOMEM);
        assert_int_equal(atomic_load(&failing.left), 0);
        assert_int_equal(memory_use(memory).current, 0);
        memory_close(memory);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_blocks_against_zlib),
        fixture_test(test_chunk),
        fixture_test(test_layouts),
        fixture_test(test_damage),
        fixture_test(test_out_of_memory),
    };
#ifdef __SANITIZE_THREAD__ /* under which the others take a minute, with the same threads */
    cmocka_set_test_filter("test_layouts");
#endif
    return cmocka_run_group_tests(tests, make_text, NULL);
}
