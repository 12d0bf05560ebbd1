#include "frame/expr/types.h"

#include <assert.h>
#include <stddef.h>

#include "column/logical/types.h"
#include "column/types/categories.h"
#include "frame/expr/nested.h"

struct type_node {
    struct node node;
    struct expressions *expressions;
    struct logical_type type; /* its handle is the family until it has a number */
};

/* ---- under the lock of the nodes ---- */

/* NULL: no type has had that number. */
static struct type_node **slot_of(struct expressions *expressions, dk_type family, size_t number)
{
    if (!number || number > expressions->type_slots.count)
        return NULL;
    assert(expressions->type_slots.data);
    struct type_slot *slot = (struct type_slot *)expressions->type_slots.data + number - 1;
    return type_base(family) == DK_CATEGORY ? &slot->categorical : &slot->lasting;
}

/* Categories have the same number with each backend. */
static const struct type_node *node_of(struct expressions *expressions, dk_type type)
{
    struct type_node **slot = slot_of(expressions, type, type_number(type));
    return slot && *slot && (type_base(type) == DK_CATEGORY || (*slot)->type.handle == type) ? *slot
                                                                                             : NULL;
}

void type_visit(struct nodes *nodes, dk_type type, node_visit visit)
{
    void *expressions = (char *)nodes - offsetof(struct expressions, nodes);
    const struct type_node *found =
        type_base(type) == DK_CATEGORY ? node_of(expressions, type) : NULL;
    if (found)
        visit(nodes, &found->node);
}

static dk_status parse_parameters(struct expressions *expressions, struct logical_type *type,
                                  dk_error *err)
{
    if (type->id == DK_ID_NESTED) {
        struct nested_type *tree = arena_alloc(&expressions->nested_arena, sizeof(*tree));
        type->tree = tree;
        return tree ? nested_type_parse(&expressions->nested_arena, type->parameters.bytes, tree,
                                        err)
                    : error_nomem(err);
    }
    dk_status status =
        type->id == DK_ID_CATEGORY ? categories_decode(expressions->memory, type) : DK_OK;
    if (status == DK_EPARSE)
        return error_set(err, status, "the categories of a type are malformed");
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* Completes a new node, which gets the least free number. */
static dk_status add_number(struct expressions *expressions, struct type_node *node, dk_error *err)
{
    dk_type family = node->type.handle;
    size_t number = 1;
    while (slot_of(expressions, family, number) && *slot_of(expressions, family, number))
        number++;
    if (type_numbered(family, number) == DK_TYPE_COUNT)
        return error_set(err, DK_ENOTSUP,
                         "a context holds at most %zu such types as this %s: open another one",
                         number - 1, dk_type_name(family));
    if (!slot_of(expressions, family, number) &&
        vector_append(&expressions->type_slots, &(struct type_slot){0}, 1) != DK_OK)
        return error_nomem(err);
    DK_TRY(parse_parameters(expressions, &node->type, err));
    node->type.handle = type_numbered(family, number);
    node->node.refs += family != DK_CATEGORY;
    *slot_of(expressions, family, number) = node;
    return DK_OK;
}

/* ---- nodes ---- */

static struct node *copy_type(struct memory *memory, const struct node *wanted)
{
    struct word parameters = ((const struct type_node *)wanted)->type.parameters;
    struct type_node *node = node_new(memory, wanted, sizeof(*node), parameters.nbytes + 1);
    if (!node)
        return NULL;
    char *at = (char *)(node + 1);
    node->type.parameters.bytes = node_put(&at, parameters.bytes, parameters.nbytes);
    *at = '\0';
    return &node->node;
}

static void parts_of_type(struct nodes *nodes, const struct node *node, node_visit visit)
{
    (void)nodes, (void)node, (void)visit;
}

static void release_type(const struct node *released)
{
    const struct type_node *node = (const struct type_node *)released;
    pthread_mutex_lock(&node->expressions->nodes.lock);
    struct type_node **slot =
        slot_of(node->expressions, node->type.handle, type_number(node->type.handle));
    if (slot)
        *slot = NULL;
    pthread_mutex_unlock(&node->expressions->nodes.lock);
    column_unref(node->type.categories);
}

static const struct node_type type_node_type = {copy_type, parts_of_type, release_type};

dk_status type_intern(dk_context *dk, dk_type family, struct word parameters, dk_type *out,
                      dk_error *err)
{
    struct expressions *expressions = dk->expressions;
    dk_type shared = type_base(family) == DK_CATEGORY ? DK_CATEGORY : family;
    struct type_node wanted = {{.type = &type_node_type}, expressions, logical_type_of(shared)};
    bool is_new = false;
    wanted.type.parameters = parameters;
    wanted.node.token =
        token_mix(token_of(&shared, sizeof(shared)), token_of(parameters.bytes, parameters.nbytes));
    building_begin(dk);
    struct type_node *node =
        (struct type_node *)(uintptr_t)nodes_intern(&expressions->nodes, &wanted.node, &is_new);
    dk_status status = node ? DK_OK : error_nomem(err);
    pthread_mutex_lock(&expressions->nodes.lock);
    if (node && !type_number(node->type.handle))
        status = add_number(expressions, node, err);
    if (node && status == DK_OK)
        *out = type_numbered(family, type_number(node->type.handle));
    pthread_mutex_unlock(&expressions->nodes.lock);
    building_end(dk);
    return status;
}

static const struct type_node *find_node(struct expressions *expressions, dk_type type)
{
    if (!type_number(type))
        return NULL;
    pthread_mutex_lock(&expressions->nodes.lock);
    const struct type_node *node = node_of(expressions, type);
    pthread_mutex_unlock(&expressions->nodes.lock);
    return node;
}

struct logical_type type_lookup(dk_context *dk, dk_type type)
{
    const struct type_node *node = dk ? find_node(dk->expressions, type) : NULL;
    struct logical_type own = logical_type_of(type), found = node ? node->type : own;
    found.handle = type;
    found.id = node || !type_number(type) ? own.id : DK_ID_UNKNOWN;
    found.backend = own.backend;
    return found;
}

struct token type_token(struct expressions *expressions, dk_type type)
{
    const struct type_node *node = find_node(expressions, type);
    return node ? node->node.token : token_none();
}

dk_type type_common(dk_context *dk, dk_type a, dk_type b, enum combination how)
{
    const struct logical_type left = type_lookup(dk, a), right = type_lookup(dk, b);
    return common_type_of(&left, &right, how);
}

/* ---- for other processes ---- */

dk_status type_to_value(dk_context *dk, dk_type type, dk_value *out)
{
    struct word parameters = type_lookup(dk, type).parameters;
    dk_value pair[2] = {dk_value_int(type_family(type))};
    *out = pair[0];
    if (!type_number(type))
        return DK_OK;
    if (type_is_nested(type))
        return dk_value_text(dk, parameters.bytes, parameters.nbytes, out);
    DK_TRY(dk_value_bytes(dk, parameters.bytes, parameters.nbytes, &pair[1]));
    return dk_value_list(dk, pair, 2, out);
}

static bool is_released_number(dk_value value)
{
    if (value.kind != DK_KIND_INT || value.as.integer < 0 || value.as.integer > INT32_MAX)
        return false;
    dk_type type = (dk_type)value.as.integer;
    return !type_number(type) && !type_is_nested(type) && logical_type_of(type).id != DK_ID_UNKNOWN;
}

bool type_value_is_valid(dk_value value)
{
    size_t count = 0;
    if (value.kind != DK_KIND_LIST)
        return value.kind == DK_KIND_TEXT || is_released_number(value);
    const dk_value *pair = dk_value_items(value, &count);
    return count == 2 && is_released_number(pair[0]) && pair[1].kind == DK_KIND_BYTES &&
           type_numbered((dk_type)pair[0].as.integer, 1) != DK_TYPE_COUNT;
}

dk_status type_from_value(dk_context *dk, dk_value value, dk_type *out, dk_error *err)
{
    size_t count = 0;
    struct word parameters = {0};
    if (value.kind == DK_KIND_TEXT)
        return nested_intern(dk, dk_value_data(value, NULL), out, err);
    if (value.kind == DK_KIND_INT) {
        *out = (dk_type)value.as.integer;
        return DK_OK;
    }
    const dk_value *pair = dk_value_items(value, &count);
    parameters.bytes = dk_value_data(pair[1], &parameters.nbytes);
    return type_intern(dk, (dk_type)pair[0].as.integer, parameters, out, err);
}

/* ---- the public API ---- */

void dk_type_describe(dk_context *dk, dk_type type, dk_type_info *out)
{
    struct logical_type found = type_lookup(dk, type);
    bool is_category = type_base(type) == DK_CATEGORY;
    if (!out)
        return;
    *out = (dk_type_info){
        .id = found.id,
        .backend = found.backend,
        .marked = is_category ? type_numbered(STRING_CATEGORY_TYPE, type_number(type))
                              : type_with_arrow(type),
        .unmarked =
            is_category ? type_numbered(DK_CATEGORY, type_number(type)) : type_without_arrow(type),
        .parameters = found.parameters.bytes,
        .nbytes = found.parameters.nbytes,
        .digest = dk ? type_token(dk->expressions, type).lo : 0,
        .is_declared = found.is_declared,
    };
}

dk_status dk_type_make(dk_context *dk, dk_type_id id, const void *parameters, size_t nbytes,
                       dk_type *out, dk_error *err)
{
    bool is_open = id == DK_ID_PERIOD || id == DK_ID_EXTENSION;
    if (!out || (is_open ? !dk || !parameters : id != DK_ID_OBJECT))
        return error_set(
            err, DK_EINVAL,
            "dk_type_make makes objects, and of parameters periods and extension types");
    *out = id == DK_ID_PERIOD ? period_listed_type(parameters, nbytes) : OBJECT_TYPE;
    if (id != DK_ID_EXTENSION && *out != DK_TYPE_COUNT)
        return DK_OK;
    return type_intern(dk, id == DK_ID_PERIOD ? PERIOD_TYPE : OBJECT_TYPE,
                       (struct word){parameters, nbytes}, out, err);
}
