/* Literals in one: how a function gets a list, such as the members that "isin" looks for. */
#include <inttypes.h>
#include <stdio.h>

#include "base/text.h"
#include "column/kernels/cast/cast.h"
#include "column/kernels/strings/words.h"
#include "column/nullable.h"
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/expr/build_list.h"
#include "io/table.h"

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
static dk_type common_type(const dk_frame *values, size_t count, size_t step)
{
    dk_type type = DK_TYPE_COUNT;
    bool has_missing = false;
    for (size_t i = 0; i < count; i++) {
        const struct col *col = values[i * step].expression->columns[0];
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
static dk_status fill(struct vec *vec, struct text *shown, const dk_frame *values, size_t count,
                      size_t step)
{
    text_putc(shown, '[');
    DK_TRY(vec_reserve(vec, (int64_t)count));
    for (size_t i = 0; i < count; i++) {
        const struct col *col = values[i * step].expression->columns[0];
        DK_TRY(append(vec, &col->literal->view));
        if (i < 5)
            text_printf(shown, "%s%s", i ? ", " : "", col->text);
    }
    text_puts(shown, count > 5 ? ", ...]" : "]");
    return text_status(shown);
}

static dk_frame list_of_literals(dk_context *dk, const dk_frame *values, size_t count, size_t step)
{
    for (size_t i = 0; i < count; i++) {
        const struct dk_expression *value = values[i * step].expression;
        if (value->shape != SHAPE_LITERAL || value->columns[0]->kind != COL_LITERAL)
            return frame_fail(dk, DK_EINVAL, "the members of a list have to be literals");
    }
    struct col wanted = {.kind = COL_LITERAL, .type = common_type(values, count, step)};
    if (wanted.type == DK_TYPE_COUNT)
        return frame_fail(dk, DK_ETYPE, "the members of a list have to be of one type");
    struct vec vec;
    struct text shown;
    vec_init(&vec, dk->memory, wanted.type);
    text_init(&shown, dk->memory);
    dk_status status = fill(&vec, &shown, values, count, step);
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

dk_frame list_literal(dk_context *dk, const dk_frame *values, size_t count)
{
    return list_of_literals(dk, values, count, 1);
}

/* ---- keys and values ---- */

/* Categories are compared by their words. */
static dk_status words_of_categories(struct memory *memory, const struct view *categories,
                                     struct column **out)
{
    struct vec words;
    vec_init(&words, memory, DK_TEXT);
    dk_status status = cast_from_words(categories, &words, NULL);
    if (status == DK_OK)
        status = vec_freeze(&words, out);
    vec_deinit(&words);
    return status;
}

static dk_frame list_of_series(dk_context *dk, dk_frame series, bool are_keys)
{
    const struct dk_expression *expression = series.expression;
    const struct col *col = expression->shape == SHAPE_SERIES ? expression->columns[0] : NULL;
    bool is_source = col && col->kind == COL_SOURCE && col->rows->kind == ROWS_SOURCE;
    const dk_table *table = is_source ? table_of_source(col->rows->source) : NULL;
    if (!table || !table->nrows)
        return frame_fail(dk, DK_EINVAL,
                          "keys and values have to be literals, or columns of dk_from_table() that "
                          "have rows");
    const struct view *view = &table->columns[col->number]->view;
    bool are_categories = view->type == DK_CATEGORY;
    if ((are_categories && !are_keys) || type_is_carried(col->type))
        return frame_fail(dk, DK_ETYPE, "cannot make a list of %s: convert it with astype",
                          dk_type_name(col->type));
    char text[40];
    snprintf(text, sizeof(text), "[%" PRId64 " %s]", view->nrows, are_keys ? "keys" : "values");
    struct col wanted = {
        .kind = COL_LITERAL, .type = are_categories ? DK_TEXT : col->type, .text = text};
    dk_status status = are_categories ? words_of_categories(dk->memory, view, &wanted.literal)
                                      : column_copy(dk->memory, view, &wanted.literal, NULL);
    return status == DK_OK ? frame_series(dk, NULL, NULL, col_intern(dk->expressions, &wanted))
                           : frame_nomem(dk);
}

dk_frame list_of_pairs(dk_context *dk, const dk_frame *pairs, size_t count, size_t side)
{
    if (count % 2)
        return frame_fail(dk, DK_EINVAL, "the last key has no value");
    if (count == 2 && pairs[side].expression->shape != SHAPE_LITERAL)
        return list_of_series(dk, pairs[side], side == 0);
    return list_of_literals(dk, pairs + side, count / 2, 2);
}
