/* Rows that differ in a key, and how many are equal. */
#include <cdask/distinct.h>

#include <string.h>

#include "column/kernels/sort/row_key.h"
#include "frame/expr/build.h"
#include "frame/plan/emission.h"
#include "frame/ops/distinct/distinct.h"
#include "frame/ops/distinct/thin.h"
#include "frame/expr/unset.h"

/* ---- the operator ---- */

/* Columns that are keys are moved once. To keep no duplicate at all, a last key counts them. */
const int64_t *distinct_numbers(struct regroup_job *job, bool has_positions)
{
    const struct regroup *regroup = job->regroup;
    const struct distinct_parameters *distinct = &regroup->distinct;
    int32_t nkeys = regroup->nkeys - (distinct->keep == DK_KEEP_NONE), next = regroup->nkeys;
    size_t count = DISTINCT_OUTPUTS + (size_t)job->ncolumns;
    int64_t *numbers = arena_alloc(&job->emission->lowering->arena, (count + 1) * sizeof(*numbers));
    if (!numbers)
        return NULL;
    numbers[DISTINCT_KEEP] = distinct->keep;
    numbers[DISTINCT_NKEYS] = nkeys;
    numbers[DISTINCT_COUNTED] = distinct->keep == DK_KEEP_NONE ? nkeys : -1;
    numbers[DISTINCT_RENUMBERS] = distinct->ignores_index;
    int64_t *outputs = numbers + DISTINCT_OUTPUTS + has_positions;
    for (int32_t i = 0; i < job->ncolumns; i++) {
        int64_t key = distinct_key_of(regroup, job->columns[i]);
        outputs[i] = key >= 0 ? key : next++;
        if (job->columns[i] == distinct->count_column)
            numbers[DISTINCT_COUNTED] = outputs[i];
    }
    if (has_positions)
        numbers[DISTINCT_OUTPUTS] = next;
    return numbers;
}

static dk_status emit_distinct(struct regroup_job *job)
{
    const int64_t *numbers = distinct_numbers(job, false);
    size_t count = DISTINCT_OUTPUTS + (size_t)job->ncolumns;
    return numbers ? thin_partitions(job, "frame.distinct", numbers, count) : DK_ENOMEM;
}

bool distinct_numbers_rows(const struct regroup *regroup)
{
    return regroup->distinct.ignores_index;
}

struct token distinct_token(const struct regroup *regroup)
{
    const struct distinct_parameters *distinct = &regroup->distinct;
    return TOKEN_OF_FIELDS(distinct->keep, distinct->count_column, distinct->ignores_index,
                           distinct->keeps_order, distinct->nbuckets);
}

const struct row_operator distinct_operator = {
    .name = "distinct",
    .lists_output_keys = true,
    .emit = emit_distinct,
    .needs_all = true,
    .kind = OPERATOR_SELECT,
    .numbers_rows = distinct_numbers_rows,
    .token = distinct_token,
};

const struct col *ones_beside(dk_frame frame)
{
    const struct col *ones = NULL;
    dk_frame one = dk_int(frame.dk, 1);
    if (!one.expression->error) {
        struct col wanted = {.kind = COL_SPREAD,
                             .type = DK_INT64,
                             .rows = frame.expression->rows,
                             .a = one.expression->columns[0]};
        ones = col_intern(frame.dk->expressions, &wanted);
    }
    dk_forget(one);
    return ones;
}

/* Whether a key is several columns as one, which are compared as they are. */
static bool joins_columns(const struct col *key)
{
    return key->kind == COL_CALL && key->function->joins_keys && key->function->op &&
           key->ninputs > 1 && key->ninputs <= ROW_KEY_MAX;
}

/* Fills the numbers and places of `regroup`, for which there is room. */
static void find_key_outputs(const struct regroup *regroup, int64_t *numbers, int32_t *places)
{
    const struct col *const *columns = regroup->inputs[0]->columns;
    int32_t nkeys = regroup->nkeys - (regroup->distinct.keep == DK_KEEP_NONE);
    for (int32_t i = 0; i < regroup->nplaces; i++) {
        numbers[i] = -1;
        for (int32_t k = 0; k < nkeys && i != regroup->distinct.count_column; k++)
            numbers[i] = columns[k] == columns[regroup->nkeys + i] ? k : numbers[i];
        places[i] = numbers[i] < 0 ? i : NOT_OF_INPUT;
    }
}

dk_frame distinct_frame(dk_frame frame, const struct col *key, dk_keep keep, bool ignore_index,
                        int32_t counts)
{
    const struct dk_expression *expression = frame.expression;
    const struct col *keys[ROW_KEY_MAX + 1] = {key};
    int32_t nkeys = 1, nones = keep == DK_KEEP_NONE;
    if (joins_columns(key)) {
        nkeys = key->ninputs;
        memcpy(keys, key->inputs, (size_t)nkeys * sizeof(*keys));
    }
    if (nones)
        keys[nkeys++] = ones_beside(frame);
    if (!keys[nkeys - 1])
        return frame_nomem(frame.dk);
    dk_frame input = regroup_input(frame, keys, nkeys);
    if (input.expression->error)
        return input;
    size_t ncolumns = (size_t)expression->ncolumns;
    size_t nbytes = ncolumns * (sizeof(int64_t) + sizeof(int32_t));
    int64_t *numbers = memory_alloc(frame.dk->memory, nbytes);
    if (!numbers)
        return frame_nomem(frame.dk);
    int32_t *places = (int32_t *)(numbers + ncolumns);
    struct regroup regroup = {
        .operator= & distinct_operator,
        .places = places,
        .nplaces = expression->ncolumns,
        .numbers = numbers,
        .nnumbers = ncolumns,
        .inputs = &input.expression,
        .ninputs = 1,
        .nkeys = nkeys,
        .distinct = {.keep = keep, .count_column = counts, .ignores_index = ignore_index},
    };
    struct rowset wanted = {
        .npartitions = 1,
        .index_type = ignore_index ? DK_INT64 : expression->rows->index_type,
        .index_fields = ignore_index ? INDEX_UNNAMED : expression->rows->index_fields,
        .regroup = &regroup,
    };
    find_key_outputs(&regroup, numbers, places);
    dk_frame result = regroup_frame(frame.dk, &wanted, expression);
    memory_free(frame.dk->memory, numbers, nbytes);
    return result;
}

/* ---- dk_drop_duplicates() ---- */

static dk_frame join_columns(dk_frame keys)
{
    const struct dk_expression *expression = keys.expression;
    size_t count = (size_t)expression->ncolumns;
    dk_frame *parts = memory_alloc(keys.dk->memory, count * sizeof(*parts));
    if (!parts)
        return frame_nomem(keys.dk);
    for (size_t i = 0; i < count; i++)
        parts[i] = frame_series(keys.dk, expression->rows, NULL, expression->columns[i]);
    dk_frame key = count == 1 ? parts[0] : call_function("row_key_with_missing", parts, count);
    memory_free(keys.dk->memory, parts, count * sizeof(*parts));
    return key;
}

dk_frame row_key(dk_frame frame, const char *what, dk_names by)
{
    const struct dk_expression *expression = frame.expression;
    if (expression->error)
        return frame;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "%s works on frames and series", what);
    dk_frame keys = by.count && expression->shape == SHAPE_FRAME ? pick_columns(frame, by) : frame;
    if (keys.expression->error)
        return keys;
    if (!keys.expression->ncolumns)
        return frame_fail(keys.dk, DK_EINVAL, "%s: there is no column to compare", what);
    return join_columns(keys);
}

dk_frame dk_drop_duplicates(dk_frame frame, dk_names by, dk_keep keep, bool ignore_index)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    if (keep < DK_KEEP_FIRST || keep > DK_KEEP_NONE)
        return hand_out(
            frame_fail(frame.dk, DK_EINVAL, "drop_duplicates: keep must be first, last or none"));
    dk_frame key = row_key(frame, "drop_duplicates", by);
    if (key.expression->error)
        return hand_out(key);
    return hand_out_from(&frame, 1,
                         distinct_frame(frame, key.expression->columns[0], keep, ignore_index, -1));
}
