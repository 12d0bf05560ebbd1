#include "io/csv/footer.h"

#include <string.h>

#include "base/plain.h"

#define FOOTER_NBYTES_MAX 16384
#define FOOTER_ROWS_MAX   5
#define LABEL_NBYTES_MAX  64

static bool is_letter(char byte)
{
    return plain_is_letter(byte) || (unsigned char)byte >= 0x80;
}

/* Whether three letters stand together. "12 USD" and a spreadsheet's "#DIV/0!" are values. */
static bool is_label(struct csv_slice cell)
{
    size_t nletters = 0;
    if (!cell.nbytes || cell.nbytes > LABEL_NBYTES_MAX || *cell.text == '#' ||
        plain_is_digit(*cell.text))
        return false;
    for (size_t i = 0; i < cell.nbytes && nletters < 3; i++)
        nletters = is_letter(cell.text[i]) ? nletters + 1 : 0;
    return nletters == 3;
}

static bool means_missing(struct csv_slice cell)
{
    static const char *const WORDS[] = {"missing", "unknown", "undefined",    "none",
                                        "null",    "nil",     "nan",          "empty",
                                        "blank",   "error",   "not available"};
    cell = csv_slice_strip(cell);
    for (size_t i = 0; i < sizeof(WORDS) / sizeof(*WORDS); i++)
        if (plain_same_n(cell.text, cell.nbytes, WORDS[i]))
            return true;
    return false;
}

static bool has_empty_fields_before(struct csv_row row, int32_t field)
{
    return field == 0 || row.ends[field - 1] - row.ends[-1] == (uint32_t)field;
}

/* The lines of the text, blank ones included, as skipfooter counts them. 0: a row after the first
 * may be data. That is any row but one with a label, which only `has_labels` allows. */
static int count_footer_lines(const char *bytes, size_t nbytes, bool has_labels)
{
    int nlines = 0, nrows = 0;
    for (size_t at = 0; at < nbytes; nlines++) {
        while (at < nbytes && bytes[at] != '\n' && bytes[at] != '\r' && !is_letter(bytes[at]) &&
               !plain_is_digit(bytes[at]))
            at++;
        bool is_row = at < nbytes && bytes[at] != '\n' && bytes[at] != '\r';
        if (is_row && nrows++ && (!has_labels || !is_letter(bytes[at]) || nrows > FOOTER_ROWS_MAX))
            return 0;
        while (at < nbytes && bytes[at] != '\n' && bytes[at] != '\r')
            at++;
        at += at + 1 < nbytes && bytes[at] == '\r' && bytes[at + 1] == '\n' ? 2 : 1;
    }
    return nlines;
}

/* Reads the text from `offset` on. The file is opened again, so that chunks and blocks have no say
 * in the answer. `*nbytes` is FOOTER_NBYTES_MAX if it goes on. */
static dk_status read_rest(const struct csv_rows *rows, int64_t offset, char *bytes, size_t *nbytes)
{
    struct csv_input input;
    int64_t at = csv_input_is_plain(&rows->input) ? offset : 0;
    DK_TRY(csv_input_open(&input, rows->memory, rows->source, rows->file, at, NULL));
    dk_status status = DK_OK;
    for (*nbytes = 1; status == DK_OK && at < offset && *nbytes; at += (int64_t)*nbytes) {
        size_t wanted = offset - at < FOOTER_NBYTES_MAX ? (size_t)(offset - at) : FOOTER_NBYTES_MAX;
        status = csv_input_read(&input, bytes, wanted, nbytes, NULL);
    }
    if (status == DK_OK)
        status = csv_input_read(&input, bytes, FOOTER_NBYTES_MAX, nbytes, NULL);
    csv_input_close(&input);
    return status;
}

/* The label as a literal of Python. */
static void write_literal(struct csv_slice cell, char out[2 * LABEL_NBYTES_MAX + 1])
{
    for (size_t i = 0; i < cell.nbytes; i++) {
        if (cell.text[i] == '\'' || cell.text[i] == '\\')
            *out++ = '\\';
        *out++ = cell.text[i];
    }
    *out = '\0';
}

dk_status csv_footer_find(const struct csv_rows *rows, const struct csv_batch *batch, size_t row,
                          int32_t field, struct csv_slice cell, struct csv_footer *out)
{
    size_t nbytes = 0;
    *out = (struct csv_footer){.nlines = 0};
    if (!is_label(cell) || means_missing(cell))
        return DK_OK;
    char *bytes = memory_alloc(rows->memory, FOOTER_NBYTES_MAX);
    if (!bytes)
        return DK_ENOMEM;
    bool leads = has_empty_fields_before(csv_batch_row(rows, batch, row), field);
    dk_status status = read_rest(rows, csv_batch_offset(rows, batch, row), bytes, &nbytes);
    if (status == DK_OK && nbytes < FOOTER_NBYTES_MAX)
        out->nlines = count_footer_lines(bytes, nbytes, leads);
    out->is_labelled = out->nlines && leads && field + 1 < rows->shape.nnames;
    memory_free(rows->memory, bytes, FOOTER_NBYTES_MAX);
    return status == DK_ENOMEM ? status : DK_OK; /* another failure only loses the advice */
}

void csv_footer_advise(const struct csv_footer *footer, const char *column, struct csv_slice cell,
                       dk_error *err)
{
    char literal[2 * LABEL_NBYTES_MAX + 1], message[DK_ERROR_MESSAGE_MAX];
    if (!err || !footer->nlines)
        return;
    write_literal(cell, literal);
    memcpy(message, err->message, sizeof(message));
    (void)error_set(
        err, err->status,
        "%s\nThe row is at the end of the file. If it is a summary, such as a total, pass "
        "skipfooter=%d instead (in Python), which applies to each file. If only some files have "
        "one, read the column as strings, and filter: df[df['%s'] != '%s'].",
        message, footer->nlines, column, literal);
}
