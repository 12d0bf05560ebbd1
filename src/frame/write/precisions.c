#include "frame/write/precisions.h"

#include "frame/expr/logical.h"
#include "frame/write/tasks.h"
#include "graph/value.h"
#include "io/csv.h"

dk_status find_precisions(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err)
{
    struct text text;
    dk_table *rows = NULL;
    if (nargs != 3 || args[0].kind != DK_KIND_TABLE || args[1].kind != DK_KIND_BOOL ||
        args[2].kind != DK_KIND_TEXT)
        return task_wrong_arguments("frame.precisions", err);
    if (logical_types_apply(dk_value_data(args[2], NULL), args[0].as.table, &rows) != DK_OK)
        return error_nomem(err);
    text_init(&text, dk_task_context(task)->memory);
    dk_status status = csv_find_precisions(rows, args[1].as.boolean, &text, err);
    if (status == DK_OK &&
        value_text(text.memory, text.length ? text.data : "", text.length, result) != DK_OK)
        status = error_nomem(err);
    text_deinit(&text);
    dk_table_unref(rows);
    return status;
}

static bool has_precision(dk_type type)
{
    type = type_narrowed(type);
    return type_is_temporal(type_plain(type)) && !type_is_date(type);
}

static bool index_has_precision(const struct rowset *rows)
{
    bool has = has_precision(rows->index_type);
    for (int32_t i = 0; i < rows->index_fields.nlevels; i++)
        has |= has_precision(rows->index_fields.levels[i].type);
    return has;
}

bool precisions_matter(dk_frame frame, bool no_index)
{
    const struct dk_expression *expression = frame.expression;
    bool has = !no_index && index_has_precision(expression->rows);
    for (int32_t i = 0; i < expression->ncolumns; i++)
        has |= has_precision(expression->columns[i]->type);
    return has;
}

static dk_status string_series(struct memory *memory, dk_table **out)
{
    struct vec vec;
    struct column *column = NULL;
    vec_init(&vec, memory, DK_TEXT);
    dk_status status = vec_freeze(&vec, &column);
    if (status == DK_OK)
        status = table_new(memory, 0, 1, &(const char *){NULL}, &column, NULL, NULL, true, out);
    column_unref(column);
    vec_deinit(&vec);
    return status;
}

/* A string for each partition, of the index and of the columns that have a precision. */
static dk_frame build_search(dk_frame frame, bool no_index, struct arena *arena)
{
    const struct dk_expression *expression = frame.expression;
    size_t room = (size_t)expression->ncolumns;
    const char **names = arena_alloc(arena, room * sizeof(*names));
    const struct col **columns = arena_alloc(arena, room * sizeof(*columns));
    dk_table *meta = NULL;
    int32_t count = 0;
    building_begin(frame.dk);
    if (!names || !columns || string_series(frame.dk->memory, &meta) != DK_OK)
        return hand_out(frame_nomem(frame.dk));
    for (int32_t i = 0; i < expression->ncolumns; i++) {
        names[count] = expression->names[i] ? expression->names[i] : "";
        columns[count] = expression->columns[i];
        count += has_precision(columns[count]->type);
    }
    dk_frame some = frame_new(frame.dk, SHAPE_FRAME, expression->rows, count, names, columns);
    const char *types = some.expression->error ? "" : logical_types_text(some, arena);
    dk_value args[2] = {dk_value_bool(no_index)};
    dk_frame search = frame_nomem(frame.dk);
    if (types && value_text(arena->memory, types, strlen(types), &args[1]) == DK_OK)
        search = dk_map_partitions(some, write_task_name(frame.dk, TASK_PRECISIONS, NULL), args, 2,
                                   meta);
    else
        frame_hold(search); /* which the caller forgets */
    building_end(frame.dk);
    dk_table_unref(meta);
    return search;
}

/* Widens `all`, which has `nindex` places for the index and one for each column. */
static void merge(const struct dk_expression *expression, struct word found, size_t nindex,
                  char *all)
{
    size_t next = 0;
    for (size_t i = 0; all[i] && next < found.nbytes; i++) {
        if (i < nindex || has_precision(expression->columns[i - nindex]->type))
            all[i] = csv_finer_precision(all[i], found.bytes[next++]);
    }
}

dk_status precisions_compute(dk_frame frame, bool no_index, const dk_compute_options *compute,
                             struct arena *arena, const char **out)
{
    size_t nindex = no_index ? 0 : (size_t)dk_frame_index_nlevels(frame);
    size_t count = nindex + (size_t)frame.expression->ncolumns;
    char *all = arena_calloc(arena, count + 1);
    dk_table *found = NULL;
    if (!all)
        return error_nomem(compute->error);
    dk_frame search = build_search(frame, no_index, arena);
    dk_status status = dk_compute(search, compute, &found);
    dk_forget(search);
    DK_TRY(status);
    *out = memset(all, '-', count);
    for (int64_t i = 0; i < found->nrows; i++)
        merge(frame.expression, word_at(&found->columns[0]->view, i), nindex, all);
    dk_table_unref(found);
    return DK_OK;
}
