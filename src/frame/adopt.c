/* Persisted frames of other processes: described there, adopted here, with the same results. */
#include <math.h>
#include <string.h>

#include "column/types/index_codec.h"
#include "frame/expr/expression.h"
#include "frame/expr/versions.h"
#include "frame/expr/row_numbers.h"
#include "frame/ops/repartition/pieces.h"
#include "frame/persisted.h"
#include "frame/expr/unset.h"
#include "frame/expr/lineage.h"
#include "frame/expr/types.h"

/* What each entry of a description is, in its order. Those from PIECES on may be left out. */
enum entry {
    IS_FRAME,
    INDEX_TYPE,
    INDEX_NAME,
    NUMBERED,
    REDUCED,
    NAMES,
    TYPES,
    PIECES,
    VERSIONS,
    POSITIONAL,
    HAD_NULLS, /* for each column: whether it is NULLS_LIKELY, which its rows may no longer show */
    FIELD_BOUNDS, /* for each column: its bound if it is NULLS_POSSIBLE, else null */
    UNSEEN_NULLS, /* for each column: whether it is NULLS_UNSEEN */
    INTEGER_KEYS, /* for each column: whether it is one */
    LINEAGE,      /* for each column: its lineage_mark */
    NUMBERING,    /* of an index that restarts: the members of its struct numbering */
    AXES,         /* one for each dk_axis_property */
    NENTRIES = AXES + NAXIS_PROPERTIES
};
static const char *const entries[NENTRIES] = {
    "is_frame",  "index_type",    "index_name",    "numbered",     "is_reduced",
    "names",     "types",         "first_pieces",  "versions",     "index_is_positional",
    "had_nulls", "field_bounds",  "unseen_nulls",  "integer_keys", "lineage",
    "numbering", "columns_names", "columns_dtype", "index_dtype",  "index_frequency"};

#define NUMBERING_NMEMBERS 6

/* ---- describing ---- */

static dk_status text_or_null(dk_context *dk, const char *text, dk_value *out)
{
    *out = dk_value_null();
    return text ? dk_value_text(dk, text, strlen(text), out) : DK_OK;
}

/* Takes the items, also on failure. */
static dk_status finish_list(dk_context *dk, dk_status status, dk_value *items, size_t count,
                             dk_value *out)
{
    if (status == DK_OK)
        return dk_value_list(dk, items, count, out);
    for (size_t i = 0; i < count; i++)
        dk_value_unref(items[i]);
    return status;
}

static dk_status describe_column(dk_frame frame, int32_t i, enum entry entry, dk_value *out)
{
    const struct col *column = frame.expression->columns[i];
    if (entry == NAMES)
        return text_or_null(frame.dk, frame.expression->names[i], out);
    if (entry == TYPES)
        return type_to_value(frame.dk, column->type, out);
    if (entry == HAD_NULLS)
        *out = dk_value_bool(column->nulls >= NULLS_LIKELY);
    else if (entry == UNSEEN_NULLS)
        *out = dk_value_bool(column->nulls == NULLS_UNSEEN);
    else if (entry == LINEAGE)
        *out = dk_value_int(lineage_of_results(column));
    else if (entry == FIELD_BOUNDS)
        *out = column->nulls == NULLS_POSSIBLE ? dk_value_float(column->bound) : dk_value_null();
    else
        *out = dk_value_bool(column->integer_key != INTEGER_KEY_NONE);
    return DK_OK;
}

static dk_status list_columns(dk_frame frame, enum entry entry, dk_value *out)
{
    const struct dk_expression *expression = frame.expression;
    size_t nbytes = (size_t)expression->ncolumns * sizeof(dk_value);
    dk_value *items = memory_calloc(frame.dk->memory, nbytes);
    dk_status status = items ? DK_OK : DK_ENOMEM;
    if (!items)
        return status;
    for (int32_t i = 0; i < expression->ncolumns && status == DK_OK; i++)
        status = describe_column(frame, i, entry, &items[i]);
    status = finish_list(frame.dk, status, items, (size_t)expression->ncolumns, out);
    memory_free(frame.dk->memory, items, nbytes);
    return status;
}

/* Null, or the first piece of each partition and their number (ops/repartition/pieces.h). */
static dk_status list_pieces(dk_frame frame, dk_value *out)
{
    const struct rowset *rows = frame.expression->rows;
    if (!pieces_of(rows))
        return DK_OK;
    size_t count = rows->regroup->nnumbers;
    dk_value *items = memory_alloc(frame.dk->memory, count * sizeof(*items));
    for (size_t i = 0; items && i < count; i++)
        items[i] = dk_value_int(rows->regroup->numbers[i]);
    dk_status status = items ? dk_value_list(frame.dk, items, count, out) : DK_ENOMEM;
    memory_free(frame.dk->memory, items, count * sizeof(*items));
    return status;
}

static dk_status list_versions(dk_frame frame, dk_value *out)
{
    struct text versions;
    text_init(&versions, frame.dk->memory);
    dk_status status = versions_list(frame, &versions);
    if (status == DK_OK)
        status = text_or_null(frame.dk, versions.data, out);
    text_deinit(&versions);
    return status;
}

static dk_status describe_numbering(dk_frame frame, dk_value *out)
{
    const struct rowset *rows = frame.expression->rows;
    struct numbering numbering;
    DK_TRY(numbering_of_results(frame.dk->memory, rows, rows->npartitions, &numbering));
    if (numbering.kind == NUMBERING_NONE)
        return DK_OK;
    const dk_value members[NUMBERING_NMEMBERS] = {dk_value_int(numbering.kind),
                                                  dk_value_int((int64_t)numbering.origin.hi),
                                                  dk_value_int((int64_t)numbering.origin.lo),
                                                  dk_value_int(numbering.is_of_one_partition),
                                                  dk_value_int(numbering.has_copies),
                                                  dk_value_int((int64_t)numbering.levels)};
    return dk_value_list(frame.dk, members, NUMBERING_NMEMBERS, out);
}

static dk_status describe_index(dk_frame frame, dk_value *out)
{
    struct text scratch;
    text_init(&scratch, frame.dk->memory);
    const char *encoded = index_fields_encode(frame.expression->rows->index_fields, &scratch);
    dk_status status = scratch.failed ? DK_ENOMEM : text_or_null(frame.dk, encoded, out);
    text_deinit(&scratch);
    return status;
}

static dk_status describe(dk_frame frame, dk_value *values)
{
    const struct dk_expression *expression = frame.expression;
    const struct rowset *rows = expression->rows;
    values[IS_FRAME] = dk_value_bool(expression->shape == SHAPE_FRAME);
    DK_TRY(type_to_value(frame.dk, rows->index_type, &values[INDEX_TYPE]));
    values[NUMBERED] = dk_value_bool(rows->numbered);
    values[REDUCED] = dk_value_bool(rows->is_reduced);
    if (index_is_known_positional(frame))
        values[POSITIONAL] = dk_value_bool(true);
    for (int i = 0; i < NAXIS_PROPERTIES; i++)
        DK_TRY(text_or_null(frame.dk, expression->axes[i], &values[AXES + i]));
    DK_TRY(describe_index(frame, &values[INDEX_NAME]));
    DK_TRY(describe_numbering(frame, &values[NUMBERING]));
    DK_TRY(list_pieces(frame, &values[PIECES]));
    DK_TRY(list_versions(frame, &values[VERSIONS]));
    DK_TRY(list_columns(frame, HAD_NULLS, &values[HAD_NULLS]));
    DK_TRY(list_columns(frame, FIELD_BOUNDS, &values[FIELD_BOUNDS]));
    DK_TRY(list_columns(frame, UNSEEN_NULLS, &values[UNSEEN_NULLS]));
    DK_TRY(list_columns(frame, INTEGER_KEYS, &values[INTEGER_KEYS]));
    DK_TRY(list_columns(frame, LINEAGE, &values[LINEAGE]));
    DK_TRY(list_columns(frame, NAMES, &values[NAMES]));
    return list_columns(frame, TYPES, &values[TYPES]);
}

static dk_status make_map(dk_context *dk, const dk_value *values, dk_value *out)
{
    dk_value items[2 * NENTRIES] = {{DK_KIND_NULL, {0}}};
    size_t count = 0;
    dk_status status = DK_OK;
    for (size_t i = 0; i < NENTRIES; i++) {
        if (i >= PIECES && values[i].kind == DK_KIND_NULL)
            continue;
        if (status == DK_OK)
            status = text_or_null(dk, entries[i], &items[2 * count]);
        items[2 * count++ + 1] = values[i];
    }
    if (status == DK_OK)
        return dk_value_map(dk, items, 2 * count, out);
    for (size_t i = 0; i < 2 * count; i++)
        dk_value_unref(items[i]);
    return status;
}

dk_status dk_frame_description(dk_frame frame, dk_value *out, dk_error *err)
{
    DK_TRY(frame_check(frame, err));
    const struct dk_expression *expression = frame.expression;
    dk_value values[NENTRIES] = {{DK_KIND_NULL, {0}}};
    if (!expression->rows || expression->shape == SHAPE_GROUPBY)
        return error_set(err, DK_EINVAL, "it has no partitions");
    dk_status status = describe(frame, values);
    if (status == DK_OK)
        return make_map(frame.dk, values, out) == DK_OK ? DK_OK : error_nomem(err);
    for (size_t i = 0; i < NENTRIES; i++)
        dk_value_unref(values[i]);
    return error_nomem(err);
}

/* ---- adopting ---- */

/* What was described, which may be anything: it comes from elsewhere. */
struct description {
    dk_value map;
    bool is_frame;
    struct rowset rows;
    size_t ncolumns;
    const dk_value *names;
    const dk_value *types;
    const dk_value *first_pieces; /* NULL: each result is a partition */
    size_t npartitions;
    const char *versions; /* NULL: none */
    bool index_is_positional;
};

static bool read_flag(dk_value map, enum entry entry, bool *out)
{
    dk_value value = dk_value_find(map, entries[entry]);
    *out = value.as.boolean;
    return value.kind == DK_KIND_BOOL;
}

static bool is_null_or(dk_value map, enum entry entry, dk_kind kind)
{
    dk_kind found = dk_value_find(map, entries[entry]).kind;
    return found == DK_KIND_NULL || found == kind;
}

static bool is_name(dk_value value)
{
    return value.kind == DK_KIND_NULL || value.kind == DK_KIND_TEXT;
}

static const char *name_of(dk_value value)
{
    return value.kind == DK_KIND_TEXT ? dk_value_data(value, NULL) : NULL;
}

static bool are_columns(const struct description *description, size_t ntypes)
{
    bool are = description->names && description->types && description->ncolumns == ntypes &&
               (description->is_frame || ntypes == 1);
    for (size_t i = 0; are && i < ntypes; i++)
        are = type_value_is_valid(description->types[i]) && is_name(description->names[i]) &&
              (!description->is_frame || description->names[i].kind == DK_KIND_TEXT);
    return are;
}

static bool read_description(dk_value map, struct description *out)
{
    size_t ntypes = 0;
    dk_value index_type = dk_value_find(map, entries[INDEX_TYPE]);
    dk_value index_name = dk_value_find(map, entries[INDEX_NAME]);
    *out = (struct description){.map = map, .rows.kind = ROWS_SOURCE};
    out->names = dk_value_items(dk_value_find(map, entries[NAMES]), &out->ncolumns);
    out->types = dk_value_items(dk_value_find(map, entries[TYPES]), &ntypes);
    if (!read_flag(map, IS_FRAME, &out->is_frame) || !type_value_is_valid(index_type) ||
        index_type.kind == DK_KIND_TEXT || !is_name(index_name) ||
        !read_flag(map, NUMBERED, &out->rows.numbered) ||
        !read_flag(map, REDUCED, &out->rows.is_reduced) || !are_columns(out, ntypes))
        return false;
    out->versions = name_of(dk_value_find(map, entries[VERSIONS]));
    dk_value positional = dk_value_find(map, entries[POSITIONAL]);
    out->index_is_positional = positional.kind == DK_KIND_BOOL && positional.as.boolean;
    return is_null_or(map, POSITIONAL, DK_KIND_BOOL) && is_null_or(map, HAD_NULLS, DK_KIND_LIST) &&
           is_null_or(map, FIELD_BOUNDS, DK_KIND_LIST) &&
           is_null_or(map, UNSEEN_NULLS, DK_KIND_LIST) &&
           is_null_or(map, INTEGER_KEYS, DK_KIND_LIST) && is_null_or(map, LINEAGE, DK_KIND_LIST) &&
           is_null_or(map, NUMBERING, DK_KIND_LIST);
}

/* The partitions of a frame that is in pieces may also come whole. */
static bool read_pieces(dk_value map, size_t nresults, struct description *out)
{
    size_t count = 0;
    dk_value list = dk_value_find(map, entries[PIECES]);
    const dk_value *firsts = dk_value_items(list, &count);
    out->npartitions = nresults;
    if (!firsts)
        return list.kind == DK_KIND_NULL;
    if (count == nresults + 1)
        return true;
    for (size_t i = 0; i < count; i++) {
        if (firsts[i].kind != DK_KIND_INT ||
            (i ? firsts[i].as.integer <= firsts[i - 1].as.integer : firsts[i].as.integer != 0))
            return false;
    }
    out->first_pieces = firsts;
    out->npartitions = count - 1;
    return count > 1 && (size_t)firsts[count - 1].as.integer == nresults;
}

/* Null if the entry is left out, as by earlier releases. */
static dk_value item_of(const struct description *description, enum entry entry, size_t i)
{
    size_t count = 0;
    const dk_value *items = dk_value_items(dk_value_find(description->map, entries[entry]), &count);
    return items && i < count ? items[i] : dk_value_null();
}

/* Earlier releases left it out. */
static struct numbering read_numbering(const struct description *description)
{
    int64_t members[NUMBERING_NMEMBERS];
    for (size_t i = 0; i < NUMBERING_NMEMBERS; i++) {
        dk_value member = item_of(description, NUMBERING, i);
        if (member.kind != DK_KIND_INT)
            return (struct numbering){.kind = NUMBERING_NONE};
        members[i] = member.as.integer;
    }
    bool has_ids = members[0] == NUMBERING_BY_PARTITION || members[0] == NUMBERING_BY_POSITION;
    return (struct numbering){
        .kind = has_ids ? (enum numbering_kind)members[0] : NUMBERING_LOST,
        .origin = {.hi = (uint64_t)members[1], .lo = (uint64_t)members[2]},
        .is_of_one_partition = members[3],
        .has_copies = members[4],
        .levels = (uint64_t)members[5],
    };
}

static bool is_true(dk_value value)
{
    return value.kind == DK_KIND_BOOL && value.as.boolean;
}

/* Fills in what frame_of_results() reads of the column that was persisted. */
static dk_status read_column(dk_context *dk, const struct description *description, size_t i,
                             struct col *out, dk_error *err)
{
    dk_value bound = item_of(description, FIELD_BOUNDS, i);
    out->bound = bound.kind == DK_KIND_FLOAT ? bound.as.real : INFINITY;
    out->nulls = bound.kind == DK_KIND_FLOAT ? NULLS_POSSIBLE : NULLS_UNKNOWN;
    if (is_true(item_of(description, UNSEEN_NULLS, i)))
        out->nulls = NULLS_UNSEEN;
    if (is_true(item_of(description, HAD_NULLS, i)))
        out->nulls = NULLS_LIKELY;
    if (is_true(item_of(description, INTEGER_KEYS, i)))
        out->integer_key = INTEGER_KEY_DERIVED;
    dk_value mark = item_of(description, LINEAGE, i);
    if (mark.kind == DK_KIND_INT && mark.as.integer > 0 && mark.as.integer <= LINEAGE_REMOVED_NULLS)
        out->mark = (enum lineage_mark)mark.as.integer;
    return type_from_value(dk, description->types[i], &out->type, err);
}

static dk_frame adopt_columns(dk_context *dk, const struct description *description,
                              const struct rowset *rows)
{
    size_t n = description->ncolumns;
    const char **names = memory_calloc(dk->memory, n * sizeof(char *));
    const struct col **columns = memory_calloc(dk->memory, n * sizeof(struct col *));
    struct col *described = memory_calloc(dk->memory, n * sizeof(*described));
    dk_frame frame = frame_nomem(dk);
    if (names && columns && described) {
        dk_error err = {0};
        dk_status status = DK_OK;
        for (size_t i = 0; i < n && status == DK_OK; i++) {
            names[i] = name_of(description->names[i]);
            columns[i] = &described[i];
            status = read_column(dk, description, i, &described[i], &err);
        }
        struct dk_expression like = {.shape = description->is_frame ? SHAPE_FRAME : SHAPE_SERIES,
                                     .ncolumns = (int32_t)n,
                                     .names = names,
                                     .columns = columns};
        frame = status == DK_OK ? frame_of_results(dk, rows, &like) : frame_error(dk, &err);
    }
    memory_free(dk->memory, names, n * sizeof(char *));
    memory_free(dk->memory, columns, n * sizeof(struct col *));
    memory_free(dk->memory, described, n * sizeof(*described));
    return frame;
}

static dk_frame adopt(dk_context *dk, struct description *description, dk_table *divisions,
                      const dk_value *results, size_t nresults)
{
    dk_error err = {0};
    dk_value index_type = dk_value_find(description->map, entries[INDEX_TYPE]);
    if (type_from_value(dk, index_type, &description->rows.index_type, &err) != DK_OK)
        return frame_error(dk, &err);
    for (size_t i = 0; i < nresults; i++)
        dk_value_ref(results[i]);
    dk_value list = dk_value_null();
    if (dk_value_list(dk, results, nresults, &list) != DK_OK)
        return frame_nomem(dk);
    description->rows.npartitions = (int32_t)nresults;
    description->rows.source = persisted_source(dk->memory, list, next_call(dk->expressions),
                                                divisions ? dk_table_ref(divisions) : NULL);
    if (!description->rows.source)
        return frame_nomem(dk);
    struct text versions;
    text_init(&versions, dk->memory);
    if (description->versions)
        text_puts(&versions, description->versions);
    persisted_set_provenance(description->rows.source, description->index_is_positional, versions);
    persisted_set_numbering(description->rows.source, read_numbering(description));
    if (versions.failed) {
        source_unref(description->rows.source);
        return frame_nomem(dk);
    }
    const struct rowset *rows = rowset_intern(dk->expressions, &description->rows);
    return rows ? adopt_columns(dk, description, rows) : frame_nomem(dk);
}

static dk_frame adopt_pieces(dk_context *dk, struct description *description, dk_table *divisions,
                             const dk_value *results, size_t nresults)
{
    size_t count = description->npartitions + 1;
    int64_t *firsts = memory_alloc(dk->memory, count * sizeof(*firsts));
    if (!firsts)
        return frame_nomem(dk);
    for (size_t i = 0; i < count; i++)
        firsts[i] = description->first_pieces[i].as.integer;
    dk_frame adopted =
        pieces_as_partitions(adopt(dk, description, NULL, results, nresults), firsts,
                             (int32_t)description->npartitions, dk_table_ref(divisions));
    memory_free(dk->memory, firsts, count * sizeof(*firsts));
    return adopted;
}

static dk_frame adopt_with_axes(dk_context *dk, struct description *description,
                                dk_table *divisions, const dk_value *results, size_t nresults)
{
    const char *index = name_of(dk_value_find(description->map, entries[INDEX_NAME]));
    dk_frame frame = frame_nomem(dk);
    struct arena arena;
    arena_init(&arena, dk->memory);
    if (index_fields_decode(&arena, index, &description->rows.index_fields) == DK_OK)
        frame = (description->first_pieces ? adopt_pieces : adopt)(dk, description, divisions,
                                                                   results, nresults);
    arena_deinit(&arena);
    if (frame.expression->error)
        return frame;
    struct dk_expression wanted = frame_draft(frame.expression);
    for (int i = 0; i < NAXIS_PROPERTIES; i++)
        wanted.axes[i] = name_of(dk_value_find(description->map, entries[AXES + i]));
    return frame_intern_like(dk, &wanted, frame.expression);
}

dk_frame dk_adopt(dk_context *dk, dk_value description, dk_table *divisions,
                  const dk_value *results, size_t nresults)
{
    NEED_CONTEXT(dk);
    struct description read;
    dk_error err = {0};
    building_begin(dk);
    if (nresults && nresults <= INT32_MAX && read_description(description, &read) &&
        read_pieces(description, nresults, &read) &&
        (!divisions || dk_table_nrows(divisions) == (int64_t)read.npartitions + 1))
        return hand_out(adopt_with_axes(dk, &read, divisions, results, nresults));
    error_set(&err, DK_EINVAL, "this does not describe a persisted frame of %zu partitions",
              nresults);
    return hand_out(frame_error(dk, &err));
}
