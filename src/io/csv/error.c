/* Messages with file and line. */
#include "io/csv/error.h"

#include <stdio.h>

#include "base/utf8.h"
#include "io/csv/advice.h"
#include "io/csv/input.h"

#define COUNT_NBYTES (64u * 1024)

/* `*last` is the byte before. */
static int64_t count_lines(const char *bytes, size_t nbytes, bool return_is_text, char *last)
{
    int64_t lines = 0;
    for (size_t i = 0; i < nbytes; i++) {
        lines += csv_ends_line(bytes[i], *last, return_is_text);
        *last = bytes[i];
    }
    return lines;
}

/* Counts the lines of a file on the way forward. */
struct line_counter {
    struct csv_input input;
    char *bytes;
    bool return_is_text;
    char last;  /* the byte before `at` */
    int64_t at; /* in the decoded file */
    int64_t nlines;
};

static dk_status count_to(struct line_counter *counter, int64_t offset, dk_error *err)
{
    while (counter->at < offset) {
        size_t ngot;
        int64_t left = offset - counter->at;
        size_t wanted = left < COUNT_NBYTES ? (size_t)left : COUNT_NBYTES;
        DK_TRY(csv_input_read(&counter->input, counter->bytes, wanted, &ngot, err));
        counter->nlines +=
            count_lines(counter->bytes, ngot, counter->return_is_text, &counter->last);
        counter->at = ngot < wanted ? offset : counter->at + (int64_t)ngot;
    }
    return DK_OK;
}

/* The last block of the file that begins at or before `offset` and whose line is known; -1: the
 * file is not divided into blocks yet. */
static int32_t find_known(const struct csv_source *source, const struct csv_file *file,
                          int64_t offset)
{
    int32_t known = -1;
    for (int32_t i = 0; source->starts && i < file->nblocks; i++) {
        int32_t block = file->first_block + i;
        if (atomic_load(&source->lines[block]) >= 0 &&
            atomic_load(&source->starts[block]) <= offset)
            known = block;
    }
    return known;
}

/* Counts up to `offset`, and remembers the lines of the blocks that begin on the way, so that
 * messages about each block of a large file do not read all of it each time. */
static dk_status count_blocks(struct line_counter *counter, const struct csv_source *source,
                              const struct csv_file *file, int64_t offset, dk_error *err)
{
    for (int32_t i = 0; source->starts && i < file->nblocks; i++) {
        int32_t block = file->first_block + i;
        int64_t start = atomic_load(&source->starts[block]);
        if (start < counter->at || start > offset)
            continue;
        DK_TRY(count_to(counter, start, err));
        atomic_store(&source->lines[block], counter->nlines);
    }
    return count_to(counter, offset, err);
}

dk_status csv_error_lines(const struct csv_source *source, const struct csv_file *file,
                          const int64_t *offsets, size_t count, int64_t *lines, dk_error *err)
{
    struct line_counter counter = {.return_is_text = source->options.return_is_text};
    int32_t known = find_known(source, file, offsets[0]);
    if (known >= 0) {
        counter.at = atomic_load(&source->starts[known]);
        counter.nlines = atomic_load(&source->lines[known]);
    }
    counter.bytes = memory_alloc(source->memory, COUNT_NBYTES);
    if (!counter.bytes)
        return error_nomem(err);
    dk_status status =
        csv_input_open(&counter.input, source->memory, source, file, counter.at, err);
    if (status == DK_OK) {
        for (size_t i = 0; i < count && status == DK_OK; i++) {
            status = count_blocks(&counter, source, file, offsets[i], err);
            lines[i] = counter.nlines + 1;
        }
        csv_input_close(&counter.input);
    }
    memory_free(source->memory, counter.bytes, COUNT_NBYTES);
    return status;
}

dk_status csv_error_line(const struct csv_source *source, const struct csv_file *file,
                         int64_t offset, int64_t *line, dk_error *err)
{
    return csv_error_lines(source, file, &offset, 1, line, err);
}

dk_status csv_error_at(dk_error *err, dk_status status, const struct csv_source *source,
                       const struct csv_file *file, int64_t offset, const char *format, ...)
{
    int64_t line;
    va_list args;
    DK_TRY(csv_error_line(source, file, offset, &line, err));
    va_start(args, format);
    (void)error_setv(err, status, format, args);
    va_end(args);
    error_prefix(err, "%s:%lld", file->path, (long long)line);
    if (err)
        err->line = line;
    return status;
}

dk_status csv_error_text(dk_error *err, const struct csv_source *source,
                         const struct csv_file *file, int64_t offset,
                         const struct csv_charset *charset, const char *place)
{
    const char *advice = source->options.encoding
                             ? "pass the encoding that the file was saved in, or "
                               "encoding_errors='replace' to read the rest"
                             : "pass the encoding that the file was saved in, such as "
                               "encoding='cp1252' (Windows) or 'latin-1'";
    return csv_error_at(err, DK_EPARSE, source, file, offset, "%s: the text is not valid %s; %s",
                        place, charset->name, advice);
}

const char *csv_error_shown(const char *text, size_t nbytes, char out[CSV_SHOWN_NBYTES])
{
    size_t kept = text_cut_nbytes(text, nbytes, CSV_SHOWN_NBYTES - sizeof("..."));
    (void)snprintf(out, CSV_SHOWN_NBYTES, "%.*s%s", (int)kept, text, kept < nbytes ? "..." : "");
    return out;
}

/* Neither doubles nor uint64 hold every integer: who follows this advice must get all numbers as
 * they are. */
static const char *warn_of_limits(const struct csv_column *column, dk_type found)
{
    if (found == DK_UINT64 && column->type != DK_UINT64)
        return " (or 'str', if there are negative numbers, too)";
    bool may_round = found == DK_FLOAT64 && (column->type == DK_INT64 || column->type == DK_UINT64);
    return may_round ? " (or 'str': float64 rounds integers beyond 2**53)" : "";
}

dk_status csv_error_cell(dk_error *err, const struct csv_source *source,
                         const struct csv_file *file, int64_t offset,
                         const struct csv_column *column, const char *text, size_t nbytes,
                         dk_type found, bool is_label)
{
    char shown[CSV_SHOWN_NBYTES];
    (void)csv_error_shown(text, nbytes, shown);
    const char *warning = warn_of_limits(column, found);
    const char *type = dk_type_name(found);
    char hint[CSV_ADVICE_CELL_NBYTES] = "";
    if (!is_label || column->type == DK_BOOL)
        csv_advice_cell(&source->options, column, text, nbytes, hint);
    if (column->origin == CSV_GIVEN)
        return csv_error_at(err, DK_EPARSE, source, file, offset,
                            "column '%s': cannot parse '%s' as %s, the type given for it; it "
                            "looks like %s: pass dtype={'%s': '%s'}%s.%s",
                            column->name, shown, dk_type_name(column->type), type, column->name,
                            type, warning, hint);
    return csv_error_at(
        err, DK_EPARSE, source, file, offset,
        "column '%s': cannot parse '%s' as %s.\n"
        "Mismatched dtypes: column '%s', found %s, expected %s (inferred from a sample of the "
        "files).\nSpecify the type, dtype={'%s': '%s'}%s, or set infer_all to true to "
        "look at all rows.%s",
        column->name, shown, dk_type_name(column->type), column->name, type,
        dk_type_name(column->type), column->name, type, warning, hint);
}
