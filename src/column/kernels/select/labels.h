/* Finding rows by their labels. */
#ifndef KERNELS_LABELS_H
#define KERNELS_LABELS_H

#include "column/column.h"

/* What a label is compared with: whole numbers, which are also bools and times, floats or text. */
enum label_kind { LABEL_NONE, LABEL_INT, LABEL_FLOAT, LABEL_TEXT };

struct label {
    enum label_kind kind; /* LABEL_NONE: an open end */
    int64_t integer;
    double number;
    const char *text;
    size_t nbytes;
};

/* How labels of a type are compared. Categories are not.   LABEL_NONE: there is no way. */
enum label_kind label_kind_of(dk_type type);

/* < 0, 0 or > 0 as the label at `row` is before, equal to or after `label`, which is of its kind.
 * A missing one is after all others. */
int label_compare(const struct view *labels, int64_t row, const struct label *label);

/* The rows [*begin, *end) from `first` to `last`, both included. The labels ascend. */
void labels_between(const struct view *labels, const struct label *first, const struct label *last,
                    int64_t *begin, int64_t *end);
/* The same of labels in any order: writes which rows these are into rows[nrows], returns how many.
 */
int64_t labels_choose(const struct view *labels, const struct label *first,
                      const struct label *last, int64_t *rows);

/* What the labels of a partition say about one that is looked for. */
enum label_sight {
    SIGHT_FOUND = 1,  /* it is there */
    SIGHT_FINER = 2,  /* times are not all multiples of the unit of the one looked for */
    SIGHT_BEFORE = 4, /* there are labels before it */
    SIGHT_BEHIND = 8  /* and behind it */
};

/* The label reaches from `first` to `last`; `unit_ns` as in struct date_span. */
int labels_look(const struct view *labels, const struct label *first, const struct label *last,
                int64_t unit_ns);

/* Whether times are there that are no multiples of `unit_ns`. */
bool labels_are_finer(const struct view *labels, int64_t unit_ns);

#endif
