/* Partitions of about a size: large ones are cut into equal parts, small neighbours are joined. */
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/plan/emission.h"
#include "frame/ops/repartition/repartition.h"

/* A part of an input partition, as four numbers of the operator. */
struct piece {
    int64_t partition; /* of the result */
    int64_t input;
    int64_t part;
    int64_t nparts;
};

#define NNUMBERS (sizeof(struct piece) / sizeof(int64_t))

static dk_status add_piece(struct regroup_job *job, const struct piece *piece, int64_t number,
                           dk_task_id *out)
{
    *out = job->inputs[0].tasks[piece->input];
    if (piece->nparts == 1)
        return DK_OK;
    DK_TRY(regroup_push(job, dk_value_task(*out)));
    DK_TRY(regroup_push(job, dk_value_int(piece->part)));
    DK_TRY(regroup_push(job, dk_value_int(piece->nparts)));
    return regroup_add(job, "cut", number, "frame.slice", out);
}

static dk_status emit_pieces(struct regroup_job *job)
{
    const struct piece *pieces = (const struct piece *)(const void *)job->regroup->numbers;
    size_t count = job->regroup->nnumbers / NNUMBERS;
    dk_task_id *tasks = arena_alloc(&job->emission->lowering->arena, count * sizeof(*tasks));
    if (!tasks)
        return DK_ENOMEM;
    for (size_t i = 0; i < count; i++)
        DK_TRY(add_piece(job, &pieces[i], (int64_t)i, &tasks[i]));
    for (size_t i = 0, end; i < count; i = end) {
        for (end = i + 1; end < count && pieces[end].partition == pieces[i].partition;)
            end++;
        dk_task_id *out = &job->out[pieces[i].partition];
        *out = tasks[i];
        if (end == i + 1)
            continue;
        DK_TRY(regroup_push(job, dk_value_int(-1)));
        for (size_t j = i; j < end; j++)
            DK_TRY(regroup_push(job, dk_value_task(tasks[j])));
        DK_TRY(regroup_add(job, "join", pieces[i].partition, "frame.concat", out));
    }
    return DK_OK;
}

static const struct row_operator size_operator = {
    .name = "repartition",
    .repartitions = true,
    .passes_columns = true,
    .emit = emit_pieces,
};

/* Cuts what is too large, and joins as long as there is room, as Dask does. */
static dk_status plan_pieces(const dk_table *sizes, int32_t ninputs, int64_t nbytes,
                             struct vector *pieces)
{
    int64_t partition = -1, room = 0;
    for (int64_t i = 0; i < ninputs; i++) {
        int64_t size = dk_table_int(sizes, 0, i);
        for (int64_t piece = 1; ninputs == 1 && piece < sizes->nrows; piece++)
            size += dk_table_int(sizes, 0, piece);
        int64_t nparts = 1 + (size > nbytes ? size / nbytes : 0);
        for (int64_t part = 0; part < nparts; part++) {
            if (partition < 0 || size / nparts > room) {
                partition++;
                room = nbytes;
            }
            room -= size / nparts;
            const struct piece piece = {partition, i, part, nparts};
            DK_TRY(vector_append(pieces, &piece, 1));
        }
    }
    return DK_OK;
}

/* Known if no partition was cut. */
static dk_status keep_divisions(dk_frame frame, const struct vector *pieces, int32_t npartitions,
                                dk_table **out)
{
    const struct piece *all = pieces->data;
    dk_table *divisions = NULL;
    *out = NULL;
    for (size_t i = 0; i < pieces->count; i++) {
        if (all[i].nparts > 1)
            return DK_OK;
    }
    size_t nbytes = ((size_t)npartitions + 1) * sizeof(int64_t);
    int64_t *numbers = memory_alloc(frame.dk->memory, nbytes);
    dk_status status = numbers ? dk_frame_divisions(frame, &divisions, NULL) : DK_ENOMEM;
    for (size_t i = pieces->count; numbers && i > 0; i--)
        numbers[all[i - 1].partition] = all[i - 1].input;
    if (status == DK_OK) {
        numbers[npartitions] = frame.expression->rows->npartitions;
        status = divisions_pick(divisions, numbers, npartitions + 1, out);
    }
    dk_table_unref(divisions);
    memory_free(frame.dk->memory, numbers, nbytes);
    return status;
}

static dk_frame use_pieces(dk_frame frame, const struct vector *pieces)
{
    const struct dk_expression *expression = frame.expression;
    const struct piece *last = (const struct piece *)pieces->data + (pieces->count - 1);
    struct regroup regroup = {
        .operator= & size_operator,
        .inputs = &expression,
        .ninputs = 1,
        .numbers = pieces->data,
        .nnumbers = pieces->count * NNUMBERS,
    };
    struct rowset wanted = {
        .npartitions = (int32_t)last->partition + 1,
        .index_type = expression->rows->index_type,
        .index_fields = expression->rows->index_fields,
        .regroup = &regroup,
    };
    if (expression->rows->npartitions == 1 && (size_t)wanted.npartitions == pieces->count &&
        pieces->count > 1)
        regroup = (struct regroup){/* equal parts, which the optimizer can cut from pieces */
                                   .operator= & repartition_into_operator,
                                   .inputs = &expression,
                                   .ninputs = 1};
    if (keep_divisions(frame, pieces, wanted.npartitions, &wanted.table) != DK_OK)
        return frame_nomem(frame.dk);
    return regroup_frame(frame.dk, &wanted, expression);
}

dk_frame repartition_by_size(dk_frame frame, const dk_table *sizes, int64_t nbytes)
{
    struct vector pieces;
    vector_init(&pieces, frame.dk->memory, sizeof(struct piece));
    dk_frame moved =
        plan_pieces(sizes, frame.expression->rows->npartitions, nbytes, &pieces) == DK_OK
            ? use_pieces(frame, &pieces)
            : frame_nomem(frame.dk);
    vector_deinit(&pieces);
    return moved;
}
