/* Whether strings consist of letters, digits and so on. */
#include "column/kernels/strings/text.h"
#include "column/kernels/strings/characters.h"

static bool is_of_class(enum text_class wanted, enum unicode_rules rules, uint32_t letter)
{
    unsigned classes = unicode_classes(letter);
    bool is_python = rules == RULES_OF_PYTHON;
    switch (wanted) {
    case CLASS_ALNUM:
        return classes & (UNICODE_ALPHA | UNICODE_NUMERIC);
    case CLASS_ALPHA:
        return classes & UNICODE_ALPHA;
    case CLASS_DECIMAL:
        return classes & UNICODE_DECIMAL;
    case CLASS_DIGIT:
        return classes & (is_python ? UNICODE_DIGIT : UNICODE_NUMBER);
    case CLASS_NUMERIC:
        return classes & UNICODE_NUMERIC && (is_python || !(classes & UNICODE_ALPHA));
    default:
        return unicode_is_space(letter);
    }
}

struct classing {
    enum text_class wanted;
    enum unicode_rules rules;
    uint8_t of_ascii[0x80]; /* is_of_class(), or for the classes of cases unicode_case() */
};

static bool has_only(const struct classing *classing, struct word word)
{
    bool has = word.nbytes > 0;
    while (has && word.nbytes) {
        uint32_t letter = take_letter(&word);
        has = letter < 0x80 ? classing->of_ascii[letter]
                            : is_of_class(classing->wanted, classing->rules, letter);
    }
    return has;
}

/* There is a letter with a case, and all such letters have the wanted one. */
static bool has_case(const struct classing *classing, struct word word)
{
    bool has_cased = false, is_inside = false;
    while (word.nbytes) {
        uint32_t letter = take_letter(&word);
        enum letter_case found = letter < 0x80 ? (enum letter_case)classing->of_ascii[letter]
                                               : unicode_case(letter, classing->rules);
        bool fits = classing->wanted == CLASS_LOWER   ? found == LETTER_LOWER
                    : classing->wanted == CLASS_UPPER ? found == LETTER_UPPER
                                                      : (found == LETTER_LOWER) == is_inside;
        is_inside = found != LETTER_UNCASED;
        if (is_inside && !fits)
            return false;
        has_cased |= is_inside;
    }
    return has_cased;
}

dk_status text_class_apply(enum text_class wanted, enum unicode_rules rules, const struct view *in,
                           struct vec *out, dk_error *err)
{
    struct classing classing = {.wanted = wanted, .rules = rules};
    bool is_of_case = wanted == CLASS_LOWER || wanted == CLASS_UPPER || wanted == CLASS_TITLE;
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    uint8_t *results = out->data;
    if (wanted == CLASS_ASCII) {
        bool are_all = is_ascii(pool_of(in));
        for (int64_t i = 0; i < in->nrows; i++)
            results[i] = !view_is_null(in, i) && (are_all || is_ascii(word_at(in, i)));
        return DK_OK;
    }
    for (uint32_t i = 0; i < sizeof(classing.of_ascii); i++)
        classing.of_ascii[i] =
            is_of_case ? (uint8_t)unicode_case(i, rules) : is_of_class(wanted, rules, i);
    for (int64_t i = 0; i < in->nrows; i++)
        results[i] = !view_is_null(in, i) && (is_of_case ? has_case(&classing, word_at(in, i))
                                                         : has_only(&classing, word_at(in, i)));
    return DK_OK;
}
