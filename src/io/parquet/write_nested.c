/* Shreds nested rows into the levels and values of their leaves.
 * Source: Melnik et al., "Dremel: Interactive Analysis of Web-Scale Datasets" (2010). */
#include "io/parquet/write_nested.h"

#include "column/nested/values.h"
#include "column/null_rows.h"

/* An entry for each value of a node, and one for each null or empty list above it. */
struct levels {
    struct vec repetitions; /* bytes */
    struct vec definitions;
    uint8_t max_repetition;
    uint8_t max_definition; /* which the entries of its values have */
};

struct shredder {
    struct memory *memory;
    parquet_leaf_writer *write;
    void *self;
    dk_error *err;
};

static void levels_init(struct levels *levels, struct memory *memory)
{
    *levels = (struct levels){.max_repetition = 0};
    vec_init(&levels->repetitions, memory, DK_UINT8);
    vec_init(&levels->definitions, memory, DK_UINT8);
}

static void levels_deinit(struct levels *levels)
{
    vec_deinit(&levels->repetitions);
    vec_deinit(&levels->definitions);
}

/* The levels below a node with these values. `offsets` are those of lists, else NULL. */
static dk_status descend(const struct levels *above, const struct view *values, bool is_optional,
                         const int64_t *offsets, struct levels *below)
{
    int64_t room = above->definitions.nrows + (offsets ? view_child(values, 0).nrows : 0);
    int64_t count = 0;
    DK_TRY(vec_reset(&below->repetitions, room));
    DK_TRY(vec_reset(&below->definitions, room));
    below->max_repetition = (uint8_t)(above->max_repetition + (offsets != NULL));
    below->max_definition = (uint8_t)(above->max_definition + is_optional + (offsets != NULL));
    uint8_t *repetitions = below->repetitions.data, *definitions = below->definitions.data;
    for (int64_t i = 0, row = 0; i < above->definitions.nrows; i++) {
        uint8_t definition = ((const uint8_t *)above->definitions.data)[i];
        bool has_slot = definition == above->max_definition;
        bool is_there = has_slot && !view_is_null(values, row);
        int64_t nitems = is_there && offsets ? offsets[row + 1] - offsets[row] : 0;
        if (has_slot && !is_there && !is_optional)
            return DK_ETYPE;
        row += has_slot;
        repetitions[count] = ((const uint8_t *)above->repetitions.data)[i];
        definitions[count++] = (uint8_t)(definition + (is_there && is_optional) + (nitems > 0));
        for (int64_t k = 1; k < nitems; k++) {
            repetitions[count] = below->max_repetition;
            definitions[count++] = below->max_definition;
        }
    }
    below->repetitions.nrows = below->definitions.nrows = count;
    return DK_OK;
}

static dk_status drop_nulls(const struct view *values, struct vec *kept, struct view *out)
{
    struct vec rows;
    int64_t count = 0;
    *out = *values;
    if (!values->validity)
        return DK_OK;
    vec_init(&rows, kept->memory, DK_INT64);
    dk_status status = vec_reset(&rows, values->nrows);
    for (int64_t i = 0; status == DK_OK && i < values->nrows; i++) {
        ((int64_t *)rows.data)[count] = i;
        count += !view_is_null(values, i);
    }
    if (status == DK_OK)
        status = vec_take(kept, values, rows.data, count);
    *out = vec_view(kept);
    out->validity = NULL;
    vec_deinit(&rows);
    return status;
}

static dk_status shred_node(const struct shredder *shredder, const struct nested_type *type,
                            const struct view *values, const struct levels *above);

static dk_status refuse_null(const struct nested_type *type, dk_error *err)
{
    return error_set(err, DK_ETYPE, "%s%.100s%s is missing, which the schema requires: fill it in",
                     type->name ? "the field '" : "a list or an item", type->name ? type->name : "",
                     type->name ? "'" : "");
}

static dk_status check_lengths(const struct nested_type *type, const struct view *lists,
                               const int64_t *offsets, dk_error *err)
{
    for (int64_t i = 0; i < lists->nrows; i++)
        if (!view_is_null(lists, i) && offsets[i + 1] - offsets[i] != type->size)
            return error_set(err, DK_ETYPE, "a list has %lld items, and the schema requires %d",
                             (long long)(offsets[i + 1] - offsets[i]), (int)type->size);
    return DK_OK;
}

/* The buffers of one node. */
struct scratch {
    struct levels levels;
    struct vec present;
};

static dk_status shred_with(const struct shredder *shredder, const struct nested_type *type,
                            const struct view *values, const struct levels *above,
                            struct scratch *own)
{
    struct view present = *values; /* null lists have no items to leave out */
    const int64_t *offsets = nested_is_list(type) ? values->offsets : NULL;
    dk_error *err = shredder->err;
    if (type->kind == NESTED_FIXED_LIST)
        DK_TRY(check_lengths(type, values, offsets, err));
    dk_status status =
        descend(above, values, !(type->flags & NESTED_REQUIRED), offsets, &own->levels);
    if (status == DK_OK && !nested_is_list(type))
        status = drop_nulls(values, &own->present, &present);
    if (status != DK_OK)
        return status == DK_ENOMEM ? error_nomem(err) : refuse_null(type, err);
    if (nested_is_leaf(type))
        return shredder->write(shredder->self,
                               &(struct parquet_out_leaf){
                                   type, own->levels.repetitions.data, own->levels.definitions.data,
                                   own->levels.definitions.nrows, own->levels.max_repetition,
                                   own->levels.max_definition, present},
                               err);
    for (int32_t i = 0; i < type->nchildren; i++) {
        struct view child = view_child(&present, i);
        DK_TRY(shred_node(shredder, &type->children[i], &child, &own->levels));
    }
    return DK_OK;
}

static dk_status shred_node(const struct shredder *shredder, const struct nested_type *type,
                            const struct view *values, const struct levels *above)
{
    struct scratch own;
    levels_init(&own.levels, shredder->memory);
    vec_init(&own.present, shredder->memory, values->type);
    dk_status status = shred_with(shredder, type, values, above, &own);
    vec_deinit(&own.present);
    levels_deinit(&own.levels);
    return status;
}

dk_status parquet_shred(struct memory *memory, const struct nested_type *type,
                        const struct view *rows, parquet_leaf_writer *write, void *self,
                        dk_error *err)
{
    struct levels top;
    levels_init(&top, memory);
    bool has_room = vec_fill_nulls(&top.repetitions, rows->nrows) == DK_OK && /* zeros */
                    vec_fill_nulls(&top.definitions, rows->nrows) == DK_OK;
    dk_status status =
        has_room ? shred_node(&(struct shredder){memory, write, self, err}, type, rows, &top)
                 : error_nomem(err);
    levels_deinit(&top);
    return status;
}

/* ---- pages ---- */

bool parquet_next_leaf_page(const struct parquet_out_leaf *leaf, struct parquet_leaf_page *page)
{
    *page = (struct parquet_leaf_page){.first_level = page->first_level + page->nlevels,
                                       .first_value = page->first_value + page->nvalues,
                                       .first_row = page->first_row + page->nrows};
    for (int64_t at = page->first_level;
         at < leaf->nlevels && (page->nlevels < PAGE_ROWS || leaf->repetitions[at]); at++) {
        page->nlevels++;
        page->nvalues += leaf->definitions[at] == leaf->max_definition;
        page->nrows += !leaf->repetitions[at];
    }
    return page->nlevels > 0;
}

/* One run if all are equal; else bit-packed, in groups of eight. */
static void put_levels(struct writer *out, const uint8_t *levels, int64_t count, uint8_t max)
{
    size_t at = out->bytes.count, width = 32 - (size_t)__builtin_clz(max);
    bool is_run = memcmp(levels, levels + 1, (size_t)count - 1) == 0;
    writer_u32(out, 0);
    writer_varint(out, is_run ? (uint64_t)count << 1 : (uint64_t)(count + 7) / 8 << 1 | 1);
    if (is_run)
        writer_u8(out, levels[0]);
    for (int64_t first = 0; !is_run && first < count; first += 8) {
        uint64_t group = 0;
        for (int64_t i = 0; i < 8 && first + i < count; i++)
            group |= (uint64_t)levels[first + i] << (size_t)i * width;
        writer_put(out, &group, width);
    }
    uint32_t nbytes = (uint32_t)(out->bytes.count - at - sizeof(nbytes));
    if (!out->failed)
        memcpy((char *)out->bytes.data + at, &nbytes, sizeof(nbytes));
}

dk_status parquet_encode_leaf_page(struct parquet_encoder *encoder,
                                   const struct parquet_out_leaf *leaf,
                                   const struct parquet_leaf_page *page, dk_error *err)
{
    struct writer *out = &encoder->body;
    struct view values = view_slice(&leaf->values, page->first_value, page->nvalues);
    out->bytes.count = 0;
    if (leaf->max_repetition)
        put_levels(out, leaf->repetitions + page->first_level, page->nlevels, leaf->max_repetition);
    put_levels(out, leaf->definitions + page->first_level, page->nlevels, leaf->max_definition);
    parquet_encode_values(encoder, &values, page->first_value, NULL, values.nrows);
    return out->failed ? error_nomem(err) : DK_OK;
}
