/* The groups of a schema as lists, structs and maps, with the levels of each node. */
#include "column/nested/convert.h"
#include "io/parquet/convert.h"
#include "io/parquet/nested.h"
#include "io/parquet/statistics_trust.h"

/* ---- leaves ---- */

/* Decimals of more than 16 bytes have lost their meaning (elements.c), but not their digits. */
static bool is_decimal(const struct parquet_element *element)
{
    return element->meaning == MEANS_DECIMAL ||
           (element->meaning == MEANS_OTHER && element->physical == PARQUET_FIXED &&
            element->ndigits);
}

static bool find_decimal(const struct parquet_element *element, struct nested_type *out)
{
    int32_t precision = element->ndigits ? element->ndigits : DECIMAL_DIGITS_MAX;
    *out = (struct nested_type){.kind = precision > DECIMAL_DIGITS_MAX ? NESTED_DECIMAL256
                                                                       : NESTED_DECIMAL128,
                                .size = precision,
                                .scale = element->scale};
    return is_decimal(element) && nested_has_valid_parameters(out);
}

static enum nested_kind with_unit(enum nested_kind seconds, int64_t unit_ns)
{
    return (enum nested_kind)((int)seconds + (unit_ns == 1 ? 3 : unit_ns == 1000 ? 2 : 1));
}

struct nested_type parquet_leaf_type(const struct parquet_element *element)
{
    static const uint8_t kinds[] = {
        [PARQUET_BOOL] = NESTED_BOOL,    [PARQUET_INT32] = NESTED_INT32,
        [PARQUET_INT64] = NESTED_INT64,  [PARQUET_INT96] = NESTED_TIMESTAMP_NS,
        [PARQUET_FLOAT] = NESTED_FLOAT,  [PARQUET_DOUBLE] = NESTED_DOUBLE,
        [PARQUET_BYTES] = NESTED_BINARY, [PARQUET_FIXED] = NESTED_FIXED_BINARY};
    static const uint8_t meanings[MEANS_OTHER + 1] = {[MEANS_TEXT] = NESTED_STRING,
                                                      [MEANS_DATE] = NESTED_DATE32,
                                                      [MEANS_HALF] = NESTED_HALF,
                                                      [MEANS_UUID] = NESTED_UUID};
    struct nested_type type;
    if (find_decimal(element, &type) ||
        (element->meaning == MEANS_INTEGER && nested_leaf_of(parquet_type(element), &type)))
        return type;
    if (element->meaning == MEANS_TIME)
        return (struct nested_type){.kind = with_unit(NESTED_TIME_S, element->unit_ns)};
    if (element->meaning == MEANS_TIMESTAMP)
        return (struct nested_type){.kind = with_unit(NESTED_TIMESTAMP_S, element->unit_ns),
                                    .zone = element->zone ? "UTC" : NULL};
    if (meanings[element->meaning] || element->meaning == MEANS_NOTHING)
        return (struct nested_type){.kind = (enum nested_kind)meanings[element->meaning]};
    type = (struct nested_type){.kind = (enum nested_kind)kinds[element->physical]};
    if (element->physical == PARQUET_FIXED && element->length > NESTED_SIZE_MAX)
        type.kind = NESTED_BINARY;
    type.size = type.kind == NESTED_FIXED_BINARY ? element->length : 0;
    return type;
}

/* ---- the tree ---- */

/* The elements, parents first, which form a tree of limited depth (footer.c). */
struct walk {
    struct arena *arena;
    const struct parquet_element *next;
    int32_t chunk;
};

static dk_status take_node(struct walk *walk, struct parquet_field *field);
static dk_status take_value(struct walk *walk, struct parquet_field *field);

/* Children begin with the levels of their parent. */
static dk_status add_children(struct walk *walk, struct parquet_field *field, enum nested_kind kind,
                              int32_t count)
{
    struct parquet_field *children =
        arena_alloc(walk->arena, ((size_t)count + 1) * sizeof(*children));
    if (!children || nested_add_children(walk->arena, field->type, count) != DK_OK)
        return DK_ENOMEM;
    field->type->kind = kind;
    field->is_nested = true;
    for (int32_t i = 0; i <= count; i++) {
        children[i] = *field;
        children[i].type = i < count ? &field->type->children[i] : NULL;
    }
    field->children = children;
    return DK_OK;
}

static dk_status take_struct(struct walk *walk, struct parquet_field *field)
{
    int32_t count = (walk->next++)->nchildren;
    DK_TRY(add_children(walk, field, NESTED_STRUCT, count));
    for (int32_t i = 0; i < count; i++) {
        const char *name = walk->next->name;
        DK_TRY(take_node(walk, &field->children[i]));
        field->type->children[i].name = name;
    }
    field->children[count].chunk = walk->chunk;
    return DK_OK;
}

/* The repeated element is next. `take_item` begins at it. */
static dk_status take_list(struct walk *walk, struct parquet_field *field, enum nested_kind kind,
                           dk_status (*take_item)(struct walk *, struct parquet_field *))
{
    DK_TRY(add_children(walk, field, kind, 1));
    struct parquet_field *item = field->children;
    item->repetition++;
    item->slot_definition = ++item->definition;
    DK_TRY(take_item(walk, item));
    field->children[1].chunk = walk->chunk;
    if (kind == NESTED_MAP) {
        item->type->children[0].name = "key";
        item->type->children[1].name = "value";
    }
    return DK_OK;
}

static dk_status take_only_child(struct walk *walk, struct parquet_field *item)
{
    walk->next++;
    return take_node(walk, item);
}

/* In older layouts the repeated element is the item itself. */
static bool has_three_levels(const struct parquet_element *list)
{
    const struct parquet_element *repeated = list + 1;
    size_t length = strlen(list->name);
    bool is_tuple = strncmp(repeated->name, list->name, length) == 0 &&
                    strcmp(repeated->name + length, "_tuple") == 0;
    return repeated->nchildren == 1 && repeated[1].repetition != PARQUET_REPEATED && !is_tuple &&
           strcmp(repeated->name, "array") != 0;
}

/* A leaf below an optional parent is optional for a flat reader. */
static dk_status take_leaf(struct walk *walk, struct parquet_field *field)
{
    struct parquet_element *copy = arena_alloc(walk->arena, sizeof(*copy));
    if (!copy)
        return DK_ENOMEM;
    *copy = *walk->next++;
    copy->repetition = field->definition ? PARQUET_OPTIONAL : PARQUET_REQUIRED;
    *field->type = parquet_leaf_type(copy);
    field->element = copy;
    field->is_nested = false;
    field->children = NULL;
    walk->chunk++;
    return DK_OK;
}

/* The next element, whose own repetition has been counted. */
static dk_status take_value(struct walk *walk, struct parquet_field *field)
{
    const struct parquet_element *element = field->element = walk->next;
    field->chunk = walk->chunk;
    if (!element->nchildren)
        return take_leaf(walk, field);
    if (element->container == CONTAINER_NONE || element->nchildren != 1 ||
        element[1].repetition != PARQUET_REPEATED)
        return take_struct(walk, field);
    walk->next++;
    if (element->container == CONTAINER_MAP && element[1].nchildren == 2)
        return take_list(walk, field, NESTED_MAP, take_struct);
    return take_list(walk, field, NESTED_LIST,
                     has_three_levels(element) ? take_only_child : take_value);
}

static dk_status take_node(struct walk *walk, struct parquet_field *field)
{
    field->element = walk->next;
    field->chunk = walk->chunk;
    if (walk->next->repetition == PARQUET_REPEATED)
        return take_list(walk, field, NESTED_LIST, take_value);
    field->definition = (uint8_t)(field->definition + (walk->next->repetition == PARQUET_OPTIONAL));
    return take_value(walk, field);
}

dk_status parquet_find_nested_types(struct parquet_footer *footer, struct parquet_field *fields)
{
    for (int32_t i = 0; i < footer->nfields; i++) {
        struct parquet_field *field = &fields[i];
        const struct parquet_element *element = field->element;
        struct walk walk = {&footer->arena, element, field->chunk};
        struct nested_type decimal;
        if (!field->is_nested &&
            (!find_decimal(element, &decimal) || nested_flat_type(&decimal, 0) != NESTED_TYPE))
            continue;
        field->type = arena_calloc(&footer->arena, sizeof(*field->type));
        if (!field->type)
            return DK_ENOMEM;
        if (!field->is_nested) {
            *field->type = decimal;
            continue;
        }
        field->definition = 0;
        DK_TRY(take_node(&walk, field));
        if (nested_depth(field->type) > NESTED_DEPTH_MAX)
            return DK_ENOTSUP;
    }
    return DK_OK;
}

/* ---- Arrow's schema ---- */

static void refine_leaf(struct nested_type *type, const struct nested_type *arrow)
{
    if ((type->kind == NESTED_STRING && arrow->kind == NESTED_LARGE_STRING) ||
        (type->kind == NESTED_BINARY && arrow->kind == NESTED_LARGE_BINARY) ||
        (type->kind == NESTED_INT64 &&
         nested_is_between(arrow, NESTED_DURATION_S, NESTED_DURATION_NS)))
        type->kind = arrow->kind;
    if (type->zone && arrow->zone)
        type->zone = arrow->zone;
}

void parquet_refine_nested_type(const struct parquet_field *field, const struct nested_type *arrow)
{
    struct nested_type *type = field->type;
    if (nested_is_leaf(type)) {
        refine_leaf(type, arrow);
        return;
    }
    if (type->kind == NESTED_LIST &&
        nested_is_between(arrow, NESTED_LARGE_LIST, NESTED_FIXED_LIST)) {
        type->kind = arrow->kind;
        type->size = arrow->size;
    }
    for (int32_t i = 0; type->nchildren == arrow->nchildren && i < type->nchildren; i++)
        parquet_refine_nested_type(&field->children[i], &arrow->children[i]);
}

/* ---- statistics ---- */

/* Writers disagree on whether the null count of a field includes null structs. */
void parquet_trust_struct_fields(const struct parquet_footer *footer,
                                 const struct parquet_field *field)
{
    for (int32_t i = 0; field->type->kind == NESTED_STRUCT && i < field->type->nchildren; i++)
        parquet_trust_struct_fields(footer, &field->children[i]);
    for (int32_t i = 0; !field->is_nested && i < footer->ngroups; i++) {
        struct parquet_chunk *chunk = &footer->groups[i].chunks[field->chunk];
        parquet_trust_chunk(footer->writer_faults, field->element, footer->groups[i].nrows, chunk);
        chunk->statistics.null_count = -1;
    }
}
