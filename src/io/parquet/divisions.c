/* Divisions, by what each group of rows says of its least and greatest label. */
#include "column/kernels/sort/sort_keys.h"
#include "column/nullable.h"
#include "column/table.h"
#include "io/parquet/bounds.h"
#include "io/parquet/convert.h"
#include "io/parquet/fill.h"
#include "io/parquet/plan.h"

/* The least and the greatest label of each group that has rows, one after another. */
struct ends {
    const struct parquet_column *labels;
    struct vec values;
    int64_t *places; /* among the values: where those of each partition begin, and the last one */
};

static dk_status add_end(struct ends *ends, const struct parquet_element *element,
                         struct parquet_bytes bound, bool *is_known)
{
    int64_t value = 0;
    dk_type type = ends->labels->type;
    struct view view = {.type = type_plain(type), .nrows = 1, .data = &value};
    if (type == DK_TEXT) {
        *is_known = bound.data && element->physical == PARQUET_BYTES;
        return *is_known ? vec_append_text(&ends->values, bound.data, bound.nbytes) : DK_OK;
    }
    *is_known = parquet_read_bound(element, type, bound, &value);
    return *is_known ? vec_append_view(&ends->values, &view) : DK_OK;
}

static dk_status add_group(struct ends *ends, const struct parquet_field *field,
                           const struct parquet_group *group, bool *is_known)
{
    const struct parquet_chunk *chunk = &group->chunks[field->chunk];
    const struct parquet_statistics *statistics = &chunk->statistics;
    bool has_no_nulls =
        statistics->null_count == 0 || field->element->repetition == PARQUET_REQUIRED;
    *is_known = chunk->has_exact_bounds && has_no_nulls && !statistics->has_nans;
    if (*is_known)
        DK_TRY(add_end(ends, field->element, statistics->min, is_known));
    return *is_known ? add_end(ends, field->element, statistics->max, is_known) : DK_OK;
}

/* Partitions have whole groups. One without rows begins where the next one does. */
static dk_status add_file(struct ends *ends, const struct parquet_source *source,
                          const struct parquet_file *file, bool *is_known)
{
    const struct parquet_footer *footer = atomic_load(&file->footer);
    const struct parquet_field *field =
        parquet_footer_find(footer, ends->labels->name, ends->labels->at);
    *is_known = field && !field->is_nested;
    int32_t group = 0;
    for (int32_t i = 0; i < file->npartitions; i++) {
        int32_t partition = file->first_partition + i;
        ends->places[partition] = ends->values.nrows;
        for (; group < footer->ngroups && *is_known; group++) {
            if (footer->groups[group].first_row >= source->partitions[partition].end)
                break;
            if (footer->groups[group].nrows)
                DK_TRY(add_group(ends, field, &footer->groups[group], is_known));
        }
    }
    return DK_OK;
}

static dk_status find_ends(struct ends *ends, const struct parquet_source *source, bool *are_known)
{
    for (int32_t i = 0; i < source->nfiles && *are_known; i++)
        DK_TRY(add_file(ends, source, &source->files[i], are_known));
    if (!*are_known)
        return DK_OK;
    int64_t last = ends->values.nrows - 1;
    struct view view = vec_view(&ends->values);
    *are_known = last > 0 && view_ascends(&view) &&
                 (view.type != DK_TEXT || parquet_fill_is_text(&ends->values, view.nrows));
    ends->places[source->npartitions] = last;
    for (int32_t i = source->npartitions; i > 0 && ends->places[i - 1] > last; i--)
        ends->places[i - 1] = last;
    return DK_OK;
}

static dk_status make_divisions(struct parquet_source *source, const struct ends *ends)
{
    int64_t count = (int64_t)source->npartitions + 1;
    struct view view = vec_view(&ends->values);
    struct column *column = NULL;
    DK_TRY(column_take(source->memory, &view, ends->places, count, &column, NULL));
    dk_status status = table_new(source->memory, count, 1, &source->labels_name, &column, NULL,
                                 NULL, true, &source->divisions);
    column_unref(column);
    return status;
}

dk_status parquet_find_divisions(struct parquet_source *source, dk_error *err)
{
    const struct parquet_column *labels =
        source->labels < 0 ? NULL : &source->columns[source->labels];
    bool are_known = labels && labels->place == PLACE_FILE && labels->type != DK_CATEGORY;
    size_t nbytes = ((size_t)source->npartitions + 1) * sizeof(int64_t);
    if (!are_known)
        return DK_OK;
    struct ends ends = {.labels = labels, .places = memory_alloc(source->memory, nbytes)};
    if (!ends.places)
        return error_nomem(err);
    vec_init(&ends.values, source->memory, type_plain(labels->type));
    dk_status status = find_ends(&ends, source, &are_known);
    if (status == DK_OK && are_known)
        status = make_divisions(source, &ends);
    vec_deinit(&ends.values);
    memory_free(source->memory, ends.places, nbytes);
    source->is_ordered = source->divisions != NULL;
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- repeated labels ---- */

#define COMPARED_FILES_MAX 32

/* Of the file's first row group. */
static bool find_least_label(const struct parquet_column *labels, const struct parquet_file *file,
                             int64_t *out)
{
    const struct parquet_footer *footer = atomic_load(&file->footer);
    const struct parquet_field *field =
        footer && footer->ngroups ? parquet_footer_find(footer, labels->name, labels->at) : NULL;
    if (!field || field->is_nested || !footer->groups[0].nrows)
        return false;
    const struct parquet_chunk *chunk = &footer->groups[0].chunks[field->chunk];
    return chunk->has_exact_bounds &&
           parquet_read_bound(field->element, DK_INT64, chunk->statistics.min, out);
}

bool parquet_index_repeats(const struct parquet_source *source)
{
    const struct parquet_column *labels =
        source->labels < 0 || source->labels_name ? NULL : &source->columns[source->labels];
    if (!labels || labels->place != PLACE_FILE || labels->type != DK_INT64)
        return false;
    int64_t least[COMPARED_FILES_MAX];
    int32_t count = 0;
    for (int32_t i = 0; i < source->nfiles && i < COMPARED_FILES_MAX; i++) {
        if (!find_least_label(labels, &source->files[i], &least[count]))
            continue;
        for (int32_t earlier = 0; earlier < count; earlier++)
            if (least[earlier] == least[count])
                return true;
        count++;
    }
    return false;
}
