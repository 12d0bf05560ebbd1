#include "frame/ops/shuffle/buckets.h"

#include "column/kernels/hash/hash_table.h"
#include "column/kernels/hash/key_words.h"
#include "column/kernels/hash/radix_partition.h"
#include "column/kernels/sort/arrange.h"
#include "column/kernels/sort/row_key.h"

dk_status rows_to_shuffle(dk_table *table, bool keeps_index, struct column *last, dk_table **out)
{
    size_t nbytes = ((size_t)table->ncolumns + 1) * sizeof(struct column *);
    struct column **columns = memory_alloc(table->memory, nbytes);
    struct column *index = keeps_index ? table_index_column(table) : NULL;
    dk_status status = DK_ENOMEM;
    if (columns && (index || !keeps_index)) {
        for (int32_t i = 0; i < table->ncolumns; i++)
            columns[i] = table->columns[i];
        columns[table->ncolumns] = last;
        status = table_new_indexed(table->memory, table->nrows, table->ncolumns + (last != NULL),
                                   NULL, columns, index ? table->index_fields : INDEX_UNNAMED,
                                   index, false, out);
    }
    column_unref(index);
    memory_free(table->memory, columns, nbytes);
    return status;
}

static void hash_keys(const struct view *keys, int32_t nkeys, int64_t nbuckets, uint32_t *buckets)
{
    uint64_t hashes[KEY_BLOCK];
    for (int64_t start = 0; start < keys->nrows; start += KEY_BLOCK) {
        int64_t nrows = keys->nrows - start < KEY_BLOCK ? keys->nrows - start : KEY_BLOCK;
        hash_block(keys, nkeys, start, nrows, hashes);
        for (int64_t i = 0; i < nrows; i++)
            buckets[start + i] = hash_partition_of(key_word_mix(hashes[i]), (uint32_t)nbuckets);
    }
}

void hash_buckets(const dk_table *table, int32_t nkeys, int64_t nbuckets, uint32_t *buckets)
{
    struct view keys[ROW_KEY_MAX] = {{.nrows = table->nrows}};
    for (int32_t i = 0; i < nkeys; i++)
        keys[i] = table->columns[i]->view;
    hash_keys(keys, nkeys, nbuckets, buckets);
}

/* Partitions may have other codes for a category, so its string is hashed. */
static dk_status hash_decoded(const dk_table *table, int32_t nkeys, int64_t nbuckets,
                              uint32_t *buckets)
{
    struct view keys[ROW_KEY_MAX] = {{.nrows = table->nrows}};
    struct column *decoded[ROW_KEY_MAX] = {NULL};
    dk_status status = DK_OK;
    for (int32_t i = 0; i < nkeys && status == DK_OK; i++) {
        if (table->columns[i]->view.type == DK_CATEGORY)
            status = key_decode(table->memory, &table->columns[i]->view, &decoded[i]);
        keys[i] = (decoded[i] ? decoded[i] : table->columns[i])->view;
    }
    if (status == DK_OK)
        hash_keys(keys, nkeys, nbuckets, buckets);
    for (int32_t i = 0; i < nkeys; i++)
        column_unref(decoded[i]);
    return status;
}

dk_status sort_into_buckets(dk_table *table, const uint32_t *buckets, int64_t nbuckets,
                            int64_t *starts, dk_table **out)
{
    if (nbuckets <= RADIX_PARTS_MAX)
        return radix_partition(table, buckets, (int32_t)nbuckets, starts, out);
    size_t nbytes = (size_t)table->nrows * sizeof(int64_t);
    int64_t *rows = memory_alloc_bulk(table->memory, nbytes);
    if (!rows)
        return DK_ENOMEM;
    arrange(buckets, table->nrows, nbuckets, NULL, starts, (uint64_t *)rows);
    dk_status status = table_take(table, 0, rows, table->nrows, !table->index, out, NULL);
    memory_free(table->memory, rows, nbytes);
    return status;
}

dk_status sort_by_hash(dk_table *table, int32_t nkeys, int64_t nbuckets, int64_t *starts,
                       dk_table **out, dk_error *err)
{
    size_t nbytes = (size_t)table->nrows * sizeof(uint32_t);
    uint32_t *buckets = memory_alloc_bulk(table->memory, nbytes);
    dk_status status = buckets ? hash_decoded(table, nkeys, nbuckets, buckets) : DK_ENOMEM;
    if (status == DK_OK)
        status = sort_into_buckets(table, buckets, nbuckets, starts, out);
    memory_free(table->memory, buckets, nbytes);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status shard_rows_by_hash(dk_table *table, int32_t nkeys, int64_t nbuckets, bool is_first,
                             dk_value *out, dk_error *err)
{
    size_t nbytes = ((size_t)nbuckets + 1) * sizeof(int64_t);
    int64_t *starts = memory_alloc(table->memory, nbytes);
    struct bucketed sorted = {.starts = starts};
    dk_status status = starts ? sort_by_hash(table, nkeys, nbuckets, starts, &sorted.table, err)
                              : error_nomem(err);
    if (status == DK_OK)
        status = shards_encode(&sorted, 1, nbuckets, is_first, out, err);
    dk_table_unref(sorted.table);
    memory_free(table->memory, starts, nbytes);
    return status;
}
