/* Frames joined by the values of their columns, or by their labels. */
#include "frame/ops/join/merge.h"

#include <string.h>

#include "column/types/label.h"
#include "frame/expr/build.h"
#include "frame/ops/cast.h"
#include "frame/ops/date32.h"
#include "frame/ops/join/merge_levels.h"
#include "frame/ops/join/shuffle_join.h"
#include "frame/expr/unset.h"

/* ---- options ---- */

static dk_status read_how(const char *how, enum join_how *out, dk_error *err)
{
    static const char *const words[HOW_COUNT] = {
        [HOW_INNER] = "inner",          [HOW_LEFT] = "left",          [HOW_RIGHT] = "right",
        [HOW_OUTER] = "outer",          [HOW_LEFT_SEMI] = "leftsemi", [HOW_LEFT_ANTI] = "left_anti",
        [HOW_RIGHT_ANTI] = "right_anti"};
    for (int i = 0; i < HOW_COUNT; i++) {
        if (strcmp(how ? how : "inner", words[i]) != 0)
            continue;
        *out = (enum join_how)i;
        return DK_OK;
    }
    return error_set(err, DK_EINVAL,
                     "'%s' is not a valid Merge type: left, right, inner, outer, leftsemi, "
                     "left_anti, right_anti",
                     how);
}

/* Whether the keys of the left and of the right side have to be unique. */
static dk_status read_validate(const char *validate, bool once[2], dk_error *err)
{
    static const struct {
        const char *words[2];
        bool left, right;
    } known[] = {
        {{"one_to_one", "1:1"}, true, true},
        {{"one_to_many", "1:m"}, true, false},
        {{"many_to_one", "m:1"}, false, true},
        {{"many_to_many", "m:m"}, false, false},
    };
    for (size_t i = 0; validate && i < sizeof(known) / sizeof(known[0]); i++) {
        if (strcmp(validate, known[i].words[0]) != 0 && strcmp(validate, known[i].words[1]) != 0)
            continue;
        once[0] = known[i].left;
        once[1] = known[i].right;
        return DK_OK;
    }
    if (!validate)
        return DK_OK;
    return error_set(err, DK_EINVAL,
                     "\"%s\" is not a valid argument. Valid arguments are: \"1:1\", \"1:m\", "
                     "\"m:1\", \"m:m\", \"one_to_one\", \"one_to_many\", \"many_to_one\", "
                     "\"many_to_many\"",
                     validate);
}

/* ---- the rows ---- */

static bool is_right(const struct merge *merge)
{
    return merge->how == HOW_RIGHT || merge->how == HOW_RIGHT_ANTI;
}

static bool is_exchanged(const struct merge *merge, const dk_merge_options *options)
{
    return merge->how == HOW_OUTER || options->exchange;
}

/* What the rows are labelled with, and the type and the name of that. */
static enum join_labels choose_labels(const struct merge *merge, const dk_merge_options *options,
                                      struct rowset *rows)
{
    const struct rowset *left = merge->sides[0].expression->rows;
    const struct rowset *right = merge->sides[1].expression->rows;
    bool are_both = merge->keys[0].numbers[0] < 0 && merge->keys[0].numbers[1] < 0;
    *rows = (struct rowset){.index_type = DK_INT64};
    bool is_one_index = are_both && label_equal(left->index_fields.name, right->index_fields.name);
    if (!is_one_index && !options->left_index && !options->right_index)
        return LABELS_NUMBERS;
    if (!are_both) {
        const struct rowset *labelled = options->right_index ? left : right;
        rows->index_type = labelled->index_type;
        rows->index_fields = labelled->index_fields;
        return options->right_index ? LABELS_LEFT : LABELS_RIGHT;
    }
    rows->index_fields = is_right(merge) ? right->index_fields : left->index_fields;
    rows->index_type = merge->compared[0]->type;
    dk_type key_type = type_plain(merge->keys[0].values[0]->type);
    bool is_decoded = type_base(left->index_type) == DK_CATEGORY && key_type != DK_CATEGORY &&
                      key_type != DK_TEXT;
    if (merge->how == HOW_OUTER || is_decoded ||
        (type_without_categories(left->index_type) != type_without_categories(right->index_type) &&
         !types_differ_in_sign(left->index_type, right->index_type)))
        return LABELS_KEY;
    rows->index_type = is_right(merge) ? right->index_type : left->index_type;
    return is_right(merge) ? LABELS_RIGHT : LABELS_LEFT;
}

/* A side with its keys in front, as the operator wants it, and their values behind its columns. */
static dk_frame input_of(struct merge *merge, int side)
{
    dk_frame frame = merge->sides[side];
    const struct dk_expression *expression = frame.expression;
    size_t room = (size_t)(merge->nfront + expression->ncolumns + merge->nkeys);
    const struct col **columns = arena_calloc(&merge->arena, room * sizeof(*columns));
    const char **names = arena_calloc(&merge->arena, room * sizeof(*names));
    int32_t count = 0;
    if (!columns || !names)
        return frame_nomem(frame.dk);
    for (; count < merge->nfront; count++)
        columns[count] = merge->front[side][count];
    for (int32_t i = 0; i < expression->ncolumns; i++)
        columns[count++] = expression->columns[i];
    for (int32_t i = 0; i < merge->nkeys; i++)
        columns[count++] = merge->keys[i].values[side];
    for (int32_t i = 0; i < count; i++)
        names[i] = "";
    return frame_new(frame.dk, SHAPE_FRAME, expression->rows, count, names, columns);
}

static int32_t count_partitions(const struct merge *merge, const dk_merge_options *options)
{
    int32_t left = merge->sides[0].expression->rows->npartitions;
    int32_t right = merge->sides[1].expression->rows->npartitions;
    if (!is_exchanged(merge, options))
        return is_right(merge) ? right : left;
    if (options->npartitions)
        return options->npartitions;
    return left > right ? left : right;
}

/* Rows that keep their labels stay within the divisions of their side. */
static dk_status keep_divisions(const struct merge *merge, enum join_labels labels, dk_table **out)
{
    int ours = is_right(merge) ? 1 : 0;
    *out = NULL;
    if (labels != (ours ? LABELS_RIGHT : LABELS_LEFT))
        return DK_OK;
    return dk_frame_divisions(merge->sides[ours], out, NULL);
}

static dk_frame frame_of_fields(struct merge *merge, const struct rowset *rows)
{
    size_t count = (size_t)merge->nfields;
    const char **names = arena_alloc(&merge->arena, (count + 1) * sizeof(*names));
    dk_type *types = arena_alloc(&merge->arena, (count + 1) * sizeof(*types));
    if (!names || !types)
        return frame_nomem(merge->dk);
    for (size_t i = 0; i < count; i++) {
        names[i] = merge->fields[i].name;
        types[i] = merge->fields[i].type;
    }
    return frame_of_schema(merge->dk, rows, true, merge->nfields, names, types);
}

dk_frame merge_join(struct merge *merge, struct regroup regroup, struct rowset *wanted)
{
    dk_frame left = input_of(merge, 0), right = input_of(merge, 1);
    int32_t *places =
        arena_alloc(&merge->arena, ((size_t)merge->nfields + 1) * 2 * sizeof(*places));
    if (!places || left.expression->error || right.expression->error) {
        dk_table_unref(wanted->table);
        return frame_nomem(merge->dk);
    }
    for (int32_t i = 0; i < 2 * merge->nfields; i++)
        places[i] = merge->fields[i / 2].places[i % 2];
    const struct dk_expression *inputs[2] = {left.expression, right.expression};
    regroup.inputs = inputs;
    regroup.ninputs = 2;
    regroup.nkeys = merge->nfront;
    regroup.places = places;
    regroup.nplaces = 2 * merge->nfields;
    wanted->kind = ROWS_REGROUPED;
    wanted->regroup = &regroup;
    const struct rowset *rows = rowset_intern(merge->dk->expressions, wanted);
    wanted->regroup = NULL; /* it ends here */
    return rows ? regroup_with_date32(frame_of_fields(merge, rows)) : frame_nomem(merge->dk);
}

/* The exchange takes a key away, so that there have to be two. */
static dk_frame join_sides(struct merge *merge, const dk_merge_options *options, const bool once[2])
{
    bool exchanges = is_exchanged(merge, options);
    struct rowset wanted;
    enum join_labels labels = choose_labels(merge, options, &wanted);
    struct regroup regroup = {
        .operator= exchanges ? &range_shuffle_join_operator : & join_operator,
        .join = {.how = merge->how,
                 .labels = labels,
                 .is_unique = {once[0], once[1]},
                 .is_shuffled = exchanges},
    };
    for (int side = 0; side < 2; side++)
        merge->front[side][0] = merge->front[side][1] = merge->compared[side];
    merge->nfront = exchanges ? 2 : 1;
    wanted.npartitions = count_partitions(merge, options);
    if (!exchanges && keep_divisions(merge, labels, &wanted.table) != DK_OK)
        return frame_nomem(merge->dk);
    int theirs = is_right(merge) ? 0 : 1;
    if (wanted.table && /* the tasks cut the build side at these divisions */
        join_find_ranges(merge, theirs, &regroup.numbers, &regroup.nnumbers) != DK_OK) {
        dk_table_unref(wanted.table);
        return frame_nomem(merge->dk);
    }
    return merge_join(merge, regroup, &wanted);
}

/* ---- building ---- */

static dk_frame merge_sides(struct merge *merge, const dk_merge_options *options)
{
    dk_error err = {0};
    bool once[2] = {false, false}, has_untyped_levels = false;
    dk_status status = read_how(options->how, &merge->how, &err);
    if (status == DK_OK)
        status = read_validate(options->validate, once, &err);
    if (status == DK_OK && options->npartitions < 0)
        status = error_set(&err, DK_EINVAL, "merge: invalid number of partitions: %d",
                           options->npartitions);
    if (status == DK_OK)
        status = merge_find_keys(merge, options, &err);
    if (status == DK_OK)
        status = merge_compare_keys(merge, &err);
    if (status == DK_OK)
        status = merge_find_fields(merge, options, &err);
    if (status == DK_OK && options->left_index && options->right_index)
        status = merge_compare_levels(merge, &has_untyped_levels, &err);
    bool carries_indexes = has_untyped_levels && merge->how == HOW_OUTER;
    if (status == DK_OK && carries_indexes)
        status = merge_carry_indexes(merge, &err);
    if (status != DK_OK)
        return frame_error(merge->dk, &err);
    dk_frame joined = join_sides(merge, options, once);
    return carries_indexes ? merge_restore_index(joined) : joined;
}

dk_frame merge_frames(dk_frame left, dk_frame right, const dk_merge_options *options)
{
    if (left.expression->error)
        return left;
    if (right.expression->error)
        return right;
    if (left.expression->shape != SHAPE_FRAME || right.expression->shape != SHAPE_FRAME)
        return frame_fail(left.dk, DK_EINVAL, "merge: needs two frames");
    struct merge merge = {.dk = left.dk, .sides = {left, right}};
    arena_init(&merge.arena, left.dk->memory);
    dk_frame merged = merge_sides(&merge, options);
    arena_deinit(&merge.arena);
    return merged;
}

dk_frame dk_merge(dk_frame left, dk_frame right, const dk_merge_options *options)
{
    NEED_FRAMES(left, right);
    static const dk_merge_options defaults;
    building_begin(left.dk);
    return hand_out_from((dk_frame[]){left, right}, 2,
                         merge_frames(left, right, options ? options : &defaults));
}
