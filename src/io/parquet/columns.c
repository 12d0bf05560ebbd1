/* The columns of all files together, and which of them has the labels of the rows. */
#include <string.h>

#include "column/kernels/cast/unite.h"
#include "io/csv/name_map.h"
#include "io/index_names.h"
#include "io/parquet/convert.h"
#include "io/parquet/empty.h"
#include "io/parquet/encoded_levels.h"
#include "io/parquet/int96.h"
#include "io/parquet/nested.h"
#include "io/parquet/plan.h"
#include "io/parquet/prefetch.h"

dk_status parquet_read_footers(struct parquet_source *source, dk_error *err)
{
    for (int32_t i = 0; i < source->nfiles; i++) {
        const struct parquet_footer *footer = atomic_load(&source->files[i].footer);
        struct fs_input input = FS_INPUT_CLOSED;
        parquet_prefetch_footers(source, i);
        if (footer || parquet_has_logged_rows(&source->files[i]))
            continue;
        dk_status status = parquet_file_open(&source->files[i], &input, err);
        if (status == DK_OK)
            status = parquet_file_footer(source, &source->files[i], input, &footer, err);
        fs_input_close(&input);
        DK_TRY(status);
    }
    return DK_OK;
}

static const struct parquet_footer *footer_of(const struct parquet_source *source, int32_t file)
{
    return atomic_load(&source->files[file].footer);
}

/* The first file with rows decides the columns and the index: writers guess the types of a file
 * without rows. */
static int32_t find_lead(const struct parquet_source *source)
{
    for (int32_t i = 0; i < source->nfiles; i++) {
        if (footer_of(source, i)->nrows)
            return i;
    }
    return 0;
}

/* All columns there are, and their places by name, from 1. */
struct found {
    struct vector columns; /* struct parquet_column */
    struct name_map places;
    int32_t lead;    /* find_lead() */
    int32_t indexed; /* the file whose pandas metadata name the index */
};

static struct parquet_column *column_at(const struct found *found, size_t i)
{
    return &((struct parquet_column *)found->columns.data)[i];
}

static struct parquet_column *find_column(const struct found *found, const char *name)
{
    int64_t place = name_map_get(&found->places, name);
    return place ? column_at(found, (size_t)place - 1) : NULL;
}

/* ---- types ---- */

static struct loss loss_of(const struct parquet_element *element)
{
    if (element->meaning == MEANS_DECIMAL)
        return (struct loss){"decimals",
                             element->ndigits && element->ndigits <= PARQUET_FLOAT_DIGITS};
    if (element->meaning == MEANS_TIME && !element->is_duration)
        return (struct loss){"times of day", false};
    return (struct loss){element->period ? "periods" : NULL, false};
}

static struct parquet_column column_of(const struct parquet_field *field)
{
    const struct parquet_element *element = field->element;
    struct parquet_column column = {.name = element->name, .type = DK_TEXT};
    if (!field->is_nested)
        column.type = element->is_category ? DK_CATEGORY : parquet_type(element);
    column.is_date = !field->is_nested && element->meaning == MEANS_DATE;
    column.is_nullable = !field->is_nested && element->is_nullable;
    if (!field->is_nested)
        column.loss = loss_of(element);
    column.is_unknown = !field->is_nested && element->meaning == MEANS_NOTHING;
    return column;
}

/* A number that fields of the same stored type share. All nested ones have 0. */
static uint64_t stored_type_of(const struct parquet_field *field)
{
    const struct parquet_element *element = field->element;
    if (field->is_nested)
        return 0;
    return (uint64_t)(uint32_t)parquet_type(element) << 32 | (uint64_t)element->meaning << 16 |
           (uint64_t)element->is_duration << 4 | (uint64_t)element->is_category << 3 |
           (uint64_t)element->is_nullable << 2 | (uint64_t)(element->period != NULL) << 1 | 1;
}

static bool has_empty_type(const struct parquet_column *column, const struct parquet_field *field)
{
    for (int i = 0; i < column->nempty_types; i++)
        if (column->empty_types[i] == stored_type_of(field))
            return true;
    return false;
}

/* Whether the type of an empty field would refuse or change the values of another one. Plain
 * integers become floats, as they do in pandas when some are missing. */
static bool is_misleading(const struct parquet_field *empty, const struct parquet_field *filled)
{
    struct parquet_column guessed = column_of(empty), real = column_of(filled);
    return empty->is_nested || filled->is_nested ||
           unite_types(guessed.type, real.type) == DK_TYPE_COUNT ||
           (empty->element->meaning == MEANS_TEXT) != (filled->element->meaning == MEANS_TEXT) ||
           !guessed.loss.what != !real.loss.what ||
           (real.is_nullable && type_is_integer(real.type) && type_is_float(guessed.type));
}

#define STORED_TYPES_MAX 32

/* The different types in which files store a column, each with its first field. */
struct stored_types {
    int count;
    uint64_t types[STORED_TYPES_MAX];
    const struct parquet_field *fields[STORED_TYPES_MAX];
    bool are_empty[STORED_TYPES_MAX];
};

/* Returns whether one of them would be misleading if it were empty. */
static bool find_stored_types(const struct parquet_source *source,
                              const struct parquet_column *column, struct stored_types *out)
{
    bool may_mislead = false;
    for (int32_t i = 0; i < source->nfiles && out->count < STORED_TYPES_MAX; i++) {
        const struct parquet_field *field = parquet_field_of(footer_of(source, i), column);
        if (!field || field->element->meaning == MEANS_NOTHING)
            continue;
        int at = 0;
        out->types[out->count] = stored_type_of(field);
        while (out->types[at] != out->types[out->count])
            at++;
        if (at < out->count)
            continue;
        for (int j = 0; j < at; j++)
            may_mislead |=
                is_misleading(field, out->fields[j]) || is_misleading(out->fields[j], field);
        out->fields[out->count++] = field;
    }
    return may_mislead;
}

static dk_status is_empty_in_all(const struct parquet_source *source,
                                 const struct parquet_column *column, uint64_t type, bool *out)
{
    *out = true;
    for (int32_t i = 0; *out && i < source->nfiles; i++) {
        const struct parquet_field *field = parquet_field_of(footer_of(source, i), column);
        if (field && stored_type_of(field) == type)
            DK_TRY(parquet_is_empty(source->memory, &source->files[i], field, out));
    }
    return DK_OK;
}

/* If the type of files without values is in the way, the column takes the first type with values.
 */
static dk_status skip_empty_fields(struct parquet_source *source, struct parquet_column *column)
{
    struct stored_types stored = {0};
    int filled = 0;
    bool is_misled = false;
    if (column->is_index || !find_stored_types(source, column, &stored))
        return DK_OK;
    for (int i = stored.count - 1; i >= 0; i--) {
        DK_TRY(is_empty_in_all(source, column, stored.types[i], &stored.are_empty[i]));
        filled = stored.are_empty[i] ? filled : i;
    }
    const struct parquet_field *field = stored.fields[filled];
    /* Bindings find periods and the order of categories in the first schema. */
    if (filled && (field->element->period || field->element->is_ordered))
        return DK_OK;
    struct parquet_column real = column_of(field);
    uint64_t *empty = arena_alloc(&source->arena, (size_t)stored.count * sizeof(*empty));
    if (!empty)
        return DK_ENOMEM;
    for (int i = 0; i < stored.count; i++) {
        if (i == filled || !stored.are_empty[i])
            continue;
        empty[real.nempty_types++] = stored.types[i];
        is_misled |= is_misleading(stored.fields[i], field);
    }
    real.name = column->name;
    real.at = column->at;
    real.empty_types = empty;
    *column = is_misled ? real : *column;
    return DK_OK;
}

/* Sets the error for a status of empty.h. */
static dk_status report_probe(dk_status status, dk_error *err)
{
    if (status == DK_ECANCELED)
        return error_set(err, status, "read_parquet was cancelled");
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* Keeps an error for the scans that read the column. */
static dk_status keep_conflict(struct parquet_source *source, struct parquet_column *column,
                               const dk_error *conflict, dk_error *err)
{
    column->conflict = arena_strdup(&source->arena, conflict->message);
    return column->conflict ? DK_OK : error_nomem(err);
}

static dk_status unite(const struct parquet_source *source, struct parquet_column *column,
                       const struct parquet_field *field, int32_t file, dk_error *err)
{
    struct parquet_column other = column_of(field);
    if (other.is_unknown)
        return DK_OK;
    dk_type type = column->is_unknown ? other.type : unite_types(column->type, other.type);
    if (type == DK_TYPE_COUNT)
        return error_set(err, DK_EPARSE,
                         "%s: column '%s' has %s, and %s in the files before it: read "
                         "them one by one, and change the type with astype()",
                         source->files[file].path, column->name, dk_type_name(other.type),
                         dk_type_name(column->type));
    column->type = type;
    if (other.loss.what && (!column->loss.what || !other.loss.is_none_in_texts))
        column->loss = other.loss;
    column->is_date = other.is_date && (column->is_date || column->is_unknown);
    column->is_unknown = false;
    return DK_OK;
}

static dk_status add_column(struct found *found, const struct parquet_footer *footer,
                            const struct parquet_field *field, dk_error *err)
{
    struct parquet_column column = column_of(field);
    column.at = (int32_t)(field - footer->fields);
    return vector_append(&found->columns, &column, 1) == DK_OK ? DK_OK : error_nomem(err);
}

/* A column that files behind the first have is there if somebody names it. `names` has those that
 * are known, and learns of others. */
static dk_status add_asked(const struct parquet_source *source, struct found *found,
                           const struct name_map *names, dk_names asked, dk_error *err)
{
    for (size_t i = 0; i < asked.count; i++) {
        int64_t *is_known = name_map_add(names, asked.names[i]);
        for (int32_t next = 1; next < source->nfiles && !*is_known; next++) {
            int32_t file = (found->lead + next) % source->nfiles;
            const struct parquet_footer *footer = footer_of(source, file);
            const struct parquet_field *field =
                parquet_footer_find(footer, asked.names[i], (int32_t)i);
            if (!field)
                continue;
            DK_TRY(add_column(found, footer, field, err));
            *is_known = 1;
        }
    }
    return DK_OK;
}

/* Says which column of a later file nobody will see. */
static bool tell_left_out(const struct parquet_source *source, const dk_warnings *warnings,
                          const struct found *found, int32_t file)
{
    const struct parquet_footer *footer = footer_of(source, file);
    const struct parquet_footer *first = footer_of(source, found->lead);
    for (int32_t i = 0; i < footer->nfields; i++) {
        const char *name = footer->fields[i].element->name;
        bool is_index = footer->labels.ncolumns == 1 && strcmp(name, footer->labels.column) == 0;
        if (parquet_footer_find(first, name, i) ||
            (is_index && (!index_name_shown(name) || found->indexed != found->lead)))
            continue;
        warnings_tell(warnings,
                      "%s: column '%s' is left out, as the first file, %s, does not have it: name "
                      "it in `columns` to read it, with missing values where files lack it",
                      source->files[file].path, name, source->files[found->lead].path);
        return true;
    }
    return false;
}

/* pandas stores a RangeIndex in its metadata and any other index as a column, so the files of one
 * dataframe may differ. The first that has the column names it. */
static int32_t find_indexed(const struct parquet_source *source, int32_t lead)
{
    for (int32_t i = lead; footer_of(source, lead)->labels.are_counted && i < source->nfiles; i++) {
        const struct parquet_footer *footer = footer_of(source, i);
        if (footer->nrows && footer->labels.ncolumns == 1)
            return parquet_footer_find(footer_of(source, lead), footer->labels.column, 0) ? lead
                                                                                          : i;
    }
    return lead;
}

/* Adds the index column if the lead file lacks it, and marks it. */
static dk_status add_index(const struct parquet_source *source, struct found *found,
                           const struct name_map *names, dk_error *err)
{
    const struct parquet_footer *footer = footer_of(source, found->indexed);
    const struct parquet_field *field =
        footer->labels.ncolumns == 1 ? parquet_footer_find(footer, footer->labels.column, 0) : NULL;
    if (!field)
        return DK_OK;
    size_t at =
        found->indexed == found->lead ? (size_t)(field - footer->fields) : found->columns.count;
    if (found->indexed != found->lead)
        DK_TRY(add_column(found, footer, field, err));
    *name_map_add(names, footer->labels.column) = 1;
    column_at(found, at)->is_index = true;
    return DK_OK;
}

/* Counts the index of a file that has a range in place of the index column. */
static dk_status unite_range(struct parquet_source *source, struct parquet_column *column,
                             int32_t number, dk_error *err)
{
    struct parquet_file *file = &source->files[number];
    const struct parquet_labels *range = &footer_of(source, number)->labels;
    if (!column->is_unknown && unite_types(column->type, DK_INT64) != DK_INT64)
        return error_set(err, DK_EPARSE,
                         "%s: the index is a range of integers, and %s in other files: pass "
                         "index=False, or read them one by one",
                         file->path, dk_type_name(column->type));
    column->type = DK_INT64;
    column->is_unknown = false;
    file->has_range_index = true;
    file->first_label = range->first;
    file->label_step = range->step;
    return DK_OK;
}

static dk_status unite_ranges(struct parquet_source *source, struct parquet_column *index,
                              dk_error *err)
{
    for (int32_t i = 0; index->is_index && i < source->nfiles; i++) {
        const struct parquet_footer *footer = footer_of(source, i);
        if (footer->nrows && footer->labels.are_counted && !parquet_field_of(footer, index))
            DK_TRY(unite_range(source, index, i, err));
    }
    return DK_OK;
}

/* The columns are those of the lead file, and those that were asked for by name. Others may have
 * them in another order, or not at all, which makes missing values. */
static dk_status find_in_files(struct parquet_source *source, const dk_warnings *warnings,
                               struct found *found, struct arena *scratch, dk_names asked,
                               dk_error *err)
{
    const struct parquet_footer *first = footer_of(source, found->lead);
    struct name_map names;
    if (name_map_init(&names, scratch,
                      (size_t)first->nfields + (size_t)source->nkeys + asked.count + 1) != DK_OK)
        return error_nomem(err);
    for (int32_t i = 0; i < source->nkeys; i++)
        *name_map_add(&names, source->keys[i].name) = 1;
    for (int32_t i = 0; i < first->nfields; i++) {
        *name_map_add(&names, first->fields[i].element->name) = 1;
        DK_TRY(add_column(found, first, &first->fields[i], err));
    }
    DK_TRY(add_index(source, found, &names, err));
    DK_TRY(add_asked(source, found, &names, asked, err));
    for (size_t i = 0; i < found->columns.count; i++)
        DK_TRY(report_probe(skip_empty_fields(source, column_at(found, i)), err));
    bool has_told = asked.count != 0;
    dk_error conflict = {0};
    for (int32_t file = found->lead + 1; file < source->nfiles; file++) {
        const struct parquet_footer *footer = footer_of(source, file);
        int32_t nfound = 0;
        for (size_t i = 0; i < found->columns.count; i++) {
            struct parquet_column *column = column_at(found, i);
            const struct parquet_field *field = parquet_field_of(footer, column);
            nfound += field != NULL;
            if (field && unite(source, column, field, file, &conflict) != DK_OK)
                DK_TRY(keep_conflict(source, column, &conflict, err));
        }
        if (!has_told && footer->nrows && nfound < footer->nfields)
            has_told = tell_left_out(source, warnings, found, file);
    }
    return DK_OK;
}

static dk_status add_keys(const struct parquet_source *source, struct found *found, dk_error *err)
{
    if (source->nkeys &&
        vector_append(&found->columns, source->keys, (size_t)source->nkeys) != DK_OK)
        return error_nomem(err);
    for (int32_t i = 0; i < source->nkeys; i++)
        column_ref(source->keys[i].words);
    return DK_OK;
}

/* What is in the files counts more than the names of their folders. */
static dk_status find_places(const struct parquet_source *source, struct found *found,
                             struct arena *scratch, dk_error *err)
{
    size_t count = 0, nkeys = (size_t)source->nkeys, nfields = found->columns.count - nkeys;
    if (name_map_init(&found->places, scratch, found->columns.count) != DK_OK)
        return error_nomem(err);
    for (size_t i = 0; i < found->columns.count; i++) {
        struct parquet_column column = *column_at(found, i);
        int64_t *place = name_map_add(&found->places, column.name);
        if (*place && i < nfields)
            return error_set(err, DK_EPARSE, "%s: two columns are called '%s'",
                             source->files[0].path, column.name);
        if (*place) {
            column_unref(column.words);
            continue;
        }
        *column_at(found, count++) = column;
        *place = (int64_t)count;
    }
    found->columns.count = count;
    return DK_OK;
}

/* ---- what was asked for ---- */

static dk_status no_column(const struct parquet_source *source, const struct found *found,
                           const char *option, const char *name, dk_error *err)
{
    struct text text;
    text_init(&text, source->memory);
    for (size_t i = 0; i < found->columns.count && text.length < 400; i++)
        text_printf(&text, "%s%s", i ? ", " : "", column_at(found, i)->name);
    dk_status status =
        text.failed ? error_nomem(err)
                    : error_set(err, DK_ECOLUMN, "%s: %s: no column '%s'; there are: %s",
                                source->files[0].path, option, name, text.length ? text.data : "");
    text_deinit(&text);
    return status;
}

static dk_status make_categories(const struct parquet_source *source, const struct found *found,
                                 dk_names names, dk_error *err)
{
    for (size_t i = 0; i < names.count; i++) {
        struct parquet_column *column = find_column(found, names.names[i]);
        if (!column)
            return no_column(source, found, "categories", names.names[i], err);
        if (column->type == DK_TEXT && column->place == PLACE_FILE)
            column->type = DK_CATEGORY;
    }
    return DK_OK;
}

static bool is_among(dk_names names, const char *name)
{
    for (size_t i = 0; i < names.count; i++) {
        if (strcmp(names.names[i], name) == 0)
            return true;
    }
    return false;
}

/* ---- labels ---- */

/* Rows of a file are numbered on through its partitions. Where each file is one, and begins with 0,
 * nobody has to do it. */
static dk_status number_rows(struct parquet_source *source, struct found *found, bool is_new)
{
    bool is_simple = true;
    for (int32_t i = 0; i < source->nfiles; i++) {
        struct parquet_file *file = &source->files[i];
        const struct parquet_labels *labels = &footer_of(source, i)->labels;
        bool is_known = !is_new && !labels->ncolumns;
        file->first_label = is_known ? labels->first : 0;
        file->label_step = is_known ? labels->step : 1;
        is_simple =
            is_simple && file->npartitions == 1 && !file->first_label && file->label_step == 1;
    }
    source->labels_name = is_new ? NULL : footer_of(source, found->lead)->labels.name;
    if (is_simple && !source->labels_name)
        return DK_OK;
    struct parquet_column column = {.name = "index", .type = DK_INT64, .place = PLACE_LABELS};
    source->labels = (int32_t)found->columns.count;
    return vector_append(&found->columns, &column, 1);
}

static dk_status find_labels(struct parquet_source *source, struct found *found,
                             const dk_parquet_options *options, dk_error *err)
{
    const struct parquet_labels *known = &footer_of(source, found->indexed)->labels;
    struct parquet_column *column = NULL;
    if (options->index) {
        column = find_column(found, options->index);
        source->labels_name = options->index;
        if (!column)
            return no_column(source, found, "index", options->index, err);
        if (is_among(options->columns, options->index))
            return error_set(err, DK_EINVAL, "read_parquet: '%s' cannot be the index and a column",
                             options->index);
    } else if (!options->index_off && known->ncolumns == 1 &&
               !is_among(options->columns, known->column)) {
        column = find_column(found, known->column);
        source->labels_name = index_name_shown(known->name);
    }
    if (column)
        DK_TRY(unite_ranges(source, column, err));
    if (column)
        source->labels = (int32_t)(column - column_at(found, 0));
    else if (number_rows(source, found, options->index_off || known->ncolumns) != DK_OK)
        return error_nomem(err);
    if (!source->labels_name)
        return DK_OK;
    source->labels_name = arena_strdup(&source->arena, source->labels_name);
    return source->labels_name ? DK_OK : error_nomem(err);
}

const struct parquet_field *parquet_field_of(const struct parquet_footer *footer,
                                             const struct parquet_column *column)
{
    if (column->parent)
        return parquet_struct_field_of(footer, column);
    const struct parquet_field *field = parquet_footer_find(footer, column->name, column->at);
    const struct parquet_labels *index = &footer->labels;
    if (!footer->nrows || column->conflict || (field && has_empty_type(column, field)))
        return NULL; /* its types do not count */
    if (field || !column->is_index || index->ncolumns != 1 || index_name_shown(index->column) ||
        index_name_shown(column->name))
        return field;
    return parquet_footer_find(footer, index->column, column->at);
}

/* ---- all ---- */

/* A conflict is an error now only in the index, and in columns that were asked for by name. */
static dk_status check_chosen(struct parquet_source *source, struct parquet_column *chosen,
                              bool are_named, const dk_warnings *warnings, dk_error *err)
{
    dk_error conflict = {0};
    for (int32_t i = 0; i < source->ncolumns; i++) {
        if (chosen[i].place == PLACE_FILE &&
            parquet_check_logical_types(source, &chosen[i], warnings, &conflict) != DK_OK)
            DK_TRY(keep_conflict(source, &chosen[i], &conflict, err));
        if (chosen[i].conflict && (are_named || i == source->labels))
            return error_set(err, DK_EPARSE, "%s", chosen[i].conflict);
    }
    return DK_OK;
}

/* Those that were asked for, and the labels. */
static dk_status choose_columns(struct parquet_source *source, const struct found *found,
                                dk_names names, const dk_warnings *warnings, dk_error *err)
{
    size_t count = names.count ? names.count + (source->labels >= 0) : found->columns.count;
    struct parquet_column *chosen = arena_calloc(&source->arena, count * sizeof(*chosen));
    if (!chosen)
        return error_nomem(err);
    for (size_t i = 0; i < count; i++) {
        const struct parquet_column *column = !names.count ? column_at(found, i)
                                              : i == names.count
                                                  ? column_at(found, (size_t)source->labels)
                                                  : find_column(found, names.names[i]);
        if (!column)
            return no_column(source, found, "columns", names.names[i], err);
        chosen[i] = *column;
        chosen[i].name = arena_strdup(&source->arena, column->name);
        if (!chosen[i].name)
            return error_nomem(err);
    }
    for (size_t i = 0; i < count; i++)
        column_ref(chosen[i].words);
    source->columns = chosen;
    source->ncolumns = (int32_t)count;
    if (names.count && source->labels >= 0)
        source->labels = (int32_t)names.count;
    return check_chosen(source, chosen, names.count != 0, warnings, err);
}

/* Marks a column that only some files have encoded. */
static void unite_level_forms(const struct parquet_source *source, struct parquet_column *column)
{
    bool has_form[LEVEL_FORM_ENCODED + 1] = {false};
    if (column->place != PLACE_FILE || (column->type != DK_TEXT && column->type != DK_CATEGORY))
        return;
    for (int32_t i = 0; i < source->nfiles; i++) {
        const struct parquet_footer *footer = footer_of(source, i);
        if (footer->labels.ncolumns > 1)
            has_form[parquet_level_form(footer, parquet_field_of(footer, column))] = true;
    }
    column->decodes_entries = has_form[LEVEL_FORM_PLAIN] && has_form[LEVEL_FORM_ENCODED];
    if (column->decodes_entries)
        column->type = DK_CATEGORY;
}

static dk_status find_all(struct parquet_source *source, const dk_warnings *warnings,
                          struct found *found, struct arena *scratch,
                          const dk_parquet_options *options, dk_error *err)
{
    DK_TRY(find_in_files(source, warnings, found, scratch, options->columns, err));
    DK_TRY(add_keys(source, found, err));
    DK_TRY(find_places(source, found, scratch, err));
    for (size_t i = 0; i < found->columns.count; i++)
        unite_level_forms(source, column_at(found, i));
    DK_TRY(make_categories(source, found, options->categories, err));
    DK_TRY(find_labels(source, found, options, err));
    for (size_t i = 0; i < found->columns.count; i++)
        parquet_choose_logical_type(source, options, column_at(found, i));
    for (size_t i = 0; i < found->columns.count; i++)
        DK_TRY(parquet_int96_choose_type(source, options, column_at(found, i), err));
    for (size_t i = 0; i < found->columns.count; i++)
        if ((int64_t)i != source->labels)
            parquet_choose_date32(source, column_at(found, i));
    DK_TRY(choose_columns(source, found, options->columns, warnings, err));
    if (source->nskipped)
        warnings_tell(warnings,
                      "%s: Parquet files whose names do not end in .parquet, .parq or .pq are left "
                      "out, %d in all: give an empty extension to read them",
                      source->first_skipped, source->nskipped);
    return report_probe(parquet_add_nested_columns(source, options), err);
}

dk_status parquet_find_columns(struct parquet_source *source, const dk_warnings *warnings,
                               const dk_parquet_options *options, dk_error *err)
{
    struct found found = {.lead = find_lead(source)};
    found.indexed = find_indexed(source, found.lead);
    const char *noted = footer_of(source, found.indexed)->labels.column;
    if (options->index ? !noted || strcmp(options->index, noted) != 0 : options->index_off)
        found.indexed = found.lead;
    struct arena scratch;
    arena_init(&scratch, source->memory);
    vector_init(&found.columns, source->memory, sizeof(struct parquet_column));
    dk_status status = find_all(source, warnings, &found, &scratch, options, err);
    for (size_t i = 0; i < found.columns.count; i++)
        column_unref(column_at(&found, i)->words);
    vector_deinit(&found.columns);
    arena_deinit(&scratch);
    return status;
}
