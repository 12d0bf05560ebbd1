#include "column/kernels/strings/unicode.h"

#include <stddef.h>

/* Each `step`-th character from `first` to `last` lies `delta` away from the one it becomes. */
struct letters {
    uint32_t first;
    uint32_t last;
    int32_t step;
    int32_t delta;
};

/* Where Python differs from the simple mapping. Unused characters are 0. */
struct full_mapping {
    uint32_t letter;
    uint32_t mapped[UNICODE_MAPPED_MAX];
};

/* An entry of `classes` is the first character of a run, above the bits of all in that run. */
#define CLASS_BITS 10

#include "column/kernels/strings/unicode.inc.h"

#define COUNT(table) (sizeof(table) / sizeof(*(table)))

static uint32_t run_of(uint32_t letter)
{
    size_t low = 0, high = COUNT(classes);
    while (high - low > 1) {
        size_t middle = (low + high) / 2;
        if (classes[middle] >> CLASS_BITS <= letter)
            low = middle;
        else
            high = middle;
    }
    return classes[low];
}

unsigned unicode_classes(uint32_t letter)
{
    if (letter >= 0x80)
        return run_of(letter) & ((1U << CLASS_BITS) - 1);
    if (letter - '0' < 10)
        return UNICODE_DECIMAL | UNICODE_DIGIT | UNICODE_NUMBER | UNICODE_NUMERIC;
    unsigned cased = letter - 'a' < 26 ? LETTER_LOWER : letter - 'A' < 26 ? LETTER_UPPER : 0;
    if (cased)
        return UNICODE_ALPHA | cased << 6 | cased << 8;
    bool is_ignorable =
        letter == '\'' || letter == '.' || letter == ':' || letter == '^' || letter == '`';
    return is_ignorable ? UNICODE_IGNORABLE : 0;
}

int unicode_digit(uint32_t letter)
{
    if (letter < 0x80)
        return letter - '0' < 10 ? (int)(letter - '0') : -1;
    uint32_t run = run_of(letter); /* which begins with a zero */
    return run & UNICODE_DECIMAL ? (int)((letter - (run >> CLASS_BITS)) % 10) : -1;
}

static uint32_t map_simply(const struct letters *ranges, size_t nranges, uint32_t letter)
{
    size_t low = 0, high = nranges;
    while (low < high) {
        size_t middle = (low + high) / 2;
        if (ranges[middle].last < letter)
            low = middle + 1;
        else
            high = middle;
    }
    if (low == nranges || letter < ranges[low].first ||
        (letter - ranges[low].first) % (uint32_t)ranges[low].step)
        return letter;
    return (uint32_t)((int32_t)letter + ranges[low].delta);
}

/* NULL: the simple mapping holds. */
static const uint32_t *find_full(enum unicode_mapping mapping, uint32_t letter)
{
    static const struct {
        const struct full_mapping *rows;
        size_t count;
    } tables[] = {
        [MAP_LOWER] = {full_lower, COUNT(full_lower)},
        [MAP_UPPER] = {full_upper, COUNT(full_upper)},
        [MAP_TITLE] = {full_title, COUNT(full_title)},
        [MAP_FOLD] = {full_casefold, COUNT(full_casefold)},
    };
    const struct full_mapping *rows = tables[mapping].rows;
    size_t low = 0, high = tables[mapping].count;
    while (high - low > 1) {
        size_t middle = (low + high) / 2;
        if (rows[middle].letter <= letter)
            low = middle;
        else
            high = middle;
    }
    return rows[low].letter == letter ? rows[low].mapped : NULL;
}

int unicode_map(uint32_t letter, enum unicode_mapping mapping, enum unicode_rules rules,
                uint32_t out[UNICODE_MAPPED_MAX])
{
    const uint32_t *full = rules == RULES_OF_PYTHON ? find_full(mapping, letter) : NULL;
    int count = 0;
    for (; full && count < UNICODE_MAPPED_MAX && full[count]; count++)
        out[count] = full[count];
    if (count)
        return count;
    out[0] = mapping == MAP_LOWER || mapping == MAP_FOLD
                 ? map_simply(to_lower, COUNT(to_lower), letter)
                 : map_simply(to_upper, COUNT(to_upper), letter);
    return 1;
}
