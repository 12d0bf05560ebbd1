/* File skipping: a table's log has the partition values and statistics of each file. The files in
 * which no row can pass a filter leave the plan, so no task opens them. Where the partitions of the
 * scan are observed, they stay without their rows. */
#include "column/nullable.h"
#include "frame/exec/mask_conditions.h"
#include "frame/optimize/partition_pruning.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/scan_filters.h"
#include "graph/context.h"
#include "io/conditions.h"

struct skipping {
    struct dag *dag;
    const struct rowset *scan;
    const struct column_function *less, *less_or_equal;
    struct vec result; /* of one comparison */
    /* The subject of the current test: */
    int32_t partition;
    int32_t file;
    struct source_statistics known;
};

/* ---- masks ---- */

static const void *input_of_col(void *self, const void *call, int32_t i)
{
    (void)self;
    return ((const struct col *)call)->inputs[i];
}

static struct mask_node describe_col(void *self, const void *node)
{
    const struct col *col = node;
    (void)self;
    if (col->kind == COL_CALL)
        return (struct mask_node){.function = col->function, .ninputs = col->ninputs};
    if (col->kind == COL_LITERAL)
        return (struct mask_node){.literal = &col->literal->view};
    if (col->kind != COL_SOURCE)
        return (struct mask_node){0};
    return (struct mask_node){.is_column = true,
                              .is_categorical = type_plain(col->type) == DK_CATEGORY,
                              .column = col->number};
}

/* Partition values are known exactly, so any mask over them is computed. */
static const struct view *excluded_by_keys(void *self, const void *node)
{
    const struct skipping *skipping = self;
    const struct col *mask = node;
    if (!mask->rows || mask->kind == COL_SCALAR || type_plain(mask->type) != DK_BOOL)
        return NULL;
    bool *are_excluded = dag_alloc(skipping->dag, (size_t)skipping->scan->npartitions);
    struct view *view = dag_alloc(skipping->dag, sizeof(*view));
    if (!are_excluded || !view ||
        !exclude_by_keys(skipping->dag, skipping->scan, mask, are_excluded))
        return NULL;
    *view =
        (struct view){.type = DK_BOOL, .nrows = skipping->scan->npartitions, .data = are_excluded};
    return view;
}

/* ---- statistics ---- */

/* The kernel of the filter compares, so both agree on mixed types. */
static bool is_outside(void *self, enum bound_side side, const struct view *value, bool or_equal)
{
    struct skipping *skipping = self;
    const struct view *bounds = side == BOUND_MIN ? skipping->known.min : skipping->known.max;
    if (!bounds || !view_is_valid(bounds, skipping->file))
        return false;
    const struct view bound = view_slice(bounds, skipping->file, 1);
    const struct view *below[] = {value, &bound}, *above[] = {&bound, value};
    const struct column_function *function = or_equal ? skipping->less_or_equal : skipping->less;
    dk_status status =
        function->kernel(function, side == BOUND_MIN ? below : above, 2, &skipping->result, NULL);
    if (status == DK_ENOMEM)
        skipping->dag->status = status;
    return status == DK_OK && *(const uint8_t *)skipping->result.data;
}

/* A partition counts as one row. */
static int64_t excluded_by_log(void *self, const struct source_condition *condition)
{
    struct skipping *skipping = self;
    const struct source *source = skipping->scan->source;
    struct source_statistics *known = &skipping->known;
    if (condition->comparison == SOURCE_PARTITIONS)
        return ((const bool *)condition->literal->data)[skipping->partition];
    source->type->file_statistics(source, condition->column, known);
    int contents = known->contents ? known->contents[skipping->file] : SOURCE_ANY_CONTENTS;
    if (condition->comparison == SOURCE_NULL) /* null counts leave NaN out */
        return contents == SOURCE_NO_NULLS &&
               !type_is_float(type_plain(source->type->column(source, condition->column, NULL)));
    struct value_bounds bounds = {.is_outside = is_outside, .self = skipping};
    if (known->min && known->min->type == DK_TEXT && view_is_valid(known->min, skipping->file))
        bounds.min_string = word_at(known->min, skipping->file);
    return contents == SOURCE_ONLY_NULLS || !condition_may_hold(condition, &bounds);
}

/* Marks the partitions in which no row passes all conjuncts. */
static void exclude_by(struct dag *dag, const struct rowset *scan, const struct col_list *conjuncts,
                       bool *are_excluded)
{
    struct source_condition conditions[MASK_VISITS_MAX];
    struct skipping skipping = {.dag = dag,
                                .scan = scan,
                                .less = function_find("lt"),
                                .less_or_equal = function_find("le")};
    struct mask_search search = {.self = &skipping,
                                 .describe = describe_col,
                                 .input = input_of_col,
                                 .excluded_partitions = excluded_by_keys,
                                 .out = conditions,
                                 .capacity = MASK_VISITS_MAX};
    for (int32_t i = 0; i < conjuncts->count && dag->status == DK_OK; i++)
        mask_add_condition(&search, conjuncts->items[i]);
    vec_init(&skipping.result, dag->dk->memory, DK_BOOL);
    for (int32_t i = 0; i < scan->npartitions && dag->status == DK_OK; i++) {
        int32_t nth = 0;
        skipping.partition = i;
        skipping.file = scan->source->type->file_of(scan->source, i, &nth);
        are_excluded[i] =
            conditions_count_excluded(conditions, search.count, excluded_by_log, &skipping) > 0;
    }
    vec_deinit(&skipping.result);
}

/* ---- the rule ---- */

static const struct rowset *skip_files(struct dag *dag, struct dag_node *node)
{
    struct rowset copy = *node->rows;
    const struct source_type *type = copy.source->type;
    copy.source = node->required & REQUIRES_PARTITIONS
                      ? type->truncate(copy.source, node->detail, 0)
                      : type->exclude(copy.source, node->detail);
    if (!copy.source) {
        dag->status = DK_ENOMEM;
        return NULL;
    }
    copy.npartitions = type->npartitions(copy.source);
    const struct rowset *rows = dag_rows(dag, &copy);
    source_unref(copy.source);
    return rows;
}

static bool needs_all_rows(const struct dag_node *node)
{
    return node->may_fail || node->has_categories;
}

static void skip_in_scan(struct dag *dag, struct dag_node *node)
{
    struct col_list conjuncts = {0};
    scan_filters(dag, node, needs_all_rows, &conjuncts);
    bool *are_excluded = conjuncts.count ? dag_alloc(dag, (size_t)node->rows->npartitions) : NULL;
    if (!are_excluded)
        return;
    exclude_by(dag, node->rows, &conjuncts, are_excluded);
    if (memchr(are_excluded, true, (size_t)node->rows->npartitions))
        edit_replace(dag, node, skip_files, are_excluded);
}

void rule_file_skipping(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        const struct source *source = node->rows->source;
        struct source_statistics none;
        if (source && source->type->file_statistics &&
            source->type->file_statistics(source, -1, &none) && node->rows->nrows)
            skip_in_scan(dag, node);
    }
}
