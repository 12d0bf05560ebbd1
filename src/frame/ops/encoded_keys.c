#include "frame/ops/encoded_keys.h"

#include "column/kernels/join/align.h"
#include "column/kernels/join/join_table.h"
#include "column/kernels/sort/row_key.h"
#include "column/parallel_tables.h"
#include "frame/ops/make_table.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "graph/task_parallel.h"

#define BLOCK_ROWS    2048
#define PART_ROWS_MIN 1024

/* ---- encoding ---- */

_Static_assert(ROW_KEY_MAX <= JOIN_KEYS_MAX, "the keys go through the hash table of a join");

struct encoding {
    const dk_table *table;
    const struct parallel *parallel;
    struct view keys[ROW_KEY_MAX];
    int32_t nkeys;
    bool keeps_missing;
    int32_t at;
};

static void drop_missing_keys(const struct view *key, struct vec *codes)
{
    bool may_miss = view_count_missing(key) > 0;
    for (int64_t i = 0; may_miss && i < key->nrows; i++) {
        if (view_is_valid(key, i))
            continue;
        ((int64_t *)codes->data)[i] = 0;
        vec_set_null(codes, i);
    }
}

/* The code of a key is its first row. `firsts` is scratch. */
static dk_status write_codes(const struct encoding *encoding, struct vec *firsts, struct vec *codes)
{
    int64_t nrows = encoding->keys->nrows;
    DK_TRY(vec_reset(firsts, nrows));
    DK_TRY(vec_reset(codes, nrows));
    DK_TRY(join_find_first_rows(codes->memory, encoding->parallel, encoding->keys, encoding->nkeys,
                                firsts->data));
    for (int64_t i = 0; i < nrows; i++)
        ((int64_t *)codes->data)[i] = ((const int32_t *)firsts->data)[i];
    for (int32_t k = 0; !encoding->keeps_missing && k < encoding->nkeys; k++)
        drop_missing_keys(&encoding->keys[k], codes);
    return DK_OK;
}

static dk_status make_encoded(const void *self, int32_t i, struct column **out, dk_error *err)
{
    const struct encoding *encoding = self;
    struct memory *memory = encoding->table->memory;
    struct vec firsts, codes;
    if (i != encoding->at) {
        *out = column_ref(encoding->table->columns[i - (i > encoding->at)]);
        return DK_OK;
    }
    vec_init(&firsts, memory, DK_INT32);
    vec_init(&codes, memory, DK_INT64);
    dk_status status = write_codes(encoding, &firsts, &codes);
    if (status == DK_OK)
        status = vec_freeze(&codes, out);
    vec_deinit(&codes);
    vec_deinit(&firsts);
    return status == DK_OK ? DK_OK : error_set(err, status, "%s", dk_status_text(status));
}

/* The first table is args[first]. */
static bool are_encoding_arguments(const dk_value *args, size_t nargs, size_t first)
{
    if (first < 3 || first >= nargs || first - 2 > ROW_KEY_MAX || args[0].kind != DK_KIND_BOOL)
        return false;
    for (size_t i = first; i < nargs; i++) {
        if (args[i].kind != DK_KIND_TABLE)
            return false;
    }
    const dk_table *table = args[first].as.table;
    for (size_t i = 2; i < first; i++) {
        if (!is_number(args[i], table->ncolumns) ||
            table->columns[args[i].as.integer]->view.type == DK_CATEGORY)
            return false;
    }
    return is_number(args[1], (int64_t)table->ncolumns + 1);
}

struct arguments {
    const dk_task *task;
    size_t first; /* table */
};

static void let_go_of_table(void *self, size_t i)
{
    const struct arguments *arguments = self;
    task_let_go(arguments->task, arguments->first + i);
}

static dk_status concat_arguments(struct arguments arguments, const dk_value *args, size_t nargs,
                                  dk_table **out, dk_error *err)
{
    struct memory *memory = args[arguments.first].as.table->memory;
    size_t count = nargs - arguments.first;
    dk_table **tables = memory_alloc(memory, count * sizeof(dk_table *));
    const struct table_owner owner = {let_go_of_table, &arguments};
    if (!tables)
        return error_nomem(err);
    for (size_t i = 0; i < count; i++)
        tables[i] = args[arguments.first + i].as.table;
    const struct parallel parallel = task_parallel(arguments.task, 1);
    dk_status status = table_concat_with(memory, (struct concat_options){&parallel, &owner, true},
                                         tables, count, out, err);
    memory_free(memory, tables, count * sizeof(dk_table *));
    return status;
}

dk_status encode_group_keys(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err)
{
    size_t first = 1;
    dk_table *table = NULL, *encoded = NULL;
    while (first < nargs && args[first].kind == DK_KIND_INT)
        first++;
    if (!are_encoding_arguments(args, nargs, first))
        return task_wrong_arguments("frame.encode_keys", err);
    DK_TRY(concat_arguments((struct arguments){task, first}, args, nargs, &table, err));
    const struct parallel parallel = task_parallel(task, 1);
    struct encoding encoding = {.table = table,
                                .parallel = &parallel,
                                .nkeys = (int32_t)first - 2,
                                .keeps_missing = args[0].as.boolean,
                                .at = (int32_t)args[1].as.integer};
    for (int32_t i = 0; i < encoding.nkeys; i++)
        encoding.keys[i] = table->columns[args[2 + i].as.integer]->view;
    dk_status status =
        make_table(table, NULL, table->ncolumns + 1, make_encoded, &encoding, &encoded, err);
    dk_table_unref(table);
    if (status == DK_OK)
        *result = dk_value_table(encoded);
    return status;
}

/* Of a column among those that are wanted. The codes and the keys always are. */
static int32_t wanted_position(const struct regroup_job *job, int64_t column)
{
    int32_t at = 0;
    while (at < job->ncolumns && job->columns[at] != column)
        at++;
    return at;
}

static dk_status emit_encode_keys(struct regroup_job *job)
{
    const struct regroup *regroup = job->regroup;
    int32_t at = wanted_position(job, regroup->nplaces - 1);
    DK_TRY(regroup_push(job, dk_value_bool(regroup->group_key.keeps_missing)));
    DK_TRY(regroup_push(job, dk_value_int(at)));
    for (size_t i = 0; i < regroup->nnumbers; i++) {
        int32_t position = wanted_position(job, regroup->numbers[i]);
        DK_TRY(regroup_push(job, dk_value_int(position - (position > at))));
    }
    for (int32_t i = 0; i < job->inputs[0].ntasks; i++)
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[i])));
    return regroup_add(job, "codes", 0, "frame.encode_keys", &job->out[0]);
}

static struct token group_key_token(const struct regroup *regroup)
{
    return TOKEN_OF_FIELDS(regroup->group_key.keeps_missing, regroup->group_key.is_row_key);
}

const struct row_operator encode_keys_operator = {
    .name = "encode-keys",
    .emit = emit_encode_keys,
    .kind = OPERATOR_MATERIALIZE,
    .token = group_key_token,
};

/* ---- decoding ---- */

static bool are_codes_of(const dk_table *groups, const dk_table *keys)
{
    if (keys->ncolumns < 1 || keys->ncolumns > ROW_KEY_MAX || groups->ncolumns < keys->ncolumns)
        return false;
    const struct view *codes = &groups->columns[0]->view;
    bool are = codes->type == DK_INT64;
    for (int64_t i = 0; are && i < codes->nrows; i++)
        are = (uint64_t)((const int64_t *)codes->data)[i] < (uint64_t)keys->nrows;
    return are;
}

/* `blocks` are scratch, one a key column. Taking a block at a time keeps it in the cache. */
static dk_status append_row_keys(const dk_table *keys, const struct view *codes, bool keeps_missing,
                                 struct vec *blocks, struct vec *out)
{
    struct view views[ROW_KEY_MAX];
    const struct view *parts[ROW_KEY_MAX];
    for (int64_t start = 0; start < codes->nrows; start += BLOCK_ROWS) {
        int64_t nrows = codes->nrows - start < BLOCK_ROWS ? codes->nrows - start : BLOCK_ROWS;
        for (int32_t i = 0; i < keys->ncolumns; i++) {
            DK_TRY(vec_take(&blocks[i], &keys->columns[i]->view,
                            (const int64_t *)codes->data + start, nrows));
            views[i] = vec_view(&blocks[i]);
            parts[i] = &views[i];
        }
        DK_TRY(row_key_append(parts, keys->ncolumns, keeps_missing, out, NULL));
    }
    return DK_OK;
}

static dk_status make_row_keys(const dk_table *keys, const struct view *codes, bool keeps_missing,
                               struct column **out)
{
    struct vec blocks[ROW_KEY_MAX], packed;
    vec_init(&packed, keys->memory, DK_TEXT);
    for (int32_t i = 0; i < keys->ncolumns; i++)
        vec_init(&blocks[i], keys->memory, keys->columns[i]->view.type);
    dk_status status = append_row_keys(keys, codes, keeps_missing, blocks, &packed);
    if (status == DK_OK)
        status = vec_freeze(&packed, out);
    for (int32_t i = 0; i < keys->ncolumns; i++)
        vec_deinit(&blocks[i]);
    vec_deinit(&packed);
    return status;
}

/* Rows that are in order already are not copied. */
static dk_status sort_by_index(dk_table *table, dk_table **out)
{
    size_t nbytes = ((size_t)table->nrows + 1) * sizeof(int64_t);
    int64_t *order = memory_alloc_bulk(table->memory, nbytes), nplaced = 0;
    dk_status status = order ? argsort(table->memory, &table->index->view, order) : DK_ENOMEM;
    while (status == DK_OK && nplaced < table->nrows && order[nplaced] == nplaced)
        nplaced++;
    if (status == DK_OK && nplaced == table->nrows)
        *out = dk_table_ref(table);
    else if (status == DK_OK)
        status = table_take(table, 0, order, table->nrows, false, out, NULL);
    memory_free(table->memory, order, nbytes);
    return status;
}

struct decoding {
    dk_table *keys;
    dk_table *groups;
    bool keeps_missing;
    bool is_row_key;
    int32_t nparts;
    dk_table **sorted; /* one a part */
};

static dk_status decode_rows(const struct decoding *decoding, dk_table *groups, dk_table **out)
{
    const dk_table *keys = decoding->keys;
    const struct view *codes = &groups->columns[0]->view;
    struct column *index = NULL;
    dk_table *indexed = NULL;
    dk_status status = decoding->is_row_key
                           ? make_row_keys(keys, codes, decoding->keeps_missing, &index)
                           : column_take(keys->memory, &keys->columns[0]->view, codes->data,
                                         codes->nrows, &index, NULL);
    if (status == DK_OK)
        status = table_relabel(groups, keys->ncolumns, INDEX_UNNAMED, index, &indexed);
    if (status == DK_OK)
        status = sort_by_index(indexed, out);
    column_unref(index);
    dk_table_unref(indexed);
    return status;
}

static dk_status decode_part(void *self, size_t i, dk_error *err)
{
    const struct decoding *decoding = self;
    int64_t first = first_row_of_part(decoding->groups->nrows, (int32_t)i, decoding->nparts);
    int64_t end = first_row_of_part(decoding->groups->nrows, (int32_t)i + 1, decoding->nparts);
    dk_table *groups = NULL;
    dk_status status = table_window(decoding->groups, first, end - first, &groups);
    if (status == DK_OK)
        status = decode_rows(decoding, groups, &decoding->sorted[i]);
    dk_table_unref(groups);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status decode_group_keys(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err)
{
    if (nargs != 4 || args[0].kind != DK_KIND_BOOL || args[1].kind != DK_KIND_BOOL ||
        args[2].kind != DK_KIND_TABLE || args[3].kind != DK_KIND_TABLE ||
        !are_codes_of(args[3].as.table, args[2].as.table))
        return task_wrong_arguments("frame.decode_keys", err);
    struct memory *memory = args[2].as.table->memory;
    const struct parallel parallel = task_parallel(task, 1);
    struct decoding decoding = {
        args[2].as.table, args[3].as.table, args[0].as.boolean, args[1].as.boolean, 1, NULL};
    dk_table *united = NULL;
    if (!table_has_categories(decoding.groups))
        decoding.nparts = parallel_count_parts(&parallel, decoding.groups->nrows, PART_ROWS_MIN);
    size_t count = (size_t)decoding.nparts;
    decoding.sorted = memory_calloc(memory, count * sizeof(dk_table *));
    if (!decoding.sorted)
        return error_nomem(err);
    dk_status status = parallel_run(&parallel, count, decode_part, &decoding, err);
    if (status == DK_OK)
        status = table_unite_in_parallel(memory, &parallel, decoding.sorted, count, &united, err);
    for (size_t i = 0; i < count; i++)
        dk_table_unref(decoding.sorted[i]);
    memory_free(memory, decoding.sorted, count * sizeof(dk_table *));
    if (status == DK_OK)
        *result = dk_value_table(united);
    return status;
}

static dk_status emit_decode_keys(struct regroup_job *job)
{
    DK_TRY(regroup_push(job, dk_value_bool(job->regroup->group_key.keeps_missing)));
    DK_TRY(regroup_push(job, dk_value_bool(job->regroup->group_key.is_row_key)));
    DK_TRY(regroup_push(job, dk_value_task(job->inputs[1].tasks[0])));
    DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[0])));
    return regroup_add(job, "keys", 0, "frame.decode_keys", &job->out[0]);
}

const struct row_operator decode_keys_operator = {
    .name = "decode-keys",
    .emit = emit_decode_keys,
    .kind = OPERATOR_DECODE_KEYS,
    .token = group_key_token,
};
