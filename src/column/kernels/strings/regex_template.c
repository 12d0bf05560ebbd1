#include "column/kernels/strings/regex_template.h"

#include "column/kernels/strings/regex_parser.h"

static size_t count_digits(struct word word)
{
    size_t count = 0;
    while (count < word.nbytes && regex_is_digit(word.bytes[count]))
        count++;
    return count;
}

/* `reference` is a name, or a number of one or two digits. */
static dk_status find_group(const struct regex_traits *traits, struct word reference,
                            int32_t *group, dk_error *err)
{
    bool is_number =
        reference.nbytes && reference.nbytes <= 2 && count_digits(reference) == reference.nbytes;
    *group = is_number ? 0 : regex_group_named(traits, reference);
    for (size_t i = 0; is_number && i < reference.nbytes; i++)
        *group = *group * 10 + (reference.bytes[i] - '0');
    if (is_number ? *group <= traits->ngroups : *group > 0)
        return DK_OK;
    return error_set(err, DK_EINVAL,
                     "the replacement refers to group '%.*s', which the pattern lacks",
                     (int)(reference.nbytes < 60 ? reference.nbytes : 60), reference.bytes);
}

/* `rest` follows a backslash and is not empty. `*nbytes` says how much of it the escape takes. */
static dk_status parse_escape(struct word rest, struct regex_traits *traits,
                              struct regex_piece *piece, size_t *nbytes, dk_error *err)
{
    static const char letters[] = "abfnrtv\\", controls[] = "\a\b\f\n\r\t\v\\";
    const char *close = memchr(rest.bytes, '>', rest.nbytes);
    size_t ndigits = count_digits(rest);
    char c = *rest.bytes;
    traits->confuses_re2 |= ndigits != 1 && c != '\\';
    if (ndigits && ndigits <= 2 && c != '0') {
        *nbytes = ndigits;
        return find_group(traits, (struct word){rest.bytes, ndigits}, &piece->group, err);
    }
    if (c == 'g' && close && rest.bytes[1] == '<') {
        *nbytes = (size_t)(close - rest.bytes) + 1;
        return find_group(traits, (struct word){rest.bytes + 2, *nbytes - 3}, &piece->group, err);
    }
    *nbytes = 1;
    if (regex_is_one_of(c, letters))
        piece->bytes = (struct word){controls + (strchr(letters, c) - letters), 1};
    else if (!ndigits && !regex_is_letter(c)) /* keeps its backslash */
        piece->bytes = (struct word){rest.bytes - 1, 2};
    else
        return error_set(err, DK_ENOTSUP, "the escape \\%c in the replacement is not supported", c);
    return DK_OK;
}

dk_status regex_template_parse(struct word template, struct regex_traits *traits,
                               struct vector *pieces, dk_error *err)
{
    for (size_t at = 0, nbytes = 0; at < template.nbytes; at += nbytes) {
        struct word rest = {template.bytes + at, template.nbytes - at};
        struct regex_piece piece = {.group = REGEX_NO_GROUP};
        const char *backslash = memchr(rest.bytes, '\\', rest.nbytes);
        if (backslash != rest.bytes) {
            nbytes = backslash ? (size_t)(backslash - rest.bytes) : rest.nbytes;
            piece.bytes = (struct word){rest.bytes, nbytes};
        } else if (++at == template.nbytes) {
            return error_set(err, DK_EINVAL, "the replacement ends with a backslash: double it");
        } else {
            rest = (struct word){rest.bytes + 1, rest.nbytes - 1};
            DK_TRY(parse_escape(rest, traits, &piece, &nbytes, err));
        }
        if (vector_append(pieces, &piece, 1) != DK_OK)
            return error_nomem(err);
    }
    return DK_OK;
}
