#include "column/kernels/join/join.h"

#include <inttypes.h>
#include <unistd.h>

#include "base/memory_hard_budget.h"

/* Most bytes that the numbers of joined rows may take. Where somebody has set a budget, data may be
 * several times as large. A small budget, or a worker's, decides only what spills, so the machine
 * counts. */
static int64_t most_nbytes(const struct memory *memory)
{
    int64_t budget = atomic_load_explicit(&memory->budget, memory_order_relaxed);
    int64_t half_machine = (int64_t)sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE) / 2;
    if (memory_has_hard_budget(memory))
        return half_machine;
    bool is_asked_for = atomic_load_explicit(&memory->is_asked_for, memory_order_relaxed);
    if (!is_asked_for || budget >= INT64_MAX / 4)
        return budget;
    return 4 * budget > half_machine ? 4 * budget : half_machine;
}

static dk_status refuse_rows(int64_t nrows, dk_error *err)
{
    error_set(
        err, DK_ENOMEM,
        "joining gives %" PRId64
        " rows in one partition, which do not fit into memory: keys are repeated on both sides. "
        "Drop duplicates or aggregate one side first, or join on more keys. If all these rows are "
        "meant, repartition the left side or raise the memory budget",
        nrows);
    return DK_ENOMEM;
}

dk_status joined_check_nrows(const struct memory *memory, int64_t nrows, dk_error *err)
{
    const int64_t width = 2 * sizeof(int64_t);
    bool is_possible =
        nrows < atomic_load(&memory->budget) / width || nrows < most_nbytes(memory) / width;
    return is_possible ? DK_OK : refuse_rows(nrows, err);
}

dk_status joined_init(struct joined *out, struct memory *memory, int64_t nrows, dk_error *err)
{
    *out = (struct joined){.memory = memory};
    DK_TRY(joined_check_nrows(memory, nrows, err));
    out->nrows = nrows;
    out->ours = memory_alloc_bulk(memory, (size_t)nrows * sizeof(*out->ours));
    out->theirs = memory_alloc_bulk(memory, (size_t)nrows * sizeof(*out->theirs));
    if (out->ours && out->theirs)
        return DK_OK;
    joined_deinit(out);
    return refuse_rows(nrows, err);
}

void joined_deinit(struct joined *joined)
{
    size_t nbytes = (size_t)joined->nrows * sizeof(int64_t);
    memory_free(joined->memory, joined->ours, nbytes);
    memory_free(joined->memory, joined->theirs, nbytes);
    *joined = (struct joined){.memory = joined->memory};
}

/* ---- a whole partition against a hash table ---- */

#define PAIRS_BLOCK 1024

static bool keeps_row(enum join_kind kind, int32_t id)
{
    return kind == JOIN_KEEP || (id == NO_MATCH) == (kind == JOIN_ANTI);
}

static int64_t count_joined(const struct join_table *table, const int32_t *ids, int64_t nrows,
                            enum join_kind kind)
{
    bool expands = kind == JOIN_INNER || kind == JOIN_KEEP;
    int64_t count = expands ? join_table_count(table, ids, nrows) : nrows;
    for (int64_t i = 0; i < nrows; i++)
        count -= !keeps_row(kind, ids[i]);
    return count;
}

/* A semi-join has the first match of a row only. */
static void write_tested(const struct join_table *table, const int32_t *ids, int64_t nrows,
                         enum join_kind kind, struct joined *out)
{
    for (int64_t i = 0, n = 0; i < nrows; i++) {
        if (!keeps_row(kind, ids[i]))
            continue;
        out->ours[n] = i;
        out->theirs[n++] = join_table_first_row(table, ids[i]);
    }
}

/* The cursor counts rows in 32 bits, so it gets the ids block by block. */
static void write_pairs(const struct join_table *table, const int32_t *ids, int64_t nrows,
                        enum join_kind kind, struct joined *out)
{
    int32_t probe_rows[PAIRS_BLOCK], build_rows[PAIRS_BLOCK];
    for (int64_t start = 0, n = 0; start < nrows; start += PAIRS_BLOCK) {
        struct join_cursor cursor = {.ids = ids + start};
        cursor.nrows = nrows - start < PAIRS_BLOCK ? nrows - start : PAIRS_BLOCK;
        while (cursor.row < cursor.nrows) {
            int64_t count = join_table_expand(table, &cursor, PAIRS_BLOCK, probe_rows, build_rows);
            for (int64_t i = 0; i < count; i++) {
                if (!keeps_row(kind, cursor.ids[probe_rows[i]]))
                    continue;
                out->ours[n] = start + probe_rows[i];
                out->theirs[n++] = build_rows[i];
            }
        }
    }
}

static bool has_each_row_once(const struct joined *joined, int64_t nrows)
{
    bool has = joined->nrows == nrows;
    for (int64_t i = 0; has && i < nrows; i++)
        has = joined->ours[i] == i;
    return has;
}

dk_status join_probe(const struct join_table *table, const struct view *keys, enum join_kind kind,
                     struct joined *out, dk_error *err)
{
    struct memory *memory = table->directory->memory;
    int64_t nrows = keys->nrows;
    int32_t *ids = memory_alloc(memory, (size_t)nrows * sizeof(*ids));
    *out = (struct joined){.memory = memory};
    if (!ids)
        return error_nomem(err);
    join_table_find(table, keys, ids);
    dk_status status = joined_init(out, memory, count_joined(table, ids, nrows, kind), err);
    if (status == DK_OK)
        (kind == JOIN_SEMI || kind == JOIN_ANTI ? write_tested : write_pairs)(table, ids, nrows,
                                                                              kind, out);
    memory_free(memory, ids, (size_t)nrows * sizeof(*ids));
    if (status == DK_OK && has_each_row_once(out, nrows)) {
        memory_free(memory, out->ours, (size_t)nrows * sizeof(*out->ours));
        out->ours = NULL;
    }
    return status;
}
