/* The batches of a frame behind the Arrow C stream interface. */
#include <cdask/arrow_stream.h>

#include <errno.h>
#include <string.h>

#include <cdask/sorting.h>

#include "base/warnings.h"
#include "frame/batches.h"
#include "frame/expr/expression.h"
#include "frame/expr/row_numbers.h"
#include "frame/expr/unset.h"

struct arrow_stream {
    struct memory *memory;
    const dk_compute_options *options;
    struct batches batches;
    bool drops_index;
    bool has_warned;
    int64_t next_label;        /* that would continue the dropped index */
    dk_table *like;            /* has the schema; NULL: nobody has asked yet */
    struct ArrowSchema schema; /* of that */
    struct vector early;       /* dk_table *: the batches that were computed to find it */
    size_t nearly_taken;
    dk_error error; /* stays once there is one */
};

/* The table with the index that the stream has. Takes it. */
static dk_status settle_index(const struct arrow_stream *stream, dk_table *table, dk_table **out,
                              dk_error *err)
{
    struct column *index = stream->drops_index ? NULL : table_index_column(table);
    dk_status status = index || stream->drops_index
                           ? table_relabel(table, 0, table->index_fields, index, out)
                           : DK_ENOMEM;
    column_unref(index);
    dk_table_unref(table);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* Only a warning: mostly a function has filtered the rows, and their numbers are of no use. */
static void check_dropped_index(struct arrow_stream *stream, const dk_table *table)
{
    if (stream->has_warned || table_index_counts_rows(table, 0, &stream->next_label))
        return;
    stream->has_warned = true;
    warnings_tell(
        &stream->batches.frame.dk->warnings,
        "the Arrow stream has no column for the unnamed index, which was expected to count "
        "the rows, but a function or a later file gave it other values: keep them with "
        "reset_index(), or drop them with reset_index(drop=True)");
}

static dk_status compute_batch(struct arrow_stream *stream, dk_table **out)
{
    dk_compute_options options = stream->options ? *stream->options : (dk_compute_options){0};
    dk_table *table = NULL;
    options.error = &stream->error;
    *out = NULL;
    DK_TRY(batches_next(&stream->batches, &options, &table));
    if (table && stream->drops_index)
        check_dropped_index(stream, table);
    return table ? settle_index(stream, table, out, &stream->error) : DK_OK;
}

/* ---- categories ---- */

/* Column `ncolumns` is the index, which may be NULL. */
static struct column **column_at(dk_table *table, int32_t i)
{
    return i < table->ncolumns ? &table->columns[i] : &table->index;
}

static bool lacks_categories(const struct column *column)
{
    return column && column->dictionary && !column->dictionary->view.nrows;
}

static bool has_untyped_categories(dk_table *table)
{
    bool has = false;
    for (int32_t i = 0; i <= table->ncolumns; i++)
        has |= lacks_categories(*column_at(table, i));
    return has;
}

/* An empty dictionary does not tell the type of its values, so it gives way to that of `other`.
 * Nobody else has `table`. */
static dk_status borrow_categories(dk_table *table, dk_table *other, dk_error *err)
{
    for (int32_t i = 0; i <= table->ncolumns; i++) {
        struct column **column = column_at(table, i), *known = *column_at(other, i);
        if (!lacks_categories(*column) || !known || !known->dictionary)
            continue;
        struct column *typed = column_slice(*column, 0, (*column)->view.nrows);
        if (!typed)
            return error_nomem(err);
        column_unref(typed->dictionary);
        typed->dictionary = typed->view.dictionary = column_ref(known->dictionary);
        column_unref(*column);
        *column = typed;
    }
    return DK_OK;
}

/* The levels of an index get their dictionaries from its rows. */
static dk_status find_category_levels(dk_frame frame, bool *out, dk_error *err)
{
    int32_t nlevels = dk_frame_index_nlevels(frame);
    dk_status status = DK_OK;
    for (int32_t i = 0; nlevels > 1 && i < nlevels && status == DK_OK; i++) {
        dk_frame level = dk_index_level(frame, i);
        status = frame_check(level, err);
        *out |= status == DK_OK && dk_frame_column_type(level, 0) == DK_CATEGORY;
        dk_forget(level);
    }
    return status;
}

/* Computes batches until one has shown the categories of each column. */
static dk_status learn_categories(struct arrow_stream *stream)
{
    bool needs_rows = has_untyped_categories(stream->like);
    DK_TRY(find_category_levels(stream->batches.frame, &needs_rows, &stream->error));
    while (needs_rows) {
        dk_table *table = NULL;
        DK_TRY(compute_batch(stream, &table));
        if (!table)
            return DK_OK;
        if (vector_append(&stream->early, &table, 1) != DK_OK) {
            dk_table_unref(table);
            return error_nomem(&stream->error);
        }
        DK_TRY(borrow_categories(table, stream->like, &stream->error));
        dk_table_unref(stream->like);
        stream->like = dk_table_ref(table);
        needs_rows = has_untyped_categories(table);
    }
    return DK_OK;
}

/* ---- the schema ---- */

static dk_status export_schema_of(dk_table *table, struct ArrowSchema *out, dk_error *err)
{
    struct ArrowArray array;
    DK_TRY(dk_table_to_arrow(table, out, &array, err));
    array.release(&array);
    return DK_OK;
}

static dk_status find_schema(struct arrow_stream *stream)
{
    dk_table *empty = NULL;
    if (stream->schema.release)
        return DK_OK;
    if (batches_schema(stream->batches.frame, &empty) != DK_OK)
        return error_nomem(&stream->error);
    DK_TRY(settle_index(stream, empty, &stream->like, &stream->error));
    DK_TRY(learn_categories(stream));
    return export_schema_of(stream->like, &stream->schema, &stream->error);
}

static bool have_same_types(const struct ArrowSchema *a, const struct ArrowSchema *b)
{
    bool have = strcmp(a->format, b->format) == 0 && a->n_children == b->n_children &&
                (a->dictionary && b->dictionary ? have_same_types(a->dictionary, b->dictionary)
                                                : a->dictionary == b->dictionary);
    for (int64_t i = 0; have && i < a->n_children; i++)
        have = have_same_types(a->children[i], b->children[i]);
    return have;
}

/* A consumer reads a batch by the stream's schema, so another one would be misread. */
static dk_status check_types(const struct ArrowSchema *wanted, const struct ArrowSchema *found,
                             dk_error *err)
{
    int64_t i = 0;
    if (have_same_types(wanted, found))
        return DK_OK;
    while (i + 1 < wanted->n_children && i < found->n_children &&
           have_same_types(wanted->children[i], found->children[i]))
        i++;
    return error_set(err, DK_ETYPE,
                     "column '%s' has another type in a later partition than in the schema of the "
                     "Arrow stream: convert it with astype()",
                     i < wanted->n_children ? wanted->children[i]->name : "");
}

/* ---- batches ---- */

static dk_status export_batch(struct arrow_stream *stream, dk_table *table, struct ArrowArray *out)
{
    struct ArrowSchema schema;
    DK_TRY(borrow_categories(table, stream->like, &stream->error));
    DK_TRY(dk_table_to_arrow(table, &schema, out, &stream->error));
    dk_status status = check_types(&stream->schema, &schema, &stream->error);
    schema.release(&schema);
    if (status != DK_OK)
        out->release(out);
    return status;
}

static dk_status export_next(struct arrow_stream *stream, struct ArrowArray *out)
{
    dk_table *table = NULL;
    DK_TRY(find_schema(stream));
    if (stream->nearly_taken < stream->early.count)
        table = ((dk_table **)stream->early.data)[stream->nearly_taken++];
    else
        DK_TRY(compute_batch(stream, &table));
    dk_status status = table ? export_batch(stream, table, out) : DK_OK;
    dk_table_unref(table);
    return status;
}

/* ---- the interface ---- */

static int errno_of(struct arrow_stream *stream, dk_status status)
{
    stream->error.status = status;
    if (status == DK_OK)
        return 0;
    if (stream->options && stream->options->error)
        *stream->options->error = stream->error;
    return status == DK_ENOMEM ? ENOMEM : status == DK_ECANCELED ? ECANCELED : EIO;
}

static int get_stream_schema(struct ArrowArrayStream *self, struct ArrowSchema *out)
{
    struct arrow_stream *stream = self->private_data;
    dk_status status = stream->error.status == DK_OK ? find_schema(stream) : stream->error.status;
    if (status == DK_OK)
        status = export_schema_of(stream->like, out, &stream->error);
    return errno_of(stream, status);
}

static int get_next_batch(struct ArrowArrayStream *self, struct ArrowArray *out)
{
    struct arrow_stream *stream = self->private_data;
    out->release = NULL;
    return errno_of(stream, stream->error.status == DK_OK ? export_next(stream, out)
                                                          : stream->error.status);
}

static const char *get_stream_error(struct ArrowArrayStream *self)
{
    const struct arrow_stream *stream = self->private_data;
    return stream->error.status == DK_OK ? NULL : stream->error.message;
}

static void release_stream(struct ArrowArrayStream *self)
{
    struct arrow_stream *stream = self->private_data;
    for (size_t i = stream->nearly_taken; i < stream->early.count; i++)
        dk_table_unref(((dk_table **)stream->early.data)[i]);
    vector_deinit(&stream->early);
    if (stream->schema.release)
        stream->schema.release(&stream->schema);
    dk_table_unref(stream->like);
    batches_deinit(&stream->batches);
    memory_free(stream->memory, stream, sizeof(*stream));
    self->release = NULL;
}

dk_status dk_to_arrow_stream(dk_frame frame, const dk_compute_options *options,
                             struct ArrowArrayStream *out)
{
    dk_error *err = options ? options->error : NULL;
    DK_TRY(frame_check(frame, err));
    if (!out)
        return error_set(err, DK_EINVAL, "`out` is NULL: pass a pointer for the stream");
    if (frame.expression->shape != SHAPE_FRAME && frame.expression->shape != SHAPE_SERIES)
        return error_set(err, DK_EINVAL, "only frames and series can be Arrow streams");
    struct arrow_stream *stream = memory_calloc(frame.dk->memory, sizeof(*stream));
    if (!stream)
        return error_nomem(err);
    stream->memory = frame.dk->memory;
    stream->options = options;
    stream->drops_index = index_only_counts_rows(frame);
    vector_init(&stream->early, stream->memory, sizeof(dk_table *));
    batches_init(&stream->batches, frame, stream->drops_index);
    *out = (struct ArrowArrayStream){get_stream_schema, get_next_batch, get_stream_error,
                                     release_stream, stream};
    return DK_OK;
}
