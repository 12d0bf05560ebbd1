#include "frame/expr/versions.h"

#include <string.h>

#include <cdask/snapshot.h>

#include "column/kernels/strings/words.h"
#include "frame/expr/build.h"
#include "frame/expr/unset.h"
#include "frame/ops/operator.h"
#include "frame/optimize/node_map.h"
#include "frame/persisted.h"
#include "io/parquet.h"
#include "io/parquet/snapshot.h"
#include "io/table.h"

#define DECLARED_VERSIONS "cdask.versions"

/* ---- sources ---- */

static size_t line_nbytes(const char *bytes, size_t nbytes)
{
    const char *end = memchr(bytes, '\n', nbytes);
    return end ? (size_t)(end - bytes) : nbytes;
}

static bool has_line(const struct text *text, const char *line, size_t nbytes)
{
    for (size_t at = 0, n = 0; at < text->length; at += n + 1) {
        n = line_nbytes(text->data + at, text->length - at);
        if (n == nbytes && memcmp(text->data + at, line, n) == 0)
            return true;
    }
    return false;
}

static void add_lines(struct text *out, const char *lines, size_t nbytes)
{
    for (size_t at = 0, n = 0; at < nbytes; at += n + 1) {
        n = line_nbytes(lines + at, nbytes - at);
        if (n && !has_line(out, lines + at, n)) {
            text_append(out, lines + at, n);
            text_putc(out, '\n');
        }
    }
}

static void add_source(struct text *out, const struct source *source)
{
    const char *lines =
        source->type == &parquet_files ? snapshot_version(source) : persisted_versions(source);
    if (lines)
        add_lines(out, lines, strlen(lines));
    const dk_table *table = table_of_source(source);
    for (int32_t i = 0; table && table->nrows && i < table->ncolumns; i++) {
        const struct view *view = &table->columns[i]->view;
        if (view->type == DK_TEXT && table->names[i] &&
            strcmp(table->names[i], DECLARED_VERSIONS) == 0) {
            const struct word declared = word_at(view, 0);
            add_lines(out, declared.bytes, declared.nbytes);
        }
    }
}

static void add_argument(struct text *out, dk_value argument)
{
    size_t nbytes = 0, nhead = strlen(DECLARED_VERSIONS "\n");
    const char *lines = argument.kind == DK_KIND_TEXT ? dk_value_data(argument, &nbytes) : NULL;
    if (lines && nbytes > nhead && memcmp(lines, DECLARED_VERSIONS "\n", nhead) == 0)
        add_lines(out, lines + nhead, nbytes - nhead);
}

/* ---- the DAG, with its columns: a scalar of other rows is reached only through these ---- */

struct walk {
    struct node_map seen;
    struct vector pending; /* of struct visit; chains of delayed calls are too long to recurse */
    struct text *out;
};

struct visit {
    dk_status (*expand)(struct walk *walk, const void *node);
    const void *node;
};

static dk_status expand_frame(struct walk *walk, const void *node);
static dk_status expand_rows(struct walk *walk, const void *node);

static dk_status reach(struct walk *walk, dk_status (*expand)(struct walk *, const void *),
                       const void *node)
{
    if (!node || node_map_get(&walk->seen, node, 0))
        return DK_OK;
    DK_TRY(node_map_put(&walk->seen, node, 0, node));
    return vector_append(&walk->pending, &(struct visit){expand, node}, 1);
}

static dk_status reach_arguments(struct walk *walk, const struct call *call)
{
    for (size_t i = 0; call && i < call->nargs; i++) {
        add_argument(walk->out, call->args[i]);
        DK_TRY(reach(walk, expand_frame, value_lazy(call->args[i]))); /* a list of delayed calls */
    }
    for (size_t i = 0; call && i < call->nlazy; i++)
        DK_TRY(reach(walk, expand_frame, call->lazy[i]));
    return DK_OK;
}

static dk_status expand_column(struct walk *walk, const void *node)
{
    const struct col *column = node;
    for (int32_t i = 0; i < column->ninputs; i++)
        DK_TRY(reach(walk, expand_column, column->inputs[i]));
    DK_TRY(reach(walk, expand_column, column->a));
    return reach(walk, expand_rows, column->rows);
}

static dk_status expand_rows(struct walk *walk, const void *node)
{
    const struct rowset *rows = node;
    if (rows->kind == ROWS_SOURCE)
        add_source(walk->out, rows->source);
    for (int32_t i = 0; rows->regroup && i < rows->regroup->ninputs; i++)
        DK_TRY(reach(walk, expand_frame, rows->regroup->inputs[i]));
    DK_TRY(reach(walk, expand_rows, rows->left));
    DK_TRY(reach(walk, expand_rows, rows->right));
    DK_TRY(reach(walk, expand_column, rows->column));
    return reach_arguments(walk, rows->call);
}

static dk_status expand_frame(struct walk *walk, const void *node)
{
    const struct dk_expression *frame = node;
    for (int32_t i = 0; i < frame->ncolumns; i++)
        DK_TRY(reach(walk, expand_column, frame->columns[i]));
    DK_TRY(reach(walk, expand_column, frame->key));
    DK_TRY(reach(walk, expand_rows, frame->rows));
    return reach_arguments(walk, frame->call);
}

dk_status versions_list(dk_frame frame, struct text *out)
{
    struct walk walk = {.out = out};
    node_map_init(&walk.seen, frame.dk->memory);
    vector_init(&walk.pending, frame.dk->memory, sizeof(struct visit));
    dk_status status = expand_frame(&walk, frame.expression);
    while (status == DK_OK && walk.pending.count) {
        struct visit next = ((const struct visit *)walk.pending.data)[--walk.pending.count];
        status = next.expand(&walk, next.node);
    }
    vector_deinit(&walk.pending);
    node_map_deinit(&walk.seen);
    return status == DK_OK ? text_status(out) : status;
}

dk_status dk_frame_versions(dk_frame frame, char **out, dk_error *err)
{
    DK_TRY(frame_check(frame, err));
    if (!out)
        return error_set(err, DK_EINVAL, "frame_versions: `out` is NULL");
    struct text text;
    text_init(&text, frame.dk->memory);
    dk_status status = versions_list(frame, &text);
    if (status == DK_OK)
        status = text_export(&text, out);
    text_deinit(&text);
    return status == DK_OK ? DK_OK : error_nomem(err);
}
