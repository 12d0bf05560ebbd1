#include "graph/shards.h"

#include <string.h>

#include "column/table.h"
#include "graph/value.h"

/* Read by memcpy(): an output in a spill file has no alignment. */
struct header {
    int64_t first;
    int64_t count;
};

struct entry {
    uint64_t offset;
    uint64_t rows_before;
};

/* ---- reading ---- */

bool map_output_read(dk_value value, struct map_output *out)
{
    struct header header;
    size_t nbytes = 0;
    const char *bytes = value.kind == DK_KIND_BYTES ? dk_value_data(value, &nbytes) : NULL;
    if (nbytes < sizeof(header))
        return false;
    memcpy(&header, bytes, sizeof(header));
    nbytes -= sizeof(header);
    if (header.first < 0 || header.first > INT32_MAX || header.count < 1 ||
        (uint64_t)header.count >= nbytes / sizeof(struct entry))
        return false;
    size_t entries_nbytes = ((size_t)header.count + 1) * sizeof(struct entry);
    const char *entries = bytes + sizeof(header);
    *out = (struct map_output){header.first, header.count, entries, entries + entries_nbytes,
                               nbytes - entries_nbytes};
    return true;
}

static struct entry entry_of(const struct map_output *output, int64_t bucket)
{
    struct entry entry;
    memcpy(&entry, output->entries + (size_t)(bucket - output->first) * sizeof(entry),
           sizeof(entry));
    return entry;
}

bool map_output_range(const struct map_output *output, int64_t from, int64_t to, const char **data,
                      size_t *nbytes)
{
    if (from < output->first || to < from || to > output->first + output->count)
        return false;
    uint64_t start = entry_of(output, from).offset, stop = entry_of(output, to).offset;
    if (stop < start || stop > output->nbytes)
        return false;
    *data = output->shards + start;
    *nbytes = (size_t)(stop - start);
    return true;
}

/* Small enough for any sum over outputs, whatever a damaged one says. */
#define ROWS_MASK ((UINT64_C(1) << 42) - 1)

int64_t map_output_rows_before(const struct map_output *output, int64_t bucket)
{
    return (int64_t)(entry_of(output, bucket).rows_before & ROWS_MASK);
}

void map_output_add_rows(const struct map_output *output, int64_t *totals)
{
    for (int64_t i = 0; i <= output->count; i++)
        totals[i] += map_output_rows_before(output, output->first + i);
}

/* ---- writing ---- */

/* In front of the bytes of an output. */
struct allocation {
    struct memory *memory;
    size_t nbytes;
};

static void free_allocation(void *self)
{
    struct allocation *allocation = self;
    memory_free(allocation->memory, allocation, allocation->nbytes);
}

dk_status map_output_new(struct memory *memory, int64_t first, int64_t count, size_t nbytes,
                         struct map_output_writer *writer, dk_value *out)
{
    const struct header header = {first, count};
    size_t front_nbytes = sizeof(header) + ((size_t)count + 1) * sizeof(struct entry);
    size_t all_nbytes = sizeof(struct allocation) + front_nbytes + nbytes;
    struct allocation *allocation = memory_alloc(memory, all_nbytes);
    if (!allocation)
        return DK_ENOMEM;
    *allocation = (struct allocation){memory, all_nbytes};
    char *bytes = (char *)(allocation + 1);
    memcpy(bytes, &header, sizeof(header));
    *writer = (struct map_output_writer){bytes + sizeof(header), bytes + front_nbytes,
                                         bytes + front_nbytes};
    return value_lent(memory, DK_KIND_BYTES,
                      (struct lent_bytes){bytes, free_allocation, allocation},
                      front_nbytes + nbytes, out);
}

void map_output_mark(struct map_output_writer *writer, int64_t rows_before)
{
    const struct entry entry = {(uint64_t)(writer->at - writer->shards), (uint64_t)rows_before};
    memcpy(writer->entry, &entry, sizeof(entry));
    writer->entry += sizeof(entry);
}

static void unref_bytes(void *block)
{
    dk_value_unref((dk_value){.kind = DK_KIND_BYTES, .as.block = block});
}

dk_status bytes_within(struct memory *memory, dk_value whole, const char *data, size_t nbytes,
                       dk_value *out)
{
    struct lent_bytes lent = {data, unref_bytes, dk_value_ref(whole).as.block};
    return value_lent(memory, DK_KIND_BYTES, lent, nbytes, out);
}

/* ---- directories ---- */

static dk_status table_of_totals(struct memory *memory, const int64_t *totals, int64_t count,
                                 dk_table **out)
{
    const struct view view = {.type = DK_INT64, .nrows = count, .data = totals};
    struct column *column = NULL;
    DK_TRY(column_copy(memory, &view, &column, NULL));
    dk_status status = table_new(memory, count, 1, NULL, &column, NULL, NULL, false, out);
    column_unref(column);
    return status;
}

dk_status directory_new(struct memory *memory, const int64_t *totals, int64_t nbuckets,
                        const dk_value *items, size_t nitems, dk_value *out)
{
    size_t nbytes = (nitems + 1) * sizeof(dk_value);
    dk_value *all = memory_alloc(memory, nbytes);
    dk_table *table = NULL;
    dk_status status = all ? table_of_totals(memory, totals, nbuckets + 1, &table) : DK_ENOMEM;
    if (status == DK_OK) {
        all[0] = dk_value_table(table);
        for (size_t i = 0; i < nitems; i++)
            all[i + 1] = dk_value_ref(items[i]);
        status = value_list(memory, all, nitems + 1, out);
    }
    memory_free(memory, all, nbytes);
    return status;
}
