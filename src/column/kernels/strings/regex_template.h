/* Replacement strings with group references, as Python's re.sub() reads them. */
#ifndef KERNELS_STRINGS_REGEX_TEMPLATE_H
#define KERNELS_STRINGS_REGEX_TEMPLATE_H

#include "base/vector.h"
#include "column/kernels/strings/regex_syntax.h"

#define REGEX_NO_GROUP (-1)

/* Bytes that are copied, or a group of the match. */
struct regex_piece {
    struct word bytes;
    int32_t group;
};

/* Appends the struct regex_piece of `template`, which they borrow, to `pieces`. Sets
 * `traits->confuses_re2` if it has escapes other than \1 to \9 and \\.
 * Errors: DK_EINVAL (the pattern has no such group), DK_ENOTSUP, DK_ENOMEM. */
dk_status regex_template_parse(struct word template, struct regex_traits *traits,
                               struct vector *pieces, dk_error *err) DK_NODISCARD;

#endif
