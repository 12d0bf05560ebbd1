#include "frame/ops/shuffle/shuffle_input.h"

#include "column/collect.h"
#include "column/parallel_tables.h"
#include "frame/ops/shuffle/shard_codec.h"
#include "frame/ops/shuffle/shard_store.h"
#include "graph/context.h"

/* ---- opening ---- */

static bool are_outputs(const dk_value *values, size_t count)
{
    struct map_output output;
    for (size_t i = 0; i < count; i++)
        if (!map_output_read(values[i], &output))
            return false;
    return count > 0;
}

static bool has_columns_of(dk_value value, int32_t count, dk_type type)
{
    const dk_table *table = value.kind == DK_KIND_TABLE ? value.as.table : NULL;
    if (!table || table->ncolumns != count || !table->nrows)
        return false;
    for (int32_t i = 0; i < count; i++)
        if (table->columns[i]->view.type != type || table->columns[i]->view.validity)
            return false;
    return true;
}

static bool are_totals(const int64_t *totals, int64_t nbuckets)
{
    for (int64_t i = 0; i < nbuckets; i++)
        if (totals[i + 1] < totals[i])
            return false;
    return nbuckets > 0 && totals[0] == 0;
}

bool shuffle_input_open(dk_task *task, const dk_value *args, size_t nargs,
                        struct shuffle_input *out)
{
    size_t count = 0;
    const dk_value *items = nargs == 1 ? dk_value_items(args[0], &count) : NULL;
    *out = (struct shuffle_input){.task = task, .nmaps = (int64_t)nargs, .outputs = args};
    if (count < 2)
        return are_outputs(args, nargs);
    if (count == 2 && has_columns_of(items[1], LOCATION_NCOLUMNS, DK_TEXT))
        *out =
            (struct shuffle_input){task, items[1].as.table->nrows, .locations = items[1].as.table};
    else if (are_outputs(items + 1, count - 1))
        *out = (struct shuffle_input){task, (int64_t)count - 1, .outputs = items + 1};
    else
        return false;
    if (!has_columns_of(items[0], 1, DK_INT64))
        return false;
    out->totals = items[0].as.table->columns[0]->view.data;
    out->nbuckets = items[0].as.table->nrows - 1;
    return are_totals(out->totals, out->nbuckets);
}

int64_t shuffle_rows_before(const struct shuffle_input *input, int64_t bucket)
{
    struct map_output output;
    int64_t nrows = 0;
    if (input->totals)
        return input->totals[bucket];
    for (int64_t i = 0; i < input->nmaps && map_output_read(input->outputs[i], &output); i++)
        nrows += map_output_rows_before(&output, bucket);
    return nrows;
}

/* ---- reading ---- */

static dk_status refuse_range(dk_error *err)
{
    return error_set(err, DK_ETYPE, "internal error: a task was given shards of another shuffle");
}

static dk_status cut_outputs(const struct shuffle_input *input, const struct shard_range *range,
                             dk_value *out, dk_error *err)
{
    for (int64_t i = 0; i < range->nmaps; i++) {
        dk_value value = input->outputs[range->first_map + i];
        struct map_output output;
        const char *data = NULL;
        size_t nbytes = 0;
        if (!map_output_read(value, &output) ||
            !map_output_range(&output, range->from, range->to, &data, &nbytes))
            return refuse_range(err);
        if (bytes_within(input->task->context->memory, value, data, nbytes, &out[i]) != DK_OK)
            return error_nomem(err);
    }
    return DK_OK;
}

static dk_status fetch_outputs(const struct shuffle_input *input, const struct shard_range *range,
                               dk_value *out, dk_error *err)
{
    dk_task *task = input->task;
    const struct shard_reader *reader = task->worker ? task->worker->shards : NULL;
    int64_t begin_ns = task_kernel_begin(task);
    dk_status status = reader ? reader->read(reader->self, task, input->locations, range, out, err)
                              : shard_store_fetch(task, input->locations, range, out, err);
    task_kernel_end(task, "fetch", begin_ns, range->nmaps, 0);
    return status;
}

dk_status shuffle_read_bytes(const struct shuffle_input *input, const struct shard_range *range,
                             dk_value *out, dk_error *err)
{
    return (input->outputs ? cut_outputs : fetch_outputs)(input, range, out, err);
}

/* Shards do not name their map output, and a store gives those of all as one. But they come in the
 * order of the outputs, so none is asked twice for its dictionaries. */
struct home_search {
    const struct shuffle_input *input;
    const struct shard_range *range;
    int64_t next; /* of the outputs of `range` */
};

static bool is_home(dk_value shard, struct token token)
{
    struct shard_header header;
    size_t nbytes = 0;
    if (shard.kind == DK_KIND_NULL)
        return false;
    const char *data = dk_value_data(shard, &nbytes);
    return nbytes && shard_header_read(&(struct cursor){data, data + nbytes, false}, &header) &&
           header.nbytes && token_equal(header.token, token);
}

static dk_status fetch_home(void *self, const struct shard_header *header, dk_value *out,
                            dk_error *err)
{
    struct home_search *search = self;
    const struct shard_range *range = search->range;
    if (header->home < 0 || header->home == INT64_MAX)
        return refuse_range(err);
    while (search->next < range->nmaps) {
        int64_t map = range->first_map + search->next++;
        dk_value shard = dk_value_null();
        DK_TRY(shuffle_read_bytes(search->input,
                                  &(struct shard_range){header->home, header->home + 1, map, 1},
                                  &shard, err));
        if (is_home(shard, header->token)) {
            *out = shard;
            return DK_OK;
        }
        dk_value_unref(shard);
    }
    return refuse_range(err);
}

static dk_status read_range(const struct shuffle_input *input, const struct shard_range *range,
                            struct vector *tables, dk_error *err)
{
    size_t count = (size_t)range->nmaps;
    dk_value *pieces = memory_calloc(tables->memory, count * sizeof(*pieces));
    if (!pieces)
        return error_nomem(err);
    struct home_search search = {input, range, 0};
    struct shard_decoder decoder;
    shard_decoder_init(&decoder, tables->memory);
    decoder.fetch = fetch_home;
    decoder.self = &search;
    dk_status status = shuffle_read_bytes(input, range, pieces, err);
    for (size_t i = 0; i < count; i++) {
        search.next = (int64_t)i;
        if (status == DK_OK && pieces[i].kind != DK_KIND_NULL) /* a store gives all as the first */
            status = shards_decode(&decoder, pieces[i], tables, err);
        dk_value_unref(pieces[i]);
    }
    shard_decoder_deinit(&decoder);
    memory_free(tables->memory, pieces, count * sizeof(*pieces));
    return status;
}

/* The first map output has a shard for every bucket, and so have all that have categories. */
static dk_status read_schema(const struct shuffle_input *input, int64_t bucket,
                             struct vector *tables, dk_error *err)
{
    const struct shard_range others = {bucket, bucket + 1, 1, input->nmaps - 1};
    DK_TRY(read_range(input, &(struct shard_range){bucket, bucket + 1, 0, 1}, tables, err));
    if (tables->count && others.nmaps && table_has_categories(((dk_value *)tables->data)->as.table))
        DK_TRY(read_range(input, &others, tables, err));
    dk_value *values = tables->data;
    for (size_t i = 0; i < tables->count; i++) {
        dk_table *none = NULL;
        if (table_window(values[i].as.table, 0, 0, &none) != DK_OK)
            return error_nomem(err);
        dk_value_unref(values[i]);
        values[i] = dk_value_table(none);
    }
    return tables->count ? DK_OK : refuse_range(err);
}

dk_status shuffle_read(const struct shuffle_input *input, struct shard_range range,
                       struct vector *tables, dk_error *err)
{
    if (range.from < 0 || (input->totals && range.to > input->nbuckets))
        return refuse_range(err);
    bool is_empty = input->totals && input->totals[range.from] == input->totals[range.to];
    if (!is_empty && range.nmaps)
        DK_TRY(read_range(input, &range, tables, err));
    return tables->count ? DK_OK : read_schema(input, range.from, tables, err);
}

dk_status concat_shards(const dk_value *tables, size_t count, size_t step, dk_table **out,
                        dk_error *err)
{
    dk_table *first = tables[0].as.table;
    size_t nbytes = count * sizeof(struct table_rows), nparts = 0;
    struct table_rows *parts = memory_alloc(first->memory, nbytes);
    dk_status status = parts ? DK_OK : error_nomem(err);
    for (size_t i = 0; i < count && status == DK_OK; i += step) {
        dk_table *table = tables[i].as.table;
        status = table_check_alike(first, table, err);
        if (table->nrows || table_has_categories(table))
            parts[nparts++] = (struct table_rows){.table = table, .nrows = table->nrows};
    }
    if (status == DK_OK && nparts)
        status = table_collect(first->memory, parts, nparts, out, err);
    else if (status == DK_OK)
        *out = dk_table_ref(first);
    memory_free(first->memory, parts, nbytes);
    return status;
}

void drop_values(struct vector *values)
{
    for (size_t i = 0; i < values->count; i++)
        dk_value_unref(((const dk_value *)values->data)[i]);
    vector_deinit(values);
}
