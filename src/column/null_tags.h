/* Arrow lets a null string cover bytes. A single one is a *tag*, by which a column of objects tells
 * NaN from None. Kernels that move or choose rows keep it, and all others ignore it. */
#ifndef COLUMN_NULL_TAGS_H
#define COLUMN_NULL_TAGS_H

#include "base/error.h"
#include "column/vec.h"

#define NULL_TAG_NBYTES 1

/* Appends the null at `row` of `from` to strings. `from` may be NULL, or have another type. */
static inline dk_status vec_append_null_of(struct vec *strings, const struct view *from,
                                           int64_t row)
{
    if (!from || from->type != DK_TEXT ||
        from->offsets[row + 1] - from->offsets[row] != NULL_TAG_NBYTES)
        return vec_append_null(strings);
    DK_TRY(
        vec_append_text(strings, (const char *)from->data + from->offsets[row], NULL_TAG_NBYTES));
    vec_set_null(strings, strings->nrows - 1);
    return DK_OK;
}

#endif
