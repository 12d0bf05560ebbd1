/* An Arrow struct array as a table. */
#include "io/arrow/import.h"

#include <string.h>

#include "column/levels.h"
#include "io/arrow.h"
#include "io/arrow/metadata.h"
#include "io/arrow/nested.h"

/* The columns as they come; `index` is the position of the one that becomes the index, -1: none. */
struct import {
    struct memory *memory;
    const struct ArrowSchema *schema;
    struct arrow_owner *owner;
    size_t ncolumns;
    int64_t index;
    struct column **columns;
    const char **names;
};

static dk_status check(const struct ArrowSchema *schema, const struct ArrowArray *array,
                       dk_error *err)
{
    if (strcmp(schema->format, "+s") != 0) {
        return error_set(err, DK_ENOTSUP,
                         "Arrow format '%s' is not a table: pass a record batch (a struct array)",
                         schema->format);
    }
    if (schema->n_children != array->n_children) {
        return error_set(err, DK_EINVAL, "the Arrow schema has %lld columns, the array %lld",
                         (long long)schema->n_children, (long long)array->n_children);
    }
    return DK_OK;
}

static dk_status check_rows(const struct arrow_owner *owner, dk_error *err)
{
    const struct ArrowArray *array = &owner->array;
    struct arrow_source rows = {.array = array, .offset = array->offset, .nrows = array->length};
    if (!arrow_has_nulls(&rows))
        return DK_OK;
    return error_set(err, DK_ENOTSUP,
                     "the Arrow struct array has missing rows; only its columns may have nulls");
}

static const char *column_name(const struct import *import, size_t i)
{
    const char *name = import->schema->children[i]->name;
    return name ? name : "";
}

static dk_status find_index(struct import *import, const char *index, dk_error *err)
{
    import->index = -1;
    if (!index)
        return DK_OK;
    for (size_t i = 0; i < import->ncolumns; i++) {
        if (strcmp(column_name(import, i), index) == 0)
            import->index = (int64_t)i;
    }
    if (import->index >= 0)
        return DK_OK;
    return error_set(err, DK_ECOLUMN, "no column '%s' to make the index of", index);
}

static dk_status import_columns(struct import *import, dk_error *err)
{
    const struct ArrowArray *array = &import->owner->array;
    for (size_t i = 0; i < import->ncolumns; i++) {
        const struct ArrowArray *child = array->children[i];
        struct arrow_source source = {
            .owner = import->owner,
            .schema = import->schema->children[i],
            .array = child,
            .offset = array->offset + child->offset,
            .nrows = array->length,
            .name = column_name(import, i),
            .err = err,
        };
        DK_TRY(arrow_import_column(&source, &import->columns[i]));
        import->names[i] = source.name;
    }
    return DK_OK;
}

/* Moves the index behind the columns. */
static void put_index_last(struct import *import)
{
    size_t at = (size_t)import->index;
    size_t after = import->ncolumns - at - 1;
    struct column *index = import->columns[at];
    const char *name = import->names[at];
    memmove(&import->columns[at], &import->columns[at + 1], after * sizeof(*import->columns));
    memmove(&import->names[at], &import->names[at + 1], after * sizeof(*import->names));
    import->columns[import->ncolumns - 1] = index;
    import->names[import->ncolumns - 1] = name;
}

/* How many of the last columns are levels of the index, as we export them. */
static int32_t count_levels(const struct import *import, const char *metadata)
{
    int32_t nlevels = arrow_metadata_number(metadata, ARROW_KEY_LEVELS);
    bool is_possible = import->index < 0 && (size_t)nlevels <= import->ncolumns;
    return is_possible ? nlevels : 0;
}

static bool is_unnamed_level(const char *name)
{
    size_t start = strlen("__index_level_");
    return strncmp(name, ARROW_UNNAMED_LEVEL, start) == 0 &&
           strcmp(name + start + strspn(name + start, "0123456789"), "__") == 0;
}

static dk_status make_table(struct import *import, dk_table **out)
{
    int32_t ncolumns = (int32_t)import->ncolumns;
    struct column *index = NULL;
    const char *index_name = NULL;
    if (import->index >= 0) {
        put_index_last(import);
        index = import->columns[--ncolumns];
        index_name = import->names[ncolumns];
        if (strcmp(index_name, ARROW_UNNAMED_INDEX) == 0)
            index_name = NULL;
    }
    const char *metadata = import->schema->metadata;
    int32_t nlevels = count_levels(import, metadata);
    bool is_series = ncolumns == 1 + nlevels && arrow_metadata_has(metadata, ARROW_KEY_SERIES, "1");
    if (is_series && !import->names[0][0])
        import->names[0] = NULL;
    for (int32_t i = 0; i < nlevels; i++) {
        const char **name = &import->names[ncolumns - nlevels + i];
        if (is_unnamed_level(*name))
            *name = NULL;
    }
    dk_status status = table_new(import->memory, import->owner->array.length, ncolumns,
                                 import->names, import->columns, index_name, index, is_series, out);
    if (!nlevels || status != DK_OK)
        return status;
    dk_table *flat = *out;
    status = levels_gather(flat, nlevels, out);
    dk_table_unref(flat);
    return status;
}

static dk_status check_index(const struct import *import, dk_error *err)
{
    size_t first_level = import->ncolumns - (size_t)count_levels(import, import->schema->metadata);
    for (size_t i = 0; i < import->ncolumns; i++)
        if (((int64_t)i == import->index || i >= first_level) &&
            arrow_is_nested(import->schema->children[i]))
            return error_set(err, DK_ENOTSUP,
                             "column '%s': lists, structs and maps cannot be the index, nor can "
                             "decimals of 256 bits: choose another column",
                             column_name(import, i));
    return DK_OK;
}

static dk_status run(struct import *import, const char *index, dk_table **out, dk_error *err)
{
    DK_TRY(check_rows(import->owner, err));
    DK_TRY(find_index(import, index, err));
    DK_TRY(check_index(import, err));
    size_t n = import->ncolumns;
    import->columns = memory_calloc(import->memory, n * sizeof(*import->columns));
    import->names = memory_calloc(import->memory, n * sizeof(*import->names));
    dk_status status = DK_ENOMEM;
    if (import->columns && import->names)
        status = import_columns(import, err);
    if (status == DK_OK)
        status = make_table(import, out);
    if (status == DK_ENOMEM)
        error_nomem(err);
    for (size_t i = 0; import->columns && i < n; i++)
        column_unref(import->columns[i]);
    memory_free(import->memory, import->columns, n * sizeof(*import->columns));
    memory_free(import->memory, import->names, n * sizeof(*import->names));
    return status;
}

dk_status arrow_import(struct memory *memory, struct ArrowSchema *schema, struct ArrowArray *array,
                       const char *index, dk_table **out, dk_error *err)
{
    struct import import = {.memory = memory, .schema = schema};
    dk_status status = check(schema, array, err);
    if (status != DK_OK) {
        array->release(array);
    } else {
        import.ncolumns = (size_t)schema->n_children;
        import.owner = arrow_owner_new(memory, array);
        status = import.owner ? run(&import, index, out, err) : error_nomem(err);
        arrow_owner_unref(import.owner);
    }
    schema->release(schema);
    return status;
}
