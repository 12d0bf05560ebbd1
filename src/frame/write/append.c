#include "frame/write/append.h"

#include "column/levels.h"
#include "column/nullable.h"
#include "column/types/label.h"
#include "frame/expr/build.h"
#include "io/parquet/encoded_levels.h"

/* ---- keys ---- */

static void put_key(struct text *out, struct word name)
{
    text_printf(out, "%s'%.*s'", out->length ? ", " : "", (int)name.nbytes, name.bytes);
}

/* Keys whose folder names mean the same. A category may have any values. */
static bool go_together(dk_type a, dk_type b)
{
    a = type_base(a), b = type_base(b);
    return a == b || a == DK_CATEGORY || b == DK_CATEGORY ||
           (type_is_integer(a) && type_is_integer(b));
}

static dk_status check_key_types(const char *path, const struct parquet_footer *footer,
                                 const struct write_plan *plan, struct arena *arena, dk_error *err)
{
    struct hive_key old[HIVE_KEYS_MAX];
    int32_t count = 0;
    struct word entry = {footer->partitioning.data, footer->partitioning.nbytes};
    dk_status status = entry.bytes && hive_read_entry(arena, entry, old, &count) != DK_OK
                           ? error_nomem(err)
                           : DK_OK;
    for (size_t i = 0; i < (size_t)count; i++) {
        bool is_key = i < plan->keys.count && strcmp(old[i].name, plan->keys.names[i]) == 0;
        if (status == DK_OK && is_key && !go_together(old[i].type, plan->key_types[i]))
            status = error_set(err, DK_EINVAL,
                               "Appended dtypes differ from those in %s: the key %s is %s, and %s "
                               "there: change it with astype()",
                               path, old[i].name, dk_type_name(plan->key_types[i]),
                               dk_type_name(old[i].type));
        column_unref(old[i].categories);
    }
    return status;
}

dk_status append_check_keys(const struct dataset_file *file, const struct parquet_footer *footer,
                            const struct write_plan *plan, dk_error *err)
{
    const dk_names keys = plan->keys;
    struct arena arena;
    struct text there, given;
    struct hive_folder folder;
    if (!footer->nrows && !strchr(file->name, '/'))
        return DK_OK; /* a result without rows has no folders */
    arena_init(&arena, footer->arena.memory);
    text_init(&there, arena.memory);
    text_init(&given, arena.memory);
    for (const char *at = file->name; hive_next_folder(&at, &folder);) {
        struct word name = hive_unescape(&arena, folder.name);
        there.failed |= !name.bytes;
        put_key(&there, name.bytes ? name : folder.name);
    }
    for (size_t i = 0; i < keys.count; i++)
        put_key(&given, (struct word){keys.names[i], strlen(keys.names[i])});
    const char *old = there.length ? there.data : "", *now = given.length ? given.data : "";
    dk_status status = there.failed || given.failed ? error_nomem(err) : DK_OK;
    if (status == DK_OK && strcmp(old, now) != 0)
        status = error_set(err, DK_EINVAL,
                           "Appended partition_on not the same: %s is partitioned on [%s], and the "
                           "rows to append on [%s]",
                           file->path, old, now);
    if (status == DK_OK)
        status = check_key_types(file->path, footer, plan, &arena, err);
    text_deinit(&there);
    text_deinit(&given);
    arena_deinit(&arena);
    return status;
}

/* ---- columns ---- */

static const char *name_in_file(struct arena *arena, const char *name)
{
    const char *whole = name ? label_whole(arena, name) : "0";
    return whole ? arena_strdup(arena, whole) : NULL;
}

/* A level whose name is taken is stored like an unnamed one. Returns how many names are left. */
static size_t drop_renamed_levels(const char **names, size_t ncolumns, size_t count)
{
    size_t nkept = ncolumns;
    for (size_t i = ncolumns; i < count; i++) {
        size_t at = 0;
        while (at < nkept && strcmp(names[at], names[i]) != 0)
            at++;
        if (at == nkept)
            names[nkept++] = names[i];
    }
    return nkept;
}

/* The frame's columns as a file calls them, then the levels of its index that have a name. */
static dk_status list_names(dk_frame frame, bool no_index, struct arena *arena, dk_names *out)
{
    const struct dk_expression *expression = frame.expression;
    struct index_fields index = no_index ? INDEX_UNNAMED : expression->rows->index_fields;
    size_t count = 0;
    const char **names = arena_alloc(
        arena, ((size_t)expression->ncolumns + (size_t)index.nlevels + 1) * sizeof(*names));
    if (!names)
        return DK_ENOMEM;
    for (int32_t i = 0; i < expression->ncolumns; i++)
        names[count++] = name_in_file(arena, expression->names[i]);
    if (index.name)
        names[count++] = name_in_file(arena, index.name);
    for (int32_t i = 0; i < index.nlevels; i++) {
        if (index.levels[i].name)
            names[count++] = name_in_file(arena, index.levels[i].name);
    }
    for (size_t i = 0; i < count; i++) {
        if (!names[i])
            return DK_ENOMEM;
    }
    *out = (dk_names){names, drop_renamed_levels(names, (size_t)expression->ncolumns, count)};
    return DK_OK;
}

/* Readers that match columns by position need the order of the old files. Keys stay last. */
static dk_status order_like(const struct parquet_footer *old, dk_names in_file, size_t nkeys,
                            struct arena *arena, dk_frame *frame, dk_error *err)
{
    const struct dk_expression *expression = frame->expression;
    size_t count = (size_t)expression->ncolumns, nslots = (size_t)old->nfields + count, nfound = 0;
    const char **names = arena_calloc(arena, nslots * sizeof(*names));
    if (!names)
        return error_nomem(err);
    for (size_t i = 0; i < count; i++) {
        const struct parquet_field *field =
            i < count - nkeys ? parquet_footer_find(old, in_file.names[i], (int32_t)i) : NULL;
        names[field ? (size_t)(field - old->fields) : (size_t)old->nfields + i] =
            expression->names[i];
    }
    for (size_t i = 0; i < nslots; i++) {
        if (names[i])
            names[nfound++] = names[i];
    }
    if (expression->shape == SHAPE_FRAME && nfound == count)
        *frame = pick_columns(*frame, (dk_names){names, count});
    return frame->expression->error ? error_nomem(err) : DK_OK;
}

/* If the old files have a column for an index without a name, so have the new ones. */
static dk_status index_like(const struct parquet_footer *old, struct write_plan *plan,
                            struct arena *arena, dk_error *err)
{
    const char *column = old->labels.ncolumns == 1 ? old->labels.column : NULL;
    if (!column || !parquet_is_unnamed_index(column))
        return DK_OK;
    plan->is_numbered = false;
    if (strcmp(column, "__index_level_0__") == 0)
        return DK_OK;
    plan->index_name = arena_strdup(arena, column);
    return plan->index_name ? DK_OK : error_nomem(err);
}

static dk_status keep_schema(const struct parquet_footer *old, struct write_plan *plan,
                             struct arena *arena, dk_error *err)
{
    struct writer schema;
    writer_init(&schema, arena->memory);
    parquet_put_schema_footer(&schema, old);
    const char *kept =
        schema.failed ? NULL : arena_text(arena, schema.bytes.data, schema.bytes.count);
    plan->old_schema = (struct word){kept, kept ? schema.bytes.count : 0};
    writer_deinit(&schema);
    return kept ? DK_OK : error_nomem(err);
}

/* ---- encoded levels ---- */

/* The last file that has a value decides. The levels are the last columns of a file. */
static dk_status find_level_form(const struct vector *old, int32_t level, int32_t nlevels,
                                 enum level_form *out, dk_error *err)
{
    const struct dataset_file *files = old->data;
    *out = LEVEL_FORM_UNKNOWN;
    for (size_t i = old->count; *out == LEVEL_FORM_UNKNOWN && i-- > 0;) {
        struct parquet_footer *footer = NULL;
        DK_TRY(parquet_footer_of(old->memory, files[i].path, &footer, err));
        int32_t at = footer->nfields - nlevels + level;
        *out = at < 0 ? LEVEL_FORM_PLAIN : parquet_level_form(footer, &footer->fields[at]);
        parquet_footer_free(footer);
    }
    return DK_OK;
}

dk_status append_mark_encoded_levels(const struct vector *old, dk_frame frame,
                                     struct write_plan *plan, struct arena *arena, dk_error *err)
{
    const struct index_fields index = frame.expression->rows->index_fields;
    if (!index.nlevels || plan->file.no_index || plan->file.encoder)
        return DK_OK;
    char *marks = arena_strdup(arena, plan->nullables);
    if (!marks)
        return error_nomem(err);
    for (int32_t i = 0; i < index.nlevels; i++) {
        enum level_form form = LEVEL_FORM_PLAIN;
        if (type_plain(index.levels[i].type) == DK_CATEGORY)
            DK_TRY(find_level_form(old, i, index.nlevels, &form, err));
        if (form == LEVEL_FORM_ENCODED)
            marks[frame.expression->ncolumns + i] = LEVEL_STAYS_ENCODED;
    }
    plan->nullables = marks;
    return DK_OK;
}

/* ---- divisions ---- */

static dk_status refuse_overlap(const struct view *ours, const struct view *theirs, dk_type type,
                                const char *path, struct memory *memory, dk_error *err)
{
    struct text first, end;
    text_init(&first, memory);
    text_init(&end, memory);
    dk_status status = hive_format_value(&first, type, ours, 0, err);
    if (status == DK_OK)
        status = hive_format_value(&end, type, theirs, 0, err);
    if (status == DK_OK)
        status =
            error_set(err, DK_EINVAL,
                      "to_parquet: the divisions overlap with previously written divisions: "
                      "the index begins with %s, and that of %s ends with %s: append rows after "
                      "these, or set ignore_divisions to true",
                      first.length ? first.data : "", path, end.length ? end.data : "");
    text_deinit(&first);
    text_deinit(&end);
    return status;
}

static dk_status compare_divisions(const dk_table *now, const dk_table *old, dk_type type,
                                   const char *path, dk_error *err)
{
    struct view ours = view_slice(&now->columns[0]->view, 0, 1);
    struct view theirs = view_slice(&old->columns[0]->view, old->nrows - 1, 1);
    struct vec keys; /* whose bytes are in the order of the values */
    if (type_base(ours.type) != type_base(theirs.type) || ours.type == DK_CATEGORY)
        return DK_OK;
    vec_init(&keys, now->memory, DK_TEXT);
    dk_status status = row_key_pack((const struct view *[]){&ours}, 1, true, &keys, err);
    if (status == DK_OK)
        status = row_key_append((const struct view *[]){&theirs}, 1, true, &keys, err);
    struct view packed = vec_view(&keys);
    if (status == DK_OK && word_compare(word_at(&packed, 0), word_at(&packed, 1)) <= 0)
        status = refuse_overlap(&ours, &theirs, type, path, now->memory, err);
    vec_deinit(&keys);
    return status;
}

static dk_status check_divisions(dk_frame frame, const char *path, dk_error *err)
{
    const struct rowset *rows = frame.expression->rows;
    dk_table *now = NULL, *old = NULL;
    if (rows->index_fields.nlevels || type_is_foreign(rows->index_type))
        return DK_OK;
    DK_TRY(dk_frame_divisions(frame, &now, err));
    if (!now)
        return DK_OK;
    dk_frame there = dk_read_parquet(frame.dk, DK_NAMES(path),
                                     &(dk_parquet_options){.calculate_divisions = true});
    dk_status status = dk_frame_divisions(there, &old, err);
    dk_forget(there);
    if (status == DK_ENOTSUP) /* it has types that only an encoder knows */
        status = DK_OK;
    if (status == DK_OK && old)
        status = compare_divisions(now, old, rows->index_type, path, err);
    dk_table_unref(old);
    dk_table_unref(now);
    return status;
}

dk_status append_prepare(const struct dataset_file *last, bool checks_divisions, dk_frame *frame,
                         struct write_plan *plan, struct arena *arena, dk_error *err)
{
    struct parquet_footer *old = NULL;
    dk_names names;
    if (list_names(*frame, plan->file.no_index, arena, &names) != DK_OK)
        return error_nomem(err);
    DK_TRY(parquet_footer_of(arena->memory, last->path, &old, err));
    dk_status status = append_check_keys(last, old, plan, err);
    if (status == DK_OK)
        status = parquet_check_names(old, last->path, names, plan->keys, err);
    if (status == DK_OK && checks_divisions && !plan->file.no_index)
        status = check_divisions(*frame, last->path, err);
    if (status == DK_OK)
        status = order_like(old, names, plan->keys.count, arena, frame, err);
    if (status == DK_OK)
        status = index_like(old, plan, arena, err);
    if (status == DK_OK && !plan->file.encoder)
        status = keep_schema(old, plan, arena, err);
    parquet_footer_free(old);
    return status;
}
