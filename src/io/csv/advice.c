#include "io/csv/advice.h"

#include <stdio.h>
#include <string.h>

/* Longer cells are no numbers and no words. */
#define CELL_NBYTES_MAX 64

/* ---- numbers with marks ---- */

/* How people write numbers. Spreadsheets put no-break spaces between thousands. */
static const struct marks {
    char decimal;
    const char *thousands; /* NULL: none */
    const char *shown;     /* as Python writes it */
} MARKS[] = {
    {',', NULL, NULL},
    {'.', NULL, NULL},
    {'.', ",", ","},
    {',', ".", "."},
    {'.', "'", "\\'"},
    {',', "'", "\\'"},
    {',', " ", " "},
    {'.', " ", " "},
    {',', "\xc2\xa0", "\\xa0"},
    {',', "\xe2\x80\xaf", "\\u202f"},
    {'.', "\xe2\x80\x99", "\xe2\x80\x99"},
};
#define NMARKS (sizeof(MARKS) / sizeof(*MARKS))

/* A cell on its way to a plain number, such as 1234.5. */
struct reader {
    const char *at;
    const char *end;
    char *out;
};

static size_t copy_digits(struct reader *reader)
{
    const char *begin = reader->at;
    while (reader->at < reader->end && *reader->at >= '0' && *reader->at <= '9')
        *reader->out++ = *reader->at++;
    return (size_t)(reader->at - begin);
}

static bool skip_mark(struct reader *reader, const char *mark)
{
    size_t nbytes = strlen(mark);
    if ((size_t)(reader->end - reader->at) < nbytes || memcmp(reader->at, mark, nbytes) != 0)
        return false;
    reader->at += nbytes;
    return true;
}

/* One to three digits, then groups of three. A number does not begin with 0 if it has thousands. */
static bool copy_thousands(struct reader *reader, const char *mark)
{
    bool is_zero = reader->at < reader->end && *reader->at == '0';
    size_t ndigits = copy_digits(reader);
    if (ndigits == 0 || ndigits > 3 || is_zero || !skip_mark(reader, mark))
        return false;
    do {
        if (copy_digits(reader) != 3)
            return false;
    } while (skip_mark(reader, mark));
    return true;
}

/* Whether the text is a number that has these marks, all of them; `plain` has room for it. */
/* NOLINTNEXTLINE(readability-non-const-parameter): written to by way of the reader. */
static bool read_marked(const char *text, size_t nbytes, const struct marks *marks, char *plain)
{
    struct reader reader = {text, text + nbytes, plain};
    if (nbytes && *text == '-')
        *reader.out++ = '-';
    if (nbytes && (*text == '-' || *text == '+'))
        reader.at++;
    if (marks->thousands ? !copy_thousands(&reader, marks->thousands) : copy_digits(&reader) == 0)
        return false;
    bool has_point = reader.at < reader.end && *reader.at == marks->decimal;
    if (has_point) {
        reader.at++;
        *reader.out++ = '.';
        if (copy_digits(&reader) == 0)
            return false;
    }
    *reader.out = '\0';
    return reader.at == reader.end && (has_point || marks->thousands);
}

static char decimal_of(const dk_csv_options *options)
{
    return options->decimal ? options->decimal : '.';
}

static bool are_given(const dk_csv_options *options, const struct marks *marks)
{
    const char *given = options->thousands ? options->thousands : "";
    return decimal_of(options) == marks->decimal &&
           strcmp(given, marks->thousands ? marks->thousands : "") == 0;
}

/* What a cell is as a number, with the marks that make it one. */
struct meaning {
    const struct marks *marks;
    char plain[CELL_NBYTES_MAX + 1];
};

/* At most two: a single mark before three digits is of thousands or decimal. Where several marks
 * give the same number, those are taken that change less. */
static size_t find_meanings(const dk_csv_options *options, const char *text, size_t nbytes,
                            struct meaning found[2])
{
    size_t count = 0;
    for (size_t i = 0; i < 2 * NMARKS && count < 2; i++) {
        const struct marks *marks = &MARKS[i % NMARKS];
        bool keeps_decimal = marks->decimal == decimal_of(options);
        if (keeps_decimal != (i < NMARKS) || are_given(options, marks) ||
            !read_marked(text, nbytes, marks, found[count].plain))
            continue;
        if (count == 1 && strcmp(found[0].plain, found[1].plain) == 0)
            continue;
        found[count++].marks = marks;
    }
    return count;
}

/* "decimal=',', thousands='.'": what has to change. */
static void write_options(const dk_csv_options *options, const struct marks *marks, char *out,
                          size_t nbytes)
{
    bool has_decimal = marks->decimal != decimal_of(options);
    bool has_thousands = marks->thousands || options->thousands;
    const char *quote = marks->thousands ? "'" : "";
    const char *thousands = marks->thousands ? marks->shown : "None";
    int length = 0;
    if (has_decimal)
        length = snprintf(out, nbytes, "decimal='%c'%s", marks->decimal, has_thousands ? ", " : "");
    if (has_thousands)
        (void)snprintf(out + length, nbytes - (size_t)length, "thousands=%s%s%s", quote, thousands,
                       quote);
}

static bool advise_marks(const dk_csv_options *options, const char *text, size_t nbytes, char *out)
{
    struct meaning found[2];
    size_t count = find_meanings(options, text, nbytes, found);
    size_t length = 0;
    for (size_t i = 0; i < count; i++) {
        char pass[64];
        write_options(options, found[i].marks, pass, sizeof(pass));
        length += (size_t)snprintf(out + length, CSV_ADVICE_CELL_NBYTES - length,
                                   "\nIf '%.*s' is the number %s, pass %s instead.", (int)nbytes,
                                   text, found[i].plain, pass);
    }
    return count > 0;
}

/* ---- numbers with units ---- */

/* Letters are not among them: 5k is not 5, and 5 CR is less than nothing. */
static const struct symbol {
    const char *text;
    const char *shown; /* in a regular expression's class */
} SYMBOLS[] = {
    {"$", "$"},
    {"%", "%"},
    {" ", " "},
    {"\xe2\x82\xac", "\xe2\x82\xac"}, /* euro */
    {"\xc2\xa3", "\xc2\xa3"},         /* pound */
    {"\xc2\xa5", "\xc2\xa5"},         /* yen */
    {"\xe2\x82\xb9", "\xe2\x82\xb9"}, /* rupee */
    {"\xc2\xb0", "\xc2\xb0"},         /* degree */
    {"\xc2\xa0", "\\xa0"},            /* no-break space */
};

/* Cuts one symbol off, at the beginning or the end; NULL: there is none. */
static const char *cut_symbol(const char **text, size_t *nbytes)
{
    for (size_t i = 0; i < sizeof(SYMBOLS) / sizeof(*SYMBOLS); i++) {
        size_t length = strlen(SYMBOLS[i].text);
        if (*nbytes <= length)
            continue;
        bool leads = memcmp(*text, SYMBOLS[i].text, length) == 0;
        if (!leads && memcmp(*text + *nbytes - length, SYMBOLS[i].text, length) != 0)
            continue;
        *text += leads ? length : 0;
        *nbytes -= length;
        return SYMBOLS[i].shown;
    }
    return NULL;
}

/* The mark of thousands beside a decimal mark: other cells may have it, although this one has not.
 */
static const char *other_mark(const struct marks *marks)
{
    if (marks->thousands)
        return marks->shown;
    return marks->decimal == ',' ? "." : ",";
}

/* Only for a number whose marks are certain: by its decimal mark the whole column is read. */
static bool advise_symbols(const struct csv_column *column, const char *text, size_t nbytes,
                           char *out)
{
    static const dk_csv_options none = {.decimal = '?'};
    char symbols[64] = "";
    struct meaning found[2];
    const char *symbol;
    while ((symbol = cut_symbol(&text, &nbytes)) && strlen(symbols) < sizeof(symbols) - 8) {
        size_t used = strlen(symbols);
        if (!strstr(symbols, symbol))
            (void)snprintf(symbols + used, sizeof(symbols) - used, "%s", symbol);
    }
    if (!symbols[0] || find_meanings(&none, text, nbytes, found) != 1)
        return false;
    const struct marks *marks = found[0].marks;
    (void)snprintf(out, CSV_ADVICE_CELL_NBYTES,
                   "\n"
                   "If it is the number %s, remove the rest from the string: "
                   "df['%.100s'].str.replace(r'[%s%s]', '', regex=True)%s.astype('float64').",
                   found[0].plain, column->name, symbols, other_mark(marks),
                   marks->decimal == ',' ? ".str.replace(',', '.')" : "");
    return true;
}

/* ---- words ---- */

static bool has_digit(const char *text, size_t nbytes)
{
    for (size_t i = 0; i < nbytes; i++)
        if (text[i] >= '0' && text[i] <= '9')
            return true;
    return false;
}

/* Spreadsheets' errors, such as #DIV/0!, have digits, too. */
static void advise_word(const struct csv_column *column, const char *text, size_t nbytes, char *out)
{
    int shown = (int)nbytes;
    size_t length = 0;
    bool is_word = !has_digit(text, nbytes) || text[0] == '#';
    if (column->type == DK_BOOL && (is_word || nbytes == 1))
        length = (size_t)snprintf(out, CSV_ADVICE_CELL_NBYTES,
                                  "\nIf '%.*s' means true, set true_values to '%.*s' instead; if "
                                  "it means false, set false_values to '%.*s'.",
                                  shown, text, shown, text, shown, text);
    if (is_word)
        (void)snprintf(out + length, CSV_ADVICE_CELL_NBYTES - length,
                       "\nIf '%.*s' means a missing value, set na_values to '%.*s' instead.", shown,
                       text, shown, text);
}

void csv_advice_cell(const dk_csv_options *options, const struct csv_column *column,
                     const char *text, size_t nbytes, char out[CSV_ADVICE_CELL_NBYTES])
{
    bool is_number = column->type != DK_BOOL;
    out[0] = '\0';
    if (nbytes == 0 || nbytes > CELL_NBYTES_MAX)
        return;
    if (is_number &&
        (advise_marks(options, text, nbytes, out) || advise_symbols(column, text, nbytes, out)))
        return;
    advise_word(column, text, nbytes, out);
}
