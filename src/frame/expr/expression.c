/* Rowsets and column expressions. */
#include "frame/expr/expression.h"

#include <string.h>

#include "column/kernels/strings/words.h"
#include "column/table.h"
#include "frame/expr/effects.h"
#include "frame/expr/integer_keys.h"
#include "frame/expr/lineage.h"
#include "frame/expr/nulls.h"
#include "frame/expr/origins.h"
#include "frame/ops/join/join.h"
#include "frame/expr/types.h"

static int32_t larger(int32_t a, int32_t b)
{
    return a > b ? a : b;
}

static int32_t height_over(const struct rowset *rows, const struct rowset *other,
                           const struct col *column)
{
    int32_t height = rows ? rows->height : 0;
    if (other)
        height = larger(height, other->height);
    return (column ? larger(height, column->height) : height) + 1;
}

/* ---- rowsets ---- */

/* An address alone comes again when a table has gone. */
struct token table_token(const dk_table *table)
{
    const uint64_t parts[2] = {(uint64_t)(uintptr_t)table, table->serial};
    return token_of(parts, sizeof(parts));
}

struct token index_fields_token(struct index_fields fields)
{
    struct token token = token_of_text(fields.name);
    for (int32_t i = 0; i < fields.nlevels; i++) {
        const struct level *level = &fields.levels[i];
        token = token_mix(token, token_of_text(level->name));
        token = token_mix(token, token_of_text(level->parameters));
        token = token_mix(token, token_of(&level->type, sizeof(level->type)));
    }
    return token;
}

/* The divisions of regrouped rows follow from what they are made of. */
static bool has_own_table(const struct rowset *rows)
{
    return rows->table && rows->kind != ROWS_REGROUPED;
}

static struct token rowset_token(const struct rowset *rows)
{
    struct {
        struct token left, right, column, source, table, index_fields, regroup, ranked;
        uint64_t call;
        int64_t kind, npartitions, copy, is_rewritten, is_numbered;
        int64_t is_unordered, limit, descends, missing_first, keeps_first;
        int64_t values_depth, uses_statistics;
    } parts = {
        .left = rows->left ? rows->left->node.token : token_none(),
        .right = rows->right ? rows->right->node.token : token_none(),
        .column = rows->column ? rows->column->node.token : token_none(),
        .source = rows->source ? rows->source->type->token(rows->source) : token_none(),
        .index_fields = index_fields_token(rows->index_fields),
        .table = has_own_table(rows) ? table_token(rows->table) : token_none(),
        .regroup = regroup_token(rows->regroup),
        .call = rows->call ? rows->call->number : 0,
        .kind = rows->kind,
        .npartitions = rows->npartitions,
        .copy = rows->copy,
        .is_rewritten = rows->is_rewritten,
        .is_numbered = rows->is_rewritten && rows->numbered,
        .ranked = rows->ranked ? rows->ranked->node.token : token_none(),
        .is_unordered = rows->aggregation.is_unordered,
        .limit = rows->aggregation.limit,
        .values_depth = rows->values_depth,
        .descends = rows->aggregation.descends,
        .missing_first = rows->aggregation.missing_first,
        .keeps_first = rows->aggregation.keeps_first,
        .uses_statistics = rows->aggregation.uses_statistics,
    };
    struct token token = token_of(&parts, sizeof(parts));
    for (size_t i = 0; rows->call && i < rows->call->nlazy; i++)
        token = token_mix(token, rows->call->lazy[i]->node.token);
    return token;
}

/* How many passes have to be over before the columns of `frame` are there. */
static int32_t frame_depth(const struct dk_expression *frame)
{
    int32_t depth = frame->rows->depth;
    for (int32_t i = 0; i < frame->ncolumns; i++)
        depth = larger(depth, frame->columns[i]->depth);
    return depth;
}

static int32_t rowset_depth(const struct rowset *rows)
{
    int32_t depth = larger(rows->left ? rows->left->depth : 0, rows->values_depth);
    int32_t probe = join_pipelined_input(rows->regroup);
    if (probe >= 0)
        return larger(frame_depth(rows->regroup->inputs[probe]),
                      frame_depth(rows->regroup->inputs[1 - probe]) + 1);
    if (rows->right)
        depth = larger(depth, rows->right->depth);
    if (rows->column)
        depth = larger(depth, rows->column->depth);
    for (size_t i = 0; rows->call && i < rows->call->nlazy; i++)
        depth = larger(depth, frame_depth(rows->call->lazy[i]));
    for (int32_t i = 0; rows->regroup && i < rows->regroup->ninputs; i++)
        depth = larger(depth, frame_depth(rows->regroup->inputs[i]));
    return depth + (rows->kind >= ROWS_GROUP ? 1 : 0);
}

static int32_t frame_height(const struct dk_expression *frame)
{
    int32_t height = frame->rows->height;
    for (int32_t i = 0; i < frame->ncolumns; i++)
        height = larger(height, frame->columns[i]->height);
    return height;
}

static int32_t rowset_height(const struct rowset *rows)
{
    int32_t height = height_over(rows->left, rows->right, rows->column);
    for (size_t i = 0; rows->call && i < rows->call->nlazy; i++)
        height = larger(height, frame_height(rows->call->lazy[i]) + 1);
    for (int32_t i = 0; rows->regroup && i < rows->regroup->ninputs; i++)
        height = larger(height, frame_height(rows->regroup->inputs[i]) + 1);
    return height;
}

static int64_t sum_up_to_max(int64_t a, int64_t b)
{
    return a > INT64_MAX - b ? INT64_MAX : a + b;
}

/* What passes a filter is counted as if all did. Groups are few compared with their rows. */
static int64_t guess_rows(const struct rowset *rows)
{
    int64_t nrows = 0;
    switch (rows->kind) {
    case ROWS_SOURCE:
        return rows->source->type->nrows ? rows->source->type->nrows(rows->source) : 0;
    case ROWS_FILTER:
    case ROWS_MAP:
        return rows->left ? rows->left->nrows : 0;
    case ROWS_ALIGN:
        return sum_up_to_max(rows->left->nrows, rows->right->nrows);
    case ROWS_GROUP:
    case ROWS_REDUCE:
        return 0;
    case ROWS_REGROUPED:
        break;
    }
    if (rows->is_beside)
        return rows->left->nrows;
    for (int32_t i = 0; i < rows->regroup->ninputs; i++)
        nrows = sum_up_to_max(nrows, rows->regroup->inputs[i]->rows->nrows);
    if (rows->regroup->operator->kind == OPERATOR_LIMIT && rows->regroup->limit.nrows<nrows)
        return rows->regroup->limit.nrows;
    return nrows;
}

static struct node *copy_rowset(struct memory *memory, const struct node *node)
{
    const struct rowset *wanted = (const struct rowset *)node;
    size_t behind_nbytes = call_nbytes(wanted->call) + regroup_nbytes(wanted->regroup) +
                           index_fields_nbytes(wanted->index_fields);
    struct rowset *rows = node_new(memory, node, sizeof(*rows), behind_nbytes);
    if (!rows)
        return NULL;
    char *at = (char *)(rows + 1);
    rows->index_fields = index_fields_put(&at, wanted->index_fields);
    rows->call = call_put(&at, wanted->call);
    rows->regroup = regroup_put(&at, wanted->regroup);
    return &rows->node;
}

static void parts_of_rowset(struct nodes *nodes, const struct node *node, node_visit visit)
{
    const struct rowset *rows = (const struct rowset *)node;
    type_visit(nodes, rows->index_type, visit);
    if (rows->left)
        visit(nodes, &rows->left->node);
    if (rows->right)
        visit(nodes, &rows->right->node);
    if (rows->column)
        visit(nodes, &rows->column->node);
    if (rows->ranked)
        visit(nodes, &rows->ranked->node);
    for (size_t i = 0; rows->call && i < rows->call->nlazy; i++)
        visit(nodes, &rows->call->lazy[i]->node);
    for (int32_t i = 0; rows->regroup && i < rows->regroup->ninputs; i++)
        visit(nodes, &rows->regroup->inputs[i]->node);
}

static void release_rowset(const struct node *node)
{
    const struct rowset *rows = (const struct rowset *)node;
    source_unref(rows->source);
    dk_table_unref(rows->table);
    call_release(rows->call);
    regroup_release(rows->regroup);
}

static const struct node_type rowset_type = {copy_rowset, parts_of_rowset, release_rowset};

const struct rowset *rowset_intern(struct expressions *expressions, const struct rowset *wanted)
{
    struct rowset rows = *wanted;
    rows.node.type = &rowset_type;
    rows.node.token = rowset_token(wanted);
    rows.node.has_effects = call_has_effects(wanted->call);
    rows.node.count_step = rowset_count_step;
    rows.depth = rowset_depth(wanted);
    rows.height = rowset_height(wanted);
    rows.nrows = guess_rows(wanted);
    rows.index_origin = origin_of_rows(wanted);
    nulls_derive_arguments(&rows);
    bool is_new = false;
    const struct node *node = nodes_intern(&expressions->nodes, &rows.node, &is_new);
    if (!is_new)
        release_rowset(&rows.node);
    return (const struct rowset *)node;
}

const struct rowset *rowset_source(const struct rowset *rows)
{
    while (rows->kind == ROWS_FILTER)
        rows = rows->left;
    int32_t probe = join_pipelined_input(rows->regroup);
    return probe < 0 ? rows : rowset_source(rows->regroup->inputs[probe]->rows);
}

/* ---- column expressions ---- */

static struct token value_token(const struct view *view, int64_t row)
{
    size_t width = type_nbytes(view->type);
    if (view_is_null(view, row)) /* whose bytes mean nothing */
        return token_of_text("missing");
    if (view->type != DK_TEXT)
        return token_of((const char *)view->data + (size_t)row * width, width);
    struct word word = word_at(view, row);
    return token_of(word.bytes, word.nbytes);
}

static struct token literal_token(const struct column *literal)
{
    struct token token = value_token(&literal->view, 0);
    for (int64_t i = 1; i < literal->view.nrows; i++)
        token = token_mix(token, value_token(&literal->view, i));
    return token;
}

/* Of the function that it calls and what it is called with. */
static struct token call_token(const struct col *col)
{
    const char *name = col->function ? col->function->name : NULL; /* an aggregate has none */
    struct token tokens[FUNCTION_INPUTS_MAX + 1] = {token_of_text(name)};
    for (int32_t i = 0; i < col->ninputs; i++)
        tokens[i + 1] = col->inputs[i]->node.token;
    return token_of(tokens, ((size_t)col->ninputs + 1) * sizeof(*tokens));
}

static struct token col_token(const struct col *col)
{
    struct {
        struct token rows, a, call, literal;
        int64_t kind, type, number;
    } parts = {
        .rows = col->rows ? col->rows->node.token : token_none(),
        .a = col->a ? col->a->node.token : token_none(),
        .call = col->ninputs ? call_token(col) : token_none(),
        .literal = col->literal ? literal_token(col->literal) : token_none(),
        .kind = col->kind,
        .type = type_family(col->type),
        .number = col->number,
    };
    return token_of(&parts, sizeof(parts));
}

static int32_t col_depth(const struct col *col)
{
    bool is_result = col->kind == COL_AGGREGATE || col->kind == COL_SCALAR ||
                     col->kind == COL_ALIGNED || col->kind == COL_CARRIED;
    int32_t depth = col->rows ? col->rows->depth : 0;
    if (col->a)
        depth = larger(depth, col->a->depth + (is_result ? 1 : 0));
    for (int32_t i = 0; i < col->ninputs; i++)
        depth = larger(depth, col->inputs[i]->depth + (is_result ? 1 : 0));
    return depth;
}

static int32_t col_height(const struct col *col)
{
    int32_t height = height_over(col->rows, NULL, col->a);
    for (int32_t i = 0; i < col->ninputs; i++)
        height = larger(height, col->inputs[i]->height + 1);
    return height;
}

static struct node *copy_col(struct memory *memory, const struct node *wanted)
{
    const struct col *like = (const struct col *)wanted;
    size_t inputs_nbytes = (size_t)like->ninputs * sizeof(struct col *);
    struct col *col =
        node_new(memory, wanted, sizeof(*col), inputs_nbytes + node_text_nbytes(like->text));
    if (!col)
        return NULL;
    char *at = (char *)(col + 1);
    col->inputs = node_put(&at, like->inputs, inputs_nbytes);
    col->text = node_put_text(&at, like->text);
    origins_derive(col);
    col->has_none = lineage_has_none(col);
    if (col->kind != COL_SOURCE || (col->rows && col->rows->kind != ROWS_SOURCE)) {
        nulls_derive(col);
        col->integer_key = integer_key_derive(col);
    }
    return &col->node;
}

static void parts_of_col(struct nodes *nodes, const struct node *node, node_visit visit)
{
    const struct col *col = (const struct col *)node;
    type_visit(nodes, col->type, visit);
    if (col->rows)
        visit(nodes, &col->rows->node);
    if (col->a)
        visit(nodes, &col->a->node);
    for (int32_t i = 0; i < col->ninputs; i++)
        visit(nodes, &col->inputs[i]->node);
}

static void release_col(const struct node *node)
{
    column_unref(((const struct col *)node)->literal);
}

static const struct node_type col_type = {copy_col, parts_of_col, release_col};

const struct col *col_intern(struct expressions *expressions, const struct col *wanted)
{
    struct col col = *wanted;
    col.node.type = &col_type;
    col.node.token = col_token(wanted);
    if (type_number(col.type))
        col.node.token = token_mix(col.node.token, type_token(expressions, col.type));
    if (col.mark)
        col.node.token = token_mix(col.node.token, token_of(&col.mark, sizeof(col.mark)));
    col.node.has_effects = false;
    col.node.count_step = col_count_step;
    col.depth = col_depth(wanted);
    col.height = col_height(wanted);
    bool is_new = false;
    const struct node *node = nodes_intern(&expressions->nodes, &col.node, &is_new);
    if (!is_new)
        release_col(&col.node);
    return (const struct col *)node;
}

const struct col *index_column(struct expressions *expressions, const struct rowset *rows)
{
    struct col wanted = {.kind = COL_INDEX, .type = rows->index_type, .rows = rows};
    if (rows->kind == ROWS_FILTER) {
        wanted.kind = COL_TAKE;
        wanted.a = index_column(expressions, rows->left);
        if (!wanted.a)
            return NULL;
    }
    return col_intern(expressions, &wanted);
}

const struct col *size_column(struct expressions *expressions, const struct rowset *rows)
{
    struct col wanted = {.kind = COL_AGGREGATE, .type = DK_INT64, .rows = rows, .number = AGG_SIZE};
    return col_intern(expressions, &wanted);
}

const struct col *aligned_column(struct expressions *expressions, const struct rowset *rows,
                                 const struct col *column, bool left)
{
    struct col wanted = {.kind = COL_ALIGNED, .type = column->type, .rows = rows, .a = column};
    wanted.number = left ? 0 : 1;
    return col_intern(expressions, &wanted);
}
