#include "frame/expr/origins.h"

#include "frame/ops/operator.h"

const struct col *origin_in_input(const struct regroup *regroup, int32_t column, int32_t input)
{
    const struct dk_expression *frame = regroup->inputs[input];
    size_t ncolumns = regroup->places ? (size_t)(regroup->nplaces / regroup->ninputs) : SIZE_MAX;
    if ((size_t)column >= ncolumns)
        return NULL;
    int32_t place = regroup_place(regroup, column, input);
    if (place >= 0)
        return regroup->nkeys + place < frame->ncolumns ? frame->columns[regroup->nkeys + place]
                                                        : NULL;
    if (!regroup->operator->lists_output_keys || ncolumns> regroup->nnumbers)
        return NULL;
    int64_t key = regroup->numbers[regroup->nnumbers - ncolumns + (size_t)column];
    return key >= 0 && key < regroup->nkeys ? frame->columns[key] : NULL;
}

const struct col *origin_of_rows(const struct rowset *rows)
{
    const struct regroup *regroup = rows->regroup;
    if (rows->kind == ROWS_GROUP)
        return rows->column;
    if (rows->numbered || (regroup && regroup->operator->kind == OPERATOR_RESET_INDEX))
        return NULL;
    if (regroup && regroup->nkeys > 0 && regroup->operator->sets_index)
        return regroup->inputs[0]->columns[0];
    const struct rowset *input = regroup ? regroup->inputs[0]->rows : rows->left;
    return input ? input->index_origin : NULL;
}

static int64_t count_parts(const struct col *key)
{
    bool has_halves = key->kind == COL_CALL && key->function->id == FUNCTION_ROW_KEY_CONCAT;
    return has_halves ? count_parts(key->inputs[0]) + count_parts(key->inputs[1]) : key->ninputs;
}

/* `column` may be a row key of several levels, of which `level` is meant. */
static const struct col *origin_of_level(const struct col *column, int64_t level)
{
    while (column && (column->kind == COL_TAKE || column->kind == COL_CARRIED))
        column = column->a;
    if (column && column->kind == COL_INDEX)
        return origin_of_level(column->rows->index_origin, level);
    if (!column || column->kind != COL_CALL)
        return column;
    if (column->function->id == FUNCTION_ROW_KEY_CONCAT) {
        int64_t nfirst = count_parts(column->inputs[0]);
        return level < nfirst ? origin_of_level(column->inputs[0], level)
                              : origin_of_level(column->inputs[1], level - nfirst);
    }
    if (column->function->joins_keys)
        return level < column->ninputs ? origin_of_level(column->inputs[level], 0) : NULL;
    if (column->function->id == FUNCTION_ROW_KEY_PART) {
        const struct col *part = column->inputs[1];
        bool is_known = part->kind == COL_LITERAL && part->type == DK_INT64;
        return is_known
                   ? origin_of_level(column->inputs[0], *(const int64_t *)part->literal->view.data)
                   : NULL;
    }
    return column->function->id == FUNCTION_WORDS ? origin_of_level(column->inputs[0], level)
                                                  : column;
}

const struct col *origin_of_index(const struct col *column)
{
    bool is_level = column->kind == COL_CALL && (column->function->id == FUNCTION_ROW_KEY_PART ||
                                                 column->function->id == FUNCTION_WORDS);
    const struct col *origin =
        column->kind == COL_INDEX || is_level ? origin_of_level(column, 0) : NULL;
    return origin ? origin : column;
}
