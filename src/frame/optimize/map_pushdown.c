/* Pushdown into the function of dk_map_with_pushdown(): it is told which columns are used, and
 * which rows a filter keeps. The filter stays, so the function may return more rows. */
#include <math.h>
#include <string.h>

#include <cdask/types.h>

#include "base/json_string.h"
#include "base/utf8.h"
#include "column/kernels/strings/words.h"
#include "column/logical/types.h"
#include "column/nullable.h"
#include "column/table.h"
#include "frame/optimize/predicates.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"
#include "frame/optimize/scan_filters.h"
#include "graph/context.h"
#include "graph/value.h"

/* Of the predicates and values in a request. Databases limit the parameters of a query. */
#define TERMS_MAX 900
#define DEPTH_MAX 100

struct request {
    struct text json;
    int64_t nterms;
};

/* ---- operands ---- */

/* Whether a cast keeps the order of values, and all but the last digits of large integers. */
static bool keeps_values(const struct col *cast)
{
    dk_type from = type_plain(cast->inputs[0]->type), to = type_plain(cast->type);
    if (type_is_logical(cast->type) || type_is_foreign(cast->type) || type_is_temporal(to))
        return false;
    return from == to || (type_is_number(from) && call_mobility(cast) == CALL_MOVES);
}

/* The column or the index that `col` is; NULL: it is computed. */
static const struct col *column_in(const struct col *col)
{
    while (is_call_of(col, FUNCTION_ASTYPE) && keeps_values(col))
        col = col->inputs[0];
    bool is_plain = !type_is_logical(col->type) && !type_is_foreign(col->type) &&
                    type_plain(col->type) != DK_CATEGORY;
    return is_plain && (col->kind == COL_SOURCE || col->kind == COL_INDEX) ? col : NULL;
}

/* False: it is too large. */
static bool read_integer(const struct view *values, int64_t row, long long *out)
{
    const void *at = view_slice(values, row, 1).data;
    size_t nbytes = type_nbytes(values->type);
    uint64_t bits = 0, sign = UINT64_C(1) << (8 * nbytes - 1);
    memcpy(&bits, at, nbytes);
    bool is_unsigned = type_is_unsigned(values->type) || values->type == DK_BOOL;
    *out = (long long)(is_unsigned ? bits : (bits ^ sign) - sign);
    return !is_unsigned || *out >= 0;
}

/* False: it is no UTF-8. */
static bool put_string(struct text *json, struct word string)
{
    json_put_string(json, string.bytes, string.nbytes, JSON_MINIMAL);
    return text_is_utf8(string.bytes, string.nbytes);
}

/* False: JSON has no such value. */
static bool put_value(struct text *json, const struct view *values, int64_t row)
{
    long long integer = 0;
    if (view_is_null(values, row))
        return false;
    if (values->type == DK_TEXT)
        return put_string(json, word_at(values, row));
    if (type_is_float(values->type)) {
        double number = values->type == DK_FLOAT64 ? ((const double *)values->data)[row]
                                                   : (double)((const float *)values->data)[row];
        text_printf(json, "%.17e", number);
        return isfinite(number);
    }
    bool fits = values->type != DK_CATEGORY && read_integer(values, row, &integer);
    text_printf(json, "%lld", integer);
    return fits;
}

static bool are_alike(dk_type a, dk_type b)
{
    a = type_plain(a);
    b = type_plain(b);
    return (type_is_number(a) && type_is_number(b)) || type_base(a) == type_base(b);
}

/* ---- predicates: false where there is no such form ---- */

static bool put_test(struct request *request, const char *name, const struct col *operand,
                     const struct col *literal)
{
    const struct col *column = column_in(operand);
    if (!column || (literal && (literal->kind != COL_LITERAL || type_is_logical(literal->type) ||
                                !are_alike(column->type, literal->literal->view.type))))
        return false;
    int64_t count = literal ? literal->literal->view.nrows : 0;
    bool fits = request->nterms + count <= TERMS_MAX;
    text_printf(&request->json, "[\"%s\",%d", name,
                column->kind == COL_INDEX ? -1 : (int)column->number);
    for (int64_t i = 0; fits && i < count; i++, request->nterms++) {
        text_putc(&request->json, ',');
        fits = put_value(&request->json, &literal->literal->view, i);
    }
    text_putc(&request->json, ']');
    return fits;
}

static bool put_comparison(struct request *request, const struct col *call)
{
    bool is_mirrored = call->inputs[0]->kind == COL_LITERAL;
    return is_comparison(call) &&
           put_test(request, is_mirrored ? call->function->mirrored : call->function->name,
                    call->inputs[is_mirrored], call->inputs[!is_mirrored]);
}

static void put_predicate(struct request *request, const struct col *mask, int depth);

static bool put_logic(struct request *request, const struct col *call, int depth)
{
    text_printf(&request->json, "[\"%s\"", call->function->name);
    for (int32_t i = 0; i < call->ninputs; i++) {
        text_putc(&request->json, ',');
        put_predicate(request, call->inputs[i], depth + 1);
    }
    text_putc(&request->json, ']');
    return true;
}

static bool put_mask(struct request *request, const struct col *mask, int depth)
{
    if (type_plain(mask->type) != DK_BOOL || ++request->nterms > TERMS_MAX || depth == DEPTH_MAX)
        return false;
    if (column_in(mask))
        return put_test(request, "is_true", mask, NULL);
    if (mask->kind != COL_CALL)
        return false;
    if (mask->function->only_adds_nulls)
        return put_mask(request, mask->inputs[0], depth + 1);
    if (is_call_of(mask, FUNCTION_AND) || is_call_of(mask, FUNCTION_OR) ||
        is_call_of(mask, FUNCTION_NOT))
        return put_logic(request, mask, depth);
    if (is_null_test(mask))
        return put_test(request, mask->function->name, mask->inputs[0], NULL);
    if (is_call_of(mask, FUNCTION_ISIN))
        return put_test(request, "isin", mask->inputs[0], mask->inputs[1]);
    return put_comparison(request, mask);
}

static void put_predicate(struct request *request, const struct col *mask, int depth)
{
    size_t before = request->json.length;
    if (put_mask(request, mask, depth))
        return;
    request->json.length = before;
    text_puts(&request->json, "null");
}

/* ---- the rule ---- */

static bool has_categories(const struct dag_node *node)
{
    return node->has_categories;
}

static void put_request(struct dag *dag, const struct dag_node *node, const int32_t *positions,
                        struct request *request)
{
    struct col_list conjuncts = {0};
    const char *separator = "";
    text_puts(&request->json, "{\"columns\":[");
    for (int32_t i = 0; i < node->rows->table->ncolumns; i++) {
        if (positions[i] < 0)
            continue;
        text_printf(&request->json, "%s%d", separator, (int)i);
        separator = ",";
    }
    text_puts(&request->json, "],\"filters\":[");
    scan_filters(dag, node, has_categories, &conjuncts);
    for (int32_t i = 0; i < conjuncts.count; i++) {
        text_puts(&request->json, i ? "," : "");
        put_predicate(request, conjuncts.items[i], 0);
    }
    text_puts(&request->json, "]}");
}

/* For each column its position among those that are used, or -1. */
static int32_t *find_positions(struct dag *dag, const struct dag_node *node)
{
    int32_t ncolumns = node->rows->table->ncolumns, count = 0;
    int32_t *positions = dag_alloc(dag, (size_t)ncolumns * sizeof(*positions));
    for (int32_t i = 0; positions && i < node->outputs.count; i++) {
        if (node->outputs.items[i]->kind == COL_SOURCE)
            positions[node->outputs.items[i]->number] = 1;
    }
    for (int32_t i = 0; positions && i < ncolumns; i++)
        positions[i] = positions[i] ? count++ : -1;
    return positions;
}

/* NULL: out of memory. */
static dk_table *select_meta(struct dag *dag, const dk_table *meta, const int32_t *positions)
{
    const char **names = dag_alloc(dag, (size_t)meta->ncolumns * sizeof(*names));
    struct column **columns = dag_alloc(dag, (size_t)meta->ncolumns * sizeof(*columns));
    dk_table *selected = NULL;
    int32_t count = 0;
    if (!names || !columns)
        return NULL;
    for (int32_t i = 0; i < meta->ncolumns; i++) {
        if (positions[i] < 0)
            continue;
        names[count] = meta->names[i];
        columns[count++] = meta->columns[i];
    }
    dk_status status = table_new_indexed(dag->dk->memory, meta->nrows, count, names, columns,
                                         meta->index_fields, meta->index, false, &selected);
    return status == DK_OK ? selected : NULL;
}

/* The map with `request` as its first argument, and `meta`. */
static const struct rowset *map_with(struct dag *dag, struct dag_node *node, dk_value request,
                                     dk_table *meta)
{
    struct rowset copy = *node->rows;
    struct call call = *copy.call;
    dk_value *args = dag_alloc(dag, call.nargs * sizeof(*args));
    const struct dk_expression **lazy = dag_alloc(dag, call.nlazy * sizeof(*lazy));
    for (size_t i = 0; lazy && i < call.nlazy; i++)
        lazy[i] = rewrite_input(dag, node, (int32_t)i);
    if (!args || !lazy || dag->status != DK_OK)
        return NULL;
    call.args = memcpy(args, call.args, call.nargs * sizeof(*args));
    call.lazy = lazy;
    args[0] = request;
    copy.call = &call;
    copy.left = lazy[0]->rows;
    copy.table = meta;
    return dag_rows(dag, &copy);
}

static const struct rowset *push_into_map(struct dag *dag, struct dag_node *node)
{
    const int32_t *positions = find_positions(dag, node);
    dk_table *meta = positions ? select_meta(dag, node->rows->table, positions) : NULL;
    const struct rowset *rows = NULL;
    struct request request = {0};
    dk_value value = dk_value_null();
    text_init(&request.json, dag->dk->memory);
    if (meta)
        put_request(dag, node, positions, &request);
    if (meta && !request.json.failed &&
        value_text(dag->dk->memory, request.json.data, request.json.length, &value) == DK_OK)
        rows = map_with(dag, node, value, meta);
    else
        dag->status = DK_ENOMEM;
    for (int32_t i = 0; rows && i < node->outputs.count; i++) {
        const struct col *col = node->outputs.items[i];
        rewrite_output(dag, col,
                       col->kind == COL_INDEX ? dag_index(dag, rows)
                                              : dag_output(dag, rows, positions[col->number], col));
    }
    dk_value_unref(value);
    text_deinit(&request.json);
    dk_table_unref(meta);
    return rows;
}

void rule_map_pushdown(struct dag *dag)
{
    for (size_t i = 0; i < dag->nodes.count; i++) {
        struct dag_node *node = dag_node_at(dag, i);
        const struct rowset *rows = node->rows;
        if (rows->kind == ROWS_MAP && rows->call->takes_pushdown && !rows->table->is_series)
            edit_replace(dag, node, push_into_map, NULL);
    }
}
