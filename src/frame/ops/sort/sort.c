/* Rows in the order of some columns, or of their labels. */
#include "frame/ops/sort/sort.h"

#include <cdask/sorting.h>

#include "frame/expr/build.h"
#include "frame/expr/nullable.h"
#include "frame/ops/shuffle/exchange.h"
#include "frame/ops/index/number.h"
#include "frame/ops/sort/adaptive_partitions.h"
#include "frame/ops/sort/piece_sort.h"
#include "frame/expr/unset.h"

static dk_status sort_partitions(struct regroup_job *job, enum sorted_labels labels)
{
    const struct order_text encoded = order_text_of(&job->regroup->sort.ordering);
    const char *order = encoded.text;
    if (job->inputs[0].ntasks == 1 && job->rows->npartitions == 1)
        return exchange_sort(job, order, labels, 0, &job->out[0]);
    dk_task_id bounds = {0};
    dk_value nparts = dk_value_int(job->rows->npartitions);
    if (sort_has_mode(job->regroup, SORT_FILLS))
        DK_TRY(adaptive_partitions_add(job, job->rows->npartitions, &nparts));
    if (sort_has_mode(job->regroup, SORT_PIECES) &&
        job->regroup->numbers[job->regroup->nnumbers - 1] == job->inputs[0].ntasks)
        DK_TRY(piece_sort_choose(job, order, &bounds));
    else
        DK_TRY(exchange_choose(job, order, nparts, job->regroup->sort.keeps_groups, &bounds));
    return exchange_emit(job, 0, order, labels, dk_value_task(bounds), job->out);
}

static dk_status emit_sort(struct regroup_job *job)
{
    if (!job->regroup->sort.ignores_index)
        return sort_partitions(job, SORTED_LABELS);
    DK_TRY(sort_partitions(job, SORTED_NUMBERED));
    return number_partitions(job, job->out);
}

static void explain_sort(const struct regroup *regroup, struct text *text)
{
    text_printf(text, " by %d column%s", regroup->nkeys, regroup->nkeys == 1 ? "" : "s");
}

static bool sort_numbers_rows(const struct regroup *regroup)
{
    return regroup->sort.ignores_index;
}

static struct token sort_token(const struct regroup *regroup)
{
    const struct sort_parameters *sort = &regroup->sort;
    return token_mix(ordering_token(&sort->ordering),
                     TOKEN_OF_FIELDS(sort->ignores_index, sort->keeps_groups));
}

const struct row_operator sort_operator = {
    .name = "sort",
    .emit = emit_sort,
    .explain = explain_sort,
    .needs_all = true,
    .kind = OPERATOR_SORT,
    .numbers_rows = sort_numbers_rows,
    .token = sort_token,
};

/* `keeps_groups`: rows with equal keys are in one partition. */
static dk_frame sort_by(dk_frame frame, const struct col *const *keys, int32_t nkeys,
                        bool keeps_groups, const dk_sort_options *options)
{
    const struct dk_expression *expression = frame.expression;
    struct ordering ordering = {.nkeys = nkeys, .missing_first = options->missing_first};
    for (int32_t i = 0; i < nkeys && options->descending; i++)
        ordering.descends[i] = options->descending[i];
    dk_frame input = regroup_input(frame, keys, nkeys);
    if (input.expression->error)
        return input;
    struct regroup regroup = {
        .operator= & sort_operator,
        .inputs = &input.expression,
        .ninputs = 1,
        .nkeys = nkeys,
        .sort = {ordering, options->ignore_index, keeps_groups},
    };
    struct rowset wanted = {
        .npartitions = options->npartitions ? options->npartitions : expression->rows->npartitions,
        .index_type = options->ignore_index ? DK_INT64 : expression->rows->index_type,
        .index_fields = options->ignore_index ? INDEX_UNNAMED : expression->rows->index_fields,
        .regroup = &regroup,
    };
    return regroup_frame(frame.dk, &wanted, expression);
}

dk_frame sort_by_column(dk_frame frame, const struct col *key)
{
    static const dk_sort_options defaults;
    return sort_by(frame, &key, 1, false, &defaults);
}

dk_frame sort_groups(dk_frame frame, const struct col *key)
{
    static const dk_sort_options defaults;
    return sort_by(frame, &key, 1, true, &defaults);
}

static dk_frame check_sort(dk_frame frame, const dk_sort_options *options)
{
    const struct dk_expression *expression = frame.expression;
    if (expression->error)
        return frame;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "sorting works on frames and series");
    if (options->npartitions < 0)
        return frame_fail(frame.dk, DK_EINVAL, "sorting: invalid number of partitions: %d",
                          options->npartitions);
    return frame;
}

static dk_frame sort_values(dk_frame frame, dk_names by, const dk_sort_options *options)
{
    frame = check_sort(frame, options);
    if (frame.expression->error)
        return frame;
    const struct col *keys[ORDERING_MAX];
    if (frame.expression->shape == SHAPE_SERIES && !by.count)
        return sort_by(frame, frame.expression->columns, 1, false, options);
    if (!by.count)
        return frame_fail(frame.dk, DK_EINVAL, "sort_values: `by` needs at least one column");
    if (by.count >= ORDERING_MAX) { /* sorting is stable, so the later keys can go first */
        dk_sort_options later = *options;
        dk_names rest = {.names = by.names + ORDERING_MAX - 1,
                         .count = by.count - (ORDERING_MAX - 1)};
        by.count -= rest.count;
        later.descending = options->descending ? options->descending + by.count : NULL;
        frame = sort_values(frame, rest, &later);
    }
    for (size_t i = 0; i < by.count; i++) {
        dk_frame key = pick_column(frame, by.names[i]);
        if (key.expression->error)
            return key;
        keys[i] = key.expression->columns[0];
        dk_error err = {0};
        if (foreign_check_key(keys[i]->type, "sort_values", by.names[i], &err) != DK_OK)
            return frame_error(frame.dk, &err);
    }
    return sort_by(frame, keys, (int32_t)by.count, false, options);
}

dk_frame dk_sort_values(dk_frame frame, dk_names by, const dk_sort_options *options)
{
    NEED_FRAMES(frame);
    static const dk_sort_options defaults;
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, sort_values(frame, by, options ? options : &defaults));
}

static dk_frame sort_index(dk_frame frame, const dk_sort_options *options)
{
    frame = check_sort(frame, options);
    if (frame.expression->error)
        return frame;
    const struct col *labels = index_column(frame.dk->expressions, frame.expression->rows);
    return labels ? sort_by(frame, &labels, 1, false, options) : frame_nomem(frame.dk);
}

dk_frame dk_sort_index(dk_frame frame, const dk_sort_options *options)
{
    NEED_FRAMES(frame);
    static const dk_sort_options defaults;
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, sort_index(frame, options ? options : &defaults));
}
