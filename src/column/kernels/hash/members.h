/* The list of literals that isin takes. Long ones are looked up in a member_set.h. */
#ifndef KERNELS_MEMBERS_H
#define KERNELS_MEMBERS_H

#include "column/vec.h"

/* Whether members of a list of type `list` can be looked for in a column: both are texts (or
 * categories), integers and floats, or have the same type. */
bool members_are_comparable(dk_type type, dk_type list);

/* The type that a list of type `list` has to have beside such a column. */
dk_type members_type(dk_type type, dk_type list);

/* out = the values of `list` sorted, missing ones last, in the type
 * of `out`, which members_type() gave.   Errors: DK_ENOMEM. */
dk_status members_sort(const struct view *list, struct vec *out) DK_NODISCARD;

/* Whether comparing with each member is faster than a set. */
bool members_are_few(const struct view *list);

/* out = whether each value is in such a short `list`, a bool. A missing float is if the list has
 * NaN, other missing values never are, as in pandas. */
dk_status members_scan(const struct view *in, const struct view *list, struct vec *out,
                       dk_error *err) DK_NODISCARD;

#endif
