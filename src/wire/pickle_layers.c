#include "wire/pickle_layers.h"

#include "base/error.h"
#include "wire/pickle_keys.h"
#include "wire/unpickle.h"

/* Arguments of Expr._reconstruct for these expressions: the class, then its operands. */
enum { GRAPH = 1, OPTIMIZER, OUTPUT_KEYS, POSTCOMPUTE, CACHED, TOKEN };

/* Lists of keys nest as deep as arrays have dimensions. */
#define DEPTH_MAX 64

static const char module[] = "dask._expr";

void pickle_layers_init(struct pickle_layers *layers, struct pickle_tree *tree, dk_error *err)
{
    *layers = (struct pickle_layers){.tree = tree, .err = err};
    vector_init(&layers->tasks, tree->arena->memory, sizeof(struct pickle_graph_task));
    vector_init(&layers->wanted, tree->arena->memory, sizeof(struct wire_value));
}

void pickle_layers_deinit(struct pickle_layers *layers)
{
    vector_deinit(&layers->wanted);
    vector_deinit(&layers->tasks);
}

/* "... (NAME)", which is the class of `node` when it has one. */
static dk_status refuse(const struct pickle_layers *layers, const char *what,
                        const struct pickle_node *node)
{
    struct wire_bytes name = {"?", 1};
    if (node && node->kind >= PICKLE_CALL && node->kind <= PICKLE_NEW_EX)
        node = node->parts[0];
    if (node && node->kind == PICKLE_GLOBAL)
        name = node->parts[1]->bytes;
    return error_set(layers->err, DK_ENOTSUP, "%s (%.*s)", what,
                     name.nbytes < 64 ? (int)name.nbytes : 64, name.data);
}

static bool is_none(const struct pickle_node *node)
{
    return node && node->kind == PICKLE_PLAIN && node->bytes.nbytes == 1 &&
           *node->bytes.data == OP_NONE;
}

/* ---- keys in lists ---- */

static dk_status collect_keys(struct arena *arena, const struct pickle_node *node, int depth,
                              struct vector *out)
{
    struct wire_value key;
    if (depth > DEPTH_MAX)
        return DK_ENOTSUP;
    if (node->kind != PICKLE_LIST) {
        DK_TRY(pickle_key_read(arena, node, &key));
        return vector_append(out, &key, 1);
    }
    for (const struct pickle_deed *d = pickle_node_deeds(node); d; d = d->next) {
        if (d->code != OP_APPENDS)
            return DK_ENOTSUP;
        for (uint32_t i = 0; i < d->count; i++)
            DK_TRY(collect_keys(arena, d->parts[i], depth + 1, out));
    }
    return DK_OK;
}

static dk_status want(struct pickle_layers *layers, const struct pickle_node *keys)
{
    if (!keys || is_none(keys)) {
        layers->wants_all = true;
        return DK_OK;
    }
    dk_status status = collect_keys(layers->tree->arena, keys, 0, &layers->wanted);
    if (status == DK_ENOMEM)
        return error_nomem(layers->err);
    return status == DK_OK ? DK_OK : refuse(layers, "invalid output keys", NULL);
}

/* ---- layers ---- */

/* The value under a text in a dict, NULL without. */
static struct pickle_node *find_item(const struct pickle_node *dict, const char *name)
{
    struct pickle_node *found = NULL;
    for (const struct pickle_deed *d = dict ? pickle_node_deeds(dict) : NULL; d; d = d->next)
        for (uint32_t i = 0; d->code == OP_SETITEMS && i < d->count; i += 2)
            if (pickle_node_is_text(d->parts[i], name))
                found = d->parts[i + 1];
    return found;
}

/* The attribute of a new object of that class. */
static struct pickle_node *find_attribute(const struct pickle_node *object, const char *class,
                                          const char *name)
{
    if (!object || object->kind != PICKLE_NEW ||
        !pickle_node_is_global(object->parts[0], "dask.highlevelgraph", class))
        return NULL;
    const struct pickle_node *state = pickle_node_state(object);
    return state && state->kind == PICKLE_DICT ? find_item(state, name) : NULL;
}

/* A plain dict, as a value; NULL for None and {}. */
static dk_status read_annotations(struct pickle_layers *layers, struct pickle_node *node,
                                  const struct wire_value **out)
{
    *out = NULL;
    if (!node || is_none(node) || (node->kind == PICKLE_DICT && !pickle_node_deeds(node)))
        return DK_OK;
    struct wire_value *map = arena_alloc(layers->tree->arena, sizeof(*map));
    if (!map)
        return error_nomem(layers->err);
    *out = map;
    dk_status status = pickle_unpack_node(layers->tree, node, map, layers->err);
    if (status != DK_OK && status != DK_ENOMEM)
        error_prefix(layers->err, "annotations that are not plain values");
    return status;
}

static dk_status add_task(struct pickle_layers *layers, const struct pickle_node *key,
                          const struct pickle_graph_task *like, struct pickle_node *value)
{
    struct pickle_graph_task task = *like;
    task.value = value;
    dk_status status = pickle_key_read(layers->tree->arena, key, &task.key);
    if (status == DK_OK)
        status = vector_append(&layers->tasks, &task, 1);
    if (status == DK_ENOMEM)
        return error_nomem(layers->err);
    return status == DK_OK ? DK_OK : refuse(layers, "an invalid key", key);
}

static dk_status read_layer(struct pickle_layers *layers, const struct pickle_node *layer,
                            bool is_lazy)
{
    struct pickle_graph_task like = {.is_lazy = is_lazy};
    const struct pickle_node *mapping = find_attribute(layer, "MaterializedLayer", "mapping");
    if (!mapping || mapping->kind != PICKLE_DICT)
        return refuse(layers, "a layer that is not materialized", layer);
    DK_TRY(read_annotations(layers, find_attribute(layer, "MaterializedLayer", "annotations"),
                            &like.annotations));
    for (const struct pickle_deed *d = pickle_node_deeds(mapping); d; d = d->next) {
        if (d->code != OP_SETITEMS)
            return refuse(layers, "a layer that is not a dict", layer);
        for (uint32_t i = 0; i < d->count; i += 2)
            DK_TRY(add_task(layers, d->parts[i], &like, d->parts[i + 1]));
    }
    return DK_OK;
}

/* ---- expressions ---- */

/* What is to be done to the graph before it runs: nothing but leaving out what nobody needs, which
 * is done to all, or what bags want. */
static dk_status read_optimizer(struct pickle_layers *layers, const struct pickle_node *call,
                                bool *is_lazy)
{
    const struct pickle_node *optimizer = pickle_node_arg(call, OPTIMIZER);
    *is_lazy = pickle_node_is_global(optimizer, "dask.bag.core", "optimize");
    if (*is_lazy || is_none(optimizer) ||
        pickle_node_is_global(optimizer, "dask.delayed", "optimize"))
        return DK_OK;
    return refuse(layers, "an optimizer that only Python can run", optimizer);
}

static dk_status read_graph(struct pickle_layers *layers, const struct pickle_node *call)
{
    bool is_lazy;
    const struct pickle_node *dict =
        find_attribute(pickle_node_arg(call, GRAPH), "HighLevelGraph", "layers");
    if (!pickle_node_arg(call, TOKEN))
        return refuse(layers, "an expression of another version of Dask", NULL);
    DK_TRY(read_optimizer(layers, call, &is_lazy));
    if (!dict || dict->kind != PICKLE_DICT)
        return refuse(layers, "a graph without layers", pickle_node_arg(call, GRAPH));
    for (const struct pickle_deed *d = pickle_node_deeds(dict); d; d = d->next) {
        if (d->code != OP_SETITEMS)
            return refuse(layers, "layers that are not a dict", NULL);
        for (uint32_t i = 1; i < d->count; i += 2)
            DK_TRY(read_layer(layers, d->parts[i], is_lazy));
    }
    return DK_OK;
}

static bool is_class(const struct pickle_node *call, const char *name)
{
    return pickle_node_is_global(pickle_node_arg(call, 0), module, name);
}

/* "finalize-hlgfinalizecompute-TOKEN", as HLGFinalizeCompute._name has it. */
static dk_status name_end(struct pickle_layers *layers, const struct pickle_node *token,
                          struct wire_value *out)
{
    static const char prefix[] = "finalize-hlgfinalizecompute-";
    const size_t nprefix = sizeof(prefix) - 1;
    if (!token || token->kind != PICKLE_TEXT)
        return refuse(layers, "an expression of another version of Dask", NULL);
    char *name = arena_alloc(layers->tree->arena, nprefix + token->bytes.nbytes);
    if (!name)
        return error_nomem(layers->err);
    memcpy(name, prefix, nprefix);
    memcpy(name + nprefix, token->bytes.data, token->bytes.nbytes);
    *out =
        (struct wire_value){WIRE_TEXT, (uint32_t)(nprefix + token->bytes.nbytes), {.bytes = name}};
    return DK_OK;
}

/* The function that joins the parts, and its further arguments. */
static bool read_postcompute(const struct pickle_node *call, struct pickle_node **function,
                             const struct pickle_node **arguments)
{
    const struct pickle_node *pair = pickle_node_arg(call, POSTCOMPUTE);
    if (!pair || pair->kind != PICKLE_TUPLE || pair->count != 2 ||
        pair->parts[1]->kind != PICKLE_TUPLE)
        return false;
    *function = pair->parts[0];
    *arguments = pair->parts[1];
    return true;
}

static dk_status read_end(struct pickle_layers *layers, const struct pickle_node *call)
{
    struct pickle_node *function, *inner = pickle_node_arg(call, GRAPH);
    const struct pickle_node *arguments;
    struct pickle_graph_task end = {.value = inner, .is_end = true};
    if (!is_class(inner, "HLGExpr") || !read_postcompute(inner, &function, &arguments))
        return refuse(layers, "parts that only Python can join", pickle_node_arg(inner, 0));
    DK_TRY(read_graph(layers, inner));
    DK_TRY(read_optimizer(layers, call, &end.is_lazy));
    DK_TRY(name_end(layers, pickle_node_arg(call, TOKEN), &end.key));
    if (vector_append(&layers->tasks, &end, 1) != DK_OK ||
        vector_append(&layers->wanted, &end.key, 1) != DK_OK)
        return error_nomem(layers->err);
    return DK_OK;
}

static dk_status read_one(struct pickle_layers *layers, const struct pickle_node *call)
{
    if (!pickle_node_is_call(call, module, "Expr._reconstruct"))
        return refuse(layers, "an expression of another version of Dask", call);
    if (is_class(call, "HLGFinalizeCompute"))
        return read_end(layers, call);
    if (!is_class(call, "HLGExpr") && !is_class(call, "_HLGExprGroup"))
        return refuse(layers, "an expression that only Python can read", pickle_node_arg(call, 0));
    DK_TRY(read_graph(layers, call));
    return want(layers, pickle_node_arg(call, OUTPUT_KEYS));
}

/* The last two arguments of a sequence are its token and a cache. */
dk_status pickle_layers_read(struct pickle_layers *layers, const struct pickle_node *call)
{
    if (!is_class(call, "_HLGExprSequence"))
        return read_one(layers, call);
    for (uint32_t i = 1; pickle_node_arg(call, i + 2); i++)
        DK_TRY(read_one(layers, pickle_node_arg(call, i)));
    return DK_OK;
}

/* ---- the task that joins the parts ---- */

dk_status pickle_layers_find_parts(const struct pickle_graph_task *task, struct arena *arena,
                                   struct vector *keys)
{
    return collect_keys(arena, pickle_node_arg(task->value, OUTPUT_KEYS), 0, keys);
}

/* Task(key, function, _convert_dask_keys([key, ...]), argument, ...) */
dk_status pickle_layers_put_end(struct pickle_part *part, const struct pickle_graph_task *task)
{
    struct pickle_node *function = NULL;
    const struct pickle_node *arguments = NULL;
    struct pickler *pickler = &part->pickler;
    if (!read_postcompute(task->value, &function, &arguments))
        return DK_ENOTSUP;
    pickler_global(pickler, "dask._task_spec", "Task");
    pickler_op(pickler, OP_MARK);
    DK_TRY(pickler_key(pickler, &task->key));
    DK_TRY(pickle_part_put(part, function));
    pickler_global(pickler, module, "_convert_dask_keys");
    DK_TRY(pickle_part_put(part, pickle_node_arg(task->value, OUTPUT_KEYS)));
    pickler_ops(pickler, OP_TUPLE1, OP_REDUCE);
    for (uint32_t i = 0; i < arguments->count; i++)
        DK_TRY(pickle_part_put(part, arguments->parts[i]));
    pickler_ops(pickler, OP_TUPLE, OP_REDUCE);
    return DK_OK;
}
