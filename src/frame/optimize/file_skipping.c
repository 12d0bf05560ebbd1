/* File skipping: a table's log has the partition values and statistics of each file. The files in
 * which no row can pass a filter leave the plan, so no task opens them. Where the partitions of the
 * scan are observed, they stay without their rows. */
#include "column/nullable.h"
#include "frame/optimize/partition_pruning.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/scan_filters.h"
#include "graph/context.h"

/* Expressions are DAGs, and are walked here as trees. */
#define PREDICATES_MAX 256
/* Longer lists of isin() are not compared with the bounds of each file. */
#define MEMBERS_MAX 1024

struct skipping {
    struct dag *dag;
    const struct rowset *scan;
    int npredicates;
};

static bool *new_marks(const struct skipping *skipping)
{
    return dag_alloc(skipping->dag, (size_t)skipping->scan->npartitions);
}

static int32_t file_of_partition(const struct skipping *skipping, int32_t partition)
{
    const struct source *source = skipping->scan->source;
    int32_t nth = 0;
    return source->type->file_of(source, partition, &nth);
}

/* ---- statistics ---- */

static void exclude_contents(const struct skipping *skipping, const struct source_statistics *known,
                             enum source_contents contents, bool *are_excluded)
{
    for (int32_t i = 0; known->contents && i < skipping->scan->npartitions; i++)
        are_excluded[i] |= known->contents[file_of_partition(skipping, i)] == contents;
}

/* Excludes the files whose bound is known, and fails the comparison with `literal`. The kernel of
 * the filter decides that, so both agree on mixed types. */
static void exclude_bounds(const struct skipping *skipping, const struct view *bounds,
                           const char *comparison, const struct view *literal, bool *are_excluded)
{
    const struct column_function *function = function_find(comparison);
    struct vec passes;
    if (!bounds)
        return;
    vec_init(&passes, skipping->dag->dk->memory, DK_BOOL);
    dk_status status =
        function->kernel(function, (const struct view *[]){bounds, literal}, 2, &passes, NULL);
    for (int32_t i = 0; status == DK_OK && i < skipping->scan->npartitions; i++) {
        int32_t file = file_of_partition(skipping, i);
        are_excluded[i] |= view_is_valid(bounds, file) && !((const uint8_t *)passes.data)[file];
    }
    vec_deinit(&passes);
    if (status == DK_ENOMEM)
        skipping->dag->status = status;
}

static void exclude_unequal(const struct skipping *skipping, const struct source_statistics *known,
                            const struct view *literal, bool *are_excluded)
{
    exclude_bounds(skipping, known->min, "le", literal, are_excluded);
    exclude_bounds(skipping, known->max, "ge", literal, are_excluded);
}

static bool are_comparable(dk_type a, dk_type b)
{
    return a == b || (type_is_integer(a) && b == DK_INT64) || times_are_alike(a, b);
}

static void exclude_nonmembers(const struct skipping *skipping,
                               const struct source_statistics *known, const struct view *members,
                               bool *are_excluded)
{
    size_t count = (size_t)skipping->scan->npartitions;
    bool *lack_all = new_marks(skipping), *lack_one = new_marks(skipping);
    if (!lack_all || !lack_one || !known->min || members->nrows > MEMBERS_MAX ||
        !are_comparable(known->min->type, members->type))
        return;
    memset(lack_all, true, count);
    for (int64_t k = 0; k < members->nrows; k++) {
        struct view member = view_slice(members, k, 1);
        memset(lack_one, false, count);
        exclude_unequal(skipping, known, &member, lack_one);
        for (size_t i = 0; i < count; i++)
            lack_all[i] &= lack_one[i];
    }
    for (size_t i = 0; i < count; i++)
        are_excluded[i] |= lack_all[i];
}

/* ---- predicates ---- */

/* False: it is no column of the scan. */
static bool find_statistics(const struct skipping *skipping, const struct col *col,
                            struct source_statistics *out)
{
    const struct source *source = skipping->scan->source;
    return col->kind == COL_SOURCE && source->type->file_statistics(source, col->number, out);
}

/* Null counts leave NaN out. */
static void exclude_by_null_test(const struct skipping *skipping, const struct col *call,
                                 bool *are_excluded)
{
    struct source_statistics known;
    if (!find_statistics(skipping, call->inputs[0], &known))
        return;
    if (is_call_of(call, FUNCTION_NOTNA))
        exclude_contents(skipping, &known, SOURCE_ONLY_NULLS, are_excluded);
    else if (is_call_of(call, FUNCTION_ISNA) && !type_is_float(type_plain(call->inputs[0]->type)))
        exclude_contents(skipping, &known, SOURCE_NO_NULLS, are_excluded);
}

static void exclude_by_comparison(const struct skipping *skipping, const struct col *call,
                                  bool *are_excluded)
{
    struct source_statistics known;
    bool is_mirrored = call->inputs[0]->kind == COL_LITERAL, drops_nulls = true;
    const struct col *literal = call->inputs[!is_mirrored];
    if (literal->kind != COL_LITERAL || view_count_missing(&literal->literal->view) ||
        !find_statistics(skipping, call->inputs[is_mirrored], &known))
        return;
    const struct view *value = &literal->literal->view;
    const struct column_function *function = call->function;
    bool is_less = (function->id == FUNCTION_LT || function->id == FUNCTION_LE) != is_mirrored;
    if (is_call_of(call, FUNCTION_ISIN) && !is_mirrored)
        exclude_nonmembers(skipping, &known, value, are_excluded);
    else if (is_call_of(call, FUNCTION_EQ) && value->nrows == 1)
        exclude_unequal(skipping, &known, value, are_excluded);
    else if (function_compares_order(function) && value->nrows == 1)
        exclude_bounds(skipping, is_less ? known.min : known.max,
                       is_mirrored ? function->mirrored : function->name, value, are_excluded);
    else
        drops_nulls = false;
    if (drops_nulls)
        exclude_contents(skipping, &known, SOURCE_ONLY_NULLS, are_excluded);
}

static void exclude_by(struct skipping *skipping, const struct col *mask, bool *are_excluded);

static void exclude_by_either(struct skipping *skipping, const struct col *const *operands,
                              bool *are_excluded)
{
    bool *by_first = new_marks(skipping), *by_second = new_marks(skipping);
    if (!by_first || !by_second)
        return;
    exclude_by(skipping, operands[0], by_first);
    exclude_by(skipping, operands[1], by_second);
    for (int32_t i = 0; i < skipping->scan->npartitions; i++)
        are_excluded[i] |= by_first[i] && by_second[i];
}

/* Marks the partitions in which `mask` is true in no row. */
static void exclude_by(struct skipping *skipping, const struct col *mask, bool *are_excluded)
{
    const struct col *const *both = predicate_operands(mask, FUNCTION_AND);
    const struct col *const *either = predicate_operands(mask, FUNCTION_OR);
    if (++skipping->npredicates > PREDICATES_MAX ||
        exclude_by_keys(skipping->dag, skipping->scan, mask, are_excluded) ||
        mask->kind != COL_CALL)
        return;
    if (both) {
        exclude_by(skipping, both[0], are_excluded);
        exclude_by(skipping, both[1], are_excluded);
    } else if (either) {
        exclude_by_either(skipping, either, are_excluded);
    } else if (is_call_of(mask, FUNCTION_MISSING_OF)) { /* which only turns some rows null */
        exclude_by(skipping, mask->inputs[0], are_excluded);
    } else if (mask->ninputs == 1) {
        exclude_by_null_test(skipping, mask, are_excluded);
    } else if (mask->ninputs == 2) {
        exclude_by_comparison(skipping, mask, are_excluded);
    }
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
    struct skipping skipping = {dag, node->rows, 0};
    struct col_list conjuncts = {0};
    scan_filters(dag, node, needs_all_rows, &conjuncts);
    bool *are_excluded = conjuncts.count ? new_marks(&skipping) : NULL;
    for (int32_t i = 0; are_excluded && i < conjuncts.count && dag->status == DK_OK; i++)
        exclude_by(&skipping, conjuncts.items[i], are_excluded);
    if (are_excluded && memchr(are_excluded, true, (size_t)node->rows->npartitions))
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
