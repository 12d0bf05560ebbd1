/* Some partitions of a frame. Nothing is moved: the others are not computed. */
#include "frame/ops/repartition/partitions.h"

#include <inttypes.h>

#include <cdask/partitions.h>

#include "column/kernels/join/align.h"
#include "column/kernels/sort/sort_keys.h"
#include "column/nullable.h"
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/ops/index/check_divisions.h"
#include "frame/expr/unset.h"

static dk_status take_partitions(struct regroup_job *job)
{
    for (int32_t i = 0; i < job->rows->npartitions; i++)
        job->out[i] = job->inputs[0].tasks[job->regroup->numbers[i]];
    return DK_OK;
}

static void explain_partitions(const struct regroup *regroup, struct text *text)
{
    size_t last = regroup->nnumbers - 1;
    text_printf(text, ": %zu of %d, from %" PRId64 " to %" PRId64, regroup->nnumbers,
                regroup->inputs[0]->rows->npartitions, regroup->numbers[0], regroup->numbers[last]);
}

static const struct row_operator partitions_operator = {
    .name = "partitions",
    .passes_columns = true,
    .listing = LISTS_EACH,
    .emit = take_partitions,
    .explain = explain_partitions,
};

bool chooses_partitions(const struct rowset *rows)
{
    return rows->regroup && rows->regroup->operator== & partitions_operator;
}

bool chooses_first_partitions(const struct rowset *rows)
{
    bool chooses = chooses_partitions(rows);
    for (int32_t i = 0; chooses && i < rows->npartitions; i++)
        chooses = rows->regroup->numbers[i] == i;
    return chooses;
}

/* They are known if the partitions are in order. `numbers` has room for one more. */
static dk_status find_divisions(dk_frame frame, int64_t *numbers, size_t count, dk_table **out)
{
    dk_table *divisions = NULL;
    *out = NULL;
    for (size_t i = 1; i < count; i++) {
        if (numbers[i] <= numbers[i - 1])
            return DK_OK;
    }
    DK_TRY(dk_frame_divisions(frame, &divisions, NULL));
    numbers[count] = numbers[count - 1] + 1;
    dk_status status = divisions_pick(divisions, numbers, (int64_t)count + 1, out);
    dk_table_unref(divisions);
    return status;
}

/* `divisions` NULL: those that follow from the frame's. */
static dk_frame partitions_of(dk_frame frame, const int32_t *numbers, size_t count,
                              dk_table *divisions)
{
    const struct dk_expression *expression = frame.expression;
    if (expression->error)
        return frame;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "partitions: expected a frame or series");
    if (!count)
        return frame_fail(frame.dk, DK_EINVAL, "partitions: at least one is needed");
    size_t nbytes = (count + 1) * sizeof(int64_t);
    int64_t *wide = memory_alloc(frame.dk->memory, nbytes);
    if (!wide)
        return frame_nomem(frame.dk);
    for (size_t i = 0; i < count; i++)
        wide[i] = numbers[i];
    struct regroup regroup = {
        .operator= & partitions_operator,
        .inputs = &expression,
        .ninputs = 1,
        .numbers = wide,
        .nnumbers = count,
    };
    struct rowset wanted = {
        .npartitions = (int32_t)count,
        .index_type = expression->rows->index_type,
        .index_fields = expression->rows->index_fields,
        .regroup = &regroup,
    };
    struct divisions_name name;
    dk_status status = DK_OK;
    if (divisions) {
        status = name_divisions(divisions, &name);
        regroup.text = name.text;
        wanted.table = status == DK_OK ? dk_table_ref(divisions) : NULL;
    } else {
        status = find_divisions(frame, wide, count, &wanted.table);
    }
    dk_frame result =
        status == DK_OK ? regroup_frame(frame.dk, &wanted, expression) : frame_nomem(frame.dk);
    memory_free(frame.dk->memory, wide, nbytes);
    return result;
}

dk_frame dk_partitions(dk_frame frame, const int32_t *numbers, size_t count)
{
    NEED_FRAMES(frame);
    int32_t npartitions = dk_frame_npartitions(frame);
    building_begin(frame.dk);
    for (size_t i = 0; i < count && !frame.expression->error; i++) {
        if (numbers[i] < 0 || numbers[i] >= npartitions)
            return hand_out(frame_fail(frame.dk, DK_EINVAL,
                                       "partitions: there is no partition %d, they are numbered "
                                       "from 0 to %d",
                                       numbers[i], npartitions - 1));
    }
    return hand_out_from(&frame, 1, partitions_of(frame, numbers, count, NULL));
}

/* All partitions, as they are. */
static dk_frame divided(dk_frame frame, dk_table *divisions)
{
    int32_t count = frame.expression->rows->npartitions;
    size_t nbytes = (size_t)count * sizeof(int32_t);
    int32_t *numbers = memory_alloc(frame.dk->memory, nbytes);
    if (!numbers)
        return frame_nomem(frame.dk);
    for (int32_t i = 0; i < count; i++)
        numbers[i] = i;
    dk_frame result = partitions_of(frame, numbers, (size_t)count, divisions);
    memory_free(frame.dk->memory, numbers, nbytes);
    return result;
}

static dk_frame with_divisions(dk_frame frame, dk_table *divisions, bool checks)
{
    const struct dk_expression *expression = frame.expression;
    if (expression->error)
        return frame;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "only frames and series have divisions");
    int32_t count = expression->rows->npartitions;
    if (divisions->ncolumns != 1 || divisions->nrows != (int64_t)count + 1)
        return frame_fail(frame.dk, DK_EINVAL, "divisions: %d partitions need %d values, not %lld",
                          count, count + 1, (long long)divisions->nrows);
    const struct view *labels = &divisions->columns[0]->view;
    if (labels->type != type_plain(expression->rows->index_type))
        return frame_fail(frame.dk, DK_ETYPE, "divisions: they are %s, and the index is %s",
                          dk_type_name(labels->type), dk_type_name(expression->rows->index_type));
    bool is_sorted = false;
    if (view_is_sorted(frame.dk->memory, labels, &is_sorted) != DK_OK)
        return frame_nomem(frame.dk);
    if (!is_sorted)
        return frame_fail(frame.dk, DK_EINVAL, "divisions must be in ascending order");
    return checks ? check_divisions(frame, divisions) : divided(frame, divisions);
}

dk_frame dk_with_divisions(dk_frame frame, dk_table *divisions)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, with_divisions(frame, divisions, false));
}

dk_frame dk_with_checked_divisions(dk_frame frame, dk_table *divisions)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, with_divisions(frame, divisions, true));
}
