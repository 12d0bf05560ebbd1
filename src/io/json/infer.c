/* Names and types, from a sample. Columns that check.h finds missing or of the wrong type are
 * inferred again from all checked lines.   Source: pandas.read_json. */
#include <math.h>
#include <string.h>

#include "base/warnings.h"
#include "base/plain.h"
#include "base/utf8.h"
#include "column/kernels/temporal/zone.h"
#include "column/logical/types.h"
#include "io/csv/error.h"
#include "io/json/check.h"
#include "io/json/logical.h"
#include "io/json/nested.h"

/* What the values of a column have shown so far. */
struct seen {
    const char *name;
    size_t ntexts;
    size_t nnumbers; /* texts that are numbers included */
    size_t nwords;   /* texts that are no numbers */
    size_t nbools;
    bool has_nested;
    bool has_fraction; /* a number is not whole */
    bool has_point;    /* a number is written with a point or an exponent */
    bool has_negative;
    bool has_clear_number; /* one that is no string such as "NaN" or "inf" */
    bool is_large;         /* a whole number does not fit into int64 */
    bool is_huge;          /* nor into uint64 */
    bool is_confirmed;     /* all checked lines fit the type of the sample */
    double greatest;
    struct json_dates dates;
    struct nested_type tree; /* if the options ask for it */
};

struct inference {
    struct json_source *source;
    struct vector columns; /* struct seen */
    struct text name;
    size_t nlines;
    size_t nsampled; /* columns */
    int32_t nwhole;  /* files that are sampled or checked to their end */
    enum json_access access;
    bool finds_nested;
};

static bool is_name(const struct seen *seen, const struct text *name)
{
    return strlen(seen->name) == name->length && memcmp(seen->name, name->data, name->length) == 0;
}

/* The column of `inference->name`. `next` is where it probably is, since most lines have the same
 * names in the same order.   NULL: out of memory. */
static struct seen *find_column(struct inference *inference, size_t *next)
{
    struct vector *columns = &inference->columns;
    struct seen *all = columns->data;
    text_putc(&inference->name, '\0');
    if (inference->name.failed)
        return NULL;
    inference->name.length--;
    for (size_t i = 0; i < columns->count; i++) {
        size_t at = (*next + i) % columns->count;
        if (!is_name(&all[at], &inference->name))
            continue;
        *next = at + 1;
        return &all[at];
    }
    const char *copy = arena_strdup(&inference->source->arena, inference->name.data);
    struct seen *seen = copy ? vector_push(columns) : NULL;
    if (seen)
        seen->name = copy;
    *next = columns->count;
    return seen;
}

static void see_number(struct seen *seen, const struct json_value *value, double number)
{
    int64_t whole;
    uint64_t large;
    seen->nnumbers++;
    seen->has_clear_number |= value->kind == JSON_NUMBER || isfinite(number);
    seen->has_fraction |= !isnan(number) && number != trunc(number);
    seen->has_negative |= number < 0;
    seen->greatest = number > seen->greatest && !isinf(number) ? number : seen->greatest;
    for (uint32_t i = 0; i < value->nbytes; i++)
        seen->has_point |= value->text[i] == '.' || (value->text[i] | 0x20) == 'e';
    if (json_read_int(value, &whole))
        return;
    seen->is_large = true;
    seen->is_huge |= !json_read_uint(value, &large);
}

static void see_value(struct seen *seen, const struct json_value *value)
{
    double number;
    if (value->kind == JSON_NULL)
        return;
    seen->nbools += value->kind == JSON_TRUE || value->kind == JSON_FALSE;
    seen->ntexts += value->kind == JSON_TEXT;
    seen->has_nested |= value->kind == JSON_NESTED;
    bool is_number =
        (value->kind == JSON_NUMBER || value->kind == JSON_TEXT) && json_read_float(value, &number);
    json_dates_see(&seen->dates, value, is_number ? &number : NULL);
    if (is_number)
        see_number(seen, value, number);
    else
        seen->nwords += value->kind == JSON_TEXT;
}

_Static_assert(NESTED_DEPTH_MAX == 60, "a message names it");

/* An invalid line has a fault afterwards.   Errors: DK_ENOMEM. */
static dk_status see_line(void *self, struct json_line *line)
{
    struct inference *inference = self;
    struct json_value name, value;
    size_t next = 0;
    inference->nlines++;
    while (!line->fault && json_line_next(line, &name, &value)) {
        inference->name.length = 0;
        if (!json_unescape(&name, &inference->name))
            line->fault = "the preceding name has an invalid JSON escape";
        else if (inference->name.length &&
                 memchr(inference->name.data, '\0', inference->name.length))
            line->fault =
                "the preceding name contains a NUL character, which a column name cannot have";
        else if (!text_is_utf8(inference->name.data, inference->name.length))
            line->fault = "the name before this is not a valid UTF-8 string";
        if (line->fault)
            break;
        struct seen *seen = find_column(inference, &next);
        if (!seen)
            return DK_ENOMEM;
        if (seen->is_confirmed)
            continue;
        see_value(seen, &value);
        dk_status status = inference->finds_nested
                               ? json_see_nested(&inference->source->arena, &seen->tree, &value)
                               : DK_OK;
        if (status == DK_ENOMEM)
            return status;
        if (status != DK_OK)
            line->fault = status == DK_ENOTSUP
                              ? "the value before this is nested more than 60 levels deep: read it "
                                "as a string"
                              : "the array or object before this is not valid JSON";
    }
    return inference->name.failed ? DK_ENOMEM : DK_OK;
}

static dk_status see_sampled_line(struct inference *inference, const struct csv_file *file,
                                  const struct json_reader *reader, struct json_line *line,
                                  dk_error *err)
{
    if (see_line(inference, line) != DK_OK)
        return error_nomem(err);
    if (!line->fault)
        return DK_OK;
    return csv_error_at(err, DK_EPARSE, inference->source->files, file,
                        json_reader_offset(reader, line->at), "%s", line->fault);
}

static dk_status see_file(struct inference *inference, int32_t number, int64_t sample,
                          dk_error *err)
{
    const struct csv_source *files = inference->source->files;
    const struct csv_file *file = &files->files[number];
    struct json_reader reader;
    struct json_line line;
    DK_TRY(json_reader_open(&reader, files, file, 0, INT64_MAX, err));
    dk_status status = DK_OK;
    bool has_more = true;
    while (status == DK_OK && has_more && reader.offset + (int64_t)reader.at < sample) {
        has_more = json_reader_next(&reader, &line);
        if (has_more) {
            status = see_sampled_line(inference, file, &reader, &line, err);
        } else if (!reader.at_end) {
            status = json_reader_fill(&reader, err);
            has_more = true;
        }
    }
    enum json_access access = file->remote                        ? JSON_REMOTE
                              : csv_input_is_plain(&reader.input) ? JSON_PLAIN
                                                                  : JSON_COMPRESSED;
    inference->access = access > inference->access ? access : inference->access;
    inference->nwhole += !has_more;
    json_reader_close(&reader);
    return status;
}

/* ---- types ---- */

/* pandas looks for dates in columns of these names only. */
static bool is_name_of_dates(const char *name)
{
    return plain_ends_with(name, strlen(name), "_at") ||
           plain_ends_with(name, strlen(name), "_time") ||
           (strlen(name) >= 9 && plain_same_n(name, 9, "timestamp")) ||
           plain_same(name, "modified") || plain_same(name, "date") || plain_same(name, "datetime");
}

/* Seconds, milliseconds and so on: the first unit in which all are dates before 2262. */
static int64_t unit_of(double greatest)
{
    int64_t unit_ns = 1000000000;
    while (unit_ns > 1 && greatest * (double)unit_ns >= (double)INT64_MAX)
        unit_ns /= 1000;
    return unit_ns;
}

/* Dates that all tell the same offset from UTC have its zone. Others have no type in common and are
 * text, as in pandas. */
static dk_type type_of_dates(const struct json_dates *seen, dk_type date_type)
{
    dk_type type = date_type ? date_type : DK_TIMESTAMP;
    int32_t zone = seen->has_offset ? zone_of_offset(seen->ahead) : 0;
    if (!seen->has_offset)
        return type;
    return zone && !seen->lacks_offset && !seen->offset_varies
               ? time_type(DK_TIMESTAMP, type_unit(type), zone)
               : DK_TEXT;
}

static void choose_type(struct json_column *column, const struct seen *seen, dk_type date_type)
{
    size_t nvalues = seen->nbools + seen->nnumbers;
    bool has_words = seen->has_nested || seen->nwords;
    column->type = seen->has_point || seen->is_huge || !nvalues ? DK_FLOAT64 : DK_INT64;
    if (seen->is_large && column->type == DK_INT64)
        column->type = seen->has_negative ? DK_FLOAT64 : DK_UINT64;
    if (seen->nbools && !seen->nnumbers)
        column->type = DK_BOOL;
    if (has_words)
        column->type = DK_TEXT;
    const struct json_dates *dates = &seen->dates;
    column->unit_ns = json_dates_have_epochs(dates) ? unit_of(seen->greatest) : 0;
    column->orders = json_dates_orders(dates);
    if (!is_name_of_dates(column->name) || !json_dates_are_all(dates) ||
        json_dates_have_both_orders(dates) || (dates->has_far && !type_is_wide(date_type)))
        return;
    bool is_fine = seen->has_fraction || dates->has_nanoseconds || column->unit_ns == 1;
    column->ahead = dates->ahead;
    column->type = type_of_dates(dates, is_fine ? DK_TIMESTAMP : type_narrowed(date_type));
}

static dk_status give_type(struct json_source *source, struct json_column *columns,
                           const dk_column_type *given, dk_error *err)
{
    if (!json_has_type(given->type))
        return error_set(
            err, DK_EINVAL,
            "dtype: JSON is read as bool, int64, uint64, float64, str, timestamps, decimals "
            "or durations; "
            "read column '%s' as one of these and convert it with astype()",
            given->name ? given->name : "(all others)");
    for (int32_t i = 0; i < source->ncolumns; i++) {
        if (given->name && strcmp(columns[i].name, given->name) != 0)
            continue;
        columns[i].type = given->type;
        columns[i].is_given = true;
        columns[i].nested = NULL;
    }
    return DK_OK;
}

static dk_status make_columns(struct json_source *source, const struct vector *seen, size_t nlines,
                              const dk_json_options *options, dk_error *err)
{
    struct seen *all = seen->data;
    const struct json_column *sampled = source->columns;
    struct json_column *columns = arena_calloc(&source->arena, seen->count * sizeof(*columns));
    if (!columns)
        return error_nomem(err);
    source->columns = columns;
    source->ncolumns = (int32_t)seen->count;
    for (size_t i = 0; i < seen->count; i++) {
        columns[i].name = all[i].name;
        if (!all[i].is_confirmed)
            all[i].dates.has_nulls = all[i].dates.nvalues < nlines;
        choose_type(&columns[i], &all[i], options->date_type);
        columns[i].has_sampled_nulls =
            all[i].is_confirmed
                ? sampled[i].has_sampled_nulls
                : type_is_integer(columns[i].type) && all[i].nnumbers + all[i].nbools < nlines;
        if (nested_is_leaf(&all[i].tree))
            continue;
        columns[i].type = CONTAINER_TYPE;
        columns[i].nested = nested_type_name(&source->arena, &all[i].tree, 0);
        if (!columns[i].nested)
            return error_nomem(err);
    }
    /* Types for all others come first, so that those with a name count. */
    for (int named = 0; named < 2; named++)
        for (size_t i = 0; i < options->ndtype; i++)
            if ((options->dtype[i].name != NULL) == named)
                DK_TRY(give_type(source, columns, &options->dtype[i], err));
    for (size_t i = 0; i < seen->count; i++)
        json_widen(&columns[i], all[i].dates.has_far || type_is_wide(options->date_type),
                   all[i].greatest);
    return DK_OK;
}

/* ---- beyond the sample ---- */

enum {
    LATE_KEYS_MAX = 1024
}; /* more are rather values, such as ids, and each makes lookups slower */

static dk_status see_late_line(void *self, struct json_line *line)
{
    struct inference *inference = self;
    bool has_room = inference->columns.count < inference->nsampled + LATE_KEYS_MAX;
    return has_room ? see_line(self, line) : DK_ENOTSUP;
}

static void note_late_strings(const struct inference *inference, const struct json_column *sampled)
{
    const struct json_source *source = inference->source;
    const struct seen *all = inference->columns.data;
    for (size_t i = 0; i < inference->nsampled; i++) {
        size_t nquoted = all[i].ntexts - all[i].nwords;
        if (sampled[i].type == DK_TEXT || source->columns[i].type != DK_TEXT ||
            all[i].nnumbers + all[i].nbools <= nquoted)
            continue;
        if (sampled[i].type == DK_BOOL || sampled[i].type == DK_FLOAT64 ||
            type_is_integer(sampled[i].type))
            source->columns[i].numbers = &sampled[i];
        warnings_tell(source->files->warnings,
                      "column '%s' has %s in the sample and other values later, so all are "
                      "read as strings: convert them, or pass dtype= for it",
                      all[i].name, dk_type_name(sampled[i].type));
    }
}

static dk_status see_checked_lines(struct inference *inference, struct json_check *check,
                                   int64_t sample)
{
    struct seen *all = inference->columns.data;
    size_t count = inference->nsampled = inference->columns.count;
    for (size_t i = 0; i < count; i++) {
        const struct json_column *column = &inference->source->columns[i];
        bool is_empty = !all[i].nnumbers && !all[i].nbools && !all[i].ntexts && !all[i].has_nested;
        check->columns[i].tree = &all[i].tree;
        check->columns[i].fits_only_null = is_empty && is_name_of_dates(all[i].name);
        check->columns[i].fits_only_words =
            all[i].nnumbers && !all[i].has_clear_number && !json_has_times(column);
        bool may_be_dates =
            json_has_times(column) ||
            (column->type == DK_INT64 && !column->is_given && is_name_of_dates(column->name));
        if (may_be_dates && json_dates_are_open(&all[i].dates))
            check->columns[i].dates = &all[i].dates;
    }
    DK_TRY(json_check_run(check, inference->access, sample));
    for (size_t i = 0; i < count; i++)
        all[i].is_confirmed = !check->columns[i].has_misfit;
    const struct json_range *ranges = check->ranges.data;
    for (size_t i = 0; check->has_failed && i < check->ranges.count; i++)
        DK_TRY(json_range_visit(inference->source->files, &ranges[i], see_late_line, inference));
    return DK_OK;
}

static dk_status correct_columns(struct inference *inference, const dk_json_options *options,
                                 int64_t sample, dk_error *err)
{
    struct json_source *source = inference->source;
    size_t nbytes = inference->columns.count * sizeof(struct json_checked_column);
    struct json_check check = {.source = source, .columns = memory_calloc(source->memory, nbytes)};
    vector_init(&check.ranges, source->memory, sizeof(struct json_range));
    dk_status status = check.columns ? see_checked_lines(inference, &check, sample) : DK_ENOMEM;
    vector_deinit(&check.ranges);
    memory_free(source->memory, check.columns, nbytes);
    if (status != DK_OK)
        return status == DK_ENOMEM ? error_nomem(err)
                                   : error_set(err, status, "read_json was cancelled");
    if (check.is_complete)
        inference->nwhole = source->files->nfiles;
    if (!check.has_failed)
        return DK_OK;
    const struct json_column *sampled = source->columns; /* they stay in the arena */
    DK_TRY(make_columns(source, &inference->columns, inference->nlines, options, err));
    note_late_strings(inference, sampled);
    return DK_OK;
}

/* Without other numbers, "INF" may be a log level, and "ERR" may follow in unchecked lines. Any
 * string may follow empty ones. */
static void keep_words_as_strings(const struct inference *inference)
{
    const struct seen *all = inference->columns.data;
    for (int32_t i = 0; i < inference->source->ncolumns; i++) {
        struct json_column *column = &inference->source->columns[i];
        bool is_doubtful = column->type == DK_FLOAT64
                               ? all[i].nnumbers && !all[i].has_clear_number
                               : json_has_times(column) && json_dates_are_blank(&all[i].dates);
        if (is_doubtful && !column->is_given)
            column->type = DK_TEXT;
    }
}

static bool has_loose_dates(const struct inference *inference)
{
    const struct seen *all = inference->columns.data;
    for (int32_t i = 0; i < inference->source->ncolumns; i++) {
        const struct json_column *column = &inference->source->columns[i];
        if (json_has_times(column) && !column->is_given && !json_dates_are_standard(&all[i].dates))
            return true;
    }
    return false;
}

static void warn_of_orders(const struct inference *inference)
{
    const struct json_source *source = inference->source;
    const struct seen *all = inference->columns.data;
    for (int32_t i = 0; i < source->ncolumns; i++) {
        const struct json_column *column = &source->columns[i];
        const struct json_dates *dates = &all[i].dates;
        if (json_has_times(column) && json_dates_assumed(dates) &&
            inference->nwhole < source->files->nfiles)
            warnings_tell(
                source->files->warnings,
                "column '%s': the dates are read with the month first, as the sample does "
                "not tell day and month apart. Pass a larger sample=, or "
                "dtype={'%s': 'str'} and convert them with to_datetime(format=...)",
                column->name, column->name);
        if (!column->is_given && is_name_of_dates(column->name) && json_dates_are_all(dates) &&
            json_dates_have_both_orders(dates))
            warnings_tell(source->files->warnings,
                          "column '%s' is read as strings, because some of its dates have the day "
                          "first and others the month. Pass dtype={'%s': 'str'}, and convert each "
                          "kind with to_datetime(format=...)",
                          column->name, column->name);
    }
}

dk_status json_infer(struct json_source *source, const dk_json_options *options, dk_error *err)
{
    int32_t nfiles = source->files->nfiles;
    const int32_t looked_at[] = {0, nfiles / 2, nfiles - 1};
    int64_t sample = options->sample ? options->sample : JSON_DEFAULT_SAMPLE;
    struct inference inference = {.source = source, .finds_nested = options->nested != 0};
    vector_init(&inference.columns, source->memory, sizeof(struct seen));
    text_init(&inference.name, source->memory);
    dk_status status = DK_OK;
    for (int i = 0; i < 3 && status == DK_OK; i++) {
        if (i == 0 || looked_at[i] > looked_at[i - 1])
            status = see_file(&inference, looked_at[i], sample, err);
    }
    if (status == DK_OK)
        status = make_columns(source, &inference.columns, inference.nlines, options, err);
    if (status == DK_OK && sample >= JSON_DEFAULT_SAMPLE && inference.nwhole < nfiles)
        status = correct_columns(&inference, options, sample, err);
    if (status == DK_OK && inference.nwhole < nfiles) {
        keep_words_as_strings(&inference);
        source->has_unchecked_dates = has_loose_dates(&inference);
    }
    if (status == DK_OK)
        warn_of_orders(&inference);
    text_deinit(&inference.name);
    vector_deinit(&inference.columns);
    return status;
}
