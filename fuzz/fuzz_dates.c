/* Any bytes as dates: the form of a column, found from texts, reads the text that it was found
 * from; a text that is read alone means the same in its column; formats that are checked can be
 * read; the quick way of to_datetime() changes no result; strftime() stays in its room. */
#include <stdlib.h>
#include <string.h>

#include "column/kernels/temporal/date_format.h"
#include "column/kernels/temporal/date_numbers.h"
#include "column/kernels/temporal/date_strftime.h"
#include "column/kernels/temporal/date_strptime.h"
#include "column/kernels/temporal/datetime.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes);

/* The quick way reads what the thorough one does, or nothing. */
static void read_quickly(const struct date_form *form, const char *text, size_t nbytes)
{
    struct date_numbers last = {0};
    int64_t quick = 0, thorough = 0;
    uint8_t nclocks;
    char *copy = calloc(1, nbytes + DATE_NUMBERS_PADDING);
    if (copy && nbytes)
        memcpy(copy, text, nbytes);
    if (copy && date_read_numbers(&last, form, copy, nbytes, &nclocks, &quick) &&
        (date_read(form, text, nbytes, &thorough) != DATE_READ || quick != thorough))
        abort();
    free(copy);
}

static void read_guessed(const char *text, size_t nbytes)
{
    int64_t alone = 0, in_column = 0;
    struct date_guess guess = {0};
    date_guess_add(&guess, text, nbytes);
    enum date_result result = date_read(&guess.form, text, nbytes, &in_column);
    if (guess.is_known != (result != DATE_NONE) || !date_form_is_valid(&guess.form))
        abort();
    read_quickly(&guess.form, text, nbytes);
    char form[DATE_FORM_TEXT_MAX];
    date_form_text(&guess.form, form);
    if (date_format_check(form, NULL) != DK_OK)
        abort();
    if (guess.is_known && date_read_alone(text, nbytes, &alone) == DATE_READ && alone != in_column)
        abort();
}

static void parse_like_pandas(struct word source, struct word string)
{
    struct strptime_format format;
    struct strptime_result quick = {0}, thorough = {0};
    struct strptime_options options = {string.nbytes % 3 == 0, string.nbytes % 2, true};
    if (strptime_compile(source, options, &format, NULL) != DK_OK)
        return;
    enum strptime_status status = strptime_read(&format, string, &quick);
    format.head.nbytes = 0;
    if (strptime_read(&format, string, &thorough) != status || quick.ns != thorough.ns)
        abort();
}

/* The timestamp is the first bytes of `string`. */
static void write_like_pandas(struct word source, struct word string)
{
    struct strftime_format format;
    struct memory *memory = NULL;
    struct vec out;
    int64_t ns = 0;
    memcpy(&ns, string.bytes, string.nbytes < sizeof(ns) ? string.nbytes : sizeof(ns));
    struct view in = {.type = DK_TIMESTAMP, .nrows = 1, .data = &ns};
    if (strftime_compile(source, &format, NULL) != DK_OK || !(memory = memory_new(NULL, 0)))
        return;
    vec_init(&out, memory, DK_TEXT);
    if (strftime_apply(&format, &in, &out, NULL) == DK_OK && out.pool_nbytes > format.most_nbytes)
        abort();
    vec_deinit(&out);
    memory_close(memory);
}

/* A zero ends the format; the text follows. */
int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t nbytes)
{
    const char *start = (const char *)bytes;
    const char *zero = nbytes ? memchr(start, 0, nbytes) : NULL;
    if (!zero) {
        char *copy = malloc(
            nbytes ? nbytes : 1); /* ends where the text does, so that reading on is noticed */
        if (copy && nbytes)
            memcpy(copy, start, nbytes);
        if (copy)
            read_guessed(copy, nbytes);
        free(copy);
        return 0;
    }
    int64_t ns;
    struct word source = {start, (size_t)(zero - start)};
    struct word string = {zero + 1, nbytes - source.nbytes - 1};
    parse_like_pandas(source, string);
    parse_like_pandas((struct word){"ISO8601", 7}, string);
    write_like_pandas(source, string);
    if (date_format_check(start, NULL) == DK_OK)
        (void)date_format_read(start, string.bytes, string.nbytes, &ns);
    return 0;
}
