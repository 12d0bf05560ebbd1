#include "io/parquet/int96.h"

#include "column/kernels/temporal/datetime.h"
#include "column/logical/wide_time.h"
#include "column/nested/type.h"
#include "io/parquet/pages.h"

#define JULIAN_DAY_OF_1970 2440588
#define US_PER_DAY         (NS_PER_DAY / 1000)

/* ---- values ---- */

struct int96 {
    int64_t ns;
    int32_t day;
};

static struct int96 read_int96(const char *bytes)
{
    struct int96 value;
    memcpy(&value.ns, bytes, sizeof(value.ns));
    memcpy(&value.day, bytes + sizeof(value.ns), sizeof(value.day));
    return value;
}

bool parquet_int96_ns(const char *bytes, int64_t *out)
{
    struct int96 value = read_int96(bytes);
    int128 ns = (int128)((int64_t)value.day - JULIAN_DAY_OF_1970) * NS_PER_DAY + value.ns;
    *out = (int64_t)ns;
    return ns > INT64_MIN && ns <= INT64_MAX;
}

int128 parquet_int96_us(const char *bytes)
{
    struct int96 value = read_int96(bytes);
    int128 julian = (int128)value.day * US_PER_DAY + wide_floor_divide(value.ns, 1000);
    int128 us = julian - (int128)JULIAN_DAY_OF_1970 * US_PER_DAY;
    /* Spark adds the Julian epoch in 64 bits, which wraps around for its greatest timestamps. */
    return us < INT64_MIN && julian >= INT64_MIN ? us + ((int128)1 << 64) : us;
}

bool parquet_int96_write(int128 ns, char *out)
{
    int128 days = wide_floor_divide(ns, NS_PER_DAY), julian = days + JULIAN_DAY_OF_1970;
    struct int96 value = {(int64_t)(ns - days * NS_PER_DAY), (int32_t)julian};
    memcpy(out, &value.ns, sizeof(value.ns));
    memcpy(out + sizeof(value.ns), &value.day, sizeof(value.day));
    return value.day == julian;
}

/* ---- nested columns ---- */

static bool has_int96(const struct parquet_field *field)
{
    for (int32_t i = 0; field->type && i < field->type->nchildren; i++)
        if (has_int96(&field->children[i]))
            return true;
    return !field->is_nested && field->element->physical == PARQUET_INT96;
}

/* A field that is not wanted counts as wanted in microseconds, which cannot overflow. */
static const struct nested_type *find_wanted_child(const struct nested_type *stored, int32_t at,
                                                   const struct nested_type *wanted)
{
    if (wanted && wanted->kind == NESTED_STRUCT && stored->kind == NESTED_STRUCT)
        at = nested_find_field(wanted, stored->children[at].name);
    return wanted && at >= 0 && at < wanted->nchildren ? &wanted->children[at] : NULL;
}

/* `field` is a shallow copy, and `type` is the room for its type. */
static dk_status retype_node(struct arena *arena, const struct nested_type *wanted,
                             struct parquet_field *field, struct nested_type *type)
{
    const struct nested_type *stored = field->type;
    *type = *stored;
    field->type = type;
    if (!field->is_nested) {
        if (has_int96(field) && type->kind == NESTED_TIMESTAMP_NS &&
            (!wanted || wanted->kind == NESTED_TIMESTAMP_US))
            type->kind = NESTED_TIMESTAMP_US;
        return DK_OK;
    }
    size_t nbytes = ((size_t)stored->nchildren + 1) * sizeof(*field);
    struct parquet_field *children = arena_alloc(arena, nbytes);
    if (!children || nested_add_children(arena, type, stored->nchildren) != DK_OK)
        return DK_ENOMEM;
    field->children = memcpy(children, field->children, nbytes);
    for (int32_t i = 0; i < stored->nchildren; i++)
        DK_TRY(retype_node(arena, find_wanted_child(stored, i, wanted), &children[i],
                           &type->children[i]));
    return DK_OK;
}

dk_status parquet_int96_retype(struct arena *arena, const struct nested_type *wanted,
                               const struct parquet_field **field)
{
    if (!(*field)->type || !has_int96(*field))
        return DK_OK;
    struct parquet_field *copy = arena_alloc(arena, sizeof(*copy));
    struct nested_type *type = arena_alloc(arena, sizeof(*type));
    if (!copy || !type)
        return DK_ENOMEM;
    *copy = **field;
    *field = copy;
    return retype_node(arena, wanted, copy, type);
}

/* ---- the sample ---- */

/* Of one leaf. Remote files cost a request each, and their bytes more. */
#define LOCAL_FILES   256
#define LOCAL_NBYTES  ((int64_t)32 << 20)
#define REMOTE_FILES  4
#define REMOTE_NBYTES ((int64_t)8 << 20)

struct sample {
    struct parquet_codecs codecs;
    struct parquet_pages pages;
    int64_t nbytes_each; /* for a leaf in a file */
    int64_t nbytes_left; /* for the one at hand */
    bool has_far;
    bool has_nanoseconds;
};

/* The bytes before the values of a page. */
static size_t levels_nbytes(const struct parquet_field *leaf, const struct parquet_page *page,
                            struct parquet_bytes bytes)
{
    if (page->is_dictionary || page->is_second)
        return page->is_dictionary ? 0 : (size_t)page->nbytes_levels;
    size_t at = 0;
    int nkinds = (leaf->repetition > 0) + (leaf->element->repetition == PARQUET_OPTIONAL);
    for (int i = 0; i < nkinds && at + sizeof(uint32_t) <= bytes.nbytes; i++) {
        uint32_t nbytes;
        memcpy(&nbytes, bytes.data + at, sizeof(nbytes));
        at += sizeof(nbytes) + nbytes;
    }
    return at;
}

static void look_at_values(struct sample *sample, struct parquet_bytes bytes, size_t at)
{
    for (; at + PARQUET_INT96_NBYTES <= bytes.nbytes; at += PARQUET_INT96_NBYTES) {
        int64_t ns = 0;
        bool fits = parquet_int96_ns(bytes.data + at, &ns);
        sample->has_far |= !fits;
        sample->has_nanoseconds |= fits && ns % 1000;
    }
}

/* Pages of dictionary codes are skipped: the dictionary has their values. */
static dk_status look_at_chunk(struct sample *sample, const struct parquet_field *leaf,
                               int64_t nvalues)
{
    while (nvalues > 0 && sample->nbytes_left > 0) {
        struct parquet_page page;
        struct parquet_bytes bytes = {0};
        DK_TRY(parquet_pages_next(&sample->pages, &page, NULL));
        nvalues -= page.is_data ? page.nvalues : 0;
        sample->nbytes_left -= page.nbytes;
        if (!page.is_dictionary && (!page.is_data || page.encoding != ENCODING_PLAIN))
            continue;
        DK_TRY(parquet_pages_load(&sample->pages, &page, &bytes, NULL));
        look_at_values(sample, bytes, levels_nbytes(leaf, &page, bytes));
    }
    return DK_OK;
}

static dk_status look_at_leaves(struct sample *sample, const struct parquet_footer *footer,
                                const struct parquet_field *field)
{
    for (int32_t i = 0; field->type && i < field->type->nchildren; i++)
        DK_TRY(look_at_leaves(sample, footer, &field->children[i]));
    if (field->is_nested || !has_int96(field))
        return DK_OK;
    /* A far value ends the sample of its own leaf only: others may have nanoseconds. */
    bool had_far = sample->has_far;
    sample->has_far = false;
    sample->nbytes_left = sample->nbytes_each;
    for (int32_t i = 0; i < footer->ngroups && !sample->has_far; i++) {
        const struct parquet_group *group = &footer->groups[i];
        const struct parquet_chunk *chunk = &group->chunks[field->chunk];
        parquet_pages_begin(&sample->pages, chunk, footer->begin);
        DK_TRY(look_at_chunk(sample, field, field->repetition ? chunk->nvalues : group->nrows));
    }
    sample->has_far |= had_far;
    return DK_OK;
}

static dk_status look_at_file(struct sample *sample, const struct parquet_file *file,
                              const struct parquet_column *column)
{
    const struct parquet_footer *footer = atomic_load(&file->footer);
    const struct parquet_field *field = parquet_field_of(footer, column);
    if (!field || !has_int96(field))
        return DK_OK;
    sample->pages = (struct parquet_pages){.memory = sample->codecs.memory,
                                           .codecs = &sample->codecs,
                                           .input = FS_INPUT_CLOSED,
                                           .path = file->path};
    dk_status status = parquet_file_open(file, &sample->pages.input, NULL);
    if (status == DK_OK)
        status = look_at_leaves(sample, footer, field);
    fs_input_close(&sample->pages.input);
    parquet_pages_deinit(&sample->pages);
    return status == DK_ENOMEM ? status : DK_OK;
}

/* The first file, the last one, and others evenly between them. */
static dk_status look_at_files(struct sample *sample, const struct parquet_source *source,
                               const struct parquet_column *column)
{
    bool is_remote = source->files[0].remote != NULL;
    int64_t most = is_remote ? REMOTE_FILES : LOCAL_FILES;
    int64_t count = source->nfiles < most ? source->nfiles : most;
    for (int64_t i = 0; i < count && !sample->has_far; i++) {
        int64_t file = count > 1 ? i * (source->nfiles - 1) / (count - 1) : 0;
        sample->nbytes_each = (is_remote ? REMOTE_NBYTES : LOCAL_NBYTES) / count;
        DK_TRY(look_at_file(sample, &source->files[file], column));
    }
    return DK_OK;
}

dk_status parquet_int96_needs_us(const struct parquet_source *source,
                                 const struct parquet_column *column, bool *out)
{
    struct sample sample = {.codecs = {.memory = source->memory}};
    dk_status status = look_at_files(&sample, source, column);
    parquet_codecs_deinit(&sample.codecs);
    *out = sample.has_far && !sample.has_nanoseconds;
    return status;
}

static bool is_read(const dk_parquet_options *options, const struct parquet_column *column)
{
    bool is_named = options->index && strcmp(options->index, column->name) == 0;
    for (size_t i = 0; i < options->columns.count; i++)
        is_named |= strcmp(options->columns.names[i], column->name) == 0;
    return is_named || column->is_index || !options->columns.count;
}

dk_status parquet_int96_choose_type(const struct parquet_source *source,
                                    const dk_parquet_options *options,
                                    struct parquet_column *column, dk_error *err)
{
    bool needs_us = false;
    if (!options->logical_types || column->place != PLACE_FILE || column->type != DK_TIMESTAMP ||
        !is_read(options, column))
        return DK_OK;
    if (parquet_int96_needs_us(source, column, &needs_us) != DK_OK)
        return error_nomem(err);
    dk_parquet_options wide = *options;
    wide.wide_times = true;
    if (needs_us)
        parquet_choose_logical_type(source, &wide, column);
    return DK_OK;
}
