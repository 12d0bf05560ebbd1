#include "frame/expr/integer_keys.h"

#include <string.h>

#include "column/kernels/strings/words.h"
#include "column/nullable.h"
#include "frame/expr/operate.h"
#include "frame/expr/origins.h"
#include "frame/ops/operator.h"

#define DIGITS_MAX 18 /* that always fit into an int64 */

static bool is_integer(struct word string)
{
    size_t sign = string.nbytes && (string.bytes[0] == '-' || string.bytes[0] == '+');
    for (size_t i = sign; i < string.nbytes; i++) {
        if (string.bytes[i] < '0' || string.bytes[i] > '9')
            return false;
    }
    return string.nbytes > sign && string.nbytes - sign <= DIGITS_MAX;
}

dk_status integer_key_of_source(struct memory *memory, struct col *column,
                                const struct col *persisted)
{
    const struct source *source = column->rows->source;
    struct vec values;
    if (persisted && persisted->integer_key)
        column->integer_key = INTEGER_KEY_DERIVED;
    if (type_plain(column->type) != DK_CATEGORY || !source->type->is_constant ||
        !source->type->is_constant(source, column->number))
        return DK_OK;
    vec_init(&values, memory, DK_CATEGORY);
    dk_status status = source->type->constants(source, column->number, &values);
    const struct column *strings = status == DK_OK ? values.dictionary : NULL;
    bool is = strings && strings->view.nrows && !strings->is_ordered;
    for (int64_t i = 0; is && i < strings->view.nrows; i++)
        is = is_integer(word_at(&strings->view, i));
    vec_deinit(&values);
    column->integer_key = is ? INTEGER_KEY_AS_READ : INTEGER_KEY_NONE;
    return status;
}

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

static enum integer_key key_of_inputs(const struct col *column,
                                      const struct dk_expression *const *inputs, int32_t ninputs)
{
    const struct col *least = NULL;
    for (int32_t i = 0; i < ninputs; i++) {
        const struct col *input = input_of(column, inputs[i], i);
        if (input && (!least || input->integer_key < least->integer_key))
            least = input;
    }
    return least ? least->integer_key : INTEGER_KEY_NONE;
}

enum integer_key integer_key_derive(const struct col *column)
{
    const struct rowset *rows = column->rows;
    if (type_plain(column->type) != DK_CATEGORY)
        return INTEGER_KEY_NONE;
    if (column->kind == COL_TAKE || column->kind == COL_CARRIED || column->kind == COL_ALIGNED)
        return column->a->integer_key;
    if (column->kind != COL_SOURCE) {
        const struct col *origin =
            column->kind == COL_AGGREGATE ? column->a : origin_of_index(column);
        return origin != column && origin->integer_key ? INTEGER_KEY_DERIVED : INTEGER_KEY_NONE;
    }
    if (rows->kind == ROWS_REGROUPED)
        return key_of_inputs(column, rows->regroup->inputs, rows->regroup->ninputs);
    bool maps_frame = rows->call && rows->call->nlazy && rows->call->lazy[0]->shape == SHAPE_FRAME;
    return maps_frame && key_of_inputs(column, rows->call->lazy, 1) ? INTEGER_KEY_DERIVED
                                                                    : INTEGER_KEY_NONE;
}

dk_status integer_key_as_number(dk_context *dk, const struct col **column, dk_error *err)
{
    const struct col *key = *column;
    return key->integer_key ? column_call(dk, function_find("key_number"), &key, 1, column, err)
                            : DK_OK;
}

dk_status integer_keys_convert(dk_context *dk, const struct column_function *function,
                               const struct col *inputs[2], dk_error *err)
{
    int side = type_plain(inputs[0]->type) == DK_CATEGORY ? 0 : 1;
    const struct col *key = inputs[side];
    if (type_plain(key->type) != DK_CATEGORY || type_is_carried(inputs[1 - side]->type))
        return DK_OK;
    dk_type other = type_plain(inputs[1 - side]->type);
    bool is_order = function_compares_order(function);
    bool is_list = function->id == FUNCTION_ISIN;
    if (type_is_number(other) && (is_list || function_is_comparison(function))) {
        DK_TRY(integer_key_as_number(dk, &inputs[side], err));
        bool needs_floats = inputs[side] != key && is_list && type_is_float(other);
        return needs_floats ? column_cast(dk, DK_FLOAT64, &inputs[side], err) : DK_OK;
    }
    if (is_order && other == DK_TEXT && key->integer_key == INTEGER_KEY_AS_READ)
        return column_cast(dk, DK_TEXT, &inputs[side], err);
    return DK_OK;
}
