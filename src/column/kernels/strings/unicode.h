/* The classes and case mappings of characters. pandas has two sets of rules: Arrow's for strings in
 * Arrow's memory, and Python's for objects. They agree on ASCII. */
#ifndef KERNELS_STRINGS_UNICODE_H
#define KERNELS_STRINGS_UNICODE_H

#include <stdbool.h>
#include <stdint.h>

/* Arrow maps one character to one. Python may give several: "ß" becomes "SS". */
enum unicode_rules { RULES_OF_ARROW, RULES_OF_PYTHON };

enum {
    UNICODE_ALPHA = 1,
    UNICODE_DECIMAL = 2,
    UNICODE_DIGIT = 4,      /* for Python: also superscripts */
    UNICODE_NUMBER = 8,     /* the digits of Arrow: also fractions */
    UNICODE_NUMERIC = 16,   /* for Arrow only without UNICODE_ALPHA */
    UNICODE_IGNORABLE = 32, /* skipped in the search for the end of a word */
};

/* Those bits, and others for unicode_case(). A number that is no character has none. */
unsigned unicode_classes(uint32_t letter);

enum letter_case { LETTER_UNCASED, LETTER_LOWER, LETTER_UPPER, LETTER_TITLE };

static inline enum letter_case unicode_case(uint32_t letter, enum unicode_rules rules)
{
    return (enum letter_case)(unicode_classes(letter) >> (rules == RULES_OF_PYTHON ? 8 : 6) & 3);
}

/* The value of a decimal digit of any script; -1: it is none. */
int unicode_digit(uint32_t letter);

static inline bool unicode_is_space(uint32_t letter)
{
    if (letter < 0x80)
        return letter - '\t' < 5 || letter - 0x1c < 5;
    return letter == 0x85 || letter == 0xa0 || letter == 0x1680 || letter - 0x2000 < 11 ||
           letter - 0x2028 < 2 || letter == 0x202f || letter == 0x205f || letter == 0x3000;
}

enum unicode_mapping { MAP_LOWER, MAP_UPPER, MAP_TITLE, MAP_FOLD };

#define UNICODE_MAPPED_MAX 3

/* Maps a character beyond ASCII. Returns how many it becomes. */
int unicode_map(uint32_t letter, enum unicode_mapping mapping, enum unicode_rules rules,
                uint32_t out[UNICODE_MAPPED_MAX]);

#endif
