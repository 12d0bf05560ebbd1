/* Plans a Parquet source from the table of files that a log gives. */
#include "io/parquet/snapshot.h"

#include <unistd.h>

#include "column/dictionary.h"
#include "column/logical/types.h"
#include "column/nested/annotation.h"
#include "column/nested/convert.h"
#include "column/table.h"
#include "io/fs/fs.h"
#include "io/parquet/nested.h"
#include "io/remote/remote_file.h"
#include "io/remote/storage.h"

enum listed_struct { PARTITION, DEFAULT, MIN, MAX, NULL_COUNT, NSTRUCTS };

static const char *const struct_names[NSTRUCTS] = {"partition", "default", "min", "max",
                                                   "null_count"};

/* A nested column of the table of files, or a field of one. */
struct listed {
    const struct nested_type *type; /* NULL: there is none */
    struct view values;
};

struct opening {
    struct parquet_source *source;
    struct parquet_snapshot *snapshot;
    const dk_snapshot *given;
    struct arena scratch;
    struct listed structs[NSTRUCTS];
    struct parquet_column *columns;
    int32_t *keys; /* for each file, room for `nkeys_max` */
    size_t nkeys_max;
    const struct remote_object *remote; /* of all URLs */
    dk_error *err;
};

static void add_to_token(struct opening *opening, const void *bytes, size_t nbytes)
{
    opening->snapshot->token = token_mix(opening->snapshot->token, token_of(bytes, nbytes));
}

/* ---- the table of files ---- */

static dk_status refuse_column(const struct opening *opening, const char *name, const char *wanted)
{
    return error_set(opening->err, DK_ETYPE, "the files need a column '%s' of %s", name, wanted);
}

/* `*out` stays NULL if an optional column is absent. */
static dk_status find_flat(const struct opening *opening, const char *name, dk_type type,
                           bool is_optional, const struct view **out)
{
    const dk_table *files = opening->given->files;
    int32_t at = dk_table_find_column(files, name);
    if (at < 0 && is_optional)
        return DK_OK;
    *out = at < 0 ? NULL : &files->columns[at]->view;
    if (*out && (*out)->type == type && (is_optional || !view_count_missing(*out)))
        return DK_OK;
    refuse_column(opening, name, dk_type_name(type));
    return DK_ETYPE;
}

static dk_status find_nested(struct opening *opening, const char *name, struct listed *out)
{
    const dk_table *files = opening->given->files;
    int32_t at = dk_table_find_column(files, name);
    if (at < 0)
        return DK_OK;
    const char *type_name = column_nested_name(files->columns[at]);
    struct nested_type *type = arena_calloc(&opening->scratch, sizeof(*type));
    if (!type)
        return error_nomem(opening->err);
    *out = (struct listed){type, files->columns[at]->view};
    return type_name ? nested_type_parse(&opening->scratch, type_name, type, opening->err) : DK_OK;
}

static dk_status find_structs(struct opening *opening)
{
    for (int i = 0; i < NSTRUCTS; i++) {
        struct listed *listed = &opening->structs[i];
        DK_TRY(find_nested(opening, struct_names[i], listed));
        if (listed->type && listed->type->kind != NESTED_STRUCT)
            return refuse_column(opening, struct_names[i], "structs");
        if (listed->type && i <= DEFAULT)
            opening->nkeys_max += (size_t)listed->type->nchildren;
    }
    return DK_OK;
}

/* The field of one of the structs for a column. */
static dk_status find_values(const struct opening *opening, enum listed_struct which,
                             const struct nested_type *column, struct listed *out)
{
    static const struct nested_type count = {.kind = NESTED_INT64};
    const struct listed *all = &opening->structs[which];
    int32_t at = all->type ? nested_find_field(all->type, column->name) : -1;
    *out = (struct listed){0};
    if (at < 0)
        return DK_OK;
    *out = (struct listed){&all->type->children[at], view_child(&all->values, at)};
    if (!type_is_nested(nested_flat_type(column, 0)) &&
        nested_types_equal(out->type, which == NULL_COUNT ? &count : column))
        return DK_OK;
    return error_set(opening->err, DK_ETYPE, "'%s' of the files has a wrong type for column '%s'",
                     struct_names[which], column->name);
}

/* ---- files ---- */

static dk_status find_remote(struct opening *opening)
{
    struct parquet_source *source = opening->source;
    if (opening->remote)
        return DK_OK;
    struct remote_object *object = arena_calloc(&source->arena, sizeof(*object));
    if (!object)
        return error_nomem(opening->err);
    object->listing = memory_serial(source->memory);
    object->pid = getpid();
    opening->remote = object;
    return storage_find(source->memory, &object->storage, opening->err);
}

static dk_status place_file(struct opening *opening, struct word path, struct parquet_file *file)
{
    file->named = file->path = arena_text(&opening->source->arena, path.bytes, path.nbytes);
    if (!file->path)
        return error_nomem(opening->err);
    file->snapshot = opening->snapshot;
    file->mtime_ns = DATA_FILE_UNSEEN;
    file->label_step = 1;
    if (!fs_is_url(file->path))
        return DK_OK;
    DK_TRY(find_remote(opening));
    file->remote = opening->remote;
    return DK_OK;
}

/* A source needs a partition, so a table without files gets an empty one. */
static dk_status add_files(struct opening *opening)
{
    struct parquet_source *source = opening->source;
    const struct view *paths = NULL, *sizes = NULL, *rows = NULL;
    int32_t count = opening->snapshot->nfiles;
    DK_TRY(find_flat(opening, "path", DK_TEXT, false, &paths));
    DK_TRY(find_flat(opening, "size", DK_INT64, false, &sizes));
    DK_TRY(find_flat(opening, "rows", DK_INT64, true, &rows));
    size_t room = count ? (size_t)count : 1;
    source->files = arena_calloc(&source->arena, room * sizeof(*source->files));
    opening->keys = arena_calloc(&source->arena, room * opening->nkeys_max * sizeof(int32_t));
    if (!source->files || !opening->keys)
        return error_nomem(opening->err);
    source->nfiles = (int32_t)room;
    memset(opening->keys, -1, room * opening->nkeys_max * sizeof(int32_t));
    for (size_t i = 0; i < room; i++)
        source->files[i].keys = opening->keys + i * opening->nkeys_max;
    for (int32_t i = 0; i < count; i++) {
        struct parquet_file *file = &source->files[i];
        DK_TRY(place_file(opening, word_at(paths, i), file));
        file->nbytes = view_int(sizes, i);
        file->nrows = rows && !view_is_null(rows, i) ? view_int(rows, i) : -1;
        if (file->nbytes < 0 || file->nrows > PARQUET_ROWS_MAX)
            return error_set(opening->err, DK_EINVAL, "%s: its size or row count is impossible",
                             file->path);
    }
    const char *location = opening->given->location;
    return count ? DK_OK
                 : place_file(opening, (struct word){location, strlen(location)}, source->files);
}

static dk_status count_unknown_rows(struct parquet_source *source, dk_error *err)
{
    DK_TRY(parquet_read_footers(source, err));
    for (int32_t i = 0; i < source->nfiles; i++) {
        if (source->files[i].nrows < 0)
            source->files[i].nrows = atomic_load(&source->files[i].footer)->nrows;
    }
    return DK_OK;
}

static dk_status keep_deleted(struct opening *opening, const struct view *positions,
                              struct parquet_file *file)
{
    size_t nbytes = (size_t)positions->nrows * sizeof(int64_t);
    int64_t *kept = arena_alloc(&opening->source->arena, nbytes);
    if (!kept)
        return error_nomem(opening->err);
    file->deleted =
        (struct parquet_deleted){memcpy(kept, positions->data, nbytes), positions->nrows};
    add_to_token(opening, file->path, strlen(file->path));
    add_to_token(opening, kept, nbytes);
    if (view_count_missing(positions) || !parquet_deleted_are_valid(&file->deleted, file->nrows))
        return error_set(opening->err, DK_EINVAL,
                         "%s: the positions of its deleted rows must ascend, and be below %lld",
                         file->path, (long long)file->nrows);
    return DK_OK;
}

static dk_status add_deleted(struct opening *opening)
{
    struct listed lists = {0};
    DK_TRY(find_nested(opening, "deleted", &lists));
    if (!lists.type)
        return DK_OK;
    if (!nested_is_list(lists.type) || lists.type->children->kind != NESTED_INT64)
        return refuse_column(opening, "deleted", "lists of int64");
    for (int32_t i = 0; i < opening->snapshot->nfiles; i++) {
        struct view list = view_slice(&lists.values, i, 1), positions = view_child(&list, 0);
        if (positions.nrows)
            DK_TRY(keep_deleted(opening, &positions, &opening->source->files[i]));
    }
    return DK_OK;
}

/* ---- columns ---- */

static bool has_far_time(const struct listed *times)
{
    int64_t tick_ns = times->type ? nested_tick_ns(times->type->kind) : 1, ns = 0;
    for (int64_t i = 0; tick_ns > 1 && i < times->values.nrows; i++) {
        if (!view_is_null(&times->values, i) &&
            __builtin_mul_overflow(view_int(&times->values, i), tick_ns, &ns))
            return true;
    }
    return false;
}

/* Converts Arrow's values to those of a column of type `flat`. */
static dk_status convert_values(const struct opening *opening, const struct listed *listed,
                                dk_type flat, struct column **out)
{
    struct vec vec;
    struct view values = listed->values;
    dk_status status = DK_OK;
    if (!listed->type)
        return DK_OK;
    vec_init(&vec, opening->source->memory, type_plain(flat));
    if (!nested_is_stored_as(listed->type, flat) || !nested_retype(&values, vec.type))
        status = nested_to_flat(listed->type->kind, flat, &listed->values, &vec, opening->err);
    else if (nested_append_child(&vec, &values) != DK_OK)
        status = error_nomem(opening->err);
    if (status == DK_OK && vec_freeze(&vec, out) != DK_OK)
        status = error_nomem(opening->err);
    vec_deinit(&vec);
    return status;
}

/* Appends each distinct value to `words`, and gives each file the number of its own. */
static dk_status number_values(struct opening *opening, const struct view *values, int32_t key,
                               struct word_set *set, struct vec *words)
{
    DK_TRY(vec_reserve(words, 1));
    for (int64_t i = 0; i < values->nrows; i++) {
        int32_t *number = &opening->keys[(size_t)i * opening->nkeys_max + (size_t)key];
        if (!view_is_valid(values, i))
            continue;
        struct word bytes = nested_value_at(values, i);
        const int64_t offsets[] = {0, (int64_t)bytes.nbytes};
        struct view one = {.type = DK_TEXT, .nrows = 1, .data = bytes.bytes, .offsets = offsets};
        DK_TRY(word_set_add(set, &one, number));
        one = view_slice(values, i, 1);
        if (*number == words->nrows) {
            DK_TRY(vec_append_view(words, &one));
            add_to_token(opening, bytes.bytes, bytes.nbytes);
        }
    }
    return DK_OK;
}

/* Partition values and defaults are kept as those of Hive keys are. */
static dk_status add_key(struct opening *opening, const struct listed *listed,
                         struct parquet_column *column)
{
    struct column *values = NULL;
    struct word_set set;
    struct vec words;
    DK_TRY(convert_values(opening, listed, column->type, &values));
    if (!values)
        return DK_OK;
    column->key = opening->source->nkeys++;
    add_to_token(opening, column->name, strlen(column->name));
    word_set_init(&set, values->memory);
    vec_init(&words, values->memory, values->view.type);
    dk_status status = number_values(opening, &values->view, column->key, &set, &words);
    if (status == DK_OK)
        status = vec_freeze(&words, &column->words);
    vec_deinit(&words);
    word_set_deinit(&set);
    column_unref(values);
    return status == DK_OK ? DK_OK : error_nomem(opening->err);
}

static dk_status add_contents(struct opening *opening, const struct listed *null_counts,
                              struct snapshot_statistics *statistics)
{
    const struct view *counts = &null_counts->values;
    if (!null_counts->type)
        return DK_OK;
    uint8_t *contents = arena_calloc(&opening->source->arena, (size_t)counts->nrows);
    if (!contents)
        return error_nomem(opening->err);
    for (int64_t i = 0; i < counts->nrows; i++) {
        int64_t count = view_is_null(counts, i) ? -1 : view_int(counts, i);
        if (count == opening->source->files[i].nrows)
            contents[i] = SOURCE_ONLY_NULLS;
        else if (count == 0)
            contents[i] = SOURCE_NO_NULLS;
    }
    statistics->contents = contents;
    return DK_OK;
}

static void choose_flat_type(const struct nested_type *type, bool is_wide,
                             struct parquet_column *column)
{
    column->is_date = type->kind == NESTED_DATE32;
    column->is_narrow = column->is_date && !is_wide;
    column->type =
        column->is_date ? DATE32_TYPE : nested_flat_type(type, is_wide ? NESTED_WIDE : 0);
}

static dk_status add_column(struct opening *opening, int32_t i)
{
    const struct nested_type *type = &opening->snapshot->type.children[i];
    struct snapshot_statistics *statistics = &opening->snapshot->statistics[i];
    struct parquet_column *column = &opening->columns[i];
    struct listed listed[NSTRUCTS];
    bool is_wide = opening->given->wide_times;
    if (nested_find_field(&opening->snapshot->type, type->name) != i)
        return error_set(opening->err, DK_EINVAL, "two columns are called '%s'", type->name);
    for (int which = 0; which < NSTRUCTS; which++) {
        DK_TRY(find_values(opening, (enum listed_struct)which, type, &listed[which]));
        is_wide |= has_far_time(&listed[which]);
    }
    *column = (struct parquet_column){.name = type->name, .at = i};
    column->place = listed[PARTITION].type ? PLACE_PATH : PLACE_FILE;
    choose_flat_type(type, is_wide, column);
    DK_TRY(add_key(opening, &listed[listed[PARTITION].type ? PARTITION : DEFAULT], column));
    DK_TRY(convert_values(opening, &listed[MIN], column->type, &statistics->min));
    DK_TRY(convert_values(opening, &listed[MAX], column->type, &statistics->max));
    return add_contents(opening, &listed[NULL_COUNT], statistics);
}

/* Otherwise the rows of each partition are numbered from 0 anyway. */
static bool needs_positions(const struct parquet_source *source)
{
    for (int32_t i = 0; i < source->nfiles; i++) {
        if (source->files[i].npartitions > 1 || source->files[i].deleted.count)
            return true;
    }
    return false;
}

static dk_status add_columns(struct opening *opening)
{
    struct parquet_source *source = opening->source;
    struct parquet_snapshot *snapshot = opening->snapshot;
    int32_t count = snapshot->type.nchildren;
    opening->columns = arena_calloc(&source->arena, ((size_t)count + 1) * sizeof(*source->columns));
    snapshot->statistics =
        arena_calloc(&source->arena, (size_t)count * sizeof(*snapshot->statistics));
    if (!opening->columns || !snapshot->statistics)
        return error_nomem(opening->err);
    source->columns = opening->columns;
    source->ncolumns = count;
    for (int32_t i = 0; i < count; i++)
        DK_TRY(add_column(opening, i));
    if (needs_positions(source)) {
        source->labels = source->ncolumns++;
        opening->columns[count] = (struct parquet_column){
            .name = SNAPSHOT_POSITION_NAME, .type = DK_INT64, .place = PLACE_LABELS};
    }
    add_to_token(opening, opening->keys,
                 (size_t)source->nfiles * opening->nkeys_max * sizeof(int32_t));
    return parquet_add_given_nested_columns(source, &snapshot->type, opening->given->wide_times) ==
                   DK_OK
               ? DK_OK
               : error_nomem(opening->err);
}

/* ---- all ---- */

static dk_status add_schema(struct opening *opening)
{
    struct writer bytes;
    struct parquet_snapshot *snapshot = opening->snapshot;
    DK_TRY(snapshot_read_schema(&opening->source->arena, opening->given->schema, snapshot,
                                opening->err));
    writer_init(&bytes, opening->source->memory);
    snapshot_put(snapshot, &bytes);
    dk_status status = bytes.failed ? error_nomem(opening->err) : DK_OK;
    if (status == DK_OK)
        add_to_token(opening, bytes.bytes.data, bytes.bytes.count);
    writer_deinit(&bytes);
    return status;
}

static dk_status fill_source(struct opening *opening, int64_t blocksize)
{
    DK_TRY(add_schema(opening));
    DK_TRY(find_structs(opening));
    DK_TRY(add_files(opening));
    DK_TRY(count_unknown_rows(opening->source, opening->err));
    DK_TRY(add_deleted(opening));
    if (parquet_cut_by_size(opening->source, blocksize) != DK_OK)
        return error_nomem(opening->err);
    return add_columns(opening);
}

dk_status snapshot_fill_source(struct parquet_source *source, const dk_snapshot *given,
                               int64_t blocksize, dk_error *err)
{
    struct opening opening = {.source = source, .given = given, .err = err};
    if (given->blocksize < -1 || given->files->nrows > INT32_MAX)
        return error_set(err, DK_EINVAL, "blocksize is negative, or there are too many files");
    struct parquet_snapshot *snapshot = arena_calloc(&source->arena, sizeof(*snapshot));
    if (!snapshot || !(snapshot->name = arena_strdup(&source->arena, given->name)))
        return error_nomem(err);
    snapshot->ignores_case = given->ignores_case;
    snapshot->nfiles = (int32_t)given->files->nrows;
    source->snapshot = opening.snapshot = snapshot;
    if (given->version) {
        if (!(snapshot->version = arena_strdup(&source->arena, given->version)))
            return error_nomem(err);
        add_to_token(&opening, given->version, strlen(given->version));
    }
    arena_init(&opening.scratch, source->memory);
    dk_status status = fill_source(&opening, given->blocksize ? given->blocksize : blocksize);
    arena_deinit(&opening.scratch);
    return status;
}

void snapshot_release(const struct parquet_snapshot *snapshot)
{
    for (int32_t i = 0; snapshot && snapshot->statistics && i < snapshot->type.nchildren; i++) {
        column_unref(snapshot->statistics[i].min);
        column_unref(snapshot->statistics[i].max);
    }
}

dk_status snapshot_explain_missing(const struct parquet_file *file, dk_status status, dk_error *err)
{
    if (status != DK_ENOFILE || !file->snapshot)
        return status;
    return error_set(err, status,
                     "%s: No such file, though it belongs to %s. A vacuum or the expiry of "
                     "snapshots has probably removed it: read a newer version of the table",
                     file->path, file->snapshot->name);
}
