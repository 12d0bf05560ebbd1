#include "column/kernels/temporal/date_format.h"

#include <string.h>

#include "base/error.h"
#include "base/plain.h"

/* The directives of a format, each one a bit. */
struct uses {
    uint64_t lower; /* from 'a' */
    uint64_t upper; /* from 'A' */
};

static bool has(const struct uses *uses, char directive)
{
    return directive >= 'a' ? uses->lower >> (directive - 'a') & 1
                            : uses->upper >> (directive - 'A') & 1;
}

static dk_status add_use(struct uses *uses, const char *format, char directive, dk_error *err)
{
    if (!directive)
        return error_set(err, DK_EINVAL, "stray %% in format '%s'", format);
    if (!strchr("YmdHMSIyjGUWVuwabBAfpzZcxX%", directive))
        return error_set(err, DK_EINVAL, "'%c' is a bad directive in format '%s'", directive,
                         format);
    if (directive == '%')
        return DK_OK;
    if (has(uses, directive))
        return error_set(err, DK_EINVAL, "'%%%c' occurs twice in format '%s'", directive, format);
    if (directive >= 'a')
        uses->lower |= UINT64_C(1) << (directive - 'a');
    else
        uses->upper |= UINT64_C(1) << (directive - 'A');
    return DK_OK;
}

/* A week is a date only with its own year and a weekday. */
static dk_status check_weeks(const struct uses *uses, const char *format, dk_error *err)
{
    bool has_weekday = has(uses, 'a') || has(uses, 'A') || has(uses, 'u') || has(uses, 'w');
    if ((has(uses, 'U') || has(uses, 'W')) && !(has_weekday && has(uses, 'Y')))
        return error_set(err, DK_EINVAL,
                         "format '%s': %%U and %%W need the year, %%Y, and a weekday, %%w", format);
    if (has(uses, 'V') != has(uses, 'G') || (has(uses, 'V') && !has_weekday))
        return error_set(err, DK_EINVAL,
                         "format '%s': %%G, %%V and a weekday, %%u, must be used together", format);
    return DK_OK;
}

dk_status date_format_check(const char *format, dk_error *err)
{
    struct uses uses = {0, 0};
    for (const char *at = format; *at; at++) {
        if (*at == '%')
            DK_TRY(add_use(&uses, format, *++at, err));
    }
    return check_weeks(&uses, format, err);
}

bool date_format_has(const char *format, char directive)
{
    for (const char *at = strchr(format, '%'); at && at[1]; at = strchr(at + 2, '%'))
        if (at[1] == directive)
            return true;
    return false;
}

/* Whether the format is that of such dates, perhaps with a time, which the form then has. */
static bool is_form(const char *format, struct date_form *form)
{
    static const uint8_t NCLOCKS[] = {0, 2, 3};
    char text[DATE_FORM_TEXT_MAX];
    for (size_t i = 0; i < 2 * sizeof(NCLOCKS); i++) {
        form->has_half = i % 2;
        form->nclocks = NCLOCKS[i / 2];
        date_form_text(form, text);
        if (strcmp(text, format) == 0)
            return true;
    }
    return false;
}

void date_format_form(const char *format, struct date_form *out)
{
    struct date_form form = {
        .is_named = strstr(format, "%b") != NULL,
        .is_short = strstr(format, "%y") != NULL,
        .separator = strlen(format) > 2 ? format[2] : '\0',
    };
    *out = (struct date_form){.order = DATE_YEAR_FIRST};
    if (!form.separator || !strchr("-/. ", form.separator))
        return;
    for (int order = 0; order < DATE_ORDER_COUNT; order++) {
        form.order = (uint8_t)order;
        bool is_usual = form.order == DATE_DAY_FIRST ||
                        (!form.is_named && !(form.is_short && form.order == DATE_YEAR_FIRST));
        if (is_usual && is_form(format, &form)) {
            *out = form;
            return;
        }
    }
}

/* What so many of a letter stand for behind the directive `last`; 0: for themselves. */
static char directive_of(char letter, size_t count, char last)
{
    switch (plain_lower(letter)) {
    case 'y':
        return count > 2 ? 'Y' : 'y';
    case 'm':
        if (count > 2)
            return count > 3 ? 'B' : 'b';
        return last == 'H' ? 'M' : 'm';
    case 'd':
        return 'd';
    case 'h':
        return 'H';
    case 's':
        return last == 'S' ? 'f' : 'S';
    default:
        return '\0';
    }
}

bool date_format_of_pattern(const char *pattern, char out[DATE_FORM_TEXT_MAX])
{
    size_t length = 0;
    char last = '\0';
    while (*pattern && length + 2 < DATE_FORM_TEXT_MAX) {
        size_t count = strspn(pattern, (char[]){*pattern, '\0'});
        char directive = directive_of(*pattern, count, last);
        if (!directive) {
            out[length++] = *pattern++;
            continue;
        }
        out[length++] = '%';
        out[length++] = last = directive;
        pattern += count;
    }
    out[length] = '\0';
    return last && !*pattern && date_format_check(out, NULL) == DK_OK;
}
