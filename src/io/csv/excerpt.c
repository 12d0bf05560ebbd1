/* Excerpts, and the rows in them. */
#include "io/csv/excerpt.h"

#include <string.h>

#include "io/csv/error.h"

#define EXCERPT_NBYTES ((size_t)64 * 1024)

/* How many of the bytes belong to the next `*nlines` lines, which become fewer. `*last` is the byte
 * before. */
static size_t pass_lines(const char *bytes, size_t nbytes, bool return_is_text, int64_t *nlines,
                         char *last)
{
    size_t i = 0;
    for (; *nlines > 0 && i < nbytes; i++) {
        *nlines -= csv_ends_line(bytes[i], *last, return_is_text);
        *last = bytes[i];
    }
    return i;
}

/* Fills `bytes` with what follows the next `nlines` lines. */
static dk_status read_behind(struct csv_input *input, int64_t nlines, bool return_is_text,
                             char *bytes, size_t *nbytes)
{
    size_t ngot, nmore = 0, npassed;
    char last = 0;
    do {
        DK_TRY(csv_input_text(input, bytes, EXCERPT_NBYTES, &ngot, NULL));
        npassed = pass_lines(bytes, ngot, return_is_text, &nlines, &last);
    } while (nlines > 0 && ngot == EXCERPT_NBYTES);
    memmove(bytes, bytes + npassed, ngot - npassed);
    if (ngot == EXCERPT_NBYTES && npassed > 0)
        DK_TRY(csv_input_text(input, bytes + ngot - npassed, npassed, &nmore, NULL));
    *nbytes = ngot - npassed + nmore;
    return DK_OK;
}

/* Text that is unpacked or written again has no offsets to go to, but its lines stay. */
static dk_status read_text(const struct csv_rows *rows, int64_t offset, int64_t line, char *bytes,
                           size_t *nbytes)
{
    bool can_seek = csv_input_is_plain(&rows->input);
    struct csv_input input;
    DK_TRY(csv_input_open(&input, rows->memory, rows->source, rows->file, can_seek ? offset : 0,
                          NULL));
    dk_status status = read_behind(&input, can_seek ? 0 : line - 1,
                                   rows->source->options.return_is_text, bytes, nbytes);
    csv_input_close(&input);
    return status;
}

dk_status csv_excerpt_open(struct csv_excerpt *excerpt, const struct csv_rows *rows, int64_t offset,
                           int64_t line, dk_error *err)
{
    char *bytes = memory_alloc(rows->memory, EXCERPT_NBYTES);
    size_t nbytes = 0;
    if (!bytes)
        return error_nomem(err);
    if (!rows->source->options.sep_pattern &&
        read_text(rows, offset, line, bytes, &nbytes) == DK_ENOMEM) {
        memory_free(rows->memory, bytes, EXCERPT_NBYTES);
        return error_nomem(err);
    }
    if (nbytes == EXCERPT_NBYTES)
        while (nbytes > 0 && bytes[nbytes - 1] != '\n' && bytes[nbytes - 1] != '\r')
            nbytes--;
    bool has_mark = nbytes >= 3 && memcmp(bytes, "\xef\xbb\xbf", 3) == 0;
    *excerpt =
        (struct csv_excerpt){rows->memory, bytes, has_mark ? bytes + 3 : bytes, bytes + nbytes};
    return DK_OK;
}

void csv_excerpt_close(struct csv_excerpt *excerpt)
{
    memory_free(excerpt->memory, excerpt->bytes, EXCERPT_NBYTES);
}

struct csv_reading csv_reading_of(const dk_csv_options *options)
{
    struct csv_reading reading = {.separator = options->sep,
                                  .escape = options->escapechar,
                                  .comment = options->comment,
                                  .skips_blanks = options->skipinitialspace,
                                  .return_is_text = options->return_is_text};
    if (!options->quoting_off)
        reading.quote = options->quotechar ? options->quotechar : '"';
    return reading;
}

static bool is_at(const struct csv_excerpt *rest, char c)
{
    return c && rest->at < rest->end && *rest->at == c;
}

static bool take(struct csv_excerpt *rest, char c)
{
    bool is_there = is_at(rest, c);
    rest->at += is_there;
    return is_there;
}

static bool is_line_over(const struct csv_excerpt *rest, const struct csv_reading *reading)
{
    return rest->at == rest->end || is_at(rest, '\n') ||
           (is_at(rest, '\r') && !reading->return_is_text);
}

/* One character, with the escape before it. */
static void pass_character(struct csv_excerpt *rest, const struct csv_reading *reading)
{
    (void)take(rest, reading->escape);
    rest->at += rest->at < rest->end;
}

/* The next field as it is written, without the quotes around it. */
static struct csv_slice take_field(struct csv_excerpt *rest, const struct csv_reading *reading)
{
    while (reading->skips_blanks && is_at(rest, ' '))
        rest->at++;
    bool is_quoted = take(rest, reading->quote);
    const char *begin = rest->at;
    while (is_quoted && rest->at < rest->end) {
        if (take(rest, reading->quote) && !is_at(rest, reading->quote))
            break;
        pass_character(rest, reading);
    }
    while (!is_line_over(rest, reading) && !is_at(rest, reading->separator) &&
           !is_at(rest, reading->comment))
        pass_character(rest, reading);
    size_t nbytes = (size_t)(rest->at - begin);
    bool is_closed = is_quoted && nbytes > 0 && begin[nbytes - 1] == reading->quote;
    return (struct csv_slice){begin, nbytes - is_closed};
}

static bool is_number(struct csv_slice field)
{
    size_t at = field.nbytes > 1 && (field.text[0] == '-' || field.text[0] == '+');
    return at < field.nbytes && field.text[at] >= '0' && field.text[at] <= '9';
}

bool csv_excerpt_next(struct csv_excerpt *rest, const struct csv_reading *reading,
                      struct csv_outline *out)
{
    if (rest->at == rest->end)
        return false;
    *out = (struct csv_outline){.first = *rest->at};
    do {
        struct csv_slice field = csv_slice_strip(take_field(rest, reading));
        out->nfields++;
        out->ends_empty = field.nbytes == 0;
        out->has_number |= is_number(field);
    } while (take(rest, reading->separator));
    if (out->nfields == 1 && out->ends_empty)
        out->nfields = 0;
    while (!is_line_over(rest, reading))
        rest->at++;
    (void)take(rest, '\r');
    (void)take(rest, '\n');
    return true;
}

bool csv_excerpt_has(struct csv_excerpt rest, const struct csv_reading *reading, const char *name)
{
    struct csv_slice wanted = csv_slice_strip((struct csv_slice){name, strlen(name)});
    do {
        struct csv_slice field = csv_slice_strip(take_field(&rest, reading));
        if (field.nbytes == wanted.nbytes && memcmp(field.text, wanted.text, field.nbytes) == 0)
            return true;
    } while (take(&rest, reading->separator));
    return false;
}
