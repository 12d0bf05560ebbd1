/* Options. */
#include "io/csv/options.h"

#include <string.h>

#include "column/nullable.h"
#include "io/csv/cells_logical.h"
#include "io/csv/dates.h"
#include "io/csv/decode.h"
#include "io/csv/dialect.h"
#include "io/csv/option_fields.h"
#include "platform/machine.h"

#define DEFAULT_SAMPLE        (256 * 1024)
#define DEFAULT_BLOCKSIZE_MAX 64000000

bool csv_names_have(const dk_names *names, const char *name)
{
    for (size_t i = 0; i < names->count; i++)
        if (strcmp(names->names[i], name) == 0)
            return true;
    return false;
}

bool csv_options_choose(const dk_csv_options *options)
{
    return options->usecols.count || options->usecols_at.count || options->usecols_none;
}

static dk_status check_names(const dk_names *names, dk_error *err)
{
    for (size_t i = 1; i < names->count; i++) {
        dk_names before = {names->names, i};
        if (csv_names_have(&before, names->names[i]))
            return error_set(err, DK_EINVAL, "Duplicate names are not allowed: '%s'",
                             names->names[i]);
    }
    return DK_OK;
}

static dk_status check_types(const dk_csv_options *options, dk_error *err)
{
    for (size_t i = 0; i < options->ndtype; i++) {
        const dk_column_type *given = &options->dtype[i];
        const char *name = given->name ? given->name : "(all others)";
        if (!type_is_valid(given->type) && !type_is_nullable(given->type) &&
            !csv_is_converted(given->type))
            return error_set(err, DK_EINVAL, "dtype of column '%s': %d is not a valid dk_type",
                             name, (int)given->type);
    }
    return DK_OK;
}

/* What makes up numbers, or ends cells, cannot be a mark in them. */
static bool is_mark(char c)
{
    return !strchr("0123456789+-eE\"\r\n", c);
}

static dk_status check_marks(const dk_csv_options *options, dk_error *err)
{
    char decimal = options->decimal ? options->decimal : '.';
    const char *thousands = options->thousands;
    if (!is_mark(decimal) || decimal < 0)
        return error_set(err, DK_EINVAL, "decimal is '%c'; it must be a mark like '.' or ','",
                         decimal);
    if (!thousands)
        return DK_OK;
    /* One character of UTF-8: no byte behind the first one begins another. */
    size_t nbytes = strlen(thousands);
    for (size_t i = 1; i < nbytes; i++)
        if ((thousands[i] & 0xc0) != 0x80)
            nbytes = 0;
    if (nbytes == 0 || !is_mark(*thousands))
        return error_set(err, DK_EINVAL,
                         "thousands is '%s'; it must be one character that marks thousands, like "
                         "',' or '.'",
                         thousands);
    return DK_OK;
}

/* The options that say where the header and the columns are. */
static dk_status check_rows(const dk_csv_options *options, dk_error *err)
{
    if (options->skiprows < 0 || options->header_row < 0)
        return error_set(err, DK_EINVAL,
                         "skiprows and the number of the header must not be negative");
    if (options->no_header && options->header)
        return error_set(err, DK_EINVAL, "header and no_header cannot both be set");
    if (options->header_row && (options->no_header || (options->names.count && !options->header)))
        return error_set(err, DK_EINVAL, "the files have no header, so it cannot be row %lld",
                         (long long)options->header_row);
    for (size_t i = 0; i < options->usecols_at.count; i++)
        if (options->usecols_at.numbers[i] < 0 || options->usecols_at.numbers[i] >= CSV_COLUMNS_MAX)
            return error_set(err, DK_EINVAL, "usecols: there is no column %lld",
                             (long long)options->usecols_at.numbers[i]);
    return DK_OK;
}

static dk_status check_options(const dk_csv_options *options, dk_error *err)
{
    if (options->sep == '"' || options->sep == '\n' || options->sep == '\r')
        return error_set(err, DK_EINVAL, "sep cannot be a quote or a line end");
    if (options->blocksize < -1)
        return error_set(err, DK_EINVAL, "blocksize is %lld; it must be positive, 0 or -1",
                         (long long)options->blocksize);
    if (options->sample < 0)
        return error_set(err, DK_EINVAL, "sample is %lld; it must not be negative",
                         (long long)options->sample);
    DK_TRY(csv_compression_check(options->compression, err));
    if (options->na_columns.count && options->na_columns.count != options->na_values.count)
        return error_set(err, DK_EINVAL,
                         "na_columns has %zu names; it must have one for each of the %zu na_values",
                         options->na_columns.count, options->na_values.count);
    DK_TRY(check_marks(options, err));
    if ((unsigned)options->on_bad_lines > DK_BAD_LINES_WARN)
        return error_set(err, DK_EINVAL, "on_bad_lines is %d, which is not a dk_bad_lines value",
                         (int)options->on_bad_lines);
    DK_TRY(check_rows(options, err));
    if (!csv_dialect_is_plain(options))
        DK_TRY(csv_dialect_check(options, err));
    DK_TRY(check_names(&options->names, err));
    DK_TRY(csv_dates_check(options, err));
    return check_types(options, err);
}

dk_status csv_options_init(struct csv_source *source, const dk_csv_options *given, dk_error *err)
{
    dk_csv_options *options = &source->options;
    if (given)
        *options = *given;
    if (options->sep == 0)
        options->sep = ',';
    DK_TRY(check_options(options, err));
    if (options->sample == 0)
        options->sample = DEFAULT_SAMPLE;
    if (options->blocksize == 0)
        options->blocksize = csv_default_blocksize();
    if (csv_options_copy(&source->arena, options) != DK_OK)
        return error_nomem(err);
    DK_TRY(csv_charset_init(&source->charset, &source->arena, options->encoding,
                            options->encoding_errors, err));
    if (csv_words_init(&source->words, &source->arena, options, NULL) != DK_OK)
        return error_nomem(err);
    return DK_OK;
}

dk_status csv_options_words(struct csv_source *source, struct csv_column *column)
{
    column->words = &source->words;
    if (!csv_names_have(&source->options.na_columns, column->name))
        return DK_OK;
    struct csv_words *words = arena_alloc(&source->arena, sizeof(*words));
    if (!words)
        return DK_ENOMEM;
    column->words = words;
    return csv_words_init(words, &source->arena, &source->options, column->name);
}

int64_t csv_default_blocksize(void)
{
    int64_t share = machine_nbytes() / machine_ncpus() / 10;
    return share < DEFAULT_BLOCKSIZE_MAX ? share : DEFAULT_BLOCKSIZE_MAX;
}
