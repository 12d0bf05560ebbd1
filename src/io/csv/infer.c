/* Type inference. */
#include "io/csv/infer.h"

#include "column/logical/types.h"
#include "io/csv/cells_logical.h"
#include "io/csv/dates.h"
#include "io/csv/float.h"
#include "io/csv/header.h"
#include "io/csv/whole.h"

/* What a cell is that is no word for a missing value. */
static unsigned see_number(const struct csv_words *words, struct csv_slice number)
{
    int64_t whole = 0;
    double value;
    switch (csv_whole_parse(number.text, number.nbytes, &whole)) {
    case CSV_WHOLE_INT64:
        if (csv_words_has_whole(words, whole))
            return CSV_SEEN_MISSING;
        return CSV_SEEN_INT64 | (whole < 0 ? CSV_SEEN_NEGATIVE : 0U) |
               (whole > INT64_C(1) << 53 || whole < -(INT64_C(1) << 53) ? CSV_SEEN_LONG : 0U);
    case CSV_WHOLE_UINT64:
        return CSV_SEEN_UINT64;
    case CSV_WHOLE_TOO_BIG:
        return CSV_SEEN_BIG;
    case CSV_NOT_WHOLE:
        break;
    }
    if (!float_parse(number.text, number.text + number.nbytes, &value))
        return CSV_SEEN_TEXT;
    return csv_words_has_float(words, value) ? CSV_SEEN_MISSING : CSV_SEEN_FLOAT;
}

dk_status csv_see_cell(struct csv_converter *converter, struct csv_slice cell, unsigned *seen)
{
    const struct csv_words *words = converter->words;
    struct csv_slice number;
    bool flag;
    if (csv_words_is_missing(words, cell.text, cell.nbytes)) {
        *seen |= CSV_SEEN_MISSING;
        return DK_OK;
    }
    bool is_bool = csv_words_bool(words, cell.text, cell.nbytes, &flag);
    if (is_bool && words->true_words.count + words->false_words.count == 0) {
        *seen |= CSV_SEEN_BOOL;
        return DK_OK;
    }
    DK_TRY(csv_cell_number(converter, cell, &number));
    unsigned found = see_number(words, number);
    /* "1" may be a word for true: then it is a number only among numbers. */
    if (!is_bool)
        *seen |= found | CSV_SEEN_NO_BOOL;
    else
        *seen |= found == CSV_SEEN_TEXT ? CSV_SEEN_BOOL : found;
    return DK_OK;
}

dk_type csv_seen_type(unsigned seen)
{
    if (seen == 0 || seen & CSV_SEEN_TEXT)
        return DK_TEXT;
    if (seen & CSV_SEEN_BOOL)
        return seen & CSV_SEEN_NO_BOOL ? DK_TEXT : DK_BOOL;
    if (seen & CSV_SEEN_FLOAT || seen == CSV_SEEN_MISSING)
        return DK_FLOAT64;
    if (seen & CSV_SEEN_BIG)
        return DK_TEXT;
    if (seen & CSV_SEEN_UINT64)
        return seen & (CSV_SEEN_NEGATIVE | CSV_SEEN_MISSING) ? DK_TEXT : DK_UINT64;
    return seen & CSV_SEEN_MISSING && !(seen & CSV_SEEN_LONG) ? DK_FLOAT64 : DK_INT64;
}

dk_type csv_wider_type(dk_type expected, dk_type found)
{
    if (expected == found)
        return found;
    if (found == DK_UINT64 && type_is_number(expected) && !type_is_float(expected))
        return DK_UINT64;
    if (expected == DK_UINT64 || found == DK_UINT64)
        return type_is_float(expected) || type_is_float(found) ? DK_FLOAT64 : DK_TEXT;
    if (type_is_number(expected) && type_is_number(found))
        return type_is_float(expected) || type_is_float(found) ? DK_FLOAT64 : DK_INT64;
    return DK_TEXT;
}

/* The columns to infer: their positions in the file at hand, and what was seen of them so far. */
struct inference {
    struct csv_source *source;
    int32_t *columns; /* of the source */
    int32_t *fields;
    unsigned *seen;
    struct date_guess *dates; /* of the columns that are dates */
    bool *are_far;            /* of these: one lies outside the range of nanoseconds */
    int32_t count;
    int32_t *map; /* of all columns of the source */
    int64_t nrows;
};

static dk_status look_at_cells(struct csv_converter *converter, const struct csv_cells *cells,
                               unsigned *seen)
{
    for (size_t i = 0; i < cells->nrows && !(*seen & CSV_SEEN_TEXT); i++) {
        struct csv_slice slice;
        DK_TRY(csv_cell_text(converter, csv_cell_start(cells, i), csv_cell_end(cells, i), &slice));
        DK_TRY(csv_see_cell(converter, slice, seen));
    }
    return DK_OK;
}

static dk_status look_at_dates(struct inference *inference, int32_t i,
                               struct csv_converter *converter, const struct csv_cells *cells)
{
    const struct csv_column *column = &inference->source->columns[inference->columns[i]];
    struct date_guess *guess = &inference->dates[i];
    if (csv_dates_are_open(&inference->source->options, column))
        DK_TRY(csv_dates_look(column, converter, cells, guess));
    /* Digits alone, such as 24010510, are more likely another format than the year 2401. */
    if (type_unit(column->type) == UNIT_NS || (!column->date_format && !guess->form.separator))
        return DK_OK;
    return csv_find_far_date(converter, column, &guess->form, cells, &inference->are_far[i]);
}

/* Rows at a time: the cells of as many fit the scratch for trimmed ones. */
#define SAMPLE_ROWS 1024

/* `*nrows` is how many rows there were, at most `max_rows`. */
static dk_status look_at_rows(struct inference *inference, struct csv_rows *rows,
                              struct csv_converter *converter, size_t max_rows, size_t *nrows,
                              dk_error *err)
{
    uint32_t trimmed[2 * SAMPLE_ROWS];
    struct csv_batch batch;
    DK_TRY(csv_rows_next(rows, inference->fields, inference->count, max_rows, &batch, err));
    for (int32_t i = 0; i < inference->count; i++) {
        const struct csv_column *column = &inference->source->columns[inference->columns[i]];
        if (inference->fields[i] < 0)
            continue;
        converter->words = column->words;
        struct csv_cells cells =
            csv_batch_cells(rows, &batch, inference->fields, i, NULL, batch.nrows, trimmed);
        if ((type_base(column->type) == DK_TIMESTAMP
                 ? look_at_dates(inference, i, converter, &cells)
                 : look_at_cells(converter, &cells, &inference->seen[i])) != DK_OK)
            return error_nomem(err);
    }
    inference->nrows += (int64_t)batch.nrows;
    *nrows = batch.nrows;
    return DK_OK;
}

/* One row in any case, and then all that start within options.sample. */
static dk_status look_at_sample(struct inference *inference, struct csv_rows *rows,
                                struct csv_converter *converter, dk_error *err)
{
    size_t nrows;
    DK_TRY(look_at_rows(inference, rows, converter, 1, &nrows, err));
    if (!inference->source->options.infer_all)
        csv_rows_set_limit(rows, inference->source->options.sample);
    while (nrows > 0)
        DK_TRY(look_at_rows(inference, rows, converter, SAMPLE_ROWS, &nrows, err));
    return DK_OK;
}

static dk_status look_at_file(struct inference *inference, int32_t file, dk_error *err)
{
    struct csv_source *source = inference->source;
    struct csv_rows rows;
    struct csv_converter converter;
    dk_status status;
    DK_TRY(csv_rows_open(&rows, source->memory, source, &source->files[file], 0, err));
    csv_converter_init(&converter, source->memory, &source->words, DK_TEXT, false);
    csv_converter_set_charset(&converter, &rows.input.charset);
    DK_TRY_OUT(csv_header_map(&rows, inference->map, err));
    for (int32_t i = 0; i < inference->count; i++)
        inference->fields[i] = inference->map[inference->columns[i]];
    status = look_at_sample(inference, &rows, &converter, err);
out:
    csv_converter_deinit(&converter);
    csv_rows_close(&rows);
    return status;
}

/* The first, the middle and the last file; more of them as long as none had a row. */
static dk_status look_at_files(struct inference *inference, dk_error *err)
{
    int32_t nfiles = inference->source->nfiles;
    int32_t samples[3] = {0, nfiles / 2, nfiles - 1};
    if (inference->source->options.infer_all) {
        for (int32_t i = 0; i < nfiles; i++)
            DK_TRY(look_at_file(inference, i, err));
        return DK_OK;
    }
    for (int i = 0; i < 3; i++)
        if (i == 0 || samples[i] != samples[i - 1])
            DK_TRY(look_at_file(inference, samples[i], err));
    for (int32_t i = 1; i < nfiles && inference->nrows == 0; i++)
        DK_TRY(look_at_file(inference, i, err));
    return DK_OK;
}

static bool is_given_category(const struct csv_column *column)
{
    return column->origin == CSV_GIVEN && column->type == DK_CATEGORY;
}

/* The words of categories are text. In pandas those of a column of numbers are numbers, so that 1.5
 * and 1.50 are one group: here such a column has the numbers themselves. */
static void choose_category(struct csv_column *column, unsigned seen)
{
    dk_type type = csv_seen_type(seen & ~(unsigned)CSV_SEEN_MISSING);
    if (type == DK_TEXT)
        return;
    column->type = type;
    column->origin = CSV_INFERRED;
}

/* The sample may show another unit or zone than the options have, or no common one. */
static void decide_dates(const struct inference *inference, int32_t i, struct csv_column *column)
{
    const struct csv_source *source = inference->source;
    bool is_wide =
        column->logical || inference->are_far[i] || type_is_wide(source->options.date_type);
    if (csv_dates_are_open(&source->options, column))
        csv_dates_decide(source, column, &inference->dates[i]);
    if (type_is_date(type_narrowed(column->logical)) && column->type != DK_TEXT)
        return;
    dk_type wide = type_widened(column->type);
    column->logical = is_wide && type_is_wide(wide) ? wide : 0;
}

/* What was seen of a column says its type, or the form of its dates. */
static void decide(const struct inference *inference, int32_t i)
{
    struct csv_source *source = inference->source;
    struct csv_column *column = &source->columns[inference->columns[i]];
    if (type_base(column->type) == DK_TIMESTAMP) {
        decide_dates(inference, i, column);
        return;
    }
    if (column->type == DK_CATEGORY) {
        choose_category(column, inference->seen[i]);
        return;
    }
    dk_type own = csv_seen_type(inference->seen[i] & ~(unsigned)CSV_SEEN_MISSING);
    column->is_nullable = source->keeps_whole && inference->seen[i] & CSV_SEEN_MISSING &&
                          (own == DK_INT64 || own == DK_UINT64);
    column->type = column->is_nullable ? own : csv_seen_type(inference->seen[i]);
    bool is_whole = column->type == DK_INT64 || column->type == DK_UINT64;
    if (is_whole && source->options.assume_missing)
        column->type = DK_FLOAT64;
    column->has_sampled_nulls = column->type == DK_INT64 && inference->seen[i] & CSV_SEEN_MISSING;
    column->may_be_integers = column->type == DK_FLOAT64 && !(inference->seen[i] & CSV_SEEN_FLOAT);
}

dk_status csv_infer(struct csv_source *source, dk_error *err)
{
    struct inference inference = {.source = source};
    size_t ncolumns = (size_t)source->ncolumns;
    struct arena arena;
    dk_status status = DK_OK;
    arena_init(&arena, source->memory);
    inference.columns = arena_calloc(&arena, (ncolumns + 1) * sizeof *inference.columns);
    inference.fields = arena_calloc(&arena, (ncolumns + 1) * sizeof *inference.fields);
    inference.map = arena_calloc(&arena, (ncolumns + 1) * sizeof *inference.map);
    inference.seen = arena_calloc(&arena, (ncolumns + 1) * sizeof *inference.seen);
    inference.dates = arena_calloc(&arena, (ncolumns + 1) * sizeof *inference.dates);
    inference.are_far = arena_calloc(&arena, (ncolumns + 1) * sizeof *inference.are_far);
    if (!inference.are_far || !inference.columns || !inference.fields || !inference.map ||
        !inference.seen || !inference.dates) {
        status = error_nomem(err);
        goto out;
    }
    for (int32_t i = 0; i < source->ncolumns; i++)
        if (source->columns[i].origin == CSV_INFERRED || is_given_category(&source->columns[i]) ||
            type_base(source->columns[i].type) == DK_TIMESTAMP)
            inference.columns[inference.count++] = i;
    /* A first row that does not fit the header is an error even if no type is wanted. */
    DK_TRY_OUT(inference.count ? look_at_files(&inference, err) : look_at_file(&inference, 0, err));
    for (int32_t i = 0; i < inference.count; i++)
        decide(&inference, i);
out:
    arena_deinit(&arena);
    return status;
}
