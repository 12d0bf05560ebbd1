/* Building the hash table of a join. Threads share the work by chunks of rows, and by radix
 * partitions of the slots. */
#include <inttypes.h>
#include <string.h>

#include "column/kernels/hash/hash_table.h"
#include "column/kernels/hash/key_words.h"
#include "column/kernels/join/join_table_layout.h"

_Static_assert(WORDS_BLOCK <= KEY_BLOCK, "hash_block() takes a whole block");

#define CHUNK_ROWS 65536
/* A bitmap takes two bits for each possible key. Slots and the key itself take 128 a row or more.
 */
#define BITMAP_KEYS_PER_ROW 128
#define BITMAP_KEYS_ALWAYS  65536
/* The slots of so many rows fit the second-level cache. */
#define PARTITION_ROWS 65536
/* Small tables are nearly empty, so that most probes end at their first slot. */
#define SPARSE_SLOTS_PER_ROW 16
#define SPARSE_SLOTS_MAX     65536

/* What a thread has found in its rows. */
struct chunk {
    int64_t min; /* of the key column that is being measured; above `max`: all are null */
    int64_t max;
    bool has_null;
    uint64_t first_word;
    uint64_t last_word;
    bool ascends;
};

struct build {
    struct memory *memory;
    const struct build_threads *threads;
    struct join_table *table;
    struct directory *directory; /* that of the table, to be written */
    struct view keys[JOIN_KEYS_MAX];
    const struct view *measured;
    int32_t nkeys;
    int64_t nrows;
    size_t nchunks;
    struct chunk *chunks;
    int32_t *ids; /* of each row; NULL: not needed */
    bool ids_ascend;
    int64_t ndistinct;
    /* ---- for slots ---- */
    uint64_t *hashes;
    uint32_t *positions;   /* in `partitioned`, for each chunk and partition */
    uint32_t *partitioned; /* the rows, partition by partition */
};

static void run_parts(struct build *build, size_t nparts, void (*part)(void *arg, size_t i))
{
    if (build->threads) {
        build->threads->run(build->threads->self, nparts, part, build);
        return;
    }
    for (size_t i = 0; i < nparts; i++)
        part(build, i);
}

static int64_t chunk_begin(size_t chunk)
{
    return (int64_t)chunk * CHUNK_ROWS;
}

static int64_t chunk_end(const struct build *build, size_t chunk)
{
    return chunk + 1 < build->nchunks ? chunk_begin(chunk + 1) : build->nrows;
}

static int64_t block_nrows(int64_t start, int64_t end)
{
    return end - start < WORDS_BLOCK ? end - start : WORDS_BLOCK;
}

/* Its values are not written yet. */
static void *new_column(struct memory *memory, dk_type type, size_t nbytes, struct column **out)
{
    void *data = memory_alloc_bulk(memory, nbytes);
    struct buffer *buffer = data ? buffer_adopt(memory, data, nbytes) : NULL;
    int64_t nrows = (int64_t)(nbytes / type_nbytes(type));
    *out = buffer ? column_new(memory, type, nrows, buffer, NULL, NULL, NULL) : NULL;
    return *out ? data : NULL;
}

static uint64_t *entries_of(const struct build *build)
{
    return (void *)(build->directory->ranges + build->nkeys);
}

/* ---- the kind of the directory ---- */

static void measure_chunk(void *arg, size_t number)
{
    const struct build *build = arg;
    const struct view *key = build->measured;
    int64_t values[WORDS_BLOCK], min = INT64_MAX, max = INT64_MIN, end = chunk_end(build, number);
    bool has_null = false;
    for (int64_t start = chunk_begin(number); start < end; start += WORDS_BLOCK) {
        int64_t nrows = block_nrows(start, end);
        keys_widen(key, start, nrows, values);
        for (int64_t i = 0; i < nrows; i++) {
            bool is_null = view_is_null(key, start + i);
            has_null |= is_null;
            min = !is_null && values[i] < min ? values[i] : min;
            max = !is_null && values[i] > max ? values[i] : max;
        }
    }
    build->chunks[number] = (struct chunk){.min = min, .max = max, .has_null = has_null};
}

/* False: the values and the null do not fit 64 bits. */
static bool measure_key(struct build *build, const struct view *key, struct packed_range *out)
{
    int64_t min = INT64_MAX, max = INT64_MIN;
    bool has_null = false;
    build->measured = key;
    run_parts(build, build->nchunks, measure_chunk);
    for (const struct chunk *chunk = build->chunks; chunk < build->chunks + build->nchunks;
         chunk++) {
        min = chunk->min < min ? chunk->min : min;
        max = chunk->max > max ? chunk->max : max;
        has_null |= chunk->has_null;
    }
    uint64_t span = (uint64_t)max - (uint64_t)min, count = min <= max ? span + 1 : 0;
    *out = (struct packed_range){(uint64_t)min, count, count + has_null};
    return min > max || span < UINT64_MAX - 1;
}

/* Whether the keys can be packed, and into how many words. */
static bool measure_keys(struct build *build, struct packed_range *ranges, uint64_t *nwords)
{
    *nwords = 1;
    for (int32_t k = 0; k < build->nkeys; k++) {
        if (!key_is_packable(build->keys[k].type))
            return false;
    }
    for (int32_t k = 0; k < build->nkeys; k++) {
        if (!measure_key(build, &build->keys[k], &ranges[k]) ||
            __builtin_mul_overflow(*nwords, ranges[k].radix, nwords))
            return false;
    }
    return true;
}

/* Half of the slots at least are free, so that probes are short. */
static uint64_t slots_per_row(int64_t nrows)
{
    int64_t count = SPARSE_SLOTS_MAX / (nrows + 1);
    return count < 2 ? 2 : count < SPARSE_SLOTS_PER_ROW ? (uint64_t)count : SPARSE_SLOTS_PER_ROW;
}

static dk_status new_directory(struct build *build)
{
    struct packed_range ranges[JOIN_KEYS_MAX] = {{0}};
    uint64_t nrows = (uint64_t)build->nrows, nwords = 0;
    struct directory header = {.nrows = nrows, .nids = nrows, .nkeys = (uint64_t)build->nkeys};
    if (measure_keys(build, ranges, &nwords) &&
        nwords <= BITMAP_KEYS_ALWAYS + BITMAP_KEYS_PER_ROW * nrows) {
        header.kind = DIRECTORY_BITMAP;
        header.nentries = nwords / BLOCK_BITS + 1;
    } else {
        uint64_t count = nrows / PARTITION_ROWS + 1;
        header.kind = DIRECTORY_HASHED;
        header.npartitions = count = count < HASH_PARTITIONS_MAX ? count : HASH_PARTITIONS_MAX;
        header.nentries = count + 1 + (slots_per_row(build->nrows) * nrows + count + 1) / 2;
    }
    build->directory =
        new_column(build->memory, DK_INT64, directory_nbytes(&header), &build->table->directory);
    if (!build->directory)
        return DK_ENOMEM;
    *build->directory = header;
    memcpy(build->directory->ranges, ranges, header.nkeys * sizeof(*ranges));
    return DK_OK;
}

/* ---- the bitmap ---- */

/* Reading first keeps duplicates from taking the cache line away from other threads. */
static inline void set_bits(_Atomic uint64_t *block, uint64_t bits)
{
    if (bits & ~atomic_load_explicit(block, memory_order_relaxed))
        atomic_fetch_or_explicit(block, bits, memory_order_relaxed);
}

/* Neighbours in one block are set together. */
static void mark_chunk(void *arg, size_t number)
{
    const struct build *build = arg;
    _Atomic uint64_t *blocks = (void *)entries_of(build);
    struct chunk *chunk = &build->chunks[number];
    uint64_t words[WORDS_BLOCK], last = 0, bits = 0;
    int64_t end = chunk_end(build, number);
    bool ascends = true;
    for (int64_t start = chunk_begin(number); start < end; start += WORDS_BLOCK) {
        int64_t nrows = block_nrows(start, end);
        keys_pack(build->directory, build->keys, start, nrows, words);
        if (start == chunk_begin(number))
            chunk->first_word = words[0];
        for (int64_t i = 0; i < nrows; i++) {
            if (words[i] / BLOCK_BITS != last / BLOCK_BITS) {
                set_bits(&blocks[last / BLOCK_BITS], bits);
                bits = 0;
            }
            ascends &= last <= words[i];
            last = words[i];
            bits |= (uint64_t)1 << last % BLOCK_BITS;
        }
    }
    set_bits(&blocks[last / BLOCK_BITS], bits);
    chunk->last_word = last;
    chunk->ascends = ascends;
}

static void fill_bitmap(struct build *build)
{
    uint64_t *blocks = entries_of(build), nids = 0;
    memset(blocks, 0, build->directory->nentries * sizeof(*blocks));
    run_parts(build, build->nchunks, mark_chunk);
    for (uint64_t i = 0; i < build->directory->nentries; i++) {
        uint32_t count = count_bits((uint32_t)blocks[i]);
        blocks[i] |= nids << BLOCK_BITS;
        nids += count;
    }
    build->directory->nids = nids;
    build->ndistinct = (int64_t)nids;
    build->ids_ascend = true;
    for (size_t i = 0; i < build->nchunks; i++) {
        const struct chunk *chunk = &build->chunks[i];
        build->ids_ascend &= chunk->ascends && (!i || chunk[-1].last_word <= chunk->first_word);
    }
}

static void find_ids_of_chunk(void *arg, size_t number)
{
    const struct build *build = arg;
    struct view keys[JOIN_KEYS_MAX];
    int64_t begin = chunk_begin(number);
    for (int32_t k = 0; k < build->nkeys; k++)
        keys[k] = view_slice(&build->keys[k], begin, chunk_end(build, number) - begin);
    join_table_find(build->table, keys, build->ids + begin);
}

/* ---- the slots ---- */

static void hash_chunk(void *arg, size_t number)
{
    const struct build *build = arg;
    uint32_t npartitions = (uint32_t)build->directory->npartitions;
    uint32_t *counts = build->positions + number * npartitions;
    int64_t end = chunk_end(build, number);
    for (int64_t start = chunk_begin(number); start < end; start += WORDS_BLOCK) {
        int64_t nrows = block_nrows(start, end);
        hash_block(build->keys, build->nkeys, start, nrows, build->hashes + start);
        for (int64_t i = start; i < start + nrows; i++)
            counts[hash_partition_of(build->hashes[i], npartitions)]++;
    }
}

/* Turns the counts into positions, and gives each partition the slots for its rows. */
static void size_partitions(struct build *build)
{
    size_t npartitions = build->directory->npartitions;
    uint64_t *starts = entries_of(build);
    uint32_t position = 0;
    starts[build->directory->nentries - 1] = 0; /* half of it may be no slot */
    starts[0] = 0;
    for (size_t partition = 0; partition < npartitions; partition++) {
        for (size_t chunk = 0; chunk < build->nchunks; chunk++) {
            uint32_t *at = &build->positions[chunk * npartitions + partition], count = *at;
            *at = position;
            position += count;
        }
        starts[partition + 1] = slots_per_row(build->nrows) * position + partition + 1;
    }
}

/* Afterwards the positions of the last chunk are the ends of the partitions. */
static void scatter_chunk(void *arg, size_t number)
{
    const struct build *build = arg;
    uint32_t npartitions = (uint32_t)build->directory->npartitions;
    uint32_t *positions = build->positions + number * npartitions;
    for (int64_t i = chunk_begin(number), end = chunk_end(build, number); i < end; i++)
        build->partitioned[positions[hash_partition_of(build->hashes[i], npartitions)]++] =
            (uint32_t)i;
}

static void insert_partition(void *arg, size_t number)
{
    const struct build *build = arg;
    size_t npartitions = build->directory->npartitions;
    const uint32_t *ends = build->positions + (build->nchunks - 1) * npartitions;
    uint64_t *starts = entries_of(build);
    uint32_t *slots = (void *)(starts + npartitions + 1), first = number ? ends[number - 1] : 0;
    hash_table_insert(build->keys, build->nkeys, build->partitioned + first, ends[number] - first,
                      build->hashes, slots + starts[number], starts[number + 1] - starts[number],
                      (uint32_t *)build->ids);
}

static dk_status fill_slots(struct build *build)
{
    struct memory *memory = build->memory;
    size_t nrows = (size_t)build->nrows, npartitions = build->directory->npartitions;
    size_t positions_nbytes = build->nchunks * npartitions * sizeof(*build->positions);
    build->hashes = memory_alloc_bulk(memory, nrows * sizeof(*build->hashes));
    build->partitioned = memory_alloc_bulk(memory, nrows * sizeof(*build->partitioned));
    build->positions = memory_calloc(memory, positions_nbytes);
    dk_status status = build->hashes && build->partitioned && build->positions ? DK_OK : DK_ENOMEM;
    if (status == DK_OK) {
        run_parts(build, build->nchunks, hash_chunk);
        size_partitions(build);
        run_parts(build, build->nchunks, scatter_chunk);
        run_parts(build, npartitions, insert_partition);
        for (int64_t i = 0; i < build->nrows; i++)
            build->ndistinct += build->ids[i] == i;
    }
    memory_free(memory, build->positions, positions_nbytes);
    memory_free(memory, build->partitioned, nrows * sizeof(*build->partitioned));
    memory_free(memory, build->hashes, nrows * sizeof(*build->hashes));
    return status;
}

/* ---- the rows of each id ---- */

static void place_unique_rows(void *arg, size_t number)
{
    const struct build *build = arg;
    int32_t *rows = build->table->rows->data->data;
    for (int64_t i = chunk_begin(number), end = chunk_end(build, number); i < end; i++)
        rows[build->ids[i]] = (int32_t)i;
}

/* A counting sort from the back, which leaves each start where its rows begin. */
static void sort_rows_by_id(const struct build *build, int32_t *starts, int32_t *rows)
{
    size_t nids = build->directory->nids;
    const int32_t *ids = build->ids;
    memset(starts, 0, (nids + 1) * sizeof(*starts));
    for (int64_t i = 0; i < build->nrows; i++)
        starts[ids[i]]++;
    for (size_t id = 0; id < nids; id++)
        starts[id + 1] += starts[id];
    for (int64_t i = build->nrows - 1; i >= 0; i--) {
        int32_t position = --starts[ids[i]];
        if (rows)
            rows[position] = (int32_t)i;
    }
}

static dk_status list_rows(struct build *build)
{
    struct join_table *table = build->table;
    size_t rows_nbytes = (size_t)build->nrows * sizeof(int32_t);
    size_t starts_nbytes = (build->directory->nids + 1) * sizeof(int32_t);
    int32_t *rows = NULL;
    if (!build->ids_ascend) {
        rows = new_column(build->memory, DK_INT32, rows_nbytes, &table->rows);
        if (!rows)
            return DK_ENOMEM;
    }
    if (build->ndistinct == build->nrows) {
        run_parts(build, build->nchunks, place_unique_rows);
        return DK_OK;
    }
    int32_t *starts = new_column(build->memory, DK_INT32, starts_nbytes, &table->starts);
    if (!starts)
        return DK_ENOMEM;
    sort_rows_by_id(build, starts, rows);
    return DK_OK;
}

/* ---- all of it ---- */

static dk_status new_ids(struct build *build)
{
    build->ids = memory_alloc_bulk(build->memory, (size_t)build->nrows * sizeof(*build->ids));
    return build->ids ? DK_OK : DK_ENOMEM;
}

/* No rows are listed where each id is its only row. */
static dk_status build_table(struct build *build, bool lists_rows)
{
    DK_TRY(new_directory(build));
    if (build->directory->kind != DIRECTORY_BITMAP) {
        DK_TRY(new_ids(build));
        DK_TRY(fill_slots(build));
        return lists_rows && build->ndistinct < build->nrows ? list_rows(build) : DK_OK;
    }
    fill_bitmap(build);
    if (!lists_rows || (build->ids_ascend && build->ndistinct == build->nrows))
        return DK_OK;
    DK_TRY(new_ids(build));
    run_parts(build, build->nchunks, find_ids_of_chunk);
    return list_rows(build);
}

dk_status join_table_build(struct memory *memory, struct column *const *keys, int32_t nkeys,
                           const struct join_build_options *options, struct join_table *out,
                           dk_error *err)
{
    struct build build = {.memory = memory, .threads = options->threads, .table = out};
    *out = (struct join_table){.keys = keys};
    build.nkeys = nkeys;
    build.nrows = keys[0]->view.nrows;
    if (build.nrows > JOIN_BUILD_ROWS_MAX)
        return error_set(err, DK_EOVERFLOW,
                         "the build side of a join has %" PRId64
                         " rows, and a hash table holds %d: "
                         "pass broadcast=False (in C: .exchange = true) to shuffle both sides",
                         build.nrows, JOIN_BUILD_ROWS_MAX);
    for (int32_t k = 0; k < nkeys; k++)
        build.keys[k] = keys[k]->view;
    build.nchunks = (size_t)(build.nrows / CHUNK_ROWS + (build.nrows % CHUNK_ROWS || !build.nrows));
    build.chunks = memory_calloc(memory, build.nchunks * sizeof(*build.chunks));
    dk_status status = build.chunks ? build_table(&build, !options->only_tests_keys) : DK_ENOMEM;
    memory_free(memory, build.ids, (size_t)build.nrows * sizeof(*build.ids));
    memory_free(memory, build.chunks, build.nchunks * sizeof(*build.chunks));
    if (status == DK_OK)
        return DK_OK;
    join_table_deinit(out);
    return error_nomem(err);
}

void join_table_deinit(struct join_table *table)
{
    column_unref(table->directory);
    column_unref(table->starts);
    column_unref(table->rows);
    *table = (struct join_table){0};
}
