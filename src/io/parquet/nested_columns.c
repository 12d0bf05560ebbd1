/* The nested columns of all files together. Each field of a struct is a column of the source, too,
 * so that a query reads only the chunks of the fields that it uses. */
#include "column/nested/convert.h"
#include "io/parquet/bounds.h"
#include "io/parquet/convert.h"
#include "io/parquet/empty.h"
#include "io/parquet/int96.h"
#include "io/parquet/logical_values.h"
#include "io/parquet/nested.h"

const struct parquet_field *parquet_struct_field_of(const struct parquet_footer *footer,
                                                    const struct parquet_column *column)
{
    const struct parquet_field *parent = parquet_field_of(footer, column->parent);
    if (!parent || !parent->type || parent->type->kind != NESTED_STRUCT)
        return NULL;
    const struct nested_type *type = parent->type;
    int32_t at = column->at;
    if (at >= type->nchildren || strcmp(type->children[at].name, column->field_name) != 0)
        at = nested_find_field(type, column->field_name);
    return at < 0 ? NULL : &parent->children[at];
}

/* ---- what the engine asks ---- */

const char *parquet_nested_type(const struct source *self, int32_t column)
{
    return ((const struct parquet_source *)self)->columns[column].nested;
}

int32_t parquet_struct_field(const struct source *self, int32_t column, int32_t position)
{
    const struct parquet_source *source = (const struct parquet_source *)self;
    for (int32_t i = column + 1; i < source->ncolumns; i++)
        if (source->columns[i].parent == &source->columns[column] &&
            source->columns[i].at == position)
            return i;
    return -1;
}

int32_t parquet_count_struct_fields(const struct source *self)
{
    const struct parquet_source *source = (const struct parquet_source *)self;
    int32_t count = 0;
    for (int32_t i = 0; i < source->ncolumns; i++)
        count += source->columns[i].parent != NULL;
    return count;
}

/* ---- types ---- */

/* Whether statistics show a time that nanoseconds cannot hold. */
static bool has_far_times(const struct parquet_footer *footer, const struct parquet_field *field)
{
    for (int32_t i = 0; i < field->type->nchildren; i++)
        if (has_far_times(footer, &field->children[i]))
            return true;
    return !field->is_nested && parquet_has_far_time(footer, field);
}

/* The type of a column in all files; NESTED_NULL if it is flat. */
struct united {
    struct nested_type type;
    bool fits_all;
    bool skips_empty_parts; /* it fits all but these */
};

/* Without rows, only the first file counts, as for flat columns. */
static const struct parquet_field *field_in(const struct parquet_source *source, int32_t file,
                                            const struct parquet_column *column, bool has_rows)
{
    const struct parquet_footer *footer = atomic_load(&source->files[file].footer);
    if (has_rows)
        return parquet_field_of(footer, column);
    return file ? NULL : parquet_footer_find(footer, column->name, column->at);
}

/* Parts that are empty in all files keep the type of the first ones. */
static void complete_type(struct nested_type *type, const struct nested_type *first)
{
    bool are_structs = type->kind == NESTED_STRUCT && first->kind == NESTED_STRUCT;
    for (int32_t i = 0; are_structs && i < type->nchildren; i++) {
        int32_t at = nested_find_field(first, type->children[i].name);
        if (at >= 0)
            complete_type(&type->children[i], &first->children[at]);
    }
    if (nested_is_list(type) && nested_is_list(first))
        complete_type(type->children, first->children);
    if (type->kind == NESTED_NULL)
        *type = *first;
}

/* For files whose types conflict. `out` stays as it is if their values do, too. */
static dk_status unite_filled_parts(struct arena *arena, const struct parquet_source *source,
                                    const struct parquet_column *column, bool int96_as_us,
                                    struct united *out)
{
    struct nested_type common = {.kind = NESTED_NULL}, own;
    for (int32_t i = 0; i < source->nfiles; i++) {
        const struct parquet_field *field = field_in(source, i, column, true);
        if (!field || field->element->meaning == MEANS_NOTHING)
            continue;
        if (!field->is_nested || !field->type)
            return DK_OK;
        if (int96_as_us)
            DK_TRY(parquet_int96_retype(arena, NULL, &field));
        DK_TRY(parquet_filled_type(arena, &source->files[i], field, &own));
        dk_status status = nested_unite(arena, &common, &own, &common);
        if (status != DK_OK)
            return status == DK_ENOMEM ? status : DK_OK;
    }
    complete_type(&common, &out->type);
    out->type = common;
    out->skips_empty_parts = true;
    return DK_OK;
}

static dk_status unite_files(struct arena *arena, const struct parquet_source *source,
                             const struct parquet_column *column, bool has_rows, bool int96_as_us,
                             struct united *out)
{
    bool is_wide = int96_as_us;
    *out = (struct united){.type.kind = NESTED_NULL, .fits_all = true};
    for (int32_t i = 0; i < source->nfiles; i++) {
        const struct parquet_field *field = field_in(source, i, column, has_rows);
        if (!field || field->element->meaning == MEANS_NOTHING)
            continue;
        if (!field->type && out->type.kind == NESTED_NULL)
            return DK_OK;
        if (int96_as_us)
            DK_TRY(parquet_int96_retype(arena, NULL, &field));
        dk_status status =
            field->type ? nested_unite(arena, &out->type, field->type, &out->type) : DK_ETYPE;
        if (status == DK_ENOMEM)
            return status;
        out->fits_all &= status == DK_OK;
        is_wide |= field->type && has_far_times(atomic_load(&source->files[i].footer), field);
    }
    if (!out->fits_all)
        DK_TRY(unite_filled_parts(arena, source, column, int96_as_us, out));
    out->type.flags = is_wide ? NESTED_WIDE : 0;
    return DK_OK;
}

static dk_status choose_united_type(struct arena *arena, const struct parquet_source *source,
                                    const struct parquet_column *column, bool has_rows,
                                    bool wide_times, struct united *out)
{
    bool needs_us = false;
    DK_TRY(unite_files(arena, source, column, has_rows, wide_times, out));
    if (!wide_times && !nested_is_leaf(&out->type))
        DK_TRY(parquet_int96_needs_us(source, column, &needs_us));
    return needs_us ? unite_files(arena, source, column, has_rows, true, out) : DK_OK;
}

/* ---- fields ---- */

static size_t count_fields(const struct nested_type *type)
{
    size_t count = 0;
    for (int32_t i = 0; type->kind == NESTED_STRUCT && i < type->nchildren; i++)
        count += 1 + count_fields(&type->children[i]);
    return count;
}

/* Whether the flat reader gives the values that the leaves of all files stand for. */
static bool is_read_flat(const struct parquet_source *source, const struct parquet_column *column,
                         const struct nested_type *type, dk_type flat)
{
    bool is_common = nested_is_between(type, NESTED_BOOL, NESTED_LARGE_BINARY) ||
                     type->kind == NESTED_DATE32 || nested_is_timestamp(type) ||
                     type_is_decimal(flat);
    for (int32_t i = 0; is_common && !source->snapshot && i < source->nfiles; i++) {
        const struct parquet_field *field =
            parquet_field_of(atomic_load(&source->files[i].footer), column);
        is_common = !field || (field->element->meaning != MEANS_OTHER &&
                               parquet_converts(field->element, flat));
    }
    return is_common;
}

static const char *dotted_name(struct arena *arena, const char *parent, const char *name)
{
    struct text text;
    text_init(&text, arena->memory);
    text_printf(&text, "%s.%s", parent, name);
    const char *kept = text.failed ? NULL : arena_strdup(arena, text.data);
    text_deinit(&text);
    return kept;
}

/* `columns` has room for them. */
static dk_status add_fields(struct parquet_source *source, struct parquet_column *columns,
                            const struct parquet_column *parent, const struct nested_type *type,
                            unsigned flags)
{
    for (int32_t i = 0; type->kind == NESTED_STRUCT && i < type->nchildren; i++) {
        const struct nested_type *field = &type->children[i];
        struct parquet_column *column = &columns[source->ncolumns++];
        dk_type flat = nested_flat_type(field, flags);
        *column =
            (struct parquet_column){.name = dotted_name(&source->arena, parent->name, field->name),
                                    .type = type_is_logical(flat) ? flat : type_plain(flat),
                                    .at = i,
                                    .parent = parent,
                                    .is_conformed = parent->is_conformed,
                                    .field_name = arena_strdup(&source->arena, field->name)};
        if (!column->name || !column->field_name)
            return DK_ENOMEM;
        if (is_read_flat(source, column, field, column->type))
            continue;
        column->type = nested_stored_type(field);
        column->nested = nested_type_name(&source->arena, field, flags);
        DK_TRY(column->nested ? add_fields(source, columns, column, field, flags) : DK_ENOMEM);
    }
    return DK_OK;
}

/* ---- all ---- */

static bool has_any_rows(const struct parquet_source *source)
{
    for (int32_t i = 0; i < source->nfiles; i++)
        if (atomic_load(&source->files[i].footer)->nrows)
            return true;
    return false;
}

/* `types` has one for each column. */
static dk_status add_columns(struct parquet_source *source, const struct united *types,
                             bool wide_times)
{
    int32_t count = source->ncolumns;
    size_t nfields = 0;
    bool has_nested = false;
    for (int32_t i = 0; i < count; i++) {
        nfields += count_fields(&types[i].type);
        has_nested |= types[i].type.kind != NESTED_NULL;
    }
    if (!has_nested)
        return DK_OK;
    struct parquet_column *columns =
        arena_calloc(&source->arena, ((size_t)count + nfields) * sizeof(*columns));
    if (!columns)
        return DK_ENOMEM;
    source->columns = memcpy(columns, source->columns, (size_t)count * sizeof(*columns));
    for (int32_t i = 0; i < count; i++) {
        const struct nested_type *type = &types[i].type;
        unsigned flags = wide_times ? NESTED_WIDE : type->flags;
        if (type->kind == NESTED_NULL)
            continue;
        columns[i].type = nested_stored_type(type);
        columns[i].loss = (struct loss){0};
        columns[i].skips_empty_parts = types[i].skips_empty_parts;
        columns[i].is_conformed = source->snapshot != NULL;
        columns[i].nested = nested_type_name(&source->arena, type, flags);
        if (!columns[i].nested)
            return DK_ENOMEM;
        if (types[i].fits_all)
            DK_TRY(add_fields(source, columns, &columns[i], type, flags));
    }
    return DK_OK;
}

static dk_status add_united_columns(struct arena *scratch, struct parquet_source *source,
                                    const dk_parquet_options *options)
{
    bool has_rows = has_any_rows(source);
    struct united *types = arena_calloc(scratch, (size_t)source->ncolumns * sizeof(*types));
    if (!types)
        return DK_ENOMEM;
    for (int32_t i = 0; i < source->ncolumns; i++) {
        if (source->columns[i].place == PLACE_FILE && i != source->labels)
            DK_TRY(choose_united_type(scratch, source, &source->columns[i], has_rows,
                                      options->wide_times, &types[i]));
        if (nested_is_leaf(&types[i].type) && !options->logical_types)
            types[i].type.kind = NESTED_NULL;
    }
    return add_columns(source, types, options->wide_times);
}

dk_status parquet_add_given_nested_columns(struct parquet_source *source,
                                           const struct nested_type *schema, bool wide_times)
{
    size_t nbytes = (size_t)source->ncolumns * sizeof(struct united);
    struct united *types = memory_calloc(source->memory, nbytes);
    if (!types)
        return DK_ENOMEM;
    for (int32_t i = 0; i < schema->nchildren; i++) {
        if (type_is_nested(source->columns[i].type))
            types[i] = (struct united){.type = schema->children[i], .fits_all = true};
    }
    dk_status status = add_columns(source, types, wide_times);
    memory_free(source->memory, types, nbytes);
    return status;
}

dk_status parquet_add_nested_columns(struct parquet_source *source,
                                     const dk_parquet_options *options)
{
    struct arena scratch;
    arena_init(&scratch, source->memory);
    dk_status status = add_united_columns(&scratch, source, options);
    arena_deinit(&scratch);
    return status;
}
