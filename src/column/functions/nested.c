/* Functions of lists and structs. Programs have plain types only, so frame/expr/nested.c passes the
 * types of items as literals to the "nested." functions, in place of the calls that users write. */
#include "column/functions/nested.h"

#include "column/functions/rules.h"
#include "column/kernels/strings/text.h"
#include "column/nested/convert.h"
#include "column/nested/lists.h"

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
    return type_is_valid(type) && type != DK_CATEGORY;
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
    use->type = DK_TEXT;
    if (inputs[0].type != DK_TEXT)
        return error_set(err, DK_ETYPE, "str.split needs str, not %s; convert it with astype",
                         dk_type_name(inputs[0].type));
    if (use->ninputs > 1 && !is_left_out(&inputs[1]) &&
        !(is_string(&inputs[1]) && word_at(inputs[1].value, 0).nbytes))
        return error_set(err, DK_ENOTSUP, "str.split: the separator must be a non-empty string");
    if (use->ninputs > 2 && !is_integer(&inputs[2]))
        return error_set(err, DK_ENOTSUP, "str.split: the number of splits must be an integer");
    return DK_OK;
}

static dk_status split_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    bool has_separator = ninputs > 1 && view_is_valid(inputs[1], 0);
    struct word separator = has_separator ? word_at(inputs[1], 0) : (struct word){0};
    int64_t limit = ninputs > 2 ? integer_in(inputs[2]) : 0;
    struct text_cut cut = {has_separator ? &separator : NULL, 0, limit > 0 ? limit : INT64_MAX};
    (void)function;
    return list_split(inputs[0], &cut, out, err);
}

/* ---- parts: (rows, the plain type of the items, integers...) ---- */

enum part_op { PART_FIELD, PART_ITEM, PART_SLICE, PART_COLLECTED, PART_LENGTH };

static dk_status part_rule(struct function_use *use, dk_error *err)
{
    const struct function_input *inputs = use->inputs;
    enum part_op op = (enum part_op)use->function->op;
    DK_TRY(check(use, inputs[0].type == DK_TEXT && has_integers_behind_first(use), err));
    if (op == PART_LENGTH) {
        use->type = DK_INT64;
        return DK_OK;
    }
    dk_type item = type_in(inputs[1].value);
    int64_t last = integer_in(inputs[use->ninputs - 1].value);
    use->type = op == PART_FIELD || op == PART_ITEM ? item : DK_TEXT;
    if (op == PART_SLICE && last <= 0)
        return error_set(err, DK_EINVAL, "the step of a slice of lists must be positive");
    return check(use, is_item_type(item) && (op != PART_FIELD || (last >= 0 && last < INT32_MAX)),
                 err);
}

static dk_status part_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    (void)ninputs;
    switch ((enum part_op)function->op) {
    case PART_FIELD:
        return struct_unpack(inputs[0], (int32_t)integer_in(inputs[2]), out, 1, err);
    case PART_ITEM:
        return list_items_at(inputs[0], integer_in(inputs[2]), out, err);
    case PART_SLICE:
        return list_slices(inputs[0], type_in(inputs[1]),
                           (struct list_slice){integer_in(inputs[2]), integer_in(inputs[3]),
                                               integer_in(inputs[4])},
                           out, err);
    case PART_COLLECTED:
        return list_from_fields(inputs[0], type_in(inputs[1]), out, err);
    case PART_LENGTH:
        break;
    }
    return list_lengths(inputs[0], out, err);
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
    return fields_pack(inputs[0], out) == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- strings: (rows, the separator or the name of their type) ---- */

enum string_op { STRING_JOINED, STRING_JSON };

static dk_status string_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_TEXT;
    if (!is_string(&use->inputs[1]))
        return error_set(err, DK_ETYPE, "the separator must be a string");
    return check(use, use->inputs[0].type == DK_TEXT, err);
}

static dk_status print_as(struct arena *arena, struct word name, const struct view *in,
                          struct vec *out, dk_error *err)
{
    struct nested_type type;
    const char *terminated = arena_text(arena, name.bytes, name.nbytes);
    if (!terminated)
        return error_nomem(err);
    DK_TRY(nested_type_parse(arena, terminated, &type, err));
    return nested_to_json(&type, in, out, err);
}

static dk_status string_kernel(const struct column_function *function,
                               const struct view *const *inputs, int32_t ninputs, struct vec *out,
                               dk_error *err)
{
    struct arena arena;
    (void)ninputs;
    if (function->op == STRING_JOINED)
        return list_join(inputs[0], word_at(inputs[1], 0), out, err);
    arena_init(&arena, out->memory);
    dk_status status = print_as(&arena, nested_value_at(inputs[1], 0), inputs[0], out, err);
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
    DK_TRY(check(use, kind >= 0 && kind < NESTED_LIST && is_item_type(flat), err));
    dk_type stored = nested_stored_type(&(struct nested_type){.kind = (enum nested_kind)kind});
    bool is_to_flat = use->function->op == LEAF_TO_FLAT;
    bool has_floats = kind == NESTED_NULL || kind == NESTED_HALF;
    use->type = is_to_flat ? flat : stored;
    return check(use,
                 use->inputs[0].type == (is_to_flat ? stored : flat) &&
                     has_floats == type_is_float(flat) && (is_to_flat || !has_floats),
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

#define FUNCTION(called, family, number, fewest, count, names, says)                               \
    {                                                                                              \
        .name = (called), .op = (number), .help = (says), .parameters = (names),                   \
        .least = (fewest), .most = (count), .rule = family##_rule, .kernel = family##_kernel       \
    }
#define INTERNAL(called, family, number, count, names, says)                                       \
    FUNCTION("nested." called, family, number, count, count, names, says)

const struct column_function nested_functions[] = {
    FUNCTION("struct.field", user, 0, 2, 2, "name_or_index", "A field of each struct."),
    FUNCTION("list.len", user, 0, 1, 1, NULL, "The number of items in each list."),
    FUNCTION("list.get", user, 0, 2, 2, "i", "The item at a position; missing if there is none."),
    FUNCTION("list.slice", user, 0, 1, 4, "start stop step", "A slice of each list."),
    FUNCTION("list.join", user, 0, 2, 2, "sep", "The strings of each list, joined."),
    FUNCTION("str.split", split, 0, 1, 3, "pat n",
             "The list of parts, split at `pat` or at whitespace."),
    INTERNAL("field", part, PART_FIELD, 3, "dtype position", "The stored values of a field."),
    INTERNAL("get", part, PART_ITEM, 3, "dtype position", "The stored values of an item."),
    INTERNAL("slice", part, PART_SLICE, 5, "dtype start stop step", "A slice of each list."),
    INTERNAL("collected", part, PART_COLLECTED, 2, "dtype", "Concatenated fields as a list."),
    INTERNAL("len", part, PART_LENGTH, 1, NULL, "The number of items in each list."),
    INTERNAL("pack", pack, 0, 1, NULL, "Each value as a field."),
    INTERNAL("join", string, STRING_JOINED, 2, "sep", "The strings of each list, joined."),
    INTERNAL("json", string, STRING_JSON, 2, "type", "Each value as JSON."),
    INTERNAL("to_flat", leaf, LEAF_TO_FLAT, 3, "kind dtype", "Leaves as a column."),
    INTERNAL("from_flat", leaf, LEAF_FROM_FLAT, 3, "kind type", "A column as leaves."),
    {0},
};
