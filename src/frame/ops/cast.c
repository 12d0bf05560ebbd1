#include "frame/ops/cast.h"

#include <string.h>

#include "column/logical/types.h"
#include "frame/expr/build.h"
#include "frame/expr/operate.h"
#include "frame/expr/types.h"

dk_status cast_column(dk_context *dk, const struct col *column, dk_type type,
                      const struct col **out, dk_error *err)
{
    const struct column_function *function = NULL;
    *out = column;
    if (column->type == type)
        return DK_OK;
    if (type_without_categories(type) != type)
        return categories_cast(dk, column, type, out, err);
    const struct dk_expression *name = text_literal(dk, logical_type_name(type).text).expression;
    if (name->error)
        return error_nomem(err);
    const struct col *inputs[] = {column, name->columns[0]};
    DK_TRY(function_get("astype", &function, err));
    return column_call(dk, function, inputs, 2, out, err);
}

const struct col *missing_column(dk_context *dk, const struct rowset *rows, dk_type type)
{
    struct col literal = {.kind = COL_LITERAL, .type = type_plain(type), .text = "missing"};
    struct vec vec;
    vec_init(&vec, dk->memory, type_plain(type));
    dk_status status = vec_append_null(&vec);
    if (status == DK_OK)
        status = vec_freeze(&vec, &literal.literal);
    vec_deinit(&vec);
    struct col spread = {.kind = COL_SPREAD, .type = type_without_categories(type), .rows = rows};
    spread.a = status == DK_OK ? col_intern(dk->expressions, &literal) : NULL;
    const struct col *column = spread.a ? col_intern(dk->expressions, &spread) : NULL;
    return column && cast_column(dk, column, type, &column, NULL) == DK_OK ? column : NULL;
}

bool column_is_missing(const struct col *column)
{
    return column->nulls == NULLS_ALL;
}

bool types_differ_in_sign(dk_type a, dk_type b)
{
    a = type_is_nullable(a) ? type_plain(a) : a;
    b = type_is_nullable(b) ? type_plain(b) : b;
    return type_is_integer(a) && type_is_integer(b) && (a == DK_UINT64 || b == DK_UINT64) &&
           type_is_unsigned(a) != type_is_unsigned(b);
}

dk_status cast_column_exactly(dk_context *dk, const struct col *column, dk_type type,
                              const struct col **out, dk_error *err)
{
    const struct column_function *function = NULL;
    const struct col *exact = column;
    if (type_is_integer(type_plain(column->type)) && type_plain(type) == DK_FLOAT64) {
        DK_TRY(function_get("exact_float", &function, err));
        DK_TRY(column_call(dk, function, &column, 1, &exact, err));
    }
    return cast_column(dk, exact, type, out, err);
}

dk_status compared_column(dk_context *dk, const struct col *column, const struct col **out,
                          dk_error *err)
{
    const struct column_function *function = NULL;
    *out = column;
    if (type_plain(column->type) != DK_CATEGORY)
        return DK_OK;
    DK_TRY(function_get("words", &function, err));
    return column_call(dk, function, &column, 1, out, err);
}

static dk_status cast_into(dk_frame x, choose_type *choose, int32_t how, struct columns *out,
                           dk_error *err)
{
    const struct dk_expression *expression = x.expression;
    for (; out->count < expression->ncolumns; out->count++) {
        const struct col *column = expression->columns[out->count];
        dk_type type = column->type;
        dk_status status = choose(how, column->type, &type, err);
        if (status == DK_OK)
            status = cast_column(x.dk, column, type, &out->columns[out->count], err);
        const char *name = expression->names[out->count];
        if (status != DK_OK && status != DK_ENOMEM && name)
            error_prefix(err, "column '%s'", name);
        DK_TRY(status);
    }
    return DK_OK;
}

dk_frame cast_columns(dk_frame x, const char *what, choose_type *choose, int32_t how)
{
    const struct dk_expression *expression = x.expression;
    if (expression->error)
        return x;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(x.dk, DK_EINVAL, "%s works on series and frames", what);
    dk_error err = {0};
    struct columns out;
    dk_status status = columns_init(&out, x.dk->memory, expression->ncolumns);
    status = status == DK_OK ? cast_into(x, choose, how, &out, &err) : error_nomem(&err);
    dk_frame frame = status == DK_OK ? frame_new(x.dk, expression->shape, expression->rows,
                                                 out.count, expression->names, out.columns)
                                     : frame_error(x.dk, &err);
    columns_deinit(&out);
    return frame;
}
