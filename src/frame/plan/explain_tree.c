/* The optimized plan as a tree: one operator a line, its inputs indented below it. */
#include <math.h>

#include "base/redact.h"
#include "column/kernels/join/range_table.h"
#include "diagnostics/human.h"
#include "frame/ops/encoded_keys.h"
#include "frame/ops/join/join.h"
#include "frame/ops/sort/top.h"
#include "frame/optimize/required.h"
#include "frame/optimize/statistics.h"
#include "frame/plan/explain.h"
#include "frame/plan/measurements.h"

struct printer {
    struct dag dag;
    struct text *text;
    const struct measurements *measurements;
    int nshared; /* subplans with several consumers so far */
};

static void put_columns(struct text *text, const struct col *const *columns, int32_t count)
{
    for (int32_t i = 0; i < count; i++) {
        text_puts(text, i ? ", " : "");
        explain_column(text, columns[i]);
    }
}

/* A URL may have a password or a signature. */
static void put_files(struct text *text, const struct source *source)
{
    size_t begin = text->length;
    text_putc(text, ' ');
    if (source->type->describe)
        source->type->describe(source, text);
    else
        text_puts(text, source->type->path(source));
    if (!text->failed)
        text->length = begin + redact_urls(text->data + begin, text->length - begin);
}

static void put_scan(struct text *text, const struct dag_node *node)
{
    const struct source *source = node->rows->source;
    text_printf(text, "Scan %s", source->type->name);
    if (source_is_read(source) && source->type->path)
        put_files(text, source);
    text_puts(text, node->outputs.count ? ": " : "");
    put_columns(text, node->outputs.items, node->outputs.count);
}

static void put_join(struct text *text, const struct regroup *regroup)
{
    static const char *const names[HOW_COUNT] = {
        [HOW_INNER] = "inner",          [HOW_LEFT] = "left",      [HOW_RIGHT] = "right",
        [HOW_OUTER] = "outer",          [HOW_LEFT_SEMI] = "semi", [HOW_LEFT_ANTI] = "anti",
        [HOW_RIGHT_ANTI] = "right anti"};
    struct join join = join_of(regroup);
    const char *broadcast = join.inequalities ? "RangeJoin" : "HashJoin";
    text_printf(text, "%s %s on ", join.is_shuffled ? "ShuffleJoin" : broadcast, names[join.how]);
    for (int32_t i = 0; i < join.nkeys; i++) {
        text_puts(text, i ? ", " : "");
        explain_column(text, join.keys[0][i]);
        text_puts(text, !join.inequalities                      ? " = "
                        : !i && join.inequalities & RANGE_ABOVE ? " >= "
                                                                : " <= ");
        explain_column(text, join.keys[1][i]);
    }
}

static void put_sort_keys(struct text *text, const struct regroup *regroup,
                          const struct ordering *ordering)
{
    for (int32_t i = 0; i < regroup->nkeys; i++) {
        text_puts(text, i ? ", " : " by ");
        explain_column(text, regroup->inputs[0]->columns[i]);
        text_puts(text, ordering->descends[i] ? " descending" : "");
    }
}

static void put_operator(struct text *text, const struct regroup *regroup)
{
    const struct row_operator *operator= regroup->operator;
    if (operator->kind == OPERATOR_JOIN) {
        put_join(text, regroup);
    } else if (operator->kind == OPERATOR_SORT) {
        text_puts(text, "Sort");
        put_sort_keys(text, regroup, &regroup->sort.ordering);
    } else if (operator== & top_operator) {
        text_printf(text, "TopK %lld", (long long)regroup->top_k.limit);
        put_sort_keys(text, regroup, &regroup->top_k.ordering);
    } else if (operator== & encode_keys_operator) {
        text_puts(text, "EncodeKeys");
        for (size_t i = 0; i < regroup->nnumbers; i++) {
            text_puts(text, i ? ", " : " ");
            explain_column(text, regroup->inputs[0]->columns[regroup->numbers[i]]);
        }
    } else if (operator== & decode_keys_operator) {
        text_puts(text, "DecodeKeys");
    } else if (operator->kind == OPERATOR_KEY_FILTER) {
        text_puts(text, "RuntimeFilter of ");
        explain_column(text, regroup->inputs[0]->columns[0]);
    } else {
        text_puts(text, operator->kind == OPERATOR_LIMIT ? "Limit" : operator->name);
        if (operator->explain)
            operator->explain(regroup, text);
    }
}

static void put_group_key(struct text *text, const struct col *key)
{
    bool has_parts = key->kind == COL_CALL && key->function->joins_keys;
    text_puts(text, "Aggregate by ");
    put_columns(text, has_parts ? key->inputs : &key, has_parts ? key->ninputs : 1);
}

static void put_label(struct text *text, const struct dag_node *node)
{
    const struct rowset *rows = node->rows;
    switch (rows->kind) {
    case ROWS_SOURCE:
        put_scan(text, node);
        break;
    case ROWS_FILTER:
        text_puts(text, "Filter ");
        explain_column(text, rows->column);
        break;
    case ROWS_GROUP:
        put_group_key(text, rows->column);
        if (rows->aggregation.is_unordered)
            text_puts(text, ", unordered");
        if (rows->aggregation.limit)
            text_printf(text, ", top %lld", (long long)rows->aggregation.limit);
        break;
    case ROWS_REDUCE:
        text_puts(text,
                  rows->aggregation.uses_statistics ? "Aggregate using statistics" : "Aggregate");
        break;
    case ROWS_ALIGN:
        text_puts(text, "Align on the index");
        break;
    case ROWS_MAP:
        text_printf(text, "Map %s", rows->call->function->name);
        break;
    case ROWS_REGROUPED:
        put_operator(text, rows->regroup);
        break;
    }
}

static const char *role_of_input(const struct rowset *rows, int32_t input)
{
    if (operator_kind_of(rows) != OPERATOR_JOIN || join_of(rows->regroup).is_shuffled)
        return "";
    return join_of(rows->regroup).probe == input ? "probe: " : "build: ";
}

static void put_measurement(struct text *text, const struct measurement *measured)
{
    char room[HUMAN_MAX];
    if (!measured) {
        text_puts(text, "  [not run]");
        return;
    }
    text_printf(text, "  [%lld rows", (long long)measured->nrows);
    if (measured->nskipped)
        text_printf(text, ", %lld skipped", (long long)measured->nskipped);
    if (measured->nrequests) {
        text_printf(text, ", %s fetched in ", human_bytes(measured->nbytes_fetched, room));
        text_put_count(text, (uint64_t)measured->nrequests, "request");
    }
    text_printf(text, ", %s", human_duration(measured->ns, room));
    text_printf(text, ", %s]", human_bytes(measured->nbytes, room));
}

/* A shared subplan is printed once, with a number that later uses refer to. The `detail` of a node
 * that was printed points to its number. */
static void put_node(struct printer *printer, const struct rowset *rows, const char *role,
                     int depth)
{
    struct dag_node *node = dag_node_of(&printer->dag, rows);
    struct text *text = printer->text;
    int *number = node->detail;
    text_repeat(text, ' ', 2 * (size_t)depth);
    text_puts(text, role);
    if (number) {
        text_printf(text, "see [%d]\n", *number);
        return;
    }
    node->detail = number = dag_alloc(&printer->dag, sizeof(*number));
    if (!number)
        return;
    if (node->nconsumers > 1)
        text_printf(text, "[%d] ", *number = ++printer->nshared);
    put_label(text, node);
    double nrows = estimate_rows(&printer->dag, rows);
    if (!isnan(nrows))
        text_printf(text, "  (~%.0f rows)", nrows);
    if (printer->measurements)
        put_measurement(text, measurements_find(printer->measurements, rows));
    text_putc(text, '\n');
    for (int32_t i = 0; i < rowset_ninputs(rows); i++)
        put_node(printer, rowset_input(rows, i), role_of_input(rows, i), depth + 1);
}

dk_status explain_tree(dk_context *dk, struct plan_root *roots, size_t nroots,
                       const struct measurements *measurements, struct text *text)
{
    struct printer printer = {.text = text, .measurements = measurements};
    struct dag *dag = &printer.dag;
    dag_init(dag, dk, roots, nroots);
    required_analyze(dag);
    for (size_t i = 0; i < nroots && dag->status == DK_OK; i++)
        put_node(&printer, roots[i].frame->rows, "", 1);
    for (size_t i = 0; i < dag->nodes.count && dag->status == DK_OK; i++) {
        if (!dag_node_at(dag, i)->detail) /* only an expression uses it */
            put_node(&printer, dag_node_at(dag, i)->rows, "subquery: ", 1);
    }
    dk_status status = dag->status;
    dag_deinit(dag);
    return status;
}
