/* A set of values for isin, built once and probed by any thread: a bitmap for integers that lie
 * close together, else a hash table with open addressing.
 *
 * A set is one block of bytes without pointers, kept as the only string of a column. So it can be
 * the result of a task and travel to other processes. Probing checks every offset, so any bytes
 * are safe. */
#ifndef KERNELS_MEMBER_SET_H
#define KERNELS_MEMBER_SET_H

#include "column/kernels/strings/words.h"

/* The type in which a column of `type` is looked up: DK_INT64 (timestamps and durations, too),
 * DK_UINT64, DK_FLOAT64 or DK_TEXT. */
dk_type member_set_key_type(dk_type type);

/* Whether a set for a column of `type` can be built of values of type `members`. */
bool member_set_accepts(dk_type type, dk_type members);

/* Writes the bits of a number, bool or time as the key type `key`.   False: it is missing, or
 * equals no value of that type. */
bool member_as_key(const struct view *members, int64_t row, dk_type key, uint64_t *out);

/* out, of type DK_TEXT, = one row with the set of `members`, for columns whose key type is `key`.
 * Numbers are compared exactly, so those that `key` cannot hold are left out.
 * Errors: DK_ENOMEM. */
dk_status member_set_build(dk_type key, const struct view *members, struct vec *out) DK_NODISCARD;

/* out = whether each value is in the set, a bool. A missing one is if a member was missing.
 * Errors: DK_EPARSE (these bytes are no set for this type), DK_ENOMEM. */
dk_status member_set_probe(struct word set, const struct view *in, struct vec *out,
                           dk_error *err) DK_NODISCARD;

#endif
