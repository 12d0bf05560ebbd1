/* Columns whose types have their categories. */
#include "column/types/categories.h"

#include <cdask/distinct.h>

#include "column/kernels/cast/category.h"
#include "column/logical/types.h"
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/expr/category_values.h"
#include "frame/expr/operate.h"
#include "frame/expr/origins.h"
#include "frame/expr/types.h"
#include "frame/expr/unset.h"
#include "frame/ops/operator.h"
#include "io/ipc.h"
#include "io/parquet.h"

dk_status categories_cast(dk_context *dk, const struct col *column, dk_type type,
                          const struct col **out, dk_error *err)
{
    struct logical_type wanted = type_lookup(dk, type);
    if (wanted.id != DK_ID_CATEGORY)
        return error_set(err, DK_ETYPE, "no expression has these categories any more");
    if (!type_knows_categories(&wanted) || type_number(column->type) == type_number(type))
        return column_mark(dk, column, type, out, err);
    const int64_t offsets[] = {0, (int64_t)wanted.parameters.nbytes};
    const struct view encoded = {DK_TEXT, 1, wanted.parameters.bytes, .offsets = offsets};
    struct col literal = {.kind = COL_LITERAL, .type = DK_TEXT, .text = "categories"};
    DK_TRY(column_copy(dk->memory, &encoded, &literal.literal, err));
    const struct col *inputs[] = {column, col_intern(dk->expressions, &literal)};
    return inputs[1] ? column_call_stored(dk, function_find("recode"), inputs, 2, type, out, err)
                     : error_nomem(err);
}

static dk_frame with_categories(dk_frame series, const dk_table *like, dk_categories how)
{
    if (series.expression->error)
        return series;
    const struct col *column = is_series(series) ? series.expression->columns[0] : NULL;
    if (!column || type_base(column->type) != DK_CATEGORY || !like || !like->ncolumns ||
        !like->columns[0]->dictionary)
        return frame_fail(series.dk, DK_ETYPE,
                          "with_categories takes a categorical series and a categorical table");
    dk_error err = {0};
    dk_type type = type_family(column->type);
    struct text encoded;
    text_init(&encoded, series.dk->memory);
    categories_encode(&encoded, like->columns[0]->dictionary, how == DK_CATEGORIES_DECLARED);
    dk_status status = encoded.failed
                           ? error_nomem(&err)
                           : type_intern(series.dk, type,
                                         (struct word){encoded.data, encoded.length}, &type, &err);
    text_deinit(&encoded);
    if (status == DK_OK)
        status = (how == DK_CATEGORIES_RECODED ? categories_cast : column_mark)(
            series.dk, column, type, &column, &err);
    return status == DK_OK
               ? frame_series(series.dk, column->rows, series.expression->names[0], column)
               : frame_error(series.dk, &err);
}

dk_frame dk_with_categories(dk_frame series, const dk_table *like, dk_categories how)
{
    NEED_FRAMES(series);
    building_begin(series.dk);
    return hand_out(with_categories(series, like, how));
}

dk_frame dk_category_source(dk_frame series)
{
    NEED_FRAMES(series);
    building_begin(series.dk);
    if (series.expression->error)
        return hand_out(series);
    if (series.expression->shape != SHAPE_SERIES)
        return hand_out(frame_fail(series.dk, DK_EINVAL, "category_source: needs a series"));
    const struct col *column = series.expression->columns[0];
    const struct col *source = column->category_source ? column->category_source : column;
    return hand_out(frame_series(series.dk, source->rows, series.expression->names[0], source));
}

/* The column that was made the index of `rows`. NULL: a file, a function or several inputs have
 * made it. */
static const struct col *column_of_index(const struct rowset *rows)
{
    while (rows->kind == ROWS_FILTER || rows->kind == ROWS_REGROUPED) {
        const struct regroup *regroup = rows->regroup;
        if (regroup && (regroup->ninputs != 1 || regroup->operator->sets_index))
            return regroup->ninputs == 1 && regroup->nkeys ? regroup->inputs[0]->columns[0] : NULL;
        rows = regroup ? regroup->inputs[0]->rows : rows->left;
    }
    const struct col *key = rows->kind == ROWS_GROUP ? rows->column : NULL;
    bool has_strings = key && key->kind == COL_CALL && key->function->id == FUNCTION_WORDS;
    return has_strings ? key->inputs[0] : key;
}

/* The column whose values `column` has moved or picked. NULL: none, or several. */
static const struct col *moved_column(const struct col *column)
{
    if (column->kind == COL_INDEX)
        return column_of_index(column->rows);
    if (column->kind != COL_SOURCE)
        return column->kind == COL_CALL ? NULL : column->a;
    const struct regroup *regroup = column->rows->regroup;
    const struct col *found = NULL;
    for (int32_t i = 0; regroup && !found && i < regroup->ninputs; i++)
        found = origin_in_input(regroup, column->number, i);
    return found;
}

static const struct col *category_origin(const struct col *column)
{
    while (type_base(column->type) == DK_CATEGORY) {
        bool is_cast = column->kind == COL_CALL && column->function->id == FUNCTION_ASTYPE;
        const struct col *before = is_cast ? column->inputs[0] : moved_column(column);
        if (!before || !before->rows || before->rows->is_reduced ||
            (!is_cast && type_base(before->type) != DK_CATEGORY))
            break;
        column = before;
    }
    return column;
}

dk_frame dk_category_origin(dk_frame series)
{
    NEED_FRAMES(series);
    building_begin(series.dk);
    if (series.expression->error)
        return hand_out(series);
    if (series.expression->shape != SHAPE_SERIES)
        return hand_out(frame_fail(series.dk, DK_EINVAL, "category_origin: needs a series"));
    const struct col *origin = category_origin(series.expression->columns[0]);
    return hand_out(frame_series(series.dk, origin->rows, series.expression->names[0], origin));
}

/* Of a source whose partitions are tables. `number` -1: the index. DK_CATEGORY also if they differ,
 * since a cast to one type could change values. */
static dk_status value_type_in_tables(const struct source *source, int32_t number, dk_type *out)
{
    bool differ = false;
    for (int32_t i = 0; !differ && i < source->type->npartitions(source); i++) {
        int64_t first_label = 0;
        dk_value partition = {0};
        DK_TRY(source->type->partition(source, i, &first_label, &partition));
        const dk_table *table = partition.kind == DK_KIND_TABLE ? partition.as.table : NULL;
        const struct column *column = !table       ? NULL
                                      : number < 0 ? table->index
                                                   : table->columns[number];
        if (column && column->dictionary && column->dictionary->view.nrows) {
            dk_type type = category_type(&column->dictionary->view);
            differ = *out != DK_CATEGORY && type_plain(*out) != type_plain(type);
            *out = differ ? DK_CATEGORY : type;
        }
        dk_value_unref(partition);
    }
    return DK_OK;
}

static dk_status value_type_in_source(const struct col *column, dk_type *out)
{
    const struct rowset *rows = column->rows;
    const char *name = NULL;
    while (rows->kind == ROWS_FILTER)
        rows = rows->left;
    if (rows->kind != ROWS_SOURCE)
        return DK_OK;
    const struct source *source = rows->source;
    int32_t number = column->kind == COL_SOURCE ? column->number : source_labels(source, &name);
    if (!source_is_read(source))
        return value_type_in_tables(source, number, out);
    *out = DK_TEXT;
    if (number >= 0 && source->type == &arrow_files)
        *out = ipc_source_category_type(source, number);
    if (number >= 0 && source->type == &parquet_files)
        *out = parquet_source_category_type(source, number);
    return DK_OK;
}

dk_status category_value_type(dk_context *dk, const struct col *column, dk_type *out)
{
    struct logical_type type = type_lookup(dk, column->type);
    if (!type_knows_categories(&type)) {
        column = category_origin(column);
        type = type_lookup(dk, column->type);
    }
    *out = uncategorized_type(&type);
    if (type_base(*out) != DK_CATEGORY)
        return DK_OK;
    *out = DK_CATEGORY;
    bool is_stored = column->kind == COL_SOURCE || column->kind == COL_INDEX;
    return is_stored ? value_type_in_source(column, out) : DK_OK;
}

dk_status category_stored_type(dk_context *dk, const struct col *column, dk_type *out)
{
    DK_TRY(category_value_type(dk, column, out));
    if (type_base(category_origin(column)->type) != DK_CATEGORY)
        *out = type_is_logical(*out) ? DK_TEXT : type_plain(*out);
    return DK_OK;
}

/* ---- tables ---- */

static dk_status recoded_column(struct column *categories, const struct view *values,
                                struct column **out)
{
    struct vec codes;
    vec_init(&codes, categories->memory, DK_CATEGORY);
    dk_status status = categories_recode(categories, values, &codes);
    if (status == DK_OK)
        status = vec_freeze(&codes, out);
    vec_deinit(&codes);
    return status;
}

dk_status categories_restore(dk_context *dk, dk_type type, int32_t column, dk_table **table)
{
    dk_table *given = *table;
    struct column *old = column < 0 ? given->index : given->columns[column], *recoded = NULL;
    bool has_none = old && old->dictionary && !old->dictionary->view.nrows;
    struct column *categories = has_none ? type_lookup(dk, type).categories : NULL;
    if (!categories)
        return DK_OK;
    dk_table *copy = NULL;
    DK_TRY(recoded_column(categories, &old->view, &recoded));
    if (table_new_indexed(given->memory, given->nrows, given->ncolumns,
                          (const char *const *)given->names, given->columns, given->index_fields,
                          given->index, given->is_series, &copy) != DK_OK) {
        column_unref(recoded);
        return DK_ENOMEM;
    }
    *(column < 0 ? &copy->index : &copy->columns[column]) = recoded;
    column_unref(old);
    dk_table_unref(given);
    *table = copy;
    return DK_OK;
}

dk_status dk_type_categories(dk_context *dk, dk_type type, dk_table **out, dk_error *err)
{
    struct column *categories = type_lookup(dk, type).categories, *column = NULL;
    const char *name = NULL;
    if (!dk || !out)
        return error_set(err, DK_EINVAL, "dk_type_categories: the context or `out` is NULL");
    if (!categories)
        return error_set(err, DK_ETYPE, "this %s has no known categories", dk_type_name(type));
    const struct view nothing = {.type = DK_CATEGORY, .dictionary = categories};
    dk_status status = recoded_column(categories, &nothing, &column);
    if (status == DK_OK)
        status = table_new(dk->memory, 0, 1, &name, &column, NULL, NULL, true, out);
    column_unref(column);
    return status == DK_OK ? DK_OK : error_nomem(err);
}
