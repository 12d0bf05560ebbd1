/* Any bytes as dates: the form of a column, found from texts, reads the text that it was found
 * from; a text that is read alone means the same in its column; formats that are checked can be
 * read. */
#include <stdlib.h>
#include <string.h>

#include "column/kernels/temporal/date_format.h"
#include "column/kernels/temporal/date_numbers.h"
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
    if (date_format_check(start, NULL) == DK_OK)
        (void)date_format_read(start, zero + 1, nbytes - (size_t)(zero + 1 - start), &ns);
    return 0;
}
