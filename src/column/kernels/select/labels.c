#include "column/kernels/select/labels.h"

#include "column/kernels/strings/words.h"

enum label_kind label_kind_of(dk_type type)
{
    if (type == DK_CATEGORY || type_is_fixed16(type))
        return LABEL_NONE;
    return type == DK_TEXT ? LABEL_TEXT : type_is_float(type) ? LABEL_FLOAT : LABEL_INT;
}

int label_compare(const struct view *labels, int64_t row, const struct label *label)
{
    if (!view_is_valid(labels, row))
        return 1;
    if (label->kind == LABEL_TEXT)
        return word_compare(word_at(labels, row), (struct word){label->text, label->nbytes});
    if (label->kind == LABEL_FLOAT) {
        double number = labels->type == DK_FLOAT32 ? (double)((const float *)labels->data)[row]
                                                   : ((const double *)labels->data)[row];
        return (number > label->number) - (number < label->number);
    }
    int64_t integer = view_int(labels, row);
    if (labels->type == DK_UINT64 && integer < 0) /* more than any label can be */
        return 1;
    return (integer > label->integer) - (integer < label->integer);
}

/* The first row that is behind `label`, or, if `or_equal`, not before it. */
static int64_t first_behind(const struct view *labels, const struct label *label, bool or_equal)
{
    int64_t begin = 0, end = labels->nrows;
    while (begin < end) {
        int64_t middle = begin + (end - begin) / 2;
        int order = label_compare(labels, middle, label);
        if (order > 0 || (order == 0 && or_equal))
            end = middle;
        else
            begin = middle + 1;
    }
    return begin;
}

/* As a slice without ends has all rows, those without a label are in one with an open end. */
void labels_between(const struct view *labels, const struct label *first, const struct label *last,
                    int64_t *begin, int64_t *end)
{
    *begin = first->kind ? first_behind(labels, first, true) : 0;
    *end = last->kind ? first_behind(labels, last, false) : labels->nrows;
    if (*end < *begin)
        *end = *begin;
}

static bool is_between(const struct view *labels, int64_t row, const struct label *first,
                       const struct label *last)
{
    return (!first->kind || label_compare(labels, row, first) >= 0) &&
           (!last->kind || label_compare(labels, row, last) <= 0);
}

int64_t labels_choose(const struct view *labels, const struct label *first,
                      const struct label *last, int64_t *rows)
{
    int64_t count = 0;
    for (int64_t i = 0; i < labels->nrows; i++) {
        rows[count] = i;
        count += is_between(labels, i, first, last);
    }
    return count;
}

static bool is_finer(const struct view *labels, int64_t row, int64_t unit_ns)
{
    return type_base(labels->type) == DK_TIMESTAMP &&
           (!unit_ns || ((const int64_t *)labels->data)[row] % unit_ns != 0);
}

bool labels_are_finer(const struct view *labels, int64_t unit_ns)
{
    for (int64_t i = 0; i < labels->nrows; i++) {
        if (view_is_valid(labels, i) && is_finer(labels, i, unit_ns))
            return true;
    }
    return false;
}

int labels_look(const struct view *labels, const struct label *first, const struct label *last,
                int64_t unit_ns)
{
    int sight = 0;
    int64_t begin, end;
    labels_between(labels, first, last, &begin, &end); /* right away where labels ascend */
    if (begin < end && is_between(labels, begin, first, last))
        return SIGHT_FOUND;
    for (int64_t i = 0; i < labels->nrows; i++) {
        if (!view_is_valid(labels, i))
            continue;
        bool is_before = label_compare(labels, i, first) < 0;
        bool is_behind = label_compare(labels, i, last) > 0;
        if (!is_before && !is_behind)
            return SIGHT_FOUND;
        sight |= is_before ? SIGHT_BEFORE : SIGHT_BEHIND;
        if (!(sight & SIGHT_FINER) && is_finer(labels, i, unit_ns))
            sight |= SIGHT_FINER;
    }
    return sight;
}
