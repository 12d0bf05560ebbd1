/* Literals in one: how a function gets a list, such as the members that "isin" looks for. */
#include "base/text.h"
#include "column/kernels/strings/words.h"
#include "frame/expr/build.h"

/* The type in which two values meet; DK_TYPE_COUNT: none. */
static dk_type meet(dk_type a, dk_type b)
{
    if (a == b || b == DK_TYPE_COUNT)
        return a;
    if (times_are_alike(a, b))
        return type_of_times(a, b);
    return type_is_number(a) && type_is_number(b) ? DK_FLOAT64 : DK_TYPE_COUNT;
}

/* What all values are: integers beside floats are floats, and NaN among texts is a missing one.
 * DK_TYPE_COUNT: they have nothing in common. */
static dk_type common_type(const dk_frame *values, size_t count)
{
    dk_type type = DK_TYPE_COUNT;
    bool has_missing = false;
    for (size_t i = 0; i < count; i++) {
        const struct col *col = values[i].expression->columns[0];
        if (!view_is_valid(&col->literal->view, 0)) {
            has_missing = true;
            continue;
        }
        type = meet(col->type, type);
        if (type == DK_TYPE_COUNT)
            return type;
    }
    return has_missing && type != DK_TEXT ? meet(DK_FLOAT64, type) : type;
}

static dk_status append(struct vec *vec, const struct view *value)
{
    if (value->type == vec->type || times_are_alike(value->type, vec->type))
        return vec_append_view(vec, value);
    if (vec->type == DK_TEXT)
        return vec_append_null(vec);
    double number = value->type == DK_UINT64 ? (double)*(const uint64_t *)value->data
                                             : (double)*(const int64_t *)value->data;
    struct view wider = {.type = DK_FLOAT64, .nrows = 1, .data = &number};
    return vec_append_view(vec, &wider);
}

/* "[1, 2, 3]"; what is longer is left out. */
static dk_status fill(struct vec *vec, struct text *shown, const dk_frame *values, size_t count)
{
    text_putc(shown, '[');
    DK_TRY(vec_reserve(vec, (int64_t)count));
    for (size_t i = 0; i < count; i++) {
        const struct col *col = values[i].expression->columns[0];
        DK_TRY(append(vec, &col->literal->view));
        if (i < 5)
            text_printf(shown, "%s%s", i ? ", " : "", col->text);
    }
    text_puts(shown, count > 5 ? ", ...]" : "]");
    return text_status(shown);
}

dk_frame list_literal(dk_context *dk, const dk_frame *values, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const struct dk_expression *value = values[i].expression;
        if (value->shape != SHAPE_LITERAL || value->columns[0]->kind != COL_LITERAL)
            return frame_fail(dk, DK_EINVAL, "the members of a list have to be literals");
    }
    struct col wanted = {.kind = COL_LITERAL, .type = common_type(values, count)};
    if (wanted.type == DK_TYPE_COUNT)
        return frame_fail(dk, DK_ETYPE, "the members of a list have to be of one type");
    struct vec vec;
    struct text shown;
    vec_init(&vec, dk->memory, wanted.type);
    text_init(&shown, dk->memory);
    dk_status status = fill(&vec, &shown, values, count);
    if (status == DK_OK)
        status = vec_freeze(&vec, &wanted.literal);
    wanted.text = shown.data;
    dk_frame list = status == DK_OK
                        ? frame_series(dk, NULL, NULL, col_intern(dk->expressions, &wanted))
                        : frame_nomem(dk);
    vec_deinit(&vec);
    text_deinit(&shown);
    return list;
}
