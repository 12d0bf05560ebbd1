#include "io/ipc/scan.h"

#include "column/kernels/cast/cast.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/kernels/cast/unite.h"
#include "column/logical/annotation.h"
#include "column/logical/date32.h"
#include "column/logical/values.h"
#include "column/null_rows.h"
#include "column/vec.h"
#include "io/ipc/batch.h"
#include "io/ipc/prefetch.h"
#include "io/ipc/nested.h"

/* A column that is read. */
struct shown {
    const struct ipc_column *column;
    const struct ipc_field *field; /* NULL: the file does not have it */
    bool is_counted;               /* the index of a file that has it as a range */
    struct column *values;         /* of the part of the batch at hand; NULL: nobody has asked */
    struct arrow_words words;      /* of a category, */
    int32_t ndictionaries;         /* behind so many dictionaries; -1: not read */
};

struct ipc_scan {
    struct memory *memory;
    const struct ipc_plan *plan;
    const struct ipc_file *file;
    const struct ipc_contents *contents;
    struct fs_input input;
    struct shown *shown;
    int32_t ncolumns;
    struct parquet_codecs codecs;
    struct ipc_open_batch batch;
    int32_t number;   /* of the batch at hand; -1: none */
    int64_t begin;    /* its first row that the partition has, in the file, */
    int64_t end;      /* and the one behind its last */
    int64_t row;      /* the first one that was given last, */
    int64_t next;     /* and the one behind them */
    int64_t last_row; /* the one behind the partition */
    int64_t nbytes;
    struct ipc_prefetch prefetch;
};

/* ---- opening ---- */

static dk_status find_field(struct ipc_scan *scan, struct shown *shown, dk_error *err)
{
    const struct ipc_column *column = shown->column;
    const char *path = scan->file->file.path;
    shown->ndictionaries = -1;
    if (column->conflict)
        return error_set(err, DK_EPARSE, "%s belongs to files whose types differ: %s", path,
                         column->conflict);
    if (shown->is_counted || !scan->contents->nrows) /* whose types do not count */
        return DK_OK;
    const struct ipc_field *field =
        ipc_find_field(&scan->contents->schema, column->name, column->at);
    if (!field || field->type.layout == IPC_NOTHING)
        return DK_OK;
    if (column->nested) {
        shown->field = field;
        return DK_OK;
    }
    if (field->type.layout == IPC_NESTED || field->words.layout == IPC_NESTED)
        return error_set(err, DK_ENOTSUP,
                         "%s: column '%s' has nested values that are the index, or hold a union or "
                         "another type that is not supported: "
                         "choose other columns",
                         path, column->name);
    if (type_is_logical(column->type)
            ? !logical_can_cast(ipc_type_of(field), column->type)
            : unite_types(ipc_type_of(field), column->type) != column->type)
        return error_set(err, DK_EPARSE, "%s: column '%s' has %s, and not %s as in other files",
                         path, column->name, dk_type_name(ipc_type_of(field)),
                         dk_type_name(column->type));
    shown->field = field;
    return DK_OK;
}

/* The batch that has a row; the last one if there is none. */
static int32_t find_batch(const struct ipc_contents *contents, int64_t row)
{
    int32_t low = 0, high = (int32_t)contents->batches.count - 1;
    while (low < high) {
        int32_t middle = low + (high - low) / 2;
        const struct ipc_batch *batch = ipc_batch_at(contents, middle);
        if (batch->first_row + batch->nrows <= row)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static dk_status plan_prefetch(struct ipc_scan *scan)
{
    scan->prefetch = (struct ipc_prefetch){.file = scan->input.remote,
                                           .contents = scan->contents,
                                           .begin = scan->next,
                                           .end = scan->last_row};
    vector_init(&scan->prefetch.fields, scan->memory, sizeof(int32_t));
    for (int32_t i = 0; i < scan->ncolumns; i++) {
        if (!scan->shown[i].field)
            continue;
        int32_t number = (int32_t)(scan->shown[i].field - scan->contents->schema.fields);
        DK_TRY(vector_append(&scan->prefetch.fields, &number, 1));
    }
    return DK_OK;
}

static dk_status start(struct ipc_scan *scan, struct ipc_file *file,
                       const struct ipc_partition *rows, const int32_t *columns, dk_error *err)
{
    scan->file = file;
    DK_TRY(data_file_open(&file->file, &scan->input, err));
    DK_TRY(ipc_file_contents(scan->memory, file, scan->input, &scan->contents, err));
    if (rows->end > scan->contents->nrows)
        return error_set(err, DK_EIO, "%s: the file has changed", file->file.path);
    scan->next = scan->row = scan->end = rows->begin;
    scan->last_row = rows->end;
    scan->shown = memory_calloc(scan->memory, (size_t)scan->ncolumns * sizeof(*scan->shown));
    if (!scan->shown)
        return error_nomem(err);
    for (int32_t i = 0; i < scan->ncolumns; i++) {
        scan->shown[i].column = &scan->plan->columns[columns[i]];
        scan->shown[i].is_counted =
            scan->shown[i].column->at < 0 ||
            (columns[i] == scan->plan->labels && scan->file->has_range_index);
        DK_TRY(find_field(scan, &scan->shown[i], err));
    }
    return !scan->input.remote || plan_prefetch(scan) == DK_OK ? DK_OK : error_nomem(err);
}

dk_status ipc_scan_open(struct memory *memory, const struct source *self, int32_t partition,
                        const int32_t *columns, int32_t ncolumns, struct source_scan **out,
                        dk_error *err)
{
    const struct ipc_source *source = (const struct ipc_source *)self;
    (void)memory; /* that of the source */
    struct ipc_plan *plan = source->plan;
    struct ipc_scan *scan = memory_calloc(source->memory, sizeof(*scan));
    if (!scan)
        return error_nomem(err);
    int32_t first = source->file < 0 ? 0 : plan->files[source->file].first_partition;
    const struct ipc_partition *rows = &plan->partitions[first + partition];
    *scan = (struct ipc_scan){.memory = source->memory,
                              .plan = plan,
                              .input = FS_INPUT_CLOSED,
                              .ncolumns = ncolumns,
                              .codecs.memory = source->memory,
                              .number = -1};
    dk_status status = start(scan, &plan->files[rows->file], rows, columns, err);
    if (status == DK_OK)
        *out = (struct source_scan *)scan;
    else
        ipc_scan_close((struct source_scan *)scan);
    return status;
}

static void forget_values(struct ipc_scan *scan)
{
    for (int32_t i = 0; scan->shown && i < scan->ncolumns; i++) {
        column_unref(scan->shown[i].values);
        scan->shown[i].values = NULL;
    }
    ipc_batch_close(&scan->batch);
}

void ipc_scan_close(struct source_scan *self)
{
    struct ipc_scan *scan = (struct ipc_scan *)self;
    struct memory *memory = scan->memory;
    forget_values(scan);
    for (int32_t i = 0; scan->shown && i < scan->ncolumns; i++)
        arrow_words_deinit(&scan->shown[i].words);
    parquet_codecs_deinit(&scan->codecs);
    memory_free(memory, scan->shown, (size_t)scan->ncolumns * sizeof(*scan->shown));
    if (scan->prefetch.file)
        vector_deinit(&scan->prefetch.fields);
    fs_input_close(&scan->input);
    memory_free(memory, scan, sizeof(*scan));
}

int64_t ipc_scan_nbytes(const struct source_scan *self)
{
    const struct ipc_scan *scan = (const struct ipc_scan *)self;
    return scan->nbytes;
}

/* ---- rows ---- */

/* Goes on with the batch that has the next row. */
static dk_status begin_batch(struct ipc_scan *scan, dk_error *err)
{
    forget_values(scan);
    scan->number = find_batch(scan->contents, scan->next);
    const struct ipc_batch *batch = ipc_batch_at(scan->contents, scan->number);
    int64_t end = batch->first_row + batch->nrows;
    scan->begin = scan->next;
    scan->end = end < scan->last_row ? end : scan->last_row;
    ipc_prefetch_batch(&scan->prefetch, scan->number);
    DK_TRY(ipc_batch_open(&scan->batch, &scan->codecs, scan->input, &batch->block,
                          scan->file->file.path, err));
    scan->batch.first_row = batch->first_row;
    return DK_OK;
}

dk_status ipc_scan_next(struct source_scan *self, int64_t max_rows, int64_t *nrows, dk_error *err)
{
    struct ipc_scan *scan = (struct ipc_scan *)self;
    *nrows = 0;
    scan->row = scan->next;
    if (scan->next == scan->last_row)
        return DK_OK;
    if (scan->next == scan->end)
        DK_TRY(begin_batch(scan, err));
    *nrows = scan->end - scan->next < max_rows ? scan->end - scan->next : max_rows;
    scan->next += *nrows;
    return DK_OK;
}

/* ---- columns ---- */

static dk_status make_labels(const struct ipc_scan *scan, struct column **out)
{
    int64_t nrows = scan->end - scan->begin;
    struct buffer *data = buffer_new(scan->memory, (size_t)nrows * sizeof(int64_t));
    if (!data)
        return DK_ENOMEM;
    int64_t *labels = data->data;
    uint64_t first = (uint64_t)scan->file->first_label, step = (uint64_t)scan->file->label_step;
    for (int64_t i = 0; i < nrows; i++)
        labels[i] = (int64_t)(first + step * (uint64_t)(scan->begin + i));
    *out = column_new(scan->memory, DK_INT64, nrows, data, NULL, NULL, NULL);
    return *out ? DK_OK : DK_ENOMEM;
}

static dk_status make_missing(const struct ipc_scan *scan, dk_type type, struct column **out)
{
    struct vec vec;
    int64_t nrows = scan->end - scan->begin;
    vec_init(&vec, scan->memory, type_plain(type));
    dk_status status = vec_append_nulls(&vec, nrows);
    if (status == DK_OK)
        status = vec_freeze(&vec, out);
    vec_deinit(&vec);
    return status;
}

/* In a stream other words may take the place of those that there are. */
static dk_status read_words(struct ipc_scan *scan, struct shown *shown, dk_error *err)
{
    int32_t ndictionaries = ipc_batch_at(scan->contents, scan->number)->ndictionaries;
    if (shown->ndictionaries == ndictionaries)
        return DK_OK;
    arrow_words_deinit(&shown->words);
    shown->ndictionaries = -1;
    DK_TRY(ipc_words_read(&shown->words, scan->contents, shown->field, ndictionaries, &scan->codecs,
                          scan->input, scan->file->file.path, err));
    shown->ndictionaries = ndictionaries;
    return DK_OK;
}

/* Replaces the codes of a dictionary of decimals or bytes by these. */
static dk_status decode_values(struct ipc_scan *scan, struct shown *shown, dk_error *err)
{
    struct vec values;
    vec_init(&values, scan->memory, DK_TEXT);
    dk_status status = cast_from_words(&shown->values->view, &values, err);
    column_unref(shown->values);
    shown->values = NULL;
    if (status == DK_OK && (vec_freeze(&values, &shown->values) != DK_OK ||
                            column_annotate(&shown->values, ipc_type_of(shown->field)) != DK_OK))
        status = error_nomem(err);
    vec_deinit(&values);
    return status;
}

/* The first wide time that nanoseconds cannot hold; the number of rows if there is none. */
static int64_t first_far_row(const struct column *times)
{
    const int64_t *counts = times->view.data;
    int64_t limit = INT64_MAX / type_tick_ns(column_logical_type(times));
    for (int64_t row = 0; row < times->view.nrows; row++)
        if (view_is_valid(&times->view, row) && (counts[row] > limit || counts[row] < -limit))
            return row;
    return times->view.nrows;
}

static dk_status refuse_far_row(const struct ipc_scan *scan, const struct shown *shown, int64_t row,
                                dk_error *err)
{
    return error_set(err, DK_EOVERFLOW,
                     "%s: column '%s', row %lld: the timestamp is outside 1677 to 2262, which "
                     "nanoseconds cannot hold: set wide_times, or leave the column out "
                     "with columns=[...]",
                     scan->file->file.path, shown->column->name, (long long)(scan->begin + row));
}

/* Imported as the int32 that they are, the days are not copied. */
static dk_status read_date32(struct ipc_scan *scan, struct shown *shown, int64_t first,
                             int64_t nrows, dk_error *err)
{
    struct ipc_field integers = *shown->field;
    integers.type.format = "i";
    DK_TRY(ipc_batch_column(&scan->batch, &integers, NULL, first, nrows, &shown->values, err));
    scan->nbytes += nrows * (int64_t)sizeof(int32_t);
    int64_t far = shown->column->is_narrow ? date32_first_far_row(&shown->values->view) : nrows;
    return far < nrows ? refuse_far_row(scan, shown, far, err) : DK_OK;
}

/* Values of the type that the column has in all files together. */
static dk_status unite_values(struct ipc_scan *scan, struct shown *shown, dk_error *err)
{
    struct column *own = shown->values;
    const char *name = shown->column->name;
    if (column_logical_type(own) == shown->column->type)
        return DK_OK;
    if (type_is_wide(column_logical_type(own)) && !type_is_wide(shown->column->type))
        return refuse_far_row(scan, shown, first_far_row(own), err);
    shown->values = NULL;
    dk_status status = unite_cast(scan->memory, own, shown->column->type, &shown->values, err);
    column_unref(own);
    if (status != DK_OK && status != DK_ENOMEM)
        error_prefix(err, "%s: column '%s'", scan->file->file.path, name);
    return status;
}

static dk_status find_values(struct ipc_scan *scan, struct shown *shown, dk_error *err)
{
    const struct ipc_field *field = shown->field;
    if (shown->values)
        return DK_OK;
    if (shown->is_counted)
        return make_labels(scan, &shown->values) == DK_OK ? DK_OK : error_nomem(err);
    if (!field)
        return make_missing(scan, shown->column->type, &shown->values) == DK_OK ? DK_OK
                                                                                : error_nomem(err);
    const struct ipc_batch *batch = ipc_batch_at(scan->contents, scan->number);
    int64_t first = scan->begin - batch->first_row, nrows = scan->end - scan->begin;
    if (shown->column->nested)
        return ipc_nested_column(&(struct ipc_nested_batch){&scan->batch, scan->contents,
                                                            batch->ndictionaries, scan->input, err},
                                 field, shown->column, first, nrows, &shown->values);
    if (shown->column->type == DATE32_TYPE && ipc_is_date32(field))
        return read_date32(scan, shown, first, nrows, err);
    if (field->has_words)
        DK_TRY(read_words(scan, shown, err));
    struct column *values;
    DK_TRY(ipc_batch_column(&scan->batch, field, field->has_words ? &shown->words : NULL, first,
                            nrows, &values, err));
    int64_t width = field->type.width;
    scan->nbytes += nrows * width / 8;
    if (values->view.type == DK_TEXT && nrows)
        scan->nbytes += values->view.offsets[nrows] - values->view.offsets[0];
    shown->values = values;
    if (field->has_words && type_is_logical(ipc_type_of(field)))
        DK_TRY(decode_values(scan, shown, err));
    return unite_values(scan, shown, err);
}

dk_status ipc_scan_show(struct source_scan *self, int32_t first, int32_t ncolumns,
                        struct view *views, dk_error *err)
{
    struct ipc_scan *scan = (struct ipc_scan *)self;
    for (int32_t i = 0; i < ncolumns; i++) {
        struct shown *shown = &scan->shown[first + i];
        DK_TRY(find_values(scan, shown, err));
        views[i] =
            view_slice(&shown->values->view, scan->row - scan->begin, scan->next - scan->row);
    }
    return DK_OK;
}

/* Where a filter leaves no row, nothing is read. */
dk_status ipc_scan_load(struct source_scan *self, int32_t first, int32_t ncolumns,
                        const int32_t *rows, int64_t nrows, struct vec *vecs, dk_error *err)
{
    for (int32_t i = 0; i < ncolumns; i++) {
        struct view view;
        dk_status status = vec_reset(&vecs[i], 0);
        if (nrows && status == DK_OK) {
            DK_TRY(ipc_scan_show(self, first + i, 1, &view, err));
            status =
                rows ? take_rows(&view, rows, nrows, &vecs[i]) : vec_append_view(&vecs[i], &view);
        }
        if (status != DK_OK)
            return error_nomem(err);
    }
    return DK_OK;
}
