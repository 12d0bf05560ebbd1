#include "frame/ops/shuffle/shard_store.h"

#include "base/text.h"
#include "column/vec.h"
#include "frame/ops/shuffle/shuffle_input.h"
#include "frame/ops/shuffle/shuffle_tasks.h"
#include "graph/context.h"
#include "graph/value.h"

/* python.shards(request, ...), where a location is a line with a key, a space and an address:
 *
 *     STORE_PUT, shards, their offsets (int64) -> [key, address], or null: there is no store
 *     STORE_PUBLISH, locations -> null
 *     STORE_FETCH, locations, first bucket, end bucket -> shards, or null: there is no store */
#define STORE_FUNCTION "python.shards"
enum { STORE_PUT, STORE_PUBLISH, STORE_FETCH };

static dk_status ask_store(dk_task *task, const dk_value *args, size_t nargs, dk_value *out,
                           dk_error *err)
{
    const struct function *store = registry_find(&task->context->registry, STORE_FUNCTION);
    *out = dk_value_null();
    return store ? store->call(task, args, nargs, out, err) : DK_OK;
}

/* ---- storing ---- */

static dk_status put_output(dk_task *task, dk_value value, const struct map_output *output,
                            int64_t *offsets, dk_value *location, dk_error *err)
{
    struct memory *memory = task->context->memory;
    dk_value args[] = {dk_value_int(STORE_PUT), dk_value_null(), dk_value_null()};
    const char *data = NULL;
    size_t nbytes = 0;
    for (int64_t i = 0; i <= output->count; i++) {
        if (!map_output_range(output, 0, i, &data, &nbytes))
            return task_wrong_arguments(STORE_SHARDS_TASK, err);
        offsets[i] = (int64_t)nbytes;
    }
    dk_status status = bytes_within(memory, value, data, nbytes, &args[1]);
    if (status == DK_OK)
        status =
            value_bytes(memory, offsets, ((size_t)output->count + 1) * sizeof(*offsets), &args[2]);
    status = status == DK_OK ? ask_store(task, args, 3, location, err) : error_nomem(err);
    dk_value_unref(args[1]);
    dk_value_unref(args[2]);
    return status;
}

static dk_status column_of_string(struct memory *memory, dk_value string, struct column **out)
{
    struct vec vec;
    size_t nbytes = 0;
    const char *data = dk_value_data(string, &nbytes);
    vec_init(&vec, memory, DK_TEXT);
    dk_status status = vec_append_text(&vec, data, nbytes);
    if (status == DK_OK)
        status = vec_freeze(&vec, out);
    vec_deinit(&vec);
    return status;
}

/* `location` has a string for each column of a table of locations. */
static dk_status directory_of_one(struct memory *memory, const dk_value *location,
                                  const int64_t *totals, int64_t nbuckets, dk_value *out)
{
    struct column *columns[LOCATION_NCOLUMNS] = {NULL};
    dk_table *table = NULL;
    dk_status status = DK_OK;
    for (int i = 0; i < LOCATION_NCOLUMNS && status == DK_OK; i++)
        status = column_of_string(memory, location[i], &columns[i]);
    if (status == DK_OK)
        status = table_new(memory, 1, LOCATION_NCOLUMNS, NULL, columns, NULL, NULL, false, &table);
    dk_value item = dk_value_table(table);
    if (status == DK_OK)
        status = directory_new(memory, totals, nbuckets, &item, 1, out);
    dk_table_unref(table);
    for (int i = 0; i < LOCATION_NCOLUMNS; i++)
        column_unref(columns[i]);
    return status;
}

dk_status store_shards(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    struct memory *memory = task->context->memory;
    struct map_output output;
    dk_value location = dk_value_null();
    if (nargs != 1 || !map_output_read(args[0], &output))
        return task_wrong_arguments(STORE_SHARDS_TASK, err);
    size_t nbytes = ((size_t)output.count + 1) * sizeof(int64_t), count = 0;
    int64_t *numbers = memory_alloc(memory, nbytes);
    dk_status status =
        numbers ? put_output(task, args[0], &output, numbers, &location, err) : error_nomem(err);
    const dk_value *strings = dk_value_items(location, &count);
    if (status == DK_OK && count != LOCATION_NCOLUMNS) {
        status = list_map_outputs(task, args, 1, result, err);
    } else if (status == DK_OK) {
        for (int64_t i = 0; i <= output.count; i++)
            numbers[i] = map_output_rows_before(&output, i);
        if (directory_of_one(memory, strings, numbers, output.count, result) != DK_OK)
            status = error_nomem(err);
    }
    dk_value_unref(location);
    memory_free(memory, numbers, nbytes);
    return status;
}

/* ---- merging directories ---- */

struct merging {
    struct shuffle_input first;
    int64_t *totals;
    struct vector items; /* of dk_value, borrowed: outputs, or tables of locations */
};

static dk_status add_directory(struct merging *merging, const dk_value *directory, dk_error *err)
{
    struct shuffle_input input;
    size_t count = 0;
    if (!shuffle_input_open(merging->first.task, directory, 1, &input) || !input.totals ||
        input.nbuckets != merging->first.nbuckets ||
        input.totals[input.nbuckets] > INT64_MAX - merging->totals[input.nbuckets])
        return task_wrong_arguments(MERGE_DIRECTORIES_TASK, err);
    if (!input.locations != !merging->first.locations)
        return error_set(err, DK_ENOTSUP,
                         "both Dask and cdask workers took part in this shuffle: compute again to "
                         "plan it for the current workers");
    for (int64_t i = 0; i <= input.nbuckets; i++)
        merging->totals[i] += input.totals[i];
    const dk_value *items = dk_value_items(*directory, &count);
    return vector_append(&merging->items, items + 1, count - 1) == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status finish_directory(const struct merging *merging, dk_value *out, dk_error *err)
{
    const dk_value *items = merging->items.data;
    size_t count = merging->items.count;
    dk_table *locations = NULL;
    if (merging->first.locations)
        DK_TRY(concat_shards(items, count, 1, &locations, err));
    dk_value table = dk_value_table(locations);
    dk_status status =
        directory_new(merging->items.memory, merging->totals, merging->first.nbuckets,
                      locations ? &table : items, locations ? 1 : count, out);
    dk_table_unref(locations);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status merge_directories(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err)
{
    struct memory *memory = task->context->memory;
    struct merging merging;
    if (!nargs || !shuffle_input_open(task, args, 1, &merging.first))
        return task_wrong_arguments(MERGE_DIRECTORIES_TASK, err);
    size_t nbytes = ((size_t)merging.first.nbuckets + 1) * sizeof(int64_t);
    merging.totals = memory_calloc(memory, nbytes);
    vector_init(&merging.items, memory, sizeof(dk_value));
    dk_status status = merging.totals ? DK_OK : error_nomem(err);
    for (size_t i = 0; i < nargs && status == DK_OK; i++)
        status = add_directory(&merging, &args[i], err);
    if (status == DK_OK)
        status = finish_directory(&merging, result, err);
    vector_deinit(&merging.items);
    memory_free(memory, merging.totals, nbytes);
    return status;
}

/* ---- requests about stored outputs ---- */

static void put_string(struct text *text, const struct column *column, int64_t row, char end)
{
    const int64_t *offsets = column->view.offsets;
    text_append(text, (const char *)column->view.data + offsets[row],
                (size_t)(offsets[row + 1] - offsets[row]));
    text_putc(text, end);
}

static dk_status ask_about(dk_task *task, int request, const dk_table *locations,
                           const struct shard_range *range, dk_value *out, dk_error *err)
{
    dk_value args[] = {dk_value_int(request), dk_value_null(), dk_value_int(range->from),
                       dk_value_int(range->to)};
    struct text lines;
    text_init(&lines, task->context->memory);
    for (int64_t i = 0; i < range->nmaps; i++) {
        int64_t row = range->first_map + i;
        put_string(&lines, locations->columns[LOCATION_KEY], row, ' ');
        put_string(&lines, locations->columns[LOCATION_HOLDER], row, '\n');
    }
    dk_status status = text_status(&lines);
    if (status == DK_OK)
        status = value_bytes(task->context->memory, lines.data, lines.length, &args[1]);
    text_deinit(&lines);
    status = status == DK_OK ? ask_store(task, args, request == STORE_FETCH ? 4 : 2, out, err)
                             : error_nomem(err);
    dk_value_unref(args[1]);
    return status;
}

dk_status publish_directory(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err)
{
    struct shuffle_input input;
    dk_value directory = dk_value_null(), nothing = dk_value_null();
    dk_status status = merge_directories(task, args, nargs, &directory, err);
    if (status == DK_OK && shuffle_input_open(task, &directory, 1, &input) && input.locations) {
        const struct shard_range all = shuffle_buckets(&input, 0, 0);
        status = ask_about(task, STORE_PUBLISH, input.locations, &all, &nothing, err);
    }
    if (status == DK_OK)
        *result = directory;
    else
        dk_value_unref(directory);
    return status;
}

dk_status shard_store_fetch(dk_task *task, const dk_table *locations,
                            const struct shard_range *range, dk_value *out, dk_error *err)
{
    DK_TRY(ask_about(task, STORE_FETCH, locations, range, out, err));
    if (out->kind == DK_KIND_BYTES)
        return DK_OK;
    return error_set(err, DK_ENOTSUP,
                     "this worker cannot fetch the shards of the shuffle: compute again to plan it "
                     "for the current workers");
}
