#include "frame/write/null_categories.h"

#include <string.h>

#include "column/kernels/cast/category.h"
#include "frame/expr/build.h"
#include "frame/expr/category_values.h"

static bool is_encoded(dk_type type)
{
    return type_is_valid(type) &&
           (type_is_number(type) || type == DK_BOOL || type_is_temporal(type));
}

dk_status null_categories_describe(struct write_plan *plan, dk_frame frame, struct arena *arena)
{
    const struct dk_expression *expression = frame.expression;
    const struct col *index = index_column(frame.dk->expressions, expression->rows);
    size_t count = (size_t)expression->ncolumns, nbytes = (count + 1) * sizeof(dk_type);
    dk_type *types = arena_alloc(arena, nbytes);
    if (!types || !index)
        return DK_ENOMEM;
    for (size_t i = 0; i <= count; i++) {
        const struct col *column = i < count ? expression->columns[i] : index;
        bool is_key = i < count && i + plan->keys.count >= count;
        types[i] = DK_TEXT;
        if (type_base(column->type) == DK_CATEGORY && !is_key)
            DK_TRY(category_stored_type(frame.dk, column, &types[i]));
        if (is_encoded(type_plain(types[i])))
            plan->category_types = (struct word){(const char *)types, nbytes};
    }
    return DK_OK;
}

static dk_status zero_category(struct memory *memory, dk_type type, struct column **out)
{
    static const int64_t zero;
    struct vec words;
    vec_init(&words, memory, DK_TEXT);
    dk_status status =
        category_write(&(struct view){.type = type, .nrows = 1, .data = &zero}, &words);
    if (status == DK_OK)
        status = vec_freeze(&words, out);
    vec_deinit(&words);
    return status;
}

static dk_status type_column(struct column *column, dk_type type, struct column **out)
{
    struct column *categories = NULL;
    if (!column || !column->dictionary || column->dictionary->view.nrows ||
        !is_encoded(type_plain(type))) {
        *out = column_ref(column);
        return DK_OK;
    }
    DK_TRY(zero_category(column->memory, type, &categories));
    if (!(*out = column_slice(column, 0, column->view.nrows))) {
        column_unref(categories);
        return DK_ENOMEM;
    }
    column_unref((*out)->dictionary);
    (*out)->dictionary = (*out)->view.dictionary = categories;
    return DK_OK;
}

dk_status null_categories_type(const struct write_plan *plan, dk_table *rows, dk_table **out)
{
    size_t count = (size_t)rows->ncolumns, nbytes = (count + 1) * sizeof(struct column *);
    if (plan->category_types.nbytes != (count + 1) * sizeof(dk_type)) {
        *out = dk_table_ref(rows);
        return DK_OK;
    }
    struct column **columns = memory_calloc(rows->memory, nbytes);
    if (!columns)
        return DK_ENOMEM;
    dk_status status = DK_OK;
    for (size_t i = 0; i <= count && status == DK_OK; i++) {
        dk_type type = DK_TEXT;
        memcpy(&type, plan->category_types.bytes + i * sizeof(type), sizeof(type));
        status = type_column(i < count ? rows->columns[i] : rows->index, type, &columns[i]);
    }
    if (status == DK_OK)
        status = table_new_indexed(rows->memory, rows->nrows, rows->ncolumns,
                                   (const char *const *)rows->names, columns, rows->index_fields,
                                   columns[count], rows->is_series, out);
    for (size_t i = 0; i <= count; i++)
        column_unref(columns[i]);
    memory_free(rows->memory, columns, nbytes);
    return status;
}
