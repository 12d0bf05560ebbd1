/* The values of Hive keys as rows: those of a scan, and one for each file. */
#include "column/kernels/strings/words.h"
#include "column/null_rows.h"
#include "column/table.h"
#include "io/parquet/plan.h"

static dk_status repeat_string(struct word string, int64_t nrows, struct vec *out)
{
    DK_TRY(vec_reset(out, 0));
    DK_TRY(vec_reserve(out, nrows));
    DK_TRY(vec_reserve_text(out, string.nbytes * (size_t)nrows));
    for (int64_t i = 0; i < nrows; i++)
        DK_TRY(vec_append_text(out, string.bytes, string.nbytes));
    return DK_OK;
}

/* The filled part doubles with each copy. */
static dk_status repeat_value(const void *value, int64_t nrows, struct vec *out)
{
    size_t width = type_nbytes(out->type), nbytes = width * (size_t)nrows;
    DK_TRY(vec_reset(out, nrows));
    if (nrows)
        memcpy(out->data, value, width);
    for (size_t done = width; done < nbytes; done *= 2)
        memcpy((char *)out->data + done, out->data, done < nbytes - done ? done : nbytes - done);
    return DK_OK;
}

dk_status parquet_load_key(const struct parquet_column *column, const struct parquet_file *file,
                           int64_t nrows, struct vec *out)
{
    const struct view *values = &column->words->view;
    int32_t code = file->keys[column->key];
    if (code < 0)
        DK_TRY(vec_fill_nulls(out, nrows));
    else if (out->type == DK_TEXT)
        DK_TRY(repeat_string(word_at(values, code), nrows, out));
    else if (column->type == DK_CATEGORY)
        DK_TRY(repeat_value(&code, nrows, out));
    else
        DK_TRY(repeat_value(view_slice(values, code, 1).data, nrows, out));
    if (column->type == DK_CATEGORY && !out->dictionary)
        out->dictionary = column_ref(column->words);
    return DK_OK;
}

/* A key's value in each file; without a key the paths. */
static dk_status list_values(const struct parquet_source *source, const struct parquet_column *key,
                             struct column **out)
{
    struct vec one, all;
    dk_status status = DK_OK;
    vec_init(&one, source->memory, key ? key->type : DK_TEXT);
    vec_init(&all, source->memory, one.type);
    for (int32_t i = 0; i < source->nfiles && status == DK_OK; i++) {
        const struct parquet_file *file = &source->files[i];
        status = key ? parquet_load_key(key, file, 1, &one)
                     : repeat_string((struct word){file->path, strlen(file->path)}, 1, &one);
        struct view view = vec_view(&one);
        if (status == DK_OK)
            status = vec_append_view(&all, &view);
    }
    if (status == DK_OK)
        status = vec_freeze(&all, out);
    vec_deinit(&all);
    vec_deinit(&one);
    return status;
}

/* Of two folders with the same key the outer one counts. */
static bool is_column(const struct parquet_source *source, int32_t key)
{
    for (int32_t i = 0; i < key; i++) {
        if (strcmp(source->keys[i].name, source->keys[key].name) == 0)
            return false;
    }
    return !source->keys[key].is_in_files;
}

dk_status parquet_list_keys(const struct parquet_source *source, dk_table **out, dk_type *types)
{
    struct column *columns[DK_PARQUET_KEYS_MAX] = {0}, *paths = NULL;
    const char *names[DK_PARQUET_KEYS_MAX] = {0};
    int32_t count = 0;
    dk_status status = list_values(source, NULL, &paths);
    for (int32_t i = 0; i < source->nkeys && status == DK_OK; i++) {
        if (!is_column(source, i))
            continue;
        names[count] = source->keys[i].name;
        types[count] = source->keys[i].key_type;
        status = list_values(source, &source->keys[i], &columns[count++]);
    }
    if (status == DK_OK)
        status = table_new(source->memory, source->nfiles, count, names, columns, NULL, paths,
                           false, out);
    for (int32_t i = 0; i < count; i++)
        column_unref(columns[i]);
    column_unref(paths);
    return status;
}
