/* Assembles rows from the levels of their leaves. The levels of a node's first leaf say where its
 * values are null, and where its lists end.
 * Source: Melnik et al., "Dremel: Interactive Analysis of Web-Scale Datasets" (2010). */
#include "column/bits.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/nested/convert.h"
#include "column/null_rows.h"
#include "io/parquet/empty.h"
#include "io/parquet/int96.h"
#include "io/parquet/nested.h"
#include "io/parquet/nested_leaf.h"

/* The buffers of a node, which are reused from batch to batch. */
struct node {
    const struct parquet_field *field;
    struct parquet_leaf *leaf; /* its first one */
    struct node *children;
    struct vec present;     /* of a leaf: the values that are not null */
    struct vec definitions; /* bytes: the level of each of its values */
    struct vec positions;   /* of a leaf: where each value is among those */
    struct vec bitmap;      /* bytes */
};

struct parquet_nested_reader {
    struct arena arena;
    struct nested_type stored; /* as the cast sees it */
    struct nested_type wanted;
    bool casts;
    struct node root;
    struct parquet_leaf *leaves;
    int32_t nleaves;
    int64_t row; /* of the row group: the next one */
    int64_t nrows;
    struct vec assembled; /* before they are selected and cast */
    struct vec selected;
};

static dk_status refuse_levels(dk_error *err)
{
    error_set(err, DK_EPARSE, "its repetition and definition levels contradict each other");
    return DK_EPARSE;
}

/* ---- opening ---- */

static int32_t count_leaves(const struct parquet_field *field)
{
    return field->is_nested ? field->children[field->type->nchildren].chunk - field->chunk : 1;
}

static dk_status open_node(struct parquet_nested_reader *reader, const struct parquet_reader *like,
                           const struct parquet_field *field, struct node *node)
{
    struct memory *memory = like->memory;
    const struct nested_type *type = field->type;
    *node = (struct node){.field = field, .leaf = &reader->leaves[reader->nleaves]};
    vec_init(&node->definitions, memory, DK_UINT8);
    vec_init(&node->present, memory, nested_stored_type(type));
    vec_init(&node->positions, memory, DK_INT64);
    vec_init(&node->bitmap, memory, DK_UINT8);
    node->children = arena_calloc(&reader->arena, (size_t)type->nchildren * sizeof(*node));
    if (!node->children)
        return DK_ENOMEM;
    if (!field->is_nested)
        parquet_leaf_init(&reader->leaves[reader->nleaves++], like, field);
    for (int32_t i = 0; i < type->nchildren; i++)
        DK_TRY(open_node(reader, like, &field->children[i], &node->children[i]));
    return DK_OK;
}

static void close_node(struct node *node)
{
    if (!node->field)
        return;
    for (int32_t i = 0; node->children && i < node->field->type->nchildren; i++)
        close_node(&node->children[i]);
    vec_deinit(&node->present);
    vec_deinit(&node->definitions);
    vec_deinit(&node->positions);
    vec_deinit(&node->bitmap);
}

static dk_status open_reader(struct parquet_nested_reader *reader,
                             const struct parquet_reader *like, const struct parquet_field *field,
                             const struct parquet_column *column, dk_error *err)
{
    DK_TRY(nested_type_parse(&reader->arena, column->nested, &reader->wanted, err));
    if (!field->type || nested_stored_type(&reader->wanted) != column->type)
        return error_set(err, DK_ETYPE,
                         "has flat values, and %.200s in other files: read the files of each type "
                         "separately",
                         column->nested);
    if (parquet_int96_retype(&reader->arena, &reader->wanted, &field) != DK_OK)
        return error_nomem(err);
    reader->stored = *field->type;
    if (column->skips_empty_parts &&
        parquet_castable_type(&reader->arena, field->type, &reader->wanted, &reader->stored) !=
            DK_OK)
        return error_nomem(err);
    if (!column->is_conformed)
        DK_TRY(nested_check_cast(&reader->arena, &reader->stored, &reader->wanted, err));
    reader->casts = !nested_types_equal(field->type, &reader->wanted);
    reader->assembled.type = reader->selected.type = nested_stored_type(field->type);
    reader->leaves =
        arena_calloc(&reader->arena, (size_t)count_leaves(field) * sizeof(*reader->leaves));
    return reader->leaves && open_node(reader, like, field, &reader->root) == DK_OK
               ? DK_OK
               : error_nomem(err);
}

dk_status parquet_nested_open(const struct parquet_reader *like, const struct parquet_field *field,
                              const struct parquet_column *column,
                              struct parquet_nested_reader **out, dk_error *err)
{
    struct parquet_nested_reader *reader = memory_calloc(like->memory, sizeof(*reader));
    if (!reader)
        return error_nomem(err);
    arena_init(&reader->arena, like->memory);
    vec_init(&reader->assembled, like->memory, DK_TEXT);
    vec_init(&reader->selected, like->memory, DK_TEXT);
    dk_status status = open_reader(reader, like, field, column, err);
    if (status == DK_OK)
        *out = reader;
    else
        parquet_nested_close(reader);
    return status;
}

void parquet_nested_close(struct parquet_nested_reader *reader)
{
    if (!reader)
        return;
    struct memory *memory = reader->arena.memory;
    close_node(&reader->root);
    for (int32_t i = 0; i < reader->nleaves; i++)
        parquet_leaf_deinit(&reader->leaves[i]);
    vec_deinit(&reader->assembled);
    vec_deinit(&reader->selected);
    arena_deinit(&reader->arena);
    memory_free(memory, reader, sizeof(*reader));
}

void parquet_nested_rest(struct parquet_nested_reader *reader)
{
    for (int32_t i = 0; i < reader->nleaves; i++)
        parquet_reader_rest(&reader->leaves[i].reader);
}

void parquet_nested_begin(struct parquet_nested_reader *reader, const struct parquet_group *group,
                          int64_t last)
{
    for (int32_t i = 0; i < reader->nleaves; i++)
        parquet_leaf_begin(&reader->leaves[i], &group->chunks[reader->leaves[i].field->chunk],
                           last);
    reader->row = 0;
    reader->nrows = group->nrows;
}

/* ---- nodes ---- */

/* Notes the definition level of each of the node's values, and returns how many they are. */
static int64_t find_values(struct node *node)
{
    const uint8_t *repetitions = node->leaf->repetitions.data;
    const uint8_t *definitions = node->leaf->definitions.data;
    uint8_t *restrict found = node->definitions.data;
    uint8_t repetition = node->field->repetition, slot = node->field->slot_definition;
    int64_t count = 0;
    for (int64_t i = 0, n = node->leaf->count; i < n; i++) {
        found[count] = definitions[i];
        count += (repetitions[i] <= repetition) & (definitions[i] >= slot);
    }
    return count;
}

/* The same for lists, with their offsets. -1: an entry continues a list that has no items. */
static int64_t find_lists(struct node *node, int64_t *restrict offsets)
{
    const uint8_t *repetitions = node->leaf->repetitions.data;
    const uint8_t *definitions = node->leaf->definitions.data;
    uint8_t *restrict found = node->definitions.data;
    uint8_t repetition = node->field->repetition, slot = node->field->slot_definition;
    uint8_t item = node->field->children->slot_definition, next = (uint8_t)(repetition + 1);
    int64_t count = 0, nitems = 0, n = node->leaf->count;
    uint8_t is_broken = 0;
    for (int64_t i = 1; i < n; i++)
        is_broken |=
            (repetitions[i] >= next) & ((definitions[i] < item) | (definitions[i - 1] < item));
    for (int64_t i = 0; i < n; i++) { /* one store for the offset and the level */
        offsets[count] = nitems << 8 | definitions[i];
        count += (repetitions[i] <= repetition) & (definitions[i] >= slot);
        nitems += (repetitions[i] <= next) & (definitions[i] >= item);
    }
    for (int64_t i = 0; i < count; i++) {
        found[i] = (uint8_t)offsets[i];
        offsets[i] >>= 8;
    }
    offsets[count] = nitems;
    return is_broken ? -1 : count;
}

/* The rows and the validity of the node's values. `offsets`, for lists, has room for each level. */
static dk_status find_rows(struct node *node, int64_t nrows, int64_t *offsets, struct view *out,
                           dk_error *err)
{
    int64_t room = node->leaf->count + 1;
    if (vec_reset(&node->definitions, room) != DK_OK ||
        vec_reset(&node->bitmap, room / 8 + 1) != DK_OK)
        return error_nomem(err);
    if ((offsets ? find_lists(node, offsets) : find_values(node)) != nrows)
        return refuse_levels(err);
    uint8_t *flags = node->definitions.data, definition = node->field->definition, are_all = 1;
    for (int64_t i = 0; i < nrows; i++)
        are_all &= flags[i] = flags[i] >= definition;
    if (!are_all)
        bits_pack(node->bitmap.data, flags, nrows);
    *out = (struct view){.nrows = nrows, .validity = are_all ? NULL : node->bitmap.data};
    return DK_OK;
}

static dk_status assemble_leaf(struct node *node, int64_t nrows, struct vec *out, dk_error *err)
{
    struct view rows;
    if (node->leaf->values.nrows == nrows)
        return parquet_leaf_values(node->leaf, out, err);
    DK_TRY(find_rows(node, nrows, NULL, &rows, err));
    DK_TRY(parquet_leaf_values(node->leaf, &node->present, err));
    if (vec_reset(&node->positions, nrows) != DK_OK)
        return error_nomem(err);
    struct view values = vec_view(&node->present);
    int64_t *positions = node->positions.data, next = 0;
    for (int64_t i = 0; i < nrows; i++)
        positions[i] = view_is_null(&rows, i) ? -1 : next++;
    if (next != values.nrows)
        return refuse_levels(err);
    dk_status status = next ? vec_take(out, &values, positions, nrows) : vec_fill_nulls(out, nrows);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* `nrows` is how many values the parent has room for. */
static dk_status assemble(struct node *node, int64_t nrows, struct vec *out, dk_error *err)
{
    const struct nested_type *type = node->field->type;
    struct view rows;
    if (nested_is_leaf(type))
        return assemble_leaf(node, nrows, out, err);
    if (nested_shape(out, type) != DK_OK || vec_reset(out, node->leaf->count) != DK_OK)
        return error_nomem(err);
    DK_TRY(find_rows(node, nrows, out->offsets, &rows, err));
    if (vec_begin_containers(out, &rows) != DK_OK)
        return error_nomem(err);
    int64_t nchild_rows = nested_is_list(type) ? out->offsets[nrows] : nrows;
    for (int32_t i = 0; i < type->nchildren; i++)
        DK_TRY(assemble(&node->children[i], nchild_rows, vec_child(out, i), err));
    return DK_OK;
}

/* ---- rows ---- */

static dk_status read_leaves(struct parquet_nested_reader *reader, struct parquet_reader *lender,
                             int64_t nrows, bool keeps_values, dk_error *err)
{
    lender->row = reader->row; /* for messages */
    reader->row += nrows;
    for (int32_t i = 0; i < reader->nleaves; i++) {
        struct parquet_leaf *leaf = &reader->leaves[i];
        leaf->reader.room = lender->room;
        leaf->reader.pages.codecs = lender->pages.codecs;
        DK_TRY(parquet_leaf_read(leaf, nrows, keeps_values, err));
        lender->pages.nread += leaf->reader.pages.nread;
        leaf->reader.pages.nread = 0;
        if (reader->row == reader->nrows && parquet_leaf_has_more(leaf))
            return error_set(err, DK_EPARSE, "its levels have more rows than the row group");
    }
    return DK_OK;
}

dk_status parquet_nested_load(struct parquet_nested_reader *reader, struct parquet_reader *lender,
                              int64_t first, const int32_t *rows, int64_t nrows, struct vec *out,
                              dk_error *err)
{
    if (nested_shape(out, &reader->wanted) != DK_OK)
        return error_nomem(err);
    if (!nrows)
        return vec_reset(out, 0) == DK_OK ? DK_OK : error_nomem(err);
    while (reader->row < first) {
        int64_t left = first - reader->row;
        DK_TRY(
            read_leaves(reader, lender, left < PARQUET_BATCH ? left : PARQUET_BATCH, false, err));
    }
    int64_t span = rows ? rows[nrows - 1] + 1 : nrows;
    bool selects = span != nrows;
    struct vec *made = selects || reader->casts ? &reader->assembled : out;
    DK_TRY(read_leaves(reader, lender, span, true, err));
    DK_TRY(assemble(&reader->root, span, made, err));
    struct view values = vec_view(made);
    if (selects) {
        made = reader->casts ? &reader->selected : out;
        if (take_rows(&values, rows, nrows, made) != DK_OK)
            return error_nomem(err);
        values = vec_view(made);
    }
    return reader->casts ? nested_cast(&reader->stored, &reader->wanted, &values, out, err) : DK_OK;
}
