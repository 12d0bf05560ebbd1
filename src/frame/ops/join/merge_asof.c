/* Each row with the nearest one of another frame. */
#include "frame/ops/join/merge_asof.h"

#include <string.h>

#include "column/kernels/temporal/datetime.h"
#include "column/kernels/join/join_asof.h"
#include "column/kernels/cast/number_text.h"
#include "column/logical/types.h"
#include "frame/exec/join_build.h"
#include "frame/plan/emission.h"
#include "frame/ops/cast.h"
#include "frame/ops/join/merge.h"
#include "frame/ops/index/number.h"
#include "frame/expr/unset.h"
#include "frame/ops/named_errors.h"

/* What the operator is told beside the parameters of a join. */
enum {
    NEAREST_DIRECTION,
    NEAREST_NO_EXACT,
    NEAREST_HAS_TOLERANCE,
    NEAREST_TOLERANCE,
    NEAREST_HAS_GROUPS,
    NEAREST_NUMBERS
};

/* ---- tasks ---- */

/* One task makes sure that the right side is sorted, and one finds the rows of its groups. */
static dk_status add_right_side(struct regroup_job *job, dk_task_id *out)
{
    bool has_groups = job->regroup->numbers[NEAREST_HAS_GROUPS];
    DK_TRY(regroup_push(job, dk_value_int(has_groups)));
    for (int32_t i = 0; i < job->inputs[1].ntasks; i++)
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[1].tasks[i])));
    DK_TRY(regroup_add_named(job, "ascending", 0, "frame.ascending",
                             names_of_keys(job, 1, has_groups, 1), out));
    if (!has_groups)
        return DK_OK;
    DK_TRY(regroup_push(job, dk_value_int(1)));
    DK_TRY(regroup_push(job, dk_value_int(BUILD_KEEPS_ROWS | BUILD_KEEPS_KEYS)));
    DK_TRY(regroup_push(job, dk_value_task(*out)));
    return regroup_add(job, "build", 0, JOIN_BUILD_TASK, out);
}

dk_status asof_push_search(struct regroup_job *job, dk_value plan)
{
    const int64_t *numbers = job->regroup->numbers;
    DK_TRY(regroup_push(job, dk_value_ref(plan)));
    DK_TRY(regroup_push(job, dk_value_int(numbers[NEAREST_DIRECTION])));
    DK_TRY(regroup_push(job, dk_value_bool(numbers[NEAREST_NO_EXACT])));
    return regroup_push(job, numbers[NEAREST_HAS_TOLERANCE]
                                 ? dk_value_int(numbers[NEAREST_TOLERANCE])
                                 : dk_value_null());
}

static dk_status add_nearest(struct regroup_job *job, dk_value plan)
{
    bool has_groups = job->regroup->numbers[NEAREST_HAS_GROUPS];
    dk_task_id right = {0};
    DK_TRY(add_right_side(job, &right));
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        DK_TRY(asof_push_search(job, plan));
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[i])));
        DK_TRY(regroup_push(job, dk_value_task(right)));
        DK_TRY(regroup_add_named(job, "asof", i, "frame.asof", names_of_keys(job, 0, has_groups, 1),
                                 &job->out[i]));
    }
    return job->regroup->join.labels == LABELS_NUMBERS ? number_partitions(job, job->out) : DK_OK;
}

static dk_status emit_nearest(struct regroup_job *job)
{
    dk_value plan = dk_value_null();
    DK_TRY(join_plan(job, &plan));
    dk_status status = add_nearest(job, plan);
    dk_value_unref(plan);
    return status;
}

static void explain_nearest(const struct regroup *regroup, struct text *text)
{
    (void)regroup;
    text_puts(text, ": the right side is broadcast");
}

const struct row_operator nearest_operator = {
    .name = "merge_asof",
    .is_left_join = true,
    .passes_columns = true,
    .emit = emit_nearest,
    .token = join_token,
    .explain = explain_nearest,
};

/* ---- keys ---- */

/* Columns that have to be equal come first, as one. */
static dk_status add_groups(struct merge *merge, const dk_merge_asof_options *options,
                            dk_error *err)
{
    dk_names left = options->by.count ? options->by : options->left_by;
    dk_names right = options->by.count ? options->by : options->right_by;
    if (options->by.count && (options->left_by.count || options->right_by.count))
        return error_set(err, DK_EINVAL, "Can only pass by OR left_by and right_by");
    if (left.count != right.count)
        return error_set(err, DK_EINVAL, "left_by and right_by must be the same length");
    for (size_t i = 0; i < left.count; i++)
        DK_TRY(merge_add_key(merge, left.names[i], right.names[i], err));
    if (!left.count)
        return DK_OK;
    DK_TRY(merge_compare_keys(merge, err));
    for (int side = 0; side < 2; side++)
        merge->front[side][0] = merge->compared[side];
    merge->nfront = 1;
    return DK_OK;
}

/* Integers are searched as int64, so a greater uint64 is an error; floats as float64. Logical types
 * are searched as the integers that they are stored as. */
static bool searched_type(dk_type left, dk_type right, dk_type *out)
{
    if (type_is_logical(left) || type_is_logical(right)) {
        *out = type_without_arrow(logical_common_type(left, right));
        return *out != DK_TYPE_COUNT && type_base(*out) != DK_TEXT;
    }
    left = type_is_nullable(left) ? type_plain(left) : left;
    right = type_is_nullable(right) ? type_plain(right) : right;
    if (type_is_number(left) && type_is_number(right)) {
        *out = type_is_integer(left) && type_is_integer(right) ? DK_INT64 : DK_FLOAT64;
        return true;
    }
    *out = type_of_times(left, right);
    return times_are_alike(left, right);
}

static dk_status add_search(struct merge *merge, const dk_merge_asof_options *options,
                            dk_type *type, dk_error *err)
{
    const char *left = options->on ? options->on : options->left_on;
    const char *right = options->on ? options->on : options->right_on;
    if (!left == !options->left_index || !right == !options->right_index ||
        (options->on && (options->left_on || options->right_on)))
        return error_set(
            err, DK_EINVAL,
            "can only asof on one key for each side: `on`, or `left_on` or `left_index`, "
            "and `right_on` or `right_index`");
    DK_TRY(merge_add_key(merge, left, right, err));
    struct merge_key *key = &merge->keys[merge->nkeys - 1];
    key->is_shared = false; /* the values of both sides differ */
    if (!searched_type(key->values[0]->type, key->values[1]->type, type))
        return error_set(err, DK_EINVAL,
                         "Incompatible merge dtype, %s and %s, both sides must have numeric dtype, "
                         "or both timestamps",
                         dk_type_name(key->values[0]->type), dk_type_name(key->values[1]->type));
    for (int side = 0; side < 2; side++)
        DK_TRY(cast_column(merge->dk, key->values[side], *type, &merge->front[side][merge->nfront],
                           err));
    merge->nfront++;
    return DK_OK;
}

/* ---- how near ---- */

/* "0min", which no step between times may be. */
static bool is_no_time(const char *text)
{
    size_t zeros = strspn(text, "0");
    return zeros && text[zeros] >= 'A';
}

static dk_status read_tolerance(const char *text, dk_type type, int64_t *out, dk_error *err)
{
    bool is_negative = false;
    uint64_t whole = 0;
    double number = 0;
    if (type_is_temporal(type_narrowed(type))) {
        DK_TRY(is_no_time(text) ? DK_OK : freq_parse(text, out, err));
        *out /= type_tick_ns(type);
        return DK_OK;
    }
    if (type_is_logical(type))
        return error_set(err, DK_ETYPE,
                         "merge_asof: keys of %s take no tolerance: filter the result by their "
                         "difference",
                         logical_type_name(type).text);
    bool is_whole = number_parse_uint64(text, strlen(text), &is_negative, &whole) && !is_negative;
    if (type == DK_INT64 && is_whole && whole <= INT64_MAX) {
        *out = (int64_t)whole;
        return DK_OK;
    }
    if (type == DK_INT64 || !number_parse_float64(text, strlen(text), &number) || !(number >= 0))
        return error_set(err, DK_EINVAL,
                         "tolerance must be a%s number that is not negative, not '%s'",
                         type == DK_INT64 ? " whole" : "", text);
    memcpy(out, &number, sizeof(number));
    return DK_OK;
}

static dk_status read_direction(const char *word, int64_t *out, dk_error *err)
{
    static const char *const words[ASOF_DIRECTIONS] = {"backward", "forward", "nearest"};
    for (int i = 0; i < ASOF_DIRECTIONS; i++) {
        if (strcmp(word ? word : "backward", words[i]) != 0)
            continue;
        *out = i;
        return DK_OK;
    }
    return error_set(err, DK_EINVAL, "direction invalid: %s: backward, forward or nearest", word);
}

/* ---- building ---- */

static dk_status prepare(struct merge *merge, const dk_merge_asof_options *options,
                         int64_t numbers[NEAREST_NUMBERS], dk_error *err)
{
    const dk_merge_options names = {.left_suffix = options->left_suffix,
                                    .right_suffix = options->right_suffix};
    dk_type type = DK_INT64;
    DK_TRY(read_direction(options->direction, &numbers[NEAREST_DIRECTION], err));
    DK_TRY(add_groups(merge, options, err));
    numbers[NEAREST_HAS_GROUPS] = merge->nfront;
    DK_TRY(add_search(merge, options, &type, err));
    if (options->tolerance)
        DK_TRY(read_tolerance(options->tolerance, type, &numbers[NEAREST_TOLERANCE], err));
    numbers[NEAREST_NO_EXACT] = options->no_exact_matches;
    numbers[NEAREST_HAS_TOLERANCE] = options->tolerance != NULL;
    return merge_find_fields(merge, &names, err);
}

static dk_frame join_nearest_rows(struct merge *merge, const dk_merge_asof_options *options)
{
    int64_t numbers[NEAREST_NUMBERS] = {0};
    dk_error err = {0};
    if (prepare(merge, options, numbers, &err) != DK_OK)
        return frame_error(merge->dk, &err);
    const struct rowset *left = merge->sides[0].expression->rows;
    bool has_labels = options->left_index || options->right_index;
    const struct regroup regroup = {
        .operator= & nearest_operator,
        .join = {.how = HOW_LEFT, .labels = has_labels ? LABELS_LEFT : LABELS_NUMBERS},
        .numbers = numbers,
        .nnumbers = NEAREST_NUMBERS,
    };
    struct rowset wanted = {
        .npartitions = left->npartitions,
        .index_type = has_labels ? left->index_type : DK_INT64,
        .index_fields = has_labels ? left->index_fields : INDEX_UNNAMED,
    };
    if (has_labels && dk_frame_divisions(merge->sides[0], &wanted.table, NULL) != DK_OK)
        return frame_nomem(merge->dk);
    return merge_join(merge, regroup, &wanted);
}

dk_frame dk_merge_asof(dk_frame left, dk_frame right, const dk_merge_asof_options *options)
{
    NEED_FRAMES(left, right);
    struct merge merge = {.dk = left.dk, .sides = {left, right}, .how = HOW_LEFT};
    building_begin(left.dk);
    if (left.expression->error || right.expression->error)
        return hand_out(left.expression->error ? left : right);
    if (left.expression->shape != SHAPE_FRAME || right.expression->shape != SHAPE_FRAME)
        return hand_out(frame_fail(left.dk, DK_EINVAL, "merge_asof: needs two frames"));
    arena_init(&merge.arena, left.dk->memory);
    dk_frame joined = join_nearest_rows(&merge, options);
    arena_deinit(&merge.arena);
    return hand_out_from((dk_frame[]){left, right}, 2, joined);
}
