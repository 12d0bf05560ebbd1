/* Functions of lists and structs. Programs have plain types only, so frame/expr/nested.c passes the
 * types of items as literals to the "nested." functions, in place of the calls that users write. */
#include "column/functions/nested.h"

#include "column/functions/rules.h"
#include "column/kernels/strings/text.h"
#include "column/nested/convert.h"
#include "column/nested/lists.h"
#include "column/nested/row_encoding.h"

static int64_t integer_in(const struct view *literal)
{
    return view_int(literal, 0);
}

static dk_type type_in(const struct view *literal)
{
    return (dk_type)(uint32_t)view_int(literal, 0);
}

static bool is_integer(const struct function_input *input)
{
    return has_value(input) && input->type == DK_INT64;
}

static bool is_string(const struct function_input *input)
{
    return has_value(input) && input->type == DK_TEXT;
}

static bool is_item_type(dk_type type)
{
    return type_is_storage(type) && type != DK_CATEGORY;
}

static bool has_integers_behind_first(const struct function_use *use)
{
    for (int32_t i = 1; i < use->ninputs; i++)
        if (!is_integer(&use->inputs[i]))
            return false;
    return true;
}

static dk_status check(const struct function_use *use, bool is_sound, dk_error *err)
{
    if (is_sound)
        return DK_OK;
    return error_set(err, DK_ETYPE, "%s is internal: call the 'list.' and 'struct.' functions",
                     use->function->name);
}

/* ---- as users call them ---- */

/* Reached only by a call that could not be lowered. */
static dk_status user_rule(struct function_use *use, dk_error *err)
{
    return error_set(err, DK_ETYPE, "%s needs a column of %s, not %s", use->function->name,
                     use->function->name[0] == 's' ? "structs" : "lists",
                     dk_type_name(use->inputs[0].type));
}

static dk_status user_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    (void)inputs, (void)ninputs, (void)out;
    return error_set(err, DK_ETYPE, "%s has no kernel of its own", function->name);
}

static dk_status split_rule(struct function_use *use, dk_error *err)
{
    const struct function_input *inputs = use->inputs;
    const char *name = use->function->name;
    use->type = CONTAINER_TYPE;
    if (inputs[0].type != DK_TEXT)
        return error_set(err, DK_ETYPE, "%s needs str, not %s; convert it with astype", name,
                         dk_type_name(inputs[0].type));
    if (use->ninputs > 1 && !is_left_out(&inputs[1]) &&
        !(is_string(&inputs[1]) && word_at(inputs[1].value, 0).nbytes))
        return error_set(err, DK_ENOTSUP, "%s: the separator must be a non-empty string", name);
    if (use->ninputs > 2 && !is_integer(&inputs[2]))
        return error_set(err, DK_ENOTSUP, "%s: the number of splits must be an integer", name);
    return DK_OK;
}

static dk_status split_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    bool has_separator = ninputs > 1 && view_is_valid(inputs[1], 0);
    struct word separator = has_separator ? word_at(inputs[1], 0) : (struct word){0};
    int64_t limit = ninputs > 2 ? integer_in(inputs[2]) : 0;
    struct text_cut cut = {has_separator ? &separator : NULL, 0, limit > 0 ? limit : INT64_MAX,
                           function->op == SIDE_RIGHT};
    return list_split(inputs[0], &cut, out, err);
}

/* ---- parts: (containers, the plain type of the result, a position) ---- */

enum part_op { PART_FIELD, PART_ITEM };

static bool has_containers_and_integers(const struct function_use *use)
{
    return use->inputs[0].type == CONTAINER_TYPE && has_integers_behind_first(use);
}

static dk_status part_rule(struct function_use *use, dk_error *err)
{
    DK_TRY(check(use, has_containers_and_integers(use), err));
    use->type = type_in(use->inputs[1].value);
    return check(use, is_item_type(use->type), err);
}

static dk_status part_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    (void)ninputs;
    return (function->op == PART_FIELD ? struct_field
                                       : list_items_at)(inputs[0], integer_in(inputs[2]), out, err);
}

static bool field_window(const struct view *const *inputs, dk_type type, struct view *out)
{
    return struct_show_field(inputs[0], integer_in(inputs[2]), type, out);
}

/* ---- lists: (lists, the bounds of a slice or nothing) ---- */

enum list_op { LIST_LENGTH, LIST_SLICE };

static dk_status list_rule(struct function_use *use, dk_error *err)
{
    DK_TRY(check(use, has_containers_and_integers(use), err));
    use->type = use->function->op == LIST_LENGTH ? DK_INT64 : CONTAINER_TYPE;
    if (use->function->op == LIST_SLICE && integer_in(use->inputs[3].value) <= 0)
        return error_set(err, DK_EINVAL, "the step of a slice of lists must be positive");
    return DK_OK;
}

static dk_status list_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    (void)ninputs;
    if (function->op == LIST_LENGTH)
        return list_lengths(inputs[0], out, err);
    struct list_slice slice = {integer_in(inputs[1]), integer_in(inputs[2]), integer_in(inputs[3])};
    return list_slices(inputs[0], slice, out, err);
}

static dk_status join_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_TEXT;
    if (!is_string(&use->inputs[1]))
        return error_set(err, DK_ETYPE, "the separator must be a string");
    return check(use, use->inputs[0].type == CONTAINER_TYPE, err);
}

static dk_status join_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    (void)function, (void)ninputs;
    return list_join(inputs[0], word_at(inputs[1], 0), out, err);
}

static dk_status pack_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_TEXT;
    return check(use, is_item_type(use->inputs[0].type), err);
}

static dk_status pack_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    (void)function, (void)ninputs;
    return nested_encode_fields(inputs[0], out) == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- to and from strings: (values, the name of the nested type) ---- */

enum typed_op { TYPED_JSON, TYPED_DECODED, TYPED_COLLECTED };

static dk_status typed_rule(struct function_use *use, dk_error *err)
{
    dk_type given = use->inputs[0].type;
    bool is_json = use->function->op == TYPED_JSON;
    use->type = is_json ? DK_TEXT : CONTAINER_TYPE;
    return check(use, is_string(&use->inputs[1]) && (is_json ? type_base(given) : given) == DK_TEXT,
                 err);
}

static dk_status convert_as(struct arena *arena, enum typed_op op, struct word name,
                            const struct view *in, struct vec *out, dk_error *err)
{
    struct nested_type type;
    const char *terminated = arena_text(arena, name.bytes, name.nbytes);
    if (!terminated)
        return error_nomem(err);
    DK_TRY(nested_type_parse(arena, terminated, &type, err));
    if (op == TYPED_JSON)
        return nested_to_json(&type, in, out, err);
    if (op == TYPED_COLLECTED && !nested_is_list(&type))
        return nested_refuse_rows(err);
    if (nested_shape(out, &type) != DK_OK)
        return error_nomem(err);
    return (op == TYPED_DECODED ? nested_decode_rows : nested_decode_fields)(in, out, err);
}

static dk_status typed_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    struct arena arena;
    (void)ninputs;
    arena_init(&arena, out->memory);
    dk_status status = convert_as(&arena, (enum typed_op)function->op,
                                  nested_value_at(inputs[1], 0), inputs[0], out, err);
    arena_deinit(&arena);
    return status;
}

/* ---- leaves: (values, the kind of leaf, the type of the column) ---- */

enum leaf_op { LEAF_TO_FLAT, LEAF_FROM_FLAT };

static dk_status leaf_rule(struct function_use *use, dk_error *err)
{
    DK_TRY(check(use, has_integers_behind_first(use), err));
    int64_t kind = integer_in(use->inputs[1].value);
    dk_type flat = type_plain(type_in(use->inputs[2].value));
    DK_TRY(check(
        use, kind >= 0 && kind < NESTED_LIST && is_item_type(flat) && flat != CONTAINER_TYPE, err));
    dk_type stored = nested_stored_type(&(struct nested_type){.kind = (enum nested_kind)kind});
    bool is_to_flat = use->function->op == LEAF_TO_FLAT;
    bool has_floats = kind == NESTED_NULL || kind == NESTED_HALF;
    use->type = is_to_flat ? flat : stored;
    return check(use,
                 use->inputs[0].type == (is_to_flat ? stored : flat) &&
                     has_floats == type_is_float(flat) && flat != DK_TEXT &&
                     stored != BYTES16_TYPE && (is_to_flat || !has_floats),
                 err);
}

static dk_status leaf_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    (void)ninputs;
    return (function->op == LEAF_TO_FLAT ? nested_to_flat : nested_from_flat)(
        (enum nested_kind)integer_in(inputs[1]), type_in(inputs[2]), inputs[0], out, err);
}

#define MEMBERS(called, family, number, fewest, count, names, ...)                                 \
    .name = (called), .op = (number), .help = __VA_ARGS__, .parameters = (names),                  \
    .least = (fewest), .most = (count), .takes_containers = true, .rule = family##_rule,           \
    .kernel = family##_kernel
#define FUNCTION(...)                                                                              \
    {                                                                                              \
        MEMBERS(__VA_ARGS__)                                                                       \
    }
#define INTERNAL(called, family, number, count, names, ...)                                        \
    FUNCTION("nested." called, family, number, count, count, names, __VA_ARGS__)

const struct column_function nested_functions[] = {
    FUNCTION("struct.field", user, 0, 2, 2, "name_or_index", "A field of each struct.",
             .id = FUNCTION_STRUCT_FIELD),
    FUNCTION("list.len", user, 0, 1, 1, NULL, "The number of items in each list.",
             .id = FUNCTION_LIST_LEN),
    FUNCTION("list.get", user, 0, 2, 2, "i", "The item at a position; missing if there is none.",
             .id = FUNCTION_LIST_GET),
    FUNCTION("list.slice", user, 0, 1, 4, "start stop step", "A slice of each list.",
             .id = FUNCTION_LIST_SLICE),
    FUNCTION("list.join", user, 0, 2, 2, "sep", "The strings of each list, joined.",
             .id = FUNCTION_LIST_JOIN),
    FUNCTION("str.split", split, SIDE_LEFT, 1, 3, "pat n",
             "The list of parts, split at `pat` or at whitespace.", .fails = FAILS_NEVER,
             .gives_string_lists = true),
    FUNCTION("str.rsplit", split, SIDE_RIGHT, 1, 3, "pat n", "The same, split from the end.",
             .fails = FAILS_NEVER, .gives_string_lists = true),
    {MEMBERS("nested.field", part, PART_FIELD, 3, 3, "dtype position",
             "The stored values of a field."),
     .fails = FAILS_NEVER, .id = FUNCTION_NESTED_FIELD, .window = field_window},
    INTERNAL("get", part, PART_ITEM, 3, "dtype position", "The stored values of an item.",
             .fails = FAILS_NEVER),
    INTERNAL("slice", list, LIST_SLICE, 4, "start stop step", "A slice of each list.",
             .fails = FAILS_NEVER),
    INTERNAL("len", list, LIST_LENGTH, 1, NULL, "The number of items in each list.",
             .fails = FAILS_NEVER),
    INTERNAL("join", join, 0, 2, "sep", "The strings of each list, joined.", .fails = FAILS_NEVER),
    INTERNAL("pack", pack, 0, 1, NULL, "Each value as a field.", .fails = FAILS_NEVER),
    INTERNAL("collected", typed, TYPED_COLLECTED, 2, "type", "Concatenated fields as a list.",
             .fails = FAILS_NEVER),
    INTERNAL("decoded", typed, TYPED_DECODED, 2, "type", "Encoded rows as lists or structs.",
             .fails = FAILS_NEVER),
    INTERNAL("json", typed, TYPED_JSON, 2, "type", "Each value as JSON.", .fails = FAILS_NEVER),
    INTERNAL("to_flat", leaf, LEAF_TO_FLAT, 3, "kind dtype", "Leaves as a column.",
             .id = FUNCTION_NESTED_TO_FLAT),
    INTERNAL("from_flat", leaf, LEAF_FROM_FLAT, 3, "kind type", "A column as leaves."),
    {0},
};
