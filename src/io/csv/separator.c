/* Separators, by how often they stand in a header. */
#include "io/csv/separator.h"

#include <stdio.h>
#include <string.h>

int32_t csv_separator_count(const char *text, size_t nbytes, char separator)
{
    int32_t count = 0;
    bool is_quoted = false;
    for (size_t i = 0; i < nbytes; i++) {
        is_quoted ^= text[i] == '"';
        count += !is_quoted && text[i] == separator;
    }
    return count;
}

/* The most frequent of `separators`; the first ones are the likelier. */
static struct csv_hint find_most(const char *text, size_t nbytes, const char *separators)
{
    struct csv_hint most = {0, 0};
    for (const char *one = separators; *one; one++) {
        int32_t count = csv_separator_count(text, nbytes, *one);
        if (count > most.count)
            most = (struct csv_hint){*one, count};
    }
    return most;
}

struct csv_hint csv_hint_find(const char *name)
{
    return find_most(name, strlen(name), CSV_USUAL_SEPARATORS);
}

struct csv_hint csv_hint_find_better(const struct csv_row *header, char separator)
{
    uint32_t begin = header->ends[-1] + 1;
    struct csv_hint most = find_most(header->bytes + begin, header->ends[header->nends - 1] - begin,
                                     CSV_USUAL_SEPARATORS);
    bool is_better = most.separator != separator && (size_t)most.count >= header->nends;
    return is_better ? most : (struct csv_hint){0, 0};
}

const char *csv_hint_advice(struct csv_hint hint, char out[CSV_ADVICE_NBYTES])
{
    char separator[3] = {hint.separator, 0, 0};
    if (hint.separator == '\t')
        memcpy(separator, "\\t", 2);
    out[0] = 0;
    if (hint.separator)
        (void)snprintf(out, CSV_ADVICE_NBYTES, "; the file is separated by '%s': set sep to '%s'",
                       separator, separator);
    return out;
}

/* Blanks and colons stand in names, too. */
static char choose(const char *header, size_t nbytes)
{
    struct csv_hint found = find_most(header, nbytes, CSV_USUAL_SEPARATORS);
    if (!found.separator)
        found = find_most(header, nbytes, " :");
    return found.separator ? found.separator : ',';
}

/* `*found` is false if the file has no header, being empty. */
static dk_status look_at_header(struct csv_source *source, const struct csv_file *file, bool *found,
                                dk_error *err)
{
    dk_csv_options *options = &source->options;
    struct csv_rows rows;
    struct csv_row row;
    *found = true;
    DK_TRY(csv_rows_open(&rows, source->memory, source, file, 0, err));
    rows.separator =
        0; /* a line is one field: quotes in it open none at the separator to be found */
    dk_status status = csv_rows_pass_title(&rows, err);
    for (int64_t i = 0; i <= options->header_row && *found && status == DK_OK; i++)
        status = csv_rows_header(&rows, &row, found, err);
    if (status == DK_OK && *found) {
        /* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): a row was read. */
        uint32_t begin = row.ends[-1] + 1;
        options->sep = choose(row.bytes + begin, row.ends[row.nends - 1] - begin);
    }
    csv_rows_close(&rows);
    return status;
}

dk_status csv_separator_find(struct csv_source *source, dk_error *err)
{
    bool found = !source->options.sep_find;
    for (int32_t i = 0; i < source->nfiles && !found; i++)
        DK_TRY(look_at_header(source, &source->files[i], &found, err));
    source->options.sep_find = false;
    return DK_OK;
}
