#include "frame/ops/repartition/piece_dictionaries.h"

#include "column/table.h"
#include "column/vec.h"

static dk_status recode_column(struct memory *memory, const struct column *like,
                               struct column *column, struct column **out)
{
    struct vec codes;
    if (column->view.type != DK_CATEGORY || !like->dictionary) {
        *out = column_ref(column);
        return DK_OK;
    }
    vec_init(&codes, memory, DK_CATEGORY);
    codes.dictionary = column_ref(like->dictionary);
    dk_status status = vec_append_view(&codes, &column->view);
    if (status == DK_OK)
        status = vec_freeze(&codes, out);
    vec_deinit(&codes);
    return status;
}

dk_status recode_categories(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                            dk_error *err)
{
    if (nargs != 2 || args[0].kind != DK_KIND_TABLE || args[1].kind != DK_KIND_TABLE ||
        args[0].as.table->ncolumns != args[1].as.table->ncolumns)
        return task_wrong_arguments("frame.recode", err);
    struct memory *memory = dk_task_context(task)->memory;
    const dk_table *like = args[0].as.table, *table = args[1].as.table;
    size_t nbytes = (size_t)table->ncolumns * sizeof(struct column *);
    struct column **columns = memory_calloc(memory, nbytes);
    dk_table *recoded = NULL;
    dk_status status = columns ? DK_OK : DK_ENOMEM;
    for (int32_t i = 0; i < table->ncolumns && status == DK_OK; i++)
        status = recode_column(memory, like->columns[i], table->columns[i], &columns[i]);
    if (status == DK_OK)
        status = table_new_indexed(memory, table->nrows, table->ncolumns,
                                   (const char *const *)table->names, columns, table->index_fields,
                                   table->index, table->is_series, &recoded);
    for (int32_t i = 0; columns && i < table->ncolumns; i++)
        column_unref(columns[i]);
    memory_free(memory, columns, nbytes);
    if (status != DK_OK)
        return error_nomem(err);
    *result = dk_value_table(recoded);
    return DK_OK;
}

/* Tables without rows keep their dictionaries, and concatenation unites these. */
static dk_status emit_partition(struct regroup_job *job, int32_t first, int32_t end)
{
    const dk_task_id *pieces = job->inputs[0].tasks;
    dk_task_id united = {0};
    for (int32_t i = first; i < end; i++) {
        DK_TRY(regroup_push(job, dk_value_bool(false)));
        DK_TRY(regroup_push(job, dk_value_int(0)));
        DK_TRY(regroup_push(job, dk_value_task(pieces[i])));
        DK_TRY(regroup_add(job, "own", i, "frame.limit", &job->out[i]));
    }
    DK_TRY(regroup_push(job, dk_value_int(-1)));
    DK_TRY(regroup_push_tasks(job, job->out + first, end - first));
    DK_TRY(regroup_add(job, "unite", first, "frame.concat", &united));
    for (int32_t i = first; i < end; i++) {
        DK_TRY(regroup_push(job, dk_value_task(united)));
        DK_TRY(regroup_push(job, dk_value_task(pieces[i])));
        DK_TRY(regroup_add(job, "recode", i, "frame.recode", &job->out[i]));
    }
    return DK_OK;
}

static dk_status emit_dictionaries(struct regroup_job *job)
{
    const int64_t *firsts = job->regroup->numbers;
    for (size_t i = 0; i + 1 < job->regroup->nnumbers; i++) {
        if (firsts[i + 1] - firsts[i] > 1)
            DK_TRY(emit_partition(job, (int32_t)firsts[i], (int32_t)firsts[i + 1]));
        else
            job->out[firsts[i]] = job->inputs[0].tasks[firsts[i]];
    }
    return DK_OK;
}

static const struct row_operator dictionaries_operator = {.name = "piece-dictionaries",
                                                          .emit = emit_dictionaries};

dk_frame pieces_with_united_dictionaries(dk_frame pieces, const int64_t *firsts,
                                         int32_t npartitions)
{
    const struct dk_expression *expression = pieces.expression;
    const struct regroup regroup = {.operator= & dictionaries_operator,
                                    .inputs = &expression,
                                    .ninputs = 1,
                                    .numbers = firsts,
                                    .nnumbers = (size_t)npartitions + 1};
    const struct rowset wanted = {.npartitions = expression->rows->npartitions,
                                  .index_type = expression->rows->index_type,
                                  .index_fields = expression->rows->index_fields,
                                  .regroup = &regroup};
    return regroup_frame(pieces.dk, &wanted, expression);
}
