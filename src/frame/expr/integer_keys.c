#include "frame/expr/integer_keys.h"

#include <string.h>

#include "column/kernels/strings/words.h"
#include "column/nullable.h"
#include "frame/expr/operate.h"
#include "frame/expr/origins.h"
#include "frame/ops/operator.h"

#define DIGITS_MAX 18 /* that always fit into an int64 */
/* Expressions are DAGs, and are walked here as trees. */
#define VISITS_MAX 1024

struct search {
    struct memory *memory;
    bool stops_at_maps; /* and at persisted rows: a function may have ordered the categories */
    int nvisits;
    dk_status status;
};

static bool is_integer(struct word string)
{
    size_t sign = string.nbytes && (string.bytes[0] == '-' || string.bytes[0] == '+');
    for (size_t i = sign; i < string.nbytes; i++) {
        if (string.bytes[i] < '0' || string.bytes[i] > '9')
            return false;
    }
    return string.nbytes > sign && string.nbytes - sign <= DIGITS_MAX;
}

static bool is_key_of_source(struct search *search, const struct source *source, int32_t number)
{
    struct vec values;
    if (!source->type->is_constant || !source->type->is_constant(source, number))
        return false;
    vec_init(&values, search->memory, DK_CATEGORY);
    dk_status status = source->type->constants(source, number, &values);
    search->status = status == DK_OK ? search->status : status;
    const struct column *strings = status == DK_OK ? values.dictionary : NULL;
    bool is = strings && strings->view.nrows && !strings->is_ordered;
    for (int64_t i = 0; is && i < strings->view.nrows; i++)
        is = is_integer(word_at(&strings->view, i));
    vec_deinit(&values);
    return is;
}

static bool comes_from_key(struct search *search, const struct col *column);

/* The column of an input that a column of the result is made of: the one that an operator names,
 * or for a function that of the same name. NULL: none. */
static const struct col *input_of(const struct col *column, const struct dk_expression *input,
                                  int32_t number)
{
    if (column->rows->kind == ROWS_REGROUPED)
        return origin_in_input(column->rows->regroup, column->number, number);
    for (int32_t i = input->ncolumns - 1; column->text && i >= 0; i--) {
        if (input->names[i] && strcmp(input->names[i], column->text) == 0)
            return input->columns[i];
    }
    return NULL;
}

static bool is_key_of_inputs(struct search *search, const struct col *column,
                             const struct dk_expression *const *inputs, int32_t ninputs)
{
    bool is_found = false;
    for (int32_t i = 0; i < ninputs; i++) {
        const struct col *input = input_of(column, inputs[i], i);
        if (input && !comes_from_key(search, input))
            return false;
        is_found |= input != NULL;
    }
    return is_found;
}

static bool is_named(const struct column_function *function, const char *a, const char *b)
{
    return strcmp(function->name, a) == 0 || strcmp(function->name, b) == 0;
}

static bool comes_from_key(struct search *search, const struct col *column)
{
    while (column->kind == COL_TAKE || column->kind == COL_CARRIED || column->kind == COL_ALIGNED)
        column = column->a;
    if (type_plain(column->type) != DK_CATEGORY || ++search->nvisits > VISITS_MAX)
        return false;
    if (column->kind != COL_SOURCE) {
        const struct col *origin =
            column->kind == COL_AGGREGATE ? column->a : origin_of_index(column);
        return origin && origin != column && !search->stops_at_maps &&
               comes_from_key(search, origin);
    }
    const struct rowset *rows = column->rows;
    if (rows->kind == ROWS_REGROUPED)
        return is_key_of_inputs(search, column, rows->regroup->inputs, rows->regroup->ninputs);
    if (rows->kind == ROWS_MAP)
        return !search->stops_at_maps && rows->call && rows->call->nlazy &&
               rows->call->lazy[0]->shape == SHAPE_FRAME &&
               is_key_of_inputs(search, column, rows->call->lazy, 1);
    return rows->kind == ROWS_SOURCE && ((column->was_integer_key && !search->stops_at_maps) ||
                                         is_key_of_source(search, rows->source, column->number));
}

static dk_status call_one(dk_context *dk, const char *function, const struct col **column,
                          dk_error *err)
{
    const struct col *input = *column;
    return column_call(dk, function_find(function), &input, 1, column, err);
}

dk_status integer_key_as_number(dk_context *dk, const struct col **column, dk_error *err)
{
    struct search search = {.memory = dk->memory};
    if (comes_from_key(&search, *column))
        return call_one(dk, "key_number", column, err);
    return search.status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status integer_keys_convert(dk_context *dk, const struct column_function *function,
                               const struct col *inputs[2], dk_error *err)
{
    int side = type_plain(inputs[0]->type) == DK_CATEGORY ? 0 : 1;
    const struct col *key = inputs[side];
    if (type_plain(key->type) != DK_CATEGORY || type_is_carried(inputs[1 - side]->type))
        return DK_OK;
    dk_type other = type_plain(inputs[1 - side]->type);
    bool is_order = is_named(function, "lt", "le") || is_named(function, "gt", "ge");
    bool is_list = strcmp(function->name, "isin") == 0;
    if (type_is_number(other) && (is_order || is_list || is_named(function, "eq", "ne"))) {
        DK_TRY(integer_key_as_number(dk, &inputs[side], err));
        bool needs_floats = inputs[side] != key && is_list && type_is_float(other);
        return needs_floats ? column_cast(dk, DK_FLOAT64, &inputs[side], err) : DK_OK;
    }
    struct search search = {.memory = dk->memory, .stops_at_maps = true};
    if (is_order && other == DK_TEXT && comes_from_key(&search, key))
        return column_cast(dk, DK_TEXT, &inputs[side], err);
    return search.status == DK_OK ? DK_OK : error_nomem(err);
}

dk_status integer_keys_keep(dk_frame frame, dk_frame kept)
{
    for (int32_t i = 0; !kept.expression->error && i < kept.expression->ncolumns; i++) {
        struct search search = {.memory = frame.dk->memory};
        struct col *column = (struct col *)(uintptr_t)kept.expression->columns[i];
        column->was_integer_key = comes_from_key(&search, frame.expression->columns[i]);
        DK_TRY(search.status);
    }
    return DK_OK;
}
