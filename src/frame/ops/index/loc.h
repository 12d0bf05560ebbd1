/* The rows with certain labels: what the builder tells the tasks. */
#ifndef FRAME_OPS_INDEX_LOC_H
#define FRAME_OPS_INDEX_LOC_H

#include "column/kernels/select/labels.h"
#include "column/kernels/strings/words.h"
#include "frame/ops/operator.h"

/* What is looked for: all labels from `first` to `last`. Its text is as the user wrote it. */
struct wanted_labels {
    struct label first;
    struct label last;
    bool is_label;   /* a single one, which has to be there */
    int64_t unit_ns; /* of a label: as labels_look() takes it; NOT_A_SPAN: it is exact */
    bool is_finer;   /* some labels are known to be finer than that */
    const char *text;
};

#define NOT_A_SPAN (-1)

/* The value of a text literal; any other as the user wrote it. */
struct word literal_word(const struct col *literal);

/* Reads the ends, which are literals, in the type of the frame's index; `{0}`: an open end. For a
 * single label both are the same one.
 * Errors: DK_EKEY (no index of this type has such a label), DK_ETYPE (there is nothing between such
 * ends), DK_EINVAL (it is no literal). */
dk_status read_labels(const struct rowset *rows, dk_frame first, dk_frame last, bool is_label,
                      struct wanted_labels *out, dk_error *err) DK_NODISCARD;

/* The labels of a column in the type of the frame's index, as a series.
 * Errors: DK_EKEY (no index of this type has them). */
dk_status labels_of_index(dk_frame frame, const struct view *given, dk_table **out,
                          dk_error *err) DK_NODISCARD;
/* The first row of `sorted` that is not before row `i` of `labels`, or, if `behind`, is behind it.
 */
int64_t place_of_label(struct column *sorted, struct column *labels, int64_t i, bool behind);

#endif
